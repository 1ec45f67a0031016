package parse

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// peakDiskUsage is the most bytes that one replica occupies after it has received rate bytes per second for the
// given time. Deleted segments stay on the disk for file.delete.delay.ms, so the disk holds the log as it was that
// long ago and everything written since.
func peakDiskUsage(s *scenario.Spec, topic int, rate float64, since time.Duration) float64 {
	delay := min(since, s.Topics[topic].Config.FileDeleteDelay)
	return s.Keeps(topic, rate, since-delay, 1) + rate*delay.Seconds()
}

// warnOfSharedDisk warns of one broker's slow disk that all of them have, as containers on one machine do.
func (s *resolver) warnOfSharedDisk(f *scenario.Fault, at place) {
	if f.Kind != scenario.SlowDisk || f.Target.Kind == scenario.TargetEach {
		return
	}
	sharers := 0
	for _, b := range s.spec.Clusters[f.Target.Cluster].Brokers {
		if b.Hardware.DiskShared {
			sharers++
		}
	}
	if sharers > 1 {
		s.doubt(at, "the slow disk slows %d brokers, as their hardware (%s) has one disk for all of them; if each has its own, write disk_shared: false, as in hardware: {profile: container, disk_shared: false}",
			sharers, s.spec.Clusters[f.Target.Cluster].Brokers[0].Hardware.Name)
	}
}
