package objectives

import (
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// recordCoverage holds which producers generated records and which topics were written and read. A
// metric that no record contributed to cannot be evaluated, because the absence of loss or delay
// then proves nothing.
type recordCoverage struct {
	spec        *scenario.Spec
	hasProduced []bool // indexed by producer
	isWritten   []bool // indexed by topic
	isRead      []bool // indexed by topic
}

func newRecordCoverage(set *result.Set, spec *scenario.Spec) recordCoverage {
	c := recordCoverage{spec: spec, hasProduced: make([]bool, len(spec.Producers)), isRead: make([]bool, len(spec.Topics))}
	for i := range spec.Producers {
		m, found := set.Metric("records.generated{producer=" + spec.Producers[i].Name + "}")
		c.hasProduced[i] = !found || m.Mean > 0
	}
	c.isWritten = spec.WrittenTopics(func(producer int) bool { return c.hasProduced[producer] })
	for i := range spec.Groups {
		for _, t := range spec.Groups[i].Topics {
			c.isRead[t] = true
		}
	}
	return c
}

// A metricScope is the part of a scenario that a metric's labels select.
type metricScope struct{ cluster, topic, producer, group string }

func parseMetricScope(labels string) metricScope {
	var p metricScope
	for pair := range strings.SplitSeq(strings.Trim(labels, "{}"), ",") {
		key, value, _ := strings.Cut(pair, "=")
		switch key {
		case "cluster":
			p.cluster = value
		case "topic":
			p.topic = value
		case "producer":
			p.producer = value
		case "group":
			p.group = value
		}
	}
	return p
}

// topicsIn returns the indexes of the topics in a scope.
func (c *recordCoverage) topicsIn(p metricScope) []int {
	inScope := make([]bool, len(c.spec.Topics))
	for t := range c.spec.Topics {
		topic := &c.spec.Topics[t]
		inScope[t] = p.producer == "" && p.group == "" && (p.topic == "" || p.topic == topic.Name) &&
			(p.cluster == "" || p.cluster == c.spec.Clusters[topic.Cluster].Name)
	}
	for i := range c.spec.Producers {
		if c.spec.Producers[i].Name == p.producer {
			for _, t := range c.spec.Producers[i].TopicIndexes() {
				inScope[t] = true
			}
		}
	}
	for i := range c.spec.Groups {
		if c.spec.Groups[i].Name == p.group {
			for _, t := range c.spec.Groups[i].Topics {
				inScope[t] = true
			}
		}
	}
	var topics []int
	for t, ok := range inScope {
		if ok {
			topics = append(topics, t)
		}
	}
	return topics
}

// activeProducersIn returns the producers in a scope that generated records.
func (c *recordCoverage) activeProducersIn(p metricScope) []*scenario.Producer {
	written := make(map[int]bool)
	for _, t := range c.topicsIn(p) {
		written[t] = true
	}
	var out []*scenario.Producer
	for i := range c.spec.Producers {
		x := &c.spec.Producers[i]
		if !c.hasProduced[i] || p.producer != "" && p.producer != x.Name {
			continue
		}
		for _, t := range x.TopicIndexes() {
			if written[t] {
				out = append(out, x)
				break
			}
		}
	}
	return out
}

// noDataReason returns the reason why a metric has no data to evaluate, or "" if it has data.
func (c *recordCoverage) noDataReason(metric string) string {
	base, labels := result.SplitName(metric)
	p := parseMetricScope(labels)
	topics := c.topicsIn(p)
	s := dataRequirementOf(base)
	if s == needsNoRecords || len(topics) == 0 {
		return ""
	}
	isIdleProducer := p.producer != "" && len(c.activeProducersIn(p)) == 0
	for _, t := range topics {
		if !isIdleProducer && c.isWritten[t] && (c.isRead[t] || s != needsReadRecords) {
			return c.acksZeroReason(base, p)
		}
	}
	switch {
	case isIdleProducer:
		return "producer " + p.producer + " wrote no record"
	case p.group != "":
		return "no record was written that group " + p.group + " reads"
	case s == needsReadRecords:
		return "no record was written that a group reads"
	case p.topic != "":
		return "no record was written to topic " + p.topic
	}
	return "no record was written"
}

// acksZeroReason returns the reason for having no data if a metric depends on acknowledged loss and
// all producers in the scope use acks=0. It returns "" otherwise.
func (c *recordCoverage) acksZeroReason(base string, p metricScope) string {
	if _, ok := losslessValue(base); !ok {
		return ""
	}
	producers := c.activeProducersIn(p)
	for _, x := range producers {
		if x.Config.Acks != scenario.AcksNone {
			return ""
		}
	}
	if len(producers) == 0 { // the records were forwarded from producers outside the scope
		return ""
	}
	return "with acks=0 no record is acknowledged, so that no such loss is seen; judge records.lost.unconfirmed"
}

// isAffectedByOverload reports whether brokers were overloaded and the metric depends on their
// backlog, which the flow model does not simulate.
func (ev *evaluation) isAffectedByOverload() bool {
	base, _ := result.SplitName(ev.metric.Name)
	return (dataRequirementOf(base) != needsNoRecords || strings.HasPrefix(base, "under_")) && ev.set.Overloaded()
}

// A dataRequirement is the traffic that a metric needs in order to be meaningful.
type dataRequirement uint8

const (
	needsNoRecords      dataRequirement = iota // a cluster or a group is enough
	needsWrittenRecords                        // a producer must have generated records
	needsReadRecords                           // records must be written to a topic that a group reads
)

func dataRequirementOf(base string) dataRequirement {
	switch base {
	case "records.generated":
		return needsNoRecords
	case "records.duplicated.consumed", "records.out_of_order", "records.lost.retention", "records.lost.skipped", "delivery.latency",
		"records.retried", "records.dead_lettered":
		return needsReadRecords
	case "produce.latency", "produce.stall", "produce.availability":
		return needsWrittenRecords
	}
	family, _, _ := strings.Cut(base, ".")
	switch family {
	case "records", "durability", "loss":
		return needsWrittenRecords
	case "lag":
		return needsReadRecords
	}
	return needsNoRecords
}
