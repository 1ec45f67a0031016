package consumers

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/flowtest"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// varyingLoadScenario is one hour in which a group's load rises to about ten times one member's
// capacity and falls again.
const varyingLoadScenario = `scenario: swinging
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

// BenchmarkAutoscaler measures a consumer group over 24 hours, with a mostly idle autoscaler and
// without one.
func BenchmarkAutoscaler(b *testing.B) {
	for _, c := range []struct{ name, autoscaler string }{
		{"none", "{kind: fixed, min: 48}"},
		{"keda", "{kind: keda, lag_threshold: 100000, min: 48, max: 49}"},
		{"target", "{kind: target_tracking, metric: records_per_second, target: 5000/s, min: 48, max: 49}"},
	} {
		b.Run(c.name, func(b *testing.B) {
			spec, problems := parse.Scenario(
				"swinging.yaml",
				[]byte(varyingLoadScenario),
				parse.Options{Overrides: []scenario.Override{
					{Path: "consumers.g.autoscaler", Value: c.autoscaler}, {Path: "duration", Value: "24 h"}, {
						Path: "topics.t.partitions", Value: "1000",
					},
				}},
			)
			if len(problems) > 0 {
				b.Fatal(problems)
			}
			if c.name == "none" {
				spec.Groups[0].Autoscaler = nil
			}
			for b.Loop() {
				simulateGroup(spec)
			}
		})
	}
}

// simulateWithAutoscaler simulates the group of varyingLoadScenario with the given autoscaler.
func simulateWithAutoscaler(t *testing.T, autoscaler string, overrides ...string) *group {
	t.Helper()
	return parseAndSimulateGroup(t, varyingLoadScenario,
		append([]string{"consumers.g.autoscaler", autoscaler}, overrides...)...)
}

// TestTargetTrackingScalesWithLoad checks that an autoscaler on records per second sizes the group
// to the load divided by its target, with some delay.
func TestTargetTrackingScalesWithLoad(t *testing.T) {
	t.Parallel()
	g := simulateWithAutoscaler(t,
		"{kind: target_tracking, metric: records_per_second, target: 1500/s, min: 2, max: 48, "+
			"scale_in_cooldown: 60 s, scale_out_cooldown: 60 s, low_points: 3}")
	if g.metrics.LagTime.Max() > int64(time.Minute) {
		t.Errorf("readers were %v behind", time.Duration(g.metrics.LagTime.Max()))
	}
	most := 0
	last := g.desiredMemberCount()
	for _, e := range g.autoscaler.decisionHistory {
		most = max(most, e.Members)
	}
	// Expect 14 members: 20,000/s at a target of 1,500/s each. Allow one late scaling step.
	if want := 14; most < want || most > want+2 {
		t.Errorf("%d members at most, want %d", most, want)
	}
	if last > 6 {
		t.Errorf("%d members when the load is low again", last)
	}
}

// TestNewMemberRunsOnlyAfterStartupTime checks that a member added by the autoscaler counts as
// running only after its startup time.
func TestNewMemberRunsOnlyAfterStartupTime(t *testing.T) {
	t.Parallel()
	g := simulateWithAutoscaler(t,
		"{kind: schedule, startup: 5 min, steps: [{at: 0 s, members: 16}, {at: 20 min, members: 20}, {at: 40 min, "+
			"members: 16}]}",
		"consumers.g.members", "16")
	used := g.metrics.totalMemberUptime - 16*time.Hour
	// The tolerance covers two 15 s autoscaler evaluations and the time to leave.
	if want := 4 * 15 * time.Minute; !flowtest.IsNear(used, want, 2*time.Minute) {
		t.Errorf("the four others ran for %v in all, want %v", used, want)
	}
}

// TestRollingRestartAffectsOnlyCurrentMembers checks that a rolling restart covers the members that
// the group has at that time, and that a member removed by the autoscaler is not restarted.
func TestRollingRestartAffectsOnlyCurrentMembers(t *testing.T) {
	t.Parallel()
	const schedule = "{kind: schedule, steps: [{at: 0 s, members: 12}, {at: 20 min, members: 24}, {at: 30 min, " +
		"members: 12}]}"
	g := simulateWithAutoscaler(t, schedule, "consumers.g.members", "12", "faults",
		"[{at: 21 min, kind: rolling_restart, target: members of g, duration: 10 s, pause: 5 s}, "+
			"{at: 29 min, kind: consumer_stop, target: member 20 of g, duration: 5 min}]")
	// Expect 4, because each of the two starts and two exits increments the incarnation.
	if got := g.membership.Members[23].Incarnation; got != 4 {
		t.Errorf("member 24 started and ended %d times in all, want two of each: the autoscaler's and the deploy's",
			got)
	}
	if g.metrics.runningMemberCount != 12 {
		t.Errorf("%d members at the end, want 12", g.metrics.runningMemberCount)
	}
}
