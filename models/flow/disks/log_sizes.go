package disks

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// maxRetentionExcess is like setup.MeanRetentionExcess, just before a segment is deleted.
const maxRetentionExcess = 1

// LogSizes returns the mean size of each partition's local log in bytes.
func (st *Stage) LogSizes(at sim.Time) []float64 { return st.logSizes(at, setup.MeanRetentionExcess) }

// logSizes is like LogSizes, with the given excess over the retention limits.
func (st *Stage) logSizes(at sim.Time, excess float64) []float64 {
	all := st.BytesByPartition(func(s *recordstream.Stream) float64 {
		age := at.Sub(0) + st.PriorLogAge(s.TopicIndex)
		kept := max(time.Millisecond, min(age, st.Spec.Topics[s.TopicIndex].Config.RetentionTime))
		return st.recordsAppendedBetween(s, at.Add(-kept), at) / kept.Seconds()
	})
	for t := range st.Spec.Topics {
		if st.IsCleaned(t) {
			continue
		}
		rate := math.NaN()
		size := 0.0
		for p := range st.PartitionsOfTopic(t) {
			if all[p] != rate { // Without keys, all partitions have the same rate.
				rate = all[p]
				retained := st.SpecAt(at).RetainedBytes(t, rate, st.ClusterLifetime+at.Sub(0), excess)
				size = st.LimitByEarlierRetention(retained, t, rate, at, excess)
			}
			all[p] = size
		}
	}
	st.Cleaners.CleanedLogs().ReplaceSizes(all, at)
	return st.withLocalSizes(all, at, excess)
}

// LogSizesIncludingPriorData returns the size of each partition in bytes, including data written before
// the run began.
func (st *Stage) LogSizesIncludingPriorData(at sim.Time) []float64 {
	if st.PriorUptime == 0 {
		return st.LogSizes(at)
	}
	logs := st.BytesByPartition(func(s *recordstream.Stream) float64 {
		return s.RecordsBetween(0, s.RateCurve().End()) / s.RateCurve().End().Sub(0).Seconds()
	})
	for p, rate := range logs {
		if topic, _ := st.Cluster.TopicOf(int32(p)); !st.IsCleaned(topic) {
			logs[p] = st.Spec.RetainedBytes(topic, rate, st.PriorUptime+at.Sub(0), setup.MeanRetentionExcess)
		}
	}
	st.Cleaners.CleanedLogs().ReplaceSizes(logs, at)
	return st.withLocalSizes(logs, at, setup.MeanRetentionExcess)
}

// replicaDiskSizes returns the maximum bytes that a replica of each partition occupies. Deleted
// segments stay on disk for file.delete.delay.ms, so the disk holds the log as it was that long ago
// plus everything written since.
func (st *Stage) replicaDiskSizes(at sim.Time) []float64 {
	all := make([]float64, st.Cluster.PartitionCount())
	byDelay := make(map[time.Duration][]float64)
	for t := range st.Spec.Topics {
		delay := min(at.Sub(0)+st.PriorLogAge(t), st.Spec.Topics[t].Config.FileDeleteDelay)
		if byDelay[delay] == nil {
			then := at.Add(-delay)
			bytes := st.logSizes(then, maxRetentionExcess)
			written := st.BytesByPartition(func(s *recordstream.Stream) float64 {
				return st.recordsAppendedBetween(s, then, at)
			})
			for p := range written {
				bytes[p] += written[p]
			}
			byDelay[delay] = bytes
		}
		first := st.Cluster.FirstPartition(t)
		copy(all[first:first+st.Spec.Topics[t].Partitions], byDelay[delay][first:])
	}
	previousSample := at.Add(-st.Spec.Duration / setup.LoadSamplesPerRun)
	st.Cleaners.CleanedLogs().ReplaceDiskUsage(all, previousSample, at)
	return all
}

// LocalBytesAtRate returns the mean size on disk of a partition that has received rate bytes per second.
func (st *Stage) LocalBytesAtRate(topic, p int, rate float64, at sim.Time) float64 {
	if st.TopicAt(topic, at).Config.IsTiered() {
		return min(rate*st.LogAge(topic, at).Seconds(),
			st.Tiered().partitionBytes(topic, p, rate, at, setup.MeanRetentionExcess))
	}
	retained := st.SpecAt(at).RetainedBytes(topic, rate, at.Sub(0), setup.MeanRetentionExcess)
	return st.LimitByEarlierRetention(retained, topic, rate, at, setup.MeanRetentionExcess)
}

// LimitByEarlierRetention limits the size of a partition's log, in bytes, to its size at each
// earlier config change plus the bytes written since. Raising a retention limit does not bring
// deleted segments back. rate is in bytes per second.
func (st *Stage) LimitByEarlierRetention(bytes float64, topic int, rate float64, at sim.Time, excess float64) float64 {
	if st.Cluster.Topics() == nil {
		return bytes
	}
	periods := st.Cluster.Topics().Periods()
	for i := 1; i < len(periods) && periods[i].From <= at; i++ {
		if x := &periods[i]; x.Fault.Kind == scenario.ConfigChange && x.Fault.Topic == topic {
			before := periods[i-1].Spec.RetainedBytes(topic, rate, x.From.Sub(0), excess)
			bytes = min(bytes, before+float64(rate*at.Sub(x.From).Seconds()))
		}
	}
	return bytes
}

// recordsAppendedBetween is like Stream.RecordsBetween, but the times may lie before the run.
func (st *Stage) recordsAppendedBetween(s *recordstream.Stream, from, to sim.Time) float64 {
	n := s.RecordsBetween(max(0, from), max(0, to))
	if from < 0 {
		n += float64(st.PriorRecordRate(s) * min(0, to).Sub(from).Seconds())
	}
	return n
}

// meanWriteRates returns the bytes/s that each partition received in a window of its topic before at.
func (st *Stage) meanWriteRates(at sim.Time, windowOf func(*scenario.TopicConfig) time.Duration) []float64 {
	return st.BytesByPartition(func(s *recordstream.Stream) float64 {
		window := min(st.LogAge(s.TopicIndex, at), max(time.Second, windowOf(&st.TopicAt(s.TopicIndex, at).Config)))
		return st.recordsAppendedBetween(s, at.Add(-window), at) / window.Seconds()
	})
}

// withLocalSizes replaces the sizes of tiered partitions in logs by the bytes on a broker's disk.
func (st *Stage) withLocalSizes(logs []float64, at sim.Time, excess float64) []float64 {
	if !st.HasTieredStorage {
		return logs
	}
	recent := st.meanWriteRates(at, LocalRetentionTime)
	tiered := st.Tiered()
	overall := st.meanWriteRates(at, func(*scenario.TopicConfig) time.Duration { return scenario.Forever })
	for t := range st.Spec.Topics {
		if st.TopicAt(t, at).Config.IsTiered() {
			for p := range st.PartitionsOfTopic(t) {
				logs[p] = min(overall[p]*st.LogAge(t, at).Seconds(), tiered.partitionBytes(t, p, recent[p], at, excess))
			}
		}
	}
	return logs
}
