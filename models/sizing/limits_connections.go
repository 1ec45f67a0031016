package sizing

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A fetcherLoad holds the bytes/s that a replica fetcher carries at the peak, and at most between idle brokers.
type fetcherLoad struct{ bytes, idleRate float64 }

func (l fetcherLoad) utilization() float64 { return l.bytes / l.idleRate }

// busiestFetchers returns the busiest replica fetcher that reads from each broker.
func (f *limitFinder) busiestFetchers(placed *topology.Topology) []fetcherLoad {
	type fetcher struct {
		leader, follower kafka.BrokerID
		thread           int
	}
	c := &f.Spec.Clusters[0]
	loads := map[fetcher]float64{}
	window := c.Windows().Replication()
	busiest := slices.Repeat([]fetcherLoad{{0, 1}}, placed.BrokerCount())
	for t := range f.bytes {
		for p, bytes := range f.bytes[t] {
			replicas := placed.ReplicasOf(t, p)
			thread := batch.ReplicaFetcherIndex(f.Spec.Topics[t].Name, p, c.Config.ReplicaFetchers)
			for _, follower := range replicas[1:] {
				key := fetcher{replicas[0], follower, int(thread)}
				loads[key] += bytes
				l := fetcherLoad{
					loads[key],
					float64(batch.MaxFetcherThroughput(placed.Broker(key.leader), placed.Broker(follower), window)),
				}
				if l.utilization() > busiest[key.leader-1].utilization() {
					busiest[key.leader-1] = l
				}
			}
		}
	}
	return busiest
}

// addFetcherLimit adds the busiest replica fetcher. The leader's network gives it only the bandwidth that other
// connections leave (an M/G/1 queue with processor sharing).
func (f *limitFinder) addFetcherLimit() {
	l := slices.MaxFunc(slices.Concat(f.fetchers...), func(a, b fetcherLoad) int {
		return cmp.Compare(a.utilization(), b.utilization())
	})
	bandwidth := f.bandwidth()
	others := max(0, f.busiest.Resources[host.NetworkOut]-l.bytes)
	f.addConnectionLimit(Limit{
		Kind: ReplicaFetchers, Name: "a single connection of a replica fetcher", IsEstimate: true,
		Used: serialUtilization(l.utilization(), func(traffic float64) float64 {
			return traffic * l.bytes * (1/l.idleRate + 1/max(0, bandwidth-float64(traffic*others)) - 1/bandwidth)
		}),
		Evidence: fmt.Sprintf("A fetcher copies about %s between idle brokers, and num.replica.fetchers is %d.",
			format.ByteRate(l.idleRate, 2), f.Spec.Clusters[0].Config.ReplicaFetchers),
	})
}

func (f *limitFinder) bandwidth() float64 {
	return float64(f.Spec.Clusters[0].Brokers[0].Hardware.NetworkBase)
}

// addConnectionLimit adds the limit of a connection. If the network or a replica fetcher is nearly saturated by then,
// the connection waits for it and more connections would hardly help, so that limit is lowered instead.
func (f *limitFinder) addConnectionLimit(l Limit) {
	const nearlySaturated = 0.9 // a judgement call
	var busiest *Limit
	for i := range f.limits {
		x := &f.limits[i]
		if (x.IsNetwork() || x.Kind == ReplicaFetchers) && (busiest == nil || x.Used >= busiest.Used) {
			busiest = x
		}
	}
	if busiest == nil || l.Used == 0 || busiest.Used/l.Used <= nearlySaturated {
		f.add(l)
		return
	}
	busiest.Traffic = min(busiest.Traffic, format.RoundSignificant(1/l.Used, 9))
}

// serialUtilization returns the inverse of the traffic multiple at which a connection with one request in flight is
// always busy. busyAt returns the fraction of the time that it is busy at a multiple, and idle is a lower bound of
// that for today's traffic.
func serialUtilization(idle float64, busyAt func(traffic float64) float64) float64 {
	const steps = 30
	if idle == 0 {
		return 0
	}
	low, high := 0.0, 1/idle
	for range steps {
		if traffic := (low + high) / 2; busyAt(traffic) < 1 {
			low = traffic
		} else {
			high = traffic
		}
	}
	return 1 / high
}

// A leaderLoad is the peak traffic from one producer to one leader, in bytes/s.
type leaderLoad struct{ partitions, bytes, hottestPartition float64 }

// leaderLoads returns the traffic of a producer by broker.
func (f *limitFinder) leaderLoads(producer int, placed *topology.Topology) []leaderLoad {
	loads := make([]leaderLoad, placed.BrokerCount())
	for _, t := range f.Spec.Producers[producer].TopicIndexes() {
		for _, i := range f.StreamIndexesByTopic[t] {
			s := &f.Streams[i]
			for n := 0; s.IsWrittenBy(producer) && n < f.Spec.Topics[t].Partitions; n++ {
				l := &loads[placed.ReplicasOf(t, n)[0]-1]
				bytes := float64(f.peaks[i] * s.RecordFractionOfPartition(n) * float64(s.MeanRecordBytes))
				*l = leaderLoad{l.partitions + 1, l.bytes + bytes, max(l.hottestPartition, bytes)}
			}
		}
	}
	return loads
}

// addProducerConnections adds the busiest connection of a producer. Its hottest partition needs a
// request for each batch.
func (f *limitFinder) addProducerConnections(producer int) {
	p := &f.Spec.Producers[producer]
	l := Limit{
		Kind: ClientConnections, Producer: p.Name, Name: "the connections of producer " + p.Name, IsEstimate: true,
		Evidence: "A broker handles one request per connection at a time, and the producer has " +
			format.Count(p.Instances, "instance") + ".",
	}
	for i := range f.placements {
		for b, led := range f.leaderLoads(producer, &f.placements[i]) {
			if led.bytes == 0 {
				continue
			}
			r := producers.FullRequestOf(f.Spec, p, led.bytes/led.hottestPartition)
			requests := led.bytes / float64(r.Bytes) / float64(max(1, p.Instances))
			if clientrules.ProducerOf(p.Client).ConnectionPerRequest {
				requests *= led.hottestPartition / led.bytes
			}
			l.Used = max(l.Used, serialUtilization(requests*r.Seconds, f.producerConnectionLoad(&r, requests, i, b)))
		}
	}
	f.addConnectionLimit(l)
}

// producerConnectionLoad returns the fraction of the time that a connection to a leader is busy at a multiple of
// today's requests per second. It adds these delays to the duration of a request on idle brokers:
//   - The request waits for its slowest follower. Two fetches have four one-way delays, whose sum has the standard
//     deviation of one round trip. The expected maximum is Blom's (1958) approximation.
//   - The fetcher also copies the records of other requests, and the leader sends them to one follower after another.
//   - Each message queues at both network interfaces (the Pollaczek-Khinchine formula, for messages of one batch).
//     The fetcher's own bytes are left out there, because they have been counted already.
func (f *limitFinder) producerConnectionLoad(
	r *producers.FullRequest,
	requests float64,
	placement, leader int,
) func(traffic float64) float64 {
	type queue struct{ messages, otherBytes float64 }
	c := &f.Spec.Clusters[0]
	fetcher := f.fetchers[placement][leader]
	demands := f.demands[placement]
	in := demands[leader].Resources[host.NetworkIn]
	out := demands[leader].Resources[host.NetworkOut]
	seconds := r.Seconds
	copying := 0.0
	queues := []queue{{1, out}}
	if n := float64(r.Followers); n > 0 {
		var followerIn, followerOut float64
		for _, d := range demands {
			followerIn += d.Resources[host.NetworkIn] / float64(len(demands))
			followerOut += d.Resources[host.NetworkOut] / float64(len(demands))
		}
		h := c.Brokers[0].Hardware
		rtt := host.RTT(h, h, len(c.Racks()) < 2)
		mean, deviation := lognormalMoments(rtt)
		seconds += float64(2*(mean-rtt.Median.Seconds())) + float64(deviation*math.Sqrt2*math.Erfinv((n-1)/(n+0.25)))
		copying = fetcher.utilization() + fetcher.bytes*(n-1)/f.bandwidth()
		// The leader sends two fetch responses and the acknowledgement, and a follower sends two fetch requests.
		queues = []queue{
			{3, out - float64(n*fetcher.bytes)}, {2, followerIn - fetcher.bytes}, {2, followerOut}, {2, in},
		}
	}
	transfer := float64(min(r.BatchBytes, host.SocketBufferSize)) / f.bandwidth()
	return func(traffic float64) float64 {
		total := seconds
		for _, q := range queues {
			u := traffic * max(0, q.otherBytes) / f.bandwidth()
			total += q.messages * transfer / 2 * u / max(0, 1-u)
		}
		return traffic * (copying + float64(requests*total))
	}
}

// lognormalMoments returns the mean and the standard deviation of a delay, in seconds.
func lognormalMoments(l scenario.Latency) (mean, deviation float64) {
	if l.P99 <= l.Median {
		return l.Median.Seconds(), 0
	}
	sigma := math.Log(float64(l.P99)/float64(l.Median)) / rng.StdNormalP99
	mean = l.Median.Seconds() * math.Exp(sigma*sigma/2)
	return mean, mean * math.Sqrt(math.Expm1(sigma*sigma))
}
