package flow

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// An hour of 1,200 records a second on 12 partitions, which four members read, each of
// which could process 1,000.
const hour = `scenario: hour
duration: 1 h
drain: 10 min
cluster: {brokers: 3}
topics: [{name: t, partitions: 12, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 1200/s, record_size: 1 KiB}]
consumers: [{group: g, topics: [t], members: 4, processing: {time: 1 ms}, client: java, protocol: cooperative}]
`

// specOf is a scenario that a day can run, with pairs of a path and a value.
func specOf(t *testing.T, text string, sets ...string) *scenario.Spec {
	t.Helper()
	var overrides []scenario.Override
	for i := 0; i < len(sets); i += 2 {
		overrides = append(overrides, scenario.Override{Path: sets[i], Value: sets[i+1]})
	}
	spec, problems := scenarios.Parse("hour.yaml", []byte(text), overrides)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	if lacking := spec.UnsupportedBy(scenario.FlowPlane); len(lacking) > 0 {
		t.Fatal(lacking)
	}
	return spec
}

// live is the day of a scenario's group, whose brokers have no trouble.
func live(spec *scenario.Spec) *readers { return liveOf(spec, 1) }

// liveOf is that with a seed.
func liveOf(spec *scenario.Spec, seed uint64) *readers {
	p := New(spec)
	g := newReaders(spec, 0, p.plan.streams, p.plan.links[0], seed)
	g.seen.begin(&p.plan, 0)
	g.gather()
	loadEnds, last := p.plan.ends()
	g.expectFaults(spec, 0)
	g.course = course{nil, loadEnds, last}
	liveTogether(g)
	g.seen.besides(nil)
	return g
}

func readersOf(t *testing.T, text string, sets ...string) *readers {
	t.Helper()
	return live(specOf(t, text, sets...))
}

// near reports whether a time is as expected, within a tolerance.
func near(got, want, within time.Duration) bool { return got > want-within && got < want+within }

// TestDeploy restarts four members one after the other, each of which takes 20 s to start.
func TestDeploy(t *testing.T) {
	t.Parallel()
	const deploy = "faults: [{at: 10 min, kind: rolling_restart, target: members of g, pause: 30 s}]\n"
	const startup = 20 * time.Second
	for _, c := range []struct {
		name, static string
		rebalances   int
		least, most  time.Duration // that the oldest record waits
	}{
		// One that leaves: the others take over what it had. One that joins: they give up what
		// it shall have, and it gets that in a second rebalance. They hear of each with their
		// heartbeats, every 3 s.
		{"members", "{}", 4 * 3, 0, 7 * time.Second},
		// Nobody takes over from one that keeps its place: its three partitions wait for it, and
		// then for one another while it works on what it fetches of each, for a second.
		{"static members", "{group.instance.id: worker}", 0, startup, startup + 6*time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := readersOf(t, hour+deploy, "consumers.g.startup", startup.String(), "consumers.g.config", c.static)
			if got := g.crew.Rebalances() - g.seen.rebalancesBefore; got != c.rebalances {
				t.Errorf("%d rebalances, want %d", got, c.rebalances)
			}
			if got := time.Duration(g.seen.lagTime.Max()); got < c.least || got > c.most {
				t.Errorf("the oldest record waited for %v, want %v to %v", got, c.least, c.most)
			}
			if away := 4*g.now.Sub(0) - g.seen.memberTime; !near(away, 4*startup, time.Second) {
				t.Errorf("members were away for %v in all, want four times %v", away, startup)
			}
			// Who leaves has committed. Who gives up partitions to one that joins has committed
			// before it heard which: a few ms of 300 records a second, four times.
			if twice := g.seen.again[0]; twice > 10 {
				t.Errorf("%g records were processed twice", twice)
			}
		})
	}
}

// TestAMemberIsStoppedWhileItIsPaused: it closes when it wakes, and its partitions wait for no longer than that and a rebalance.
func TestAMemberIsStoppedWhileItIsPaused(t *testing.T) {
	t.Parallel()
	g := readersOf(t, hour+`faults:
  - {at: 600 s, kind: consumer_pause, target: member 1 of g, duration: 5 s}
  - {at: 602 s, kind: consumer_stop, target: member 1 of g, duration: 15 s}
`)
	if got := time.Duration(g.seen.lagTime.Max()); got < 5*time.Second || got > 15*time.Second {
		t.Errorf("the oldest record waited for %v, want the pause and a few heartbeats", got)
	}
}

// TestBrokersAwayForHours: a group has nothing to do meanwhile but to wait, between two looks for old segments at a time,
// and works off what has waited for them when they are back.
func TestBrokersAwayForHours(t *testing.T) {
	t.Parallel()
	p := New(specOf(t, hour, "duration", "6 h"))
	g := newReaders(p.plan.spec, 0, p.plan.streams, p.plan.links[0], 1)
	g.seen.begin(&p.plan, 0)
	g.gather()
	const away = 4*time.Hour + 123*time.Millisecond
	g.until(sim.Time(10 * time.Minute))
	back := g.now.Add(away)
	for i := range g.parts {
		g.withhold(&trouble{partition: int32(i), hidden: back, ready: []comeback{{at: back}}})
	}
	steps := 0
	for ; len(g.shut) > 0; steps++ {
		step, moment := g.stride()
		g.step(g.now.Add(step), moment)
	}
	if looks := int(away / g.logs[0].checks); steps > 4*looks {
		t.Errorf("%d steps for %d looks", steps, looks)
	}
	if late := g.now.Sub(back); late < 0 || late > shortest {
		t.Errorf("it reads on %v after brokers are back", late)
	}
	if age := g.age(); !near(age, away, time.Second) {
		t.Errorf("the oldest record has waited for %v, want %v", age, away)
	}
}

// TestAFetchOfSmallAndLargeRecords brings as many as fit into it: of 100,000 small ones a second and 100 large ones, 120 bytes each on
// average, a member gets 8,700 at a time. So it catches up after 10 s, though it waits 2 ms for a commit each time.
func TestAFetchOfSmallAndLargeRecords(t *testing.T) {
	t.Parallel()
	spec := specOf(t, `scenario: mixed
duration: 10 min
cluster: {brokers: 3}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: small, topic: t, rate: 100k/s, record_size: 100 B}, {name: large, topic: t, rate: 100/s, record_size: 20 KiB}]
consumers: [{group: g, topics: [t], members: 1, processing: {time: 0 s}, client: franz-go, commit: after_each_poll}]
`)
	p := New(spec)
	g := newReaders(spec, 0, p.plan.streams, p.plan.links[0], 1)
	g.seen.begin(&p.plan, 0)
	g.gather()
	loadEnds, last := p.plan.ends()
	back := sim.Time(time.Minute + 10*time.Second)
	g.course = course{[]trouble{{from: sim.Time(time.Minute), hidden: back, ready: []comeback{{at: back}}}}, loadEnds, last}
	liveTogether(g)
	if longest := time.Duration(g.seen.lagTime.Max()); !near(longest, 10*time.Second, time.Second) || len(g.busy) > 0 {
		t.Errorf("the oldest record waits for %v, want 10 s, and %d members are behind at the end", longest, len(g.busy))
	}
}

// TestRackOfControllersAlone: a day loses no broker with it, and nobody says that a fault was skipped.
func TestRackOfControllersAlone(t *testing.T) {
	t.Parallel()
	spec, problems := scenarios.Parse("hour.yaml", []byte(hour+"faults: [{at: 10 min, kind: rack_loss, target: rack w, duration: 4 min}]\n"),
		[]scenario.Override{{Path: "cluster", Value: "{brokers: 4, racks: [a, b], controllers: [{rack: a}, {rack: b}, {rack: w}]}"}})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	d, draws := day{plan: &plan{spec: spec}, cluster: place(spec, 1)}, rng.New(1, "faults", "targets")
	if hit, warnings := d.breakages(nil, &draws); len(hit) > 0 || len(warnings) > 0 {
		t.Errorf("%+v, %v", hit, warnings)
	}
}

// TestRestartOneAfterTheOther: the next member stops when the one before is back and a pause
// has passed.
func TestRestartOneAfterTheOther(t *testing.T) {
	t.Parallel()
	spec, problems := scenarios.Parse("hour.yaml", []byte(hour+"faults: [{at: 10 min, kind: rolling_restart, target: members of g, duration: 4 s, pause: 5 s}]\n"),
		[]scenario.Override{{Path: "consumers.g.startup", Value: "20 s"}})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	d, draws := day{plan: &plan{spec: spec}, cluster: place(spec, 1)}, rng.New(1, "faults", "targets")
	if hit, _ := d.breakages(nil, &draws); len(hit) > 0 {
		t.Errorf("brokers restart too: %+v", hit)
	}
	p := New(spec)
	g := newReaders(spec, 0, p.plan.streams, p.plan.links[0], 1)
	g.expectFaults(spec, 0)
	g.now = sim.Time(10 * time.Minute)
	g.happen(&g.coming[0])
	faults := g.coming[1:]
	if len(faults) != 8 {
		t.Fatalf("%d changes, want a stop and a start of four members", len(faults))
	}
	for i, f := range faults {
		stop := sim.Time(10 * time.Minute).Add(time.Duration(i/2) * 29 * time.Second)
		if want := stop.Add(time.Duration(i%2) * 24 * time.Second); f.at != want || f.member != int32(i/2) {
			t.Errorf("change %d: member %d at %v, want %d at %v", i, f.member, f.at, i/2, want)
		}
	}
}
