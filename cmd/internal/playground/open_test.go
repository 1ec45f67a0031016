package playground

import (
	"encoding/json"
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
	if err := json.NewDecoder(call(t.Context(), s, http.MethodPost, "/open", openedFile{"kafka.yaml", manifest}).Body).Decode(&opened); err != nil {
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
	for _, text := range []string{"apiVersion: v1\nkind: Namespace\n", manifest + "---\n" + strings.ReplaceAll(manifest, "shop", "other")} {
		if got := call(t.Context(), New(testConfig()), http.MethodPost, "/open", openedFile{"a.yaml", text}); got.Code != http.StatusUnprocessableEntity {
			t.Errorf("status %d: %s", got.Code, got.Body)
		}
	}
}
