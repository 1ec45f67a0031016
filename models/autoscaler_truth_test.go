package models

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
)

// TestScaledDayAgainstTruth: a day and the truth model agree on what autoscalers do within
// twenty minutes.
func TestScaledDayAgainstTruth(t *testing.T) {
	effort.Slow(t)
	files, err := filepath.Glob("testdata/scaled/*.yaml")
	if err != nil || len(files) < 2 {
		t.Fatalf("%d scenarios, %v", len(files), err)
	}
	for _, file := range files[:effort.Choose(0, 1, len(files))] {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".yaml"), func(t *testing.T) {
			truth, day := bothPlanes(t, file, 6, nil) // members differ little from run to run
			for _, m := range []judged{
				{"consumers.time", 0.1}, {"consumers.members", 0.1}, {"rebalances", 0.2}, {"lag.time", 0.2}, {"lag.records", 0.2},
			} {
				v := compareMeans(valuesOfDay(truth, m.name), valuesOfDay(day, m.name), m.share)
				t.Logf("%-28s %s", m.name, v.words)
				if v.apart {
					t.Errorf("%s: %s; %.0f %% is allowed", m.name, v.words, 100*m.share)
				}
			}
		})
	}
}
