package render

import (
	"github.com/kafkasim/kafkasim/models/evidence"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// approximationSection lists the incidents that the batch model simulated on behalf of the flow
// model, and the metrics that the flow model estimates only roughly or not at all.
func approximationSection(set *result.Set) Section {
	var approximations, omissions []string
	for i := range set.Approximations {
		approximations = append(approximations, set.Approximations[i].String())
	}
	for i := range set.Omissions {
		omissions = append(omissions, set.Omissions[i].String())
	}
	return Section{Visibility: InFullOutputAndPages, Blocks: []Block{
		Section{
			ID:          "incidents",
			Title:       "Samples of incidents (long outages are shortened)",
			IsCollapsed: true,
			Blocks:      []Block{Bullets(StyleNormal, set.Incidents...)},
		},
		Section{
			ID:          "approximations",
			Title:       "Margins",
			IsCollapsed: true,
			Blocks:      []Block{Bullets(StyleNormal, approximations...)},
		},
		Section{
			ID:          "not-computed",
			Title:       "Not computed",
			IsCollapsed: true,
			Blocks:      []Block{Bullets(StyleNormal, omissions...)},
		},
	}}
}

// DescribeBasis states whether results of one kind were measured or simulated, and their margins.
func DescribeBasis(sets ...*result.Set) string {
	return describeOrigin(sets[0]) + PrefixIfAny(" ", describeApproximations(sets...))
}

func describeOrigin(set *result.Set) string {
	origin := "simulated"
	if set.Origin == result.Measured {
		origin = "measured on real Kafka"
	} else if set.Years != nil {
		origin = "estimated from simulated incidents and assumed failure rates"
	}
	return "These results were " + origin + "."
}

// MissingEvidenceFootnote returns the footnote that lists the words of result.ListUnmeasured.
func MissingEvidenceFootnote(unmeasured []string) Block {
	return FaintParagraph(describeMissingEvidence(unmeasured))
}

func describeMissingEvidence(unmeasured []string) string {
	if len(unmeasured) == 0 {
		return ""
	}
	return "Not checked on real Kafka: " + format.List(unmeasured) + "."
}

// describeApproximations returns a sentence with the flow model's headline figures after their margins, as the largest
// among the results. It leaves out a result whose faults the batch model has all simulated.
func describeApproximations(sets ...*result.Set) string {
	var clauses []string
	for _, m := range []struct{ subject, metric, statistic, unit string }{
		{"lost records", metricname.RecordsLostAcked, "value", "records"},
		{"of stall", metricname.ProduceStall, "value", "s"},
		{"of lag", metricname.LagTime, "max", "s"},
	} {
		highest := 0.0
		for _, set := range sets {
			figure := set.MaxOrZero(m.metric)
			isApproximate := len(set.Approximations) > 0 && (set.BatchCheck == nil || !set.BatchCheck.CoversEachFault)
			if f := set.BatchCheck.FigureOf(m.metric, wait.Max); f != nil && (f.CoversEachFault || f.IsFarHigher) {
				continue
			}
			withMargin := max(set.HighestRealFigure(m.metric, m.statistic, figure, true),
				evidence.HighestOnRealKafka(set.Plane, m.metric, figure))
			if isApproximate && figure > 0 && withMargin >= figure+1 {
				highest = max(highest, withMargin)
			}
		}
		if highest > 0 {
			clauses = append(clauses, format.UpperBound(highest, m.unit)+" "+m.subject)
		}
	}
	if len(clauses) == 0 {
		return ""
	}
	return "Real Kafka could reach " + format.List(clauses) + "."
}
