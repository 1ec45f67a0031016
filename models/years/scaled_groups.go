package years

import (
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim"
)

// A group that scales on its lag rebalances all day, which would take most of an incident's simulation. It is therefore
// simulated only around the incident, starting with its size in a day without faults. If it has a backlog at that time
// of the day, it starts before the backlog does.

// scalingMargin is simulated before and after an incident. It is twice the HPA's default stabilization window.
const scalingMargin = 10 * time.Minute

// maxForgottenLag is the largest lag without which a group may start, because the margin is enough to rebuild it.
const maxForgottenLag = scalingMargin / 10

// scalingHistory holds a load period without faults, by the index of each such group.
type scalingHistory map[int]groupHistory

// A groupHistory holds the sizes and the lag of one group.
type groupHistory struct {
	changes []result.Decision
	lags    []consumers.LagPoint
	step    time.Duration // between the lags
	// skipsOutages ends the group's period soon after the last fault has begun. A fault that blocks the group for longer
	// leaves a backlog, which is still simulated.
	skipsOutages bool
}

// backlogStart returns when the backlog that the group has at a time began to build up, or that time if it has none.
func (h *groupHistory) backlogStart(at time.Duration) time.Duration {
	point := min(int((at+h.step-1)/h.step), len(h.lags)-1) // Each point holds the maximum since the previous one.
	for ; point > 0 && h.lags[point].OldestRecordAge > maxForgottenLag; point-- {
		at = time.Duration(point-1) * h.step
	}
	return at
}

// newScalingHistory leaves out the groups that scale rarely, or affect other groups.
func newScalingHistory(spec *scenario.Spec, day *flow.Summary) scalingHistory {
	history := scalingHistory{}
	for i := range spec.Groups {
		g := &spec.Groups[i]
		changes := slices.DeleteFunc(slices.Clone(day.Decisions), func(d result.Decision) bool {
			return d.Group != g.Name || d.To == d.From
		})

		scalesOften := scalesInPromptly(changes) && autoscale.NeedsOffsets(g.Autoscaler)
		isIndependent := g.Forward == nil && g.Nodes == nil && g.State == nil && !g.IsShareGroup()
		if scalesOften && isIndependent && g.Autoscaler.Min > 0 && !spec.HasStandby() {
			history[i] = groupHistory{changes: changes, lags: day.LagSeriesByGroup[i], step: day.TimeGrid.Step}
		}
	}
	return history
}

// skipOutagesOfSafeGroups marks the groups whose backlog cannot change a verdict. With acks=all, no sampled loss of
// acknowledged records depends on it.
func (s *Study) skipOutagesOfSafeGroups() {
	labels := tally.TopicLabels(s.layout.spec)
	canLoseRecords := func(topic int) bool {
		scope := s.layout.scopeByLabels[labels[topic]]
		return scope == nil || !scope.usesAcksAll
	}
	for i, group := range s.scaling { // order: the groups are independent
		group.skipsOutages = s.limitsOnlyAckedLosses() && !s.RefinesFailedSends &&
			!slices.ContainsFunc(s.layout.spec.Groups[i].Topics, canLoseRecords)
		s.scaling[i] = group
	}
}

// findLongestRebalance raises the rebalance pause of a run without incidents to that of a few more load periods. The
// longest of a year exceeds that of one day, and the periods around the incidents contain too few to find it.
func (s *Study) findLongestRebalance(ctx context.Context) error {
	const addedPeriods = 4
	if len(s.scaling) == 0 {
		return nil
	}

	model := s.layout.flowModelWithFaults(nil, s.layout.loadCyclePeriod).WithoutDistributions()
	count := min(addedPeriods, int((s.layout.spec.Duration-1)/s.layout.loadCyclePeriod))
	for number := 1; number <= count; number++ {
		_, values, err := s.summarize(ctx, model, number, 0)
		if err != nil {
			return err
		}
		for i, c := range s.metrics.columns {
			if name, _ := result.SplitMetricName(c.name); name == metricname.RebalancePause {
				s.metrics.faultFreeValues[i] = max(s.metrics.faultFreeValues[i], values[i])
			}
		}
	}
	return nil
}

// scalesInPromptly reports whether a group has shrunk soon after growing, which a long cooldown would prevent.
func scalesInPromptly(changes []result.Decision) bool {
	for i := 1; i < len(changes); i++ {
		out, in := &changes[i-1], &changes[i]
		if out.To > out.From && in.To < in.From && in.At-out.At < scalingMargin {
			return true
		}
	}
	return false
}

// scaledPeriods holds the period in which each group of a scalingHistory is simulated, by its index.
type scaledPeriods map[int]timespan.Span

// periodsAround returns the periods for an incident. They are empty for the groups that it cannot affect.
func (h scalingHistory) periodsAround(spec *scenario.Spec, x *incident, inSyncAt sim.Time) scaledPeriods {
	periods := scaledPeriods{}
	for i, group := range h { // order: the groups are independent
		periods[i] = timespan.Span{}
		if slices.ContainsFunc(x.faults, func(f scenario.Fault) bool { return canAffect(spec, &f, &spec.Groups[i]) }) {
			period := x.roundedPeriod(inSyncAt, group.skipsOutages)
			period.From = sim.Time(group.backlogStart(period.From.Sub(0)))
			periods[i] = period
		}
	}
	return periods
}

// canAffect reports false if a fault only stops a producer whose records do not reach a group.
func canAffect(spec *scenario.Spec, f *scenario.Fault, g *scenario.Group) bool {
	if f.Kind != scenario.ProducerCrash || f.Target.Kind != scenario.TargetProducer || len(spec.Services) > 0 {
		return true
	}
	return slices.ContainsFunc(g.Topics, func(topic int) bool {
		forwardsToTopic := func(other scenario.Group) bool { return other.Forward != nil && *other.Forward == topic }
		return slices.Contains(spec.Producers[f.Target.Producer].TopicIndexes(), topic) ||
			slices.ContainsFunc(spec.Groups, forwardsToTopic)
	})
}

// roundedPeriod returns the time of an incident with its margins. It is rounded, so that incidents can share their runs
// without faults.
func (x *incident) roundedPeriod(inSyncAt sim.Time, skipsOutages bool) timespan.Span {
	start := x.faults[0].At
	lastStart := start
	end := min(inSyncAt.Sub(0), x.simulationDuration())
	for i := range x.faults {
		start = min(start, x.faults[i].At)
		lastStart = max(lastStart, x.faults[i].At)
		end = max(end, x.faults[i].At+x.faults[i].Duration)
	}
	if skipsOutages {
		end = lastStart
	}
	return timespan.Span{
		From: sim.Time(max(0, start-scalingMargin)),
		To:   sim.Time(start + (end - start).Truncate(scalingMargin) + 2*scalingMargin),
	}
}

// flowModelAround is like flowModelWithFaults, and simulates the groups of the scaling history only in their periods.
func (s *Study) flowModelAround(faults []scenario.Fault, duration time.Duration, periods scaledPeriods) *flow.Model {
	layout := s.layout
	layout.spec = new(*layout.spec)
	layout.spec.Groups = slices.Clone(layout.spec.Groups)

	for i, history := range s.scaling { // order: the groups are independent
		g := &layout.spec.Groups[i]
		decisions := history.changes
		for k := 0; k < len(decisions) && decisions[k].At <= periods[i].From.Sub(0)%layout.loadCyclePeriod; k++ {
			g.Members = decisions[k].To * g.ConsumersPerPod()
		}
	}
	return layout.flowModelWithFaults(faults, duration).WithScaledPeriods(periods).WithoutDistributions()
}
