package replay_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/study/replay"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result/playback"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

const noon playback.Millis = 12 * 3_600_000

func TestCloseUpShowsTheBrokerThatFailsInTheWholeCluster(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ brokers, target int }{{3, 2}, {6, 5}} {
		r := recordPlayback(t, parseScenario(t, fmt.Sprintf(`scenario: day
duration: 24 h
cluster: {brokers: %d, zones: [a, b, c], controllers: 1}
topics: [{name: t, partitions: 6, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 50/s, record_size: 100 B}]
faults: [{at: 12 h, kind: broker_crash, target: broker %d, duration: 1 min}]`, c.brokers, c.target)), "flow").Replay
		if len(r.Incidents) != 1 {
			t.Fatalf("%d incidents", len(r.Incidents))
		}

		s := &r.Incidents[0]
		checkEvent(t, s, fmt.Sprintf("Broker %d went down", c.target), noon-s.StartedAt, noon-s.StartedAt)
		brokersByZone := map[string]int{}
		for i, n := range s.Nodes {
			if !n.IsControllerOnly && n.ID == i+1 {
				brokersByZone[n.Zone]++
			}
		}
		for _, z := range s.Zones {
			if z.Brokers != c.brokers/3 || brokersByZone[z.Name] != z.Brokers || len(s.Zones) != 3 {
				t.Errorf("%d brokers: the zones are %v, and show %v", c.brokers, s.Zones, brokersByZone)
			}
		}
	}
}

// Broker 1 writes alone for a minute, and then crashes. Only clicks allows an unclean election.
const uncleanElection = `scenario: unclean
duration: 24 h
cluster: {brokers: 3, zones: [a, b, c], controllers: 1, config: {min.insync.replicas: 2}}
topics:
  - {name: payments, partitions: 3, replication_factor: 3}
  - name: clicks
    partitions: 3
    replication_factor: 3
    config: {min.insync.replicas: 1, unclean.leader.election.enable: true}
producers:
  - {name: checkout, topic: payments, rate: 30/s, record_size: 100 B, config: {acks: all}}
  - {name: web, topic: clicks, rate: 90/s, record_size: 100 B, keys: {count: 1000}, config: {acks: 1}}
faults:
  - {at: 12 h, kind: partition, between: [[broker 1], [other brokers]], duration: 1 min}
  - {at: 12 h 1 min, kind: broker_crash, target: broker 1, duration: 10 min}
`

func TestLossFollowsTheUncleanElectionInTheHarmedTopic(t *testing.T) {
	t.Parallel()
	for name, consumers := range map[string]string{
		"unread":  "",
		"backlog": "consumers: [{group: g, topics: [clicks], members: 1, processing: 20 ms}]",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := recordPlayback(t, parseScenario(t, uncleanElection+consumers), "flow").Replay
			if len(r.Incidents) != 1 {
				t.Fatalf("%d incidents", len(r.Incidents))
			}
			for _, s := range []*playback.Scene{&r.Main, &r.Incidents[0]} {
				checkUncleanLoss(t, s, r.Main.Totals.Lost.Last())
			}
		})
	}
}

func checkUncleanLoss(t *testing.T, s *playback.Scene, total int64) {
	t.Helper()
	// The session of 9 s began at the last heartbeat, up to 2 s before the crash, and is checked every 1.125 s.
	from, to := noon+67_000-s.StartedAt, noon+70_200-s.StartedAt
	previous := -1
	for _, text := range []string{"fenced broker 1", "An unclean election gave clicks-", "acknowledged and then lost"} {
		checkEvent(t, s, text, from, to)
		i := slices.IndexFunc(s.Events, func(e playback.Event) bool { return strings.Contains(e.Text, text) })
		if i <= previous {
			t.Errorf("%s: %q is out of order in %v", s.Title, text, s.Events)
		}
		previous = i
	}

	// The close-up chart draws this track too.
	if lost := s.Totals.Lost; total == 0 || lost.At(from-1) != 0 || lost.At(to) != total {
		t.Errorf("%s: lost records over time: %v, want %d after the election", s.Title, lost, total)
	}
	for _, p := range s.Partitions {
		isHarmed := p.Topic == "clicks" && p.Leader.At(0) == 1
		if isHarmed != (p.Lost.Last() == total) || (isHarmed && (p.Leader.At(from-1) != 1 || p.Leader.At(to) == 1)) {
			t.Errorf("%s: %s-%d has the leaders %v and loses %v", s.Title, p.Topic, p.Number, p.Leader, p.Lost)
		}
	}
}

// The windows of the batch model can replace the losses of the runs, or add one that the flow model lacks.
func TestReplayCountsTheLossesThatTheResultListsForItsRun(t *testing.T) {
	t.Parallel()
	r := replay.Replayer{Spec: parseScenario(t, uncleanElection), Cache: &models.Cache{}}
	r.Spec.Replications = 2
	var err error
	if r.Set, err = models.Simulate(t.Context(), r.Spec, models.Options{Plane: "flow", Cache: r.Cache}); err != nil {
		t.Fatal(err)
	}
	for name, values := range map[string][]float64{
		metricname.RecordsLostAcked: {9000, 7000}, metricname.RecordsLostExpired: {50, 30},
	} {
		m, _ := r.Set.Metric(name)
		m.SetValues(values)
	}

	got, err := r.RecordPlayback(t.Context())
	if err != nil || got == nil || got.Run != 1 {
		t.Fatalf("no replay of run 1: %v", err)
	}
	if lost := got.Main.Totals.Lost.Last(); lost != 9050 ||
		!strings.Contains(got.Main.Note, "mean loss of all 2 runs") {
		t.Errorf("%d records are lost, want 9,050, with the note %q", lost, got.Main.Note)
	}
	checkUncleanLoss(t, &got.Incidents[0], 9000)
}
