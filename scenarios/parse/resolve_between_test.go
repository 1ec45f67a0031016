package parse

import (
	"fmt"
	"testing"
)

func TestPluralEntriesOfBetweenFollowTheClusterSize(t *testing.T) {
	t.Parallel()
	const text = `
scenario: test
duration: 1 min
cluster: {%s}
topics: [{name: t, partitions: 1, replication_factor: 2}]
producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KiB}]
faults: [{at: 1 s, kind: partition, between: %s}]
`
	for _, c := range []struct{ cluster, plural, listed string }{
		{"brokers: 3", "[[broker 2], [other brokers]]", "[[broker 2], [broker 1, broker 3]]"},
		{"brokers: 4", "[[other brokers], [broker 2]]", "[[broker 1, broker 3, broker 4], [broker 2]]"},
		{"brokers: 4, zones: [a, b]", "[[zone a], [other brokers]]", "[[zone a], [broker 2, broker 4]]"},
		{"brokers: 2, zones: [a, b], controllers: 2", "[[zone a], [controllers]]", "[[zone a], [controller 102]]"},
		{"brokers: 3, controllers: 1", "[[broker 1], [controllers]]", "[[broker 1], [controller 101]]"},
		{"brokers: 4, controllers: 0", "[[broker 1], [controllers]]", "[[broker 1], [broker 2, broker 3]]"},
		{"brokers: 4, controllers: 0", "[[broker 1], [other brokers, controllers]]", "[[broker 1], [broker 2, broker 3, broker 4]]"},
	} {
		plural := mustParse(t, fmt.Sprintf(text, c.cluster, c.plural))
		if listed := mustParse(t, fmt.Sprintf(text, c.cluster, c.listed)); plural.SHA256 != listed.SHA256 {
			t.Errorf("with %s, %s is %v, want %s", c.cluster, c.plural, plural.Faults[0].Between, c.listed)
		}
	}

	empty := fmt.Sprintf(text, "brokers: 3", "[[broker 1, broker 2, broker 3], [other brokers]]")
	if _, problems := Scenario("test.yaml", []byte(empty), Options{}); len(problems) != 1 {
		t.Errorf("got the problems %v, want one on the empty side", problems)
	}
}
