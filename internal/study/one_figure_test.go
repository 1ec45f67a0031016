package study_test

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/internal/check"
	"github.com/kafkasim/kafkasim/internal/check/gate"
	"github.com/kafkasim/kafkasim/internal/compare"
	compareoptions "github.com/kafkasim/kafkasim/internal/compare/options"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// generateSmallScenario returns a light load with one fault and one objective. Three of four last a day.
func generateSmallScenario(seed int) string {
	b := builder.New(uint64(seed), "study", "one figure")
	duration, at := "24 h", "12 h"
	if seed%4 == 3 {
		duration, at = "90 s", "20 s"
	}
	b.Linef("scenario: small-%d\nseed: %d\nduration: %s\nruns: 3", seed, seed+1, duration)
	b.Linef("cluster: {brokers: 3, racks: 3, hardware: m5.2xlarge, logs: empty}")
	b.Linef("topics: [{name: t, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]")

	config := "acks: " + b.Pick("1", "all") + ", linger.ms: 200"
	objective := b.Pick("max(lag.time) < 3 s", "max(produce.stall) < 3 s", "records.lost.acked == 0")
	switch seed % 4 {
	case 0: // Open batches fill the buffer, which only a window shows.
		config += ", batch.size: 1000000, buffer.memory: 3000000, max.block.ms: 0"
		objective = "records.lost.buffer == 0"
	case 1:
		config += ", request.timeout.ms: 2000, delivery.timeout.ms: 4000"
		objective = b.Pick(objective, "records.lost.expired == 0")
	}
	rate := b.PickInt(20, 40)
	b.Linef("producers: [{name: p, topic: t, rate: %d/s, record_size: 500 B, keys: {count: 1000}, config: {%s}}]",
		rate, config)
	b.Linef("consumers: [{group: g, topics: [t], members: 2, processing: %d ms}]", b.PickInt(200, 1200)/rate)
	b.Linef("faults: [{at: %s, kind: %s, target: broker 1, duration: %d s}]",
		at, b.Pick("broker_crash", "broker_pause"), b.PickInt(15, 25))
	b.Linef("objectives: [%s]", objective)
	return b.YAML()
}

// A headline is a quantity that a summary leads with.
type headline struct{ metric, statistic string }

var headlines = []headline{
	{metricname.RecordsLostAcked, "value"},
	{metricname.RecordsLostBuffer, "value"},
	{metricname.RecordsLostExpired, "value"},
	{metricname.DurabilityAcked, "value"},
	{metricname.DurabilityEndToEndNines, "value"},
	{metricname.ProduceStall, "value"},
	{metricname.LagTime, "max"},
}

func (h headline) isPeak() bool {
	return h.metric == metricname.ProduceStall || h.metric == metricname.LagTime
}

func (h headline) title() string {
	return (&compare.Row{Metric: h.metric, Statistic: h.statistic}).Title()
}

func (h headline) in(set *result.Set) float64 {
	if h.isPeak() {
		return set.MaxOrZero(h.metric)
	}
	return set.MeanOrZero(h.metric)
}

// isSameFigure allows for the order of a sum. It is false for NaN.
func isSameFigure[T ~float64](got T, want float64) bool {
	return math.Abs(float64(got)-want) <= 1e-9*math.Abs(want)
}

func TestEveryReportHasTheSameHeadlines(t *testing.T) {
	t.Parallel()
	var mergedCount, fixCount atomic.Int32
	seeds := effort.Seeds(t, effort.Counts{Quick: 4, Long: 12})
	t.Cleanup(func() {
		t.Logf("%d results have figures of windows, and %d a fix", mergedCount.Load(), fixCount.Load())
		if mergedCount.Load() == 0 || fixCount.Load() == 0 {
			t.Error("the scenarios must include both")
		}
	})

	for _, seed := range seeds {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			t.Parallel()
			path := filepath.Join(t.TempDir(), "small.yaml")
			text := generateSmallScenario(seed)
			t.Log("\n", text)
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}

			options := study.Options{Model: models.Options{Cache: new(models.Cache)}}
			set := runWith(t, path, options)
			isMerged := func(h headline) bool { return h.in(set) != h.in(set.WithoutWindows()) }
			if slices.ContainsFunc(headlines, isMerged) {
				mergedCount.Add(1)
			}
			checkPagesHaveHeadlines(t, set)
			checkGateHasHeadlines(t, path, options.Model.Cache, set)

			changed := set
			if steps := render.SuggestedFix(set); len(steps) > 0 {
				fixCount.Add(1)
				options.Skip = withoutCause
				changed = runWith(t, path, options, steps[len(steps)-1].Overrides...)
				checkFixHasHeadlines(t, steps, set, changed)
			}
			checkComparisonsHaveHeadlines(t, path, checkJSONHasHeadlines(t, set), changed)
		})
	}
}

// checkPagesHaveHeadlines checks the figures that a summary must show: every loss, and a stall or lag of a second.
func checkPagesHaveHeadlines(t *testing.T, set *result.Set) {
	t.Helper()
	var terminal, page strings.Builder
	err := errors.Join(render.WriteTerminal(&terminal, set, render.TerminalOptions{}), render.WriteHTML(&page, set))
	if err != nil {
		t.Fatal(err)
	}
	firstScreen, _, _ := strings.Cut(page.String(), "<details")

	for _, h := range headlines {
		m, _ := set.Metric(h.metric)
		want := h.in(set)
		if want < 1 || (!h.isPeak() && m.Kind != result.Count) {
			continue
		}
		runs := set.Values(m)
		if m.Kind == result.Count && 2*stats.CountFunc(runs, func(v float64) bool { return v > 0 }) < len(runs) {
			want = slices.Max(runs) // A summary labels a rare loss as that of the worst run.
		}

		rounded := regexp.QuoteMeta(format.ApproximateQuantity(want, m.Unit)) + "|" +
			regexp.QuoteMeta(format.RoundedQuantity(want, m.Unit))
		figure := regexp.MustCompile(`[\s>](` + rounded + `)[.,]?[\s<;]`)
		for name, text := range map[string]string{"terminal": terminal.String(), "page": firstScreen} {
			if !figure.MatchString(strings.Join(strings.Fields(text), " ") + " ") {
				t.Errorf("the %s lacks %s for %s:\n%s", name, rounded, h.title(), &terminal)
			}
		}
	}
}

// checkJSONHasHeadlines returns the result as it is read from its file.
func checkJSONHasHeadlines(t *testing.T, set *result.Set) *result.Set {
	t.Helper()
	var file bytes.Buffer
	if err := set.WriteJSON(&file); err != nil {
		t.Fatal(err)
	}
	stored, err := result.Read(&file)
	if err != nil {
		t.Fatal(err)
	}

	for _, h := range headlines {
		if got, want := h.in(stored), h.in(set); !isSameFigure(got, want) {
			t.Errorf("the JSON has %v for %s, want %v", got, h.title(), want)
		}
	}
	return stored
}

func checkFixHasHeadlines(t *testing.T, steps []result.Fix, before, after *result.Set) {
	t.Helper()
	figureIn := func(set *result.Set, e *result.FixEffect) float64 {
		if e.Statistic == "max" {
			return set.MaxOrZero(cmp.Or(e.Subject, e.Metric))
		}
		return set.MeanOrZero(cmp.Or(e.Subject, e.Metric))
	}

	if e := steps[0].Effect; e != nil && !isSameFigure(e.ValueBeforeFix, figureIn(before, e)) {
		t.Errorf("%s is %v before the fix, but %v in the result", e.Metric, e.ValueBeforeFix, figureIn(before, e))
	}
	if e := steps[len(steps)-1].Effect; e != nil && !isSameFigure(e.ValueAfterFix, figureIn(after, e)) {
		t.Errorf("%s is %v after the fix, but %v in a run with it", e.Metric, e.ValueAfterFix, figureIn(after, e))
	}
}

func checkComparisonsHaveHeadlines(t *testing.T, path string, a, b *result.Set) {
	t.Helper()
	spec, err := kafkasim.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	gated := compare.Options{SignificanceLevel: 0.05, FailOnRegression: true}
	c, err := compare.Compare(compare.Input{Set: a}, compare.Input{Set: b}, gated)
	if err != nil {
		t.Fatal(err)
	}
	table := compareoptions.NewTable(compareoptions.Input{Options: []compareoptions.Option{
		{Name: "a", Spec: spec, Set: a}, {Name: "b", Spec: spec, Set: b},
	}})

	for _, h := range headlines {
		i := slices.IndexFunc(c.Rows, func(r compare.Row) bool { return r.Title() == h.title() })
		if isUnlike := compare.IsUnlike(h.metric, a, b); isUnlike || i < 0 {
			if isUnlike == (i >= 0) && !(h.in(a)*h.in(b) <= 0) {
				t.Errorf("%s has row %d, and is unlike: %t", h.title(), i, isUnlike)
			}
			continue
		}
		if r := &c.Rows[i]; !isSameFigure(r.EstimateA.Value, h.in(a)) || !isSameFigure(r.EstimateB.Value, h.in(b)) {
			t.Errorf("compare has %v and %v for %s, want %v and %v",
				r.EstimateA.Value, r.EstimateB.Value, h.title(), h.in(a), h.in(b))
		}

		k := slices.IndexFunc(table.Columns, func(c compareoptions.Column) bool { return c.Metric == h.metric })
		for row, set := range []*result.Set{a, b} {
			if k >= 0 && !isSameFigure(table.Rows[row].Figures[k], h.in(set)) {
				t.Errorf("--vary has %v for %s, want %v", table.Rows[row].Figures[k], h.title(), h.in(set))
			}
		}
	}
}

// checkGateHasHeadlines checks the figures that kafkasim check stores in a baseline.
func checkGateHasHeadlines(t *testing.T, path string, cache *models.Cache, set *result.Set) {
	t.Helper()
	spec, err := kafkasim.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	options := check.Options{UpdatesBaseline: true, ModelName: modelname.Auto}
	options.Now = func() time.Time { return time.Time{} }
	options.Simulate = func(ctx context.Context, request check.Simulation) (*result.Set, error) {
		request.Options.Model.Cache = cache
		r, err := study.Judge(ctx, request.Spec, request.Options)
		return r.Set, err
	}
	entries, err := check.Evaluate(t.Context(), []check.Scenario{{Path: path, Spec: spec}}, &options, new(gate.Report))
	if err != nil {
		t.Fatal(err)
	}

	for _, h := range headlines {
		m, _ := set.Metric(h.metric)
		got := cmp.Or(entries[0].KeyMetricsByName[h.title()], "0")
		if want := format.Quantity(h.in(set), m.Unit); got != want && m.Unit != "nines" { // Only a year stores nines.
			t.Errorf("check has %s for %s, want %s", got, h.title(), want)
		}
	}
}
