package flow

import (
	"math"
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A quotaClaim is one client's use of one quota. Each broker enforces quotas independently, so the
// broker that receives the most of the client's records determines the limit.
type quotaClaim struct {
	key           quotaKey
	streams       []int   // streams that the client writes or reads
	maxRate       float64 // records/s allowed if no other client shares the quota
	threadPercent float64 // percent of a thread, for a request_percentage quota
}

// A quotaKey identifies a quota by its entity, its Kafka setting name and its cluster.
type quotaKey struct {
	entity, name string
	cluster      int
}

// A quotaAllowance determines how many records per second quotas let a client write or read.
type quotaAllowance struct {
	claims      []quotaClaim
	competitors [][]quotaClaim     // by claim: other clients' claims on the same quota
	saturated   [][]remainingShare // by claim, sorted by time
	// burstWindow is the length of time for which a client can use up unused quota in a burst.
	// Brokers allow the budget of all quota windows at once and then nothing until that burst
	// leaves the windows, so on average a client is ahead by half of that time.
	burstWindow time.Duration
}

// A requestProfile describes a client's requests while the client is throttled.
type requestProfile struct {
	streams         []int
	cluster         int
	isAdaptive      bool       // the producer prefers brokers that are not throttling it
	partitionBytes  unit.Bytes // bytes per partition in one request
	maxRequestBytes unit.Bytes // size limit of one request
	clientCount     int        // clients that divide a broker's partitions among themselves
}

// addQuotas computes the allowance of every client with a quota and throttles the producers that
// exceed theirs.
func (p *plan) addQuotas() {
	producerCount := len(p.spec.Producers)
	claims := make([][]quotaClaim, producerCount+len(p.spec.Groups))
	for i := range p.spec.Producers {
		if x := &p.spec.Producers[i]; x.Config.Quota.LimitsProducers() {
			claims[i] = p.producerClaims(x, func(s *stream) bool { return s.forwarder == noIndex && s.producer == i })
		}
	}
	for g := range p.spec.Groups {
		claims[producerCount+g] = p.groupClaims(g)
	}
	shared := p.groupClaimsByKey(claims)
	p.groupQuotas = make([]*quotaAllowance, len(p.spec.Groups))
	for i, all := range claims {
		switch {
		case len(all) == 0:
		case i < producerCount:
			p.addQuotaWarnings("producer "+p.spec.Producers[i].Name, all)
			p.throttleProducer(i, p.allowanceOf(all, shared))
		default:
			p.addQuotaWarnings("group "+p.spec.Groups[i-producerCount].Name, all)
			p.groupQuotas[i-producerCount] = p.allowanceOf(all, shared)
		}
	}
}

// A sharedQuota holds all claims on one quota and the periods in which the quota is saturated.
type sharedQuota struct {
	claims    []quotaClaim
	saturated []span // nil if there is only one claim
}

func (p *plan) groupClaimsByKey(claims [][]quotaClaim) map[quotaKey]sharedQuota {
	all, shared := slices.Concat(claims...), map[quotaKey]sharedQuota{}
	for _, c := range all {
		shared[c.key] = sharedQuota{claims: append(shared[c.key].claims, c)}
	}
	for _, c := range all {
		if x := shared[c.key]; len(x.claims) > 1 && x.saturated == nil {
			shared[c.key] = sharedQuota{x.claims, p.saturatedSpans(x.claims)}
		}
	}
	return shared
}

// quotaSecondsUsed returns how many seconds' worth of a quota the claims use during a span.
func (p *plan) quotaSecondsUsed(claims []quotaClaim, x span) (seconds float64) {
	for _, c := range claims {
		for _, i := range c.streams {
			seconds += p.streams[i].records(x.from, x.to) / c.maxRate
		}
	}
	return seconds
}

// saturatedSpans returns the periods that start when the claims together exceed their quota and end
// when their backlog is cleared.
func (p *plan) saturatedSpans(claims []quotaClaim) []span {
	_, last := p.endTimes()
	all, owed, step := []span{}, 0.0, max(time.Second, p.spec.Duration/(24*60*6))
	for at := sim.Time(0); at < last; at = at.Add(step) {
		x, before := span{at, at.Add(step)}, owed
		switch owed = max(0, owed+p.quotaSecondsUsed(claims, x)-step.Seconds()); {
		case before > 0:
			all[len(all)-1].to = x.to
		case owed > 0:
			all = append(all, x)
		}
	}
	return all
}

// A remainingShare is the fraction of a quota that competitors leave unused during a saturated
// period. The competitors are assumed to transfer all their records of that period, although with a
// delay.
type remainingShare struct {
	span
	fraction float64
}

func (p *plan) allowanceOf(own []quotaClaim, shared map[quotaKey]sharedQuota) *quotaAllowance {
	config := &p.spec.Clusters[own[0].key.cluster].Config
	a := &quotaAllowance{claims: own, burstWindow: time.Duration(config.QuotaWindows-1) * config.QuotaWindow / 2}
	for _, c := range own {
		x := shared[c.key]
		competitors := slices.DeleteFunc(slices.Clone(x.claims), func(other quotaClaim) bool { return &other.streams[0] == &c.streams[0] })
		left := make([]remainingShare, len(x.saturated))
		for k, period := range x.saturated {
			left[k] = remainingShare{period, 1 - p.quotaSecondsUsed(competitors, period)/period.to.Sub(period.from).Seconds()}
		}
		a.competitors, a.saturated = append(a.competitors, competitors), append(a.saturated, left)
	}
	return a
}

func (p *plan) streamsWhere(matches func(*stream) bool) (found []int) {
	for i := range p.streams {
		if matches(&p.streams[i]) {
			found = append(found, i)
		}
	}
	return found
}

// producerClaims returns a producer's quota claims for the streams selected by belongs.
func (p *plan) producerClaims(x *scenario.Producer, belongs func(*stream) bool) []quotaClaim {
	return p.newClaims(&x.Config.Quota, "producer_byte_rate", x.Config.Quota.Produce, requestProfile{
		streams: p.streamsWhere(belongs), cluster: p.spec.Topics[x.Topic].Cluster, isAdaptive: x.Keys.Count == 0 && x.Config.AdaptivePartitioner,
		partitionBytes: x.Config.BatchSize, maxRequestBytes: x.Config.MaxRequestSize, clientCount: 1,
	})
}

// groupClaims returns a group's quota claims. For a forwarding group they include its producer
// quota, because the group cannot read faster than it writes.
func (p *plan) groupClaims(group int) (all []quotaClaim) {
	g := &p.spec.Groups[group]
	if g.Config.Quota.LimitsConsumers() {
		h := requestProfile{cluster: g.Cluster, partitionBytes: g.Config.PartitionFetchMax, maxRequestBytes: g.Config.FetchMaxBytes, clientCount: max(1, g.Members)}
		for _, t := range g.Topics {
			h.streams = append(h.streams, p.byTopic[t]...)
		}
		all = p.newClaims(&g.Config.Quota, "consumer_byte_rate", g.Config.Quota.Fetch, h)
	}
	if g.Writer != nil && g.Writer.Config.Quota.LimitsProducers() {
		all = append(all, p.producerClaims(g.Writer, func(s *stream) bool { return s.forwarder == group })...)
	}
	return all
}

// newClaims returns a client's claims on its byte rate quota and its request time quota. Throttled
// requests grow to their maximum size, so the request time quota also limits bytes.
func (p *plan) newClaims(q *scenario.Quota, name string, bytes unit.ByteRate, h requestProfile) (all []quotaClaim) {
	busiest, partitions := p.busiestBrokerLoad(&h)
	if busiest == 0 {
		return nil
	}
	if bytes > 0 {
		all = append(all, quotaClaim{quotaKey{q.Of, name, h.cluster}, h.streams, float64(bytes) / busiest, 0})
	}
	if q.Request > 0 {
		size := max(p.streams[h.streams[0]].recordBytes, min(h.maxRequestBytes, h.partitionBytes*unit.Bytes(max(1, partitions/h.clientCount))))
		requests := q.Request / 100 / host.RequestThreadTime(p.spec.Clusters[h.cluster].Brokers[0].Hardware, size).Seconds()
		all = append(all, quotaClaim{quotaKey{q.Of, requestPercentageQuota, h.cluster}, h.streams, requests * float64(size) / busiest, q.Request})
	}
	return all
}

// busiestBrokerLoad returns the mean bytes per client record that go to the most loaded leader, and
// the number of the client's partitions per leader. Kafka assigns leaders round-robin, starting at
// a random broker (StripedReplicaPlacer).
func (p *plan) busiestBrokerLoad(h *requestProfile) (bytes float64, partitions int) {
	led, records := make([]float64, len(p.spec.Clusters[h.cluster].InitialBrokers())), 0.0
	first := map[int]int{} // by topic: round-robin position of its first partition
	for _, i := range h.streams {
		s, t := &p.streams[i], &p.spec.Topics[p.streams[i].topic]
		if _, seen := first[s.topic]; !seen {
			first[s.topic], partitions = partitions, partitions+t.Partitions
		}
		n := s.fraction * s.curve.Integral(s.curve.End())
		records += n
		for k := range t.Partitions {
			leader := (first[s.topic] + k) % len(led)
			if t.Assignment != nil {
				leader = t.Assignment[k][0] - 1
			}
			led[leader] += n * s.partitionShare(k) * float64(s.recordBytes)
		}
	}
	sum, leaders := 0.0, 0
	for _, n := range led {
		if n > 0 {
			bytes, sum, leaders = max(bytes, n), sum+n, leaders+1
		}
	}
	if leaders == 0 {
		return 0, 0
	}
	if h.isAdaptive {
		bytes = sum / float64(leaders)
	}
	return bytes / records, (partitions + leaders - 1) / leaders
}

// minAllowedRate returns the records per second that the client is allowed throughout a period.
// This is the share that competitors leave unused, but at least an equal share of the quota.
func (a *quotaAllowance) minAllowedRate(streams []stream, from, to sim.Time) float64 {
	least := math.Inf(1)
	for k := range a.claims {
		left := 1.0
		for _, competitor := range a.competitors[k] {
			for _, i := range competitor.streams {
				left -= streams[i].peakRate(from, to) / competitor.maxRate
			}
		}
		saturated := a.saturated[k]
		if at := sort.Search(len(saturated), func(i int) bool { return saturated[i].to > from }); at < len(saturated) && saturated[at].from < to {
			if x := saturated[at]; x.from <= from && to <= x.to {
				left = x.fraction
			} else {
				left = min(left, x.fraction)
			}
		}
		least = min(least, a.claims[k].maxRate*max(left, 1/float64(1+len(a.competitors[k]))))
	}
	return least
}
