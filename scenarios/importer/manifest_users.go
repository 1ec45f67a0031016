package importer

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
