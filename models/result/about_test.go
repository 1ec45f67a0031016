package result_test

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

func TestUnreadTopicsIncludeTheEndOfAPipeline(t *testing.T) {
	t.Parallel()
	spec, problems := parse.Scenario("test.yaml", []byte(`scenario: s
duration: 1 min
cluster: {brokers: 3}
topics:
  - {name: logs, partitions: 1, replication_factor: 1}
  - {name: orders, partitions: 1, replication_factor: 1}
  - {name: archive, partitions: 1, replication_factor: 1}
  - {name: idle, partitions: 1, replication_factor: 1}
producers:
  - {name: shipper, topic: logs, rate: 1/s, record_size: 100 B}
  - {name: shop, topic: orders, rate: 1/s, record_size: 100 B}
consumers: [{group: archiver, topics: [orders], members: 1, processing: 1 ms, forward: archive}]
`), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}

	want := []string{"{topic=logs}", "{topic=archive}"}
	if got := result.NewAbout(spec).UnreadTopics; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
