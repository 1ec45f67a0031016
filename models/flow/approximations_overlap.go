package flow

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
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
			applies: c.hasConsumers && p.hasFaultPair(p.outageOverlaps(func(*scenario.Fault) bool { return true })), bias: result.TooHigh, factor: 4,
			metrics: []string{"lag.time"}, statistics: []string{"max"},
			reason: "A broker outage overlaps another fault. Consumers may find new leaders and coordinators sooner than in the model.",
		},
		{
			applies: p.hasFaultPair(p.outageOverlaps(classify.IsDegradation)) || p.hasFaultPair(p.outageOverlaps(isRollingRestart)),
			metrics: []string{"lag.time", "produce.stall"}, statistics: []string{"value", "max"}, bias: result.TooLow, factor: 6,
			reason: "A broker outage is sampled separately from a degradation or a rolling restart that overlaps it.",
		},
		{
			applies: c.hasConsumers && p.hasFaultPair(p.outageOverlaps(classify.IsDegradation)),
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

// overlapsNetworkPartition reports whether one of two outages is a network partition, and the second
// begins during the first. A partition also matches until the preferred leaders are restored.
func (p *precomputedScenario) overlapsNetworkPartition(first, second *scenario.Fault) bool {
	end, other := sim.Time(first.At).Add(first.Duration), second
	if classify.IsPartitionFault(second) {
		end, other = end.Add(p.spec.Clusters[first.Target.Cluster].Config.LeaderImbalanceInterval), first
	} else if !classify.IsPartitionFault(first) {
		return false
	}
	return sim.Time(second.At) < end && (classify.StopsBrokers(other) || classify.IsControllerFault(other) || classify.IsPartitionFault(other))
}

// outageOverlaps returns a test for hasFaultPair: one fault stops brokers, the other one matches, and the
// second begins during the first.
func (p *precomputedScenario) outageOverlaps(matches func(*scenario.Fault) bool) func(first, second *scenario.Fault) bool {
	return func(first, second *scenario.Fault) bool {
		lasts := second.At-first.At < p.estimateFaultDuration(first)
		return lasts && (classify.StopsBrokers(first) && matches(second) || matches(first) && classify.StopsBrokers(second))
	}
}

// estimateFaultDuration returns how long a fault lasts. The duration of a rolling restart is that of one
// step, so the result adds up its steps. An operator's restart has no known end, as it waits for replicas.
func (p *precomputedScenario) estimateFaultDuration(f *scenario.Fault) time.Duration {
	if !isRollingRestart(f) {
		return f.Duration
	}
	if p.spec.IsOperatorRestart(f) || f.Duration == scenario.Forever {
		return scenario.Forever
	}
	var steps int
	var overhead float64                             // seconds per step
	if f.Target.Kind == scenario.TargetGroupMember { // A pod finishes its poll, starts again and waits for two rebalances.
		g := &p.spec.Groups[f.Target.Group]
		poll := float64(g.Processing.Time.Seconds() * float64(g.Config.MaxPollRecords))
		steps, overhead = g.MaxMembers()/g.ConsumersPerPod(), poll+(g.Startup+2*g.Config.HeartbeatInterval).Seconds()
	} else {
		brokers := p.spec.Clusters[f.Target.Cluster].Brokers
		steps, overhead = len(brokers), (2*controllerHeartbeatWait + brokers[0].Hardware.CleanLoad.P99).Seconds()
	}
	seconds := float64(steps) * (f.Duration.Seconds() + f.Pause.Seconds() + overhead)
	return timespan.Scale(time.Second, min(seconds, quantity.MaxDuration.Seconds()))
}

func isRollingRestart(f *scenario.Fault) bool { return f.Kind == scenario.RollingRestart }
