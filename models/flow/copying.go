package flow

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

const (
	// copyStep is how often the load is sampled at most while replicas catch up.
	copyStep = time.Minute
	// leastCopying is the shortest catch-up or log recovery that is added to a fault. The sampled
	// incident already contains about as much.
	leastCopying = time.Second
	// longPause is the shortest broker_pause after which catching up is simulated. The effect of
	// shorter pauses depends on their exact length, so nothing may be added to them.
	longPause = 2 * time.Minute
)

// A catchUp is how long the returning replicas of one partition fetch until they are in sync.
type catchUp struct {
	partition int32
	takes     time.Duration // reaches beyond the end of the run if they do not catch up
}

// catchesUp reports whether the brokers return and then have to fetch what they missed.
func (b *breakage) catchesUp() bool {
	return b.away != scenario.Forever && (b.kind != scenario.BrokerPause || b.away >= longPause || b.replaced != nil)
}

// losesLogs reports whether the brokers return with empty disks.
func (b *breakage) losesLogs() bool { return b.replaced != nil || b.kind == scenario.DiskLoss }

// catchUpFrom returns the catch-up times of the partitions from p on.
func (b *breakage) catchUpFrom(p int32) []catchUp {
	i, _ := slices.BinarySearchFunc(b.catchUps, p, func(c catchUp, p int32) int { return cmp.Compare(c.partition, p) })
	return b.catchUps[i:]
}

// lacksIn is how long after the fault the replicas of the partitions from first to end-1 are all in sync again.
func (b *breakage) lacksIn(first, end int32) time.Duration {
	if b.away == scenario.Forever {
		return scenario.Forever
	}
	longest := time.Duration(0)
	for _, c := range b.catchUpFrom(first) {
		if c.partition >= end {
			break
		}
		longest = max(longest, c.takes)
	}
	return b.away + b.recovery + longest
}

// fetchesFrom is when the brokers of a breakage begin to fetch again.
func (c *cluster) fetchesFrom(b *breakage) sim.Time {
	if b.kind == scenario.BrokerPause && b.replaced == nil {
		return b.ends()
	}
	return b.recovered().Add(c.nodes[b.brokers[0]-1].Hardware.CleanLoad.Median)
}

// outagesAt returns for each broker, from 1, the breakage that keeps it from fetching at a time, or nil.
func (h *haulage) outagesAt(at sim.Time) []*breakage {
	all := make([]*breakage, len(h.carrier))
	for i := range h.broken {
		if b := &h.broken[i]; b.at <= at && at < h.cluster.fetchesFrom(b) {
			for _, x := range b.brokers {
				all[x] = b
			}
		}
	}
	return all
}

// missedBy returns the partitions of which the returning brokers of a job have to fetch something.
func (h *haulage) missedBy(j *job) (transits []transit) {
	b := j.returns
	written := h.byPartition(func(s *stream) float64 { return s.records(b.at, h.now) })
	before := h.outagesAt(h.now - 1)
	var hosted []int32
	for _, x := range b.brokers {
		hosted = append(hosted, h.carrier[x].hosts...)
	}
	slices.Sort(hosted)
	most := 0.0 // seconds that the backlog takes at the brokers' spare bandwidth
	for _, p := range slices.Compact(hosted) {
		if h.lostEverywhere(p, before) {
			h.emptied[p] = h.now
		}
		lacks := h.logSize(p)
		if h.emptied[p] > b.at { // only what was written since then is left to fetch
			lacks = min(lacks, h.load.inflow[p]*h.now.Sub(h.emptied[p]).Seconds())
		} else if !b.losesLogs() {
			lacks = min(lacks, written[p]*h.writableShare(p, b, before))
		}
		t := transit{shift: shift{partition: p, to: h.placed[p]}}
		for _, x := range t.to {
			switch earlier := h.lag(p, x); {
			case !slices.Contains(b.brokers, x):
				t.from = append(t.from, x)
			case earlier != nil: // the broker failed again while it was catching up
				earlier.lacks = max(earlier.lacks, lacks)
			default:
				t.copies = append(t.copies, newCopy{broker: x, lacks: lacks})
			}
		}
		hasSource := slices.ContainsFunc(t.to, func(x kafka.BrokerID) bool { return !slices.Contains(b.brokers, x) && h.isInSync(p, x) })
		if lacks >= 1 && len(t.copies) > 0 && hasSource {
			transits = append(transits, t)
			most += lacks / h.spare(t.copies[0].broker)
		}
	}
	if j.fault == nil && most < leastCopying.Seconds() {
		return nil
	}
	return transits
}

// lostEverywhere reports whether all replicas of a partition are down and return with empty disks.
func (h *haulage) lostEverywhere(p int32, outages []*breakage) bool {
	return !slices.ContainsFunc(h.placed[p], func(x kafka.BrokerID) bool { return outages[x] == nil || !outages[x].losesLogs() })
}

// writableShare is the share of a breakage during which a partition had enough replicas to accept writes.
func (h *haulage) writableShare(p int32, b *breakage, outages []*breakage) float64 {
	up, since := 0, b.at
	for _, x := range h.placed[p] {
		if outages[x] == nil {
			up++
		} else {
			since = max(since, outages[x].at)
		}
	}
	if h.acceptsWrites(p, up) {
		return 1
	}
	return float64(since-b.at) / float64(h.now-b.at)
}

// acceptsWrites reports whether so many in-sync replicas are enough for some producer of a partition.
func (d *day) acceptsWrites(p int32, inSync int) bool {
	topic, _ := d.cluster.topicOf(p)
	return inSync >= d.spec.Topics[topic].EffectiveMinISR() ||
		inSync > 0 && slices.ContainsFunc(d.byTopic[topic], func(i int) bool { return d.streams[i].config.Acks != scenario.AcksAll })
}

// leaderReturns reports whether a partition without a leader waits for a replica that will return with its log.
func (h *haulage) leaderReturns(p int32) bool {
	topic, _ := h.cluster.topicOf(p)
	return !h.spec.Topics[topic].Config.UncleanElection && slices.ContainsFunc(h.placed[p], func(x kafka.BrokerID) bool {
		b := h.load.outages[x]
		return h.lag(p, x) == nil && (b == nil || b.away != scenario.Forever && !b.losesLogs())
	})
}

// recordCatchUp stores in a job's breakage how long each partition took, when the job has finished or the load has ended.
func (h *haulage) recordCatchUp(j *job) {
	b := j.returns
	_, last := h.ends()
	b.copies, b.catchUps = 0, nil
	for i := range j.transits {
		t := &j.transits[i]
		if takes := min(t.at, last.Add(settles)).Sub(j.at); takes >= leastCopying {
			b.catchUps, b.copies = append(b.catchUps, catchUp{t.partition, takes}), max(b.copies, takes)
		}
	}
	if j.open > 0 {
		b.copies = scenario.Forever
	}
}
