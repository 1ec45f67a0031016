package parse

import (
	"fmt"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestNodePoolsGetStrimziNodeIDs(t *testing.T) {
	t.Parallel()
	pool := func(name, role string, replicas int, metadata, status string) string {
		return fmt.Sprintf("---\nkind: KafkaNodePool\nmetadata: {name: %s, labels: {strimzi.io/cluster: prod}%s}\n"+
			"spec: {replicas: %d, roles: [%s]}\n%s\n",
			name, metadata, replicas, role, status)
	}
	for _, c := range []struct{ name, keys, manifests, want string }{
		{
			"IDs follow the names of the pools",
			"",
			pool("quorum", "controller", 1, "", "") + pool("brokers", "broker", 2, "", ""),
			" brokers-0 brokers-1 quorum-2",
		},
		{
			"a status keeps its IDs",
			"",
			pool("a", "broker", 2, "", "status: {nodeIds: [7]}") +
				pool("b", "controller", 1, "", "status: {nodeIds: [0]}"),
			" a-1 a-7 b-0",
		},
		{
			"an annotation chooses IDs",
			"",
			pool("a", "broker, controller", 3, `, annotations: {strimzi.io/next-node-ids: "[5, 10-19]"}`, ""),
			" a-5 a-10 a-11",
		},
		{
			"added nodes join the last pool",
			", brokers: 2, controllers: 2",
			pool("a", "broker", 1, "", "") + pool("b", "controller", 1, "", ""),
			" a-0 a-2 b-1 b-3",
		},
		{
			"no pools",
			"",
			"kind: Kafka\nmetadata: {name: prod}\nspec: {kafka: {replicas: 2}}\n",
			" kafka-0 kafka-1 controller-2",
		},
	} {
		source := "scenario: s\nduration: 1 min\ncluster: {from: x" + c.keys +
			"}\ntopics: [{name: t, partitions: 1, replication_factor: 1}]\n"
		files := []scenario.File{{Name: "x", Text: c.manifests}}
		for _, origin := range []string{"the manifests", "the files that a baseline keeps"} {
			spec, problems := Scenario("s", []byte(source), Options{ReadFile: ReadFiles(files)})
			if len(problems) > 0 {
				t.Fatal(c.name, problems)
			}
			cluster := &spec.Clusters[0]
			got := cluster.Strimzi.Cluster
			for i := range len(cluster.Brokers) + cluster.Controllers {
				pod := cluster.StrimziPodOfNode(i+1, true)
				if i >= len(cluster.Brokers) {
					pod = cluster.StrimziPodOfNode(101+i-len(cluster.Brokers), false)
				}
				got += fmt.Sprintf(" %s-%d", pod.Pool, pod.NodeID)
			}
			files = spec.Files
			if got != "prod"+c.want {
				t.Errorf("%s, from %s: got %s, want prod%s", c.name, origin, got, c.want)
			}
		}
	}
}
