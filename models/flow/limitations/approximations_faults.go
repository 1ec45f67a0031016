package limitations

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim"
)

// clientAndTopicFaultApproximations lists the known limitations of producer_crash, config_change,
// add_partitions, group_switch, consumer_hang, of clients that go down with their zone, and of overlapping outages.
func (c *conditions) clientAndTopicFaultApproximations() []approximation {
	has := c.query.HasFaultOfKind
	enablesUncleanElections := slices.ContainsFunc(c.spec.Faults, func(f scenario.Fault) bool {
		return slices.ContainsFunc(f.Change, func(v scenario.ConfigChangeValue) bool {
			return v.Name == impact.UncleanElectionSetting
		})
	})
	lag := []string{
		metricname.DeliveryLatency, metricname.LagTime, metricname.LagRecords, metricname.LagCommitted,
		metricname.LagDrain,
	}
	return append([]approximation{
		{
			applies: c.hasWriteStall && impact.HasVeryLongTimeout(c.spec), bias: result.TooHigh,
			metrics: append([]string{
				metricname.ProduceStall,
				metricname.ProduceLatency,
				metricname.RecordsLostExpired,
				metricname.RecordsLostBuffer,
			}, lag...),
			reason: "An incident is simulated for at most 30 minutes per step, so a longer timeout never ends a stall.",
		},
		{
			applies: has(scenario.ProducerCrash) && c.hasWriteStall, bias: result.TooLow, factor: 4,
			metrics: []string{metricname.LagTime}, statistics: []string{"max"},
			reason: "If a producer crashes during a stall, only a few old records reach the consumers, and their " +
				"brief lag can be missed.",
		},
		{
			applies: (has(scenario.ProducerCrash) || zones.StopsAnyProducer(c.spec)) && c.hasTransactions,
			metrics: append([]string{metricname.RecordsAcked, metricname.RecordsLostClientCrash}, lag...),
			reason: "The age of a crashed producer's open transaction is drawn at random, and its records count as " +
				"never written.",
		},
		{
			applies: enablesUncleanElections && c.hasBrokerFault,
			metrics: append([]string{
				metricname.ProduceStall, metricname.ProduceLatency, metricname.LeaderlessTime,
				metricname.RecordsLostExpired, metricname.RecordsLostBuffer,
			}, lag...),
			reason: "Once unclean elections are enabled, the wait for the controller's next periodic election is " +
				"drawn at random.",
		},
		{
			applies: has(scenario.AddPartitions) && c.hasConsumers,
			metrics: append([]string{metricname.RecordsLostSkipped, metricname.RebalancePause}, lag...),
			reason: "Clients discover added partitions at a periodic metadata refresh. Earlier refreshes after " +
				"errors are left out.",
		},
		{
			applies: has(scenario.AddPartitions) && (c.hasBrokerFault || c.hasReassignment),
			metrics: []string{metricname.UnderReplicatedTime, metricname.ReassignTime},
			reason: "A topic's existing data counts as spread over its added partitions, and an outage that began " +
				"earlier does not affect them.",
		},
		{
			applies: has(scenario.GroupSwitchToMirror),
			metrics: []string{metricname.RecordsDuplicatedConsumed, metricname.RebalancePause},
			reason: "Offsets are translated from each partition's mean rate, so the distance to the last offset " +
				"sync is an estimate.",
		},
		{
			applies: len(c.spec.Failovers()) > 0, bias: result.TooHigh,
			metrics: []string{
				metricname.NetworkOut,
				metricname.NetworkCrossZone,
				metricname.BrokerUtilization,
				metricname.BrokerUtilizationPeak,
			},
			reason: "A group that fails over counts as a reader of both clusters for the whole run.",
		},
		c.hangApproximation(),
	}, c.overlapApproximations()...)
}

// hangApproximation describes the lag after a consumer_hang. A consumer with utilization u has caught up after 1/(1-u)
// times the hang, so no record waits for longer. Its first pass over its partitions takes at most as long as the hang.
func (c *conditions) hangApproximation() approximation {
	// Below minUtilization, the error is within the tolerance.
	const maxFactor, minUtilization, stepsPerUnit = 2, 0.1, 10
	utilization := 0.0
	for i := range c.spec.Groups {
		g := &c.spec.Groups[i]
		hangs := c.query.HasFault(func(f *scenario.Fault) bool {
			return f.Kind == scenario.ConsumerHang &&
				(f.Target.Kind != scenario.TargetGroupMember || f.Target.Group == i)
		})
		if hangs && !g.IsShareGroup() {
			threads := max(1, g.Members) * max(1, g.Processing.Threads)
			utilization = max(utilization, c.PeakInputRateByGroup[i]*g.Processing.Time.Seconds()/float64(threads))
		}
	}
	return approximation{
		applies: utilization >= minUtilization, bias: result.TooLow,
		factor:  math.Ceil(stepsPerUnit/max(1-utilization, 1.0/maxFactor)) / stepsPerUnit,
		metrics: []string{metricname.LagTime, metricname.DeliveryLatency}, statistics: []string{"p99", "max"},
		reason: "After a hang, a consumer works off one partition after another, so the lag of the last one keeps " +
			"growing. The model takes the oldest records first.",
	}
}

// overlapApproximations lists the limitations that concern overlapping faults.
func (c *conditions) overlapApproximations() []approximation {
	return []approximation{
		{
			applies: c.hasFaultPair(c.overlapsNetworkPartition),
			metrics: []string{
				metricname.ProduceStall, metricname.RecordsLostExpired, metricname.RecordsLostBuffer,
				metricname.RecordsLostAcked,
				metricname.RecordsDelivered, metricname.RecordsInFlightAtEnd,
				metricname.LagTime, metricname.LagRecords, metricname.DeliveryLatency,
			},
			reason: "A network partition overlaps or closely follows another outage. The model only estimates when " +
				"leaders move back and when clients refresh their metadata.",
		},
		{
			applies: c.hasFaultPair(func(first, second *scenario.Fault) bool {
				return classify.IsPartitionFault(first) && isRollingRestart(second) &&
					c.overlapsNetworkPartition(first, second)
			}),
			metrics:    []string{metricname.RecordsLostAcked, metricname.LagTime, metricname.LagRecords},
			statistics: []string{"value", "max"}, bias: result.TooLow, factor: 7,
			reason: "The effects of a rolling restart during a network partition are only estimated.",
		},
		{
			applies: c.hasConsumers && c.hasFaultPair(c.outageOverlaps(func(*scenario.Fault) bool { return true })),
			bias:    result.TooHigh, factor: 4,
			metrics: []string{metricname.LagTime}, statistics: []string{"max"},
			reason: "A broker outage overlaps another fault. Consumers may find new leaders and coordinators sooner " +
				"than in the model.",
		},
		{
			applies: c.hasFaultPair(c.outageOverlaps(classify.IsDegradation)) ||
				c.hasFaultPair(c.outageOverlaps(isRollingRestart)),
			metrics: []string{metricname.LagTime, metricname.ProduceStall}, statistics: []string{"value", "max"},
			bias:   result.TooLow,
			factor: 7,
			reason: "A broker outage is sampled separately from a degradation or a rolling restart that overlaps it.",
		},
		{
			applies: c.hasConsumers && c.hasFaultPair(c.outageOverlaps(classify.IsDegradation)),
			metrics: []string{metricname.LagRecords}, statistics: []string{"max"}, bias: result.TooLow, factor: 15,
			reason: "A slow broker can delay the consumers of partitions that it takes over from a failed one.",
		},
	}
}

// hasFaultPair reports whether two faults with fixed times match. The first begins no later than the
// second.
func (c *conditions) hasFaultPair(matches func(first, second *scenario.Fault) bool) bool {
	for i := range c.spec.Faults {
		for k := range c.spec.Faults {
			if a, b := &c.spec.Faults[i], &c.spec.Faults[k]; i != k && a.Process == nil && b.Process == nil &&
				a.At <= b.At && matches(a, b) {
				return true
			}
		}
	}
	return false
}

// overlapsNetworkPartition reports whether one of two outages is a network partition, and the second
// begins during the first. A partition also matches until the preferred leaders are restored.
func (c *conditions) overlapsNetworkPartition(first, second *scenario.Fault) bool {
	end := sim.Time(first.At).Add(first.Duration)
	other := second
	if classify.IsPartitionFault(second) {
		end = end.Add(c.spec.Clusters[first.Target.Cluster].Config.LeaderImbalanceInterval)
		other = first
	} else if !classify.IsPartitionFault(first) {
		return false
	}
	return sim.Time(second.At) < end && (classify.StopsBrokers(other) || classify.IsControllerFault(other) ||
		classify.IsPartitionFault(other))
}

// outageOverlaps returns a test for hasFaultPair: one fault stops brokers, the other one matches, and the
// second begins during the first.
func (c *conditions) outageOverlaps(matches func(*scenario.Fault) bool) func(first, second *scenario.Fault) bool {
	return func(first, second *scenario.Fault) bool {
		lasts := second.At-first.At < c.estimateFaultDuration(first)
		return lasts &&
			((classify.StopsBrokers(first) && matches(second)) || (matches(first) && classify.StopsBrokers(second)))
	}
}

// estimateFaultDuration returns how long a fault lasts. The duration of a rolling restart is that of one
// step, so the result adds up its steps. An operator's restart has no known end, as it waits for replicas.
func (c *conditions) estimateFaultDuration(f *scenario.Fault) time.Duration {
	if !isRollingRestart(f) {
		return f.Duration
	}
	if c.spec.IsOperatorRestart(f) || f.Duration == scenario.Forever {
		return scenario.Forever
	}
	var steps int
	var overhead float64 // seconds per step
	// A pod finishes its poll, starts again and waits for two rebalances.
	if f.Target.Kind == scenario.TargetGroupMember {
		g := &c.spec.Groups[f.Target.Group]
		poll := float64(g.Processing.Time.Seconds() * float64(g.Config.MaxPollRecords))
		steps = g.MaxMembers() / g.ConsumersPerPod()
		overhead = poll + (g.Startup + 2*g.Config.HeartbeatInterval).Seconds()
	} else {
		brokers := c.spec.Clusters[f.Target.Cluster].Brokers
		steps = len(brokers)
		overhead = (2*classify.ControllerHeartbeatWait + brokers[0].Hardware.CleanLoad.P99).Seconds()
	}
	seconds := float64(steps) * (f.Duration.Seconds() + f.Pause.Seconds() + overhead)
	return timespan.Scale(time.Second, min(seconds, quantity.MaxDuration.Seconds()))
}

func isRollingRestart(f *scenario.Fault) bool { return f.Kind == scenario.RollingRestart }
