package services_test

import (
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// TestEachRequestHasOneEnd: whatever services there are and whatever happens to them, requests add up at any time, and all
// have an end when the trouble is over.
func TestEachRequestHasOneEnd(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	for seed := range uint64(200) {
		draw := rng.New(seed, "test", "services")
		pick := func(n int) int { return draw.IntN(n) }
		var all []scenario.Service
		count := 1 + pick(5)
		for i := range count {
			v := scenario.Service{
				Instances: 1 + pick(4), Threads: 1 + pick(6), Timeout: ever, Retries: pick(3), Backoff: time.Duration(pick(2)) * 10 * time.Millisecond,
				Network: time.Duration(pick(2)) * time.Millisecond, Time: exponential(time.Duration(pick(10)) * time.Millisecond),
			}
			if pick(3) > 0 {
				v.Timeout = time.Duration(1+pick(50)) * time.Millisecond
			}
			for to := i + 1; to < count; to++ {
				if pick(2) == 0 {
					v.Calls = append(v.Calls, to)
				}
			}
			all = append(all, v)
		}
		const lasts = 10 * time.Second
		s := play(float64(50+pick(500)), lasts, scenario.Requests{Timeout: time.Duration(1+pick(200)) * time.Millisecond, Retries: pick(4), Backoff: 50 * time.Millisecond, Buffer: pick(20)}, all...)
		add := func() {
			if e := s.run.Requests()[0]; e.Total != e.Answered+e.Failed+e.Dropped+e.InFlight {
				t.Fatalf("seed %d: %d requests, of which %d are answered, %d failed, %d dropped and %d under way", seed, e.Total, e.Answered, e.Failed, e.Dropped, e.InFlight)
			}
		}
		for at := time.Second; at < lasts; at += time.Second {
			s.until(at)
			add()
			x := services.Trouble{Slow: float64(1 + pick(100)), Errors: float64(pick(5)) / 4, Down: pick(3) == 0}
			service := pick(count)
			n := pick(all[service].Instances)
			s.run.Break(sim.Time(at), service, n, x)
			s.until(at + time.Duration(pick(900))*time.Millisecond)
			s.run.Heal(service, n, x)
			add()
		}
		if ends := s.until(time.Hour); ends.InFlight > 0 || !s.run.Idle() {
			t.Fatalf("seed %d: %d requests have no end an hour later", seed, ends.InFlight)
		}
	}
}

// TestTheBufferIsFull: of requests that all have to be tried again, those have room that the buffer holds.
func TestTheBufferIsFull(t *testing.T) {
	t.Parallel()
	s := play(100, time.Second, scenario.Requests{Timeout: ever, Retries: 1, Backoff: time.Minute, Buffer: 30}, scenario.Service{Instances: 1, Threads: 1, Time: fixed(0)})
	s.run.Break(0, 0, 0, services.Trouble{Slow: 1, Down: true})
	if e := s.until(time.Hour); e.Failed != 30 || e.Dropped != e.Total-30 {
		t.Errorf("of %d requests %d failed and %d are dropped; want 30, and all others", e.Total, e.Failed, e.Dropped)
	}
}

// TestWhoWaitsForWhom: one slow store takes all threads of who calls it, and of who calls that.
func TestWhoWaitsForWhom(t *testing.T) {
	t.Parallel()
	s := play(1000, 20*time.Second, scenario.Requests{Timeout: ever},
		scenario.Service{Instances: 2, Threads: 20, Time: fixed(0), Calls: []int{1}, Timeout: ever},
		scenario.Service{Instances: 3, Threads: 7, Time: fixed(0), Calls: []int{2}, Timeout: ever},
		scenario.Service{Instances: 4, Threads: 8, Time: fixed(5 * time.Millisecond), Timeout: ever})
	s.until(10 * time.Second)
	if jams := s.run.Jams(); len(jams) > 0 {
		t.Errorf("nothing is broken, and %v have no free thread", jams)
	}
	s.run.Break(sim.Time(10*time.Second), 2, 1, services.Trouble{Slow: 1000})
	s.until(14 * time.Second)
	if got, want := s.run.Jams(), []services.Jam{{Service: 0, On: 1, Instance: -1}, {Service: 1, On: 2, Instance: 1}}; !slices.Equal(got, want) {
		t.Errorf("%v; want %v", got, want)
	}
}

// A press publishes, and answers after a time.
type press struct {
	*stage
	published []services.Publication
	read      []int64
}

func (p *press) Publish(now sim.Time, x services.Publication) {
	p.published = append(p.published, x)
	p.run.Published(now, x.Ticket, len(p.published)%2 == 1)
}

func (p *press) Answered(now sim.Time, who int32, tag int64, _ bool) {
	p.read = append(p.read, int64(now), int64(who), tag)
}

// TestOutside: a service that publishes answers as whoever takes that says, and readers hear when all that they asked has answered.
func TestOutside(t *testing.T) {
	t.Parallel()
	p := &press{stage: &stage{}}
	curve := scenario.Curve{Shape: scenario.ConstantRate, Peak: unit.Rate(10), Weekend: 1}
	publishes := 0
	p.run = services.New(services.Options{
		Services: []scenario.Service{
			{Instances: 1, Threads: 1, Time: fixed(time.Millisecond), Publishes: &publishes, Timeout: ever},
			{Instances: 1, Threads: 1, Time: fixed(2 * time.Millisecond), Timeout: ever},
		},
		Requests: []scenario.Requests{{Rate: curve, Arrivals: scenario.Even, Timeout: ever}}, Curves: []*workload.Curve{workload.NewCurve(curve, time.Second)},
		Readers: [][]int{{1, 1}}, Engine: &p.engine, Kind: 1, End: sim.Time(time.Second), Outside: p,
	})
	p.run.Ask(sim.Time(2*time.Second), 0, 7, 8)
	if e := p.until(time.Minute); e.Answered != 5 || e.Failed != 5 || len(p.published) != 10 {
		t.Errorf("%d requests are answered and %d failed, with %d publications; want 5, 5 and 10", e.Answered, e.Failed, len(p.published))
	}
	if want := []int64{int64(2*time.Second + 4*time.Millisecond), 7, 8}; !slices.Equal(p.read, want) {
		t.Errorf("the reader hears %v; want %v", p.read, want)
	}
}
