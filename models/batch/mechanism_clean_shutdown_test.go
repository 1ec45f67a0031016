package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// TestCleanShutdownFileKeepsBrokerEligibleToLead checks the lifetime of .kafka_cleanshutdown. The
// file exists from a clean shutdown until the next process starts loading its logs. That process
// sends the file's epoch with every registration attempt, even though the first attempts are
// rejected.
//
// A restarted broker in the ELR therefore leads again, unless the file was missing: either its disk
// was wiped, or an earlier start was interrupted after deleting the file. A signal also counts as
// an interruption, because BrokerServer.shutdown does nothing before startup completes.
//
// The broker starts at 13 s, first tries to register at 15 s, loads its logs from 15.4 s and is
// ready at 16 s. The session of its first process expires after 17 s.
func TestCleanShutdownFileKeepsBrokerEligibleToLead(t *testing.T) {
	for _, cluster := range []string{"brokers: 5, controllers: 1", "brokers: 5, controllers: 0"} {
		for secondFault, leader := range map[string]int{
			"": 5,
			"  - {at: 15.2 s, kind: broker_crash, target: broker 5, duration: 1 s}\n": 5,
			"  - {at: 15.2 s, kind: broker_stop, target: broker 5, duration: 1 s}\n":  5,
			"  - {at: 15.6 s, kind: broker_crash, target: broker 5, duration: 1 s}\n": 0,
			"  - {at: 16.5 s, kind: broker_stop, target: broker 5, duration: 1 s}\n":  0,
			"  - {at: 30 s, kind: broker_stop, target: broker 5, duration: 1 s}\n":    5,
			"  - {at: 30 s, kind: broker_crash, target: broker 5, duration: 1 s}\n":   0,
			"  - {at: 15.2 s, kind: disk_loss, target: broker 5, duration: 1 s}\n":    0,
		} {
			s := testScenario{
				clusterYAML: `kafka: "4.3", ` + cluster +
					`, hardware: {profile: container, clean_load: 3 s, clean_load_p99: 3 s}`,
				topicsYAML: "  - {name: events, partitions: 1, replication_factor: 2, assignment: [[4, 5]], " +
					"config: {min.insync.replicas: 2}}\n",
				duration:  "50 s",
				drainTime: "1 s",
				producersYAML: "  - {name: p, topic: events, rate: 1/s, record_size: 100 B, client: java, " +
					"config: {acks: 1}}\n",
				faultsYAML: "  - {at: 3 s, kind: broker_stop, target: broker 4}\n" +
					"  - {at: 8 s, kind: broker_stop, target: broker 5, duration: 5 s}\n" + secondFault,
			}.newRunner(t)
			w := &s.runner.world
			var leadsAgainAt sim.Time
			o := s.runWithHook(0, func(w *world, e *sim.Event) {
				if leadsAgainAt == 0 && e.At > simTime(13*time.Second) && leaderBrokerID(w, 0) == 5 {
					leadsAgainAt = e.At
				}
			})
			if got := leaderBrokerID(w, 0); got != leader {
				t.Errorf("%s; %q: the leader is %d, want %d", cluster, secondFault, got, leader)
			}
			if n := o.metricValue("elections.unclean"); n != 0 {
				t.Errorf("%s; %q: %g unclean elections", cluster, secondFault, n)
			}
			if secondFault == "" {
				// Expect the restarted broker to lead again after three delays. Its last heartbeat
				// comes up to 2 s after the stop, because the shutdown may wait for another
				// broker's heartbeat. Its session then takes 9 s to expire, and its next
				// registration attempt comes up to 2 s later.
				assertBetween(t, "seconds from the stop to the next leader",
					(scenarioTime(leadsAgainAt) - 8*time.Second).Seconds(), 9, 13.5)
			}
		}
	}
}

// TestControlledShutdownLosesUnfetchedAcks1Records covers docs/kafka.md J.2. Each broker applies a
// leader change at its own time. An old leader that applies it last has acknowledged acks=1 records
// that the new leader no longer fetches.
//
// On Kafka 4.3.1, two shutdowns 2 s apart, with 120 keyed records/s over 6 partitions, lost 2, 12,
// 5, 2 and 5 records, which is tens of ms of the old leaders' traffic. One simulated run has a
// standard deviation of 2, so the mean of at least ten runs has a standard error of 0.6.
func TestControlledShutdownLosesUnfetchedAcks1Records(t *testing.T) {
	s := testScenario{
		clusterYAML: `kafka: "4.3", brokers: 3, controllers: 3, hardware: {profile: container, cores: 2}`,
		topicsYAML:  "  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}\n",
		duration:    "16 s",
		drainTime:   "5 s",
		producersYAML: "  - {name: p, topic: events, rate: 120/s, record_size: 300 B, keys: {count: 1000}, " +
			"client: franz-go, config: {acks: 1}}\n",
		consumersYAML: "  - {group: readers, topics: [events], members: 1, client: franz-go, " +
			"processing: {time: 0.1 ms}}\n",
		faultsYAML: "  - {at: 10 s, kind: broker_stop, target: broker 1}\n  - {at: 12 s, kind: broker_stop, " +
			"target: broker 2}\n",
	}.newRunner(t)
	runs := 40
	var lost []float64
	runsWithLoss := 0.0
	for i := range runs {
		n := s.run(i).metricValue("records.lost.acked")
		lost = append(lost, n)
		if n > 0 {
			runsWithLoss++
		}
	}
	assertBetween(t, "records lost, in the mean", average(lost), 0.5, 7)
	assertBetween(t, "share of runs that lose any", runsWithLoss/float64(runs), 0.4, 1)
}

// TestLogLoadingWaitsForActiveController checks that a restarted broker does not load its logs
// while there is no active controller, because it has no metadata. If it is killed during that
// wait, the clean shutdown file survives for its next process.
func TestLogLoadingWaitsForActiveController(t *testing.T) {
	for killed, leader := range map[string]int{"19 s": 2, "23 s": 0} {
		s := testScenario{
			clusterYAML: `kafka: "4.3", brokers: 2, controllers: 1, hardware: {profile: container, clean_load: 3 s, clean_load_p99: 3 s}`,
			topicsYAML: "  - {name: events, partitions: 1, replication_factor: 2, assignment: [[1, 2]], " +
				"config: {min.insync.replicas: 2}}\n",
			duration:  "50 s",
			drainTime: "1 s",
			producersYAML: "  - {name: p, topic: events, rate: 1/s, record_size: 100 B, client: java, " +
				"config: {acks: 1}}\n",
			faultsYAML: "  - {at: 3 s, kind: broker_stop, target: broker 1}\n" +
				"  - {at: 8 s, kind: broker_stop, target: broker 2, duration: 7 s}\n" +
				"  - {at: 14 s, kind: controller_crash, target: controller 101, duration: 6 s}\n" +
				"  - {at: " + killed + ", kind: broker_crash, target: broker 2, duration: 1 s}\n",
		}.newRunner(t)
		ready := sim.Time(0)
		s.runWithHook(0, func(w *world, e *sim.Event) {
			if ready == 0 && e.At > simTime(15*time.Second) && w.net.brokers[1].logsLoaded {
				ready = e.At
			}
		})
		// Expect the logs to load only after the controller is active. It restarts at 20 s and
		// takes 1.5 s to start.
		if scenarioTime(ready) < 21*time.Second {
			t.Errorf("the logs are loaded at %v", scenarioTime(ready))
		}
		if got := leaderBrokerID(&s.runner.world, 0); got != leader {
			t.Errorf("killed at %s, the broker leaves the partition to %d, want %d", killed, got, leader)
		}
	}
}
