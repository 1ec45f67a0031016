package host

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A queueModel is a queueing system with Poisson arrivals and one ServerPool, driven by the event
// engine.
type queueModel struct {
	serverCount            int
	offeredLoad            float64 // arrivals per mean service time, for all servers together
	hasConstantServiceTime bool    // whether service times are constant instead of exponential
	rejectsWhenBusy        bool    // whether an arrival is rejected instead of queued if every server is busy
	arrivalCount           int
	seed                   uint64
}

// queueStats holds the results of a queue simulation, per batch of equally many arrivals.
type queueStats struct {
	// mean wait and mean time in the system per batch of arrivals, in mean service times
	meanWait, meanTimeInSystem []float64
	// fractions of arrivals that waited or were rejected, per batch of arrivals
	waitedFraction, rejectedFraction []float64
	meanRequestsInSystem             []float64 // time-averaged number of requests in the system
}

const (
	meanServiceTime   = time.Millisecond
	arrivalBatchCount = 30
)

// run simulates the queue from an empty start and discards the first batch as warm-up.
func (q queueModel) run() queueStats {
	var engine sim.Engine
	pool := NewServerPool(q.serverCount)
	arrivals := rng.New(q.seed, "queue", "arrivals")
	services := rng.New(q.seed, "queue", "services")
	gap := time.Duration(float64(meanServiceTime) / q.offeredLoad)
	perBatch := q.arrivalCount / arrivalBatchCount
	var s queueStats
	var wait, sojourn, waited, lost float64
	begun := sim.Time(0)
	engine.Schedule(0, 1, 0, 0)
	for n := 1; n <= perBatch*(arrivalBatchCount+1); n++ {
		event, _ := engine.Next()
		now := event.At
		work := meanServiceTime
		if !q.hasConstantServiceTime {
			work = services.ExpDuration(meanServiceTime)
		}
		if q.rejectsWhenBusy && pool.AvailableAt(now) > now {
			lost++
		} else {
			start, end := pool.Serve(now, work)
			wait += start.Sub(now).Seconds() / meanServiceTime.Seconds()
			sojourn += end.Sub(now).Seconds() / meanServiceTime.Seconds()
			if start > now {
				waited++
			}
		}
		if n%perBatch == 0 {
			if n > perBatch {
				k := float64(perBatch)
				s.meanWait = append(s.meanWait, wait/k)
				s.meanTimeInSystem = append(s.meanTimeInSystem, sojourn/k)
				s.waitedFraction = append(s.waitedFraction, waited/k)
				s.rejectedFraction = append(s.rejectedFraction, lost/k)
				// Little's law converts the total time that requests spent in the system into the
				// mean number of requests in it. Requests that straddle two batches cause a small
				// error, which the variance between batches includes.
				s.meanRequestsInSystem = append(s.meanRequestsInSystem,
					sojourn*meanServiceTime.Seconds()/now.Sub(begun).Seconds())
			}
			wait = 0
			sojourn = 0
			waited = 0
			lost = 0
			begun = now
		}
		engine.Schedule(engine.Now().Add(arrivals.ExpDuration(gap)), 1, 0, 0)
	}
	return s
}

// checkBatchMeans checks that the mean of the batch means is within four standard errors of want,
// and that the standard error is small enough for the check to be meaningful.
func checkBatchMeans(t *testing.T, what string, batchMeans []float64, want, precision float64) {
	t.Helper()
	n := float64(len(batchMeans))
	mean := 0.0
	square := 0.0
	for _, x := range batchMeans {
		mean += x / n
	}
	for _, x := range batchMeans {
		square += (x - mean) * (x - mean) / (n - 1)
	}
	standardError := math.Sqrt(square / n)
	if !(math.Abs(mean-want) <= 4*standardError) {
		t.Errorf("%s = %.5g, closed form %.10g: off by %.1f standard errors",
			what, mean, want, math.Abs(mean-want)/standardError)
	}
	if !(4*standardError <= precision*want) {
		t.Errorf("%s: four standard errors are %.2g of the value, wanted at most %.2g",
			what, 4*standardError/want, precision)
	}
}

// TestPoolMatchesQueueingTheory compares ServerPool with the closed forms (T8) in Kleinrock,
// Queueing Systems, volume 1 (1975), chapters 3 and 5 (M/M/1, M/M/m, M/M/m/m, M/G/1).
func TestPoolMatchesQueueingTheory(t *testing.T) {
	t.Run("M/M/1 at 0.9", func(t *testing.T) {
		s := queueModel{serverCount: 1, offeredLoad: 0.9, arrivalCount: 3_000_000, seed: 1}.run()
		checkBatchMeans(t, "mean number in the system", s.meanRequestsInSystem, 9, 0.1)
		checkBatchMeans(t, "mean sojourn in service times", s.meanTimeInSystem, 10, 0.1)
	})
	t.Run("M/D/1 at 0.9", func(t *testing.T) {
		s := queueModel{
			serverCount: 1, offeredLoad: 0.9, hasConstantServiceTime: true, arrivalCount: 3_000_000, seed: 1,
		}.run()
		// Convert the mean wait to the mean queue length by Little's law: Lq = arrival rate × mean
		// wait.
		for i := range s.meanWait {
			s.meanWait[i] *= 0.9
		}
		checkBatchMeans(t, "mean number waiting", s.meanWait, 4.05, 0.1)
	})
	t.Run("Erlang C, 10 servers, 8 erlangs", func(t *testing.T) {
		s := queueModel{serverCount: 10, offeredLoad: 8, arrivalCount: 3_000_000, seed: 1}.run()
		checkBatchMeans(t, "share that waits", s.waitedFraction, 0.4091801508, 0.03)
		// The mean wait in an M/M/m queue is C / (m - load) service times, where C is the Erlang C
		// probability.
		checkBatchMeans(t, "mean wait", s.meanWait, 0.4091801508/2, 0.05)
	})
	t.Run("Erlang B, 10 servers, 5 erlangs", func(t *testing.T) {
		s := queueModel{serverCount: 10, offeredLoad: 5, rejectsWhenBusy: true, arrivalCount: 3_000_000, seed: 1}.run()
		checkBatchMeans(t, "share that is lost", s.rejectedFraction, 0.01838457034, 0.05)
	})
}

// TestPoolIsFirstComeFirstServed compares ServerPool with a naive implementation that searches a
// plain list for the first free server.
func TestPoolIsFirstComeFirstServed(t *testing.T) {
	random := rng.New(1, "pool", "twin")
	for servers := 1; servers <= 20; servers++ {
		pool := NewServerPool(servers)
		naive := make([]sim.Time, servers)
		now := sim.Time(0)
		given := time.Duration(0)
		for range 2000 {
			now = now.Add(random.ExpDuration(time.Millisecond))
			work := random.ExpDuration(time.Duration(servers) * time.Millisecond)
			given += work
			free := slices.Index(naive, slices.Min(naive))
			wantStart := max(now, naive[free])
			naive[free] = wantStart.Add(work)
			start, end := pool.Serve(now, work)
			if start != wantStart || end != naive[free] {
				t.Fatalf("%d servers, work at %d: %d to %d, by hand %d to %d",
					servers, now, start, end, wantStart, naive[free])
			}
		}
		if done := slices.Max(naive); pool.BusyTime(done) != given {
			t.Errorf("%d servers: busy for %v in the end, given %v", servers, pool.BusyTime(done), given)
		}
	}
}

func TestPoolBusyTimeCountsOnlyElapsedWork(t *testing.T) {
	pool := NewServerPool(2)
	pool.Serve(0, 10)
	pool.Serve(0, 30)
	pool.Serve(5, 10) // Both servers are busy at time 5, so this request starts at time 10.
	for _, c := range []struct {
		at   sim.Time
		want time.Duration
	}{{5, 10}, {10, 20}, {15, 30}, {25, 45}, {30, 50}, {100, 50}} {
		if got := pool.BusyTime(c.at); got != c.want {
			t.Errorf("busy until %d = %d, want %d", c.at, got, c.want)
		}
	}
	if got := pool.totalAssignedWorkTime - pool.BusyTime(15); got != 20 {
		t.Errorf("backlog at 15 = %d, want 20", got)
	}
	pool.DropQueued(15)
	if start, _ := pool.Serve(15, 1); start != 15 || pool.BusyTime(16) != 31 {
		t.Errorf("after a stop at 15 work begins at %d and busy until 16 is %d, want 15 and 31",
			start, pool.BusyTime(16))
	}
}

func TestRequestWaitsForBothThreadAndCore(t *testing.T) {
	// With two threads on four cores, the third request waits for a thread although a core is idle.
	// Another thread pool may use that core meanwhile.
	threads := NewServerPool(2)
	others := NewServerPool(4)
	processors := NewServerPool(4)
	for i, want := range []sim.Time{0, 0, 10, 10} {
		if start, _ := ServeOnBothPools(&threads, &processors, 0, 10); start != want {
			t.Errorf("request %d begins at %d, want %d", i, start, want)
		}
	}
	// Four requests hold the four cores: two until time 10, and two reserved until time 20.
	if start, _ := ServeOnBothPools(&others, &processors, 5, 10); start != 10 {
		t.Errorf("a request of another pool begins at %d, want 10", start)
	}
}

func TestPoolPanicsOnInvalidArguments(t *testing.T) {
	for name, f := range map[string]func(){
		"no servers":       func() { NewServerPool(0) },
		"too many servers": func() { NewServerPool(MaxServersPerPool + 1) },
		"negative work":    func() { p := NewServerPool(1); p.Serve(0, -1) },
	} {
		if !panics(f) {
			t.Errorf("%s: no panic", name)
		}
	}
}

func panics(f func()) (did bool) {
	defer func() { did = recover() != nil }()
	f()
	return false
}
