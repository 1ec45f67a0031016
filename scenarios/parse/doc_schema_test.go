package parse

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
)

func TestShippedSchemaIsUpToDate(t *testing.T) {
	t.Parallel()
	want, err := generateSchema()
	if err != nil {
		t.Fatal(err)
	}
	golden.File(t, "../schema.json", string(want))
}

// newSchemaValidator compiles schema.json and returns a function that validates YAML against it.
func newSchemaValidator(tb testing.TB) func(source []byte) error {
	tb.Helper()
	document, err := jsonschema.UnmarshalJSON(bytes.NewReader(readShippedFile(tb, "schema.json")))
	if err != nil {
		tb.Fatal(err)
	}
	compiler := jsonschema.NewCompiler()
	if err := compiler.AddResource("schema.json", document); err != nil {
		tb.Fatal(err)
	}
	compiled, err := compiler.Compile("schema.json")
	if err != nil {
		tb.Fatal(err)
	}
	return func(source []byte) error {
		r := newParser("", Options{}, "")
		return compiled.Validate(toJSONValue(loadYAML(r, source, position{})))
	}
}

// toJSONValue converts a node as an editor's schema validator would: unquoted numbers and booleans
// get their JSON types.
func toJSONValue(n *node) any {
	switch {
	case n.Kind == mapNode:
		m := make(map[string]any, len(n.Entries))
		for _, e := range n.Entries {
			m[e.Key] = toJSONValue(e.Value)
		}
		return m
	case n.Kind == listNode:
		list := make([]any, len(n.Items))
		for i, item := range n.Items {
			list[i] = toJSONValue(item)
		}
		return list
	case n.Kind == emptyNode:
		return nil
	case !n.Quoted && (n.Text == "true" || n.Text == "false"):
		return n.Text == "true"
	case !n.Quoted && quantity.IsNumber(n.Text):
		v, err := quantity.DecodeNumber(n.Text)
		if err != nil {
			panic(err) // Unreachable, because quantity.IsNumber accepted the text.
		}
		return v
	}
	return n.Text
}

func TestShippedScenariosAreValid(t *testing.T) {
	t.Parallel()
	validate := newSchemaValidator(t)
	shipped := shippedScenarios(t)
	shipped = append(shipped, shippedScenario{Name: "starter", Source: readShippedFile(t, "starter.yaml")},
		shippedScenario{Name: "example", Source: []byte(exampleScenario(t))},
		shippedScenario{Name: "in few lines", Source: []byte(repeatedEntriesScenario(t))}, shippedScenario{
			Name: "two clusters", Source: []byte(twoClustersScenario(t)),
		})
	for _, e := range shipped {
		t.Run(e.Name, func(t *testing.T) {
			t.Parallel()
			spec := mustParse(t, string(e.Source))
			checkSpecInvariants(t, spec)
			if e.Folder != "" && spec.Name != e.Name {
				t.Errorf("the file is called %s and the scenario %s", e.Name, spec.Name)
			}
			if err := validate(e.Source); err != nil {
				t.Errorf("the schema refuses it: %v", err)
			}
		})
	}
	if s := mustParse(t, string(readShippedFile(t, "starter.yaml"))); len(s.Unsupported) > 0 {
		t.Errorf("the starter cannot run: %v", s.Unsupported)
	}
	for line := range strings.Lines(string(readShippedFile(t, "starter.yaml"))) {
		if len(line) > 81 {
			t.Errorf("a line of the starter is too long for a terminal: %s", line)
		}
	}
}

func TestJSONSchemaRejectsInvalidScenarios(t *testing.T) {
	t.Parallel()
	validate := newSchemaValidator(t)
	for name, change := range map[string][2]string{
		"unknown key":      {"duration:", "durations: 1\nduration:"},
		"missing key":      {"duration: 1 min\n", ""},
		"unit":             {"1 min", "1 minute"},
		"text for a count": {"partitions: 4", "partitions: four"},
		"unknown word":     {"group: readers,", "group: readers, client: kafkacat,"},
		"out of range":     {"replication_factor: 3", "replication_factor: 33"},
	} {
		changed := strings.Replace(smallScenario, change[0], change[1], 1)
		if changed == smallScenario {
			t.Fatalf("%s changes nothing", name)
		}
		if validate([]byte(changed)) == nil {
			t.Errorf("%s: the schema accepts it", name)
		}
	}
	if err := validate([]byte(smallScenario)); err != nil {
		t.Errorf("the schema refuses a good scenario: %v", err)
	}
}

// A shippedScenario is a scenario file that package scenarios embeds. The tests read these files
// from disk, because importing package scenarios would create an import cycle.
type shippedScenario struct {
	Name, Folder string
	Source       []byte
}

// shippedScenarios reads all shipped scenario files except starter.yaml.
func shippedScenarios(tb testing.TB) []shippedScenario {
	tb.Helper()
	files, err := filepath.Glob("../*/*.yaml")
	if err != nil || len(files) == 0 {
		tb.Fatalf("no shipped scenarios found: %v", err)
	}
	var all []shippedScenario
	for _, file := range files {
		folder := filepath.Base(filepath.Dir(file))
		base := filepath.Base(file)
		if folder != "hardware" {
			all = append(all, shippedScenario{
				strings.TrimSuffix(base, ".yaml"), folder, readShippedFile(tb, filepath.Join(folder, base)),
			})
		}
	}
	return all
}

// readShippedFile reads a file by its path within the scenarios directory.
func readShippedFile(tb testing.TB, path string) []byte {
	tb.Helper()
	source, err := os.ReadFile(filepath.Join("..", path))
	if err != nil {
		tb.Fatal(err)
	}
	return source
}

// generateSchema returns the contents of the shipped schema.json.
func generateSchema() ([]byte, error) {
	var file rawScenario
	s := scenarioSchema(&file).toJSONSchema()
	s.Dialect = "https://json-schema.org/draft/2020-12/schema"
	s.ID = "https://github.com/kafkasim/kafkasim/raw/HEAD/scenarios/schema.json"
	s.Title = "kafkasim scenario"
	text, err := json.MarshalIndent(s, "", "  ")
	if err != nil {
		return nil, fmt.Errorf("scenarios: schema: %w", err)
	}
	return append(text, '\n'), nil
}
