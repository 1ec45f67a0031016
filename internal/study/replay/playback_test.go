package replay_test

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/study/replay"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/playback"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func parseScenario(t *testing.T, text string) *scenario.Spec {
	t.Helper()
	spec, problems := parse.Scenario("test.yaml", []byte(text), parse.Options{})
	if spec == nil {
		t.Fatal(problems)
	}
	spec.Replications = 1
	spec.Precision = nil
	return spec
}

// recordPlayback simulates one run and records its replay. It checks that the replay shows exactly the
// losses of that run. In the batch model, a replay exists only if the fingerprints are equal.
func recordPlayback(t *testing.T, spec *scenario.Spec, model string) *result.Set {
	t.Helper()
	r := replay.Replayer{Spec: spec, Cache: &models.Cache{}}
	set, err := models.Rerun(t.Context(), spec, models.Options{Plane: model, Workers: 1, Cache: r.Cache}, 0)
	if err != nil {
		t.Fatal(err)
	}
	r.Set = set
	if set.Replay, err = r.RecordPlayback(t.Context()); err != nil || set.Replay == nil {
		t.Fatalf("no replay: %v", err)
	}
	shown := map[string]int64{}
	for _, l := range set.Replay.Main.Losses {
		shown[l.Metric] = l.Records.At(set.Replay.Main.End)
	}
	for _, metric := range explain.LossMetrics {
		if float64(shown[metric]) != set.MeanOrZero(metric) {
			t.Errorf("%s is %d in the replay and %g in the result", metric, shown[metric], set.MeanOrZero(metric))
		}
	}
	return set
}

func checkEvent(t *testing.T, s *playback.Scene, text string, from, to playback.Millis) {
	t.Helper()
	i := slices.IndexFunc(s.Events, func(e playback.Event) bool { return strings.Contains(e.Text, text) })
	if i < 0 || s.Events[i].At < from || s.Events[i].At > to {
		t.Errorf("want %q first between %d and %d ms in %v", text, from, to, s.Events)
	}
}

func smallScenario(producerConfig, faults string) string {
	return `scenario: small
duration: 60 s
cluster: {brokers: 3, racks: 3, controllers: 1}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 50/s, record_size: 100 B, config: {` + producerConfig + `}}]
consumers: [{group: g, topics: [t], members: 1, processing: {time: 1 ms}}]
faults: [` + faults + `]`
}

func TestReplayShowsFailoverInBothModels(t *testing.T) {
	t.Parallel()
	for _, model := range []string{"batch", "flow"} {
		t.Run(model, func(t *testing.T) {
			t.Parallel()
			text := smallScenario("acks: all", `{at: 10 s, kind: broker_crash, target: leader of t-0, duration: 15 s},
  {at: 50 s, kind: consumer_pause, target: member 1 of g, duration: 8 s}`)
			r := recordPlayback(t, parseScenario(t, text), model).Replay
			s := &r.Main
			p := &r.Main.Partitions[0]
			checkEvent(t, s, "went down", 10_000, 10_000)
			// The session of 9 s began at the last heartbeat, up to 2 s earlier, and is checked every 1.125 s.
			checkEvent(t, s, "moved the leadership of t-0", 17_000, 20_200)
			checkEvent(t, s, "Consumer 1 of g stopped", 50_000, 50_000)
			old := p.Leader.At(0)
			replica := p.Replicas[slices.IndexFunc(p.Replicas, func(r playback.Replica) bool {
				return int64(r.Broker) == old
			})]
			if p.Leader.At(16_000) != old || p.Leader.At(21_000) == old ||
				replica.State.At(21_000) != playback.OutOfSync || replica.State.Last() != playback.InSync {
				t.Errorf("leader %v, old leader's replica %v", p.Leader, replica.State)
			}
			state := s.Nodes[old-1].State
			if state.At(9_999) != playback.Running || state.At(24_999) != playback.Down ||
				state.Last() != playback.Running {
				t.Errorf("old leader's state %v", state)
			}
			// Each value is 50 records/s times 6 or 10 s. The margin is 4 standard deviations of a Poisson
			// count of 500, and the 20 records between two samples.
			for name, x := range map[string][2]int64{
				"buffer":         {s.Producers[0].Buffered.At(16_000), 300},
				"high watermark": {p.HighWatermark.At(16_000), 500},
				"group lag":      {s.Groups[0].Lag.At(56_000), 300},
				"consumer lag":   {s.Groups[0].Members[0].Lag.At(56_000), 300},
			} {
				if max(x[0]-x[1], x[1]-x[0]) > 110 {
					t.Errorf("the %s is %d, want about %d", name, x[0], x[1])
				}
			}
		})
	}
}

func TestRecordsAreShownAsLostWhenTheyAreLost(t *testing.T) {
	t.Parallel()
	const (
		crash   = "{at: 10 s, kind: broker_crash, target: leader of t-0}"
		timeout = "request.timeout.ms: 2000, delivery.timeout.ms: 4000"
	)
	for _, c := range []struct {
		name, model, config, faults, event string
		from, to                           playback.Millis
	}{
		{
			"a replaced leader resumes", "batch", "acks: 1",
			"{at: 10 s, kind: broker_pause, target: leader of t-0, duration: 12 s}", "acknowledged and then lost", 22_000, 23_000,
		},
		{
			"a follower takes over", "batch", "acks: 1",
			"{at: 8 s, kind: partition, between: [[broker 1, broker 2], [broker 3]], duration: 3 s}, " +
				"{at: 8 s, kind: partition, between: [[broker 1], [broker 2]], duration: 3 s}, " + crash,
			"acknowledged and then lost",
			17_000, 20_200,
		},
		{"the delivery timeout expires", "batch", timeout, crash, "ran out of time", 13_900, 15_000},
		{"the delivery timeout expires", "flow", timeout, crash, "ran out of time", 13_900, 15_000},
		{
			"the producer dies", "batch", "acks: all",
			crash + ", {at: 15 s, kind: producer_crash, target: producer p, duration: 1 s}", "with a producer", 15_000,
			16_000,
		},
	} {
		t.Run(c.name+"/"+c.model, func(t *testing.T) {
			t.Parallel()
			s := &recordPlayback(t, parseScenario(t, smallScenario(c.config, c.faults)), c.model).Replay.Main
			checkEvent(t, s, c.event, c.from, c.to)
			if lost := s.Totals.Lost; lost.At(c.from-1) != 0 || lost.At(c.to) == 0 {
				t.Errorf("lost records over time: %v", lost)
			}
		})
	}
}

func TestLargeClusterShowsAffectedPart(t *testing.T) {
	t.Parallel()
	s := &recordPlayback(t, parseScenario(t, `scenario: large
duration: 24 h
cluster: {brokers: 60, racks: 3, controllers: 3}
topics: [{name: t, partitions: 1200, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 5000/s, record_size: 100 B}]
consumers: [{group: g, topics: [t], members: 100, processing: {time: 1 ms}}]
faults:
  - {at: 8 h, kind: broker_crash, target: broker 57, duration: 10 min}
  - {at: 9 h, kind: consumer_crash, target: member 93 of g}`), "flow").Replay.Main
	hasBroker := slices.ContainsFunc(s.Nodes, func(n playback.Node) bool { return n.ID == 57 })
	hasConsumer := slices.ContainsFunc(s.Groups[0].Members, func(m playback.Member) bool { return m.Number == 93 })
	hasOtherLeader := slices.ContainsFunc(s.Partitions, func(p playback.Partition) bool { return p.Leader.At(0) != 57 })
	if !hasBroker || !hasConsumer || hasOtherLeader ||
		!strings.Contains(s.Note, "12 of 60 brokers, 12 of 1,200 partitions and 12 of 100 consumers") {
		t.Errorf("failed broker: %t, failed consumer: %t, partitions of other leaders: %t; %s",
			hasBroker, hasConsumer, hasOtherLeader, s.Note)
	}
	if got := s.Totals.UnderReplicated.Peak().Value; got != 1200*3/60 {
		t.Errorf("%d partitions are under-replicated, want all 60 of the broker", got)
	}
}

func TestReplayIsStoredAndEscaped(t *testing.T) {
	t.Parallel()
	set := recordPlayback(t,
		parseScenario(t, smallScenario("acks: 1", "{at: 10 s, kind: broker_stop, target: broker 1}")), "batch")
	set.Replay.Main.Events[0].Text = "</script><img>"
	var stored, page, again bytes.Buffer
	if err := set.WriteJSON(&stored); err != nil {
		t.Fatal(err)
	}
	read, err := result.Read(&stored)
	if err != nil || render.WriteHTML(&page, set) != nil || render.WriteHTML(&again, read) != nil {
		t.Fatal("cannot read or render the result: ", err)
	}
	if page.String() != again.String() || strings.Contains(page.String(), "<img") ||
		!strings.Contains(page.String(), "&lt;img&gt;") {
		t.Error("the page changes when the result is stored, or does not list the event as text")
	}
	for _, damaged := range []string{"[1]", "[5,1,4,2]"} {
		if json.Unmarshal([]byte(damaged), new(playback.Track)) == nil {
			t.Errorf("the track %s is accepted", damaged)
		}
	}
}

// The size of a report grows with its brokers, topics, consumers, clusters and services.
func TestReportsOfLargeScenariosStayBelowThreeMegabytes(t *testing.T) {
	t.Parallel()
	effort.Long(t)
	for _, name := range []string{
		"upgrade-51-brokers", "keystone-day", "netflix-day-autoscaled", "payments-across-regions", "playback-migration",
	} {
		t.Run(name, func(t *testing.T) {
			file, _ := scenarios.ByName(name)
			spec := parseScenario(t, string(file.Source))
			var page bytes.Buffer
			set := recordPlayback(t, spec, "auto")
			if err := render.WriteHTML(&page, set); err != nil || page.Len() >= 3e6 {
				t.Fail()
			}
			t.Logf("%s model, %d bytes", set.Plane, page.Len())
		})
	}
}

func TestReplayShowsLagOfShareGroup(t *testing.T) {
	t.Parallel()
	text := strings.Replace(smallScenario("acks: all", ""), "members: 1, processing: {time: 1 ms}",
		"protocol: share, members: 1, config: {max.poll.records: 10}, processing: {time: 100 ms, distribution: fixed}",
		1)
	for _, model := range []string{"batch", "flow"} {
		// The lag grows by 50 - 10 records/s. The margin is 4 standard deviations of 1,500 arrivals, plus
		// the growth during the flow model's step of up to 3 s.
		g := recordPlayback(t, parseScenario(t, text), model).Replay.Main.Groups[0]
		if lag := g.Lag.At(30_000); !g.IsShared || lag < 1200-275 || lag > 1200+275 {
			t.Errorf("%s model: shared is %t and the lag is %d, want about 1,200", model, g.IsShared, lag)
		}
	}
}

func TestLargeTopicAndBusyAutoscalerDoNotHideAnOutage(t *testing.T) {
	t.Parallel()
	s := &recordPlayback(t, parseScenario(t, `scenario: crowded
duration: 24 h
cluster: {brokers: 3, zones: [a, b, c], controllers: 3, config: {min.insync.replicas: 2}}
topics: [{name: large, partitions: 48, replication_factor: 3}, {name: small, partitions: 3, replication_factor: 2}]
producers: [{name: p, topic: large, rate: 300/s, record_size: 100 B}, {name: q, topic: small, rate: 10/s, record_size: 100 B}]
consumers: [{group: g, topics: [large], members: 4, zones: none, processing: {time: 20 ms}, autoscaler: {kind: keda, lag_threshold: 1000, min: 1, max: 48}}]
faults: [{at: 22 h, kind: zone_loss, target: zone b, duration: 1 min}]`), "flow").Replay.Main
	if !slices.ContainsFunc(s.Partitions, func(p playback.Partition) bool {
		return p.Topic == "small" && len(p.BelowMinISR) > 0
	}) {
		t.Error("the unavailable topic is not shown")
	}
	if !strings.Contains(s.Note, " events") {
		t.Errorf("the scenario has too few events for this test: %s", s.Note)
	}
	const outage = 22 * 3_600_000
	checkEvent(t, s, "Zone b was lost", outage, outage)
	checkEvent(t, s, "fell below min.insync.replicas", outage, outage+30_000)
}

func TestISRFallsBelowItsMinimumOnlyWhenTwoBrokersAreOut(t *testing.T) {
	t.Parallel()
	set := recordPlayback(t, parseScenario(t, `
scenario: roll-does-not-wait
duration: 2 h
cluster: {brokers: 3, controllers: 3, zones: [a, b, c], hardware: m7g.large, config: {min.insync.replicas: 2}}
topics: [{name: orders, partitions: 12, replication_factor: 3}]
producers: [{name: shop, topic: orders, rate: 2000/s, record_size: 1 KiB, config: {acks: all}}]
faults: [{at: 1 h, kind: rolling_restart, duration: 2 min}]
`), "flow")
	// A step takes 128 s with the shutdown and the startup.
	const secondStop, thirdStop, handover = 3_728_000, 3_856_000, 1000
	flag := set.Replay.Main.Partitions[0].BelowMinISR
	if flag.At(3_600_000+handover) != 0 || flag.At(secondStop+handover)+flag.At(thirdStop+handover) == 0 {
		t.Errorf("the ISR is below its minimum at %v, want the second or third stop", flag)
	}
}
