package render

import (
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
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
	advice := ""
	if set.Plane == modelname.Flow {
		advice = "The batch model has no such margins or omissions. Use --plane batch on a few minutes of the scenario."
	}
	return NewSection(
		"",
		foldedSection(
			"incidents",
			"Samples of incidents (long outages are shortened)",
			Bullets(StyleNormal, set.Incidents...),
		),
		foldedSection("approximations", "Margins", Bullets(StyleNormal, approximations...)),
		foldedSection("not-computed", "Not computed", Bullets(StyleNormal, omissions...)),
		Section{Visibility: InFullTerminalOnly, Blocks: []Block{FaintParagraph(advice)}},
	)
}

// DescribeOrigin states whether a result was measured or simulated.
func DescribeOrigin(set *result.Set) string {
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
	return "kafkasim was never compared with real Kafka for " + format.List(unmeasured) + "."
}
