package parse

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Upper limits on the counts in a scenario. Each is far above realistic values, and far below what
// would overflow or exhaust memory before the run starts.
const (
	maxReplications = 10_000_000
	maxClusters     = 100
	maxBrokers      = 10_000 // maximum number of brokers in all clusters together
	maxControllers  = 15
	maxPartitions   = 1_000_000 // maximum number of partitions, per topic and in total
	maxReplicas     = 32        // maximum replication factor; equals kafka.MaxReplicas, as replica sets are 32-bit masks
	maxTopics       = 100_000
	maxClients      = 100_000 // maximum number of instances per producer or members per group
	maxThreads      = 10_000
	maxServices     = 1_000
	maxCallRetries  = 100 // maximum number of retries per service call
	maxRecordKeys   = 1_000_000_000
	maxListEntries  = 100_000 // maximum length of the producers, consumers, faults and objectives lists
	maxRecordSize   = unit.GiB
)

// rawScenario is a scenario as written in the file, before defaults are applied and references are
// resolved.
type rawScenario struct {
	name, description              yamlValue[string]
	duration, drainTimeout, warmup yamlValue[time.Duration]
	runCount                       yamlValue[int]
	seed                           yamlValue[uint64]
	precisionTarget                yamlValue[rawPrecisionTarget]
	cluster                        yamlValue[rawCluster]
	clusters                       yamlValue[[]namedValue[rawCluster]]
	topics                         yamlValue[[]yamlValue[rawTopic]]
	needsTopics                    bool // whether the topics key is required, which it is unless there are services
	producers                      yamlValue[[]yamlValue[rawProducer]]
	consumers                      yamlValue[[]yamlValue[rawConsumerGroup]]
	users                          yamlValue[[]yamlValue[rawUser]]
	services                       yamlValue[[]namedValue[rawService]]
	requestSources                 yamlValue[[]yamlValue[rawRequestSource]]
	faults                         yamlValue[[]yamlValue[rawFault]]
	objectives, expectations       yamlValue[[]yamlValue[string]]
	alertRuleFiles                 yamlValue[[]yamlValue[string]]
	scrapeConfig                   yamlValue[rawScrapeConfig]
}

func scenarioSchema(f *rawScenario) mapSchema {
	return mapSchema{"the scenario", []mapField{
		{"scenario", "the scenario's name", true, nameDecoder(&f.name)},
		{"description", "what happens in it, in a sentence or two", false, stringDecoder(&f.description)},
		{"duration", "how long there is load, as in 2 min", true, durationDecoder(&f.duration, 1)},
		{"drain", "how long to wait after it for what is still under way; 60 s", false, durationDecoder(&f.drainTimeout, 0)},
		{"warmup", "what latency, lag and stall figures leave out at the start; 0 s", false, durationDecoder(&f.warmup, 0)},
		{"replications", "how many times to run it with other random numbers; 20", false, intDecoder(&f.runCount, 1, maxReplications)},
		{"seed", "what all random numbers follow from; 1", false, seedDecoder(&f.seed)},
		{"precision", "replicate until this is known well enough", false, mapDecoder(&f.precisionTarget, precisionSchema)},
		{"cluster", "the Kafka cluster", false, mapDecoder(&f.cluster, clusterSchema)},
		{"clusters", "several Kafka clusters by name, instead of cluster", false, namedMapDecoder(&f.clusters, maxClusters, clusterSchema)},
		{"topics", "the topics, as in [{name: events, partitions: 12, replication_factor: 3}]; services may do without", f.needsTopics, topicListSchema().decoder(&f.topics)},
		{"producers", "who writes", false, producerListSchema().decoder(&f.producers)},
		{"consumers", "the consumer groups", false, consumerListSchema().decoder(&f.consumers)},
		{"users", "who clients log in as, with the quotas that they share, as in [{name: analytics, config: {consumer_byte_rate: 10 MB/s}}] or [{from: users.yaml}]", false, listDecoder(&f.users, maxListEntries, userDecoder)},
		{"services", "services and stores around Kafka by name, as in {cassandra: {instances: 12, threads: 128, time: 2 ms}}", false, namedMapDecoder(&f.services, maxServices, serviceSchema)},
		{"requests", "who calls them from outside, as in [{name: devices, to: playback, rate: 4000/s, timeout: 5 s}]", false, listDecoder(&f.requestSources, maxListEntries, requestSourceDecoder)},
		{"faults", "what breaks, and when", false, listDecoder(&f.faults, maxListEntries, faultDecoder)},
		{"alerts", "files of Prometheus' rules that are evaluated in each run, as in [rules.yaml]", false, listDecoder(&f.alertRuleFiles, maxRuleFiles, stringDecoder)},
		{"scrape", "how Prometheus scrapes the cluster for them", false, mapDecoder(&f.scrapeConfig, scrapeConfigSchema)},
		{"objectives", "what must hold, as in durability.acked.nines >= 5", false, listDecoder(&f.objectives, maxListEntries, stringDecoder)},
		{"expect", "what the model should show, for tests of the scenario: written as objectives, and no verdict", false, listDecoder(&f.expectations, maxListEntries, stringDecoder)},
	}}
}

type rawPrecisionTarget struct {
	metric           yamlValue[string]
	relativeError    yamlValue[float64]
	maxWallClockTime yamlValue[time.Duration]
}

func precisionSchema(f *rawPrecisionTarget) mapSchema {
	return mapSchema{"precision", []mapField{
		{"metric", "whose interval is to become narrow", true, stringDecoder(&f.metric)},
		{"relative_error", "half the width of the interval over the estimate, as in 10 %", true, ratioDecoder(&f.relativeError, 0.0001, 1)},
		{"max_time", "when to stop at the latest, by the clock on the wall; 60 s", false, durationDecoder(&f.maxWallClockTime, time.Millisecond)},
	}}
}

type rawCluster struct {
	kafkaVersion    yamlValue[scenario.Version]
	brokerCount     yamlValue[int]
	brokerList      yamlValue[[]yamlValue[rawBroker]]
	controllerCount yamlValue[int]
	// controllerList holds the dedicated controllers if the file lists them individually.
	controllerList yamlValue[[]yamlValue[rawController]]
	voterCount     yamlValue[int]
	rackCount      yamlValue[int]
	rackNames      yamlValue[[]yamlValue[string]]
	hardware       rawHardware
	features       yamlValue[rawFeatureFlags]
	config         yamlValue[[]scenario.Setting]
	manifestPath   yamlValue[string]
	operator       yamlValue[rawOperator]
	isBalanced     yamlValue[bool]
	hasFullLogs    yamlValue[bool]
}

func clusterSchema(f *rawCluster) mapSchema {
	return mapSchema{"a cluster", []mapField{
		{"kafka", "whose behaviour it has, as in \"4.3\"; 3.x has that of 4.0; 4.3", false, versionDecoder(&f.kafkaVersion)},
		{"brokers", "how many brokers, or a list with rack and hardware of each", true, unionDecoder{
			scalar: intDecoder(&f.brokerCount, 1, maxBrokers),
			list: listDecoder(&f.brokerList, maxBrokers, func(b *yamlValue[rawBroker]) decoder {
				return mapDecoder(b, brokerSchema)
			}),
		}.toDecoder()},
		{"controllers", "how many dedicated controllers, or a list with the rack of each, or 0 for brokers that are controllers too; 1", false, unionDecoder{
			scalar: intDecoder(&f.controllerCount, 0, maxControllers),
			list: listDecoder(&f.controllerList, maxControllers, func(c *yamlValue[rawController]) decoder {
				return mapDecoder(c, controllerSchema)
			}),
		}.toDecoder()},
		{"voters", "how many brokers are controllers too, where controllers is 0; 3, or 1 of fewer brokers", false, intDecoder(&f.voterCount, 1, maxBrokers)},
		{"racks", "how many racks, or their names; brokers are spread over them in turn", false, unionDecoder{
			scalar: intDecoder(&f.rackCount, 1, maxBrokers),
			list:   listDecoder(&f.rackNames, maxBrokers, nameDecoder),
		}.toDecoder()},
		{"leaders", "how replicas and preferred leaders are placed: kafka, as when a topic is created, or balanced, evenly over the brokers as Cruise Control leaves them; kafka", false, enumDecoder(&f.isBalanced,
			enumChoice[bool]{"kafka", false}, enumChoice[bool]{"balanced", true})},
		{"logs", "what the logs hold at the start: empty, or full, which is what their retention keeps at the mean rate (7 days if it is unlimited); empty", false, enumDecoder(&f.hasFullLogs,
			enumChoice[bool]{"empty", false}, enumChoice[bool]{"full", true})},
		{"hardware", "the machine that each broker runs on: a profile's name or file, or a map; container", false, hardwareDecoder(&f.hardware)},
		{"features", "Kafka's feature flags", false, mapDecoder(&f.features, featureFlagsSchema)},
		{"config", "broker settings under Kafka's names, as in {num.replica.fetchers: 1}", false, configDecoder(&f.config)},
		{"from", "a file that says the rest: Kafka and KafkaNodePools of Strimzi; keys beside it come first", false, stringDecoder(&f.manifestPath)},
		{"operator", "who restarts and replaces its brokers, as in {restart: in_sync, replace_after: 10 min}; nobody", false, mapDecoder(&f.operator, operatorSchema)},
	}}
}

type rawBroker struct {
	rack     yamlValue[string]
	hardware rawHardware
}

func brokerSchema(f *rawBroker) mapSchema {
	return mapSchema{"a broker", []mapField{
		{"rack", "the rack that it stands in", false, nameDecoder(&f.rack)},
		{"hardware", "the machine that it runs on; the cluster's", false, hardwareDecoder(&f.hardware)},
	}}
}

type rawController struct{ rack yamlValue[string] }

func controllerSchema(f *rawController) mapSchema {
	return mapSchema{"a controller", []mapField{
		{"rack", "the rack that it stands in; without one, the racks in turn", false, nameDecoder(&f.rack)},
	}}
}

// rawHardware is the hardware key: a profile name or an inline map.
type rawHardware struct {
	profileName    yamlValue[string]
	inlineSettings yamlValue[[]scenario.Setting]
}

func hardwareDecoder(f *rawHardware) decoder {
	return unionDecoder{scalar: stringDecoder(&f.profileName), object: settingsDecoder(&f.inlineSettings)}.toDecoder()
}

type rawFeatureFlags struct {
	elrEnabled      yamlValue[bool]
	elrFeatureLevel yamlValue[int]
	metadataHasELR  yamlValue[bool] // whether the metadata.version enables eligible leader replicas
}

func featureFlagsSchema(f *rawFeatureFlags) mapSchema {
	return mapSchema{"features", []mapField{
		{"eligible_leader_replicas", "KIP-966: on by default from 4.1", false, boolDecoder(&f.elrEnabled)},
		{"eligible.leader.replicas.version", "the same as a level, as kafka-features tells it", false, intDecoder(&f.elrFeatureLevel, 0, 1)},
		{"metadata.version", "the cluster's, as in 4.0-IV3, if it is older than its brokers", false, metadataVersionDecoder(&f.metadataHasELR)},
	}}
}

func topicListSchema() repeatableList[rawTopic] {
	return repeatableList[rawTopic]{
		maxTopics, func(t *yamlValue[rawTopic]) decoder { return mapDecoder(t, topicSchema) },
		func(t *rawTopic) (*repeatInfo, *yamlValue[string]) { return &t.repeatInfo, &t.name },
	}
}

type rawTopic struct {
	repeatInfo
	name, cluster     yamlValue[string]
	partitions        yamlValue[int]
	replicationFactor yamlValue[int]
	assignment        yamlValue[[]yamlValue[[]yamlValue[int]]]
	config            yamlValue[[]scenario.Setting]
	manifestPath      yamlValue[string]
}

func topicSchema(f *rawTopic) mapSchema {
	return mapSchema{"a topic", []mapField{
		{"name", "what producers, consumers and faults call it", true, namePatternDecoder(&f.name)},
		repeatCountField(&f.repeatInfo, "topics"),
		{"cluster", "which of clusters it is in", false, nameDecoder(&f.cluster)},
		{"partitions", "how many partitions it has", false, intDecoder(&f.partitions, 1, maxPartitions)},
		{"replication_factor", "on how many brokers each partition is", false, intDecoder(&f.replicationFactor, 1, maxReplicas)},
		{
			"assignment", "the brokers of each partition, preferred leader first, as in [[1, 2, 3], [2, 3, 1]]; Kafka's own", false,
			listDecoder(&f.assignment, maxPartitions, func(p *yamlValue[[]yamlValue[int]]) decoder {
				return listDecoder(p, maxReplicas, func(b *yamlValue[int]) decoder { return intDecoder(b, 1, maxBrokers) })
			}),
		},
		{"config", "topic settings under Kafka's names, as in {min.insync.replicas: 2}", false, configDecoder(&f.config)},
		{"from", "a file with KafkaTopics of Strimzi, for each of which this stands; keys beside it come first", false, stringDecoder(&f.manifestPath)},
	}}
}

type rawScrapeConfig struct {
	interval         yamlValue[time.Duration]
	labels, jobNames yamlValue[[]scenario.Setting]
}

func scrapeConfigSchema(f *rawScrapeConfig) mapSchema {
	return mapSchema{"scrape", []mapField{
		{"interval", "between two scrapes, and two evaluations of a group of rules without an interval of its own; 15 s", false, durationDecoder(&f.interval, time.Second)},
		{"labels", "what your Prometheus adds to every series, as in {namespace: prod, env: eu}", false, settingsDecoder(&f.labels)},
		{"jobs", "your names of the jobs, as in {kafka: brokers, kafka-exporter: lag}", false, settingsDecoder(&f.jobNames)},
	}}
}

// maxRuleFiles limits the number of Prometheus rule files in a scenario.
const maxRuleFiles = 1000

type rawOperator struct {
	usesStrimziRestart       yamlValue[bool]
	restartPause             yamlValue[rawRestartPause]
	brokerReplacementDelay   yamlValue[time.Duration]
	replicationThrottle      yamlValue[unit.ByteRate]
	restoresPreferredLeaders yamlValue[bool]
	maxBrokersDown           yamlValue[int]
}

type rawRestartPause struct{ pause yamlValue[time.Duration] }

const restartKeyDescription = "when a rolling_restart stops the next broker: in_sync, once nothing is under-replicated; strimzi, as soon as " +
	"its partitions keep min.insync.replicas without it; or {pause: 30 s} after the last one's return; in_sync"

func operatorSchema(f *rawOperator) mapSchema {
	return mapSchema{"an operator", []mapField{
		{"restart", restartKeyDescription, false, unionDecoder{
			scalar: enumDecoder(&f.usesStrimziRestart, enumChoice[bool]{"in_sync", false}, enumChoice[bool]{"strimzi", true}),
			object: mapDecoder(&f.restartPause, func(p *rawRestartPause) mapSchema {
				return mapSchema{"a restart", []mapField{{"pause", "from the return of one broker to the stop of the next one, as in 30 s", true, durationDecoder(&p.pause, 0)}}}
			}),
		}.toDecoder()},
		{"replace_after", "for how long a broker may be gone before an empty machine takes its place, as in 10 min; never", false, durationDecoder(&f.brokerReplacementDelay, time.Second)},
		{"throttle", "of what that one copies, as in 50 MB/s; none", false, throughputDecoder(&f.replicationThrottle)},
		{"leaders_back", "whether it moves leaders back to brokers that are in sync again; true, but false with restart: strimzi", false, boolDecoder(&f.restoresPreferredLeaders)},
		{"max_broken", "with more brokers gone it restarts and replaces none; one less than the highest replication factor, but no limit with restart: strimzi unless it replaces brokers", false, intDecoder(&f.maxBrokersDown, 1, maxBrokers)},
	}}
}
