package batch

import (
	"fmt"
	"testing"

	"github.com/kafkasim/kafkasim/sim"
)

// TestPacketLossLimitsTheBytesOfAConnection sends 10 records/s across a link that loses 20 % of its
// packets. On Linux, such a connection completes about 6 small exchanges per second, or 0.7 of 16
// KB (models/host/tcp/testdata/linux.txt).
func TestPacketLossLimitsTheBytesOfAConnection(t *testing.T) {
	for _, target := range []string{"producer p", "members of g"} {
		for size, isOverloaded := range map[string]bool{"100 B": false, "16 KB": true} {
			o := testScenario{
				duration:      "60 s",
				producersYAML: "  - {name: p, topic: events, rate: 10/s, record_size: " + size + "}\n",
				consumersYAML: "  - {group: g, topics: [events], members: 1, processing: {time: 0.1 ms}}\n",
				faultsYAML: "  - {at: 2 s, kind: network_loss, loss: 20 %, target: " + target +
					", duration: 55 s}\n",
			}.newRunner(t).run(0)
			// At a tenth of the load, the oldest record waits for nine tenths of the fault.
			if longest := float64(o.mustMaxOfDistribution("delivery.latency")) / 1e9; longest > 30 != isOverloaded {
				t.Errorf("%s, %s: the longest delivery takes %.1f s", target, size, longest)
			}
		}
	}
}

// TestLossyConnectionsSurviveOtherFaults checks that TCP delivers every record although a partition, a crash and
// timeouts interrupt its retransmissions, and that connections opened after the fault are not simulated by packet.
func TestLossyConnectionsSurviveOtherFaults(t *testing.T) {
	for _, client := range []string{"java", "franz-go", "librdkafka"} {
		s := testScenario{
			duration:  "70 s",
			drainTime: "120 s",
			producersYAML: fmt.Sprintf("  - {name: p, topic: events, rate: 20/s, record_size: 4 KB, client: %s, "+
				"config: {enable.idempotence: true}}\n", client),
			consumersYAML: fmt.Sprintf(
				"  - {group: g, topics: [events], members: 1, processing: {time: 0.1 ms}, client: %s}\n", client,
			),
			faultsYAML: "  - {at: 2 s, kind: network_loss, loss: 30 %, target: broker 1, duration: 45 s}\n" +
				"  - {at: 5 s, kind: network_delay, delay: 50 ms, jitter: 20 ms, target: broker 1, duration: 20 s}\n" +
				"  - {at: 10 s, kind: partition, between: [[broker 1], [clients]], duration: 5 s}\n" +
				"  - {at: 20 s, kind: broker_crash, target: broker 2, duration: 5 s}\n",
		}.newRunner(t)
		for run := range 3 {
			lastOpened := sim.Time(0)
			lastID := int64(0)
			o := s.runWithHook(run, func(w *world, e *sim.Event) {
				if id := w.net.lossyLinks.lastID; id > lastID {
					lastOpened = e.At
					lastID = id
				}
			})
			assertBetween(t, client+": seconds until the last lossy connection", scenarioTime(lastOpened).Seconds(), 2,
				47)
			assertBetween(t, client+": records delivered", o.metricValue("records.delivered"),
				o.metricValue("records.generated"), o.metricValue("records.generated"))
			assertBetween(t, client+": duplicates", o.metricValue("records.duplicated.produced"), 0, 0)
		}
	}
}
