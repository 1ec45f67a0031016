package render

import (
	"fmt"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// summarizeOperations returns summary lines on the duration of partition reassignments and rolling
// restarts, the actions of the simulated cluster operator, and disk usage.
func summarizeOperations(set *result.Set) (lines []summaryLine) {
	if text, ok := describeOperationDuration(set, "reassign.time"); ok {
		lines = append(lines, summaryLine{label: "Move", text: text + describeReassignment(set)})
	}
	if text, ok := describeOperationDuration(set, "restart.time"); ok {
		lines = append(lines, summaryLine{label: "Restart", text: text})
	}
	if text := describeOperatorActions(set); text != "" {
		lines = append(lines, summaryLine{label: "Operator", text: text})
	}
	if m, found := set.Metric("disk.full.after"); found && m.Mean == m.Mean {
		lines = append(lines, summaryLine{"Disk", "the first one was full after " + formatRounded(m.Mean, "s") + observedRunsSuffix(set, m) + ", and its broker stopped", styleError})
	} else if found {
		lines = append(lines, summaryLine{label: "Disk", text: "the fullest was " + formatRounded(metricMax(set, "disk.used"), "ratio") + " full"})
	}
	return lines
}

// describeOperationDuration describes how long a cluster operation such as a partition reassignment
// took, or that it did not finish. It returns false if the operation never ran.
func describeOperationDuration(set *result.Set, metric string) (string, bool) {
	m, found := set.Metric(metric)
	if found && m.Mean == m.Mean {
		return "took " + formatRounded(m.Mean, "s") + observedRunsSuffix(set, m), true
	}
	for _, warning := range set.Warnings {
		if strings.Contains(warning, metric+" has no value") {
			return "had not finished when the load ended", true
		}
	}
	return "", false
}

// describeReassignment returns the progress of an unfinished reassignment and the limit of its speed,
// as a suffix for the summary line. It returns "" if the result has no such details.
func describeReassignment(set *result.Set) (suffix string) {
	r := set.Reassignment
	if r == nil {
		return ""
	}
	if m, found := set.Metric("reassign.time"); found && math.IsNaN(m.Mean) {
		suffix = fmt.Sprintf(", with %.0f %% of the data copied", math.Floor(100*r.CopiedFraction))
	}
	if r.LimitedBy != "" {
		suffix += "; limited by " + r.LimitedBy
	}
	return suffix
}

// observedRunsSuffix returns a phrase such as ", in 3 of 20 runs", or "" if the metric has a value
// in every run.
func observedRunsSuffix(set *result.Set, m *result.Metric) string {
	if n := set.EstimateMax(m).RunCount; n < set.Replications {
		return fmt.Sprintf(", in %d of %d runs", n, set.Replications)
	}
	return ""
}

// describeOperatorActions lists the brokers that the simulated cluster operator replaced. If the
// operator was still working when the first run ended, it adds the operator's last action.
func describeOperatorActions(set *result.Set) string {
	var actions []string
	for _, e := range set.Operator {
		if broker, ok := e.ReplacedBroker(); ok && len(actions) < maxAutoscalersInSummary {
			actions = append(actions, "replaced "+broker+" at "+formatRounded(e.At.Seconds(), "s"))
		}
	}
	if n := len(set.Operator); n > 0 && set.Operator[n-1].State != "all is well" && set.Operator[n-1].Step != "nothing" {
		last := set.Operator[n-1]
		actions = append(actions, fmt.Sprintf("saw %s at %s, and its last step was to %s", last.State, formatRounded(last.At.Seconds(), "s"), last.Step))
	}
	return strings.Join(actions, "; ")
}

// operatorLogTable returns the action log of the simulated cluster operator as a table, or nil if the
// log is empty.
func operatorLogTable(set *result.Set) *table {
	if len(set.Operator) == 0 {
		return nil
	}
	t := &table{title: "operator, first run", headers: []columnHeader{{"goal", 1}, {"state", 0}, {"next step", 0}}}
	for _, e := range set.Operator {
		t.rows = append(t.rows, tableRow{name: formatTimestamp(e.At, set.About.Duration), cells: []string{e.Goal, e.State, e.Step}})
	}
	return t
}

func operatorLogSection(set *result.Set) section {
	s := section{id: "operator", title: "What the operator did"}
	const maxExpandedRows = 30
	switch t := operatorLogTable(set); {
	case t == nil:
	case len(t.rows) > maxExpandedRows:
		s.blocks = []contentBlock{{collapsedSections: []section{{title: fmt.Sprintf("Its %d steps", len(t.rows)), blocks: []contentBlock{{table: t}}}}}}
	default:
		s.blocks = []contentBlock{{table: t}}
	}
	return s
}

// writeOperatorLog writes the action log of the simulated cluster operator. It uses one paragraph
// per entry, because a table with three columns of sentences does not fit in a terminal.
func (p *printer) writeOperatorLog() {
	goal := ""
	for _, e := range p.results.Operator {
		if e.Goal != goal {
			goal = e.Goal
			p.writeLine("")
			p.writeParagraph("", styleBold, "The operator's goal in the first run: "+goal)
		}
		p.writeParagraph(fmt.Sprintf("%9s  ", formatTimestamp(e.At, p.results.About.Duration)), styleNormal, e.State+" → "+e.Step)
	}
}
