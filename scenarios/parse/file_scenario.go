package parse

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Limits of counts, each far above what anybody simulates and far below what
// would overflow or exhaust a machine before the run begins.
const (
	maxReplications = 10_000_000
	maxClusters     = 100
	maxBrokers      = 10_000 // of all clusters together
	maxControllers  = 15
	maxPartitions   = 1_000_000 // of one topic, and of all topics together
	maxReplicas     = 32        // kafka.MaxReplicas: replica sets are 32-bit masks
	maxTopics       = 100_000
	maxClients      = 100_000 // instances of a producer, members of a group
	maxThreads      = 10_000
	maxServices     = 1_000
	maxRetries      = 100 // of a call
	maxKeys         = 1_000_000_000
	maxEntries      = 100_000 // of producers, consumers, faults and objectives
	maxRecord       = unit.GiB
)

// fileScenario is a file as written: no defaults, no references followed.
type fileScenario struct {
	name, description     value[string]
	duration, drain, warm value[time.Duration]
	replications          value[int]
	seed                  value[uint64]
	precision             value[filePrecision]
	cluster               value[fileCluster]
	clusters              value[[]named[fileCluster]]
	topics                value[[]value[fileTopic]]
	kafka                 bool // it has no services, so that nothing would happen without topics
	producers             value[[]value[fileProducer]]
	consumers             value[[]value[fileConsumer]]
	users                 value[[]value[fileUser]]
	services              value[[]named[fileService]]
	requests              value[[]value[fileRequests]]
	faults                value[[]value[fileFault]]
	objectives, expect    value[[]value[string]]
	alerts                value[[]value[string]]
	scrape                value[fileScrape]
}

func scenarioShape(f *fileScenario) shape {
	return shape{"the scenario", []field{
		{"scenario", "the scenario's name", true, nameForm(&f.name)},
		{"description", "what happens in it, in a sentence or two", false, textForm(&f.description)},
		{"duration", "how long there is load, as in 2 min", true, durationForm(&f.duration, 1)},
		{"drain", "how long to wait after it for what is still under way; 60 s", false, durationForm(&f.drain, 0)},
		{"warmup", "what latency, lag and stall figures leave out at the start; 0 s", false, durationForm(&f.warm, 0)},
		{"replications", "how many times to run it with other random numbers; 20", false, wholeForm(&f.replications, 1, maxReplications)},
		{"seed", "what all random numbers follow from; 1", false, seedForm(&f.seed)},
		{"precision", "replicate until this is known well enough", false, mapForm(&f.precision, precisionShape)},
		{"cluster", "the Kafka cluster", false, mapForm(&f.cluster, clusterShape)},
		{"clusters", "several Kafka clusters by name, instead of cluster", false, namedForm(&f.clusters, maxClusters, clusterShape)},
		{"topics", "the topics, as in [{name: events, partitions: 12, replication_factor: 3}]; services may do without", f.kafka, topicSeries().form(&f.topics)},
		{"producers", "who writes", false, producerSeries().form(&f.producers)},
		{"consumers", "the consumer groups", false, consumerSeries().form(&f.consumers)},
		{"users", "who clients log in as, with the quotas that they share, as in [{name: analytics, config: {consumer_byte_rate: 10 MB/s}}] or [{from: users.yaml}]", false, listForm(&f.users, maxEntries, userForm)},
		{"services", "services and stores around Kafka by name, as in {cassandra: {instances: 12, threads: 128, time: 2 ms}}", false, namedForm(&f.services, maxServices, serviceShape)},
		{"requests", "who calls them from outside, as in [{name: devices, to: playback, rate: 4000/s, timeout: 5 s}]", false, listForm(&f.requests, maxEntries, requestsForm)},
		{"faults", "what breaks, and when", false, listForm(&f.faults, maxEntries, faultForm)},
		{"alerts", "files of Prometheus' rules that are evaluated in each run, as in [rules.yaml]", false, listForm(&f.alerts, maxRuleFiles, textForm)},
		{"scrape", "how Prometheus scrapes the cluster for them", false, mapForm(&f.scrape, scrapeShape)},
		{"objectives", "what must hold, as in durability.acked.nines >= 5", false, listForm(&f.objectives, maxEntries, textForm)},
		{"expect", "what the model should show, for tests of the scenario: written as objectives, and no verdict", false, listForm(&f.expect, maxEntries, textForm)},
	}}
}

type filePrecision struct {
	metric        value[string]
	relativeError value[float64]
	maxTime       value[time.Duration]
}

func precisionShape(f *filePrecision) shape {
	return shape{"precision", []field{
		{"metric", "whose interval is to become narrow", true, textForm(&f.metric)},
		{"relative_error", "half the width of the interval over the estimate, as in 10 %", true, ratioForm(&f.relativeError, 0.0001, 1)},
		{"max_time", "when to stop at the latest, by the clock on the wall; 60 s", false, durationForm(&f.maxTime, time.Millisecond)},
	}}
}

type fileCluster struct {
	kafka       value[scenario.Version]
	brokers     value[int]
	brokerList  value[[]value[fileBroker]]
	controllers value[int]
	// controllerList are dedicated controllers one by one.
	controllerList value[[]value[fileController]]
	voters         value[int]
	racks          value[int]
	rackNames      value[[]value[string]]
	hardware       fileHardware
	features       value[fileFeatures]
	config         value[[]scenario.Setting]
	from           value[string]
	operator       value[fileOperator]
}

func clusterShape(f *fileCluster) shape {
	return shape{"a cluster", []field{
		{"kafka", "whose behaviour it has, as in \"4.3\"; 3.x has that of 4.0; 4.3", false, versionForm(&f.kafka)},
		{"brokers", "how many brokers, or a list with rack and hardware of each", true, eitherForm{
			scalar: wholeForm(&f.brokers, 1, maxBrokers),
			list: listForm(&f.brokerList, maxBrokers, func(b *value[fileBroker]) form {
				return mapForm(b, brokerShape)
			}),
		}.form()},
		{"controllers", "how many dedicated controllers, or a list with the rack of each, or 0 for brokers that are controllers too; 1", false, eitherForm{
			scalar: wholeForm(&f.controllers, 0, maxControllers),
			list: listForm(&f.controllerList, maxControllers, func(c *value[fileController]) form {
				return mapForm(c, controllerShape)
			}),
		}.form()},
		{"voters", "how many brokers are controllers too, where controllers is 0; 3, or 1 of fewer brokers", false, wholeForm(&f.voters, 1, maxBrokers)},
		{"racks", "how many racks, or their names; brokers are spread over them in turn", false, eitherForm{
			scalar: wholeForm(&f.racks, 1, maxBrokers),
			list:   listForm(&f.rackNames, maxBrokers, nameForm),
		}.form()},
		{"hardware", "the machine that each broker runs on: a profile's name or file, or a map; container", false, hardwareForm(&f.hardware)},
		{"features", "Kafka's feature flags", false, mapForm(&f.features, featureShape)},
		{"config", "broker settings under Kafka's names, as in {num.replica.fetchers: 1}", false, configForm(&f.config)},
		{"from", "a file that says the rest: Kafka and KafkaNodePools of Strimzi; keys beside it come first", false, textForm(&f.from)},
		{"operator", "who restarts and replaces its brokers, as in {restart: in_sync, replace_after: 10 min}; nobody", false, mapForm(&f.operator, operatorShape)},
	}}
}

type fileBroker struct {
	rack     value[string]
	hardware fileHardware
}

func brokerShape(f *fileBroker) shape {
	return shape{"a broker", []field{
		{"rack", "the rack that it stands in", false, nameForm(&f.rack)},
		{"hardware", "the machine that it runs on; the cluster's", false, hardwareForm(&f.hardware)},
	}}
}

type fileController struct{ rack value[string] }

func controllerShape(f *fileController) shape {
	return shape{"a controller", []field{
		{"rack", "the rack that it stands in; without one, the racks in turn", false, nameForm(&f.rack)},
	}}
}

// fileHardware is a profile's name or an inline map.
type fileHardware struct {
	name   value[string]
	inline value[[]scenario.Setting]
}

func hardwareForm(f *fileHardware) form {
	return eitherForm{scalar: textForm(&f.name), object: settingsForm(&f.inline)}.form()
}

type fileFeatures struct {
	elr      value[bool]
	level    value[int]
	metadata value[bool] // whether a cluster of this metadata.version has them
}

func featureShape(f *fileFeatures) shape {
	return shape{"features", []field{
		{"eligible_leader_replicas", "KIP-966: on by default from 4.1", false, flagForm(&f.elr)},
		{"eligible.leader.replicas.version", "the same as a level, as kafka-features tells it", false, wholeForm(&f.level, 0, 1)},
		{"metadata.version", "the cluster's, as in 4.0-IV3, if it is older than its brokers", false, metadataForm(&f.metadata)},
	}}
}

func topicSeries() series[fileTopic] {
	return series[fileTopic]{
		maxTopics, func(t *value[fileTopic]) form { return mapForm(t, topicShape) },
		func(t *fileTopic) (*alike, *value[string]) { return &t.alike, &t.name },
	}
}

type fileTopic struct {
	alike
	name, cluster     value[string]
	partitions        value[int]
	replicationFactor value[int]
	assignment        value[[]value[[]value[int]]]
	config            value[[]scenario.Setting]
	from              value[string]
}

func topicShape(f *fileTopic) shape {
	return shape{"a topic", []field{
		{"name", "what producers, consumers and faults call it", true, seriesForm(&f.name)},
		countField(&f.alike, "topics"),
		{"cluster", "which of clusters it is in", false, nameForm(&f.cluster)},
		{"partitions", "how many partitions it has", false, wholeForm(&f.partitions, 1, maxPartitions)},
		{"replication_factor", "on how many brokers each partition is", false, wholeForm(&f.replicationFactor, 1, maxReplicas)},
		{
			"assignment", "the brokers of each partition, preferred leader first, as in [[1, 2, 3], [2, 3, 1]]; Kafka's own", false,
			listForm(&f.assignment, maxPartitions, func(p *value[[]value[int]]) form {
				return listForm(p, maxReplicas, func(b *value[int]) form { return wholeForm(b, 1, maxBrokers) })
			}),
		},
		{"config", "topic settings under Kafka's names, as in {min.insync.replicas: 2}", false, configForm(&f.config)},
		{"from", "a file with KafkaTopics of Strimzi, for each of which this stands; keys beside it come first", false, textForm(&f.from)},
	}}
}

type fileScrape struct {
	interval     value[time.Duration]
	labels, jobs value[[]scenario.Setting]
}

func scrapeShape(f *fileScrape) shape {
	return shape{"scrape", []field{
		{"interval", "between two scrapes, and two evaluations of a group of rules without an interval of its own; 15 s", false, durationForm(&f.interval, time.Second)},
		{"labels", "what your Prometheus adds to every series, as in {namespace: prod, env: eu}", false, settingsForm(&f.labels)},
		{"jobs", "your names of the jobs, as in {kafka: brokers, kafka-exporter: lag}", false, settingsForm(&f.jobs)},
	}}
}

// maxRuleFiles is how many a scenario may name.
const maxRuleFiles = 1000

type fileOperator struct {
	strimzi      value[bool]
	paused       value[filePause]
	replaceAfter value[time.Duration]
	throttle     value[unit.ByteRate]
	leadersBack  value[bool]
	mostBroken   value[int]
}

type filePause struct{ pause value[time.Duration] }

const restartDoc = "when a rolling_restart stops the next broker: in_sync, once nothing is under-replicated; strimzi, as soon as " +
	"its partitions keep min.insync.replicas without it; or {pause: 30 s} after the last one's return; in_sync"

func operatorShape(f *fileOperator) shape {
	return shape{"an operator", []field{
		{"restart", restartDoc, false, eitherForm{
			scalar: wordForm(&f.strimzi, word[bool]{"in_sync", false}, word[bool]{"strimzi", true}),
			object: mapForm(&f.paused, func(p *filePause) shape {
				return shape{"a restart", []field{{"pause", "from the return of one broker to the stop of the next one, as in 30 s", true, durationForm(&p.pause, 0)}}}
			}),
		}.form()},
		{"replace_after", "for how long a broker may be gone before an empty machine takes its place, as in 10 min; never", false, durationForm(&f.replaceAfter, time.Second)},
		{"throttle", "of what that one copies, as in 50 MB/s; none", false, throughputForm(&f.throttle)},
		{"leaders_back", "whether it moves leaders back to brokers that are in sync again; true, but false with restart: strimzi", false, flagForm(&f.leadersBack)},
		{"max_broken", "with more brokers gone it restarts and replaces none; one less than the highest replication factor, but no limit with restart: strimzi unless it replaces brokers", false, wholeForm(&f.mostBroken, 1, maxBrokers)},
	}}
}
