package agreement

import (
	"math"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A consumer that receives 50 records/s crashes 10 s into a window of 1 min, and has not committed up
// to 30 s of records. Without a grace period, the previous window has left the store, so each record
// that is replayed into it spoils a result. With any grace period, the store still contains it.
func TestReplayIntoClosedTumblingWindows(t *testing.T) {
	t.Parallel()
	const text = `scenario: replay
duration: 100 s
cluster: {brokers: 3}
topics: [{name: plays, partitions: 2, replication_factor: 3}]
producers: [{name: player, topic: plays, rate: 100/s, record_size: 100 B, sessions: {length: 2 h, every: 20 s}}]
consumers:
  - {group: history, topics: [plays], members: 2, framework: streams, processing: 0.1 ms, windows: {size: 1 min}, deduplicate: true,
     config: {session.timeout.ms: 10000, auto.commit.interval.ms: 28000}}
faults: [{at: 70 s, kind: consumer_crash, target: member 1 of history}]
`
	for grace, spoiledShare := range map[string]float64{"0 s": 1, "2 s": 0} {
		batchSet, flowSet := runYAMLInBatchAndFlowModels(t, text, 4, scenario.Override{
			Path: "consumers.history.windows.grace", Value: grace,
		})
		for model, values := range map[string][2][]float64{
			"batch": {
				statisticPerRun(t, batchSet, "records.duplicated.consumed"),
				statisticPerRun(t, batchSet, "windows.wrong"),
			},
			"flow": {
				statisticPerRun(t, flowSet, "records.duplicated.consumed"),
				statisticPerRun(t, flowSet, "windows.wrong"),
			},
		} {
			closed := 0.0
			for run, replayed := range values[0] {
				want := max(0, replayed-500)
				got := values[1][run]
				closed += want
				// The 500 records of the open window are a Poisson count. Allow four standard deviations.
				if !(math.Abs(got-spoiledShare*want) <= spoiledShare*4*math.Sqrt(500)) {
					t.Errorf("%s model, grace %s: %g wrong results after %g replayed records, want %g",
						model, grace, got, replayed, spoiledShare*want)
				}
			}
			if closed == 0 {
				t.Errorf("%s model: no replay reaches the closed window", model)
			}
		}
	}
}
