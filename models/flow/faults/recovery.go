package faults

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// interruptRecovery ends any log recovery that is interrupted by the new fault b, and reports
// whether a recovery was interrupted. Kafka deletes the clean-shutdown marker when it begins to
// load its logs, so the next start recovers again even after an orderly stop (docs/kafka.md A.11).
func interruptRecovery(earlier []BrokerFault, b *BrokerFault) (interrupted bool) {
	if b.Kind == scenario.BrokerPause {
		return false
	}
	for i := range earlier {
		if e := &earlier[i]; e.RestartAt() <= b.At && b.At < e.LogRecoveryEnd() && b.AffectsAnyBroker(e.Brokers) {
			interrupted = true
			if slices.Equal(e.Brokers, b.Brokers) {
				e.logRecoveryTime = b.At.Sub(e.RestartAt())
				b.timeSinceLastAppend = e.timeSinceLastAppend + b.At.Sub(e.At)
			}
		}
	}
	return interrupted
}

// appendFaultWithLogRecovery sets the mean log recovery time of a fault's brokers and appends the
// fault to all. The batch model simulates incidents on nearly empty logs, so its results do not
// include this time.
func (st *Stage) appendFaultWithLogRecovery(all []BrokerFault, b BrokerFault) []BrokerFault {
	lostCache := b.Kind == scenario.MachineLoss || b.Kind == scenario.RackLoss
	unclean := interruptRecovery(all, &b) || lostCache || b.Kind == scenario.BrokerCrash
	if !unclean || b.LosesLogs() || b.Downtime == scenario.Forever {
		return append(all, st.assumeReplacement(b))
	}
	c := &st.Cluster
	active := st.activeSegmentSizes(b.At.Add(-b.timeSinceLastAppend))
	for _, x := range b.Brokers {
		bytes := 0.0
		machine := c.Broker(x).Hardware
		for _, p := range c.PartitionsOn(x) {
			bytes += active[p]
		}
		r := batch.LogRecovery{
			LogCount: len(c.PartitionsOn(x)), BytesToRecover: unit.Bytes(bytes),
			ThreadCount: st.Spec.Clusters[c.ClusterOf(x)].Config.RecoveryThreads, PageCacheLost: lostCache,
		}
		b.logRecoveryTime += r.Duration(machine, machine.CleanLoad.Median) / time.Duration(len(b.Brokers))
	}
	if b.logRecoveryTime < MinCatchUpTime {
		b.logRecoveryTime = 0
	}
	return append(all, st.assumeReplacement(b))
}

// activeSegmentSizes returns the size of each partition's active segment in bytes. A segment rolls
// at segment.bytes or after segment.ms, whichever comes first at the mean rate
// (LogSegment.shouldRoll).
func (st *Stage) activeSegmentSizes(at sim.Time) []float64 {
	written := st.BytesByPartition(func(s *recordstream.Stream) float64 { return s.RecordsBetween(0, at) })
	sinceRoll := st.BytesByPartition(func(s *recordstream.Stream) float64 {
		return s.RecordsBetween(at-at%sim.Time(max(1, st.Spec.Topics[s.TopicIndex].Config.SegmentTime)), at)
	})
	meanRates := st.BytesByPartition(st.PriorRecordRate)
	for p, bytes := range written {
		topic, _ := st.Cluster.TopicOf(int32(p))
		config := &st.Spec.Topics[topic].Config
		rate := bytes / max(at.Sub(0), time.Millisecond).Seconds()
		switch size := float64(config.SegmentBytes); {
		case st.ClusterLifetime > 0:
			written[p] = st.Spec.Topics[topic].MeanActiveSegmentBytes(rate, st.ClusterLifetime)
		case st.Spec.InitialLogAge(topic) > 0:
			written[p] = st.Spec.Topics[topic].MeanActiveSegmentBytes(meanRates[p], st.Spec.InitialLogAge(topic))
		case rate*config.SegmentTime.Seconds() < size:
			written[p] = math.Mod(sinceRoll[p], size)
		default:
			written[p] = math.Mod(bytes, size)
		}
	}
	return written
}

// withRestartsAfterOutage returns the crashes of brokers with full disks. Kafka does not recover from
// them by itself, but every incident of the yearly model must end. That model assumes that the brokers
// get more space and are restarted as soon as the object store is back.
func (st *Stage) withRestartsAfterOutage(diskFull []BrokerFault) (all []BrokerFault) {
	if st.ClusterLifetime == 0 {
		return diskFull
	}
	for _, crash := range diskFull {
		crash.Downtime = time.Second
		if end := st.NextObjectStoreChange(crash.At); end != sim.Never {
			crash.Downtime = end.Sub(crash.At)
		}
		all = st.appendFaultWithLogRecovery(all, crash)
	}
	return all
}
