package parse

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Kafka settings are processed in two steps. This file contains the first: each config: map is
// merged with the file that it refers to, settings that the models do not use are removed, and
// settings that correspond to scenario keys are converted to those keys. The resolver then decodes
// the remaining settings.

// configDecoder decodes a config: map of Kafka settings.
func configDecoder(dst *yamlValue[[]scenario.Setting]) decoder {
	f := settingsDecoder(dst)
	baseSchema, decode := f.schema, f.decode
	f.decode = func(r *parser, label string, n *node) {
		if n.kind == scalarNode && isSettingsFileName(n.text) {
			dst.node = n
			r.errorf(n.pos, "%s: %s looks like a file name; to read the settings from a file, write %s: {file: %s}", label, quantity.Quote(n.text), label, formatYAMLScalar(n.text, false))
			return
		}
		decode(r, label, n)
	}
	f.schema = func() *jsonSchema {
		s := baseSchema()
		file := stringDecoder(new(yamlValue[string])).schema()
		file.Description = "an application or broker configuration file; settings next to file override it"
		profile := stringDecoder(new(yamlValue[string])).schema()
		profile.Description = "the Spring or Quarkus profile to read from file"
		s.Properties = map[string]*jsonSchema{"file": file, "profile": profile}
		return s
	}
	return f
}

// isSettingsFileName reports whether text is more likely the name of a file than a setting, such as
// linger.ms=5.
func isSettingsFileName(text string) bool {
	return strings.ContainsAny(text, "./") && !strings.ContainsAny(text, "=:")
}

// preprocessSettings imports and filters all config: maps of a scenario.
func (r *parser) preprocessSettings(root *node) {
	brokers, topics := newSettingFilter(kafkaconfig.BrokerScope), newSettingFilter(kafkaconfig.TopicScope)
	producers, consumers := newSettingFilter(kafkaconfig.ProducerScope), newSettingFilter(kafkaconfig.ConsumerScope)
	clusters := clusterNodes(root)
	for i := range clusters {
		r.importStrimziCluster(clusters[i].value, clusters[i].key)
		r.preprocessConfig(brokers, clusters[i].value, clusters[i].key)
		r.warnAboutInvalidClusterSettings(clusters[i].value.get("config"))
		r.deriveClusterKeys(clusters[i].value)
	}
	r.importTopicsAndUsers(root)
	forEachListEntry(root.get("topics"), func(topic *node, name string) {
		topic.renameReplicasKey()
		r.preprocessConfig(topics, topic, name)
		if i := slices.IndexFunc(clusters, func(c mapEntry) bool { return c.key == "" || topic.get("cluster").hasText(c.key) }); i >= 0 {
			r.noteIfCompacted(topic.get("config"), clusters[i].value.get("config"))
			topic.applyPartitionAndReplicaDefaults(clusters[i].value.get("config"))
		}
	})
	for i := range clusters {
		clusters[i].value.get("config").deleteKeys("num.partitions", "default.replication.factor")
	}
	forEachListEntry(root.get("producers"), func(producer *node, name string) {
		r.preprocessClientConfig(producers, producer, r.clientOfProducer(root, producer, name), name)
	})
	forEachListEntry(root.get("consumers"), func(group *node, name string) {
		r.translateInlineFrameworkNames(consumers, group)
		r.applyFrameworkDefaults(group)
		r.preprocessClientConfig(consumers, group, r.selectClient(kafkaconfig.ConsumerScope, group, name), name)
		r.adaptToOverriddenProtocol(group)
		r.deriveConsumerGroupKeys(group)
	})
	r.attachIgnoredSettings()
}

// clusterNodes returns the scenario's clusters, keyed by name. A single cluster: has an empty key.
func clusterNodes(root *node) []mapEntry {
	var all []mapEntry
	if one := root.get("cluster"); one != nil {
		all = append(all, mapEntry{value: one})
	}
	if several := root.get("clusters"); several != nil {
		all = append(all, several.entries...)
	}
	return all
}

// forEachListEntry calls visit for each entry of a list. If an entry is repeated with count:, it
// also calls visit for each copy that has its own override.
func forEachListEntry(list *node, visit func(entry *node, name string)) {
	if list == nil {
		return
	}
	for _, item := range list.items {
		visit(item, item.entryName())
		for _, overridden := range item.overriddenCopies {
			visit(overridden.entry, nameOfCopy(overridden.entry.entryName(), overridden.copyNumber))
		}
	}
}

// hasText reports whether n is a scalar with the given text. n may be nil.
func (n *node) hasText(text string) bool { return n != nil && n.kind == scalarNode && n.text == text }

// deleteKeys removes keys from the map n, which may be nil.
func (n *node) deleteKeys(keys ...string) {
	if n != nil {
		n.entries = slices.DeleteFunc(n.entries, func(e mapEntry) bool { return slices.Contains(keys, e.key) })
	}
}

// preprocessConfig merges and filters the config: map of one cluster, topic or client. Inline
// settings take precedence over its file, and the file takes precedence over a manifest.
func (r *parser) preprocessConfig(filter settingFilter, owner *node, name string) {
	config := owner.get("config")
	if config == nil || config.kind != mapNode {
		return
	}
	var entries, inline, manifest []mapEntry
	for _, e := range config.entries {
		switch {
		case e.key == "file", e.key == "profile" && config.get("file") != nil:
		case e.pos.importedFrom != "":
			manifest = append(manifest, e)
		default:
			inline = append(inline, e)
		}
	}
	file, recordUsed := r.importConfigFile(filter, owner, name)
	seen := make(map[string]bool, len(config.entries))
	for _, layer := range [][]mapEntry{inline, file, manifest} {
		higherLayers := maps.Clone(seen)
		for _, e := range layer {
			if seen[e.key] || slices.ContainsFunc(kafkaconfig.LowerPrecedenceSynonyms(e.key), func(name string) bool { return higherLayers[name] }) {
				continue
			}
			if seen[e.key] = true; r.acceptSetting(filter, config, e) {
				entries = append(entries, e)
			}
		}
	}
	recordUsed()
	config.entries = entries
}

// acceptSetting reports whether an entry of a config: map should be decoded. Ignored settings, and
// settings that become scenario keys, are recorded separately so that `kafkasim settings` can list
// them.
func (r *parser) acceptSetting(filter settingFilter, config *node, e mapEntry) bool {
	switch c, unusable := filter.classifyUnusableValue(e.key, e.value.text); {
	case unusable && e.value.kind == scalarNode:
		r.recordIgnoredSetting(filter.scope, config, e, c)
	case e.value.kind != scalarNode || filter.affectsResults(e.key, e.value.text, e.pos.importedFrom != ""):
		e.value.wasRead = true
		r.acceptedSettings[e.key] = true
		if _, modelled := kafkaconfig.FindRule(filter.rules, e.key); !modelled && e.value.kind == scalarNode {
			config.extraSettings = append(config.extraSettings, e.toSetting())
		}
		return true
	case filter.isLibrdkafka:
		r.reportUnusedLibrdkafkaSetting(filter.scope, config, e)
	case filter.scope.IsKnownSetting(e.key):
		r.recordIgnoredSetting(filter.scope, config, e, filter.scope.ClassifyUnusedSetting(e.key, e.value.text))
	default:
		r.addCaveat(e.pos, "%s is not a %s setting of Kafka 4.3 and is ignored", e.key, filter.scope)
	}
	return false
}

// frameworkByName returns the framework that a group's framework key selects.
func frameworkByName(name string) clientFramework {
	switch name {
	case "streams":
		return kafkaStreamsFramework()
	case "connect":
		return kafkaConnectFramework()
	case "spring":
		return springBootFramework()
	}
	return clientFramework{}
}

// applyFrameworkDefaults adds the defaults of a group's framework to its config. Settings from the
// scenario or a file take precedence.
func (r *parser) applyFrameworkDefaults(group *node) {
	key := group.get("framework")
	if key == nil || key.kind != scalarNode {
		return
	}
	selected := frameworkByName(key.text)
	if client := group.get("client"); client != nil && !client.hasText("java") {
		r.errorf(key.pos, "framework: %s uses the Java client; remove client: %s", key.text, client.text)
		return
	}
	config := group.get("config")
	if config == nil {
		config = &node{kind: mapNode, pos: key.pos}
		group.entries = append(group.entries, mapEntry{"config", key.pos, config})
	}
	pos := key.pos
	pos.importedFrom, pos.defaultOfFramework = selected.name, selected.name
	for _, h := range selected.addDefaults(kafkaconfig.ConsumerScope, nil) {
		if h.kafkaName == "partition.assignment.strategy" && group.get("protocol") != nil {
			continue
		}
		config.entries = append(config.entries, mapEntry{h.kafkaName, pos, &node{kind: scalarNode, pos: pos, text: h.value}})
	}
}

// addCaveat records, once, a warning that the simulation may differ from what a file specifies.
func (r *parser) addCaveat(pos position, format string, args ...any) {
	n := positionedMessage{pos, fmt.Sprintf(format, args...)}
	if !slices.ContainsFunc(r.caveats, func(existing positionedMessage) bool {
		return existing.text == n.text && existing.pos.importedFrom == pos.importedFrom
	}) {
		r.caveats = append(r.caveats, n)
	}
}

// readReferencedFile reads the file named by the value of a key. On failure it reports a problem
// and sets importFailed, which skips further validation.
func (r *parser) readReferencedFile(key string, from *node) (name string, source []byte, ok bool) {
	defer func() { r.importFailed = r.importFailed || !ok }()
	var fileName yamlValue[string]
	stringDecoder(&fileName).decode(r, key, from)
	switch {
	case !fileName.valid:
		return "", nil, false
	case r.readFile == nil:
		r.errorf(from.pos, "%s: cannot read %s, because the scenario was not loaded from a file; put its contents in the scenario", key, quantity.Quote(fileName.val))
		return "", nil, false
	}
	source, err := r.readFile(fileName.val)
	if err != nil {
		r.errorf(from.pos, "%s: %v", key, err)
	}
	return fileName.val, source, err == nil
}

// renameReplicasKey renames a topic's replicas key to replication_factor, so that a default or a
// manifest does not add that key a second time.
func (n *node) renameReplicasKey() {
	if i := slices.IndexFunc(n.entries, func(e mapEntry) bool { return e.key == "replicas" }); i >= 0 && n.get("replication_factor") == nil {
		n.entries[i].key = "replication_factor"
	}
}

// applyPartitionAndReplicaDefaults fills in a topic's missing partition count and replication factor from the
// cluster's config. A topic from a manifest falls back to Kafka's default of 1.
func (n *node) applyPartitionAndReplicaDefaults(config *node) {
	if n.kind != mapNode || n.get("assignment") != nil {
		return
	}
	for _, pair := range [][2]string{{"partitions", "num.partitions"}, {"replication_factor", "default.replication.factor"}} {
		number := &node{pos: n.pos, text: "1"}
		if config != nil && config.get(pair[1]) != nil {
			number = config.get(pair[1])
		} else if n.pos.importedFrom == "" {
			continue
		}
		if n.get(pair[0]) == nil {
			n.entries = append(n.entries, mapEntry{pair[0], number.pos, &node{kind: scalarNode, pos: number.pos, text: strings.TrimSpace(number.text)}})
		}
	}
}

// deriveConsumerGroupKeys converts consumer settings into the group keys protocol, delivery and commit,
// unless the scenario already sets those keys.
func (r *parser) deriveConsumerGroupKeys(group *node) {
	config := group.get("config")
	if config == nil || group.kind != mapNode {
		return
	}
	protocol, commit := group.get("protocol"), group.get("commit")
	add := func(key, text string, pos position) {
		group.entries = append(group.entries, mapEntry{key, pos, &node{kind: scalarNode, pos: pos, text: text}})
	}
	switch groupProtocol := config.get("group.protocol"); {
	case groupProtocol == nil, protocol.hasText("share"), groupProtocol.pos.importedFrom != "" && protocol != nil: // Ignore group.protocol if it is unset, or imported while the scenario sets protocol.
	case strings.EqualFold(groupProtocol.text, "consumer") && protocol == nil:
		add("protocol", "consumer", groupProtocol.pos)
	case strings.EqualFold(groupProtocol.text, "consumer") != protocol.hasText("consumer"):
		r.errorf(groupProtocol.pos, "group.protocol is %s, but protocol is %s; use group.protocol: classic with eager and cooperative, or remove one of the two", quantity.Quote(groupProtocol.text), quantity.Quote(protocol.text))
	}
	if strategy := config.get("partition.assignment.strategy"); strategy != nil && group.get("protocol") == nil {
		switch _, eager, err := kafkaconfig.ParseAssignors(strategy.text); {
		case err != nil: // Skip an invalid strategy here; decoding the setting reports it later.
		case eager:
			add("protocol", "eager", strategy.pos)
		default:
			add("protocol", "cooperative", strategy.pos)
		}
	}
	switch guarantee := config.get("processing.guarantee"); {
	case guarantee == nil || group.get("delivery") != nil || strings.EqualFold(guarantee.text, "at_least_once"):
	case group.get("forward") == nil:
		r.addCaveat(guarantee.pos, "processing.guarantee: exactly-once processing needs an output topic, so at_least_once is simulated; add forward: TOPIC")
	default:
		add("delivery", "exactly_once", guarantee.pos)
	}
	delivery := group.get("delivery")
	switch autoCommit := config.get("enable.auto.commit"); {
	case delivery != nil && !delivery.hasText("at_least_once"): // Leave commit unset, because the delivery guarantee determines when to commit.
	case autoCommit == nil || !strings.EqualFold(autoCommit.text, "false") || group.get("state") != nil:
	case commit == nil:
		add("commit", "after_each_poll", autoCommit.pos)
	case commit.hasText("after_processing") && autoCommit.pos.importedFrom == "": // Report the conflict only if enable.auto.commit is not from an imported file.
		r.errorf(autoCommit.pos, "enable.auto.commit is false, but commit: after_processing means auto-commit; use commit: after_each_poll, or remove one of the two")
	}
	config.deleteKeys("group.protocol", "enable.auto.commit", "processing.guarantee")
}
