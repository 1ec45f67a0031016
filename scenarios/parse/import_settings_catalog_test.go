package parse

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func allPlaces() []kafkaconfig.Scope {
	return []kafkaconfig.Scope{kafkaconfig.BrokerScope, kafkaconfig.TopicScope, kafkaconfig.ProducerScope, kafkaconfig.ConsumerScope}
}

// tablesOf returns, for each name, the tables that classify it.
func tablesOf(place kafkaconfig.Scope) map[string][]string {
	tables := make(map[string][]string)
	used := newJudge(place).used
	slices.Sort(used)
	for _, name := range slices.Compact(used) { // log.flush.scheduler.interval.ms has two rules
		tables[name] = append(tables[name], "modelled")
	}
	for _, u := range place.Table().Rejected() {
		tables[u.Name] = append(tables[u.Name], "rejected")
	}
	for _, g := range kafkaconfig.HarmlessGroups() {
		for e := range g.Entries(place) {
			tables[e.Name] = append(tables[e.Name], "harmless")
		}
	}
	for _, g := range kafkaconfig.UnmodelledGroups() {
		for e := range g.Entries(place) {
			tables[e.Name] = append(tables[e.Name], "not modelled")
		}
	}
	return tables
}

func TestEverySettingOfKafkaIsClassifiedOnce(t *testing.T) {
	t.Parallel()
	list, err := settingsFiles("kafka-4.3-names.txt")
	if err != nil {
		t.Fatal(err)
	}
	checked := 0
	for _, place := range allPlaces() {
		for line := range strings.Lines(string(list)) {
			if name, is := strings.CutPrefix(strings.TrimSpace(line), place.String()+" "); is {
				if checked++; !place.Defines(name) {
					t.Errorf("the %s setting %s is missing from the known names", place, name)
				}
			}
		}
		tables := tablesOf(place)
		for name := range strings.FieldsSeq(place.Table().Names) {
			if len(tables[name]) != 1 {
				t.Errorf("the %s setting %s is in the tables %q, want exactly one", place, name, tables[name])
			}
		}
		for name, in := range tables {
			if !place.Defines(name) && in[0] != "modelled" { // quotas and ZooKeeper's settings are modelled too
				t.Errorf("%s is listed as %s, but Kafka has no such %s setting", name, in[0], place)
			}
		}
	}
	if checked != 626 {
		t.Errorf("checked %d names, want the 626 of Kafka 4.3.1", checked)
	}
}

// withConfig parses the small scenario with settings in the config: map of a place.
func withConfig(t *testing.T, place kafkaconfig.Scope, config string) *scenario.Spec {
	t.Helper()
	anchor := [...]string{kafkaconfig.BrokerScope: "brokers: 3,", kafkaconfig.TopicScope: "partitions:", kafkaconfig.ProducerScope: "rate: 10/s,", kafkaconfig.ConsumerScope: "members: 2,"}[place]
	return mustParse(t, strings.Replace(small, anchor, "config: {"+config+"}, "+anchor, 1))
}

func TestAssumedValuesGiveNoWarning(t *testing.T) {
	t.Parallel()
	for _, place := range allPlaces() {
		var settings []string
		for _, u := range place.Table().Rejected() {
			settings = append(settings, fmt.Sprintf("%s: %q", u.Name, u.Default))
		}
		for _, g := range kafkaconfig.UnmodelledGroups() {
			for e := range g.Entries(place) {
				if value, _, _ := strings.Cut(e.Assumed, "|"); value != "" {
					settings = append(settings, fmt.Sprintf("%s: %q", e.Name, strings.TrimSuffix(value, "+")))
				}
			}
		}
		if doubts := withConfig(t, place, strings.Join(settings, ", ")).Doubts(); len(doubts) > 0 {
			t.Errorf("%s: %q", place, doubts)
		}
	}
}

// otherValue returns a valid value that the models do not assume.
func otherValue(e kafkaconfig.CatalogEntry) string {
	candidates := strings.FieldsFunc(e.ValueType, func(c rune) bool { return strings.ContainsRune("(,)", c) })
	for _, value := range append(candidates, "0", "7", "true", "false", "/a,/b") {
		if kafkaconfig.UnmetRequirement(e.ValueType, value) == "" && !e.IsAssumed(value) {
			return value
		}
	}
	return ""
}

// No limit on the number or the length of warnings may hide a setting or its effect.
func TestEveryUnmodelledSettingIsNamedBeforeTheResult(t *testing.T) {
	t.Parallel()
	for _, place := range allPlaces() {
		var settings []string
		want := make(map[string]string)
		for _, g := range kafkaconfig.UnmodelledGroups() {
			for e := range g.Entries(place) {
				if !g.CompactedOnly {
					settings = append(settings, fmt.Sprintf("%s: %q", e.Name, otherValue(e)))
					want[e.Name+"="+otherValue(e)] = g.Reason
				}
			}
		}
		doubts := withConfig(t, place, strings.Join(settings, ", ")).Doubts()
		for setting, reason := range want {
			if !slices.ContainsFunc(doubts, func(d string) bool {
				return strings.Contains(d, setting) && strings.HasSuffix(d, "not modelled. "+reason)
			}) {
				t.Errorf("no warning of the %s setting %s", place, setting)
			}
		}
	}
}

func TestWarningsOfSettings(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		place        kafkaconfig.Scope
		config, want string // want is part of the only warning before the result; "": there is none
	}{
		{kafkaconfig.BrokerScope, "socket.send.buffer.bytes: 8388608, replica.socket.receive.buffer.bytes: -1", "socket.send.buffer.bytes=8388608 and replica.socket.receive.buffer.bytes=-1 are not modelled"},
		{kafkaconfig.ConsumerScope, "receive.buffer.bytes: 8388608", "64 KiB"},
		{kafkaconfig.ConsumerScope, "socket.receive.buffer.bytes: 8388608", "socket.receive.buffer.bytes=8388608 is not modelled"}, // librdkafka
		{kafkaconfig.ConsumerScope, "client.rack: eu-1a", "client.rack=eu-1a is not modelled"},
		{kafkaconfig.ConsumerScope, "group.protocol: share", "group.protocol=share is not modelled"},
		{kafkaconfig.ConsumerScope, "group.protocol: banana", "group.protocol=banana is invalid. The value must be classic or consumer"},
		{kafkaconfig.ConsumerScope, "enable.auto.commit: maybe", "must be true or false"},
		{kafkaconfig.ConsumerScope, "processing.guarantee: twice", "processing.guarantee=twice is invalid"},
		{kafkaconfig.ConsumerScope, "check.crcs: 1", "must be true or false"},
		{kafkaconfig.ConsumerScope, "security.protocol: sasl_plaintext, metrics.num.samples: '${SAMPLES}'", ""},
		{kafkaconfig.ProducerScope, "compression.zstd.level: 23", "a whole number from -131072 to 22"},
		{kafkaconfig.ProducerScope, "send.buffer.bytes: 8 MiB", `send.buffer.bytes="8 MiB" is invalid`},
		{kafkaconfig.ProducerScope, "send.buffer.bytes: 4294967296", "from -1 to 2147483647"},
		{kafkaconfig.TopicScope, "file.delete.delay.ms: soon", "file.delete.delay.ms=soon is invalid"},
		{kafkaconfig.TopicScope, "message.timestamp.type: createtime", "must be CreateTime or LogAppendTime"},
		{kafkaconfig.TopicScope, "min.cleanable.dirty.ratio: 0.1", ""},
		{kafkaconfig.BrokerScope, "log.dirs: /data, socket.request.max.bytes: 209715200, connections.max.idle.ms: -1", ""},
		{kafkaconfig.BrokerScope, `listeners: "PLAINTEXT://:9092,SSL://:9093", inter.broker.listener.name: SSL`, "inter.broker.listener.name=SSL are not modelled. Connections are simulated without TLS"},
		{kafkaconfig.BrokerScope, `listener.security.protocol.map: "INTERNAL:SASL_SSL"`, "without TLS"},
		{kafkaconfig.BrokerScope, `listeners: "PLAINTEXT://:9092", listener.security.protocol.map: "PLAINTEXT:PLAINTEXT,SSL:SSL"`, ""},
		{kafkaconfig.BrokerScope, "num.partitions: many", "num.partitions=many is invalid"},
		{kafkaconfig.BrokerScope, "process.roles: banana", "a list of broker and controller"},
		{kafkaconfig.BrokerScope, "listener.name.external.max.connections: 10", "listener.name.external.max.connections is not modelled"},
		{kafkaconfig.BrokerScope, "listener.name.external.num.network.threads: 10", "listener.name.external.num.network.threads is not modelled"},
		{kafkaconfig.BrokerScope, "listener.name.external.plain.sasl.jaas.config: x, confluent.metrics.enable: true", ""},
		{kafkaconfig.BrokerScope, "confluent.tier.enable: true", "confluent.tier.enable is not modelled"},
	} {
		doubts := withConfig(t, c.place, c.config).Doubts()
		if c.want == "" && len(doubts) > 0 || c.want != "" && (len(doubts) != 1 || !strings.Contains(doubts[0], c.want)) {
			t.Errorf("%s: %q, want %q", c.config, doubts, c.want)
		}
	}
}

// The warning does not depend on where the setting is written, on the client, or on the group's own protocol key.
func TestWarningsOfSettingsFromEverySource(t *testing.T) {
	t.Parallel()
	for _, setting := range []string{"group.protocol=banana", "group.protocol=share", "receive.buffer.bytes=8388608", "client.rack=a"} {
		files := map[string]string{
			"plain.properties":   setting,
			"spring.properties":  "spring.kafka.consumer.properties." + setting,
			"quarkus.properties": "mp.messaging.incoming.in." + setting,
			"streams.properties": "application.id=a\n" + setting,
		}
		configs := []string{strings.Replace(setting, "=", ": ", 1), "file: plain.properties", "file: spring.properties", "file: quarkus.properties", "file: streams.properties", ""}
		for _, keys := range []string{"", "protocol: cooperative,", "protocol: consumer,", "client: franz-go,"} {
			for _, config := range configs {
				source, set := strings.Replace(small, "members: 2,", "members: 2, "+keys+" config: {"+config+"},", 1), []scenario.Override(nil)
				if config == "" {
					set = overrides(t, "consumers."+mustParse(t, small).Groups[0].Name+".config."+setting)
				}
				s, problems := withFiles(source, files, set...)
				if len(problems) > 0 || !strings.Contains(strings.Join(s.Doubts(), "\n"), setting+" is ") {
					t.Errorf("%s with %q and {%s} is not reported; problems: %v", setting, keys, config, problems)
				}
			}
		}
	}
}

func TestCompactionIsReportedBeforeTheResult(t *testing.T) {
	t.Parallel()
	const source = `scenario: compacted
duration: 7 d
cluster: {brokers: 3, hardware: {profile: m7g.xlarge, disk: 100 GB}}
topics: [{name: positions, partitions: 6, replication_factor: 3, config: {cleanup.policy: compact, min.cleanable.dirty.ratio: 0.1}}]
producers: [{name: tracker, topic: positions, rate: 1000/s, record_size: 500 B, keys: {count: 10000}}]
`
	doubts := strings.Join(mustParse(t, source).Doubts(), "\n")
	for _, want := range []string{"topic positions keeps", "Disk usage, the risk of a full disk and the resulting losses are overestimated", "re-replication time", "min.cleanable.dirty.ratio=0.1"} {
		if !strings.Contains(doubts, want) {
			t.Errorf("%q is missing from %s", want, doubts)
		}
	}
	doubts = strings.Join(mustParse(t, strings.Replace(source, ", disk: 100 GB", "", 1)).Doubts(), "\n")
	if !strings.Contains(doubts, "re-replication time") || strings.Contains(doubts, "full disk") {
		t.Errorf("without a disk size: %s", doubts)
	}
}

// Retention keeps at most 8 GiB, a segment of 1 GiB and 0.5 GB between two checks: 95% of the disk. A minute of
// deleted files adds 3 GB.
func TestFullDiskWarningCountsDeletedFiles(t *testing.T) {
	t.Parallel()
	const source = `scenario: small-volume
duration: 20 min
cluster: {brokers: 3, hardware: {profile: m7g.xlarge, disk: 10 GiB}, config: {log.retention.check.interval.ms: 10000}}
topics: [{name: bench, partitions: 1, replication_factor: 3, config: {retention.bytes: 8589934592}}]
producers: [{name: load, topic: bench, rate: 50 MB/s, record_size: 10 KB}]
`
	for set, want := range map[string]bool{
		"topics.bench.config.file.delete.delay.ms=60000": true,
		"topics.bench.config.file.delete.delay.ms=1000":  false,
		"cluster.config.log.segment.delete.delay.ms=0":   false,
	} {
		s := mustParseFiles(t, source, nil, set)
		if got := slices.ContainsFunc(s.Warnings, func(p scenario.Problem) bool { return strings.Contains(p.Message, "is full after") }); got != want {
			t.Errorf("%s: warnings %v", set, s.Warnings)
		}
		if same := s.SHA256 == mustParse(t, source).SHA256; same != want {
			t.Errorf("%s: only the default delay may leave the hash unchanged", set)
		}
	}
	if withConfig(t, kafkaconfig.TopicScope, "file.delete.delay.ms: 1").SHA256 != mustParse(t, small).SHA256 {
		t.Error("the delay changes the hash although no disk has a size")
	}
}
