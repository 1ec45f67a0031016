package agreement

import (
	"path/filepath"
	"testing"

	"gonum.org/v1/gonum/stat"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestOverlappingOutagesAgreeBetweenModels checks outages that last for minutes and overlap in one
// replica set. The flow model must match the batch model, although it simulates incidents with the
// time between fault events shortened to about half a minute.
func TestOverlappingOutagesAgreeBetweenModels(t *testing.T) {
	effort.Long(t)
	const runs = 8
	metrics := []string{
		"records.lost.acked", "records.truncated", "leaderless.time", "elections.unclean", "produce.stall",
	}
	for _, name := range []string{"last-leader-dies-alone", "all-disks-lost"} {
		t.Run(name, func(t *testing.T) {
			batch, flow := runBatchAndFlow(t, filepath.Join("testdata", "overlap", name+".yaml"), runs, metrics...)
			for _, metric := range metrics {
				v := compareMeans(batch[metric], flow[metric], 0.1)
				t.Logf("%s: %s", metric, v.summary)
				if v.exceedsTolerance || len(batch[metric]) < runs {
					t.Errorf("%s: %s", metric, v.summary)
				}
			}
		})
	}
}

// A cut holds back the high watermark, so the consumers are still catching up when the leader crashes. The loss is the
// difference between that backlog and what they read meanwhile, which doubles the relative error of either.
func TestBacklogFromAnEarlierFaultIsLostInAnUncleanElection(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	const runs, metric, tolerance = 6, "records.lost.acked", 0.3
	path := filepath.Join("testdata", "overlap", "backlog-at-unclean-election.yaml")
	batch, flow := runBatchAndFlow(t, path, runs, metric)
	v := compareMeans(batch[metric], flow[metric], tolerance)
	if v.exceedsTolerance || !(stat.Mean(batch[metric], nil) > 0) {
		t.Error(v.summary)
	}
	// The leader is down by then, so a longer cut changes nothing but the samples.
	longerCut := runFileWithModel(t, "flow", path, runs, 2002, []scenario.Override{
		{Path: "faults.0.duration", Value: "63 s"},
	})
	if ratio := longerCut.MeanOrZero(metric) / stat.Mean(flow[metric], nil); !(ratio >= 0.97 && ratio <= 1.03) {
		t.Errorf("a cut that ends after the crash loses %.2f times as much", ratio)
	}
}
