package models

import (
	"fmt"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A draftFeature adds a feature that both the batch model and the flow model support to a scenario.
type draftFeature struct {
	name string
	add  func(d *scenarioDraft)
}

func clusterFeatures() []draftFeature {
	return []draftFeature{
		{"plain", func(*scenarioDraft) {}},
		{"combined-controllers", func(d *scenarioDraft) { d.cluster = append(d.cluster, "controllers: 0") }},
		{"two-replicas", func(d *scenarioDraft) { d.replicationFactor = 2 }},
		{"one-replica", func(d *scenarioDraft) { d.replicationFactor = 1 }},
		{"min-isr", func(d *scenarioDraft) {
			d.topicConfig = append(d.topicConfig, fmt.Sprint("min.insync.replicas: ", oneOf(d, 2, 3)))
		}},
		{"unclean-election", func(d *scenarioDraft) {
			d.topicConfig = append(d.topicConfig, "unclean.leader.election.enable: true")
		}},
		{"disk-size", func(d *scenarioDraft) { d.hardware = "{profile: m7g.xlarge, disk: 1 GB}" }},
		{"second-topic", addSecondTopic},
	}
}

// addSecondTopic adds a topic with a producer and a consumer group of its own.
func addSecondTopic(d *scenarioDraft) {
	d.moreTopics = append(d.moreTopics, fmt.Sprintf("{name: audit, partitions: %d, replication_factor: 3}", d.brokers))
	d.moreProducers = append(d.moreProducers, "{name: auditor, topic: audit, rate: 40/s, record_size: 1 KB, keys: {count: 10000}}")
	d.moreGroups = append(d.moreGroups, "{group: archivers, topics: [audit], members: 1, processing: {time: 1 ms}}")
}

func producerFeatures() []draftFeature {
	config := func(entries ...string) func(*scenarioDraft) {
		return func(d *scenarioDraft) {
			d.useJavaClients()
			d.producerConfig = append(d.producerConfig, entries...)
		}
	}
	return []draftFeature{
		{"acks-0", func(d *scenarioDraft) { d.acks = "0" }},
		{"skewed-keys", func(d *scenarioDraft) { d.producer = append(d.producer[:2], "keys: {count: 1000, skew: 0.8}") }},
		{"compression", config("compression.type: zstd")},
		{"linger", config("linger.ms: 100")},
		{"small-buffer", config("buffer.memory: 524288", "max.block.ms: 1000")},
		{"short-delivery-timeout", config("delivery.timeout.ms: 6000", "request.timeout.ms: 3000")},
		{"transactions", func(d *scenarioDraft) {
			d.useJavaClients()
			d.acks, d.producer = "all", append(d.producer, "transactions: {every: 500 ms}")
			d.groupConfig = append(d.groupConfig, "isolation.level: read_committed")
		}},
		{"burst", func(d *scenarioDraft) {
			d.rateText = fmt.Sprintf("{shape: constant, rate: %d/s, bursts: [{at: 40 s, factor: 4, hold: 15 s}]}", d.rate)
		}},
		{"diurnal", func(d *scenarioDraft) {
			d.rateText = fmt.Sprintf("{shape: diurnal, peak: %d/s, peak_to_trough: 3, period: 90 s}", d.rate)
		}},
		{"producer-quota", func(d *scenarioDraft) {
			d.topLevel = append(d.topLevel, fmt.Sprintf("users: [{name: tenant, config: {producer_byte_rate: %d}}]", d.rate*d.recordSize/d.brokers*2/3))
			d.producer = append(d.producer, "user: tenant")
		}},
	}
}

func consumerFeatures() []draftFeature {
	key := func(entry string) func(*scenarioDraft) {
		return func(d *scenarioDraft) { d.group = append(d.group, entry) }
	}
	return []draftFeature{
		{"cooperative", key("protocol: cooperative")},
		{"consumer-protocol", func(d *scenarioDraft) {
			d.useJavaClients()
			d.group = append(d.group, "protocol: consumer")
		}},
		{"commit-each-poll", key("commit: after_each_poll")},
		{"at-most-once", key("commit: before_processing")},
		{"slow-startup", key("startup: 10 s")},
		{"threads", func(d *scenarioDraft) {
			d.threads, d.processing = 4, append(d.processing, "distribution: exponential")
		}},
		{"overloaded-consumers", func(d *scenarioDraft) { d.utilization = 1.25 }},
		{"autoscaler", func(d *scenarioDraft) {
			d.group = append(d.group, fmt.Sprintf("autoscaler: {kind: keda, min: %d, max: 6, lag_threshold: 500}", d.members))
		}},
		{"forward", func(d *scenarioDraft) {
			d.moreTopics = append(d.moreTopics, fmt.Sprintf("{name: copies, partitions: %d, replication_factor: 3}", d.partitions))
			d.group = append(d.group, "forward: copies")
		}},
		{"consumer-quota", func(d *scenarioDraft) {
			d.topLevel = append(d.topLevel, fmt.Sprintf("users: [{name: tenant, config: {consumer_byte_rate: %d}}]", d.rate*d.recordSize/d.brokers*2/3))
			d.group = append(d.group, "user: tenant")
		}},
	}
}

// addSharedFault adds a fault of a kind that both models accept, with whatever else the fault needs.
// It returns false for any other kind.
func addSharedFault(d *scenarioDraft, kind scenario.FaultKind) bool {
	at, duration := oneOf(d, 15, 20), oneOf(d, 6, 20, 40)
	add := func(format string, args ...any) {
		d.addFault("at: %d s, kind: %s, %s", at, kind, fmt.Sprintf(format, args...))
	}
	// The throttle leaves room for the producer's traffic, so that a reassignment finishes.
	throttle := fmt.Sprintf("throttle: %d KB/s", 3*d.rate*d.recordSize/1000)
	switch kind { //nolint:exhaustive // TestGeneratorCoversTheFaultsOfTheFlowModel checks that none is missing
	case scenario.BrokerCrash, scenario.BrokerStop, scenario.BrokerPause, scenario.MachineLoss, scenario.DiskLoss:
		add("target: %s, duration: %d s", oneOf(d, "leader of events-0", "broker 2"), duration)
	case scenario.ReplaceBroker:
		add("target: leader of events-0, duration: %d s", duration)
	case scenario.RackLoss:
		d.cluster = append(d.cluster, "racks: [a, b, c]")
		add("target: rack b, duration: %d s", duration)
	case scenario.RollingRestart:
		add("target: %s, duration: 2 s, pause: 8 s", oneOf(d, "each", "members of readers"))
		d.duration = max(d.duration, at+20*d.brokers)
	case scenario.ConsumerCrash, scenario.ConsumerPause, scenario.ConsumerStop:
		add("target: member 1 of readers, duration: %d s", oneOf(d, duration, 55))
	case scenario.SlowDownstream:
		add("target: member 1 of readers, factor: %.0f, duration: %d s", 2/min(d.utilization, 1), duration)
	case scenario.NodeLoss:
		d.group = append(d.group, "nodes: {members: 1, start: 20 s}")
		add("target: node of readers")
	case scenario.Reassign:
		d.brokers = max(d.brokers, 4)
		add("to: [2, 3, 4], %s", throttle)
	case scenario.AddBrokers:
		d.brokers, d.partitions = min(d.brokers, 9), 2*min(d.brokers, 9)
		add("count: %d, %s", oneOf(d, 1, 3), throttle)
	case scenario.RemoveBroker:
		d.brokers = max(d.brokers, 4)
		add("target: broker 4, %s", throttle)
	case scenario.ServiceSlow, scenario.ServiceCrash, scenario.ServiceErrors:
		d.topLevel = append(d.topLevel, "services: {api: {instances: 2, threads: 4, time: 20 ms}}", "requests: [{name: devices, to: api, rate: 100/s, timeout: 1 s}]")
		detail := map[scenario.FaultKind]string{scenario.ServiceSlow: ", factor: 10", scenario.ServiceErrors: ", share: 30 %"}
		add("target: instance 1 of api, duration: %d s%s", duration, detail[kind])
	default:
		return false
	}
	return true
}

// sharedFaultKinds returns the kinds of faults that addSharedFault can add.
func sharedFaultKinds() []scenario.FaultKind {
	var kinds []scenario.FaultKind
	for _, kind := range scenario.AllFaultKinds() {
		if addSharedFault(newScenarioDraft("kinds", 0), kind) {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}
