package impact

import (
	"cmp"
	"context"
	"errors"
	"math"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// quietDay is a day whose prices cost little.
const quietDay = `scenario: day
duration: 24 h
cluster: {brokers: 9, controllers: 3, racks: 3, hardware: i3en.2xlarge}
topics:
  - {name: events, partitions: 100, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: alike, partitions: 30, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: writer, topic: events, rate: 1000/s, record_size: 1 KiB, client: java, config: {acks: 1}}
  - {name: other, topic: alike, rate: 10/s, record_size: 1 KiB, client: java, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], members: 10, processing: {time: 1 ms}, client: java}
  - {group: others, topics: [alike], members: 1, processing: {time: 2 ms}, client: java}
`

func parsed(tb testing.TB, text string) *scenario.Spec {
	tb.Helper()
	spec, problems := scenarios.Parse("day.yaml", []byte(text), nil)
	if len(problems) > 0 {
		tb.Fatal(problems)
	}
	return spec
}

const (
	leads   Class = "\x01\x00\x00"
	follows Class = "\x00\x01\x00"
)

// crash is the death of a broker.
func crash(topic int, rate unit.Rate, away time.Duration) Incident {
	return Incident{
		Topic: topic, Brokers: 1, Rate: rate, Classes: []Class{leads, follows},
		Faults: []scenario.Fault{{
			At: 12 * time.Hour, Kind: scenario.BrokerCrash, Duration: away,
			Target: scenario.Target{Kind: scenario.TargetBroker, Node: 1},
		}},
	}
}

// TestABrokerDies: kafka.md A.8. Its partitions have no leader until the controllers have
// heard nothing for 9 s: 9 − U(0, 2) + U(0, 1.125) s after its death, and some 0.1 s for the
// metadata. Nobody writes for as long, and a copy is missing until it is back.
func TestABrokerDies(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	m := NewMarket(parsed(t, quietDay), Options{Incidents: 12, Workers: 2})
	const away = 10 * time.Minute
	for i := range m.Incidents() {
		outcomes, err := m.Outcomes(t.Context(), crash(0, 10, away), i)
		if err != nil {
			t.Fatal(err)
		}
		led, followed := outcomes[0], outcomes[1]
		within(t, "time without a leader", led.Leaderless, 7*time.Second, 10300*time.Millisecond)
		within(t, "time without writes", led.Writes.To, led.Leaderless-time.Second, led.Leaderless+2*time.Second)
		if followed.Leaderless != 0 || followed.Writes != (Span{}) {
			t.Errorf("the death of a follower's broker stops writes with acks=1: %+v", followed)
		}
		for _, o := range outcomes {
			within(t, "time with a copy less", o.UnderReplicated, away-11*time.Second, away+15*time.Second)
			for _, read := range o.Reads[0].Readers {
				within(t, "time until readers go on", read.To, 7*time.Second, 20*time.Second)
			}
		}
	}
}

func within(t *testing.T, what string, got, low, high time.Duration) {
	t.Helper()
	if got < low || got > high {
		t.Errorf("%s: %v, want %v to %v", what, got, low, high)
	}
}

// TestAPriceIsTheSameWhoeverBuysIt: several goroutines ask in different orders, on one worker
// or on four, and hear the same. Topics with equal settings share what was simulated.
func TestAPriceIsTheSameWhoeverBuysIt(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("six slices are simulated")
	}
	spec := parsed(t, quietDay)
	asked := []Incident{crash(0, 8, time.Hour), crash(1, 8, 2*time.Hour), crash(0, 12, time.Hour)}
	ask := func(workers int) (answers [3][]Outcome, simulated int) {
		var mutex sync.Mutex
		m := NewMarket(spec, Options{Incidents: 12, Workers: workers, Progress: func(_ string, done, total int) {
			if done == total { // of an incident nobody knows the total: 0 of 0
				mutex.Lock()
				simulated++
				mutex.Unlock()
			}
		}})
		var all sync.WaitGroup
		for first := range asked {
			all.Go(func() {
				for k := range asked {
					at := (first + k) % len(asked)
					outcomes, err := m.Outcomes(t.Context(), asked[at], 5)
					if err != nil {
						t.Error(err)
					}
					mutex.Lock()
					answers[at] = outcomes
					mutex.Unlock()
				}
			})
		}
		all.Wait()
		return answers, simulated
	}
	one, simulated := ask(1)
	four, again := ask(4)
	if !reflect.DeepEqual(one, four) {
		t.Errorf("one worker and four disagree:\n%+v\n%+v", one, four)
	}
	if simulated != 3 || again != 3 { // a crash, and quiet days at 8/s and 16/s
		t.Errorf("%d and %d slices were simulated, want 3", simulated, again)
	}
}

// TestDaysShareWhatWasSimulated: a day whose readers differ finds an incident in stock, and says
// that it has bought what it would have bought alone.
func TestDaysShareWhatWasSimulated(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("three days buy their prices")
	}
	var stock Stock
	simulated := 0
	buy := func(text string, options Options) []result.Incident {
		options.Incidents, options.Workers = cmp.Or(options.Incidents, 12), 2
		options.Progress = func(string, int, int) { simulated++ }
		m := NewMarket(parsed(t, text), options)
		if _, err := m.Outcomes(t.Context(), crash(0, 10, 10*time.Minute), 0); err != nil {
			t.Fatal(err)
		}
		return m.Bought()
	}
	other := strings.Replace(quietDay, "members: 10", "members: 20", 1)
	alone := buy(other, Options{})
	buy(strings.ReplaceAll(quietDay, "acks: 1", "acks: all"), Options{Stock: &stock})
	buy(quietDay, Options{Stock: &stock})
	simulated = 0
	if shared := buy(other, Options{Stock: &stock, Incidents: 24}); simulated > 0 || !reflect.DeepEqual(shared, alone) {
		t.Errorf("%d runs are simulated again, for %+v; alone %+v", simulated, shared[0].Draws, alone[0].Draws)
	}
	idle := func() float64 {
		simulated = 0
		chance, err := NewMarket(parsed(t, quietDay), Options{Workers: 2, Stock: &stock, Progress: func(string, int, int) { simulated++ }}).Idle(t.Context(), 0, 0, 10, 100)
		if err != nil {
			t.Fatal(err)
		}
		return chance
	}
	if first, again := idle(), idle(); simulated > 0 || first != again {
		t.Errorf("%d runs at rest are simulated again; members wait for records %g and %g of the time", simulated, first, again)
	}
}

// TestWhoGivesUpLeavesNoPriceBehind: the next one who asks buys it.
func TestWhoGivesUpLeavesNoPriceBehind(t *testing.T) {
	t.Parallel()
	m := NewMarket(parsed(t, quietDay), Options{Incidents: 12, Workers: 1})
	gone, stop := context.WithCancel(t.Context())
	stop()
	if _, err := m.Outcomes(gone, crash(0, 8, time.Hour), 0); !errors.Is(err, context.Canceled) {
		t.Fatalf("error %v, want that of the context", err)
	}
	if _, err := m.Outcomes(t.Context(), crash(0, 8, time.Hour), 0); err != nil {
		t.Error(err)
	}
}

// TestAReplayBreaksTheRackThatTheDayLost: whoever looks into an incident reads the name that the day
// has for where it began, and each other rack keeps one of its own.
func TestAReplayBreaksTheRackThatTheDayLost(t *testing.T) {
	t.Parallel()
	spec := parsed(t, quietDay)
	m := NewMarket(spec, Options{Incidents: 12, Workers: 2})
	racks := spec.Clusters[0].Racks()
	if len(racks) < 2 {
		t.Fatalf("the day has the racks %q, and more than one was to be", racks)
	}
	incident := crash(0, 10, 25*time.Second)
	for _, lost := range racks {
		incident.Rack = lost
		played, err := m.Replay(t.Context(), incident, 0)
		if err != nil {
			t.Fatal(err)
		}
		named := &played.Named.Clusters[0]
		if got := named.Brokers[0].Rack; got != lost {
			t.Errorf("broker 1, which breaks, stands in rack %s, want %s", got, lost)
		}
		if got := named.Racks(); len(got) != len(played.Spec.Clusters[0].Racks()) {
			t.Errorf("the racks are %q, and were %q", got, played.Spec.Clusters[0].Racks())
		}
	}
}

// TestReplayIsTheIncidentThatADrawStandsFor: run by itself, the scenario that Replay gives does
// to its partitions what the outcome says.
func TestReplayIsTheIncidentThatADrawStandsFor(t *testing.T) {
	t.Parallel()
	m := NewMarket(parsed(t, quietDay), Options{Incidents: 12, Workers: 2})
	incident := crash(0, 10, 25*time.Second)
	played, err := m.Replay(t.Context(), incident, 17)
	if err != nil {
		t.Fatal(err)
	}
	plane, err := batch.New(played.Spec)
	if err != nil {
		t.Fatal(err)
	}
	run, _, err := plane.NewRunner().Follow(t.Context(), played.Number)
	if err != nil {
		t.Fatal(err)
	}
	outcomes, err := m.Outcomes(t.Context(), incident, 17)
	if err != nil {
		t.Fatal(err)
	}
	if stall := valueOf(t, &run, "produce.stall"); math.Abs(stall-(outcomes[0].Writes.To-outcomes[0].Writes.From).Seconds()) > 1e-6 {
		t.Errorf("the replay has a stall of %v s, the outcome %+v", stall, outcomes[0].Writes)
	}
	if sales := m.Bought(); len(sales) != 1 || sales[0].What != "a broker dies" || len(sales[0].Draws) != 1 {
		t.Errorf("bought: %+v, want a broker's death, once", sales)
	}
}

func valueOf(t *testing.T, r *result.Replication, name string) float64 {
	t.Helper()
	at := slices.IndexFunc(r.Observations, func(o result.Observation) bool { return o.Name == name })
	if at < 0 {
		t.Fatalf("no %s", name)
	}
	return r.Observations[at].Value
}

// TestWordsCountWhatBreaksAlike: a lost rack is one thing and not a list.
func TestWordsCountWhatBreaksAlike(t *testing.T) {
	t.Parallel()
	dies := scenario.Fault{Kind: scenario.BrokerCrash}
	later := scenario.Fault{Kind: scenario.BrokerCrash, At: 5 * time.Second}
	if got, want := Words([]scenario.Fault{dies, dies, dies, later}), "a broker dies (3 at once); a broker dies, 5s later"; got != want {
		t.Errorf("words are %q, want %q", got, want)
	}
}
