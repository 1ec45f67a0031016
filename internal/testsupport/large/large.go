// Package large generates scenarios with many topics or clients and little load, and repositories with many
// files, for tests and benchmarks of how time and memory scale with their number.
package large

import (
	"fmt"
	"strings"
)

const scenarioHeader = `scenario: large
duration: 10 s
drain: 10 s
warmup: 2 s
replications: 1
cluster: {kafka: "4.3", brokers: 6, controllers: 3, racks: 3, hardware: container}
`

// ManyConsumersScenario returns a scenario with one consumer group of n members on 4·n partitions.
func ManyConsumersScenario(n int) string {
	return scenarioHeader + fmt.Sprintf(`topics:
  - {name: events, partitions: %d, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, rate: 100/s, record_size: 1 KiB, client: java}
consumers:
  - {group: readers, topics: [events], members: %d, processing: {time: 1 ms}, client: java}
`, 4*n, n)
}

// ManyTopicsScenario returns a scenario with n topics, each with its own producer and consumer group. The
// total load is 100 records per second.
func ManyTopicsScenario(n int) string {
	var topics, producers, groups strings.Builder
	for i := range n {
		fmt.Fprintf(&topics, "  - {name: t%d, partitions: 1, replication_factor: 3}\n", i)
		fmt.Fprintf(&producers, "  - {name: p%d, topic: t%d, rate: %g/s, record_size: 1 KiB, client: java}\n",
			i, i, 100/float64(n))
		fmt.Fprintf(&groups, "  - {group: g%d, topics: [t%d], members: 1, processing: {time: 1 ms}, client: java}\n",
			i, i)
	}
	return scenarioHeader + "topics:\n" + topics.String() + "producers:\n" + producers.String() + "consumers:\n" +
		groups.String()
}
