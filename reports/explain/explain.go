// Package explain describes why a run lost a record, duplicated a record or stalled. An explanation
// lists the events with their simulated times, the Kafka rules that caused the outcome, and the
// fixes that would have prevented it, each with its trade-off. The package only reads the event log
// (models/result/eventlog); the outcome of each record is determined by the ledger.
package explain

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
)

// Names of the metrics that can be explained in addition to the loss metrics.
const (
	MetricDuplicatedProduced = "records.duplicated.produced"
	MetricDuplicatedConsumed = "records.duplicated.consumed"
	MetricStall              = "produce.stall"
)

// MetricLossBound names the upper bound on the loss of acknowledged records. It is computed, so no
// event in a run corresponds to it.
const MetricLossBound = "loss.bound.acked"

// MinReportedDelay is the shortest stall or lag that is explained. Shorter delays are normal
// batching and network time.
const MinReportedDelay = time.Second

// LossMetrics returns the names of the metrics that count lost records, the most severe first.
func LossMetrics() []string {
	outcomes := eventlog.LossOutcomes()
	names := make([]string, 0, len(outcomes))
	for _, e := range outcomes {
		names = append(names, e.Metric())
	}
	return names
}

// DuplicateMetrics returns the names of the metrics that count duplicated records.
func DuplicateMetrics() []string { return []string{MetricDuplicatedProduced, MetricDuplicatedConsumed} }

// ExplainableMetrics returns the names of the loss, duplicate, stall and lag metrics that Explain
// supports.
func ExplainableMetrics() []string {
	return append(append(LossMetrics(), DuplicateMetrics()...), MetricStall, MetricLag)
}

// An Explanation describes how one record was lost, duplicated or delayed, or how one stall came
// about.
type Explanation struct {
	Metric            string
	Replication       int
	Title             string // one sentence on what happened
	Class             string // short name of the failure mode
	RootCause         string // shown in the summary's Why line
	Group             string // the affected consumer group, or ""
	Steps             []Step // in chronological order
	Rules             []Rule
	Fixes             []Fix
	UsesClockTime     bool // print times as hh:mm:ss, for runs of an hour or more
	IsSampledIncident bool // the steps come from one incident on a scaled-down cluster

	eventLog *eventlog.Log // source of the steps, or nil
	delay    time.Duration // length of the stall or lag in eventLog
}

// A Step is one event in an explanation. At is measured from the start of the scenario.
type Step struct {
	At          time.Duration
	Description string

	isPrimary bool // concerns the explained record or stall, not the surrounding cluster
}

// A Rule describes the Kafka behavior that caused an outcome, and cites where it is implemented or
// specified.
type Rule struct{ Description, Source string }

// Explain explains the first record in s that metric counts, or the longest stall or lag. It
// returns false if there is nothing to explain.
func Explain(s *eventlog.Log, metric string) (Explanation, bool) {
	t := &explainer{Log: s, explanation: Explanation{Metric: metric, Replication: s.Replication, eventLog: s}}
	found := false
	switch metric {
	case MetricDuplicatedProduced:
		found = t.explainDuplicateWrite()
	case MetricDuplicatedConsumed:
		found = t.explainDuplicateProcessing()
	case MetricStall:
		found = t.explainStall()
	case MetricLag:
		found = t.explainLag()
	case UnansweredMetrics()[0], UnansweredMetrics()[1], MetricOpenRequests:
		t.explainUnansweredRequests()
		found = true
	default:
		for _, e := range eventlog.LossOutcomes() {
			if e.Metric() == metric {
				found = t.explainLoss(e)
			}
		}
	}
	if !found {
		return t.explanation, false
	}
	t.explanation.RootCause = cmp.Or(t.explanation.RootCause, describeClass(t.explanation.Class))
	if t.explanation.RootCause == "" {
		t.explanation.Class, t.explanation.RootCause = classUnknown, formatUnknownCause("the events of the run match no known cause")
	}
	t.traceToFullDisk()
	if s.Incomplete {
		t.addRule("The run was too long to be followed whole: what is told here may lack its end.", "this program")
	}
	if len(t.explanation.Fixes) == 0 && metric != MetricLag && t.explanation.Class != classUnknown {
		t.addManualFix("no setting that is known here; an application that has a second way out, such as a standby cluster, goes on",
			"another cluster, and records whose order is kept in each of the two only")
	}
	t.sortAndTrimSteps()
	return t.explanation, true
}

// An explainer builds an Explanation from the event log of one run.
type explainer struct {
	*eventlog.Log
	explanation Explanation
	causeTimes  []time.Duration // start times of the blamed faults; steps at these times are never omitted

	// The partition and the time window for which cluster events were most recently added.
	partition     int32
	clusterWindow timeWindow
}

// addStep adds an event that concerns the explained record or stall.
func (t *explainer) addStep(at time.Duration, format string, args ...any) {
	t.explanation.Steps = append(t.explanation.Steps, Step{at, fmt.Sprintf(format, args...), true})
}

// addContextStep adds an event in the surrounding cluster. Such steps may be omitted from a long
// explanation.
func (t *explainer) addContextStep(at time.Duration, format string, args ...any) {
	t.explanation.Steps = append(t.explanation.Steps, Step{at, fmt.Sprintf(format, args...), false})
}

func (t *explainer) addRule(words, source string) {
	t.explanation.Rules = append(t.explanation.Rules, Rule{words, source})
}

// maxContextSteps is the maximum number of cluster events in an explanation. If there are more,
// those in the middle are omitted.
const maxContextSteps = 24

// sortAndTrimSteps sorts the steps by time and omits the middle of a long series of cluster events.
func (t *explainer) sortAndTrimSteps() {
	steps := t.explanation.Steps
	slices.SortStableFunc(steps, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
	contextSteps := 0
	for i := range steps {
		if !steps[i].isPrimary {
			contextSteps++
		}
	}
	if contextSteps <= maxContextSteps {
		return
	}
	kept := make([]Step, 0, len(steps))
	seen, omitted, gap := 0, contextSteps-maxContextSteps, -1
	for _, s := range steps {
		if s.isPrimary {
			kept = append(kept, s)
			continue
		}
		seen++
		switch {
		case seen <= maxContextSteps/2 || seen > contextSteps-maxContextSteps/2:
			kept = append(kept, s)
		case slices.Contains(t.causeTimes, s.At):
			kept, omitted = append(kept, s), omitted-1
		case gap < 0:
			gap, kept = len(kept), append(kept, Step{At: s.At})
		}
	}
	if gap >= 0 {
		kept[gap].Description = fmt.Sprintf("… and %d more changes in the cluster, which are left out here", omitted)
	}
	t.explanation.Steps = kept
}

// firstRecordWithOutcome returns the first record with the given outcome, or -1, and the number of
// such records. Records that a consumer group forwards or retries are skipped, because the ledger
// counts the original record.
func (t *explainer) firstRecordWithOutcome(outcome eventlog.RecordOutcome) (id int32, count int) {
	id = -1
	for i := range t.Records {
		if t.Records[i].Outcome != outcome || t.Producers[t.Records[i].Producer].IsForwarder {
			continue
		}
		if id < 0 {
			id = int32(i)
		}
		count++
	}
	return id, count
}

// recordName describes a record by its producer and its 1-based position among that producer's
// records.
func (t *explainer) recordName(id int32) string {
	number := 0
	for i := range t.Records[:id+1] {
		if t.Records[i].Producer == t.Records[id].Producer {
			number++
		}
	}
	return fmt.Sprintf("record %s of %s", formatCount(number), t.ProducerName(t.Records[id].Producer))
}

// formatCount formats an integer for display.
func formatCount[N int | int32 | int64](n N) string { return result.FormatNumber(float64(n)) }

// pluralize formats a count followed by a noun, as in "1 record" or "3 records".
func pluralize[N int | int32 | int64](n N, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return formatCount(n) + " " + noun + "s"
}

// describeFirstOf returns the start of a clause that presents a record as the first, or the only
// one, of n records with the same outcome.
func describeFirstOf[N int | int64](n N) string {
	if n == 1 {
		return "the only one that was"
	}
	return "the first of " + pluralize(n, "record") + " that were"
}

// formatDuration formats a duration in a suitable unit.
func formatDuration(d time.Duration) string { return result.FormatQuantity(d.Seconds(), "s") }

// formatTimestamp formats the time of a step, as hh:mm:ss if UsesClockTime is set and otherwise in
// seconds with microsecond precision.
func (t *Explanation) formatTimestamp(at time.Duration) string {
	if t.UsesClockTime {
		s := int(at.Seconds())
		return fmt.Sprintf("%02d:%02d:%02d", s/3600, s/60%60, s%60)
	}
	return fmt.Sprintf("%.6f s", at.Seconds())
}

// formatSeconds formats a time for use in a sentence, in seconds with millisecond precision.
func formatSeconds(at time.Duration) string { return fmt.Sprintf("%.3f s", at.Seconds()) }
