package advice

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A sample is a scenario with its results in the runs of a search.
type sample struct {
	*search
	spec  *scenario.Spec
	flags []string // that turn the unchanged scenario into spec
	// sets has one single-run result for each of the first search.runs. It is nil for the unchanged
	// scenario, whose result has all runs.
	sets []*result.Set
}

// value returns a metric in the i-th run of the search.
func (s *sample) value(metric string, i int) float64 {
	if s.sets == nil {
		return valueIn(s.set, metric, s.runs[i])
	}
	return valueIn(s.sets[i], metric, 0)
}

// size is the number of the search's runs that the sample has.
func (s *sample) size() int {
	if s.sets == nil {
		return len(s.runs)
	}
	return len(s.sets)
}

func (s *sample) values(metric string) []float64 {
	values := make([]float64, s.size())
	for i := range values {
		values[i] = s.value(metric, i)
	}
	return values
}

// worst returns the position of the run in which a metric is greatest.
func (s *sample) worst(metric string) int {
	values := s.values(metric)
	return slices.Index(values, slices.Max(values))
}

// figure estimates what the summary of the whole scenario shows: the maximum of a time over all runs, or
// the mean of a count. The first run was chosen as the worst, so it represents only itself, and the
// others represent the rest (stratified sampling; Cochran, Sampling Techniques, 1977, chapter 5).
func (s *sample) figure(metric string) float64 {
	if s.sets == nil {
		return figureIn(s.set, metric)
	}
	values := s.values(metric)
	if isTime(metric) {
		return slices.Max(values)
	}
	return s.mean(values)
}

// mean estimates the mean of all runs from the values in the runs of the search, as figure describes.
func (s *sample) mean(values []float64) float64 {
	if len(values) == 1 {
		return values[0]
	}
	all := float64(s.set.Replications)
	return (values[0] + (all-1)*sum(values[1:])/float64(len(values)-1)) / all
}

// lost returns, for each run, the records that were lost in any way and the requests without an answer.
func (s *sample) lost() []float64 {
	lost := make([]float64, s.size())
	for _, metric := range lossMetrics() {
		for i := range lost {
			lost[i] += s.value(metric, i)
		}
	}
	return lost
}

func lossMetrics() []string {
	return slices.Concat(result.LostNames(), explain.Unanswered(), []string{explain.Open})
}

// isProven reports whether no run can lose an acknowledged record, by the rule that also lets an objective
// pass: the bound is zero in every run, and the settings ensure that it is zero for any seed.
func (s *sample) isProven(metric string) bool {
	if !isBounded(metric) || !sparesAll(s.spec) {
		return false
	}
	return !slices.ContainsFunc(s.sets, func(set *result.Set) bool {
		bound, found := set.Metric(explain.AtRisk)
		return !found || bound.Mean != 0 || valueIn(set, metric, 0) != 0
	})
}

// sparesAll reports whether no fault of a scenario can take an acknowledged record of any producer.
func sparesAll(spec *scenario.Spec) bool {
	for i := range spec.Producers {
		p := &spec.Producers[i]
		if slices.ContainsFunc(p.Writes(), func(topic int) bool { return !guarantee.Spares(spec, p, topic) }) {
			return false
		}
	}
	return !slices.ContainsFunc(spec.Groups, func(g scenario.Group) bool {
		return g.Writer != nil && g.Forward != nil && !guarantee.Spares(spec, g.Writer, *g.Forward)
	})
}

// affected lists the producers, topics and groups in which a metric is noticeable. If the metric has no
// figures for producers or for groups, those of the affected topics are taken.
func (s *sample) affected(metric string) explain.Affected {
	a := explain.Affected{Producers: s.names(metric, "producer"), Topics: s.names(metric, "topic"), Groups: s.names(metric, "group")}
	if metric == lostAcked { // a producer at risk shares the cause, even if it was lucky in these runs
		lucky := slices.DeleteFunc(s.names(explain.AtRisk, "producer"), func(name string) bool { return slices.Contains(a.Producers, name) })
		a.Producers = append(a.Producers, lucky...)
	}
	if metric == explain.Lag { // it has figures for groups only
		a.Topics = topicsReadBy(s.spec, a.Groups)
	}
	isAffected := func(topic int) bool { return slices.Contains(a.Topics, s.spec.Topics[topic].Name) }
	if len(a.Producers) == 0 {
		for i := range s.spec.Producers {
			if p := &s.spec.Producers[i]; slices.ContainsFunc(p.Writes(), isAffected) {
				a.Producers = append(a.Producers, p.Name)
			}
		}
	}
	if len(a.Groups) == 0 {
		for i := range s.spec.Groups {
			if g := &s.spec.Groups[i]; slices.ContainsFunc(g.Topics, isAffected) {
				a.Groups = append(a.Groups, g.Name)
			}
		}
	}
	return a
}

// topicsReadBy returns the names of the topics that some groups read.
func topicsReadBy(spec *scenario.Spec, groups []string) []string {
	var topics []string
	for i := range spec.Groups {
		if g := &spec.Groups[i]; slices.Contains(groups, g.Name) {
			for _, topic := range g.Topics {
				topics = append(topics, spec.Topics[topic].Name)
			}
		}
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

// names returns the values of a label for which a metric is noticeable, the worst first.
func (s *sample) names(metric, label string) []string {
	set := s.set
	if s.sets != nil {
		set = s.sets[0]
	}
	var names []string
	figures := map[string]float64{}
	all := set.Labelled(metric)
	for i := range all {
		name, found := result.LabelValue(all[i].Name, label)
		if !found {
			continue
		}
		if figure := s.figure(all[i].Name); isNoticeable(metric, figure) {
			if figures[name] == 0 {
				names = append(names, name)
			}
			figures[name] = max(figures[name], figure)
		}
	}
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(figures[b], figures[a]) })
	return slices.DeleteFunc(names, func(name string) bool { return !s.has(label, name) })
}

// has reports whether the scenario itself declares a producer, topic or group, so that a flag can change it.
func (s *sample) has(label, name string) bool {
	switch label {
	case "producer":
		return slices.ContainsFunc(s.spec.Producers, func(p scenario.Producer) bool { return p.Name == name })
	case "topic":
		return slices.ContainsFunc(s.spec.Topics, func(t scenario.Topic) bool { return t.Name == name })
	}
	return slices.ContainsFunc(s.spec.Groups, func(g scenario.Group) bool { return g.Name == name })
}

const lostAcked = "records.lost.acked"

func isLoss(metric string) bool { return strings.HasPrefix(metric, "records.lost.") }

// isBounded reports whether the closed-form bound can prove that a metric is zero.
func isBounded(metric string) bool { return metric == lostAcked || metric == explain.AtRisk }

func isTime(metric string) bool {
	name, _ := result.SplitName(metric)
	return name == explain.Stall || name == explain.Lag
}

// isNoticeable reports whether the summary would report a value: any count above zero, or a second.
func isNoticeable(metric string, value float64) bool {
	return value > 0 && (!isTime(metric) || value >= explain.WorthTelling.Seconds())
}

// valueIn is a metric's value in one run, or the maximum in that run for a distribution. It is 0 if unknown.
func valueIn(set *result.Set, metric string, run int) float64 {
	m, known := set.Metric(metric)
	if !known {
		return 0
	}
	column := m.Column("value")
	if m.Kind == result.Distribution {
		column = m.Column("max")
	}
	if run >= len(column) || math.IsNaN(column[run]) {
		return 0
	}
	return column[run]
}

// worstRun returns the run of a result in which a metric is greatest.
func worstRun(set *result.Set, metric string) int {
	worst := 0
	for run := range set.Replications {
		if valueIn(set, metric, run) > valueIn(set, metric, worst) {
			worst = run
		}
	}
	return worst
}

// figureIn is the maximum of a time over all runs of a result, or the mean of a count.
func figureIn(set *result.Set, metric string) float64 {
	values := make([]float64, set.Replications)
	for run := range values {
		values[run] = valueIn(set, metric, run)
	}
	if isTime(metric) {
		return slices.Max(values)
	}
	return sum(values) / float64(len(values))
}

func sum(values []float64) float64 {
	total := 0.0
	for _, v := range values {
		total += v
	}
	return total
}
