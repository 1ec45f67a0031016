package agreement

import (
	"fmt"
	"math"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"text/template"

	"gonum.org/v1/gonum/stat"

	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const (
	templateSuffix = ".tmpl"
	// reducedBrokerCount is the size of the cluster from which the flow model samples incidents
	// (minReducedBrokers in models/impact).
	reducedBrokerCount = 12
	fullRunCount       = 30
	screeningRunCount  = 4
	relativeTolerance  = 0.2
)

// TestModelsAgree requires the flow model's loss, stall and lag to be within 20 % or two standard
// errors of the batch model's. The fault or feature must at least double one of those figures, so
// that the comparison cannot pass by ignoring it.
//
// `make exhaustive` compares three scenarios per template with 30 runs each. The other targets compare one,
// and use 30 runs only if the first four differ by more than 20 %. `make test` skips the slow templates.
func TestModelsAgree(t *testing.T) {
	effort.SkipIfShort(t)
	files, err := filepath.Glob("testdata/*" + templateSuffix)
	if err != nil || len(files) == 0 {
		t.Fatalf("found %d templates: %v", len(files), err)
	}
	slow := []string{"add_partitions", "after_ack_rate", "cold_broker", "controller_quorum"}
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), templateSuffix)
		t.Run(name, func(t *testing.T) {
			if slices.Contains(slow, name) {
				effort.SkipUnlessLong(t, "the other templates")
			}
			for seed := range effort.SearchSize(0, 1, 3) {
				t.Run(fmt.Sprint(seed), func(t *testing.T) { compareOnTemplate(t, file, seed) })
			}
		})
	}
}

func compareOnTemplate(t *testing.T, file string, seed int) {
	t.Helper()
	text := expandTemplate(t, file, seed, true)
	cache := new(models.Cache)
	t.Log(text)
	control := simulate(t, expandTemplate(t, file, seed, false), "batch", 2, nil)
	runs := effort.SearchSize(0, screeningRunCount, fullRunCount)
	figures := collectFigures(t, text, control, simulate(t, text, "batch", runs, nil),
		simulate(t, text, "flow", runs, cache))
	if runs < fullRunCount && slices.ContainsFunc(figures, func(f figure) bool { return !f.isClose() }) {
		runs = fullRunCount
		figures = collectFigures(t, text, control, simulate(t, text, "batch", runs, nil),
			simulate(t, text, "flow", runs, cache))
	}
	for _, f := range figures {
		if f.isNegligible() {
			continue
		}
		t.Logf(
			"%s: %.4g in the flow model, %.4g in the batch model (standard error %.2g, %d runs), %.4g in the control",
			f.name, f.flow, f.batch, f.standardError, runs, f.control,
		)
		if limit := templateTolerance(text, f.name); math.Abs(f.flow-f.batch) > max(limit*f.batch, 2*f.standardError) {
			t.Errorf("%s differs by more than %.0f %% and two standard errors", f.name, 100*limit)
		}
	}
	if !slices.ContainsFunc(figures, func(f figure) bool { return f.batch >= max(2*f.control, f.negligibleBelow) }) {
		t.Error("the fault or feature doubles none of the compared figures; make it more severe")
	}
}

// templateTolerance returns the relative tolerance of a figure: 20 %, unless the scenario declares a known
// gap.
func templateTolerance(scenarioText, figureName string) float64 {
	_, rest, _ := strings.Cut(scenarioText, "# known gap: "+figureName+" differs by up to ")
	var percent float64
	if _, err := fmt.Sscan(rest, &percent); err != nil {
		return relativeTolerance
	}
	return percent / 100
}

// A figure holds the mean over all runs of one compared quantity.
type figure struct {
	name                 string
	control, batch, flow float64
	standardError        float64 // of the difference between batch and flow
	negligibleBelow      float64
}

func (f figure) isNegligible() bool { return max(f.batch, f.flow) < f.negligibleBelow }

func (f figure) isClose() bool {
	return f.isNegligible() || math.Abs(f.flow-f.batch) <= relativeTolerance*f.batch
}

// collectFigures returns the figures to compare. The flow model times incidents to about a second,
// so a stall or lag that is below one second in both models counts as none. A scenario adds a metric
// with a line "# also compare: NAME".
func collectFigures(t *testing.T, scenarioText string, control, batch, flow *result.Set) []figure {
	t.Helper()
	recordsPerSecond := stat.Mean(
		sumPerRun(t, scenarioText, batch, "value", "records.generated"),
		nil,
	) / batch.About.Duration.Seconds()
	var figures []figure
	type quantity struct {
		name, statistic string
		metrics         []string
		negligibleBelow float64
	}
	quantities := []quantity{
		{
			"records lost after their acknowledgement",
			"value",
			[]string{"records.lost.acked", "records.lost.retention", "records.lost.skipped"},
			1,
		},
		{
			"records lost before their acknowledgement",
			"value",
			[]string{
				"records.lost.buffer", "records.lost.expired", "records.lost.client_crash", "records.lost.unconfirmed",
			},
			1,
		},
		{"produce.stall", "value", []string{"produce.stall"}, 1},
	}
	groups := mustParse(t, "generated.yaml", []byte(scenarioText)).Groups
	if len(groups) > 0 {
		quantities = append(quantities,
			quantity{"max(lag.time)", "max", []string{"lag.time"}, 1},
			quantity{"max(lag.records)", "max", []string{"lag.records"}, recordsPerSecond})
	}
	if slices.ContainsFunc(groups, func(g scenario.Group) bool { return g.Windows != nil }) {
		quantities = append(quantities,
			quantity{"wrong and missing window results", "value", []string{"windows.wrong", "windows.missing"}, 1})
	}
	for line := range strings.Lines(scenarioText) {
		if name, found := strings.CutPrefix(strings.TrimSpace(line), "# also compare: "); found {
			quantities = append(quantities, quantity{name, "value", []string{name}, 1})
		}
	}
	for _, q := range quantities {
		f := figure{name: q.name, negligibleBelow: q.negligibleBelow}
		variance := 0.0
		// The control has no value for what only the fault or feature causes, such as the pause of a rebalance.
		if len(valuesPerRun(control, q.metrics[0])) > 0 {
			f.control = stat.Mean(sumPerRun(t, scenarioText, control, q.statistic, q.metrics...), nil)
		}
		for _, model := range []struct {
			set  *result.Set
			mean *float64
		}{{batch, &f.batch}, {flow, &f.flow}} {
			values := sumPerRun(t, scenarioText, model.set, q.statistic, q.metrics...)
			*model.mean = stat.Mean(values, nil)
			variance += stat.Variance(values, nil) / float64(len(values))
		}
		f.standardError = math.Sqrt(variance)
		figures = append(figures, f)
	}
	return figures
}

// sumPerRun returns, for each run, the sum of one statistic over the named metrics. A missing value fails the test,
// unless the scenario lists it as a known gap.
func sumPerRun(t *testing.T, scenarioText string, set *result.Set, statistic string, metrics ...string) []float64 {
	t.Helper()
	sums := make([]float64, set.Replications)
	for _, name := range metrics {
		var values []float64
		if m, found := set.Metric(name); found {
			values = result.DropNaN(m.PerRunValues(statistic))
		}
		want := len(sums)
		if strings.Contains(scenarioText, fmt.Sprintf("# known gap: the %s model omits %s\n", set.Plane, name)) {
			want = 0
		}
		if len(values) != want {
			t.Errorf("the %s model reports %s in %d runs, want %d", set.Plane, name, len(values), want)
		}
		for i, v := range values {
			sums[i] += v
		}
	}
	return sums
}

// expandTemplate returns the scenario of a template for a seed, with or without the fault or feature
// under test.
func expandTemplate(t *testing.T, file string, seed int, enabled bool) string {
	t.Helper()
	random := builder.New(uint64(seed), "agreement", filepath.Base(file))
	pick := func(choices ...any) any { return builder.Pick(random, choices...) }
	parsed, err := template.New(filepath.Base(file)).Funcs(template.FuncMap{"pick": pick}).ParseFiles(file)
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	if err := parsed.Execute(&text, struct{ Enabled bool }{enabled}); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

func simulate(t *testing.T, text, model string, runs int, cache *models.Cache) *result.Set {
	t.Helper()
	spec, problems := scenarios.Parse("generated.yaml", []byte(text), []scenario.Override{
		{Path: "replications", Value: fmt.Sprint(runs)},
	})
	if len(problems) > 0 {
		t.Fatalf("invalid scenario: %v\n%s", problems, text)
	}
	if brokers := len(spec.Clusters[0].Brokers); brokers <= reducedBrokerCount {
		t.Fatalf("the cluster has %d brokers, but must have more than the reduced one's %d",
			brokers, reducedBrokerCount)
	}
	// Each run of the flow model draws one sample of an incident. With fewer samples than runs, the
	// standard error over the runs would be too small.
	options := models.Options{
		Plane: model, Workers: runtime.GOMAXPROCS(0), Cache: cache, SamplesPerIncident: 10 * fullRunCount,
	}
	set, err := models.Simulate(t.Context(), spec, options)
	if err != nil {
		t.Fatalf("%s model: %v", model, err)
	}
	return set
}
