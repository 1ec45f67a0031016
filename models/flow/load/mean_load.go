package load

import (
	"time"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A MeanBrokerLoad describes the load of a cluster, averaged over its brokers.
type MeanBrokerLoad struct {
	Hardware  *scenario.Hardware
	Brokers   []kafka.BrokerID
	streams   []streamLoad
	DiskReads []Extra // consumers' disk reads, which evict the oldest pages from the page cache as writes do
	// storedBytes and sentBytes replace the streams if they are not nil. They are the bytes/s of all brokers.
	storedBytes, sentBytes *workload.Curve
}

// A streamLoad is the contribution of one producer's records for one topic to the load of a
// cluster.
type streamLoad struct {
	*recordstream.Stream
	replicationFactor, sendsPerByte float64 // how many times each byte is stored, and how many times it is sent
}

// MeanLoadOf returns the mean broker load of the cluster that contains the given broker.
func (st *Stage) MeanLoadOf(broker kafka.BrokerID) MeanBrokerLoad {
	l := MeanBrokerLoad{Hardware: st.Cluster.Broker(broker).Hardware}
	clusterIndex := st.Cluster.ClusterOf(broker)
	l.Brokers = st.Cluster.BrokersOf(clusterIndex)
	groupCounts := st.GroupCountsByTopic()
	for i := range st.Streams {
		s := &st.Streams[i]
		if t := &st.Spec.Topics[s.TopicIndex]; t.Cluster == clusterIndex {
			replicas := float64(t.ReplicationFactor)
			sends := replicas - 1 + st.UploadsPerByte(s.TopicIndex, 0) + float64(groupCounts[s.TopicIndex])
			l.streams = append(l.streams, streamLoad{s, replicas, sends})
		}
	}
	return l
}

// MeanLoadForGroups is like MeanLoadOf, once the producers have been simulated. Each group reads it at every step, so
// with many groups and streams, the streams are summed up once, at LoadSamplesPerRun times.
func (st *Stage) MeanLoadForGroups(broker kafka.BrokerID) MeanBrokerLoad {
	const maxPairs = 2000 // of a group and a stream; at thousands of steps per group, these cost about 0.1 CPU seconds
	if len(st.Spec.Groups)*len(st.Streams) <= maxPairs {
		return st.MeanLoadOf(broker)
	}
	if st.summedLoads == nil {
		st.summedLoads = make([]*MeanBrokerLoad, len(st.Spec.Clusters))
	}
	cluster := st.Cluster.ClusterOf(broker)
	if st.summedLoads[cluster] == nil {
		st.summedLoads[cluster] = new(st.MeanLoadOf(broker))
		st.summedLoads[cluster].sumStreams(st.Spec.Duration)
	}
	l := *st.summedLoads[cluster]
	l.Hardware = st.Cluster.Broker(broker).Hardware
	return l
}

// sumStreams replaces the streams with the curves of their totals.
func (l *MeanBrokerLoad) sumStreams(duration time.Duration) {
	var stored, sent recordstream.CurveBuilder
	length := max(time.Second, duration/setup.LoadSamplesPerRun)
	for at := sim.Time(0); at < sim.Time(duration); at = at.Add(length) {
		step := timespan.Span{From: at, To: min(at.Add(length), sim.Time(duration))}
		in := 0.0
		out := 0.0
		for i := range l.streams {
			p := &l.streams[i]
			bytes := float64(p.RecordsBetween(step.From, step.To) * float64(p.MeanRecordBytes))
			in += float64(bytes * p.replicationFactor)
			out += float64(bytes * p.sendsPerByte)
		}
		stored.Add(step, in)
		sent.Add(step, out)
	}
	l.streams = nil
	l.storedBytes = stored.Curve()
	l.sentBytes = sent.Curve()
}

// TrafficAt returns the traffic of one broker at the given time, if leadership is spread over the
// given number of brokers.
func (l *MeanBrokerLoad) TrafficAt(at sim.Time, leaders int) brokerload.Traffic {
	var t brokerload.Traffic
	if l.storedBytes != nil {
		t.NetworkIn = float64(l.storedBytes.Rate(at)) / float64(len(l.Brokers))
		t.NetworkOut = float64(l.sentBytes.Rate(at)) / float64(leaders)
	}
	for i := range l.streams {
		p := &l.streams[i]
		bytes := p.RateAt(at) * float64(p.MeanRecordBytes)
		t.NetworkIn += bytes * p.replicationFactor / float64(len(l.Brokers))
		t.NetworkOut += bytes * p.sendsPerByte / float64(leaders)
	}
	t.DiskWrite = t.NetworkIn
	return t
}

// bytesWritten returns how many bytes each broker writes between two times. Before the start of the
// run, it assumes the mean rate.
func (l *MeanBrokerLoad) bytesWritten(from, to sim.Time) float64 {
	sum := 0.0
	if c := l.storedBytes; c != nil {
		sum = c.Integral(to) - c.Integral(max(0, from)) + c.Integral(c.End())*float64(max(0, -from))/float64(c.End())
	}
	for i := range l.streams {
		p := &l.streams[i]
		records := p.RecordsBetween(max(0, from), to)
		if from < 0 {
			records += p.RecordsBetween(0, p.RateCurve().End()) * float64(-from) / float64(p.RateCurve().End())
		}
		sum += records * float64(p.MeanRecordBytes) * p.replicationFactor
	}
	return sum / float64(len(l.Brokers))
}

// BytesReadFromDisk returns how many bytes each broker reads from disk between two times.
func (l *MeanBrokerLoad) BytesReadFromDisk(from, to sim.Time) (bytes float64) {
	for i := range l.DiskReads {
		s := &l.DiskReads[i]
		bytes += s.UniformTraffic.DiskRead * max(0, min(to, s.To).Sub(max(from, s.From)).Seconds())
	}
	return bytes
}

// PageCacheEvictionHorizon returns the write time of the oldest data that is still in the page
// cache. The cache keeps the most recent data, regardless of its age. since is a lower bound for
// the result.
func (l *MeanBrokerLoad) PageCacheEvictionHorizon(since, now sim.Time) sim.Time {
	precision := now.Sub(since) / setup.LagAgeToStepRatio
	isEvicted := func(at sim.Time) bool {
		return l.bytesWritten(at, now)+l.BytesReadFromDisk(at, now) > float64(l.Hardware.PageCache)
	}
	if !isEvicted(since.Add(precision)) { // Skip the search in the usual case, in which the horizon has hardly moved.
		return since
	}
	for step := now.Sub(since) / 2; step > precision; step /= 2 {
		if isEvicted(since.Add(step)) {
			since = since.Add(step)
		}
	}
	return since
}
