package models_test

import (
	"math"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/result"
)

// twoTenants write 400 KB/s each for two minutes, over two brokers. A full fetch has two whole batches.
const twoTenants = `scenario: neighbours
duration: 2 min
drain: 5 min
replications: 1
cluster: {brokers: 2, hardware: m7g.xlarge, config: {offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1}}
topics:
  - {name: a, partitions: 4, replication_factor: 1}
  - {name: b, partitions: 4, replication_factor: 1}
users: [{name: team, config: {producer_byte_rate: 200000}}, {name: readers, config: {consumer_byte_rate: 200000}}]
producers:
  - {name: p, topic: a, rate: 20/s, record_size: 20000 B, arrivals: even, config: {acks: 1, delivery.timeout.ms: 600000}}
  - {name: q, topic: b, rate: 20/s, record_size: 20000 B, arrivals: even, config: {acks: 1, delivery.timeout.ms: 600000}}
consumers:
  - {group: g, topics: [a], members: 2, processing: {time: 1 ms}, config: {max.partition.fetch.bytes: 40200}}
  - {group: h, topics: [b], members: 2, processing: {time: 1 ms}, config: {max.partition.fetch.bytes: 40200}}
`

// A reckoning is what a metric comes to by hand, and how far off a plane may be.
type reckoning struct {
	metric       string
	want, within float64
}

// TestNeighboursInSecondsAndDays holds both planes against arithmetic. A quota's windows let up to 11 s of it pass
// early, so that times are known to that.
func TestNeighboursInSecondsAndDays(t *testing.T) {
	const nodes = "{members: 2, start: 40 s}"
	var stock impact.Stock
	for _, c := range []struct {
		name string
		sets []string
		want []reckoning
	}{
		{"a producer with twice its quota takes twice as long", []string{"producers.p.config.producer_byte_rate=100000"}, []reckoning{
			{"produce.latency{producer=p}", 120, 12},
			{"lag.time{group=g}", 120, 12},
			{"throttled.time", 240, 24},
			{"records.delivered", 4800, 0},
			{"produce.latency{producer=q}", 0, 0.1},
		}},
		{"within its quota it notices nothing", []string{"producers.p.config.producer_byte_rate=300000"}, []reckoning{
			{"produce.latency{producer=p}", 0, 0.1}, {"throttled.time", 0, 0},
		}},
		{
			"what finds no room is dropped: half of it, less the buffer",
			[]string{"producers.p.config={acks: 1, producer_byte_rate: 100000, buffer.memory: 2000000, max.block.ms: 0}"},
			[]reckoning{{"records.lost.buffer", 1100, 120}, {"records.lost.expired", 0, 0}},
		},
		{
			"what waits for too long expires: all but 150 s of the quota",
			[]string{"producers.p.config={acks: 1, producer_byte_rate: 100000, delivery.timeout.ms: 30000, request.timeout.ms: 25000}"},
			[]reckoning{{"records.lost.expired", 900, 120}, {"records.lost.buffer", 0, 0}},
		},
		{
			"with acks=0 it is the socket that holds it back",
			[]string{"producers.p.config={acks: 0, producer_byte_rate: 100000, buffer.memory: 2000000, max.block.ms: 0}"},
			[]reckoning{{"records.lost.buffer", 1100, 120}, {"records.lost.unconfirmed", 0, 0}},
		},
		{"producers share their user's quota", []string{"producers.p.user=team", "producers.q.user=team"}, []reckoning{
			{"produce.latency", 120, 24}, {"records.delivered", 4800, 0},
		}},
		{"a group with twice its quota takes twice as long", []string{"consumers.g.config.consumer_byte_rate=100000"}, []reckoning{
			{"lag.time{group=g}", 120, 12}, {"lag.time{group=h}", 0, 0.1}, {"records.delivered", 4800, 0}, {"rebalances", 0, 0},
		}},
		{"groups share their user's quota", []string{"consumers.g.user=readers", "consumers.h.user=readers", "drain=20 s"}, []reckoning{
			{"records.delivered", 2800, 240},
		}},
		{
			"a lost node is waited for, and the session of its members",
			[]string{"consumers.g.nodes={members: 2, start: 70 s}", "faults=[{at: 10 s, kind: node_loss, target: node of g}]"},
			[]reckoning{{"nodes.wait", 70, 0}, {"nodes.time", 120, 0}, {"lag.time{group=g}", 75, 6}, {"lag.time{group=h}", 0, 0.1}},
		},
		{
			"its members are evicted first",
			[]string{"consumers.g.nodes={members: 2, start: 10 s, evict_after: 60 s}", "faults=[{at: 10 s, kind: node_loss, target: node of g}]"},
			[]reckoning{{"nodes.wait", 10, 0}, {"lag.time{group=g}", 75, 6}},
		},
		{
			"it takes members of other groups along",
			[]string{"consumers.g.nodes={members: 4, start: 70 s}", "consumers.h.nodes={members: 4, start: 70 s}", "faults=[{at: 10 s, kind: node_loss, target: node of g}]"},
			[]reckoning{{"nodes.wait{group=h}", 70, 0}, {"lag.time{group=h}", 75, 6}},
		},
		{
			"a member gets the room that another group frees",
			[]string{
				"consumers.g.nodes=" + nodes, "consumers.g.autoscaler={kind: schedule, steps: [{at: 0 s, members: 2}, {at: 30 s, members: 3}]}",
				"consumers.h.nodes=" + nodes, "consumers.h.autoscaler={kind: schedule, steps: [{at: 0 s, members: 2}, {at: 45 s, members: 1}]}",
			},
			[]reckoning{{"nodes.wait", 15, 0}, {"consumers.time{group=g}", 2*120 + 75, 4}},
		},
	} {
		for _, plane := range []string{"batch", "flow"} {
			t.Run(c.name+"/"+plane, func(t *testing.T) {
				t.Parallel()
				set, err := models.Simulate(t.Context(), parsed(t, "neighbours", []byte(twoTenants), c.sets...),
					models.Options{Plane: plane, Workers: 1, Version: "test", Incidents: fewIncidents, Stock: &stock})
				if err != nil {
					t.Fatal(err)
				}
				for _, r := range c.want {
					if got := highest(t, set, r.metric); math.Abs(got-r.want) > r.within {
						t.Errorf("%s is %g, want %g ± %g", r.metric, got, r.want, r.within)
					}
				}
			})
		}
	}
}

// TestBackfillEvictsOthers: a group that is 21 s behind finds that in a page cache of 28 s, and catches up in about a
// second. Beside a backfill it reads from the disks, which give it no more than its 525 MB in 3 s.
func TestBackfillEvictsOthers(t *testing.T) {
	t.Parallel()
	var stock impact.Stock
	for _, plane := range []string{"batch", "flow"} {
		drain := func(sets ...string) float64 {
			set, err := models.Simulate(t.Context(), embedded(t, "backfill", append(sets, "replications=1")...),
				models.Options{Plane: plane, Workers: 1, Version: "test", Incidents: fewIncidents, Stock: &stock})
			if err != nil {
				t.Fatal(err)
			}
			return highest(t, set, "lag.drain{group=live}")
		}
		if alone, beside := drain("faults.0.duration=90 s"), drain(); alone > 2 || beside < 3 {
			t.Errorf("%s: it catches up in %g s alone, and in %g s beside a backfill", plane, alone, beside)
		}
	}
}

// TestDaySaysWhatItLeavesOutOfQuotas: 10 requests a second to a broker take more than 0.01 % of a thread, and less than 1 %.
func TestDaySaysWhatItLeavesOutOfQuotas(t *testing.T) {
	t.Parallel()
	var stock impact.Stock
	for percent, warns := range map[string]bool{"0.01": true, "1": false} {
		set, err := models.Simulate(t.Context(), parsed(t, "neighbours", []byte(twoTenants), "consumers.g.config.request_percentage="+percent),
			models.Options{Plane: "flow", Workers: 1, Version: "test", Incidents: fewIncidents, Stock: &stock})
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(strings.Join(set.Warnings, "\n"), "group g is throttled by request_percentage") != warns {
			t.Errorf("at %s %% the warnings are %q", percent, set.Warnings)
		}
	}
}

func highest(t *testing.T, set *result.Set, name string) float64 {
	t.Helper()
	m, found := set.Metric(name)
	if !found {
		t.Fatalf("there is no %s", name)
	}
	return set.Greatest(m).Value
}
