package parse

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

func producerListSchema() repeatableList[rawProducer] {
	return repeatableList[rawProducer]{
		maxListEntries, producerDecoder,
		func(p *rawProducer) (*repeatInfo, *yamlValue[string]) { return &p.repeatInfo, &p.name },
	}
}

// rawLoad holds the rate and record size of a producer or request source, as written in the file.
type rawLoad struct {
	rate                   yamlValue[unit.Rate]
	rateCurve              yamlValue[rawRateCurve]
	recordSize             yamlValue[unit.Bytes]
	recordSizeDistribution yamlValue[rawRecordSize]
	meanRecordSize         unit.Bytes // mean size of a record, for converting bytes/s to records/s
}

// rateDecoder decodes the rate key, which is either a constant rate or a rate curve.
func (f *rawLoad) rateDecoder() decoder {
	return unionDecoder{
		scalar: recordRateDecoder(&f.rate, f.meanRecordSize),
		object: mapDecoder(&f.rateCurve, func(c *rawRateCurve) mapSchema {
			c.meanRecordSize = f.meanRecordSize
			return rateCurveSchema(c)
		}),
	}.toDecoder()
}

func (f *rawLoad) recordSizeDecoder() decoder {
	return unionDecoder{scalar: sizeDecoder(&f.recordSize, maxRecordSize), object: mapDecoder(&f.recordSizeDistribution, recordSizeSchema)}.toDecoder()
}

type rawProducer struct {
	repeatInfo
	name, topic, cluster        yamlValue[string]
	user                        yamlValue[string]
	topics                      yamlValue[[]yamlValue[string]]
	hasOnlySettings             bool // whether the entry only holds producer settings for a consumer group or service
	needsRecordSize, needsTopic bool // whether record_size and topic are required keys
	needsRate                   bool // whether rate is a required key
	standbyTarget               yamlValue[rawStandbyTarget]
	instanceCount               yamlValue[int]
	zones                       rawZones
	rawLoad
	compressionRatio      yamlValue[float64]
	arrivalProcess        yamlValue[scenario.ArrivalProcess]
	hasNoRecordKeys       yamlValue[bool]
	keys                  yamlValue[rawRecordKeys]
	transactions          yamlValue[rawTransactions]
	clientLibrary         yamlValue[scenario.Client]
	partitioner           yamlValue[scenario.Partitioner]
	config, clientOptions yamlValue[[]scenario.Setting]
}

func producerSchema(f *rawProducer) mapSchema {
	return mapSchema{"a producer", []mapField{
		{"name", "what faults and overrides call it", true, namePatternDecoder(&f.name)},
		repeatCountField(&f.repeatInfo, "producers, each with this rate,"),
		{"topic", "the topic that it writes to", f.needsTopic, referenceDecoder(&f.topic)},
		{"topics", "several topics that share its rate evenly, instead of topic, as in [plays, searches]", false, listDecoder(&f.topics, maxTopics, referenceDecoder)},
		{"cluster", "which of clusters the topic is in, if several have one of that name", false, nameDecoder(&f.cluster)},
		{"standby", "where new records go while nothing is acknowledged, as in {topic: events, after: 30 s, back: 10 min}", false, mapDecoder(&f.standbyTarget, standbySchema)},
		{"instances", "how many equal clients share the rate; 1", false, intDecoder(&f.instanceCount, 1, maxClients)},
		f.zones.field("instances"),
		{"rate", "of all instances together, as in 2000/s for records or 60 MB/s for their bytes, or a curve", f.needsRate, f.rateDecoder()},
		{"record_size", "of a serialized record before compression, as in 1 KiB, or {mean: 1 KiB, p99: 8 KiB}; rates in bytes are also before compression", f.needsRecordSize, f.recordSizeDecoder()},
		{"compression_ratio", compressionRatioDoc, false, floatDecoder(&f.compressionRatio, 1, maxCompressionRatio)},
		{"arrivals", "how records are spread over time; after_ack: each instance sends the next one when the last is acknowledged, at rate at most; poisson", false, enumDecoder(&f.arrivalProcess,
			enumChoice[scenario.ArrivalProcess]{"poisson", scenario.PoissonArrivals}, enumChoice[scenario.ArrivalProcess]{"even", scenario.EvenlySpacedArrivals}, enumChoice[scenario.ArrivalProcess]{"after_ack", scenario.SendAfterAck})},
		{"keys", "none, or as in {count: 10000, skew: 0.9}; none", false, unionDecoder{
			scalar: enumDecoder(&f.hasNoRecordKeys, enumChoice[bool]{"none", true}), object: mapDecoder(&f.keys, recordKeysSchema),
		}.toDecoder()},
		{"transactions", "it writes in transactions, as in {every: 100 ms}; none, unless config has a transactional.id", false, mapDecoder(&f.transactions, transactionsSchema)},
		{"client", "whose defaults and habits it has; java", false, clientLibraryDecoder(&f.clientLibrary)},
		{"partitioner", "where records without a key go; default", false, enumDecoder(&f.partitioner,
			enumChoice[scenario.Partitioner]{"default", scenario.DefaultPartitioner},
			enumChoice[scenario.Partitioner]{"avoid_under_replicated", scenario.AvoidUnderReplicated},
			enumChoice[scenario.Partitioner]{"avoid_unavailable", scenario.AvoidUnavailable})},
		{"user", "which of users it logs in as, whose quotas it shares; none", false, nameDecoder(&f.user)},
		{"config", "producer settings under Kafka's names, as in {acks: all, linger.ms: 5}", false, configDecoder(&f.config)},
		{"client_options", "franz-go's own settings in snake_case", false, settingsDecoder(&f.clientOptions)},
	}}
}

// producerDecoder decodes a producer. Before decoding, it determines which keys are required and
// reads the mean record size, which is needed to convert bytes/s to records/s. An entry with
// neither a topic nor a rate only holds producer settings for a consumer group that forwards
// records.
func producerDecoder(dst *yamlValue[rawProducer]) decoder {
	f := mapDecoder(dst, producerSchema)
	read := f.decode
	f.decode = func(r *parser, label string, n *node) {
		p := &dst.val
		p.hasOnlySettings = n.get("topic") == nil && n.get("topics") == nil && n.get("rate") == nil
		p.needsRecordSize, p.needsTopic, p.meanRecordSize = !p.hasOnlySettings, !p.hasOnlySettings && n.get("topics") == nil, peekMeanRecordSize(n)
		arrivals := n.get("arrivals")
		p.needsRate = p.needsRecordSize && (arrivals == nil || arrivals.text != "after_ack")
		read(r, label, n)
	}
	return f
}

func clientLibraryDecoder(dst *yamlValue[scenario.Client]) decoder {
	return enumDecoder(dst, enumChoice[scenario.Client]{"java", scenario.Java}, enumChoice[scenario.Client]{"franz-go", scenario.FranzGo})
}

type rawRecordSize struct{ mean, p99 yamlValue[unit.Bytes] }

func recordSizeSchema(f *rawRecordSize) mapSchema {
	return mapSchema{"record_size", []mapField{
		{"mean", "the mean of a lognormal distribution, as in 1 KiB", true, sizeDecoder(&f.mean, maxRecordSize)},
		{"p99", "its 99th percentile, as in 8 KiB", true, sizeDecoder(&f.p99, maxRecordSize)},
	}}
}

type rawRecordKeys struct {
	count        yamlValue[int]
	zipfExponent yamlValue[float64]
}

func recordKeysSchema(f *rawRecordKeys) mapSchema {
	return mapSchema{"keys", []mapField{
		{"count", "how many different keys there are", true, intDecoder(&f.count, 1, maxRecordKeys)},
		{"skew", "the exponent of Zipf's law: 0 means that all keys are equally frequent; 0", false, floatDecoder(&f.zipfExponent, 0, 10)},
	}}
}

func consumerListSchema() repeatableList[rawConsumerGroup] {
	return repeatableList[rawConsumerGroup]{
		maxListEntries, func(c *yamlValue[rawConsumerGroup]) decoder { return mapDecoder(c, consumerGroupSchema) },
		func(c *rawConsumerGroup) (*repeatInfo, *yamlValue[string]) { return &c.repeatInfo, &c.groupName },
	}
}

type rawConsumerGroup struct {
	repeatInfo
	groupName, cluster, user   yamlValue[string]
	topics                     yamlValue[[]yamlValue[string]]
	memberCount, membersPerPod yamlValue[int]
	protocol                   yamlValue[scenario.Protocol]
	processing                 yamlValue[rawProcessing]
	hasFramework               yamlValue[bool] // whether the framework: key (streams, connect or spring) is set
	commitMode                 yamlValue[scenario.CommitMode]
	deliveryGuarantee          yamlValue[scenario.Delivery]
	clientLibrary              yamlValue[scenario.Client]
	config, clientOptions      yamlValue[[]scenario.Setting]
	autoscaler                 yamlValue[rawAutoscaler]
	startupTime                yamlValue[time.Duration]
	forwardTarget              yamlValue[rawForwardTarget]
	stateStore                 yamlValue[rawConsumerState]
	nodePool                   yamlValue[rawNodePool]
	zones                      rawZones
}

func consumerGroupSchema(f *rawConsumerGroup) mapSchema {
	return mapSchema{"a consumer group", []mapField{
		{"group", "its name", true, namePatternDecoder(&f.groupName)},
		repeatCountField(&f.repeatInfo, "groups"),
		{"cluster", "which of clusters the topics are in, if several have such topics", false, nameDecoder(&f.cluster)},
		{"topics", "what it reads, as in [events]", true, listDecoder(&f.topics, maxTopics, referenceDecoder)},
		{"members", "how many members it has; with an autoscaler, at the start; beside concurrency, how many pods", false, intDecoder(&f.memberCount, 1, maxClients)},
		{"concurrency", "how many members each pod runs; members, the autoscaler and nodes then count pods; 1", false, intDecoder(&f.membersPerPod, 1, maxThreads)},
		f.zones.field("pods"),
		{"protocol", "how it rebalances; cooperative for franz-go, eager for java", false, enumDecoder(&f.protocol,
			enumChoice[scenario.Protocol]{"eager", scenario.Eager}, enumChoice[scenario.Protocol]{"cooperative", scenario.Cooperative}, enumChoice[scenario.Protocol]{"consumer", scenario.ConsumerProtocol})},
		{"processing", "the work on a record, as in {time: 0.5 ms, distribution: exponential, threads: 1}", true, mapDecoder(&f.processing, processingSchema)},
		{"commit", "when offsets are committed; after_processing", false, enumDecoder(&f.commitMode,
			enumChoice[scenario.CommitMode]{"after_processing", scenario.CommitAfterProcessing},
			enumChoice[scenario.CommitMode]{"after_each_poll", scenario.CommitAfterEachPoll},
			enumChoice[scenario.CommitMode]{"before_processing", scenario.CommitBeforeProcessing})},
		{"delivery", "what becomes of records whose member dies; exactly_once needs forward; at_least_once, unless commit says otherwise", false, enumDecoder(&f.deliveryGuarantee,
			enumChoice[scenario.Delivery]{"at_most_once", scenario.AtMostOnce}, enumChoice[scenario.Delivery]{"at_least_once", scenario.AtLeastOnce}, enumChoice[scenario.Delivery]{"exactly_once", scenario.ExactlyOnce})},
		{"client", "whose defaults and habits it has; java", false, clientLibraryDecoder(&f.clientLibrary)},
		{"framework", "what its members are built with: its defaults, and what it does when they leave; none", false, enumDecoder(&f.hasFramework,
			enumChoice[bool]{"streams", true}, enumChoice[bool]{"connect", true}, enumChoice[bool]{"spring", true})},
		{"user", "which of users its members log in as, whose quotas they share; none", false, nameDecoder(&f.user)},
		{"config", "consumer settings under Kafka's names, as in {session.timeout.ms: 10000}", false, configDecoder(&f.config)},
		{"client_options", "franz-go's own settings in snake_case", false, settingsDecoder(&f.clientOptions)},
		{"autoscaler", "what changes the number of members", false, autoscalerDecoder(&f.autoscaler)},
		{"startup", "how long a member takes from the start of its process until it joins, as in 20 s; 0 s", false, durationDecoder(&f.startupTime, 0)},
		{"nodes", "the machines that its members run on and have to wait for, as in {members: 8, start: 3 min, spare: 1}; there is always room", false, mapDecoder(&f.nodePool, nodePoolSchema)},
		{"forward", "the topic into which it copies what it reads, of another cluster too", false, forwardDecoder(&f.forwardTarget)},
		{"state", "what it keeps and must load again, as in {size: 20 GB, checkpoint: 1 min}", false, mapDecoder(&f.stateStore, consumerStateSchema)},
	}}
}

type rawProcessing struct {
	meanTime, p99Time yamlValue[time.Duration]
	distribution      yamlValue[scenario.Distribution]
	threads           yamlValue[int]
	calledServices    yamlValue[[]yamlValue[string]]
	failures          yamlValue[rawProcessingFailures]
	onFailure         yamlValue[scenario.FailureAction]
	retries           yamlValue[rawRetries]
}

func processingSchema(f *rawProcessing) mapSchema {
	return mapSchema{"processing", []mapField{
		{"time", "the mean time that a record takes a thread, as in 0.5 ms", true, durationDecoder(&f.meanTime, 0)},
		{"distribution", "how it varies; fixed", false, enumDecoder(&f.distribution,
			enumChoice[scenario.Distribution]{"fixed", scenario.FixedDistribution}, enumChoice[scenario.Distribution]{"exponential", scenario.ExponentialDistribution}, enumChoice[scenario.Distribution]{"lognormal", scenario.LognormalDistribution})},
		{"p99", "its 99th percentile, if it is lognormal", false, durationDecoder(&f.p99Time, 1)},
		{"threads", "how many records a member works on at a time; 1", false, intDecoder(&f.threads, 1, maxThreads)},
		{"calls", "the services that each record waits for, one after the other, as in [cassandra, evcache]; none", false, serviceCallsDecoder(&f.calledServices)},
		{"failures", "records whose processing fails, as in {share: 0.5 %, lasts: 20 s}; none", false, mapDecoder(&f.failures, processingFailuresSchema)},
		{"on_failure", "what a member does with such a record, and with one for which a call fails: tries again while the partition waits, goes on without it, or puts it aside; block", false, enumDecoder(&f.onFailure, onFailureChoices()...)},
		{"retries", "when it tries again, as in {after: [10 s, 1 min], then: dead_letter}; with block at once, until it succeeds", false, mapDecoder(&f.retries, retriesSchema)},
	}}
}

type rawRateCurve struct {
	shape             yamlValue[scenario.RateShape]
	rate              yamlValue[unit.Rate]
	peakRate          yamlValue[unit.Rate]
	peakToTroughRatio yamlValue[float64]
	period            yamlValue[time.Duration]
	phaseShift        yamlValue[time.Duration]
	weekendFactor     yamlValue[float64]
	rateSteps         yamlValue[[]yamlValue[rawRatePoint]]
	tracePoints       yamlValue[[]yamlValue[rawRatePoint]]
	traceFile         yamlValue[string]
	traceColumn       yamlValue[string]
	bursts            yamlValue[[]yamlValue[rawBurst]]
	meanRecordSize    unit.Bytes // mean size of a record, for converting bytes/s to records/s
	isTraceInBytes    bool       // whether the trace file holds bytes/s rather than records/s
}

func rateCurveSchema(f *rawRateCurve) mapSchema {
	point := func(p *yamlValue[rawRatePoint]) decoder {
		return mapDecoder(p, func(p *rawRatePoint) mapSchema { return ratePointSchema(p, f.meanRecordSize) })
	}
	return mapSchema{"a rate", []mapField{
		{"shape", "one of constant, diurnal, steps, trace", true, enumDecoder(&f.shape,
			enumChoice[scenario.RateShape]{"constant", scenario.ConstantRate}, enumChoice[scenario.RateShape]{"diurnal", scenario.DiurnalRate}, enumChoice[scenario.RateShape]{"steps", scenario.StepRate}, enumChoice[scenario.RateShape]{"trace", scenario.TraceRate})},
		{"rate", "constant: the rate, as in 2000/s", false, recordRateDecoder(&f.rate, f.meanRecordSize)},
		{"peak", "diurnal: the highest rate, as in 1M/s", false, recordRateDecoder(&f.peakRate, f.meanRecordSize)},
		{"peak_to_trough", "diurnal: the highest rate over the lowest", false, floatDecoder(&f.peakToTroughRatio, 1, 1e6)},
		{"period", "diurnal: from one peak to the next; 24 h", false, durationDecoder(&f.period, time.Second)},
		{"phase", "diurnal: the peak is at period/2 + phase; 0 h", false, signedDurationDecoder(&f.phaseShift)},
		{"weekend", "diurnal: what the rate is multiplied by on days 6 and 7 of a week; 1", false, ratioDecoder(&f.weekendFactor, 0, 100)},
		{"steps", "steps: as in [{at: 0 s, rate: 100/s}, {at: 1 min, rate: 200/s}]", false, listDecoder(&f.rateSteps, maxTracePoints, point)},
		{"points", "trace: as steps, with straight lines between the points", false, listDecoder(&f.tracePoints, maxTracePoints, point)},
		{"file", "trace: a file with a time and a rate in each line, as spreadsheets save it, or what Prometheus answers to query_range", false, stringDecoder(&f.traceFile)},
		{"column", "trace: which column of the file, by its heading; the only one with a rate", false, stringDecoder(&f.traceColumn)},
		{
			"bursts", "short peaks on top, as in [{at: 3 h, factor: 3, rise: 1 min, hold: 10 min, decay: 5 min}]", false,
			listDecoder(&f.bursts, maxListEntries, func(b *yamlValue[rawBurst]) decoder { return mapDecoder(b, burstSchema) }),
		},
	}}
}

type rawRatePoint struct {
	at   yamlValue[time.Duration]
	rate yamlValue[unit.Rate]
}

func ratePointSchema(f *rawRatePoint, meanRecordSize unit.Bytes) mapSchema {
	return mapSchema{"a point of a rate", []mapField{
		{"at", "the time, as in 1 min", true, durationDecoder(&f.at, 0)},
		{"rate", "the rate, as in 100/s or 5 MB/s", true, recordRateDecoder(&f.rate, meanRecordSize)},
	}}
}

type rawBurst struct {
	startTime, riseTime, holdTime, decayTime yamlValue[time.Duration]
	rateMultiplier                           yamlValue[float64]
}

func burstSchema(f *rawBurst) mapSchema {
	return mapSchema{"a burst", []mapField{
		{"at", "when it begins, as in 3 h", true, durationDecoder(&f.startTime, 0)},
		{"factor", "what the rate is multiplied by at its height", true, floatDecoder(&f.rateMultiplier, 0, 1e6)},
		{"rise", "how long it takes to reach that; 0 s", false, durationDecoder(&f.riseTime, 0)},
		{"hold", "how long it stays there", true, durationDecoder(&f.holdTime, 0)},
		{"decay", "how long it takes to end; 0 s", false, durationDecoder(&f.decayTime, 0)},
	}}
}

const (
	maxCompressionRatio = 1000
	compressionRatioDoc = "uncompressed size divided by compressed size, as in 2.5; use 1 if rate and record_size were measured at the brokers, " +
		"after compression; assumed to be 2.5 for gzip and zstd, and 1.67 for lz4 and snappy"
)

type rawTransactions struct{ commitInterval yamlValue[time.Duration] }

func transactionsSchema(f *rawTransactions) mapSchema {
	return mapSchema{"transactions", []mapField{
		{"every", "how often the application commits; 100 ms", false, durationDecoder(&f.commitInterval, time.Millisecond)},
	}}
}
