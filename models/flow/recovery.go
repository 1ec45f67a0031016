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

// interruptRecovery ends the log recoveries that a new breakage cuts short, and reports whether there
// was one. Kafka deletes the clean-shutdown marker when it begins to load its logs, so the next start
// recovers again even after an orderly stop (docs/kafka.md A.11).
func interruptRecovery(earlier []breakage, b *breakage) (interrupted bool) {
	if b.kind == scenario.BrokerPause {
		return false
	}
	for i := range earlier {
		if e := &earlier[i]; e.ends() <= b.at && b.at < e.recovered() && b.hitsAnyOf(e.brokers) {
			if interrupted = true; slices.Equal(e.brokers, b.brokers) {
				e.recovery, b.stale = b.at.Sub(e.ends()), e.stale+b.at.Sub(e.at)
			}
		}
	}
	return interrupted
}

func (b *breakage) hitsAnyOf(brokers []kafka.BrokerID) bool {
	return slices.ContainsFunc(brokers, func(x kafka.BrokerID) bool { return slices.Contains(b.brokers, x) })
}

// withRecovery appends a breakage with the time that its brokers need for log recovery, on average.
// Sampled incidents run on logs that are nearly empty, so they do not contain it.
func (d *day) withRecovery(all []breakage, b breakage) []breakage {
	lostCache := b.kind == scenario.MachineLoss || b.kind == scenario.RackLoss
	unclean := interruptRecovery(all, &b) || lostCache || b.kind == scenario.BrokerCrash
	if !unclean || b.losesLogs() || b.away == scenario.Forever {
		return append(all, b)
	}
	c, active := &d.cluster, d.activeSegments(b.at.Add(-b.stale))
	for _, x := range b.brokers {
		bytes, machine := 0.0, c.nodes[x-1].Hardware
		for _, p := range c.hosts[x-1] {
			bytes += active[p]
		}
		r := batch.Recovery{Logs: len(c.hosts[x-1]), Bytes: unit.Bytes(bytes), Threads: d.spec.Clusters[c.clusterOf(x)].Config.RecoveryThreads, LostCache: lostCache}
		b.recovery += r.Time(machine, machine.CleanLoad.Median) / time.Duration(len(b.brokers))
	}
	if b.recovery < leastCopying {
		b.recovery = 0
	}
	return append(all, b)
}

// activeSegments returns the size of each partition's active segment in bytes. A segment rolls at
// segment.bytes or after segment.ms, whichever comes first at the mean rate (LogSegment.shouldRoll).
func (d *day) activeSegments(at sim.Time) []float64 {
	written := d.byPartition(func(s *stream) float64 { return s.records(0, at) })
	sinceRoll := d.byPartition(func(s *stream) float64 {
		return s.records(at-at%sim.Time(max(1, d.spec.Topics[s.topic].Config.SegmentTime)), at)
	})
	for p, bytes := range written {
		topic, _ := d.cluster.topicOf(int32(p))
		config, rate := &d.spec.Topics[topic].Config, bytes/max(at.Sub(0), time.Millisecond).Seconds()
		switch size := float64(config.SegmentBytes); {
		case d.age > 0: // the fault comes at a random point of the segment's life
			written[p] = min(size, rate*min(config.SegmentTime, d.age).Seconds()) / 2
		case rate*config.SegmentTime.Seconds() < size:
			written[p] = math.Mod(sinceRoll[p], size)
		default:
			written[p] = math.Mod(bytes, size)
		}
	}
	return written
}
