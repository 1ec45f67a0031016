package evidence

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

const studiesDir = "../../reports/studies/accuracy"

// After you store a series, `make golden` renews the tables.
func TestTablesFollowFromTheStoredRuns(t *testing.T) {
	t.Parallel()
	if golden.IsUpdating() {
		for _, path := range findInSeries(t, "verification*.json") {
			storeScores(t, path)
		}
	}
	batchScores := readScores(t, modelname.Batch)
	flowScores := readScores(t, modelname.Flow)
	checkTable(t, "margins.json", map[string]fittedMargin{
		modelname.Batch: fitAndValidate(t, batchScores),
		modelname.Flow:  fitAndValidate(t, flowScores),
	})

	// Every measurement was compared with the batch model when it was taken.
	covered := map[string]coverage{modelname.Batch: {}, modelname.Flow: {}}
	for _, path := range findInSeries(t, "*/measured.json.gz") {
		spec := readMeasuredScenario(t, path)
		series := filepath.Dir(filepath.Dir(path))
		hasFlowScore := slices.ContainsFunc(flowScores[series], func(s Score) bool { return s.Scenario == spec.Name })
		for _, u := range usesOf(spec) {
			covered[modelname.Batch].add(u)
			if hasFlowScore {
				covered[modelname.Flow].add(u)
			}
		}
	}
	checkTable(t, "measured.json", covered)
}

// fitAndValidate fits a margin to the generated scenarios, and tests the method by holding out each in turn. Chosen
// scenarios would make the margin too small, because the models were corrected with them.
func fitAndValidate(t *testing.T, scoresBySeries map[string][]Score) fittedMargin {
	t.Helper()
	var scores []Score
	for _, series := range scoresBySeries {
		scores = append(scores, series...)
	}
	scores = slices.DeleteFunc(scores, func(s Score) bool { return !strings.HasPrefix(s.Scenario, "generated-") })
	heldOut := shareWithin(scores, func(i int) Margin { return fitMargin(slices.Concat(scores[:i], scores[i+1:])) })
	fitted := fittedMargin{fitMargin(scores), heldOut.ValueCount, heldOut.CoveredCount}
	if !heldOut.MeetsTarget() || !(fitted.Factor.ShareOf(scores).Fraction() >= MarginCoverage) {
		t.Errorf("the margin of %v covers too few values in held-out scenarios: %+v", fitted.Factor, heldOut)
	}
	return fitted
}

// fitMargin returns the smallest margin, in steps of 0.1, that covers MarginCoverage of the values.
func fitMargin(scores []Score) Margin {
	const maxTenths = 100 // No margin covers a value that was predicted to be 0.
	tenths := Margin(10)
	for tenths < maxTenths && (tenths/10).ShareOf(scores).Fraction() < MarginCoverage {
		tenths++
	}
	return tenths / 10
}

// storeScores copies the scores of a verification, which is too large to commit, to a file beside it.
func storeScores(t *testing.T, path string) {
	t.Helper()
	var v struct {
		Margin struct {
			Plane     string
			Scenarios []Score
		} `json:"with_margin"`
	}
	readJSON(t, path, &v)
	if len(v.Margin.Scenarios) == 0 {
		t.Fatalf("%s has no scores; write it again with verify --measured", path)
	}
	var lines []string
	for _, score := range v.Margin.Scenarios {
		line, err := json.Marshal(score)
		if err != nil {
			t.Fatal(err)
		}
		lines = append(lines, string(line))
	}
	target := filepath.Join(filepath.Dir(path), scoreFileName(v.Margin.Plane))
	golden.File(t, target, "[\n"+strings.Join(lines, ",\n")+"\n]\n")
}

func scoreFileName(model string) string { return "scores-" + model + ".json" }

// readScores returns a model's scores by the folder of their series.
func readScores(t *testing.T, model string) map[string][]Score {
	t.Helper()
	bySeries := map[string][]Score{}
	for _, path := range findInSeries(t, scoreFileName(model)) {
		var scores []Score
		readJSON(t, path, &scores)
		bySeries[filepath.Dir(path)] = scores
	}
	return bySeries
}

func findInSeries(t *testing.T, pattern string) []string {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(studiesDir, "*", pattern))
	if err != nil {
		t.Fatal(err)
	}
	return paths
}

func readJSON(t *testing.T, path string, value any) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(text, value); err != nil {
		t.Fatalf("%s: %v", path, err)
	}
}

func checkTable(t *testing.T, path string, table any) {
	t.Helper()
	text, err := json.MarshalIndent(table, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	golden.File(t, path, string(text)+"\n")
}
