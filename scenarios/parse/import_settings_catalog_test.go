package parse

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/importer"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func allSettingScopes() []kafkaconfig.SettingScope {
	return []kafkaconfig.SettingScope{
		kafkaconfig.BrokerScope, kafkaconfig.TopicScope, kafkaconfig.ProducerScope, kafkaconfig.ConsumerScope,
	}
}

// classificationsBySetting returns, for each Kafka setting of a scope, the categories that list it:
// modelled, rejected, harmless or not modelled.
func classificationsBySetting(scope kafkaconfig.SettingScope) map[string][]string {
	tables := make(map[string][]string)
	used := importer.ModelledSettings(scope)
	slices.Sort(used)
	// Remove duplicates, because log.flush.scheduler.interval.ms has two rules.
	for _, name := range slices.Compact(used) {
		tables[name] = append(tables[name], "modelled")
	}
	for _, u := range scope.RejectedSettings() {
		tables[u.Name] = append(tables[u.Name], "rejected")
	}
	for _, g := range kafkaconfig.HarmlessSettingGroups {
		for e := range g.SettingsForScope(scope) {
			tables[e.Name] = append(tables[e.Name], "harmless")
		}
	}
	for _, g := range kafkaconfig.UnmodelledSettingGroups {
		for e := range g.SettingsForScope(scope) {
			tables[e.Name] = append(tables[e.Name], "not modelled")
		}
	}
	return tables
}

func TestEverySettingOfKafkaIsClassifiedOnce(t *testing.T) {
	t.Parallel()
	list, err := readSettingsTestdata("kafka-4.3-names.txt")
	if err != nil {
		t.Fatal(err)
	}
	checked := 0
	for _, scope := range allSettingScopes() {
		for line := range strings.Lines(string(list)) {
			if name, ok := strings.CutPrefix(strings.TrimSpace(line), scope.String()+" "); ok {
				checked++
				if !scope.DefinesSetting(name) {
					t.Errorf("the %s setting %s is missing from the known names", scope, name)
				}
			}
		}
		tables := classificationsBySetting(scope)
		for name := range strings.FieldsSeq(scope.NamesAndRules().SettingNames) {
			if len(tables[name]) != 1 {
				t.Errorf("the %s setting %s is in the tables %q, want exactly one", scope, name, tables[name])
			}
		}
		for name, in := range tables {
			// Exempt modelled settings, which include quotas and ZooKeeper settings that Kafka 4.3 does not list.
			if !scope.DefinesSetting(name) && in[0] != "modelled" {
				t.Errorf("%s is listed as %s, but Kafka has no such %s setting", name, in[0], scope)
			}
		}
	}
	if checked != 626 {
		t.Errorf("checked %d names, want the 626 of Kafka 4.3.1", checked)
	}
}

// parseWithConfig parses smallScenario with the given settings in the config: map of a scope.
func parseWithConfig(t *testing.T, scope kafkaconfig.SettingScope, config string) *scenario.Spec {
	t.Helper()
	anchor := [...]string{
		kafkaconfig.BrokerScope:   "brokers: 3,",
		kafkaconfig.TopicScope:    "partitions:",
		kafkaconfig.ProducerScope: "rate: 10/s,",
		kafkaconfig.ConsumerScope: "members: 2,",
	}[scope]
	return mustParse(t, strings.Replace(smallScenario, anchor, "config: {"+config+"}, "+anchor, 1))
}

func TestUnmodelledSettingsAtAssumedValuesGiveNoWarning(t *testing.T) {
	t.Parallel()
	for _, scope := range allSettingScopes() {
		var settings []string
		for _, u := range scope.RejectedSettings() {
			settings = append(settings, fmt.Sprintf("%s: %q", u.Name, u.Default))
		}
		for _, g := range kafkaconfig.UnmodelledSettingGroups {
			for e := range g.SettingsForScope(scope) {
				if value, _, _ := strings.Cut(e.AssumedValues, "|"); value != "" {
					settings = append(settings, fmt.Sprintf("%s: %q", e.Name, strings.TrimSuffix(value, "+")))
				}
			}
		}
		if caveats := parseWithConfig(t, scope, strings.Join(settings, ", ")).AmbiguityWarnings(); len(caveats) > 0 {
			t.Errorf("%s: %q", scope, caveats)
		}
	}
}

// nonAssumedSettingValue returns a valid value of an unmodelled setting that differs from the value
// that the simulation assumes.
func nonAssumedSettingValue(e kafkaconfig.UnusedSetting) string {
	candidates := strings.FieldsFunc(e.ValueType, func(c rune) bool { return strings.ContainsRune("(,)", c) })
	for _, value := range append(candidates, "0", "7", "true", "false", "/a,/b") {
		if kafkaconfig.UnmetValueRequirement(e.ValueType, value) == "" && !e.MatchesAssumedValue(value) {
			return value
		}
	}
	return ""
}

// Every unmodelled setting must appear in a warning with its effect, despite the limits on the
// number and length of warnings.
func TestEveryUnmodelledSettingGetsWarning(t *testing.T) {
	t.Parallel()
	for _, scope := range allSettingScopes() {
		var settings []string
		want := make(map[string]string)
		for _, g := range kafkaconfig.UnmodelledSettingGroups {
			for e := range g.SettingsForScope(scope) {
				if !g.MattersOnlyIfCompacted {
					settings = append(settings, fmt.Sprintf("%s: %q", e.Name, nonAssumedSettingValue(e)))
					want[e.Name+"="+nonAssumedSettingValue(e)] = g.Explanation
				}
			}
		}
		caveats := parseWithConfig(t, scope, strings.Join(settings, ", ")).AmbiguityWarnings()
		for setting, reason := range want {
			if !slices.ContainsFunc(caveats, func(d string) bool {
				return strings.Contains(d, setting) && strings.HasSuffix(d, reason)
			}) {
				t.Errorf("no warning of the %s setting %s", scope, setting)
			}
		}
	}
}

func TestWarnsAboutInvalidAndUnmodelledSettings(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		scope  kafkaconfig.SettingScope
		config string
		want   diag.Kind // "" if no caveat is expected
	}{
		{kafkaconfig.BrokerScope, "socket.send.buffer.bytes: 8388608, replica.socket.receive.buffer.bytes: -1", ""},
		{kafkaconfig.ConsumerScope, "receive.buffer.bytes: '${SIZE}'", "setting_ignored"},
		// This case uses librdkafka's name for the setting.
		{kafkaconfig.ConsumerScope, "socket.receive.buffer.bytes: 8388608", "setting_ignored"},
		{kafkaconfig.ConsumerScope, "client.rack: eu-1a", "client_rack_unknown"},
		{kafkaconfig.ConsumerScope, "group.protocol: share", "setting_ignored"},
		{kafkaconfig.ConsumerScope, "group.protocol: banana", "setting_ignored"},
		{kafkaconfig.ConsumerScope, "enable.auto.commit: maybe", "setting_ignored"},
		{kafkaconfig.ConsumerScope, "processing.guarantee: twice", "setting_ignored"},
		{kafkaconfig.ConsumerScope, "check.crcs: 1", "setting_ignored"},
		{kafkaconfig.ConsumerScope, "security.protocol: sasl_plaintext, metrics.num.samples: '${SAMPLES}'", ""},
		{kafkaconfig.ProducerScope, "compression.zstd.level: 23", "setting_ignored"},
		{kafkaconfig.ProducerScope, "send.buffer.bytes: 8 MiB", "setting_ignored"},
		{kafkaconfig.ProducerScope, "send.buffer.bytes: 4294967296", "setting_ignored"},
		{kafkaconfig.TopicScope, "file.delete.delay.ms: soon", "setting_ignored"},
		{kafkaconfig.TopicScope, "message.timestamp.type: createtime", "setting_ignored"},
		{kafkaconfig.TopicScope, "min.cleanable.dirty.ratio: 0.1", ""},
		{
			kafkaconfig.BrokerScope,
			"log.dirs: /data, socket.request.max.bytes: 209715200, connections.max.idle.ms: -1",
			"",
		},
		{
			kafkaconfig.BrokerScope,
			`listeners: "PLAINTEXT://:9092,SSL://:9093", inter.broker.listener.name: SSL`,
			"setting_ignored",
		},
		{kafkaconfig.BrokerScope, `listener.security.protocol.map: "INTERNAL:SASL_SSL"`, "setting_ignored"},
		{
			kafkaconfig.BrokerScope,
			`listeners: "PLAINTEXT://:9092", listener.security.protocol.map: "PLAINTEXT:PLAINTEXT,SSL:SSL"`,
			"",
		},
		{kafkaconfig.BrokerScope, "num.partitions: many", diag.ImportCaveat},
		{kafkaconfig.BrokerScope, "process.roles: banana", diag.ImportCaveat},
		{kafkaconfig.BrokerScope, "listener.name.external.max.connections: 10", "setting_ignored"},
		{kafkaconfig.BrokerScope, "listener.name.external.num.network.threads: 10", "setting_ignored"},
		{
			kafkaconfig.BrokerScope,
			"listener.name.external.plain.sasl.jaas.config: x, confluent.metrics.enable: true",
			"",
		},
		{kafkaconfig.BrokerScope, "confluent.tier.enable: true", "setting_ignored"},
	} {
		checkSingleWarning(t, messages, c.config, caveatsOf(parseWithConfig(t, c.scope, c.config)), c.want)
	}
}

// The warning about an invalid or unmodelled consumer setting does not depend on the file that
// contains the setting, on the client library, or on the group's protocol: key.
func TestSettingWarningsDoNotDependOnSource(t *testing.T) {
	t.Parallel()
	for _, setting := range []string{"group.protocol=banana", "group.protocol=share", "connections.max.idle.ms=1000"} {
		files := map[string]string{
			"plain.properties":   setting,
			"spring.properties":  "spring.kafka.consumer.properties." + setting,
			"quarkus.properties": "mp.messaging.incoming.in." + setting,
			"streams.properties": "application.id=a\n" + setting,
		}
		configs := []string{
			strings.Replace(setting, "=", ": ", 1),
			"file: plain.properties",
			"file: spring.properties",
			"file: quarkus.properties",
			"file: streams.properties",
			"",
		}
		for _, keys := range []string{"", "protocol: cooperative,", "protocol: consumer,", "client: franz-go,"} {
			for _, config := range configs {
				source := strings.Replace(smallScenario, "members: 2,", "members: 2, "+keys+" config: {"+config+"},", 1)
				var set []scenario.Override
				if config == "" {
					set = mustParseOverrides(t,
						"consumers."+mustParse(t, smallScenario).Groups[0].Name+".config."+setting)
				}
				s, problems := parseWithFiles(source, files, set...)
				if len(problems) > 0 || !strings.Contains(strings.Join(s.AmbiguityWarnings(), "\n"), setting) {
					t.Errorf("%s with %q and {%s} is not reported; problems: %v", setting, keys, config, problems)
				}
			}
		}
	}
}

// The log holds at most 8 GiB of retained data, a 1 GiB active segment, and 0.5 GB written between
// two retention checks. Together they fill 95 % of the disk. Keeping deleted files for a minute
// adds 3 GB, which overflows it.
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
		got := slices.ContainsFunc(s.Warnings, func(p scenario.Problem) bool { return p.Kind == diag.DisksTooSmall })
		if got != want {
			t.Errorf("%s: warnings %v", set, s.Warnings)
		}
		if same := s.SHA256 == mustParse(t, source).SHA256; same != want {
			t.Errorf("%s: only the default delay may leave the hash unchanged", set)
		}
	}
}
