package models

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// What keeps partitions from taking writes costs a day what it costs batch by batch, for as long as it lasts:
// records wait until their producers give them up, others go on, and the last are under way at the end.
func TestRefusedWrites(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	const lasting = `scenario: lasting
duration: 10 min
cluster: {brokers: 6, racks: 3}
topics: [{name: t, assignment: [[1, 2, 3], [2, 3, 4], [3, 4, 5], [4, 5, 6], [5, 6, 1], [6, 1, 2], [1, 3, 5], [2, 4, 6], [3, 5, 1], [4, 6, 2], [5, 1, 3], [6, 2, 4]]}]
producers: [{name: p, topic: t, rate: 24/s, arrivals: even, record_size: 1 KiB, keys: {count: 12000}}]
consumers: [{group: g, topics: [t], members: 3, processing: {time: 1 ms}}]
faults: [{at: 2 min, kind: broker_crash, target: broker 1}]
`
	for _, c := range []struct {
		name, path, value string
		open              bool // something is under way at the end
	}{
		{"no copy is left", "topics.t.assignment", "[[1], [2], [3], [4], [5], [6], [1], [2], [3], [4], [5], [6]]", true},
		{"too few are left", "topics.t.config.min.insync.replicas", "3", true},
		{"too few are there for a while", "faults", "[{at: 2 min, kind: broker_crash, target: broker 1, duration: 5 min}, {at: 2 min, kind: broker_crash, target: broker 2, duration: 5 min}]", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			changes := []scenario.Override{{Path: c.path, Value: c.value}}
			if !c.open {
				changes = append(changes, scenario.Override{Path: "topics.t.config.min.insync.replicas", Value: "2"})
			}
			truth, day := groupOnBothPlanes(t, lasting, 1, changes...)
			for _, m := range []struct {
				name  string
				share float64 // that keys and the first seconds may differ by
			}{{"records.lost.expired", 0.1}, {"records.in_flight_at_end", 0.15}, {"produce.stall", 0.02}, {"records.delivered", 0.02}} {
				want, got := valuesOfDay(truth, m.name)[0], valuesOfDay(day, m.name)[0]
				if math.Abs(got-want) > m.share*want+1 {
					t.Errorf("%s is %g in a day, and %g batch by batch", m.name, got, want)
				}
			}
			if behind := valuesOfDay(day, "lag.time")[0]; behind > 125 {
				t.Errorf("a group is %g s behind, and producers gave up what is older than 120 s", behind)
			}
		})
	}
}

// A run is over when every record has met its end, however long its drain may last, and so are its
// time lines.
func TestTimeLinesEndWithTheRun(t *testing.T) {
	t.Parallel()
	const soon = `scenario: soon
duration: 20 s
drain: 7 d
cluster: {brokers: 3}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 10/s, record_size: 1 KiB}]
consumers: [{group: g, topics: [t], members: 1, processing: {time: 1 ms}}]
`
	batch, day := groupOnBothPlanes(t, soon, 2)
	for _, set := range []struct {
		name  string
		count int
		step  time.Duration
		lines int
	}{
		{"batch by batch", batch.Grid.Count, batch.Grid.Step, len(batch.Series[0].Mean)},
		{"a day", day.Grid.Count, day.Grid.Step, len(day.Series[0].Mean)},
	} {
		if end := time.Duration(set.count-1) * set.step; end < 20*time.Second || end > 22*time.Second || set.lines != set.count {
			t.Errorf("%s: time lines of %d points end at %v", set.name, set.lines, end)
		}
	}
}
