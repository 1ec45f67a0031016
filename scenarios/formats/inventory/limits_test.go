package inventory

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// readTopicWith reads a topic whose replication factor is an expression, and a literal topic after it.
func readTopicWith(expression string) *Inventory {
	const topic = "resource \"kafka_topic\" %q {\n  replication_factor = %s\n}\n"
	return Read([]File{{Path: "main.tf", Text: fmt.Sprintf(topic, "a", expression) + fmt.Sprintf(topic, "b", "1")}})
}

func TestTerraformExpressionBeyondALimitIsUnread(t *testing.T) {
	t.Parallel()
	doubled := `"0123456789"`
	for range 40 {
		doubled = `[for s in [` + doubled + `] : "${s}${s}"][0]`
	}
	for name, expression := range map[string]string{
		"loops":           `length([for a in range(1000) : [for b in range(1000) : [for c in range(1000) : c]]])`,
		"template loops":  `"%{for a in range(1000)}%{for b in range(1000)}%{for c in range(1000)}x%{endfor}%{endfor}%{endfor}"`,
		"doubled strings": doubled,
		"nested try":      strings.Repeat("try(", 60) + "1" + strings.Repeat(")", 60),
		"format":          `format("%2000000000s", "")`,
		"replace":         `replace(format("%99999s", ""), " ", format("%99999s", ""))`,
		"join":            `join(format("%999999s", ""), range(1000))`,
		"huge number":     `1e600000000`,
		"huge operand":    `"1e600000000" % 7`,
	} {
		found := readTopicWith(expression)
		if len(found.Topics) != 2 || found.Topics[0].ReplicationFactor.Value != unresolvedValue ||
			found.Topics[1].ReplicationFactor.Value != "1" ||
			len(found.Notes) != 1 || !found.Notes[0].IsUnread || found.Notes[0].Line != 2 {
			t.Errorf("%s: got %.300s", name, fmt.Sprint(found.Topics, found.Notes))
		}
	}
}

func TestTemplateFileHasTheLimitsOfItsExpression(t *testing.T) {
	t.Parallel()
	for _, template := range []string{
		`%{for a in range(1000)}%{for b in range(1000)}%{for c in range(1000)}x%{endfor}%{endfor}%{endfor}`,
		"${" + strings.Repeat("(", 2000) + "1" + strings.Repeat(")", 2000) + "}",
	} {
		found := Read([]File{
			{Path: "main.tf", Text: `resource "kafka_topic" "a" { replicas = templatefile("t.tftpl", {}) }`},
			{Path: "t.tftpl", Text: template},
		})
		if len(found.Topics) != 1 || found.Topics[0].ReplicationFactor.Value != unresolvedValue {
			t.Errorf("%.40s: got %.300s", template, fmt.Sprint(found.Topics))
		}
	}
}

func TestDeeplyNestedTerraformIsUnread(t *testing.T) {
	t.Parallel()
	for _, level := range []string{"(", "(]", "!", "-", "1+", "true ? 1 : ", `"${`, "a[b]"} {
		found := readTopicWith(strings.Repeat(level, 1100) + "1")
		if len(found.Topics) > 0 || len(found.Notes) != 1 || !found.Notes[0].AffectsDurability {
			t.Errorf("%s: got %d topics and the notes %v", level, len(found.Topics), found.Notes)
		}
	}
}

func TestTerraformLimitsAllowAThousandTopics(t *testing.T) {
	t.Parallel()
	found := Read([]File{{Path: "main.tf", Text: `locals {
  plain  = { for i in range(1000) : "t${i}" => { copies = 3, config = { "retention.ms" = 1000 * i, ("cleanup.policy") = "delete" } } }
  topics = { for name in keys(local.plain) : name => merge({ partitions = 6 }, local.plain[name]) }
}
resource "kafka_topic" "all" {
  for_each           = local.topics
  name               = format("%s.v%02d", each.key, 1)
  replication_factor = try(local.topics[each.key].copies, 1)
  config             = each.value.config
}`}})
	if len(found.Topics) != 1000 || len(found.Notes) > 0 || found.Topics[0].Name != "t0.v01" ||
		found.Topics[999].ReplicationFactor.Value != "3" {
		t.Errorf("got %d topics and the notes %v", len(found.Topics), found.Notes)
	}
}

func TestTerraformModuleWithTooManyInstancesIsUnread(t *testing.T) {
	t.Parallel()
	found := Read([]File{
		{Path: "main.tf", Text: "module \"kafka\" {\n source = \"./topics\"\n count = 1000\n}"},
		{Path: "topics/main.tf", Text: "resource \"kafka_topic\" \"t\" {\n count = 1000\n}"},
	})
	if len(found.Topics) > maxModuleSteps/stepsPerInstance ||
		!slices.ContainsFunc(found.Notes, func(n Note) bool { return n.IsUnread && n.AffectsDurability }) {
		t.Errorf("got %d topics and the notes %v", len(found.Topics), found.Notes)
	}
}

func TestArrayThatIncludesItselfIsNotExpanded(t *testing.T) {
	t.Parallel()
	script := "names=(a b)\n" + strings.Repeat("names+=(\"${names[@]}\")\n", 20) +
		"for t in \"${names[@]}\"; do\n  kafka-topics --create --topic $t --replication-factor 1\ndone\n"
	found := Read([]File{{Path: "topics.sh", Text: script}})
	if len(found.Topics) != 1 || !found.Topics[0].IsUnnamed {
		t.Errorf("got %d topics and the notes %v", len(found.Topics), found.Notes)
	}
}

// FuzzRead checks that no set of files crashes an importer. The input is an archive, so that the files
// can refer to each other.
func FuzzRead(f *testing.F) {
	scripts, _ := filepath.Glob("testdata/*") // The patterns are valid.
	repositories, _ := filepath.Glob("../../../internal/scanner/draft/testdata/repositories/*.txtar")
	for _, name := range slices.Concat(scripts, repositories) {
		text, _ := os.ReadFile(name) // A folder has no seeds.
		for test := range strings.SplitSeq(string(text), "\nread\n") {
			archive, _, _ := strings.Cut(test, "\n----\n")
			f.Add(archive)
		}
	}
	f.Fuzz(func(t *testing.T, archive string) {
		var files []File
		for _, member := range strings.Split("\n"+archive, "\n-- ")[1:] { // txtar.Parse panics on some inputs.
			name, text, _ := strings.Cut(member, " --\n")
			files = append(files, File{Path: name, Text: text + "\n"})
		}
		found := Read(files)
		for i := range found.Applications {
			found.Applications[i].Topics("")
		}
		if names := found.ClusterNames(); len(names) != len(found.Clusters) {
			t.Errorf("got the names %v for %d clusters", names, len(found.Clusters))
		}
	})
}
