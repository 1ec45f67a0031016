package flow

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// interruptRecovery ends any log recovery that is interrupted by the new fault b, and reports
// whether a recovery was interrupted. Kafka deletes the clean-shutdown marker when it begins to
// load its logs, so the next start recovers again even after an orderly stop (docs/kafka.md A.11).
func interruptRecovery(earlier []brokerFault, b *brokerFault) (interrupted bool) {
	if b.kind == scenario.BrokerPause {
		return false
	}
	for i := range earlier {
		if e := &earlier[i]; e.restartAt() <= b.at && b.at < e.logRecoveryEnd() && b.affectsAnyBroker(e.brokers) {
			if interrupted = true; slices.Equal(e.brokers, b.brokers) {
				e.logRecoveryTime, b.timeSinceLastAppend = b.at.Sub(e.restartAt()), e.timeSinceLastAppend+b.at.Sub(e.at)
			}
		}
	}
	return interrupted
}

func (b *brokerFault) affectsAnyBroker(brokers []kafka.BrokerID) bool {
	return slices.ContainsFunc(brokers, func(x kafka.BrokerID) bool { return slices.Contains(b.brokers, x) })
}

// appendFaultWithLogRecovery sets the mean log recovery time of a fault's brokers and appends the
// fault to all. The batch model simulates incidents on nearly empty logs, so its results do not
// include this time.
func (sm *simulation) appendFaultWithLogRecovery(all []brokerFault, b brokerFault) []brokerFault {
	lostCache := b.kind == scenario.MachineLoss || b.kind == scenario.RackLoss
	unclean := interruptRecovery(all, &b) || lostCache || b.kind == scenario.BrokerCrash
	if !unclean || b.losesLogs() || b.downtime == scenario.Forever {
		return append(all, sm.assumeReplacement(b))
	}
	c, active := &sm.cluster, sm.activeSegmentSizes(b.at.Add(-b.timeSinceLastAppend))
	for _, x := range b.brokers {
		bytes, machine := 0.0, c.Broker(x).Hardware
		for _, p := range c.PartitionsOn(x) {
			bytes += active[p]
		}
		r := batch.LogRecovery{
			LogCount: len(c.PartitionsOn(x)), BytesToRecover: unit.Bytes(bytes),
			ThreadCount: sm.spec.Clusters[c.ClusterOf(x)].Config.RecoveryThreads, PageCacheLost: lostCache,
		}
		b.logRecoveryTime += r.Duration(machine, machine.CleanLoad.Median) / time.Duration(len(b.brokers))
	}
	if b.logRecoveryTime < minCatchUpTime {
		b.logRecoveryTime = 0
	}
	return append(all, sm.assumeReplacement(b))
}

// activeSegmentSizes returns the size of each partition's active segment in bytes. A segment rolls
// at segment.bytes or after segment.ms, whichever comes first at the mean rate
// (LogSegment.shouldRoll).
func (sm *simulation) activeSegmentSizes(at sim.Time) []float64 {
	written := sm.bytesByPartition(func(s *recordstream.Stream) float64 { return s.RecordsBetween(0, at) })
	sinceRoll := sm.bytesByPartition(func(s *recordstream.Stream) float64 {
		return s.RecordsBetween(at-at%sim.Time(max(1, sm.spec.Topics[s.TopicIndex].Config.SegmentTime)), at)
	})
	meanRates := sm.bytesByPartition(sm.priorRecordRate)
	for p, bytes := range written {
		topic, _ := sm.cluster.TopicOf(int32(p))
		config, rate := &sm.spec.Topics[topic].Config, bytes/max(at.Sub(0), time.Millisecond).Seconds()
		switch size := float64(config.SegmentBytes); {
		case sm.clusterLifetime > 0:
			written[p] = sm.spec.Topics[topic].MeanActiveSegmentBytes(rate, sm.clusterLifetime)
		case sm.spec.InitialLogAge(topic) > 0:
			written[p] = sm.spec.Topics[topic].MeanActiveSegmentBytes(meanRates[p], sm.spec.InitialLogAge(topic))
		case rate*config.SegmentTime.Seconds() < size:
			written[p] = math.Mod(sinceRoll[p], size)
		default:
			written[p] = math.Mod(bytes, size)
		}
	}
	return written
}
