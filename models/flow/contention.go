package flow

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A topic's records compete with replicas that catch up in one of two ways.
const (
	sharedFetcher = iota // an in-sync follower fetches them with a fetcher that also carries a backlog
	sharedBroker         // they only pass through a broker that is busy with a backlog
	contentionKinds
)

// A contention accumulates the periods in which a topic's records competed with catch-up traffic,
// for one kind of contention.
type contention struct {
	start         sim.Time
	durationNanos float64   // time during which any partition was affected
	records       float64   // records affected after the warm-up
	byStream      []float64 // affected records by stream, in the order of byTopic
	// These fields sum the catch-up traffic of the busiest broker, weighted by affected records.
	rate, peers, fetchers, replicas, throttled float64
}

// recordContention records the share of each topic's records that competed with catch-up traffic in
// a step.
func (h *catchUpSimulator) recordContention(step span) {
	var busiest fetchStats
	sum := 0.0
	for _, b := range h.brokers {
		n := h.bandwidth[b].inbound
		if out := h.bandwidth[b].outbound; out.rate > n.rate {
			n = out
		}
		if sum += n.rate; n.rate > busiest.rate {
			busiest = n
		}
	}
	if step.from = max(step.from, sim.Time(h.spec.Warmup)); busiest.rate == 0 || step.to <= step.from {
		return
	}
	if h.contention == nil {
		h.contention = make([][contentionKinds]contention, len(h.spec.Topics))
	}
	busy := sum / busiest.rate / float64(len(h.brokers)) // the share of brokers that are as busy as the busiest
	for topic, bytes := range h.inflowOnBusyFetchers() {
		total := 0.0
		for _, i := range h.byTopic[topic] {
			total += h.load.rates[i] * float64(h.streams[i].recordBytes)
		}
		if h.spec.Topics[topic].Cluster == h.clusterIndex && total > 0 {
			behind := min(1, bytes/total)
			h.addContention(topic, &h.contention[topic][sharedFetcher], step, behind, busiest)
			h.addContention(topic, &h.contention[topic][sharedBroker], step, busy-behind, busiest)
		}
	}
}

// inflowOnBusyFetchers returns, by topic, the bytes/s of partitions that have an in-sync follower on
// a fetcher that carries catch-up traffic in this step.
func (h *catchUpSimulator) inflowOnBusyFetchers() []float64 {
	var affected []int32
	for _, b := range h.brokers {
		for i := 0; h.bandwidth[b].inbound.rate > 0 && i < len(h.bandwidth[b].partitions); i++ {
			p := h.bandwidth[b].partitions[i]
			if !h.isInSync(p, b) || !slices.Contains(h.replicas[p], b) {
				continue
			}
			leader, _ := h.leaderOf(p)
			if l := h.fetcherPools[[2]kafka.BrokerID{leader, b}]; l != nil && h.fetcherOf(p, l).lastBusyStep == h.step {
				affected = append(affected, p)
			}
		}
	}
	slices.Sort(affected)
	bytes := make([]float64, len(h.spec.Topics))
	for _, p := range slices.Compact(affected) {
		topic, _ := h.cluster.topicOf(p)
		bytes[topic] += h.load.inflow[p]
	}
	return bytes
}

// addContention counts the given share of a topic's records in a step as contended.
func (h *catchUpSimulator) addContention(topic int, c *contention, step span, share float64, traffic fetchStats) {
	if share <= 0 {
		return
	}
	if c.byStream == nil {
		c.start, c.byStream = step.from, make([]float64, len(h.byTopic[topic]))
	}
	records := 0.0
	for k, i := range h.byTopic[topic] {
		n := share * h.load.rates[i] * step.to.Sub(step.from).Seconds()
		c.byStream[k], records = c.byStream[k]+n, records+n
	}
	c.durationNanos, c.records, c.rate = c.durationNanos+float64(step.to-step.from), c.records+records, c.rate+records*traffic.rate
	c.peers, c.fetchers = c.peers+records*float64(traffic.peers), c.fetchers+records*float64(traffic.fetchers)
	if c.replicas += records * float64(traffic.replicas); traffic.throttled {
		c.throttled += records
	}
}

// negligibleShare is the share of a topic's records below which the contention after a broker
// restart is not sampled. Such a share does not affect the 99.9th percentile, and the fault itself
// determines the maximum.
const negligibleShare = 5e-4

// A contendedSample holds the latencies of a topic's clients under one kind of contention.
type contendedSample struct {
	*contention
	impact.Baseline
}

// sampleContention samples the latencies of a topic's clients under each kind of contention that
// occurred.
func (d *simulation) sampleContention(topic int) (all []contendedSample, err error) {
	if d.contention == nil {
		return nil, nil
	}
	least := 1.0
	if !d.spec.HasReplicaMoves() {
		ends, _ := d.endTimes()
		for _, i := range d.byTopic[topic] {
			least += negligibleShare * d.streams[i].records(0, ends)
		}
	}
	for kind := range contentionKinds {
		c := &d.contention[topic][kind]
		if c.records < least {
			continue
		}
		q, err := d.sampler.DuringReassignment(d.ctx, topic, d.meanPartitionRate(topic, c.start), impact.ReassignmentTraffic{
			Rate: unit.ByteRate(c.rate / c.records), Peers: int(math.Round(c.peers / c.records)), Fetchers: int(math.Round(c.fetchers / c.peers)),
			Partitions: int(math.Round(c.replicas / c.records)), SharesFetcher: kind == sharedFetcher, Throttled: c.throttled > c.records/2,
		})
		if err != nil {
			return nil, err
		}
		all = append(all, contendedSample{c, q})
	}
	return all, nil
}

// addContendedWrites adds the latencies of a producer's records that competed with catch-up
// traffic, and returns their number.
func (d *simulation) addContendedWrites(producer int) (records float64, err error) {
	topic := d.spec.Producers[producer].Topic
	all, err := d.sampleContention(topic)
	for i := range all {
		n := 0.0
		for k, s := range d.byTopic[topic] {
			if d.streams[s].client == producer {
				n += all[i].byStream[k]
			}
		}
		latency := all[i].ProduceLatency[d.producerIndexInTopic(producer)]
		d.producers[producer].latency.MergeScaled(latency, 1, n)
		if records += n; n >= 1 && all[i].durationNanos > float64(catchUpSampleInterval) && latency.Max() > int64(impact.SaturatedLatency) {
			d.warnings = append(d.warnings, "producer "+d.spec.Producers[producer].Name+" queues up behind replicas that catch up, so its latency is a lower bound "+
				"and records may expire; throttle the replication, or simulate some minutes with --plane batch")
		}
	}
	return records, err
}

// addContendedReads adds the delivery latency and lag of a group while its topics competed with
// catch-up traffic. Consumers are affected because a record is visible only when all in-sync
// followers have it. It returns the share of each topic's records and the share of the time that
// were contended.
func (d *simulation) addContendedReads(group int, g *consumerGroup, baselines []weightedBaseline) (records []float64, time float64, err error) {
	records = make([]float64, len(g.spec.Topics))
	if d.contention == nil {
		return records, 0, nil
	}
	var delivery, lag stats.Sketch // baseline, without contention
	for _, b := range baselines {
		delivery.MergeScaled(b.baseline.DeliveryLatency, 1, b.records)
		lag.MergeScaled(b.baseline.LagTime, 1, b.durationNanos)
	}
	ends, _ := d.endTimes()
	for k, topic := range g.spec.Topics {
		all, err := d.sampleContention(topic)
		if err != nil {
			return nil, 0, err
		}
		total, groupIndex := epsilon, d.groupIndexInTopic(group, topic)
		for _, i := range d.byTopic[topic] {
			total += d.streams[i].records(sim.Time(d.spec.Warmup), ends)
		}
		for i := range all {
			x := &all[i]
			healthy, err := d.sampler.Baseline(d.ctx, topic, d.meanPartitionRate(topic, x.start), 0)
			if err != nil {
				return nil, 0, err
			}
			share := min(1-records[k], x.records/total)
			addDelayed(&g.metrics.delivery[k], &delivery, x.DeliveryLatency[groupIndex], healthy.DeliveryLatency[groupIndex], share*float64(delivery.Count())/float64(len(records)))
			records[k] += share
			// The lag of a group is that of its worst partition, so topics that are affected together count once.
			if more := min(1, x.durationNanos/float64(ends.Sub(0)-d.spec.Warmup)) - time; more > 0 {
				addDelayed(&g.metrics.lagTime, &lag, x.LagTime[groupIndex], healthy.LagTime[groupIndex], more*float64(lag.Count()))
				time += more
			}
		}
	}
	return records, time, nil
}

// groupIndexInTopic returns a group's position among the groups that consume a topic.
func (d *simulation) groupIndexInTopic(group, topic int) (n int) {
	for i := range group {
		if slices.Contains(d.spec.Groups[i].Topics, topic) {
			n++
		}
	}
	return n
}

// addDelayed adds the distribution base to the sketch to, with the given total weight. Each
// quantile is raised by the difference between the same quantile of slow and of fast.
func addDelayed(to, base, slow, fast *stats.Sketch, weight float64) {
	if base.Count() == 0 {
		return
	}
	if slow.Count() == 0 || fast.Count() == 0 {
		to.MergeScaled(base, 1, weight)
		return
	}
	const points = 200
	at := make([]float64, points)
	for i := range at {
		at[i] = float64(i) / (points - 1)
	}
	usual, more, less := base.Quantiles(at), slow.Quantiles(at), fast.Quantiles(at)
	var delayed stats.Sketch
	for i := range at {
		delayed.Add(int64(usual[i]+max(0, more[i]-less[i])), 1)
	}
	to.MergeScaled(&delayed, 1, weight)
}
