package flow

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// oneHourScenario has 1,200 records/s on 12 partitions and four consumers that can each process
// 1,000 records/s.
const oneHourScenario = `scenario: hour
duration: 1 h
drain: 10 min
cluster: {brokers: 3}
topics: [{name: t, partitions: 12, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 1200/s, record_size: 1 KiB}]
consumers: [{group: g, topics: [t], members: 4, processing: {time: 1 ms}, client: java, protocol: cooperative}]
`

// parseSpec parses a scenario that the flow model supports. settings holds alternating override
// paths and values.
func parseSpec(t *testing.T, text string, settings ...string) *scenario.Spec {
	t.Helper()
	var overrides []scenario.Override
	for i := 0; i < len(settings); i += 2 {
		overrides = append(overrides, scenario.Override{Path: settings[i], Value: settings[i+1]})
	}
	spec, problems := scenarios.Parse("hour.yaml", []byte(text), overrides)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	if unsupported := spec.UnsupportedBy(scenario.FlowModel); len(unsupported) > 0 {
		t.Fatal(unsupported)
	}
	return spec
}

// simulateGroup simulates the first group of a scenario without any broker faults.
func simulateGroup(spec *scenario.Spec) *consumerGroup { return simulateGroupWithSeed(spec, 1) }

// simulateGroupWithSeed is like simulateGroup but uses the given seed.
func simulateGroupWithSeed(spec *scenario.Spec, seed uint64) *consumerGroup {
	p := New(spec)
	g := newConsumerGroup(spec, 0, p.precomputed.streams, p.precomputed.networkDelayByCluster[0], seed)
	g.metrics.initialize(&p.precomputed, 0)
	g.formGroup()
	loadEnd, last := p.precomputed.loadAndRunEnd()
	g.prepareDrawnArrivals(spec, loadEnd, seed)
	g.scheduleFaults(spec, 0)
	g.timeline = groupTimeline{nil, loadEnd, last}
	g.prepareFailingRecords(seed)
	runGroups(g)
	g.metrics.addInFlightLag(nil)
	return g
}

func parseAndSimulateGroup(t *testing.T, text string, settings ...string) *consumerGroup {
	t.Helper()
	return simulateGroup(parseSpec(t, text, settings...))
}

// isNear reports whether got differs from want by less than within.
func isNear(got, want, within time.Duration) bool { return got > want-within && got < want+within }

// TestRollingRestartCausesExpectedRebalancesAndLag restarts four members one at a time. Each takes 20 s to start.
func TestRollingRestartCausesExpectedRebalancesAndLag(t *testing.T) {
	t.Parallel()
	const deploy = "faults: [{at: 10 min, kind: rolling_restart, target: members of g, pause: 30 s}]\n"
	const startup = 20 * time.Second
	for _, c := range []struct {
		name, config   string
		rebalances     int
		minLag, maxLag time.Duration // bounds on the age of the oldest waiting record
	}{
		// A leaving member causes one rebalance. A joining member causes two: the others revoke
		// partitions in the first, and it receives them in the second. Members learn of each
		// rebalance from their heartbeats, every 3 s.
		{"members", "{}", 4 * 3, 0, 7 * time.Second},
		// A static member keeps its assignment, so its three partitions wait for the restart. The
		// member then works through them one at a time, and each fetched batch takes a second to
		// process.
		{"static members", "{group.instance.id: worker}", 0, startup, startup + 6*time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := parseAndSimulateGroup(t, oneHourScenario+deploy, "consumers.g.startup", startup.String(), "consumers.g.config", c.config)
			if got := g.membership.RebalanceCount() - g.metrics.initialRebalanceCount; got != c.rebalances {
				t.Errorf("%d rebalances, want %d", got, c.rebalances)
			}
			if got := time.Duration(g.metrics.lagTime.Max()); got < c.minLag || got > c.maxLag {
				t.Errorf("the oldest record waited for %v, want %v to %v", got, c.minLag, c.maxLag)
			}
			if downtime := 4*g.now.Sub(0) - g.metrics.totalMemberUptime; !isNear(downtime, 4*startup, time.Second) {
				t.Errorf("members were away for %v in all, want four times %v", downtime, startup)
			}
			// A leaving member commits all its offsets. A member that gives up partitions to a new
			// member commits shortly before it learns which ones. The four restarts therefore
			// duplicate only a few milliseconds' worth of records, at 300 records/s per member.
			if duplicates := g.metrics.duplicatesByTopic[0]; duplicates > 10 {
				t.Errorf("%g records were processed twice", duplicates)
			}
		})
	}
}

// TestMemberStoppedWhilePausedLeavesOnResume stops a member while it is paused. The member must
// close when it resumes, so that its partitions wait only for the pause and one rebalance.
func TestMemberStoppedWhilePausedLeavesOnResume(t *testing.T) {
	t.Parallel()
	g := parseAndSimulateGroup(t, oneHourScenario+`faults:
  - {at: 600 s, kind: consumer_pause, target: member 1 of g, duration: 5 s}
  - {at: 602 s, kind: consumer_stop, target: member 1 of g, duration: 15 s}
`)
	if got := time.Duration(g.metrics.lagTime.Max()); got < 5*time.Second || got > 15*time.Second {
		t.Errorf("the oldest record waited for %v, want the pause and a few heartbeats", got)
	}
}

// TestLongBrokerOutageNeedsFewSimulationSteps checks that a group needs only a few steps per retention check
// while brokers are down for hours, and resumes promptly when they return.
func TestLongBrokerOutageNeedsFewSimulationSteps(t *testing.T) {
	t.Parallel()
	p := New(parseSpec(t, oneHourScenario, "duration", "6 h"))
	g := newConsumerGroup(p.precomputed.spec, 0, p.precomputed.streams, p.precomputed.networkDelayByCluster[0], 1)
	g.metrics.initialize(&p.precomputed, 0)
	g.formGroup()
	const downtime = 4*time.Hour + 123*time.Millisecond
	g.advanceTo(sim.Time(10 * time.Minute))
	resumeAt := g.now.Add(downtime)
	for i := range g.partitions {
		g.blockPartition(&readOutage{partition: int32(i), recordsVisibleAt: resumeAt, memberResumeTimes: []consumerResumeTime{{at: resumeAt}}})
	}
	steps := 0
	for ; len(g.blockedPartitions) > 0; steps++ {
		step, slice := g.nextStepLength()
		g.runStep(g.now.Add(step), slice)
	}
	if checks := int(downtime / g.retentionByTopic[0].checkInterval); steps > 4*checks {
		t.Errorf("%d steps for %d looks", steps, checks)
	}
	if late := g.now.Sub(resumeAt); late < 0 || late > shortestGroupStep {
		t.Errorf("it reads on %v after brokers are back", late)
	}
	if age := g.oldestRecordAge(); !isNear(age, downtime, time.Second) {
		t.Errorf("the oldest record has waited for %v, want %v", age, downtime)
	}
}

// TestFetchSizeUsesMeanRecordSize mixes 100,000 small and 100 large records per second. At a mean
// size of 120 bytes, a fetch holds 8,700 records, so the member catches up after a 10 s outage even
// though it waits 2 ms for each commit.
func TestFetchSizeUsesMeanRecordSize(t *testing.T) {
	t.Parallel()
	spec := parseSpec(t, `scenario: mixed
duration: 10 min
cluster: {brokers: 3}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: small, topic: t, rate: 100k/s, record_size: 100 B}, {name: large, topic: t, rate: 100/s, record_size: 20 KiB}]
consumers: [{group: g, topics: [t], members: 1, processing: {time: 0 s}, client: franz-go, commit: after_each_poll}]
`)
	p := New(spec)
	g := newConsumerGroup(spec, 0, p.precomputed.streams, p.precomputed.networkDelayByCluster[0], 1)
	g.metrics.initialize(&p.precomputed, 0)
	g.formGroup()
	loadEnd, last := p.precomputed.loadAndRunEnd()
	resumeAt := sim.Time(time.Minute + 10*time.Second)
	g.timeline = groupTimeline{[]readOutage{{from: sim.Time(time.Minute), recordsVisibleAt: resumeAt, memberResumeTimes: []consumerResumeTime{{at: resumeAt}}}}, loadEnd, last}
	runGroups(g)
	if longest := time.Duration(g.metrics.lagTime.Max()); !isNear(longest, 10*time.Second, time.Second) || len(g.laggingMembers) > 0 {
		t.Errorf("the oldest record waits for %v, want 10 s, and %d members are behind at the end", longest, len(g.laggingMembers))
	}
}

// TestLossOfControllerOnlyRackAffectsNoBroker checks that losing a rack that holds only a
// controller causes neither a broker fault nor a warning about a skipped fault.
func TestLossOfControllerOnlyRackAffectsNoBroker(t *testing.T) {
	t.Parallel()
	spec, problems := scenarios.Parse("hour.yaml", []byte(oneHourScenario+"faults: [{at: 10 min, kind: rack_loss, target: rack w, duration: 4 min}]\n"),
		[]scenario.Override{{Path: "cluster", Value: "{brokers: 4, racks: [a, b], controllers: [{rack: a}, {rack: b}, {rack: w}]}"}})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	d, random := simulation{precomputedScenario: &precomputedScenario{spec: spec}, cluster: topology.New(spec, 1)}, rng.New(1, "faults", "targets")
	if brokerFaults, warnings := d.resolveBrokerFaults(nil, &random); len(brokerFaults) > 0 || len(warnings) > 0 {
		t.Errorf("%+v, %v", brokerFaults, warnings)
	}
}

// TestRollingRestartStopsMembersSequentially checks that each member stops only after the previous
// one has restarted and the pause has passed.
func TestRollingRestartStopsMembersSequentially(t *testing.T) {
	t.Parallel()
	spec, problems := scenarios.Parse("hour.yaml", []byte(oneHourScenario+"faults: [{at: 10 min, kind: rolling_restart, target: members of g, duration: 4 s, pause: 5 s}]\n"),
		[]scenario.Override{{Path: "consumers.g.startup", Value: "20 s"}})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	d, random := simulation{precomputedScenario: &precomputedScenario{spec: spec}, cluster: topology.New(spec, 1)}, rng.New(1, "faults", "targets")
	if brokerFaults, _ := d.resolveBrokerFaults(nil, &random); len(brokerFaults) > 0 {
		t.Errorf("brokers restart too: %+v", brokerFaults)
	}
	g := simulateGroup(spec)
	if fewest := g.metrics.memberCountDistribution.Min(); fewest != 3 {
		t.Errorf("at least %d of 4 members were running, want 3", fewest)
	}
	if downtime := 4*g.now.Sub(0) - g.metrics.totalMemberUptime; !isNear(downtime, 4*24*time.Second, time.Second) {
		t.Errorf("members were down for %v in all, want four times 24 s", downtime)
	}
}
