package impact

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/parse"
)

// Each leader spreads its eight partitions over the given number of followers. The tolerance is one partition.
func TestReducedClusterKeepsTheLoadOfTheBusiestFetcher(t *testing.T) {
	const brokers, partitions, partitionLoad = 24, 192, 10e6
	spec, problems := parse.Scenario("busy.yaml", []byte(`scenario: busy
duration: 1 h
cluster: {brokers: 24, racks: 3}
topics: [{name: t, partitions: 192, replication_factor: 2}]
producers: [{name: p, topic: t, instances: 48, rate: 1920 MB/s, record_size: 1 KB}]`), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	for _, followers := range []int{2, 8} {
		d := &Degradation{
			HasBusyConnections: true, Duration: time.Hour, Topics: []DegradedTopic{{Config: spec.Topics[0].Config}},
		}
		d.Writers = []Writer{{spec.Producers[0], slices.Repeat([]float64{1.0 / partitions}, partitions)}}
		for p := range partitions {
			d.Topics[0].Replicas = append(d.Topics[0].Replicas, []int{
				p%brokers + 1, (p+1+p/brokers%followers)%brokers + 1,
			})
		}
		r := (&Sampler{spec: spec, sampleCount: 1}).reduceDegradedCluster(d, 0)
		r.matchBusiestFetcher()
		got, _ := r.simulatedFetcherLoad(r.spec.Clusters[0].Config.ReplicaFetchers)
		want := 8 * partitionLoad / float64(followers)
		if !(math.Abs(got-want) <= 1.01*partitionLoad) || len(r.keptBrokerIDs) == brokers {
			t.Errorf("the busiest fetcher of %d brokers carries %g bytes/s, want %g", len(r.keptBrokerIDs), got, want)
		}
	}
}
