package agreement

import (
	"cmp"
	"flag"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"testing"
)

// registerDifferenceTableFlag registers the flag that names the output file of
// TestFlowModelAccuracy.
func registerDifferenceTableFlag() *string {
	return flag.String("day.table", "", "a file for a table of the differences that TestFlowModelAccuracy finds")
}

var differenceTableFlag = registerDifferenceTableFlag()

// A modelDifference is the error of the flow model's mean for one metric and scenario, and the
// uncertainty of that error. Both are fractions of the batch model's mean.
type modelDifference struct {
	metricName, scenarioName   string
	relativeError, uncertainty float64
}

// maxUncertaintyInAccuracyTable is the relative uncertainty above which a difference between the
// flow and batch models is left out of the accuracy table.
const maxUncertaintyInAccuracyTable = 0.5

// writeModelDifferenceTable writes a Markdown table of the differences between the flow and batch
// models. Each metric's row has the number of scenarios in which the difference is precise enough
// to report, the median difference, and the largest significant one.
func writeModelDifferenceTable(t *testing.T, all []modelDifference) {
	t.Helper()
	if *differenceTableFlag == "" {
		return
	}
	var b strings.Builder
	b.WriteString("| Metric | Scenarios | Median error | Largest significant error |\n|---|---|---|---|\n")
	for _, m := range comparedMetrics() {
		var ofMetric []modelDifference
		for _, d := range all {
			if d.metricName == m.name && d.uncertainty < maxUncertaintyInAccuracyTable {
				ofMetric = append(ofMetric, d)
			}
		}
		if len(ofMetric) == 0 {
			continue
		}
		slices.SortFunc(ofMetric, func(a, b modelDifference) int {
			return cmp.Compare(math.Abs(a.relativeError), math.Abs(b.relativeError))
		})
		largest := "none"
		for _, d := range slices.Backward(ofMetric) {
			if math.Abs(d.relativeError) > d.uncertainty {
				largest = fmt.Sprintf("%+.0f ± %.0f %% (`%s`)", 100*d.relativeError, 100*d.uncertainty, d.scenarioName)
				break
			}
		}
		fmt.Fprintf(&b, "| `%s` | %d | %.0f %% | %s |\n",
			m.name, len(ofMetric), 100*math.Abs(ofMetric[len(ofMetric)/2].relativeError), largest)
	}
	if err := os.WriteFile(*differenceTableFlag, []byte(b.String()), 0o600); err != nil {
		t.Fatal(err)
	}
}
