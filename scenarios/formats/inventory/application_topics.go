package inventory

import (
	"regexp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/sim/regex"
)

var (
	partitionsKeyRegex = regex.Lazy(`(?i)^(.*topic.*[._-])(num[._-]?)?partitions?([._-]?(count|num))?$`)
	numSuffixRegex     = regex.Lazy(`(?i)num[._-]$`)
)

// Topics returns the topics that an application creates, as far as its settings show them. Such
// settings have no standard names. A topic is recognized by a number of partitions next to a
// replication factor, as in app.topics.orders.partitions and app.topics.orders.replicas.
func (a *Application) Topics(profile string) (topics []Topic) {
	if !slices.ContainsFunc(a.Properties, func(p Property) bool {
		return clue.ContainsAny(p.Name, "artition", "ARTITION")
	}) {
		return nil
	}
	effective, _ := configfile.SelectProfile(a.Properties, profile)
	for _, p := range effective {
		parts := partitionsKeyRegex().FindStringSubmatch(p.Name)
		if parts == nil {
			continue
		}
		prefix := numSuffixRegex().ReplaceAllString(parts[1], "")
		sibling := func(pattern string) (found Property) {
			name := regexp.MustCompile(`(?i)^` + regexp.QuoteMeta(prefix) + `(` + pattern + `)$`)
			for _, other := range effective {
				if name.MatchString(other.Name) {
					found = other
				}
			}
			return found
		}
		t := Topic{
			Location: p.Location, Partitions: p, ReplicationFactor: sibling(`replication([._-]?factor)?|replicas`),
			IsPresumed: true,
		}
		t.Name = configfile.WithDefaults(sibling(`(topic[._-]?)?name|topic`).Value)
		if t.Name == "" {
			t.Name = topicNameInPrefix(prefix)
		}
		parent := prefix[:strings.LastIndex(prefix[:len(prefix)-1], ".")+1]
		if t.Name == "" { // As in kafka.topic and kafka.topic-config.partitions.
			name, _ := configfile.Find(effective, parent+"topic")
			t.Name = configfile.WithDefaults(name.Value)
		}
		if minISR := sibling(`(configs?\.)?min[._-]?(in[._-]?sync[._-]?replicas|isr)`); minISR.Value != "" {
			minISR.Name = "min.insync.replicas"
			t.Settings = []Property{minISR}
		}
		if t.Name != "" && !strings.ContainsAny(t.Name, "${") && t.ReplicationFactor.Value != "" {
			topics = append(topics, t)
		}
	}
	return topics
}

// Size returns a topic's CodePartitions or CodeReplicas.
func (t *Topic) Size(name string) Property {
	if name == CodePartitions {
		return t.Partitions
	}
	return t.ReplicationFactor
}

const sizeKeyPrefix = `^(app|spring)?(kafka|topics?|default|num|numberof)*`

// sizeKeyRegexes match the simplified keys of a size that is not for one particular topic.
var sizeKeyRegexes = map[string]regex.Pattern{
	CodePartitions: regex.Lazy(sizeKeyPrefix + `partitions?(count|num)?$|binderminpartitioncount$`),
	CodeReplicas: regex.Lazy(
		sizeKeyPrefix + `(replication(factor)?|(kafka|topic)replicas)$|binderreplicationfactor$`,
	),
}

// FindSizeOfTopic returns a setting with the size of the topics that an application creates, if it names the topic.
func (a *Application) FindSizeOfTopic(topic, size, profile string) (found Property) {
	if !slices.ContainsFunc(a.Properties, func(p Property) bool { return configfile.WithDefaults(p.Value) == topic }) {
		return found
	}
	effective, _ := configfile.SelectProfile(a.Properties, profile)
	for _, p := range effective {
		if sizeKeyRegexes[size]().MatchString(simplifyName(p.Name)) {
			found = p
		}
	}
	return found
}

var (
	topicPrefixRegex     = regex.Lazy(`(?i)(?:^|\.)topics\.([\w.-]+?)(\.creation)?\.$`)
	genericTopicKeyRegex = regex.Lazy(`(?i)^(defaults?|config|settings|\d+)$`)
)

// topicNameInPrefix returns the key that follows "topics" in a prefix such as app.topics.orders., or "".
func topicNameInPrefix(prefix string) string {
	parts := topicPrefixRegex().FindStringSubmatch(prefix)
	if parts == nil || genericTopicKeyRegex().MatchString(parts[1]) {
		return ""
	}
	return parts[1]
}
