package parse

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// paddingText returns about 1.2 KB of filler text. As an annotation on each of a thousand topics,
// it makes the topic list larger than 1 MiB.
func paddingText() string { return strings.Repeat("about ", 200) }

// kubectlTopicList returns a list of n KafkaTopic resources as kubectl prints it.
func kubectlTopicList(n int) string {
	var list strings.Builder
	list.WriteString("apiVersion: v1\nitems:\n")
	for i := range n {
		fmt.Fprintf(&list,
			"- apiVersion: kafka.strimzi.io/v1\n  kind: KafkaTopic\n  metadata:\n    labels:\n"+
				"      strimzi.io/cluster: shop\n    name: events-%d\n    annotations: %s\n"+
				"  spec:\n    partitions: 3\n    replicas: 3\n  status:\n    conditions:\n    - status: \"True\"\n", i,
			paddingText())
	}
	return list.String() + "kind: List\nmetadata:\n  resourceVersion: \"\"\n"
}

// A YAML or JSON list that exceeds the size limit of a scenario is parsed item by item.
func TestImportsManifestListsAboveSizeLimit(t *testing.T) {
	t.Parallel()
	const n = 1_100
	type meta struct {
		Name        string `json:"name"`
		Annotations string `json:"annotations"`
	}
	type topic struct {
		Kind     string         `json:"kind"`
		Metadata meta           `json:"metadata"`
		Spec     map[string]int `json:"spec"`
	}
	list := struct {
		Kind  string  `json:"kind"`
		Items []topic `json:"items"`
	}{Kind: "List"}
	for i := range n {
		list.Items = append(list.Items, topic{
			"KafkaTopic", meta{fmt.Sprint("events-", i), paddingText()}, map[string]int{"partitions": 3, "replicas": 3},
		})
	}
	inJSON, err := json.MarshalIndent(list, "", "\t")
	if err != nil {
		t.Fatal(err)
	}
	source := strings.Replace(smallScenario, "topics:\n", "topics:\n  - {from: x}\n", 1)
	for name, file := range map[string]string{"YAML": kubectlTopicList(n), "JSON": string(inJSON)} {
		s, problems := parseWithFiles(source, map[string]string{"x": file})
		if len(problems) > 0 {
			t.Errorf("%s: %v", name, problems[0])
		} else if last := s.Topics[n-1]; last.Name != "events-1099" || last.Partitions != 3 {
			t.Errorf("%s: the last topic is %+v", name, last)
		}
	}
}

// An error is reported with its line and column in the file, whichever document or list item
// contains it.
func TestManifestErrorsHaveFilePositions(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	source := strings.Replace(smallScenario, "topics:\n", "topics:\n  - {from: x}\n", 1)
	yaml := strings.Replace(kubectlTopicList(3),
		"events-2\n    annotations: "+paddingText()+"\n  spec:\n    partitions: 3",
		"events-2\n  spec:\n    partitions: many", 1)
	for file, want := range map[string]string{
		yaml:                   "x:36:17: partitions:",
		"# ours\n---\n" + yaml: "x:38:17: partitions:",
		strings.ReplaceAll("items:\n\n  # the first\n  - kind: KafkaTopic\n    spec: {partitions: many}\n", "\n",
			"\r\n"): "x:5:24: partitions:",
		"{\"items\": [{\"kind\": \"A\"},\n\t{\"kind\": \"KafkaTopic\",\n\t\t\"spec\": {\"partitions\": \"many\"}}]}": "x:3:26: partitions:",
		"items:\n- kind: KafkaUser\n- kind: KafkaTopic\n  spec: [\n":                                                 "x:4:9:",
	} {
		_, problems := parseWithFiles(source, map[string]string{"x": file})
		checkLocation(t, problems, want)
		checkProblems(t, messages, want, problems)
	}
}
