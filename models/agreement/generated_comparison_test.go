package agreement

import (
	"bytes"
	"encoding/json"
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

// TestFlowModelAgreesWithBatchModel compares every metric of generated scenarios. The flow model
// must be within the metric's tolerance, or its result must list the metric as an approximation.
// A listed headline figure must still be within a factor of 1.5, or within the factor that objectives
// on it must allow for. models/agreement/README.md has the tolerances, and docs/days.md the approximations.
func TestFlowModelAgreesWithBatchModel(t *testing.T) {
	kinds := faultKindsSupportedByBothModels()
	features := slices.Concat(clusterScenarioFeatures(), producerScenarioFeatures(), consumerScenarioFeatures())
	count := effort.SearchSize(1, 8, 160)
	if effort.IsLong() { // Cover every kind of fault and every scenario feature.
		count = max(count, len(kinds), len(features))
	}
	for seed := range count {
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
		found, err = c.violations()
		if err != nil || len(found) == 0 {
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

// A reportedApproximation is an entry of "approximations" in the JSON result.
type reportedApproximation struct {
	Metrics    []string `json:"metrics"`
	Statistics []string `json:"statistics"`
	Bias       string   `json:"bias"`
	Factor     float64  `json:"factor"`
}

type modelComparison struct {
	batchResult, flowResult *result.Set
	differsBeyondTolerance  func(batch, flow []float64, allowed float64) bool
	approximations          []reportedApproximation
}

func (c *modelComparison) violations() (found []propertyViolation, err error) {
	var file bytes.Buffer
	if err := c.flowResult.WriteJSON(&file); err != nil {
		return nil, err
	}
	reported := struct {
		Approximations *[]reportedApproximation `json:"approximations"`
	}{&c.approximations}
	if err := json.Unmarshal(file.Bytes(), &reported); err != nil {
		return nil, err
	}
	for i := range c.batchResult.Metrics {
		batch := &c.batchResult.Metrics[i]
		flow, ok := c.flowResult.Metric(batch.Name)
		if !ok {
			found = append(found, newViolation(batch.Name, "the flow model does not report it"))
			continue
		}
		for _, column := range batch.Samples {
			if difference := c.describeDifference(batch, flow, column.Name); difference != "" {
				found = append(found, newViolation(batch.Name, "%s %s", column.Name, difference))
			}
		}
	}
	return found, nil
}

// describeDifference describes how one statistic of a metric differs, or returns "" if the difference is within
// the tolerance or is reported as an approximation.
func (c *modelComparison) describeDifference(batch, flow *result.Metric, statistic string) string {
	name := withoutLabels(batch.Name)
	a := result.DropNaN(batch.PerRunValues(statistic))
	b := result.DropNaN(flow.PerRunValues(statistic))
	if len(a)+len(b) == 0 { // The scenario lacks the feature that the metric measures, such as windows.
		return ""
	}
	if len(b) == 0 && c.flowResult.FindOmission(flow.Name) != nil { // Objectives on it have no data.
		return ""
	}
	limit, ok := toleranceOf(batch, statistic, c.batchResult)
	if !ok {
		return "has no tolerance; add one to toleranceOf"
	}
	if len(a) == 0 || len(b) == 0 {
		// A metric has no value in a run where its event, such as a failover, did not occur. If one
		// model never has a value, the other may still have one in only some of its runs, or a
		// negligible one.
		values := slices.Concat(a, b)
		if len(values) < c.batchResult.Replications || stat.Mean(values, nil) <= limit.absolute ||
			c.reportedFactor(name, statistic, "") > 0 {
			return ""
		}
		return fmt.Sprintf("exists in %d runs of the batch model and %d of the flow model, and is %.4g",
			len(a), len(b), stat.Mean(values, nil))
	}
	want := stat.Mean(a, nil)
	got := stat.Mean(b, nil)
	allowed := limit.relative*want + limit.absolute
	bias := "low"
	if got > want {
		bias = "high"
	}
	if len(a) < c.batchResult.Replications/2 || len(b) < c.flowResult.Replications/2 ||
		!c.differsBeyondTolerance(a, b, allowed) ||
		isBetweenNeighbouringPercentiles(batch, statistic, got, allowed) {
		return ""
	}
	if bias == "low" && c.flowResult.FindOmission(flow.Name) != nil { // No objective on it passes.
		return ""
	}
	if factor := c.reportedFactor(name, statistic, bias); factor > 0 {
		negligible, isHeadline := negligibleHeadlineDifference(batch, statistic)
		if !isHeadline || !c.differsBeyondTolerance(a, b, max(negligible, (factor-1)*min(got, want))) {
			return ""
		}
	}
	return fmt.Sprintf("is too %s: %.4g in the flow model, %.4g in the batch model", bias, got, want)
}

// reportedFactor returns 0 unless the flow model's result lists a statistic of the named metric as
// approximate, with no bias or the given one ("low" or "high"). It then returns the largest listed factor,
// and at least 1.5.
func (c *modelComparison) reportedFactor(name, statistic, bias string) (factor float64) {
	for _, a := range c.approximations {
		if slices.Contains(a.Metrics, name) && (a.Bias == "" || a.Bias == bias) &&
			(len(a.Statistics) == 0 || slices.Contains(a.Statistics, statistic)) {
			factor = max(factor, a.Factor, 1.5)
		}
	}
	return factor
}

// negligibleHeadlineDifference reports whether a statistic is a headline figure: a loss, a duplicate, the
// longest stall or the peak lag. It also returns a difference that would not change a decision.
func negligibleHeadlineDifference(m *result.Metric, statistic string) (difference float64, isHeadline bool) {
	name := withoutLabels(m.Name)
	isHeadline = strings.HasPrefix(name, "records.lost.") || strings.HasPrefix(name, "records.duplicated.") ||
		name == "produce.stall" ||
		(statistic == "max" && (name == "lag.time" || name == "lag.records"))
	if m.Unit == "s" {
		return 5, isHeadline
	}
	return 200, isHeadline
}

// isBetweenNeighbouringPercentiles reports whether the flow model's percentile lies between the
// neighbouring percentiles of the batch model. A percentile jumps from milliseconds to seconds when
// the share of records that an incident delays passes 1 % or 50 %, so its value alone cannot be
// compared.
func isBetweenNeighbouringPercentiles(batch *result.Metric, statistic string, value, allowed float64) bool {
	ranks, ok := map[string][2]float64{"p50": {0.25, 0.75}, "p99": {0.95, 0.999}}[statistic]
	if !ok {
		return false
	}
	at := func(p float64) float64 {
		return batch.Quantiles[slices.IndexFunc(batch.Quantiles,
			func(q result.Quantile) bool { return q.P == p })].Value
	}
	return at(ranks[0])-allowed <= value && value <= at(ranks[1])+allowed
}

// A tolerance is the allowed difference between two models: the batch model's value multiplied by
// relative, plus absolute.
type tolerance struct{ relative, absolute float64 }

// toleranceOf returns the tolerance for one statistic of a metric, or false if the metric's unit
// has none. Keep models/agreement/README.md in sync with it.
func toleranceOf(m *result.Metric, statistic string, batch *result.Set) (tolerance, bool) {
	name := withoutLabels(m.Name)
	// The flow model times the steps of an incident to about a second, so counts of records can be
	// off by a second of traffic.
	recordsPerSecond := firstRunValue(batch, "records.generated") / batch.About.Duration.Seconds()
	switch m.Unit {
	case "records", "requests":
		if slices.Contains([]string{
			"records.generated", "records.acked", "records.delivered", "requests.total", "requests.answered",
		}, name) {
			return tolerance{0.03, recordsPerSecond}, true
		}
		if strings.HasPrefix(name, "lag.") {
			return tolerance{0.25, recordsPerSecond}, true
		}
		// The absolute tolerance is tight so that a small loss is not mistaken for no loss.
		return tolerance{0.25, recordsPerSecond / 5}, true
	case "s":
		return timeTolerance(m, statistic), true
	case "member-seconds", "node-seconds":
		return tolerance{0.1, 1}, true
	case "bytes/s":
		// The flow model counts records only. Heartbeats, empty fetches and batch headers add about 30 KB/s.
		return tolerance{0.2, 30e3}, true
	case "ratio":
		return tolerance{0, 0.03}, true
	case "nines":
		// Allow half a nine, a factor of 3 in lost records, because few records may be lost.
		return tolerance{0, 0.5}, true
	case "", "members":
		// Allow one more or fewer event, because it may fall just before or after the end of the run.
		return tolerance{0.2, 1}, true
	case "records/s":
		return tolerance{0.1, 1}, true
	}
	return tolerance{}, false
}

func timeTolerance(m *result.Metric, statistic string) tolerance {
	switch {
	case statistic == "p50":
		// Allow 20 ms, because the median is a fault-free latency that depends on batch and poll timing.
		return tolerance{0.25, 0.02}
	case statistic == "mean":
		// Allow 0.1 s, which equals a tenth of the records being delayed by one more second.
		return tolerance{0.25, 0.1}
	case m.Kind == result.Distribution, strings.HasPrefix(m.Name, "produce.stall"):
		return tolerance{0.2, 1}
	}
	// Allow 3 s, because other durations end on a heartbeat (every 2 or 3 s) or sum over partitions.
	return tolerance{0.2, 3}
}
