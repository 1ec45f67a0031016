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
	"github.com/kafkasim/kafkasim/internal/testsupport/survey"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const (
	templateSuffix = ".tmpl"
	// reducedBrokerCount is the size of the cluster from which the flow model samples incidents
	// (minReducedBrokers in models/flow/impact).
	reducedBrokerCount = 12
	fullRunCount       = 30
	screeningRunCount  = 4
	relativeTolerance  = 0.2
)

// TestModelsAgree requires the flow model's loss, stall and lag to be within 20 % or two standard
// errors of the batch model's. The fault or feature must at least double one of those figures, so
// that the comparison cannot pass by ignoring it.
//
// It uses 30 runs only if the first four differ by more than 20 %. In make measure, each seed selects one template.
func TestModelsAgree(t *testing.T) {
	files, err := filepath.Glob("testdata/*" + templateSuffix)
	if err != nil || len(files) == 0 {
		t.Fatalf("found %d templates: %v", len(files), err)
	}

	for i, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), templateSuffix)
		t.Run(name, func(t *testing.T) {
			counts := effort.Counts{Quick: 1}
			if slices.Contains(slowTemplates, name) {
				counts = effort.Counts{Long: 1}
			}
			s := survey.New(t, counts)
			for _, seed := range s.Seeds {
				if !effort.IsMeasuring() || seed%len(files) == i {
					compareOnTemplate(t, s, file, seed)
				}
			}
		})
	}
}

var slowTemplates = []string{
	"add_partitions", "after_ack_rate", "broker_crash", "cold_broker", "controller_quorum", "isolated_leader",
	"network_loss", "overload_expiry", "streams_commit", "transaction_long_outage",
}

func compareOnTemplate(t *testing.T, s *survey.Survey, file string, seed int) {
	t.Helper()
	text := expandTemplate(t, file, seed, true)
	t.Log(text)
	control := simulateWithModel(t, parseTemplate(t, expandTemplate(t, file, seed, false), 2), "batch", nil)
	cache := new(models.Cache)
	figures, omitted := collectFigures(t, parseTemplate(t, text, screeningRunCount), control, cache)
	if slices.ContainsFunc(figures, func(f figure) bool { return !f.isClose() }) {
		figures, omitted = collectFigures(t, parseTemplate(t, text, fullRunCount), control, cache)
	}

	s.Check(t, seed, "the flow model has every metric", strings.Join(omitted, ", "))
	for _, f := range figures {
		t.Logf("%+v", f)
		s.Check(t, seed, f.name, f.gap())
	}
	if !slices.ContainsFunc(figures, func(f figure) bool { return f.batch >= max(2*f.control, f.negligibleBelow) }) {
		t.Error("the fault or feature doubles none of the compared figures; make it more severe")
	}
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

// gap returns the smallest tolerance that a figure meets, in steps of 5 %, or "" if the models agree.
func (f figure) gap() string {
	difference := math.Abs(f.flow - f.batch)
	if f.isClose() || difference <= 2*f.standardError {
		return ""
	}
	return fmt.Sprintf("%.0f %%", 5*math.Ceil(20*difference/f.batch))
}

// A quantity is the sum of some metrics in each run.
type quantity struct {
	name    string
	metrics []string
}

// quantitiesOf returns what to compare. A scenario adds a metric with a line "# also compare: NAME".
func quantitiesOf(spec *scenario.Spec) []quantity {
	single := func(metric string) quantity { return quantity{metric, []string{metric}} }
	quantities := []quantity{
		{
			"records lost after their acknowledgement",
			[]string{"records.lost.acked", "records.lost.retention", "records.lost.skipped"},
		},
		{
			"records lost before their acknowledgement",
			[]string{
				"records.lost.buffer", "records.lost.expired", "records.lost.client_crash", "records.lost.unconfirmed",
			},
		},
		single("produce.stall"),
	}
	if len(spec.Groups) > 0 {
		quantities = append(quantities, single("lag.time"), single("lag.records"))
	}
	if slices.ContainsFunc(spec.Groups, func(g scenario.Group) bool { return g.Windows != nil }) {
		quantities = append(quantities,
			quantity{"wrong and missing window results", []string{"windows.wrong", "windows.missing"}})
	}

	for line := range strings.Lines(spec.Text) {
		if name, found := strings.CutPrefix(strings.TrimSpace(line), "# also compare: "); found {
			quantities = append(quantities, single(name))
		}
	}
	return quantities
}

// collectFigures returns the figures to compare, and the metrics that the flow model omits. That model times incidents
// to about a second, so a stall or lag that is below one second in both models counts as none.
func collectFigures(
	t *testing.T, spec *scenario.Spec, control *result.Set, cache *models.Cache,
) (figures []figure, omitted []string) {
	t.Helper()
	quantities := quantitiesOf(spec)
	metrics := []string{"records.generated"}
	for _, q := range quantities {
		metrics = append(metrics, q.metrics...)
	}

	runs := spec.Replications
	batch := batchFigures(t, spec, metrics)
	flow := figuresOf(simulateFlow(t, spec, cache), metrics)
	for _, name := range metrics {
		if len(batch[name]) != runs {
			t.Errorf("the batch model reports %s in %d of %d runs", name, len(batch[name]), runs)
		}
		if len(flow[name]) != runs {
			omitted = append(omitted, name)
		}
	}

	for _, q := range quantities {
		f := figure{name: q.name, negligibleBelow: 1}
		if slices.Contains(q.metrics, "lag.records") {
			f.negligibleBelow = stat.Mean(batch["records.generated"], nil) / spec.Duration.Seconds()
		}
		var batchVariance, flowVariance float64
		f.control = stat.Mean(q.sumPerRun(figuresOf(control, q.metrics), control.Replications), nil)
		f.batch, batchVariance = stat.MeanVariance(q.sumPerRun(batch, runs), nil)
		f.flow, flowVariance = stat.MeanVariance(q.sumPerRun(flow, runs), nil)
		f.standardError = math.Sqrt((batchVariance + flowVariance) / float64(runs))
		figures = append(figures, f)
	}
	return figures, omitted
}

// sumPerRun counts a missing value as 0. The control has none for what only the fault causes, such as a rebalance.
func (q quantity) sumPerRun(figures figuresPerRun, runs int) []float64 {
	sums := make([]float64, runs)
	for _, name := range q.metrics {
		for i, v := range figures[name] {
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

func parseTemplate(t *testing.T, text string, runs int) *scenario.Spec {
	t.Helper()
	spec := mustParse(t, "generated.yaml", []byte(text), fmt.Sprint("replications=", runs))
	if brokers := len(spec.Clusters[0].Brokers); brokers <= reducedBrokerCount {
		t.Fatalf("the cluster has %d brokers, but must have more than the reduced one's %d",
			brokers, reducedBrokerCount)
	}
	return spec
}

func simulateFlow(t *testing.T, spec *scenario.Spec, cache *models.Cache) *result.Set {
	t.Helper()
	// Each run of the flow model draws one sample of an incident. With fewer samples than runs, the
	// standard error over the runs would be too small.
	options := models.Options{
		Plane: "flow", Workers: runtime.GOMAXPROCS(0), Cache: cache, SamplesPerIncident: 10 * fullRunCount,
	}
	set, err := models.Simulate(t.Context(), spec, options)
	if err != nil {
		t.Fatal(err)
	}
	return set
}
