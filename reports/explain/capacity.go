package explain

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Classes of lag in which a group cannot process its records as fast as they arrive.
const (
	classAutoscalerAtMax     = "autoscaler at its maximum"
	classScaledLate          = "autoscaler too late"
	classAutoscalerTolerance = "autoscaler tolerance"
	classFewMembers          = "too few members"
	classFewPartitions       = "too few partitions"
	classUnevenAssignment    = "uneven division"
	classHotPartition        = "hot partition"
)

// A groupDemand describes the traffic that a consumer group has to process.
type groupDemand struct {
	spec                *scenario.Spec
	group               *scenario.Group
	partitions          int
	feeds               []guarantee.Feed
	earliestOverloadEnd time.Duration // an overload that ended before this time cannot explain the lag
}

func newGroupDemand(spec *scenario.Spec, g *scenario.Group) *groupDemand {
	d := &groupDemand{spec: spec, group: g, partitions: taskCount(spec, g)}
	for _, topic := range g.Topics {
		d.feeds = append(d.feeds, guarantee.Feeds(spec, topic)...)
	}
	return d
}

// An overload is a period in which records arrived faster than they could be processed.
type overload struct {
	from, to       time.Duration
	rate, capacity float64       // records/s: the mean arrival rate, and the processing rate
	lag            time.Duration // lag caused by the backlog
}

// worstOverload simulates a fluid queue up to the time until and returns the overload with the
// largest backlog. A record that arrives behind a backlog waits backlog / capacity. weight returns
// the share of each feed that enters the queue.
func (d *groupDemand) worstOverload(capacity float64, until time.Duration, weight func(feed int) float64) (worst overload) {
	if capacity <= 0 || math.IsInf(capacity, 1) {
		return worst
	}
	const steps = 4320 // gives steps of 20 s in a 24 h run
	step := max(100*time.Millisecond, (d.spec.Duration / steps).Truncate(100*time.Millisecond))
	since, backlog := time.Duration(0), 0.0
	for at := time.Duration(0); at < min(until, d.spec.Duration); at += step {
		if backlog == 0 {
			since = at
		}
		end := min(at+step, d.spec.Duration)
		for i := range d.feeds {
			backlog += weight(i) * d.feeds[i].Records(at, end)
		}
		backlog = max(0, backlog-capacity*(end-at).Seconds())
		if lag := secondsToDuration(backlog / capacity); lag > worst.lag && end >= d.earliestOverloadEnd {
			worst = overload{since, end, capacity + backlog/(end-since).Seconds(), capacity, lag}
		}
	}
	return worst
}

// arrivalRate returns the group's mean arrival rate between from and to, in records/s.
func (d *groupDemand) arrivalRate(from, to time.Duration) (sum float64) {
	for i := range d.feeds {
		sum += d.feeds[i].Records(from, to)
	}
	return sum / max(to-from, time.Millisecond).Seconds()
}

// A hotPartition is the partition that receives the most records among those that a group reads.
type hotPartition struct {
	topic, partition int
	feedShares       []float64 // share of each feed that goes to this partition
	producer         *scenario.Producer
	records          float64
	topicShare       float64 // this partition's share of the topic's records
}

// hottestPartition returns the busiest partition of the topics with keyed records, or nil if there are none.
func (d *groupDemand) hottestPartition() (hot *hotPartition) {
	for _, topic := range d.group.Topics {
		if h := d.hottestPartitionIn(topic); h != nil && (hot == nil || h.records > hot.records) {
			hot = h
		}
	}
	return hot
}

// hottestPartitionIn returns the busiest partition of a topic, or nil if none of its records have keys.
func (d *groupDemand) hottestPartitionIn(topic int) *hotPartition {
	hot := &hotPartition{topic: topic, feedShares: make([]float64, len(d.feeds))}
	loads, shares, total := make([]float64, d.spec.Topics[topic].Partitions), make([][]float64, len(d.feeds)), 0.0
	for i := range d.feeds {
		f := &d.feeds[i]
		if f.Topic != topic {
			continue
		}
		records := f.Records(0, d.spec.Duration)
		shares[i], total = f.PartitionShares(len(loads)), total+records
		for p := range loads {
			loads[p] += records * shares[i][p]
		}
		if f.IsKeyed() {
			hot.producer = f.Producer
		}
	}
	if hot.producer == nil || total == 0 {
		return nil
	}
	hot.records = slices.Max(loads)
	hot.partition, hot.topicShare = slices.Index(loads, hot.records), hot.records/total
	for i := range shares {
		if shares[i] != nil {
			hot.feedShares[i] = shares[i][hot.partition]
		}
	}
	return hot
}

// findBottleneck checks whether insufficient capacity accounts for at least half of a lag that
// peaked at the time peak, given the number of consumers. It checks the whole group, then the
// consumer with the most partitions, then the consumer of the hottest partition. The class is "" if
// none of them accounts for the lag.
func (d *groupDemand) findBottleneck(consumers int, peak, lag time.Duration) (class, why string) {
	g, perConsumer := d.group, consumerThroughput(d.group)
	active := min(consumers, d.partitions)
	if active <= 0 {
		return "", ""
	}
	explains := func(o overload) bool { return o.lag > 0 && 2*o.lag >= lag }
	size, busiestPartitions := g.FormatSize(g.PodsFor(consumers)), d.maxPartitionsPerConsumer(active)
	busiest := d.worstOverload(perConsumer, peak, func(int) float64 { return float64(busiestPartitions) / float64(d.partitions) })
	if o := d.worstOverload(float64(active)*perConsumer, peak, func(int) float64 { return 1 }); explains(o) {
		class, limit := d.sizeLimit(consumers)
		why = fmt.Sprintf("%s: %s, %s arrive and %s %s", limit, d.formatPeriod(o), formatRate(o.rate), formatConsumersHandle(active), formatRate(o.capacity))
		if busiest.lag > o.lag+o.lag/10 {
			why += fmt.Sprintf("; the %d partitions are also assigned unevenly, so a consumer with %d of them gets %s and handles %s",
				d.partitions, busiestPartitions, formatRate(busiest.rate), formatRate(perConsumer))
		}
		return class, why
	}
	if explains(busiest) {
		why = fmt.Sprintf("%s share the %d partitions of %s unevenly: %s", size, d.partitions, g.Name, d.describeUnevenAssignment(busiest, active))
		if class, limit := d.sizeLimit(consumers); class == classAutoscalerAtMax {
			return class, limit + ", and " + why
		}
		return classUnevenAssignment, why
	}
	hot := d.hottestPartition()
	if hot == nil {
		return "", ""
	}
	others := float64(busiestPartitions-1) / float64(max(1, d.partitions-1)) // share of the remaining traffic that goes to the hot partition's consumer
	o := d.worstOverload(perConsumer, peak, func(i int) float64 { return hot.feedShares[i] + (1-hot.feedShares[i])*others })
	if !explains(o) {
		return "", ""
	}
	return classHotPartition, fmt.Sprintf("%s: %s, its consumer gets %s and handles %s", d.describeHotPartition(hot), d.formatPeriod(o), formatRate(o.rate), formatRate(perConsumer))
}

// describeUnevenAssignment compares the overload of the consumer with the most partitions with the load of the whole group.
func (d *groupDemand) describeUnevenAssignment(busiest overload, consumers int) string {
	text := fmt.Sprintf("%s, a consumer with %d of them gets %s and handles %s",
		d.formatPeriod(busiest), d.maxPartitionsPerConsumer(consumers), formatRate(busiest.rate), formatRate(busiest.capacity))
	if rate, capacity := d.arrivalRate(busiest.from, busiest.to), float64(consumers)*busiest.capacity; rate < capacity {
		text += fmt.Sprintf(", although the whole group gets %s and could handle %s", formatRate(rate), formatRate(capacity))
	}
	return text
}

func (d *groupDemand) describeHotPartition(hot *hotPartition) string {
	topic := &d.spec.Topics[hot.topic]
	return fmt.Sprintf("the keys of producer %s send %s of the records to one hot partition, %s-%d",
		hot.producer.Name, result.FormatPercent(result.RoundSignificant(hot.topicShare, 2)), topic.Name, hot.partition)
}

// sizeLimit returns the class and a description of what keeps the group from growing beyond the
// given number of consumers.
func (d *groupDemand) sizeLimit(consumers int) (class, text string) {
	g := d.group
	switch {
	case consumers >= d.partitions && g.Autoscaler != nil && consumers >= g.MaxMembers():
		return classFewPartitions, fmt.Sprintf("%s is at its autoscaler's maximum, and has a consumer for each of its %s", g.Name, pluralize(d.partitions, "partition"))
	case consumers >= d.partitions:
		return classFewPartitions, fmt.Sprintf("%s cannot use more consumers than its %s", g.Name, pluralize(d.partitions, "partition"))
	case g.Autoscaler == nil:
		return classFewMembers, g.Name + " has too few consumers"
	case consumers >= g.MaxMembers():
		return classAutoscalerAtMax, fmt.Sprintf("the autoscaler of %s was at its maximum of %s", g.Name, g.FormatSize(g.Autoscaler.Max))
	}
	return classScaledLate, fmt.Sprintf("%s had %s, and its autoscaler added others too late or not at all", g.Name, g.FormatSize(g.PodsFor(consumers)))
}

func (d *groupDemand) formatPeriod(o overload) string {
	return fmt.Sprintf("from %s to %s", result.FormatClock(o.from, d.spec.Duration), result.FormatClock(o.to, d.spec.Duration))
}

// formatConsumersHandle returns the start of a clause about capacity, such as "3 consumers handle".
func formatConsumersHandle(consumers int) string {
	if consumers == 1 {
		return "1 consumer handles"
	}
	return pluralize(consumers, "consumer") + " handle"
}

// consumerThroughput returns how many records one consumer of a group can process per second.
func consumerThroughput(g *scenario.Group) float64 {
	if g.Processing.TotalTime() == 0 {
		return math.Inf(1)
	}
	return float64(g.Processing.Threads) / g.Processing.TotalTime().Seconds()
}
