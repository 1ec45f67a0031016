package suite

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/harness/image"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// client returns the keys that select a client library and one of its releases in the image. The Java client
// is three times as likely as each other library, because several features need it.
func (g *generator) client() string {
	library := pick(g, append(slices.Clip(kafkaconfig.ClientLibraries), scenario.Java, scenario.Java)...)
	if releases := image.LibraryReleases(library); len(releases) > 1 {
		return fmt.Sprintf("client: %s, client_version: %q", library.Name(), pick(g, releases...).Version)
	}
	return "client: " + library.Name()
}

// A workload holds the choices that several parts of a scenario depend on.
type workload struct {
	rate           int    // records per second
	protocol       string // "" for the library's default
	sessionTimeout int    // of the consumers, in milliseconds
	isStreams      bool
	isForwarding   bool
	isTiered       bool
	callsService   bool
}

// addWorkload adds the cluster, and a topic with a producer and a consumer group. It includes the services or
// the object store if a fault needs them.
func (g *generator) addWorkload(d *draft, producer, consumer string, kinds []scenario.FaultKind) {
	affects := func(scope scenario.FaultScope) bool {
		return slices.ContainsFunc(kinds, func(k scenario.FaultKind) bool { return k.Traits().Scope == scope })
	}
	w := workload{
		rate:           pick(g, 50, 100, 200),
		protocol:       pick(g, "", "eager", "cooperative", "consumer", "share"),
		sessionTimeout: pick(g, 6000, 10000),
		isStreams:      g.random.Bernoulli(0.2),
		isTiered:       affects(scenario.AffectsObjectStore),
		callsService:   affects(scenario.AffectsServices),
	}
	w.isForwarding = !w.isStreams && g.random.Bernoulli(0.25)
	d.cluster = g.cluster(&w)
	d.topics, d.producers = []string{g.topic("events", w.isTiered)}, []string{g.producer(&w, producer)}
	d.members = pick(g, 1, 2, 2, 3)
	d.groups = []string{g.group(&w, consumer, d.members)}
	if w.callsService {
		d.services = "{store: {instances: 2, threads: 4, time: 10 ms}}" // A real call adds about a millisecond.
	}
	if w.isForwarding {
		d.topics = append(d.topics, g.topic("output", false))
		d.producers = append(d.producers, mapOf("name: readers", consumer))
		d.groups = append(d.groups,
			mapOf("group: auditors", "topics: [output]", "client: franz-go", "members: 1", "processing: {time: 0.1 ms}",
				configOf("isolation.level: read_committed", "auto.offset.reset: earliest")))
	}
}

// cluster returns a cluster of at most four processes. Sessions and the internal topics are small,
// so that a run is short.
func (g *generator) cluster(w *workload) string {
	settings := []string{
		"auto.leader.rebalance.enable: false",
		"offsets.topic.num.partitions: 3",
		"transaction.state.log.num.partitions: 3",
		pick(g, "", "replica.lag.time.max.ms: 10000", "replica.lag.time.max.ms: 5000"),
	}
	if w.protocol == "consumer" || w.protocol == "share" { // The brokers set the timeouts of these protocols.
		settings = append(settings,
			fmt.Sprintf("group.%[1]s.min.session.timeout.ms: %[2]d, group.%[1]s.session.timeout.ms: %[2]d, "+
				"group.%[1]s.min.heartbeat.interval.ms: 2000, group.%[1]s.heartbeat.interval.ms: 2000", w.protocol,
				w.sessionTimeout))
	}
	if w.protocol == "share" {
		settings = append(settings, "share.coordinator.state.topic.num.partitions: 3")
	}
	if w.isTiered {
		settings = append(settings, "remote.log.storage.system.enable: true",
			"remote.log.manager.task.interval.ms: 500", "log.retention.check.interval.ms: 500")
	}
	const dedicated = "brokers: 3, controllers: 1"
	return mapOf(pick(g, dedicated, dedicated, dedicated, "brokers: 3, controllers: 0", "brokers: 4, controllers: 0"),
		"hardware: container", configOf(settings...))
}

func (g *generator) topic(name string, isTiered bool) string {
	const smallSegments = "segment.bytes: 1048576" // the smallest that Kafka allows
	replicas := pick(g, 1, 2, 2, 3, 3, 3, 3, 3)
	storage := g.sometimes(0.1, "cleanup.policy: compact, "+smallSegments)
	if isTiered {
		storage = "remote.storage.enable: true, local.retention.ms: 1000, " + smallSegments
	}
	return mapOf("name: "+name, fmt.Sprint("partitions: ", pick(g, 1, 3, 3, 6, 6)),
		fmt.Sprint("replication_factor: ", replicas),
		configOf(fmt.Sprint("min.insync.replicas: ", min(replicas, pick(g, 1, 2, 2))),
			g.sometimes(0.2, "unclean.leader.election.enable: true"), storage))
}

func (g *generator) producer(w *workload, client string) string {
	keys := pick(g, "", "keys: {count: 1000}")
	if w.isStreams {
		keys = "sessions: {length: 5 s, every: 1 s}"
	}
	return mapOf("name: app", "topic: events", client, fmt.Sprint("instances: ", pick(g, 1, 2)),
		fmt.Sprintf("rate: %d/s", w.rate),
		"record_size: "+pick(g, "200 B", "1 KiB", "1 KiB", "10 KiB"), keys,
		g.sometimes(0.15, "transactions: {every: 500 ms}"),
		configOf(pick(g, "", "", "acks: all", "acks: all", "acks: 1", "acks: 1", "acks: 0"),
			pick(g, "", "", "linger.ms: 20", "linger.ms: 100"),
			g.sometimes(0.15, "compression.type: "+pick(g, "gzip", "lz4", "zstd")),
			g.sometimes(0.15, "enable.idempotence: false"),
			g.sometimes(0.3, "request.timeout.ms: 3000"+g.sometimes(0.5, ", delivery.timeout.ms: 8000"))))
}

// group returns a group whose members together are busy for at most 30 % of the time.
func (g *generator) group(w *workload, client string, members int) string {
	protocol := ""
	mode := pick(g, "", "", "", "commit: after_each_poll", "commit: before_processing", "delivery: at_most_once",
		"delivery: at_least_once")
	settings := []string{
		g.sometimes(0.5, "auto.offset.reset: earliest"), g.sometimes(0.3, "isolation.level: read_committed"),
	}
	if w.protocol != "" {
		protocol = "protocol: " + w.protocol
	}
	if w.protocol != "consumer" && w.protocol != "share" {
		settings = append(settings,
			fmt.Sprintf("session.timeout.ms: %d, heartbeat.interval.ms: 2000", w.sessionTimeout))
	}
	switch {
	case w.isStreams:
		mode = "framework: streams, windows: " + pick(g, "{session: 6 s, grace: 1 s}", "{size: 5 s, grace: 2 s}")
		settings = append(settings, "auto.commit.interval.ms: "+pick(g, "1000", "5000"))
	case w.isForwarding:
		mode = "forward: output" + g.sometimes(0.5, ", delivery: exactly_once")
	case w.protocol == "share":
		mode = ""
		settings = nil
	}
	processing := []string{
		fmt.Sprintf("time: %g ms", float64(pick(g, 20, 100, 300))/float64(w.rate)),
		g.sometimes(0.3, "distribution: exponential"),
	}
	if w.callsService {
		processing = append(processing, "threads: 8", "calls: [store]")
	}
	// startup covers the time that a restarted client's container and runtime need.
	return mapOf("group: readers", "topics: [events]", client, fmt.Sprint("members: ", members), protocol, mode,
		"startup: 4 s",
		"processing: "+mapOf(processing...), configOf(settings...))
}
