package services_test

import (
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// TestEachRequestHasExactlyOneOutcome uses random services and faults. The request counts must add
// up at all times, and every request must finish after the faults end.
func TestEachRequestHasExactlyOneOutcome(t *testing.T) {
	t.Parallel()
	for seed := range uint64(200) {
		draw := rng.New(seed, "test", "services")
		pick := func(n int) int { return draw.IntN(n) }
		var all []scenario.Service
		count := 1 + pick(5)
		for i := range count {
			v := scenario.Service{
				Instances: 1 + pick(4),
				Threads:   1 + pick(6),
				Timeout:   noTimeout,
				Retries:   pick(3),
				Backoff:   time.Duration(pick(2)) * 10 * time.Millisecond,
				Network:   time.Duration(pick(2)) * time.Millisecond,
				Time:      exponentialTime(time.Duration(pick(10)) * time.Millisecond),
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
		const duration = 10 * time.Second
		s := newServiceFixture(float64(50+pick(500)),
			duration, scenario.RequestSource{
				Timeout: time.Duration(1+pick(200)) * time.Millisecond,
				Retries: pick(4),
				Backoff: 50 * time.Millisecond,
				Buffer:  pick(20),
			}, all...)
		checkTotals := func() {
			if e := s.run.RequestCounts()[0]; e.Total != e.Answered+e.Failed+e.Dropped+e.InFlight {
				t.Fatalf("seed %d: %d requests, of which %d are answered, %d failed, %d dropped and %d under way",
					seed, e.Total, e.Answered, e.Failed, e.Dropped, e.InFlight)
			}
		}
		for at := time.Second; at < duration; at += time.Second {
			s.runUntil(at)
			checkTotals()
			x := services.InstanceFault{
				SlowdownFactor: float64(1 + pick(100)), ErrorRate: float64(pick(5)) / 4, Down: pick(3) == 0,
			}
			service := pick(count)
			n := pick(all[service].Instances)
			s.run.InjectFault(sim.Time(at), service, n, x)
			s.runUntil(at + time.Duration(pick(900))*time.Millisecond)
			s.run.ClearFault(service, n, x)
			checkTotals()
		}
		if counts := s.runUntil(time.Hour); counts.InFlight > 0 || !s.run.IsIdle() {
			t.Fatalf("seed %d: %d requests have no end an hour later", seed, counts.InFlight)
		}
	}
}

// TestFullRetryBufferDropsRequests makes every request need a retry, and checks that only as many
// are retried as fit in the buffer.
func TestFullRetryBufferDropsRequests(t *testing.T) {
	t.Parallel()
	s := newServiceFixture(100, time.Second,
		scenario.RequestSource{Timeout: noTimeout, Retries: 1, Backoff: time.Minute, Buffer: 30}, scenario.Service{
			Instances: 1, Threads: 1, Time: fixedTime(0),
		})
	s.run.InjectFault(0, 0, 0, services.InstanceFault{SlowdownFactor: 1, Down: true})
	if e := s.runUntil(time.Hour); e.Failed != 30 || e.Dropped != e.Total-30 {
		t.Errorf("of %d requests %d failed and %d are dropped; want 30, and all others", e.Total, e.Failed, e.Dropped)
	}
}

// TestSlowInstanceSaturatesUpstreamServices checks that one slow instance ties up all threads of
// its direct and indirect callers.
func TestSlowInstanceSaturatesUpstreamServices(t *testing.T) {
	t.Parallel()
	s := newServiceFixture(1000, 20*time.Second, scenario.RequestSource{Timeout: noTimeout},
		scenario.Service{Instances: 2, Threads: 20, Time: fixedTime(0), Calls: []int{1}, Timeout: noTimeout},
		scenario.Service{Instances: 3, Threads: 7, Time: fixedTime(0), Calls: []int{2}, Timeout: noTimeout},
		scenario.Service{Instances: 4, Threads: 8, Time: fixedTime(5 * time.Millisecond), Timeout: noTimeout})
	s.runUntil(10 * time.Second)
	if saturated := s.run.SaturatedServices(); len(saturated) > 0 {
		t.Errorf("nothing is broken, and %v have no free thread", saturated)
	}
	s.run.InjectFault(sim.Time(10*time.Second), 2, 1, services.InstanceFault{SlowdownFactor: 1000})
	s.runUntil(14 * time.Second)
	got := s.run.SaturatedServices()
	want := []services.SaturatedService{
		{ServiceIndex: 0, BlockedOnService: 1, BlockedOnInstance: -1},
		{ServiceIndex: 1, BlockedOnService: 2, BlockedOnInstance: 1},
	}
	if !slices.Equal(got, want) {
		t.Errorf("%v; want %v", got, want)
	}
}

// A fakeEnvironment records publications and consumer responses. It alternately acknowledges and
// rejects publications.
type fakeEnvironment struct {
	*serviceFixture
	published []services.PublishedRecord
	responses []int64
}

func (p *fakeEnvironment) Publish(now sim.Time, x services.PublishedRecord) int32 {
	p.published = append(p.published, x)
	p.run.CompletePublish(now, x.CompletionTicket, len(p.published)%2 == 1)
	return 0
}

func (p *fakeEnvironment) OnResponse(now sim.Time, consumerID int32, tag int64, _ bool) {
	p.responses = append(p.responses, int64(now), int64(consumerID), tag)
}

// TestPublishAndConsumerCallsUseEnvironment checks that a publishing service responds with the
// outcome that the environment reports, and that a consumer is notified once all of its calls have
// been answered.
func TestPublishAndConsumerCallsUseEnvironment(t *testing.T) {
	t.Parallel()
	p := &fakeEnvironment{serviceFixture: &serviceFixture{}}
	curve := scenario.RateCurve{Shape: scenario.ConstantRate, Peak: unit.Rate(10), Weekend: 1}
	publishes := 0
	p.run = services.New(services.Options{
		Services: []scenario.Service{
			{Instances: 1, Threads: 1, Time: fixedTime(time.Millisecond), Publishes: &publishes, Timeout: noTimeout},
			{Instances: 1, Threads: 1, Time: fixedTime(2 * time.Millisecond), Timeout: noTimeout},
		},
		RequestSources: []scenario.RequestSource{
			{Rate: curve, Arrivals: scenario.EvenlySpacedArrivals, Timeout: noTimeout},
		},
		RequestRateCurves:     []*workload.Curve{workload.NewCurve(curve, time.Second)},
		ServicesCalledByGroup: [][]int{{1, 1}},
		Engine:                &p.engine,
		EventKind:             1,
		End:                   sim.Time(time.Second),
		Environment:           p,
	})
	p.run.CallFromConsumer(sim.Time(2*time.Second), 0, 7, 8)
	if e := p.runUntil(time.Minute); e.Answered != 5 || e.Failed != 5 || len(p.published) != 10 {
		t.Errorf("%d requests are answered and %d failed, with %d publications; want 5, 5 and 10",
			e.Answered, e.Failed, len(p.published))
	}
	if want := []int64{int64(2*time.Second + 4*time.Millisecond), 7, 8}; !slices.Equal(p.responses, want) {
		t.Errorf("the reader hears %v; want %v", p.responses, want)
	}
}
