package impact

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A degradationSample is the summary of one simulation of a degraded cluster.
type degradationSample struct {
	topics []sampledTopic
	groups []sampledGroup
}

type sampledTopic struct {
	leaders           []sampledLeader // indexed by simulated broker ID - 1
	partitions        []PartitionReplication
	ackedByWriter     map[int][]float64 // records of each partition, after the warm-up
	longestWriteStall time.Duration     // after the warm-up
	// onsetStall is the longest stall as the faults begin. It is often the longest of all, because
	// small requests use up max.in.flight before batches have formed for all partitions.
	onsetStall   time.Duration
	stallWait    wait.Observation // explains the longer of the two
	followerWait wait.Observation
}

// A sampledLeader sums up the partitions of a topic that one broker leads. They share their client
// connections, so they queue up together.
type sampledLeader struct {
	partitionCount  float64
	writes          map[int]*sampledQueue // keyed by writer
	reads           map[int]*sampledQueue // keyed by simulated group
	hasWriteBacklog bool                  // records queue up without bound before they are committed
}

type sampledGroup struct {
	lagTime, lagRecords *stats.Sketch
	connections         []sampledConnection
	lagWaits            []wait.Observation
}

// A sampledConnection sums up the partitions that one member fetches from one broker.
type sampledConnection struct {
	sampledQueue
	brokerID, memberNumber int
	partitionCount         float64
}

// A sampledQueue counts the records that entered and left one stage of the pipeline.
type sampledQueue struct {
	in, out      batch.Progress
	latency      stats.Sketch
	latencyWaits []wait.Observation
	lateAcks     []batch.LateAck // cleared once recoveryRate is known
	recoveryRate float64         // records/s at which the queue drained after the faults
}

// measureRecoveryRate computes the rate of the second half of the late acknowledgements. The first
// half includes requests that were sent during the faults.
func (q *sampledQueue) measureRecoveryRate() {
	slices.SortStableFunc(q.lateAcks, func(a, b batch.LateAck) int { return cmp.Compare(a.At, b.At) })
	if acks := q.lateAcks[len(q.lateAcks)/2:]; len(acks) > 1 && acks[len(acks)-1].At > acks[0].At {
		for _, ack := range acks[1:] {
			q.recoveryRate += float64(ack.RecordCount) / acks[len(acks)-1].At.Sub(acks[0].At).Seconds()
		}
	}
	q.lateAcks = nil
}

func (q *sampledQueue) add(in, out *batch.Progress, latency *stats.Sketch) {
	for i := range in {
		q.in[i], q.out[i] = q.in[i]+in[i], q.out[i]+out[i]
	}
	if latency != nil {
		q.latency.Merge(latency)
	}
}

const (
	// warmupIntervals is the number of intervals in a simulation's warm-up, which is its first third.
	warmupIntervals = batch.ProgressIntervalCount / 3
	// minDeficit is the smallest shortfall of throughput that a simulation can tell from noise.
	minDeficit = 0.02
)

// deficit returns the fraction of the arriving records by which the queue grows after the warm-up.
// It is 0 unless the queue was always longer in the last third of the simulation than ever in the
// first third, which is true for linear growth and unlikely for a queue that only fluctuates.
func (q *sampledQueue) deficit() float64 {
	var length, longestAtFirst int64
	for i := range q.in {
		length += q.in[i] - q.out[i]
		switch {
		case i < warmupIntervals:
			longestAtFirst = max(longestAtFirst, length)
		case i >= 2*warmupIntervals && length <= longestAtFirst:
			return 0
		}
	}
	if d := 1 - afterWarmup(&q.out)/max(1, afterWarmup(&q.in)); d >= minDeficit && afterWarmup(&q.in) > 0 {
		return d
	}
	return 0
}

func afterWarmup(p *batch.Progress) (records float64) {
	for _, n := range p[warmupIntervals:] {
		records += float64(n)
	}
	return records
}

func (r *reducedDegradation) measuredSeconds() float64 {
	return (r.spec.Duration - r.spec.Warmup).Seconds()
}

func (r *reducedDegradation) summarize(
	out result.Replication,
	partitions []batch.PartitionThroughput,
) *degradationSample {
	s := new(degradationSample)
	runs := []baselineRun{{result: out}}
	for g := range r.spec.Groups {
		label := metricname.OfGroup(r.spec.Groups[g].Name)
		s.groups = append(s.groups, sampledGroup{
			lagTime:    mergedDistribution(runs, metricname.LagTime+label),
			lagRecords: mergedDistribution(runs, metricname.LagRecords+label),
		})
	}
	for t := range r.spec.Topics {
		topic := sampledTopic{
			leaders:       make([]sampledLeader, len(r.keptBrokerIDs)),
			ackedByWriter: map[int][]float64{},
			stallWait:     longestStallWait(&out, r.spec.Topics[t].Name),
			followerWait:  waitOf(&out, metricname.UnderReplicatedTime+metricname.OfTopic(r.spec.Topics[t].Name)),
		}
		for p, replicas := range r.spec.Topics[t].Assignment {
			x := &partitions[p]
			for i, w := range x.Writes { // order: each writer has its own counts
				topic.setAcked(i, p, r.spec.Topics[t].Partitions, afterWarmup(&w.Acked))
			}
			replication := PartitionReplication{
				FollowerDeficit:         (&sampledQueue{in: x.Appended, out: x.Replicated}).deficit(),
				CommitDeficit:           (&sampledQueue{in: x.Appended, out: x.Committed}).deficit(),
				UnderReplicatedFraction: min(1, x.UnderReplicatedTime.Seconds()/r.measuredSeconds()),
				UnderMinISRFraction:     min(1, x.UnderMinISRTime.Seconds()/r.measuredSeconds()),
			}
			if replication.UnderReplicatedFraction == 0 && r.isLagBoundedByAcks(t, &x.Replicated) {
				replication.FollowerDeficit = 0
				replication.CommitDeficit = 0
			}
			topic.partitions = append(topic.partitions, replication)
			topic.longestWriteStall = max(topic.longestWriteStall, x.LongestWriteStall)
			if !r.AfterISRShrink {
				topic.onsetStall = max(topic.onsetStall, x.LongestWarmupStall)
				topic.stallWait = longerWait(topic.stallWait, x.WarmupStallWait)
			}
			leader := &topic.leaders[replicas[0]-1]
			leader.addPartition(x)
			leader.hasWriteBacklog = leader.hasWriteBacklog || replication.CommitDeficit > 0
			for g, reads := range x.Reads { // order: each group has its own sums
				s.groups[g].addPartition(cmp.Or(reads.FollowerID, replicas[0]), &x.Committed, reads)
			}
		}
		for b := range topic.leaders {
			topic.leaders[b].measureWriteQueues()
		}
		s.topics = append(s.topics, topic)
		partitions = partitions[r.spec.Topics[t].Partitions:]
	}
	return s
}

// setAcked records what one partition has acknowledged to a writer.
func (t *sampledTopic) setAcked(writer, partition, partitionCount int, records float64) {
	if t.ackedByWriter[writer] == nil {
		t.ackedByWriter[writer] = make([]float64, partitionCount)
	}
	t.ackedByWriter[writer][partition] = records
}

// measureWriteQueues measures the recovery rate of each write queue and notes whether any has a backlog.
func (l *sampledLeader) measureWriteQueues() {
	for _, q := range l.writes { // order: queues are independent, and any backlog sets the flag
		q.measureRecoveryRate()
		l.hasWriteBacklog = l.hasWriteBacklog || q.deficit() > 0
	}
}

// isLagBoundedByAcks reports whether a partition's followers stay in the ISR although their lag may
// still be growing. With acks=all, each connection has one batch awaiting replication, because a
// broker reads no further request until it has responded (SocketServer mutes the channel). The
// followers only have to fetch those batches within replica.lag.time.max.ms.
func (r *reducedDegradation) isLagBoundedByAcks(topic int, replicated *batch.Progress) bool {
	records := 0.0
	for i := range r.Writers {
		switch w := &r.Writers[i]; {
		case w.Topic != topic:
		case w.Config.Acks != scenario.AcksAll:
			return false
		default:
			records += float64(w.Instances) * max(1, float64(w.Config.BatchSize)/
				producer.EstimatedCompressedSize(&w.Config, float64(max(1, w.RecordSize.Mean))))
		}
	}
	// A simulation that is much shorter than the limit may not contain even one such fetch.
	limit := r.full.Clusters[r.ClusterIndex].Config.ReplicaLagTimeMax
	return r.spec.Duration < limit*3/4 || records < afterWarmup(replicated)/r.measuredSeconds()*limit.Seconds()
}

func (l *sampledLeader) addPartition(x *batch.PartitionThroughput) {
	l.partitionCount++
	if l.writes == nil {
		l.writes = map[int]*sampledQueue{}
		l.reads = map[int]*sampledQueue{}
	}
	queue := func(all map[int]*sampledQueue, client int) *sampledQueue {
		if all[client] == nil {
			all[client] = new(sampledQueue)
		}
		return all[client]
	}
	for i, w := range x.Writes { // order: each writer has its own sums
		queue(l.writes, i).add(&w.Offered, &w.Acked, &w.Latency)
		l.writes[i].lateAcks = append(l.writes[i].lateAcks, w.LateAcks...)
		l.writes[i].latencyWaits = mergedByLength(l.writes[i].latencyWaits, w.LatencyWaits)
	}
	for g, reads := range x.Reads { // order: each group has its own sums
		queue(l.reads, g).add(&x.Committed, &reads.Processed, &reads.Latency)
		l.reads[g].latencyWaits = mergedByLength(l.reads[g].latencyWaits, reads.LatencyWaits)
	}
}

func (g *sampledGroup) addPartition(brokerID int, committed *batch.Progress, reads *batch.ReadThroughput) {
	at := slices.IndexFunc(g.connections, func(c sampledConnection) bool {
		return c.brokerID == brokerID && c.memberNumber == reads.MemberNumber
	})
	if at < 0 {
		at = len(g.connections)
		g.connections = append(g.connections, sampledConnection{brokerID: brokerID, memberNumber: reads.MemberNumber})
	}
	g.connections[at].partitionCount++
	g.connections[at].add(committed, &reads.Processed, nil)
}

// scaleUp applies the results of the simulated partitions to the real ones.
func (r *reducedDegradation) scaleUp(sample *degradationSample) *DegradedState {
	s := &DegradedState{
		Writers: make([]DegradedWrites, len(r.Writers)), Groups: make([]*DegradedReads, len(r.full.Groups)),
	}
	names := r.originalNames()
	// for each real partition, the index of the simulated leader that represents its own
	leadersByTopic := make([][]int, len(r.Topics))
	matchesByTopic := make([][]int, len(r.Topics))
	for t := range r.Topics {
		topic := DegradedReplication{
			LongestWriteStall: max(sample.topics[t].longestWriteStall, sample.topics[t].onsetStall),
		}
		topic.StallWait = names.translate(sample.topics[t].stallWait)
		topic.FollowerWait = names.translate(sample.topics[t].followerWait)
		matchesByTopic[t] = r.matchPartitions(t)
		for _, p := range matchesByTopic[t] {
			topic.Partitions = append(topic.Partitions, sample.topics[t].partitions[p])
			leadersByTopic[t] = append(leadersByTopic[t], r.spec.Topics[t].Assignment[p][0]-1)
		}
		s.Topics = append(s.Topics, topic)
	}
	for i := range r.Writers {
		t := r.Writers[i].Topic
		s.Writers[i].LatencyWaits.names = names
		s.Writers[i].PartitionWeights = r.partitionWeights(i, &sample.topics[t], matchesByTopic[t])
		r.scaleUpWrites(&s.Writers[i], i, sample.topics[t].leaders, leadersByTopic[t])
	}
	for g, original := range r.groupIndexes {
		s.Groups[original] = r.scaleUpReads(g, sample, leadersByTopic, names)
	}
	return s
}

// matchPartitions returns, for each real partition of a topic, the simulated partition that is most
// like it. Real partitions take turns among equally good matches.
func (r *reducedDegradation) matchPartitions(t int) []int {
	matches := make([]int, len(r.Topics[t].Replicas))
	if r.hasRealPlacement[t] {
		for p := range matches {
			matches[p] = p
		}
		return matches
	}
	candidates := map[role][]int{}
	turns := map[role]int{}
	for p, classes := range r.simulatedPartitionClasses(t) {
		for _, c := range classes {
			candidates[c] = append(candidates[c], p)
		}
	}
	for p, classes := range partitionClasses(r.Topics[t].Replicas, func(id int) role { return r.roles[id-1] }) {
		c := classes[slices.IndexFunc(classes[:], func(c role) bool { return len(candidates[c]) > 0 })]
		matches[p] = candidates[c][turns[c]%len(candidates[c])]
		turns[c]++
	}
	return matches
}

func (r *reducedDegradation) simulatedPartitionClasses(t int) [][4]role {
	return partitionClasses(r.spec.Topics[t].Assignment, func(id int) role { return r.roles[r.keptBrokerIDs[id-1]-1] })
}

// partitionClasses describes each partition in four ways, from the most specific to the most
// general. The first includes whether its leader has a degraded follower in any partition, because
// a broker answers the requests of a connection in order.
func partitionClasses(placement [][]int, roleOfBroker func(id int) role) [][4]role {
	classes := make([][4]role, len(placement))
	hasDegradedFollower := map[int]bool{}
	for p, replicas := range placement {
		followers := make([]role, 0, len(replicas))
		for _, id := range replicas[1:] {
			followers = append(followers, roleOfBroker(id))
			hasDegradedFollower[replicas[0]] = hasDegradedFollower[replicas[0]] || roleOfBroker(id) != ""
		}
		slices.Sort(followers)
		classes[p][2] = "led by " + roleOfBroker(replicas[0])
		classes[p][1] = classes[p][2] + " with"
		for _, f := range followers {
			classes[p][1] += "/" + f
		}
	}
	for p, replicas := range placement {
		classes[p][0] = classes[p][1] + " alone"
		if hasDegradedFollower[replicas[0]] {
			classes[p][0] = classes[p][1] + " behind others"
		}
	}
	return classes
}

// sketchWeight is the total weight of a merged latency distribution. Weights are integers, so it
// must be large.
const sketchWeight = 1e9

func (p *PartialLatency) add(latency *stats.Sketch, recordFraction float64) {
	if latency.Count() > 0 {
		p.Latency.MergeScaled(latency, 1, recordFraction*sketchWeight)
		p.RecordFraction += recordFraction
	}
}

// scaleUpWrites computes the limits and the latency of one writer. Latencies are weighted by the
// records that each leader received in the simulation, because a partitioner may avoid slow leaders.
func (r *reducedDegradation) scaleUpWrites(
	out *DegradedWrites,
	writer int,
	leaders []sampledLeader,
	leaderByPartition []int,
) {
	shares := make([]float64, len(leaders))
	multiples := make([]float64, len(leaders))
	offered := 0.0
	for p, b := range leaderByPartition {
		if q := leaders[b].writes[writer]; q != nil {
			shares[b] += r.Writers[writer].RecordFractionByPartition[p]
			multiples[b] += 1 / leaders[b].partitionCount
			offered += afterWarmup(&q.in) / leaders[b].partitionCount
		}
	}
	for b, multiple := range multiples {
		switch q := leaders[b].writes[writer]; {
		case multiple == 0:
		case q.deficit() == 0:
			fraction := multiple * afterWarmup(&q.in) / max(1, offered)
			out.add(&q.latency, fraction)
			out.LatencyWaits.add(q.latencyWaits, fraction/max(1, float64(q.latency.Count())))
		default:
			waits := LatencyWaits{[]weightedWaits{{q.latencyWaits, 1}}, out.LatencyWaits.names}
			out.Limits = append(out.Limits, ThroughputLimit{
				shares[b], multiple * r.ackRate(q), multiple * q.recoveryRate, waits,
			})
		}
	}
	// Order the limits by severity, so that the same part of the records is slowest in consecutive states.
	slices.SortStableFunc(out.Limits, func(a, b ThroughputLimit) int {
		return cmp.Compare(a.RecordsPerSecond*b.RecordFraction, b.RecordsPerSecond*a.RecordFraction)
	})
}

// ackRate returns the mean records per second that a leader acknowledges during the degradation.
func (r *reducedDegradation) ackRate(q *sampledQueue) float64 {
	steady := afterWarmup(&q.out) / r.measuredSeconds()
	total := 0.0
	for _, n := range q.out {
		total += float64(n)
	}
	switch {
	case r.AfterISRShrink:
		return steady
	case steady == 0: // The ISR is complete, so acknowledgements are merely rarer than the simulation is long.
		return total / r.spec.Duration.Seconds()
	}
	// The warm-up is slower, because requests are full only once records have queued up. Near
	// saturation, that initial queue is a large part of the backlog.
	initialQueue := max(0, float64(steady*r.spec.Duration.Seconds())-total)
	return steady - initialQueue/max(r.Duration, r.spec.Duration).Seconds()
}

// scaleUpReads computes the fetch limits, the latency and the lag of one simulated group.
func (r *reducedDegradation) scaleUpReads(
	g int,
	sample *degradationSample,
	leadersByTopic [][]int,
	names originalNames,
) *DegradedReads {
	out := &DegradedReads{
		DeliveryByTopic:      make([]PartialLatency, len(r.Topics)),
		fetchLimits:          r.fetchLimitsOf(g, sample.groups[g].connections),
		brokerRoles:          r.roles,
		faults:               r.Faults,
		groupIndex:           r.groupIndexes[g],
		DeliveryWaitsByTopic: slices.Repeat([]LatencyWaits{{names: names}}, len(r.Topics)),
		LagWaits:             LatencyWaits{[]weightedWaits{{sample.groups[g].lagWaits, 1}}, names},
	}
	hasBacklog := out.HasFetchLimit()
	lag := sample.groups[g].lagTime
	if hasBacklog && lag != nil && slices.ContainsFunc(r.Faults, func(f scenario.Fault) bool { return f.Loss > 0 }) {
		// A record that waits longer than the faults last has spent at least the difference after their end.
		out.BackoffAfterFaults = max(0, time.Duration(lag.Max())-r.spec.Duration)
	}
	for _, t := range r.spec.Groups[g].Topics {
		out.LagRecordsScale += 1 / r.partitionShare(t) / float64(len(r.spec.Groups[g].Topics))
		leaders := sample.topics[t].leaders
		shares := make([]float64, len(leaders))
		total := 0.0
		for _, b := range leadersByTopic[t] {
			share := afterWarmup(&leaders[b].reads[g].in) / leaders[b].partitionCount
			shares[b] += share
			total += share
			hasBacklog = hasBacklog || leaders[b].hasWriteBacklog
		}
		for b, share := range shares {
			if q := leaders[b].reads[g]; share > 0 && !leaders[b].hasWriteBacklog && q.deficit() == 0 {
				out.DeliveryByTopic[t].add(&q.latency, share/total)
				out.DeliveryWaitsByTopic[t].add(q.latencyWaits, share/total/max(1, float64(q.latency.Count())))
			}
		}
	}
	if !hasBacklog {
		out.LagTime = sample.groups[g].lagTime
		out.LagRecords = sample.groups[g].lagRecords
	}
	return out
}

// fetchLimitsOf returns the mean records per second and partition for each kind of connection on
// which a simulated group falls behind.
func (r *reducedDegradation) fetchLimitsOf(g int, connections []sampledConnection) map[connectionRoles]float64 {
	sums := map[connectionRoles]*sampledConnection{}
	for i := range connections {
		c := &connections[i]
		roles := connectionRoles{r.roles[r.keptBrokerIDs[c.brokerID-1]-1], r.simulatedMemberRole(g, c.memberNumber)}
		if sums[roles] == nil {
			sums[roles] = new(sampledConnection)
		}
		sums[roles].partitionCount += c.partitionCount
		sums[roles].add(&c.in, &c.out, nil)
	}
	limits := map[connectionRoles]float64{}
	for roles, c := range sums { // order: each entry is independent
		if c.deficit() > 0 {
			limits[roles] = afterWarmup(&c.out) / c.partitionCount / r.measuredSeconds()
		}
	}
	return limits
}

// simulatedMemberRole returns the role of a simulated member. If it represents several real
// members, that is the most specific of their roles.
func (r *reducedDegradation) simulatedMemberRole(g, memberNumber int) (longest role) {
	original := r.groupIndexes[g]
	for n := memberNumber; n <= r.full.Groups[original].MaxMembers(); n += r.spec.Groups[g].Members {
		if x := memberRole(r.Faults, original, n); len(x) > len(longest) {
			longest = x
		}
	}
	return longest
}
