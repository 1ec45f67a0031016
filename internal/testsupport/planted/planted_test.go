package planted

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

func mustParse(t *testing.T, text string) *scenario.Spec {
	t.Helper()
	spec, problems := parse.Scenario("planted.yaml", []byte(text), parse.Options{})
	if len(problems) > 0 {
		t.Fatalf("%v in:\n%s", problems, text)
	}
	return spec
}

func modelsFor(s *Scenario) []string {
	if s.NeedsFlowModel {
		return []string{modelname.Flow}
	}
	return []string{modelname.Batch, modelname.Flow}
}

func TestEveryReasonIsPlanted(t *testing.T) {
	t.Parallel()
	isPlanted := map[wait.Reason]bool{}
	for seed := range KindCount() {
		isPlanted[Generate(seed).Reason] = true
	}
	for _, reason := range wait.Reasons {
		if !isPlanted[reason] {
			t.Errorf("no bottleneck has the reason %s", reason)
		}
	}
}

func TestScenariosAreValidAndNumberTheirFaults(t *testing.T) {
	t.Parallel()
	for seed := range KindCount() * 2 {
		s := Generate(seed)
		spec := mustParse(t, s.YAML)
		healthy := mustParse(t, s.HealthyYAML)
		mustParse(t, s.FixedYAML)
		for _, model := range modelsFor(&s) {
			if _, err := models.ChooseModel(spec, model); err != nil {
				t.Error(err)
			}
		}
		harmless := &spec.Faults[s.HarmlessFault-1]
		want := &healthy.Faults[0]
		if harmless.Kind != want.Kind || harmless.Target != want.Target || harmless.At != want.At {
			t.Errorf("%s: fault %d is not the fault of the healthy scenario", spec.Name, s.HarmlessFault)
		}
		if (s.PlantedFault > 0) != (len(spec.Faults) == 2) || s.PlantedFault == s.HarmlessFault {
			t.Errorf("%s has %d faults, and fault %d is the planted one", spec.Name, len(spec.Faults), s.PlantedFault)
		}
	}
}

// TestHealthyAndFixedScenariosMeetTheObjective checks the premises of TestPlantedBottlenecks:
// the harmless fault does no harm, and a fix exists.
func TestHealthyAndFixedScenariosMeetTheObjective(t *testing.T) {
	t.Parallel()
	for _, seed := range effort.Seeds(t, effort.Counts{Long: 3}) {
		s := Generate(seed)
		for _, model := range modelsFor(&s) {
			options := models.Options{Plane: model, Workers: 1, Cache: &models.Cache{}}
			evaluate := func(text string) result.ObjectiveResult {
				spec := mustParse(t, text)
				set, err := models.Simulate(t.Context(), spec, options)
				if err != nil {
					t.Fatal(err)
				}
				return objectives.Evaluate(set, spec)[0]
			}
			for name, text := range map[string]string{"healthy": s.HealthyYAML, "fixed": s.FixedYAML} {
				if o := evaluate(text); !(o.Observed < o.Limit) {
					t.Errorf("seed %d, %s, %s model: the %s scenario has %g for %s",
						seed, s.Kind, model, name, o.Observed, o.Expression)
				}
			}
		}
	}
}
