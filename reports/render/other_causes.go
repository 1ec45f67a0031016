package render

import (
	"cmp"

	"github.com/kafkasim/kafkasim/models/result"
)

// summarizeOtherCauses returns a summary line for each problem whose cause is not in the "Why" line.
func summarizeOtherCauses(set *result.Set) []summaryLine {
	if set.Cause == nil {
		return nil
	}
	problemByMetric := map[string]string{
		"produce.stall":               "write stall",
		"records.duplicated.produced": "duplicate writes",
		"records.duplicated.consumed": "duplicate processing",
		"lag.time":                    "lag",
	}
	var lines []summaryLine
	for _, c := range set.Cause.Others {
		lines = append(lines, summaryLine{label: "Also", text: "cause of the " + cmp.Or(problemByMetric[c.Metric], "loss") + ": " + c.Why})
	}
	return lines
}
