package objectives

import (
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A reach is how far records came in the runs of a scenario. Where none came there is
// nothing to judge: that no record was lost or late says nothing then.
type reach struct {
	spec    *scenario.Spec
	offered []bool // by producer
	written []bool // by topic
	read    []bool // by topic
}

func reachOf(set *result.Set, spec *scenario.Spec) reach {
	r := reach{spec: spec, offered: make([]bool, len(spec.Producers)), read: make([]bool, len(spec.Topics))}
	for i := range spec.Producers {
		m, found := set.Metric("records.generated{producer=" + spec.Producers[i].Name + "}")
		r.offered[i] = !found || m.Mean > 0
	}
	r.written = spec.Written(func(producer int) bool { return r.offered[producer] })
	for i := range spec.Groups {
		for _, t := range spec.Groups[i].Topics {
			r.read[t] = true
		}
	}
	return r
}

// A part is what a metric's labels leave of a scenario.
type part struct{ cluster, topic, producer, group string }

func partOf(labels string) part {
	var p part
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

// topics are those of a part, as indices.
func (r *reach) topics(p part) []int {
	within := make([]bool, len(r.spec.Topics))
	for t := range r.spec.Topics {
		topic := &r.spec.Topics[t]
		within[t] = p.producer == "" && p.group == "" && (p.topic == "" || p.topic == topic.Name) &&
			(p.cluster == "" || p.cluster == r.spec.Clusters[topic.Cluster].Name)
	}
	for i := range r.spec.Producers {
		if r.spec.Producers[i].Name == p.producer {
			for _, t := range r.spec.Producers[i].Writes() {
				within[t] = true
			}
		}
	}
	for i := range r.spec.Groups {
		if r.spec.Groups[i].Name == p.group {
			for _, t := range r.spec.Groups[i].Topics {
				within[t] = true
			}
		}
	}
	var topics []int
	for t, is := range within {
		if is {
			topics = append(topics, t)
		}
	}
	return topics
}

// producers are those of a part that offered records.
func (r *reach) producers(p part) []*scenario.Producer {
	written := make(map[int]bool)
	for _, t := range r.topics(p) {
		written[t] = true
	}
	var out []*scenario.Producer
	for i := range r.spec.Producers {
		x := &r.spec.Producers[i]
		if !r.offered[i] || p.producer != "" && p.producer != x.Name {
			continue
		}
		for _, t := range x.Writes() {
			if written[t] {
				out = append(out, x)
				break
			}
		}
	}
	return out
}

// nothing says why there is nothing to judge a metric by; "" where there is.
func (r *reach) nothing(metric string) string {
	base, labels := result.SplitName(metric)
	p := partOf(labels)
	topics := r.topics(p)
	s := subjectOf(base)
	if s == noRecords || len(topics) == 0 {
		return ""
	}
	silent := p.producer != "" && len(r.producers(p)) == 0
	for _, t := range topics {
		if !silent && r.written[t] && (r.read[t] || s != readRecords) {
			return r.unseen(base, p)
		}
	}
	switch {
	case silent:
		return "producer " + p.producer + " wrote no record"
	case p.group != "":
		return "no record was written that group " + p.group + " reads"
	case s == readRecords:
		return "no record was written that a group reads"
	case p.topic != "":
		return "no record was written to topic " + p.topic
	}
	return "no record was written"
}

// unseen says that what is lost of acknowledged records cannot be seen, because no
// producer asks for acknowledgements.
func (r *reach) unseen(base string, p part) string {
	if _, is := withoutLoss(base); !is {
		return ""
	}
	producers := r.producers(p)
	for _, x := range producers {
		if x.Config.Acks != scenario.AcksNone {
			return ""
		}
	}
	if len(producers) == 0 { // what is copied here was offered elsewhere
		return ""
	}
	return "with acks=0 no record is acknowledged, so that no such loss is seen; judge records.lost.unconfirmed"
}

// overloaded reports whether a metric hangs on what brokers have not done in time, where a day does
// not simulate that.
func (j *judgement) overloaded() bool {
	base, _ := result.SplitName(j.metric.Name)
	return (subjectOf(base) != noRecords || strings.HasPrefix(base, "under_")) && j.set.Overloaded()
}

// A subject is what a metric needs to say anything.
type subject uint8

const (
	noRecords      subject = iota // a cluster is enough, or a group
	writtenRecords                // records that were offered
	readRecords                   // and a group that reads them
)

func subjectOf(base string) subject {
	switch base {
	case "records.generated":
		return noRecords
	case "records.duplicated.consumed", "records.out_of_order", "records.lost.retention", "records.lost.skipped", "delivery.latency",
		"records.retried", "records.dead_lettered":
		return readRecords
	case "produce.latency", "produce.stall", "produce.availability":
		return writtenRecords
	}
	family, _, _ := strings.Cut(base, ".")
	switch family {
	case "records", "durability", "loss":
		return writtenRecords
	case "lag":
		return readRecords
	}
	return noRecords
}
