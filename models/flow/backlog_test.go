package flow

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// TestStateIsLoadedFirst: when a member dies the others load its part of the state before
// they read its partitions, and go on from the last checkpoint.
func TestStateIsLoadedFirst(t *testing.T) {
	t.Parallel()
	const dies = "faults: [{at: 10 min, kind: consumer_crash, target: member 2 of g}]\n"
	const restore = 100 * unit.ByteRate(unit.MB)
	for _, c := range []struct {
		load, checkpoint time.Duration
	}{{0, time.Second}, {10 * time.Second, time.Second}, {10 * time.Second, time.Minute}} {
		// Each of 12 partitions takes so long to load, and each of the three others gets one.
		state := scenario.State{Size: unit.Bytes(float64(restore) * 12 * c.load.Seconds()), Checkpoint: c.checkpoint, Restore: restore}
		spec := specOf(t, hour+dies)
		spec.Groups[0].State = &state
		g := live(spec)
		const session = 45 * time.Second // and a heartbeat of 3 s, until the others hear of it
		if pause := g.seen.pause - c.load; pause < session-3*time.Second || pause > session+4*time.Second {
			t.Errorf("nobody read for %v; the session takes %v, the state %v", g.seen.pause, session, c.load)
		}
		if most := 300 * c.checkpoint.Seconds(); g.seen.again[0] <= 0 || g.seen.again[0] > most {
			t.Errorf("%.0f records were processed again; 300 a second came since a checkpoint at most %v ago", g.seen.again[0], c.checkpoint)
		}
	}
}

// TestRetentionOvertakesReaders who are away for 40 min, where segments of a minute are kept
// for ten.
func TestRetentionOvertakesReaders(t *testing.T) {
	t.Parallel()
	const away = "faults: [{at: 10 min, kind: consumer_stop, target: members of g, duration: 40 min}]\n"
	const minute = 60 * 1200.0 // records
	for _, c := range []struct {
		name, topic, reset string
		deleted, skipped   float64 // minutes
	}{
		{"by time", "{retention.ms: 600000, segment.ms: 60000}", "earliest", 29.5, 0},
		// 12 partitions get 100 KiB/s each: 6,000 KiB a minute.
		{"by size", "{retention.bytes: 61440000, segment.bytes: 6144000}", "earliest", 29.5, 0},
		{"read on from the end", "{retention.ms: 600000, segment.ms: 60000}", "latest", 29.5, 10.5},
		{"kept", "{retention.ms: -1}", "latest", 0, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := readersOf(t, hour+away, "topics.t.config", c.topic, "consumers.g.config", "{auto.offset.reset: "+c.reset+"}",
				"cluster.config.log.retention.check.interval.ms", "60000")
			e := g.ends[0]
			for _, x := range []struct {
				what      string
				got, want float64
			}{{"deleted", e.deleted, c.deleted}, {"skipped", e.skipped, c.skipped}, {"still waiting", e.waits, 0}} {
				// A segment more or less, by when its last look was.
				if x.got < (x.want-1)*minute || x.got > (x.want+1)*minute || x.want == 0 && x.got > 1 {
					t.Errorf("%.1f minutes of records were %s, want %.1f", x.got/minute, x.what, x.want)
				}
			}
		})
	}
}

// TestASilentTopicExpires: its active segment goes too, once nothing has come for retention.ms.
// Until minute 10 all was read; what came until minute 20 is old from minute 30 on.
func TestASilentTopicExpires(t *testing.T) {
	t.Parallel()
	const minute = 60 * 1200.0 // records
	g := readersOf(t, hour+"faults: [{at: 10 min, kind: consumer_stop, target: members of g, duration: 40 min}]\n",
		"producers.p.rate", "{shape: steps, steps: [{at: 0 s, rate: 1200/s}, {at: 20 min, rate: 0/s}]}", "topics.t.config", "{retention.ms: 600000}")
	if got := g.ends[0].deleted; got < 9.9*minute || got > 10.1*minute {
		t.Errorf("%.1f minutes of records were deleted, want 10", got/minute)
	}
}

// TestLooksAtOldSegments: brokers look every 5 min from their own starts on, and not all of them
// as the day does. Members are away from minute 10 to 25; records are kept for a minute, in segments
// of one. So the last look deletes 9 to 13 minutes of unread records, by when it is.
func TestLooksAtOldSegments(t *testing.T) {
	t.Parallel()
	const minute, days = 60 * 1200.0, 100
	spec := specOf(t, hour+"faults: [{at: 10 min, kind: consumer_stop, target: members of g, duration: 15 min}]\n",
		"topics.t.config", "{retention.ms: 60000, segment.ms: 60000}")
	sum := 0.0
	for seed := range uint64(days) {
		sum += liveOf(spec, seed).ends[0].deleted / minute
	}
	// Whole minutes from 9 to 13 have a standard deviation of 1.4, and a mean of 100 a tenth of it.
	if mean := sum / days; mean < 10.5 || mean > 11.5 {
		t.Errorf("%.2f minutes of records were deleted in the mean, want 11", mean)
	}
}
