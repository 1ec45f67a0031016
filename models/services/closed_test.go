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

const ever = scenario.Forever

// A stage is services with who asks them, for a time.
type stage struct {
	engine sim.Engine
	run    *services.Run
}

// play has requests come at a rate to the first service.
func play(rate float64, lasts time.Duration, requests scenario.Requests, all ...scenario.Service) *stage {
	s := &stage{}
	requests.Arrivals, requests.Buffer = scenario.Poisson, max(requests.Buffer, 1)
	requests.Rate = scenario.Curve{Shape: scenario.ConstantRate, Peak: unit.Rate(rate), Weekend: 1}
	s.run = services.New(services.Options{
		Services: all, Requests: []scenario.Requests{requests}, Curves: []*workload.Curve{workload.NewCurve(requests.Rate, lasts)},
		Seed: 1, Engine: &s.engine, Kind: 1, End: sim.Time(lasts),
	})
	return s
}

// until lets time pass.
func (s *stage) until(at time.Duration) tally.Requests {
	for {
		if next, some := s.engine.PeekTime(); !some || next > sim.Time(at) {
			return s.run.Requests()[0]
		}
		e, _ := s.engine.Next()
		s.run.On(e.At, e.Entity, e.Arg)
	}
}

// since is what became of the requests since an earlier look.
func since(before, now tally.Requests) (total, answered int64) {
	return now.Total - before.Total, now.Answered - before.Answered
}

func fixed(d time.Duration) scenario.ServiceTime {
	return scenario.ServiceTime{Distribution: scenario.FixedTime, Time: d}
}

func exponential(d time.Duration) scenario.ServiceTime {
	return scenario.ServiceTime{Distribution: scenario.ExponentialTime, Time: d}
}

func near(t *testing.T, what string, got, want, tolerance float64) {
	t.Helper()
	if math.Abs(got/want-1) > tolerance {
		t.Errorf("%s is %.5g, and by the formula %.5g", what, got, want)
	}
}

// TestQueues: how long requests take where they wait for threads. Values of M/M/1, M/D/1 and M/M/c are exact (Kleinrock,
// Queueing Systems, vol. 1, 1975), with Erlang C(10, 8) = 0.40918; that of lognormal times is Pollaczek's and Khinchine's.
func TestQueues(t *testing.T) {
	t.Parallel()
	lognormal := scenario.ServiceTime{Distribution: scenario.LognormalTime, Time: time.Millisecond, P99: 4 * time.Millisecond}
	v := math.Pow(math.Log(4)/2.3263479, 2) // of the logarithm
	mean, square := math.Exp(v/2)/1000, math.Exp(2*v)/1e6
	for _, c := range []struct {
		name    string
		rate    float64
		threads int
		time    scenario.ServiceTime
		want    float64 // s
		// tolerance is four standard errors: by Daley (1968) that of M/M/1 at 0.9 is √(359/n), and less for the others.
		tolerance float64
	}{
		{"M/M/1 at 0.9", 900, 1, exponential(time.Millisecond), 10e-3, 0.08},
		{"M/D/1 at 0.9", 900, 1, fixed(time.Millisecond), (4.05/0.9 + 1) * 1e-3, 0.06},
		{"M/M/10 at 0.8", 8000, 10, exponential(time.Millisecond), (0.4091801508/2 + 1) * 1e-3, 0.01},
		{"M/G/1 at 0.8", 0.8 / mean, 1, lognormal, mean + 0.8/mean*square/(2*(1-0.8)), 0.06},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			lasts := time.Duration(1e6 / c.rate * float64(time.Second))
			s := play(c.rate, lasts, scenario.Requests{Timeout: ever}, scenario.Service{Instances: 1, Threads: c.threads, Time: c.time, Timeout: ever})
			ends := s.until(2 * lasts)
			near(t, "the mean latency", ends.Latency.Mean()/1e9, c.want, c.tolerance)
		})
	}
}

// TestALoopWithTimeouts: threads that always have work, and give up what they call after a timeout. By renewal a round takes
// (1−qⁿ)/(1−q) × (1−q)/µ for n tries, each of which fails with q = exp(−µτ).
func TestALoopWithTimeouts(t *testing.T) {
	t.Parallel()
	const threads, retries, lasts = 8, 2, 30 * time.Second
	s := play(10000, lasts, scenario.Requests{Timeout: ever},
		scenario.Service{Instances: 1, Threads: threads, Calls: []int{1}, Timeout: time.Millisecond, Retries: retries, Time: fixed(0)},
		scenario.Service{Instances: 1, Threads: 1_000_000, Time: exponential(time.Millisecond), Timeout: ever})
	ends := s.until(lasts)
	q := math.Exp(-1)
	fails := math.Pow(q, retries+1)
	rounds := float64(ends.Answered + ends.Failed)
	// Some 250,000 rounds, of which 5 % fail: four standard errors are 3.5 %, and less of the rate.
	near(t, "the rate", rounds/lasts.Seconds(), threads/(1e-3*(1-fails)), 0.01)
	near(t, "the share that fails", float64(ends.Failed)/rounds, fails, 0.035)
}

// TestRetriesKeepAServiceDown is the first case of Bronson et al. (Metastable Failures in Distributed Systems, HotOS '21): a
// store that takes 300 queries/s has 280 of them, and each is tried again once. After 10 s of trouble it has 560, and does
// not recover when the trouble is over; without retries it does, and also where the load is below half of what it takes.
func TestRetriesKeepAServiceDown(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		rate    float64
		retries int
		stays   bool // down
	}{{280, 1, true}, {280, 0, false}, {140, 1, false}} {
		const trouble, over, later, end = 60 * time.Second, 70 * time.Second, 10 * time.Minute, 12 * time.Minute
		s := play(c.rate, end, scenario.Requests{Timeout: time.Second, Retries: c.retries}, scenario.Service{
			Instances: 1, Threads: 30, Time: exponential(100 * time.Millisecond), Timeout: ever,
		})
		before := s.until(trouble)
		if before.Answered < before.Total*99/100 {
			t.Fatalf("%v/s: %d of %d requests are answered before anything breaks", c.rate, before.Answered, before.Total)
		}
		slow := services.Trouble{Slow: 100}
		s.run.Break(sim.Time(trouble), 0, 0, slow)
		s.until(over)
		s.run.Heal(0, 0, slow)
		total, answered := since(s.until(later), s.until(end))
		if stays := answered < total/10; stays != c.stays || !stays && answered < total*99/100 {
			t.Errorf("%v/s with %d retries: minutes later %d of %d requests are answered", c.rate, c.retries, answered, total)
		}
	}
}
