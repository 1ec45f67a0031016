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
)

// A ReplayFunc simulates one run again and returns its events. In the flow model these are the events of the
// run's first broker incident, or nil if it has none.
type ReplayFunc func() (*eventlog.Log, error)

// Diagnose finds the root cause of a metric in one run (0-based) of a result. It is the only source
// of the summary's Why line and of --explain, so the two cannot disagree. It calls replay only if
// the result does not show the cause. If replay is nil, a cause that only the events show is
// reported as not determined.
//
// The explanation is nil if the events contain nothing worth explaining, such as a lag of barely a
// second.
func Diagnose(set *result.Set, spec *scenario.Spec, metric string, run int, replay ReplayFunc) (*Explanation, error) {
	e := &runEvidence{set: set, spec: spec, run: run, replay: replay}
	explanation := e.diagnose(metric)
	if e.err != nil || explanation == nil {
		return nil, e.err
	}
	explanation.Metric, explanation.Replication = metric, run
	if explanation.eventLog == nil {
		explanation.UsesClockTime = spec.Duration >= time.Hour
	}
	return explanation, nil
}

// maxQuickReplayRecords is the largest number of records for which a batch model run can be
// replayed in a few seconds.
const maxQuickReplayRecords = 1_000_000

// IsQuickToReplay reports whether one run of the batch model is small enough to be replayed
// automatically.
func IsQuickToReplay(set *result.Set) bool {
	return maxOverRuns(set, "records.generated") <= maxQuickReplayRecords
}

// runEvidence holds the data for diagnosing one run: its scenario, its metrics and time series, and
// its event log, which is produced on demand.
type runEvidence struct {
	set    *result.Set
	spec   *scenario.Spec
	run    int
	replay ReplayFunc

	hasReplayed bool
	eventLog    *eventlog.Log
	err         error // error returned by replay
}

// events returns the event log of the run, or nil if it has none. The first call replays the run.
func (e *runEvidence) events() *eventlog.Log {
	if !e.hasReplayed && e.replay != nil {
		e.eventLog, e.err = e.replay()
	}
	e.hasReplayed = true
	return e.eventLog
}

// explainFromEvents explains a metric from the run's events, or returns nil if they do not contain it.
func (e *runEvidence) explainFromEvents(metric string) *Explanation {
	s := e.events()
	if s == nil {
		return nil
	}
	explanation, found := Explain(s, metric)
	if !found {
		return nil
	}
	explanation.IsSampledIncident = e.set.Plane != "batch"
	return &explanation
}

func (e *runEvidence) diagnose(metric string) *Explanation {
	var explanation *Explanation
	switch {
	case metric == MetricLossBound:
		return e.explainLossBound()
	case e.set.Plane == "batch":
		explanation = e.diagnoseBatch(metric)
	default:
		explanation = e.diagnoseFlow(metric)
	}
	if explanation != nil && explanation.Class == "retention" { // the root cause is whatever made the group lag
		if lag := e.diagnose(MetricLag); lag != nil && lag.Class != classUnknown && (lag.Group == explanation.Group || explanation.Group == "") {
			explanation.RootCause = lag.RootCause + "; retention then deleted unread records"
			explanation.Fixes = append(explanation.Fixes, lag.Fixes...)
		}
	}
	return explanation
}

// diagnoseBatch explains a metric of the batch model. It prefers the event log, except in a run so
// large that the log may be incomplete or not replayed at all.
func (e *runEvidence) diagnoseBatch(metric string) *Explanation {
	if !IsQuickToReplay(e.set) {
		if explanation := e.diagnoseFromMetrics(metric); explanation != nil {
			return explanation
		}
	}
	if e.replay == nil {
		return &Explanation{
			Title: e.title(metric), Class: classUnknown,
			RootCause: "not determined, because this run takes long to replay; add --explain to analyze it",
		}
	}
	explanation := e.explainFromEvents(metric)
	if metric == MetricLag {
		return e.checkUpstreamLag(explanation)
	}
	if explanation != nil && explanation.RootCause == describeClass(classLoad) {
		if why := e.describeSaturation(); why != "" {
			explanation.RootCause = why
		}
	}
	return explanation
}

// diagnoseFromMetrics explains failed writes whose cause is evident from the run's metrics in
// either model. It returns nil otherwise.
func (e *runEvidence) diagnoseFromMetrics(metric string) *Explanation {
	if !slices.Contains([]string{MetricStall, eventlog.LostBuffer.Metric(), eventlog.LostExpired.Metric(), eventlog.LostUnconfirmed.Metric()}, metric) {
		return nil
	}
	if explanation := e.explainFullDisk(metric); explanation != nil {
		return explanation
	}
	return e.explainBelowMinISR(metric)
}

// checkUpstreamLag attributes the lag to a produce stall if no record waited in the log for even
// half of the run's lag. The age of a record includes the time that it spent in its producer.
func (e *runEvidence) checkUpstreamLag(explanation *Explanation) *Explanation {
	lag := e.metricDuration(MetricLag)
	if explanation != nil && 2*explanation.delay >= lag {
		return explanation
	}
	if 2*e.metricDuration(MetricStall) >= lag {
		if stall := e.diagnose(MetricStall); stall != nil {
			stall.Title = "Records were already old when they were written. " + stall.Title
			return stall
		}
	}
	if explanation == nil && lag >= 2*MinReportedDelay {
		return e.unknownExplanation(MetricLag, "no record waited that long for its consumer")
	}
	return explanation
}

// explainLossBound explains the worst-case bound on loss, for which there are no events.
func (e *runEvidence) explainLossBound() *Explanation {
	explanation := &Explanation{
		Title: "Acknowledged records could have been lost.", Class: "at risk",
		RootCause: "the faults can take away every replica that has a record, or let an out-of-sync replica lead",
	}
	if p := e.worstProducer(MetricLossBound); p == nil || p.Config.Acks != scenario.AcksAll {
		explanation.RootCause = "a producer that does not wait for replicas has records on one broker alone"
	}
	return explanation
}

// classUnknown is the class of an explanation that found no cause.
const classUnknown = "unknown"

// HasCause reports whether an explanation found the root cause.
func (t *Explanation) HasCause() bool { return t != nil && t.Class != classUnknown }

// formatUnknownCause is the Why line for an unknown cause. It states what was ruled out.
func formatUnknownCause(ruledOut string) string { return "unknown: " + ruledOut }

func (e *runEvidence) unknownExplanation(metric, ruledOut string) *Explanation {
	return &Explanation{Title: e.title(metric), Class: classUnknown, RootCause: formatUnknownCause(ruledOut)}
}

// title returns a sentence that states the value of a metric in the run.
func (e *runEvidence) title(metric string) string {
	records := result.FormatNumber(math.Round(e.metricValue(metric))) + " records"
	switch metric {
	case MetricStall:
		return fmt.Sprintf("Writes to a partition stalled for up to %s.", formatRoundedDuration(e.metricDuration(metric)))
	case MetricLag:
		return fmt.Sprintf("Consumers lagged by up to %s.", formatRoundedDuration(e.metricDuration(metric)))
	case MetricDuplicatedProduced:
		return records + " were written twice."
	case MetricDuplicatedConsumed:
		return records + " were processed twice."
	}
	if !strings.HasPrefix(metric, "records.") {
		return "Some requests got no answer."
	}
	return records + " were lost."
}

// metricValue returns the value of a metric in the run, or its maximum if it is a distribution. It
// returns 0 if the run has no value.
func (e *runEvidence) metricValue(metric string) float64 {
	m, found := e.set.Metric(metric)
	if !found {
		return 0
	}
	column := m.Column("max")
	if column == nil {
		column = m.Column("value")
	}
	if e.run >= len(column) || math.IsNaN(column[e.run]) {
		return 0
	}
	return column[e.run]
}

// metricDuration returns the value of a metric that is measured in seconds.
func (e *runEvidence) metricDuration(metric string) time.Duration {
	return secondsToDuration(e.metricValue(metric))
}

func secondsToDuration(s float64) time.Duration {
	return time.Duration(min(s, 100*scenario.Year.Seconds()) * float64(time.Second))
}

// topicMetricName returns the name of a metric for one topic. The labels include the cluster if
// several clusters use the topic name.
func (e *runEvidence) topicMetricName(metric string, topic *scenario.Topic) string {
	if len(e.spec.Clusters) > 1 {
		name := metric + "{cluster=" + e.spec.Clusters[topic.Cluster].Name + ",topic=" + topic.Name + "}"
		if _, found := e.set.Metric(name); found {
			return name
		}
	}
	return metric + "{topic=" + topic.Name + "}"
}

// worstTopic returns the topic with the largest value of a metric in the run, or nil.
func (e *runEvidence) worstTopic(metric string) *scenario.Topic {
	return largestBy(e.spec.Topics, func(t *scenario.Topic) float64 { return e.metricValue(e.topicMetricName(metric, t)) })
}

func (e *runEvidence) worstProducer(metric string) *scenario.Producer {
	return largestBy(e.spec.Producers, func(p *scenario.Producer) float64 { return e.metricValue(metric + "{producer=" + p.Name + "}") })
}

func (e *runEvidence) worstGroup(metric string) *scenario.Group {
	return largestBy(e.spec.Groups, func(g *scenario.Group) float64 { return e.metricValue(metric + "{group=" + g.Name + "}") })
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

// describeSaturation names a broker resource that was fully used during the run, or returns "".
func (e *runEvidence) describeSaturation() string {
	const saturationThreshold = 0.95
	resources := []string{"disk", "network", "cpu"}
	peak := func(r *string) float64 { return e.metricValue("broker.utilization.peak{resource=" + *r + "}") }
	if r := largestBy(resources, peak); r != nil && peak(r) >= saturationThreshold {
		return fmt.Sprintf("the brokers could not keep up with the load: the %s of a broker was saturated", strings.Replace(*r, "cpu", "CPU", 1))
	}
	return ""
}

// formatRoundedDuration formats a duration with three significant digits, as the summary does.
func formatRoundedDuration(d time.Duration) string {
	return result.FormatQuantity(result.RoundSignificant(d.Seconds(), 3), "s")
}

// formatRate formats a rate in records per second with at most three significant digits.
func formatRate(rate float64) string {
	return result.FormatNumber(result.RoundSignificant(rate, 3)) + "/s"
}
