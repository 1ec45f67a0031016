package explain

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/reports/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/sim"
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

// A feed is one producer's traffic into one topic, directly or through groups that forward it.
type feed struct {
	producer   *scenarios.Producer // nil if the rate was taken from the result
	topic      int
	recordSize float64 // bytes after compression
	records    func(from, to time.Duration) float64
}

// feedsOf returns the feeds of a topic whose rates the scenario states.
func feedsOf(spec *scenarios.Spec, topic int) (feeds []feed) {
	var follow func(f feed, depth int)
	follow = func(f feed, depth int) {
		if f.topic == topic {
			feeds = append(feeds, f)
		}
		for i := range spec.Groups {
			if g := &spec.Groups[i]; g.Forward != nil && depth < len(spec.Groups) && slices.Contains(g.Topics, f.topic) {
				forwarded := f
				forwarded.topic = *g.Forward
				follow(forwarded, depth+1)
			}
		}
	}
	for i := range spec.Producers {
		p := &spec.Producers[i]
		if p.Arrivals == scenarios.AfterAck || p.Rate.Shape == 0 {
			continue
		}
		var curve *workload.Curve // built on first use, because most producers feed other topics
		records := func(from, to time.Duration) float64 {
			if curve == nil {
				curve = workload.NewCurve(p.Rate, spec.Duration)
			}
			until := func(at time.Duration) float64 { return curve.Integral(sim.Time(min(at, spec.Duration))) }
			return (until(to) - until(from)) / float64(len(p.Writes()))
		}
		for _, t := range p.Writes() {
			follow(feed{p, t, float64(p.RecordSize.Mean) * p.Config.CompressionRatio, records}, 0)
		}
	}
	return feeds
}

// A demand is the traffic that a group has to process.
type demand struct {
	spec       *scenarios.Spec
	group      *scenarios.Group
	partitions int
	feeds      []feed
}

func demandOf(spec *scenarios.Spec, g *scenarios.Group) *demand {
	d := &demand{spec: spec, group: g, partitions: tasksOf(spec, g)}
	for _, topic := range g.Topics {
		d.feeds = append(d.feeds, feedsOf(spec, topic)...)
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
			backlog += weight(i) * d.feeds[i].records(at, end)
		}
		backlog = max(0, backlog-capacity*(end-at).Seconds())
		if lag := fromSeconds(backlog / capacity); lag > worst.lag {
			worst = overload{since, end, capacity + backlog/(end-since).Seconds(), capacity, lag}
		}
	}
	return worst
}

// rate is the group's mean arrival rate between two times, in records/s.
func (d *demand) rate(from, to time.Duration) (sum float64) {
	for i := range d.feeds {
		sum += d.feeds[i].records(from, to)
	}
	return sum / max(to-from, time.Millisecond).Seconds()
}

// A hotSpot is the partition that gets the most records of all that a group reads.
type hotSpot struct {
	topic, number int
	shares        []float64 // of each feed that goes to it
	producer      *scenarios.Producer
	ofTopic       float64 // its share of the topic's records
}

// hottest returns the busiest partition of the topics with keyed records, or nil if there are none.
func (d *demand) hottest() (hot *hotSpot) {
	var keyed workload.Shares
	most := 0.0
	for _, topic := range d.group.Topics {
		n := d.spec.Topics[topic].Partitions
		shareOf := func(f *feed, partition int) float64 {
			switch {
			case f.topic != topic:
				return 0
			case f.producer == nil || f.producer.Keys.Count == 0:
				return 1 / float64(n)
			}
			return keyed.Of(f.producer.Keys, n)[partition]
		}
		loads, total := make([]float64, n), 0.0
		var producer *scenarios.Producer
		for i := range d.feeds {
			if f := &d.feeds[i]; f.topic == topic {
				records := f.records(0, d.spec.Duration)
				for p := range loads {
					loads[p] += records * shareOf(f, p)
				}
				if total += records; f.producer != nil && f.producer.Keys.Count > 0 {
					producer = f.producer
				}
			}
		}
		if load := slices.Max(loads); producer != nil && load > most {
			most, hot = load, &hotSpot{topic: topic, number: slices.Index(loads, load), producer: producer, ofTopic: load / total}
			for i := range d.feeds {
				hot.shares = append(hot.shares, shareOf(&d.feeds[i], hot.number))
			}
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
	size, own := g.Size(g.PodsFor(consumers)), share(d.partitions, working)
	if o := d.overloadOf(float64(working)*each, peak, func(int) float64 { return 1 }); explains(o) {
		class, limit := d.limit(consumers)
		return class, fmt.Sprintf("%s: %s, %s arrive and %s %s", limit, d.period(o), perSecond(o.rate), handle(working), perSecond(o.capacity))
	}
	even := d.overloadOf(each, peak, func(int) float64 { return float64(own) / float64(d.partitions) })
	if explains(even) {
		why = fmt.Sprintf("%s share the %d partitions of %s unevenly: %s, a consumer with %d of them gets %s and handles %s",
			size, d.partitions, g.Name, d.period(even), own, perSecond(even.rate), perSecond(each))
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
	return classScaledLate, fmt.Sprintf("the autoscaler of %s did not go beyond %s", g.Name, g.Size(g.PodsFor(consumers)))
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
func recordsEach(g *scenarios.Group) float64 {
	if g.Processing.Takes() == 0 {
		return math.Inf(1)
	}
	return float64(g.Processing.Threads) / g.Processing.Takes().Seconds()
}
