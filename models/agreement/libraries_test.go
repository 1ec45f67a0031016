package agreement

import (
	"fmt"
	"math"
	"testing"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// The only replica is down for 300 s, which is far longer than a sample. It misses 1,500 records. Those that wait for
// less than a delivery timeout survive.
func TestLibrariesGiveUpThroughoutLongOutage(t *testing.T) {
	const text = `
scenario: outage
duration: 340 s
runs: 1
cluster: {brokers: 1, controllers: 1, hardware: container}
topics: [{name: t, partitions: 1, replication_factor: 1}]
producers: [{name: p, topic: t, client: %s, rate: 5/s, record_size: 2 KB, config: {acks: 1}}]
faults: [{at: 5 s, kind: broker_crash, target: broker 1, duration: 300 s}]
`
	for client, want := range map[string]float64{"sarama": 1500, "kafkajs": 1500, "kafka-python": 900, "aiokafka": 1300} { // order: independent
		for _, model := range []string{modelname.Batch, modelname.Flow} {
			t.Run(client+"/"+model, func(t *testing.T) {
				t.Parallel()
				spec, problems := parse.Scenario("outage.yaml", fmt.Appendf(nil, text, client), parse.Options{})
				if spec == nil {
					t.Fatal(problems)
				}
				set, err := models.Simulate(t.Context(), spec, models.Options{Plane: model, Workers: 1, SamplesPerIncident: 2})
				if err != nil {
					t.Fatal(err)
				}
				// The margin is three standard deviations of the arrivals, and 15 s for the restart and the reconnect.
				if got := set.MeanOrZero(metricname.RecordsLostExpired); math.Abs(got-want) > 3*math.Sqrt(want)+75 {
					t.Errorf("%v records failed, want about %v", got, want)
				}
			})
		}
	}
}
