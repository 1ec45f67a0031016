package agreement

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/ordinary"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

var (
	firstSeed    = flag.Int("ordinary.from", 0, "first seed of the ordinary scenarios and pipelines")
	seedCount    = flag.Int("ordinary.count", 0, "number of ordinary scenarios or pipelines; 0 follows the test mode")
	scenarioDir  = flag.String("ordinary.save", "", "folder in which to save the scenarios that are reported")
	scenarioFile = flag.String("ordinary.file", "", "scenario to check instead of generated ones")
)

// requiredAgreement is the share of scenarios in which the models must agree on every headline figure.
const requiredAgreement = 0.95

// TestOrdinaryScenarios checks the rules of rules_test.go on generated scenarios, in both models. No
// scenario may break a rule, and 95 % must agree on every headline figure.
func TestOrdinaryScenarios(t *testing.T) {
	effort.SkipIfShort(t)
	checkAgreement(t, ordinaryScenarios(t, ordinary.Generate),
		func(t *testing.T, x ordinary.Scenario) (differences, broken []string) {
			t.Helper()
			s := newStudy(t, x)
			return s.headlineDifferences(), s.brokenRules()
		})
}

// checkAgreement fails if a scenario breaks a rule, or if the models differ in too many scenarios.
func checkAgreement(
	t *testing.T,
	all []namedScenario,
	compare func(*testing.T, ordinary.Scenario) (differences, broken []string),
) {
	t.Helper()
	compared := 0
	differing := 0
	for _, x := range all {
		t.Run(x.name, func(t *testing.T) {
			differences, broken := compare(t, x.Scenario)
			for _, message := range broken {
				t.Error(message)
			}
			if len(differences)+len(broken) > 0 {
				t.Logf("%s\nin this scenario:\n%s", strings.Join(differences, "\n"), x.YAML)
				x.save(t)
			}
			compared++
			if len(differences) > 0 {
				differing++
			}
		})
	}
	t.Logf("the models agree in %d of %d scenarios", compared-differing, compared)
	if float64(compared-differing) < requiredAgreement*float64(compared) {
		t.Errorf("the models differ in %d of %d scenarios; -v prints them", differing, compared)
	}
}

type namedScenario struct {
	name string
	ordinary.Scenario
}

func (x *namedScenario) save(t *testing.T) {
	t.Helper()
	if *scenarioDir == "" {
		return
	}
	if err := os.WriteFile(filepath.Join(*scenarioDir, x.name+".yaml"), []byte(x.BatchYAML), 0o600); err != nil {
		t.Error(err)
	}
}

func ordinaryScenarios(t *testing.T, generate func(seed int) ordinary.Scenario) (all []namedScenario) {
	t.Helper()
	if *scenarioFile != "" {
		text, err := os.ReadFile(*scenarioFile)
		if err != nil {
			t.Fatal(err)
		}
		return []namedScenario{{"file", ordinary.Scenario{YAML: string(text), BatchYAML: string(text)}}}
	}
	count := *seedCount
	if count == 0 {
		count = effort.ByTestMode(0, 2, 200)
	}
	for seed := *firstSeed; seed < *firstSeed+count; seed++ {
		all = append(all, namedScenario{fmt.Sprint(seed), generate(seed)})
	}
	return all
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
	spec, problems := scenarios.Parse("ordinary.yaml", []byte(text), overrides)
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
