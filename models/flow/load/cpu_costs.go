package load

import (
	"github.com/kafkasim/kafkasim/models/brokerload"
)

// requestCores returns, for each cluster, the cores per broker that requests and their partitions use at
// the given bytes/s of each record stream, if the brokers have enough cores. Profiles without a cost per
// partition count only bytes.
func (st *Stage) requestCores(bytesPerSecond []float64) []float64 {
	spec := st.Spec
	cores := make([]float64, len(spec.Clusters))
	followerWakeups := make([]float64, len(spec.Clusters))
	requestsByTopic := make([]float64, len(spec.Topics))
	for i := range st.Streams {
		s := &st.Streams[i]
		topic := &spec.Topics[s.TopicIndex]
		brokers := spec.Clusters[topic.Cluster].Brokers
		records := bytesPerSecond[i] / float64(s.MeanRecordBytes)
		request := s.Requests.Small(records)
		requests := records / request.Records
		cores[topic.Cluster] += float64(requests * request.CPUSeconds(brokers[0].Hardware))
		followerWakeups[topic.Cluster] += float64(requests * float64(topic.ReplicationFactor-1))
		requestsByTopic[s.TopicIndex] += requests
	}
	for i := range spec.Groups {
		g := &spec.Groups[i]
		partitions := 0
		requests := 0.0
		for _, t := range g.Topics {
			partitions += spec.Topics[t].Partitions
			requests += requestsByTopic[t]
		}
		c := &spec.Clusters[g.Cluster]
		cores[g.Cluster] += brokerload.GroupFetchCores(c, g, partitions, requests)
	}
	for i := range spec.Clusters {
		c := &spec.Clusters[i]
		cores[i] += brokerload.FollowerFetchCores(spec, i, followerWakeups[i])
		cores[i] /= float64(len(c.Brokers))
		if c.Brokers[0].Hardware.CPUPerPartition == 0 {
			cores[i] = 0
		}
	}
	return cores
}
