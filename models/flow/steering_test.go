package flow

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/sim"
)

func TestBrokersReceiveMovedTraffic(t *testing.T) {
	t.Parallel()
	const text = `scenario: moved
duration: 20 min
cluster: {brokers: 4, controllers: 3}
faults: [{at: 1 min, kind: broker_crash, target: broker 1, duration: 8 min}]
`
	for partitioner, replicas := range map[string]string{
		"avoid_under_replicated": "replication_factor: 2, assignment: [[1, 2], [3, 4]]",
		"avoid_unavailable":      "replication_factor: 1, assignment: [[1], [3]]",
		"default":                "replication_factor: 1, assignment: [[1], [3]]",
	} {
		s := newTestSimulation(t, text+"topics: [{name: t, partitions: 2, "+replicas+"}]\n"+
			"producers: [{name: p, topic: t, rate: 50/s, record_size: 1 KB, partitioner: "+partitioner+"}]")
		s.Sampler = impact.NewSampler(s.Spec, impact.Options{SamplesPerIncident: 1, Workers: 1})
		if err := s.simulateBrokerFaults(); err != nil {
			t.Fatal(err)
		}

		intervals := s.load.SteadyIntervals(nil)
		for at, want := range map[time.Duration]float64{0: 0.5, 5 * time.Minute: 1, 19 * time.Minute: 0.5} {
			share := 0.0
			for i := range intervals {
				if intervals[i].From <= sim.Time(at) {
					share = intervals[i].StreamSharesByBroker[2][0].ReceivedAsLeader
				}
			}
			assertWithinRelativeTolerance(t, partitioner+": broker 3 at "+at.String(), share, want, 1e-5)
		}
	}
}
