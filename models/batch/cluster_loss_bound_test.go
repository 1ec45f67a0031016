package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// twoReplicaTopic is a topic with one partition, two replicas and min.insync.replicas=2.
const twoReplicaTopic = `  - {name: events, partitions: 1, replication_factor: 2, assignment: [[1, 2]], config: {min.insync.replicas: 2}}
`

// TestAckedLossBoundCoversElectionBelowMinISR checks that loss.bound.acked covers a clean election below min ISR,
// whose winner can lag far more than replica.lag.time.max.ms allows. With acks=1, the leader
// continues without its follower from 20 s and crashes at 60 s.
//
// With ELR, the follower leaves the ISR at 22 to 23 s and is elected from the ELR. Without ELR, the
// follower fetches one batch every 0.6 s. It never reaches the log end, but repeatedly reaches the
// stalled high watermark and rejoins the ISR (KAFKA-19996), and is elected if it is a member at 60
// s. The lag limit, session timeout, check period and heartbeat alone would allow a loss of only 3 +
// 3 + 0.375 + 2 = 8.4 s.
func TestAckedLossBoundCoversElectionBelowMinISR(t *testing.T) {
	const rate, slack = 100.0, 8.375
	for _, c := range []struct {
		name, elr, fault string
		elected          float64 // minimum number of runs in which the follower is elected
	}{
		{
			"elected from the ELR",
			"true",
			"kind: partition, between: [[broker 1], [broker 2]]",
			10.0,
		},
		{
			"elected from an ISR joined at a standing high watermark",
			"false",
			"kind: network_delay, between: [[broker 1], [broker 2]], delay: 300 ms",
			1,
		},
	} {
		s := testScenario{
			clusterYAML: `kafka: "4.3", brokers: 3, controllers: 1, hardware: container, features: {eligible_leader_replicas: ` + c.elr + `},
  config: {replica.lag.time.max.ms: 2000, broker.session.timeout.ms: 3000, replica.fetch.max.bytes: 1}`,
			topicsYAML: twoReplicaTopic,
			duration:   "70 s",
			producersYAML: "  - {name: p, topic: events, rate: 100/s, arrivals: even, record_size: 100 B, " +
				"client: java, config: {acks: 1, linger.ms: 0}}\n",
			faultsYAML: "  - {at: 20 s, " + c.fault + "}\n  - {at: 60 s, kind: broker_crash, target: broker 1}\n",
		}.newRunner(t)
		elected := 0.0
		for i := range 10 {
			end := kafka.Offset(0)
			o := s.runWithHook(i, func(w *world, e *sim.Event) {
				if e.At < simTime(60*time.Second) {
					end = replicaAt(w, 0, 2).log.endOffset
				}
			})
			lost := o.metricValue("records.lost.acked")
			bound := o.metricValue("loss.bound.acked")
			if leaderBrokerID(&s.runner.world, 0) != 2 {
				assertBetween(t, c.name+": lost without a successor", lost, 0, 0)
				continue
			}
			elected++
			// Expect the loss to equal the records that were sent in the first 60 s and not
			// replicated. The tolerance is 10 records, or 0.1 s of load.
			assertBetween(t, c.name+": lost, less what was not copied", lost-(60*rate-float64(end)), -10, 10)
			assertBetween(t, c.name+": seconds of records lost", lost/rate, 2*slack, 60)
			// The bound covers the records from the slack seconds before the first fault until the load ends.
			assertBetween(t, c.name+": bound", bound, lost+1, (70-20+slack)*rate+1)
		}
		assertBetween(t, c.name+": elections won", elected, c.elected, 10)
	}
}

// TestAckedLossBoundCoversElectionDuringPendingISRShrink checks that the loss bound covers a lagging follower that is
// elected while the leader is still waiting for the controller to remove it from the ISR.
//
// The leader is partitioned from its follower at 20 s and proposes a smaller ISR 2 to 3 s later,
// over a lossy link to the controller. The link works from 26.5 s to 28.5 s, which lets a heartbeat
// through, but falls between two retransmissions of the proposal. Then nothing gets through and the
// session expires. The follower, still in the ISR, is elected without any records sent since 20 s.
// The lag limit, session timeout, check period and heartbeat alone would allow only 3 + 9 + 1.125 +
// 0.5 = 13.6 s.
func TestAckedLossBoundCoversElectionDuringPendingISRShrink(t *testing.T) {
	const rate, slack = 100.0, 13.625
	s := testScenario{
		clusterYAML: `kafka: "4.3", brokers: 2, controllers: 1, hardware: container, features: {eligible_leader_replicas: false},
  config: {replica.lag.time.max.ms: 2000, broker.session.timeout.ms: 9000, broker.heartbeat.interval.ms: 500}`,
		topicsYAML: "  - {name: events, partitions: 1, replication_factor: 2, assignment: [[1, 2]], " +
			"config: {min.insync.replicas: 1}}\n",
		duration: "90 s",
		producersYAML: "  - {name: p, topic: events, rate: 100/s, arrivals: even, record_size: 100 B, client: java, " +
			"config: {acks: 1, linger.ms: 0}}\n",
		faultsYAML: "  - {at: 20 s, kind: partition, between: [[broker 1], [broker 2]]}\n" +
			"  - {at: 21 s, kind: network_loss, between: [[broker 1], [controller 101]], loss: 95 %, " +
			"duration: 5.5 s}\n" +
			"  - {at: 28.5 s, kind: partition, between: [[broker 1], [controller 101]]}\n",
	}.newRunner(t)
	beyondLagLimit := 0
	for i := range 60 {
		elected := sim.Never
		o := s.runWithHook(i, func(w *world, e *sim.Event) {
			if elected == sim.Never && leaderBrokerID(w, 0) == 2 {
				elected = e.At
			}
		})
		lost := o.metricValue("records.lost.acked")
		assertBetween(t, "bound", o.metricValue("loss.bound.acked"), lost+1, 90*rate)
		// Count the runs in which the lost records reach back at least one second further than
		// replica.lag.time.max.ms alone would allow.
		if elected != sim.Never && lost > 0 && scenarioTime(elected).Seconds()-slack > 21 {
			beyondLagLimit++
		}
	}
	assertBetween(t, "elections of what the lag rule does not allow", float64(beyondLagLimit), 1, 60)
}

// TestLossBoundCoversLeaderWithDelayedMetadata stops brokers 1 and 2 in quick succession, so that
// leadership moves from broker 1 to 2 and then to 3. Broker 2 may learn of its election only after
// broker 3 has been elected. It then accepts writes until it learns of the newer election, and the
// acks=1 records that broker 3 lacks are lost. loss.bound.acked must cover these records although
// they were written after both elections. An invariant checks this for each batch.
func TestLossBoundCoversLeaderWithDelayedMetadata(t *testing.T) {
	s := testScenario{
		clusterYAML: `kafka: "4.3", brokers: 3, controllers: 1, hardware: {profile: container, metadata_apply: 100 ms, metadata_apply_p99: 400 ms}`,
		duration:    "12 s",
		producersYAML: "  - {name: p, topic: events, instances: 10, rate: 1000/s, arrivals: even, " +
			"record_size: 100 B, client: java, config: {acks: 1, linger.ms: 0}}\n",
		faultsYAML: "  - {at: 2 s, kind: broker_stop, target: broker 1}\n" +
			"  - {at: 2020 ms, kind: broker_stop, target: broker 2}\n",
	}.newRunner(t)
	const second, third = 1, 2 // the leader epochs in which brokers 2 and 3 lead
	lateLosses := 0
	for i := range 25 {
		deposed := false
		ledAfter := false
		o := s.runWithHook(i, func(w *world, e *sim.Event) {
			successor := replicaAt(w, 0, 2)
			deposed = deposed || (w.cluster.controlPlane.committedPartitionStates[0].LeaderEpoch >= third &&
				(successor.role != roleLeader || successor.leaderEpoch < second))
			ledAfter = ledAfter || (deposed && successor.role == roleLeader && successor.leaderEpoch == second)
		})
		lost := o.metricValue("records.lost.acked")
		assertBetween(t, "bound", o.metricValue("loss.bound.acked"), lost+1, 12_000)
		if ledAfter && lost > 0 {
			lateLosses++
		}
	}
	assertBetween(t, "losses by a leader that was late", float64(lateLosses), 1, 100)
}
