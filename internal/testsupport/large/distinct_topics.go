package large

import (
	"fmt"
	"strings"
)

// DistinctTopicsScenario returns a day with a zone outage in which no two topics have the same load. Their rates follow
// Zipf's law from highestRate records/s, and their partitions, record sizes and instances vary. There are three brokers
// for every 100 topics, and every fourth topic has a group.
func DistinctTopicsScenario(topics int, highestRate float64) string {
	var topicList, producers, groups strings.Builder
	for i := range topics {
		fmt.Fprintf(&topicList,
			"  - {name: t%d, partitions: %d, replication_factor: 3, config: {min.insync.replicas: 2}}\n", i, 3+i%23)
		fmt.Fprintf(&producers, "  - {name: p%d, topic: t%[1]d, rate: %f/s, record_size: %d B, instances: %d}\n",
			i, RateOfDistinctTopic(i, highestRate), 200+i*37%1800, 1+i%5)
		if i%4 == 0 {
			fmt.Fprintf(&groups, "  - {group: g%d, topics: [t%[1]d], members: %d, processing: {time: %d us}}\n",
				i, 2+i%3, 200+i*53%900)
		}
	}
	return fmt.Sprintf(`scenario: many-topics
duration: 1 d
cluster: {brokers: %d, controllers: 3, zones: [a, b, c], hardware: m7g.2xlarge}
faults: [{at: 6 h, kind: zone_loss, target: zone a, duration: 10 min}]
topics:
%sproducers:
%sconsumers:
%s`, 3*max(1, topics/100), &topicList, &producers, &groups)
}

// RateOfDistinctTopic returns the records/s of the topic with the given index in DistinctTopicsScenario.
func RateOfDistinctTopic(topic int, highestRate float64) float64 {
	const flatTop = 40 // topics with more than half the highest rate
	return highestRate * flatTop / float64(flatTop+topic)
}
