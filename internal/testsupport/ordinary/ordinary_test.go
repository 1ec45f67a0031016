package ordinary

import (
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestLibrarySeedsAreValidAndUseEveryLibrary(t *testing.T) {
	used := map[scenario.Client]bool{}
	for seed := FirstLibrarySeed; seed < FirstLibrarySeed+20; seed++ {
		spec, problems := parse.Scenario("ordinary.yaml", []byte(Generate(seed).YAML), parse.Options{})
		if len(problems) > 0 {
			t.Fatalf("seed %d: %v", seed, problems)
		}
		used[spec.Producers[0].Client] = true
	}
	if len(used) != 5 {
		t.Errorf("the first producers use the libraries %v", used)
	}
}
