package parse

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

func (s *resolver) producers() {
	f := s.file
	names := make([]*value[string], len(f.producers.is))
	var own []value[fileProducer]
	for i := range f.producers.is {
		v := &f.producers.is[i]
		names[i] = &v.is.name
		if v.is.copies {
			s.writers = append(s.writers, v)
			continue
		}
		s.spec.Producers = append(s.spec.Producers, s.producer(v))
		own = append(own, *v)
	}
	s.uniqueNames("producer", names)
	f.producers.is = own
	s.producersNamed = indexByName(s.spec.Producers, producerName)
}

func (s *resolver) producer(v *value[fileProducer]) scenario.Producer {
	f := &v.is
	p := scenario.Producer{
		Name: f.name.is, Instances: f.instances.or(1),
		Arrivals: f.arrivals.or(scenario.Poisson), Client: f.client.or(scenario.Java), Partitioner: f.partitioner.or(scenario.DefaultPartitioner),
	}
	s.producerTopics(&p, f)
	p.Standby = s.standby(&p, f)
	p.Rate = s.curve(&f.fileLoad)
	p.RecordSize = s.recordSize(&f.fileLoad)
	if p.Arrivals == scenario.AfterAck && !f.rate.given() && !f.curve.given() {
		p.Rate.Peak = quantity.MaxRate // it is as fast as its answers
	}
	if f.keys.known {
		p.Keys = scenario.Keys{Count: f.keys.is.count.is, Skew: f.keys.is.skew.is}
		if f.partitioner.known && f.partitioner.is != scenario.DefaultPartitioner {
			s.problem(f.partitioner.node.at, "partitioner: it chooses for records without a key, and all of these have one; remove it, or write keys: none")
		}
	}
	if s.producerConfig(&p, v) {
		s.checkRecordFits(&f.fileLoad, &p)
		if p.Arrivals == scenario.AfterAck && p.Config.Acks == scenario.AcksNone {
			s.problem(f.arrivals.node.at, "arrivals: with acks=0 nothing is acknowledged, so there is nothing to wait for; write acks: 1 or all, or other arrivals")
		}
	}
	return p
}

// producerConfig reads the settings of a producer, and reports whether they are good.
func (s *resolver) producerConfig(p *scenario.Producer, v *value[fileProducer]) bool {
	f := &v.is
	if f.client.given() && !f.client.known || s.tooMany() { // without knowing the client, its settings cannot be judged
		return false
	}
	var problems []scenario.Problem
	settings := s.transactional(f)
	p.Settings, p.Options, p.Others = settings, f.options.is, f.config.node.rest()
	p.Config, problems = kafkaconfig.DecodeProducerConfig(p.Client, settings, f.options.is)
	s.compression(p, f)
	s.quota(&p.Config.Quota, "producer "+p.Name, &f.user)
	if p.Config.Transactional {
		p.CommitEvery = f.transactions.is.every.or(scenario.DefaultCommitInterval)
	}
	if len(problems) == 0 && p.Topic < len(s.spec.Topics) {
		problems = kafkaconfig.CheckTransactionTimeout(&s.spec.Clusters[s.spec.Topics[p.Topic].Cluster].Config, &p.Config, settings)
	}
	s.adopt(settingsNode(&f.config, &f.options, v.node), problems)
	return len(problems) == 0
}

// checkRecordFits refuses a producer whose ordinary record its client would not
// take: all it sends would be lost before it was sent (KafkaProducer.
// ensureValidRecordSize; kgo's ProducerBatchMaxBytes).
func (s *resolver) checkRecordFits(f *fileLoad, p *scenario.Producer) {
	name, limit := p.SendLimit()
	if size := p.RecordSize.Mean; size+scenario.BatchOverhead > limit {
		at := f.recordSize.node
		if at == nil {
			at = f.recordSizes.is.mean.node
		}
		if at != nil {
			s.problem(at.at, "record_size: a record of %s does not fit into %s (%s), so the client refuses it; make it smaller, or the limit larger", quantity.FormatBytes(size), name, quantity.FormatBytes(limit))
		}
	}
}

// settingsNode is where problems of a client's settings are that have no place
// of their own.
func settingsNode(config, options *value[[]scenario.Setting], client *node) *node {
	switch {
	case config.given():
		return config.node
	case options.given():
		return options.node
	}
	return client
}

func (s *resolver) recordSize(f *fileLoad) scenario.RecordSize {
	if f.recordSize.known {
		return scenario.RecordSize{Mean: f.recordSize.is, P99: f.recordSize.is, Fixed: true}
	}
	mean, p99 := &f.recordSizes.is.mean, &f.recordSizes.is.p99
	size := scenario.RecordSize{Mean: mean.is, P99: p99.is}
	if mean.known && p99.known {
		// The 99th percentile of a lognormal law is at most exp(z²/2) = 14.97 times
		// its mean, z = 2.326 being the normal one: reached at sigma = z.
		const most = 14.9
		switch ratio := float64(p99.is) / float64(mean.is); {
		case ratio <= 1:
			s.problem(p99.node.at, "p99: %s is not larger than the mean of %s; write record_size: %s for records of one size", quantity.FormatBytes(p99.is), quantity.FormatBytes(mean.is), quantity.FormatBytes(mean.is))
		case ratio > most:
			s.problem(p99.node.at, "p99: %s is more than %v times the mean of %s, which no lognormal distribution has; make it smaller", quantity.FormatBytes(p99.is), most, quantity.FormatBytes(mean.is))
		}
	}
	return size
}

func (s *resolver) groups() {
	f := s.file
	names := make([]*value[string], len(f.consumers.is))
	for i := range f.consumers.is {
		v := &f.consumers.is[i]
		names[i] = &v.is.group
		s.spec.Groups = append(s.spec.Groups, s.group(v))
	}
	s.uniqueNames("group", names)
	s.idleWriters()
	s.forwardLoops()
	s.groupsNamed = indexByName(s.spec.Groups, groupName)
}

func (s *resolver) group(v *value[fileConsumer]) scenario.Group {
	f := &v.is
	g := scenario.Group{
		Name: f.group.is, Members: f.members.is,
		Client: f.client.or(scenario.Java), Commit: f.commit.or(scenario.CommitAfterProcessing),
	}
	// The Java default [range, cooperative-sticky] is in effect eager; kgo's is
	// cooperative-sticky (kafka.md B.3).
	g.Protocol = scenario.Eager
	if g.Client == scenario.FranzGo {
		g.Protocol = scenario.Cooperative
	}
	g.Protocol = f.protocol.or(g.Protocol)
	s.groupTopics(&g, f)
	s.processing(&g, f)
	s.members(&g, v)
	s.startup(&g, f)
	g.Nodes = s.nodes(&g, &f.nodes)
	g.Forward, g.State = s.forward(&g, f), s.state(f)
	s.delivery(&g, f)
	s.writersOf(&g, f)
	if f.client.given() && !f.client.known || f.protocol.given() && !f.protocol.known || s.tooMany() {
		return g
	}
	var problems []scenario.Problem
	g.Settings, g.Options, g.Others = f.config.is, f.options.is, append(f.concurrencySetting(), f.config.node.rest()...)
	g.Config, problems = kafkaconfig.DecodeConsumerConfig(g.Client, g.Protocol, f.config.is, f.options.is)
	if len(problems) == 0 {
		problems = kafkaconfig.CheckSessionTimeout(s.spec.Clusters[g.Cluster].Config, g.Protocol, g.Config, f.config.is)
	}
	s.quota(&g.Config.Quota, "group "+g.Name, &f.user)
	shareQuota(&g)
	g.Config.ApplyBrokerConfig(g.Protocol, &s.spec.Clusters[g.Cluster].Config)
	s.exactlyOnce(&g)
	s.adopt(settingsNode(&f.config, &f.options, v.node), problems)
	return g
}

func (s *resolver) processing(g *scenario.Group, f *fileConsumer) {
	p := &f.processing.is
	g.Processing = scenario.Processing{
		Time: p.time.is, P99: p.p99.is,
		Distribution: p.distribution.or(scenario.FixedTime), Threads: p.threads.or(1), Calls: s.calls(&p.calls), Failing: s.failing(p),
	}
	g.Processing.Waits = meanCallTime(s.spec, g.Processing.Calls)
	lognormal := g.Processing.Distribution == scenario.LognormalTime
	switch {
	case p.distribution.given() && !p.distribution.known:
	case lognormal && !p.p99.given():
		s.problem(p.distribution.node.at, "distribution: lognormal needs a p99; add one, as in p99: 5 ms")
	case !lognormal && p.p99.given():
		s.problem(p.p99.node.at, "p99 belongs to distribution: lognormal; remove it, or choose that")
	case lognormal && p.p99.known && p.time.known:
		if ratio := float64(p.p99.is) / float64(p.time.is); p.time.is == 0 || ratio <= 1 || ratio > 14.9 {
			s.problem(p.p99.node.at, "p99: %s does not go with a mean of %s; in a lognormal distribution it is between 1 and 14.9 times the mean", quantity.FormatDuration(p.p99.is), quantity.FormatDuration(p.time.is))
		}
	}
}

// mostWeeks is how often at most a rate changes for a weekend: 200 years of them.
const mostWeeks = 10_000

// curve makes the rate of a producer, or of requests.
func (s *resolver) curve(f *fileLoad) scenario.Curve {
	if !f.curve.known {
		return scenario.Curve{Shape: scenario.ConstantRate, Peak: f.rate.is, Weekend: 1}
	}
	c := &f.curve.is
	out := scenario.Curve{Shape: c.shape.is, Weekend: 1}
	s.curveKeys(c, f.curve.node)
	switch out.Shape {
	case scenario.ConstantRate:
		out.Peak = c.rate.is
	case scenario.DiurnalRate:
		out.Peak = c.peak.is
		out.Trough = unit.Rate(float64(c.peak.is) / c.peakToTrough.or(1))
		out.Period = c.period.or(scenario.Day)
		out.Phase = c.phase.is
		out.Weekend = c.weekend.or(1)
		if out.Phase >= out.Period && c.phase.known {
			s.problem(c.phase.node.at, "phase: %s is not less than the period of %s; write what is left after whole periods", quantity.FormatDuration(out.Phase), quantity.FormatDuration(out.Period))
		}
		if weeks := s.spec.Duration / (7 * max(1, out.Period)); out.Weekend != 1 && weeks > mostWeeks {
			s.problem(c.weekend.node.at, "weekend: with a period of %s the run has %d weeks, and at most %d are simulated; choose a longer period, or leave weekend out", quantity.FormatDuration(out.Period), weeks, mostWeeks)
		}
	case scenario.StepRate:
		out.Points = s.ratePoints(&c.steps, "steps")
	case scenario.TraceRate:
		out.Points, out.Begins = s.trace(c, f.curve.node)
	}
	for i := range c.bursts.is {
		b := &c.bursts.is[i].is
		out.Bursts = append(out.Bursts, scenario.Burst{At: b.at.is, Rise: b.rise.is, Hold: b.hold.is, Decay: b.decay.is, Factor: b.factor.is})
	}
	return out
}

func exampleOfRate(key string) string {
	switch key {
	case "rate":
		return "rate: 2000/s"
	case "peak":
		return "peak: 1M/s"
	case "peak_to_trough":
		return "peak_to_trough: 5"
	default:
		return "steps: [{at: 0 s, rate: 100/s}, {at: 1 min, rate: 200/s}]"
	}
}

// curveKeys checks that a curve has the keys of its shape and no other's.
func (s *resolver) curveKeys(c *fileCurve, at *node) {
	if !c.shape.known {
		return
	}
	shapes := []struct {
		shape          scenario.Shape
		name           string
		needed, others []string
	}{
		{scenario.ConstantRate, "constant", []string{"rate"}, nil},
		{scenario.DiurnalRate, "diurnal", []string{"peak", "peak_to_trough"}, []string{"period", "phase", "weekend"}},
		{scenario.StepRate, "steps", []string{"steps"}, nil},
		{scenario.TraceRate, "trace", nil, []string{"points", "file", "column"}},
	}
	for _, x := range shapes {
		own := x.shape == c.shape.is
		for _, key := range append(slices.Clone(x.needed), x.others...) {
			given := at.get(key)
			switch {
			case own && given == nil && slices.Contains(x.needed, key):
				s.problem(at.at, "%s is missing in a rate of shape %s; add %s", key, x.name, exampleOfRate(key))
			case !own && given != nil:
				s.problem(given.at, "%s belongs to shape: %s; remove it, or choose that", key, x.name)
			}
		}
	}
}

// concurrencySetting is the row that lists a group's concurrency among its settings, if it has one.
func (f *fileConsumer) concurrencySetting() []scenario.Setting {
	if !f.concurrency.known {
		return nil
	}
	n := f.concurrency.node
	return []scenario.Setting{(&entry{concurrency, n.at, n}).setting()}
}

// shareQuota gives the producer with which a group writes the group's quota, unless it has its own.
func shareQuota(g *scenario.Group) {
	writer := g.Writer
	if writer == nil && g.Processing.Failing != nil {
		writer = g.Processing.Failing.Writer
	}
	if writer != nil && writer.Config.Quota.Of == "" {
		writer.Config.Quota = g.Config.Quota
	}
}
