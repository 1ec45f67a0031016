package agreement

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
)

// TestAutoscalingAgreesBetweenModels compares the flow model with the batch model on twenty-minute
// scenarios with autoscalers.
func TestAutoscalingAgreesBetweenModels(t *testing.T) {
	effort.SkipIfShort(t)
	files, err := filepath.Glob("testdata/scaled/*.yaml")
	if err != nil || len(files) < 2 {
		t.Fatalf("%d scenarios, %v", len(files), err)
	}
	for _, file := range files[:effort.ByTestMode(0, 1, len(files))] {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".yaml"), func(t *testing.T) {
			// Six runs are enough, because the number of consumers varies little between runs.
			batchSet, flowSet := runBatchAndFlow(t, file, 6, nil)
			for _, m := range []metricTolerance{
				{"consumers.time", 0.1},
				{"consumers.members", 0.1},
				{"rebalances", 0.2},
				{"lag.time", 0.2},
				{"lag.records", 0.2},
			} {
				v := compareMeans(valuesPerRun(batchSet, m.name), valuesPerRun(flowSet, m.name), m.tolerance)
				t.Logf("%-28s %s", m.name, v.summary)
				if v.exceedsTolerance {
					t.Errorf("%s: %s; %.0f %% is allowed", m.name, v.summary, 100*m.tolerance)
				}
			}
		})
	}
}
