package explain

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// This file explains the figures of services, rollouts and windows.

func (s situation) describeBusiestService() string {
	busiest := s.largestPart(metricname.ServiceBusy, "service").value
	i := slices.IndexFunc(s.spec.Services, func(x scenario.Service) bool { return x.Name == busiest })
	if i < 0 {
		return "requests spend their time on the network between the services"
	}
	x := &s.spec.Services[i]
	return fmt.Sprintf("the busiest service is %s, whose %s are %s busy at %s per call", x.Name,
		format.Count(x.Instances*x.Threads, "thread"),
		format.WholePercent(s.set.MeanOrZero(metricname.ServiceBusy+metricname.OfService(x.Name))),
		duration(x.Time.Time))
}

// describeExhaustedService names the service that ran out of threads, and the busiest one that it depends on.
func (s situation) describeExhaustedService() string {
	text := "service " + s.way.Where + " ran out of threads, and calls timed out in its queue"
	own := slices.IndexFunc(s.spec.Services, func(x scenario.Service) bool { return x.Name == s.way.Where })
	if own < 0 {
		return text
	}
	first, found := s.busiestDependency(own)
	if !found {
		return text
	}
	last := first
	for next, more := s.busiestDependency(first); more; next, more = s.busiestDependency(next) {
		name := s.spec.Services[next].Name
		if s.serviceSlowdown(name) != nil || s.busyShare(name) >= minBusyServiceShare {
			last = next
		}
	}
	return joinSentences(text, "the busiest of its dependencies is "+
		textIf(last != first, "service "+s.spec.Services[first].Name+", which waits for ")+
		s.describeService(s.spec.Services[last].Name))
}

// busiestDependency returns the index of the busiest service that a service calls, directly or not.
func (s situation) busiestDependency(service int) (busiest int, found bool) {
	highest := 0.0
	for i, calls := range s.spec.CallFanOut(service) {
		if busy := s.busyShare(s.spec.Services[i].Name); i != service && calls > 0 && busy > highest {
			busiest = i
			highest = busy
		}
	}
	return busiest, highest > 0
}

// minBusyServiceShare is the use of a service's threads from which it counts as a bottleneck.
const minBusyServiceShare = 0.8

func (s situation) busyShare(service string) float64 {
	return s.set.MeanOrZero(metricname.ServiceBusy + metricname.OfService(service))
}

// serviceSlowdown returns the service_slow fault of a service during the wait, or nil.
func (s situation) serviceSlowdown(service string) *scenario.Fault {
	return s.activeFault(scenario.ServiceSlow, func(f *scenario.Fault) bool {
		return s.spec.Services[f.Target.Service].Name == service
	})
}

// describeService names a service, and adds its slowdown or the use of its threads.
func (s situation) describeService(name string) string {
	if slow := s.serviceSlowdown(name); slow != nil {
		target := "service " + name
		if slow.Target.Node > 0 {
			target = s.spec.DescribeTarget(&slow.Target)
		}
		return fmt.Sprintf("%s, which takes %s times as long as usual", target, format.Number(slow.Factor))
	}
	busy := s.busyShare(name)
	return "service " + name +
		textIf(busy >= minBusyServiceShare, ", whose threads are "+format.WholePercent(busy)+" busy")
}

// describeRequests names the service that returns wrong results, and what delays the rollback of a rollout.
func (s situation) describeRequests() string {
	caller := parseLabels(s.subject.Metric).caller
	for i := range s.spec.Requests {
		q := &s.spec.Requests[i]
		calls := s.spec.CallFanOut(q.EntryServices()...)
		k := slices.IndexFunc(s.spec.Faults, func(f scenario.Fault) bool {
			return f.Kind == scenario.ServiceWrong && calls[f.Target.Service] > 0
		})
		if k < 0 || (caller != "" && q.Name != caller) {
			continue
		}
		f := &s.spec.Faults[k]
		text := s.spec.DescribeTarget(&f.Target) + " returns wrong results for " + format.Percent(f.Share) +
			" of its calls"
		switch {
		case q.Rollout == nil:
			return text
		case s.spec.CallFanOut(q.To)[f.Target.Service] > 0:
			return joinSentences(text, "the old path calls it, so a rollback does not help")
		}
		return joinSentences(text, s.describeValidator(q, f.At))
	}
	return cmp.Or(s.causeOf(MetricWithLargestMean(s.set, UnansweredRequestMetrics)).why, s.describeBusiestService())
}

// describeValidator explains what delayed or prevented the rollback after a fault.
func (s situation) describeValidator(q *scenario.RequestSource, faultStart time.Duration) string {
	r := q.Rollout
	switch {
	case r.Validator == nil:
		return "the rollout has no validator, so it is never rolled back"
	case r.ShareAt(faultStart) == 1:
		return "all users are already on the new path, so the validator has no results to compare"
	}
	text := fmt.Sprintf("the validator compares %s of the requests and waits for mismatch number %d",
		format.Percent((1-r.ShareAt(faultStart))*r.Shadow*r.Validator.Sample), r.Validator.Mismatches)
	if s.valueInRun(metricname.RolloutAlarms+metricname.OfCaller(q.Name)) == 0 {
		return text + ", which it never sees"
	}
	return text + textIf(r.RollbackAfter > 0, ", and the rollback takes another "+duration(r.RollbackAfter))
}

// describeWindows explains wrong or missing window results by their largest part in the most affected group:
// records that were counted twice, dropped as late, or lost.
func (s situation) describeWindows() string {
	s = s.worst()
	label := metricname.OfGroup(s.group.Name)
	value := func(metric string) float64 { return s.set.MeanOrZero(metric + label) }
	loss := MetricWithLargestMean(s.set, LossMetrics)
	late := value(metricname.WindowsWrongLate)
	lost := value(metricname.WindowsWrongLost)
	duplicated := value(metricname.WindowsWrongDuplicated)
	// A lost record and a late one can both split a session, remove its stop event or empty a window.
	either := value(metricname.WindowsWrongTimeout) + value(metricname.WindowsWrongSplit) +
		value(metricname.WindowsMissing)
	if late > lost || (late == lost && value(metricname.RecordsLate) > s.set.MeanOrZero(loss)) {
		late += either
	} else {
		lost += either
	}
	switch base := s.baseMetric(); {
	case base == metricname.WindowsWrongDuplicated, base == metricname.WindowsWrong && duplicated >= max(late, lost):
		return s.causeOf(metricname.RecordsDuplicatedConsumed+label, metricname.RecordsDuplicatedProduced).
			after("records were counted twice")
	case base == metricname.RecordsLate, base == metricname.WindowsWrongLate, base != metricname.WindowsWrongLost &&
		late >= lost:
		grace := cmp.Or(s.group.Windows, &scenario.Windows{}).Grace
		return s.describeDelay().after("delayed records arrived after the grace period of " + duration(grace) +
			" and were dropped")
	case s.set.MeanOrZero(metricname.SessionsSplit) > s.set.MeanOrZero(loss):
		return "sessions changed region, and " + s.group.Name + " receives only the events of one region"
	}
	return s.causeOf(loss).after("records never reached " + s.group.Name)
}

// describeDelay explains the longest stall of a producer or lag of a forwarding group, if there is one.
func (s situation) describeDelay() description {
	forwarder, found := subjectOfWait(s.spec, s.set, metricname.LagTime, labels{onlyForwarders: true}, wait.Max)
	if found && forwarder.Wait.Group != s.group.Name &&
		forwarder.Wait.Seconds > 2*s.set.MaxOrZero(metricname.ProduceStall) {
		return s.causeOf(forwarder.Metric)
	}
	return s.causeOf(metricname.ProduceStall)
}
