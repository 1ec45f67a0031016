package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// TestStartupMilestonesAndRecoveryTime checks that a broker registers at two thirds of its startup
// time and starts fetching at 0.91 of it, that each startup time is drawn independently, and that a
// profile without variance gives a constant time.
func TestStartupMilestonesAndRecoveryTime(t *testing.T) {
	const load = "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, client: java, config: {acks: 1}}\n"
	s := testScenario{duration: "2 s", producersYAML: load}.newRunner(t)
	s.run(0)
	m := &s.runner.world.net.machines
	h := m.host.Hardware(0)
	var aboveMedian float64
	const n = 2000
	for range n {
		b := m.DrawStartupSchedule(0, LogRecovery{})
		assertBetween(t, "registration, of the start", float64(b.registerAfter)/float64(b.readyToUnfenceAfter), 0.66,
			0.67)
		assertBetween(t, "following, of the start", float64(b.beginFetchingAfter)/float64(b.readyToUnfenceAfter), 0.9,
			0.92)
		if b.readyToUnfenceAfter > h.CleanLoad.Median {
			aboveMedian++
		}
	}
	// Half of the startup times must exceed the median, within three standard errors.
	assertBetween(t, "share of starts above the median", aboveMedian/n, 0.5-0.034, 0.5+0.034)
	s = testScenario{
		clusterYAML:   `kafka: "4.3", brokers: 3, controllers: 1, hardware: {profile: container, clean_load: 2 s, clean_load_p99: 2 s}`,
		duration:      "2 s",
		producersYAML: load,
	}.newRunner(t)
	s.run(0)
	m = &s.runner.world.net.machines
	for range 3 {
		if b := m.DrawStartupSchedule(1, LogRecovery{}); b.readyToUnfenceAfter != 2*time.Second {
			t.Errorf("a start without a spread takes %v", b.readyToUnfenceAfter)
		}
	}
	// Check the recovery time: each log costs 1/600 of the startup time, and each recovery thread
	// reads 250 MB/s.
	logs := m.DrawStartupSchedule(1, LogRecovery{LogCount: 60, ThreadCount: 2})
	bytes := m.DrawStartupSchedule(1, LogRecovery{LogCount: 60, BytesToRecover: 500 * unit.MB, ThreadCount: 2})
	assertBetween(t, "seconds of recovery of 60 empty logs", (logs.readyToUnfenceAfter - 2*time.Second).Seconds(),
		0.099, 0.101)
	assertBetween(t, "seconds of recovery of 500 MB more",
		(bytes.readyToUnfenceAfter - logs.readyToUnfenceAfter).Seconds(), 0.999, 1.001)
	assertBetween(t, "seconds until the registration of an unclean start", logs.registerAfter.Seconds(), 1.333, 1.334)
}

// TestUncleanStartupRecoversAllLogs checks that a broker recovers all its logs after SIGKILL,
// including unused __consumer_offsets partitions, and none after a clean shutdown.
func TestUncleanStartupRecoversAllLogs(t *testing.T) {
	start := func(fault, consumers string) float64 {
		s := testScenario{
			clusterYAML: `kafka: "4.3", brokers: 3, controllers: 1, hardware: {profile: container, clean_load: 2 s, clean_load_p99: 2 s}`,
			duration:    "30 s",
			producersYAML: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, client: java, " +
				"config: {acks: 1}}\n",
			consumersYAML: consumers,
			faultsYAML:    "  - {at: 3 s, kind: " + fault + ", target: broker 1, duration: 20 s}\n",
		}.newRunner(t)
		startedAt := sim.Time(0)
		readyAt := sim.Time(0)
		s.runWithHook(0, func(w *world, e *sim.Event) {
			br := &w.net.brokers[0]
			if e.At > simTime(20*time.Second) {
				if startedAt == 0 && br.state == brokerStarting {
					startedAt = e.At
				}
				if readyAt == 0 && startedAt > 0 && br.readyToUnfence {
					readyAt = e.At
				}
			}
		})
		return readyAt.Sub(startedAt).Seconds()
	}
	group := "  - {group: g, topics: [events], members: 1, protocol: eager, processing: {time: 0.5 ms}, client: java}\n"
	assertBetween(t, "seconds of a clean start", start("broker_stop", group), 1.999, 2.01)
	assertBetween(t, "seconds of an unclean start", start("broker_crash", ""), 2.001, 2.01)
	// Expect a longer startup with a consumer group, because the broker's two recovery threads must
	// also recover all 50 __consumer_offsets partitions.
	assertBetween(t, "seconds of an unclean start with a group", start("broker_crash", group), 2.084, 2.1)
}

// TestControlledShutdownSignalDelay checks that the controlled shutdown record is written roughly
// 10 ms to 1 s after SIGTERM (four standard deviations of the lognormal on either side), rather
// than after a single thread wake-up. leader.failover ends when the record is committed, one append
// linger later.
func TestControlledShutdownSignalDelay(t *testing.T) {
	s := testScenario{
		duration: "5 s",
		producersYAML: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, client: java, " +
			"config: {acks: 1}}\n",
		faultsYAML: "  - {at: 2 s, kind: broker_stop, target: broker 1}\n",
	}.newRunner(t)
	var aboveMedian float64
	const n = 60
	for i := range n {
		o := s.run(i)
		failover, failed := o.maxOfDistribution("leader.failover")
		if !failed {
			t.Fatal("the leader did not move")
		}
		// Subtract controller.quorum.append.linger.ms to get the time at which the record was written.
		took := time.Duration(failover) - 25*time.Millisecond
		assertBetween(t, "seconds from SIGTERM to the record", took.Seconds(), 0.003, 2)
		if took > shutdownSignalLatency(s.runner.world.net.machines.host.Hardware(0).CleanLoad.Median).Median {
			aboveMedian++
		}
	}
	// Half of the shutdown delays must exceed the median, within three standard errors.
	assertBetween(t, "share above the median", aboveMedian/n, 0.5-0.2, 0.5+0.2)
}

// TestRestartWaitsForOldProcessToExit checks that an immediate restart waits until the old process
// has exited, which is about 0.1 to 5 s after it closes its sockets.
func TestRestartWaitsForOldProcessToExit(t *testing.T) {
	s := testScenario{
		duration: "20 s",
		producersYAML: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, client: java, " +
			"config: {acks: 1}}\n",
		faultsYAML: "  - {at: 2 s, kind: broker_stop, target: broker 1, duration: 10 ms}\n",
	}.newRunner(t)
	for i := range 20 {
		var closedAt, startedAt sim.Time
		s.runWithHook(i, func(w *world, e *sim.Event) {
			switch up := w.net.processes[0].up; {
			case closedAt == 0 && e.At > simTime(2*time.Second) && !up:
				closedAt = e.At
			case closedAt > 0 && startedAt == 0 && up:
				startedAt = e.At
			}
		})
		assertBetween(t, "seconds from the sockets to the next process", startedAt.Sub(closedAt).Seconds(), 0.05, 9)
	}
}
