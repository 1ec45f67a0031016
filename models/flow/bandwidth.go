package flow

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// A clusterLoad is a sample of a cluster's regular load, with which lagging replicas compete for
// bandwidth.
type clusterLoad struct {
	at, until     sim.Time       // time of this sample and of the next one
	inflow        []float64      // bytes/s by partition
	logBytes      [2][]float64   // bytes by partition, at the start and the end of the sample
	durationNanos float64        // length of the sample period
	rates         []float64      // records/s by stream
	groupCounts   []int          // number of consuming groups, by topic
	outages       []*brokerFault // indexed by broker ID; nil if the broker is up
}

// A bandwidthBudget holds the remaining capacity of one resource in the current step, in bytes/s.
type bandwidthBudget struct {
	remaining float64
	users     int // number of replicas that want more bandwidth
}

// A brokerBandwidth tracks the bandwidth of a broker that sends or receives catch-up traffic.
type brokerBandwidth struct {
	burstCredit
	partitions    []int32 // hosted partitions; may include some that were reassigned away
	isCatchingUp  bool    // true after a fault; such a broker is not preferred as leader
	regular       traffic // traffic of the in-sync replicas, in bytes/s
	throttle      float64
	dirtyBytes    float64 // bytes fetched but not yet written to disk
	spareDiskRate float64 // disk write bytes/s left by the regular traffic in this step

	in, out, read             bandwidthBudget
	throttledIn, throttledOut bandwidthBudget
	inbound, outbound         fetchStats // catch-up traffic in the current step
	extraBytes                traffic    // bytes beyond the regular load since the last flush
}

// fetchStats describes the catch-up traffic of one broker in one direction.
type fetchStats struct {
	rate                      float64 // bytes/s
	peers, fetchers, replicas int
	throttled                 bool // a throttle limits some of the traffic
}

// A fetcherPool holds the fetcher threads that one follower runs for one leader.
type fetcherPool struct {
	brokers        [2]kafka.BrokerID // leader and follower
	ratePerFetcher float64           // maximum bytes/s of one fetcher
	fetchers       []fetcher
	lastBusyStep   int // last step in which the pool carried catch-up traffic
}

// A fetcher is one replica fetcher thread.
type fetcher struct {
	bandwidthBudget
	lastBusyStep int // last step in which the fetcher carried catch-up traffic
}

// minLoadSamples is the minimum number of load samples in a short run.
const minLoadSamples = 24

// measureLoad samples the regular load and computes the traffic that it causes on each broker.
func (h *catchUpSimulator) measureLoad() {
	l := &h.load
	ends, _ := h.endTimes()
	l.at, l.until = h.now, min(ends, h.now.Add(max(min(catchUpSampleInterval, h.spec.Duration/minLoadSamples), h.spec.Duration/samplesPerRun)))
	l.inflow, l.outages, l.rates = h.inflow(h.now), h.outagesAt(h.now), l.rates[:0]
	for i := range h.streams {
		l.rates = append(l.rates, h.streams[i].rate(h.now))
	}
	if l.groupCounts == nil {
		l.groupCounts = h.groupCountsByTopic()
	}
	for _, b := range h.brokers {
		c := &h.bandwidth[b]
		c.regular, c.partitions, c.isCatchingUp = traffic{}, c.partitions[:0], false
	}
	for i := range h.brokerFaults {
		b := &h.brokerFaults[i]
		for _, at := range []sim.Time{b.at, h.cluster.fetchResumeTime(b)} {
			if at > h.now {
				l.until = min(l.until, at)
			}
		}
	}
	l.logBytes, l.durationNanos = [2][]float64{h.logSizesWithHistory(l.at), h.logSizesWithHistory(l.until)}, float64(l.until-l.at)
	for i := 0; i < len(h.jobs) && h.jobs[i].dueAt <= h.now; i++ {
		for k := 0; h.jobs[i].brokerFault != nil && k < len(h.jobs[i].brokerFault.brokers); k++ {
			h.bandwidth[h.jobs[i].brokerFault.brokers[k]].isCatchingUp = true
		}
	}
	h.computeRegularTraffic()
}

// computeRegularTraffic computes the hosted partitions and the regular traffic of each broker.
func (h *catchUpSimulator) computeRegularTraffic() {
	for p, replicas := range h.replicas {
		if h.cluster.clusterOf(replicas[0]) != h.clusterIndex {
			continue
		}
		for _, b := range replicas {
			h.bandwidth[b].partitions = append(h.bandwidth[b].partitions, int32(p))
		}
		if _, inSync := h.leaderOf(int32(p)); inSync < len(replicas) && !h.acceptsWrites(int32(p), inSync) {
			h.load.inflow[p] = 0
		}
		h.applyRegularTraffic(int32(p), 1)
	}
}

// logSizesWithHistory returns the size of each partition in bytes, including data written before
// the run began.
func (d *simulation) logSizesWithHistory(at sim.Time) []float64 {
	if d.priorUptime == 0 {
		return d.logSizes(at, meanRetentionExcess)
	}
	logs := d.bytesByPartition(func(s *stream) float64 { return s.records(0, s.curve.End()) / s.curve.End().Sub(0).Seconds() })
	for p, rate := range logs {
		topic, _ := d.cluster.topicOf(int32(p))
		logs[p] = d.spec.RetainedBytes(topic, rate, d.priorUptime+at.Sub(0), meanRetentionExcess)
	}
	return logs
}

// logSize returns the current size of a partition's log on its leader in bytes, at least 1.
func (h *catchUpSimulator) logSize(p int32) float64 {
	l := &h.load
	return max(1, l.logBytes[0][p]+(l.logBytes[1][p]-l.logBytes[0][p])*float64(h.now-l.at)/l.durationNanos)
}

// findLagging returns the replica of partition p on broker b if it is catching up, and nil
// otherwise.
func (h *catchUpSimulator) findLagging(p int32, b kafka.BrokerID) *laggingReplica {
	for _, c := range h.lagging[p] {
		if c.broker == b {
			return c
		}
	}
	return nil
}

func (h *catchUpSimulator) isInSync(p int32, b kafka.BrokerID) bool {
	return h.load.outages[b] == nil && h.findLagging(p, b) == nil
}

// leaderOf returns the leader of a partition, or NoBroker, and the size of its ISR.
func (h *catchUpSimulator) leaderOf(p int32) (leader kafka.BrokerID, inSync int) {
	leader = kafka.NoBroker
	for _, b := range h.replicas[p] {
		if !h.isInSync(p, b) {
			continue
		}
		if inSync++; leader == kafka.NoBroker || h.bandwidth[leader].isCatchingUp && !h.bandwidth[b].isCatchingUp {
			leader = b
		}
	}
	return leader, inSync
}

// applyRegularTraffic adds (sign 1) or removes (sign -1) the regular traffic of a partition's
// in-sync replicas. New records for a lagging replica are counted in laggingReplica.fetchRate
// instead.
func (h *catchUpSimulator) applyRegularTraffic(p int32, sign float64) {
	leader, inSync := h.leaderOf(p)
	if leader == kafka.NoBroker {
		return
	}
	rate := sign * h.load.inflow[p]
	for _, b := range h.replicas[p] {
		if h.isInSync(p, b) {
			h.bandwidth[b].regular.add(&traffic{in: rate, written: rate})
		}
	}
	topic, _ := h.cluster.topicOf(p)
	h.bandwidth[leader].regular.out += rate * float64(inSync-1+h.load.groupCounts[topic])
}

// updateReplicas applies a change to a partition's replicas and updates the traffic of their
// brokers.
func (h *catchUpSimulator) updateReplicas(p int32, apply func()) {
	h.applyRegularTraffic(p, -1)
	apply()
	h.applyRegularTraffic(p, 1)
}

// spareBandwidth estimates how many bytes/s a broker can receive on top of its regular traffic. It
// returns at least 1.
func (h *catchUpSimulator) spareBandwidth(b kafka.BrokerID) float64 {
	c := &h.bandwidth[b]
	room := c.spareCapacity(&c.regular, h.cluster.brokers[b-1].Hardware, minCatchUpTime.Seconds())
	return max(1, min(room.in, room.written))
}

// freeDirtyBytes returns how many more bytes a broker's page cache can buffer before the disk
// limits the fetch rate.
func (h *catchUpSimulator) freeDirtyBytes(b kafka.BrokerID) float64 {
	return host.DirtyHeadroom(h.cluster.brokers[b-1].Hardware, h.bandwidth[b].regular.written) - h.bandwidth[b].dirtyBytes
}

// These constants index the resources that a replica uses to catch up.
const (
	sourceNetwork     = iota
	destinationBroker // network and disk of the receiving broker
	fetcherThread
	sourceDisk
	leaderThrottle
	followerThrottle
	resourceCount
)

// A bandwidthDemand is a lagging replica's request for bandwidth, with the resources that it uses.
type bandwidthDemand struct {
	*laggingReplica
	partition int32
	budgets   [resourceCount]*bandwidthBudget // nil for resources that the replica does not use
	increment float64
}

// allocateBandwidth computes the fetch rate of each lagging replica for a step of at most the given
// length. It returns how long these rates stay valid.
func (h *catchUpSimulator) allocateBandwidth(longest time.Duration) time.Duration {
	h.step++
	fleet, seconds := float64(h.spec.Clusters[h.clusterIndex].ReplicationRate()), max(longest, time.Millisecond).Seconds()
	for _, b := range h.brokers {
		c, machine := &h.bandwidth[b], h.cluster.brokers[b-1].Hardware
		room := c.spareCapacity(&c.regular, machine, seconds)
		c.in.remaining, c.out.remaining, c.read.remaining, c.spareDiskRate = room.in, room.out, c.readCapacity(&c.regular, machine, seconds), room.written
		if h.freeDirtyBytes(b) < 1 {
			c.in.remaining = min(c.in.remaining, c.spareDiskRate)
		}
		c.throttledIn.remaining, c.throttledOut.remaining = c.throttle, c.throttle
		c.inbound, c.outbound = fetchStats{}, fetchStats{}
	}
	h.demands = h.demands[:0]
	h.forEachActiveMove(h.addDemands)
	if fleet > 0 { // the configured copy rate is the net rate at which the backlog shrinks
		limits := slices.Repeat([]float64{fleet}, len(h.bandwidth))
		for i := range h.demands {
			limits[h.demands[i].broker] += h.load.inflow[h.demands[i].partition]
		}
		for _, b := range h.brokers {
			h.bandwidth[b].in.remaining = min(h.bandwidth[b].in.remaining, limits[b])
		}
	}
	divideFairly(h.demands)
	return h.timeToNextChange(longest)
}

// timeToNextChange updates the fetch statistics for a step. It returns the time until a replica
// catches up or a page cache fills up, but at most longest.
func (h *catchUpSimulator) timeToNextChange(longest time.Duration) time.Duration {
	soonest := longest.Seconds()
	for i := range h.demands {
		c := &h.demands[i]
		if gain := c.fetchRate - h.load.inflow[c.partition]; gain > 0 {
			soonest = min(soonest, c.missingBytes/gain)
		}
		if from, to := &h.bandwidth[c.source], &h.bandwidth[c.broker]; c.fetchRate > 0 {
			h.countFetch(c, &from.outbound, &to.inbound)
		}
	}
	for _, b := range h.brokers {
		if c := &h.bandwidth[b]; c.inbound.rate > max(0, c.spareDiskRate) && h.freeDirtyBytes(b) >= 1 {
			soonest = min(soonest, h.freeDirtyBytes(b)/(c.inbound.rate-c.spareDiskRate))
		}
	}
	return time.Duration(math.Ceil(soonest * float64(time.Second)))
}

// addDemands adds a bandwidth demand for each lagging replica of a partition that is able to fetch.
func (h *catchUpSimulator) addDemands(j *catchUpJob, t *partitionMove) {
	if t.completedAt != sim.Never && !j.isThrottled() {
		return
	}
	p := t.partition
	leader, inSync := h.leaderOf(p)
	if j.isThrottled() && leader != kafka.NoBroker {
		h.chargeThrottles(t, leader, inSync)
	}
	for i := range t.replicas {
		c := &t.replicas[i]
		if c.fetchRate, c.source = 0, leader; c.missingBytes == 0 || leader == kafka.NoBroker || h.load.outages[c.broker] != nil {
			continue
		}
		from, to := &h.bandwidth[leader], &h.bandwidth[c.broker]
		h.assignFetcher(p, c)
		x := bandwidthDemand{laggingReplica: c, partition: p, budgets: [resourceCount]*bandwidthBudget{sourceNetwork: &from.out, destinationBroker: &to.in, fetcherThread: &c.fetcher.bandwidthBudget}}
		// The page cache holds the data that the leader wrote most recently, across all of its
		// partitions.
		if c.readsFromDisk = c.missingBytes*from.regular.written > h.load.inflow[p]*float64(h.cluster.brokers[leader-1].Hardware.PageCache); c.readsFromDisk {
			x.budgets[sourceDisk] = &from.read
		}
		if j.isThrottled() {
			x.budgets[leaderThrottle], x.budgets[followerThrottle] = &from.throttledOut, &to.throttledIn
		}
		h.demands = append(h.demands, x)
	}
}

// chargeThrottles subtracts the traffic of a partition's in-sync replicas from the throttle
// budgets. Kafka never throttles this traffic but does count it
// (ReplicaFetcherThread.processPartitionData, KafkaApis.sizeOfThrottledPartitions).
func (h *catchUpSimulator) chargeThrottles(t *partitionMove, leader kafka.BrokerID, inSync int) {
	rate, followers := h.load.inflow[t.partition], inSync-1
	for i := range t.replicas {
		if c := &t.replicas[i]; c.missingBytes == 0 && c.broker != leader && h.load.outages[c.broker] == nil {
			h.bandwidth[c.broker].throttledIn.remaining -= rate
			if !slices.Contains(h.replicas[t.partition], c.broker) {
				followers++
			}
		}
	}
	if slices.Contains(t.from, leader) {
		h.bandwidth[leader].throttledOut.remaining -= rate * float64(followers)
	}
}

// assignFetcher looks up the fetcher that serves a replica and resets the fetcher's budget.
func (h *catchUpSimulator) assignFetcher(p int32, c *laggingReplica) {
	if ends := [2]kafka.BrokerID{c.source, c.broker}; c.pool == nil || c.pool.brokers != ends {
		if h.fetcherPools[ends] == nil {
			rate := batch.MaxFetcherThroughput(h.cluster.brokers[c.source-1], h.cluster.brokers[c.broker-1])
			h.fetcherPools[ends] = &fetcherPool{brokers: ends, ratePerFetcher: float64(rate), fetchers: make([]fetcher, h.spec.Clusters[h.clusterIndex].Config.ReplicaFetchers)}
		}
		c.pool = h.fetcherPools[ends]
		c.fetcher = h.fetcherOf(p, c.pool)
	}
	c.fetcher.remaining = c.pool.ratePerFetcher
}

// fetcherOf returns the fetcher in a pool that serves partition p.
func (h *catchUpSimulator) fetcherOf(p int32, l *fetcherPool) *fetcher {
	topic, number := h.cluster.topicOf(p)
	return &l.fetchers[batch.FetcherNumber(h.spec.Topics[topic].Name, number, len(l.fetchers))]
}

// divideFairly gives all demands equal shares and redistributes the unused bandwidth. A few rounds
// approximate max-min fairness closely enough.
func divideFairly(demands []bandwidthDemand) {
	const rounds = 4
	for range rounds {
		for i := range demands {
			demands[i].register()
		}
		for i := range demands {
			demands[i].limitToFairShare()
		}
		served := false
		for i := range demands {
			demands[i].consumeShare()
			served = served || demands[i].increment > 0
		}
		if !served {
			return
		}
	}
}

// isThrottled reports whether a throttle limited the demand.
func (c *bandwidthDemand) isThrottled() bool {
	return c.budgets[leaderThrottle] != nil && min(c.budgets[leaderThrottle].remaining, c.budgets[followerThrottle].remaining) <= c.fetchRate
}

// register counts a demand as a user of its resources, unless one of them is exhausted.
func (c *bandwidthDemand) register() {
	if c.increment = 0; slices.ContainsFunc(c.budgets[:], func(b *bandwidthBudget) bool { return b != nil && b.remaining < 1 }) {
		return
	}
	c.increment = math.Inf(1)
	for _, b := range c.budgets {
		if b != nil {
			b.users++
		}
	}
}

// limitToFairShare limits a registered demand's increment in this round to an equal share of its
// scarcest resource.
func (c *bandwidthDemand) limitToFairShare() {
	for _, b := range c.budgets {
		if b != nil && c.increment > 0 {
			c.increment = min(c.increment, b.remaining/float64(b.users))
		}
	}
}

// consumeShare grants the demand its increment and subtracts the increment from its budgets.
func (c *bandwidthDemand) consumeShare() {
	c.fetchRate += c.increment
	for _, b := range c.budgets {
		if b != nil {
			b.remaining, b.users = b.remaining-c.increment, 0
		}
	}
}

// chargeBrokers adds the catch-up traffic of one step to the regular load of the brokers and
// updates their burst credits and dirty pages.
func (h *catchUpSimulator) chargeBrokers(step span) {
	seconds := step.to.Sub(step.from).Seconds()
	read, unused := make([]float64, len(h.bandwidth)), make([]float64, len(h.bandwidth))
	for i := range h.demands {
		c := &h.demands[i]
		from, to := &h.bandwidth[c.source], &h.bandwidth[c.broker]
		if c.readsFromDisk {
			read[c.source] += c.fetchRate
		}
		beyond := min(c.fetchRate, h.load.inflow[c.partition]+c.missingBytes/seconds) // the replica may catch up before the step ends
		unused[c.broker] += c.fetchRate - beyond
		if slices.Contains(h.replicas[c.partition], c.broker) { // the regular load already includes new records of assigned replicas
			beyond -= h.load.inflow[c.partition]
		}
		from.extraBytes.out += beyond * seconds
		to.extraBytes.add(&traffic{in: beyond * seconds, written: beyond * seconds})
	}
	for _, b := range h.brokers {
		c := &h.bandwidth[b]
		all := traffic{in: c.inbound.rate, out: c.outbound.rate, written: c.inbound.rate, read: read[b]}
		if c.inbound.rate > 0 { // the page cache buffers what the disk cannot write
			all.in, all.written = all.in-unused[b], all.written-unused[b]
			buffered := max(0, all.in-max(0, c.spareDiskRate))
			c.dirtyBytes, c.extraBytes.written, all.written = c.dirtyBytes+buffered*seconds, c.extraBytes.written-buffered*seconds, all.written-buffered
		} else {
			c.dirtyBytes = 0
		}
		all.add(&c.regular)
		c.spend(&all, h.cluster.brokers[b-1].Hardware, seconds)
		c.extraBytes.read += read[b] * seconds
	}
	if h.unflushedSpan.to == 0 {
		h.unflushedSpan.from = step.from
	}
	h.unflushedSpan.to = step.to
}

// countFetch adds a replica to the fetch statistics of its leader and its follower, and marks its
// fetcher as busy.
func (h *catchUpSimulator) countFetch(c *bandwidthDemand, counts ...*fetchStats) {
	for _, n := range counts {
		n.rate, n.replicas, n.throttled = n.rate+c.fetchRate, n.replicas+1, n.throttled || c.isThrottled()
		if c.pool.lastBusyStep != h.step {
			n.peers++
		}
		if c.fetcher.lastBusyStep != h.step {
			n.fetchers++
		}
	}
	c.pool.lastBusyStep, c.fetcher.lastBusyStep = h.step, h.step
}

// flushTraffic records the catch-up traffic since the previous flush as an extraLoad.
func (h *catchUpSimulator) flushTraffic() {
	s := extraLoad{span: h.unflushedSpan, usesSpareCapacity: true}
	for _, b := range h.brokers {
		if c := &h.bandwidth[b]; c.extraBytes != (traffic{}) {
			s.brokers, s.byBroker = append(s.brokers, b), append(s.byBroker, *c.extraBytes.scaled(1 / s.to.Sub(s.from).Seconds()))
			c.extraBytes = traffic{}
		}
	}
	if h.unflushedSpan = (span{}); len(s.brokers) > 0 {
		s.spreadOverWholeSeconds()
		h.extraLoads = append(h.extraLoads, s)
	}
}
