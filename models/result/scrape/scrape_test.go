package scrape_test

import (
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestSeriesDocIsUpToDate checks that docs/alerts.md matches scrape.MetricFamilies. GOLDEN=update
// regenerates the page.
func TestSeriesDocIsUpToDate(t *testing.T) {
	t.Parallel()
	const page, mark = "../../../docs/alerts.md", "<!-- series: written by a test -->\n"
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	want, _, _ := strings.Cut(string(text), mark)
	want += mark
	job := "none"
	for _, f := range scrape.MetricFamilies {
		if f.Job != job {
			heading := "Job `" + f.Job + "`"
			job = f.Job
			if job == "" {
				heading = "All jobs"
			}
			want += "\n### " + heading + "\n\n| series | labels | |\n|---|---|---|\n"
		}
		want += fmt.Sprintf("| `%s` | %s | %s |\n", f.Name, strings.Join(f.LabelNames, ", "), f.Description)
	}
	golden.File(t, page, want)
}

// TestExportedMetricsAreAvailableToAlertRules checks that alerting rules can query every metric
// name that `run --metrics` writes.
func TestExportedMetricsAreAvailableToAlertRules(t *testing.T) {
	t.Parallel()
	for _, m := range scenario.Metrics {
		for _, k := range m.KafkaNames {
			if !slices.ContainsFunc(scrape.MetricFamilies, func(f scrape.MetricFamily) bool {
				return strings.TrimSuffix(f.Name, "_total") == k.Name
			}) {
				t.Errorf("no family is called %s", k.Name)
			}
		}
	}
}

func TestDerivedSeriesTracksValueChanges(t *testing.T) {
	t.Parallel()
	values := []float64{3, 3, 3, math.NaN(), math.NaN(), 2, 2, 3}
	var l scrape.TimeSeries
	for k, v := range values {
		l.Add(k, v)
	}
	double := scrape.DerivedSeries(func(k int) float64 { return 2 * l.At(k) }, l)
	for from := -2; from < len(values); from++ {
		first := values[max(from, 0)]
		if got := double.At(from); fmt.Sprint(got) != fmt.Sprint(2*first) {
			t.Errorf("at %d it is %v, want %v", from, got, 2*first)
		}
		for to := max(from, 0); to < len(values); to++ {
			changes := slices.ContainsFunc(values[max(from, 0):to+1], func(v float64) bool {
				return fmt.Sprint(v) != fmt.Sprint(first)
			})
			if double.IsConstant(from, to) == changes {
				t.Errorf("from %d to %d it is steady: %v", from, to, !changes)
			}
		}
	}
}
