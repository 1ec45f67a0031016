package models

import (
	"path/filepath"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
)

// TestOverlapsAgainstTruth: outages that last for minutes and meet in one replica set cost a day
// what they cost batch by batch, though a price waits for no more than half a minute.
func TestOverlapsAgainstTruth(t *testing.T) {
	effort.Slow(t)
	const runs = 8
	for _, name := range []string{"last-leader-dies-alone", "all-disks-lost"}[:effort.Choose(0, 1, 2)] {
		truth, day := bothPlanes(t, filepath.Join("testdata", "overlap", name+".yaml"), runs, nil)
		for _, metric := range []string{"records.lost.acked", "records.truncated", "leaderless.time", "elections.unclean", "produce.stall"} {
			v := compareMeans(valuesOfDay(truth, metric), valuesOfDay(day, metric), 0.1)
			t.Logf("%s %s: %s", name, metric, v.words)
			if v.apart || len(valuesOfDay(truth, metric)) < runs {
				t.Errorf("%s %s: %s", name, metric, v.words)
			}
		}
	}
}
