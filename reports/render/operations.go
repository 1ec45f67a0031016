package render

import (
	"fmt"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// operationFindings reports a full disk and the duration of reassignments and rolling restarts.
func operationFindings(set *result.Set) (all []finding) {
	if m, found := set.Metric(metricname.DiskFullAfter); found && !math.IsNaN(m.Mean) {
		all = append(all, finding{
			label:   "Disk",
			clause:  "a full disk stops a broker " + formatDelay(m.Mean) + " into the run" + observedRunsSuffix(set, m),
			metrics: []string{m.Name, metricname.DiskUsed}, style: StyleError, chart: plot.WritesLeadChart,
		})
	}

	move, label := replicaMoveNames(set)
	for _, op := range []struct{ metric, name, label, details string }{
		{metricname.ReassignTime, move, label, describeReassignment(set)},
		{metricname.RestartTime, "rolling restart", "Restart", ""},
	} {
		f := finding{label: op.label, details: op.details, metrics: []string{op.metric}}
		switch m, found := set.Metric(op.metric); {
		case found && !math.IsNaN(m.Mean):
			f.clause = "the " + op.name + " takes " + formatDelay(m.Mean) + observedRunsSuffix(set, m)
		case isOperationUnfinished(set, op.metric):
			f.clause = "the " + op.name + " does not finish within " + formatDelay(set.About.Duration.Seconds())
			f.style = StyleWarning
		default:
			continue
		}
		all = append(all, f)
	}
	return all
}

// summarizeDiskSpace returns a line on the usage of disks that did not fill up, or on the space that they need.
func summarizeDiskSpace(set *result.Set) []SummaryLine {
	text := set.About.Disks
	used := set.MaxOrZero(metricname.DiskUsed)
	if used >= 0.01 { // Less shows only that the run was short.
		text = "usage peaked at " + format.ApproximateQuantity(used, "ratio") + PrefixIfAny("; ", text)
	}
	if used >= 1 || set.Years != nil {
		return nil
	}
	return lineIfAny("Disk", text)
}

// replicaMoveNames returns the noun and the summary label for the operation that reassign.time measures.
func replicaMoveNames(set *result.Set) (noun, label string) {
	isReplacement := set.About.HasScheduledFault(scenario.ReplaceBroker) || len(set.Operator) > 0
	if isReplacement && !set.About.HasScheduledFault(scenario.Reassign, scenario.AddBrokers, scenario.RemoveBroker) {
		return "broker replacement", "Replace"
	}
	return "reassignment", "Reassign"
}

// isOperationUnfinished reports whether the operation that a duration metric measures was still in
// progress at the end of a run.
func isOperationUnfinished(set *result.Set, metric string) bool {
	if m, found := set.Metric(metric); found && m.Unfinished.Runs > 0 {
		return true
	}
	return (metric == metricname.ReassignTime && set.HasWarning(diag.ReassignmentUnfinished)) ||
		(metric == metricname.RestartTime && set.HasWarning(diag.RestartUnfinished))
}

// describeReassignment returns sentences on the progress of an unfinished reassignment and on the limit of its speed.
// It returns "" if the result has no such details.
func describeReassignment(set *result.Set) string {
	r := set.Reassignment
	if r == nil {
		return ""
	}
	progress := ""
	if m, found := set.Metric(metricname.ReassignTime); found && math.IsNaN(m.Mean) {
		progress = fmt.Sprintf("it copies %.0f %% of the data", math.Floor(100*r.CopiedFraction))
		if r.ProjectedSeconds > 0 {
			progress += ", and needs about " + formatDelay(r.ProjectedSeconds) + " in total at that pace"
		}
	}
	return JoinNonEmpty(
		[]string{format.Sentence(progress), format.Sentence(PrefixIfAny("it is limited by ", r.LimitedBy))},
		" ",
	)
}

// summarizeOperator lists the brokers that the simulated cluster operator replaced. If the
// operator was still working when the first run ended, it adds the operator's last action.
func summarizeOperator(set *result.Set) []SummaryLine {
	const maxReplacements = 3
	var actions []string
	for _, e := range set.Operator {
		if e.Facts.Step == operator.Replacement {
			actions = append(actions,
				fmt.Sprintf("replaced broker %d at %s", e.Facts.ReplacedBroker, set.About.Clock().Format(e.At)))
		}
	}
	actions = format.Abbreviate(actions, maxReplacements, maxReplacements)

	n := len(set.Operator)
	if n > 0 && !set.Operator[n-1].Facts.IsHealthy && set.Operator[n-1].Facts.Step != operator.Idle {
		last := set.Operator[n-1]
		actions = append(actions, fmt.Sprintf("unfinished at %s (%s); its last step was to %s",
			set.About.Clock().Format(last.At), last.State, last.Step))
	}
	return lineIfAny("Operator", strings.Join(actions, "; "))
}

// operatorLogSection returns the action log of the simulated cluster operator, with a timeline for
// each of its goals.
func operatorLogSection(set *result.Set) Section {
	const maxExpandedEntries = 30
	s := Section{
		ID:          "operator",
		Title:       "Operator actions in the first run",
		Visibility:  InFullOutputAndPages,
		IsCollapsed: len(set.Operator) > maxExpandedEntries,
	}
	var steps timeline
	for i, e := range set.Operator {
		state := e.State
		if e.Facts.IsHealthy {
			state = "the cluster is healthy"
		}
		steps = append(steps, timelineEvent{formatTimestamp(e.At, set.About.Clock()), state + " → " + e.Step})
		if i+1 == len(set.Operator) || set.Operator[i+1].Goal != e.Goal {
			s.Blocks = append(s.Blocks, Paragraph{"Goal: ", StyleBold, e.Goal}, steps)
			steps = nil
		}
	}
	return s
}
