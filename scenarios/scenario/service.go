package scenario

import (
	"slices"
	"time"
)

// DefaultServiceCallBackoff is how long a consumer waits before retrying a failed service call, unless its
// retry settings give a longer backoff.
const DefaultServiceCallBackoff = 100 * time.Millisecond

// A Service is a set of identical instances, each with a fixed thread pool, that handle synchronous
// calls. A data store is also modelled as a Service.
type Service struct {
	Name      string
	Instances int
	Threads   int // threads per instance
	Time      ServiceTime
	Calls     []int         // indexes into Spec.Services of the services it calls, in call order
	Timeout   time.Duration // timeout of each attempt to call another service
	Retries   int
	Backoff   time.Duration // wait before each retry
	Network   time.Duration // network delay of a call to this service and of its response
	// Publishes is the index into Spec.Producers of the producer that sends a record for each call,
	// or nil if there is none.
	Publishes *int
	// true if the service responds only after Kafka acknowledges its record, rather than after buffering it
	Acknowledged bool
}

// ServiceOwningProducer returns the index of the service that supplies a producer's records, or -1 if there
// is none.
func (s *Spec) ServiceOwningProducer(producer int) int {
	return slices.IndexFunc(s.Services, func(v Service) bool { return v.Publishes != nil && *v.Publishes == producer })
}

// ReachablePublishingServices returns the indexes of the services that write to Kafka as a result
// of calls to the given services. It considers those services and every service that they call,
// directly or indirectly.
func (s *Spec) ReachablePublishingServices(services ...int) []int {
	var all []int
	for i, calls := range s.CallFanOut(services...) {
		if calls > 0 && s.Services[i].Publishes != nil {
			all = append(all, i)
		}
	}
	return all
}

// CallFanOut returns how many calls each service receives if each of entryServices is called once
// and no call fails.
func (s *Spec) CallFanOut(entryServices ...int) []float64 {
	var order []int // service indexes in post-order: each service comes after the services that it calls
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
	for _, i := range entryServices {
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

// TotalTimePerRecord returns the mean time that a thread spends on a record, including service calls.
func (p *Processing) TotalTimePerRecord() time.Duration { return p.Time + p.ServiceWait }

// ServiceTime is the time that a service's thread spends on one call, excluding the calls that it
// makes to other services.
type ServiceTime struct {
	Distribution Distribution
	Time         time.Duration // mean service time per call, or the median if the distribution is lognormal
	// 99th percentile of the service time, for the lognormal distribution
	P99 time.Duration
}

// A RequestSource is a stream of external requests to a service, such as those of all user devices.
type RequestSource struct {
	Name       string
	To         int // index into Spec.Services of the service that receives the requests
	Rate       RateCurve
	Arrivals   ArrivalProcess
	RecordSize RecordSize
	Timeout    time.Duration // timeout of each attempt to send a request to the service
	Retries    int
	Backoff    time.Duration // wait before each retry
	Buffer     int           // maximum number of requests waiting for a retry; further ones are dropped
	Rollout    *Rollout
}
