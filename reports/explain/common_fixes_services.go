package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// serviceOverride returns a scenario override that sets a key of a service.
func serviceOverride(service *scenario.Service, key string, value any) scenario.Override {
	return scenario.Override{Path: "services." + service.Name + "." + key, Value: fmt.Sprint(value)}
}

// suggestMoreServiceThreads suggests more threads for services that call other services. Threads that
// mostly wait are cheap.
func suggestMoreServiceThreads(fc *fixContext) []Fix {
	const growthFactor = 4
	var fixes []Fix
	for i := range fc.spec.Services {
		if service := &fc.spec.Services[i]; len(service.Calls) > 0 {
			fixes = append(fixes, Fix{
				Description: fmt.Sprintf("run %d threads in each instance of %s instead of %d", growthFactor*service.Threads, service.Name, service.Threads),
				TradeOff:    "more memory, and more concurrent calls to downstream services",
				Overrides:   []scenario.Override{serviceOverride(service, "threads", growthFactor*service.Threads)},
			})
		}
	}
	return fixes
}

// suggestShorterCallTimeout suggests a shorter timeout and a retry, so that threads try another
// instance instead of waiting for a slow one.
func suggestShorterCallTimeout(fc *fixContext) []Fix {
	p99 := estimateP99Latencies(fc.spec)
	var fixes []Fix
	for i := range fc.spec.Services {
		service := &fc.spec.Services[i]
		if len(service.Calls) == 0 {
			continue
		}
		slowestCall := time.Duration(0)
		for _, to := range service.Calls {
			slowestCall = max(slowestCall, p99[to])
		}
		shorter := max(10*time.Millisecond, (2 * slowestCall).Round(10*time.Millisecond))
		if shorter > service.Timeout/2 {
			continue
		}
		overrides := []scenario.Override{serviceOverride(service, "timeout", fmt.Sprintf("%dms", shorter.Milliseconds()))}
		if service.Retries == 0 {
			overrides = append(overrides, serviceOverride(service, "retries", 1))
		}
		fixes = append(fixes, Fix{
			Description: fmt.Sprintf("set a timeout of %s for the calls of %s instead of %s: it tries the next instance sooner", format.Duration(shorter), service.Name, formatTimeout(service.Timeout)),
			TradeOff:    "retries add load, which can keep an overloaded service from recovering", Overrides: overrides,
		})
	}
	return fixes
}

// estimateP99Latencies estimates the 99th percentile latency of each service without faults,
// including its downstream calls.
func estimateP99Latencies(spec *scenario.Spec) []time.Duration {
	latencies := make([]time.Duration, len(spec.Services)) // p99 latency by service index; 0 until it has been computed
	var estimate func(i int) time.Duration
	estimate = func(i int) time.Duration {
		if latencies[i] > 0 {
			return latencies[i]
		}
		service := &spec.Services[i]
		sum := 1 + service.Time.Time + 2*service.Network
		switch service.Time.Distribution {
		case scenario.ExponentialDistribution:
			sum += 4 * service.Time.Time // Add four more means, because the p99 of an exponential distribution is ln(100), about 5, times its mean.
		case scenario.LognormalDistribution:
			sum += service.Time.P99 - service.Time.Time
		case scenario.FixedDistribution:
		}
		for _, to := range service.Calls {
			sum = min(sum+estimate(to), scenario.Forever/4)
		}
		latencies[i] = sum
		return sum
	}
	for i := range spec.Services {
		estimate(i)
	}
	return latencies
}

// suggestMoreLeafServiceInstances suggests doubling the instances of each leaf service, which is a
// service that calls no other service.
func suggestMoreLeafServiceInstances(fc *fixContext) []Fix {
	return suggestDoubledInstances(fc, func(int) bool { return true })
}

func suggestDoubledInstances(fc *fixContext, include func(service int) bool) []Fix {
	var fixes []Fix
	for i := range fc.spec.Services {
		if service := &fc.spec.Services[i]; len(service.Calls) == 0 && include(i) {
			fixes = append(fixes, Fix{
				Description: fmt.Sprintf("run %d instances of %s instead of %d", 2*service.Instances, service.Name, service.Instances),
				TradeOff:    "more instances to run", Overrides: []scenario.Override{serviceOverride(service, "instances", 2*service.Instances)},
			})
		}
	}
	return fixes
}

// suggestMoreBackendInstances suggests more instances of the backend services that a consumer group
// depends on.
func suggestMoreBackendInstances(fc *fixContext) []Fix {
	if fc.group == nil {
		return nil
	}
	calls := fc.spec.CallFanOut(fc.group.Processing.Calls...)
	return suggestDoubledInstances(fc, func(service int) bool { return calls[service] > 0 })
}

// suggestRequestRetries suggests retries, so that a failed request can reach another instance.
func suggestRequestRetries(fc *fixContext) (fixes []Fix) {
	for i := range fc.spec.Requests {
		if q := &fc.spec.Requests[i]; q.Retries == 0 {
			fixes = append(fixes, Fix{
				Description: "allow 2 retries for the requests of " + q.Name, TradeOff: "up to three times as many calls to a slow service, which can keep it from recovering",
				Overrides: []scenario.Override{{Path: "requests." + q.Name + ".retries", Value: "2"}},
			})
		}
	}
	return fixes
}

// suggestLongerCallerTimeout suggests a request timeout that exceeds the response time without
// faults.
func suggestLongerCallerTimeout(fc *fixContext) (fixes []Fix) {
	p99 := estimateP99Latencies(fc.spec)
	for i := range fc.spec.Requests {
		q := &fc.spec.Requests[i]
		if longer := (2 * p99[q.To]).Round(10 * time.Millisecond); longer > q.Timeout {
			fixes = append(fixes, Fix{
				Description: fmt.Sprintf("set a timeout of %s for the requests of %s instead of %s", format.Duration(longer), q.Name, format.Duration(q.Timeout)),
				TradeOff:    "callers wait longer for a response that may never come",
				Overrides:   []scenario.Override{{Path: "requests." + q.Name + ".timeout", Value: fmt.Sprintf("%dms", longer.Milliseconds())}},
			})
		}
	}
	return fixes
}

// suggestRespondingBeforeAck suggests that a service respond without waiting for Kafka's
// acknowledgement.
func suggestRespondingBeforeAck(fc *fixContext) []Fix {
	var fixes []Fix
	for i := range fc.spec.Services {
		if service := &fc.spec.Services[i]; service.Acknowledged {
			fixes = append(fixes, Fix{
				Description: service.Name + " should respond without waiting for Kafka's acknowledgement",
				TradeOff:    "buffered records are lost if an instance crashes", Overrides: []scenario.Override{serviceOverride(service, "answers", "buffered")},
			})
		}
	}
	return fixes
}

// suggestLargerRetryBuffer suggests a larger buffer for requests that are waiting to be retried.
func suggestLargerRetryBuffer(fc *fixContext) []Fix {
	const growthFactor = 10
	requests := slices.Clone(fc.spec.Requests)
	requests = slices.DeleteFunc(requests, func(q scenario.RequestSource) bool { return q.Buffer == scenario.Unbounded || q.Retries == 0 })
	fixes := make([]Fix, len(requests))
	for i := range requests {
		q := &requests[i]
		size := growthFactor * max(1, q.Buffer)
		fixes[i] = Fix{
			Description: fmt.Sprintf("buffer %s requests of %s for retry instead of %s", format.Int(size), q.Name, format.Int(q.Buffer)),
			TradeOff:    "more memory, and a burst of retries when the services recover",
			Overrides:   []scenario.Override{{Path: "requests." + q.Name + ".buffer", Value: fmt.Sprint(size)}},
		}
	}
	return fixes
}
