package draft

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func generateFromText(t *testing.T, path, text string) *Draft {
	t.Helper()
	d, err := generateFromFiles([]inventory.File{{Path: path, Text: text}}, Options{})
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func TestOnlyWhatTheFilesLackIsAssumed(t *testing.T) {
	t.Parallel()
	const acks, minISR, replicas = "producers.shop.config.acks", "topics.t.config.min.insync.replicas", "topics.t.replication_factor"
	container := func(variable string) string {
		return "{apiVersion: v1, kind: Pod, metadata: {name: shop}, " +
			"spec: {containers: [{env: [{name: KAFKA_PRODUCER_LINGER_MS, value: 5}, " + variable + "]}]}}"
	}
	topic := func(spec string) string {
		return "{apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: {name: t}, spec: " + spec + "}"
	}
	for _, c := range []struct {
		file, text, guess string
		isAssumed         bool
	}{
		{"pod.yaml", container("{name: A, value: b}"), acks, true},
		{"pod.yaml", container("{name: KAFKA_PRODUCER_ACKS, valueFrom: {secretKeyRef: {name: s}}}"), acks, false},
		{"pod.yaml", container(`{name: KAFKA_PRODUCER_ACKS, value: ""}`), acks, false},
		{"pod.yaml", container("{name: KAFKA_PRODUCER_ACKS, value: 2}"), acks, false},
		{"topic.yaml", topic("{config: {min.insync.replicas: two}}"), minISR, false},
		{"topic.yaml", topic("{replicas: 0}"), replicas, false},
		{"main.tf", `resource "confluent_kafka_cluster" "c" {}`, minISRPath, true},
	} {
		d := generateFromText(t, c.file, c.text)
		if _, isGuess := d.Spec.FindGuess(c.guess); !isGuess || d.StandIns[c.guess] != c.isAssumed {
			t.Errorf("%s: %s is a guess: %t, and assumed: %t", c.text, c.guess, isGuess, d.StandIns[c.guess])
		}
	}
}

func TestNameOfOldScalaClientsDoesNotProveLibrdkafka(t *testing.T) {
	t.Parallel()
	const shared = "kafka.group.id=g\nkafka.fetch.wait.max.ms=100\n"
	for _, c := range []struct {
		text                  string
		isLibrdkafka, isGuess bool
	}{
		{shared, true, true},
		{shared + "kafka.enable.partition.eof=true\n", true, false},
		{shared + "zookeeper.sync.time.ms=200\n", false, false},
		{
			"kafka.group.id=g\nkafka.queued.min.messages=\nkafka.rebalance.max.retries=\nstats.byConsumerGroup=true\n",
			false,
			false,
		},
	} {
		d := generateFromText(t, "backup.properties", c.text)
		_, isGuess := d.Spec.FindGuess("consumers.g.client")
		g := &d.Spec.Groups[0]
		if g.Name != "g" || g.Client == scenario.Librdkafka != c.isLibrdkafka || isGuess != c.isGuess ||
			d.definedProducers > 0 {
			t.Errorf("%q gives\n%s", c.text, d.Text)
		}
	}
}

func TestSetPathHasNoInventedName(t *testing.T) {
	t.Parallel()
	d := generateFromText(t, "server.properties", "broker.id=1\ndefault.replication.factor=${COPIES}\n")
	for path, want := range map[string]string{
		"topics.events.replication_factor": "topics.*.replication_factor",
		"producers.app.config.acks":        "producers.*.config.acks",
	} {
		spec, problems := parse.Scenario("s", d.Text, parse.Options{
			Overrides: []scenario.Override{{Path: d.SetPath(path), Value: "1"}},
		})
		if d.SetPath(path) != want || len(problems) > 0 ||
			slices.ContainsFunc(spec.Guesses, func(g scenario.Guess) bool { return g.Path == path }) {
			t.Errorf("%s does not replace the guess: %v", d.SetPath(path), problems)
		}
	}
}

func TestSettingsThatConflictAreRemovedFromTheirEntryOnly(t *testing.T) {
	t.Parallel()
	b := &builder{rejected: map[string]bool{}}
	first, second := &topic{}, &topic{}
	for _, entry := range []*topic{first, second} {
		b.startEntry(entry.removeSettings)
		b.out.Lines("name", "setting")
	}
	b.startEntry(nil)
	if !b.simplify([]scenario.Problem{{Line: 3}, {Line: 5}}) || len(first.Settings) > 0 || len(second.Settings) == 0 ||
		!b.Notes[0].AffectsDurability {
		t.Errorf("got %v, %v and the notes %v", first, second, b.Notes)
	}
}
