package explain

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A ReplayFunc simulates one run again and returns its event log. The flow model has no event log
// of its own, so it returns the log of the run's first broker incident, or nil if the run had no
// such incident.
type ReplayFunc func() (*eventlog.Log, error)

// Diagnose finds the root cause of a metric's value in one run (0-based) of a simulation result.
// Both the "Why" line of the summary and the --explain output come from Diagnose, so they cannot
// disagree. It calls replay only if the stored metrics do not reveal the cause. If replay is nil
// and the event log would be needed, the cause is reported as not determined.
//
// The explanation is nil if the event log contains nothing worth explaining, such as a lag of
// barely a second.
func Diagnose(set *result.Set, spec *scenario.Spec, metric string, run int, replay ReplayFunc) (*Explanation, error) {
	rd := &runDiagnoser{results: set, spec: spec, runIndex: run, replayRun: replay}
	explanation := rd.diagnose(metric)
	if rd.replayErr != nil || explanation == nil {
		return nil, rd.replayErr
	}
	explanation.Metric, explanation.Replication = metric, run
	explanation.unnamedResource = rd.findUnnamedResource(explanation)
	explanation.Facts.NamesOnlyFault = rd.namesOnlyFault(explanation)
	if explanation.eventLog == nil {
		explanation.UsesClockTime = spec.Duration >= time.Hour
	}
	return explanation, nil
}

// maxRecordsForAutomaticReplay is the largest number of records for which a batch model run is
// simulated again automatically to obtain its event log. A run of this size takes a few seconds.
const maxRecordsForAutomaticReplay = 1_000_000

// IsQuickToReplay reports whether the runs in a batch model result are small enough that one of
// them can be simulated again automatically to obtain its event log.
func IsQuickToReplay(set *result.Set) bool {
	return maxOverRuns(set, metricname.RecordsGenerated) <= maxRecordsForAutomaticReplay
}

// A runDiagnoser finds root causes in one simulation run. It holds the run's scenario, its metrics
// and time series, and its event log, which is produced on demand by simulating the run again.
type runDiagnoser struct {
	results   *result.Set
	spec      *scenario.Spec
	runIndex  int
	replayRun ReplayFunc

	hasReplayed bool
	eventLog    *eventlog.Log
	replayErr   error // error from simulating the run again to obtain its event log
}

// loadEventLog returns the event log of the run, or nil if it has none. The first call simulates
// the run again to produce the log.
func (rd *runDiagnoser) loadEventLog() *eventlog.Log {
	if !rd.hasReplayed && rd.replayRun != nil {
		rd.eventLog, rd.replayErr = rd.replayRun()
	}
	rd.hasReplayed = true
	return rd.eventLog
}

// explainFromEvents explains a metric from the run's event log. It returns nil if there is no log
// or if the log contains nothing that the metric counts.
func (rd *runDiagnoser) explainFromEvents(metric string) *Explanation {
	s := rd.loadEventLog()
	if s == nil {
		return nil
	}
	explanation, found := Explain(s, metric)
	if !found {
		return nil
	}
	if s.IsSample {
		rd.introduceSample(&explanation, s.IncidentStart)
	}
	return &explanation
}

func (rd *runDiagnoser) diagnose(metric string) *Explanation {
	explanation := rd.explainShareGroup(metric)
	switch {
	case explanation != nil:
	case metric == MetricLossBound:
		return rd.explainLossBound()
	case slices.Contains(WindowMetrics(), metric):
		return rd.explainWindows(metric)
	case metric == MetricProduceLatency:
		return rd.explainProduceLatency()
	case metric == MetricSuperseded:
		return rd.explainSupersededRecords()
	case metric == MetricCleanerBacklog:
		return rd.explainCleanerBacklog()
	case metric == MetricWrongResults:
		return rd.explainWrongResults()
	case rd.results.Plane == modelname.Batch:
		explanation = rd.diagnoseBatchModel(metric)
	default:
		explanation = rd.diagnoseFlowModel(metric)
	}
	if explanation != nil && metric == MetricLag {
		rd.addRemoteReadCause(explanation)
	}
	rd.blameSocketBuffers(metric, explanation)
	if explanation != nil && slices.Contains(UnansweredRequestMetrics(), metric) {
		rd.addRolloutFixes(explanation)
	}
	if explanation != nil && explanation.FailureMode == "retention" { // Records lost to retention are a result of consumer lag, so report the cause of the lag.
		if lag := rd.diagnose(MetricLag); lag != nil && lag.FailureMode != failureModeUnknown && (lag.Group == explanation.Group || explanation.Group == "") {
			explanation.RootCause, explanation.Facts = lag.RootCause+". Retention then deleted unread records", lag.Facts
			explanation.Fixes = append(explanation.Fixes, lag.Fixes...)
		}
	}
	return explanation
}

// diagnoseBatchModel explains a metric of a batch model run, normally from the run's event log. For
// a very large run it tries the stored metrics first, because the log may be incomplete or too slow
// to produce.
func (rd *runDiagnoser) diagnoseBatchModel(metric string) *Explanation {
	if !IsQuickToReplay(rd.results) {
		if explanation := rd.diagnoseFromMetrics(metric); explanation != nil {
			return explanation
		}
	}
	if rd.replayRun == nil {
		return &Explanation{
			Title: rd.titleForMetric(metric), FailureMode: failureModeUnknown,
			RootCause: "not determined, because this run is slow to replay; add --explain to analyze it",
		}
	}
	explanation := rd.explainFromEvents(metric)
	if metric == MetricLag {
		return rd.attributeLagToProduceStall(explanation)
	}
	if explanation != nil && explanation.RootCause == describeFailureMode(failureModeLoad) {
		if why := rd.describeSaturatedBrokerResource(); why != "" {
			explanation.RootCause = why
		}
	}
	return explanation
}

// diagnoseFromMetrics explains failed writes if the run's metrics alone show that the cause is a
// full disk or an ISR below min.insync.replicas. It returns nil otherwise. It works for both the
// batch model and the flow model.
func (rd *runDiagnoser) diagnoseFromMetrics(metric string) *Explanation {
	if !slices.Contains([]string{MetricStall, eventlog.LostToFullBuffer.MetricName(), eventlog.LostExpired.MetricName(), eventlog.LostUnconfirmed.MetricName()}, metric) {
		return nil
	}
	if explanation := rd.explainFullDisk(metric); explanation != nil {
		return explanation
	}
	return rd.explainBelowMinISR(metric)
}

// attributeLagToProduceStall checks whether consumer lag really arose in the producers. Lag is
// measured as the age of a record, which includes the time that the record spent in its producer.
// If waiting for consumers accounts for less than half of the lag and a produce stall for at least
// half, it returns the explanation of the stall.
func (rd *runDiagnoser) attributeLagToProduceStall(explanation *Explanation) *Explanation {
	lag := rd.metricDuration(MetricLag)
	if explanation != nil && 2*explanation.stallOrLagDuration >= lag {
		return explanation
	}
	if 2*rd.metricDuration(MetricStall) >= lag {
		if stall := rd.diagnose(MetricStall); stall != nil {
			stall.Title = "Records were already old when they were written. " + stall.Title
			return stall
		}
	}
	if explanation == nil && lag >= 2*MinReportedDelay {
		return rd.unknownExplanation(MetricLag, "no record waited that long for its consumer")
	}
	return explanation
}

// explainLossBound explains the worst-case bound on the loss of acknowledged records. The bound is
// computed rather than simulated, so the explanation has no timeline.
func (rd *runDiagnoser) explainLossBound() *Explanation {
	explanation := &Explanation{
		Title: "Acknowledged records could have been lost.", FailureMode: "at risk",
		RootCause: "the faults can destroy every replica of a record, or make an out-of-sync replica the leader",
	}
	if p := rd.producerWithLargestMetric(MetricLossBound); p == nil || p.Config.Acks != scenario.AcksAll {
		explanation.RootCause = "without acks=all, a record can be acknowledged while only the leader has it"
	}
	return explanation
}

// failureModeUnknown is the failure mode of an explanation that found no cause.
const failureModeUnknown = "unknown"

// HasCause reports whether an explanation found the root cause.
func (e *Explanation) HasCause() bool { return e != nil && e.FailureMode != failureModeUnknown }

// formatUnknownCause returns the root cause text for a problem whose cause was not found. ruledOut
// lists the causes that were excluded.
func formatUnknownCause(ruledOut string) string { return "unknown: " + ruledOut }

func (rd *runDiagnoser) unknownExplanation(metric, ruledOut string) *Explanation {
	return &Explanation{Title: rd.titleForMetric(metric), FailureMode: failureModeUnknown, RootCause: formatUnknownCause(ruledOut)}
}

// titleForMetric returns a sentence that states the value of a metric in the run.
func (rd *runDiagnoser) titleForMetric(metric string) string {
	records := format.WholeNumber(rd.metricValue(metric)) + " records were"
	if math.Round(rd.metricValue(metric)) == 1 {
		records = "1 record was"
	}
	switch metric {
	case MetricStall:
		return fmt.Sprintf("Writes to a partition stalled for up to %s.", format.RoundedDuration(rd.metricDuration(metric)))
	case MetricLag:
		return fmt.Sprintf("Consumers lagged by up to %s.", format.RoundedDuration(rd.metricDuration(metric)))
	case MetricDuplicatedProduced:
		return records + " written twice."
	case MetricDuplicatedConsumed:
		return records + " processed twice."
	}
	if !strings.HasPrefix(metric, "records.") {
		return "Some requests got no response."
	}
	return records + " lost."
}

// metricValue returns the value of a metric in the run, or its maximum if it is a distribution. It
// returns 0 if the run has no value.
func (rd *runDiagnoser) metricValue(metric string) float64 {
	m, found := rd.results.Metric(metric)
	if !found {
		return 0
	}
	column := m.PerRunValues("max")
	if column == nil {
		column = m.PerRunValues("value")
	}
	if rd.runIndex >= len(column) || math.IsNaN(column[rd.runIndex]) {
		return 0
	}
	return column[rd.runIndex]
}

// metricDuration returns the value of a metric that is measured in seconds.
func (rd *runDiagnoser) metricDuration(metric string) time.Duration {
	return secondsToDuration(rd.metricValue(metric))
}

func secondsToDuration(s float64) time.Duration {
	return time.Duration(min(s, 100*scenario.Year.Seconds()) * float64(time.Second))
}

// topicMetricName returns the name of a metric for one topic. The labels include the cluster if
// several clusters use the topic name.
func (rd *runDiagnoser) topicMetricName(metric string, topic *scenario.Topic) string {
	if len(rd.spec.Clusters) > 1 {
		name := metric + metricname.InCluster(rd.spec.Clusters[topic.Cluster].Name, metricname.OfTopic(topic.Name))
		if _, found := rd.results.Metric(name); found {
			return name
		}
	}
	return metric + metricname.OfTopic(topic.Name)
}

// topicWithLargestMetric returns the topic with the largest value of a metric in the run, or nil.
func (rd *runDiagnoser) topicWithLargestMetric(metric string) *scenario.Topic {
	return largestBy(rd.spec.Topics, func(t *scenario.Topic) float64 { return rd.metricValue(rd.topicMetricName(metric, t)) })
}

func (rd *runDiagnoser) producerWithLargestMetric(metric string) *scenario.Producer {
	return largestBy(rd.spec.Producers, func(p *scenario.Producer) float64 { return rd.metricValue(metric + metricname.OfProducer(p.Name)) })
}

func (rd *runDiagnoser) groupWithLargestMetric(metric string) *scenario.Group {
	return largestBy(rd.spec.Groups, func(g *scenario.Group) float64 { return rd.metricValue(metric + metricname.OfGroup(g.Name)) })
}

// largestBy returns the first element with the largest size, or nil if no size is positive.
func largestBy[T any](all []T, size func(*T) float64) (found *T) {
	maxSize := 0.0
	for i := range all {
		if s := size(&all[i]); s > maxSize {
			found, maxSize = &all[i], s
		}
	}
	return found
}

// describeSaturatedBrokerResource names a broker resource that was fully used during the run, or returns "".
func (rd *runDiagnoser) describeSaturatedBrokerResource() string {
	const saturationThreshold = 0.95
	resources := []string{"disk", "network", "cpu"}
	peak := func(r *string) float64 {
		return rd.metricValue(metricname.BrokerUtilizationPeak + metricname.OfResource(*r))
	}
	if r := largestBy(resources, peak); r != nil && peak(r) >= saturationThreshold {
		return fmt.Sprintf("the brokers could not keep up with the load: the %s of a broker was saturated", strings.Replace(*r, "cpu", "CPU", 1))
	}
	return ""
}
