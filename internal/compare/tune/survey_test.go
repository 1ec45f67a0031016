package tune

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// load reads a scenario from testdata. Its last group is the one to tune.
func load(t *testing.T, name string, sets ...string) (spec *scenario.Spec, group string) {
	t.Helper()
	read := func(name string) ([]byte, error) { return os.ReadFile(filepath.Join("testdata", name)) }
	text, err := read(name + ".yaml")
	if err != nil {
		t.Fatal(err)
	}
	overrides, err := parse.OverrideFlags(sets)
	if err != nil {
		t.Fatal(err)
	}

	spec, problems := parse.Scenario(name, text, parse.Options{Overrides: overrides, ReadFile: read})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return spec, spec.Groups[len(spec.Groups)-1].Name
}

func newTestOptions(workers int) study.Options {
	return study.Options{Model: models.Options{Workers: workers, Cache: new(models.Cache)}}
}

func judge(t *testing.T, spec *scenario.Spec, o study.Options) *result.Set {
	t.Helper()
	r, err := study.Judge(t.Context(), spec, o)
	if err != nil {
		t.Fatal(err)
	}
	return r.Set
}

// TestSearchAgainstGrid checks that the recommendation passes with ten other seeds, and costs at most 5 % more than the
// cheapest of 500 settings that passes the same checks.
func TestSearchAgainstGrid(t *testing.T) {
	effort.MeasureOnce(t)
	for _, name := range []string{
		"newsletter", "cpu", "evening", "fully-loaded", "imported", "one-broker", "share", "two-topics",
	} {
		t.Run(name, func(t *testing.T) {
			spec, group := load(t, name)
			o := newTestOptions(2)
			o.Skip = study.FurtherAnalyses()
			today := judge(t, spec, o)
			s := newSearch(spec, today, group, o)
			best := s.run(t.Context())
			if best == nil {
				t.Fatal("no recommendation; error:", s.err)
			}
			t.Logf("%.1f hours after %d settings: %v", best.hours, len(s.trials), s.overrides(best.setting))

			t.Run("seeds", func(t *testing.T) {
				for seed := range uint64(10) {
					other := *best.spec
					other.Seed = 101 + seed
					for _, v := range judge(t, narrow(&other, group), o).Objectives {
						if v.Verdict != result.Pass {
							t.Errorf("seed %d: %s is %v: %s", other.Seed, v.Expression, v.Verdict, v.Words)
						}
					}
				}
			})

			t.Run("grid", func(t *testing.T) {
				grid := newSearch(spec, today, group, o)
				if cheaper := searchGrid(t, grid, best.hours/1.05); cheaper != nil {
					t.Errorf("%.1f hours suffice with %v", cheaper.hours, grid.overrides(cheaper.setting))
				}
			})
		})
	}
}

// searchGrid returns the cheapest setting of a regular grid that costs less than some hours and is confirmed, or nil.
func searchGrid(t *testing.T, s *search, hours float64) *trial {
	t.Helper()
	needed := s.findFixedSize(t.Context())
	var rows [][]setting // The minimum rises along each, and so does the cost.
	for _, pods := range spread(s.kinds[0].ladders[minimum], 24) {
		rows = append(rows, []setting{{s.kinds[0], [parameterCount]float64{minimum: pods, maximum: pods}}})
	}
	for _, k := range s.autoscaledKinds(needed, s.allowedDelay()) {
		rows = append(rows, gridOf(k)...)
	}

	for _, row := range rows {
		for _, x := range row {
			if x.values[minimum]*s.spec.Duration.Hours() >= hours {
				break
			}
			if tried := s.try(t.Context(), x); len(tried) > 0 && tried[0].hours >= hours {
				break
			}
		}
	}
	t.Logf("the grid has %d settings, of which %d were simulated", len(slices.Concat(rows...)), len(s.trials))

	cheaper := lists.Filter(s.trials, func(x *trial) bool { return x.hours < hours })
	slices.SortStableFunc(cheaper, func(a, b *trial) int { return cmp.Compare(a.hours, b.hours) })
	for _, x := range cheaper {
		s.caution = noCaution()
		if s.screen(t.Context(), []*trial{x}, screeningRuns) != nil && s.confirm(t.Context(), x) {
			return x
		}
	}
	if s.err != nil {
		t.Fatal(s.err)
	}
	return nil
}

// gridOf returns about 300 settings for a kind on lag, and 100 for another.
func gridOf(k *kind) (rows [][]setting) {
	const minimums = 5
	size := 100
	windows := []float64{120, 900}
	if k.scalesOnLag() {
		size = 300
		windows = []float64{60, 300, 1800}
	}
	maximums := spread(k.ladders[maximum], 2)
	evens := spread(append([]float64{0}, k.ladders[even]...), 2)

	for _, targetValue := range spread(k.ladders[target], size/(minimums*len(windows)*len(maximums)*len(evens))) {
		for _, most := range maximums {
			for _, seconds := range windows {
				for _, isEven := range evens {
					at := func(least float64) setting {
						return setting{k, [parameterCount]float64{least, most, targetValue, seconds, isEven}}
					}
					rows = append(rows, lists.Map(spread(k.ladders[minimum], minimums+1)[:minimums], at))
				}
			}
		}
	}
	return rows
}

// spread returns up to n values of a ladder at even distances, from its first to its last.
func spread(ladder []float64, n int) (values []float64) {
	for i := range n {
		values = append(values, ladder[i*(len(ladder)-1)/(n-1)])
	}
	return slices.Compact(values)
}
