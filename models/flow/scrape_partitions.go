package flow

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A history is all that happens to a partition in a day.
type history struct {
	*day
	first   []kafka.BrokerID // its replicas
	shifts  []shift
	blows   []blow
	reigns  []reign
	session time.Duration // until controllers notice that a broker is silent
	minISR  int
}

func (s *scraper) partition(d *day, p int32, reigns []reign) scrape.Partition {
	t, number := d.cluster.topicOf(p)
	topic := &d.spec.Topics[t]
	var shifts []shift
	for _, x := range d.cluster.shifts {
		if x.partition == p {
			shifts = append(shifts, x)
		}
	}
	h := history{d, d.cluster.placed[p], shifts, s.blows[p], reigns, d.spec.Clusters[topic.Cluster].Config.SessionTimeout, topic.EffectiveMinISR()}
	changes := h.changes()
	count := func(of func(*blow) (float64, time.Duration)) scrape.Line {
		return s.stepped(changes, func(at sim.Time) (total float64) {
			for i := range h.blows {
				if n, after := of(&h.blows[i]); h.blows[i].at.Add(after) <= at {
					total += math.Round(n)
				}
			}
			return total
		})
	}
	uncommitted, unappended := h.stalls(t)
	out := scrape.Partition{
		Topic: t, Number: number, Leader: s.stepped(changes, h.leader), InSync: s.stepped(changes, h.inSync), Adding: s.stepped(changes, h.adding),
		End: s.records(d, p, uncommitted), Appended: s.records(d, p, unappended),
		Preferred: s.stepped(changes, func(at sim.Time) float64 { return float64(h.placed(at)[0] - 1) }),
		Replicas:  s.stepped(changes, func(at sim.Time) float64 { return float64(len(h.placed(at))) }), MinISR: scrape.Flat(float64(h.minISR)),
		Shrinks: count(func(b *blow) (float64, time.Duration) { return b.Shrinks, b.Shrunk }),
		Expands: count(func(b *blow) (float64, time.Duration) { return b.Expands, b.Shrunk + b.UnderReplicated }),
		Unclean: count(func(b *blow) (float64, time.Duration) { return b.Unclean, b.Leaderless }),
	}
	size, kept := scrape.RecordBytes(d.spec, t), max(1, int(topic.Config.RetentionTime/s.run.Step))
	for _, b := range h.ever() {
		out.Copies = append(out.Copies, scrape.Copy{Node: int(b) - 1, Bytes: scrape.Flowing(func(k int) float64 {
			now, from := max(s.at(k), 0), max(k-kept, 0)
			if !slices.Contains(h.placed(now), b) {
				return math.NaN()
			}
			rate := size * (out.End.At(k) - out.End.At(from)) / max(now.Sub(max(s.at(from), 0)), time.Millisecond).Seconds()
			return math.Floor(d.spec.Keeps(t, rate, now.Sub(0), meanLog))
		})})
	}
	return out
}

// placed are the partition's replicas at a time.
func (h *history) placed(at sim.Time) []kafka.BrokerID {
	placed := h.first
	for i := range h.shifts {
		if h.shifts[i].at <= at {
			placed = h.shifts[i].to
		}
	}
	return placed
}

// adding is the number of replicas that a running reassignment adds to the partition.
func (h *history) adding(at sim.Time) float64 {
	for i := range h.shifts {
		if x := &h.shifts[i]; x.begun <= at && at < x.at {
			return float64(len(x.gains()))
		}
	}
	return 0
}

// ever are the brokers that have one at some time.
func (h *history) ever() []kafka.BrokerID {
	all := slices.Clone(h.first)
	for i := range h.shifts {
		all = append(all, h.shifts[i].to...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// changes are the times at which the partition's leader or ISR may change.
func (h *history) changes() (all []sim.Time) {
	for i := range h.blows {
		b := &h.blows[i]
		for _, after := range []time.Duration{0, h.session, b.Failover, b.Leaderless, b.Shrunk, b.Shrunk + b.UnderReplicated, b.Shrunk + b.UnderMinISR} {
			all = append(all, b.at.Add(after))
		}
	}
	for _, r := range h.reigns {
		all = append(all, r.from, r.to)
	}
	for i := range h.shifts {
		all = append(all, h.shifts[i].begun, h.shifts[i].at)
	}
	ever := h.ever()
	for i := range h.broken {
		if b := &h.broken[i]; slices.ContainsFunc(ever, func(x kafka.BrokerID) bool { return slices.Contains(b.brokers, x) }) {
			all = append(all, b.at, b.ends(), b.inSync())
		}
	}
	return all
}

// leader is who is registered as such at a time. One that has failed is until the next one is, or until controllers
// have fenced it and found no other.
func (h *history) leader(at sim.Time) float64 {
	for i := range h.blows {
		b := &h.blows[i]
		switch since := at.Sub(b.at); {
		case since < 0:
		case since >= h.session && since < b.Leaderless && b.Leaderless > 2*h.session:
			return scrape.NoLeader
		case since < max(b.Failover, b.Leaderless):
			return h.leader(b.at - 1)
		}
	}
	placed := h.placed(at)
	leader := placed[0]
	for _, r := range h.reigns {
		if r.from <= at && at < r.to && slices.Contains(placed, r.leader) {
			leader = r.leader
		}
	}
	if other := slices.IndexFunc(placed, func(b kafka.BrokerID) bool { return !isDown(h.broken, b, at) }); other >= 0 && isDown(h.broken, leader, at) {
		leader = placed[other]
	}
	return float64(leader - 1)
}

// inSync is the size of the ISR at a time: the replicas that are there, within what the prices say.
func (h *history) inSync(at sim.Time) float64 {
	placed := h.placed(at)
	least, most := len(placed), len(placed)
	for i := range h.blows {
		b := &h.blows[i]
		switch since := at.Sub(b.at) - b.Shrunk; {
		case since < 0:
		case since < b.UnderMinISR:
			least, most = 0, min(most, h.minISR-1)
		case since < b.UnderReplicated:
			least, most = min(least, h.minISR), min(most, len(placed)-1)
		}
	}
	there := len(placed)
	for _, x := range placed {
		if slices.ContainsFunc(h.broken, func(b breakage) bool { return b.at <= at && at < b.inSync() && slices.Contains(b.brokers, x) }) {
			there--
		}
	}
	return float64(min(max(there, least), most))
}

// stalls returns the periods in which the partition's high watermark does not advance, and those in
// which its leader does not append the records of a producer that does not use acks=all. With an ISR
// below min.insync.replicas, the high watermark stops but the leader still appends such records.
func (h *history) stalls(topic int) (uncommitted, unappended func(*stream) []span) {
	hasAcksAll := slices.ContainsFunc(h.byTopic[topic], func(i int) bool { return h.streams[i].config.Acks == scenario.AcksAll })
	var highWatermark, acksAll, others []span
	for i := range h.blows {
		b := &h.blows[i]
		writes := span{b.at.Add(b.Writes.From), b.at.Add(b.Writes.To)} // the longest stall of any producer
		belowMinISR := span{b.at.Add(b.Shrunk), b.at.Add(b.Shrunk).Add(b.UnderMinISR)}
		highWatermark, acksAll = append(highWatermark, writes, belowMinISR), append(acksAll, writes, belowMinISR)
		if hasAcksAll {
			writes.to = min(writes.to, b.at.Add(max(b.Failover, b.Leaderless)))
		}
		others = append(others, writes)
	}
	return func(*stream) []span { return highWatermark }, func(s *stream) []span {
		if s.config.Acks == scenario.AcksAll {
			return acksAll
		}
		return others
	}
}

// records counts the records that producers have offered to a partition. During one of its stalls,
// a stream adds nothing; it catches up when the stall ends.
func (s *scraper) records(d *day, p int32, stalls func(*stream) []span) scrape.Line {
	topic, number := d.cluster.topicOf(p)
	streams := d.byTopic[topic]
	shares, stalled := make([]float64, len(streams)), make([][]span, len(streams))
	for i, stream := range streams {
		shares[i] = d.streams[stream].share(number)
		stalled[i] = slices.SortedFunc(slices.Values(stalls(&d.streams[stream])), func(a, b span) int { return cmp.Compare(b.from, a.from) })
	}
	if len(streams) == 1 && len(stalled[0]) == 0 { // the common case, which is evaluated millions of times
		share, brought := shares[0], s.brought[streams[0]]
		return scrape.Flowing(func(k int) float64 { return math.Floor(share * brought[max(k, 0)]) })
	}
	return scrape.Flowing(func(k int) float64 {
		k = max(k, 0)
		total := 0.0
		for i, stream := range streams {
			until := s.at(k)
			for _, x := range stalled[i] { // latest first, so that overlapping stalls chain
				if x.from < until && until < x.to {
					until = x.from
				}
			}
			if until == s.at(k) {
				total += shares[i] * s.brought[stream][k]
			} else {
				total += shares[i] * d.streams[stream].records(0, max(until, 0))
			}
		}
		return math.Floor(total)
	})
}

// A groupScraper takes down where a group stands, as it goes through its day.
type groupScraper struct {
	*scraper
	seen      *scrape.Group
	next      int
	committed [][]float64 // by partition and scrape
	ages      []float64   // by member, at the scrape at hand: seconds since its last commit
	brought   []float64   // by stream, until then
	rates     []float64
}

// group begins to watch one; nil: nobody scrapes.
func (s *scraper) group(d *day, group int, g *readers) *groupScraper {
	if s == nil {
		return nil
	}
	x := &groupScraper{
		scraper: s, seen: &s.run.Groups[group], next: 1, committed: make([][]float64, len(g.parts)),
		ages: make([]float64, len(g.members)), brought: make([]float64, len(g.streams)), rates: make([]float64, len(g.streams)),
	}
	var deserted []span
	for _, gone := range d.deserted {
		if gone.cluster == g.spec.Cluster {
			deserted = append(deserted, span{gone.from, gone.to})
		}
	}
	x.seen.Served = s.during(deserted, 0, scrape.Flag(d.spec.Clusters[g.spec.Cluster].GroupsStart()))
	x.seen.Members, x.seen.Behind = scrape.Flat(float64(g.spec.Members)), scrape.Flat(0)
	for p := range g.parts {
		x.committed[p] = make([]float64, s.run.Count)
		partition := d.cluster.first[g.spec.Topics[g.parts[p].topic]] + g.parts[p].number
		x.seen.Reads = append(x.seen.Reads, scrape.Read{Partition: partition, Committed: dense(x.committed[p])})
	}
	return x
}

// until takes the scrapes that are due by the time up to which the group has worked, when its oldest record is so old.
func (x *groupScraper) until(g *readers, until sim.Time, age time.Duration) {
	for ; x != nil && x.next < x.run.Count && x.at(x.next) <= until; x.next++ {
		x.seen.Members.Add(x.next, float64(g.crew.Size()))
		x.seen.Behind.Add(x.next, age.Seconds())
		x.commits(g, x.at(x.next), until)
	}
}

// commits are the offsets that the group has committed at a time. Backlogs are known at the end of the step.
func (x *groupScraper) commits(g *readers, at, stepEnds sim.Time) {
	for i := range g.members {
		x.ages[i] = at.Sub(g.members[i].lastCommit(g, at)).Seconds()
	}
	for k := range g.streams {
		x.brought[k], x.rates[k] = g.streams[k].records(0, at), g.streams[k].rate(at)
	}
	for p := range g.parts {
		part := &g.parts[p]
		behind, waits := g.backlog(int32(p), stepEnds)
		end, offset := 0.0, -behind
		for k := range g.streams {
			s := &g.streams[k]
			if s.topic != part.topic {
				continue
			}
			share := s.share(part.number)
			if end += share * x.brought[k]; waits {
				offset += share * s.records(0, stepEnds)
			} else {
				offset += share * (x.brought[k] - x.rates[k]*x.ages[part.owner])
			}
		}
		before := x.committed[p][x.next-1]
		if offset < before+1 || waits && x.stands(part) { // sums of parts leave a little
			offset = before
		}
		x.committed[p][x.next] = math.Floor(min(offset, end))
	}
}

// stands reports whether nobody has committed an offset of a partition since the last scrape.
func (x *groupScraper) stands(part *readPart) bool {
	return part.since != sim.Never && part.since < x.at(x.next-1)
}
