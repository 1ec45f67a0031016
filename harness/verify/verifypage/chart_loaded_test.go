package verifypage

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

func TestReadmePlotPoolsTheStoredLoadedSeries(t *testing.T) {
	t.Parallel()
	dirs, err := filepath.Glob("../../../reports/studies/accuracy/*-loaded*")
	if err != nil || len(dirs) == 0 {
		t.Fatalf("no series is stored (%v)", err)
	}

	var pooled verify.Series
	for _, dir := range dirs {
		text, err := os.ReadFile(filepath.Join(dir, "loaded-runs.json"))
		if err != nil {
			t.Fatal(err)
		}
		var runs []verify.LoadedRun
		if err := json.Unmarshal(text, &runs); err != nil {
			t.Fatalf("%s: %v", dir, err)
		}
		pooled.Loaded = append(pooled.Loaded, runs...)
	}

	var svg strings.Builder
	if err := DefaultAnswerFigure(&pooled).WriteSVG(&svg); err != nil {
		t.Fatal(err)
	}
	golden.File(t, "../../../docs/images/default-answer.svg", svg.String())
}
