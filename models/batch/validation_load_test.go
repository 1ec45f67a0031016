package batch

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/host"
)

// variableLoadScenario is a cluster of three brokers in containers. Its format arguments are the
// record rate and the client library.
const variableLoadScenario = `
scenario: loaded
duration: 4 s
warmup: 1 s
drain: 60 s
cluster: {brokers: 3, racks: 3, hardware: container}
topics:
  - {name: events, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: p, topic: events, instances: 4, rate: %d/s, record_size: 1 KiB, client: %s, config: {acks: all, linger.ms: 5}}
consumers:
  - {group: g, topics: [events], members: 3, protocol: cooperative, client: %[2]s, processing: {time: 0.005 ms},
     config: {partition.assignment.strategy: cooperative-sticky}}
`

// TestLightLoadLatencyIsMostlyLinger checks that a lightly loaded cluster in containers responds
// within a few milliseconds, most of which is the 5 ms linger time. Warmed-up Kafka 4.3.1 brokers
// in containers had a median of about 5 ms.
func TestLightLoadLatencyIsMostlyLinger(t *testing.T) {
	for _, client := range []string{"java", "franz-go"} {
		r := runScenarioOnce(t, fmt.Sprintf(variableLoadScenario, 2000, client))
		for _, name := range []string{"produce.latency", "delivery.latency"} {
			d := findObservation(t, &r, name).Distribution
			median := quantileMillis(d, 0.5)
			tail := quantileMillis(d, 0.999)
			t.Logf("%s %s: median %.2f ms, p99.9 %.2f ms", client, name, median, tail)
			// Expect a median of a few ms, which includes the 0.08 ms round trip and the append.
			// The p99.9 latency must not exceed twice the 5 ms linger time.
			if !(median >= 2 && median <= 8) || !(tail <= 10) {
				t.Errorf("%s %s: median %.2f ms, p99.9 %.2f ms; want 2 to 8 and at most 10", client, name, median, tail)
			}
		}
	}
}

// TestThroughputPlateausAtCPUSaturation checks that latency rises with load until the CPUs are
// saturated and throughput levels off. No replica may leave the ISR, and every record must arrive
// eventually.
func TestThroughputPlateausAtCPUSaturation(t *testing.T) {
	type point struct{ latency, throughput, cpu float64 }
	run := func(rate int) point {
		w := runWorldUntil(t, fmt.Sprintf(variableLoadScenario, rate, "java"), 2*time.Second)
		acked, before := w.cluster.metrics.ackedRecords, w.net.machines.host.Usage(w.engine.Now(), 0)
		w.advanceTo(4 * time.Second)
		p := point{throughput: float64(w.cluster.metrics.ackedRecords-acked) / 2}
		p.cpu = w.net.machines.host.Usage(w.engine.Now(), 0).Utilization(host.CPU, before)
		for !w.runFinished && w.dispatchNextEvent() {
			continue
		}
		w.finishRun()
		if w.invariantViolation != nil {
			t.Fatal(w.invariantViolation)
		}
		p.latency = w.cluster.metrics.produceLatency[0].Quantile(0.5) / float64(time.Millisecond)
		if shrinks := w.cluster.metrics.topics[0].isrShrinks; shrinks > 0 {
			t.Errorf("%d/s: %d shrinks of an ISR", rate, shrinks)
		}
		got := w.cluster.metrics.deliveryLatency[0].Count()
		want := w.cluster.metrics.produceLatency[0].Count()
		if got != want {
			t.Errorf("%d/s: %d records processed, %d acknowledged", rate, got, want)
		}
		t.Logf("%6d/s offered: %6.0f/s acknowledged, median latency %7.1f ms, processors %.0f %%",
			rate, p.throughput, p.latency, 100*p.cpu)
		return p
	}
	rates := []int{10_000, 40_000, 80_000, 160_000}
	points := make([]point, len(rates))
	for i, rate := range rates {
		points[i] = run(rate)
	}
	for i := 1; i < len(points); i++ {
		if !(points[i].latency > points[i-1].latency) {
			t.Errorf("median latency %.1f ms at %d/s, %.1f ms at %d/s",
				points[i].latency, rates[i], points[i-1].latency, rates[i-1])
		}
	}
	if low := points[0]; !(low.throughput >= 9_800 && low.throughput <= 10_200) || !(low.cpu <= 0.5) {
		t.Errorf("at 10,000/s: %.0f/s acknowledged with processors at %.0f %%", low.throughput, 100*low.cpu)
	}
	// Doubling the load on a saturated cluster barely changes throughput. The 15 % tolerance allows
	// for fuller batches, which cost less per record.
	if a, b := points[2], points[3]; !(b.throughput >= a.throughput*0.85 && b.throughput <= a.throughput*1.15) {
		t.Errorf("%.0f/s acknowledged at 80,000/s and %.0f/s at 160,000/s", a.throughput, b.throughput)
	}
	if !(points[3].cpu >= 0.95) {
		t.Errorf("processors at %.0f %% where the cluster does not keep up", 100*points[3].cpu)
	}
}
