package comparepage

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/compare"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
)

func TestComparisonOpensWithRecommendation(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	row := func(metric, unit string, a, b result.Figure, v compare.Verdict) compare.Row {
		return compare.Row{
			Metric: metric, Statistic: "value", Unit: unit, Verdict: v, SampleSize: 3,
			EstimateA: compare.Estimate{Value: a}, EstimateB: compare.Estimate{Value: b}, Difference: b - a,
		}
	}
	longerStall := row("produce.stall", "s", 9, 12, compare.Worse)
	for name, rows := range map[string][]compare.Row{
		"B loses less": {
			row("records.lost.acked", "records", 614, 0, compare.Better), longerStall,
		},
		"B stalls longer": {longerStall},
		"a trade-off": {
			row("reassign.time", "s", 60, 30, compare.Better), longerStall,
		},
		"not significant": {
			row("records.lost.acked", "records", 614, 0, compare.NotSignificant),
		},
	} {
		v, _ := comparisonVerdict(&compare.Comparison{
			Rows: rows, B: compare.ResultDescription{Overrides: []string{"producers.p.config.acks=all"}},
		})
		messages.Check(t, name, strings.TrimSpace(v.Headline+" "+v.Details))
	}
}
