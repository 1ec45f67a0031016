package batch

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"
)

// recordCompletionTimes runs the scenario once and returns the times at which records were
// processed, in ascending order.
func (s *testRunner) recordCompletionTimes() []time.Duration {
	s.t.Helper()
	_, eventLog, err := s.runner.Record(s.t.Context(), 0)
	if err != nil {
		s.t.Fatal(err)
	}
	var at []time.Duration
	for _, r := range eventLog.ProcessedRecords {
		for k := range r.Count {
			at = append(at, r.At+(r.LastAt-r.At)*time.Duration(k)/time.Duration(max(1, r.Count-1)))
		}
	}
	return at
}

// TestProcessingRateTracksDownstreamSlowdowns checks that a consumer with a backlog processes
// threads ÷ (time × factor) records per second, where factor is the current slowdown, regardless of
// poll boundaries. A paused consumer processes nothing. A record keeps the factor that applied when
// it started, so the test ignores half a second after each change.
func TestProcessingRateTracksDownstreamSlowdowns(t *testing.T) {
	const timePerRecord = 5 * time.Millisecond
	for _, c := range []struct {
		client, distribution string
		threads              int
		relativeStdDev       float64 // standard deviation of a record's processing time, relative to the mean
	}{
		{"java", "fixed", 1, 0},
		{"java", "exponential", 3, 1},
		{"franz-go", "fixed", 3, 0},
		{"franz-go", "lognormal, p99: 20 ms", 1, 0.8},
	} {
		t.Run(fmt.Sprintf("%s, %s, %d", c.client, c.distribution, c.threads), func(t *testing.T) {
			at := testScenario{
				duration: "40 s",
				producersYAML: "  - {name: p, topic: events, rate: 1000/s, record_size: 100 B, client: java, " +
					"config: {acks: 1}}\n",
				consumersYAML: fmt.Sprintf("  - {group: g, topics: [events], members: 1, client: %s, "+
					"processing: {time: %s, distribution: %s, threads: %d}, config: {max.poll.records: 5000}}\n",
					c.client, timePerRecord, c.distribution, c.threads),
				faultsYAML: `  - {at: 10 s, kind: slow_downstream, target: member 1 of g, factor: 3, duration: 10 s}
  - {at: 15 s, kind: slow_downstream, target: clients, factor: 2, duration: 10 s}
  - {at: 30 s, kind: consumer_pause, target: member 1 of g, duration: 5 s}
`,
			}.newRunner(t).recordCompletionTimes()
			for _, phase := range []struct {
				from, to time.Duration
				factor   float64
			}{
				{5 * time.Second, 10 * time.Second, 1},
				{10 * time.Second, 15 * time.Second, 3},
				{15 * time.Second, 20 * time.Second, 6},
				{20 * time.Second, 25 * time.Second, 2},
				{25 * time.Second, 30 * time.Second, 1},
				{30 * time.Second, 35 * time.Second, math.Inf(1)},
				{35 * time.Second, 40 * time.Second, 1},
			} {
				from := phase.from + 500*time.Millisecond
				to := phase.to
				n := 0
				for _, a := range at {
					if a >= from && a < to {
						n++
					}
				}
				want := float64(c.threads) * (to - from).Seconds() / timePerRecord.Seconds() / phase.factor
				// The tolerance is four standard errors of a renewal process, plus one record per
				// thread at each edge, plus 2 % for the client's overhead.
				tolerance := 4*c.relativeStdDev*math.Sqrt(want) + float64(c.threads) + 0.02*want
				assertBetween(t, fmt.Sprintf("records from %v to %v", from, to), float64(n), want-tolerance,
					want+tolerance)
			}
		})
	}
}

// Threads with a fixed time leave nothing to chance, so ranges must finish exactly when single records do. The
// consumer has a backlog, so that its polls are full.
func TestThreadsFinishRangesLikeSingleRecords(t *testing.T) {
	t.Parallel()
	r := testScenario{
		duration: "3 s", drainTime: "100 ms",
		producersYAML: "  - {name: p, topic: events, rate: 10000/s, arrivals: even, record_size: 100 B, " +
			"client: java, config: {linger.ms: 20}}\n",
		consumersYAML: "  - {group: g, topics: [events], members: 1, processing: {time: 5 ms, distribution: fixed, " +
			"threads: 7}}\n",
		faultsYAML: `  - {at: 500 ms, kind: slow_downstream, target: member 1 of g, factor: 3, duration: 600 ms}
  - {at: 1500 ms, kind: consumer_pause, target: member 1 of g, duration: 300 ms}
  - {at: 2500 ms, kind: consumer_crash, target: member 1 of g}
`,
	}.newRunner(t)
	ranges := r.recordCompletionTimes()
	rangeCount := len(r.runner.world.cluster.records)
	r.runner.model.prepared.recordsPerRange[0] = 1
	singles := r.recordCompletionTimes()
	if len(singles) < 2000 || !slices.Equal(ranges, singles) {
		t.Errorf("%d records finish in ranges, and %d singly or at other times", len(ranges), len(singles))
	}
	if rangeCount > len(singles)/2 {
		t.Errorf("%d processed records took %d ranges", len(singles), rangeCount)
	}
}

// TestCrashedConsumerCountsOnlyFinishedRecords checks that a crashed consumer is credited only with
// the records that it had time to finish: ten seconds at 20 times the normal processing time, and
// then one second at normal speed.
func TestCrashedConsumerCountsOnlyFinishedRecords(t *testing.T) {
	reads := testScenario{
		duration: "20 s",
		producersYAML: "  - {name: p, topic: events, rate: 1000/s, record_size: 100 B, client: java, " +
			"config: {acks: 1}}\n",
		consumersYAML: "  - {group: g, topics: [events], members: 1, processing: {time: 10 ms, " +
			"distribution: fixed}, config: {max.poll.records: 5000}}\n",
		faultsYAML: `  - {at: 5 s, kind: slow_downstream, target: member 1 of g, factor: 20, duration: 10 s}
  - {at: 16 s, kind: consumer_crash, target: member 1 of g}
`,
	}.newRunner(t).recordCompletionTimes()
	n := 0
	for _, at := range reads {
		if at >= 5*time.Second {
			n++
		}
	}
	assertBetween(t, "records from the fault to the end", float64(n), 50+80, 50+102)
}
