package agreement

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/gonum/stat"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestFlowModelAgreesWithBatchModel checks that the margins, which are measured at size, also hold for features and
// rates that the reference set lacks. Both models must also report the same metrics and the same offered load.
func TestFlowModelAgreesWithBatchModel(t *testing.T) {
	kinds := faultKindsSupportedByBothModels()
	features := slices.Concat(clusterScenarioFeatures(), producerScenarioFeatures(), consumerScenarioFeatures())
	// The fixed seeds cover every kind of fault and every feature.
	for _, seed := range effort.Seeds(t, effort.Counts{Quick: 2, Long: max(len(kinds), len(features)) - 2}) {
		// Each pass over the features is shifted by one, so that a feature is paired with different
		// kinds of fault.
		kind := kinds[seed%len(kinds)]
		feature := features[(seed+seed/len(features))%len(features)]
		t.Run(fmt.Sprint(seed, "-", kind, "-", feature.name), func(t *testing.T) {
			d := newScenarioDraft("comparison", seed)
			feature.addToScenario(d)
			addFaultSupportedByBothModels(d, kind)
			checkGeneratedScenario(t, d.toYAML(), compareModels)
		})
	}
}

// TestEveryFaultIsComparedBetweenModels checks that each fault kind is compared either by
// TestFlowModelAgreesWithBatchModel or by a template of TestModelsAgree.
func TestEveryFaultIsComparedBetweenModels(t *testing.T) {
	files, err := filepath.Glob("testdata/*.tmpl")
	if err != nil {
		t.Fatal(err)
	}
	var templates strings.Builder
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		templates.Write(text)
	}
	generated := faultKindsSupportedByBothModels()
	for _, kind := range scenario.AllFaultKinds {
		inTemplate := regexp.MustCompile(`(kind: |")` + kind.String() + `\b`) // The quote matches an argument of pick.
		// Exempt cluster evacuation, because it needs two clusters. TestModelsFailOverProducer compares it.
		if kind != scenario.ClusterEvacuation && !slices.Contains(generated, kind) &&
			!inTemplate.MatchString(templates.String()) {
			t.Errorf("no scenario compares %s between the models; add a template to testdata", kind)
		}
	}
}

// compareModels runs a scenario in the batch and flow models and returns the metrics that differ.
// It first uses a few runs. If any metric seems to differ, it repeats the comparison with enough
// runs for a confidence interval.
func compareModels(text string) (found []propertyViolation, err error) {
	cache := new(models.Cache)
	for _, stage := range []struct {
		runs    int
		differs func(batch, flow []float64, allowed float64) bool
	}{{4, meansMayDiffer}, {20, differsSignificantly}} {
		c := modelComparison{differsBeyondTolerance: stage.differs}
		if c.batchResult, err = (generatedScenarioRunner{
			scenarioYAML: text, modelName: "batch", runCount: stage.runs,
		}).simulate(); err != nil {
			return nil, err
		}
		if c.flowResult, err = (generatedScenarioRunner{
			scenarioYAML: text, modelName: "flow", runCount: stage.runs, cache: cache,
		}).simulate(); err != nil {
			return nil, err
		}
		found = c.violations()
		if len(found) == 0 {
			break
		}
	}
	return found, err
}

// meansMayDiffer reports whether the means are further apart than allowed plus two standard errors.
func meansMayDiffer(batch, flow []float64, allowed float64) bool {
	variance := 0.0
	for _, values := range [][]float64{batch, flow} {
		if len(values) > 1 {
			variance += stat.Variance(values, nil) / float64(len(values))
		}
	}
	return math.Abs(stat.Mean(flow, nil)-stat.Mean(batch, nil)) > allowed+2*math.Sqrt(variance)
}

// differsSignificantly reports whether the whole 99.9 % confidence interval of the difference
// between the two models' means lies beyond the allowed difference.
func differsSignificantly(batch, flow []float64, allowed float64) bool {
	// compareMeans takes a tolerance relative to the batch model's mean, so shift both samples to
	// keep that mean from being 0.
	shift := func(values []float64) (shifted []float64) {
		for _, v := range values {
			shifted = append(shifted, v+allowed)
		}
		return shifted
	}
	return compareMeans(shift(batch), shift(flow), allowed/(stat.Mean(batch, nil)+allowed)).exceedsTolerance
}

type modelComparison struct {
	batchResult, flowResult *result.Set
	differsBeyondTolerance  func(batch, flow []float64, allowed float64) bool
}

func (c *modelComparison) violations() (found []propertyViolation) {
	for i := range c.batchResult.Metrics {
		batch := &c.batchResult.Metrics[i]
		flow, ok := c.flowResult.Metric(batch.Name)
		if !ok {
			found = append(found, newViolation(batch.Name, "the flow model does not report it"))
		} else if difference := c.describeDifference(batch, flow); difference != "" {
			found = append(found, newViolation(batch.Name, "%s", difference))
		}
	}
	return found
}

// describeDifference returns "" unless the offered load differs, or a headline figure is too low beyond its margin.
func (c *modelComparison) describeDifference(batch, flow *result.Metric) string {
	statistic := "value"
	if batch.Kind == result.Distribution {
		statistic = "max"
	}
	a := result.DropNaN(batch.PerRunValues(statistic))
	b := result.DropNaN(flow.PerRunValues(statistic))
	if len(a) < 2 || len(b) < 2 || c.flowResult.FindOmission(flow.Name) != nil { // No objective on it passes.
		return ""
	}
	want := stat.Mean(a, nil)
	got := stat.Mean(b, nil)
	var allowed float64
	switch name := withoutLabels(batch.Name); {
	case name == "records.generated", name == "requests.total":
		// The flow model times the steps of an incident to about a second.
		allowed = 0.03*want + want/c.batchResult.About.Duration.Seconds()
	case got < want && isHeadlineMetric(name):
		negligible := map[string]float64{"s": 5, "records": 200}[batch.Unit]
		allowed = max(negligible, c.flowResult.HighestRealFigure(flow.Name, statistic, got, true)-got)
	default:
		return ""
	}
	if !c.differsBeyondTolerance(a, b, allowed) {
		return ""
	}
	return fmt.Sprintf("is %.4g in the flow model, and %.4g in the batch model", got, want)
}

func isHeadlineMetric(name string) bool {
	return strings.HasPrefix(name, "records.lost.") || strings.HasPrefix(name, "records.duplicated.") ||
		name == "produce.stall" || name == "lag.time" || name == "lag.records"
}
