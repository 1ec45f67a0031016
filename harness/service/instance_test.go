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

// A bed is a service of two instances with one thread each. The first listens, and keeps a thread until it is let go.
type bed struct {
	client      *Client
	taken, most atomic.Int32
	begun       chan Origin
	release     chan struct{}
	stop        func()
}

func newBed(t *testing.T) *bed {
	t.Helper()
	folder, err := os.MkdirTemp("", "s") //nolint:usetesting // a test's own is too long a path for a socket
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(folder) })
	all := []scenario.Service{{Instances: 2, Threads: 1, Publishes: new(0)}}
	b := &bed{client: NewClient(all, folder, 0), begun: make(chan Origin, 8), release: make(chan struct{})}
	in := &Instance{
		Services: all, Folder: folder, Draws: rng.New(1, "test", "times"), Trouble: func() Trouble { return Trouble{} },
		Thread: func(taken bool) {
			if !taken {
				b.taken.Add(-1)
				return
			}
			b.most.Store(max(b.most.Load(), b.taken.Add(1)))
		},
		Publish: func(from Origin) bool {
			b.begun <- from
			<-b.release
			return true
		},
	}
	if b.stop, err = in.Listen(t.Context()); err != nil {
		t.Fatal(err)
	}
	return b
}

func TestWhoGivesUpStopsNoWork(t *testing.T) {
	t.Parallel()
	b := newBed(t)
	defer b.stop()
	always := func() bool { return true }
	var first sync.WaitGroup
	first.Go(func() {
		if !b.client.Call(t.Context(), 0, Origin{Caller: 3, Since: 7}, Patience{Timeout: scenario.Forever}) {
			t.Error("who waited had no answer")
		}
	})
	if from := <-b.begun; from != (Origin{3, 7}) {
		t.Errorf("the call came from %+v", from)
	}
	// Its first try meets the instance that is not there, and its second waits for the thread.
	if b.client.Call(t.Context(), 0, Origin{Caller: 4}, Patience{Timeout: time.Second, Retries: 1, Pause: always}) {
		t.Error("a call was answered while the only thread was taken")
	}
	close(b.release)
	first.Wait()
	if from := <-b.begun; from.Caller != 4 || b.most.Load() != 1 {
		t.Errorf("the thread went on with %+v, and %d were taken at a time", from, b.most.Load())
	}
}

func TestTimesHaveTheirLaw(t *testing.T) {
	t.Parallel()
	const draws = 100_000
	in := Instance{Draws: rng.New(1, "test", "times")}
	law := scenario.ServiceTime{Distribution: scenario.LognormalTime, Time: 2 * time.Millisecond, P99: 20 * time.Millisecond}
	median, tail := 0, 0
	for range draws {
		takes, _ := in.draw(&law)
		if takes > float64(law.Time) {
			median++
		}
		if takes > float64(law.P99) {
			tail++
		}
	}
	// Four standard errors of binomial counts: 158 and 31.
	if median < draws/2-632 || median > draws/2+632 || tail < draws/100-126 || tail > draws/100+126 {
		t.Errorf("of %d calls %d took longer than the median and %d than the 99th percentile", draws, median, tail)
	}
}
