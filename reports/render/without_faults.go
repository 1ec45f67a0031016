package render

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// leftOutFaultsSection has a table for each cause whose run was repeated without its faults.
func leftOutFaultsSection(set *result.Set) Section {
	s := foldedSection("faults", "Which faults matter")
	for _, c := range collectCauses(set) {
		if c.Without != nil && c.Without.WithoutAny.Known() {
			s.Blocks = append(s.Blocks, leftOutFaultsTable(set, c.Cause))
		}
	}
	return s
}

func leftOutFaultsTable(set *result.Set, c *result.Cause) Section {
	w := c.Without
	metric := subjectWithoutMisleadingTopic(set, c)
	var s Section
	s.AddRows(
		[]string{"Run " + format.Int(c.Run), "figure", "matters"},
		[]string{"with all faults", result.FormatFigure(metric, w.WithAll), ""},
	)
	for _, f := range w.Faults {
		figure := result.FormatFigure(metric, f.Without)
		matters := formatYesOrNo(slices.Contains(c.Faults, f.Number))
		if f.StrandsSubject {
			figure = "stranded"
		} else if !f.Without.Known() {
			figure = "unknown"
			matters = ""
		}
		s.AddRows([]string{"without " + f.Name, figure, matters})
	}
	s.AddRows([]string{"without any fault", result.FormatFigure(metric, w.WithoutAny), ""})

	note := "The figure is " + result.DescribeFigure(metric, w.Statistic) + "."
	if w.Untested > 0 {
		note += " Not tested: " + format.Count(w.Untested, "more fault") + "."
	}
	s.Blocks = append(s.Blocks, FaintParagraph(note))
	return s
}

// subjectWithoutMisleadingTopic returns the subject of a cause. It removes the label if the subject counts all losses,
// but names only the first of the topics in which they occurred. A loss counts under the topic of the record's
// producer.
func subjectWithoutMisleadingTopic(set *result.Set, c *result.Cause) string {
	name := result.BaseName(c.Subject)
	topic, hasTopic := result.LabelValue(c.Subject, "topic")
	if hasTopic && name == metricname.RecordsLostAcked && set.MeanOrZero(c.Subject) == set.MeanOrZero(name) &&
		slices.ContainsFunc(set.TopicsWithLoss(name), func(other string) bool { return other != topic }) {
		return name
	}
	return cmp.Or(c.Subject, c.Metric)
}

func formatYesOrNo(isTrue bool) string {
	if isTrue {
		return "yes"
	}
	return "no"
}
