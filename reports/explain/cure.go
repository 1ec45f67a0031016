package explain

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Cure is a change that would have prevented it, or made it smaller, and what it costs.
type Cure struct {
	Setting string
	Set     []scenario.Override // the same for --set; none where a scenario cannot say it
	Price   string
}

// cure offers a change and its price. Its words stand where it is called: a test reads
// them there, and wants to see each of them have an effect.
func (t *teller) cure(setting, price string, set ...scenario.Override) {
	t.told.Cures = append(t.told.Cures, Cure{setting, set, price})
}

// usual offers what usually helps against the trouble of a group, or of none (nil).
func (t *teller) usual(group *scenario.Group, offers ...func(*scene) []Cure) {
	for _, offer := range offers {
		t.told.Cures = append(t.told.Cures, offer(sceneOf(t.Spec, group))...)
	}
}

// advise offers what is neither a setting of Kafka's nor a part of a scenario, such as
// what the application could do: no run can show its effect.
func (t *teller) advise(what, price string) {
	t.told.Cures = append(t.told.Cures, Cure{Setting: what, Price: price})
}

// inCluster is a key of a cluster.
func inCluster(c *scenario.Cluster, key string, value any) scenario.Override {
	path := "cluster."
	if c.Name != "" {
		path = "clusters." + c.Name + "."
	}
	return scenario.Override{Path: path + key, Value: settingValue(value)}
}

// brokerSetting is a setting of all brokers, by Kafka's name.
func (t *teller) brokerSetting(name string, value any) scenario.Override {
	return inCluster(&t.Spec.Clusters[0], "config."+name, value)
}

// topicOf is the topic whose settings apply to a partition; nil for an internal one.
func (t *teller) topicOf(p int32) *scenario.Topic {
	if topic := t.Partitions[p].Topic; int(topic) < len(t.Spec.Topics) {
		return &t.Spec.Topics[topic]
	}
	return t.Partitions[p].RetryOf
}

// topicSetting is a setting of a topic, by Kafka's name.
func topicSetting(topic *scenario.Topic, name string, value any) scenario.Override {
	return scenario.Override{Path: "topics." + topic.Name + ".config." + name, Value: settingValue(value)}
}

// producerSetting is a setting of a producer, by Kafka's name.
func producerSetting(p *scenario.Producer, name string, value any) scenario.Override {
	return scenario.Override{Path: "producers." + p.Name + ".config." + name, Value: settingValue(value)}
}

// producerOption is one of franz-go's own settings.
func producerOption(p *scenario.Producer, name string, value any) scenario.Override {
	if d, is := value.(time.Duration); is {
		value = settingValue(d) + " ms"
	}
	return scenario.Override{Path: "producers." + p.Name + ".client_options." + name, Value: fmt.Sprint(value)}
}

// groupSetting is a setting of a group's consumers, by Kafka's name.
func groupSetting(g *scenario.Group, name string, value any) scenario.Override {
	return scenario.Override{Path: "consumers." + g.Name + ".config." + name, Value: settingValue(value)}
}

// settingValue writes a value as Kafka's settings have it: times in milliseconds.
func settingValue(value any) string {
	if d, is := value.(time.Duration); is {
		return fmt.Sprint(max(1, d.Milliseconds()))
	}
	return fmt.Sprint(value)
}

// requestTimeout is how long a producer waits for an answer.
func requestTimeout(p *scenario.Producer, d time.Duration) scenario.Override {
	if p.Client == scenario.FranzGo {
		return producerOption(p, "produce_request_timeout", d)
	}
	return producerSetting(p, "request.timeout.ms", d)
}

// deliveryTimeout is how long a producer tries to deliver a record.
func deliveryTimeout(p *scenario.Producer, d time.Duration) scenario.Override {
	if p.Client == scenario.FranzGo {
		return producerOption(p, "record_delivery_timeout", d)
	}
	return producerSetting(p, "delivery.timeout.ms", d)
}

// longestTimeout is the longest one that Kafka's settings can hold.
const longestTimeout = math.MaxInt32 * time.Millisecond

// replicas is a topic with another replication factor, and as many brokers as that
// needs; none where the scenario places each replica by itself.
func (t *teller) replicas(topic *scenario.Topic, factor int) []scenario.Override {
	if topic == nil || topic.Assignment != nil {
		return nil
	}
	set := []scenario.Override{{Path: "topics." + topic.Name + ".replication_factor", Value: fmt.Sprint(factor)}}
	if c := &t.Spec.Clusters[topic.Cluster]; len(c.Brokers) < factor {
		set = append(set, inCluster(c, "brokers", factor))
	}
	return set
}

// safer is a topic with a replica more, and an acknowledgement that waits for all but one.
func (t *teller) safer(topic *scenario.Topic) []scenario.Override {
	factor := max(wholeReplication, topic.ReplicationFactor+1)
	set := t.replicas(topic, factor)
	if set == nil {
		return nil
	}
	return append(set, topicSetting(topic, "min.insync.replicas", factor-1))
}

// acks1 is acks=1 for a producer with acks=all. Idempotence needs acks=all: where it is
// on, and not only by default, it is to be switched off.
func acks1(p *scenario.Producer) []scenario.Override {
	set := []scenario.Override{producerSetting(p, "acks", 1)}
	asked := slices.ContainsFunc(p.Settings, func(s scenario.Setting) bool { return s.Name == "enable.idempotence" })
	if p.Config.Idempotence && (asked || p.Client == scenario.FranzGo) {
		set = append(set, producerSetting(p, "enable.idempotence", false))
	}
	return set
}

// acksAll is acks=all for a producer, with as many copies as make that worth something.
func (t *teller) acksAll(p *scenario.Producer) []scenario.Override {
	set := []scenario.Override{producerSetting(p, "acks", "all")}
	for _, index := range p.Writes() {
		topic := &t.Spec.Topics[index]
		if topic.ReplicationFactor < wholeReplication {
			more := t.replicas(topic, wholeReplication)
			if more == nil {
				return nil
			}
			set = append(set, more...)
		}
		if topic.Config.MinInsyncReplicas < wholeReplication-1 {
			set = append(set, topicSetting(topic, "min.insync.replicas", wholeReplication-1))
		}
	}
	return set
}

// wholeReplication is the replication factor with which a record is on two brokers at
// least while one is away.
const wholeReplication = 3
