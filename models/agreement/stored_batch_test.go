package agreement

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// figuresPerRun holds what valuesPerRun returns for some metrics.
type figuresPerRun map[string][]float64

func figuresOf(set *result.Set, metrics []string) figuresPerRun {
	figures := figuresPerRun{}
	for _, name := range metrics {
		figures[name] = valuesPerRun(set, name)
	}
	return figures
}

// storedRuns is a file of testdata/batch.
type storedRuns struct {
	FirstRun string        `json:"first_run"` // the fingerprint of its events
	Figures  figuresPerRun `json:"figures"`
}

// batchFigures returns the batch model's figures from testdata/batch, which saves most of a comparison's time. It
// simulates only the first run, to detect a change of the model or the scenario. make golden renews the files.
func batchFigures(t *testing.T, spec *scenario.Spec, metrics []string) figuresPerRun {
	t.Helper()
	if effort.IsMeasuring() || *differenceTableFlag != "" {
		return simulateBatch(t, spec, spec.Replications, metrics).Figures
	}

	path := filepath.Join("testdata", "batch", fmt.Sprintf("%s-%d.json", t.Name(), spec.Replications))
	if golden.IsUpdating() {
		text, err := json.Marshal(simulateBatch(t, spec, spec.Replications, metrics))
		if err != nil {
			t.Fatal(err)
		}
		golden.File(t, path, strings.ReplaceAll(string(text), "],", "],\n")+"\n")
	}

	var stored storedRuns
	text, err := os.ReadFile(path)
	if err != nil || json.Unmarshal(text, &stored) != nil || !stored.startsWith(simulateBatch(t, spec, 1, metrics)) {
		t.Fatalf("%s is missing or stale (%s renews it)", path, golden.UpdateCommand(t))
	}
	return stored.Figures
}

func (s storedRuns) startsWith(first storedRuns) bool {
	for name, values := range first.Figures {
		all, found := s.Figures[name]
		if !found || len(all) < len(values) || !slices.Equal(all[:len(values)], values) {
			return false
		}
	}
	return s.FirstRun == first.FirstRun
}

func simulateBatch(t *testing.T, spec *scenario.Spec, runs int, metrics []string) storedRuns {
	t.Helper()
	resized := *spec
	resized.Replications = runs
	set, err := models.Simulate(t.Context(), &resized, models.Options{Plane: "batch", Workers: runtime.GOMAXPROCS(0)})
	if err != nil {
		t.Fatal(err)
	}
	return storedRuns{FirstRun: fmt.Sprintf("%x", set.Fingerprints[0]), Figures: figuresOf(set, metrics)}
}
