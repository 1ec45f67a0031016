package batch

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim"
)

// allClientKindsScenario has one client of each kind that a network fault can target.
const allClientKindsScenario = `scenario: links
duration: 10 s
drain: 1 s
cluster: {brokers: 3}
topics: [{name: a, partitions: 3, replication_factor: 3}, {name: b, partitions: 3, replication_factor: 3}]
producers:
  - {name: app, topic: a, rate: 10/s, record_size: 100 B, instances: 2}
services:
  shop: {instances: 2, threads: 4, time: 1 ms, publishes: b}
requests: [{name: users, to: shop, rate: 5/s, record_size: 100 B}]
consumers:
  - {group: copy, topics: [a], members: 2, forward: b, processing: {time: 1 ms}}
  - {group: read, topics: [b], members: 3, nodes: {members: 2, start: 1 min}, processing: {time: 1 ms}}
faults:
`

// affectedClientsAt runs allClientKindsScenario with the given faults. It returns the clients whose
// link to broker 1 is affected at time when, each with its delay or "cut".
func affectedClientsAt(t *testing.T, faults string, when time.Duration) (affected []string) {
	t.Helper()
	model, err := New(mustParse(t, allClientKindsScenario+faults))
	if err != nil {
		t.Fatal(err)
	}
	seen := false
	(&testRunner{t, model.NewRunner()}).runWithHook(0, func(w *world, _ *sim.Event) {
		if seen || w.engine.Now() < simTime(when) || w.net.linkFaults == nil {
			return
		}
		seen = true
		for node := nodeID(w.topology.brokerAndControllerCount); int(node) < w.topology.nodeCount; node++ {
			var name string
			if i := w.memberOf(node); i >= 0 {
				name = fmt.Sprintf("member:%s/%d",
					w.topology.spec.Groups[w.topology.members[i].groupIndex].Name, w.topology.members[i].indexInGroup+1)
			} else {
				p := w.topology.producers[w.producerOf(node)]
				name = fmt.Sprintf("%s/%d", w.topology.spec.Producers[p.specIndex].Name, p.instanceIndex+1)
			}
			if link := w.net.linkFaults[w.net.linkIndex(node, 0)]; link.blockingFaultCount > 0 {
				affected = append(affected, name+"=cut")
			} else if link.delay > 0 {
				affected = append(affected, name+"="+link.delay.String())
			}
		}
	})
	return affected
}

func TestNetworkFaultAffectsOnlyItsTarget(t *testing.T) {
	for target, want := range map[string]string{
		"producer app":       "app/1 app/2",
		"producer shop":      "shop/1 shop/2",
		"instance 2 of shop": "shop/2",
		"service shop":       "shop/1 shop/2",
		// Targeting a consumer also cuts off the producer through which it forwards records.
		"member 2 of copy": "copy/2 member:copy/2",
		"members of read":  "member:read/1 member:read/2 member:read/3",
		"node of read":     "member:read/1 member:read/2",
	} {
		for _, between := range []string{"[[" + target + "], [broker 1]]", "[[broker 1, broker 2], [" + target + "]]"} {
			got := strings.Join(affectedClientsAt(t, "  - {at: 1 s, kind: partition, between: "+between+"}\n",
				2*time.Second), " ")
			got = strings.ReplaceAll(got, "=cut", "")
			if got != want {
				t.Errorf("%s cuts off %q, want %q", between, got, want)
			}
		}
	}
}

func TestOverlappingNetworkFaultsHealIndependently(t *testing.T) {
	const faults = `  - {at: 1 s, kind: network_delay, target: members of read, delay: 10 ms, duration: 4 s}
  - {at: 2 s, kind: network_delay, between: [[member 1 of read, members of read], [broker 1]], delay: 5 ms, duration: 5 s}
  - {at: 3 s, kind: network_loss, target: member 2 of read, loss: 100 %, duration: 3 s}
`
	for when, want := range map[time.Duration][]string{
		3500 * time.Millisecond: {"member:read/1=15ms", "member:read/2=cut", "member:read/3=15ms"},
		5500 * time.Millisecond: {"member:read/1=5ms", "member:read/2=cut", "member:read/3=5ms"},
		6500 * time.Millisecond: {"member:read/1=5ms", "member:read/2=5ms", "member:read/3=5ms"},
		7500 * time.Millisecond: nil,
	} {
		if got := affectedClientsAt(t, faults, when); !slices.Equal(got, want) {
			t.Errorf("at %s: %v, want %v", when, got, want)
		}
	}
}

func TestNetworkFaultBetweenClientsIsSkipped(t *testing.T) {
	_, rep, _ := runWithAndWithoutRecorder(t, mustParse(t,
		allClientKindsScenario+"  - {at: 1 s, kind: partition, between: [[producer app], [members of read]]}\n"), 0)
	if diag.Index(rep.TypedWarnings, diag.FaultSkipped) < 0 {
		t.Errorf("warnings: %q", rep.TypedWarnings)
	}
}

// TestRestartedMemberStaysCutOff checks that a consumer that restarts during a network partition is
// still cut off, and resumes reading once the partition heals.
func TestRestartedMemberStaysCutOff(t *testing.T) {
	for _, client := range []string{"java", "franz-go"} {
		o := testScenario{
			duration:      "40 s",
			producersYAML: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B}\n",
			consumersYAML: "  - {group: g, topics: [events], members: 1, client: " + client +
				", processing: {time: 0.1 ms}}\n",
			faultsYAML: "  - {at: 2 s, kind: consumer_stop, target: members of g, duration: 3 s}\n" +
				"  - {at: 4 s, kind: partition, between: [[member 1 of g], [broker 1, broker 2, broker 3]], " +
				"duration: 20 s}\n",
		}.newRunner(t).run(0)
		lag := o.mustMaxOfDistribution("lag.time")
		// The lag lasts from the stop until the partition heals, plus a connection attempt of up to
		// 20 s and the rebalance.
		assertBetween(t, client+": lag in seconds", float64(lag)/1e9, 22, 46)
		assertBetween(t, client+": produce.stall", o.metricValue("produce.stall"), 0, 1)
		assertBetween(t, client+": records delivered", o.metricValue("records.delivered"),
			o.metricValue("records.generated"), o.metricValue("records.generated"))
	}
}

// TestIsolatedProducerDoesNotBlockOtherTransactions checks that cutting off one producer does not
// delay another's transactions, even if the isolated one is listed first in the scenario.
func TestIsolatedProducerDoesNotBlockOtherTransactions(t *testing.T) {
	o := testScenario{
		topicsYAML: defaultTopic + "  - {name: other, partitions: 1, replication_factor: 3}\n",
		producersYAML: "  - {name: victim, topic: other, rate: 10/s, record_size: 100 B}\n" +
			"  - {name: p, topic: events, rate: 20/s, record_size: 100 B, config: {transactional.id: p}}\n",
		consumersYAML: "  - {group: g, topics: [events], members: 1, processing: {time: 0.1 ms}, " +
			"config: {isolation.level: read_committed}}\n",
		faultsYAML: "  - {at: 4 s, kind: network_loss, target: producer victim, loss: 100 %, duration: 20 s}\n",
	}.newRunner(t).run(0)
	lag := o.mustMaxOfDistribution("lag.time")
	assertBetween(t, "lag in seconds", float64(lag)/1e9, 0, 2)
}

func TestNetworkFaultOfOneClientHasItsOwnCause(t *testing.T) {
	for _, c := range []struct{ fault, metric, kind string }{
		{"partition, between: [[member 1 of g], [broker 1, broker 2, broker 3]]", "lag.time", "dead_member"},
		{"network_delay, target: members of g, delay: 2 s", "lag.time", "link"},
		{"partition, between: [[broker 1], [producer p]]", "produce.stall", "dead_connection"},
		{"network_delay, target: producer p, delay: 2 s", "produce.stall", "link"},
	} {
		_, rep, s := runWithAndWithoutRecorder(t, mustParse(t, testScenario{
			duration:      "70 s",
			producersYAML: "  - {name: p, topic: events, rate: 10/s, record_size: 100 B}\n",
			consumersYAML: "  - {group: g, topics: [events], members: 2, processing: {time: 0.1 ms}}\n",
			faultsYAML:    "  - {at: 4 s, duration: 60 s, kind: " + c.fault + "}\n",
		}.yaml()), 0)
		if e := explainRun(t, s, rep, c.metric); e.Kind != c.kind {
			t.Errorf("%s: the cause is %s, want %s: %s", c.fault, e.Kind, c.kind, e.Why)
		}
	}
}

// TestOverlappingSlowdownsHealIndependently checks that the end of a short slowdown does not end a
// longer one that surrounds it.
func TestOverlappingSlowdownsHealIndependently(t *testing.T) {
	slowest := func(faults string) float64 {
		latency, _ := testScenario{
			duration: "10 s", warmup: "6 s", faultsYAML: faults,
			producersYAML: "  - {name: p, topic: events, rate: 5/s, record_size: 100 B}\n",
		}.newRunner(t).run(0).maxOfDistribution("produce.latency")
		return float64(latency)
	}
	const long = "  - {at: 1 s, kind: slow_cpu, target: broker 1, factor: 200}\n"
	alone := slowest(long)
	assertBetween(t, "latency without a fault, relative to the slowdown", slowest("")/alone, 0, 0.4)
	// Allow a factor of two, which covers the random variation of the largest of 20 latencies.
	assertBetween(t, "latency after the short slowdown, relative to the long one alone",
		slowest(long+"  - {at: 2 s, kind: slow_cpu, target: broker 1, factor: 2, duration: 1 s}\n")/alone, 0.5, 2)
}
