package agreement

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestAutoscalingAgreesBetweenModels compares the flow model with the batch model on twenty-minute
// scenarios with autoscalers.
func TestAutoscalingAgreesBetweenModels(t *testing.T) {
	effort.Long(t)
	files, err := filepath.Glob("testdata/scaled/*.yaml")
	if err != nil || len(files) < 2 {
		t.Fatalf("%d scenarios, %v", len(files), err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".yaml"), func(t *testing.T) {
			metrics := []metricTolerance{
				{"consumers.time", 0.1},
				{"consumers.members", 0.1},
				{"rebalances", 0.2},
				{"lag.time", 0.2},
				{"lag.records", 0.2},
			}
			// Six runs are enough, because the number of consumers varies little between runs.
			batch, flow := runBatchAndFlow(t, file, 6, namesOf(metrics)...)
			for _, m := range metrics {
				v := compareMeans(batch[m.name], flow[m.name], m.tolerance)
				t.Logf("%-28s %s", m.name, v.summary)
				if v.exceedsTolerance {
					t.Errorf("%s: %s; %.0f %% is allowed", m.name, v.summary, 100*m.tolerance)
				}
			}
		})
	}
}

func TestKedaGrowsOnlyOnceItCanReadAllOffsets(t *testing.T) {
	t.Parallel()
	const stop = "{at: 30 s, kind: broker_stop, duration: 210 s, target: broker "
	for name, overrides := range map[string][]scenario.Override{
		"no leader": nil,
		"no coordinator": {
			{Path: "cluster.config.offsets.topic.replication.factor", Value: "1"},
			{Path: "topics.t.assignment", Value: "[[4], [4], [4], [4]]"},
			{Path: "faults", Value: "[" + stop + "1}, " + stop + "2}, " + stop + "3}]"},
		},
	} {
		for _, model := range []string{"batch", "flow"} {
			decisions := runFileWithModel(t, model, "testdata/keda-without-leader.yaml", 1, 1, overrides).Decisions
			i := slices.IndexFunc(decisions, func(d result.Decision) bool { return d.To > d.From })
			if i < 0 || decisions[i].At < 4*time.Minute || decisions[i].At > 5*time.Minute {
				t.Errorf("%s, %s model: want the first growth in the fifth minute, got %+v", name, model, decisions)
			}
		}
	}
}
