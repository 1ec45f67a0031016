package flow

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A producerCrash is a period in which some instances of a producer are down. It ends at Never if
// they do not restart.
type producerCrash struct {
	timespan.Span
	instances       []int   // indexes of the instances that crash
	runningFraction float64 // their fraction of the instances that were running
	stopsService    bool    // the service that owns the instances crashes too, so it offers them no records
	isWithZone      bool    // the instances are down with their zone, so the running ones take over their traffic
}

// crashEffects holds what producer_crash faults do to one producer client.
type crashEffects struct {
	crashes       []producerCrash // sorted by time
	generatedRate *workload.Curve // the application's rate, including the records that crashes lose
	survivingRate *workload.Curve // generatedRate without the records that are offered to a dead instance, unsent or aborted
	stalledLosses []stalledLoss
}

// A stalledLoss is the number of records that were waiting for a stalled partition when their
// producer crashed.
type stalledLoss struct {
	at      sim.Time
	records float64
}

// resolveProducerCrashes determines which running instances each producer_crash fault kills. The
// crash of a service instance also kills its producer, and the loss of a rack or a region kills the
// instances that run in it.
func (sm *simulation) resolveProducerCrashes() {
	var faults []int
	losesZone := zones.StopsAnyProducer(sm.spec)
	for i := range sm.spec.Faults {
		if f := &sm.spec.Faults[i]; crashedProducerOf(sm.spec, f) != noIndex || losesZone && (f.Kind == scenario.RackLoss || f.Kind == scenario.MachineLoss) {
			faults = append(faults, i)
		}
	}
	if len(faults) == 0 {
		return
	}
	slices.SortStableFunc(faults, func(a, b int) int { return cmp.Compare(sm.spec.Faults[a].At, sm.spec.Faults[b].At) })
	sm.crashesByProducer = make([][]producerCrash, len(sm.spec.Producers))
	restartTimes := make([][]sim.Time, len(sm.spec.Producers)) // by producer and instance, the end of the latest crash
	for p := range restartTimes {
		restartTimes[p] = make([]sim.Time, sm.spec.Producers[p].Instances)
	}
	for _, i := range faults {
		if crashedProducerOf(sm.spec, &sm.spec.Faults[i]) == noIndex {
			sm.crashProducersInZone(i, restartTimes)
		} else {
			sm.crashTargetedProducers(i, restartTimes)
		}
	}
	for _, crashes := range sm.crashesByProducer {
		slices.SortStableFunc(crashes, func(a, b producerCrash) int { return cmp.Compare(a.From, b.From) })
	}
}

// crashTargetedProducers kills the running instances that fault i targets, and updates their entries
// in restartTimes.
func (sm *simulation) crashTargetedProducers(i int, restartTimes [][]sim.Time) {
	f := &sm.spec.Faults[i]
	producer := crashedProducerOf(sm.spec, f)
	c, running := producerCrash{
		Span: timespan.Span{From: sim.Time(f.At), To: sim.Time(f.At).Add(f.Duration)}, stopsService: f.Kind == scenario.ServiceCrash,
	}, 0
	for n, restartAt := range restartTimes[producer] {
		if restartAt > c.From {
			continue
		}
		if running++; f.Target.Node == 0 || f.Target.Node == n+1 {
			c.instances, restartTimes[producer][n] = append(c.instances, n), c.To
		}
	}
	if len(c.instances) > 0 {
		c.runningFraction = float64(len(c.instances)) / float64(running)
		sm.crashesByProducer[producer] = append(sm.crashesByProducer[producer], c)
	} else if text := skippedFaultWarning(i, f); !c.stopsService && !slices.Contains(sm.crashWarnings, text) {
		sm.crashWarnings = append(sm.crashWarnings, text)
	}
}

// crashedProducerOf returns the index of the producer whose instances a fault kills, or noIndex.
func crashedProducerOf(spec *scenario.Spec, f *scenario.Fault) int {
	switch {
	case f.Kind == scenario.ProducerCrash:
		return f.Target.Producer
	case f.Kind == scenario.ServiceCrash && spec.Services[f.Target.Service].Publishes != nil:
		return *spec.Services[f.Target.Service].Publishes
	}
	return noIndex
}

// crashesOf returns the crashes of a producer, sorted by time.
func (sm *simulation) crashesOf(producer int) []producerCrash {
	if sm.crashesByProducer == nil {
		return nil
	}
	return sm.crashesByProducer[producer]
}

// runningInstances returns how many instances of a producer the crashes leave running at the given
// time, or 1 if they leave none.
func runningInstances(spec *scenario.Producer, crashes []producerCrash, at sim.Time) float64 {
	n := spec.Instances
	for _, c := range crashes {
		if c.Contains(at) {
			n -= len(c.instances)
		}
	}
	return float64(max(1, n))
}

// applyProducerCrashes removes the records that crashes lose from the rates of the producers, so
// that brokers and consumers never see them. These are the records that are offered to an instance
// while it is down, and those that it has not sent or committed when it crashes.
func (sm *simulation) applyProducerCrashes() {
	_, last := sm.loadAndRunEnd()
	for producer, crashes := range sm.crashesByProducer {
		if len(crashes) == 0 {
			continue
		}
		spec, generated := &sm.spec.Producers[producer], sm.producers[producer].generatedRate()
		surviving := generated
		// The rate of a synchronous producer or of a crashed service already lacks the dead instances.
		if offered := slices.DeleteFunc(slices.Clone(crashes), func(c producerCrash) bool { return c.stopsService }); len(offered) > 0 && spec.Arrivals != scenario.SendAfterAck {
			surviving = generated.WithBursts(downtimeFactors(offered, spec.Instances, generated.End()))
		}
		surviving = surviving.WithBursts(sm.recordsInMemoryFactors(producer, crashes))
		for i := range sm.streams {
			if sm.streams[i].ProducerIndex == producer {
				sm.streams[i].SetAcceptedRate(surviving, nil)
			}
		}
		for client := range sm.producers {
			w := &sm.producers[client]
			if w.producerIndex != producer {
				continue
			}
			w.rateCurve, w.backlog, w.crashEffects = surviving, nil, &crashEffects{crashes: crashes, generatedRate: generated, survivingRate: surviving}
			if w.quota != nil && spec.Arrivals != scenario.SendAfterAck {
				b := sm.newClientBacklog(client)
				b.AdvanceTo(last, nil)
				sm.applyBacklog(client, b)
			}
		}
		sm.updateForwardedRates()
	}
}

// downtimeFactors returns the fraction of a producer's records that reach a running instance, for
// each period before end in which some do not.
func downtimeFactors(crashes []producerCrash, instances int, end sim.Time) (factors []scenario.Burst) {
	type change struct {
		at             sim.Time
		down, rerouted int // change in the number of dead instances, and of those whose traffic moves to the others
	}
	changes := make([]change, 0, 2*len(crashes))
	for _, c := range crashes {
		rerouted := 0
		if c.isWithZone {
			rerouted = len(c.instances)
		}
		changes = append(changes, change{min(c.From, end), len(c.instances), rerouted}, change{min(c.To, end), -len(c.instances), -rerouted})
	}
	slices.SortStableFunc(changes, func(a, b change) int { return cmp.Compare(a.at, b.at) })
	down, rerouted := 0, 0
	for i, x := range changes[:len(changes)-1] {
		down, rerouted = down+x.down, rerouted+x.rerouted
		unserved := down - rerouted
		if down == instances {
			unserved = down
		}
		if unserved > 0 && changes[i+1].at > x.at {
			factors = append(factors, scenario.Burst{At: x.at.Sub(0), Hold: changes[i+1].at.Sub(x.at), Factor: 1 - float64(unserved)/float64(instances)})
		}
	}
	return factors
}

// recordsInMemoryFactors returns the factors that remove the last records before each crash: those
// of unsent batches, and those of the open transaction. It also holds back the read_committed
// consumers of that transaction.
func (sm *simulation) recordsInMemoryFactors(producer int, crashes []producerCrash) (factors []scenario.Burst) {
	spec := &sm.spec.Producers[producer]
	random := rng.New(sm.seed, "producer/"+spec.Name, "crashes")
	for i := range crashes {
		c := &crashes[i]
		age := sm.meanUnsentTime(producer, c.From)
		if spec.Config.Transactional && c.runningFraction > 0 {
			if open := sm.abortOpenTransactions(producer, c, &random); slices.ContainsFunc(spec.TopicIndexes(), sm.losesAbortedRecords) {
				age = max(age, open)
			}
		}
		if age = min(age, c.From.Sub(0)); age > 0 {
			factors = append(factors, scenario.Burst{At: c.From.Sub(0) - age, Hold: age, Factor: 1 - c.runningFraction})
		}
	}
	return factors
}

// meanUnsentTime returns the mean age of the oldest record that a healthy producer instance has not
// sent. A batch is sent after linger.ms or when it is full (RecordAccumulator.batchReady), so on
// average half of that time has passed. Without keys, an instance fills one batch at a time.
func (sm *simulation) meanUnsentTime(producer int, at sim.Time) time.Duration {
	w := &sm.producers[producer]
	bytesPerSecond := float64(w.generatedRate().Rate(at-1)) * float64(recordstream.CompressedSize(w.spec, &w.spec.Config)) / float64(w.spec.Instances)
	if bytesPerSecond == 0 {
		return 0
	}
	if w.spec.Arrivals == scenario.SendAfterAck { // Each record has a batch of its own, which waits for the whole of linger.ms.
		return w.spec.Config.Linger
	}
	if w.spec.Keys.Count > 0 {
		bytesPerSecond /= float64(sm.topicAt(w.spec.Topic, at).Partitions)
	}
	return time.Duration(min(w.spec.Config.Linger.Seconds(), float64(w.spec.Config.BatchSize)/bytesPerSecond) / 2 * float64(time.Second))
}

// abortOpenTransactions draws the transaction that each crashed instance leaves open, and returns
// their mean age. A transaction holds the last stable offset of its partitions until the restarted
// instance aborts it (TransactionCoordinator.handleInitProducerId), or the coordinator does at its
// first check after transaction.timeout.ms (abortTimedOutTransactions).
func (sm *simulation) abortOpenTransactions(producer int, c *producerCrash, random *rng.Stream) (meanAge time.Duration) {
	spec := &sm.spec.Producers[producer]
	check := sm.spec.Clusters[sm.spec.Topics[spec.Topic].Cluster].Config.TransactionCheckInterval
	open := make([]timespan.Span, len(c.instances))
	for n := range open {
		age := random.UniformDuration(0, min(spec.CommitEvery, spec.Config.TransactionTimeout, c.From.Sub(0)))
		open[n].From, meanAge = c.From.Add(-age), meanAge+age/time.Duration(len(open))
		open[n].To = min(c.To, open[n].From.Add(spec.Config.TransactionTimeout).Add(random.UniformDuration(0, check)))
	}
	sm.cluster.SetTopicsToTime(c.From)
	for i := range sm.streams {
		s := &sm.streams[i]
		if s.ProducerIndex != producer || s.ForwardingGroupIndex != noIndex {
			continue
		}
		for partition := range s.PartitionCount() {
			held := timespan.Span{From: sim.Never}
			for _, x := range open {
				if random.Float64() < chanceOfWriting(s, spec, partition, s.RateAt(c.From-1)*c.From.Sub(x.From).Seconds()/float64(spec.Instances)) {
					held = timespan.Span{From: min(held.From, x.From), To: max(held.To, x.To)}
				}
			}
			sm.holdBackCommittedReads(s.TopicIndex, partition, held)
		}
	}
	return meanAge
}

// chanceOfWriting returns the probability that at least one of the given mean number of consecutive
// records of one instance goes to a partition. Without keys, the partition changes once per batch.
func chanceOfWriting(s *recordstream.Stream, spec *scenario.Producer, partition int, records float64) float64 {
	choices := records
	if spec.Keys.Count == 0 {
		choices = min(records, 1+records*float64(s.MeanRecordBytes)/float64(max(1, s.Config.BatchSize)))
	}
	if spec.Keys.Count == 0 && spec.Client == scenario.Librdkafka { // It switches by time, and an open transaction is half done on average.
		choices = min(records, 1+spec.CommitEvery.Seconds()/2/spec.Config.Librdkafka.StickyLinger.Seconds())
	}
	return 1 - math.Exp(-choices*s.RecordFractionOfPartition(partition))
}

// holdBackCommittedReads blocks a partition for its read_committed groups during a period.
func (sm *simulation) holdBackCommittedReads(topic, partition int, held timespan.Span) {
	for g, index := range sm.groupsConsuming(topic, partition) {
		if held.From < held.To && sm.spec.Groups[g].Config.ReadCommitted {
			sm.readOutagesByGroup[g] = append(sm.readOutagesByGroup[g], readOutage{
				from: held.From, partition: index, memberResumeTimes: []consumerResumeTime{{at: held.To}},
			})
		}
	}
}

// longestWaitBetweenCrashes returns the longest part of a stall in which a record stream's producer
// does not lose all of its waiting records in a crash.
// The warm-up does not count.
func (sm *simulation) longestWaitBetweenCrashes(s *recordstream.Stream, stall timespan.Span) (longest time.Duration) {
	stall.From = sm.measuredPartOf(stall).From
	for _, c := range sm.crashesOf(s.ProducerIndex) {
		if s.ForwardingGroupIndex == noIndex && c.runningFraction == 1 && c.From < stall.To && c.To > stall.From {
			longest, stall.From = max(longest, c.From.Sub(stall.From)), min(c.To, stall.To)
		}
	}
	return max(longest, stall.To.Sub(stall.From))
}

// splitStallsAtCrashes ends a producer's stalls for the records that crashed instances hold, and
// continues them for later records. It returns the parts that end in a crash.
func (ps *producerState) splitStallsAtCrashes() (ended []writeStall) {
	if ps.crashEffects == nil {
		return nil
	}
	for _, c := range ps.crashEffects.crashes {
		resumesAt := c.From
		if len(c.instances) == ps.spec.Instances {
			resumesAt = c.To
		}
		for i := range len(ps.writeStalls) {
			x := ps.writeStalls[i]
			if c.From <= x.From || c.From >= x.To {
				continue
			}
			part := x.recordFraction * c.runningFraction
			lost := writeStall{timespan.Span{From: x.From, To: c.From}, min(x.stallsNewRecordsUntil, c.From), part, x.kind, x.topics.clone(), x.batches}
			ended, ps.writeStalls[i].recordFraction = append(ended, lost), x.recordFraction-part
			ps.writeStalls = append(ps.writeStalls, lost)
			if resumesAt < x.stallsNewRecordsUntil {
				ps.addStall(writeStall{timespan.Span{From: resumesAt, To: x.To}, x.stallsNewRecordsUntil, part, x.kind, x.topics.clone(), x.batches})
			}
		}
		ps.writeStalls = slices.DeleteFunc(ps.writeStalls, func(x writeStall) bool { return x.recordFraction <= 0 })
	}
	return ended
}

// hasCrashAt reports whether instances crash at the given time.
func (e *crashEffects) hasCrashAt(at sim.Time) bool {
	return e != nil && slices.ContainsFunc(e.crashes, func(c producerCrash) bool { return c.From == at })
}

// countStalledCrashLosses counts the records that were neither dropped nor expired when crashes
// ended the given stalls.
func (ps *producerState) countStalledCrashLosses(ended []writeStall) {
	drops := timespan.Union(ps.dropPeriods)
	for _, x := range ended {
		records := -ps.expiredRecords(&x, drops)
		for _, admitted := range timespan.Subtract([]timespan.Span{{From: x.From, To: x.stallsNewRecordsUntil}}, drops) {
			records += float64(x.recordFraction * ps.offeredRecords(admitted.From, admitted.To))
		}
		ps.crashEffects.stalledLosses = append(ps.crashEffects.stalledLosses, stalledLoss{x.To, max(0, records)})
		ps.attributeToTopics(&x, sendqueue.TopicOutcome{Crashed: max(0, records)})
	}
}

// stalledRecordsLostBy returns how many stalled records crashes have lost by the given time.
func (e *crashEffects) stalledRecordsLostBy(now sim.Time) (records float64) {
	if e == nil {
		return 0
	}
	for _, x := range e.stalledLosses {
		if x.at <= now {
			records += x.records
		}
	}
	return records
}

// recordsLostToCrashes returns how many of a producer's records crashes lose in the whole run.
func (ps *producerState) recordsLostToCrashes() float64 {
	e := ps.crashEffects
	if e == nil {
		return 0
	}
	records := e.generatedRate.Integral(sim.Never) - e.survivingRate.Integral(sim.Never) + e.stalledRecordsLostBy(sim.Never)
	if ps.backlog != nil {
		records += ps.backlog.CrashedRecords
	}
	return records
}

// appendedRequestsPerConnection is how many requests of a crashed producer reach the log if they wait
// for a failed follower. As in the batch model, the leader appends the request in its purgatory, and
// reads one more before it notices the closed connection. Each counts as one record.
const appendedRequestsPerConnection = 2

// omitCrashedRecordsFromOutages keeps the records that producers lose during a write stall from
// reaching a group afterwards. It treats them as the oldest of the waiting records, like those that
// expire.
func (sm *simulation) omitCrashedRecordsFromOutages(group int, g *consumerGroup) {
	for k := 0; sm.crashesByProducer != nil && k < len(sm.readOutagesByGroup[group]); k++ {
		x := &sm.readOutagesByGroup[group][k]
		start, p := max(x.from, x.producerExpiryCutoff), &g.partitions[x.partition]
		streams, lost := sm.streamIndexesByTopic[g.spec.Topics[p.topicIndex]], 0.0
		for _, i := range streams {
			s := &sm.streams[i]
			// Without acks=all, the records are already in the log.
			if s.ForwardingGroupIndex != noIndex || x.waitsForFollower && s.Config.Acks != scenario.AcksAll {
				continue
			}
			records := sm.recordsCrashedDuring(s, timespan.Span{From: start, To: x.recordsVisibleAt})
			if lost += records; x.waitsForFollower {
				x.appendedRecords += min(float64(appendedRequestsPerConnection*
					sm.spec.Producers[s.ProducerIndex].Instances), records*s.RecordFractionOfPartition(p.partitionNumber))
			}
		}
		if lost > 0 {
			x.producerExpiryCutoff = firstTimeAbove(start, x.recordsVisibleAt, lost, func(at sim.Time) (records float64) {
				for _, i := range streams {
					records += sm.streams[i].RecordsBetween(start, at)
				}
				return records
			})
		}
	}
}

// recordsCrashedDuring returns how many records of a stream are lost in crashes if all of them wait
// in their producer for the given period.
func (sm *simulation) recordsCrashedDuring(s *recordstream.Stream, stall timespan.Span) float64 {
	lostUntil := stall.From
	for _, c := range sm.crashesOf(s.ProducerIndex) {
		if stall.From < c.From && c.From < stall.To {
			lostUntil = lostUntil.Add(timespan.Scale(c.From.Sub(lostUntil), c.runningFraction))
		}
	}
	return s.RecordsBetween(stall.From, lostUntil)
}

// firstTimeAbove returns, to a millisecond, the first time between low and high at which a
// growing count exceeds the target, or high if it never does.
func firstTimeAbove(low, high sim.Time, target float64, count func(at sim.Time) float64) sim.Time {
	for high.Sub(low) > time.Millisecond {
		if middle := low + (high-low)/2; count(middle) > target+backlog.Epsilon {
			high = middle
		} else {
			low = middle
		}
	}
	return high
}
