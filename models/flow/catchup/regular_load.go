package catchup

import (
	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// A clusterLoad is a snapshot of a cluster's regular client and replication traffic. Replicas that
// catch up compete with this traffic for bandwidth.
type clusterLoad struct {
	sampledAt, validUntil     sim.Time     // when the load was measured, and when it must be measured again
	bytesPerSecondByPartition []float64    // write rate of each partition, in bytes/s
	logBytesAtStartAndEnd     [2][]float64 // log size by partition, at sampledAt and at validUntil
	validityNanos             float64      // time from sampledAt to validUntil, in nanoseconds
	ratesByStream             []float64    // records/s that each producer writes to each topic
	requestCoresByTopic       []float64    // cores that the leader of one partition spends on produce requests
	groupCountsByTopic        []int        // number of consuming groups, by topic
	// fault that keeps each broker down, indexed by broker ID; nil if the broker is up
	activeFaultByBroker []*faults.BrokerFault
}

// minLoadSamples is the minimum number of times that the cluster's load is measured in a short run.
const minLoadSamples = 24

// measureLoad samples the regular load and computes the traffic that it causes on each broker.
func (cs *clusterSimulator) measureLoad() {
	l := &cs.regularLoad
	loadEnd, _ := cs.LoadAndRunEnd()
	interval := max(min(SampleInterval, cs.Spec.Duration/minLoadSamples), cs.Spec.Duration/setup.LoadSamplesPerRun)
	l.sampledAt = cs.now
	l.validUntil = min(loadEnd, cs.nextConnectivityChange(), cs.NextObjectStoreChange(cs.now), cs.now.Add(interval))
	l.bytesPerSecondByPartition = cs.PartitionWriteRates(cs.now)
	l.activeFaultByBroker = cs.activeFaultsByBrokerAt(cs.now)
	l.ratesByStream = l.ratesByStream[:0]
	l.requestCoresByTopic = make([]float64, len(cs.Spec.Topics))
	h := cs.Cluster.Broker(cs.brokers[0]).Hardware
	for i := range cs.Streams {
		s := &cs.Streams[i]
		l.ratesByStream = append(l.ratesByStream, s.RateAt(cs.now))
		perRecord := s.Requests.Full(1 / float64(len(cs.brokers))).CPUSecondsPerRecord(h)
		l.requestCoresByTopic[s.TopicIndex] += l.ratesByStream[i] * perRecord / float64(s.PartitionCount())
	}
	if l.groupCountsByTopic == nil {
		l.groupCountsByTopic = cs.GroupCountsByTopic()
	}
	for _, b := range cs.brokers {
		c := &cs.bandwidthByBroker[b]
		c.regularTraffic = brokerload.Traffic{}
		c.hostedPartitions = c.hostedPartitions[:0]
		c.isCatchingUp = false
	}
	for _, b := range cs.faults {
		for _, at := range []sim.Time{b.At, fetchResumeTime(&cs.Cluster, b)} {
			if at > cs.now {
				l.validUntil = min(l.validUntil, at)
			}
		}
	}
	l.logBytesAtStartAndEnd = [2][]float64{
		cs.Disks.LogSizesIncludingPriorData(l.sampledAt), cs.Disks.LogSizesIncludingPriorData(l.validUntil),
	}
	l.validityNanos = float64(l.validUntil - l.sampledAt)
	for i := 0; i < len(cs.jobs) && cs.jobs[i].dueAt <= cs.now; i++ {
		for k := 0; cs.jobs[i].brokerFault != nil && k < len(cs.jobs[i].brokerFault.Brokers); k++ {
			cs.bandwidthByBroker[cs.jobs[i].brokerFault.Brokers[k]].isCatchingUp = true
		}
	}
	cs.computeRegularTraffic()
}

// computeRegularTraffic computes the hosted partitions and the regular traffic of each broker.
func (cs *clusterSimulator) computeRegularTraffic() {
	for p, replicas := range cs.replicasByPartition {
		if cs.Cluster.ClusterOf(replicas[0]) != cs.clusterIndex {
			continue
		}
		for _, b := range replicas {
			cs.bandwidthByBroker[b].hostedPartitions = append(cs.bandwidthByBroker[b].hostedPartitions, int32(p))
		}
		if _, inSync := cs.leaderOf(int32(p)); inSync < len(replicas) && !cs.Faults.AcceptsWrites(int32(p), inSync) {
			cs.regularLoad.bytesPerSecondByPartition[p] = 0
		}
		cs.applyRegularTraffic(int32(p), 1)
	}
	cs.addCleanerTraffic()
}

// addCleanerTraffic makes the log cleaners compete for the disks with replicas that catch up. A cleaner
// gets at most half of the bandwidth that appends leave unused.
func (cs *clusterSimulator) addCleanerTraffic() {
	for b := 1; cs.KeysByTopic != nil && b <= cs.Cluster.BrokerCount(); b++ {
		x := &cs.bandwidthByBroker[b]
		h := cs.Cluster.Broker(kafka.BrokerID(b)).Hardware
		t := cs.Load.CleanerTraffic(x.hostedPartitions)
		x.regularTraffic.DiskWrite += min(t.DiskWriteEquivalent(h),
			max(0, float64(h.DiskWrite)-x.regularTraffic.DiskWrite)/2)
	}
}

// logSize returns the current size of a partition's log on its leader in bytes, at least 1.
func (cs *clusterSimulator) logSize(p int32) float64 {
	l := &cs.regularLoad
	start := l.logBytesAtStartAndEnd[0][p]
	end := l.logBytesAtStartAndEnd[1][p]
	return max(1, start+(end-start)*float64(cs.now-l.sampledAt)/l.validityNanos)
}

// findLaggingReplica returns the replica of partition p on broker b if it is catching up, and nil
// otherwise.
func (cs *clusterSimulator) findLaggingReplica(p int32, b kafka.BrokerID) *laggingReplica {
	for _, c := range cs.laggingByPartition[p] {
		if c.broker == b {
			return c
		}
	}
	return nil
}

func (cs *clusterSimulator) isInSync(p int32, b kafka.BrokerID) bool {
	return cs.regularLoad.activeFaultByBroker[b] == nil && cs.findLaggingReplica(p, b) == nil
}

// leaderOf returns the leader of a partition, or NoBroker, and the size of its ISR.
func (cs *clusterSimulator) leaderOf(p int32) (leader kafka.BrokerID, inSync int) {
	leader = kafka.NoBroker
	for _, b := range cs.replicasByPartition[p] {
		if !cs.isInSync(p, b) {
			continue
		}
		inSync++
		if leader == kafka.NoBroker ||
			(cs.bandwidthByBroker[leader].isCatchingUp && !cs.bandwidthByBroker[b].isCatchingUp) {
			leader = b
		}
	}
	return leader, inSync
}

// applyRegularTraffic adds (sign 1) or removes (sign -1) the regular traffic of a partition's
// in-sync replicas. New records for a lagging replica count toward that replica's catch-up traffic
// instead.
func (cs *clusterSimulator) applyRegularTraffic(p int32, sign float64) {
	leader, inSync := cs.leaderOf(p)
	if leader == kafka.NoBroker {
		return
	}
	rate := sign * cs.regularLoad.bytesPerSecondByPartition[p]
	for _, b := range cs.replicasByPartition[p] {
		if cs.isInSync(p, b) {
			cs.bandwidthByBroker[b].regularTraffic.Add(&brokerload.Traffic{NetworkIn: rate, DiskWrite: rate})
		}
	}
	topic, _ := cs.Cluster.TopicOf(p)
	cs.bandwidthByBroker[leader].regularTraffic.NetworkOut += rate *
		float64(inSync-1+cs.regularLoad.groupCountsByTopic[topic])
	cs.bandwidthByBroker[leader].regularTraffic.RequestCores += float64(sign *
		cs.regularLoad.requestCoresByTopic[topic])
	if cs.Load.UploadsPerByte(topic, cs.regularLoad.sampledAt) > 0 {
		cs.bandwidthByBroker[leader].regularTraffic.Add(&brokerload.Traffic{
			NetworkOut: rate, DiskRead: float64(rate * cs.UploadDiskReadShares[topic]),
		})
	}
}

// changeReplicasAndUpdateTraffic applies a change to a partition's replicas and updates the traffic of their
// brokers.
func (cs *clusterSimulator) changeReplicasAndUpdateTraffic(p int32, apply func()) {
	cs.applyRegularTraffic(p, -1)
	apply()
	cs.applyRegularTraffic(p, 1)
}
