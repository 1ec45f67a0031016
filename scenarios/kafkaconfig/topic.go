package kafkaconfig

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// leastSegment is the smallest segment.bytes since 4.0 (KIP-1030).
const leastSegment = int64(unit.MiB)

// DefaultFileDeleteDelay is Kafka's default for file.delete.delay.ms and log.segment.delete.delay.ms.
const DefaultFileDeleteDelay = time.Minute

// TopicConfig is what the model uses of a topic's settings; a topic that says
// nothing has its cluster's value, else Kafka's default.
type TopicConfig struct {
	MinInsyncReplicas int
	UncleanElection   bool
	RetentionTime     time.Duration // Forever for -1
	RetentionBytes    int64         // Unbounded for -1
	SegmentBytes      unit.Bytes
	SegmentTime       time.Duration
	FlushMessages     int64         // Unbounded by default
	FlushTime         time.Duration `json:",omitempty"` // Forever by default
	MaxMessageBytes   unit.Bytes    `json:",omitempty"` // of a batch, compressed
	FileDeleteDelay   time.Duration `json:",omitempty"`
}

// TopicRules are the settings of a topic that the model uses (LogConfig, ServerLogConfigs).
func TopicRules(c *TopicConfig) []Rule {
	return []Rule{
		{"file.delete.delay.ms", "60000", "how long a deleted segment still occupies the disk", millis(fromLong(0), &c.FileDeleteDelay)},
		{"flush.messages", MaxLong, "after how many records a log is synced to the disk", BindInt(fromLong(1), &c.FlushMessages)},
		{"flush.ms", MaxLong, "after how long it is", millis(fromLong(0), &c.FlushTime)},
		{"max.message.bytes", "1048588", "the largest batch that a broker takes, after compression", BindInt(fromInt(0), &c.MaxMessageBytes)},
		{"min.insync.replicas", "1", "how many replicas must be in sync for acks=all to be taken", BindInt(fromInt(1), &c.MinInsyncReplicas)},
		{"retention.bytes", "-1", "how much of a partition is kept; -1 for all", unlimited(&c.RetentionBytes, BindInt(fromLong(-1), &c.RetentionBytes))},
		{"retention.ms", "604800000", "for how long records are kept", unlimited(&c.RetentionTime, millis(fromLong(-1), &c.RetentionTime))},
		{"segment.bytes", "1073741824", "the size of a segment, which is deleted whole", BindInt(fromInt(leastSegment), &c.SegmentBytes)},
		{"segment.ms", "604800000", "after how long a new one begins", millis(fromLong(1), &c.SegmentTime)},
		{"unclean.leader.election.enable", "false", "a replica that lacks committed records may lead if no other one is left", BindBool(&c.UncleanElection)},
	}
}

func unmodelledOfTopics() []RejectedSetting {
	const throttled = "the replicas of these partitions are copied no faster than a quota allows"
	return []RejectedSetting{
		{"compression.type", "producer", recompress},
		{"follower.replication.throttled.replicas", "", throttled},
		{"leader.replication.throttled.replicas", "", throttled},
		{"remote.storage.enable", "false", "readers that are far behind wait for the remote storage"},
	}
}

// DefaultTopicConfig returns the config of a topic that has only Kafka's defaults.
func DefaultTopicConfig() TopicConfig { return byDefault(TopicRules) }

// TopicDefaults is what a topic that says nothing has: the cluster's values in
// settings, else Kafka's. Settings that DecodeBrokerConfig finds fault with are
// left out.
func TopicDefaults(settings []Setting) TopicConfig {
	config := DefaultTopicConfig()
	rules := topicDefaultRules(settings, &config)
	for i, s := range settings {
		if Has(settings[:i], s.Name) {
			continue
		}
		if rule, ok := FindRule(rules, s.Name); ok {
			_ = rule.Set(strings.TrimSpace(s.Value)) // reported by DecodeBrokerConfig
		}
	}
	return config
}

// DecodeTopicConfig reads a topic's config on top of its cluster's defaults.
func DecodeTopicConfig(defaults TopicConfig, settings []Setting) (TopicConfig, []diag.Problem) {
	config := defaults
	problems := applySettings(TopicScope, settings, TopicRules(&config))
	return config, problems
}

// ApplyTopicSetting changes one setting of a topic, given as Kafka writes it,
// while a cluster runs. It returns an error, and changes nothing, if the model
// does not use the setting or Kafka would refuse the value.
func ApplyTopicSetting(config *TopicConfig, name, value string) error {
	return takes(TopicScope, TopicRules(config), name, value)
}

// A synonym is a broker's name for the default of a topic's setting.
type synonym struct {
	topic, broker string
	unit          time.Duration // of a time that a broker takes otherwise than a topic; 0: it is the same
	IntRange                    // which it then has
}

// synonyms are those of the modelled topic settings (ServerTopicConfigSynonyms). Of several for one Kafka uses the
// first that is given (KafkaConfig.logRetentionTimeMillis, logRollTimeMillis, logFlushIntervalMs): the others are
// checked and otherwise without effect.
func synonyms() []synonym {
	same := func(topic, broker string) synonym { return synonym{topic: topic, broker: broker} }
	return []synonym{
		same("min.insync.replicas", "min.insync.replicas"),
		same("unclean.leader.election.enable", "unclean.leader.election.enable"),
		{"retention.ms", "log.retention.ms", time.Millisecond, fromLong(-1)},
		{"retention.ms", "log.retention.minutes", time.Minute, fromInt(-1)},
		{"retention.ms", "log.retention.hours", time.Hour, fromInt(-1)},
		same("retention.bytes", "log.retention.bytes"),
		same("segment.bytes", "log.segment.bytes"),
		same("segment.ms", "log.roll.ms"),
		{"segment.ms", "log.roll.hours", time.Hour, fromInt(1)},
		same("flush.messages", "log.flush.interval.messages"),
		same("flush.ms", "log.flush.interval.ms"),
		{"flush.ms", "log.flush.scheduler.interval.ms", time.Millisecond, fromLong(1)},
		same("max.message.bytes", "message.max.bytes"),
		same("file.delete.delay.ms", "log.segment.delete.delay.ms"),
	}
}

// topicDefaultRules are the settings of topics under the names that a broker takes.
func topicDefaultRules(settings []Setting, c *TopicConfig) []Rule {
	var rules []Rule
	used, idle := TopicRules(c), TopicRules(new(TopicConfig))
	for _, s := range synonyms() {
		of := used
		if slices.ContainsFunc(settings, func(other Setting) bool { return slices.Contains(LowerPrecedenceSynonyms(other.Name), s.broker) }) {
			of = idle
		}
		rule, _ := FindRule(of, s.topic)
		rules = append(rules, Rule{Name: s.broker, Binding: Binding{Set: func(text string) error {
			if s.unit == 0 {
				return rule.Set(text)
			}
			v, err := parseWhole(text, s.IntRange)
			switch {
			case err != nil:
				return err
			case v == 0:
				return errors.New("0 is out of range; it must be at least 1, or -1 for no limit")
			case v > 0:
				v *= int64(s.unit / time.Millisecond)
			}
			return rule.Set(strconv.FormatInt(v, 10))
		}}})
	}
	return rules
}

// BrokerSynonyms are a broker's names for a topic's setting, the one that wins first.
func BrokerSynonyms(topicSetting string) []string {
	var names []string
	for _, s := range synonyms() {
		if s.topic == topicSetting {
			names = append(names, s.broker)
		}
	}
	return names
}

// LowerPrecedenceSynonyms are the settings that have no effect beside this one: whoever gives one of them anew means it to count.
func LowerPrecedenceSynonyms(name string) []string {
	names := BrokerSynonyms(topicSynonym(name))
	return names[slices.Index(names, name)+1:]
}

// topicSynonym is the topic setting whose default a broker setting gives, "" where there is none.
func topicSynonym(brokerSetting string) string {
	for _, s := range synonyms() {
		if s.broker == brokerSetting {
			return s.topic
		}
	}
	return ""
}
