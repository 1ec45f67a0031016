package parse

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
)

// listsFrom puts the topics and users of manifests in the place of the entries that name them; false if
// there are none.
func (r *reader) listsFrom(root *node) bool {
	topics := r.listFrom(root, "topic", "KafkaTopic", (*manifest).kafkaTopic)
	return r.listFrom(root, "user", "KafkaUser", (*manifest).kafkaUser) || topics
}

func (r *reader) listFrom(root *node, noun, kind string, translate func(*manifest, *node)) bool {
	list := root.get(noun + "s")
	if list == nil || !slices.ContainsFunc(list.items, func(item *node) bool { return item.get("from") != nil }) {
		return false
	}
	var items []*node
	for _, item := range list.items {
		from := item.get("from")
		if from == nil {
			items = append(items, item)
			continue
		}
		found, _ := r.strimzi(from, kind)
		for _, one := range r.ofCluster(found, r.kafkaOf(root, item), from, noun) {
			m := &manifest{own: item}
			translate(m, one)
			r.without(m, from)
			if name := (&node{entries: m.entries}).get("name"); name == nil || !strings.HasPrefix(name.text, "__") { // Kafka makes its own
				own := item.clone().beside(m.entries)
				own.at = one.at
				own.drop("from")
				items = append(items, own)
			}
		}
	}
	list.items = items
	return true
}

// kafkaTopic translates a KafkaTopic.
func (m *manifest) kafkaTopic(n *node) {
	name := n.below("metadata", "name")
	if spec := n.get("spec"); spec != nil {
		m.each(spec, "spec.", map[string]part{
			"topicName": func(n *node) { name = n }, "partitions": m.as("partitions"), "replicas": m.as("replication_factor"), "config": m.settings,
		})
	}
	if name != nil {
		m.set("name", name)
	}
}

// kafkaOf is the Kafka that the cluster of a topic is read from; nil where it is read from none.
func (r *reader) kafkaOf(root, topic *node) *node {
	for _, c := range clusterNodes(root) {
		if of := topic.get("cluster"); c.key != "" && !of.is(c.key) || c.value.get("from") == nil {
			continue
		}
		problems, lacking := len(r.problems), r.lacking
		found, _ := r.strimzi(c.value.get("from"), "Kafka", "KafkaNodePool")
		r.problems, r.lacking = r.problems[:problems], lacking // they are told where the cluster is read
		kafka, _ := ofKafka(found, c.key)
		return kafka
	}
	return nil
}

// ofCluster are those of topics, or of users, that belong to a Kafka, by their label as node pools do, and by
// their namespace where that tells several of one name apart. An operator may watch another
// namespace than its own.
func (r *reader) ofCluster(topics []*node, kafka, from *node, noun string) []*node {
	var clusters []string
	for _, topic := range topics {
		if of := topic.cluster(); of != "" && !slices.Contains(clusters, of) {
			clusters = append(clusters, of)
		}
	}
	at := from.at
	at.within = from.text
	if kafka == nil || kafka.named() == "" {
		if len(clusters) > 1 {
			r.doubts = append(r.doubts, note{at, fmt.Sprintf("the %ss are of several clusters (%s), and all are simulated in one; keep those of one, or write cluster: {from: …} with its Kafka", noun, strings.Join(clusters[:min(len(clusters), 5)], ", "))})
		}
		return topics
	}
	namespace := textOf(kafka.below("metadata", "namespace"))
	mine := func(topic *node) bool { return topic.cluster() == "" || topic.cluster() == kafka.named() }
	here := func(topic *node) bool {
		of := textOf(topic.below("metadata", "namespace"))
		return mine(topic) && (of == "" || namespace == "" || of == namespace)
	}
	if !slices.ContainsFunc(topics, here) {
		here = mine
	}
	if !slices.ContainsFunc(topics, here) {
		if len(topics) > 0 {
			r.doubts = append(r.doubts, note{at, fmt.Sprintf("the %ss are of the cluster %s, and are simulated in %s", noun, strings.Join(clusters[:min(len(clusters), 5)], ", "), kafka.named())})
		}
		return topics
	}
	own := slices.DeleteFunc(slices.Clone(topics), func(topic *node) bool { return !here(topic) })
	if others := len(topics) - len(own); others > 0 {
		r.notes = append(r.notes, note{at, fmt.Sprintf("left out: %s of other clusters than %s", quantity.FormatCount(others, noun), kafka.named())})
	}
	return own
}
