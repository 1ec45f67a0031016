package overload

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/cleaners"
	"github.com/kafkasim/kafkasim/models/flow/degradation"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/flowtest"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/quota"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/sim"
)

// In slowNetwork, three brokers receive at most 10 MB/s each. Nothing is replicated or consumed, so the cluster
// accepts 30,000 records/s.
const slowNetwork = `scenario: slow
duration: 10 min
cluster: {brokers: 3, hardware: {profile: i3en.2xlarge, network: 10 MB/s}}
topics: [{name: t, partitions: 3, replication_factor: 1}]
producers:
  - {name: a, topic: t, rate: 1000/s, record_size: 1 KB, client: java}
  - {name: b, topic: t, rate: 1000/s, record_size: 1 KB, client: java}
`

// simulate returns the stage and the send queue of each producer.
func simulate(t *testing.T, settings ...string) (*Stage, []*sendqueue.Queue) {
	t.Helper()
	run := flowtest.NewRun(flowtest.ParseSpec(t, slowNetwork, settings...))
	resolved := &faults.Stage{Input: faults.Input{Run: run}}
	logs := &cleaners.Stage{Input: cleaners.Input{Run: run, Faults: resolved}}
	st := &Stage{Input: Input{
		Run: run, Faults: resolved, Effects: flowtest.NewLog(run), Degradation: new(degradation.Stage),
		Load: &load.Stage{Input: load.Input{Run: run, Faults: resolved, Cleaners: logs}},
	}}
	return st, st.Simulate(func() (queues []*sendqueue.Queue) {
		for i := range run.Clients {
			c := &run.Clients[i]
			q := sendqueue.New(&sendqueue.Config{
				Producer: c.Spec, OfferedRate: c.RateCurve, Quota: quota.NewBudget(nil, run.Streams), Duration: run.Spec.Duration,
				RecordsPerBuffer: c.BufferCapacityRecords(), RecordsPerBatch: setup.RecordsPerFullBatch(c.Spec),
				RunningInstances: func(sim.Time) float64 { return float64(c.Spec.Instances) },
			})
			q.AddStream(i, &run.Streams[i])
			queues = append(queues, q)
		}
		return queues
	})
}

func TestLoadWithinCapacityIsNotSimulated(t *testing.T) {
	t.Parallel()
	if st, queues := simulate(t, "producers.a.rate", "28000/s"); queues != nil || len(st.Overloads())+len(st.Warnings()) > 0 {
		t.Errorf("29 MB/s give %d queues, overloads %v and warnings %v", len(queues), st.Overloads(), st.Warnings())
	}
}

// Brokers serve connections in turn, so each instance gets the same rate unless it offers less. The tolerance
// of 1 % covers the records that wait in a buffer at either end of the measured period.
func TestCapacityIsSharedFairly(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		rateOfB, instancesOfB string
		want                  [2]float64
	}{
		{"5000/s", "1", [2]float64{25_000, 5_000}},
		{"50000/s", "1", [2]float64{15_000, 15_000}},
		{"50000/s", "2", [2]float64{10_000, 20_000}},
	} {
		st, queues := simulate(t, "producers.a.rate", "50000/s",
			"producers.b.rate", c.rateOfB, "producers.b.instances", c.instancesOfB)
		steady := flowtest.Seconds(200, 600)
		for i, q := range queues {
			_, accepted := q.Finish(st.ProducerTopicOf)
			if got := (accepted.Integral(steady.To) - accepted.Integral(steady.From)) / 400; !(math.Abs(got/c.want[i]-1) < 0.01) {
				t.Errorf("%+v: producer %d writes %.0f records/s", c, i, got)
			}
		}
		if got := st.Overloads(); len(queues) != 2 || len(got) != 3 || got[0].Resource != "network" {
			t.Errorf("%+v: %d queues and the overloads %v, want the networks of all three brokers", c, len(queues), got)
		}
	}
}

// Max-min fairness has a closed form. Of 60 producers that offer 50, 100, … 3,000 records/s, the first ten take
// 2,750 of the 30,000 records/s, which leaves 545 for each of the others. The tolerance of 1 % covers the buffers.
func TestCapacityIsSharedFairlyInLongSteps(t *testing.T) {
	t.Parallel()
	const count, step, level = 60, 50, 545
	var producers []string
	for i := range count {
		producers = append(producers, fmt.Sprintf("{name: p%d, topic: t, rate: %d/s, record_size: 1 KB}", i, (i+1)*step))
	}
	st, queues := simulate(t, "duration", "2 h", "producers", "["+strings.Join(producers, ",")+"]")
	if !st.Spec.IsLarge() || len(queues) != count {
		t.Fatalf("%d queues were simulated, and the scenario is large: %v", len(queues), st.Spec.IsLarge())
	}
	steady := flowtest.Seconds(1200, 7200)
	for i, q := range queues {
		_, accepted := q.Finish(st.ProducerTopicOf)
		got := (accepted.Integral(steady.To) - accepted.Integral(steady.From)) / steady.Length().Seconds()
		flowtest.CheckClose(t, fmt.Sprint("the rate of producer ", i), got, float64(min((i+1)*step, level)), 0.01)
	}
}

func TestPeriodsOfLargeScenarioResolveBursts(t *testing.T) {
	t.Parallel()
	burst, day := flowtest.Seconds(40_000, 40_060), sim.Time(24*time.Hour)
	s := schedule{rateChanges: []sim.Time{0, burst.From, burst.To}, first: firstCoarsePeriod, longest: time.Hour, subdivisions: time.Hour}
	var ends []sim.Time
	for at := sim.Time(0); at < day; ends = append(ends, at) {
		at = s.endOfPeriodFrom(at)
	}
	// Each of the three changes is followed by at most five periods of less than an hour.
	if !slices.Contains(ends, burst.From) || !slices.Contains(ends, burst.To) || len(ends) > 24+3*(5+1) {
		t.Errorf("the periods end at %v", ends)
	}
}
