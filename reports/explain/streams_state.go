package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// describeStateTransferLag returns a root cause text if a stateful consumer group lagged because
// its state had to move after the autoscaler resized it, and "" otherwise. at is the time at which
// the lag peaked, and lag is the peak in seconds.
func describeStateTransferLag(set *result.Set, spec *scenario.Spec, g *scenario.Group, run int, at time.Duration, lag float64) string {
	if g.State == nil || g.Autoscaler == nil {
		return ""
	}
	pause := 0.0
	if m, found := set.Metric(metricname.RebalancePause + metricname.OfGroup(g.Name)); found &&
		run < len(m.PerRunValues("value")) {
		pause = min(lag, m.PerRunValues("value")[run]) // Cap the rebalance pause at the lag, because an empty or idle group can pause without lagging.
	}
	switch paused := pause >= lag/2; { // Treat the rebalance pause as the main cause if it lasted for at least half of the lag.
	case paused && pause > 1.5*g.Config.SessionTimeout.Seconds(): // Blame state restoration, because the pause was too long for a rebalance alone.
		return fmt.Sprintf("after %s was rescaled, partitions waited up to %s for their new owners to restore the state", g.Name, format.RoundedSeconds(pause))
	case paused:
		return fmt.Sprintf("after %s was rescaled, partitions paused for up to %s while rebalances moved them", g.Name, format.RoundedSeconds(pause))
	case g.UsesWarmupReplicas():
		return describeWarmupLag(set, spec, g, at)
	}
	return ""
}

// describeWarmupLag returns a root cause text if a Kafka Streams group lagged because newly added
// instances were still warming up their state. at is the time at which the lag peaked. It returns
// "" if warm-up does not explain the lag.
func describeWarmupLag(set *result.Set, spec *scenario.Spec, g *scenario.Group, at time.Duration) string {
	partitions := streamsTaskCount(spec, g)
	// Tasks move in rounds of max.warmup.replicas tasks. Each round takes at least one probing
	// rebalance interval plus the time to restore one task's state.
	c := &g.Config.Streams
	rounds := float64(ceilDiv(partitions, c.MaxWarmups))
	moving := rounds * (c.ProbingInterval + g.State.Restore.TransferTime(unit.Bytes(spec.StateBytes(g.State, at)))/time.Duration(partitions)).Seconds()
	for _, d := range slices.Backward(set.Decisions) {
		running := at - d.At - g.Startup
		if d.Group != g.Name || d.To <= d.From || running < c.ProbingInterval/2 || running.Seconds() > moving {
			continue
		}
		if d.To == g.Autoscaler.Max && float64(min(g.MaxMembers(), partitions))*consumerThroughput(g) < produceRateAt(set, at) {
			break // Do not blame the warm-up, because the group would be too small even after all tasks have moved.
		}
		return fmt.Sprintf("%s was scaled to %s at %s, but Kafka Streams moves a task only after it has warmed up. It warms up %d at a time (max.warmup.replicas) and checks them every %s (probing.rebalance.interval.ms)",
			g.Name, g.FormatPodCount(d.To), formatTimeInRun(spec, d.At), c.MaxWarmups, format.Duration(c.ProbingInterval))
	}
	return ""
}

// streamsTaskCount is the number of tasks of a Kafka Streams group: one for each partition that it reads.
func streamsTaskCount(spec *scenario.Spec, g *scenario.Group) (n int) {
	for _, t := range g.Topics {
		n += spec.Topics[t].Partitions
	}
	return n
}

// produceRateAt is the rate of all producers at a time, in records per second.
func produceRateAt(set *result.Set, at time.Duration) float64 {
	series, found := set.SeriesByName(metricname.RecordsGenerated)
	if !found {
		return 0
	}
	return series.Mean[min(len(series.Mean)-1, int((at-set.Grid.Start)/set.Grid.Step))]
}

// suggestFasterStreamsWarmups suggests settings that let a Kafka Streams group use new instances sooner.
func suggestFasterStreamsWarmups(fc *fixContext) []Fix {
	if fc.group == nil || !fc.group.UsesWarmupReplicas() || fc.group.Autoscaler == nil {
		return nil
	}
	const minProbingInterval = time.Minute // the lowest probing.rebalance.interval.ms that Kafka accepts
	// Suggest warming up half of the tasks at once, so that all tasks can move within two probing
	// rebalances.
	c, warmups := &fc.group.Config.Streams, ceilDiv(streamsTaskCount(fc.spec, fc.group), 2)
	if c.MaxWarmups >= warmups && c.ProbingInterval <= minProbingInterval {
		return nil
	}
	warmups = max(warmups, c.MaxWarmups)
	return []Fix{{
		Description: fmt.Sprintf("set max.warmup.replicas=%d and probing.rebalance.interval.ms=%d for %s, so that tasks move to new instances sooner", warmups, minProbingInterval.Milliseconds(), fc.group.Name),
		TradeOff:    "more restore traffic at once, and more rebalances",
		Overrides: []scenario.Override{
			consumerConfigOverride(fc.group, "max.warmup.replicas", warmups), consumerConfigOverride(fc.group, "probing.rebalance.interval.ms", minProbingInterval),
		},
	}}
}

// suggestStandbyReplicas suggests standby replicas, which let a Kafka Streams group take over tasks
// without restoring their state.
func suggestStandbyReplicas(fc *fixContext) []Fix {
	if fc.group == nil || !fc.group.UsesWarmupReplicas() || fc.group.Config.Streams.Standbys > 0 || fc.group.MaxPods() < 2 {
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("set num.standby.replicas=1 for %s, so that another instance already has the state of each task", fc.group.Name),
		TradeOff:    "twice the disk space for state, and each changelog is read once more",
		Overrides:   []scenario.Override{consumerConfigOverride(fc.group, "num.standby.replicas", 1)},
	}}
}
