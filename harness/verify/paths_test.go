package verify

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestStepsOfPathsAreCompared has a model that predicts the number of lost records, but attributes
// them to the wrong step.
func TestStepsOfPathsAreCompared(t *testing.T) {
	t.Parallel()
	newSet := func(origin result.Origin, runs int, lostInTopic, lostInGroup, duplicated result.Figure) *result.Set {
		set := generateResultSet(t, origin, uint64(runs), runs, failoverGenerator(9))
		set.Paths = []result.Path{{From: "shop", To: "ledger", Steps: []result.PathStep{
			{Name: "ledger", Kind: scenario.TopicStep, Lost: lostInTopic},
			{Name: "ledger", Kind: scenario.GroupStep, Lost: lostInGroup, Duplicated: duplicated},
		}}}
		return set
	}
	in := ScenarioInput{
		Predicted: []*result.Set{newSet(result.Simulated, 30, 4, 0, 100), newSet(result.Simulated, 10, 8, 0, 200)},
		Measured:  newSet(result.Measured, 3, 0, 5, 120),
	}
	got := newComparedScenario(&in, 10).buildResult()
	text, err := json.Marshal(got.Paths)
	// Verifications store these keys. The predictions are weighted by their runs: (30 x 4 + 10 x 8) / 40 = 5.
	const want = `[{"from":"shop","to":"ledger","steps":[` +
		`{"name":"ledger","kind":"topic","lost":{"predicted":5,"measured":0},"duplicated":{"predicted":0,"measured":0}},` +
		`{"name":"ledger","kind":"group","lost":{"predicted":0,"measured":5},"duplicated":{"predicted":125,"measured":120}}]}]`
	if err != nil || string(text) != want {
		t.Errorf("got %s, %v\nwant %s", text, err, want)
	}
	golden.NewMessages(t).Check(t, "notes", strings.Join(got.Notes, "\n"))

	in.Predicted[1].Paths = nil
	if lost := comparePaths(&in)[0].Steps[1].Lost; lost.Predicted.Known() || lost.IsUnpredicted() {
		t.Errorf("a prediction without the path gives %+v, want an unknown count", lost)
	}
}
