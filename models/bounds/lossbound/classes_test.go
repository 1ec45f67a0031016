package lossbound

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/parse"
)

func TestPartitionsHaveTheEpisodesOfTheirClass(t *testing.T) {
	spec, problems := parse.Scenario("test.yaml", []byte(`scenario: test
duration: 1 h
cluster: {kafka: "4.3", brokers: 9, controllers: 3, racks: 3, hardware: m7g.xlarge}
topics: [{name: events, partitions: 100, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 3/s, record_size: 1 KB}]
faults:
  - {at: 600 s, kind: broker_crash, target: random, duration: 100 s}
  - {at: 620 s, kind: network_loss, loss: 100 %, target: broker 2, duration: 100 s}
  - {at: 640 s, kind: broker_crash, target: random, duration: 100 s}
  - {at: 2000 s, kind: broker_crash, target: random, duration: 100 s}
`), parse.Options{})
	if spec == nil {
		t.Fatal(problems)
	}
	l := newLayout(spec, 1)
	for i, c := range l.disruptionCases(0, nil) {
		risk := l.topicRiskOf(0, c)
		if len(risk.classes) == len(risk.classByPartition) {
			t.Fatalf("case %d: no partitions share a class", i)
		}
		for p, class := range risk.classByPartition {
			want, _ := risk.episodesOf(&l.partitions[0][p], c.disruptions)
			if got := risk.classes[class].episodes; !slices.Equal(got, want) {
				t.Fatalf("case %d, partition %d: got episodes %v, want %v", i, p, got, want)
			}
		}
	}
}
