package parse

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// peakDiskUsage returns the most bytes that one replica occupies after receiving rate bytes per
// second for the given time. Deleted segments stay on disk for file.delete.delay.ms, so the disk
// holds the log as it was that long ago plus everything written since.
func peakDiskUsage(s *scenario.Spec, topic int, rate float64, elapsed time.Duration) float64 {
	delay := min(elapsed+s.InitialLogAge(topic), s.Topics[topic].Config.FileDeleteDelay)
	return s.LocalBytes(topic, rate, elapsed-delay, 1) + rate*delay.Seconds()
}

// peakDiskUsageByBroker returns the most bytes that the replicas of each broker occupy at the given
// time. inflow is the write rate of one partition of each topic.
func (l *replicaLayout) peakDiskUsageByBroker(
	s *scenario.Spec,
	cluster int,
	inflow []float64,
	at time.Duration,
) []float64 {
	used := make([]float64, len(s.Clusters[cluster].Brokers))
	for p, replicas := range l.replicasByPartition {
		bytes := peakDiskUsage(s, l.topicIndexByPartition[p], inflow[l.topicIndexByPartition[p]], at)
		for _, id := range replicas {
			used[id-1] += bytes
		}
	}
	return used
}

// warnAboutSharedDisk warns if a slow_disk fault on one broker affects others because they share a
// disk, as containers on one host do.
func (s *resolver) warnAboutSharedDisk(f *scenario.Fault, pos position) {
	if f.Kind != scenario.SlowDisk || f.Target.Kind == scenario.TargetEachBroker {
		return
	}
	brokers := s.spec.Clusters[f.Target.Cluster].Brokers
	sharers := stats.CountFunc(brokers, func(b scenario.Broker) bool { return b.Hardware.DiskShared })
	if sharers > 1 {
		s.warnCaveat(diag.SharedDisk, pos,
			"the slow disk affects %d brokers, because they share one disk on this hardware (%s); "+
				"if each has its own disk, set "+
				"disk_shared: false, as in hardware: {profile: container, disk_shared: false}",
			sharers, brokers[0].Hardware.Name)
	}
}
