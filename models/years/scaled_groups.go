package years

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A group that scales on its lag rebalances all day, which would take most of an incident's simulation. It is therefore
// simulated only around the incident, starting with its size in a day without faults.

// scalingMargin is simulated before and after an incident. It is twice the HPA's default stabilization window.
const scalingMargin = 10 * time.Minute

// scalingHistory holds the decisions of a load period without faults, by the index of each such group.
type scalingHistory map[int][]result.Decision

// newScalingHistory leaves out the groups whose state depends on more than the margin, or affects other groups.
func newScalingHistory(spec *scenario.Spec, day *flow.Summary) scalingHistory {
	history := scalingHistory{}
	for i := range spec.Groups {
		g := &spec.Groups[i]
		changes := slices.DeleteFunc(slices.Clone(day.Decisions), func(d result.Decision) bool {
			return d.Group != g.Name || d.To == d.From
		})

		scalesOften := scalesInPromptly(changes) && autoscale.NeedsOffsets(g.Autoscaler)
		keepsUp := time.Duration(day.Counts.Groups[i].LagTime.Max()) < scalingMargin/2
		isIndependent := g.Forward == nil && g.Nodes == nil && g.State == nil && !g.IsShareGroup()
		if scalesOften && keepsUp && isIndependent && g.Autoscaler.Min > 0 && !spec.HasStandby() {
			history[i] = changes
		}
	}
	return history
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
	for i := range h { // order: the groups are independent
		periods[i] = timespan.Span{}
		if slices.ContainsFunc(x.faults, func(f scenario.Fault) bool { return canAffect(spec, &f, &spec.Groups[i]) }) {
			periods[i] = x.roundedPeriod(inSyncAt)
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
func (x *incident) roundedPeriod(inSyncAt sim.Time) timespan.Span {
	start := x.faults[0].At
	end := min(inSyncAt.Sub(0), x.simulationDuration())
	for i := range x.faults {
		start = min(start, x.faults[i].At)
		end = max(end, x.faults[i].At+x.faults[i].Duration)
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

	for i, decisions := range s.scaling { // order: the groups are independent
		g := &layout.spec.Groups[i]
		for k := 0; k < len(decisions) && decisions[k].At <= periods[i].From.Sub(0)%layout.loadCyclePeriod; k++ {
			g.Members = decisions[k].To * g.ConsumersPerPod()
		}
	}
	return layout.flowModelWithFaults(faults, duration).WithScaledPeriods(periods)
}
