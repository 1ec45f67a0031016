package parse

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestConcurrencySetsConsumersPerPod(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	const keda = "autoscaler: {kind: keda, min: 1, max: 2, lag_threshold: 1000}, "
	files := map[string]string{
		"spring.properties":  "spring.kafka.listener.concurrency=3",
		"unknown.properties": "spring.kafka.listener.concurrency=${THREADS}",
		"streams.properties": "application.id=a\nnum.stream.threads=3",
		"quarkus.properties": "mp.messaging.incoming.in.concurrency=3",
		"connect.properties": "connector.class=Sink\ntasks.max=3",
		"deployment.yaml": "kind: Deployment\nspec:\n  replicas: 2\n  template:\n    spec:\n      containers:\n" +
			"        - env: [{name: SPRING_KAFKA_LISTENER_CONCURRENCY, value: \"3\"}]\n",
	}
	for _, c := range []struct {
		keys                        string
		members, maxMembers, perPod int
		warning                     diag.Kind
	}{
		{"members: 2, concurrency: 3", 6, 6, 3, ""},
		{"concurrency: 3", 3, 3, 3, ""},
		{keda + "members: 2, concurrency: 3", 6, 6, 3, ""},
		{keda + "config: {file: spring.properties}", 3, 6, 3, ""},
		{keda + "config: {file: streams.properties}", 3, 6, 3, ""},
		{keda + "config: {file: quarkus.properties}", 3, 6, 3, ""},
		{keda + "config: {file: connect.properties}", 1, 2, 1, ""},
		{keda + "config: {file: unknown.properties}", 1, 2, 1, diag.ImportCaveat},
		{keda + "concurrency: 2, config: {file: spring.properties}", 2, 4, 2, ""},
		{keda + "members: 6, config: {file: spring.properties}", 6, 6, 3, ""},
		{keda + "members: 2, config: {file: spring.properties}", 3, 6, 3, "group_size_rounded"},
		{"members: 2, config: {file: spring.properties}", 2, 2, 1, diag.ImportCaveat},
		{"config: {file: spring.properties}", 3, 3, 1, diag.ImportNote},
		{"config: {file: deployment.yaml}", 6, 6, 3, ""},
		{"concurrency: 3, autoscaler: {kind: keda, min: 1, max: 16}", 3, 48, 3, "autoscaler_max_too_high"},
	} {
		source := "scenario: pods\nduration: 1 min\ncluster: {brokers: 3}\ntopics: [{name: t, partitions: 12, " +
			"replication_factor: 3}]\n" +
			"producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KB}]\n" +
			"consumers: [{group: g, topics: [t], processing: {time: 1 ms}, " + c.keys + "}]\n"
		s, problems := parseWithFiles(source, files)
		if len(problems) > 0 {
			t.Errorf("%s: %v", c.keys, problems)
			continue
		}
		g := &s.Groups[0]
		if g.Members != c.members || g.MaxMembers() != c.maxMembers || g.ConsumersPerPod() != c.perPod {
			t.Errorf("%s: %d to %d consumers, %d per pod; want %d to %d, and %d",
				c.keys, g.Members, g.MaxMembers(), g.ConsumersPerPod(), c.members, c.maxMembers, c.perPod)
		}
		checkWarning(t, messages, c.keys, s.Warnings, c.warning)
		listed := slices.ContainsFunc(s.EffectiveSettings(), func(owner scenario.ComponentSettings) bool {
			return slices.ContainsFunc(owner.Settings, func(e scenario.EffectiveSetting) bool {
				return e.Name == "concurrency"
			})
		})
		if listed != (c.perPod > 1) {
			t.Errorf("%s: concurrency is listed among the settings: %v", c.keys, listed)
		}
		if stored, problems := Scenario("stored.yaml", []byte(source),
			Options{ReadFile: ReadFiles(s.Files)}); len(problems) > 0 || stored.SHA256 != s.SHA256 {
			t.Errorf("%s: the stored files mean something else: %v %+v", c.keys, problems, s.Files)
		}
	}
}

func TestResolvesKafkaStreamsSettings(t *testing.T) {
	t.Parallel()
	files := map[string]string{"app.properties": "max.warmup.replicas=5\nacceptable.recovery.lag=0"}
	changed := kafkaconfig.DefaultStreamsConfig()
	changed.MaxWarmups = 5
	changed.AcceptableLag = 0
	for keys, want := range map[string]scenario.StreamsConfig{
		"":                                     {},
		"framework: streams,":                  kafkaconfig.DefaultStreamsConfig(),
		"framework: streams, protocol: eager,": kafkaconfig.DefaultStreamsConfig(),
		"config: {file: app.properties},":      changed,
		"config: {max.warmup.replicas: 5, acceptable.recovery.lag: 0},": changed,
	} {
		s, problems := parseWithFiles(strings.Replace(smallScenario, "members: 2,",
			"members: 2, state: {size: 1 GB}, "+keys, 1), files)
		if len(problems) > 0 {
			t.Errorf("%s: %v", keys, problems)
		} else if g := &s.Groups[0]; g.Config.Streams != want || g.UsesWarmupReplicas() != (keys != "") {
			t.Errorf("%s: the settings are %+v, want %+v", keys, g.Config.Streams, want)
		}
	}
}
