package edit

import (
	"strings"
	"testing"
)

// beforeAndAfter returns a text with 1, and with 3, in place of each §.
func beforeAndAfter(text string) (before, after string) {
	return strings.ReplaceAll(text, "§", "1"), strings.ReplaceAll(text, "§", "3")
}

func TestRenderedOutputMayDifferOnlyInTheSetting(t *testing.T) {
	t.Parallel()
	const topic = "kind: KafkaTopic\nspec:\n  replicas: §\n"
	for text, want := range map[string]bool{
		topic: true,
		topic + "---\nkind: StatefulSet\nspec:\n  replicas: §\n":               false,
		topic + "  partitions: §\n":                                            false,
		topic + "  config:\n    min.insync.replicas: §\n":                      false,
		topic + "checksum: " + strings.Repeat("§", 64) + "\n":                  true,
		"kind: App\nspec:\n  kafkaTopics:\n  - replicas: §\n":                  true,
		"kind: App\nspec:\n  kafkaTopics: []\n  pods:\n  - replicas: §\n":      false,
		"env:\n- name: REPLICATION_FACTOR\n  value: \"§\"\n":                   true,
		"env:\n- name: WORKERS\n  value: \"§\"\n":                              false,
		"command: kafka-topics --create --replication-factor § --partitions 1": true,
		"command: kafka-topics --create --replication-factor § --partitions §": false,
	} {
		if got := NewScope("replication_factor").Explains(beforeAndAfter(text)); got != want {
			t.Errorf("got %t for\n%s", got, text)
		}
	}
	const variable = "- name: A\n  value: x\n"
	for added, want := range map[string]bool{
		"- name: KAFKA_MIN_INSYNC_REPLICAS\n  value: \"2\"\n": true, "- name: B\n  value: y\n": false,
	} {
		if got := NewScope("min.insync.replicas").Explains(variable, added+variable); got != want {
			t.Errorf("got %t after adding\n%s", got, added)
		}
	}
}

func TestOtherUsesOfADefinition(t *testing.T) {
	t.Parallel()
	const (
		topic    = "resource \"kafka_topic\" \"t\" {\n  replication_factor = var.rf\n}\n"
		variable = "variable \"rf\" {\n  type = number\n  default = §\n  validation {\n    condition = var.rf > 0\n" +
			"  }\n}\n"
		template = "parameters:\n- name: RF\n  value: \"§\"\nobjects:\n- kind: KafkaTopic\n  spec:\n" +
			"    replicas: ${{RF}}\n"
	)
	for name, c := range map[string]struct {
		file, text, other string
		want              bool
	}{
		"a variable for topics": {"a.tf", variable, topic, false},
		"a variable for instances": {
			"a.tf", variable, topic + "resource \"x\" \"y\" {\n  count = var.rf\n}\n", true,
		},
		"a comment": {"a.tf", variable, topic + "# count = var.rf\n", false},
		"a variable of a module": {
			"a.tf", variable + "module \"m\" {\n  factor = var.rf\n}\n", "count = var.factor\n", true,
		},
		"a general name": {"a.tfvars", "n = §\n", "replication_factor = var.n\n", true},
		"a map of environments": {
			"a.tf", "locals {\n  rf = {\n    prod = §\n  }\n}\n", "replication_factor = local.rf[var.env]\n", false,
		},
		"a map of topics": {
			"a.tf",
			"locals {\n  topics = {\n    a = { replicas = § }\n  }\n}\n",
			"replication_factor = each.value.replicas\n",
			false,
		},
		"an anchor for partitions": {
			"a.yaml", "kind: KafkaTopic\nspec:\n  replicas: &n §\n  partitions: *n\n", "", true,
		},
		"an anchor for topics": {"a.yaml", "topics:\n  a: {replicas: &n §}\n  b: {replicas: *n}\n", "", false},
		"an anchor on a map": {
			"a.yaml", "topics:\n  a: &d\n    replicas: §\npostgres:\n  <<: *d\n", "", true,
		},
		"a parameter for topics": {"a.yaml", template, "", false},
		"a parameter for pods": {
			"a.yaml", template + "- kind: Deployment\n  spec:\n    replicas: ${{RF}}\n", "", true,
		},
		"a variable in a script": {
			"a.env", "RF=§\n", "kafka-topics --replication-factor $RF --partitions $RF\n", true,
		},
		"a field of a topic": {
			"a.yaml", "kind: KafkaTopic\nspec:\n  replicas: §\n", "replicas: ${replicas}\n", false,
		},
		"the default of a placeholder": {"a.yaml", "replication-factor: ${COPIES:§}\n", "", false},
	} {
		before, after := beforeAndAfter(c.text)
		texts := map[string]string{c.file: before, "other.tf": c.other}
		if got := NewScope("replication_factor").HasOtherUses(c.file, before, after, texts); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
