package batch

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models/result/tally"
)

// busyScenarios returns scenarios whose producers draw ranges, by name.
func busyScenarios() map[string]testScenario {
	const (
		cluster = defaultCluster +
			", racks: [a, b, c], config: {broker.session.timeout.ms: 2500, broker.heartbeat.interval.ms: 500}"
		crash = "  - {at: 1200 ms, kind: broker_crash, target: broker 1}\n"
		keys  = ", keys: {count: 50, skew: 0.5}"
		java  = "client: java, config: {acks: 1, linger.ms: 20, buffer.memory: 300000, max.block.ms: 300}"
	)
	busy := func(producer, faults string) testScenario {
		return testScenario{
			clusterYAML: cluster, duration: "3 s", warmup: "200 ms", faultsYAML: faults,
			topicsYAML: "  - {name: events, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, " +
				"1], [3, 1, 2]]}\n",
			producersYAML: "  - {name: p, topic: events, instances: 2, rate: 12000/s, record_size: {mean: 200 B, " +
				"p99: 600 B}, " + producer + "}\n",
			consumersYAML: "  - {group: g, topics: [events], members: 1, processing: {time: 0.01 ms}, " +
				"config: {auto.offset.reset: earliest}}\n",
		}
	}
	all := map[string]testScenario{
		"zone outage": busy(java+", zones: [a, b]", "  - {at: 1 s, kind: rack_loss, target: rack a, duration: 1 s}\n"),
		"crash and new partitions": busy("config: {linger.ms: 30, metadata.max.age.ms: 300, compression.type: lz4}"+
			keys,
			"  - {at: 500 ms, kind: add_partitions, topic: events, partitions: 6}\n  - {at: 2 s, "+
				"kind: producer_crash, target: producer p, duration: 500 ms}\n"),
	}
	for name, processing := range map[string]string{ // order: each has its own entry
		"slow exponential": "time: 1.5 ms, distribution: exponential",
		"lognormal":        "time: 0.03 ms, distribution: lognormal, p99: 0.4 ms",
	} {
		s := busy("config: {linger.ms: 20}", "")
		s.consumersYAML = strings.Replace(s.consumersYAML, "time: 0.01 ms", processing, 1)
		all[name] = s
	}
	for name, client := range map[string]string{ // order: each has its own entries
		"java": java,
		"franz-go": "client: franz-go, config: {acks: 1, linger.ms: 20}, " +
			"client_options: {max_buffered_records: 1500}",
		"librdkafka": "client: librdkafka, config: {acks: 1, linger.ms: 20, queue.buffering.max.messages: 1500}",
	} {
		all[name], all[name+" with keys"] = busy(client, crash), busy(client+keys, crash)
	}
	return all
}

// loadFigures returns, for each of some figures, its value in each run.
func loadFigures(r *testRunner, runs int) map[string][]float64 {
	figures := map[string][]float64{}
	add := func(name string, value float64) { figures[name] = append(figures[name], value) }
	for n := range runs {
		run := r.run(n)
		for _, name := range []string{
			"generated", "acked", "lost.acked", "lost.buffer", "lost.client_crash", "truncated",
		} {
			add(name, run.metricValue("records."+name))
		}
		for _, name := range []string{"produce.latency", "delivery.latency"} {
			for _, q := range []float64{0.25, 0.5, 0.99} {
				add(fmt.Sprint(name, q), run.metricObservation(name).Distribution.Quantile(q))
			}
		}
		add("records per batch", run.metricValue("records.acked")/float64(len(r.runner.world.cluster.batches)))
		add("rate during the fault", run.result.Series[tally.GeneratedRateSeriesIndex].Values[45])
		add("events", float64(r.runner.EventCount()))
	}
	return figures
}

// The tolerance is 4.5 standard errors of the difference of two means, because there are about a hundred comparisons.
// Even spacing within a range also moves a quantile of latency by up to half the gap between two of its records.
func TestRangesAgreeWithSingleRecords(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	const longestGap = time.Millisecond // 6,000 records/s of an instance over 6 partitions
	runs := 10
	for name, s := range busyScenarios() { // order: the subtests are independent
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := s.newRunner(t)
			ranges := loadFigures(r, runs)
			r.runner.model.prepared.recordsPerRange[0] = 1
			singles := loadFigures(r, runs)
			saved := average(singles["events"]) - average(ranges["events"])
			if !(saved > 0.8*average(ranges["generated"])) {
				t.Errorf("ranges save only %.0f events for %.0f records", saved, average(ranges["generated"]))
			}
			delete(ranges, "events")
			for figure, got := range ranges { // order: only reports
				want := singles[figure]
				standardError := math.Sqrt((sampleVariance(got) + sampleVariance(want)) / float64(runs))
				tolerance := 4.5 * standardError
				if strings.Contains(figure, "latency") {
					tolerance += float64(longestGap / 2)
				}
				if !(math.Abs(average(got)-average(want)) <= tolerance) {
					t.Errorf("%s is %.5g with ranges and %.5g with single records, ± %.2g",
						figure, average(got), average(want), tolerance)
				}
			}
		})
	}
}

func sampleVariance(values []float64) float64 {
	mean := average(values)
	sum := 0.0
	for _, v := range values {
		sum += (v - mean) * (v - mean)
	}
	return sum / float64(len(values)-1)
}

func TestRecordingRangesDoesNotChangeResults(t *testing.T) {
	t.Parallel()
	scenarios := busyScenarios()
	blockedAtEnd := scenarios["java with keys"]
	blockedAtEnd.drainTime = "100 ms"
	for _, s := range []testScenario{blockedAtEnd, scenarios["librdkafka"], scenarios["crash and new partitions"]} {
		plain, recorded, eventLog := runWithAndWithoutRecorder(t, mustParse(t, s.yaml()), 0)
		if plain.Fingerprint != recorded.Fingerprint ||
			!slices.Equal(formatResultAsLines(plain), formatResultAsLines(recorded)) {
			t.Errorf("recording changes the results of\n%s", s.yaml())
		}
		checkEventLog(t, recorded, eventLog)
	}
}

// franz-go blocks without a limit, so all records of the outage wait until the producer crashes.
func TestBillionsOfWaitingRecordsAreCounted(t *testing.T) {
	o := testScenario{
		duration: "60 s", drainTime: "1 s",
		topicsYAML: "  - {name: events, partitions: 1, replication_factor: 1, assignment: [[1]]}\n",
		producersYAML: "  - {name: p, topic: events, rate: 50000000/s, arrivals: even, record_size: 20 B, " +
			"client: franz-go}\n",
		faultsYAML: "  - {at: 0 s, kind: broker_crash, target: broker 1}\n  - {at: 59 s, kind: producer_crash, " +
			"target: producer p}\n",
	}.newRunner(t).run(0)
	assertBetween(t, "records.generated", o.metricValue("records.generated"), 2.9e9, 3e9)
	assertBetween(t, "records.lost.client_crash", o.metricValue("records.lost.client_crash"), 2.9e9, 3e9)
}
