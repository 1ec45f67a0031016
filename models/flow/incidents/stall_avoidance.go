package incidents

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/batching"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// These constants mirror the partitioners in models/kafka/producer.
const (
	kgoBytesPerStickyPartition = 64 * unit.KiB
	// customPartitionerReactionTime is how long a request goes unanswered before a custom partitioner
	// avoids its broker.
	customPartitionerReactionTime = 500 * time.Millisecond
)

// A stallAvoidance describes how many records a producer without keys sends to a stalled partition,
// as a multiple of the partition's even share.
type stallAvoidance struct {
	// divide the period in which new records join the stall; at least one
	phases             []recordstream.RateMultiple
	leaderlessMultiple float64 // from the end of that period until the end of the stall
}

// An avoidanceKey identifies the stalls of a stream that are avoided alike.
type avoidanceKey struct {
	joining timespan.Span
	kind    effects.StallKind
}

// minAvoidedStall is the shortest write stall that partitioners are taken to react to.
const minAvoidedStall = time.Second

// avoidStalledPartitions adjusts the records that join the write stalls of one incident and topic, from
// index first on, if their producers have no keys. While a stalled partition has a leader, only the length
// of its queue steers records away from it. The queue grows fastest at first, so each phase of its growth
// gets a stall of its own. The first sharedCount stalls also block the partition's consumers.
func (st *Stage) avoidStalledPartitions(first, sharedCount int) {
	if first == len(st.Effects.WriteStalls()) {
		return
	}
	stalls := slices.Clone(st.Effects.WriteStalls()[first:])
	for _, stream := range st.StreamIndexesByTopic[st.Streams[stalls[0].StreamIndex].TopicIndex] {
		s := &st.Streams[stream]
		p := &st.Spec.Producers[s.ProducerIndex]
		if p.Keys.Count > 0 || p.Arrivals == scenario.SendAfterAck || st.IsHeldDuringCommits(s) {
			continue
		}
		stalled := map[int][]recordstream.RateMultiple{}
		avoidances := map[avoidanceKey]stallAvoidance{}
		for i, x := range stalls {
			joining := timespan.Span{From: x.From, To: x.StallsNewRecordsUntil}
			if x.StreamIndex != stream || joining.To.Sub(joining.From) < minAvoidedStall {
				continue
			}
			a, isKnown := avoidances[avoidanceKey{joining, x.Kind}]
			if !isKnown {
				a = st.avoidanceOf(x, stalls)
				avoidances[avoidanceKey{joining, x.Kind}] = a
			}
			multiples := st.splitAvoidedStall(first+i, &a)
			if i < sharedCount && x.RecordFraction > 0 {
				stalled[x.PartitionNumber] = append(stalled[x.PartitionNumber], multiples...)
			}
		}
		if len(stalled) > 0 {
			s.AvoidStalls(stalled)
		}
	}
}

// splitAvoidedStall applies an avoidance to the write stall with the given index, and returns the
// partition's share of records during the stall.
func (st *Stage) splitAvoidedStall(index int, a *stallAvoidance) []recordstream.RateMultiple {
	x := st.Effects.WriteStalls()[index]
	last := a.phases[len(a.phases)-1]
	multiples := slices.Clone(a.phases)
	for _, phase := range a.phases[:len(a.phases)-1] {
		early := x
		early.From = phase.From
		early.StallsNewRecordsUntil = phase.To
		early.RecordFraction = x.RecordFraction * phase.Multiple
		st.Effects.AddWriteStall(early)
	}
	late := x
	late.From = last.From
	late.RecordFraction = x.RecordFraction * last.Multiple
	st.Effects.ReplaceWriteStall(index, late)
	if last.To < x.To { // The producer has learned that the partition has no leader.
		multiples = append(multiples, recordstream.RateMultiple{
			From: last.To, To: x.To, Multiple: a.leaderlessMultiple,
		})
		x.From = last.To
		x.StallsNewRecordsUntil = x.To
		x.RecordFraction = x.RecordFraction * a.leaderlessMultiple
		if x.RecordFraction > 0 {
			st.Effects.AddWriteStall(x)
		}
	}
	return multiples
}

// avoidanceOf returns how a producer without keys avoids the partition of stall x, which is one of the
// given stalls.
func (st *Stage) avoidanceOf(x effects.StreamStall, stalls []effects.StreamStall) stallAvoidance {
	s := &st.Streams[x.StreamIndex]
	until := x.StallsNewRecordsUntil
	p := &st.Spec.Producers[s.ProducerIndex]
	seconds := until.Sub(x.From).Seconds()
	a := stallAvoidance{
		phases: []recordstream.RateMultiple{{From: x.From, To: until, Multiple: 1}},
	}
	stalls = slices.DeleteFunc(slices.Clone(stalls), func(other effects.StreamStall) bool {
		return other.StreamIndex != x.StreamIndex
	})
	stalledFraction := stalledFractionAt(stalls, x.From+(until-x.From)/2)
	keyless := clientrules.ProducerOf(p.Client).Keyless
	// It draws once more (stickyPartitionLibrdkafka).
	if keyless == clientrules.StickyByTime && p.Partitioner == scenario.DefaultPartitioner {
		a.leaderlessMultiple = min(1, stalledFraction)
	}
	rate := s.FractionOfProducerRate * s.OfferedRecords(x.From, until) / seconds / float64(p.Instances)
	if rate == 0 || stalledFraction == 0 || stalledFraction >= rounding.AllRecordsFractionThreshold ||
		!clientrules.AvoidsSlowPartitions(p) {
		return a
	}
	evenRate := rate / float64(s.PartitionCount())
	unblockedAt := x.From
	reaction := st.partitionerReactionTime(&x)
	sentBy := func(seconds float64) float64 { return evenRate * min(seconds, reaction.Seconds()) }
	if p.Partitioner == scenario.DefaultPartitioner {
		q := newStalledQueues(p, s, rate, stalledFraction)
		if x.Kind == effects.FailsInClient { // Records leave the queue when their retries are used up.
			q.timeoutSeconds = min(q.timeoutSeconds, clientrules.BackoffSeconds(p, p.Config.Retries))
			if q.timeoutSeconds < minAvoidedStall.Seconds() {
				return a
			}
		}
		q.blockOthers(stalls, timespan.Span{From: x.From, To: until}, stalledFraction)
		unblockedAt = x.From.Add(timespan.Scale(time.Second, q.blockedSeconds()))
		sentBy = q.simulate(seconds, simulatedQueueCount(len(st.Streams)),
			rng.New(st.Seed, "producer/"+p.Name, "stalled partitions"))
	}
	growth := queueGrowth{
		From: x.From, To: until, evenRate: evenRate, unblockedAt: unblockedAt,
		sentBy: func(at sim.Time) float64 { return sentBy(at.Sub(x.From).Seconds()) },
	}
	expiredUntil := batching.ExpiryCutoff(p, x.Span, batching.RecordGap(st.Spec, s, x.PartitionNumber, x.From))
	capacity := st.Clients[s.ProducerIndex].BufferCapacityRecords() / (stalledFraction * float64(s.PartitionCount()))
	a.phases = growth.phases(expiredUntil, x.From.Add(s.Config.DeliveryTimeout), capacity)
	return a
}

// partitionerReactionTime returns for how long a custom partitioner adds records to a stall. It avoids a closed
// connection at once, so only the batches that linger or are in flight remain.
func (st *Stage) partitionerReactionTime(x *effects.StreamStall) time.Duration {
	s := &st.Streams[x.StreamIndex]
	if x.PartitionNumber == setup.NoIndex {
		return customPartitionerReactionTime
	}
	b := st.leaderFaultAt(int32(st.Cluster.FirstPartition(s.TopicIndex)+x.PartitionNumber), x.From)
	if b == nil || b.IsSilent() || b.KeepsRunning() {
		return customPartitionerReactionTime
	}
	return s.Config.Linger + 2*st.NetworkDelayByCluster[st.Spec.Topics[s.TopicIndex].Cluster]
}

// queueGrowth describes the records that one producer instance sends to a stalled partition.
type queueGrowth struct {
	timespan.Span         // period in which new records join the stall
	evenRate      float64 // records per second without the stall
	// from when the partitioner has more partitions that drain, so that the growth slows
	unblockedAt sim.Time
	sentBy      func(sim.Time) float64 // with an unlimited buffer
}

// phases divides the period into parts with a constant rate. The records that are sent before expiredUntil
// expire, beginning at firstExpiry. capacity is the partition's share of the buffer, in records.
func (q *queueGrowth) phases(
	expiredUntil, firstExpiry sim.Time,
	capacity float64,
) (phases []recordstream.RateMultiple) {
	from := q.From
	ends := []sim.Time{min(expiredUntil, q.To), min(q.unblockedAt, q.To), q.To}
	// A queue is longest just before its first records expire. If it fills the buffer, the time matters.
	if peakAt := min(q.To, firstExpiry); q.sentBy(peakAt) > capacity {
		ends = append(ends, rounding.FirstTimeAbove(from, peakAt, capacity, q.sentBy), peakAt)
	}
	slices.Sort(ends)
	for _, to := range ends {
		if to > from {
			multiple := (q.sentBy(to) - q.sentBy(from)) / (q.evenRate * to.Sub(from).Seconds())
			phases = append(phases, recordstream.RateMultiple{
				From: from, To: to, Multiple: multiple,
			})
			from = to
		}
	}
	return phases
}

// stalledFractionAt returns the fraction of a stream's records that the given stalls cover at a time.
func stalledFractionAt(stalls []effects.StreamStall, at sim.Time) (fraction float64) {
	for i := range stalls {
		if stalls[i].Contains(at) {
			fraction += stalls[i].RecordFraction
		}
	}
	return fraction
}

// stalledQueues simulates the choices of a default partitioner while some partitions do not drain
// (pickPartitionJava and pickPartitionKgo in models/kafka/producer). It skips the choices of healthy
// partitions, whose queues are taken to be empty.
type stalledQueues struct {
	weighsBatches                bool // whether the length of a queue is counted in batches, as by the Java client
	stalledCount                 int
	healthyCount                 float64
	recordsPerSecond             float64 // of one producer instance, for these partitions
	stalledRecords, otherRecords float64 // records per choice of a stalled and of a healthy partition
	timeoutSeconds               float64
	blockedPhases                []blockedPhase // in time order
}

// A blockedPhase is a time in which some of the healthy partitions do not drain either, for example because
// their connection is blocked. Their queues are then as long as those of the stalled partitions.
type blockedPhase struct{ untilSeconds, blockedCount float64 }

// blockOthers adds the phases of the first half of a period in which more than the given fraction of the
// records stalls.
func (q *stalledQueues) blockOthers(stalls []effects.StreamStall, period timespan.Span, stalledFraction float64) {
	middle := period.From + (period.To-period.From)/2
	times := []sim.Time{period.From, middle}
	for i := range stalls {
		times = append(times, max(period.From, min(stalls[i].From, middle)),
			max(period.From, min(stalls[i].To, middle)))
	}
	slices.Sort(times)
	times = slices.Compact(times)
	for i, until := range times[1:] {
		blocked := (min(1, stalledFractionAt(stalls, times[i])) - stalledFraction) / (1 - stalledFraction)
		q.blockedPhases = append(q.blockedPhases, blockedPhase{
			until.Sub(period.From).Seconds(), q.healthyCount * max(0, blocked),
		})
	}
}

// blockedSeconds returns when the last phase ends in which healthy partitions do not drain, or 0 if there is none.
func (q *stalledQueues) blockedSeconds() (seconds float64) {
	for _, phase := range q.blockedPhases {
		if phase.blockedCount > backlog.Epsilon {
			seconds = phase.untilSeconds
		}
	}
	return seconds
}

// javaBatchesPerStalledChoice is how many batches the Java client fills before it leaves a partition
// whose queue does not drain (BuiltInPartitioner.updatePartitionInfo).
const javaBatchesPerStalledChoice = 2

func newStalledQueues(
	p *scenario.Producer,
	s *recordstream.Stream,
	recordsPerSecond, stalledFraction float64,
) *stalledQueues {
	const maxStalledCount = 32 // Larger topics are scaled down, because the result hardly depends on their size.
	stalled := min(maxStalledCount, max(1, math.Round(stalledFraction*float64(s.PartitionCount()))))
	total := stalled / stalledFraction
	records := max(1, float64(kgoBytesPerStickyPartition)/float64(max(1, p.RecordSize.Mean)))
	q := &stalledQueues{
		weighsBatches: clientrules.ProducerOf(p.Client).Keyless == clientrules.StickyByBatch,
		stalledCount:  int(stalled), healthyCount: total - stalled,
		recordsPerSecond: recordsPerSecond * total / float64(s.PartitionCount()),
		stalledRecords:   records, otherRecords: records, timeoutSeconds: s.Config.DeliveryTimeout.Seconds(),
	}
	if q.weighsBatches { // After one batch, the client leaves a healthy partition as soon as its queue has drained.
		batch := float64(s.Config.BatchSize) / float64(s.MeanRecordBytes)
		q.stalledRecords = javaBatchesPerStalledChoice * setup.RecordsPerFullBatch(p)
		q.otherRecords = min(q.stalledRecords,
			max(1, math.Ceil(batch)+float64(recordsPerSecond*s.Config.Linger.Seconds())/2))
	}
	return q
}

// weight returns the weight of a partition whose queue holds the records of the given number of
// choices. longest is that number for the longest queue.
func (q *stalledQueues) weight(choices, longest int) float64 {
	if q.weighsBatches {
		return float64(1 + javaBatchesPerStalledChoice*(longest-choices))
	}
	return 1 / (1 + float64(float64(choices)*q.stalledRecords))
}

// simulatedQueueCount returns over how many stalled queues each of the given number of record streams is averaged. The
// errors of many streams cancel out in their totals.
func simulatedQueueCount(streams int) int {
	const most, inAllStreams = 128, 128 * 100
	return min(most, inAllStreams/streams)
}

// simulate returns a function that gives the mean number of records that one instance has sent to a
// stalled partition after some seconds. The queues are steady once their first records have expired,
// so a long stall is extrapolated.
func (q *stalledQueues) simulate(seconds float64, queues int, random rng.Stream) func(seconds float64) float64 {
	const simulatedTimeouts, enoughChoices = 3, 10_000
	horizon := min(seconds, simulatedTimeouts*q.timeoutSeconds)
	instances := 0
	var times []float64
	for ; instances < max(1, queues/q.stalledCount) && len(times) < enoughChoices; instances++ {
		times = append(times, q.choiceTimes(horizon, &random)...)
	}
	sentBy := func(seconds float64) (records float64) {
		for _, at := range times {
			records += min(q.stalledRecords, max(0, seconds-at)*q.recordsPerSecond)
		}
		return records / float64(instances*q.stalledCount)
	}
	return func(seconds float64) float64 {
		if seconds <= horizon {
			return sentBy(seconds)
		}
		return sentBy(horizon) + (sentBy(horizon)-sentBy(q.timeoutSeconds))*(seconds-horizon)/(horizon-q.timeoutSeconds)
	}
}

// choiceTimes returns the seconds, up to horizon, at which one instance chooses a stalled partition.
func (q *stalledQueues) choiceTimes(horizon float64, random *rng.Stream) (times []float64) {
	choices := make([]int, q.stalledCount) // for each partition, the choices whose records have not expired
	var chosen []int                       // the partition for each entry of times
	phases := q.blockedPhases
	for at, expired := 0.0, 0; ; {
		for len(phases) > 0 && phases[0].untilSeconds <= at {
			phases = phases[1:]
		}
		phase := blockedPhase{untilSeconds: math.Inf(1)}
		if len(phases) > 0 {
			phase = phases[0]
		}
		longest := slices.Max(choices)
		total := 0.0
		for _, n := range choices {
			total += q.weight(n, longest)
		}
		// This is the mean number of records that other partitions receive before the next choice of a stalled one.
		others := (q.healthyCount-phase.blockedCount)*q.weight(0, longest)/total*q.otherRecords +
			phase.blockedCount*q.stalledRecords/float64(q.stalledCount)
		next := at + random.Exp()*others/q.recordsPerSecond
		if expired < len(times) && times[expired]+q.timeoutSeconds < min(next, phase.untilSeconds) {
			choices[chosen[expired]]--
			at = max(at, times[expired]+q.timeoutSeconds)
			expired++
			continue
		}
		if next > phase.untilSeconds {
			at = phase.untilSeconds
			continue
		}
		if next >= horizon {
			return times
		}
		partition := 0
		for left := random.Float64() * total; partition < len(choices)-1; partition++ {
			left -= q.weight(choices[partition], longest)
			if left < 0 {
				break
			}
		}
		choices[partition]++
		times = append(times, next)
		chosen = append(chosen, partition)
		at = next + q.stalledRecords/q.recordsPerSecond
	}
}

// partitionRerouteTimes holds the times at which clients learn that a partition has no leader or too few
// in-sync replicas while other partitions accept writes. A time is Never if this does not happen.
type partitionRerouteTimes struct{ leaderlessAt, underMinISRAt sim.Time }

// rerouteTimesFor returns when producers without keys can stop writing to the partitions that an
// incident affects, during one of its stalls. othersWritable is the time from the incident's start
// until the topic's other partitions accept writes.
func (st *Stage) rerouteTimesFor(
	at sim.Time, class *partitionClass, o *impact.Outcome, stall impact.TimeInterval, othersWritable time.Duration,
) partitionRerouteTimes {
	ends, _ := st.LoadAndRunEnd()
	times := partitionRerouteTimes{sim.Never, sim.Never}
	if len(class.partitions) < st.TopicAt(class.topicIndex, at).Partitions {
		clusterIndex := st.Spec.Topics[class.topicIndex].Cluster
		// Clients learn of a failure once the session has expired and they have refreshed their metadata.
		delay := st.Spec.Clusters[clusterIndex].Config.SessionTimeout + setup.MetadataRefreshDelay
		if o.LeaderlessTime > 0 {
			leaderlessFrom := max(stall.From, min(stall.To, ends.Sub(at))-o.LeaderlessTime)
			times.leaderlessAt = at.Add(max(leaderlessFrom+delay, othersWritable))
		}
		if o.UnderMinISRTime > 0 {
			times.underMinISRAt = at.Add(max(stall.From+delay, othersWritable))
		}
		// The metadata does not change without an active controller.
		for _, t := range []*sim.Time{&times.leaderlessAt, &times.underMinISRAt} {
			*t = st.Faults.NextActiveControllerTime(clusterIndex, *t)
		}
	}
	times.leaderlessAt = st.advanceForShutdown(class, at.Add(stall.From), times.leaderlessAt)
	return times
}

// rerouteTimeFor returns when a producer stops writing to the affected partition (picker.rank in
// models/kafka/producer).
func (t partitionRerouteTimes) rerouteTimeFor(p *scenario.Producer) sim.Time {
	switch {
	case p.Keys.Count > 0, p.Partitioner == scenario.DefaultPartitioner &&
		clientrules.ProducerOf(p.Client).Keyless == clientrules.RoundRobin:
		return sim.Never
	case p.Partitioner == scenario.AvoidUnderReplicated && p.Config.Acks == scenario.AcksAll:
		return min(t.leaderlessAt, t.underMinISRAt)
	}
	return t.leaderlessAt
}
