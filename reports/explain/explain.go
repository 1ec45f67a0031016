// Package explain describes why a run lost a record, duplicated a record or stalled. An explanation
// lists the events with their simulated times, the Kafka rules that caused the outcome, and the
// fixes that would have prevented it, each with its trade-off. The package only reads the event log
// (models/result/eventlog), in which the simulation has already recorded the outcome of each
// record.
package explain

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// Names of the metrics that can be explained in addition to the loss metrics.
const (
	MetricDuplicatedProduced = metricname.RecordsDuplicatedProduced
	MetricDuplicatedConsumed = metricname.RecordsDuplicatedConsumed
	MetricStall              = metricname.ProduceStall
)

// MetricLossBound names the upper bound on the loss of acknowledged records. It is computed, so no
// event in a run corresponds to it.
const MetricLossBound = metricname.LossBoundAcked

// MinReportedDelay is the shortest stall or lag that is explained. Shorter delays are normal
// batching and network time.
const MinReportedDelay = time.Second

// LossMetrics returns the names of the metrics that count lost records, the most severe first.
func LossMetrics() []string {
	outcomes := eventlog.LossOutcomes()
	names := make([]string, 0, len(outcomes))
	for _, e := range outcomes {
		names = append(names, e.MetricName())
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
	Title             string            // one-sentence summary of the loss, duplicate or delay
	FailureMode       string            // short identifier of the cause, such as "dead leader"
	RootCause         string            // the cause in words, printed after "Why" in the run summary
	Facts             result.CauseFacts // what RootCause states besides the cause
	Group             string            // name of the affected consumer group, or "" if there is none
	Steps             []TimelineStep    // the timeline of events, in chronological order
	Rules             []KafkaRule
	Fixes             []Fix
	UsesClockTime     bool // true if times are printed as hh:mm:ss, as in runs of an hour or more
	IsSampledIncident bool // true if the timeline comes from a separate simulation of one incident on a scaled-down cluster

	unnamedResource    string        // the affected topic or group, such as "topic orders", if RootCause does not name it
	timelineIntro      string        // what a sampled incident is and what happened in it; "" for other timelines
	eventLog           *eventlog.Log // the log that the timeline was built from, or nil
	stallOrLagDuration time.Duration // duration of the explained stall or consumer lag, as recorded in eventLog
}

// A TimelineStep is one event in the timeline of an explanation. At is measured from the start of
// the scenario.
type TimelineStep struct {
	At          time.Duration
	Description string

	isAboutRecordOrStall bool // true if the event concerns the explained record or stall; false for background cluster events
}

// A KafkaRule describes the Kafka behavior that caused a loss, duplicate or delay. Source cites
// where the behavior is implemented or specified.
type KafkaRule struct{ Description, Source string }

// Explain explains why a metric has its value in the run that log describes. For a loss or
// duplicate metric it explains the first affected record, and for a stall or lag metric the longest
// delay. It returns false if there is nothing to explain.
func Explain(log *eventlog.Log, metric string) (Explanation, bool) {
	ex := &explainer{Log: log, explanation: Explanation{Metric: metric, Replication: log.RunIndex, eventLog: log}}
	found := false
	switch metric {
	case MetricDuplicatedProduced:
		found = ex.explainDuplicateWrite()
	case MetricDuplicatedConsumed:
		found = ex.explainDuplicateProcessing()
	case MetricStall:
		found = ex.explainStall()
	case MetricLag:
		found = ex.explainLag()
	case UnansweredRequestMetrics()[0], UnansweredRequestMetrics()[1], MetricOpenRequests:
		ex.explainUnansweredRequests()
		found = true
	default:
		for _, e := range eventlog.LossOutcomes() {
			if e.MetricName() == metric {
				found = ex.explainLoss(e)
			}
		}
	}
	if !found {
		return ex.explanation, false
	}
	ex.explanation.RootCause = cmp.Or(ex.explanation.RootCause, describeFailureMode(ex.explanation.FailureMode))
	if ex.explanation.RootCause == "" {
		ex.explanation.FailureMode, ex.explanation.RootCause = failureModeUnknown, formatUnknownCause("the events of the run match no known cause")
	}
	if log.IsSample {
		ex.removeFaultOverrides()
		ex.blameSampledObjectStoreOutage()
	} else { // In a sample, the diagnoser blames a full disk, because it has the real time and disk size.
		ex.attributeToFullDisk()
	}
	if log.Incomplete {
		ex.addKafkaRule("The run was too long to record completely, so this explanation may be missing its end.", "a limit of kafkasim")
	}
	if len(ex.explanation.Fixes) == 0 && metric != MetricLag && ex.explanation.FailureMode != failureModeUnknown {
		ex.addManualFix("fail over to a standby cluster: no known setting prevents this",
			"a second cluster to run, and no ordering across the two")
	}
	ex.sortAndTrimTimeline()
	return ex.explanation, true
}

// An explainer builds an Explanation from the event log of one run.
type explainer struct {
	*eventlog.Log
	explanation           Explanation
	blamedFaultStartTimes []time.Duration // start times of the injected faults that caused the problem; trimming keeps their timeline steps

	// timelinePartitionIndex and clusterEventWindow identify the partition and the period whose
	// cluster events addClusterSteps most recently added to the timeline.
	timelinePartitionIndex int32
	clusterEventWindow     timeWindow
}

// addTimelineStep adds an event that concerns the explained record or stall.
func (ex *explainer) addTimelineStep(at time.Duration, format string, args ...any) {
	ex.explanation.Steps = append(ex.explanation.Steps, TimelineStep{at, fmt.Sprintf(format, args...), true})
}

// addBackgroundStep adds to the timeline a cluster event that does not directly concern the
// explained record or stall. Such events may be omitted from a long explanation.
func (ex *explainer) addBackgroundStep(at time.Duration, format string, args ...any) {
	ex.explanation.Steps = append(ex.explanation.Steps, TimelineStep{at, fmt.Sprintf(format, args...), false})
}

func (ex *explainer) addKafkaRule(description, source string) {
	ex.explanation.Rules = append(ex.explanation.Rules, KafkaRule{description, source})
}

// maxBackgroundSteps is the maximum number of cluster events in an explanation. If there are more,
// those in the middle are omitted.
const maxBackgroundSteps = 24

// sortAndTrimTimeline sorts the steps by time and omits the middle of a long series of cluster events.
func (ex *explainer) sortAndTrimTimeline() {
	steps := ex.explanation.Steps
	slices.SortStableFunc(steps, func(a, b TimelineStep) int { return cmp.Compare(a.At, b.At) })
	backgroundSteps := 0
	for i := range steps {
		if !steps[i].isAboutRecordOrStall {
			backgroundSteps++
		}
	}
	if backgroundSteps <= maxBackgroundSteps {
		return
	}
	kept := make([]TimelineStep, 0, len(steps))
	seen, omitted, gap := 0, backgroundSteps-maxBackgroundSteps, -1
	for _, s := range steps {
		if s.isAboutRecordOrStall {
			kept = append(kept, s)
			continue
		}
		seen++
		switch {
		case seen <= maxBackgroundSteps/2 || seen > backgroundSteps-maxBackgroundSteps/2:
			kept = append(kept, s)
		case slices.Contains(ex.blamedFaultStartTimes, s.At):
			kept, omitted = append(kept, s), omitted-1
		case gap < 0:
			gap, kept = len(kept), append(kept, TimelineStep{At: s.At})
		}
	}
	if gap >= 0 {
		kept[gap].Description = fmt.Sprintf("… %d more cluster events are omitted", omitted)
	}
	ex.explanation.Steps = kept
}

// firstRecordWithOutcome returns the ID of the first record with the given outcome, or -1, and the
// number of such records. It skips records that a consumer group produced by forwarding or retrying
// another record, because the loss metrics count only the original record.
func (ex *explainer) firstRecordWithOutcome(outcome eventlog.RecordOutcome) (id int32, count int) {
	id = -1
	for i := range ex.Records {
		if ex.Records[i].Outcome != outcome || ex.Producers[ex.Records[i].Producer].IsForwarder {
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
func (ex *explainer) recordName(id int32) string {
	number := 0
	for i := range ex.Records[:id+1] {
		if ex.Records[i].Producer == ex.Records[id].Producer {
			number++
		}
	}
	return fmt.Sprintf("record %s of %s", format.Int(number), ex.ProducerName(ex.Records[id].Producer))
}

// formatRecordCountPhrase returns "the first of n records that were", or "the only one that was" if
// n is 1. The caller appends the outcome, such as "lost".
func formatRecordCountPhrase[N int | int64](n N) string {
	if n == 1 {
		return "the only one that was"
	}
	return "the first of " + format.Count(n, "record") + " that were"
}

// formatTimestamp formats the time of a step, as hh:mm:ss if UsesClockTime is set and otherwise in
// seconds with microsecond precision.
func (e *Explanation) formatTimestamp(at time.Duration) string {
	if e.UsesClockTime {
		return format.Timestamp(at)
	}
	return format.DurationInSeconds(at, 6)
}

// formatTimeInRun formats a time within a run for use in a sentence, as a time of day if the
// scenario's traffic has timestamps.
func formatTimeInRun(spec *scenario.Spec, at time.Duration) string {
	return result.NewClock(spec.StartClockTime(), spec.Duration).Format(at)
}
