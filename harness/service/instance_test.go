package service

import (
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A serviceFixture is a service with two single-threaded instances. Only the first instance
// listens, and each call holds its thread until unblockCalls is closed.
type serviceFixture struct {
	client                      *Client
	busyThreads, maxBusyThreads atomic.Int32
	startedCalls                chan RequestOrigin
	unblockCalls                chan struct{}
	stop                        func()
}

func newServiceFixture(t *testing.T) *serviceFixture {
	t.Helper()
	folder, err := os.MkdirTemp("", "s") //nolint:usetesting // t.TempDir's path is too long for a Unix socket
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(folder) })
	all := []scenario.Service{{Instances: 2, Threads: 1, Publishes: new(0)}}
	b := &serviceFixture{
		client: NewClient(all, folder, 0), startedCalls: make(chan RequestOrigin, 8), unblockCalls: make(chan struct{}),
	}
	in := &Instance{
		Services:           all,
		SocketDir:          folder,
		Rand:               rng.New(1, "test", "times"),
		CurrentDegradation: func() Degradation { return Degradation{} },
		OnThreadAcquireOrRelease: func(taken bool) {
			if !taken {
				b.busyThreads.Add(-1)
				return
			}
			b.maxBusyThreads.Store(max(b.maxBusyThreads.Load(), b.busyThreads.Add(1)))
		},
		Publish: func(from RequestOrigin) bool {
			b.startedCalls <- from
			<-b.unblockCalls
			return true
		},
	}
	if b.stop, err = in.Listen(t.Context()); err != nil {
		t.Fatal(err)
	}
	return b
}

func TestWorkContinuesAfterCallerTimesOut(t *testing.T) {
	t.Parallel()
	b := newServiceFixture(t)
	defer b.stop()
	always := func() bool { return true }
	var first sync.WaitGroup
	first.Go(func() {
		if !b.client.Call(t.Context(), 0, RequestOrigin{RequestGeneratorIndex: 3, StartUnixNano: 7},
			RetryPolicy{Timeout: scenario.Forever}) {
			t.Error("who waited had no answer")
		}
	})
	if from := <-b.startedCalls; from != (RequestOrigin{3, 7}) {
		t.Errorf("the call came from %+v", from)
	}
	// The first attempt goes to the instance that is not listening, and the retry waits for the
	// busy thread.
	if b.client.Call(t.Context(), 0, RequestOrigin{RequestGeneratorIndex: 4}, RetryPolicy{
		Timeout: time.Second, MaxRetries: 1, WaitBeforeRetry: always,
	}) {
		t.Error("a call was answered while the only thread was taken")
	}
	close(b.unblockCalls)
	first.Wait()
	if from := <-b.startedCalls; from.RequestGeneratorIndex != 4 || b.maxBusyThreads.Load() != 1 {
		t.Errorf("the thread went on with %+v, and %d were taken at a time", from, b.maxBusyThreads.Load())
	}
}

func TestServiceTimesFollowLognormalDistribution(t *testing.T) {
	t.Parallel()
	const draws = 100_000
	in := Instance{Rand: rng.New(1, "test", "times")}
	dist := scenario.ServiceTime{
		Distribution: scenario.LognormalDistribution, Time: 2 * time.Millisecond, P99: 20 * time.Millisecond,
	}
	median := 0
	tail := 0
	for range draws {
		nanos, _ := in.sampleProcessingTimeAndError(&dist)
		if nanos > float64(dist.Time) {
			median++
		}
		if nanos > float64(dist.P99) {
			tail++
		}
	}
	// The tolerances are four standard errors of the binomial counts (4 × 158 and about 4 × 31).
	if median < draws/2-632 || median > draws/2+632 || tail < draws/100-126 || tail > draws/100+126 {
		t.Errorf("of %d calls %d took longer than the median and %d than the 99th percentile", draws, median, tail)
	}
}
