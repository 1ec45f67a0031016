package flow

import (
	"math"
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A quotaUsage describes one client's use of one quota. Each broker enforces quotas independently,
// so the broker that receives the most of the client's records determines the limit.
type quotaUsage struct {
	key                    quotaKey
	streamIndexes          []int   // record streams that the client writes or reads
	maxRecordsPerSecond    float64 // records/s allowed if no other client shares the quota
	requestPercentageLimit float64 // value of a request_percentage quota, in percent of one thread
}

// A quotaKey identifies a quota by its entity, its Kafka setting name and its cluster.
type quotaKey struct {
	entity, settingName string
	cluster             int
}

// A quotaAllowance determines how many records per second quotas let a client write or read.
type quotaAllowance struct {
	usages                  []quotaUsage
	competingUsages         [][]quotaUsage        // for each entry of usages: other clients that share the quota
	saturatedPeriodsByQuota [][]unusedQuotaPeriod // for each entry of usages: periods in which the quota is saturated, sorted by time
	// burstWindow is how many seconds' worth of unused quota a client can spend in a burst. A
	// broker lets a client use the budget of all quota windows at once, and then throttles it until
	// that burst has left the windows. On average, the client can therefore exceed its quota by
	// half the total length of the windows.
	burstWindow time.Duration
}

// A throttledRequestShape describes the size and distribution of a client's requests while the
// client is throttled.
type throttledRequestShape struct {
	streamIndexes           []int
	cluster                 int
	usesAdaptivePartitioner bool       // the producer prefers brokers that are not throttling it
	bytesPerPartition       unit.Bytes // bytes per partition in one request
	maxRequestBytes         unit.Bytes // size limit of one request
	clientCount             int        // number of clients that divide a broker's partitions among themselves
}

// addQuotas computes the allowance of every client with a quota and throttles the producers that
// exceed theirs.
func (p *precomputedScenario) addQuotas() {
	producerCount := len(p.producers)
	usages := make([][]quotaUsage, producerCount+len(p.spec.Groups))
	for i := range p.producers {
		if w := &p.producers[i]; w.spec.Config.Quota.LimitsProducers() {
			usages[i] = p.producerQuotaUsages(w.spec, w.clusterIndex, func(s *recordstream.Stream) bool { return s.ProducerClientIndex == i })
		}
	}
	for g := range p.spec.Groups {
		usages[producerCount+g] = p.groupQuotaUsages(g)
	}
	shared := p.indexUsagesByQuota(usages)
	p.groupQuotas = make([]*quotaAllowance, len(p.spec.Groups))
	for i, all := range usages {
		switch {
		case len(all) == 0:
		case i < producerCount:
			p.addQuotaWarnings("producer "+p.producers[i].spec.Name, all)
			p.throttleProducer(i, p.newQuotaAllowance(all, shared))
		default:
			p.addQuotaWarnings("group "+p.spec.Groups[i-producerCount].Name, all)
			p.groupQuotas[i-producerCount] = p.newQuotaAllowance(all, shared)
		}
	}
}

// A sharedQuota holds the usages of one quota by all clients, and the periods in which the quota is
// saturated.
type sharedQuota struct {
	usages           []quotaUsage
	saturatedPeriods []timespan.Span // periods in which the clients together exceed the quota; nil if it has only one client
}

func (p *precomputedScenario) indexUsagesByQuota(usages [][]quotaUsage) map[quotaKey]sharedQuota {
	all, shared := slices.Concat(usages...), map[quotaKey]sharedQuota{}
	for _, c := range all {
		shared[c.key] = sharedQuota{usages: append(shared[c.key].usages, c)}
	}
	for _, c := range all {
		if x := shared[c.key]; len(x.usages) > 1 && x.saturatedPeriods == nil {
			shared[c.key] = sharedQuota{x.usages, p.saturatedPeriods(x.usages)}
		}
	}
	return shared
}

// quotaSecondsUsed returns how many seconds' worth of a quota the given clients use during a
// period.
func (p *precomputedScenario) quotaSecondsUsed(usages []quotaUsage, x timespan.Span) (seconds float64) {
	for _, c := range usages {
		for _, i := range c.streamIndexes {
			seconds += p.streams[i].RecordsBetween(x.From, x.To) / c.maxRecordsPerSecond
		}
	}
	return seconds
}

// saturatedPeriods returns the periods in which a shared quota is saturated. A period starts when
// the clients together exceed the quota, and ends when their backlog is cleared.
func (p *precomputedScenario) saturatedPeriods(usages []quotaUsage) []timespan.Span {
	_, last := p.loadAndRunEnd()
	all, backlogSeconds, step := []timespan.Span{}, 0.0, max(time.Second, p.spec.Duration/(24*60*6))
	for at := sim.Time(0); at < last; at = at.Add(step) {
		x, before := timespan.Span{From: at, To: at.Add(step)}, backlogSeconds
		switch backlogSeconds = max(0, backlogSeconds+p.quotaSecondsUsed(usages, x)-step.Seconds()); {
		case before > 0:
			all[len(all)-1].To = x.To
		case backlogSeconds > 0:
			all = append(all, x)
		}
	}
	return all
}

// An unusedQuotaPeriod holds the fraction of a shared quota that other clients leave unused while
// the quota is saturated. The other clients are assumed to transfer all their records of that
// period, although with a delay.
type unusedQuotaPeriod struct {
	timespan.Span
	unusedFraction float64
}

func (p *precomputedScenario) newQuotaAllowance(own []quotaUsage, shared map[quotaKey]sharedQuota) *quotaAllowance {
	config := &p.spec.Clusters[own[0].key.cluster].Config
	a := &quotaAllowance{usages: own, burstWindow: time.Duration(config.QuotaWindows-1) * config.QuotaWindow / 2}
	for _, c := range own {
		x := shared[c.key]
		competitors := slices.DeleteFunc(slices.Clone(x.usages), func(other quotaUsage) bool { return &other.streamIndexes[0] == &c.streamIndexes[0] })
		left := make([]unusedQuotaPeriod, len(x.saturatedPeriods))
		for k, period := range x.saturatedPeriods {
			left[k] = unusedQuotaPeriod{period, 1 - p.quotaSecondsUsed(competitors, period)/period.To.Sub(period.From).Seconds()}
		}
		a.competingUsages, a.saturatedPeriodsByQuota = append(a.competingUsages, competitors), append(a.saturatedPeriodsByQuota, left)
	}
	return a
}

func (p *precomputedScenario) streamsWhere(matches func(*recordstream.Stream) bool) (found []int) {
	for i := range p.streams {
		if matches(&p.streams[i]) {
			found = append(found, i)
		}
	}
	return found
}

// producerQuotaUsages returns the quotas that apply to a producer in one cluster. The function
// belongs selects the record streams that the producer writes there.
func (p *precomputedScenario) producerQuotaUsages(x *scenario.Producer, cluster int, belongs func(*recordstream.Stream) bool) []quotaUsage {
	return p.newQuotaUsages(&x.Config.Quota, "producer_byte_rate", x.Config.Quota.Produce, throttledRequestShape{
		streamIndexes: p.streamsWhere(belongs), cluster: cluster, usesAdaptivePartitioner: x.Keys.Count == 0 && x.Config.AdaptivePartitioner,
		bytesPerPartition: x.Config.BatchSize, maxRequestBytes: x.Config.MaxRequestSize, clientCount: 1,
	})
}

// groupQuotaUsages returns the quotas that a consumer group uses. For a forwarding group they
// include its producer quota, because the group cannot read faster than it writes.
func (p *precomputedScenario) groupQuotaUsages(group int) (all []quotaUsage) {
	g := &p.spec.Groups[group]
	if g.Config.Quota.LimitsConsumers() {
		h := throttledRequestShape{cluster: g.Cluster, bytesPerPartition: g.Config.PartitionFetchMax, maxRequestBytes: g.Config.FetchMaxBytes, clientCount: max(1, g.Members)}
		for _, t := range g.Topics {
			h.streamIndexes = append(h.streamIndexes, p.streamIndexesByTopic[t]...)
		}
		all = p.newQuotaUsages(&g.Config.Quota, "consumer_byte_rate", g.Config.Quota.Fetch, h)
	}
	if g.Writer != nil && g.Writer.Config.Quota.LimitsProducers() {
		all = append(all, p.producerQuotaUsages(g.Writer, p.spec.Topics[g.Writer.Topic].Cluster, func(s *recordstream.Stream) bool { return s.ForwardingGroupIndex == group })...)
	}
	return all
}

// newQuotaUsages returns a client's usages of its byte rate quota and its request time quota.
// Throttled requests grow to their maximum size, so the request time quota also limits bytes.
func (p *precomputedScenario) newQuotaUsages(q *scenario.Quota, name string, bytes unit.ByteRate, h throttledRequestShape) (all []quotaUsage) {
	busiest, partitions := p.busiestBrokerLoad(&h)
	if busiest == 0 {
		return nil
	}
	if bytes > 0 {
		all = append(all, quotaUsage{quotaKey{q.Of, name, h.cluster}, h.streamIndexes, float64(bytes) / busiest, 0})
	}
	if q.Request > 0 {
		size := max(p.streams[h.streamIndexes[0]].MeanRecordBytes, min(h.maxRequestBytes, h.bytesPerPartition*unit.Bytes(max(1, partitions/h.clientCount))))
		requests := q.Request / 100 / host.RequestThreadTime(p.spec.Clusters[h.cluster].Brokers[0].Hardware, size).Seconds()
		all = append(all, quotaUsage{quotaKey{q.Of, requestPercentageQuota, h.cluster}, h.streamIndexes, requests * float64(size) / busiest, q.Request})
	}
	return all
}

// busiestBrokerLoad returns the mean bytes per client record that go to the most loaded leader, and
// the number of the client's partitions per leader. Kafka assigns leaders round-robin, starting at
// a random broker (StripedReplicaPlacer).
func (p *precomputedScenario) busiestBrokerLoad(h *throttledRequestShape) (bytes float64, partitions int) {
	led, records := make([]float64, len(p.spec.Clusters[h.cluster].InitialBrokers())), 0.0
	first := map[int]int{} // round-robin position of each topic's first partition
	for _, i := range h.streamIndexes {
		s, t := &p.streams[i], &p.spec.Topics[p.streams[i].TopicIndex]
		if _, seen := first[s.TopicIndex]; !seen {
			first[s.TopicIndex], partitions = partitions, partitions+t.Partitions
		}
		n := s.FractionOfProducerRate * s.RateCurve().Integral(s.RateCurve().End())
		records += n
		for k := range t.Partitions {
			leader := (first[s.TopicIndex] + k) % len(led)
			if t.Assignment != nil {
				leader = t.Assignment[k][0] - 1
			}
			led[leader] += n * s.RecordFractionOfPartition(k) * float64(s.MeanRecordBytes)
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
	if h.usesAdaptivePartitioner {
		bytes = sum / float64(leaders)
	}
	return bytes / records, (partitions + leaders - 1) / leaders
}

// minAllowedRate returns the records per second that the client is allowed throughout a period.
// This is the share that competitors leave unused, but at least an equal share of the quota.
func (a *quotaAllowance) minAllowedRate(streams []recordstream.Stream, from, to sim.Time) float64 {
	least := math.Inf(1)
	for k := range a.usages {
		left := 1.0
		for _, competitor := range a.competingUsages[k] {
			for _, i := range competitor.streamIndexes {
				left -= streams[i].PeakRate(from, to) / competitor.maxRecordsPerSecond
			}
		}
		saturated := a.saturatedPeriodsByQuota[k]
		if at := sort.Search(len(saturated), func(i int) bool { return saturated[i].To > from }); at < len(saturated) && saturated[at].From < to {
			if x := saturated[at]; x.From <= from && to <= x.To {
				left = x.unusedFraction
			} else {
				left = min(left, x.unusedFraction)
			}
		}
		least = min(least, a.usages[k].maxRecordsPerSecond*max(left, 1/float64(1+len(a.competingUsages[k]))))
	}
	return least
}
