package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A busy producer instance draws its records as ranges (producer.Load), and has an event for each batch instead of
// each record. This file selects those instances and connects them to the simulation.

// The records of a range count as evenly spaced, so a producer keeps single records unless ranges save much time.
const (
	// minRecordsPerRange is the least expected length of a range. For shorter ones, the batch's
	// requests take most of the time. The value is a choice and not a measurement: 16 records of 1
	// kB, which fill Java's default batch.size, stay single.
	minRecordsPerRange = 17
	// minRateForRanges is the least mean rate of all instances together, per second. Below it, single records take
	// only a few milliseconds per simulated second.
	minRateForRanges = 10_000
)

// recordsPerRange returns, for each producer of a scenario, about how many records it creates at once. That is 1 if
// the producer has an event for each record.
func recordsPerRange(spec *scenario.Spec) []float64 {
	t := unnumberedTopology(spec)
	counts := make([]float64, len(spec.Producers))
	for i := range spec.Producers {
		p := &spec.Producers[i]
		counts[i] = possibleRecordsPerRange(spec, p)
		if counts[i] < minRecordsPerRange || t.needsSingleRecords(p) {
			counts[i] = 1
		}
	}
	return counts
}

// DrawsRanges reports, for each producer of a scenario, whether its cost follows its batches instead of its records.
func DrawsRanges(spec *scenario.Spec) []bool {
	draws := make([]bool, len(spec.Producers))
	for i, count := range recordsPerRange(spec) {
		draws[i] = count > 1
	}
	return draws
}

// possibleRecordsPerRange estimates how many consecutive records a producer instance adds to one batch at its mean
// rate. It returns 0 below minRateForRanges, and if the records cannot be drawn as a workload.RecordStream.
func possibleRecordsPerRange(spec *scenario.Spec, p *scenario.Producer) float64 {
	hasKeys := hasStreamPerPartition(p)
	if p.Arrivals != scenario.PoissonArrivals && (p.Arrivals != scenario.EvenlySpacedArrivals || hasKeys) {
		return 0
	}
	sizes := workload.NewSizeSampler(p.RecordSize)
	if largest := sizes.PracticalMaxSize(); producer.IsRecordTooLarge(p.Client, &p.Config, largest) ||
		producer.JavaBatchOverhead+largest > spec.Topics[p.Topic].Config.MaxMessageBytes {
		return 0 // A stream has the mean and the variance of the sizes, but not their tail.
	}
	records := estimateRecords(spec, p)
	if records < minRateForRanges*spec.Duration.Seconds() {
		return 0
	}
	rate := records / spec.Duration.Seconds() / float64(p.Instances)
	// A few records make up most of a batch if sizes vary widely.
	limit := producer.RecordsPerFullBatch(p.Client, &p.Config, p.RecordSize.Mean) / max(1, sizes.RelativeVariance())
	if hasKeys {
		rate /= float64(brokerload.PartitionsWrittenAtOnce(spec, p))
	} else if clientrules.ProducerOf(p.Client).Keyless != clientrules.StickyByBatch {
		limit = min(limit, producer.StickyRunAtRate(p.Client, &p.Config, p.RecordSize.Mean, rate))
	}
	return min(limit, 1+float64(rate*max(p.Config.Linger, minRequestInterval).Seconds()))
}

// hasStreamPerPartition reports whether the ranges of a producer are drawn for each partition separately. That includes
// round robin, whose partitions then get Poisson arrivals instead of every nth record.
func hasStreamPerPartition(p *scenario.Producer) bool {
	return p.Keys.Count > 0 || (p.Partitioner == scenario.DefaultPartitioner &&
		clientrules.ProducerOf(p.Client).Keyless == clientrules.RoundRobin)
}

// startLoad schedules the first record of a producer instance.
func (cl *clients) startLoad(i producerID) {
	info := &cl.topology.producers[i]
	p := &cl.cluster.producers[i]
	if info.specIndex >= cl.topology.scenarioProducerCount || cl.preparedScenario.recordsPerRange[info.specIndex] == 1 {
		if info.writerIndex == info.specIndex { // A standby writer gets its records from the primary one.
			cl.scheduleNextRecord(i)
		}
		return
	}
	spec := &cl.topology.spec.Producers[info.specIndex]
	random := rng.New(cl.seed, entityName("producer/"+spec.Name, info.instanceIndex), "ranges")
	p.stateMachine.SetLoad(producer.Load{
		Records: workload.StreamOptions{
			Curve:    cl.preparedScenario.producerRates[info.specIndex],
			Start:    sim.Time(prologueDuration),
			Arrivals: spec.Arrivals,
			Phase:    workload.EvenArrivalPhase(info.instanceIndex, spec.Instances),
			Sizes:    p.recordSizeSampler,
			Random:   &random,
		},
		HasKeys: hasStreamPerPartition(spec), LargeRecordSize: max(spec.RecordSize.Mean, spec.RecordSize.P99),
	})
	p.load = loadState{share: 1 / float64(spec.Instances), nextEventAt: sim.Never}
	cl.applyLoadShare(0, i)
}

// A loadState belongs to a producer instance that draws ranges. It is zero for the others.
type loadState struct {
	share        float64  // of the producer's rate, while the instance runs
	isRedirected bool     // other instances receive its records, because it is down with its zone
	nextEventAt  sim.Time // of the earliest pending evGenerateRecord, or Never
	waitingAtEnd int64    // records that were waiting for the buffer when the run ended
}

func (p *producerState) drawsRanges() bool { return p.load.share > 0 }

// applyLoadShare passes the rate of an instance, and its division among the known partitions, to its client.
func (cl *clients) applyLoadShare(now sim.Time, i producerID) {
	p := &cl.cluster.producers[i]
	share := p.load.share
	fractions := []float64{1}
	if p.load.isRedirected || cl.cluster.activeInstance(i) != i {
		share = 0
	}
	if spec := &cl.topology.spec.Producers[cl.topology.producers[i].specIndex]; hasStreamPerPartition(spec) {
		keys := spec.Keys
		if keys.Count == 0 {
			keys.Hash = kafkaconfig.NoKeyHash
		}
		fractions = cl.preparedScenario.keyShares.RecordFractionsByPartition(keys, p.knownPartitionCount)
	}
	p.stateMachine.SetLoadShare(now, share, fractions)
	cl.scheduleArrival(now, i)
}

// setKnownPartitionCount sets the number of partitions over which a producer instance distributes its keys.
func (cl *clients) setKnownPartitionCount(now sim.Time, i producerID, count int) {
	if p := &cl.cluster.producers[i]; p.knownPartitionCount != count {
		p.knownPartitionCount = count
		if p.drawsRanges() {
			cl.applyLoadShare(now, i)
		}
	}
}

// redirectLoad is replacementProducer for ranges: the running instances of i's producer share the rate of those that
// are down with their zone. It also hands over their outboxes. It must be called when an instance stops or starts.
func (cl *clients) redirectLoad(now sim.Time, i producerID) {
	cl.handOverOutboxes(now, i)
	if p := &cl.cluster.producers[i]; !p.drawsRanges() || p.deployment == nil {
		return
	}
	info := &cl.topology.producers[i]
	first := i - producerID(info.instanceIndex)
	instances := cl.cluster.producers[first:][:cl.topology.spec.Producers[info.specIndex].Instances]
	running := 0.0
	redirected := 0.0
	for k := range instances {
		if !instances[k].down {
			running++
		} else if cl.zoneOutageOfProducer(now, first+producerID(k)) != nil {
			redirected++
		}
	}
	for k := range instances {
		p := &instances[k]
		p.load.share = 1 / float64(len(instances))
		p.load.isRedirected = p.down && running > 0 && cl.zoneOutageOfProducer(now, first+producerID(k)) != nil
		if !p.down {
			p.load.share *= 1 + redirected/running
		}
		cl.applyLoadShare(now, first+producerID(k))
	}
}

// scheduleArrival makes sure that an event occurs no later than the next arrival that an instance must handle. It
// must be called after every input to an instance that draws ranges, and after each of its events.
func (cl *clients) scheduleArrival(now sim.Time, i producerID) {
	p := &cl.cluster.producers[i]
	at := max(now, p.stateMachine.NextArrivalAt())
	if at < min(p.load.nextEventAt, p.pendingWakeTimes[0], p.pendingWakeTimes[1]) {
		p.load.nextEventAt = at
		cl.engine.Schedule(at, evGenerateRecord, sim.Entity(i), 0)
	}
}

// onArrivalDue handles evGenerateRecord for an instance that draws ranges.
func (cl *clients) onArrivalDue(now sim.Time, i producerID) {
	p := &cl.cluster.producers[i]
	if now == p.load.nextEventAt {
		p.load.nextEventAt = sim.Never
	}
	if p.stateMachine.NextArrivalAt() > now {
		cl.scheduleArrival(now, i)
		return
	}
	cl.applyProducerEffects(now, i, p.stateMachine.OnArrival(now, cl.producerEffectBuffer[:0]))
}

// onBatchOpened counts the first record of a batch as unacknowledged, long before its range is created.
func (cl *clients) onBatchOpened(now sim.Time, i producerID, local producer.BatchID) {
	p := &cl.cluster.producers[i]
	partition := p.firstPartition + kafka.PartitionID(p.stateMachine.Batch(local).Partition)
	cl.cluster.writes.partitions[partition].latestWriter = i
	cl.cluster.addUnackedRecords(now, partition, 1)
}

// onRangeCreated stores the records that an instance has drawn.
func (cl *clients) onRangeCreated(now sim.Time, i producerID, e *producer.Effect) {
	c := cl.cluster
	times := evenTimes{e.Records.FirstAt, e.Records.LastAt, int32(e.Records.Count)}
	p := &c.producers[i]
	id := c.generateRecords(i, times)
	switch {
	case e.Batch != producer.NoBatch:
		b := &c.batches[cl.globalBatchID(i, e.Batch)]
		unacked := e.Records.Count
		link := &b.firstRecord
		for *link >= 0 {
			link = &c.records[*link].nextInBatch
		}
		if b.firstRecord < 0 {
			unacked-- // See onBatchOpened.
		}
		*link = id
		b.maxTimestamp = times.last
		c.addUnackedRecords(now, b.partition, unacked)
	case e.Outcome == 0:
		p.load.waitingAtEnd += e.Records.Count
	default:
		var wait time.Duration
		if !p.down && e.Outcome != producer.OutcomeTooLarge {
			wait = p.config.MaxBlock
		}
		c.countDroppedRecords(i, id, e.Outcome, evenTimes{
			min(now, times.first.Add(wait)), min(now, times.last.Add(wait)), times.count,
		})
	}
}

// reportDroppedRanges counts the records that an instance has dropped until now.
func (cl *clients) reportDroppedRanges(now sim.Time, i producerID) {
	if p := &cl.cluster.producers[i]; p.drawsRanges() {
		cl.applyProducerEffects(now, i, p.stateMachine.ReportDroppedRecords(now, cl.producerEffectBuffer[:0]))
	}
}

// countUnreportedRecords returns the number of records that have arrived, but are in no range yet. It first creates
// the ranges of dropped records, so that none of them spans more than one step of the time series.
func (cl *clients) countUnreportedRecords(now sim.Time) (count int64) {
	for i := range cl.cluster.producers {
		if p := &cl.cluster.producers[i]; p.drawsRanges() {
			cl.reportDroppedRanges(now, producerID(i))
			count += p.stateMachine.UnreportedRecordCount(now)
		}
	}
	return count
}

// endLoads creates the remaining ranges at the end of a run.
func (cl *clients) endLoads(now sim.Time) {
	for i := range cl.cluster.producers {
		if p := &cl.cluster.producers[i]; p.drawsRanges() {
			cl.applyProducerEffects(now, producerID(i), p.stateMachine.EndLoad(now, cl.producerEffectBuffer[:0]))
		}
	}
}
