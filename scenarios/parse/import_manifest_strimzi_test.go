package parse

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Each archive in testdata/strimzi holds realistic manifests, and its last section holds the
// expected clusters. GOLDEN=update rewrites that section.
func TestStrimziManifestsMatchGolden(t *testing.T) {
	t.Parallel()
	checkGoldenArchives(t, "strimzi", func(t *testing.T, file txtar.File) string {
		t.Helper()
		source := "scenario: strimzi\nduration: 1 min\ncluster: {from: x}\n"
		if strings.Contains(string(file.Data), "KafkaTopic") {
			source += "topics: [{from: x}]\n"
		} else {
			source += "topics: [{name: orders, partitions: 3, replication_factor: 1}]\n"
		}
		s, problems := parseWithFiles(source, map[string]string{"x": string(file.Data)})
		var out strings.Builder
		for _, p := range problems {
			fmt.Fprintf(&out, "  error: %s\n", p.Message)
		}
		if len(problems) > 0 {
			return out.String()
		}
		c := &s.Clusters[0]
		fmt.Fprintf(&out, "  %v, eligible leaders %t\n  brokers%s\n",
			c.Version, c.ELR, formatNodeRacks(c, func(i int) string { return c.Brokers[i].Rack }, len(c.Brokers)))
		label := "controllers"
		if c.Controllers == 0 {
			label = "of them controllers too"
		}
		fmt.Fprintf(&out, "  %s%s\n ",
			label, formatNodeRacks(c, func(i int) string { return c.VoterRacks()[i] }, c.VoterCount()))
		for _, setting := range c.Settings {
			out.WriteString(" " + setting.Name + "=" + setting.Value)
		}
		out.WriteString("\n ")
		for i := range s.Topics {
			fmt.Fprintf(&out, " %s:%d×%d", s.Topics[i].Name, s.Topics[i].Partitions, s.Topics[i].ReplicationFactor)
		}
		out.WriteString("\n")
		for _, w := range s.Warnings {
			fmt.Fprintf(&out, "  %s%s\n", map[bool]string{true: "first: "}[w.Doubt], w.Message)
		}
		if reparsed, problems := Scenario("again.yaml", []byte(source),
			Options{ReadFile: ReadFiles(s.Files)}); len(problems) > 0 || reparsed.SHA256 != s.SHA256 {
			t.Errorf("%s: what is kept means something else: %v\n%+v", file.Name, problems, s.Files)
		}
		return out.String()
	})
}

// formatNodeRacks returns the node count n, followed by the rack of each node if the cluster has
// racks.
func formatNodeRacks(c *scenario.Cluster, rack func(int) string, n int) string {
	out := fmt.Sprintf(" %d", n)
	if len(c.AllRacks()) == 0 {
		return out
	}
	for i := range n {
		out += " " + rack(i)
	}
	return out
}

// Each cluster imports the Kafka resource with its name, together with that resource's node pools
// and topics.
func TestImportsSeveralKafkaResourcesFromOneFile(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	var file strings.Builder
	for i, name := range []string{"shop", "lab"} {
		fmt.Fprintf(&file,
			"---\nkind: Kafka\nmetadata: {name: %[1]s}\n---\nkind: KafkaNodePool\n"+
				"metadata: {labels: {strimzi.io/cluster: %[1]s}}\nspec: {replicas: %[2]d, roles: [broker, "+
				"controller]}\n"+
				"---\nkind: KafkaTopic\nmetadata: {name: orders-%[1]s, labels: {strimzi.io/cluster: %[1]s}}\n"+
				"spec: {partitions: 1, replicas: 1}\n", name, 3+i)
	}
	files := map[string]string{"x": file.String()}
	s, problems := parseWithFiles("scenario: s\nduration: 1 min\nclusters: {lab: {from: x}, shop: {from: x}}\n"+
		"topics: [{from: x, cluster: shop}, {from: x, cluster: lab}]\n", files)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	if len(s.Clusters[0].Brokers) != 4 || len(s.Clusters[1].Brokers) != 3 || len(s.Topics) != 2 ||
		s.Topics[0].Name != "orders-shop" || s.Topics[1].Name != "orders-lab" {
		t.Errorf("%+v", s)
	}
	_, problems = parseWithFiles(scenarioWithCluster("{from: x}"), files)
	checkSingleProblem(t, messages, "one cluster", problems)
}
