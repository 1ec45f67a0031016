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

// Settings are read in two steps. Here, before anything else is, every config: map takes in the
// file that it names and loses what the models do not use, and what Kafka has as a setting and a
// scenario as a key becomes that key. What is left is decoded where its owner is resolved.

// configForm is a config: map.
func configForm(dst *value[[]scenario.Setting]) form {
	f := settingsForm(dst)
	of := f.schema
	f.schema = func() *schema {
		s := of()
		file := textForm(new(value[string])).schema()
		file.Description = "a file with the settings, as applications and brokers have them; those beside it come first"
		s.Properties = map[string]*schema{"file": file}
		return s
	}
	return f
}

// settings prepares the config: maps of a scenario.
func (r *reader) settings(root *node) {
	brokers, topics := newJudge(kafkaconfig.BrokerScope), newJudge(kafkaconfig.TopicScope)
	producers, consumers := newJudge(kafkaconfig.ProducerScope), newJudge(kafkaconfig.ConsumerScope)
	clusters := clusterNodes(root)
	for i := range clusters {
		r.clusterFrom(clusters[i].value, clusters[i].key)
		r.config(brokers, clusters[i].value, clusters[i].key)
		r.checkClusterValues(clusters[i].value.get("config"))
		r.clusterKeys(clusters[i].value)
	}
	r.listsFrom(root)
	eachEntry(root.get("topics"), func(topic *node, name string) {
		r.config(topics, topic, name)
		r.compacted(name, topic.get("config"))
		if i := slices.IndexFunc(clusters, func(c entry) bool { return c.key == "" || topic.get("cluster").is(c.key) }); i >= 0 {
			topic.sizedBy(clusters[i].value.get("config"))
		}
	})
	for i := range clusters {
		clusters[i].value.get("config").drop("num.partitions", "default.replication.factor")
	}
	eachEntry(root.get("producers"), func(producer *node, name string) { r.config(producers, producer, name) })
	eachEntry(root.get("consumers"), func(group *node, name string) {
		r.framework(group)
		r.config(consumers, group, name)
		r.groupKeys(group)
	})
	r.listIgnored()
}

// clusterNodes are the clusters by name; a single one has none.
func clusterNodes(root *node) []entry {
	var all []entry
	if one := root.get("cluster"); one != nil {
		all = append(all, entry{value: one})
	}
	if several := root.get("clusters"); several != nil {
		all = append(all, several.entries...)
	}
	return all
}

// eachEntry visits the entries of a list, and those that overrides have changed of the ones
// that one entry stands for.
func eachEntry(list *node, visit func(entry *node, name string)) {
	if list == nil {
		return
	}
	for _, item := range list.items {
		visit(item, item.nameOf())
		for _, own := range item.own {
			visit(own.entry, numbered(own.entry.nameOf(), own.number))
		}
	}
}

// is reports whether a node, which may be nil, is this word.
func (n *node) is(text string) bool { return n != nil && n.kind == scalarNode && n.text == text }

// drop removes keys of a map, which may be nil.
func (n *node) drop(keys ...string) {
	if n != nil {
		n.entries = slices.DeleteFunc(n.entries, func(e entry) bool { return slices.Contains(keys, e.key) })
	}
}

// config prepares the config: map of one cluster, topic or client. What it says itself comes
// before what its file says, and that before a manifest.
func (r *reader) config(j judge, of *node, name string) {
	config := of.get("config")
	if config == nil || config.kind != mapNode {
		return
	}
	var entries, own, manifest []entry
	for _, e := range config.entries {
		switch {
		case e.key == "file":
		case e.at.within != "":
			manifest = append(manifest, e)
		default:
			own = append(own, e)
		}
	}
	file, keep := r.configFile(j, of, name)
	said := make(map[string]bool, len(config.entries))
	for _, layer := range [][]entry{own, file, manifest} {
		above := maps.Clone(said)
		for _, e := range layer {
			if said[e.key] || slices.ContainsFunc(kafkaconfig.LowerPrecedenceSynonyms(e.key), func(name string) bool { return above[name] }) {
				continue
			}
			if said[e.key] = true; r.take(j, config, e) {
				entries = append(entries, e)
			}
		}
	}
	keep()
	config.entries = entries
}

// take reports whether a setting of a config: map is to be decoded, and notes it beside the others if not, or if it
// becomes a key of the scenario.
func (r *reader) take(j judge, config *node, e entry) bool {
	switch c, unusable := j.classifyUnusable(e.key, e.value.text); {
	case unusable && e.value.kind == scalarNode:
		r.ignore(j.place, config, e, c)
	case e.value.kind != scalarNode || j.hasBearing(e.key, e.value.text, e.at.within != ""):
		e.value.used = true
		r.taken[e.key] = true
		if _, modelled := kafkaconfig.FindRule(j.rules, e.key); !modelled && e.value.kind == scalarNode {
			config.others = append(config.others, e.setting())
		}
		return true
	case j.place.Recognizes(e.key):
		r.ignore(j.place, config, e, j.place.Classify(e.key, e.value.text))
	default:
		r.suspect(e.at, "%s is not a %s setting of Kafka 4.3 and is ignored", e.key, j.place)
	}
	return false
}

// frameworkNamed is that of a group's framework key.
func frameworkNamed(name string) framework {
	switch name {
	case "streams":
		return kafkaStreams()
	case "connect":
		return connect()
	case "spring":
		return springBoot()
	}
	return framework{}
}

// framework gives a group what the framework of its members sets by itself. Whatever the scenario or a file says comes before it.
func (r *reader) framework(group *node) {
	named := group.get("framework")
	if named == nil || named.kind != scalarNode {
		return
	}
	of := frameworkNamed(named.text)
	if group.get("client").is("franz-go") {
		r.problem(named.at, "framework: %s has clients of Java; remove client: franz-go", named.text)
		return
	}
	config := group.get("config")
	if config == nil {
		config = &node{kind: mapNode, at: named.at}
		group.entries = append(group.entries, entry{"config", named.at, config})
	}
	at := named.at
	at.within, at.by = of.name, of.name
	for _, h := range of.byItself(kafkaconfig.ConsumerScope, nil) {
		if h.kafka == "partition.assignment.strategy" && group.get("protocol") != nil {
			continue
		}
		config.entries = append(config.entries, entry{h.kafka, at, &node{kind: scalarNode, at: at, text: h.value}})
	}
}

// suspect notes once that a file may mean something else than what is simulated.
func (r *reader) suspect(at place, format string, args ...any) {
	n := note{at, fmt.Sprintf(format, args...)}
	if !slices.ContainsFunc(r.doubts, func(said note) bool { return said.text == n.text && said.at.within == at.within }) {
		r.doubts = append(r.doubts, n)
	}
}

// otherFile reads the file that stands under a key, or reports why it cannot. What depends on
// it is then not judged.
func (r *reader) otherFile(key string, from *node) (name string, source []byte, ok bool) {
	defer func() { r.lacking = r.lacking || !ok }()
	var named value[string]
	textForm(&named).read(r, key, from)
	switch {
	case !named.known:
		return "", nil, false
	case r.read == nil:
		r.problem(from.at, "%s: %s cannot be read where the scenario has no place of its own; write here what it says", key, quantity.Quote(named.is))
		return "", nil, false
	}
	source, err := r.read(named.is)
	if err != nil {
		r.problem(from.at, "%s: %v", key, err)
	}
	return named.is, source, err == nil
}

// sizedBy gives a topic without a number of partitions or replicas what its cluster's config
// has for such topics. One from a manifest has Kafka's default else, which is 1.
func (n *node) sizedBy(config *node) {
	if n.kind != mapNode || n.get("assignment") != nil {
		return
	}
	for _, pair := range [][2]string{{"partitions", "num.partitions"}, {"replication_factor", "default.replication.factor"}} {
		number := &node{at: n.at, text: "1"}
		if config != nil && config.get(pair[1]) != nil {
			number = config.get(pair[1])
		} else if n.at.within == "" {
			continue
		}
		if n.get(pair[0]) == nil {
			n.entries = append(n.entries, entry{pair[0], number.at, &node{kind: scalarNode, at: number.at, text: strings.TrimSpace(number.text)}})
		}
	}
}

// compacted gives a topic whose log is compacted what that means for its length: where nothing
// is deleted as well, it is kept for ever. Compaction itself is not modelled.
func (r *reader) compacted(name string, config *node) {
	if config == nil || config.get("cleanup.policy") == nil {
		return
	}
	policy := config.get("cleanup.policy")
	config.drop("cleanup.policy")
	compact, keep := false, true
	for word := range strings.SplitSeq(strings.Trim(policy.text, "[]"), ",") {
		switch strings.TrimSpace(word) {
		case "compact":
			compact = true
		case "delete":
			keep = false
		default:
			r.problem(policy.at, "cleanup.policy: %s is not a value of it; it must be delete, compact, or both with a comma", quantity.Quote(policy.text))
			return
		}
	}
	if compact {
		r.compactedTopics = append(r.compactedTopics, compactedTopic{name, config, policy.at})
	}
	if compact && keep {
		config.drop("retention.ms", "retention.bytes")
		for _, name := range []string{"retention.ms", "retention.bytes"} {
			config.entries = append(config.entries, entry{name, policy.at, &node{kind: scalarNode, at: policy.at, text: "-1"}})
		}
	}
}

// groupKeys turns settings of a group's members into the keys that a scenario has for them,
// where it does not give these itself.
func (r *reader) groupKeys(group *node) {
	config := group.get("config")
	if config == nil || group.kind != mapNode {
		return
	}
	protocol, commit := group.get("protocol"), group.get("commit")
	add := func(key, text string, at place) {
		group.entries = append(group.entries, entry{key, at, &node{kind: scalarNode, at: at, text: text}})
	}
	switch asked := config.get("group.protocol"); {
	case asked == nil, asked.at.within != "" && protocol != nil: // what the scenario says comes before a file
	case strings.EqualFold(asked.text, "consumer") && protocol == nil:
		add("protocol", "consumer", asked.at)
	case strings.EqualFold(asked.text, "consumer") != protocol.is("consumer"):
		r.problem(asked.at, "group.protocol is %s, and protocol: says %s; write group.protocol: classic for eager and cooperative", quantity.Quote(asked.text), quantity.Quote(protocol.text))
	}
	if strategy := config.get("partition.assignment.strategy"); strategy != nil && group.get("protocol") == nil {
		switch _, eager, err := kafkaconfig.ParseAssignors(strategy.text); {
		case err != nil: // it is said where the setting is decoded
		case eager:
			add("protocol", "eager", strategy.at)
		default:
			add("protocol", "cooperative", strategy.at)
		}
	}
	switch promise := config.get("processing.guarantee"); {
	case promise == nil || group.get("delivery") != nil || strings.EqualFold(promise.text, "at_least_once"):
	case group.get("forward") == nil:
		r.suspect(promise.at, "processing.guarantee: exactly once is a promise about what a group writes, and the scenario does not say where; add forward: TOPIC, else at_least_once is simulated")
	default:
		add("delivery", "exactly_once", promise.at)
	}
	delivery := group.get("delivery")
	switch automatic := config.get("enable.auto.commit"); {
	case delivery != nil && !delivery.is("at_least_once"): // which says when offsets are committed
	case automatic == nil || !strings.EqualFold(automatic.text, "false") || group.get("state") != nil:
	case commit == nil:
		add("commit", "after_each_poll", automatic.at)
	case commit.is("after_processing") && automatic.at.within == "": // what the scenario says comes before a file
		r.problem(automatic.at, "enable.auto.commit is false, and commit: after_processing is what members do where it is true; write commit: after_each_poll, or keep one")
	}
	config.drop("group.protocol", "enable.auto.commit", "processing.guarantee")
}
