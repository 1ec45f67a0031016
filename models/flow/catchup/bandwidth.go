package catchup

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/host"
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
	groupCountsByTopic        []int        // number of consuming groups, by topic
	// fault that keeps each broker down, indexed by broker ID; nil if the broker is up
	activeFaultByBroker []*faults.BrokerFault
}

// A bandwidthBudget holds the remaining capacity of one resource in the current step, in bytes/s.
type bandwidthBudget struct {
	remainingBytesPerSecond float64
	competingReplicas       int // number of replicas that want more bandwidth
}

// A brokerBandwidth tracks the bandwidth of a broker that sends or receives catch-up traffic.
type brokerBandwidth struct {
	load.BurstCredit
	hostedPartitions        []int32      // partitions on this broker; may include some that were reassigned away
	isCatchingUp            bool         // the broker is catching up after a fault, so other replicas are preferred as leader
	regularTraffic          load.Traffic // traffic of the in-sync replicas, in bytes/s
	throttleBytesPerSecond  float64
	dirtyBytes              float64 // bytes fetched but not yet written to disk
	spareDiskBytesPerSecond float64 // disk write capacity that regular traffic leaves unused, in bytes/s

	networkInBudget, networkOutBudget, diskReadBudget bandwidthBudget
	inboundThrottleBudget, outboundThrottleBudget     bandwidthBudget
	inboundCatchUp, outboundCatchUp                   catchUpFetchStats // catch-up traffic in the current step
	// catch-up bytes that have not yet been added to the broker's reported load
	unreportedCatchUpBytes load.Traffic
}

// catchUpFetchStats describes the catch-up traffic of one broker in one direction.
type catchUpFetchStats struct {
	bytesPerSecond                              float64 // total catch-up throughput, in bytes/s
	peerBrokerCount, fetcherCount, replicaCount int
	throttled                                   bool // a replication throttle limits some of the catch-up traffic
}

// A fetcherPool holds the fetcher threads that one follower runs for one leader.
type fetcherPool struct {
	leaderAndFollower           [2]kafka.BrokerID // broker IDs of the leader and of the follower
	maxBytesPerSecondPerFetcher float64           // maximum bytes/s of one fetcher
	fetchers                    []fetcher
	lastBusyStepNumber          int // last simulation step in which the pool carried catch-up traffic
}

// A fetcher is one replica fetcher thread.
type fetcher struct {
	bandwidthBudget
	lastBusyStepNumber int // last simulation step in which the fetcher carried catch-up traffic
}

// minLoadSamples is the minimum number of times that the cluster's load is measured in a short run.
const minLoadSamples = 24

// measureLoad samples the regular load and computes the traffic that it causes on each broker.
func (cs *catchUpSimulator) measureLoad() {
	l := &cs.regularLoad
	ends, _ := cs.LoadAndRunEnd()
	l.sampledAt, l.validUntil = cs.now, min(ends, cs.nextConnectivityChange(), cs.NextObjectStoreChange(cs.now),
		cs.now.Add(max(min(SampleInterval, cs.Spec.Duration/minLoadSamples), cs.Spec.Duration/setup.LoadSamplesPerRun)))
	l.bytesPerSecondByPartition, l.activeFaultByBroker, l.ratesByStream = cs.PartitionWriteRates(cs.now),
		cs.activeFaultsByBrokerAt(cs.now), l.ratesByStream[:0]
	for i := range cs.Streams {
		l.ratesByStream = append(l.ratesByStream, cs.Streams[i].RateAt(cs.now))
	}
	if l.groupCountsByTopic == nil {
		l.groupCountsByTopic = cs.GroupCountsByTopic()
	}
	for _, b := range cs.brokers {
		c := &cs.bandwidthByBroker[b]
		c.regularTraffic, c.hostedPartitions, c.isCatchingUp = load.Traffic{}, c.hostedPartitions[:0], false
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
func (cs *catchUpSimulator) computeRegularTraffic() {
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

// logSize returns the current size of a partition's log on its leader in bytes, at least 1.
func (cs *catchUpSimulator) logSize(p int32) float64 {
	l := &cs.regularLoad
	return max(1,
		l.logBytesAtStartAndEnd[0][p]+
			(l.logBytesAtStartAndEnd[1][p]-l.logBytesAtStartAndEnd[0][p])*float64(cs.now-l.sampledAt)/l.validityNanos)
}

// findLaggingReplica returns the replica of partition p on broker b if it is catching up, and nil
// otherwise.
func (cs *catchUpSimulator) findLaggingReplica(p int32, b kafka.BrokerID) *laggingReplica {
	for _, c := range cs.laggingByPartition[p] {
		if c.broker == b {
			return c
		}
	}
	return nil
}

func (cs *catchUpSimulator) isInSync(p int32, b kafka.BrokerID) bool {
	return cs.regularLoad.activeFaultByBroker[b] == nil && cs.findLaggingReplica(p, b) == nil
}

// leaderOf returns the leader of a partition, or NoBroker, and the size of its ISR.
func (cs *catchUpSimulator) leaderOf(p int32) (leader kafka.BrokerID, inSync int) {
	leader = kafka.NoBroker
	for _, b := range cs.replicasByPartition[p] {
		if !cs.isInSync(p, b) {
			continue
		}
		if inSync++; leader == kafka.NoBroker ||
			cs.bandwidthByBroker[leader].isCatchingUp && !cs.bandwidthByBroker[b].isCatchingUp {
			leader = b
		}
	}
	return leader, inSync
}

// applyRegularTraffic adds (sign 1) or removes (sign -1) the regular traffic of a partition's
// in-sync replicas. New records for a lagging replica count toward that replica's catch-up traffic
// instead.
func (cs *catchUpSimulator) applyRegularTraffic(p int32, sign float64) {
	leader, inSync := cs.leaderOf(p)
	if leader == kafka.NoBroker {
		return
	}
	rate := sign * cs.regularLoad.bytesPerSecondByPartition[p]
	for _, b := range cs.replicasByPartition[p] {
		if cs.isInSync(p, b) {
			cs.bandwidthByBroker[b].regularTraffic.Add(&load.Traffic{NetworkIn: rate, DiskWrite: rate})
		}
	}
	topic, _ := cs.Cluster.TopicOf(p)
	cs.bandwidthByBroker[leader].regularTraffic.NetworkOut += rate * float64(inSync-1+cs.regularLoad.groupCountsByTopic[topic])
	if cs.Load.UploadsPerByte(topic, cs.regularLoad.sampledAt) > 0 {
		cs.bandwidthByBroker[leader].regularTraffic.Add(&load.Traffic{
			NetworkOut: rate, DiskRead: float64(rate * cs.UploadDiskReadShares[topic]),
		})
	}
}

// changeReplicasAndUpdateTraffic applies a change to a partition's replicas and updates the traffic of their
// brokers.
func (cs *catchUpSimulator) changeReplicasAndUpdateTraffic(p int32, apply func()) {
	cs.applyRegularTraffic(p, -1)
	apply()
	cs.applyRegularTraffic(p, 1)
}

// spareBandwidth estimates how many bytes/s a broker can receive on top of its regular traffic. It
// returns at least 1.
func (cs *catchUpSimulator) spareBandwidth(b kafka.BrokerID) float64 {
	c := &cs.bandwidthByBroker[b]
	spare := c.SpareCapacity(&c.regularTraffic, cs.Cluster.Broker(b).Hardware, faults.MinCatchUpTime.Seconds())
	return max(1, min(spare.NetworkIn, spare.DiskWrite))
}

// dirtyPageHeadroomBytes returns how many more bytes a broker's page cache can buffer before the disk
// limits the fetch rate.
func (cs *catchUpSimulator) dirtyPageHeadroomBytes(b kafka.BrokerID) float64 {
	return host.DirtyHeadroomBytes(cs.Cluster.Broker(b).Hardware, cs.bandwidthByBroker[b].regularTraffic.DiskWrite) -
		cs.bandwidthByBroker[b].dirtyBytes
}

// These constants index bandwidthDemand.budgets. Each identifies one resource whose bandwidth a
// replica needs to catch up.
const (
	sourceNetworkBudget     = iota
	destinationBrokerBudget // network and disk of the receiving broker
	fetcherThreadBudget
	sourceDiskBudget
	leaderThrottleBudget
	followerThrottleBudget
	budgetKindCount
)

// A bandwidthDemand is a lagging replica's request for bandwidth, with the resources that it uses.
type bandwidthDemand struct {
	*laggingReplica
	partition int32
	limits    *copyLimits // those of the replica's job
	// remaining bandwidth of each resource; nil if the replica does not use the resource
	budgets            [budgetKindCount]*bandwidthBudget
	fetchRateIncrement float64
}

// allocateBandwidth computes the fetch rate of each lagging replica for a step of at most the given
// length. It returns how long these rates stay valid.
func (cs *catchUpSimulator) allocateBandwidth(longest time.Duration) time.Duration {
	cs.stepNumber++
	configuredRate := float64(cs.Spec.Clusters[cs.clusterIndex].ReReplicationRate())
	seconds := max(longest, time.Millisecond).Seconds()
	for _, b := range cs.brokers {
		c, machine := &cs.bandwidthByBroker[b], cs.Cluster.Broker(b).Hardware
		spare := c.SpareCapacity(&c.regularTraffic, machine, seconds)
		c.networkInBudget.remainingBytesPerSecond, c.networkOutBudget.remainingBytesPerSecond, c.diskReadBudget.remainingBytesPerSecond, c.spareDiskBytesPerSecond = spare.NetworkIn,
			spare.NetworkOut, c.ReadCapacity(&c.regularTraffic, machine, seconds), spare.DiskWrite
		if cs.dirtyPageHeadroomBytes(b) < 1 {
			c.networkInBudget.remainingBytesPerSecond = min(c.networkInBudget.remainingBytesPerSecond, c.spareDiskBytesPerSecond)
		}
		c.inboundThrottleBudget.remainingBytesPerSecond = c.throttleBytesPerSecond
		c.outboundThrottleBudget.remainingBytesPerSecond = c.throttleBytesPerSecond
		c.inboundCatchUp, c.outboundCatchUp = catchUpFetchStats{}, catchUpFetchStats{}
	}
	cs.bandwidthDemands = cs.bandwidthDemands[:0]
	cs.forEachActiveMove(cs.addBandwidthDemands)
	if configuredRate > 0 { // Limit each broker to the configured re-replication rate plus the rate of new records.
		limits := slices.Repeat([]float64{configuredRate}, len(cs.bandwidthByBroker))
		for i := range cs.bandwidthDemands {
			limits[cs.bandwidthDemands[i].broker] += cs.regularLoad.bytesPerSecondByPartition[cs.bandwidthDemands[i].partition]
		}
		for _, b := range cs.brokers {
			cs.bandwidthByBroker[b].networkInBudget.remainingBytesPerSecond = min(
				cs.bandwidthByBroker[b].networkInBudget.remainingBytesPerSecond, limits[b])
		}
	}
	divideBandwidthFairly(cs.bandwidthDemands)
	return cs.timeUntilFetchRatesChange(longest)
}

// timeUntilFetchRatesChange updates the fetch statistics for a step. It returns the time until a replica
// catches up or a page cache fills up, but at most longest.
func (cs *catchUpSimulator) timeUntilFetchRatesChange(longest time.Duration) time.Duration {
	soonest := longest.Seconds()
	for i := range cs.bandwidthDemands {
		c := &cs.bandwidthDemands[i]
		if gain := c.fetchBytesPerSecond - cs.regularLoad.bytesPerSecondByPartition[c.partition]; gain > 0 {
			soonest = min(soonest, c.missingBytes/gain)
		}
		if from, to := &cs.bandwidthByBroker[c.sourceBroker], &cs.bandwidthByBroker[c.broker]; c.fetchBytesPerSecond > 0 {
			cs.addToFetchStats(c, &from.outboundCatchUp, &to.inboundCatchUp)
		}
	}
	for _, b := range cs.brokers {
		if c := &cs.bandwidthByBroker[b]; c.inboundCatchUp.bytesPerSecond > max(0, c.spareDiskBytesPerSecond) &&
			cs.dirtyPageHeadroomBytes(b) >= 1 {
			soonest = min(soonest, cs.dirtyPageHeadroomBytes(b)/(c.inboundCatchUp.bytesPerSecond-c.spareDiskBytesPerSecond))
		}
	}
	return time.Duration(math.Ceil(soonest * float64(time.Second)))
}

// addBandwidthDemands adds a bandwidth demand for each lagging replica of a partition that is able to fetch.
func (cs *catchUpSimulator) addBandwidthDemands(j *catchUpJob, t *partitionMove) {
	// Cruise Control removes the throttle of each finished move.
	if t.CompletedAt != sim.Never && (!j.isThrottled() || j.limiter != nil) {
		return
	}
	p := t.Partition
	leader, inSync := cs.leaderOf(p)
	if j.isThrottled() && leader != kafka.NoBroker {
		cs.deductInSyncTrafficFromThrottles(t, leader, inSync)
	}
	for i := range t.replicas {
		c := &t.replicas[i]
		if c.fetchBytesPerSecond, c.sourceBroker = 0, leader; c.missingBytes == 0 || leader == kafka.NoBroker ||
			cs.regularLoad.activeFaultByBroker[c.broker] != nil || cs.isLinkCut(leader, c.broker) ||
			!cs.restoreRemoteState(j, p, c) {
			continue
		}
		from, to := &cs.bandwidthByBroker[leader], &cs.bandwidthByBroker[c.broker]
		cs.assignFetcher(p, c)
		x := bandwidthDemand{
			laggingReplica: c, partition: p, limits: &j.limits, budgets: [budgetKindCount]*bandwidthBudget{
				sourceNetworkBudget: &from.networkOutBudget, destinationBrokerBudget: &to.networkInBudget,
				fetcherThreadBudget: &c.fetcher.bandwidthBudget,
			},
		}
		// The leader reads from disk if the replica's missing data has left the page cache. The
		// cache holds only the most recent writes, across all of the leader's partitions.
		if c.readsFromDisk = c.missingBytes*from.regularTraffic.DiskWrite > cs.regularLoad.bytesPerSecondByPartition[p]*
			float64(cs.Cluster.Broker(leader).Hardware.PageCache); c.readsFromDisk {
			x.budgets[sourceDiskBudget] = &from.diskReadBudget
		}
		if j.isThrottled() {
			x.budgets[leaderThrottleBudget] = &from.outboundThrottleBudget
			x.budgets[followerThrottleBudget] = &to.inboundThrottleBudget
		}
		cs.bandwidthDemands = append(cs.bandwidthDemands, x)
	}
}

// deductInSyncTrafficFromThrottles subtracts the traffic of a partition's in-sync replicas from the throttle
// budgets. Kafka never throttles this traffic but does count it
// (ReplicaFetcherThread.processPartitionData, KafkaApis.sizeOfThrottledPartitions).
func (cs *catchUpSimulator) deductInSyncTrafficFromThrottles(t *partitionMove, leader kafka.BrokerID, inSync int) {
	rate, followers := cs.regularLoad.bytesPerSecondByPartition[t.Partition], inSync-1
	for i := range t.replicas {
		if c := &t.replicas[i]; c.missingBytes == 0 && c.broker != leader && cs.regularLoad.activeFaultByBroker[c.broker] == nil {
			cs.bandwidthByBroker[c.broker].inboundThrottleBudget.remainingBytesPerSecond -= rate
			if !slices.Contains(cs.replicasByPartition[t.Partition], c.broker) {
				followers++
			}
		}
	}
	if slices.Contains(t.OldReplicas, leader) {
		cs.bandwidthByBroker[leader].outboundThrottleBudget.remainingBytesPerSecond -= rate * float64(followers)
	}
}

// assignFetcher looks up the fetcher that serves a replica and resets the fetcher's budget.
func (cs *catchUpSimulator) assignFetcher(p int32, c *laggingReplica) {
	if ends := [2]kafka.BrokerID{c.sourceBroker, c.broker}; c.fetcherPool == nil || c.fetcherPool.leaderAndFollower != ends {
		if cs.fetcherPools[ends] == nil {
			rate := batch.MaxFetcherThroughput(cs.Cluster.Broker(c.sourceBroker), cs.Cluster.Broker(c.broker),
				cs.Spec.Clusters[cs.Cluster.ClusterOf(c.broker)].Windows().Replication())
			cs.fetcherPools[ends] = &fetcherPool{
				leaderAndFollower: ends, maxBytesPerSecondPerFetcher: float64(rate),
				fetchers: make([]fetcher, cs.Spec.Clusters[cs.clusterIndex].Config.ReplicaFetchers),
			}
		}
		c.fetcherPool = cs.fetcherPools[ends]
		c.fetcher = cs.fetcherOf(p, c.fetcherPool)
	}
	c.fetcher.remainingBytesPerSecond = c.fetcherPool.maxBytesPerSecondPerFetcher
}

// fetcherOf returns the fetcher in a pool that serves partition p.
func (cs *catchUpSimulator) fetcherOf(p int32, l *fetcherPool) *fetcher {
	topic, number := cs.Cluster.TopicOf(p)
	return &l.fetchers[batch.ReplicaFetcherIndex(cs.Spec.Topics[topic].Name, number, len(l.fetchers))]
}

// divideBandwidthFairly gives all lagging replicas equal shares of each resource, and then
// redistributes the unused bandwidth. A few rounds approximate max-min fairness closely enough.
func divideBandwidthFairly(demands []bandwidthDemand) {
	const rounds = 4
	for range rounds {
		for i := range demands {
			demands[i].registerWithBudgets()
		}
		for i := range demands {
			demands[i].limitToFairShare()
		}
		served := false
		for i := range demands {
			demands[i].grantFetchRateIncrement()
			served = served || demands[i].fetchRateIncrement > 0
		}
		if !served {
			return
		}
	}
}

// isThrottled reports whether a replication throttle, on the leader or the follower, limits the
// replica's fetch rate.
func (d *bandwidthDemand) isThrottled() bool {
	return d.budgets[leaderThrottleBudget] != nil &&
		min(d.budgets[leaderThrottleBudget].remainingBytesPerSecond,
			d.budgets[followerThrottleBudget].remainingBytesPerSecond) <= d.fetchBytesPerSecond
}

// registerWithBudgets adds the demand to the count of replicas that compete for each of its
// resources. It does nothing if one of these resources is exhausted.
func (d *bandwidthDemand) registerWithBudgets() {
	if d.fetchRateIncrement = 0; slices.ContainsFunc(d.budgets[:], func(b *bandwidthBudget) bool {
		return b != nil && b.remainingBytesPerSecond < 1
	}) {
		return
	}
	d.fetchRateIncrement = math.Inf(1)
	for _, b := range d.budgets {
		if b != nil {
			b.competingReplicas++
		}
	}
}

// limitToFairShare caps the bandwidth that a replica gains in this allocation round at an equal
// share of the scarcest resource that it uses.
func (d *bandwidthDemand) limitToFairShare() {
	for _, b := range d.budgets {
		if b != nil && d.fetchRateIncrement > 0 {
			d.fetchRateIncrement = min(d.fetchRateIncrement, b.remainingBytesPerSecond/float64(b.competingReplicas))
		}
	}
}

// grantFetchRateIncrement raises the replica's fetch rate by fetchRateIncrement, and subtracts that bandwidth
// from each resource that the replica uses.
func (d *bandwidthDemand) grantFetchRateIncrement() {
	d.fetchBytesPerSecond += d.fetchRateIncrement
	for _, b := range d.budgets {
		if b != nil {
			b.remainingBytesPerSecond, b.competingReplicas = b.remainingBytesPerSecond-d.fetchRateIncrement, 0
		}
	}
}

// applyCatchUpTraffic adds the catch-up traffic of one step to the regular load of the brokers and
// updates their burst credits and dirty pages.
func (cs *catchUpSimulator) applyCatchUpTraffic(step timespan.Span) {
	seconds := step.To.Sub(step.From).Seconds()
	read, unused := make([]float64, len(cs.bandwidthByBroker)), make([]float64, len(cs.bandwidthByBroker))
	for i := range cs.bandwidthDemands {
		c := &cs.bandwidthDemands[i]
		from, to := &cs.bandwidthByBroker[c.sourceBroker], &cs.bandwidthByBroker[c.broker]
		if c.readsFromDisk {
			read[c.sourceBroker] += c.fetchBytesPerSecond
		}
		// Cap the rate at what the replica needs, since it may catch up within the step.
		extraRate := min(c.fetchBytesPerSecond, cs.regularLoad.bytesPerSecondByPartition[c.partition]+c.missingBytes/seconds)
		unused[c.broker] += c.fetchBytesPerSecond - extraRate
		// Subtract new records of an assigned replica, which the regular load already includes.
		if slices.Contains(cs.replicasByPartition[c.partition], c.broker) {
			extraRate -= cs.regularLoad.bytesPerSecondByPartition[c.partition]
		}
		from.unreportedCatchUpBytes.NetworkOut += extraRate * seconds
		to.unreportedCatchUpBytes.Add(&load.Traffic{NetworkIn: extraRate * seconds, DiskWrite: extraRate * seconds})
	}
	for _, b := range cs.brokers {
		c := &cs.bandwidthByBroker[b]
		all := load.Traffic{
			NetworkIn: c.inboundCatchUp.bytesPerSecond, NetworkOut: c.outboundCatchUp.bytesPerSecond,
			DiskWrite: c.inboundCatchUp.bytesPerSecond, DiskRead: read[b],
		}
		if c.inboundCatchUp.bytesPerSecond > 0 { // Buffer in the page cache the fetched bytes that the disk cannot write yet.
			all.NetworkIn, all.DiskWrite = all.NetworkIn-unused[b], all.DiskWrite-unused[b]
			buffered := max(0, all.NetworkIn-max(0, c.spareDiskBytesPerSecond))
			c.dirtyBytes = c.dirtyBytes + buffered*seconds
			c.unreportedCatchUpBytes.DiskWrite = c.unreportedCatchUpBytes.DiskWrite - buffered*seconds
			all.DiskWrite = all.DiskWrite - buffered
		} else {
			c.dirtyBytes = 0
		}
		all.Add(&c.regularTraffic)
		c.ChargeTraffic(&all, cs.Cluster.Broker(b).Hardware, seconds)
		c.unreportedCatchUpBytes.DiskRead += read[b] * seconds
	}
	if cs.unreportedTrafficPeriod.To == 0 {
		cs.unreportedTrafficPeriod.From = step.From
	}
	cs.unreportedTrafficPeriod.To = step.To
}

// addToFetchStats adds a replica to the fetch statistics of its leader and its follower, and marks its
// fetcher as busy.
func (cs *catchUpSimulator) addToFetchStats(c *bandwidthDemand, counts ...*catchUpFetchStats) {
	for _, n := range counts {
		n.bytesPerSecond, n.replicaCount, n.throttled = n.bytesPerSecond+c.fetchBytesPerSecond, n.replicaCount+1,
			n.throttled || c.isThrottled()
		if c.fetcherPool.lastBusyStepNumber != cs.stepNumber {
			n.peerBrokerCount++
		}
		if c.fetcher.lastBusyStepNumber != cs.stepNumber {
			n.fetcherCount++
		}
	}
	c.fetcherPool.lastBusyStepNumber, c.fetcher.lastBusyStepNumber = cs.stepNumber, cs.stepNumber
}

// recordCatchUpTraffic records the catch-up traffic since the previous call as extra broker load.
func (cs *catchUpSimulator) recordCatchUpTraffic() {
	s := load.Extra{Span: cs.unreportedTrafficPeriod, UsesSpareCapacity: true}
	for _, b := range cs.brokers {
		if c := &cs.bandwidthByBroker[b]; c.unreportedCatchUpBytes != (load.Traffic{}) {
			s.Brokers, s.TrafficByBroker = append(s.Brokers, b),
				append(s.TrafficByBroker, *c.unreportedCatchUpBytes.Scaled(1 / s.To.Sub(s.From).Seconds()))
			c.unreportedCatchUpBytes = load.Traffic{}
		}
	}
	if cs.unreportedTrafficPeriod = (timespan.Span{}); len(s.Brokers) > 0 {
		s.SpreadOverWholeSeconds()
		cs.Load.AddExtra(s)
	}
}

// addCleanerTraffic makes the log cleaners compete for the disks with replicas that catch up. A cleaner
// gets at most half of the bandwidth that appends leave unused.
func (cs *catchUpSimulator) addCleanerTraffic() {
	for b := 1; cs.KeysByTopic != nil && b <= cs.Cluster.BrokerCount(); b++ {
		x, h := &cs.bandwidthByBroker[b], cs.Cluster.Broker(kafka.BrokerID(b)).Hardware
		t := cs.Load.CleanerTraffic(x.hostedPartitions)
		x.regularTraffic.DiskWrite += min(t.DiskWriteEquivalent(h), max(0, float64(h.DiskWrite)-x.regularTraffic.DiskWrite)/2)
	}
}
