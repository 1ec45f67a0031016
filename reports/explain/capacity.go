package explain

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// Failure modes in which a consumer group lags because it cannot process records as fast as they
// arrive.
const (
	failureModeAutoscalerAtMax     = "autoscaler at its maximum"
	failureModeScaledLate          = "autoscaler too late"
	failureModeAutoscalerTolerance = "autoscaler tolerance"
	failureModeTooFewMembers       = "too few members"
	failureModeTooFewPartitions    = "too few partitions"
	failureModeUnevenAssignment    = "uneven division"
	failureModeHotPartition        = "hot partition"
)

// A consumerGroupLoad describes the traffic that a consumer group has to process.
type consumerGroupLoad struct {
	spec                  *scenario.Spec
	group                 *scenario.Group
	partitionCount        int
	inputTraffic          []guarantee.ProducerTraffic
	ignoreOverloadsBefore time.Duration // cutoff time; overloads that ended earlier are too old to explain the lag
}

func newConsumerGroupLoad(spec *scenario.Spec, g *scenario.Group) *consumerGroupLoad {
	load := &consumerGroupLoad{spec: spec, group: g, partitionCount: streamsTaskCount(spec, g)}
	for _, topic := range g.Topics {
		load.inputTraffic = append(load.inputTraffic, guarantee.TrafficIntoTopic(spec, topic)...)
	}
	return load
}

// An overloadPeriod is a period in which records arrived faster than they could be processed.
type overloadPeriod struct {
	from, to                             time.Duration
	arrivalsPerSecond, capacityPerSecond float64       // mean number of records that arrive, and that can be processed, per second
	lag                                  time.Duration // consumer lag that the backlog causes, as backlog divided by capacity
}

// worstOverload simulates a fluid queue up to the time until and returns the overload period with
// the largest backlog. A record that arrives behind a backlog waits backlog / capacity. weight
// takes an index into inputTraffic and returns the fraction of that traffic that enters the queue.
func (load *consumerGroupLoad) worstOverload(capacity float64, until time.Duration, weight func(feed int) float64) (worst overloadPeriod) {
	if capacity <= 0 || math.IsInf(capacity, 1) {
		return worst
	}
	const timeStepCount = 4320 // number of time steps; each lasts 20 s in a 24 h run
	step := max(100*time.Millisecond, (load.spec.Duration / timeStepCount).Truncate(100*time.Millisecond))
	since, backlog := time.Duration(0), 0.0
	for at := time.Duration(0); at < min(until, load.spec.Duration); at += step {
		if backlog == 0 {
			since = at
		}
		end := min(at+step, load.spec.Duration)
		for i := range load.inputTraffic {
			backlog += weight(i) * load.inputTraffic[i].RecordsBetween(at, end)
		}
		backlog = max(0, backlog-capacity*(end-at).Seconds())
		if lag := secondsToDuration(backlog / capacity); lag > worst.lag && end >= load.ignoreOverloadsBefore {
			worst = overloadPeriod{since, end, capacity + backlog/(end-since).Seconds(), capacity, lag}
		}
	}
	return worst
}

// arrivalRate returns the group's mean arrival rate between from and to, in records/s.
func (load *consumerGroupLoad) arrivalRate(from, to time.Duration) (sum float64) {
	for i := range load.inputTraffic {
		sum += load.inputTraffic[i].RecordsBetween(from, to)
	}
	return sum / max(to-from, time.Millisecond).Seconds()
}

// maxEvenLoadFactor is the multiple of the average traffic up to which a partition is not hot. Even
// uniform keys load partitions a few percent unevenly.
const maxEvenLoadFactor = 1.1

// A hotPartition is the partition that receives the most records among those that a group reads.
type hotPartition struct {
	topicIndex, partition    int
	recordFractionByProducer []float64 // fraction of records that go to this partition, indexed like consumerGroupLoad.inputTraffic
	keyedProducer            *scenario.Producer
	recordCount              float64
	fractionOfTopicRecords   float64 // fraction of the topic's records that go to this partition
}

// isNearAverage reports whether a partition receives about as many records as the group's other partitions.
func (load *consumerGroupLoad) isNearAverage(p *hotPartition) bool {
	total := load.arrivalRate(0, load.spec.Duration) * load.spec.Duration.Seconds()
	return p.recordCount*float64(load.partitionCount) <= maxEvenLoadFactor*total
}

// hottestPartition returns the busiest partition of the topics with keyed records, or nil if there are none.
func (load *consumerGroupLoad) hottestPartition() (hot *hotPartition) {
	for _, topic := range load.group.Topics {
		if h := load.hottestPartitionIn(topic); h != nil && (hot == nil || h.recordCount > hot.recordCount) {
			hot = h
		}
	}
	return hot
}

// hottestPartitionIn returns the busiest partition of a topic, or nil if none of its records have keys.
func (load *consumerGroupLoad) hottestPartitionIn(topic int) *hotPartition {
	hot := &hotPartition{topicIndex: topic, recordFractionByProducer: make([]float64, len(load.inputTraffic))}
	loads, shares, total := make([]float64, load.spec.Topics[topic].Partitions), make([][]float64, len(load.inputTraffic)), 0.0
	for i := range load.inputTraffic {
		f := &load.inputTraffic[i]
		if f.TopicIndex != topic {
			continue
		}
		records := f.RecordsBetween(0, load.spec.Duration)
		shares[i], total = f.RecordFractionByPartition(len(loads)), total+records
		for p := range loads {
			loads[p] += records * shares[i][p]
		}
		if f.IsKeyed() {
			hot.keyedProducer = f.Producer
		}
	}
	if hot.keyedProducer == nil || total == 0 {
		return nil
	}
	hot.recordCount = slices.Max(loads)
	hot.partition, hot.fractionOfTopicRecords = slices.Index(loads, hot.recordCount), hot.recordCount/total
	for i := range shares {
		if shares[i] != nil {
			hot.recordFractionByProducer[i] = shares[i][hot.partition]
		}
	}
	return hot
}

// findBottleneck checks whether too little processing capacity explains at least half of a consumer
// group's lag. peak is the time at which the lag peaked.
//
// It looks for an overload of the whole group, then of the consumer with the most partitions, then
// of the consumer of the busiest partition. It returns the failure mode and a description, or empty
// strings if none of the three is overloaded enough.
func (load *consumerGroupLoad) findBottleneck(consumers int, peak, lag time.Duration) (failureMode, why string) {
	g, perConsumer := load.group, consumerThroughput(load.group)
	active := g.ActiveMembers(consumers, load.partitionCount)
	if active <= 0 {
		return "", ""
	}
	explains := func(o overloadPeriod) bool { return o.lag > 0 && 2*o.lag >= lag }
	if active > load.partitionCount { // The consumers that share a partition act as one faster consumer.
		perConsumer *= float64(active) / float64(load.partitionCount)
	}
	busiestPartitions := load.maxPartitionsPerConsumer(active)
	busiest := load.worstOverload(perConsumer, peak, func(int) float64 { return float64(busiestPartitions) / float64(load.partitionCount) })
	if o := load.worstOverload(float64(active)*consumerThroughput(g), peak, func(int) float64 { return 1 }); explains(o) {
		failureMode, limit := load.describeGroupSizeLimit(consumers)
		why = fmt.Sprintf("%s. %s, records arrive at %s but %s only %s", limit, load.formatPeriod(o), format.RoundedRate(o.arrivalsPerSecond), formatConsumerCapacityPrefix(active), format.RoundedRate(o.capacityPerSecond))
		if busiest.lag > o.lag+o.lag/10 {
			why += fmt.Sprintf(". The %d partitions do not divide evenly, so the consumers with %d partitions fall further behind", load.partitionCount, busiestPartitions)
		}
		return failureMode, why
	}
	if explains(busiest) {
		rates := load.describeBusiestConsumer(busiest, busiestPartitions)
		if failureMode, limit := load.describeGroupSizeLimit(consumers); failureMode == failureModeAutoscalerAtMax {
			return failureMode, fmt.Sprintf("%s. They share %d partitions, so some consumers get %d partitions. %s", limit, load.partitionCount, busiestPartitions, rates)
		}
		return failureModeUnevenAssignment, fmt.Sprintf("%s has %s for %d partitions, so some consumers get %d partitions. %s",
			g.Name, format.Count(active, "consumer"), load.partitionCount, busiestPartitions, rates)
	}
	hot := load.hottestPartition()
	if hot == nil {
		return "", ""
	}
	others := float64(busiestPartitions-1) / float64(max(1, load.partitionCount-1)) // fraction of the other partitions' traffic that the hot partition's consumer also reads
	o := load.worstOverload(perConsumer, peak, func(i int) float64 {
		return hot.recordFractionByProducer[i] + (1-hot.recordFractionByProducer[i])*others
	})
	if !explains(o) {
		return "", ""
	}
	if load.isNearAverage(hot) {
		failureMode, limit := load.describeGroupSizeLimit(consumers)
		return failureMode, fmt.Sprintf("%s. %s, the busiest consumer receives %s but handles only %s", limit, load.formatPeriod(o), format.RoundedRate(o.arrivalsPerSecond), format.RoundedRate(perConsumer))
	}
	return failureModeHotPartition, fmt.Sprintf("%s. %s, its consumer receives %s but handles only %s", load.describeHotPartition(hot), load.formatPeriod(o), format.RoundedRate(o.arrivalsPerSecond), format.RoundedRate(perConsumer))
}

// formatRecordRate formats the rate of one consumer, as in "71 records/s".
func formatRecordRate(rate float64) string {
	if rate >= 10 {
		rate = math.Round(rate)
	}
	return strings.Replace(format.RoundedRate(rate), "/s", " records/s", 1)
}

// describeBusiestConsumer returns a sentence that compares the traffic of the given number of
// partitions with the capacity of one consumer.
func (load *consumerGroupLoad) describeBusiestConsumer(busiest overloadPeriod, partitions int) string {
	return fmt.Sprintf("%s, a consumer with %d partitions receives %s but can process only %s",
		load.formatPeriod(busiest), partitions, formatRecordRate(busiest.arrivalsPerSecond), formatRecordRate(busiest.capacityPerSecond))
}

func (load *consumerGroupLoad) describeHotPartition(hot *hotPartition) string {
	topic := &load.spec.Topics[hot.topicIndex]
	return fmt.Sprintf("the keys of producer %s send %s of the records to one hot partition, %s-%d",
		hot.keyedProducer.Name, format.SignificantPercent(hot.fractionOfTopicRecords, 2), topic.Name, hot.partition)
}

// describeGroupSizeLimit returns what keeps the consumer group from growing beyond the given number
// of consumers, as a failure mode and as a description.
func (load *consumerGroupLoad) describeGroupSizeLimit(consumers int) (failureMode, text string) {
	g := load.group
	switch hasAllPartitions := consumers >= load.partitionCount && !g.IsShareGroup(); {
	case hasAllPartitions && g.Autoscaler != nil && consumers >= g.MaxMembers():
		return failureModeTooFewPartitions, fmt.Sprintf("%s reached its autoscaler's maximum, and has a consumer for each of its %s", g.Name, format.Count(load.partitionCount, "partition"))
	case hasAllPartitions:
		return failureModeTooFewPartitions, fmt.Sprintf("%s cannot use more consumers than its %s", g.Name, format.Count(load.partitionCount, "partition"))
	case g.Autoscaler == nil:
		return failureModeTooFewMembers, g.Name + " has too few consumers"
	case consumers >= g.MaxMembers():
		return failureModeAutoscalerAtMax, fmt.Sprintf("the autoscaler of %s reached its maximum of %s", g.Name, g.FormatPodCount(g.Autoscaler.Max))
	}
	return failureModeScaledLate, fmt.Sprintf("%s had %s, and its autoscaler scaled up too late or not at all", g.Name, g.FormatPodCount(g.PodCountForConsumers(consumers)))
}

// formatPeriod returns the start of a sentence about an overload, such as "From 07:10 to 08:30".
func (load *consumerGroupLoad) formatPeriod(o overloadPeriod) string {
	clock := result.NewClock(load.spec.StartClockTime(), load.spec.Duration)
	return fmt.Sprintf("From %s to %s", clock.Format(o.from), clock.Format(o.to))
}

// formatConsumerCapacityPrefix returns the start of a clause about capacity, such as "3 consumers handle".
func formatConsumerCapacityPrefix(consumers int) string {
	if consumers == 1 {
		return "1 consumer handles"
	}
	return format.Count(consumers, "consumer") + " handle"
}

// consumerThroughput returns how many records one consumer of a group can process per second.
func consumerThroughput(g *scenario.Group) float64 {
	if g.Processing.TotalTimePerRecord() == 0 {
		return math.Inf(1)
	}
	return float64(g.Processing.Threads) / g.Processing.TotalTimePerRecord().Seconds()
}
