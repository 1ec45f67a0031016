package replay_test

import (
	"fmt"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/generate"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestReplaysOfGeneratedScenariosShowTheirLosses(t *testing.T) {
	t.Parallel()
	catalog, err := generate.NewFeatureCatalog()
	if err != nil {
		t.Fatal(err)
	}
	for model, count := range map[string]int{"batch": 12, "flow": 3} {
		target := generate.TestTarget{Model: model, CheckSupported: func(spec *scenario.Spec) error {
			_, err := models.ChooseModel(spec, model)
			return err
		}}
		for _, seed := range effort.Seeds(t, effort.Counts{Long: count}) {
			t.Run(fmt.Sprintf("%s/%d", model, seed), func(t *testing.T) {
				text := catalog.RandomScenario(target, uint64(seed)).YAMLText
				t.Log(text)
				spec, problems := parse.Scenario("generated.yaml", []byte(text), parse.Options{
					ReadFile: parse.ReadFiles(catalog.Files),
				})
				if spec == nil {
					t.Fatal(problems)
				}
				recordPlayback(t, spec, model)
			})
		}
	}
}
