package models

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

var differenceTableFlag = registerDifferenceTableFlag() //nolint:gochecknoglobals // flags are registered before tests run

// A modelDifference is the error of the flow model's mean for one metric and scenario, and the
// uncertainty of that error. Both are fractions of the batch model's mean.
type modelDifference struct {
	metric, scenario           string
	relativeError, uncertainty float64
}

// maxTableUncertainty is the relative uncertainty above which a difference is left out of the
// table.
const maxTableUncertainty = 0.5

// writeDifferenceTable writes one row per metric: the number of scenarios with a usable difference,
// the median difference, and the largest significant one.
func writeDifferenceTable(t *testing.T, all []modelDifference) {
	t.Helper()
	if *differenceTableFlag == "" {
		return
	}
	var b strings.Builder
	b.WriteString("| | scenarios | typically off by | most, beyond doubt |\n|---|---|---|---|\n")
	for _, m := range comparedMetrics() {
		var ofMetric []modelDifference
		for _, d := range all {
			if d.metric == m.name && d.uncertainty < maxTableUncertainty {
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
				largest = fmt.Sprintf("%+.0f ± %.0f %% (`%s`)", 100*d.relativeError, 100*d.uncertainty, d.scenario)
				break
			}
		}
		fmt.Fprintf(&b, "| `%s` | %d | %.0f %% | %s |\n", m.name, len(ofMetric), 100*math.Abs(ofMetric[len(ofMetric)/2].relativeError), largest)
	}
	if err := os.WriteFile(*differenceTableFlag, []byte(b.String()), 0o600); err != nil {
		t.Fatal(err)
	}
}
