package parse

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// mustParseClients is parseClients for a valid scenario, with overrides in the form PATH=VALUE.
func mustParseClients(t *testing.T, producer, group string, overrides ...string) *scenario.Spec {
	t.Helper()
	s, problems := parseClients(producer, group, "", mustParseOverrides(t, overrides...)...)
	if len(problems) > 0 {
		t.Fatalf("%s | %s | %v: %v", producer, group, overrides, problems)
	}
	return s
}

func TestLibrarySpellingsEqualKafkasNames(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ client, producer, group, kafkaProducer, kafkaGroup string }{
		{
			"sarama",
			"Producer: {RequiredAcks: sarama.WaitForAll, Retry: {Max: 7}, Return: {Successes: true}, " +
				"Flush.Frequency: 2 * time.Second}, Net.TLS.Enable: true",
			`Consumer.Group.Rebalance.GroupStrategies: ["sarama.NewBalanceStrategySticky()"], Consumer.Offsets.Initial: -2, Producer.Retry.Max: 1`,
			"acks: all, retries: 7, linger.ms: 2000, security.protocol: SSL",
			"partition.assignment.strategy: sticky, auto.offset.reset: earliest",
		},
		{
			"kafka-go",
			`MaxAttempts: 3, Balancer: "&kafka.Hash{}", BatchTimeout: time.Nanosecond, BatchBytes: 1 << 16, BatchSize: 0, Async: true, Compression: kafka.Snappy`,
			`MinBytes: 10e3, Brokers: [a, b], GroupBalancers: "[]kafka.GroupBalancer{kafka.RoundRobinGroupBalancer{}}"`,
			"retries: 2, linger.ms: 0, Balancer: Hash, batch.size: 65536, compression.type: snappy, " +
				"enable.idempotence: false",
			"fetch.min.bytes: 10000, partition.assignment.strategy: roundrobin",
		},
		{
			"kafkajs",
			"retry: {retries: 3}, compression: CompressionTypes.GZIP, ssl: {rejectUnauthorized: false}, " +
				"maxInFlightRequests: null",
			"fromBeginning: true, sasl: {mechanism: plain}",
			"retries: 3, compression.type: gzip, security.protocol: SSL",
			"auto.offset.reset: earliest",
		},
		{
			"kafka-python",
			"acks: 'all', retries: float('inf'), enable_idempotence: False, transactional_id: None, ssl_cafile: ca.pem",
			"enable_auto_commit: False, session_timeout_ms: 20_000",
			"enable.idempotence: false, client.id: a",
			"enable.auto.commit: false, session.timeout.ms: 20000",
		},
		{
			"aiokafka",
			"max_batch_size: 32 * 1024, compression_type: None",
			"max_poll_records: None, partition_assignment_strategy: [StickyPartitionAssignor]",
			"batch.size: 32768",
			"partition.assignment.strategy: sticky",
		},
	} {
		keys := func(config string) string { return "client: " + c.client + ", config: {" + config + "}" }
		own := mustParseClients(t, keys(c.producer), keys(c.group))
		kafka := mustParseClients(t, keys(c.kafkaProducer), keys(c.kafkaGroup))
		if own.SHA256 != kafka.SHA256 || hasWarningOfKind(own, "setting_ignored") {
			t.Errorf("%s: %v and %v, with the warnings %v",
				c.client, own.Producers[0].Settings, own.Groups[0].Settings, own.Warnings)
		}
	}
}

func TestOverrideReplacesASettingUnderItsOtherName(t *testing.T) {
	t.Parallel()
	for _, written := range []string{"retries: 1", "Producer.Retry.Max: 1", "Producer: {Retry: {Max: 1}}"} {
		for _, name := range []string{"retries", "Producer.Retry.Max"} {
			s := mustParseClients(t, "client: sarama, config: {"+written+"}", "", "producers.p.config."+name+"=9")
			if got := s.Producers[0].Config.Retries; got != 9 || len(caveatsOf(s)) > 0 {
				t.Errorf("%s over %s: %d retries, and the warnings %v", name, written, got, s.Warnings)
			}
		}
	}
}

func TestLibraryProblemsShowTheCorrection(t *testing.T) {
	messages := golden.NewMessages(t)
	for _, keys := range []string{
		"p KafkaJS", "p segmentio/kafka-go", "p confluent-kafka", "p kafka-python", "g kafka-python",
		"p java, config: {MaxAttempts: 3}",
		"p sarama, config: {Producer.RequiredAck: 1, RequiredAcks: 1, Producer.Timeout: soon, " +
			"Producer.Compression: Zip, linger.ms: 5s}",
		"p sarama, config: {delivery.timeout.ms: 5, buffer.memory: 1, linger_ms: 5}",
		"p sarama, config: {Producer.Partitioner: sarama.NewManualPartitioner, " +
			"Metadata.Retry.Backoff: 250 * time.Millisecond, ClientID: a}",
		"p sarama, config: {acks: 1, Producer.RequiredAcks: WaitForAll}",
		"p kafka-go, config: {request.timeout.ms: 5, enable.idempotence: true, MaxAttempts: -1, WriteTimeout: x, " +
			"MinBytes: 1, transactional.id: a}",
		"p kafka-go, config: {BatchTimeout: 0}",
		"p kafka-go, config: {BatchTimeout: 10, WriteTimeout: 10, retry.backoff.ms: 10}",
		"p sarama, client_version: 1.47, config: {Producer.Flush.Messages: 10}",
		"p kafka-python, client_version: 3, config: {enable_idempotence: True, acks: 1}",
		"p kafka-python, client_version: 2.3, config: {enable_idempotence: True, " +
			"max_in_flight_requests_per_connection: 5}",
		"p java, client_version: 7.5.0",
		"g sarama, client_version: 1.60, protocol: cooperative",
		"g java, client_version: 2.3.1, protocol: cooperative",
		"g java, client_version: 3.6.2, protocol: consumer",
		"g java, client_version: 4.0.0, protocol: share",
		"p kafka-go, config: {BatchBytes: 500}",
		"p kafka-go, transactions: {every: 1 s}",
		"p kafkajs, config: {batch.size: 100, retyr: {retries: 3}}",
		"p kafka-python, client_version: 2.0.2, config: {enable_idempotence: True}",
		"p kafka-python, client_version: 2.10, config: {buffer_memory: 1000000}",
		"p kafka-python, client_version: 2.1, transactions: {every: 1 s}",
		"p aiokafka, config: {retries: 3}",
		"g sarama, config: {Consumer.Group.Session.Timeout: 2s}",
		"g kafka-go, config: {GroupBalancers: sticky, max.poll.records: 5}",
		"g kafkajs, config: {autoCommit: maybe, max.poll.interval.ms: 1000}",
	} {
		both := [2]string{"client: " + keys[2:], ""}
		if keys[0] == 'g' {
			both[0], both[1] = "", both[0]
		}
		s, problems := parseClients(both[0], both[1], "")
		if s != nil {
			problems = s.Warnings
			keys = "valid: " + keys
		}
		checkProblems(t, messages, keys, problems)
	}
}

func TestTransactionsImplyTheSettingsThatALibraryRequires(t *testing.T) {
	t.Parallel()
	for _, client := range []string{
		"sarama", "kafkajs", "kafka-python", "kafka-python, client_version: 2.3", "aiokafka",
	} {
		c := mustParseClients(t, "transactions: {every: 1 s}, client: "+client, "").Producers[0].Config
		if !c.Transactional || !c.Idempotence || c.Acks != scenario.AcksAll {
			t.Errorf("%s: %+v", client, c)
		}
	}
}

func TestForwardingProducerInheritsTheClientVersion(t *testing.T) {
	t.Parallel()
	const text = `scenario: s
duration: 1 min
cluster: {brokers: 3}
topics: [{name: t, partitions: 3, replication_factor: 3}, {name: out, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 10/s, record_size: 1 KB}, {name: g, config: {buffer_memory: 5000000}}]
consumers: [{group: g, topics: [t], members: 1, processing: 1 ms, forward: out, client: kafka-python, client_version: 2.0.2}]
`
	if c := mustParse(t, text).Groups[0].Writer.Config; c.Retries != 0 || c.BufferMemory != 5000000 {
		t.Errorf("kafka-python 2.0.2: %+v", c)
	}
	w := mustParse(t, text, "consumers.g.client=java").Groups[0].Writer
	if w.ClientVersion != (kafkaconfig.LibraryVersion{}) || w.Config.BufferMemory != 5000000 {
		t.Errorf("java: %+v", w)
	}
}

// Every listed value, written back under the library's name, must be valid and leave the scenario unchanged.
func TestListedLibrarySettingsCanBeWrittenBack(t *testing.T) {
	t.Parallel()
	for _, client := range []string{
		"sarama", "kafka-go", "kafkajs", "kafka-python", "kafka-python, client_version: 2.0.2", "aiokafka",
	} {
		before := mustParseClients(t, "client: "+client, "client: "+client)
		var overrides []string
		for _, owner := range before.EffectiveSettings()[2:] {
			for _, e := range owner.Settings {
				if !e.IsScenarioKey && e.Value != kafkaconfig.JavaLongMaxText {
					overrides = append(overrides,
						fmt.Sprintf("%s.config.%s=%s", owner.ComponentPaths[0], e.OwnName, e.OwnValue))
				}
			}
		}
		after := mustParseClients(t, "client: "+client, "client: "+client, overrides...)
		if len(overrides) < 15 || strings.Contains(fmt.Sprint(overrides), ".ms=") || after.SHA256 != before.SHA256 {
			t.Errorf("%s: %v", client, overrides)
		}
	}
}

func TestListedLibrarySettingsAreTheSimulatedOnes(t *testing.T) {
	t.Parallel()
	for keys, want := range map[string]string{
		"kafka-python, client_version: 2.3, config: {enable_idempotence: True}": "acks=all max_in_flight_requests_per_connection=1",
		"kafka-python, config: {max_in_flight_requests_per_connection: 6}":      "enable_idempotence=false",
		"kafka-go, config: {Transport.DialTimeout: 10s}":                        "Transport.DialTimeout=3s",
	} {
		listed := map[string]bool{}
		for _, e := range mustParseClients(t, "client: "+keys, "").EffectiveSettings()[2].Settings {
			listed[e.OwnName+"="+e.OwnValue] = true
		}
		for setting := range strings.FieldsSeq(want) {
			if !listed[setting] {
				t.Errorf("%s: %s is not in %v", keys, setting, listed)
			}
		}
	}
}

func TestOldKafkaPythonExpiresBatchesAfterTheRequestTimeout(t *testing.T) {
	t.Parallel()
	for version, want := range map[string]time.Duration{"2.0.2": time.Minute, "2.2": 2 * time.Minute} {
		s := mustParseClients(t, "client: kafka-python, config: {request_timeout_ms: 60000}, client_version: "+version,
			"")
		if got := s.Producers[0].Config.DeliveryTimeout; got != want {
			t.Errorf("%s: %v, want %v", version, got, want)
		}
	}
}

func TestImportNamesASettingThatTheLibraryLacks(t *testing.T) {
	t.Parallel()
	s := mustParseFiles(t, strings.Replace(kafka3Scenario, "1 KB", "1 KB, config: {file: app.yml}", 1),
		ReadFiles([]scenario.File{
			{Name: "app.yml", Text: "kafka: {producer: {enable.idempotence: true, write_timeout_ms: 5000}}"},
			{Name: "go.mod", Text: "require github.com/segmentio/kafka-go v0.4.50"},
		}))
	timeout, _ := kafkaconfig.FindSetting(s.Producers[0].Settings, "WriteTimeout")
	if !hasWarningOfKind(s, diag.ImportCaveat) || timeout.Value != "5000ms" {
		t.Errorf("%v with the warnings %v", s.Producers[0].Settings, s.Warnings)
	}
}

// switchSources returns a producer and a group of each library that wait 7 s for a response, retry after
// 250 ms and have a session timeout of 20 s. They also have settings and keys that other libraries lack.
func switchSources() [][2]string {
	return [][2]string{
		{
			"client: java, transactions: {every: 1 s}, config: {enable.idempotence: true, " +
				"max.in.flight.requests.per.connection: 5, request.timeout.ms: 7000, retry.backoff.ms: 250, " +
				"max.block.ms: 5}",
			"client: java, framework: spring, config: {session.timeout.ms: 20000, " +
				"partition.assignment.strategy: org.apache.kafka.clients.consumer.CooperativeStickyAssignor}",
		},
		{
			"client: franz-go, client_options: {produce_request_timeout: 7 s, retry_backoff: 250 ms, " +
				"max_buffered_records: 10}",
			"client: franz-go, protocol: cooperative, config: {session.timeout.ms: 20000}",
		},
		{
			"client: librdkafka, config: {request.timeout.ms: 7000, retry.backoff.ms: 250, linger.ms: 0.5, debug: all}",
			"client: librdkafka, config: {session.timeout.ms: 20000, auto.offset.reset: smallest, " +
				"queued.min.messages: 5}",
		},
		{
			"client: sarama, client_version: 1.40, config: {Producer: {Timeout: 7s, Retry: {Backoff: 250ms}, " +
				"Return: {Successes: true}}}",
			"client: sarama, config: {Consumer.Group.Session.Timeout: 20s, Consumer.Group.Rebalance.Timeout: 15s}",
		},
		{
			"client: kafka-go, config: {WriteTimeout: 7s, WriteBackoffMin: 250ms, Balancer: Hash}",
			"client: kafka-go, config: {SessionTimeout: 20s, MaxWait: 1ms}",
		},
		{
			"client: kafkajs, config: {timeout: 7000, retry: {initialRetryTime: 250}, idempotent: true}",
			"client: kafkajs, config: {sessionTimeout: 20000, autoCommit: false}",
		},
		{
			"client: kafka-python, client_version: 2.0.2, config: {request_timeout_ms: 7000, retry_backoff_ms: 250, " +
				"buffer_memory: 100000}",
			"client: kafka-python, config: {session_timeout_ms: 20000, max_poll_records: 10}",
		},
		{
			"client: aiokafka, config: {request_timeout_ms: 7000, retry_backoff_ms: 250, acks: 0}",
			"client: aiokafka, config: {session_timeout_ms: 20000}",
		},
	}
}

func TestSwitchCarriesSettingsBetweenAllLibraries(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, source := range switchSources() {
		original := mustParseClients(t, source[0], source[1])
		timeouts := ""
		for _, library := range kafkaconfig.ClientLibraries {
			s := mustParseClients(t, source[0], source[1], "producers.p.client="+library.Name(),
				"consumers.g.client="+library.Name())
			p := &s.Producers[0]
			g := &s.Groups[0]
			timeouts += fmt.Sprintf("%s: broker %v, client %v\n",
				library.Name(), p.Config.RequestTimeout, p.Config.RequestTimeout+p.Config.RequestOverhead)
			if p.Config.RetryBackoff != 250*time.Millisecond || g.Config.SessionTimeout != 20*time.Second {
				t.Errorf("%s to %s: %v and %v", source[0], library.Name(), p.Settings, g.Settings)
			}
			if library == original.Producers[0].Client && s.SHA256 != original.SHA256 {
				t.Errorf("selecting %s again changes the scenario", library.Name())
			} else if library != original.Producers[0].Client && p.ClientVersion != (kafkaconfig.LibraryVersion{}) {
				t.Errorf("%s keeps the version of %s", library.Name(), source[0])
			}
		}
		messages.Check(t, "timeouts from "+original.Producers[0].Client.Name(), strings.TrimSpace(timeouts))
	}
}

func TestSwitchNamesWhatItChanges(t *testing.T) {
	messages := golden.NewMessages(t)
	sources := switchSources()
	for _, c := range []struct {
		source   int
		override string
	}{
		{0, "client=sarama"},
		{0, "client=kafka-go"},
		{0, "client=franz-go"},
		{1, "client=kafkajs"},
		{2, "client=java"},
		{4, "client=franz-go"},
		{6, "client_version=3.0"},
	} {
		s := mustParseClients(t, sources[c.source][0], sources[c.source][1], "producers.p."+c.override,
			"consumers.g."+c.override)
		checkProblems(t, messages, fmt.Sprint(kafkaconfig.ClientLibraries[c.source].Name(), " to ", c.override),
			caveatsOf(s))
	}
	if c := mustParseClients(t, "config: {enable.idempotence: true}", "",
		"producers.p.client=sarama").Producers[0].Config; !c.Idempotence || c.MaxInFlight != 1 {
		t.Errorf("Sarama: %+v", c)
	}
	s := mustParseClients(t, "client: kafka-python, config: {enable_idempotence: True, linger_ms: 9}", "",
		"producers.p.client_version=2.0.2")
	c := s.Producers[0].Config
	if c.Idempotence || c.Linger != 9*time.Millisecond || !hasWarningOfKind(s, diag.ImportCaveat) {
		t.Errorf("kafka-python 2.0.2: %+v", c)
	}
	_, problems := parseClients("config: {acks: many}", "", "", mustParseOverrides(t, "producers.p.client=sarama")...)
	if len(problems) == 0 {
		t.Error("the switch hides an invalid value")
	}
}
