package agreement

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/consistency"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/ordinary"
	"github.com/kafkasim/kafkasim/internal/testsupport/survey"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

var (
	scenarioDir  = flag.String("ordinary.save", "", "folder in which to save the scenarios that are reported")
	scenarioFile = flag.String("ordinary.file", "", "scenario to check instead of generated ones")
)

const modelsAgree = "the models agree"

// TestOrdinaryScenarios checks the rules of rules_test.go on generated scenarios, in both models, and surveys whether
// the models agree on every headline figure.
func TestOrdinaryScenarios(t *testing.T) {
	checkAgreement(t, ordinary.Generate,
		func(t *testing.T, x ordinary.Scenario) (differences []difference, broken []string) {
			t.Helper()
			s := newStudy(t, x)
			return s.headlineDifferences(), s.brokenRules()
		})
}

// A difference is a figure on which the models disagree, with its mean in each.
type difference struct {
	figure      string
	batch, flow float64
}

// checkAgreement surveys the figures that differ. A broken rule always fails the test, also in a measurement.
func checkAgreement(
	t *testing.T,
	generate func(seed int) ordinary.Scenario,
	compare func(*testing.T, ordinary.Scenario) (differences []difference, broken []string),
) {
	t.Helper()
	differingFigures := func(t *testing.T, x ordinary.Scenario) string {
		t.Helper()
		differences, broken := compare(t, x)
		for _, message := range broken {
			t.Error(message)
		}
		var names []string
		for _, d := range differences {
			t.Logf("%s: %.4g in the flow model, %.4g in the batch model", d.figure, d.flow, d.batch)
			names = append(names, d.figure)
		}
		if len(differences)+len(broken) > 0 {
			t.Logf("in this scenario:\n%s", x.YAML)
			saveScenario(t, x.BatchYAML)
		}
		return strings.Join(names, ", ")
	}
	if *scenarioFile != "" {
		text, err := os.ReadFile(*scenarioFile)
		if err != nil {
			t.Fatal(err)
		}
		if names := differingFigures(t, ordinary.Scenario{YAML: string(text), BatchYAML: string(text)}); names != "" {
			t.Errorf("the models differ in %s", names)
		}
		return
	}
	s := survey.New(t, effort.Counts{Long: 2})
	for _, seed := range s.Seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s.Check(t, seed, modelsAgree, differingFigures(t, generate(seed)))
		})
	}
}

func saveScenario(t *testing.T, text string) {
	t.Helper()
	if *scenarioDir == "" {
		return
	}
	path := filepath.Join(*scenarioDir, filepath.Base(t.Name())+".yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Error(err)
	}
}

// A study compares the two models on one scenario.
type study struct {
	ordinary.Scenario
	t           *testing.T
	cache       *models.Cache
	batch, flow *result.Set // the batch model may have fewer runs
}

// newStudy simulates a scenario in both models. The batch model is slow, so it gets more than a few runs
// only while a headline figure seems to differ.
func newStudy(t *testing.T, x ordinary.Scenario) *study {
	t.Helper()
	s := &study{Scenario: x, t: t, cache: new(models.Cache)}
	s.flow = s.simulate("flow", confirmingRuns, nil)
	s.batch = s.simulate("batch", screeningRuns, func(done *result.Set) int {
		s.batch = done
		if len(s.headlineDifferences()) > 0 {
			return min(2*done.Replications, confirmingRuns)
		}
		return done.Replications
	})
	return s
}

func (s *study) parse(model string, overrides ...scenario.Override) *scenario.Spec {
	text := s.YAML
	if model == "batch" {
		text = s.BatchYAML
	}
	spec, problems := parse.Scenario("ordinary.yaml", []byte(text), parse.Options{Overrides: overrides})
	if len(problems) > 0 {
		s.t.Fatalf("invalid scenario: %v\n%s", problems, text)
	}
	return spec
}

func (s *study) simulate(
	model string,
	runs int,
	moreRuns func(*result.Set) int,
	overrides ...scenario.Override,
) *result.Set {
	spec := s.parse(model, append(overrides, scenario.Override{Path: "replications", Value: fmt.Sprint(runs)})...)
	options := models.Options{Plane: model, Workers: runtime.GOMAXPROCS(0), Cache: s.cache, DesiredRunCount: moreRuns}
	set, err := models.Simulate(s.t.Context(), spec, options)
	if err != nil {
		s.t.Fatalf("%s model: %v\n%s", model, err, s.YAML)
	}
	if err := consistency.Check(set); err != nil {
		s.t.Errorf("%s model: %v\n%s", model, err, s.YAML)
	}
	return set
}

// pairedRuns returns perRun for the runs that both models have. Runs with the same number have the same
// replica placement.
func (s *study) pairedRuns(label string, metrics ...string) (batch, flow []float64) {
	batch = s.perRun(s.batch, label, metrics...)
	return batch, s.perRun(s.flow, label, metrics...)[:len(batch)]
}

func label(key, value string) string { return "{" + key + "=" + value + "}" }

func topicLabels(spec *scenario.Spec) (labels []string) {
	for i := range spec.Topics {
		labels = append(labels, label("topic", spec.Topics[i].Name))
	}
	return labels
}

func groupLabels(spec *scenario.Spec) (labels []string) {
	for i := range spec.Groups {
		labels = append(labels, label("group", spec.Groups[i].Name))
	}
	return labels
}

// perRun returns, for each run, the sum of the named metrics under a label. It takes the maximum of a
// distribution. A metric that the result lacks fails the test.
func (s *study) perRun(set *result.Set, label string, metrics ...string) []float64 {
	sums := make([]float64, set.Replications)
	for _, name := range metrics {
		m, ok := set.Metric(name + label)
		if !ok {
			s.t.Fatalf("the %s model does not report %s%s", set.Plane, name, label)
		}
		statistic := "value"
		if m.Kind == result.Distribution {
			statistic = "max"
		}
		values := m.PerRunValues(statistic)
		if len(result.DropNaN(values)) == 0 && set.FindOmission(name+label) != nil { // It was 0, and is compared as 0.
			continue
		}
		if len(result.DropNaN(values)) < len(sums) {
			s.t.Fatalf("the %s model has no value for %s%s in some runs\n%s", set.Plane, name, label, s.YAML)
		}
		for i, v := range values {
			sums[i] += v
		}
	}
	return sums
}
