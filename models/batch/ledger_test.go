package batch

import "testing"

// TestLossCountIgnoresZombieLeadersLongerLog covers docs/kafka.md H.13. Broker 1 is cut off from the
// other servers but not from clients, and keeps accepting acks=1 writes from producer "one".
// Producer "all" writes more slowly to its successor, which dies before the run ends. The partition
// then has no leader and the zombie has the longest log, but the records acknowledged to "all" are
// on the successor's disk and must not count as lost.
func TestLossCountIgnoresZombieLeadersLongerLog(t *testing.T) {
	s := testScenario{
		topicsYAML: "  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], " +
			"config: {min.insync.replicas: 1}}\n",
		duration: "45 s", drainTime: "5 s",
		clusterYAML: defaultCluster + ", features: {eligible_leader_replicas: false}",
		producersYAML: "  - {name: one, topic: events, rate: 200/s, record_size: 100 B, client: java, " +
			"config: {acks: 1}}\n" +
			"  - {name: all, topic: events, rate: 10/s, record_size: 100 B, client: java, config: {acks: all, " +
			"request.timeout.ms: 3000, delivery.timeout.ms: 60000}}\n",
		faultsYAML: "  - {at: 1 s, kind: broker_stop, target: broker 3}\n" +
			"  - {at: 5 s, kind: partition, between: [[broker 1], [broker 2, broker 3, controller 101]]}\n" +
			"  - {at: 40 s, kind: broker_crash, target: broker 2}\n",
	}.newRunner(t)
	for i := range 5 {
		o := s.run(i)
		w := &s.runner.world
		zombie := &replicaAt(w, 0, 1).log
		successor := &replicaAt(w, 0, 2).log
		if zombie.endOffset <= successor.endOffset || zombie.lastBatchEpoch() >= successor.lastBatchEpoch() {
			t.Fatalf("the former leader's log ends at %d in epoch %d, its successor's at %d in epoch %d",
				zombie.endOffset, zombie.lastBatchEpoch(), successor.endOffset, successor.lastBatchEpoch())
		}
		assertBetween(t, "records acknowledged with acks=all", o.metricValue("records.acked{producer=all}"), 200, 450)
		if lost := o.metricValue("records.lost.acked{producer=all}"); lost != 0 {
			t.Errorf("%g records acknowledged with acks=all are lost", lost)
		}
	}
}
