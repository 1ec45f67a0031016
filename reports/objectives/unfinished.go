package objectives

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// metricsThatDependOnEnd get worse for as long as a stall, an outage or an overload lasts.
var metricsThatDependOnEnd = []string{
	metricname.ProduceStall, metricname.ProduceLatency, metricname.ProduceAvailability, metricname.ProduceSuccess,
	metricname.LeaderlessTime, metricname.LeaderFailover, metricname.UnderReplicatedTime, metricname.UnderMinISRTime,
	metricname.LagTime, metricname.LagRecords, metricname.LagCommitted, metricname.LagDrain, metricname.RebalancePause,
	metricname.DeliveryLatency, metricname.WindowsDelay, metricname.ViewAge,
	metricname.RecordsLostBuffer, metricname.RecordsLostExpired, metricname.RecordsLostUnconfirmed,
	metricname.RecordsLostRetention, metricname.RecordsLostSkipped, metricname.RecordsInFlightAtEnd,
	metricname.DurabilityEndToEnd, metricname.DurabilityEndToEndNines,
	metricname.RequestsLatency, metricname.RequestsAvailability, metricname.RequestsFailed, metricname.RequestsDropped,
}

// outcomesOfFaults get worse after the end only if a fault is still in effect.
var outcomesOfFaults = []string{
	metricname.RecordsLostAcked, metricname.RecordsTruncated,
	metricname.RecordsDuplicatedProduced, metricname.RecordsDuplicatedConsumed,
	metricname.DurabilityAcked, metricname.DurabilityAckedNines,
	metricname.DurabilityStored, metricname.DurabilityStoredNines,
}

// IsOutcomeOfFault reports whether a metric depends on the end only if a fault is still in effect.
func IsOutcomeOfFault(metric string) bool {
	name, _ := result.SplitMetricName(metric)
	return slices.Contains(outcomesOfFaults, name)
}

// DependsOnEnd reports whether the figure of an objective's metric can be too good because the runs end too early.
func DependsOnEnd(metric string) bool {
	name, _ := result.SplitMetricName(metric)
	return scenario.IsOfOwnRuns(metric) && (slices.Contains(metricsThatDependOnEnd, name) || IsOutcomeOfFault(name))
}

// openProblems returns the limitations that follow from continuing a run beyond its end.
func (ev *objectiveEvaluator) openProblems(out objectiveOutcome) (all []limitation) {
	o := ev.objective
	c := ev.results.Continuation
	isBestCase := o.Aggregate == scenario.AggregateMin && !isMoreBetter(o.Metric)
	if !DependsOnEnd(o.Metric) || isBestCase || holdsAtWorst(o) || ev.results.Years != nil {
		return nil
	}
	if c == nil { // Nothing is known about the time after the end, as in a measurement.
		if out.verdict == result.Pass && !IsOutcomeOfFault(o.Metric) &&
			ev.results.MaxOrZero(metricname.RecordsInFlightAtEnd) > 0 {
			return []limitation{{status: lowerBound, reason: "records were still in flight when the run ended"}}
		}
		return nil
	}
	if p := c.EndlessProblemOf(o.Expression, o.Metric); p != nil && (p.IsInEveryRun || !ev.toleratesSomeRuns()) {
		return []limitation{{status: endless, reason: p.Words}}
	}
	if miss := c.MissOf(o.Expression); miss != nil {
		reason := "with the same traffic after the end of the run, it reaches " +
			format.RoundedQuantity(float64(miss.Value), ev.metric.Unit)
		return []limitation{{status: lowerBound, reason: reason + ev.adviseDuration(miss.Seconds)}}
	}
	for i := range c.Problems {
		switch p := &c.Problems[i]; {
		case !p.IsWorsening(o.Metric) && !p.IsThreatening(o.Metric):
		case p.IsEndless:
			all = append(all, limitation{status: lowerBound, reason: "it may get worse, because " + p.Words})
		default:
			all = append(all, limitation{status: lowerBound, reason: p.Words + ev.adviseDuration(c.Seconds)})
		}
	}
	return all
}

func (ev *objectiveEvaluator) adviseDuration(seconds float64) string {
	switch d := time.Duration(seconds * float64(time.Second)); {
	case len(ev.results.About.Random) > 0: // A run of any length can end during a random fault.
		return "; a longer duration shows more of the random faults"
	case d > 3*time.Hour:
		return fmt.Sprintf("; use --set duration=%.0fh", math.Ceil(d.Hours()))
	default:
		return fmt.Sprintf("; use --set duration=%.0fmin", math.Ceil(d.Minutes()))
	}
}

// toleratesSomeRuns reports whether the objective can hold although its metric is infinite in some runs.
func (ev *objectiveEvaluator) toleratesSomeRuns() bool {
	a := ev.objective.Aggregate
	return a == scenario.AggregateProbability ||
		(ev.metric.Kind != result.Distribution && (a == scenario.AggregateMedian || a == scenario.AggregateQuantile))
}

// unfinishedActivities returns the limitations that the runs themselves report: a timed activity, such as a
// reassignment, that had not finished, and groups that cannot recover from the loss of their cluster.
func (ev *objectiveEvaluator) unfinishedActivities() (all []limitation) {
	about := &ev.results.About
	if groups := about.GroupsWithEndlessLag(ev.metric.Name); len(groups) > 0 {
		reason := "group " + groups[0] + " never processes a record again once its cluster is lost"
		all = append(all, limitation{status: endless, reason: reason})
	}
	if ev.metric.Unfinished.Runs == 0 {
		return all
	}
	if groups := about.GroupsWithoutRTO(ev.metric.Name); len(groups) > 0 {
		reason := "there is no recovery for " + format.Names("group", groups) + " in this run or in any longer one"
		all = append(all, limitation{status: endless, reason: reason})
	}
	reason := ev.describeUnfinishedRuns() + "; " + ev.adviceForUnfinishedRuns()
	return append(all, limitation{status: lowerBound, reason: reason})
}

// includeElapsedTime fails an upper limit that an unfinished activity has already exceeded. out covers only the runs in
// which the activity finished.
func (ev *objectiveEvaluator) includeElapsedTime(out objectiveOutcome) objectiveOutcome {
	u := ev.metric.Unfinished
	o := ev.objective
	decides := o.Aggregate == scenario.AggregateMax ||
		(u.Runs == ev.results.Replications && ev.metric.Kind != result.Distribution)
	isExceeded := o.Aggregate != scenario.AggregateProbability && o.Op.IsUpperLimit() &&
		!satisfiesLimit(u.MinElapsedSeconds, o.Op, o.Value)
	if u.Runs == 0 || out.verdict == result.Fail || !decides || !isExceeded {
		return out
	}
	return objectiveOutcome{
		verdict:  result.Fail,
		estimate: result.Estimate{Value: u.MinElapsedSeconds, CI95: result.UnknownInterval(), RunCount: u.Runs},
		reason:   ev.describeUnfinishedRuns(),
	}
}

func (ev *objectiveEvaluator) describeUnfinishedRuns() string {
	u := ev.metric.Unfinished
	text := "unfinished after %s in %d of %s"
	if strings.HasPrefix(ev.metric.Name, metricname.UnderReplicatedTime) { // It is a sum over partitions.
		text = "at least %s, with replicas still out of sync at the end of %d of %s"
	}
	return fmt.Sprintf(text, ev.formatValue(u.MinElapsedSeconds), u.Runs, format.Count(ev.results.Replications, "run"))
}

// adviceForUnfinishedRuns returns what to change if runs ended before the timed activity. A longer run does not always
// help: replication that is slower than the incoming traffic never finishes.
func (ev *objectiveEvaluator) adviceForUnfinishedRuns() string {
	switch {
	case ev.metric.Name != metricname.ReassignTime &&
		!strings.HasPrefix(ev.metric.Name, metricname.UnderReplicatedTime):
		return "increase the duration"
	case ev.results.HasWarning(diag.ThrottleTooLow):
		return "raise the throttle, which is below the traffic"
	}
	return "a longer run shows whether replication catches up"
}
