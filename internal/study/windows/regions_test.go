package windows

import (
	"testing"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/playback"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

func TestReplicaBelongsToBrokerOfItsOwnCluster(t *testing.T) {
	t.Parallel()
	var down, behind playback.Track
	down.Set(0, playback.Down)
	behind.Set(0, playback.OutOfSync)
	for cluster, want := range map[string]bool{"east": false, "west": true} { // order: the cases are independent
		v := view{Scene: &playback.Scene{
			Nodes: []playback.Node{{Cluster: "east", ID: 1, State: down}, {Cluster: "west", ID: 1}},
			Partitions: []playback.Partition{
				{Cluster: cluster, Replicas: []playback.Replica{{Broker: 1, State: behind}}},
			},
		}}
		if got := v.hasReplicaBehind(0, playback.Running); got != want {
			t.Errorf("a running broker in %s catches up: %v, want %v", cluster, got, want)
		}
	}
}

// The group resumes 30 s after the region is lost, and joins within seconds. It reads between 1 record and 2 min of
// records again, and skips none, because it has a checkpoint. Its later pause of 20 s takes place on the standby.
func TestFailoverIsReproducedAndPersists(t *testing.T) {
	t.Parallel()
	spec, problems := parse.Scenario("failover.yaml", []byte(`
scenario: failover
duration: 1 h
runs: 1
clusters: {east: {brokers: 3}, west: {brokers: 3}}
topics:
  - {name: t, cluster: east, partitions: 1, replication_factor: 3}
  - {name: t, cluster: west, partitions: 1, replication_factor: 3}
producers: [{name: app, topic: t, cluster: east, rate: 20/s, record_size: 100 B, standby: {topic: t, after: 5 s}}]
consumers:
  - {group: ledger, cluster: east, topics: [t], members: 1, processing: 1 ms}
  - {group: mm2, cluster: east, topics: [t], framework: connect, members: 1, processing: 0.05 ms, forward: {topic: t, cluster: west}}
faults:
  - {at: 20 min, kind: machine_loss, target: cluster east}
  - {at: 20 min, kind: group_switch, target: members of ledger, offsets: translated, duration: 30 s}
  - {at: 50 min, kind: consumer_pause, target: member 1 of ledger, duration: 20 s}
`), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	windows, err := compare(t.Context(), spec, resultOf(spec, "flow"), models.Options{Workers: 1}, nil)
	if err != nil {
		t.Fatal(err)
	}
	failover := windowOf(t, windows, 2, result.CoversStartAndEnd)
	later := windowOf(t, windows, 3, result.CoversStartAndEnd)
	checkBothModels(t, failover, "rto.consumers", 30, 40)
	checkBothModels(t, failover, "records.duplicated.consumed", 1, 2400)
	checkBothModels(t, failover, "records.lost.skipped", 0, 0)
	checkBothModels(t, later, "lag.records", 320, 480) // 400 records, within four standard deviations
	if f, found := later.Metrics["rto.consumers"]; found {
		t.Errorf("the later window repeats the RTO: %+v", f)
	}
}
