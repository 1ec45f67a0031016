package render

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// approximationSection lists the incidents that the batch model simulated on behalf of the flow
// model, and the metrics that the flow model estimates only roughly or not at all.
func approximationSection(set *result.Set) section {
	var approximations, omissions []string
	for i := range set.Approximations {
		approximations = append(approximations, set.Approximations[i].String())
	}
	for i := range set.Omissions {
		omissions = append(omissions, set.Omissions[i].String())
	}
	return section{visibility: inFullOutputAndPages, blocks: []block{
		section{
			id:          "incidents",
			title:       "Samples of incidents (long outages are shortened)",
			isCollapsed: true,
			blocks:      []block{bullets(styleNormal, set.Incidents...)},
		},
		section{
			id:          "approximations",
			title:       "Approximations",
			isCollapsed: true,
			blocks:      []block{bullets(styleNormal, approximations...)},
		},
		section{
			id:          "not-computed",
			title:       "Not computed",
			isCollapsed: true,
			blocks:      []block{bullets(styleNormal, omissions...)},
		},
	}}
}

// describeBasis states whether results of one kind were measured or simulated, and which of their
// figures are approximate.
func describeBasis(sets ...*result.Set) string {
	origin := "simulated"
	if sets[0].Origin == result.Measured {
		origin = "measured on real Kafka"
	} else if sets[0].Years != nil {
		origin = "estimated from simulated incidents and assumed failure rates"
	}
	var merged result.Set
	for _, set := range sets {
		merged.Approximations = append(merged.Approximations, set.Approximations...)
		merged.Objectives = append(merged.Objectives, set.Objectives...)
	}
	return "These results were " + origin + "." + prefixIfAny(" ", describeApproximations(&merged))
}

// missingEvidenceFootnote returns the footnote that lists the words of result.ListUnmeasured.
func missingEvidenceFootnote(unmeasured []string) block {
	return faintParagraph(describeMissingEvidence(unmeasured))
}

func describeMissingEvidence(unmeasured []string) string {
	if len(unmeasured) == 0 {
		return ""
	}
	return "Not checked on real Kafka: " + format.List(unmeasured) + "."
}

// describeApproximations returns a sentence that lists what the flow model only approximates. Metrics
// are summarized by subject. One that belongs to no subject is named if an objective uses it.
func describeApproximations(set *result.Set) string {
	var approximated []string
	var names []string // name: subjects as well as metrics
	for i := range set.Approximations {
		approximated = append(approximated, set.Approximations[i].Metrics...)
	}
	for _, subject := range []struct {
		name     string
		prefixes []string
	}{
		{"losses", []string{"records.lost.", metricname.RecordsTruncated}},
		{"write stalls", []string{metricname.ProduceStall}},
		{"latency", []string{
			metricname.ProduceLatency, metricname.DeliveryLatency, metricname.RequestsLatency,
			metricname.RegionsDelay,
		}},
		{"consumer lag", []string{metricname.LagTime, metricname.LagRecords, metricname.LagDrain}},
		{"broker load", []string{"network.", "disk.", metricname.BrokerUtilization}},
	} {
		belongs := func(name string) bool {
			return slices.ContainsFunc(subject.prefixes, func(prefix string) bool {
				return strings.HasPrefix(name, prefix)
			})
		}
		if slices.ContainsFunc(approximated, belongs) {
			names = append(names, subject.name)
		}
		approximated = slices.DeleteFunc(approximated, belongs)
	}
	for i := range set.Objectives {
		name, _ := result.SplitMetricName(set.Objectives[i].Metric)
		if !slices.Contains(names, name) && slices.Contains(approximated, name) {
			names = append(names, name)
		}
	}
	if len(names) == 0 && len(approximated) > 0 {
		names = approximated[:1]
	}
	if len(names) == 0 {
		return ""
	}
	return "The figures for " + format.List(names) + " are approximate."
}
