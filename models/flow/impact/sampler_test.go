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

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// lowLoadScenario is a 24-hour scenario whose incidents are cheap to simulate.
const lowLoadScenario = `scenario: day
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

func mustParse(tb testing.TB, text string) *scenario.Spec {
	tb.Helper()
	spec, problems := parse.Scenario("day.yaml", []byte(text), parse.Options{})
	if len(problems) > 0 {
		tb.Fatal(problems)
	}
	return spec
}

const (
	leaderAffectedPlacement   PlacementClass = "\x01\x00\x00"
	followerAffectedPlacement PlacementClass = "\x00\x01\x00"
)

// crashIncident returns an incident in which one broker crashes and stays down for downtime.
func crashIncident(topic int, rate unit.Rate, downtime time.Duration) Incident {
	return Incident{
		TopicIndex:          topic,
		AffectedBrokerCount: 1,
		RatePerPartition:    rate,
		PlacementClasses:    []PlacementClass{leaderAffectedPlacement, followerAffectedPlacement},
		Faults: []scenario.Fault{{
			At: 12 * time.Hour, Kind: scenario.BrokerCrash, Duration: downtime,
			Target: scenario.Target{Kind: scenario.TargetBroker, Node: 1},
		}},
	}
}

// TestBrokerCrashLeaderlessAndStallTimes checks the failover timing in docs/kafka.md A.8. The
// partitions of a crashed broker are leaderless until the controllers have missed its heartbeats
// for 9 s. That happens 9 − U(0, 2) + U(0, 1.125) s after the crash, where U is a uniform random
// number, and the new metadata takes about 0.1 s more. Producers stall for as long, and the
// partitions are under-replicated until the broker returns.
func TestBrokerCrashLeaderlessAndStallTimes(t *testing.T) {
	t.Parallel()
	sampler := NewSampler(mustParse(t, lowLoadScenario), Options{SamplesPerIncident: 12, Workers: 2})
	const downtime = 10 * time.Minute
	for i := range sampler.SampleCount() {
		outcomes, err := sampler.Outcomes(t.Context(), crashIncident(0, 10, downtime), i)
		if err != nil {
			t.Fatal(err)
		}
		led := outcomes[0]
		followed := outcomes[1]
		checkDurationBetween(t, "time without a leader", led.LeaderlessTime, 7*time.Second, 10300*time.Millisecond)
		checkDurationBetween(t, "time without writes", led.ProduceStall.To, led.LeaderlessTime-time.Second,
			led.LeaderlessTime+2*time.Second)
		if followed.LeaderlessTime != 0 || followed.ProduceStall != (TimeInterval{}) {
			t.Errorf("the death of a follower's broker stops writes with acks=1: %+v", followed)
		}
		for _, o := range outcomes {
			checkDurationBetween(t, "time with a copy less", o.UnderReplicatedTime, downtime-11*time.Second,
				downtime+15*time.Second)
			for _, read := range o.ConsumerGroupOutcomes[0].DeliveryDelays {
				checkDurationBetween(t, "time until readers go on", read.To, 7*time.Second, 20*time.Second)
			}
		}
	}
}

// A minute is shorter than the recovery that a sample allows for.
func TestShortPartOfAScenarioSharesItsSamples(t *testing.T) {
	t.Parallel()
	whole := mustParse(t, lowLoadScenario)
	part := new(*whole)
	part.Duration = time.Minute

	cache := new(Cache)
	for _, spec := range []*scenario.Spec{whole, part} {
		sampler := NewSampler(spec, Options{Cache: cache, PeakOf: whole})
		if _, err := sampler.Outcomes(t.Context(), crashIncident(0, 1, time.Minute), 0); err != nil {
			t.Fatal(err)
		}
	}
	if sets := len(cache.sampleSets.entries); sets != 1 {
		t.Errorf("got %d sets of samples, want 1", sets)
	}
}

func checkDurationBetween(t *testing.T, what string, got, low, high time.Duration) {
	t.Helper()
	if got < low || got > high {
		t.Errorf("%s: %v, want %v to %v", what, got, low, high)
	}
}

// TestIncidentOutcomesDoNotDependOnWorkerCount checks that goroutines which sample in different orders get
// the same outcomes with one worker and with four, and that topics with equal settings share
// simulations.
func TestIncidentOutcomesDoNotDependOnWorkerCount(t *testing.T) {
	t.Parallel()
	spec := mustParse(t, lowLoadScenario)
	incidents := []Incident{
		crashIncident(0, 8, time.Hour), crashIncident(1, 8, 2*time.Hour), crashIncident(0, 12, time.Hour),
	}
	sampleAll := func(workers int) (results [3][]Outcome, simulated int) {
		var mutex sync.Mutex
		sampler := NewSampler(spec, Options{SamplesPerIncident: 12, Workers: workers, Progress: func(string, int, int) {
			mutex.Lock()
			simulated++
			mutex.Unlock()
		}})
		var all sync.WaitGroup
		for first := range incidents {
			all.Go(func() {
				for k := range incidents {
					at := (first + k) % len(incidents)
					outcomes, err := sampler.Outcomes(t.Context(), incidents[at], 5)
					if err != nil {
						t.Error(err)
					}
					mutex.Lock()
					results[at] = outcomes
					mutex.Unlock()
				}
			})
		}
		all.Wait()
		return results, simulated
	}
	one, simulated := sampleAll(1)
	four, again := sampleAll(4)
	if !reflect.DeepEqual(one, four) {
		t.Errorf("one worker and four disagree:\n%+v\n%+v", one, four)
	}
	// Expect one run of the crash, and the runs of two fault-free baselines, at 8 and 16 records/s.
	if want := 1 + 2*baselineRunCount; simulated != want || again != want {
		t.Errorf("%d and %d runs were simulated, want %d", simulated, again, want)
	}
}

// TestSamplersShareCache checks that a scenario with different consumers reuses a cached incident,
// and reports the same samples as it does without the cache.
func TestSamplersShareCache(t *testing.T) {
	t.Parallel()
	var cache Cache
	simulated := 0
	sample := func(text string, options Options) []result.Incident {
		options.SamplesPerIncident = cmp.Or(options.SamplesPerIncident, 12)
		options.Workers = 2
		options.Progress = func(string, int, int) { simulated++ }
		sampler := NewSampler(mustParse(t, text), options)
		if _, err := sampler.Outcomes(t.Context(), crashIncident(0, 10, 10*time.Minute), 0); err != nil {
			t.Fatal(err)
		}
		return sampler.SampledIncidents()
	}
	other := strings.Replace(lowLoadScenario, "members: 10", "members: 20", 1)
	alone := sample(other, Options{})
	sample(strings.ReplaceAll(lowLoadScenario, "acks: 1", "acks: all"), Options{Cache: &cache})
	sample(lowLoadScenario, Options{Cache: &cache})
	simulated = 0
	shared := sample(other, Options{Cache: &cache, SamplesPerIncident: 24})
	if simulated > 0 || !reflect.DeepEqual(shared, alone) {
		t.Errorf("%d runs are simulated again, for %+v; alone %+v", simulated, shared[0].Draws, alone[0].Draws)
	}
}

// TestCanceledSimulationIsNotCached checks that when the simulation of an incident is canceled, the
// next caller runs it again instead of receiving the cached error.
func TestCanceledSimulationIsNotCached(t *testing.T) {
	t.Parallel()
	sampler := NewSampler(mustParse(t, lowLoadScenario), Options{SamplesPerIncident: 12, Workers: 1})
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := sampler.Outcomes(canceled, crashIncident(0, 8, time.Hour), 0); !errors.Is(err, context.Canceled) {
		t.Fatalf("error %v, want that of the context", err)
	}
	if _, err := sampler.Outcomes(t.Context(), crashIncident(0, 8, time.Hour), 0); err != nil {
		t.Error(err)
	}
}

// TestReplayKeepsNameOfFailedRack checks that a replay uses the full scenario's name for the rack
// where the incident began, and that the other racks keep distinct names.
func TestReplayKeepsNameOfFailedRack(t *testing.T) {
	t.Parallel()
	spec := mustParse(t, lowLoadScenario)
	sampler := NewSampler(spec, Options{SamplesPerIncident: 12, Workers: 2})
	racks := spec.Clusters[0].Racks()
	if len(racks) < 2 {
		t.Fatalf("the day has the racks %q, and more than one was to be", racks)
	}
	incident := crashIncident(0, 10, 25*time.Second)
	for _, lost := range racks {
		incident.Rack = lost
		replay, err := sampler.Replay(t.Context(), incident, 0)
		if err != nil {
			t.Fatal(err)
		}
		named := &replay.SpecWithOriginalNames.Clusters[0]
		if got := named.Brokers[0].Rack; got != lost {
			t.Errorf("broker 1, which breaks, stands in rack %s, want %s", got, lost)
		}
		if got := named.Racks(); len(got) != len(replay.Spec.Clusters[0].Racks()) {
			t.Errorf("the racks are %q, and were %q", got, replay.Spec.Clusters[0].Racks())
		}
	}
}

// TestReplayReproducesSampledProduceStall checks that running the scenario returned by Replay gives the
// produce stall of the sampled outcome.
func TestReplayReproducesSampledProduceStall(t *testing.T) {
	t.Parallel()
	sampler := NewSampler(mustParse(t, lowLoadScenario), Options{SamplesPerIncident: 12, Workers: 2})
	incident := crashIncident(0, 10, 25*time.Second)
	replay, err := sampler.Replay(t.Context(), incident, 17)
	if err != nil {
		t.Fatal(err)
	}
	model, err := batch.New(replay.Spec)
	if err != nil {
		t.Fatal(err)
	}
	run, _, err := model.NewRunner().Record(t.Context(), replay.RunIndex)
	if err != nil {
		t.Fatal(err)
	}
	outcomes, err := sampler.Outcomes(t.Context(), incident, 17)
	if err != nil {
		t.Fatal(err)
	}
	stall := observedValue(t, &run, "produce.stall")
	if !(math.Abs(stall-(outcomes[0].ProduceStall.To-outcomes[0].ProduceStall.From).Seconds()) <= 1e-6) {
		t.Errorf("the replay has a stall of %v s, the outcome %+v", stall, outcomes[0].ProduceStall)
	}
	what := DescribeFaults([]scenario.Fault{{Kind: scenario.BrokerCrash}})
	sampled := sampler.SampledIncidents()
	if len(sampled) != 1 || sampled[0].What != what || len(sampled[0].Draws) != 1 {
		t.Errorf("bought: %+v, want a broker's death, once", sampled)
	}
}

func observedValue(t *testing.T, r *result.Replication, name string) float64 {
	t.Helper()
	at := slices.IndexFunc(r.Observations, func(o result.Observation) bool { return o.Name == name })
	if at < 0 || !r.Observations[at].Observed || r.Observations[at].Distribution != nil {
		t.Fatalf("%s has no single value", name)
	}
	return r.Observations[at].Value
}

// TestDescribeFaultsGroupsSimultaneousFaults checks that identical simultaneous faults, as in a
// rack loss, are described once with a count.
func TestDescribeFaultsGroupsSimultaneousFaults(t *testing.T) {
	t.Parallel()
	crash := scenario.Fault{Kind: scenario.BrokerCrash}
	later := scenario.Fault{Kind: scenario.BrokerCrash, At: 5 * time.Second}
	got := DescribeFaults([]scenario.Fault{crash, crash, crash, later})
	golden.NewMessages(t).Check(t, "three crashes and a later one", got)
}
