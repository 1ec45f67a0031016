package playground

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
)

const manifest = `apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata: {name: shop}
spec: {kafka: {replicas: 5}}
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata: {name: orders, labels: {strimzi.io/cluster: shop}}
spec: {partitions: 2, replicas: 3}
`

func TestOpenedManifestIsImported(t *testing.T) {
	config := testConfig()
	config.Source = []byte(strings.Replace(healthyScenario, "brokers: 3, controllers: 1", "from: kafka.yaml", 1))
	config.ReadFile = func(string) ([]byte, error) {
		return []byte(strings.Replace(manifest, "replicas: 5", "replicas: 3", 1)), nil
	}
	s := New(config)
	var opened openedView
	if err := json.NewDecoder(call(t.Context(), s, http.MethodPost, "/open",
		openedFile{"kafka.yaml", manifest}).Body).Decode(&opened); err != nil {
		t.Fatal(err)
	}
	// The served scenario has a manifest with the same name, and keeps it.
	for text, brokers := range map[string]int{opened.Text: 5, string(config.Source): 3} {
		spec, view := s.prepare(t.Context(), &request{Text: text})
		if spec == nil || len(spec.Clusters[0].Brokers) != brokers || spec.Topics[0].Name != "orders" {
			t.Errorf("want %d brokers and the topic orders, got the problems %v in:\n%s", brokers, view.Problems, text)
		}
	}
}

func TestManifestWithoutOneClusterIsRejected(t *testing.T) {
	for _, text := range []string{
		"apiVersion: v1\nkind: Namespace\n", manifest + "---\n" + strings.ReplaceAll(manifest, "shop", "other"),
	} {
		got := call(t.Context(), New(testConfig()), http.MethodPost, "/open", openedFile{"a.yaml", text})
		if got.Code != http.StatusUnprocessableEntity {
			t.Errorf("status %d: %s", got.Code, got.Body)
		}
	}
}

func TestScenarioKeepsItsOwnManifest(t *testing.T) {
	s := New(testConfig())
	open := func(name string, brokers int) string {
		var opened openedView
		file := openedFile{name, strings.Replace(manifest, "replicas: 5", fmt.Sprint("replicas: ", brokers), 1)}
		if err := json.NewDecoder(call(t.Context(), s, http.MethodPost, "/open", file).Body).Decode(&opened); err !=
			nil {
			t.Fatal(err)
		}
		return opened.Text
	}
	expect := func(when, text string, want int) {
		got := 0
		if spec, _ := s.prepare(t.Context(), &request{Text: text}); spec != nil {
			got = len(spec.Clusters[0].Brokers)
		}
		if got != want {
			t.Errorf("%s, the scenario has %d brokers, want %d", when, got, want)
		}
	}
	prod := open("prod/kafka.yaml", 5)
	for range maxOpenedFiles {
		open("dev/kafka.yaml", 3)
	}
	expect("after another file with its name", prod, 5)
	expect("for the second file", open("dev/kafka.yaml", 3), 3)
	for i := range maxOpenedFiles {
		open(fmt.Sprintf("other-%d.yaml", i), 4)
	}
	open("dev/kafka.yaml", 3)
	expect("after its manifest was dropped", prod, 0)
	open("prod/kafka.yaml", 5)
	expect("after its manifest was opened again", prod, 5)
}
