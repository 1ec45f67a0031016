package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// TestProofOfACleanStop: .kafka_cleanshutdown lasts from a stop in order until the next
// process begins to load its logs, and what that one found there it sends with every
// attempt to register, though the first ones are refused. So a broker of the ELR that is
// back leads again, unless what it found was nothing: its start was broken off after the
// file was gone, by a signal too, since BrokerServer.shutdown does nothing before the
// start is over; or its disk was wiped. It starts at 13 s, asks for its registration at
// 15 s, loads its logs from 15.4 s on and is ready at 16 s; the session of its first
// process ends after 17 s.
func TestProofOfACleanStop(t *testing.T) {
	for _, cluster := range []string{"brokers: 5, controllers: 1", "brokers: 5, controllers: 0"} {
		for again, leader := range map[string]int{
			"": 5,
			"  - {at: 15.2 s, kind: broker_crash, target: broker 5, duration: 1 s}\n": 5,
			"  - {at: 15.2 s, kind: broker_stop, target: broker 5, duration: 1 s}\n":  5,
			"  - {at: 15.6 s, kind: broker_crash, target: broker 5, duration: 1 s}\n": 0,
			"  - {at: 16.5 s, kind: broker_stop, target: broker 5, duration: 1 s}\n":  0,
			"  - {at: 30 s, kind: broker_stop, target: broker 5, duration: 1 s}\n":    5,
			"  - {at: 30 s, kind: broker_crash, target: broker 5, duration: 1 s}\n":   0,
			"  - {at: 15.2 s, kind: disk_loss, target: broker 5, duration: 1 s}\n":    0,
		} {
			s := act{
				cluster:   `kafka: "4.3", ` + cluster + `, hardware: {profile: container, clean_load: 3 s, clean_load_p99: 3 s}`,
				topics:    "  - {name: events, partitions: 1, replication_factor: 2, assignment: [[4, 5]], config: {min.insync.replicas: 2}}\n",
				duration:  "50 s",
				drain:     "1 s",
				producers: "  - {name: p, topic: events, rate: 1/s, record_size: 100 B, client: java, config: {acks: 1}}\n",
				faults: "  - {at: 3 s, kind: broker_stop, target: broker 4}\n" +
					"  - {at: 8 s, kind: broker_stop, target: broker 5, duration: 5 s}\n" + again,
			}.set(t)
			w := &s.runner.world
			var back sim.Time
			o := s.watch(0, func(w *world, e *sim.Event) {
				if back == 0 && e.At > at(13*time.Second) && leads(w, 0) == 5 {
					back = e.At
				}
			})
			if got := leads(w, 0); got != leader {
				t.Errorf("%s; %q: the leader is %d, want %d", cluster, again, got, leader)
			}
			if n := o.value("elections.unclean"); n != 0 {
				t.Errorf("%s; %q: %g unclean elections", cluster, again, n)
			}
			if again == "" {
				// Up to 2 s until its last heartbeat, which may wait for another broker's, 9 s of
				// session, and up to 2 s until it asks once more.
				within(t, "seconds from the stop to the next leader", (since(back) - 8*time.Second).Seconds(), 9, 13.5)
			}
		}
	}
}

// TestOrderlyStopsLoseWhatNobodyFetches (kafka.md J.2): each broker applies a change of
// leaders when it gets there, and an old leader that gets there last has acknowledged at
// acks=1 what the new one no longer fetched. Two stops 2 s apart under 120 keyed records/s
// in 6 partitions lost 2, 12, 5, 2 and 5 of them on 4.3.1: tens of ms of what the old
// leaders take, in most runs. One run's deviation is 2 here: the mean of ten, the fewest that
// are run, has a standard error of 0.6.
func TestOrderlyStopsLoseWhatNobodyFetches(t *testing.T) {
	s := act{
		cluster:   `kafka: "4.3", brokers: 3, controllers: 3, hardware: {profile: container, cores: 2}`,
		topics:    "  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}\n",
		duration:  "16 s",
		drain:     "5 s",
		producers: "  - {name: p, topic: events, rate: 120/s, record_size: 300 B, keys: {count: 1000}, client: franz-go, config: {acks: 1}}\n",
		consumers: "  - {group: readers, topics: [events], members: 1, client: franz-go, processing: {time: 0.1 ms}}\n",
		faults:    "  - {at: 10 s, kind: broker_stop, target: broker 1}\n  - {at: 12 s, kind: broker_stop, target: broker 2}\n",
	}.set(t)
	runs := several(40)
	var lost []float64
	some := 0.0
	for i := range runs {
		n := s.run(i).value("records.lost.acked")
		lost = append(lost, n)
		if n > 0 {
			some++
		}
	}
	within(t, "records lost, in the mean", average(lost), 0.5, 7)
	within(t, "share of runs that lose any", some/float64(runs), 0.4, 1)
}

// TestLogsWaitForAController: a broker that comes back while there is no active controller
// has no metadata to load its logs by. Killed in that time, and not after it, it has left
// the proof of its clean stop to its next process.
func TestLogsWaitForAController(t *testing.T) {
	for killed, leader := range map[string]int{"19 s": 2, "23 s": 0} {
		s := act{
			cluster:   `kafka: "4.3", brokers: 2, controllers: 1, hardware: {profile: container, clean_load: 3 s, clean_load_p99: 3 s}`,
			topics:    "  - {name: events, partitions: 1, replication_factor: 2, assignment: [[1, 2]], config: {min.insync.replicas: 2}}\n",
			duration:  "50 s",
			drain:     "1 s",
			producers: "  - {name: p, topic: events, rate: 1/s, record_size: 100 B, client: java, config: {acks: 1}}\n",
			faults: "  - {at: 3 s, kind: broker_stop, target: broker 1}\n" +
				"  - {at: 8 s, kind: broker_stop, target: broker 2, duration: 7 s}\n" +
				"  - {at: 14 s, kind: controller_crash, target: controller 101, duration: 6 s}\n" +
				"  - {at: " + killed + ", kind: broker_crash, target: broker 2, duration: 1 s}\n",
		}.set(t)
		ready := sim.Time(0)
		s.watch(0, func(w *world, e *sim.Event) {
			if ready == 0 && e.At > at(15*time.Second) && w.net.brokers[1].ready {
				ready = e.At
			}
		})
		// The controller is back at 20 s, and its start takes 1.5 s.
		if since(ready) < 21*time.Second {
			t.Errorf("the logs are loaded at %v", since(ready))
		}
		if got := leads(&s.runner.world, 0); got != leader {
			t.Errorf("killed at %s, the broker leaves the partition to %d, want %d", killed, got, leader)
		}
	}
}
