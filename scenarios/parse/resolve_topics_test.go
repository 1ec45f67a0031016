package parse

import (
	"slices"
	"strings"
	"testing"
)

const multiTopicScenario = `scenario: two-topics
duration: 1 min
cluster: {brokers: 3}
topics:
  - {name: plays, partitions: 4, replication_factor: 3}
  - {name: searches, partitions: 2, replication_factor: 3}
  - {name: rest, partitions: 1, replication_factor: 3}
producers:
  - {name: app, topics: [rest, plays], rate: 10/s, record_size: 1 KiB}
`

// The order of a producer's topics does not matter, and "topics: [x]" is equivalent to "topic: x".
func TestProducerTopicListIsNormalized(t *testing.T) {
	t.Parallel()
	s := mustParse(t, multiTopicScenario)
	p := &s.Producers[0]
	if p.Topic != 0 || !slices.Equal(p.TopicIndexes(), []int{0, 2}) {
		t.Errorf("topic %d, writes to %v; want 0 and 0, 2", p.Topic, p.TopicIndexes())
	}
	reordered := mustParse(t, multiTopicScenario, "producers.app.topics=[plays, rest]")
	if reordered.SHA256 != s.SHA256 {
		t.Error("the order of topics changes the hash")
	}
	other := mustParse(t, multiTopicScenario, "producers.app.topics=[plays, searches]")
	if other.SHA256 == s.SHA256 {
		t.Error("another topic leaves the hash as it is")
	}
	listOfOne := mustParse(t, multiTopicScenario, "producers.app.topics=[searches]")
	single := mustParse(t, strings.Replace(multiTopicScenario, "topics: [rest, plays]", "topic: searches", 1))
	if listOfOne.SHA256 != single.SHA256 || !slices.Equal(single.Producers[0].TopicIndexes(), []int{1}) {
		t.Errorf("topics: [searches] is not topic: searches: %+v, %+v", listOfOne.Producers[0], single.Producers[0])
	}
}
