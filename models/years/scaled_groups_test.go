package years

import (
	"cmp"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

const scaledOnLag = `
scenario: scaled-on-lag
duration: 365 d
cluster: {brokers: 3, controllers: 3}
topics: [{name: orders, partitions: 48, replication_factor: 3}]
producers: [{name: shop, topic: orders, record_size: 1 KiB, keys: {count: 10000},
             rate: {shape: diurnal, peak: 3000/s, peak_to_trough: 5}}]
consumers: [{group: g, topics: [orders], processing: 5 ms, protocol: cooperative,
             autoscaler: {kind: keda, lag_threshold: 500, min: 6, max: 48}}]
`

// newStudyWithBaseline returns a study that has simulated only its load period without faults.
func newStudyWithBaseline(t *testing.T, text string) *Study {
	t.Helper()
	spec, problems := parse.Scenario("test.yaml", []byte(text), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	s := &Study{layout: newClusterLayout(spec)}
	s.Sampler = impact.NewSampler(spec, impact.Options{})
	s.layout.computeTraffic()
	s.layout.computeScopes()
	if err := s.simulateBaseline(t.Context()); err != nil {
		t.Fatal(err)
	}
	return s
}

func TestAutoscaledGroupIsSimulatedOnlyAroundAnIncident(t *testing.T) {
	t.Parallel()
	s := newStudyWithBaseline(t, scaledOnLag)

	period := timespan.Span{From: sim.Time(4 * time.Hour), To: sim.Time(6 * time.Hour)}
	run, _, err := s.summarize(t.Context(), s.flowModelAround(nil, 12*time.Hour, scaledPeriods{0: period}), 0, 0)
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range run.Decisions {
		if at := sim.Time(d.At); at < period.From || at > period.To.Add(scalingMargin) {
			t.Fatalf("the autoscaler acts at %v", d.At)
		}
	}

	meanSize := func(decisions []result.Decision) float64 {
		var sum, count float64
		for _, d := range decisions {
			if period.Contains(sim.Time(d.At)) && d.To != d.From {
				sum += float64(d.To)
				count++
			}
		}
		return sum / count
	}
	// The size oscillates by a third, with another phase in each run.
	if got, want := meanSize(run.Decisions), meanSize(s.scaling[0].changes); !(math.Abs(got/want-1) < 0.2) {
		t.Errorf("the mean size is %.1f, and %.1f in the whole day", got, want)
	}
}

func TestProducerCrashSimulatesOnlyTheGroupsThatItReaches(t *testing.T) {
	t.Parallel()
	spec := &scenario.Spec{
		Producers: []scenario.Producer{{Topic: 0}},
		Groups:    []scenario.Group{{Topics: []int{0}, Forward: new(1)}, {Topics: []int{1}}, {Topics: []int{2}}},
	}
	history := scalingHistory{0: {step: time.Hour}, 1: {step: time.Hour}, 2: {step: time.Hour}}

	for kind, want := range map[scenario.FaultKind][]bool{
		scenario.ProducerCrash: {true, true, false},
		scenario.BrokerCrash:   {true, true, true},
	} {
		f := scenario.Fault{Kind: kind, At: time.Hour, Target: scenario.Target{Kind: scenario.TargetProducer}}
		periods := history.periodsAround(spec, &incident{faults: []scenario.Fault{f}}, 0)
		for g := range want {
			if periods[g].Contains(sim.Time(f.At)) != want[g] {
				t.Errorf("%v: group %d is simulated in %v", kind, g, periods[g])
			}
		}
	}
}

// The group processes at most 4 × 500 records/s, so it has a backlog for hours around the peak of 3,000 records/s.
const overloadedAtPeak = `
scenario: overloaded-at-peak
duration: 365 d
cluster: {brokers: 3, controllers: 3}
topics: [{name: orders, partitions: 12, replication_factor: 3}]
producers: [{name: shop, topic: orders, record_size: 1 KiB, config: {acks: 1},
             rate: {shape: diurnal, peak: 3000/s, peak_to_trough: 5}}]
consumers: [{group: g, topics: [orders], processing: 2 ms, protocol: cooperative,
             autoscaler: {kind: keda, lag_threshold: 5000, min: 1, max: 4}}]
objectives: [durability.acked.nines >= 1]
`

func TestAutoscaledGroupHasItsUsualBacklogAtAnIncident(t *testing.T) {
	t.Parallel()
	s := newStudyWithBaseline(t, overloadedAtPeak)
	history, found := s.scaling[0]
	if !found || history.skipsOutages {
		t.Fatalf("the group has a history: %t; it skips outages despite acks=1: %t", found, history.skipsOutages)
	}

	const at = 15 * time.Hour
	x := &incident{faults: []scenario.Fault{{Kind: scenario.BrokerCrash, At: at}}}
	model := s.flowModelAround(nil, 24*time.Hour, s.scaling.periodsAround(s.layout.spec, x, 0))
	run, err := model.NewRunner(s.Sampler).Summarize(t.Context(), 0, 0)
	if err != nil {
		t.Fatal(err)
	}
	got := run.LagSeriesByGroup[0][at/history.step].OldestRecordAge
	want := history.lags[at/history.step].OldestRecordAge
	if want < time.Hour || (got-want).Abs() > 2*maxForgottenLag { // One is forgotten, and one allows for the phase.
		t.Errorf("the lag is %v, and %v in the whole day", got, want)
	}
}

func TestOmittingDistributionsKeepsYearlyMetrics(t *testing.T) {
	t.Parallel()
	s := newStudyWithBaseline(t, overloadedAtPeak)
	crash := scenario.Fault{
		Kind: scenario.BrokerCrash, At: 11 * time.Hour, Duration: time.Minute, Topic: -1,
		Target: scenario.Target{Kind: scenario.TargetBroker, Node: 1},
	}
	model := s.layout.flowModelWithFaults([]scenario.Fault{crash}, 12*time.Hour)
	_, want, err := s.summarize(t.Context(), model, 0, 0)
	if err != nil {
		t.Fatal(err)
	}
	_, got, err := s.summarize(t.Context(), model.WithoutDistributions(), 0, 0)
	if err != nil || !slices.EqualFunc(got, want, func(a, b float64) bool { return cmp.Compare(a, b) == 0 }) {
		t.Errorf("got %v and the error %v, want %v", got, err, want)
	}
}

func TestPeriodOfGroup(t *testing.T) {
	t.Parallel()
	const hour = sim.Time(time.Hour)
	const margin = sim.Time(scalingMargin)
	lagging := []consumers.LagPoint{2: {OldestRecordAge: time.Hour}, 3: {OldestRecordAge: time.Hour}}
	x := &incident{faults: []scenario.Fault{{Kind: scenario.BrokerCrash, At: 3 * time.Hour, Duration: 5 * time.Hour}}}

	for name, c := range map[string]struct {
		history groupHistory
		want    timespan.Span
	}{
		"keeps up":      {groupHistory{}, timespan.Span{From: 3*hour - margin, To: 8*hour + 2*margin}},
		"lags":          {groupHistory{lags: lagging}, timespan.Span{From: hour, To: 8*hour + 2*margin}},
		"skips outages": {groupHistory{skipsOutages: true}, timespan.Span{From: 3*hour - margin, To: 3*hour + 2*margin}},
	} {
		c.history.step = time.Hour
		spec := &scenario.Spec{Groups: make([]scenario.Group, 1)}
		if got := (scalingHistory{0: c.history}).periodsAround(spec, x, 0)[0]; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
