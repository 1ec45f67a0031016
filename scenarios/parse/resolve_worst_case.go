package parse

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

type rawWorstCase struct {
	duration yamlValue[time.Duration]
	zones    yamlValue[bool]
}

func worstCaseSchema(f *rawWorstCase) mapSchema {
	return mapSchema{"worst_case", []mapField{
		{
			"duration",
			"the longest that a fault lasts, up to 24 h (default: 10 min)",
			durationDecoder(&f.duration, time.Second),
		},
		{"zones", "whether the loss of a zone counts as one fault (default: false)", boolDecoder(&f.zones)},
	}}
}

func (s *resolver) resolveWorstCase() {
	f := &s.file.worstCase.val
	if f.duration.val > 24*time.Hour {
		s.errorf(f.duration.node.Position, "duration: a fault of the worst case lasts at most 24 h")
	}
	hasZones := func(c scenario.Cluster) bool { return len(c.Brokers) == 0 || c.Brokers[0].Rack != "" }
	if f.zones.val && !slices.ContainsFunc(s.spec.Clusters, hasZones) {
		s.errorf(f.zones.node.Position, "zones: the cluster has no zones; add them, as in zones: [a, b, c]")
	}
	s.spec.WorstCase = scenario.WorstCaseLimits{Duration: f.duration.val, Zones: f.zones.val}
}

// parseWorstLoss parses the labels of a metric of the search. text follows the opening brace.
func (s *resolver) parseWorstLoss(m *scenario.Metric, text string) (ref metricRef, err error) {
	text, isValid := strings.CutSuffix(strings.TrimSpace(text), "}")
	ref = metricRef{*m, m.Name}
	faults := 0
	for pair := range strings.SplitSeq(text, ",") {
		switch label, value := splitLabel(pair); {
		case label == scenario.FaultsLabel && faults == 0:
			faults, _ = strconv.Atoi(value)
		case label == "topic" && ref.canonicalText == m.Name:
			if ref, err = s.parseMetricLabels(ref, pair); err != nil {
				return ref, err
			}
		default:
			isValid = false
		}
	}

	if !isValid || faults < 1 || faults > scenario.MaxSearchedFaults {
		return metricRef{}, fmt.Errorf(
			"%s needs a number of faults from 1 to %d, as in %s; the only other label is topic",
			m.Name,
			scenario.MaxSearchedFaults,
			scenario.WorstOf(2).Label(m.Name),
		)
	}
	ref.canonicalText = scenario.WorstOf(faults).Label(ref.canonicalText)
	return ref, nil
}

// faultsLabelError returns the error for a number of faults on a metric that the search does not compute.
func faultsLabelError(m *scenario.Metric, faults string) error {
	worst, ok := map[string]string{
		metricname.RecordsLostAcked: metricname.LossWorstAcked,
		metricname.RecordsTruncated: metricname.LossWorstTruncated,
	}[m.Name]
	if !ok {
		return fmt.Errorf("%s has no label faults; the worst faults are searched only for %s, %s and %s",
			m.Name, metricname.LossWorstAcked, metricname.LossWorstTruncated, metricname.LossWorstTotal)
	}
	return fmt.Errorf(
		"%s has no label faults; for the worst case of all topics, write %s{faults=%s}",
		m.Name,
		worst,
		faults,
	)
}
