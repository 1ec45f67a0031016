package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// inService is a key of a service.
func inService(v *scenario.Service, key string, value any) scenario.Override {
	return scenario.Override{Path: "services." + v.Name + "." + key, Value: fmt.Sprint(value)}
}

// moreThreads are for services that wait for others: such threads cost little.
func moreThreads(s *scene) []Cure {
	const times = 4
	var all []Cure
	for i := range s.spec.Services {
		if v := &s.spec.Services[i]; len(v.Calls) > 0 {
			all = append(all, Cure{
				Setting: fmt.Sprintf("%d threads in each instance of %s instead of %d", times*v.Threads, v.Name, v.Threads),
				Price:   "their memory, and more calls at a time for the services that they wait for",
				Set:     []scenario.Override{inService(v, "threads", times*v.Threads)},
			})
		}
	}
	return all
}

// givesUpSooner keeps threads from waiting for an instance that is slow, and tries another one.
func givesUpSooner(s *scene) []Cure {
	slow := slowest(s.spec)
	var all []Cure
	for i := range s.spec.Services {
		v := &s.spec.Services[i]
		if len(v.Calls) == 0 {
			continue
		}
		usual := time.Duration(0)
		for _, to := range v.Calls {
			usual = max(usual, slow[to])
		}
		shorter := max(10*time.Millisecond, (2 * usual).Round(10*time.Millisecond))
		if shorter > v.Timeout/2 {
			continue
		}
		set := []scenario.Override{inService(v, "timeout", fmt.Sprintf("%dms", shorter.Milliseconds()))}
		if v.Retries == 0 {
			set = append(set, inService(v, "retries", 1))
		}
		all = append(all, Cure{
			Setting: fmt.Sprintf("a timeout of %s for the calls of %s instead of %s: it tries the next instance sooner", span(shorter), v.Name, patience(v.Timeout)),
			Price:   "more calls while a service is slow, which can keep it down if all of it is", Set: set,
		})
	}
	return all
}

// slowest is about what one in a hundred calls of each service takes, with those that it makes, while nothing is broken.
func slowest(spec *scenario.Spec) []time.Duration {
	all := make([]time.Duration, len(spec.Services)) // 0: not known yet
	var of func(i int) time.Duration
	of = func(i int) time.Duration {
		if all[i] > 0 {
			return all[i]
		}
		v := &spec.Services[i]
		sum := 1 + v.Time.Time + 2*v.Network
		switch v.Time.Distribution {
		case scenario.ExponentialTime:
			sum += 4 * v.Time.Time // ln 100 times the mean
		case scenario.LognormalTime:
			sum += v.Time.P99 - v.Time.Time
		case scenario.FixedTime:
		}
		for _, to := range v.Calls {
			sum = min(sum+of(to), scenario.Forever/4)
		}
		all[i] = sum
		return sum
	}
	for i := range spec.Services {
		of(i)
	}
	return all
}

// moreInstances are for services that call no other: the work is theirs.
func moreInstances(s *scene) []Cure { return moreOf(s, func(int) bool { return true }) }

func moreOf(s *scene, among func(service int) bool) []Cure {
	var all []Cure
	for i := range s.spec.Services {
		if v := &s.spec.Services[i]; len(v.Calls) == 0 && among(i) {
			all = append(all, Cure{
				Setting: fmt.Sprintf("%d instances of %s instead of %d", 2*v.Instances, v.Name, v.Instances),
				Price:   "those machines", Set: []scenario.Override{inService(v, "instances", 2*v.Instances)},
			})
		}
	}
	return all
}

// largerStores are more instances of the services that do the work for a group.
func largerStores(s *scene) []Cure {
	if s.group == nil {
		return nil
	}
	calls := s.spec.CallsBehind(s.group.Processing.Calls...)
	return moreOf(s, func(service int) bool { return calls[service] > 0 })
}

// retriesOfCallers let a request that has failed meet another instance.
func retriesOfCallers(s *scene) (all []Cure) {
	for i := range s.spec.Requests {
		if q := &s.spec.Requests[i]; q.Retries == 0 {
			all = append(all, Cure{
				Setting: "2 retries for the requests of " + q.Name, Price: "up to three times the calls while a service is slow, which can keep it down",
				Set: []scenario.Override{{Path: "requests." + q.Name + ".retries", Value: "2"}},
			})
		}
	}
	return all
}

// patientCallers wait for as long as an answer takes while nothing is broken.
func patientCallers(s *scene) (all []Cure) {
	slow := slowest(s.spec)
	for i := range s.spec.Requests {
		q := &s.spec.Requests[i]
		if longer := (2 * slow[q.To]).Round(10 * time.Millisecond); longer > q.Timeout {
			all = append(all, Cure{
				Setting: fmt.Sprintf("a timeout of %s for the requests of %s instead of %s", span(longer), q.Name, span(q.Timeout)),
				Price:   "callers wait longer for an answer that may not come",
				Set:     []scenario.Override{{Path: "requests." + q.Name + ".timeout", Value: fmt.Sprintf("%dms", longer.Milliseconds())}},
			})
		}
	}
	return all
}

// answersAtOnce does not wait for Kafka.
func answersAtOnce(s *scene) []Cure {
	var all []Cure
	for i := range s.spec.Services {
		if v := &s.spec.Services[i]; v.Acknowledged {
			all = append(all, Cure{
				Setting: v.Name + " answers before Kafka has acknowledged the record",
				Price:   "what an instance has in its memory is lost if it dies", Set: []scenario.Override{inService(v, "answers", "buffered")},
			})
		}
	}
	return all
}

// moreRoom is for requests that wait for a retry.
func moreRoom(s *scene) []Cure {
	const times = 10
	all := slices.Clone(s.spec.Requests)
	all = slices.DeleteFunc(all, func(q scenario.Requests) bool { return q.Buffer == scenario.Unbounded || q.Retries == 0 })
	cures := make([]Cure, len(all))
	for i := range all {
		q := &all[i]
		more := times * max(1, q.Buffer)
		cures[i] = Cure{
			Setting: fmt.Sprintf("room for %s requests of %s that wait for a retry instead of %s", count(more), q.Name, count(q.Buffer)),
			Price:   "their memory, and more retries when the services are back",
			Set:     []scenario.Override{{Path: "requests." + q.Name + ".buffer", Value: fmt.Sprint(more)}},
		}
	}
	return cures
}
