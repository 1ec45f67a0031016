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

// A clusterLoad is a sample of the regular load, which replicas that catch up compete with.
type clusterLoad struct {
	at, until sim.Time     // when it was taken, and when the next sample is due
	inflow    []float64    // bytes/s by partition
	logs      [2][]float64 // bytes by partition, when it was taken and length later
	length    float64      // ns
	rates     []float64    // records/s by stream
	readers   []int        // groups by topic
	outages   []*breakage  // by broker, from 1; nil if the broker is up
}

// A budget is the bytes/s of a resource that are left in a step.
type budget struct {
	left  float64
	users int // replicas that would take more
}

// A carrier is a broker that sends or receives replicas that catch up.
type carrier struct {
	credit
	hosts     []int32 // its partitions; may include some that have moved away
	returning bool    // it is catching up after a fault, so it is not preferred as a leader
	usual     traffic // of its in-sync replicas, in bytes/s
	throttle  float64
	dirty     float64 // bytes that it has fetched faster than its disk could write them
	disk      float64 // bytes/s that the disk can write beside the usual traffic in this step

	in, out, read             budget
	throttledIn, throttledOut budget
	inbound, outbound         fetchCount // in this step
	moved                     traffic    // bytes beyond the regular load in haulage.busy
}

// A fetchCount describes the catch-up traffic of one broker in one direction.
type fetchCount struct {
	rate                      float64 // bytes/s
	peers, fetchers, replicas int
	throttled                 bool // a throttle limits some of it
}

// A line is the fetchers of one follower for one leader.
type line struct {
	ends     [2]kafka.BrokerID // leader and follower
	rate     float64           // bytes/s that each fetcher can reach
	fetchers []fetcher
	busy     int // the last step in which it carried catch-up traffic
}

// A fetcher is one replica fetcher thread.
type fetcher struct {
	budget
	busy int // the last step in which it carried catch-up traffic
}

// loadSamples is how often the load of a short run is sampled at least.
const loadSamples = 24

// measureLoad samples the load, and finds the traffic that it causes on each broker.
func (h *haulage) measureLoad() {
	l := &h.load
	ends, _ := h.ends()
	l.at, l.until = h.now, min(ends, h.now.Add(max(min(copyStep, h.spec.Duration/loadSamples), h.spec.Duration/samples)))
	l.inflow, l.outages, l.rates = h.inflow(h.now), h.outagesAt(h.now), l.rates[:0]
	for i := range h.streams {
		l.rates = append(l.rates, h.streams[i].rate(h.now))
	}
	if l.readers == nil {
		l.readers = h.readersOf()
	}
	for _, b := range h.brokers {
		c := &h.carrier[b]
		c.usual, c.hosts, c.returning = traffic{}, c.hosts[:0], false
	}
	for i := range h.broken {
		b := &h.broken[i]
		for _, at := range []sim.Time{b.at, h.cluster.fetchesFrom(b)} {
			if at > h.now {
				l.until = min(l.until, at)
			}
		}
	}
	l.logs, l.length = [2][]float64{h.logsWithPast(l.at), h.logsWithPast(l.until)}, float64(l.until-l.at)
	for i := 0; i < len(h.jobs) && h.jobs[i].at <= h.now; i++ {
		for k := 0; h.jobs[i].returns != nil && k < len(h.jobs[i].returns.brokers); k++ {
			h.carrier[h.jobs[i].returns.brokers[k]].returning = true
		}
	}
	h.accountAll()
}

// accountAll finds the partitions and the regular traffic of each broker.
func (h *haulage) accountAll() {
	for p, replicas := range h.placed {
		if h.cluster.clusterOf(replicas[0]) != h.which {
			continue
		}
		for _, b := range replicas {
			h.carrier[b].hosts = append(h.carrier[b].hosts, int32(p))
		}
		if _, inSync := h.leaderOf(int32(p)); inSync < len(replicas) && !h.acceptsWrites(int32(p), inSync) {
			h.load.inflow[p] = 0
		}
		h.account(int32(p), 1)
	}
}

// logsWithPast returns the bytes of each partition, including what was written before the run began.
func (d *day) logsWithPast(at sim.Time) []float64 {
	if d.past == 0 {
		return d.logs(at, meanLog)
	}
	logs := d.byPartition(func(s *stream) float64 { return s.records(0, s.curve.End()) / s.curve.End().Sub(0).Seconds() })
	for p, rate := range logs {
		topic, _ := d.cluster.topicOf(int32(p))
		logs[p] = d.spec.Keeps(topic, rate, d.past+at.Sub(0), meanLog)
	}
	return logs
}

// logSize is the bytes that the leader of a partition holds now, at least 1.
func (h *haulage) logSize(p int32) float64 {
	l := &h.load
	return max(1, l.logs[0][p]+(l.logs[1][p]-l.logs[0][p])*float64(h.now-l.at)/l.length)
}

// lag returns the replica of a partition on a broker if it is catching up, else nil.
func (h *haulage) lag(p int32, b kafka.BrokerID) *newCopy {
	for _, c := range h.lagging[p] {
		if c.broker == b {
			return c
		}
	}
	return nil
}

func (h *haulage) isInSync(p int32, b kafka.BrokerID) bool {
	return h.load.outages[b] == nil && h.lag(p, b) == nil
}

// leaderOf returns the leader of a partition, or NoBroker, and the size of its ISR.
func (h *haulage) leaderOf(p int32) (leader kafka.BrokerID, inSync int) {
	leader = kafka.NoBroker
	for _, b := range h.placed[p] {
		if !h.isInSync(p, b) {
			continue
		}
		if inSync++; leader == kafka.NoBroker || h.carrier[leader].returning && !h.carrier[b].returning {
			leader = b
		}
	}
	return leader, inSync
}

// account adds (sign 1) or removes (sign -1) the regular traffic of a partition's in-sync replicas.
// New records for a replica that catches up are part of newCopy.gets instead.
func (h *haulage) account(p int32, sign float64) {
	leader, inSync := h.leaderOf(p)
	if leader == kafka.NoBroker {
		return
	}
	rate := sign * h.load.inflow[p]
	for _, b := range h.placed[p] {
		if h.isInSync(p, b) {
			h.carrier[b].usual.add(&traffic{in: rate, written: rate})
		}
	}
	topic, _ := h.cluster.topicOf(p)
	h.carrier[leader].usual.out += rate * float64(inSync-1+h.load.readers[topic])
}

// change applies a change to a partition's replicas and updates the traffic of their brokers.
func (h *haulage) change(p int32, apply func()) {
	h.account(p, -1)
	apply()
	h.account(p, 1)
}

// spare is about how many bytes/s a broker can receive beside its regular traffic, at least 1.
func (h *haulage) spare(b kafka.BrokerID) float64 {
	c := &h.carrier[b]
	room := c.room(&c.usual, h.cluster.nodes[b-1].Hardware, leastCopying.Seconds())
	return max(1, min(room.in, room.written))
}

// dirtyRoom is how many more bytes a broker's page cache takes before its disk limits what it fetches.
func (h *haulage) dirtyRoom(b kafka.BrokerID) float64 {
	return host.DirtyRoom(h.cluster.nodes[b-1].Hardware, h.carrier[b].usual.written) - h.carrier[b].dirty
}

// The resources that a replica uses to catch up.
const (
	sourceNetwork = iota
	destination   // its network and its disk
	fetcherThread
	sourceDisk
	leaderThrottle
	followerThrottle
	resources
)

// A demand is a replica that wants bandwidth, with the resources that it uses.
type demand struct {
	*newCopy
	partition int32
	uses      [resources]*budget // nil where unused
	more      float64
}

// share finds the rate of each replica for a step of at most the given length, and returns for how long they hold.
func (h *haulage) share(longest time.Duration) time.Duration {
	h.step++
	fleet, seconds := float64(h.spec.Clusters[h.which].CopyRate()), max(longest, time.Millisecond).Seconds()
	for _, b := range h.brokers {
		c, machine := &h.carrier[b], h.cluster.nodes[b-1].Hardware
		room := c.room(&c.usual, machine, seconds)
		c.in.left, c.out.left, c.read.left, c.disk = room.in, room.out, c.reads(&c.usual, machine, seconds), room.written
		if h.dirtyRoom(b) < 1 {
			c.in.left = min(c.in.left, c.disk)
		}
		c.throttledIn.left, c.throttledOut.left = c.throttle, c.throttle
		c.inbound, c.outbound = fetchCount{}, fetchCount{}
	}
	h.demands = h.demands[:0]
	h.each(h.addDemands)
	if fleet > 0 { // a fleet's rate is how fast the backlog shrinks
		limits := slices.Repeat([]float64{fleet}, len(h.carrier))
		for i := range h.demands {
			limits[h.demands[i].broker] += h.load.inflow[h.demands[i].partition]
		}
		for _, b := range h.brokers {
			h.carrier[b].in.left = min(h.carrier[b].in.left, limits[b])
		}
	}
	divide(h.demands)
	return h.untilChange(longest)
}

// untilChange counts the fetches of a step, and returns when a replica has caught up or a page cache
// is full, if that is sooner than longest.
func (h *haulage) untilChange(longest time.Duration) time.Duration {
	soonest := longest.Seconds()
	for i := range h.demands {
		c := &h.demands[i]
		if gain := c.gets - h.load.inflow[c.partition]; gain > 0 {
			soonest = min(soonest, c.lacks/gain)
		}
		if from, to := &h.carrier[c.source], &h.carrier[c.broker]; c.gets > 0 {
			h.countFetch(c, &from.outbound, &to.inbound)
		}
	}
	for _, b := range h.brokers {
		if c := &h.carrier[b]; c.inbound.rate > max(0, c.disk) && h.dirtyRoom(b) >= 1 {
			soonest = min(soonest, h.dirtyRoom(b)/(c.inbound.rate-c.disk))
		}
	}
	return time.Duration(math.Ceil(soonest * float64(time.Second)))
}

// addDemands adds the demands of a partition's replicas that can fetch.
func (h *haulage) addDemands(j *job, t *transit) {
	if t.at != sim.Never && !j.isThrottled() {
		return
	}
	p := t.partition
	leader, inSync := h.leaderOf(p)
	if j.isThrottled() && leader != kafka.NoBroker {
		h.charge(t, leader, inSync)
	}
	for i := range t.copies {
		c := &t.copies[i]
		if c.gets, c.source = 0, leader; c.lacks == 0 || leader == kafka.NoBroker || h.load.outages[c.broker] != nil {
			continue
		}
		from, to := &h.carrier[leader], &h.carrier[c.broker]
		h.connect(p, c)
		x := demand{newCopy: c, partition: p, uses: [resources]*budget{sourceNetwork: &from.out, destination: &to.in, fetcherThread: &c.fetcher.budget}}
		// The page cache holds what the leader wrote last, of all its partitions.
		if c.cold = c.lacks*from.usual.written > h.load.inflow[p]*float64(h.cluster.nodes[leader-1].Hardware.PageCache); c.cold {
			x.uses[sourceDisk] = &from.read
		}
		if j.isThrottled() {
			x.uses[leaderThrottle], x.uses[followerThrottle] = &from.throttledOut, &to.throttledIn
		}
		h.demands = append(h.demands, x)
	}
}

// charge subtracts the traffic of a partition's in-sync replicas from the throttles. It is never held back, but it
// counts (ReplicaFetcherThread.processPartitionData, KafkaApis.sizeOfThrottledPartitions).
func (h *haulage) charge(t *transit, leader kafka.BrokerID, inSync int) {
	rate, followers := h.load.inflow[t.partition], inSync-1
	for i := range t.copies {
		if c := &t.copies[i]; c.lacks == 0 && c.broker != leader && h.load.outages[c.broker] == nil {
			h.carrier[c.broker].throttledIn.left -= rate
			if !slices.Contains(h.placed[t.partition], c.broker) {
				followers++
			}
		}
	}
	if slices.Contains(t.from, leader) {
		h.carrier[leader].throttledOut.left -= rate * float64(followers)
	}
}

// connect finds the fetcher of a replica and gives it its full budget.
func (h *haulage) connect(p int32, c *newCopy) {
	if ends := [2]kafka.BrokerID{c.source, c.broker}; c.line == nil || c.line.ends != ends {
		if h.lines[ends] == nil {
			rate := batch.FetcherRate(h.cluster.nodes[c.source-1], h.cluster.nodes[c.broker-1])
			h.lines[ends] = &line{ends: ends, rate: float64(rate), fetchers: make([]fetcher, h.spec.Clusters[h.which].Config.ReplicaFetchers)}
		}
		c.line = h.lines[ends]
		c.fetcher = h.fetcherOf(p, c.line)
	}
	c.fetcher.left = c.line.rate
}

// fetcherOf returns the fetcher of a line that serves a partition.
func (h *haulage) fetcherOf(p int32, l *line) *fetcher {
	topic, number := h.cluster.topicOf(p)
	return &l.fetchers[batch.FetcherNumber(h.spec.Topics[topic].Name, number, len(l.fetchers))]
}

// divide gives the demands even shares, and what some cannot use to the others. A few rounds come
// close enough to max-min fairness.
func divide(demands []demand) {
	const rounds = 4
	for range rounds {
		for i := range demands {
			demands[i].register()
		}
		for i := range demands {
			demands[i].findShare()
		}
		served := false
		for i := range demands {
			demands[i].take()
			served = served || demands[i].more > 0
		}
		if !served {
			return
		}
	}
}

// isThrottled reports whether a throttle limited the demand.
func (c *demand) isThrottled() bool {
	return c.uses[leaderThrottle] != nil && min(c.uses[leaderThrottle].left, c.uses[followerThrottle].left) <= c.gets
}

// register counts a demand as a user of its resources, unless one of them is exhausted.
func (c *demand) register() {
	if c.more = 0; slices.ContainsFunc(c.uses[:], func(b *budget) bool { return b != nil && b.left < 1 }) {
		return
	}
	c.more = math.Inf(1)
	for _, b := range c.uses {
		if b != nil {
			b.users++
		}
	}
}

// findShare limits what a registered demand gets in this round to an even share of its scarcest resource.
func (c *demand) findShare() {
	for _, b := range c.uses {
		if b != nil && c.more > 0 {
			c.more = min(c.more, b.left/float64(b.users))
		}
	}
}

// take subtracts the demand's share from its resources.
func (c *demand) take() {
	c.gets += c.more
	for _, b := range c.uses {
		if b != nil {
			b.left, b.users = b.left-c.more, 0
		}
	}
}

// spend lets the brokers carry the catch-up traffic of a step beside their regular load.
func (h *haulage) spend(step span) {
	seconds := step.to.Sub(step.from).Seconds()
	read, unused := make([]float64, len(h.carrier)), make([]float64, len(h.carrier))
	for i := range h.demands {
		c := &h.demands[i]
		from, to := &h.carrier[c.source], &h.carrier[c.broker]
		if c.cold {
			read[c.source] += c.gets
		}
		beyond := min(c.gets, h.load.inflow[c.partition]+c.lacks/seconds) // it may catch up before the step ends
		unused[c.broker] += c.gets - beyond
		if slices.Contains(h.placed[c.partition], c.broker) { // watches count the new records of assigned replicas
			beyond -= h.load.inflow[c.partition]
		}
		from.moved.out += beyond * seconds
		to.moved.add(&traffic{in: beyond * seconds, written: beyond * seconds})
	}
	for _, b := range h.brokers {
		c := &h.carrier[b]
		all := traffic{in: c.inbound.rate, out: c.outbound.rate, written: c.inbound.rate, read: read[b]}
		if c.inbound.rate > 0 { // the page cache takes what the disk cannot
			all.in, all.written = all.in-unused[b], all.written-unused[b]
			buffered := max(0, all.in-max(0, c.disk))
			c.dirty, c.moved.written, all.written = c.dirty+buffered*seconds, c.moved.written-buffered*seconds, all.written-buffered
		} else {
			c.dirty = 0
		}
		all.add(&c.usual)
		c.spend(&all, h.cluster.nodes[b-1].Hardware, seconds)
		c.moved.read += read[b] * seconds
	}
	if h.busy.to == 0 {
		h.busy.from = step.from
	}
	h.busy.to = step.to
}

// countFetch adds a replica to the counts of its leader and its broker, and marks its fetcher as busy.
func (h *haulage) countFetch(c *demand, counts ...*fetchCount) {
	for _, n := range counts {
		n.rate, n.replicas, n.throttled = n.rate+c.gets, n.replicas+1, n.throttled || c.isThrottled()
		if c.line.busy != h.step {
			n.peers++
		}
		if c.fetcher.busy != h.step {
			n.fetchers++
		}
	}
	c.line.busy, c.fetcher.busy = h.step, h.step
}

// reportTraffic turns what the brokers have carried since the last report into a surge.
func (h *haulage) reportTraffic() {
	s := surge{span: h.busy, fills: true}
	for _, b := range h.brokers {
		if c := &h.carrier[b]; c.moved != (traffic{}) {
			s.brokers, s.by = append(s.brokers, b), append(s.by, *c.moved.times(1 / s.to.Sub(s.from).Seconds()))
			c.moved = traffic{}
		}
	}
	if h.busy = (span{}); len(s.brokers) > 0 {
		s.overWholeSeconds()
		h.surges = append(h.surges, s)
	}
}
