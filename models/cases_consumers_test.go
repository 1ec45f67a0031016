package models_test

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
)

// TestMaxLagMatchesDownstreamSlowdownDuration slows down a consumer's database for 10 s. Records
// whose processing starts after the slowdown must be fast again, for any max.poll.records. The
// maximum lag is therefore 10 s, give or take a second for the 100 records processed during the
// slowdown.
func TestMaxLagMatchesDownstreamSlowdownDuration(t *testing.T) {
	for _, records := range []string{"500", "1"} {
		spec := loadTestdataScenario(t, "database-slow-for-10s", "replications=2",
			"consumers.workers.config.max.poll.records="+records)
		for _, lag := range metricValuesPerRun(t, simulate(t, spec, 2), "lag.time") {
			if !(lag >= 9 && lag <= 12) {
				t.Errorf("polls of %s: the longest lag is %.1f s, want about 11", records, lag)
			}
		}
	}
}

// TestAddedPartitionsSkipRecordsWithResetLatest checks that, with auto.offset.reset=latest, a group
// skips the records written to new partitions before the group discovers them. The expected loss is
// the new partitions' record rate times the time from the first write until the discovery.
// metadata.max.age.ms limits that time.
func TestAddedPartitionsSkipRecordsWithResetLatest(t *testing.T) {
	const newPartitionRate, added = 100 * 6.0 / 16, 10
	spec := loadTestdataScenario(t, "partitions-added-latest")
	skipped := 0.0
	expected := 0.0
	for n := range 5 {
		log, _, err := models.RecordEventLog(t.Context(), spec, models.Options{}, n)
		if err != nil {
			t.Fatal(err)
		}
		firstWrite := log.EndTime
		firstPosition := log.EndTime
		for i := range log.LeaderAppends {
			if a := &log.LeaderAppends[i]; a.Partition >= added && log.Batches[a.Batch].Producer != eventlog.NoIndex {
				firstWrite = min(firstWrite, a.At)
			}
		}
		for i := range log.ConsumerPositionChanges {
			if p := &log.ConsumerPositionChanges[i]; p.Partition >= added {
				firstPosition = min(firstPosition, p.At)
			}
		}
		for i := range log.Records {
			if log.Records[i].Outcome == eventlog.LostSkipped {
				skipped += float64(log.Records[i].Count)
			}
		}
		if delay := firstPosition - firstWrite; delay > 0 {
			expected += newPartitionRate * delay.Seconds()
			if delay > 310*time.Second {
				t.Errorf("replication %d: the group looks %v after the producer, "+
					"more than metadata.max.age.ms and a rebalance", n, delay)
			}
		}
	}
	// The tolerance is 10 %, the largest deviation from the expected number that has been observed.
	if expected == 0 || !(skipped >= 0.9*expected && skipped <= 1.1*expected) {
		t.Errorf("%g records are never read, want %.0f", skipped, expected)
	}
}

// TestStateRestoreTimeIsIndependentOfBrokerHardware restarts a member, which then restores six
// partitions of 8.3 GB one after another. The time depends only on the member's restore rate.
func TestStateRestoreTimeIsIndependentOfBrokerHardware(t *testing.T) {
	t.Parallel()
	for restore, restoreSeconds := range map[string]float64{"200 MB/s": 250, "1 GB/s": 50} {
		longest := map[string]float64{}
		for _, machine := range []string{"m7g.xlarge", "i3en.2xlarge"} {
			set := simulateWithModel(t, loadTestdataScenario(t, "state-loaded-anew", "replications=1",
				"cluster.hardware="+machine, "consumers.sums.state.restore="+restore), "flow", nil)
			longest[machine] = metricValuesPerRun(t, set, "lag.time")[0]
		}
		one := longest["m7g.xlarge"]
		other := longest["i3en.2xlarge"]
		// The lag also includes the backlog that exists when the last partition starts restoring,
		// and the records that arrive afterwards.
		if !(one >= restoreSeconds && one <= 1.2*restoreSeconds+60) || !(math.Abs(one-other) <= 0.02*one) {
			t.Errorf("%s: up to %.0f s behind, and with other brokers %.0f s; loading takes %.0f s",
				restore, one, other, restoreSeconds)
		}
	}
}

// TestColdReadsAreLimitedByDiskThroughput checks, in both models, that records which have left the
// page cache are consumed at the speed of the disks, even after producers have stopped.
func TestColdReadsAreLimitedByDiskThroughput(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	for _, model := range []string{"batch", "flow"} {
		// The consumer group is 60 s behind after 70 s. It then reads from disk at less than 10
		// MB/s while 20 MB/s are produced, and its lag keeps growing in the minute after the
		// producers stop.
		set := simulateWithModel(t, loadTestdataScenario(t, "backlog-on-slow-disk"), model, nil)
		for _, lag := range metricValuesPerRun(t, set, "lag.time") {
			if !(lag >= 140 && lag <= 170) {
				t.Errorf("%s: they are up to %.0f s behind, want about 155", model, lag)
			}
		}
	}
	for _, drain := range metricValuesPerRun(t,
		simulateWithModel(t, loadTestdataScenario(t, "backlog-in-a-quiet-night"), "flow", nil), "lag.drain") {
		// Expect the time to read 270 GB, less the cached part, from disk at 393 MB/s.
		if !(drain >= 600 && drain <= 720) {
			t.Errorf("it is level after %.0f s", drain)
		}
	}
}

// TestConsumerRestartLagDependsOnClientFramework restarts one of four members within 5 s. Kafka Streams does
// not leave the group on close, so its partitions are reassigned only when its 45 s session
// expires. Connect restarts a lost task after 5 minutes, even though its worker is back.
func TestConsumerRestartLagDependsOnClientFramework(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		framework string
		lag       [2]float64
		downtime  float64 // expected downtime of the consumer; it and the lag range are in seconds
	}{{"streams", [2]float64{44, 50}, 5}, {"spring", [2]float64{0, 4}, 5}, {"connect", [2]float64{0, 4}, 300}} {
		for _, model := range []string{"batch", "flow"} {
			set := simulateWithModel(t, loadTestdataScenario(t, "member-of-a-framework", "replications=1",
				"consumers.sums.framework="+c.framework), model, nil)
			if lag := metricValuesPerRun(t, set, "lag.time")[0]; !(lag >= c.lag[0] && lag <= c.lag[1]) {
				t.Errorf("%s, %s: up to %.1f s behind, want %v", c.framework, model, lag, c.lag)
			}
			downtime := 4*12*60 - metricValuesPerRun(t, set, "consumers.time")[0]
			if !(math.Abs(downtime-c.downtime) <= 1) {
				t.Errorf("%s, %s: the member is away for %.1f s, want %.0f", c.framework, model, downtime, c.downtime)
			}
		}
	}
}

// TestSingleConsumerKeepsUpWithHighRate checks that one consumer of 20,000 records/s lags by only
// milliseconds in both models.
func TestSingleConsumerKeepsUpWithHighRate(t *testing.T) {
	t.Parallel()
	for _, model := range []string{"batch", "flow"} {
		for _, lag := range metricValuesPerRun(t, simulateWithModel(t,
			loadTestdataScenario(t, "one-member-of-a-fast-topic", "duration=15 s", "replications=1"), model, nil),
			"lag.time") {
			if !(lag > 0 && lag <= 0.05) {
				t.Errorf("%s: it is up to %v s behind", model, lag)
			}
		}
	}
}

// TestRetentionDeletesBacklogOfOneTopicOnly checks that retention deletes a group's backlog in one
// topic and leaves its backlog in the other topic intact.
func TestRetentionDeletesBacklogOfOneTopicOnly(t *testing.T) {
	t.Parallel()
	set := simulateWithModel(t, loadTestdataScenario(t, "two-topics-one-overtaken"), "flow", nil)
	generated, delivered, deleted := metricValuesPerRun(t, set, "records.generated")[0],
		metricValuesPerRun(t, set, "records.delivered")[0], metricValuesPerRun(t, set, "records.lost.retention")[0]
	if !(deleted >= 0.4*generated && deleted <= 0.5*generated) || !(delivered >= 0.4*generated) {
		t.Errorf("of %v records %v were read and %v deleted; half of them are kept", generated, delivered, deleted)
	}
}
