package explain

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/reports/explain/timeline"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// Causes explains the subjects of a result whose objectives have been evaluated, the most important first.
// Every failed objective has one, unless an earlier one has the same cause. The other problems of the result
// follow if their causes differ from those before them.
func Causes(spec *scenario.Spec, set *result.Set) (all []*Explanation) {
	for _, subject := range Subjects(spec, set) {
		s := newSituation(spec, set, subject)
		s.omitsChain = slices.ContainsFunc(all, func(e *Explanation) bool {
			return isSameWait(e.Subject.Wait, subject.Wait)
		})
		e := s.explain()
		isRepeated := func(earlier *Explanation) bool {
			return earlier.isSameAs(e) || (subject.Objective < 0 && (hasSameCause(&earlier.Subject, &subject) ||
				(len(subject.Ways) == 0 && isSameWait(earlier.wait, subject.Wait))))
		}
		if !slices.ContainsFunc(all, isRepeated) {
			all = append(all, e)
		}
	}
	return all
}

// isSameAs reports whether two explanations have the same subject and kind. Figures without a kind are the same if
// one row of objectives.go describes both, for the same labels.
func (e *Explanation) isSameAs(other *Explanation) bool {
	a, b := &e.Subject, &other.Subject
	if e.Kind != "" || other.Kind != "" {
		return e.Kind == other.Kind && a.Metric == b.Metric && a.Statistic == b.Statistic
	}
	if o := e.situation.objective(); o != nil && o.Alert != nil {
		return false
	}
	row := rowOf(result.BaseName(a.Metric))
	return a.Metric == b.Metric ||
		(row.describe != nil && slices.Contains(row.metrics, result.BaseName(b.Metric)) &&
			parseLabels(a.Metric) == parseLabels(b.Metric))
}

func isSameWait(a, b *wait.Wait) bool {
	return a != nil && b != nil && a.Metric == b.Metric && a.Statistic == b.Statistic
}

// hasSameCause reports whether an earlier subject has the largest way or event of a later one, or its equivalent.
func hasSameCause(earlier, later *result.Subject) bool {
	isEquivalent := func(count, delay *result.Subject) bool {
		return len(count.Ways) > 0 && delay.Wait != nil &&
			slices.Contains(wayTable()[count.Ways[0].Way].sameAs, largestEvent(delay.Wait))
	}
	switch {
	case isEquivalent(earlier, later), isEquivalent(later, earlier):
		return true
	case len(later.Ways) > 0:
		return len(earlier.Ways) > 0 && (earlier.Ways[0].Way == later.Ways[0].Way ||
			(earlier.Ways[0].Way == way.ResetAfterRetention && later.Ways[0].Way.IsRetention()))
	}
	return earlier.Wait != nil && later.Wait != nil && largestEvent(earlier.Wait) == largestEvent(later.Wait)
}

// largestEvent returns the largest event of the largest reason of a wait.
func largestEvent(w *wait.Wait) wait.Event { return w.Parts.ByReason()[0].Events[0].Event }

// Waits returns the waits of the explanations, followed by the longest stall and lag, to which the headline
// refers. Only those that reports draw keep their timeline.
func Waits(set *result.Set, explanations []*Explanation) (waits []wait.Wait) {
	const maxCharts = 3
	add := func(w *wait.Wait) {
		if w == nil || slices.ContainsFunc(waits, func(earlier wait.Wait) bool { return isSameWait(&earlier, w) }) {
			return
		}
		stored := *w
		stored.Timeline = nil
		if len(waits) < maxCharts {
			stored.Timeline = w.Timeline.Rounded()
		}
		waits = append(waits, stored)
	}
	for _, e := range explanations {
		add(e.wait)
	}
	for _, metric := range []string{metricname.ProduceStall, metricname.LagTime} {
		if w := set.MeasuredWait(metric, wait.Max); w != nil && w.Seconds >= MinReportedDelay.Seconds() {
			add(w)
		}
	}
	return waits
}

// Cause converts the explanation to the form in which results store it.
func (e *Explanation) Cause() *result.Cause {
	s := &e.situation
	c := &result.Cause{
		Metric:    s.baseMetric(),
		Subject:   e.Subject.Metric,
		Wait:      e.waitMetric(),
		Run:       e.Subject.Run,
		At:        e.At,
		Title:     e.Title,
		Objective: e.Subject.Objective + 1,
		Why:       e.Why,
		Kind:      e.Kind,
		Facts:     e.facts(),
		Topics:    s.topicsWithSameCause(),
		Rules:     toBehaviors(e.rules),
		Cures:     e.Fixes,
	}
	for _, x := range s.set.Ways(e.Subject.Metric) {
		c.Ways = append(c.Ways, x.Stored())
	}
	if e.eventLog != nil {
		c.Machines = timeline.Machines(e.eventLog)
	}
	if e.TimelineIntro != "" {
		c.Where = "based on a sampled incident"
		c.Title = e.Title + " " + e.TimelineIntro
	}
	for _, step := range e.Steps {
		c.Steps = append(c.Steps, result.TimelineEvent{At: step.At, Words: step.Description})
	}
	return c
}

// OtherCause is like Cause, for an explanation that is not the first of its result.
func (e *Explanation) OtherCause() result.OtherCause {
	return result.OtherCause{
		Metric: e.situation.baseMetric(), Why: e.Why, Facts: e.facts(), Kind: e.Kind, Subject: e.Subject.Metric,
		Wait: e.waitMetric(), Objective: e.Subject.Objective + 1,
	}
}

func (e *Explanation) waitMetric() string {
	if e.wait == nil {
		return ""
	}
	return e.wait.Metric
}

func (e *Explanation) facts() result.CauseFacts {
	if e.situation.baseMetric() == metricname.ProduceStall && !e.situation.isSample {
		return result.CauseFacts{Form: result.NamesStall}
	}
	return result.CauseFacts{}
}

// topicsWithSameCause returns the topics that lost records in the subject's largest way. For a stall of topics
// that have too few replicas, it returns them if there are several.
func (s situation) topicsWithSameCause() (topics []string) {
	base := s.baseMetric()
	lacksReplicas := base == metricname.ProduceStall && s.wait != nil &&
		slices.Contains([]wait.Event{wait.TooFewReplicas, wait.NoReplica}, largestEvent(s.wait))
	if !lacksReplicas && (len(s.subject.Ways) == 0 || !slices.Contains(LossMetrics, base)) {
		return nil
	}
	isListed := map[string]bool{}
	for _, m := range s.set.LabelledMetrics(base) {
		isSame := slices.ContainsFunc(s.set.Ways(m.Name), func(x result.WaySummary) bool { return x.Way == s.way.Way })
		if lacksReplicas {
			w := s.set.MeasuredWait(m.Name, wait.Max)
			isSame = w != nil && largestEvent(w) == largestEvent(s.wait) && 2*w.Seconds >= s.wait.Seconds
		}
		if topic, found := result.LabelValue(m.Name, "topic"); found && isSame && !isListed[topic] {
			topics = append(topics, topic)
			isListed[topic] = true
		}
	}
	if lacksReplicas && len(topics) == 1 {
		return nil
	}
	return topics
}
