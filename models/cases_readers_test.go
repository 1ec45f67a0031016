package models_test

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
)

// TestCaseDatabaseSlow: records begun after the recovery are fast again, however many a
// poll hands out: the longest lag is the 10 s, within the second that the 100 records
// read meanwhile may have been ahead of or behind the others.
func TestCaseDatabaseSlow(t *testing.T) {
	effort.Slow(t)
	for _, records := range []string{"500", "1"} {
		spec := caseOf(t, "database-slow-for-10s", "replications=2", "consumers.workers.config.max.poll.records="+records)
		for _, lag := range valuesOf(t, simulate(t, spec, 2), "lag.time") {
			if lag < 9 || lag > 12 {
				t.Errorf("polls of %s: the longest lag is %.1f s, want about 11", records, lag)
			}
		}
	}
}

// TestCasePartitionsAdded: with latest a group never reads what new partitions get before
// it looks at them: their share of the load, for as long as the producer has heard of them
// earlier, which metadata.max.age.ms bounds.
func TestCasePartitionsAdded(t *testing.T) {
	effort.Slow(t)
	const share, added = 100 * 6.0 / 16, 10
	spec := caseOf(t, "partitions-added-latest")
	skipped, expected := 0.0, 0.0
	for n := range 5 {
		told, _, err := models.Follow(t.Context(), spec, models.Options{}, n)
		if err != nil {
			t.Fatal(err)
		}
		written, looked := told.End, told.End
		for i := range told.Appends {
			if a := &told.Appends[i]; a.Partition >= added && told.Batches[a.Batch].Producer != eventlog.Nobody {
				written = min(written, a.At)
			}
		}
		for i := range told.Positions {
			if p := &told.Positions[i]; p.Partition >= added {
				looked = min(looked, p.At)
			}
		}
		for i := range told.Records {
			if told.Records[i].End == eventlog.LostSkipped {
				skipped++
			}
		}
		if late := looked - written; late > 0 {
			expected += share * late.Seconds()
			if late > 310*time.Second {
				t.Errorf("replication %d: the group looks %v after the producer, more than metadata.max.age.ms and a rebalance", n, late)
			}
		}
	}
	// 10 % is how far apart measurement and this product were at the most.
	if expected == 0 || skipped < 0.9*expected || skipped > 1.1*expected {
		t.Errorf("%g records are never read, want %.0f", skipped, expected)
	}
}

// TestCaseStateLoadedAnew: how long a member loads what it takes over hangs on itself, and not on the machines of the brokers:
// it returns, and gets six partitions of 8.3 GB, one after the other.
func TestCaseStateLoadedAnew(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	for restore, most := range map[string]float64{"200 MB/s": 250, "1 GB/s": 50} {
		longest := map[string]float64{}
		for _, machine := range []string{"m7g.xlarge", "i3en.2xlarge"} {
			set := simulateOn(t, caseOf(t, "state-loaded-anew", "replications=1", "cluster.hardware="+machine, "consumers.sums.state.restore="+restore), "flow", nil)
			longest[machine] = valuesOf(t, set, "lag.time")[0]
		}
		one, other := longest["m7g.xlarge"], longest["i3en.2xlarge"]
		// What is there when it begins to load the last of them waits to be read, and its records come since.
		if one < most || one > 1.2*most+60 || math.Abs(one-other) > 0.02*one {
			t.Errorf("%s: up to %.0f s behind, and with other brokers %.0f s; loading takes %.0f s", restore, one, other, most)
		}
	}
}

// TestOldRecordsComeFromTheDisk: what brokers no longer have in memory is read as fast as their disks give it,
// in seconds as in days, and also when nobody writes any more.
func TestOldRecordsComeFromTheDisk(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	for _, plane := range []string{"batch", "flow"} {
		// 60 s behind after 70, with less than 10 MB/s of the 20 that come; then for the minute of the drain.
		set := simulateOn(t, caseOf(t, "backlog-on-slow-disk"), plane, nil)
		for _, lag := range valuesOf(t, set, "lag.time") {
			if lag < 140 || lag > 170 {
				t.Errorf("%s: they are up to %.0f s behind, want about 155", plane, lag)
			}
		}
	}
	for _, drain := range valuesOf(t, simulateOn(t, caseOf(t, "backlog-in-a-quiet-night"), "flow", nil), "lag.drain") {
		if drain < 600 || drain > 720 { // 270 GB, less what is in memory, at 393 MB/s
			t.Errorf("it is level after %.0f s", drain)
		}
	}
}

// TestCaseMemberOfAFramework: one of four members restarts within 5 s. Kafka Streams leaves no group on closing, so that the others get
// its partitions when its session of 45 s is over; Connect starts a lost task again after 5 minutes, though its worker is back.
func TestCaseMemberOfAFramework(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	for _, c := range []struct {
		framework string
		lag       [2]float64
		away      float64 // both in seconds
	}{{"streams", [2]float64{44, 50}, 5}, {"spring", [2]float64{0, 4}, 5}, {"connect", [2]float64{0, 4}, 300}} {
		for _, plane := range []string{"batch", "flow"} {
			set := simulateOn(t, caseOf(t, "member-of-a-framework", "replications=1", "consumers.sums.framework="+c.framework), plane, nil)
			if lag := valuesOf(t, set, "lag.time")[0]; lag < c.lag[0] || lag > c.lag[1] {
				t.Errorf("%s, %s: up to %.1f s behind, want %v", c.framework, plane, lag, c.lag)
			}
			if away := 4*12*60 - valuesOf(t, set, "consumers.time")[0]; math.Abs(away-c.away) > 1 {
				t.Errorf("%s, %s: the member is away for %.1f s, want %.0f", c.framework, plane, away, c.away)
			}
		}
	}
}

// TestCaseOneMemberOfAFastTopic keeps up with 20,000 records a second: it is milliseconds behind, in both planes.
func TestCaseOneMemberOfAFastTopic(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	for _, plane := range []string{"batch", "flow"} {
		for _, lag := range valuesOf(t, simulateOn(t, caseOf(t, "one-member-of-a-fast-topic", "duration=15 s", "replications=1"), plane, nil), "lag.time") {
			if lag <= 0 || lag > 0.05 {
				t.Errorf("%s: it is up to %v s behind", plane, lag)
			}
		}
	}
}

// TestCaseTwoTopicsOneOvertaken: what a group has still to read of one topic is deleted, and what it has of the other is not.
func TestCaseTwoTopicsOneOvertaken(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	set := simulateOn(t, caseOf(t, "two-topics-one-overtaken"), "flow", nil)
	all, read, deleted := valuesOf(t, set, "records.generated")[0], valuesOf(t, set, "records.delivered")[0], valuesOf(t, set, "records.lost.retention")[0]
	if deleted < 0.4*all || deleted > 0.5*all || read < 0.4*all {
		t.Errorf("of %v records %v were read and %v deleted; half of them are kept", all, read, deleted)
	}
}
