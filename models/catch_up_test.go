package models_test

import (
	"math"
	"testing"

	"gonum.org/v1/gonum/stat"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
)

// meanMetricOfRegressionScenario runs a regression scenario with overrides and returns the mean of a metric.
func meanMetricOfRegressionScenario(t *testing.T, name, metric string, overrides ...string) float64 {
	t.Helper()
	_, set := runRegressionScenario(t, name, overrides...)
	return stat.Mean(metricValuesPerRun(t, set, metric), nil)
}

// TestBrokerReplacementUnderReplicatesAsLongAsDiskLoss compares under_replicated.time after
// replace_broker and after disk_loss. It allows a difference of 1 %, because a crash is detected 9
// s later than a controlled shutdown.
func TestBrokerReplacementUnderReplicatesAsLongAsDiskLoss(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	const name, metric = "replacement-above-half-load", "under_replicated.time"
	replaced := meanMetricOfRegressionScenario(t, name, metric)
	lost := meanMetricOfRegressionScenario(t, name, metric, "faults.0.kind=disk_loss")
	if !(math.Abs(lost/replaced-1) < 0.01) {
		t.Errorf("%s is %.0f s after replace_broker and %.0f s after disk_loss", metric, replaced, lost)
	}
}

// TestOngoingUnderReplicationCountsUntilRunEnds covers each way in which a broker can stay out of the
// ISR. Each of the 12 partitions may count up to 15 s less, which is the time until the fault is
// detected.
func TestOngoingUnderReplicationCountsUntilRunEnds(t *testing.T) {
	t.Parallel()
	const want = 12 * 6 * 3600
	for _, fault := range []string{
		"kind: broker_stop",
		"kind: broker_crash",
		"kind: broker_pause, duration: 7 h",
		"kind: disk_loss, duration: 350 min",
		"kind: replace_broker, duration: 7 h",
		"kind: machine_loss, duration: 359 min",
	} {
		got := meanMetricOfRegressionScenario(t, "unfinished-replacement", "under_replicated.time",
			"faults=[{at: 6 h, target: broker 1, "+fault+"}]")
		if !(got <= want && got >= want-12*15) {
			t.Errorf("%s: under_replicated.time is %.0f s, want %d s", fault, got, want)
		}
	}
}

func TestUnfinishedReassignmentCannotPassTimeObjective(t *testing.T) {
	t.Parallel()
	spec, set := runRegressionScenario(t, "unfinished-replacement",
		"objectives=[max(reassign.time) < 1 h, max(reassign.time) < 7 h]")
	for i, want := range []result.Verdict{result.Fail, result.NoData} {
		if got := objectives.Evaluate(set, spec)[i]; got.Verdict != want {
			t.Errorf("%s: %s (%s), want %s", got.Expression, got.Verdict, got.Words, want)
		}
	}
}

// TestOutagesOngoingAtEndOfRunAreCounted stops the only replica of one topic and the only consumer
// of another for the last 40 s of load. Both models must count that time, or mark the metric as
// unfinished.
func TestOutagesOngoingAtEndOfRunAreCounted(t *testing.T) {
	t.Parallel()
	spec := mustParse(t, "open", []byte(`scenario: open
duration: 60 s
drain: 5 s
replications: 1
cluster: {brokers: 4}
topics: [{name: a, partitions: 1, replication_factor: 1, assignment: [[4]]}, {name: b, partitions: 1, replication_factor: 1, assignment: [[1]]}]
producers: [{name: p, topic: a, rate: 20/s, record_size: 100 B}, {name: q, topic: b, rate: 20/s, record_size: 100 B}]
consumers: [{group: g, topics: [b], members: 1, processing: {time: 1 ms}}]
faults: [{at: 20 s, kind: broker_stop, target: broker 4}, {at: 20 s, kind: consumer_stop, target: members of g}]
`))
	var cache models.Cache
	for _, model := range []string{"batch", "flow"} {
		set := simulateWithModel(t, spec, model, &cache)
		for _, name := range []string{"leaderless.time", "produce.stall", "rebalance.pause"} {
			// Allow up to 45 s, because the metric may include the 5 s after the producers stop.
			if got := metricValuesPerRun(t, set, name); len(got) == 0 || !(got[0] > 38 && got[0] < 46) {
				t.Errorf("%s: %s is %v s, want 40 to 45 s", model, name, got)
			}
		}
		for _, name := range []string{"leader.failover", "lag.drain"} {
			if m, _ := set.Metric(name); m.Unfinished.Runs != 1 {
				t.Errorf("%s: %s is not marked as unfinished", model, name)
			}
		}
	}
}

// TestLogRecoveryInTheFlowModel compares the time for which each of 100 partitions is
// under-replicated with the downtime plus the log recovery. It allows 15 s for detecting the fault,
// starting and catching up.
func TestLogRecoveryInTheFlowModel(t *testing.T) {
	t.Parallel()
	// Expected log recovery times in seconds, with and without page cache: MB to read divided by MB/s.
	const cached, cold = (86400 - 9664) / 131.072, 86400 / 131.072
	for _, c := range []struct {
		name      string
		want      float64
		overrides []string
	}{
		{"an orderly stop needs none", 60, []string{"faults.0.kind=broker_stop"}},
		{"a lost machine has no page cache", 60 + cold, []string{"faults.0.kind=machine_loss"}},
		{"segments roll by size", 60 + (26400-9664)/131.072, []string{"topics.events.config.segment.bytes=300000000"}},
		{"segments roll by time", 60 + (14400-9664)/131.072, []string{"topics.events.config.segment.ms=36000000"}},
		{
			"one thread",
			60 + 86400/250.,
			[]string{"cluster.hardware=i3en.2xlarge", "cluster.config.num.recovery.threads.per.data.dir=1"},
		},
		{
			"four threads",
			60 + 86400/1000.,
			[]string{"cluster.hardware=i3en.2xlarge", "cluster.config.num.recovery.threads.per.data.dir=4"},
		},
		{"a stop during recovery restarts it", 360 + cached, []string{
			"faults=[{at: 24 h, kind: broker_crash, target: broker 1, duration: 1 min}, {at: 1445 min, " +
				"kind: broker_stop, target: broker 1, duration: 1 min}]",
		}},
	} {
		got := meanMetricOfRegressionScenario(t, "log-recovery-of-full-segments", "under_replicated.time",
			c.overrides...) / 100
		if !(math.Abs(got-c.want) <= 15) {
			t.Errorf("%s: each partition is under-replicated for %.0f s, want %.0f s", c.name, got, c.want)
		}
	}
}

// TestYearlyModelWaitsForLongLogRecovery uses crashes whose log recovery exceeds the two hours that
// are initially simulated after an incident. Each of 100 partitions has half a 1 GiB segment on
// average, which two threads check at 4 MB/s. The 20 % tolerance covers four standard errors of 40
// runs with 12 crashes each, and the catch-up time.
func TestYearlyModelWaitsForLongLogRecovery(t *testing.T) {
	t.Parallel()
	spec := mustParse(t, "year", []byte(`scenario: year
duration: 8760 h
replications: 40
cluster: {brokers: 3, hardware: {profile: m7g.xlarge, recovery_rate: 2 MB/s}}
topics: [{name: events, partitions: 100, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 1 MB/s, record_size: 1 KB}]
faults: [{process: exponential, mtbf: 2190 h, each: broker, kind: broker_crash, duration: 1 min}]
`))
	const want = 12 * 100 * (100 * (1 << 29) / 4e6)
	got := stat.Mean(metricValuesPerRun(t, simulateWithModel(t, spec, "years", new(models.Cache)),
		"under_replicated.time"), nil)
	if !(math.Abs(got/want-1) < 0.2) {
		t.Errorf("under_replicated.time is %.3g s a year, want %.3g s", got, want)
	}
}

// TestPartitionerAvoidsPartitionBelowMinISR checks that the avoid_under_replicated partitioner
// stops writing to a partition below min.insync.replicas. Only the records of the first seconds may
// expire: 200 per second until the brokers are fenced after 9 s. The batch model loses about 1,600.
func TestPartitionerAvoidsPartitionBelowMinISR(t *testing.T) {
	t.Parallel()
	got := meanMetricOfRegressionScenario(t, "buffer-drains-during-a-long-outage", "records.lost.expired",
		"producers=[{name: app, topic: events, rate: 4000/s, record_size: 1 KiB, client: java, "+
			"partitioner: avoid_under_replicated, config: {acks: all, max.block.ms: 0}}]")
	if !(got >= 500 && got <= 4000) {
		t.Errorf("%.0f records expired, want 500 to 4,000", got)
	}
}

// TestReassignmentBlamesSlotsThatLeaveLeadersIdle moves two partitions from different leaders to the
// same three brokers. Each leader's throttle is divided among three replicas, so a second slot
// doubles the speed.
func TestReassignmentBlamesSlotsThatLeaveLeadersIdle(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, slots := range []string{"1", "2"} {
		_, set := runRegressionScenario(t, "one-move-is-limited-by-its-fetcher", "duration=10 min", "cluster.brokers=6",
			"topics.events.assignment=[[1, 2, 3], [2, 3, 1]]",
			"faults.0.to=[4, 5, 6]", "faults.0.throttle=30 MB/s", "faults.0.moves_per_broker="+slots)
		if set.Reassignment == nil {
			t.Fatalf("%s slots: the result has no reassignment", slots)
		}
		messages.Check(t, "moves_per_broker="+slots, set.Reassignment.LimitedBy)
	}
}

// TestReassignmentReportsItsLimitAndProgress ends the load after half of the 98.5 min that the moves
// take. With a throttle of 10 MB/s, they gain 9 MB/s instead of 58.8 MB/s.
func TestReassignmentReportsItsLimitAndProgress(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		override string
		copied   float64
	}{
		{"faults.0.throttle=300 MB/s", 0.5},
		{"faults.0.throttle=10 MB/s", 0.5 * 9 / 58.8},
		{"faults.0.moves_per_broker=4", 0.5 * 2 * 57.8 / 58.8},
	} {
		_, set := runRegressionScenario(t, "one-move-is-limited-by-its-fetcher", "duration=50.25 min", c.override)
		got := set.Reassignment
		if got == nil || !(math.Abs(got.CopiedFraction-c.copied) <= 0.01) {
			t.Fatalf("%s: got %+v, want %.2f copied", c.override, got, c.copied)
		}
		messages.Check(t, c.override, got.LimitedBy)
	}
}
