package render

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// summarizeFaultsLeftOut returns a line that continues a cause with what happens without its faults.
// It names the explained run if the verdict has another figure.
func summarizeFaultsLeftOut(set *result.Set, c *result.Cause) []SummaryLine {
	hasFaults := len(set.About.Faults)+len(set.About.RandomKinds) > 0
	if hasFaults && c.Objective > 0 && c.Faults == nil && c.Without == nil {
		return []SummaryLine{{Text: "Which faults matter was not tested"}}
	}
	text := describeFaultsLeftOut(withUnknownFiguresUntested(withoutMisleadingTopic(set, c)))
	if text == "" {
		return nil
	}
	metric := cmp.Or(c.Subject, c.Metric)
	if set.Replications > 1 &&
		result.FormatFigure(metric, c.Without.WithAll) != result.FormatFigure(metric, figureInVerdict(set, c, metric)) {
		text = "In run " + format.Int(c.Run) + ", " + text
	}
	return []SummaryLine{{Text: format.Capitalize(text)}}
}

// withoutMisleadingTopic removes the label from the subject of a cause if it counts all losses, but
// names only the first of the topics in which they occurred. A loss counts under the topic of the
// record's producer.
func withoutMisleadingTopic(set *result.Set, c *result.Cause) *result.Cause {
	name, _ := result.SplitMetricName(c.Subject)
	topic, hasTopic := result.LabelValue(c.Subject, "topic")
	if !hasTopic || name != metricname.RecordsLostAcked || set.MeanOrZero(c.Subject) != set.MeanOrZero(name) ||
		!slices.ContainsFunc(set.TopicsWithLoss(name), func(other string) bool { return other != topic }) {
		return c
	}
	whole := *c
	whole.Subject = name
	return &whole
}

// withUnknownFiguresUntested counts the faults as untested whose removal has no known outcome.
func withUnknownFiguresUntested(c *result.Cause) *result.Cause {
	if c.Without == nil {
		return c
	}
	known := *c
	w := *c.Without
	w.Faults = slices.DeleteFunc(slices.Clone(w.Faults), func(f result.LeftOutFault) bool {
		return !f.Without.Known() && !f.StrandsSubject
	})
	w.Untested += len(c.Without.Faults) - len(w.Faults)
	known.Without = &w
	return &known
}

// figureInVerdict returns the figure over all runs that a report shows for the explained metric: that of its failed
// objective, or else the maximum of a peak and the mean of anything else.
func figureInVerdict(set *result.Set, c *result.Cause, metric string) result.Figure {
	name, _ := result.SplitMetricName(metric)
	if o := set.ObjectiveOf(c); o != nil && (o.Metric == metric || o.Metric == name) {
		return result.Figure(o.Observed)
	}
	for i := range set.Objectives {
		if o := &set.Objectives[i]; o.IsMissed() && (o.Metric == metric || o.Metric == name) {
			return result.Figure(o.Observed)
		}
	}
	if c.Without.Statistic == "max" {
		return result.Figure(set.MaxOrZero(metric))
	}
	return result.Figure(set.MeanOrZero(metric))
}

// describeFaultsLeftOut returns sentences such as "without the deploy, lag would peak at 42 min instead of 44 min",
// the first of them in lower case. It returns "" if the scenario's only fault causes the problem, which the root
// cause already states.
func describeFaultsLeftOut(c *result.Cause) string {
	const maxNamed = 3
	w := c.Without
	switch {
	case w == nil || !w.WithoutAny.Known():
		return ""
	case c.Faults != nil && len(c.Faults) == 0:
		return "without any fault, " + describeFigureWithout(c, w.WithoutAny, true)
	}
	faults, useless := splitOffUselessFaults(c)
	// Unknown figures come last.
	slices.SortStableFunc(faults, func(a, b result.LeftOutFault) int { return cmp.Compare(-b.Without, -a.Without) })
	var sentences []string
	var unnamed []result.LeftOutFault
	for i, f := range faults {
		// A fault that hardly changes the figure is worth naming beyond the first few only if it is enough alone.
		switch {
		case i >= maxNamed && !slices.Contains(c.Faults, f.Number):
			unnamed = append(unnamed, f)
		case f.StrandsSubject:
			sentences = append(sentences, f.Name+", the group would be stranded")
		default:
			sentences = append(sentences, f.Name+", "+describeFigureWithout(c, f.Without, i == 0))
		}
	}
	if len(c.Faults) > 1 &&
		!slices.ContainsFunc(faults, func(f result.LeftOutFault) bool { return 2*f.Without < w.WithAll }) {
		sentences = append(sentences, "any fault, "+describeFigureWithout(c, w.WithoutAny, false))
	}
	if len(sentences) == 0 {
		return ""
	}
	return "without " + strings.Join(sentences, ". Without ") + describeUnnamedFaults(c, unnamed, useless)
}

// splitOffUselessFaults separates the tested faults that do not matter, and without which the
// figure is no better. There are none unless another fault is known to matter.
func splitOffUselessFaults(c *result.Cause) (others, useless []result.LeftOutFault) {
	metric := cmp.Or(c.Subject, c.Metric)
	withAll := c.Without.WithAll
	name, _ := result.SplitMetricName(metric)
	definition, _ := scenario.MetricByName(name)
	for _, f := range c.Without.Faults {
		helps := result.FormatFigure(metric, f.Without) != result.FormatFigure(metric, withAll) &&
			f.Without < withAll != (definition.Direction == scenario.MoreIsBetter)
		if helps || len(c.Faults) == 0 || slices.Contains(c.Faults, f.Number) {
			others = append(others, f)
		} else {
			useless = append(useless, f)
		}
	}
	return others, useless
}

// describeUnnamedFaults returns sentences about the tested faults that have no figure in the text, and about the
// untested ones. Each starts with the period of the sentence before it.
func describeUnnamedFaults(c *result.Cause, tested, useless []result.LeftOutFault) (text string) {
	if len(tested) > 0 {
		text = ". The JSON result has the figures of " + format.Count(len(tested), "more fault")
	}
	switch len(useless) {
	case 0:
	case 1:
		text += ". Removing " + useless[0].Name + " does not help"
	case 2:
		text += ". Removing either of the other two faults does not help"
	default:
		text += ". Removing any of " + format.Count(len(useless), "other fault") + " does not help"
	}
	if n := c.Without.Untested; n > 0 {
		text += ". Only " + format.Int(len(c.Without.Faults)) + " of the " +
			format.Count(len(c.Without.Faults)+n, "fault") + " were tested"
	}
	return text
}

// describeFigureWithout returns a clause with the explained figure in a rerun. Only the first clause of a text names
// the figure and its value with all faults.
func describeFigureWithout(c *result.Cause, figure result.Figure, isFirst bool) string {
	metric := cmp.Or(c.Subject, c.Metric)
	value := result.FormatFigure(metric, figure)
	original := result.FormatFigure(metric, c.Without.WithAll)
	subject := result.DescribeFigure(metric, c.Without.Statistic)
	verb := "be "
	if name, _ := result.SplitMetricName(metric); name == metricname.LagTime && c.Without.Statistic == "max" {
		subject = "lag"
		verb = "peak at "
	}
	if !isFirst {
		subject = "it"
	}
	switch {
	case value == original:
		return subject + " would still " + verb + value
	case isFirst:
		return subject + " would " + verb + value + " instead of " + original
	}
	return subject + " would " + verb + value
}
