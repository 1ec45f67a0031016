package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// describeStateTransferLag explains a lag that comes from moving the state of a group after it was rescaled, and
// returns "" for any other lag. The arguments at and lag are the time of the peak and its size in seconds.
func describeStateTransferLag(set *result.Set, spec *scenario.Spec, g *scenario.Group, run int, at time.Duration, lag float64) string {
	if g.State == nil || g.Autoscaler == nil {
		return ""
	}
	pause := 0.0
	if m, found := set.Metric("rebalance.pause{group=" + g.Name + "}"); found && run < len(m.Column("value")) {
		pause = min(lag, m.Column("value")[run]) // a group without members or load pauses without lagging
	}
	switch paused := pause >= lag/2; { // a pause of half the lag is its main cause
	case paused && pause > 1.5*g.Config.SessionTimeout.Seconds(): // longer than any rebalance
		return fmt.Sprintf("after %s was rescaled, partitions waited up to %s for their new owners to restore the state", g.Name, result.FormatQuantity(pause, "s"))
	case paused:
		return fmt.Sprintf("after %s was rescaled, partitions paused for up to %s while rebalances moved them", g.Name, result.FormatQuantity(pause, "s"))
	case g.HasWarmups():
		return describeWarmupLag(set, spec, g, at)
	}
	return ""
}

// describeWarmupLag explains a lag that kept growing until a time because the instances that the
// autoscaler had added were still warming up. It returns "" for any other lag.
func describeWarmupLag(set *result.Set, spec *scenario.Spec, g *scenario.Group, at time.Duration) string {
	partitions := taskCount(spec, g)
	// Moving every task takes this many rounds of at least one probing interval and one restore.
	c := &g.Config.Streams
	rounds := float64(ceilDiv(partitions, c.MaxWarmups))
	moving := rounds * (c.ProbingInterval + g.State.Restore.TimeFor(g.State.Size)/time.Duration(partitions)).Seconds()
	for _, d := range slices.Backward(set.Decisions) {
		running := at - d.At - g.Startup
		if d.Group != g.Name || d.To <= d.From || running < c.ProbingInterval/2 || running.Seconds() > moving {
			continue
		}
		if d.To == g.Autoscaler.Max && float64(min(g.MaxMembers(), partitions))*consumerThroughput(g) < produceRateAt(set, at) {
			break // the group is too small even after all tasks have moved
		}
		return fmt.Sprintf("%s was scaled to %s at %s, but Kafka Streams moves a task only after it has warmed up: %d at a time (max.warmup.replicas), checked every %s (probing.rebalance.interval.ms)",
			g.Name, g.FormatSize(d.To), formatDuration(d.At), c.MaxWarmups, formatDuration(c.ProbingInterval))
	}
	return ""
}

// taskCount is the number of tasks of a Kafka Streams group: one for each partition that it reads.
func taskCount(spec *scenario.Spec, g *scenario.Group) (n int) {
	for _, t := range g.Topics {
		n += spec.Topics[t].Partitions
	}
	return n
}

// produceRateAt is the rate of all producers at a time, in records per second.
func produceRateAt(set *result.Set, at time.Duration) float64 {
	series, found := set.SeriesByName("records.generated")
	if !found {
		return 0
	}
	return series.Mean[min(len(series.Mean)-1, int((at-set.Grid.Start)/set.Grid.Step))]
}

// suggestFasterWarmups suggests settings that let a Kafka Streams group use new instances sooner.
func suggestFasterWarmups(s *fixContext) []Fix {
	if s.group == nil || !s.group.HasWarmups() || s.group.Autoscaler == nil {
		return nil
	}
	const minProbingInterval = time.Minute // the lowest probing.rebalance.interval.ms that Kafka accepts
	// Warming up half of the tasks at a time rebalances any group in two rounds.
	c, warmups := &s.group.Config.Streams, ceilDiv(taskCount(s.spec, s.group), 2)
	if c.MaxWarmups >= warmups && c.ProbingInterval <= minProbingInterval {
		return nil
	}
	warmups = max(warmups, c.MaxWarmups)
	return []Fix{{
		Description: fmt.Sprintf("max.warmup.replicas=%d and probing.rebalance.interval.ms=%d for %s, so that tasks move to new instances sooner", warmups, minProbingInterval.Milliseconds(), s.group.Name),
		TradeOff:    "more restore traffic at once, and more rebalances",
		Overrides: []scenario.Override{
			groupSetting(s.group, "max.warmup.replicas", warmups), groupSetting(s.group, "probing.rebalance.interval.ms", minProbingInterval),
		},
	}}
}

// suggestStandbyReplicas suggests standby replicas, which let a Kafka Streams group take over tasks
// without restoring their state.
func suggestStandbyReplicas(s *fixContext) []Fix {
	if s.group == nil || !s.group.HasWarmups() || s.group.Config.Streams.Standbys > 0 || s.group.MaxPods() < 2 {
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("num.standby.replicas=1 for %s, so that another instance already has the state of each task", s.group.Name),
		TradeOff:    "twice the disk space for state, and each changelog is read once more",
		Overrides:   []scenario.Override{groupSetting(s.group, "num.standby.replicas", 1)},
	}}
}
