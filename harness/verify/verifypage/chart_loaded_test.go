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
	paths, err := filepath.Glob("../../../reports/studies/accuracy/*/loaded-runs.json")
	if err != nil || len(paths) == 0 {
		t.Fatalf("no series is stored (%v)", err)
	}

	var pooled verify.Series
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		var runs []verify.LoadedRun
		if err := json.Unmarshal(text, &runs); err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		pooled.Loaded = append(pooled.Loaded, runs...)
	}

	var svg strings.Builder
	if err := DefaultAnswerFigure(&pooled).WriteSVG(&svg); err != nil {
		t.Fatal(err)
	}
	golden.File(t, "../../../docs/images/default-answer.svg", svg.String())
}
