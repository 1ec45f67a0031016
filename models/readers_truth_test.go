package models

import (
	"fmt"
	"slices"
	"testing"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// groupOnBothPlanes runs a scenario batch by batch and as a day, with other seeds.
func groupOnBothPlanes(t *testing.T, text string, runs int, overrides ...scenario.Override) (truth, day *result.Set) {
	t.Helper()
	sets := make([]*result.Set, 2)
	for i, plane := range []string{"batch", "flow"} {
		overrides := append([]scenario.Override{{Path: "replications", Value: fmt.Sprint(runs)}, {Path: "seed", Value: fmt.Sprint(i + 1)}}, overrides...)
		spec, problems := scenarios.Parse("group.yaml", []byte(text), overrides)
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		set, err := Simulate(t.Context(), spec, Options{Plane: plane, Workers: 2, Incidents: 4})
		if err != nil {
			t.Fatal(err)
		}
		sets[i] = set
	}
	return sets[0], sets[1]
}

// TestCommitsAgainstTruth: when a group commits decides what a crash or a rebalance costs it.
// The member in question has a backlog, so that its polls bring 500 records.
func TestCommitsAgainstTruth(t *testing.T) {
	effort.Slow(t)
	const group = `scenario: commits
duration: 40 s
drain: 60 s
warmup: 2 s
cluster: {brokers: 3, hardware: container}
topics: [{name: t, partitions: 4, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 400/s, record_size: 1 KiB, client: java}]
consumers: [{group: g, topics: [t], members: 2, processing: {time: 1 ms}, client: java, protocol: cooperative, config: {session.timeout.ms: 6000}}]
faults:
`
	const dies = "  - {at: 5 s, kind: slow_downstream, target: member 1 of g, factor: 10}\n  - {at: 20 s, kind: consumer_crash, target: member 1 of g}\n"
	const another = "  - {at: 5 s, kind: slow_downstream, target: member 1 of g, factor: 6}\n  - {at: 12 s, kind: consumer_stop, target: member 2 of g, duration: 10 s}\n"
	for _, c := range []struct{ commit, fault, costs, not string }{
		{"after_each_poll", dies, "records.duplicated.consumed", "records.lost.skipped"},
		{"before_processing", dies, "records.lost.skipped", "records.duplicated.consumed"},
		{"after_processing", another, "records.duplicated.consumed", "records.lost.skipped"},
	} {
		truth, day := groupOnBothPlanes(t, group+c.fault, 20, scenario.Override{Path: "consumers.g.commit", Value: c.commit})
		v := compareMeans(valuesOfDay(truth, c.costs), valuesOfDay(day, c.costs), 0.2)
		t.Logf("%s: %s: %s", c.commit, c.costs, v.words)
		if v.apart || stat.Mean(valuesOfDay(day, c.costs), nil) < 100 {
			t.Errorf("%s: %s: %s; 20 %% is allowed, and it is a good part of a poll", c.commit, c.costs, v.words)
		}
		if n := floats.Sum(valuesOfDay(day, c.not)) + floats.Sum(valuesOfDay(truth, c.not)); n > 0 {
			t.Errorf("%s: %s is %g in all runs, want none", c.commit, c.not, n)
		}
	}
}

// TestRetentionAgainstTruth: all members are away for a minute, and records are kept for 15 s.
func TestRetentionAgainstTruth(t *testing.T) {
	effort.Slow(t)
	const group = `scenario: retention
duration: 90 s
drain: 60 s
warmup: 2 s
cluster: {brokers: 3, hardware: container, config: {log.retention.check.interval.ms: 1000}}
topics: [{name: t, partitions: 4, replication_factor: 3, config: {retention.ms: 15000, segment.ms: 3000}}]
producers: [{name: p, topic: t, rate: 400/s, record_size: 1 KiB, client: java}]
consumers: [{group: g, topics: [t], members: 2, processing: {time: 1 ms}, client: java, protocol: cooperative}]
faults:
  - {at: 10 s, kind: consumer_stop, target: member 1 of g, duration: 60 s}
  - {at: 10 s, kind: consumer_stop, target: member 2 of g, duration: 60 s}
`
	for _, reset := range []string{"earliest", "latest"} {
		truth, day := groupOnBothPlanes(t, group, 6, scenario.Override{Path: "consumers.g.config", Value: "{auto.offset.reset: " + reset + "}"})
		// With latest the group passes over what is left, most of which is deleted soon after:
		// the truth model calls that lost by retention, a day does not look again.
		never := func(set *result.Set) []float64 {
			lost := slices.Clone(valuesOfDay(set, "records.lost.retention"))
			floats.Add(lost, valuesOfDay(set, "records.lost.skipped"))
			return lost
		}
		v := compareMeans(never(truth), never(day), 0.1)
		t.Logf("%s: never read: %s", reset, v.words)
		if v.apart {
			t.Errorf("%s: never read: %s; 10 %% is allowed", reset, v.words)
		}
	}
}
