package flow

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// swinging is an hour in which a group's load rises to ten times what one member can do and
// falls again.
const swinging = `scenario: swinging
duration: 1 h
warmup: 0 s
cluster: {brokers: 3, controllers: 1, hardware: i3en.2xlarge}
topics: [{name: t, partitions: 48, replication_factor: 3}]
producers:
  - {name: p, topic: t, instances: 10, record_size: 1 KiB, config: {acks: 1},
     rate: {shape: diurnal, peak: 20k/s, peak_to_trough: 5, period: 1 h}}
consumers:
  - {group: g, topics: [t], processing: {time: 0.4 ms}, client: java, autoscaler: AUTOSCALER}
`

// BenchmarkAutoscaler is the readers' part of a day with an autoscaler that has little to do,
// beside that of a day without one.
func BenchmarkAutoscaler(b *testing.B) {
	for _, c := range []struct{ name, autoscaler string }{
		{"none", "{kind: fixed, min: 48}"},
		{"keda", "{kind: keda, lag_threshold: 100000, min: 48, max: 49}"},
		{"target", "{kind: target_tracking, metric: records_per_second, target: 5000/s, min: 48, max: 49}"},
	} {
		b.Run(c.name, func(b *testing.B) {
			spec, problems := scenarios.Parse("swinging.yaml", []byte(swinging), []scenario.Override{
				{Path: "consumers.g.autoscaler", Value: c.autoscaler}, {Path: "duration", Value: "24 h"}, {Path: "topics.t.partitions", Value: "1000"},
			})
			if len(problems) > 0 {
				b.Fatal(problems)
			}
			if c.name == "none" {
				spec.Groups[0].Autoscaler = nil
			}
			for b.Loop() {
				live(spec)
			}
		})
	}
}

// swing is an hour of the group with an autoscaler.
func swing(t *testing.T, autoscaler string, sets ...string) *readers {
	t.Helper()
	return readersOf(t, swinging, append([]string{"consumers.g.autoscaler", autoscaler}, sets...)...)
}

// TestMembersFollowTheLoad: an autoscaler on records per second asks for the load over its
// target, and the group has so many members, a while later.
func TestMembersFollowTheLoad(t *testing.T) {
	t.Parallel()
	g := swing(t, "{kind: target_tracking, metric: records_per_second, target: 1500/s, min: 2, max: 48, scale_in_cooldown: 60 s, scale_out_cooldown: 60 s, low_points: 3}")
	if g.seen.lagTime.Max() > int64(time.Minute) {
		t.Errorf("readers were %v behind", time.Duration(g.seen.lagTime.Max()))
	}
	most, last := 0, g.wanted()
	for _, e := range g.scaling.record {
		most = max(most, e.Members)
	}
	if want := 14; most < want || most > want+2 { // 20,000/s over 1,500/s, and a step that comes late
		t.Errorf("%d members at most, want %d", most, want)
	}
	if last > 6 {
		t.Errorf("%d members when the load is low again", last)
	}
}

// TestAMemberTakesTimeToStart: it is asked for at once, and reads when it has started.
func TestAMemberTakesTimeToStart(t *testing.T) {
	t.Parallel()
	g := swing(t, "{kind: schedule, startup: 5 min, steps: [{at: 0 s, members: 16}, {at: 20 min, members: 20}, {at: 40 min, members: 16}]}", "consumers.g.members", "16")
	used := g.seen.memberTime - 16*time.Hour
	if want := 4 * 15 * time.Minute; !near(used, want, 2*time.Minute) { // two looks, of 15 s, and leaving
		t.Errorf("the four others ran for %v in all, want %v", used, want)
	}
}

// TestADeployOfWhoIsThere: a rolling restart takes the members that the group has then, and
// one that is not wanted any more does not come back.
func TestADeployOfWhoIsThere(t *testing.T) {
	t.Parallel()
	const schedule = "{kind: schedule, steps: [{at: 0 s, members: 12}, {at: 20 min, members: 24}, {at: 30 min, members: 12}]}"
	g := swing(t, schedule, "consumers.g.members", "12", "faults",
		"[{at: 21 min, kind: rolling_restart, target: members of g, duration: 10 s, pause: 5 s}, {at: 29 min, kind: consumer_stop, target: member 20 of g, duration: 5 min}]")
	if got := g.crew.Members[23].Life; got != 4 { // one more with each start and each end
		t.Errorf("member 24 started and ended %d times in all, want two of each: the autoscaler's and the deploy's", got)
	}
	if g.seen.up != 12 {
		t.Errorf("%d members at the end, want 12", g.seen.up)
	}
}
