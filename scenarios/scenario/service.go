package scenario

import (
	"slices"
	"time"
)

// CallAgain is how long a consumer waits before it repeats a call that has failed, unless its retries name a longer pause.
const CallAgain = 100 * time.Millisecond

// A Service is what others call, and wait for: equal instances with so many threads each. A store is one too.
type Service struct {
	Name      string
	Instances int
	Threads   int // of an instance
	Time      ServiceTime
	Calls     []int         `json:",omitempty"` // of other services, one after the other, as indices in Spec.Services
	Timeout   time.Duration // of each try to call one
	Retries   int
	Backoff   time.Duration // before each of them
	Network   time.Duration `json:",omitempty"` // a call's way to it, and its answer's way back
	// Publishes is the producer, as an index in Spec.Producers, that gets a record of each call; nil: none does.
	Publishes    *int `json:",omitempty"`
	Acknowledged bool `json:",omitempty"` // it answers when the record is acknowledged, and not when it is in the producer's buffer
}

// PublisherOf is the service that gives a producer its records; -1: none does.
func (s *Spec) PublisherOf(producer int) int {
	return slices.IndexFunc(s.Services, func(v Service) bool { return v.Publishes != nil && *v.Publishes == producer })
}

// PublishersBehind are the services that publish and are called, directly or by others, through a service, itself included.
func (s *Spec) PublishersBehind(service int) []int {
	var all []int
	for i, calls := range s.CallsBehind(service) {
		if calls > 0 && s.Services[i].Publishes != nil {
			all = append(all, i)
		}
	}
	return all
}

// CallsBehind is how many calls each service gets where these get one each, and none fails.
func (s *Spec) CallsBehind(called ...int) []float64 {
	var order []int // each behind all that it calls
	seen := make([]bool, len(s.Services))
	var visit func(i int)
	visit = func(i int) {
		if seen[i] {
			return
		}
		seen[i] = true
		for _, to := range s.Services[i].Calls {
			visit(to)
		}
		order = append(order, i)
	}
	calls := make([]float64, len(s.Services))
	for _, i := range called {
		visit(i)
		calls[i]++
	}
	for _, i := range slices.Backward(order) {
		for _, to := range s.Services[i].Calls {
			calls[to] += calls[i]
		}
	}
	return calls
}

// Takes is how long a thread needs for a record on average, with the services that it calls.
func (p *Processing) Takes() time.Duration { return p.Time + p.Waits }

// ServiceTime is the time that a call takes a thread, without those that it makes itself.
type ServiceTime struct {
	Distribution Distribution
	Time         time.Duration // mean; lognormal: median
	P99          time.Duration `json:",omitempty"` // lognormal
}

// Requests are what somebody outside, such as all devices, asks of a service.
type Requests struct {
	Name       string
	To         int // index in Spec.Services
	Rate       Curve
	Arrivals   Arrivals
	RecordSize RecordSize
	Timeout    time.Duration // of each try
	Retries    int
	Backoff    time.Duration // before each of them
	Buffer     int           // how many can wait for a retry at a time; the next one is dropped
}
