package flow

import (
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// overlapApproximations lists the limitations that concern overlapping faults.
func (p *precomputedScenario) overlapApproximations(c *conditions) []approximation {
	return []approximation{
		{
			applies: p.hasFaultPair(p.overlapsNetworkPartition),
			metrics: []string{
				"produce.stall", "records.lost.expired", "records.lost.buffer", "records.lost.acked", "records.delivered", "records.in_flight_at_end",
				"lag.time", "lag.records", "delivery.latency",
			},
			reason: "A network partition overlaps or closely follows another outage. The model only estimates when leaders move back and when clients refresh their metadata.",
		},
		{
			applies: c.hasConsumers && p.hasFaultPair(outageOverlaps(func(*scenario.Fault) bool { return true })), bias: result.TooHigh, factor: 4,
			metrics: []string{"lag.time"}, statistics: []string{"max"},
			reason: "A broker outage overlaps another fault. Consumers may find new leaders and coordinators sooner than in the model.",
		},
		{
			applies: p.hasFaultPair(outageOverlaps(isDegradation)) || p.hasFaultPair(outageOverlaps(isRollingRestart)),
			metrics: []string{"lag.time", "produce.stall"}, statistics: []string{"value", "max"}, bias: result.TooLow, factor: 6,
			reason: "A broker outage is sampled separately from a degradation or a rolling restart that overlaps it.",
		},
		{
			applies: c.hasConsumers && p.hasFaultPair(outageOverlaps(isDegradation)),
			metrics: []string{"lag.records"}, statistics: []string{"max"}, bias: result.TooLow, factor: 15,
			reason: "A slow broker can delay the consumers of partitions that it takes over from a failed one.",
		},
	}
}

// hasFaultPair reports whether two faults with fixed times match. The first begins no later than the
// second.
func (p *precomputedScenario) hasFaultPair(matches func(first, second *scenario.Fault) bool) bool {
	for i := range p.spec.Faults {
		for k := range p.spec.Faults {
			if a, b := &p.spec.Faults[i], &p.spec.Faults[k]; i != k && a.Process == nil && b.Process == nil && a.At <= b.At && matches(a, b) {
				return true
			}
		}
	}
	return false
}

func stopsBrokers(f *scenario.Fault) bool {
	return isBrokerFault(f.Kind) && f.Target.Kind != scenario.TargetGroupMember
}

// overlapsNetworkPartition reports whether one of two outages is a network partition, and the second
// begins during the first. A partition also matches until the preferred leaders are restored.
func (p *precomputedScenario) overlapsNetworkPartition(first, second *scenario.Fault) bool {
	end, other := sim.Time(first.At).Add(first.Duration), second
	if isPartitionFault(second) {
		end, other = end.Add(p.spec.Clusters[first.Target.Cluster].Config.LeaderImbalanceInterval), first
	} else if !isPartitionFault(first) {
		return false
	}
	return sim.Time(second.At) < end && (stopsBrokers(other) || isControllerFault(other) || isPartitionFault(other))
}

// outageOverlaps returns a test for hasFaultPair: one fault stops brokers, the other one matches, and the
// second begins during the first.
func outageOverlaps(matches func(*scenario.Fault) bool) func(first, second *scenario.Fault) bool {
	return func(first, second *scenario.Fault) bool {
		lasts := isRollingRestart(first) || second.At-first.At < first.Duration // Its duration is that of one step.
		return lasts && (stopsBrokers(first) && matches(second) || matches(first) && stopsBrokers(second))
	}
}

func isRollingRestart(f *scenario.Fault) bool { return f.Kind == scenario.RollingRestart }
