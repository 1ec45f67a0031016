package playground

import (
	"cmp"
	"fmt"
	"strconv"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// addTimeout adds a Kafka setting in milliseconds, unless the client has no such limit.
func (p *panel) addTimeout(setting string, value time.Duration) {
	if value > 0 && value != scenario.Forever {
		p.addText(setting, "config."+setting, strconv.FormatInt(value.Milliseconds(), 10))
	}
}

// spellSetting returns a setting as the client library writes it, unless the file uses Kafka's name.
func (p *panel) spellSetting(c *kafkaconfig.ClientCatalog, name, value string) (writtenName, writtenValue string) {
	if p.written.Get("config", name) != nil && c.OwnName(name) != name {
		return name, value
	}
	return c.Own(name, value)
}

// addSettings adds those of the named settings that the client has and that are not unlimited. rules
// must be bound to its config.
func (p *panel) addSettings(c *kafkaconfig.ClientCatalog, rules []kafkaconfig.SettingRule, names ...string) {
	for _, name := range names {
		rule, _ := kafkaconfig.FindRule(rules, name)
		if c.IsModelled(name) && rule.Get() != kafkaconfig.JavaLongMaxText {
			written, value := p.spellSetting(c, name, rule.Get())
			p.addText(written, "config."+written, value)
		}
	}
}

func (p *panel) addProducer(producer *scenario.Producer) {
	catalog := producer.Client.Catalog(kafkaconfig.ProducerScope, producer.ClientVersion)
	name, selected := p.spellSetting(catalog, "acks", producer.Config.Acks.SettingValue())
	values := []string{"0", "1", "all"}
	for i := range values {
		_, values[i] = p.spellSetting(catalog, "acks", values[i])
	}
	p.addEnum(name, "config."+name, selected, values...)
	p.addTraffic()
	p.addIfWritten("Record size", "record_size")
	if producer.Client.HasOwnNames() {
		p.addSettings(catalog, producer.Client.ProducerRules(&producer.Config), "retries",
			catalog.ResponseTimeoutName(), "delivery.timeout.ms")
		return
	}
	if producer.Client == scenario.FranzGo {
		p.addText("Request timeout", "client_options.produce_request_timeout",
			fmt.Sprintf("%g s", producer.Config.RequestTimeout.Seconds()))
		p.addIfWritten("Delivery timeout", "client_options.record_delivery_timeout")
		return
	}
	p.addTimeout("request.timeout.ms", producer.Config.RequestTimeout)
	if producer.Client == scenario.Librdkafka && p.written.Get("config").Get("delivery.timeout.ms") == nil {
		p.addTimeout("message.timeout.ms", producer.Config.DeliveryTimeout)
		return
	}
	p.addTimeout("delivery.timeout.ms", producer.Config.DeliveryTimeout)
}

func (p *panel) addTraffic() {
	p.addIfWritten("Traffic", "rate")
	p.addIfWritten("Traffic", "rate.rate")
	p.addIfWritten("Peak traffic", "rate.peak")
}

func (p *panel) addTopic(t *scenario.Topic) {
	if p.written.Get("assignment") == nil { // An explicit assignment determines both numbers.
		p.addNumber("Partitions", "partitions", t.Partitions)
		p.addNumber("Replication factor", "replication_factor", t.ReplicationFactor)
	}
	p.addNumber("min.insync.replicas", "config.min.insync.replicas", t.Config.MinInsyncReplicas)
	p.addEnum("Unclean leader election", "config.unclean.leader.election.enable",
		strconv.FormatBool(t.Config.UncleanElection), "false", "true")
}

func (p *panel) addCluster(c *scenario.Cluster) {
	if count, err := strconv.Atoi(p.written.TextAt("brokers")); err == nil {
		p.addNumber("Brokers", "brokers", count)
	}
	p.addTimeout(c.SessionTimeoutSetting(), c.Config.SessionTimeout)
	p.addTimeout("replica.lag.time.max.ms", c.Config.ReplicaLagTimeMax)
}

func (p *panel) addGroup(spec *scenario.Spec, g *scenario.Group) {
	members := g.MembersKeyValueForPods(g.InitialPodCount())
	label := "Consumers"
	if members != g.Members {
		label = "Pods"
	}
	if g.Autoscaler != nil {
		label += " at the start"
	}
	if members > 0 {
		p.addNumber(label, "members", members)
	}
	p.addIfWritten("Time per record", "processing")
	p.addIfWritten("Time per record", "processing.time")
	if !g.Protocol.IsBrokerAssigned() && !spec.IsMirrorMaker(g) { // MirrorMaker's workers have their own default.
		p.addSettings(g.Client.Catalog(kafkaconfig.ConsumerScope, g.ClientVersion),
			g.Client.ConsumerRules(g.Protocol, &g.Config), "session.timeout.ms")
	}
	p.addAutoscaler(spec, g)
}

// addAutoscaler offers two common autoscalers as starting points, and the main keys of the current one.
func (p *panel) addAutoscaler(spec *scenario.Spec, g *scenario.Group) {
	kind := "none"
	low := 1
	high := g.InitialPodCount()
	for _, topic := range g.Topics {
		high = max(high, g.PodCountForConsumers(spec.Topics[topic].Partitions))
	}
	a := g.Autoscaler
	if a != nil {
		kind = a.Kind
		low = max(1, a.Min)
		high = a.Max
	}
	path := p.prefix + "autoscaler"
	withoutAutoscaler := setEdit(p.prefix+"members",
		strconv.Itoa(g.MembersKeyValueForPods(max(1, g.InitialPodCount()))))
	withoutAutoscaler.Remove = path
	selected := kind
	if p.written.TextAt("autoscaler", "from") != "" { // It is not the starting point of the same kind.
		selected = "file"
	}
	p.addChoice("Autoscaler", "autoscaler", selected, []choice{
		{"none", withoutAutoscaler},
		{"keda", setEdit(path, fmt.Sprintf("{kind: keda, lag_threshold: 1000, min: %d, max: %d}", low, high))},
		{"hpa", setEdit(path, fmt.Sprintf("{kind: hpa, metric: cpu, target: 70 %%, min: %d, max: %d}", low, high))},
	})
	if a == nil || kind == "schedule" {
		return
	}
	if kind == "keda" {
		p.addLagThresholds(a)
	}
	p.addIfWritten("Target ("+a.Metric+")", "autoscaler.target")
	p.addNumber("Minimum size", "autoscaler.min", a.Min)
	p.addNumber("Maximum size", "autoscaler.max", a.Max)
}

// addLagThresholds adds the thresholds that the file gives to single triggers, and that of the autoscaler if another
// trigger inherits it. No path leads into a list of imported triggers.
func (p *panel) addLagThresholds(a *autoscale.Config) {
	const key = "lag_threshold"
	written := p.written.ItemsAt("autoscaler", "triggers")
	isInherited := false
	for i, t := range a.EffectiveTriggers() {
		if i < len(written) && written[i].Get(key) != nil {
			p.addText("Lag threshold of "+cmp.Or(written[i].TextAt("topic"), "all topics"),
				fmt.Sprintf("autoscaler.triggers.%d.%s", i, key), format.Decimal(t.LagThreshold))
		} else {
			isInherited = true
		}
	}
	if isInherited {
		p.addText("Lag threshold", "autoscaler."+key, format.Decimal(a.Parameters[key]))
	}
}
