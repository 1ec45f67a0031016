package producers

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/batching"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// crashEffects holds what producer_crash faults do to one producer client.
type crashEffects struct {
	crashes       []faults.ProducerCrash // sorted by time
	first         time.Duration          // when the first crash happens
	generatedRate *workload.Curve        // the application's rate, including the records that crashes lose
	// generatedRate without the records that are offered to a dead instance, unsent or aborted
	survivingRate *workload.Curve
	stalledLosses []stalledLoss
	ways          way.Counts // how the difference between the two rates is lost
}

// A stalledLoss is the number of records that were waiting for a stalled partition when their
// producer crashed.
type stalledLoss struct {
	at      sim.Time
	records float64
}

// applyCrashes removes the records that crashes lose from the rates of the producers, so
// that brokers and consumers never see them. These are the records that are offered to an instance
// while it is down, and those that it has not sent or committed when it crashes.
func (st *Stage) applyCrashes() {
	_, last := st.LoadAndRunEnd()
	for producer, crashes := range st.Faults.CrashesByProducer() {
		if len(crashes) == 0 || st.Spec.Producers[producer].HasOutbox {
			continue
		}
		spec := &st.Spec.Producers[producer]
		generated := st.producers[producer].GeneratedRate()
		surviving := generated
		// The rate of a synchronous producer or of a crashed service already lacks the dead instances.
		offered := slices.DeleteFunc(slices.Clone(crashes), func(c faults.ProducerCrash) bool { return c.StopsService })
		if len(offered) > 0 && spec.Arrivals != scenario.SendAfterAck {
			surviving = generated.WithBursts(downtimeFactors(offered, spec.Instances, generated.End()))
		}
		first := crashes[0].From.Sub(0)
		running := surviving.Integral(sim.Never)
		surviving = surviving.WithBursts(st.recordsInMemoryFactors(producer, crashes))
		ways := way.Of(way.ProducerDown, generated.Integral(sim.Never)-running, first)
		ways.Merge(way.Of(st.inMemoryLossWay(spec), running-surviving.Integral(sim.Never), first))
		for i := range st.Streams {
			if st.Streams[i].ProducerIndex == producer {
				st.Streams[i].SetAcceptedRate(surviving, nil)
			}
		}
		for client := range st.producers {
			w := &st.producers[client]
			if w.ProducerIndex != producer {
				continue
			}
			w.RateCurve = surviving
			w.Backlog = nil
			w.crashEffects = &crashEffects{
				crashes: crashes, first: first, generatedRate: generated, survivingRate: surviving, ways: ways,
			}
			st.reapplyQuota(client, spec, last)
		}
		st.updateForwardedRates()
	}
}

// reapplyQuota runs the send queue of a client with a quota again until last, after the client's rate has changed.
func (st *Stage) reapplyQuota(client int, spec *scenario.Producer, last sim.Time) {
	if st.producers[client].Quota != nil && spec.Arrivals != scenario.SendAfterAck {
		b := st.newSendQueue(client)
		b.AdvanceTo(last, nil)
		st.applySendQueue(client, b)
	}
}

// inMemoryLossWay returns the way of the last records before a crash.
func (st *Stage) inMemoryLossWay(p *scenario.Producer) way.Way {
	if p.Config.Transactional && slices.ContainsFunc(p.TopicIndexes(), st.LosesAbortedRecords) {
		return way.AbandonedTransaction
	}
	return way.ProducerCrash
}

// downtimeFactors returns the fraction of a producer's records that reach a running instance, for
// each period before end in which some do not.
func downtimeFactors(crashes []faults.ProducerCrash, instances int, end sim.Time) (factors []scenario.Burst) {
	type change struct {
		at             sim.Time
		down, rerouted int // change in the number of dead instances, and of those whose traffic moves to the others
	}
	changes := make([]change, 0, 2*len(crashes))
	for _, c := range crashes {
		rerouted := 0
		if c.IsWithZone {
			rerouted = len(c.Instances)
		}
		n := len(c.Instances)
		changes = append(changes, change{min(c.From, end), n, rerouted}, change{min(c.To, end), -n, -rerouted})
	}
	slices.SortStableFunc(changes, func(a, b change) int { return cmp.Compare(a.at, b.at) })
	down := 0
	rerouted := 0
	for i, x := range changes[:len(changes)-1] {
		down += x.down
		rerouted += x.rerouted
		unserved := down - rerouted
		if down == instances {
			unserved = down
		}
		if unserved > 0 && changes[i+1].at > x.at {
			factors = append(factors, scenario.Burst{
				At: x.at.Sub(0), Hold: changes[i+1].at.Sub(x.at), Factor: 1 - float64(unserved)/float64(instances),
			})
		}
	}
	return factors
}

// recordsInMemoryFactors returns the factors that remove the last records before each crash: those
// of unsent batches, and those of the open transaction. It also holds back the read_committed
// consumers of that transaction.
func (st *Stage) recordsInMemoryFactors(producer int, crashes []faults.ProducerCrash) (factors []scenario.Burst) {
	spec := &st.Spec.Producers[producer]
	random := rng.New(st.Seed, "producer/"+spec.Name, "crashes")
	for i := range crashes {
		c := &crashes[i]
		age := st.meanUnsentTime(producer, c.From)
		if spec.Config.Transactional && c.RunningFraction > 0 {
			open := st.abortOpenTransactions(producer, c, &random)
			if slices.ContainsFunc(spec.TopicIndexes(), st.LosesAbortedRecords) {
				age = max(age, open)
			}
		}
		age = min(age, c.From.Sub(0))
		if age > 0 {
			factors = append(factors, scenario.Burst{At: c.From.Sub(0) - age, Hold: age, Factor: 1 - c.RunningFraction})
		}
	}
	return factors
}

// meanUnsentTime returns the mean age of the oldest record that a healthy producer instance has not
// sent. A batch is sent after linger.ms or when it is full (RecordAccumulator.batchReady), so on
// average half of that time has passed. With a sticky partitioner, an instance fills one batch at a time.
func (st *Stage) meanUnsentTime(producer int, at sim.Time) time.Duration {
	w := &st.producers[producer]
	c := &w.Spec.Config
	size := float64(recordstream.CompressedSize(w.Spec, c))
	bytesPerSecond := float64(w.GeneratedRate().Rate(at-1)) * size / float64(w.Spec.Instances)
	if bytesPerSecond == 0 {
		return 0
	}
	// Each record has a batch of its own, which waits for the whole of linger.ms.
	if w.Spec.Arrivals == scenario.SendAfterAck {
		return c.Linger
	}
	if clientrules.FillsBatchPerPartition(w.Spec) {
		bytesPerSecond /= float64(st.TopicAt(w.Spec.Topic, at).Partitions)
	}
	full := float64(c.BatchSize)
	if records := max(c.Library.BatchRecords, c.Library.FlushRecords); records > 0 {
		full = min(full, float64(records)*size)
	}
	seconds := min(c.Linger.Seconds(), full/bytesPerSecond)
	return time.Duration(seconds / 2 * float64(time.Second))
}

// abortOpenTransactions draws the transaction that each crashed instance leaves open, and returns
// their mean age. A transaction holds the last stable offset of its partitions until the restarted
// instance aborts it (TransactionCoordinator.handleInitProducerId), or the coordinator does at its
// first check after transaction.timeout.ms (abortTimedOutTransactions).
func (st *Stage) abortOpenTransactions(
	producer int,
	c *faults.ProducerCrash,
	random *rng.Stream,
) (meanAge time.Duration) {
	spec := &st.Spec.Producers[producer]
	check := st.Spec.Clusters[st.Spec.Topics[spec.Topic].Cluster].Config.TransactionCheckInterval
	open := make([]timespan.Span, len(c.Instances))
	for n := range open {
		age := random.UniformDuration(0, min(spec.CommitEvery, spec.Config.TransactionTimeout, c.From.Sub(0)))
		open[n].From = c.From.Add(-age)
		meanAge += age / time.Duration(len(open))
		open[n].To = min(c.To, open[n].From.Add(spec.Config.TransactionTimeout).Add(random.UniformDuration(0, check)))
	}
	st.Cluster.SetTopicsToTime(c.From)
	for i := range st.Streams {
		s := &st.Streams[i]
		if s.ProducerIndex != producer || s.ForwardingGroupIndex != setup.NoIndex {
			continue
		}
		for partition := range s.PartitionCount() {
			held := timespan.Span{From: sim.Never}
			for _, x := range open {
				records := s.RateAt(c.From-1) * c.From.Sub(x.From).Seconds() / float64(spec.Instances)
				if random.Float64() < batching.ChanceOfWriting(s, spec, partition, records) {
					held = timespan.Span{From: min(held.From, x.From), To: max(held.To, x.To)}
				}
			}
			st.Effects.HoldBackCommittedReads(s.TopicIndex, partition, held)
		}
	}
	return meanAge
}

// splitStallsAtCrashes ends a producer's stalls for the records that crashed instances hold, and
// continues them for later records. It returns the parts that end in a crash.
func (p *Producer) splitStallsAtCrashes() (ended []WriteStall) {
	if p.crashEffects == nil {
		return nil
	}
	for _, c := range p.crashEffects.crashes {
		resumesAt := c.From
		if len(c.Instances) == p.Spec.Instances {
			resumesAt = c.To
		}
		for i := range len(p.WriteStalls) {
			x := p.WriteStalls[i]
			if c.From <= x.From || c.From >= x.To {
				continue
			}
			part := x.RecordFraction * c.RunningFraction
			lost := x
			lost.To = c.From
			lost.StallsNewRecordsUntil = min(x.StallsNewRecordsUntil, c.From)
			lost.RecordFraction = part
			lost.topics = x.topics.clone()
			ended = append(ended, lost)
			p.WriteStalls[i].RecordFraction = x.RecordFraction - part
			p.WriteStalls = append(p.WriteStalls, lost)
			if resumesAt < x.StallsNewRecordsUntil {
				later := x
				later.From = resumesAt
				later.RecordFraction = part
				later.topics = x.topics.clone()
				p.WriteStalls.add(later)
			}
		}
		p.WriteStalls = slices.DeleteFunc(p.WriteStalls, func(x WriteStall) bool { return x.RecordFraction <= 0 })
	}
	return ended
}

// hasCrashAt reports whether instances crash at the given time.
func (e *crashEffects) hasCrashAt(at sim.Time) bool {
	return e != nil && slices.ContainsFunc(e.crashes, func(c faults.ProducerCrash) bool { return c.From == at })
}

// countStalledCrashLosses counts the records that were neither dropped nor expired when crashes
// ended the given stalls.
func (p *Producer) countStalledCrashLosses(ended []WriteStall) {
	drops := timespan.Union(p.dropPeriods)
	for _, x := range ended {
		records := -p.expiredRecords(&x, drops)
		for _, admitted := range timespan.Subtract([]timespan.Span{{From: x.From, To: x.StallsNewRecordsUntil}},
			drops) {
			records += float64(x.RecordFraction * p.OfferedRecords(admitted.From, admitted.To))
		}
		p.crashEffects.stalledLosses = append(p.crashEffects.stalledLosses, stalledLoss{x.To, max(0, records)})
		p.attributeToTopics(&x, sendqueue.TopicOutcome{Crashed: max(0, records)})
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
func (p *Producer) recordsLostToCrashes() float64 {
	e := p.crashEffects
	if e == nil {
		return 0
	}
	records := e.generatedRate.Integral(sim.Never) - e.survivingRate.Integral(sim.Never) +
		e.stalledRecordsLostBy(sim.Never)
	if p.Backlog != nil {
		records += p.Backlog.CrashedRecords
	}
	return records
}

// crashWays returns the ways of recordsLostToCrashes.
func (p *Producer) crashWays() (ways way.Counts) {
	e := p.crashEffects
	if e == nil {
		return nil
	}
	ways.Merge(e.ways)
	for _, x := range e.stalledLosses {
		ways.Add(way.Count{Way: way.ProducerCrash, Records: x.records, First: x.at.Sub(0)})
	}
	if p.Backlog != nil {
		ways.Add(way.Count{Way: way.ProducerCrash, Records: p.Backlog.CrashedRecords, First: e.first})
	}
	return ways
}

// AppendedRequestsPerConnection is how many requests of a crashed producer reach the log if they wait
// for a failed follower. As in the batch model, the leader appends the request in its purgatory, and
// reads one more before it notices the closed connection. Each counts as one record.
const AppendedRequestsPerConnection = 2
