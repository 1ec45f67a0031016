package batch

import (
	"slices"
	"strconv"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// This file notes the conditions under which a record waited: the faults on its path, and the load of its group.

// An appliedFault is a fault that has slowed down links or brokers, with its resolved targets.
type appliedFault struct {
	*scenario.Fault
	during period
	links  []int // sorted
	nodes  []nodeID
}

// noteFault notes a fault that begins now, if it slows anything down.
func (n *network) noteFault(now sim.Time, f *scenario.Fault, a *faultProgress) {
	if f.Kind == scenario.SlowCPU || f.Kind == scenario.SlowDisk || (len(a.linkIndexes) > 0 && !f.CutsConnections()) {
		during := period{now, now.Add(min(f.Duration, maxProcessingTime))}
		n.appliedFaults = append(n.appliedFaults, appliedFault{f, during, a.linkIndexes, a.affectedNodes})
	}
}

// faultsDuring returns the matching fault that covers most of a period, together with those that match at the same
// time. They are in the order in which they began.
func (n *network) faultsDuring(p period, matches func(*appliedFault) bool) (faults []*scenario.Fault) {
	var longest period
	for i := range n.appliedFaults {
		f := &n.appliedFaults[i]
		overlap := (period{max(p.from, f.during.from), min(p.to, f.during.to)})
		if overlap.to-overlap.from > longest.to-longest.from && matches(f) {
			longest = overlap
		}
	}
	for i, at := 0,
		longest.from+(longest.to-longest.from)/2; i < len(n.appliedFaults) && longest.from < longest.to; i++ {
		if f := &n.appliedFaults[i]; f.during.from <= at && at < f.during.to && matches(f) {
			faults = append(faults, f.Fault)
		}
	}
	return faults
}

// faultOnLink returns the delay and the loss between a node and broker b during a period. b may be noNode.
func (n *network) faultOnLink(node, b nodeID, p period) wait.LinkFault {
	if b == noNode {
		return wait.LinkFault{}
	}
	var link linkFault
	for _, f := range n.faultsDuring(p, func(f *appliedFault) bool {
		_, found := slices.BinarySearch(f.links, n.linkIndex(node, b))
		return found
	}) {
		link.addOrRemoveFault(f, 1)
	}
	return wait.LinkFault{Delay: link.delay, Loss: link.packetLossProbability}
}

// faultsOf returns the faults of an observation, and adds them if it has none yet.
func faultsOf(o *wait.Observation) *wait.PathFaults {
	if o.Origin.Faults == nil {
		o.Origin.Faults = new(wait.PathFaults)
	}
	return o.Origin.Faults
}

// setBroker names the broker that a record waited for during a period, and how much faults slowed it down.
func (c *cluster) setBroker(o *wait.Observation, b nodeID, during period) {
	o.Origin.Broker = c.topology.serverID(b)
	for _, f := range c.net.faultsDuring(during, func(f *appliedFault) bool { return slices.Contains(f.nodes, b) }) {
		if f.Kind == scenario.SlowCPU {
			faultsOf(o).CPUFactor = f.Factor
		} else {
			faultsOf(o).DiskFactor = f.Factor
		}
	}
}

// faultOnConnection returns the fault on the link that held up producer instance i during the spans.
func (c *cluster) faultOnConnection(spans spanList, i producerID) wait.LinkFault {
	b, _ := spans.busiestBroker(linkStages)
	return c.net.faultOnLink(c.producerNode(i), b, spans.period())
}

// downBrokersBeside returns the IDs of the brokers in the cluster of broker b whose process has ended.
func (c *cluster) downBrokersBeside(b nodeID) (ids []int) {
	for other := range c.topology.clusterOf(b).brokerNodes() {
		if !c.net.processes[other].up && c.net.brokers[other].exitedAt > sim.Time(prologueDuration) {
			ids = append(ids, c.topology.serverID(other))
		}
	}
	return ids
}

// missingReplicasOf returns the IDs of the brokers whose replicas of a partition are down or out of sync.
func (c *cluster) missingReplicasOf(p kafka.PartitionID) (ids []int) {
	s := &c.controlPlane.committedPartitionStates[p]
	for i, id := range c.replicaAssignments[p] {
		r := kafka.ReplicaIndex(i)
		b := nodeID(id) - 1
		if isOutOfSync(s, r) || (s.ISR.Has(r) && !c.isRunning(b)) {
			ids = append(ids, c.topology.serverID(b))
		}
	}
	return ids
}

// setWriteFaults notes the missing replicas and the faults on the links that held up a write of producer instance i to
// a partition.
func (c *cluster) setWriteFaults(o *wait.Observation, spans spanList, i producerID, p kafka.PartitionID) {
	o.Origin.MissingReplicas = c.writes.partitions[p].missingReplicas
	if len(c.net.appliedFaults) == 0 {
		return
	}
	faultsOf(o).Producer = c.faultOnConnection(spans, i)
	if leader, found := c.leaderOf(p); found {
		follower, _ := spans.busiestBroker(1<<stageSlowFetch | 1<<stageCatchUp)
		faultsOf(o).Replicas = c.net.faultOnLink(leader.broker, follower, spans.period())
	}
}

// setRecordFaults is setWriteFaults for a record that a group waits for, and adds the links of its consumer.
func (c *cluster) setRecordFaults(o *wait.Observation, group int, r *polledRecord) {
	b := &c.batches[r.batch]
	o.Origin.MissingReplicas = c.writes.partitions[b.partition].missingReplicas
	if len(c.net.appliedFaults) == 0 {
		return
	}
	c.setWriteFaults(o, c.recordSpans(r.batch, r.createdAt, b.committedAt()), b.producer, b.partition)
	status := c.consumers.groups[group].waits.partitions[r.groupPartitionIndex].status
	if status.blocker != "" {
		return
	}
	m := &c.consumers.members[status.member]
	during := period{b.committedAt(), c.engine.Now()}
	faultsOf(o).Consumer = c.net.faultOnLink(m.node, status.broker, during)
	if i := m.forwardingProducer; i >= 0 {
		faultsOf(o).Forwarder = c.faultOnConnection(c.blockedSpans(i, during), i)
	}
}

// noteAssignment adds the owners of a group's partitions to its history, if they may have changed.
func (c *cluster) noteAssignment(now sim.Time, group, running int) {
	g := &c.consumers.groups[group]
	if !g.waits.isReassigned && running == g.waits.runningMembers {
		return
	}
	g.waits.isReassigned = false
	g.waits.runningMembers = running
	partitions := c.topology.groups[group].nonRetryPartitionCount
	g.waits.history.NoteAssignment(timeSinceScenarioStart(now), &c.topology.spec.Groups[group], running, partitions,
		func(k int) int32 {
			if i := g.ownerByPartition[k]; i >= 0 && !c.consumers.members[i].down {
				return int32(i)
			}
			return -1
		})
}

// arrivalBins is the number of periods into which an arrivalTable divides the load.
const arrivalBins = 256

// An arrivalTable counts the appended records of each partition by when they entered their batch. It is filled from the
// batches of a finished run when it is first needed.
type arrivalTable struct {
	cluster    *cluster
	cumulative [][arrivalBins + 1]int64 // by partition: the records before each bin
}

// arrivalPosition returns a time as a number of bins.
func (c *cluster) arrivalPosition(at time.Duration) float64 {
	return min(arrivalBins, max(0, arrivalBins*float64(at)/float64(c.topology.originalSpec.Duration)))
}

// countArrivals adds the records of a batch to the bin after their own, unless the batch was never appended or has
// been counted when it was merged.
func (c *cluster) countArrivals(byPartition [][arrivalBins + 1]int64, b *batchState) {
	if b.appendCount == 0 || b.firstRecord < 0 || b.mergedCount > 0 {
		return
	}
	binOf := func(at sim.Time) int {
		return int(c.arrivalPosition(timeSinceScenarioStart(max(b.times.createdAt, at))))
	}
	first := binOf(c.records[b.firstRecord].first)
	counts := &byPartition[b.partition]
	if first < arrivalBins && first == binOf(b.maxTimestamp) {
		counts[first+1] += int64(b.recordCount)
		return
	}
	for r := b.firstRecord; r >= 0; r = c.records[r].nextInBatch {
		for bin, n := range c.records[r].countByBin(binOf) {
			if bin < arrivalBins {
				counts[bin+1] += int64(n)
			}
		}
	}
}

func (t *arrivalTable) fill() {
	c := t.cluster
	t.cumulative = make([][arrivalBins + 1]int64, len(c.topology.partitions))
	copy(t.cumulative, c.merging.arrivals)
	for i := range c.batches {
		c.countArrivals(t.cumulative, &c.batches[i])
	}
	for p := range t.cumulative {
		for bin := range arrivalBins {
			t.cumulative[p][bin+1] += t.cumulative[p][bin]
		}
	}
}

// recordsBefore returns the number of a partition's records before a time. It interpolates within a bin.
func (t *arrivalTable) recordsBefore(p kafka.PartitionID, at time.Duration) float64 {
	if t.cumulative == nil {
		t.fill()
	}
	position := t.cluster.arrivalPosition(at)
	counts := &t.cumulative[p]
	bin := min(int(position), arrivalBins-1)
	return float64(counts[bin]) + float64((position-float64(bin))*float64(counts[bin+1]-counts[bin]))
}

// ofGroup returns the arrivals in a group's partitions, without those of its retry topics.
func (t *arrivalTable) ofGroup(group int) *wait.Arrivals {
	top := t.cluster.topology
	partitions := top.groups[group].partitions[:top.groups[group].nonRetryPartitionCount]
	a := &wait.Arrivals{Until: top.originalSpec.Duration}
	a.ByPartition = func(from, to time.Duration) []float64 {
		records := make([]float64, len(partitions))
		for k := range partitions {
			records[k] = t.recordsBefore(partitions[k].partition, to) - t.recordsBefore(partitions[k].partition, from)
		}
		return records
	}
	a.Total = func(from, to time.Duration) float64 { return stats.Sum(a.ByPartition(from, to)) }
	a.NameOf = func(k int) string {
		p := &top.partitions[partitions[k].partition]
		return top.topics[p.topicIndex].name + "-" + strconv.Itoa(p.numberInTopic)
	}
	return a
}
