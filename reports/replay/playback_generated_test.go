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
	effort.SkipUnlessLong(t, "TestRecordsAreShownAsLostWhenTheyAreLost")
	catalog, err := generate.NewFeatureCatalog()
	if err != nil {
		t.Fatal(err)
	}
	for model, count := range map[string]uint64{"batch": 150, "flow": 40} {
		target := generate.TestTarget{Model: model, CheckSupported: func(spec *scenario.Spec) error {
			_, err := models.ChooseModel(spec, model)
			return err
		}}
		for seed := range count {
			t.Run(fmt.Sprintf("%s/%d", model, seed), func(t *testing.T) {
				text := catalog.RandomScenario(target, seed).YAMLText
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
