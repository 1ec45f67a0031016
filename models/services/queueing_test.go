package services_test

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

const noTimeout = scenario.Forever

// A serviceFixture holds services and their request source, with an engine to run them.
type serviceFixture struct {
	engine sim.Engine
	run    *services.Run
}

// newServiceFixture returns a fixture in which requests arrive at the first service at the given rate.
func newServiceFixture(
	rate float64,
	duration time.Duration,
	requests scenario.RequestSource,
	all ...scenario.Service,
) *serviceFixture {
	f := &serviceFixture{}
	requests.Arrivals = scenario.PoissonArrivals
	requests.Buffer = max(requests.Buffer, 1)
	requests.Rate = scenario.RateCurve{Shape: scenario.ConstantRate, Peak: unit.Rate(rate), Weekend: 1}
	f.run = services.New(services.Options{
		Services:          all,
		RequestSources:    []scenario.RequestSource{requests},
		RequestRateCurves: []*workload.Curve{workload.NewCurve(requests.Rate, duration)},
		Seed:              1,
		Engine:            &f.engine,
		EventKind:         1,
		End:               sim.Time(duration),
	})
	return f
}

// runUntil processes all events up to the given time and returns the request counts.
func (f *serviceFixture) runUntil(at time.Duration) tally.RequestCounts {
	for {
		if next, ok := f.engine.NextEventTime(); !ok || next > sim.Time(at) {
			return f.run.RequestCounts()[0]
		}
		e, _ := f.engine.Next()
		f.run.HandleEvent(e.At, e.Entity, e.Arg)
	}
}

// requestCountsBetween returns how many requests arrived and were answered between two snapshots of
// the counters.
func requestCountsBetween(before, now tally.RequestCounts) (total, answered int64) {
	return now.Total - before.Total, now.Answered - before.Answered
}

func fixedTime(d time.Duration) scenario.ServiceTime {
	return scenario.ServiceTime{Distribution: scenario.FixedDistribution, Time: d}
}

func exponentialTime(d time.Duration) scenario.ServiceTime {
	return scenario.ServiceTime{Distribution: scenario.ExponentialDistribution, Time: d}
}

func checkNear(t *testing.T, what string, got, want, tolerance float64) {
	t.Helper()
	if !(math.Abs(got/want-1) <= tolerance) {
		t.Errorf("%s is %.5g, and by the formula %.5g", what, got, want)
	}
}

// TestLatencyMatchesQueueingTheory checks the mean latency of requests that wait for threads. The
// M/M/1, M/D/1 and M/M/c values are exact (Kleinrock, Queueing Systems, vol. 1, 1975), with Erlang
// C(10, 8) = 0.40918. The value for lognormal service times follows from the Pollaczek-Khinchine
// formula.
func TestLatencyMatchesQueueingTheory(t *testing.T) {
	t.Parallel()
	lognormal := scenario.ServiceTime{
		Distribution: scenario.LognormalDistribution, Time: time.Millisecond, P99: 4 * time.Millisecond,
	}
	v := math.Pow(math.Log(4)/2.3263479, 2) // variance of the logarithm of the service time
	mean := math.Exp(v/2) / 1000
	square := math.Exp(2*v) / 1e6
	for _, c := range []struct {
		name    string
		rate    float64
		threads int
		time    scenario.ServiceTime
		want    float64 // mean latency in seconds
		// tolerance is four standard errors. By Daley (1968) the standard error of M/M/1 at load
		// 0.9 is √(359/n), and the others are smaller.
		tolerance float64
	}{
		{"M/M/1 at 0.9", 900, 1, exponentialTime(time.Millisecond), 10e-3, 0.08},
		{"M/D/1 at 0.9", 900, 1, fixedTime(time.Millisecond), (4.05/0.9 + 1) * 1e-3, 0.06},
		{"M/M/10 at 0.8", 8000, 10, exponentialTime(time.Millisecond), (0.4091801508/2 + 1) * 1e-3, 0.01},
		{"M/G/1 at 0.8", 0.8 / mean, 1, lognormal, mean + 0.8/mean*square/(2*(1-0.8)), 0.06},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			duration := time.Duration(1e6 / c.rate * float64(time.Second))
			f := newServiceFixture(c.rate, duration, scenario.RequestSource{Timeout: noTimeout}, scenario.Service{
				Instances: 1, Threads: c.threads, Time: c.time, Timeout: noTimeout,
			})
			counts := f.runUntil(2 * duration)
			checkNear(t, "the mean latency", counts.Latency.Mean()/1e9, c.want, c.tolerance)
		})
	}
}

// TestTimeoutsAndRetriesMatchRenewalTheory uses threads that are always busy and abandon their
// downstream calls after a timeout τ. With service rate µ, each attempt fails with probability q =
// exp(−µτ). By renewal theory, a request with up to n attempts takes (1−qⁿ)/(1−q) × (1−q)/µ on
// average.
func TestTimeoutsAndRetriesMatchRenewalTheory(t *testing.T) {
	t.Parallel()
	const threads, retries, duration = 8, 2, 30 * time.Second
	f := newServiceFixture(10000, duration, scenario.RequestSource{Timeout: noTimeout},
		scenario.Service{
			Instances: 1,
			Threads:   threads,
			Calls:     []int{1},
			Timeout:   time.Millisecond,
			Retries:   retries,
			Time:      fixedTime(0),
		},
		scenario.Service{Instances: 1, Threads: 1_000_000, Time: exponentialTime(time.Millisecond), Timeout: noTimeout})
	counts := f.runUntil(duration)
	q := math.Exp(-1)
	fails := math.Pow(q, retries+1)
	rounds := float64(counts.Answered + counts.Failed)
	// About 250,000 requests finish, of which 5 % fail. Four standard errors are 3.5 % for the
	// failure fraction and less for the rate.
	checkNear(t, "the rate", rounds/duration.Seconds(), threads/(1e-3*(1-fails)), 0.01)
	checkNear(t, "the share that fails", float64(counts.Failed)/rounds, fails, 0.035)
}

// TestRetriesCauseMetastableFailure reproduces the first case of Bronson et al. (Metastable
// Failures in Distributed Systems, HotOS '21). A database that handles 300 queries/s receives 280,
// each of which is retried once. After a 10 s fault it receives 560 and never recovers. It does
// recover without retries, or if the load is below half of its capacity.
func TestRetriesCauseMetastableFailure(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		rate      float64
		retries   int
		staysDown bool // whether the service is expected to stay overloaded after the fault
	}{{280, 1, true}, {280, 0, false}, {140, 1, false}} {
		const faultStart, faultEnd, later, end = 60 * time.Second, 70 * time.Second, 10 * time.Minute, 12 * time.Minute
		f := newServiceFixture(c.rate, end, scenario.RequestSource{Timeout: time.Second, Retries: c.retries},
			scenario.Service{
				Instances: 1, Threads: 30, Time: exponentialTime(100 * time.Millisecond), Timeout: noTimeout,
			})
		before := f.runUntil(faultStart)
		if before.Answered < before.Total*99/100 {
			t.Fatalf("%v/s: %d of %d requests are answered before anything breaks",
				c.rate, before.Answered, before.Total)
		}
		slow := services.InstanceFault{SlowdownFactor: 100}
		f.run.InjectFault(sim.Time(faultStart), 0, 0, slow)
		f.runUntil(faultEnd)
		f.run.ClearFault(0, 0, slow)
		total, answered := requestCountsBetween(f.runUntil(later), f.runUntil(end))
		if staysDown := answered < total/10; staysDown != c.staysDown || (!staysDown && answered < total*99/100) {
			t.Errorf("%v/s with %d retries: minutes later %d of %d requests are answered",
				c.rate, c.retries, answered, total)
		}
	}
}
