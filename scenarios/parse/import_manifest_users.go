package parse

// kafkaUser translates a KafkaUser (KafkaUserQuotas.java of Strimzi).
func (m *manifest) kafkaUser(n *node) {
	if name := n.below("metadata", "name"); name != nil {
		m.set("name", name)
	}
	quotas := &manifest{}
	m.part(n.get("spec"), "spec.", ignored(map[string]part{"quotas": func(n *node) {
		quotas.each(n, "spec.quotas.", ignored(map[string]part{
			"producerByteRate": quotas.as("producer_byte_rate"), "consumerByteRate": quotas.as("consumer_byte_rate"),
			"requestPercentage": quotas.as("request_percentage"),
		}, "controllerMutationRate")) // no client here creates topics
		m.set("config", &node{kind: mapNode, at: n.at, entries: quotas.entries})
	}}, "authentication authorization template"))
	m.notes = append(m.notes, quotas.notes...)
}
