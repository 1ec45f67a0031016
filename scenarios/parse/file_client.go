package parse

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

func producerSeries() series[fileProducer] {
	return series[fileProducer]{
		maxEntries, producerForm,
		func(p *fileProducer) (*alike, *value[string]) { return &p.alike, &p.name },
	}
}

// fileLoad is how much somebody sends, and how large.
type fileLoad struct {
	rate        value[unit.Rate]
	curve       value[fileCurve]
	recordSize  value[unit.Bytes]
	recordSizes value[fileRecordSize]
	record      unit.Bytes // the mean size, for rates in bytes
}

// rateForm is a rate, or a curve.
func (f *fileLoad) rateForm() form {
	return eitherForm{
		scalar: loadForm(&f.rate, f.record),
		object: mapForm(&f.curve, func(c *fileCurve) shape {
			c.record = f.record
			return curveShape(c)
		}),
	}.form()
}

func (f *fileLoad) sizeForm() form {
	return eitherForm{scalar: sizeForm(&f.recordSize, maxRecord), object: mapForm(&f.recordSizes, recordSizeShape)}.form()
}

type fileProducer struct {
	alike
	name, topic, cluster value[string]
	user                 value[string]
	topics               value[[]value[string]]
	copies               bool // it says only how a group writes what it forwards
	offers, alone        bool // else it needs a record_size, and a topic if it names no topics
	paced                bool // it needs a rate
	standby              value[fileStandby]
	instances            value[int]
	fileLoad
	compression     value[float64]
	arrivals        value[scenario.Arrivals]
	keyless         value[bool]
	keys            value[fileKeys]
	transactions    value[fileTransactions]
	client          value[scenario.Client]
	partitioner     value[scenario.Partitioner]
	config, options value[[]scenario.Setting]
}

func producerShape(f *fileProducer) shape {
	return shape{"a producer", []field{
		{"name", "what faults and overrides call it", true, seriesForm(&f.name)},
		countField(&f.alike, "producers, each with this rate,"),
		{"topic", "the topic that it writes to", f.alone, referenceForm(&f.topic)},
		{"topics", "several topics that share its rate evenly, instead of topic, as in [plays, searches]", false, listForm(&f.topics, maxTopics, referenceForm)},
		{"cluster", "which of clusters the topic is in, if several have one of that name", false, nameForm(&f.cluster)},
		{"standby", "where new records go while nothing is acknowledged, as in {topic: events, after: 30 s, back: 10 min}", false, mapForm(&f.standby, standbyShape)},
		{"instances", "how many equal clients share the rate; 1", false, wholeForm(&f.instances, 1, maxClients)},
		{"rate", "of all instances together, as in 2000/s for records or 60 MB/s for their bytes, or a curve", f.paced, f.rateForm()},
		{"record_size", "of a serialized record before compression, as in 1 KiB, or {mean: 1 KiB, p99: 8 KiB}; rates in bytes are also before compression", f.offers, f.sizeForm()},
		{"compression_ratio", compressionRatioDoc, false, numberForm(&f.compression, 1, maxCompressionRatio)},
		{"arrivals", "how records are spread over time; after_ack: each instance sends the next one when the last is acknowledged, at rate at most; poisson", false, wordForm(&f.arrivals,
			word[scenario.Arrivals]{"poisson", scenario.Poisson}, word[scenario.Arrivals]{"even", scenario.Even}, word[scenario.Arrivals]{"after_ack", scenario.AfterAck})},
		{"keys", "none, or as in {count: 10000, skew: 0.9}; none", false, eitherForm{
			scalar: wordForm(&f.keyless, word[bool]{"none", true}), object: mapForm(&f.keys, keysShape),
		}.form()},
		{"transactions", "it writes in transactions, as in {every: 100 ms}; none, unless config has a transactional.id", false, mapForm(&f.transactions, transactionsShape)},
		{"client", "whose defaults and habits it has; java", false, clientForm(&f.client)},
		{"partitioner", "where records without a key go; default", false, wordForm(&f.partitioner,
			word[scenario.Partitioner]{"default", scenario.DefaultPartitioner},
			word[scenario.Partitioner]{"avoid_under_replicated", scenario.AvoidUnderReplicated},
			word[scenario.Partitioner]{"avoid_unavailable", scenario.AvoidUnavailable})},
		{"user", "which of users it logs in as, whose quotas it shares; none", false, nameForm(&f.user)},
		{"config", "producer settings under Kafka's names, as in {acks: all, linger.ms: 5}", false, configForm(&f.config)},
		{"client_options", "franz-go's own settings in snake_case", false, settingsForm(&f.options)},
	}}
}

// producerForm looks first at what decides how the rest is read: whether there are topics,
// so that none is missing, and how large the records are that a rate in bytes has. Without a topic and a
// rate it is that of a group that forwards what it reads.
func producerForm(dst *value[fileProducer]) form {
	f := mapForm(dst, producerShape)
	read := f.read
	f.read = func(r *reader, what string, n *node) {
		p := &dst.is
		p.copies = n.get("topic") == nil && n.get("topics") == nil && n.get("rate") == nil
		p.offers, p.alone, p.record = !p.copies, !p.copies && n.get("topics") == nil, meanRecord(n)
		arrivals := n.get("arrivals")
		p.paced = p.offers && (arrivals == nil || arrivals.text != "after_ack")
		read(r, what, n)
	}
	return f
}

func clientForm(dst *value[scenario.Client]) form {
	return wordForm(dst, word[scenario.Client]{"java", scenario.Java}, word[scenario.Client]{"franz-go", scenario.FranzGo})
}

type fileRecordSize struct{ mean, p99 value[unit.Bytes] }

func recordSizeShape(f *fileRecordSize) shape {
	return shape{"record_size", []field{
		{"mean", "the mean of a lognormal distribution, as in 1 KiB", true, sizeForm(&f.mean, maxRecord)},
		{"p99", "its 99th percentile, as in 8 KiB", true, sizeForm(&f.p99, maxRecord)},
	}}
}

type fileKeys struct {
	count value[int]
	skew  value[float64]
}

func keysShape(f *fileKeys) shape {
	return shape{"keys", []field{
		{"count", "how many different keys there are", true, wholeForm(&f.count, 1, maxKeys)},
		{"skew", "the exponent of Zipf's law: 0 means that all keys are equally frequent; 0", false, numberForm(&f.skew, 0, 10)},
	}}
}

func consumerSeries() series[fileConsumer] {
	return series[fileConsumer]{
		maxEntries, func(c *value[fileConsumer]) form { return mapForm(c, consumerShape) },
		func(c *fileConsumer) (*alike, *value[string]) { return &c.alike, &c.group },
	}
}

type fileConsumer struct {
	alike
	group, cluster, user value[string]
	topics               value[[]value[string]]
	members, concurrency value[int]
	protocol             value[scenario.Protocol]
	processing           value[fileProcessing]
	framework            value[bool] // its settings are in config by then
	commit               value[scenario.CommitMode]
	delivery             value[scenario.Delivery]
	client               value[scenario.Client]
	config, options      value[[]scenario.Setting]
	autoscaler           value[fileAutoscaler]
	startup              value[time.Duration]
	forward              value[fileForward]
	state                value[fileState]
	nodes                value[fileNodes]
}

func consumerShape(f *fileConsumer) shape {
	return shape{"a consumer group", []field{
		{"group", "its name", true, seriesForm(&f.group)},
		countField(&f.alike, "groups"),
		{"cluster", "which of clusters the topics are in, if several have such topics", false, nameForm(&f.cluster)},
		{"topics", "what it reads, as in [events]", true, listForm(&f.topics, maxTopics, referenceForm)},
		{"members", "how many members it has; with an autoscaler, at the start; beside concurrency, how many pods", false, wholeForm(&f.members, 1, maxClients)},
		{"concurrency", "how many members each pod runs; members, the autoscaler and nodes then count pods; 1", false, wholeForm(&f.concurrency, 1, maxThreads)},
		{"protocol", "how it rebalances; cooperative for franz-go, eager for java", false, wordForm(&f.protocol,
			word[scenario.Protocol]{"eager", scenario.Eager}, word[scenario.Protocol]{"cooperative", scenario.Cooperative}, word[scenario.Protocol]{"consumer", scenario.ConsumerProtocol})},
		{"processing", "the work on a record, as in {time: 0.5 ms, distribution: exponential, threads: 1}", true, mapForm(&f.processing, processingShape)},
		{"commit", "when offsets are committed; after_processing", false, wordForm(&f.commit,
			word[scenario.CommitMode]{"after_processing", scenario.CommitAfterProcessing},
			word[scenario.CommitMode]{"after_each_poll", scenario.CommitAfterEachPoll},
			word[scenario.CommitMode]{"before_processing", scenario.CommitBeforeProcessing})},
		{"delivery", "what becomes of records whose member dies; exactly_once needs forward; at_least_once, unless commit says otherwise", false, wordForm(&f.delivery,
			word[scenario.Delivery]{"at_most_once", scenario.AtMostOnce}, word[scenario.Delivery]{"at_least_once", scenario.AtLeastOnce}, word[scenario.Delivery]{"exactly_once", scenario.ExactlyOnce})},
		{"client", "whose defaults and habits it has; java", false, clientForm(&f.client)},
		{"framework", "what its members are built with: its defaults, and what it does when they leave; none", false, wordForm(&f.framework,
			word[bool]{"streams", true}, word[bool]{"connect", true}, word[bool]{"spring", true})},
		{"user", "which of users its members log in as, whose quotas they share; none", false, nameForm(&f.user)},
		{"config", "consumer settings under Kafka's names, as in {session.timeout.ms: 10000}", false, configForm(&f.config)},
		{"client_options", "franz-go's own settings in snake_case", false, settingsForm(&f.options)},
		{"autoscaler", "what changes the number of members", false, autoscalerForm(&f.autoscaler)},
		{"startup", "how long a member takes from the start of its process until it joins, as in 20 s; 0 s", false, durationForm(&f.startup, 0)},
		{"nodes", "the machines that its members run on and have to wait for, as in {members: 8, start: 3 min, spare: 1}; there is always room", false, mapForm(&f.nodes, nodesShape)},
		{"forward", "the topic into which it copies what it reads, of another cluster too", false, forwardForm(&f.forward)},
		{"state", "what it keeps and must load again, as in {size: 20 GB, checkpoint: 1 min}", false, mapForm(&f.state, stateShape)},
	}}
}

type fileProcessing struct {
	time, p99    value[time.Duration]
	distribution value[scenario.Distribution]
	threads      value[int]
	calls        value[[]value[string]]
	failures     value[fileFailures]
	onFailure    value[scenario.OnFailure]
	retries      value[fileRetries]
}

func processingShape(f *fileProcessing) shape {
	return shape{"processing", []field{
		{"time", "the mean time that a record takes a thread, as in 0.5 ms", true, durationForm(&f.time, 0)},
		{"distribution", "how it varies; fixed", false, wordForm(&f.distribution,
			word[scenario.Distribution]{"fixed", scenario.FixedTime}, word[scenario.Distribution]{"exponential", scenario.ExponentialTime}, word[scenario.Distribution]{"lognormal", scenario.LognormalTime})},
		{"p99", "its 99th percentile, if it is lognormal", false, durationForm(&f.p99, 1)},
		{"threads", "how many records a member works on at a time; 1", false, wholeForm(&f.threads, 1, maxThreads)},
		{"calls", "the services that each record waits for, one after the other, as in [cassandra, evcache]; none", false, callsForm(&f.calls)},
		{"failures", "records whose processing fails, as in {share: 0.5 %, lasts: 20 s}; none", false, mapForm(&f.failures, failuresShape)},
		{"on_failure", "what a member does with such a record, and with one for which a call fails: tries again while the partition waits, goes on without it, or puts it aside; block", false, wordForm(&f.onFailure, onFailures()...)},
		{"retries", "when it tries again, as in {after: [10 s, 1 min], then: dead_letter}; with block at once, until it succeeds", false, mapForm(&f.retries, retriesShape)},
	}}
}

type fileCurve struct {
	shape        value[scenario.Shape]
	rate         value[unit.Rate]
	peak         value[unit.Rate]
	peakToTrough value[float64]
	period       value[time.Duration]
	phase        value[time.Duration]
	weekend      value[float64]
	steps        value[[]value[fileRatePoint]]
	points       value[[]value[fileRatePoint]]
	file         value[string]
	column       value[string]
	bursts       value[[]value[fileBurst]]
	record       unit.Bytes // the mean size, for rates in bytes
	fileInBytes  bool       // set when the trace is resolved, if its file has bytes per second
}

func curveShape(f *fileCurve) shape {
	point := func(p *value[fileRatePoint]) form {
		return mapForm(p, func(p *fileRatePoint) shape { return ratePointShape(p, f.record) })
	}
	return shape{"a rate", []field{
		{"shape", "one of constant, diurnal, steps, trace", true, wordForm(&f.shape,
			word[scenario.Shape]{"constant", scenario.ConstantRate}, word[scenario.Shape]{"diurnal", scenario.DiurnalRate}, word[scenario.Shape]{"steps", scenario.StepRate}, word[scenario.Shape]{"trace", scenario.TraceRate})},
		{"rate", "constant: the rate, as in 2000/s", false, loadForm(&f.rate, f.record)},
		{"peak", "diurnal: the highest rate, as in 1M/s", false, loadForm(&f.peak, f.record)},
		{"peak_to_trough", "diurnal: the highest rate over the lowest", false, numberForm(&f.peakToTrough, 1, 1e6)},
		{"period", "diurnal: from one peak to the next; 24 h", false, durationForm(&f.period, time.Second)},
		{"phase", "diurnal: the peak is at period/2 + phase; 0 h", false, durationForm(&f.phase, 0)},
		{"weekend", "diurnal: what the rate is multiplied by on days 6 and 7 of a week; 1", false, ratioForm(&f.weekend, 0, 100)},
		{"steps", "steps: as in [{at: 0 s, rate: 100/s}, {at: 1 min, rate: 200/s}]", false, listForm(&f.steps, maxTracePoints, point)},
		{"points", "trace: as steps, with straight lines between the points", false, listForm(&f.points, maxTracePoints, point)},
		{"file", "trace: a file with a time and a rate in each line, as spreadsheets save it, or what Prometheus answers to query_range", false, textForm(&f.file)},
		{"column", "trace: which column of the file, by its heading; the only one with a rate", false, textForm(&f.column)},
		{
			"bursts", "short peaks on top, as in [{at: 3 h, factor: 3, rise: 1 min, hold: 10 min, decay: 5 min}]", false,
			listForm(&f.bursts, maxEntries, func(b *value[fileBurst]) form { return mapForm(b, burstShape) }),
		},
	}}
}

type fileRatePoint struct {
	at   value[time.Duration]
	rate value[unit.Rate]
}

func ratePointShape(f *fileRatePoint, record unit.Bytes) shape {
	return shape{"a point of a rate", []field{
		{"at", "the time, as in 1 min", true, durationForm(&f.at, 0)},
		{"rate", "the rate, as in 100/s or 5 MB/s", true, loadForm(&f.rate, record)},
	}}
}

type fileBurst struct {
	at, rise, hold, decay value[time.Duration]
	factor                value[float64]
}

func burstShape(f *fileBurst) shape {
	return shape{"a burst", []field{
		{"at", "when it begins, as in 3 h", true, durationForm(&f.at, 0)},
		{"factor", "what the rate is multiplied by at its height", true, numberForm(&f.factor, 0, 1e6)},
		{"rise", "how long it takes to reach that; 0 s", false, durationForm(&f.rise, 0)},
		{"hold", "how long it stays there", true, durationForm(&f.hold, 0)},
		{"decay", "how long it takes to end; 0 s", false, durationForm(&f.decay, 0)},
	}}
}

const (
	maxCompressionRatio = 1000
	compressionRatioDoc = "uncompressed size divided by compressed size, as in 2.5; use 1 if rate and record_size were measured at the brokers, " +
		"after compression; assumed to be 2.5 for gzip and zstd, and 1.67 for lz4 and snappy"
)

type fileTransactions struct{ every value[time.Duration] }

func transactionsShape(f *fileTransactions) shape {
	return shape{"transactions", []field{
		{"every", "how often the application commits; 100 ms", false, durationForm(&f.every, time.Millisecond)},
	}}
}
