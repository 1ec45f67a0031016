package render

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A lineBuilder returns any number of summary lines about one aspect of a result.
type lineBuilder func(*result.Set) []SummaryLine

// noteBuilders produce the lines that follow the causes, the most important first. Unlike a finding, a note is never
// the headline. Most are about a feature that only some scenarios use.
var noteBuilders = []lineBuilder{
	summarizeYearlyCauses,
	summarizeWorstCase,
	summarizeRolloutSteps,
	summarizeLink,
	summarizeWindows,
	summarizeOperator,
	summarizeProduceRate,
	summarizeCommitOutage,
	summarizeThrottling,
	summarizeWaitsForNodes,
	summarizeUncleanElections,
	summarizeLeaderImbalance,
	summarizeTieredStorage,
	summarizeCompaction,
	summarizeDiskSpace,
	summarizeConsumerHours,
	summarizeMissingNines,
}

func buildNotes(set *result.Set) (lines SummaryList) {
	for _, build := range noteBuilders {
		lines = append(lines, build(set)...)
	}
	return lines
}

// lineIfAny returns a line, unless its text is empty.
func lineIfAny(label, text string) []SummaryLine { return SummaryList(nil).With(label, text) }

// With returns the list with a further line, unless its text is empty.
func (l SummaryList) With(label, text string) SummaryList {
	if text == "" {
		return l
	}
	return append(l, SummaryLine{Label: label, Text: text})
}

// SummarizeTraffic returns the line with the traffic factor of a scenario, if it has one. about may be nil.
func SummarizeTraffic(about *result.About) []SummaryLine {
	if about == nil {
		return nil
	}
	return lineIfAny("Traffic", about.Traffic)
}

// summarizeProduceRate returns a line with the throughput of producers that wait for each acknowledgement.
func summarizeProduceRate(set *result.Set) []SummaryLine {
	m, found := set.Metric(metricname.ProduceRate)
	if !found || math.IsNaN(m.Mean) {
		return nil
	}
	rate := format.RoundedQuantity(m.Mean, "records")
	return lineIfAny("Throughput", rate+" records/s from producers that wait for each acknowledgement")
}

func summarizeCommitOutage(set *result.Set) []SummaryLine {
	o := set.CommitOutage
	if o.Seconds == 0 {
		return nil
	}
	cause := "its partition of __consumer_offsets is unavailable"
	if o.IsCutOff {
		cause = "it cannot reach its coordinator"
	}
	return lineIfAny("Commits",
		"group "+o.Group+" cannot commit its offsets for up to "+formatDelay(o.Seconds)+", because "+cause)
}

// summarizeThrottling returns a line with the clients that quotas throttled longest.
func summarizeThrottling(set *result.Set) []SummaryLine {
	return lineIfAny("Quotas", describeLongestDelays(set, metricname.ThrottledTime, "%s is throttled for %s"))
}

// summarizeWaitsForNodes returns a line with the groups whose pods waited longest for a Kubernetes node to run on.
func summarizeWaitsForNodes(set *result.Set) []SummaryLine {
	return lineIfAny("Nodes", describeLongestDelays(set, metricname.NodesWait, "pods of %s wait up to %s for a node"))
}

// describeLongestDelays lists the clients that have the highest values of a duration metric.
func describeLongestDelays(set *result.Set, metric, template string) string {
	const maxClients = 3
	all := slices.DeleteFunc(slices.Clone(set.LabelledMetrics(metric)), func(m result.Metric) bool {
		return !(set.MaxOrZero(m.Name) >= minNoticeableSeconds)
	})
	slices.SortStableFunc(all, func(a, b result.Metric) int {
		return cmp.Compare(set.MaxOrZero(b.Name), set.MaxOrZero(a.Name))
	})

	var parts []string
	for i := range all {
		name := all[i].Name
		client := strings.Replace(strings.Trim(strings.TrimPrefix(name, metric), "{}"), "=", " ", 1)
		parts = append(parts, fmt.Sprintf(template, client, formatDelay(set.MaxOrZero(name))))
	}
	return strings.Join(format.Abbreviate(parts, maxClients, maxClients), "; ")
}

// summarizeConsumerHours returns a line with the running time of the consumers, if an autoscaler determines it.
func summarizeConsumerHours(set *result.Set) []SummaryLine {
	hoursOf := func(metric string) string {
		return format.RoundedQuantity(set.MeanOrZero(metric)/time.Hour.Seconds(), "")
	}
	if len(set.Decisions) == 0 || set.MeanOrZero(metricname.ConsumersTime) == 0 {
		return nil
	}

	text := hoursOf(metricname.ConsumersTime) + " " + set.ConsumerHoursUnit()
	if set.MeanOrZero(metricname.NodesTime) > 0 {
		text += ", " + hoursOf(metricname.NodesTime) + " node-hours"
	}
	clauses := []string{text}
	for _, decisions := range decisionsByGroup(set) {
		if d := &decisions[0]; d.Concurrency > 1 { // The table of groups counts consumers.
			most := set.MaxOrZero(metricname.ConsumersMembers + metricname.OfGroup(d.Group))
			clauses = append(clauses, d.Group+" has up to "+d.DescribeGroupSize(int(most)/d.Concurrency))
		}
	}
	return lineIfAny("Consumers", strings.Join(clauses, "; "))
}

// observedRunsSuffix returns a phrase such as ", in 3 of 20 runs", or "" if the metric has a value
// in every run.
func observedRunsSuffix(set *result.Set, m *result.Metric) string {
	if n := set.EstimateMax(m).RunCount; n < set.Replications {
		return fmt.Sprintf(", in %d of %d runs", n, set.Replications)
	}
	return ""
}

// perRunSuffix returns the suffix that marks a number as a mean per run, or "" if there is only one
// run.
func perRunSuffix(set *result.Set) string {
	if set.Replications == 1 {
		return ""
	}
	return " per run"
}
