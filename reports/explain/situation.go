package explain

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A situation holds a subject together with the topic, producer and group whose settings its sentences name.
// These are never nil. If the subject has none, they are empty.
type situation struct {
	spec    *scenario.Spec
	set     *result.Set
	subject result.Subject
	start   time.Duration // of set, in the run of the whole scenario

	wait *wait.Wait // that of the subject; may be nil
	side wait.Side  // the client that the described event holds up
	way  way.Count  // the described way

	topicIndex int // -1 if topic is empty
	topic      *scenario.Topic
	producer   *scenario.Producer
	group      *scenario.Group

	isSample   bool // the run is a separate simulation of one incident, whose times mean nothing to the reader
	omitsChain bool // the wait behind a loss has been described before
}

func newSituation(spec *scenario.Spec, set *result.Set, subject result.Subject) situation {
	s := situation{spec: spec, set: set, subject: subject, wait: subject.Wait}
	if w := subject.Window; w != nil {
		s.spec = w.Spec
		s.set = new(*w.Set)
		s.set.About = set.About // for the clock
		s.start = w.Start
		s.subject.Run = 1
	}
	if len(subject.Ways) > 0 {
		s = s.withWay(subject.Ways[0])
		if s.hasExhaustedRetries() && s.wait != nil && s.wait.Seconds < MinReportedDelay.Seconds() &&
			!isOutage(largestEvent(s.wait)) {
			s.wait = nil
		}
		return s
	}
	return s.atOrigin()
}

// atOrigin returns the situation of the record that the wait explains, or of the subject if there is no wait.
func (s situation) atOrigin() situation {
	if s.wait == nil {
		return s.at(parseLabels(s.subject.Metric))
	}
	l := parseLabels(s.wait.Metric)
	o := &s.wait.Origin
	return s.at(labels{
		cluster: cmp.Or(o.Cluster, l.cluster), topic: cmp.Or(o.Topic, l.topic),
		producer: cmp.Or(o.Producer, l.producer), group: cmp.Or(o.Group, l.group),
	})
}

// withWay returns the situation of the records that have a way. Its producer is the one with the most of them.
func (s situation) withWay(x way.Count) situation {
	l := parseLabels(s.subject.Metric)
	s.way, l.group, l.producer = x, cmp.Or(findGroup(s.spec, x.Where).Name, l.group),
		cmp.Or(s.mainProducerOf(x), l.producer)
	if isCausedByProducer(x.Way) && IsForwardedDuplicate(s.spec, s.subject.Metric, x) {
		return s.at(l).on(wait.Forwarder)
	}
	return s.at(l)
}

// at looks up the topic, producer and group of some labels. It completes a missing one with the first that fits.
func (s situation) at(l labels) situation {
	s.group = findGroup(s.spec, l.group)
	s.topicIndex = -1
	s.topic = &scenario.Topic{}
	named := labels{cluster: l.cluster, topic: l.topic}.topics(s.spec)
	used := l.topics(s.spec)
	if i := slices.IndexFunc(used, func(t int) bool { return slices.Contains(named, t) }); i >= 0 {
		s.topicIndex = used[i]
	} else if candidates := slices.Concat(named, used); len(candidates) > 0 { // A retry topic is not in the scenario.
		s.topicIndex = candidates[0]
	}
	if s.topicIndex >= 0 {
		s.topic = &s.spec.Topics[s.topicIndex]
	}
	s.producer = s.producerOfTopic(l.producer)
	return s
}

// producerOfTopic returns the producer of the topic that has the given name, or else its first. It may be that
// of a forwarding group.
func (s situation) producerOfTopic(name string) *scenario.Producer {
	all := s.producersOfTopic(name)
	if len(all) == 0 {
		return &scenario.Producer{}
	}
	return all[max(0, slices.IndexFunc(all, func(p *scenario.Producer) bool { return p.Name == name }))]
}

// producersOfTopic returns the producers that write to the topic or have the given name.
func (s situation) producersOfTopic(name string) (all []*scenario.Producer) {
	for i := range s.spec.Producers {
		if p := &s.spec.Producers[i]; p.Name == name || slices.Contains(p.TopicIndexes(), s.topicIndex) {
			all = append(all, p)
		}
	}
	for i := range s.spec.Groups {
		if g := &s.spec.Groups[i]; g.Writer != nil && g.Forward != nil && *g.Forward == s.topicIndex {
			all = append(all, writerOf(g))
		}
	}
	return all
}

// writerOf returns the producer of a forwarding group, with the group's name and location.
func writerOf(g *scenario.Group) *scenario.Producer {
	p := *g.Writer
	p.Name = g.Name
	p.Location = g.Location
	return &p
}

// on returns the situation of one side of the wait. That of a forwarder has the group's output topic and producer.
func (s situation) on(side wait.Side) situation {
	s.side = side
	if side == wait.Forwarder && s.group.Forward != nil && s.group.Writer != nil {
		s.topicIndex, s.topic, s.producer = *s.group.Forward, &s.spec.Topics[*s.group.Forward], writerOf(s.group)
	}
	return s
}

func (s situation) isConsumerSide() bool { return s.side == wait.Consumer && s.group.Name != "" }

// client names the client that the described event holds up.
func (s situation) client() string {
	switch {
	case s.isConsumerSide():
		return s.group.Name
	case s.side == wait.Forwarder:
		return "the producer of " + s.group.Name
	}
	return "producer " + s.producer.Name
}

func (s situation) baseMetric() string { return result.BaseName(s.subject.Metric) }

// objective returns the failed objective that the subject explains, or nil.
func (s situation) objective() *scenario.Objective {
	if s.subject.Objective < 0 || s.subject.IsWithinLimit {
		return nil
	}
	return &s.spec.Objectives[s.subject.Objective]
}

func (s situation) demandsWorseValue() bool {
	o := s.objective()
	return o != nil && demandsWorseValue(o, &s.set.Objectives[s.subject.Objective])
}

// objectiveMetric returns the metric of the failed objective, or else that of the subject, without labels.
func (s situation) objectiveMetric() string {
	if o := s.objective(); o != nil {
		return result.BaseName(o.Metric)
	}
	return s.baseMetric()
}

func (s situation) cluster() *scenario.Cluster { return &s.spec.Clusters[s.topic.Cluster] }

// period returns when the wait began and ended. For a way without a wait, both are the time of its first record.
func (s situation) period() (from, to time.Duration) {
	if s.wait == nil {
		return s.way.First, s.way.First
	}
	return s.wait.Period()
}

// pathFaults returns what the model applied to the path of the record. It is never nil.
func (s situation) pathFaults() *wait.PathFaults { return cmp.Or(s.wait.Faults, &wait.PathFaults{}) }

// linkFault returns what the model applied to the link of the client that the described event holds up.
func (s situation) linkFault() wait.LinkFault {
	f := s.pathFaults()
	return map[wait.Side]wait.LinkFault{
		wait.Producer: f.Producer, wait.Consumer: f.Consumer, wait.Forwarder: f.Forwarder, wait.Follower: f.Replicas,
	}[s.side]
}

// activeFault returns a scheduled fault of a kind that matches and overlaps the period, or nil. Sentences use it
// for the faults of a service or the object store for which the model has measured a wait.
func (s situation) activeFault(kind scenario.FaultKind, matches func(*scenario.Fault) bool) *scenario.Fault {
	from, to := s.period()
	for i := range s.spec.Faults {
		f := &s.spec.Faults[i]
		if f.Kind == kind && f.Process == nil && f.At <= to && f.Duration >= from-f.At &&
			(matches == nil || matches(f)) {
			return f
		}
	}
	return nil
}

// valueInRun returns the value of a metric in the subject's run, or 0 if it has none.
func (s situation) valueInRun(metric string) float64 {
	if values := ValuesByRun(s.set, metric); s.subject.Run <= len(values) && !math.IsNaN(values[s.subject.Run-1]) {
		return values[s.subject.Run-1]
	}
	return 0
}

func (s situation) formatMetric(metric string, value float64) string {
	m, _ := scenario.MetricByName(result.BaseName(metric))
	return format.RoundedQuantity(value, m.Unit)
}

func (s situation) formatTime(at time.Duration) string {
	return s.set.About.Clock().Format(s.start + at)
}

// atTime returns a phrase such as " at 62 s" for the first record of the way, or "" in a sample.
func (s situation) atTime() string {
	if s.isSample {
		return ""
	}
	return " at " + s.formatTime(s.way.First)
}

// producerSetting formats a setting of the Java producer under the name that the producer's library has for it.
func (s situation) producerSetting(javaName, value string) string {
	return setting(s.producer.Vocabulary().Name(javaName), value)
}

// consumerSetting is producerSetting for the group.
func (s situation) consumerSetting(javaName, value string) string {
	return setting(s.group.Vocabulary().Name(javaName), value)
}

// setting formats a setting with its value, as in "linger.ms (5 ms)".
func setting(name, value string) string { return name + " (" + value + ")" }

// duration formats the value of a setting, which may be unlimited.
func duration(d time.Duration) string {
	if d == scenario.Forever {
		return "no limit"
	}
	return format.Duration(d)
}

// size formats the value of a setting in bytes.
func size[N ~int64](bytes N) string { return format.RoundedBytes(float64(bytes)) }

func textIf(condition bool, text string) string {
	if condition {
		return text
	}
	return ""
}
