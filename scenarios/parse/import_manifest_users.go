package parse

// translateKafkaUser translates the quotas of a Strimzi KafkaUser resource (KafkaUserQuotas.java).
func (m *manifestImport) translateKafkaUser(n *node) {
	if name := n.getPath("metadata", "name"); name != nil {
		m.set("name", name)
	}
	quotas := &manifestImport{}
	m.handleOptionalMap(n.get("spec"), "spec.", ignoreKeys(map[string]keyHandler{"quotas": func(n *node) {
		quotas.handleKeys(n, "spec.quotas.", ignoreKeys(map[string]keyHandler{
			"producerByteRate": quotas.copyAs("producer_byte_rate"), "consumerByteRate": quotas.copyAs("consumer_byte_rate"),
			"requestPercentage": quotas.copyAs("request_percentage"),
		}, "controllerMutationRate")) // simulated clients never create topics
		m.set("config", &node{kind: mapNode, pos: n.pos, entries: quotas.entries})
	}}, "authentication authorization template"))
	m.notes = append(m.notes, quotas.notes...)
}
