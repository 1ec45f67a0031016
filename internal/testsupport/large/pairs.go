package large

import (
	"fmt"
	"iter"
)

// FaultAndFeaturePairs yields the name and text of an ordinary production scenario (6 brokers,
// 20 MB/s, 3 hours) for each combination of a fault and a feature.
func FaultAndFeaturePairs() iter.Seq2[string, string] {
	const format = `scenario: pair
duration: 3 h
runs: 1
cluster: {brokers: 6, racks: 3, controllers: 3, hardware: m7g.2xlarge%s}
topics:
  - {name: t, partitions: 24, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: u, partitions: 6, replication_factor: 3}
producers: [{name: p, topic: t, instances: 6, rate: 20 MB/s, record_size: 2 KB%s}]
consumers: [{group: g, topics: [t], members: 6, processing: {time: 0.2 ms%s}%s}]
faults: [{at: 1 h, kind: %s, %s}]
`
	return func(yield func(name, text string) bool) {
		for _, fault := range pairFaults {
			for _, f := range pairFeatures {
				if !yield(fault.kind+"+"+f.name,
					fmt.Sprintf(format, f.cluster, f.producer, f.processing, f.group, fault.kind, fault.keys)) {
					return
				}
			}
		}
	}
}

type pairFault struct{ kind, keys string }

var pairFaults = []pairFault{
	{"broker_crash", "target: broker 2, duration: 2 min"},
	{"broker_stop", "target: broker 2, duration: 2 min"},
	{"broker_pause", "target: broker 2, duration: 20 s"},
	{"machine_loss", "target: broker 2, duration: 5 min"},
	{"disk_loss", "target: broker 2, duration: 2 min"},
	{"rack_loss", "target: rack 1, duration: 5 min"},
	{"partition", "between: [[broker 1], [broker 2, broker 3, broker 4, broker 5, broker 6]], duration: 1 min"},
	{"network_delay", "target: broker 2, delay: 20 ms, duration: 5 min"},
	{"slow_disk", "target: broker 2, factor: 10, duration: 10 min"},
	{"slow_cpu", "target: broker 2, factor: 3, duration: 10 min"},
	{"controller_crash", "target: active controller, duration: 1 min"},
	{"consumer_crash", "target: member 1 of g, duration: 2 min"},
	{"consumer_pause", "target: member 1 of g, duration: 2 min"},
	{"producer_crash", "target: producer p, duration: 1 min"},
	{"slow_downstream", "target: member 1 of g, factor: 5, duration: 5 min"},
	{"config_change", "topic: t, config: {min.insync.replicas: 1}"},
	{"rolling_restart", "pause: 30 s"},
	{"add_partitions", "topic: t, partitions: 36"},
	{"reassign", "topics: [u], to: [4, 5, 6], throttle: 80 MB/s"},
	{"add_brokers", "count: 3, throttle: 80 MB/s"},
	{"remove_broker", "target: broker 6, throttle: 80 MB/s"},
	{"replace_broker", "target: broker 2, duration: 5 min"},
}

// A pairFeature holds the YAML entries that a feature adds to each part of the scenario.
type pairFeature struct{ name, cluster, producer, group, processing string }

var pairFeatures = []pairFeature{
	{name: "plain"},
	{name: "kip-848", group: ", protocol: consumer"},
	{name: "keda", group: ", autoscaler: {kind: keda, min: 4, max: 12, lag_threshold: 20000}"},
	{
		name:     "transactions",
		producer: ", transactions: {every: 1 s}",
		group:    ", config: {isolation.level: read_committed}",
	},
	{name: "exactly-once", group: ", forward: u, delivery: exactly_once"},
	{
		name: "retry-topic",
		processing: ", failures: {share: 0.1 %, lasts: 5 s}, on_failure: retry_topic, retries: {after: [10 s], " +
			"then: dead_letter}",
	},
	{name: "quota", producer: ", config: {producer_byte_rate: 8 MB/s}"},
	{name: "operator", cluster: ", operator: {restart: in_sync}"},
	{name: "streams", group: ", framework: streams, state: {size: 2 GB}"},
}
