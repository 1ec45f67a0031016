package flow

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// interruptRecovery ends the log recoveries that a new fault cuts short, and reports whether there
// was one. Kafka deletes the clean-shutdown marker when it begins to load its logs, so the next
// start recovers again even after an orderly stop (docs/kafka.md A.11).
func interruptRecovery(earlier []brokerFault, b *brokerFault) (interrupted bool) {
	if b.kind == scenario.BrokerPause {
		return false
	}
	for i := range earlier {
		if e := &earlier[i]; e.restartAt() <= b.at && b.at < e.recoveredAt() && b.hitsAnyOf(e.brokers) {
			if interrupted = true; slices.Equal(e.brokers, b.brokers) {
				e.recoveryTime, b.staleLogTime = b.at.Sub(e.restartAt()), e.staleLogTime+b.at.Sub(e.at)
			}
		}
	}
	return interrupted
}

func (b *brokerFault) hitsAnyOf(brokers []kafka.BrokerID) bool {
	return slices.ContainsFunc(brokers, func(x kafka.BrokerID) bool { return slices.Contains(b.brokers, x) })
}

// appendWithRecovery appends a fault after setting the mean log recovery time of its brokers.
// Sampled incidents run on nearly empty logs, so they do not include this time.
func (d *simulation) appendWithRecovery(all []brokerFault, b brokerFault) []brokerFault {
	lostCache := b.kind == scenario.MachineLoss || b.kind == scenario.RackLoss
	unclean := interruptRecovery(all, &b) || lostCache || b.kind == scenario.BrokerCrash
	if !unclean || b.losesLogs() || b.downtime == scenario.Forever {
		return append(all, b)
	}
	c, active := &d.cluster, d.activeSegmentSizes(b.at.Add(-b.staleLogTime))
	for _, x := range b.brokers {
		bytes, machine := 0.0, c.brokers[x-1].Hardware
		for _, p := range c.hostedPartitions[x-1] {
			bytes += active[p]
		}
		r := batch.LogRecovery{LogCount: len(c.hostedPartitions[x-1]), Bytes: unit.Bytes(bytes), Threads: d.spec.Clusters[c.clusterOf(x)].Config.RecoveryThreads, PageCacheLost: lostCache}
		b.recoveryTime += r.Duration(machine, machine.CleanLoad.Median) / time.Duration(len(b.brokers))
	}
	if b.recoveryTime < minCatchUpTime {
		b.recoveryTime = 0
	}
	return append(all, b)
}

// activeSegmentSizes returns the size of each partition's active segment in bytes. A segment rolls
// at segment.bytes or after segment.ms, whichever comes first at the mean rate
// (LogSegment.shouldRoll).
func (d *simulation) activeSegmentSizes(at sim.Time) []float64 {
	written := d.bytesByPartition(func(s *stream) float64 { return s.records(0, at) })
	sinceRoll := d.bytesByPartition(func(s *stream) float64 {
		return s.records(at-at%sim.Time(max(1, d.spec.Topics[s.topic].Config.SegmentTime)), at)
	})
	for p, bytes := range written {
		topic, _ := d.cluster.topicOf(int32(p))
		config, rate := &d.spec.Topics[topic].Config, bytes/max(at.Sub(0), time.Millisecond).Seconds()
		switch size := float64(config.SegmentBytes); {
		case d.clusterLifetime > 0: // the fault comes at a random point of the segment's life
			written[p] = min(size, rate*min(config.SegmentTime, d.clusterLifetime).Seconds()) / 2
		case rate*config.SegmentTime.Seconds() < size:
			written[p] = math.Mod(sinceRoll[p], size)
		default:
			written[p] = math.Mod(bytes, size)
		}
	}
	return written
}
