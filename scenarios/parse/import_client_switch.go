package parse

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// isOverriddenAfter reports whether n comes from an override that was applied after other was set.
// The i-th override has line -i. n may be nil.
func isOverriddenAfter(n, other *node) bool {
	return n != nil && n.Line < min(0, other.Line)
}

// adaptToOverriddenClient converts the settings of a producer or group after an override has changed
// its client, so that one scenario can be compared across clients. A setting that the new client
// lacks gets that client's name for it, or else is dropped with a caveat.
func (r *parser) adaptToOverriddenClient(scope kafkaconfig.SettingScope, owner, client *node) {
	if options := owner.Use("client_options"); options != nil && isOverriddenAfter(client, options) && !client.HasText("franz-go") {
		r.addCaveat(options.Position, "client_options are ignored, because only franz-go has them")
		owner.Delete("client_options")
	}
	config := owner.Use("config")
	if config == nil {
		return
	}
	var kept []mapEntry
	for _, e := range config.Entries {
		if !isOverriddenAfter(client, e.Value) || e.Value.Kind != scalarNode {
			kept = append(kept, e)
			continue
		}
		name, value := scope.ConvertSetting(client.Text, e.Key, e.Value.Text)
		switch {
		case name == "" && e.Key == "max.poll.records" && setRecordsPerCall(owner, e):
		case name == "" || name != e.Key && config.Use(name) != nil:
			r.addCaveat(e.Position, "%s is ignored, because client %s has no such setting", e.Key, client.Text)
		case name == e.Key && value == e.Value.Text:
			kept = append(kept, e)
		default:
			kept = append(kept, mapEntry{Key: name, Position: e.Position, Value: &node{Kind: scalarNode, Position: e.Value.Position, Text: value}})
		}
	}
	if config.Use("message.timeout.ms") != nil && client.HasText("java") {
		kept = withFittingRequestTimeout(kept)
	}
	config.Entries = kept
}

// setRecordsPerCall moves max.poll.records to processing.batch, and reports whether that was possible.
func setRecordsPerCall(group *node, e mapEntry) bool {
	processing := group.Use("processing")
	if processing == nil || processing.Use("batch") != nil {
		return false
	}
	if time := *processing; time.Kind == scalarNode {
		*processing = node{Kind: mapNode, Position: time.Position, Entries: []mapEntry{{Key: "time", Position: time.Position, Value: &time}}}
	}
	processing.Entries = append(processing.Entries, mapEntry{Key: "batch", Position: e.Position, Value: e.Value})
	return true
}

// withFittingRequestTimeout applies fitRequestTimeout to the entries of a config: map.
func withFittingRequestTimeout(entries []mapEntry) []mapEntry {
	var all []property
	for _, e := range entries {
		all = append(all, property{name: e.Key, value: e.Value.Text})
	}
	if i := slices.IndexFunc(all, func(p property) bool { return p.name == "delivery.timeout.ms" }); i >= 0 {
		for _, p := range fitRequestTimeout(all[i], all) {
			entries = append(entries, mapEntry{Key: p.name, Position: entries[i].Position, Value: &node{Kind: scalarNode, Position: entries[i].Value.Position, Text: p.value}})
		}
	}
	return entries
}
