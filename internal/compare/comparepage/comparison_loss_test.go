package comparepage_test

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/compare"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/reports/render"
)

// resultWithLosses returns a result with one run for each number of lost records of the given kind.
// If that kind is lost.expired, the records are lost between regions.
func resultWithLosses(t *testing.T, kind string, losses ...float64) *result.Set {
	t.Helper()
	var runs []*resulttest.RunBuilder
	for _, n := range losses {
		lost := map[string]float64{kind: n}
		runs = append(runs,
			resulttest.NewRunBuilder().WithRecordCount("acked", 1e8).WithRecordCount("delivered",
				1e8-lost["lost.acked"]).
				WithRecordCount("lost.acked", lost["lost.acked"]).WithRecordCount("lost.expired", lost["lost.expired"]).
				WithValue("regions.lost",
					lost["lost.expired"]).WithValue("regions.late", 1000).WithDistribution("regions.delay", 60e9))
	}
	return resulttest.NewResultSet(t, resulttest.NewExampleHeader(), runs...)
}

// Two sets of 4 runs that do not overlap give p = 2/70, and two sets of 3 give p = 2/20.
func TestComparisonOfLossesWithFewRuns(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	const expired, acked = "lost.expired", "lost.acked"
	none := resultWithLosses(t, expired, 0, 0, 0, 0)
	millions := resultWithLosses(t, expired, 25e6, 24e6, 26e6, 25e6)
	none.SpecSHA256 = "00" + none.SpecSHA256[2:]
	for name, c := range map[string]struct {
		a, b    *result.Set
		options compare.Options
		isWhole bool // whether to check more than the verdict
	}{
		"only A loses":     {a: millions, b: none, isWhole: true},
		"only B loses":     {a: none, b: millions},
		"the runs overlap": {a: resultWithLosses(t, expired, 25e6, 24e6, 26e6, 0), b: none},
		"three runs": {
			a: resultWithLosses(t, expired, 25e6, 24e6, 26e6), b: resultWithLosses(t, expired, 0, 0, 0),
		},
		"regression check":   {a: none, b: millions, options: compare.Options{FailOnRegression: true}},
		"a more severe loss": {a: millions, b: resultWithLosses(t, acked, 3000, 3000, 3000, 3000)},
	} {
		text := renderComparison(t, mustCompare(t, c.a, c.b, c.options), render.TerminalOptions{Width: 100})
		if !c.isWhole {
			text, _, _ = strings.Cut(text, "\n\n")
		}
		messages.Check(t, name, text)
	}
}
