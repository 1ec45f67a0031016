package catchup

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// A RejoinStall is a period in which a leader acknowledges no acks=all writes to a partition, because a restarted
// follower is catching up. The high watermark also waits for a follower outside the ISR, if it is unfenced and was
// caught up within replica.lag.time.max.ms (Partition.maybeIncrementLeaderHW).
type RejoinStall struct {
	timespan.Span
	Partition int32
	// HoldsHighWatermark is false if the partition's requests only share their connection with such a partition.
	HoldsHighWatermark bool
}

// RejoinStalls returns the stalls that last at least faults.MinCatchUpTime. The samples of incidents have the others.
func (st *Stage) RejoinStalls() []RejoinStall { return st.rejoinStalls }

// recordRejoinStalls records the stalls for the replicas that begin to catch up in this step.
func (cs *clusterSimulator) recordRejoinStalls() {
	type connection struct {
		topic  int
		leader kafka.BrokerID
	}
	connectionOf := func(p int32) (c connection) {
		c.topic, _ = cs.Cluster.TopicOf(p)
		c.leader, _ = cs.leaderOf(p)
		return c
	}
	ends := map[connection]sim.Time{}
	isHeld := map[int32]bool{}
	cs.forEachActiveMove(func(j *job, t *partitionMove) {
		if held := cs.highWatermarkWait(j.brokerFault, t); held >= faults.MinCatchUpTime {
			c := connectionOf(t.Partition)
			ends[c] = max(ends[c], cs.now.Add(held))
			isHeld[t.Partition] = true
		}
	})
	if len(ends) == 0 {
		return
	}
	for p := range int32(len(cs.replicasByPartition)) {
		if end, found := ends[connectionOf(p)]; found {
			cs.rejoinStalls = append(cs.rejoinStalls, RejoinStall{timespan.Span{From: cs.now, To: end}, p, isHeld[p]})
		}
	}
}

// highWatermarkWait returns how long a leader waits for the followers that return from fault b in this step.
// A broker that has taken over as the leader does not wait, because it has never seen them caught up.
func (cs *clusterSimulator) highWatermarkWait(b *faults.BrokerFault, t *partitionMove) time.Duration {
	if t.StartedAt != cs.now || b == nil || b.Partition != nil || b.KeepsRunning() {
		return 0
	}
	leader, inSync := cs.leaderOf(t.Partition)
	if leader != t.NewReplicas[0] || !cs.Faults.AcceptsWrites(t.Partition, inSync) {
		return 0
	}
	seconds := 0.0
	for i := range t.replicas {
		if c := &t.replicas[i]; c.hasStartedFetching || !cs.HasTieredStorage { // It may wait for the object store.
			seconds = max(seconds, c.missingBytes/max(1, c.fetchBytesPerSecond))
		}
	}
	left := b.At.Add(cs.Spec.Clusters[cs.clusterIndex].Config.ReplicaLagTimeMax).Sub(cs.now)
	return timespan.Scale(time.Second, min(seconds, left.Seconds()))
}
