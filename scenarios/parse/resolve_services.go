package parse

import (
	"fmt"
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

func serviceName(v *scenario.Service) string { return v.Name }

func (s *resolver) resolveServices() {
	all := s.file.services.val
	if s.file.services.valid && len(all) == 0 {
		s.errorf(s.file.services.node.Position,
			"services is empty; add a service, such as services: {shop: {threads: 50, time: 1 ms}}")
	}
	s.serviceIndexByName = make(map[string]int, len(all))
	for i := range all {
		if _, duplicate := s.serviceIndexByName[all[i].name]; duplicate {
			s.errorf(all[i].pos, "the service %s is defined twice; names must be unique", all[i].name)
		}
		s.serviceIndexByName[all[i].name] = i
	}
	instances := 0
	for i := range all {
		f := &all[i].value.val
		v := scenario.Service{
			Name:      all[i].name,
			Instances: f.instances.orDefault(1),
			Threads:   f.threads.val,
			Time:      s.resolveServiceTime(f),
			Timeout:   f.timeout.orDefault(scenario.Forever),
			Retries:   f.retries.val,
			Backoff:   f.backoff.val,
			Network:   f.networkDelay.val,
		}
		v.Calls, v.Publishes, v.Acknowledged = s.resolveCalledServices(&f.calledServices),
			s.resolveServiceProducer(&v, &all[i].value), f.waitsForAck.val
		for _, key := range []string{"timeout", "retries", "backoff"} {
			if n := all[i].value.node.Use(key); n != nil && !f.calledServices.isSet() {
				s.errorf(n.Position,
					"%s applies to downstream calls, but %s makes none; remove it, or add calls: [NAME]", key, v.Name)
			}
		}
		instances += v.Instances
		if instances > maxClients && instances-v.Instances <= maxClients {
			s.errorf(all[i].pos, "the services have too many instances; the maximum is %s in total",
				format.Int(maxClients))
		}
		s.spec.Services = append(s.spec.Services, v)
	}
	s.checkServiceCycles()
}

func (s *resolver) resolveCalledServices(list *yamlValue[[]yamlValue[string]]) []int {
	var all []int
	for i := range list.val {
		if c := &list.val[i]; c.valid {
			if to, found := s.lookupService("calls", c); found {
				all = append(all, to)
			}
		}
	}
	return all
}

// resolveServiceProducer creates the producer of a service that publishes, and returns its index.
// The settings come from the producer entry with the service's name.
func (s *resolver) resolveServiceProducer(v *scenario.Service, raw *yamlValue[rawService]) *int {
	topic := &raw.val.publishTopic
	if !topic.valid {
		if raw.val.waitsForAck.isSet() && !topic.isSet() {
			s.errorf(raw.val.waitsForAck.node.Position,
				"answers applies only to a service that publishes; remove it, or add publishes: TOPIC")
		}
		return nil
	}
	if _, taken := s.producerIndexByName[v.Name]; taken {
		s.errorf(
			topic.node.Position,
			"publishes: producer %s sends the service's records, so it cannot have its own topic and rate; "+
				"remove them from the producer", v.Name,
		)
		return nil
	}
	entry := *s.takeSettingsOnlyProducer(v.Name, "service "+
		v.Name+" supplies this producer's records, so the producer can set only a client, settings, transactions, "+
		"keys, sessions and a partitioner",
		"client", "client_version", "cluster", "config", "client_options", "transactions", "keys", "sessions",
		"partitioner", "user", "compression_ratio")
	cluster, ok := s.lookupCluster(&entry.val.cluster)
	if !ok {
		return nil
	}
	if cluster < 0 && len(s.clustersWithTopic(topic.val)) > 1 {
		s.errorf(topic.node.Position,
			"publishes: %s exists in several clusters; select one under producers, such as {name: %s, cluster: %s}",
			quantity.QuoteName(topic.val), v.Name, s.exampleClusterName(s.clustersWithTopic(topic.val)))
		return nil
	}
	to, err := s.lookupTopic(topic.val, cluster)
	if err != nil {
		s.errorf(topic.node.Position, "publishes: %s %v", quantity.QuoteName(topic.val), err)
		return nil
	}
	p := scenario.Producer{
		Name:        v.Name,
		Topic:       to,
		Instances:   v.Instances,
		Arrivals:    scenario.SendPerServiceCall,
		Client:      entry.val.clientLibrary.orDefault(scenario.Java),
		Partitioner: entry.val.partitioner.orDefault(scenario.DefaultPartitioner),
		Rate:        scenario.RateCurve{Shape: scenario.ConstantRate, Weekend: 1},
		RecordSize:  fixedRecordSize(defaultRequestSize),
		Keys: scenario.KeyDistribution{
			Count: entry.val.keys.val.count.val, Skew: entry.val.keys.val.zipfExponent.val,
		},
	}
	entry.val.name.val = v.Name
	entry.node = raw.node
	s.resolveSessions(&p, &entry.val)
	s.resolveProducerConfig(&p, &entry)
	index := len(s.spec.Producers)
	s.spec.Producers = append(s.spec.Producers, p)
	s.file.producers.val = append(s.file.producers.val, entry)
	s.producerIndexByName[v.Name] = index
	return &index
}

// propagateRequestLoad copies the rate and record size of a request source to the Kafka producers
// of the services that its requests reach. If several sources reach one producer, the first
// source's values are used.
func (s *resolver) propagateRequestLoad(q *scenario.RequestSource, f *rawLoad) {
	for _, i := range s.spec.ReachablePublishingServices(q.EntryServices()...) {
		if p := &s.spec.Producers[*s.spec.Services[i].Publishes]; p.Rate.PeakWithoutBursts() == 0 {
			p.Rate = q.Rate
			p.RecordSize = q.RecordSize
			s.checkRecordSizeLimit(f, p)
		}
	}
}

// lookupService returns the index of the named service. It reports a problem if there is none.
func (s *resolver) lookupService(key string, name *yamlValue[string]) (int, bool) {
	i, found := s.serviceIndexByName[name.val]
	if !found {
		s.errorf(name.node.Position, "%s: unknown service %s; %s",
			key, quantity.QuoteName(name.val), s.suggestName(name.val,
				candidateNames(s.file.services.val, func(n *namedValue[rawService]) string { return n.name }),
				"services"))
	}
	return i, found
}

func (s *resolver) resolveServiceTime(f *rawService) scenario.ServiceTime {
	if !f.timeDistribution.valid {
		return scenario.ServiceTime{Distribution: scenario.FixedDistribution, Time: f.serviceTime.val}
	}
	l := &f.timeDistribution.val
	byMedian := l.median.isSet() || l.p99.isSet()
	byMean := l.mean.isSet() || l.distribution.isSet()
	switch {
	case byMedian == byMean || (byMedian && !(l.median.isSet() && l.p99.isSet())) || (byMean && !l.mean.isSet()):
		s.errorf(f.timeDistribution.node.Position,
			"time must have the form {median: 2 ms, p99: 20 ms} or {mean: 2 ms, distribution: exponential}")
	case byMedian && l.median.valid && l.p99.valid && l.p99.val <= l.median.val:
		s.errorf(l.p99.node.Position, "p99: %s must be longer than the median of %s; for a fixed time, write time: %s",
			format.ExactDuration(l.p99.val), format.ExactDuration(l.median.val), format.ExactDuration(l.median.val))
	case byMedian:
		return scenario.ServiceTime{Distribution: scenario.LognormalDistribution, Time: l.median.val, P99: l.p99.val}
	}
	return scenario.ServiceTime{Distribution: l.distribution.orDefault(scenario.FixedDistribution), Time: l.mean.val}
}

// checkServiceCycles reports services that call themselves, directly or indirectly, because such a
// call would never finish.
func (s *resolver) checkServiceCycles() {
	all := s.spec.Services
	if cycle := findCycle(len(all), func(i int) []int { return all[i].Calls }); cycle != nil {
		s.errorf(s.file.services.val[cycle[0]].pos,
			"the services %s call each other in a cycle; remove one of these calls", joinNames(all, cycle, serviceName))
	}
}

// defaultRequestSize is the record size of a request source that has no record_size.
const defaultRequestSize = unit.KiB

func fixedRecordSize(size unit.Bytes) scenario.RecordSize {
	return scenario.RecordSize{Mean: size, P99: size, Fixed: true}
}

func (s *resolver) resolveRequestSources() {
	f := &s.file.requestSources
	names := make([]*yamlValue[string], len(f.val))
	for i := range f.val {
		v := &f.val[i].val
		names[i] = &v.name
		q := scenario.RequestSource{
			Name:       v.name.val,
			Rate:       s.resolveRateCurve(&v.rawLoad),
			Arrivals:   v.arrivalProcess.orDefault(scenario.PoissonArrivals),
			RecordSize: s.resolveRecordSize(&v.rawLoad),
			Timeout:    v.timeout.orDefault(scenario.Forever),
			Retries:    v.retries.val,
			Backoff:    v.backoff.val,
			Buffer:     v.retryBufferSize.orDefault(scenario.Unbounded),
			Rollout:    s.resolveRollout(v),
		}
		if !v.recordSize.isSet() && !v.recordSizeDistribution.isSet() {
			q.RecordSize = fixedRecordSize(defaultRequestSize)
		}
		if v.targetService.valid {
			if to, found := s.lookupService("to", &v.targetService); found {
				q.To = to
				s.propagateRequestLoad(&q, &v.rawLoad)
			}
		}
		s.spec.Requests = append(s.spec.Requests, q)
	}
	s.checkUniqueNames("requests", names)
}

func (s *resolver) resolveServiceTarget(t scenario.Target, w parsedTarget) (scenario.Target, error) {
	i, ok := s.serviceIndexByName[w.name]
	if !ok {
		return t, fmt.Errorf("refers to a service that does not exist; %s",
			s.suggestName(w.name, candidateNames(s.spec.Services, serviceName), "services"))
	}
	if instances := s.spec.Services[i].Instances; w.idOrIndex > instances {
		return t, fmt.Errorf("does not exist; the instances of %s are 1 to %d", w.name, instances)
	}
	t.Service = i
	t.Node = w.idOrIndex
	return t, nil
}

// meanCallTime returns the mean total duration of calls to the given services, assuming that no
// call has to queue.
func meanCallTime(s *scenario.Spec, called []int) time.Duration {
	ns := 0.0
	for i, calls := range s.CallFanOut(called...) {
		v := &s.Services[i]
		mean := float64(v.Time.Time)
		// Convert the median to the mean: mean = median · e^(σ²/2).
		if v.Time.Distribution == scenario.LognormalDistribution {
			sigma := math.Log(float64(v.Time.P99)/mean) / rng.StdNormalP99
			mean *= math.Exp(sigma * sigma / 2)
		}
		ns += calls * (mean + 2*float64(v.Network))
	}
	return time.Duration(min(ns, float64(scenario.Forever/2)))
}

// warnAboutServices warns about services that are never called and retry buffers that are never
// used.
func (s *resolver) warnAboutServices() {
	if len(s.spec.Services) == 0 {
		return
	}
	var called []int
	for i := range s.spec.Requests {
		q := &s.spec.Requests[i]
		called = append(called, q.EntryServices()...)
		if q.Rollout != nil {
			s.warnAboutRollout(&s.file.requestSources.val[i].val.rollout.val)
		}
		if f := &s.file.requestSources.val[i].val; f.retryBufferSize.isSet() && (q.Retries == 0 || q.Backoff == 0) {
			s.warn(diag.RetryBufferUnused, f.retryBufferSize.node.Position,
				"the buffer of %s has no effect: it holds requests that wait for a retry, "+
					"which requires both retries and backoff", q.Name)
		}
	}
	s.warnAboutUnseenWrongResults(called)
	for g := range s.spec.Groups {
		called = append(called, s.spec.Groups[g].Processing.Calls...)
	}
	for i, calls := range s.spec.CallFanOut(called...) {
		if calls == 0 {
			s.warn(diag.ServiceNeverCalled, s.file.services.val[i].pos,
				"the service %s is never called; add it to the calls of a service or group, or send requests to it",
				s.spec.Services[i].Name)
		}
	}
}
