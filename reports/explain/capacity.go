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
	classAtMaximum     = "autoscaler at its maximum"
	classScaledLate    = "autoscaler too late"
	classTolerance     = "autoscaler tolerance"
	classFewMembers    = "too few members"
	classFewPartitions = "too few partitions"
	classUneven        = "uneven division"
	classHot           = "hot partition"
)

// A demand is the traffic that a group has to process.
type demand struct {
	spec       *scenario.Spec
	group      *scenario.Group
	partitions int
	feeds      []guarantee.Feed
	earliest   time.Duration // an overload that ended before it cannot account for the lag
}

func demandOf(spec *scenario.Spec, g *scenario.Group) *demand {
	d := &demand{spec: spec, group: g, partitions: tasksOf(spec, g)}
	for _, topic := range g.Topics {
		d.feeds = append(d.feeds, guarantee.Feeds(spec, topic)...)
	}
	return d
}

// An overload is a period in which records arrived faster than they could be processed.
type overload struct {
	from, to       time.Duration
	rate, capacity float64       // records/s: the mean arrival rate, and the processing rate
	lag            time.Duration // that the backlog causes
}

// overloadOf runs a fluid queue until a time, and returns the overload with the largest backlog. A record that
// arrives behind a backlog waits backlog / capacity. weight is the share of each feed that enters the queue.
func (d *demand) overloadOf(capacity float64, until time.Duration, weight func(feed int) float64) (worst overload) {
	if capacity <= 0 || math.IsInf(capacity, 1) {
		return worst
	}
	const steps = 4320 // 20 s in a run of 24 h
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
		if lag := fromSeconds(backlog / capacity); lag > worst.lag && end >= d.earliest {
			worst = overload{since, end, capacity + backlog/(end-since).Seconds(), capacity, lag}
		}
	}
	return worst
}

// rate is the group's mean arrival rate between two times, in records/s.
func (d *demand) rate(from, to time.Duration) (sum float64) {
	for i := range d.feeds {
		sum += d.feeds[i].Records(from, to)
	}
	return sum / max(to-from, time.Millisecond).Seconds()
}

// A hotSpot is the partition that gets the most records of all that a group reads.
type hotSpot struct {
	topic, number int
	shares        []float64 // of each feed that goes to it
	producer      *scenario.Producer
	records       float64
	ofTopic       float64 // its share of the topic's records
}

// hottest returns the busiest partition of the topics with keyed records, or nil if there are none.
func (d *demand) hottest() (hot *hotSpot) {
	for _, topic := range d.group.Topics {
		if h := d.hottestIn(topic); h != nil && (hot == nil || h.records > hot.records) {
			hot = h
		}
	}
	return hot
}

// hottestIn returns the busiest partition of a topic, or nil if none of its records have keys.
func (d *demand) hottestIn(topic int) *hotSpot {
	hot := &hotSpot{topic: topic, shares: make([]float64, len(d.feeds))}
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
	hot.number, hot.ofTopic = slices.Index(loads, hot.records), hot.records/total
	for i := range shares {
		if shares[i] != nil {
			hot.shares[i] = shares[i][hot.number]
		}
	}
	return hot
}

// bottleneck checks whether a group with a number of consumers is too small to avoid at least half of a lag that
// peaked at a time. It tries the whole group, then a consumer with the most partitions, then the consumer of the
// hottest partition. The class is "" if their capacity does not account for the lag.
func (d *demand) bottleneck(consumers int, peak, lag time.Duration) (class, why string) {
	g, each := d.group, recordsEach(d.group)
	working := min(consumers, d.partitions)
	if working <= 0 {
		return "", ""
	}
	explains := func(o overload) bool { return o.lag > 0 && 2*o.lag >= lag }
	size, own := g.Size(g.PodsFor(consumers)), d.mostPartitions(working)
	even := d.overloadOf(each, peak, func(int) float64 { return float64(own) / float64(d.partitions) })
	if o := d.overloadOf(float64(working)*each, peak, func(int) float64 { return 1 }); explains(o) {
		class, limit := d.limit(consumers)
		why = fmt.Sprintf("%s: %s, %s arrive and %s %s", limit, d.period(o), perSecond(o.rate), handle(working), perSecond(o.capacity))
		if even.lag > o.lag+o.lag/10 {
			why += fmt.Sprintf("; the %d partitions are also assigned unevenly, so a consumer with %d of them gets %s and handles %s",
				d.partitions, own, perSecond(even.rate), perSecond(each))
		}
		return class, why
	}
	if explains(even) {
		why = fmt.Sprintf("%s share the %d partitions of %s unevenly: %s", size, d.partitions, g.Name, d.unevenWords(even, working))
		if class, limit := d.limit(consumers); class == classAtMaximum {
			return class, limit + ", and " + why
		}
		return classUneven, why
	}
	hot := d.hottest()
	if hot == nil {
		return "", ""
	}
	others := float64(own-1) / float64(max(1, d.partitions-1)) // the share of the remaining traffic that the same consumer gets
	o := d.overloadOf(each, peak, func(i int) float64 { return hot.shares[i] + (1-hot.shares[i])*others })
	if !explains(o) {
		return "", ""
	}
	return classHot, fmt.Sprintf("%s: %s, its consumer gets %s and handles %s", d.hotWords(hot), d.period(o), perSecond(o.rate), perSecond(each))
}

// unevenWords compares the overload of the consumer with the most partitions with the load of the whole group.
func (d *demand) unevenWords(busiest overload, consumers int) string {
	words := fmt.Sprintf("%s, a consumer with %d of them gets %s and handles %s",
		d.period(busiest), d.mostPartitions(consumers), perSecond(busiest.rate), perSecond(busiest.capacity))
	if rate, capacity := d.rate(busiest.from, busiest.to), float64(consumers)*busiest.capacity; rate < capacity {
		words += fmt.Sprintf(", although the whole group gets %s and could handle %s", perSecond(rate), perSecond(capacity))
	}
	return words
}

func (d *demand) hotWords(hot *hotSpot) string {
	topic := &d.spec.Topics[hot.topic]
	return fmt.Sprintf("the keys of producer %s send %s of the records to one hot partition, %s-%d",
		hot.producer.Name, result.Percent(result.Round(hot.ofTopic, 2)), topic.Name, hot.number)
}

// limit says what keeps a group at a number of consumers.
func (d *demand) limit(consumers int) (class, words string) {
	g := d.group
	switch {
	case consumers >= d.partitions && g.Autoscaler != nil && consumers >= g.MostMembers():
		return classFewPartitions, fmt.Sprintf("%s is at its autoscaler's maximum, and has a consumer for each of its %s", g.Name, many(d.partitions, "partition"))
	case consumers >= d.partitions:
		return classFewPartitions, fmt.Sprintf("%s cannot use more consumers than its %s", g.Name, many(d.partitions, "partition"))
	case g.Autoscaler == nil:
		return classFewMembers, g.Name + " has too few consumers"
	case consumers >= g.MostMembers():
		return classAtMaximum, fmt.Sprintf("the autoscaler of %s was at its maximum of %s", g.Name, g.Size(g.Autoscaler.Max))
	}
	return classScaledLate, fmt.Sprintf("%s had %s, and its autoscaler added others too late or not at all", g.Name, g.Size(g.PodsFor(consumers)))
}

func (d *demand) period(o overload) string {
	return fmt.Sprintf("from %s to %s", result.Clock(o.from, d.spec.Duration), result.Clock(o.to, d.spec.Duration))
}

// handle is the subject and verb for the capacity of a number of consumers.
func handle(consumers int) string {
	if consumers == 1 {
		return "1 consumer handles"
	}
	return many(consumers, "consumer") + " handle"
}

// recordsEach is how many records one consumer of a group can process per second.
func recordsEach(g *scenario.Group) float64 {
	if g.Processing.Takes() == 0 {
		return math.Inf(1)
	}
	return float64(g.Processing.Threads) / g.Processing.Takes().Seconds()
}
