package importer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/strimzi"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
	"github.com/kafkasim/kafkasim/sim/format"
)

// ImportTopicsAndUsers replaces each topic or user entry that has a from: key with the resources in
// that file. It reports whether there was such an entry.
func (r *Importer) ImportTopicsAndUsers(root *node) bool {
	topics := r.importResourceList(root, "topic", "KafkaTopic", (*manifestImport).translateKafkaTopic)
	return r.importResourceList(root, "user", "KafkaUser", (*manifestImport).translateKafkaUser) || topics
}

func (r *Importer) importResourceList(root *node, noun, kind string, translate func(*manifestImport, *node)) bool {
	list := root.Use(noun + "s")
	if list == nil || !slices.ContainsFunc(list.Items, func(item *node) bool { return item.Use("from") != nil }) {
		return false
	}
	var items []*node
	for _, item := range list.Items {
		from := item.Use("from")
		if from == nil {
			items = append(items, item)
			continue
		}
		if noun == "topic" {
			renameReplicasKey(item)
		}
		found, _ := r.loadStrimziResources(from, kind)
		for _, resource := range r.filterByCluster(found, r.kafkaResourceOf(root, item), from, noun) {
			m := &manifestImport{scenarioNode: item}
			translate(m, resource)
			r.reportUnmodelledKeys(m, from)
			name := m.translatedValue("name")
			// Skip Kafka's internal topics, whose names start with __.
			if name == nil || !strings.HasPrefix(name.Text, "__") {
				merged := withDefaults(scenariotree.Clone(item), m.translatedEntries)
				merged.Position = resource.Position
				merged.Delete("from")
				items = append(items, merged)
			}
		}
	}
	list.Items = items
	return true
}

func (m *manifestImport) translateKafkaTopic(n *node) {
	m.handleKeys(n.Use("spec"), "spec.", map[string]keyHandler{
		"topicName": nil, "config": m.copyConfig,
		"partitions": m.copyToKeyHandler("partitions"), "replicas": m.copyToKeyHandler("replication_factor"),
	})
	if name := strimzi.TopicName(n); name != nil {
		m.setKey("name", name)
	}
}

// kafkaResourceOf returns the Kafka resource from which a topic's cluster is imported, or nil if
// the cluster is not imported.
func (r *Importer) kafkaResourceOf(root, topic *node) *node {
	for _, c := range clusterNodes(root) {
		clusterName := topic.Use("cluster")
		if (c.Key != "" && !clusterName.HasText(c.Key)) || c.Value.Use("from") == nil {
			continue
		}
		saved := *r
		r.options.Errorf = func(position, string, ...any) {} // importStrimziCluster reports the errors.
		found, _ := r.loadStrimziResources(c.Value.Use("from"), "Kafka", "KafkaNodePool")
		r.options = saved.options
		r.importFailed = saved.importFailed
		kafka, _ := selectKafkaResource(found, c.Key)
		return kafka
	}
	return nil
}

// filterByCluster returns the topics or users whose strimzi.io/cluster label matches the Kafka
// resource. It also filters by the Kafka resource's namespace, unless nothing would remain. The
// exception is needed because a Strimzi operator may watch a namespace other than its own.
func (r *Importer) filterByCluster(topics []*node, kafka, from *node, noun string) []*node {
	var clusters []string
	for _, topic := range topics {
		if name := strimzi.ClusterOf(topic); name != "" && !slices.Contains(clusters, name) {
			clusters = append(clusters, name)
		}
	}
	pos := from.Position
	pos.ImportedFrom = from.Text
	if kafka == nil || resourceName(kafka) == "" {
		if len(clusters) > 1 {
			r.caveats.add(pos,
				fmt.Sprintf("the %ss belong to several clusters (%s) but are all simulated in one; "+
					"keep only one cluster's resources, or import its Kafka resource with cluster: {from: …}", noun,
					strings.Join(clusters[:min(len(clusters), 5)], ", ")))
		}
		return topics
	}
	namespace := kafka.Use("metadata", "namespace").TrimmedText()
	inSameCluster := func(topic *node) bool {
		return strimzi.ClusterOf(topic) == "" || strimzi.ClusterOf(topic) == resourceName(kafka)
	}
	belongs := func(topic *node) bool {
		name := topic.Use("metadata", "namespace").TrimmedText()
		return inSameCluster(topic) && (name == "" || namespace == "" || name == namespace)
	}
	if !slices.ContainsFunc(topics, belongs) {
		belongs = inSameCluster
	}
	if !slices.ContainsFunc(topics, belongs) {
		if len(topics) > 0 {
			r.caveats.add(pos, fmt.Sprintf("the %ss belong to the cluster %s but are simulated in %s",
				noun, strings.Join(clusters[:min(len(clusters), 5)], ", "), resourceName(kafka)))
		}
		return topics
	}
	selected := slices.DeleteFunc(slices.Clone(topics), func(topic *node) bool { return !belongs(topic) })
	if others := len(topics) - len(selected); others > 0 {
		r.minorWarnings.add(pos,
			fmt.Sprintf("ignored %s outside the cluster %s", format.Count(others, noun), resourceName(kafka)))
	}
	return selected
}

// translateKafkaUser translates the quotas of a Strimzi KafkaUser resource (KafkaUserQuotas.java).
func (m *manifestImport) translateKafkaUser(n *node) {
	if name := n.Use("metadata", "name"); name != nil {
		m.setKey("name", name)
	}
	quotas := &manifestImport{}
	m.handleKeys(n.Use("spec"), "spec.", addIgnoredKeys(map[string]keyHandler{"quotas": func(n *node) {
		quotas.handleKeys(n, "spec.quotas.", addIgnoredKeys(map[string]keyHandler{
			"producerByteRate":  quotas.copyToKeyHandler("producer_byte_rate"),
			"consumerByteRate":  quotas.copyToKeyHandler("consumer_byte_rate"),
			"requestPercentage": quotas.copyToKeyHandler("request_percentage"),
		}, "controllerMutationRate")) // Ignore controllerMutationRate, because simulated clients never create topics.
		m.setKey("config", &node{Kind: mapNode, Position: n.Position, Entries: quotas.translatedEntries})
	}}, "authentication authorization template"))
	m.warnings = append(m.warnings, quotas.warnings...)
}
