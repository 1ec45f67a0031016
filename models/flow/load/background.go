package load

import (
	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// CleanerTrafficByBroker returns the mean load of each broker's cleaner under the current replica
// placement, or nil if no topic is cleaned.
func (st *Stage) CleanerTrafficByBroker(states []faults.BrokerState) (all []brokerload.Traffic) {
	for b := 0; st.KeysByTopic != nil && b < st.Cluster.BrokerCount(); b++ {
		all = append(all, brokerload.Traffic{})
		if states[b+1] != faults.BrokerDown {
			all[b] = st.CleanerTraffic(st.Cluster.PartitionsOn(kafka.BrokerID(b + 1)))
		}
	}
	return all
}

// CleanerTraffic returns the mean load of cleaning one replica of each of the given partitions.
func (st *Stage) CleanerTraffic(partitions []int32) brokerload.Traffic {
	var sum compaction.Work
	for _, p := range partitions {
		if l := st.Cleaners.CleanedLogs()[p]; l != nil {
			sum.Add(&l.Work, 1/st.Spec.Duration.Seconds())
		}
	}
	return brokerload.Traffic{DiskWrite: sum.WrittenBytes, DiskRead: sum.DiskReadBytes, CleanerCores: sum.CPUSeconds}
}

// UploadsPerByte returns how many times a leader sends each byte of a topic to the object store.
func (st *Stage) UploadsPerByte(topic int, at sim.Time) float64 {
	if st.HasTieredStorage && st.TopicAt(topic, at).Config.IsTiered() {
		return 1
	}
	return 0
}

// AddUploadTraffic adds the uploads of one partition of a record stream to the traffic of its leader.
func (st *Stage) AddUploadTraffic(w *SteadyInterval, leader kafka.BrokerID, stream, partition int, at sim.Time) {
	if s := &st.Streams[stream]; leader != kafka.NoBroker && st.UploadsPerByte(s.TopicIndex, at) > 0 {
		addUploadShare(st.Scenario, w.streamShareOf(int(leader)-1, stream), s.TopicIndex,
			s.RecordFractionOfPartition(partition))
	}
}

// addUploadShare adds the uploads of a fraction of a topic's records to x, if the topic is ever tiered.
func addUploadShare(p *setup.Scenario, x *BrokerStreamShare, topic int, fraction float64) {
	if p.HasTieredStorage && p.Spec.IsEverTiered(topic) {
		x.sentToFollowersAndConsumers += fraction
		x.readFromDisk += float64(fraction * p.UploadDiskReadShares[topic])
	}
}
