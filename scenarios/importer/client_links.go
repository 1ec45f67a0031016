package importer

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// This file finds the group and the topics of a client among the properties of its application.

// Names of the properties in ApplicationClient.Topics and Group.
const (
	ExplicitTopic = "topic"         // a framework's key or the code gives the topic of this kind of client
	DefaultTopic  = "defaultTopic"  // source code uses the topic unless a deployment names another
	DirectedTopic = "directedTopic" // a Kafka topic, which a name or the code only suggests for this client
	LikelyTopic   = "likelyTopic"   // the application's own key names a topic, which may be for another client or system
	GuessedGroup  = "guessedGroup"
)

// IsGuessedTopic reports whether the files do not state that a client uses one of its topics.
func IsGuessedTopic(p configfile.Property) bool {
	return p.Name == DirectedTopic || p.Name == LikelyTopic
}

// These match the words of a key, as keyWords returns them.
var (
	directionRegexes = map[kafkaconfig.SettingScope]regex.Pattern{
		kafkaconfig.ProducerScope: regex.Lazy(
			`\b(produce[rs]*|publish(ers?)?|writer?|out(put|bound|going)?|sink|target|destination)\b`),
		kafkaconfig.ConsumerScope: regex.Lazy(
			`\b(consume[rs]*|listen(ers?)?|subscri\w+|read(er)?|in(put|bound|coming)?|source)\b`),
	}
	topicKeyRegex       = regex.Lazy(`topics?( ?names?| pattern| regex)?$|topics?\.[\w -]+(\.name)?$`)
	topicOptionKeyRegex = regex.Lazy(
		`storage|schema|history|partition|replica|prefix|suffix|retention|enabled|polic|dlq|dead|creation`)
	groupKeyRegex      = regex.Lazy(`(group\W?id|consumer\W?group(\Wname)?|(^|streams\W)application\W?id)$`)
	connectTopicsRegex = regex.Lazy(`^(spec)?(config)?topics(regex)?$`)
	wordStartRegex     = regex.Lazy(`([a-z\d])([A-Z])`)
)

// isStandardTopicKey reports whether a framework defines a key for the topics of a client without a channel, as
// Spring Boot's KafkaProperties, Quarkus' KafkaStreamsRuntimeConfig and Connect's SinkConnectorConfig do.
func (f *applicationFile) isStandardTopicKey(c *ApplicationClient, p property) bool {
	key := stripSeparators(normalizePropertyName(p.name))
	if f.owner.scope == kafkaconfig.ProducerScope {
		return key == "springkafkatemplatedefaulttopic"
	}
	isOfGroup := c.Group.Location == p.Location // as in the output of kafka-consumer-groups
	return key == "quarkuskafkastreamstopics" || (connectTopicsRegex().MatchString(key) &&
		(c.Framework == kafkaConnectName || c.Framework == mirrorMakerName || isOfGroup))
}

// keyWords returns a key in lower case, with dots between its sections and spaces between their words.
func keyWords(name string) string {
	name = wordStartRegex().ReplaceAllString(normalizePropertyName(name), "$1 $2")
	return strings.ReplaceAll(strings.ReplaceAll(strings.ToLower(name), "_", " "), "-", " ")
}

// findKafkaEvidence reports whether more than the name of a group or a topic shows that the application uses Kafka.
func (f *applicationFile) findKafkaEvidence() bool {
	return f.library.Library != 0 ||
		slices.ContainsFunc(f.all, func(p property) bool {
			return clue.ConcernsKafka(p.name) || clue.ContainsAny(p.value, "kafka", ":909") ||
				p.name == "group.id" || p.name == "application.id" || strings.HasSuffix(p.name, "connector.class")
		})
}

// linkClient finds the group and the topics of a client, and reports whether they show that it exists.
func (f *applicationFile) linkClient(c *ApplicationClient) (exists bool) {
	if f.owner.scope == kafkaconfig.ConsumerScope {
		c.Group = f.findGroup(c)
	}
	if c.Channel != "" && c.Framework != micronautName && c.Framework != mirrorMakerName {
		c.Topics = f.topicsOfChannel(c)
		return true
	}

	own := directionRegexes[f.owner.scope]()
	other := directionRegexes[kafkaconfig.ProducerScope+kafkaconfig.ConsumerScope-f.owner.scope]()
	var directed, undirected []configfile.Property
	for _, p := range f.all {
		if !clue.ContainsAny(p.name, "opic", "OPIC") {
			continue
		}
		switch name := keyWords(p.name); {
		case f.isStandardTopicKey(c, p):
			c.Topics = append(c.Topics, f.splitTopics(p, ExplicitTopic)...)
		case !topicKeyRegex().MatchString(name) || topicOptionKeyRegex().MatchString(name):
		case clue.NamesOtherSystem(name) || other.MatchString(name):
		case own.MatchString(name) && clue.NamesKafka(name):
			directed = append(directed, f.splitTopics(p, DirectedTopic)...)
		case own.MatchString(name):
			directed = append(directed, f.splitTopics(p, LikelyTopic)...)
		default:
			undirected = append(undirected, f.splitTopics(p, LikelyTopic)...)
		}
	}
	exists = c.Channel != "" || len(c.Topics)+len(directed) > 0 || c.Group.Value != "" ||
		c.Framework == KafkaStreamsName
	if len(c.Topics) == 0 {
		c.Topics = directed
	}
	if len(c.Topics) == 0 {
		c.Topics = undirected
	}
	return exists && (f.usesKafka || f.classified.knownPropertyCount > 1)
}

func (f *applicationFile) topicsOfChannel(c *ApplicationClient) []configfile.Property {
	known := f.classified.knownProperties
	h, found := findMatch(known, c.Channel, channelTopicMarker)
	if !found { // A channel's topic defaults to its name.
		h = known[slices.IndexFunc(known, func(h settingMatch) bool { return h.channelName == c.Channel })]
		h.value = c.Channel
	}
	kind := ExplicitTopic
	if _, scope := splitChannelName(c.Channel); scope == 0 && h.scope == 0 && c.Group.Value == "" {
		kind = DirectedTopic // Only the name of the binding suggests its direction.
	}
	return f.splitTopics(h.property, kind)
}

func (f *applicationFile) findGroup(c *ApplicationClient) (group configfile.Property) {
	if h, found := findMatch(f.classified.knownProperties, c.Channel, "group.id"); found && c.Channel != "" {
		group = h.exported("group")
	}
	for _, p := range slices.Backward(f.all) {
		if c.Channel != "" || c.Framework == kafkaConnectName || isBoolean(p.value) ||
			!clue.ContainsAny(p.name, "roup", "ROUP", "pplication", "PPLICATION") {
			continue
		}
		kind := f.classifyGroupKey(keyWords(p.name))
		if kind != "" && (group.Value == "" || (group.Name == GuessedGroup && kind != GuessedGroup)) {
			group = p.exported(kind)
		}
	}
	group.Value, _ = configfile.ExpandPlaceholders(group.Value, lookupProperty(f.all))
	return group
}

// classifyGroupKey returns the name for the group ID that a key has, or "" if the key is not for a consumer group.
func (f *applicationFile) classifyGroupKey(key string) string {
	if !groupKeyRegex().MatchString(key) || clue.NamesOtherSystem(key) {
		return ""
	}
	section := groupKeyRegex().ReplaceAllString(key, "")
	switch {
	case clue.NamesKafka(key):
		return "group"
	case !directionRegexes[kafkaconfig.ConsumerScope]().MatchString(key) && section != "" &&
		!f.hasKey(func(other string) bool {
			return strings.HasPrefix(other, section) && clue.ContainsAny(other, "topic", "bootstrap", "brokers")
		}):
		return "" // such as SECURITY_GROUP_ID
	case f.hasKey(func(other string) bool { return clue.NamesOtherSystem(other) && strings.Contains(other, "stream") }):
		return GuessedGroup
	}
	return "group"
}

func (f *applicationFile) hasKey(isWanted func(words string) bool) bool {
	return slices.ContainsFunc(f.all, func(p property) bool { return isWanted(keyWords(p.name)) })
}

func isBoolean(value string) bool {
	return strings.EqualFold(value, "true") || strings.EqualFold(value, "false")
}

// splitTopics returns the topics and patterns in a comma-separated property.
func (f *applicationFile) splitTopics(p property, name string) []configfile.Property {
	if diag.ContainsSecretSettingName(p.name) {
		return nil
	}
	p.value, _ = configfile.ExpandPlaceholders(p.value, lookupProperty(f.all))
	return inventory.SplitTopics(p.exported(name))
}
