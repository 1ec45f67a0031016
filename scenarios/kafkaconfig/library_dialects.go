package kafkaconfig

import (
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// A dialect holds what is needed, beyond a library's rules, to read its settings as users write them
// and to convert them to another library. The models do not depend on it.
type dialect struct {
	metricOfDefect string // see ClientCatalog.MetricOfDefect

	displayName string
	newestMajor int // the major version that is modelled
	// caveats returns the library's own warnings for ClientCatalog.Caveats. It may be nil.
	caveats func(*ClientCatalog, []Setting) []diag.Warning
	// unusedSettings returns the settings that do not affect the results, and those that can but are not modelled.
	// Only the libraries with their own names have it.
	unusedSettings func() (harmless, unmodelled []UnusedSettingGroup)
	// synonyms are further names for Kafka's settings. They are converted like the common settings.
	synonyms []commonSetting
	// valueAliases maps NAME=VALUE, as the library also accepts it, to Kafka's value.
	valueAliases map[string]string
	// counterparts pairs the library's own settings with the nearest setting of Kafka, or with a
	// description that several libraries share. They are used to switch libraries and in hints.
	counterparts []commonSetting
	// substitutes maps a setting of Kafka that the library lacks to another one of Kafka that also does its job there.
	substitutes map[string]string
	// manualCommitHint says how to commit after processing, if the library commits earlier by default.
	manualCommitHint string
	// assignors maps the protocol names of the library's assignors to its own names.
	assignors map[string]string
	// lifetimes lists the settings that only some versions have.
	lifetimes []settingLifetime
	// hints maps a setting of Kafka that the library lacks to what a user can do instead.
	hints map[string]string
	// zeroSelectsDefault reports whether the library replaces a setting's 0 with its default. It may be nil.
	zeroSelectsDefault func(name string) bool
}

// A settingLifetime gives the releases that added and removed a setting. Either may be zero.
type settingLifetime struct {
	kafkaName      string
	added, removed LibraryVersion
}

func (l ClientLibrary) dialect(scope SettingScope) dialect {
	switch l {
	case FranzGo:
		return franzGoDialect
	case Librdkafka:
		return librdkafkaDialect(scope)
	case Sarama:
		return saramaDialect
	case KafkaGo:
		return kafkaGoDialect(scope)
	case KafkaJS:
		return kafkaJSDialect
	case KafkaPython:
		return kafkaPythonDialect
	case AIOKafka:
		return aiokafkaDialect
	case Java:
	}
	return dialect{displayName: "the Java client", newestMajor: 4}
}

var franzGoDialect = buildFranzGoDialect()

func buildFranzGoDialect() dialect {
	duration := valueSyntax{
		toKafka: func(text string) string {
			if d, err := quantity.ParseDuration(text); err == nil {
				return strconv.FormatInt(d.Milliseconds(), 10)
			}
			return text
		},
		toOwn: mapInteger(func(millis int64) string {
			return formatOptionDuration(ScaleDuration(millis, time.Millisecond))
		}),
	}
	size := valueSyntax{
		toKafka: func(text string) string {
			if bytes, err := quantity.ParseSize(text); err == nil {
				return strconv.FormatInt(int64(bytes), 10)
			}
			return text
		},
		toOwn: func(text string) string { return text + " B" },
	}
	return dialect{displayName: "franz-go", newestMajor: 1, counterparts: []commonSetting{
		{"max_buffered_bytes", "buffer.memory", "", size},
		{"max_buffered_records", BufferRecordsSetting, "", sameSyntax()},
		{"produce_request_timeout", "request.timeout.ms", "", duration},
		{"record_delivery_timeout", "delivery.timeout.ms", "", duration},
		{"retry_backoff", "retry.backoff.ms", "", duration},
	}}
}

// mapInteger returns a conversion that applies convert to whole numbers, and keeps any other text.
func mapInteger(convert func(int64) string) func(string) string {
	return func(text string) string {
		if v, err := strconv.ParseInt(text, 10, 64); err == nil {
			return convert(v)
		}
		return text
	}
}

func librdkafkaDialect(scope SettingScope) dialect {
	const bytesPerKiB = 1024
	kibibytes := valueSyntax{
		toKafka: mapInteger(func(v int64) string { return strconv.FormatInt(v*bytesPerKiB, 10) }),
		toOwn:   mapInteger(func(v int64) string { return strconv.FormatInt(max(1, v/bytesPerKiB), 10) }),
	}
	wholeMillis := sameSyntax()
	wholeMillis.toKafka = func(text string) string { return goDuration.toKafka(text + "ms") }
	d := dialect{displayName: "librdkafka", newestMajor: 2, counterparts: []commonSetting{
		{"auto.offset.reset", "auto.offset.reset", "", namedValues(
			"earliest", "earliest", "latest", "latest", "error", "none", "smallest", "earliest", "beginning",
			"earliest", "largest", "latest", "end", "latest")},
		{"batch.num.messages", BatchRecordsSetting, "", sameSyntax()},
		{"linger.ms", "linger.ms", "", wholeMillis},
		{"message.timeout.ms", "delivery.timeout.ms", "", namedValues("0", javaIntMaxText)},
		{"queue.buffering.max.kbytes", "buffer.memory", "", kibibytes},
		{"queue.buffering.max.messages", BufferRecordsSetting, "", sameSyntax()},
		{"socket.receive.buffer.bytes", "receive.buffer.bytes", "", namedValues("0", "-1")},
		{"socket.send.buffer.bytes", "send.buffer.bytes", "", namedValues("0", "-1")},
	}}
	for _, pair := range LibrdkafkaNames(scope) {
		if name := CanonicalLibrdkafkaName(pair[0]); name != pair[1] {
			d.counterparts = append(d.counterparts, commonSetting{name, pair[1], "", sameSyntax()})
		}
	}
	return d
}

var saramaDialect = dialect{
	displayName: "Sarama", newestMajor: 1, caveats: saramaCaveats, unusedSettings: unusedSaramaSettings,
	metricOfDefect: metricname.RecordsOutOfOrder,
	synonyms: []commonSetting{
		{"Consumer.Group.Rebalance.Strategy", assignorSetting, "", sameSyntax()},
		{"Net.TLS.Enable", "security.protocol", "false", tlsOption("true", "false")},
	},
	valueAliases: map[string]string{
		"Consumer.Offsets.Initial=-1": "latest", "Consumer.Offsets.Initial=-2": "earliest",
		"Metadata.RefreshFrequency=0": javaIntMaxText, "Metadata.RefreshFrequency=0s": javaIntMaxText,
	},
	counterparts: []commonSetting{
		{"Consumer.Group.Rebalance.Timeout", RebalanceTimeoutSetting, "", goDuration},
		{"Metadata.Retry.Max", LookupRetriesSetting, "", sameSyntax()},
		{"Net.ReadTimeout", "request.timeout.ms", "", goDuration},
	},
	assignors: map[string]string{
		"range":           "NewBalanceStrategyRange",
		"roundrobin":      "NewBalanceStrategyRoundRobin",
		"sticky":          "NewBalanceStrategySticky",
		cooperativeSticky: "NewBalanceStrategyCooperativeSticky",
	},
	hints: map[string]string{
		"delivery.timeout.ms": "it gives up after Producer.Retry.Max retries, so set that instead",
	},
	zeroSelectsDefault: func(name string) bool { return name == "Producer.Flush.Bytes" },
}

func saramaCaveats(c *ClientCatalog, settings []Setting) (all []diag.Warning) {
	if c.Scope == ProducerScope && c.Version.IsBefore(LibraryVersion{1, 48}) { // CHANGELOG.md, "partition muting"
		all = append(all,
			diag.ClientVersionDiffers.Warningf("%s is simulated with one batch per partition in flight, "+
				"as since version 1.48. "+
				"The real one sends several, so its retries can also reorder records", c))
	}
	isPositive := func(name string) bool {
		n, _ := (&conflictList{settings: settings}).number(name)
		return n > 0
	}
	// readyToFlush in produce_set.go
	if (isPositive("batch.size") || isPositive("Producer.Flush.Messages")) && !isPositive("linger.ms") {
		all = append(all,
			diag.FlushWithoutTimer.Warning("Sarama holds records until Producer.Flush.Bytes or "+
				"Producer.Flush.Messages is reached, "+
				"however long that takes, but the simulation sends them at once; set Producer.Flush.Frequency"))
	}
	return all
}

func kafkaGoDialect(scope SettingScope) dialect {
	tls := tlsOption("&tls.Config{}", "nil")
	synonyms := []commonSetting{{"Dialer.TLS", "security.protocol", "nil", tls}}
	if scope == ProducerScope { // A WriterConfig has a Dialer and a CompressionCodec, and a Writer has a Transport.
		synonyms = slices.Insert(synonyms, 0,
			commonSetting{"Transport.TLS", "security.protocol", "nil", tls},
			commonSetting{"Dialer.Timeout", "socket.connection.setup.timeout.ms", "", goDuration},
			commonSetting{"CompressionCodec", "compression.type", "", namedValues(
				"Gzip.Codec", "gzip", "Snappy.Codec", "snappy", "Lz4.Codec", "lz4", "Zstd.Codec", "zstd")})
	}
	return dialect{
		displayName:    "kafka-go",
		unusedSettings: unusedKafkaGoSettings,
		synonyms:       synonyms,
		valueAliases: map[string]string{
			"StartOffset=-1": "latest", "StartOffset=-2": "earliest",
			"Balancer=LeastBytes":    "RoundRobin", // Both ignore keys and give every partition the same load.
			"Balancer=ReferenceHash": "Hash",       // They differ only in how they treat a negative hash.
			"linger.ms=0":            "1",          // A BatchTimeout of 0 would select the default.
		},
		counterparts: []commonSetting{
			{"BatchSize", BatchRecordsSetting, "", sameSyntax()},
			{"RebalanceTimeout", RebalanceTimeoutSetting, "", goDuration},
			{"WriteTimeout", "request.timeout.ms", "", goDuration},
		},
		substitutes:      map[string]string{"max.request.size": "batch.size"},
		manualCommitHint: "read with FetchMessage and call CommitMessages after processing",
		assignors:        map[string]string{"range": "RangeGroupBalancer", "roundrobin": "RoundRobinGroupBalancer"},
		hints: map[string]string{
			"delivery.timeout.ms": "it gives up after MaxAttempts attempts, so set that instead",
			"enable.idempotence":  "it cannot produce idempotently, so remove it or use another client",
			"fetch.max.bytes":     "use MaxBytes, which applies to each partition",
			"max.request.size":    "use BatchBytes",
		},
		zeroSelectsDefault: func(name string) bool { return name != "RequiredAcks" },
	}
}

var kafkaJSDialect = dialect{
	displayName: "KafkaJS", newestMajor: 2, unusedSettings: unusedKafkaJSSettings,
	synonyms: []commonSetting{{"ssl", "security.protocol", "false", tlsOption("true", "false")}},
	valueAliases: map[string]string{
		"compression=0": "none",
		"compression=1": "gzip",
		"compression=2": "snappy",
		"compression=3": "lz4",
		"compression=4": "zstd",
	},
	counterparts: []commonSetting{
		{"rebalanceTimeout", RebalanceTimeoutSetting, "", sameSyntax()},
		{"requestTimeout", "request.timeout.ms", "", sameSyntax()},
	},
	substitutes: map[string]string{LookupRetriesSetting: "retries"},
	assignors:   map[string]string{"roundrobin": "roundRobin"},
	hints: map[string]string{
		"batch.size":           "it sends each call of send() at once, so remove it",
		"delivery.timeout.ms":  "it gives up after retry.retries retries, so set that instead",
		"linger.ms":            "it sends each call of send() at once, so remove it",
		"max.poll.interval.ms": "a slow record delays its heartbeats, so set sessionTimeout instead",
	},
}

var pythonAssignors = map[string]string{
	"range":      "RangePartitionAssignor",
	"roundrobin": "RoundRobinPartitionAssignor",
	"sticky":     "StickyPartitionAssignor",
}

var kafkaPythonDialect = buildKafkaPythonDialect()

func buildKafkaPythonDialect() dialect {
	assignors := maps.Clone(pythonAssignors)
	transactions := LibraryVersion{2, 2}
	assignors[cooperativeSticky] = "CooperativeStickyAssignor"
	return dialect{
		displayName:    "kafka-python",
		newestMajor:    3,
		caveats:        kafkaPythonCaveats,
		unusedSettings: unusedKafkaPythonSettings,
		assignors:      assignors,
		lifetimes: []settingLifetime{
			{kafkaName: "buffer.memory", removed: LibraryVersion{2, 1}},
			{kafkaName: "client.rack", added: LibraryVersion{3}},
			{kafkaName: "delivery.timeout.ms", added: transactions},
			{kafkaName: "enable.idempotence", added: transactions},
			{kafkaName: "group.instance.id", added: LibraryVersion{2, 3}},
			{kafkaName: "isolation.level", added: transactions},
			{kafkaName: "transaction.timeout.ms", added: transactions},
			{kafkaName: "transactional.id", added: transactions},
		},
	}
}

// KafkaPythonSkipsWrites reports whether a release of kafka-python queues a request with acks=0 without writing it.
// KafkaClient.send in client_async.py does not schedule a write for a request whose future is already done.
func KafkaPythonSkipsWrites(v LibraryVersion) bool {
	return v.IsBefore(LibraryVersion{3}) && !v.IsBefore(LibraryVersion{2, 0, 4})
}

// kafkaPythonCaveats warns about the defects of earlier versions. It also warns about a missing version, because the
// defaults of earlier ones are much less safe.
func kafkaPythonCaveats(c *ClientCatalog, settings []Setting) []diag.Warning {
	if KafkaPythonSkipsWrites(c.Version) && (&conflictList{settings: settings}).hasValue("acks", "0") {
		return []diag.Warning{
			diag.ClientVersionDiffers.Warningf("with acks=0, %s reports records as sent but can keep them in memory "+
				"indefinitely. Only the batch model simulates this; set acks=1", c),
		}
	}
	if c.Version != (LibraryVersion{}) {
		return nil
	}
	example := map[SettingScope]string{ProducerScope: "acks=1", ConsumerScope: "session_timeout_ms=10000"}[c.Scope]
	return []diag.Warning{
		diag.ClientVersionAssumed.Warningf(
			"kafka-python 3 is assumed; earlier versions default to %s. Set client_version", example,
		),
	}
}

const aiokafkaRetryHint = "it retries a batch for request_timeout_ms, so set that instead"

var aiokafkaDialect = dialect{
	displayName:    "aiokafka",
	unusedSettings: unusedAIOKafkaSettings,
	counterparts:   []commonSetting{{"rebalance_timeout_ms", RebalanceTimeoutSetting, "", sameSyntax()}},
	substitutes: map[string]string{
		"delivery.timeout.ms": "request.timeout.ms", "max.block.ms": "request.timeout.ms",
	},
	manualCommitHint: "set enable_auto_commit=False and call commit() after processing",
	assignors:        pythonAssignors,
	lifetimes:        []settingLifetime{{kafkaName: "client.rack", added: LibraryVersion{0, 14}}},
	hints:            map[string]string{"delivery.timeout.ms": aiokafkaRetryHint, "retries": aiokafkaRetryHint},
}
