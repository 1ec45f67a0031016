package consumers

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/baseline"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A randomQueue measures the lag and latency that random arrivals cause while a group keeps up on average. The peak
// of that lag differs between runs and grows with their length, so it cannot come from the short sample
// that all runs share (impact.GroupBaseline). The queue covers the periods that the group skips as
// lag-free, and adds nothing to the group's backlog. It shares its sources and its random stream with the group's
// drawnArrivals, so it does change which arrivals those draw later. Each load level gets a limited number of records.
type randomQueue struct {
	sources         []arrivalSource // one per consumed stream; nil if the sample provides the lag
	maxLevelRecords int
	levels          []drawnLag // indexed like the buckets of a baseline.LoadHistogram

	now                sim.Time
	waitingByPartition [][]sim.Time // creation times of the records that are not fetched yet
	members            []queueMember
	recordCount        int             // records that wait or are being processed
	arrivals           []backlog.Range // scratch buffer of draw
}

// A drawnLag holds the lag at one load level, weighted by time, and the latency of each record.
type drawnLag struct {
	lagTime, lagRecords stats.Sketch
	deliveryLatency     stats.Sketch
	recordCount         int
}

type queueMember struct {
	partitions    []int32
	nextPartition int        // index into partitions at which the next fetch begins
	fetched       []sim.Time // creation times of the current poll's records, followed by the fetch buffer
	oldest        sim.Time   // minimum of fetched
	polledCount   int        // 0 if the member is idle
	pollEnd       sim.Time
}

const (
	// maxQueueWork limits the records of a load level, multiplied by the members and partitions that each
	// record inspects. It takes about 20 ms.
	maxQueueWork = 1_000_000
	// minQueueCoverage is the number of peak waits that a level's records must span. A shorter simulation
	// says less than the sample, because it starts with an empty queue.
	minQueueCoverage = 10
)

// prepare gives a group a randomQueue, unless it is autoscaled, its members also wait for
// fetches or transactions, or it has too many records.
func (q *randomQueue) prepare(g *group, sources []arrivalSource, peakWait time.Duration) {
	c := &g.spec.Config
	records := maxQueueWork / (len(g.members) + len(g.partitions))
	hasTransactions := g.spec.Delivery == scenario.ExactlyOnce ||
		(c.ReadCommitted &&
			slices.ContainsFunc(g.streams, func(s consumedStream) bool { return s.Config.Transactional }))
	if g.autoscaler != nil || c.FetchMinBytes > 1 || hasTransactions ||
		g.typicalRate()*peakWait.Seconds()*minQueueCoverage > float64(records) {
		return
	}
	*q = randomQueue{
		sources: sources, maxLevelRecords: records,
		waitingByPartition: make([][]sim.Time, len(g.partitions)), members: make([]queueMember, len(g.members)),
	}
}

// draw simulates a lag-free period at the given load level.
func (q *randomQueue) draw(g *group, period timespan.Span, level int) {
	if q.sources == nil {
		return
	}
	for len(q.levels) <= level {
		q.levels = append(q.levels, drawnLag{})
	}
	lag := &q.levels[level]
	left := float64(q.maxLevelRecords - lag.recordCount)
	expected := g.recordsBetween(period.From, period.To)
	if left <= 0 {
		return
	}
	if expected > left {
		period.To = period.From.Add(timespan.Scale(period.To.Sub(period.From), left/expected))
	}
	q.resume(g, period.From)
	q.arrivals = q.arrivals[:0]
	for k := range q.sources {
		records := g.streams[k].unabortedRecordsBetween(period.From, period.To)
		g.drawn.drawRecords(g, &q.sources[k], k, period, records, func(l backlog.Range) {
			q.arrivals = append(q.arrivals, l)
		})
	}
	slices.SortStableFunc(q.arrivals, func(a, b backlog.Range) int { return int(a.From - b.From) })
	for _, l := range q.arrivals {
		q.advance(g, l.From, lag)
		q.waitingByPartition[l.Partition] = append(q.waitingByPartition[l.Partition], l.From)
		q.recordCount++
	}
	q.advance(g, period.To, lag)
	lag.recordCount += len(q.arrivals)
}

// resume copies the group's assignment. It also empties the queue if the group has simulated
// a backlog of its own in the meantime.
func (q *randomQueue) resume(g *group, at sim.Time) {
	if q.now != at {
		clear(q.waitingByPartition)
		clear(q.members)
		q.now = at
		q.recordCount = 0
	}
	for i := range q.members {
		m := &q.members[i]
		m.partitions = m.partitions[:0]
		if g.spec.IsShareGroup() {
			m.partitions = append(m.partitions, g.share.PartitionsInUse(int32(i))...)
		}
	}
	for p := 0; !g.spec.IsShareGroup() && p < len(g.partitions); p++ {
		if owner := g.partitions[p].ownerIndex; owner != noOwner {
			q.members[owner].partitions = append(q.members[owner].partitions, int32(p))
		}
	}
}

// advance runs the members' polls until the given time, and records the lag. As in the batch
// model, a record lags until its poll ends.
func (q *randomQueue) advance(g *group, until sim.Time, lag *drawnLag) {
	for q.now < until {
		next := until
		oldest := sim.Never
		for i := range q.members {
			m := &q.members[i]
			if m.polledCount == 0 || m.pollEnd <= q.now {
				q.poll(g, i, lag)
			}
			if m.polledCount > 0 {
				next = min(next, m.pollEnd)
				oldest = min(oldest, m.oldest)
			}
		}
		for _, waiting := range q.waitingByPartition {
			if len(waiting) > 0 {
				oldest = min(oldest, waiting[0])
			}
		}
		weight := next.Sub(q.now)
		lag.lagRecords.Add(int64(q.recordCount), uint64(weight))
		backlog.AddUniformDistribution(&lag.lagTime, q.now.Sub(min(oldest, q.now)), next.Sub(min(oldest, next)),
			float64(weight))
		q.now = next
	}
}

// poll ends a member's poll, and starts the next one if records are available.
func (q *randomQueue) poll(g *group, member int, lag *drawnLag) {
	m := &q.members[member]
	q.recordCount -= m.polledCount
	m.fetched = m.fetched[m.polledCount:]
	available := len(m.fetched)
	if available == 0 && q.recordCount > 0 {
		available = q.fetch(g, m)
	}
	m.polledCount = min(available, int(g.maxPollRecords()))
	if m.polledCount > 0 {
		m.oldest = slices.Min(m.fetched)
		m.pollEnd = q.now.Add(g.drawn.drawPollTime(g, &g.members[member], q.now, float64(m.polledCount)))
		rounds := func(records int) float64 { return math.Ceil(float64(records) / g.processingCost.threadCount) }
		for k, createdAt := range m.fetched[:m.polledCount] { // Latency ends with the record, not with its poll.
			processedAt := q.now.Add(timespan.Scale(m.pollEnd.Sub(q.now), rounds(k+1)/rounds(m.polledCount)))
			lag.deliveryLatency.Add(int64(processedAt.Sub(createdAt)), 1)
		}
	}
}

// fetch fills a member's buffer, and returns the number of records that its next poll can
// get. A share consumer acquires up to max.poll.records from each broker, and starts with the first response.
func (q *randomQueue) fetch(g *group, m *queueMember) (available int) {
	fetches := len(m.partitions)
	limit := math.MaxInt
	if g.spec.IsShareGroup() {
		fetches = g.share.ConcurrentFetches()
		limit = int(g.maxPollRecords())
	}
	for k := 0; k < len(m.partitions) && fetches > 0; k++ {
		m.nextPartition = (m.nextPartition + 1) % len(m.partitions)
		waiting := &q.waitingByPartition[m.partitions[m.nextPartition]]
		if n := min(len(*waiting), limit); n > 0 {
			m.fetched = append(m.fetched, (*waiting)[:n]...)
			*waiting = (*waiting)[n:]
			fetches--
			if available == 0 || !g.spec.IsShareGroup() {
				available += n
			}
		}
	}
	return available
}

// withDrawnLag returns the baseline of a load level with the lag and latency of the group's randomQueue, if it has any.
func (q *randomQueue) withDrawnLag(b baseline.Weighted, level int) baseline.Weighted {
	if level >= len(q.levels) || q.levels[level].lagTime.Count() == 0 {
		return b
	}
	drawn := *b.Baseline
	committed := new(stats.Sketch)
	committed.MergeScaled(drawn.CommittedLag, b.MemberCountRatio, float64(drawn.CommittedLag.Count()))
	drawn.LagTime = &q.levels[level].lagTime
	drawn.LagRecords = &q.levels[level].lagRecords
	drawn.CommittedLag = committed
	if latency := &q.levels[level].deliveryLatency; latency.Count() > 0 {
		// The queue omits the time from the producer to the consumer, which the sample's fastest record includes.
		drawn.DeliveryLatency = new(stats.Sketch)
		baseline.MergeWithOffset(drawn.DeliveryLatency, latency,
			float64(max(0, b.Baseline.DeliveryLatency.Min()-latency.Min())))
	}
	drawn.MemberCount *= b.MemberCountRatio
	b.Baseline = &drawn
	b.MemberCountRatio = 1
	return b
}
