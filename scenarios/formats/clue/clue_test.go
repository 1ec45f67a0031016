package clue

import (
	"slices"
	"strings"
	"testing"
)

func TestWeakValuesAreFoundInAnySyntax(t *testing.T) {
	t.Parallel()
	for want, texts := range map[bool][]string{
		true: {
			"acks=0", "ENV KAFKA_ACKS 1", "ENV A=b KAFKA_ACKS=1 C=d", `export SPRING_KAFKA_PRODUCER_ACKS="${ACKS:-1}"`,
			"KAFKA_ACKS ?= 1",
			`<entry key="acks" value="0"/>`, "<acks>1</acks>", `<prop key="acks">1</prop>`,
			"- name: KAFKA_ACKS\n  value: '0'",
			`{"name": "KAFKA_ACKS", "value": "1"}`, `{ name = "KAFKA_ACKS", value = "1" }`,
			`p.put(ProducerConfig.ACKS_CONFIG, "1");`,
			`conf["acks"] = 0`, `"acks" -> "1"`, "c.Producer.RequiredAcks = sarama.WaitForLocal",
			"kgo.RequiredAcks(kgo.LeaderAck())",
			"required_acks: :none", `val acks: String = "1"`, "create --replication-factor 1 --topic a",
			`"{\"replication.factor\": 1}"`,
			"ls dir/*\nreplicationFactor: 1", "sql = \"\"\"\nacks=1\n\"\"\"", "/*\n*/\nacks=1 # fast",
		},
		false: {
			"acks=all", "acks = -1", "replicationFactor: 12", "stacks: 1", "callbacks = 0", "if acks == 0 {",
			"acks != 1", "# acks=0", "x() // acks=0",
			"/*\nacks=0\n*/", "<!--\n<acks>1</acks>\n-->", "\"\"\"Usage:\nacks=0\n\"\"\"", `log("sending with acks=1")`,
			"help: acks=0 does not wait",
			"acks: ${ACKS}", "f(acks, 1)", "min.insync.replicas=1",
		},
	} {
		for _, text := range texts {
			if got := Settings(text); slices.ContainsFunc(got, Setting.IsWeak) != want {
				t.Errorf("%q has the settings %+v, want weak %t", text, got, want)
			}
		}
	}
}

func TestNearnessCountsWholeElements(t *testing.T) {
	t.Parallel()
	got := []int{Nearness("a/prod/x", "a/prod-eu/x"), Nearness("a/b", "a/b/c"), Nearness("a/b", "a/b")}
	if !slices.Equal(got, []int{1, 2, 2}) {
		t.Errorf("got %v, want [1 2 2]", got)
	}
}

// FuzzSettings checks that each setting is on the line that it names.
func FuzzSettings(f *testing.F) {
	f.Add("/* a\n*/\n- name: KAFKA_ACKS\n  value: '0'\n<acks>1</acks>")
	f.Fuzz(func(t *testing.T, text string) {
		lines := strings.Split(text, "\n")
		for _, s := range Settings(text) {
			if s.ValueLine > len(lines) || !strings.Contains(lines[s.Line-1], s.Key) {
				t.Errorf("%+v is not in %q", s, text)
			}
		}
		MayHideFinding(t.Context(), strings.NewReader(text))
	})
}

func TestRiskyLinesAreFoundInLooseSpellings(t *testing.T) {
	t.Parallel()
	for want, texts := range [][]string{
		{
			"acks=all", "if acks == 0 {", "min.insync.replicas=2", "kind: Deployment\nspec:\n  replicas: 1",
			"loki:\n  replication_factor: 1", "f(acks=x, retries=0)", "# MIN_ISR=1", "callbacks = 0",
			`log("sending with acks=1")`, "acks: all\nretries: 0", "replication_factor: 10", "uncleanShutdown: true",
		},
		{
			"min.insync.replicas=1", "unclean.leader.election.enable=true", "MIN_ISR=1", "TOPIC_REPLICAS=1",
			"acks: process.env.A || 1,", "ReplicationFactor: int16(1),", `new NewTopic("a", 3, (short) 1);`,
			"variable \"replication_factor\" {\n  type = number\n  default = 1\n}", "put(ACKS_CONFIG,\n  \"1\");",
			`--set config.default\.replication\.factor=1`, "acks: {{ .Values.a | default 1 }}",
			"kind: KafkaTopic\nspec:\n  replicas: 1", "partitions = 3\nreplication = 1", "REPLICATION_FACTOR=1",
			"CONNECT_OFFSET_STORAGE_REPLICATION_FACTOR: 1", "kcat -P -X acks=0",
		},
	} {
		for _, text := range texts {
			if got := RiskySettings("file", text); len(got) != want {
				t.Errorf("%q has the risky settings %+v, want %d", text, got, want)
			}
		}
	}
}
