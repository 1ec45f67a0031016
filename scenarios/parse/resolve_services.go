package parse

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

func serviceName(v *scenario.Service) string { return v.Name }

func (s *resolver) services() {
	all := s.file.services.is
	if s.file.services.known && len(all) == 0 {
		s.problem(s.file.services.node.at, "services has no entry; add one, as in services: {shop: {threads: 50, time: 1 ms}}")
	}
	names := make([]string, len(all))
	for i := range all {
		names[i] = all[i].name
	}
	s.servicesNamed = make(map[string]int, len(all))
	for i := range all {
		if _, twice := s.servicesNamed[names[i]]; twice {
			s.problem(all[i].at, "the service %s is defined twice; names must be unique", names[i])
		}
		s.servicesNamed[names[i]] = i
	}
	instances := 0
	for i := range all {
		f := &all[i].of.is
		v := scenario.Service{
			Name: names[i], Instances: f.instances.or(1), Threads: f.threads.is, Time: s.serviceTime(f),
			Timeout: f.timeout.or(scenario.Forever), Retries: f.retries.is, Backoff: f.backoff.is, Network: f.network.is,
		}
		v.Calls, v.Publishes, v.Acknowledged = s.calls(&f.calls), s.publisher(&v, &all[i].of), f.answers.is
		for _, key := range []string{"timeout", "retries", "backoff"} {
			if n := all[i].of.node.get(key); n != nil && !f.calls.given() {
				s.problem(n.at, "%s is for the calls that a service makes, and %s makes none; remove it, or add calls: [NAME]", key, names[i])
			}
		}
		if instances += v.Instances; instances > maxClients && instances-v.Instances <= maxClients {
			s.problem(all[i].at, "the services have more than %s instances together; at most as many are possible", quantity.FormatInt(maxClients))
		}
		s.spec.Services = append(s.spec.Services, v)
	}
	s.serviceLoops()
}

// calls finds the services of a list.
func (s *resolver) calls(list *value[[]value[string]]) []int {
	var all []int
	for i := range list.is {
		if c := &list.is[i]; c.known {
			if to, found := s.serviceNamed("calls", c); found {
				all = append(all, to)
			}
		}
	}
	return all
}

// publisher makes the producer of a service that publishes, which what is said of one of its name describes.
func (s *resolver) publisher(v *scenario.Service, of *value[fileService]) *int {
	topic := &of.is.publishes
	if !topic.known {
		if of.is.answers.given() && !topic.given() {
			s.problem(of.is.answers.node.at, "answers is for a service that publishes; remove it, or add publishes: TOPIC")
		}
		return nil
	}
	if _, taken := s.producersNamed[v.Name]; taken {
		s.problem(topic.node.at, "publishes: producer %s has a topic and a rate of its own; leave them out there, as its records are those of the service", v.Name)
		return nil
	}
	to, err := s.topic(topic.is, -1)
	if err != nil {
		s.problem(topic.node.at, "publishes: %s %v", quantity.QuoteName(topic.is), err)
		return nil
	}
	said := *s.writerNamed(v.Name, "service "+v.Name+" gives its producer the records, so that has only a client, settings, transactions, keys and a partitioner",
		"client", "config", "client_options", "transactions", "keys", "partitioner", "user", "compression_ratio")
	p := scenario.Producer{
		Name: v.Name, Topic: to, Instances: v.Instances, Arrivals: scenario.Published, Client: said.is.client.or(scenario.Java), Partitioner: said.is.partitioner.or(scenario.DefaultPartitioner),
		Rate: scenario.Curve{Shape: scenario.ConstantRate, Weekend: 1}, RecordSize: oneSize(usualRequest), Keys: scenario.Keys{Count: said.is.keys.is.count.is, Skew: said.is.keys.is.skew.is},
	}
	said.is.name.is, said.node = v.Name, of.node
	s.producerConfig(&p, &said)
	at := len(s.spec.Producers)
	s.spec.Producers, s.file.producers.is = append(s.spec.Producers, p), append(s.file.producers.is, said)
	s.producersNamed[v.Name] = at
	return &at
}

// offered tells the producers behind requests about how much comes, and how large: as much as of the first of them.
func (s *resolver) offered(q *scenario.Requests, f *fileLoad) {
	for _, i := range s.spec.PublishersBehind(q.To) {
		if p := &s.spec.Producers[*s.spec.Services[i].Publishes]; isCurveSilent(&p.Rate) {
			p.Rate, p.RecordSize = q.Rate, q.RecordSize
			s.checkRecordFits(f, p)
		}
	}
}

// serviceNamed finds a service, or reports that it is none.
func (s *resolver) serviceNamed(key string, name *value[string]) (int, bool) {
	i, found := s.servicesNamed[name.is]
	if !found {
		s.problem(name.node.at, "%s: there is no service %s; %s", key, quantity.QuoteName(name.is), s.near(name.is, firstNames(s.file.services.is, func(n *named[fileService]) string { return n.name }), "services"))
	}
	return i, found
}

// serviceTime is the law of a service's time.
func (s *resolver) serviceTime(f *fileService) scenario.ServiceTime {
	if !f.law.known {
		return scenario.ServiceTime{Distribution: scenario.FixedTime, Time: f.time.is}
	}
	l := &f.law.is
	byMedian, byMean := l.median.given() || l.p99.given(), l.mean.given() || l.distribution.given()
	switch {
	case byMedian == byMean || byMedian && !(l.median.given() && l.p99.given()) || byMean && !l.mean.given():
		s.problem(f.law.node.at, "time is {median: 2 ms, p99: 20 ms} or {mean: 2 ms, distribution: exponential}; write one of them")
	case byMedian && l.median.known && l.p99.known && l.p99.is <= l.median.is:
		s.problem(l.p99.node.at, "p99: %s is not longer than the median of %s; write time: %s if all calls take as long", quantity.FormatDuration(l.p99.is), quantity.FormatDuration(l.median.is), quantity.FormatDuration(l.median.is))
	case byMedian:
		return scenario.ServiceTime{Distribution: scenario.LognormalTime, Time: l.median.is, P99: l.p99.is}
	}
	return scenario.ServiceTime{Distribution: l.distribution.or(scenario.FixedTime), Time: l.mean.is}
}

// serviceLoops refuses services that call themselves, by way of others too: each call would wait for itself.
func (s *resolver) serviceLoops() {
	all := s.spec.Services
	done := make([]bool, len(all)) // no way from there leads back
	var path []int
	var circle func(i int) bool
	circle = func(i int) bool {
		if at := slices.Index(path, i); at >= 0 {
			path = path[at:]
			return true
		}
		if done[i] {
			return false
		}
		path = append(path, i)
		if slices.ContainsFunc(all[i].Calls, circle) {
			return true
		}
		path, done[i] = path[:len(path)-1], true
		return false
	}
	for i := range all {
		if circle(i) {
			var names []string
			for _, k := range path {
				names = append(names, all[k].Name)
			}
			s.problem(s.file.services.is[path[0]].at, "services call each other in a circle, through %s; leave one of these calls out", strings.Join(names, ", "))
			return
		}
	}
}

// usualRequest is the size of what a request brings, where nobody says.
const usualRequest = unit.KiB

func oneSize(size unit.Bytes) scenario.RecordSize {
	return scenario.RecordSize{Mean: size, P99: size, Fixed: true}
}

func (s *resolver) requests() {
	f := &s.file.requests
	names := make([]*value[string], len(f.is))
	for i := range f.is {
		v := &f.is[i].is
		names[i] = &v.name
		q := scenario.Requests{
			Name: v.name.is, Rate: s.curve(&v.fileLoad), Arrivals: v.arrivals.or(scenario.Poisson), RecordSize: s.recordSize(&v.fileLoad),
			Timeout: v.timeout.or(scenario.Forever), Retries: v.retries.is, Backoff: v.backoff.is, Buffer: v.buffer.or(scenario.Unbounded),
		}
		if !v.recordSize.given() && !v.recordSizes.given() {
			q.RecordSize = oneSize(usualRequest)
		}
		if v.to.known {
			if to, found := s.serviceNamed("to", &v.to); found {
				q.To = to
				s.offered(&q, &v.fileLoad)
			}
		}
		s.spec.Requests = append(s.spec.Requests, q)
	}
	s.uniqueNames("requests", names)
}

func (s *resolver) serviceTarget(t scenario.Target, w written) (scenario.Target, error) {
	i, ok := s.servicesNamed[w.name]
	if !ok {
		return t, fmt.Errorf("names a service that does not exist; %s", s.near(w.name, firstNames(s.spec.Services, serviceName), "services"))
	}
	if most := s.spec.Services[i].Instances; w.number > most {
		return t, fmt.Errorf("does not exist; the instances of %s are 1 to %d", w.name, most)
	}
	t.Service, t.Node = i, w.number
	return t, nil
}

// meanCallTime is how long calls to these services take together on average, while all have free threads.
func meanCallTime(s *scenario.Spec, called []int) time.Duration {
	ns := 0.0
	for i, calls := range s.CallsBehind(called...) {
		v := &s.Services[i]
		mean := float64(v.Time.Time)
		if v.Time.Distribution == scenario.LognormalTime { // the median times e^(σ²/2)
			sigma := math.Log(float64(v.Time.P99)/mean) / rng.Z99
			mean *= math.Exp(sigma * sigma / 2)
		}
		ns += calls * (mean + 2*float64(v.Network))
	}
	return time.Duration(min(ns, float64(scenario.Forever/2)))
}
