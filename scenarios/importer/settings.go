package importer

import (
	"maps"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
)

// Kafka settings are processed in two steps. This file contains the first: each config: map is
// merged with the file that it refers to, settings that the models do not use are removed, and
// settings that correspond to scenario keys are converted to those keys. The resolver then decodes
// the remaining settings.

// Apply imports the files of a scenario's clusters, topics, users and clients, and filters all its config: maps.
// It reports whether all files could be imported.
func (r *Importer) Apply(root *yamltree.Node) bool {
	brokers := newSettingFilter(kafkaconfig.BrokerScope)
	topics := newSettingFilter(kafkaconfig.TopicScope)
	producers := newSettingFilter(kafkaconfig.ProducerScope)
	consumers := newSettingFilter(kafkaconfig.ConsumerScope)
	clusters := clusterNodes(root)
	for i := range clusters {
		r.importStrimziCluster(clusters[i].Value, clusters[i].Key)
		brokers.isKafka3 = scenariotree.DeclaresKafka3(clusters[i].Value)
		r.preprocessConfig(brokers, clusters[i].Value, clusters[i].Key)
		r.warnAboutInvalidClusterSettings(clusters[i].Value.Use("config"))
		r.deriveClusterKeys(clusters[i].Value, clusters[i].Key)
	}
	r.ImportTopicsAndUsers(root)
	forEachListEntry(root.Use("topics"), func(topic *node, name string) {
		renameReplicasKey(topic)
		r.preprocessConfig(topics, topic, name)
		i := slices.IndexFunc(clusters, func(c mapEntry) bool {
			return c.Key == "" || topic.Use("cluster").HasText(c.Key)
		})
		if i >= 0 {
			r.noteIfCompacted(topic.Use("config"), clusters[i].Value.Use("config"))
			applyPartitionAndReplicaDefaults(topic, clusters[i].Value.Use("config"))
		}
	})
	for i := range clusters {
		clusters[i].Value.Use("config").Delete("num.partitions", "default.replication.factor")
	}
	forEachListEntry(root.Use("producers"), func(producer *node, name string) {
		client := r.clientOfProducer(root, producer, name)
		r.adaptToOverriddenClient(kafkaconfig.ProducerScope, producer, client)
		r.preprocessClientConfig(producers, producer, client, name)
	})
	forEachListEntry(root.Use("consumers"), func(group *node, name string) {
		client := r.clientOfGroup(group, name)
		r.translateInlineFrameworkNames(consumers, group)
		r.adaptToOverriddenClient(kafkaconfig.ConsumerScope, group, client)
		r.applyFrameworkDefaults(group)
		r.preprocessClientConfig(consumers, group, client, name)
		r.adaptToOverriddenProtocol(group)
		r.deriveConsumerGroupKeys(group)
	})
	r.attachIgnoredSettings()
	return !r.importFailed
}

// clusterNodes returns the scenario's clusters, keyed by name. A single cluster: has an empty key.
func clusterNodes(root *node) []mapEntry {
	var all []mapEntry
	if one := root.Use("cluster"); one != nil {
		all = append(all, mapEntry{Value: one})
	}
	return append(all, root.Use("clusters").EntriesOrNil()...)
}

// forEachListEntry calls visit for each entry of a list. If an entry is repeated with count:, it
// also calls visit for each copy that has its own override.
func forEachListEntry(list *node, visit func(entry *node, name string)) {
	for _, item := range list.ItemsOrNil() {
		visit(item, scenariotree.EntryName(item))
		for _, overridden := range scenariotree.AnnotationOf(item).OverriddenCopies {
			visit(
				overridden.Entry,
				scenariotree.NameOfCopy(scenariotree.EntryName(overridden.Entry), overridden.Number),
			)
		}
	}
}

// preprocessConfig merges and filters the config: map of one cluster, topic or client. Inline
// settings take precedence over its file, and the file takes precedence over a manifest.
func (r *Importer) preprocessConfig(filter settingFilter, owner *node, name string) {
	config := owner.Use("config")
	if !config.IsMap() {
		return
	}
	var entries, inline, manifest []mapEntry
	for _, e := range config.Entries {
		switch {
		case e.Key == "file", e.Key == "profile" && config.Use("file") != nil:
		case e.ImportedFrom != "":
			manifest = append(manifest, e)
		default:
			inline = append(inline, e)
		}
	}
	file, recordUsed := r.importConfigFile(filter, owner, name)
	seen := make(map[string]bool, len(config.Entries))
	for _, layer := range [][]mapEntry{inline, file, manifest} {
		higherLayers := maps.Clone(seen)
		for _, e := range layer {
			if seen[e.Key] || slices.ContainsFunc(kafkaconfig.LowerPrecedenceSynonyms(e.Key), func(name string) bool {
				return higherLayers[name]
			}) {
				continue
			}
			seen[e.Key] = true
			if r.acceptSetting(filter, config, e) {
				entries = append(entries, e)
			}
		}
	}
	recordUsed()
	config.Entries = entries
}

// acceptSetting reports whether an entry of a config: map should be decoded. Ignored settings, and
// settings that become scenario keys, are recorded separately so that `kafkasim settings` can list
// them.
func (r *Importer) acceptSetting(filter settingFilter, config *node, e mapEntry) bool {
	switch c, unusable := filter.classifyUnusableValue(e.Key, e.Value.Text); {
	case unusable && e.Value.Kind == scalarNode:
		r.recordIgnoredSetting(filter.scope, config, e, c)
	case e.Value.Kind != scalarNode || filter.affectsResults(e.Key, e.Value.Text, e.ImportedFrom != ""):
		e.Value.IsUsed = true
		r.acceptedSettings[e.Key] = true
		if _, modelled := kafkaconfig.FindRule(filter.rules, e.Key); !modelled && e.Value.Kind == scalarNode {
			scenariotree.AddExtraSetting(config, scenariotree.SettingOf(e))
		}
		return true
	case filter.catalog != nil:
		r.reportUnusedLibrarySetting(filter.catalog, config, e)
	case filter.scope.IsKnownSetting(e.Key):
		r.recordIgnoredSetting(filter.scope, config, e, filter.scope.ClassifyUnusedSetting(e.Key, e.Value.Text))
	default:
		r.AddCaveat(e.Position, "%s is not a %s setting of Kafka 4.3 and is ignored", e.Key, filter.scope)
	}
	return false
}

// frameworkByName returns the framework that a group's framework key selects.
func frameworkByName(name string) clientFramework {
	switch name {
	case "streams":
		return kafkaStreamsFramework
	case "connect":
		return kafkaConnectFramework()
	case "spring":
		return springBootFramework
	}
	return clientFramework{}
}

// FrameworkName returns the name of the framework that a group's framework key selects.
func FrameworkName(key string) string { return frameworkByName(key).name }

// FrameworkDefaults returns the settings that the framework of a group's framework key gives a type of client.
func FrameworkDefaults(key string, scope kafkaconfig.SettingScope) (all []scenario.Setting) {
	f := frameworkByName(key)
	for _, h := range f.addDefaults(scope, nil) {
		all = append(all, scenario.Setting{Name: h.kafkaName, Value: h.value, DefaultSource: f.name})
	}
	return all
}

// applyFrameworkDefaults adds the defaults of a group's framework to its config. Settings from the
// scenario or a file take precedence.
func (r *Importer) applyFrameworkDefaults(group *node) {
	key := group.Use("framework")
	if key == nil || key.Kind != scalarNode {
		return
	}
	selected := frameworkByName(key.Text)
	if client := group.Use("client"); client != nil && !client.HasText("java") {
		r.errorf(key.Position, "framework: %s uses the Java client; remove client: %s", key.Text, client.Text)
		return
	}
	config := getOrAddMap(group, "config", key.Position)
	pos := key.Position
	pos.ImportedFrom = selected.name
	pos.DefaultOfFramework = selected.name
	for _, h := range selected.addDefaults(kafkaconfig.ConsumerScope, nil) {
		if h.kafkaName == "partition.assignment.strategy" && group.Use("protocol") != nil {
			continue
		}
		config.Entries = append(config.Entries, scenariotree.ScalarEntry(h.kafkaName, h.value, pos))
	}
}

// readReferencedFile reads the file named by the value of a key. On failure it reports a problem
// and sets importFailed, which skips further validation.
func (r *Importer) readReferencedFile(key string, from *node) (name string, source []byte, ok bool) {
	defer func() { r.importFailed = r.importFailed || !ok }()
	name = from.TrimmedText()
	switch {
	case from.Kind != scalarNode:
		r.errorf(from.Position, "%s is %s; it must be a single value", key, scenariotree.Describe(from))
		return "", nil, false
	case name == "":
		r.errorf(from.Position, "%s: %s is empty; add a value", key, quantity.Quote(from.Text))
		return "", nil, false
	case r.ReadFile == nil:
		r.errorf(from.Position,
			"%s: cannot read %s, because the scenario was not loaded from a file; put its contents in the scenario",
			key, quantity.Quote(name))
		return "", nil, false
	}
	source, err := r.ReadFile(name)
	if err != nil {
		r.errorf(from.Position, "%s: %v", key, err)
	}
	return name, source, err == nil
}

// renameReplicasKey renames a topic's replicas key to replication_factor, so that a default or a
// manifest does not add that key a second time.
func renameReplicasKey(n *node) {
	i := slices.IndexFunc(n.Entries, func(e mapEntry) bool { return e.Key == "replicas" })
	if i >= 0 && n.Use("replication_factor") == nil {
		n.Entries[i].Key = "replication_factor"
	}
}

// applyPartitionAndReplicaDefaults fills in a topic's missing partition count and replication factor from the
// cluster's config. A topic from a manifest falls back to Kafka's default of 1.
func applyPartitionAndReplicaDefaults(n, config *node) {
	if n.Kind != mapNode || n.Use("assignment") != nil {
		return
	}
	for _, pair := range [][2]string{
		{"partitions", "num.partitions"}, {"replication_factor", "default.replication.factor"},
	} {
		number := &node{Position: n.Position, Text: "1"}
		if config.Use(pair[1]) != nil {
			number = config.Use(pair[1])
		} else if n.ImportedFrom == "" {
			continue
		}
		scenariotree.SetDefault(n, pair[0], number.TrimmedText(), number.Position)
	}
}

// deriveConsumerGroupKeys converts consumer settings into the group keys protocol, delivery and commit,
// unless the scenario already sets those keys.
func (r *Importer) deriveConsumerGroupKeys(group *node) {
	config := group.Use("config")
	if config == nil || group.Kind != mapNode {
		return
	}
	protocol := group.Use("protocol")
	commit := group.Use("commit")
	switch groupProtocol := config.Use("group.protocol"); {
	case groupProtocol == nil, protocol.HasText("share"), groupProtocol.ImportedFrom != "" && protocol != nil:
		// Ignore group.protocol if it is unset, or imported while the scenario sets protocol.
	case strings.EqualFold(groupProtocol.Text, "consumer") && protocol == nil:
		scenariotree.SetDefault(group, "protocol", "consumer", groupProtocol.Position)
	case strings.EqualFold(groupProtocol.Text, "consumer") != protocol.HasText("consumer"):
		r.errorf(
			groupProtocol.Position,
			"group.protocol is %s, but protocol is %s; use group.protocol: classic with eager and cooperative, "+
				"or remove one of the two", quantity.Quote(groupProtocol.Text), quantity.Quote(protocol.Text),
		)
	}
	if strategy := config.Use("partition.assignment.strategy"); strategy != nil && group.Use("protocol") == nil {
		switch _, eager, err := kafkaconfig.ParseAssignors(strategy.Text); {
		case err != nil: // Skip an invalid strategy here; decoding the setting reports it later.
		case eager:
			scenariotree.SetDefault(group, "protocol", "eager", strategy.Position)
		default:
			scenariotree.SetDefault(group, "protocol", "cooperative", strategy.Position)
		}
	}
	switch guarantee := config.Use("processing.guarantee"); {
	case guarantee == nil || group.Use("delivery") != nil || strings.EqualFold(guarantee.Text, "at_least_once"):
	case group.Use("forward") == nil:
		r.AddCaveat(
			guarantee.Position,
			"processing.guarantee: exactly-once processing needs an output topic, so at_least_once is simulated; "+
				"add forward: TOPIC",
		)
	default:
		scenariotree.SetDefault(group, "delivery", "exactly_once", guarantee.Position)
	}
	delivery := group.Use("delivery")
	switch autoCommit := config.Use("enable.auto.commit"); {
	case delivery != nil && !delivery.HasText("at_least_once"):
		// Leave commit unset, because the delivery guarantee determines when to commit.
	case autoCommit == nil || !strings.EqualFold(autoCommit.Text, "false") || group.Use("state") != nil:
	case commit == nil:
		scenariotree.SetDefault(group, "commit", "after_each_poll", autoCommit.Position)
	case commit.HasText("after_processing") && autoCommit.ImportedFrom == "":
		// Report the conflict only if enable.auto.commit is not from an imported file.
		r.errorf(
			autoCommit.Position,
			"enable.auto.commit is false, but commit: after_processing means auto-commit; "+
				"use commit: after_each_poll, or remove one of the two",
		)
	}
	config.Delete("group.protocol", "enable.auto.commit", "processing.guarantee")
}
