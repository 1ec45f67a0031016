package flow

import (
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/nodes"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A day is one replication.
type day struct {
	*plan
	streams    []stream // the plan's, with what this replication drops
	ctx        context.Context
	market     *impact.Market
	seed       uint64
	cluster    cluster
	draws      rng.Stream // of incidents
	price      int        // which simulated one the first has, from 1; 0: a drawn one
	writers    []writer   // the plan's, with what they do
	waits      []unanswered
	unsent     [][]unanswered // by group: of the copies that it writes
	topics     []tally.Topic
	groups     []*readers
	nodes      *nodes.Pools // that their members run on
	alike      []*readers   // groups that always kept up, each another way
	troubles   [][]trouble  // by group
	fencings   float64
	lost       []lostRecords // by producer
	amiss      []amiss
	first      *Drawn
	broken     []breakage
	deserted   []desertion
	surges     []surge
	served     served
	contention [][contentionKinds]contention // by topic; nil if no replica had to catch up
	work       tally.Operations
	warnings   []string
	scraper    *scraper // nil: nobody scrapes

	leaderless, underMinISR, unavailable countedUntil
}

// lostRecords are what incidents did to a producer's records, and how many acknowledged ones they can cost at most.
type lostRecords struct{ acked, truncated, phantom, written, unconfirmed, atRisk float64 }

func (p *plan) newDay(ctx context.Context, market *impact.Market, seed uint64) *day {
	own := *p
	own.spec = failures.Of(p.spec, seed)
	p = &own
	d := &day{
		plan: p, streams: slices.Clone(p.streams), ctx: ctx, market: market, seed: seed, cluster: place(p.spec, seed),
		draws:   rng.New(seed, "incidents", "draws"),
		writers: slices.Clone(p.writers), lost: make([]lostRecords, len(p.spec.Producers)),
		topics: make([]tally.Topic, len(p.spec.Topics)), troubles: make([][]trouble, len(p.spec.Groups)), groups: make([]*readers, len(p.spec.Groups)),
		unsent: make([][]unanswered, len(p.spec.Groups)), nodes: nodes.New(p.spec, 0),
	}
	for t := range d.topics {
		d.topics[t].Failover = new(stats.Sketch)
	}
	return d
}

// breakBrokers lets the brokers' faults happen.
func (d *day) breakBrokers() error {
	d.findTargets()
	for _, x := range incidents(d.broken, &d.cluster) {
		if err := d.meet(&x); err != nil {
			return err
		}
	}
	if err := d.handOver(); err != nil {
		return err
	}
	d.countReturns()
	d.answer()
	return nil
}

// findTargets finds whom faults hit. That depends on where partitions have moved by then, moves wait for brokers that are
// gone, and both fill disks: each is gone through again with what the others have found.
func (d *day) findTargets() {
	find := func(full []breakage) {
		targets := rng.New(d.seed, "faults", "random targets")
		d.broken, d.warnings = d.breakages(full, &targets)
		d.moveData()
	}
	find(nil)
	if len(d.cluster.shifts) > 0 && len(d.broken) > 0 {
		find(nil)
	}
	if d.spec.DisksHaveSize() {
		if full := d.fillDisks(); len(full) > 0 {
			find(full)
		}
	}
}

// draw picks one of the incidents that a price has simulated.
func (d *day) draw() int {
	n := d.draws.IntN(d.market.Incidents())
	if d.price > 0 {
		n, d.price = (d.price-1)%d.market.Incidents(), 0
	}
	return n
}

// meet takes what the truth model says of an incident into the day.
func (d *day) meet(x *incident) error {
	at := x.breakages[0].at
	d.cluster.at(at)
	draw := d.draw()
	classes, numbers := x.classes(&d.cluster)
	told := false
	for len(classes) > 0 {
		topic, n := classes[0].topic, 1
		for n < len(classes) && classes[n].topic == topic {
			n++
		}
		first := int32(d.cluster.first[topic])
		end := first + int32(d.spec.Topics[topic].Partitions)
		faults, brokers := x.faults(numbers, first, end)
		ask := impact.Incident{Topic: topic, Faults: faults, Brokers: brokers, Rate: d.rateOf(topic, at), Kept: min(d.past+at.Sub(0), d.spec.Topics[topic].Config.RetentionTime), Rack: x.rack(&d.cluster)}
		ask.Classes, ask.Led = d.hit(classes[:n])
		if d.first == nil {
			d.first = &Drawn{ask, draw}
		}
		outcomes, err := d.market.Outcomes(d.ctx, ask, draw)
		if err != nil {
			return err
		}
		if !told {
			fencings, err := d.market.Fencings(d.ctx, ask, draw)
			if err != nil {
				return err
			}
			d.fencings += float64(fencings) * float64(x.brokerCount()) / float64(max(1, brokers))
			told = true
		}
		for i := range outcomes {
			d.risk(x, &classes[i])
			classes[i].early = x.early(&d.cluster, classes[i].partitions, first, end)
		}
		if err := d.resampleOffline(x, &ask, numbers, classes[:n], outcomes, draw); err != nil {
			return err
		}
		for i := range outcomes {
			d.suffer(at, &classes[i], &outcomes[i], d.elsewhere(classes[:n], outcomes, i), draw)
		}
		d.waitBehind(at, classes[:n], outcomes)
		d.succeed(x, classes[:n], outcomes)
		d.desert(x, outcomes)
		classes = classes[n:]
	}
	return nil
}

// hit is which partitions of a topic an incident hits, and the share of all that its brokers lead.
func (d *day) hit(classes []hitClass) (hit []impact.Class, led float64) {
	for i := range classes {
		c := &classes[i]
		if hit = append(hit, c.class); c.class[0] != 0 {
			led += float64(len(c.partitions)) / float64(d.spec.Topics[c.topic].Partitions)
		}
	}
	return hit, led
}

// rateOf is how many records a second a partition of a topic gets, on average.
func (d *day) rateOf(topic int, at sim.Time) unit.Rate {
	sum := 0.0
	for _, i := range d.byTopic[topic] {
		sum += d.streams[i].rate(at)
	}
	return unit.Rate(sum / float64(d.spec.Topics[topic].Partitions))
}

// elsewhere is after how long a topic takes writes in partitions of other classes than one.
func (d *day) elsewhere(classes []hitClass, outcomes []impact.Outcome, one int) time.Duration {
	hit, soonest := 0, scenario.Forever
	for i := range classes {
		hit += len(classes[i].partitions)
		if i != one {
			soonest = min(soonest, outcomes[i].Writes.To)
		}
	}
	if hit < d.spec.Topics[classes[one].topic].Partitions {
		return 0
	}
	return soonest
}

// suffer takes an outcome into the partitions of its class. Others take writes elsewhere, after so long.
func (d *day) suffer(at sim.Time, class *hitClass, o *impact.Outcome, elsewhere time.Duration, draw int) {
	t, n := &d.topics[class.topic], float64(len(class.partitions))
	ends, last := d.ends()
	slowest := o.UnderReplicated
	if o.Leaderless >= last.Sub(at) {
		t.Unelected = max(t.Unelected, last.Sub(at))
	}
	for _, x := range []struct {
		lasts *time.Duration
		after time.Duration
	}{{&o.Leaderless, 0}, {&o.Unavailable, 0}, {&o.UnderReplicated, o.Shrunk}, {&o.UnderMinISR, o.Shrunk}} {
		*x.lasts = min(*x.lasts, max(0, ends.Sub(at)-x.after)) // what is for good is counted while there is load
	}
	o.Writes.To = min(o.Writes.To, last.Sub(at)+1) // and records wait beyond the end
	t.Leaderless += times(o.Leaderless, n) - d.leaderless.overlap(class.partitions, at, o.Leaderless)
	t.UnderMinISR += times(o.UnderMinISR, n) - d.underMinISR.overlap(class.partitions, at.Add(o.Shrunk), o.UnderMinISR)
	t.Unavailable += times(o.Unavailable, n) - d.unavailable.overlap(class.partitions, at, o.Unavailable)
	if o.Failover > 0 {
		t.Failover.Add(int64(o.Failover), uint64(len(class.partitions)))
	}
	t.Clean += whole(o.Clean * n)
	t.Unclean += whole(o.Unclean * n)
	t.Shrinks += whole(o.Shrinks * n)
	t.Expands += whole(o.Expands * n)
	d.note(tally.LineLeaderless, at, o.Leaderless, len(class.partitions))
	d.note(d.places.UnderMinISR(), at.Add(o.Shrunk), o.UnderMinISR, len(class.partitions))
	around := d.detourOf(at, class, o, elsewhere)
	for i, p := range class.partitions {
		own := o
		if class.early != nil && slowest != scenario.Forever {
			own = new(*o)
			own.UnderReplicated = min(o.UnderReplicated, max(slowest-class.early[i], o.UnderMinISR))
		}
		t.UnderReplicated += own.UnderReplicated
		d.note(tally.LineUnderReplicated, at.Add(o.Shrunk), own.UnderReplicated, 1)
		t.Stall = max(t.Stall, d.wait(p, span{at.Add(o.Writes.From), at.Add(o.Writes.To)}, around))
		tail := float64(o.Tail.Draw(d.draws.Float64()))
		d.lose(p, class.kept, at, at.Add(max(0, o.UnderReplicated-o.Leaderless)), lostRecords{acked: o.LostAcked + tail, truncated: o.Truncated + tail, phantom: o.Phantom, written: o.Duplicated})
		d.loseUnconfirmed(p, at, o.LostUnconfirmed)
		d.withhold(p, at, own, draw)
	}
}

// note counts partitions in a time line for a while.
func (d *day) note(line int, from sim.Time, lasts time.Duration, partitions int) {
	x := amiss{line, from, from.Add(lasts), partitions}
	if n := len(d.amiss); n > 0 && d.amiss[n-1].line == line && d.amiss[n-1].from == from && d.amiss[n-1].to == x.to {
		d.amiss[n-1].partitions += partitions
	} else if lasts > 0 {
		d.amiss = append(d.amiss, x)
	}
}

func times(d time.Duration, n float64) time.Duration { return time.Duration(float64(d) * n) }

func whole(v float64) int64 { return int64(v + 0.5) }

// hears is about how long it takes a client to hear that controllers have taken a partition's
// leader for dead: it asks again at once where a request has failed.
const hears = time.Second

// wait notes that writes to a partition had no answer for a while, and says for how long a record
// waited. Clients that choose partitions themselves write to others from the time of the detour on.
func (d *day) wait(p int32, gap span, others detour) (longest time.Duration) {
	topic, number := d.cluster.topicOf(p)
	for i := range d.streams {
		s := &d.streams[i]
		if s.topic != topic {
			continue
		}
		until, waited := gap.to, gap.to.Sub(gap.from)
		if around := others.begins(&d.spec.Producers[s.producer]); around < gap.to {
			until = around
			if limit := s.config.DeliveryTimeout; limit != scenario.Forever {
				waited = min(waited, until.Sub(gap.from)+limit)
			}
		}
		d.noteWait(unanswered{gap, until, i, s.share(number)})
		if !s.moves { // standStill tells, when it is known who writes where
			longest = max(longest, waited)
		}
	}
	return longest
}

// noteWait notes records that have no answer for those who write them.
func (d *day) noteWait(x unanswered) {
	if group := d.streams[x.stream].router; group != nobody {
		d.unsent[group] = append(d.unsent[group], x)
		return
	}
	d.waits = append(d.waits, x)
}

// lose shares what became of a partition's records among those who write to it. Acknowledged ones are lost to those
// whose settings do not keep them, if there are any.
func (d *day) lose(p int32, kept []bool, at, last sim.Time, o lostRecords) {
	if o == (lostRecords{}) {
		return
	}
	topic, number := d.cluster.topicOf(p)
	sum, losers := 0.0, 0.0
	for i := range d.streams {
		if s := &d.streams[i]; s.topic == topic {
			writes := s.share(number) * s.rate(at)
			sum += writes
			if !kept[i] {
				losers += writes
			}
		}
	}
	for i := range d.streams {
		s := &d.streams[i]
		if s.topic != topic || sum == 0 {
			continue
		}
		l, writes := &d.lost[s.producer], s.share(number)*s.rate(at)
		part, loses := writes/sum, writes/sum
		if losers > 0 {
			if loses = writes / losers; kept[i] {
				loses = 0
			}
		}
		if brought := s.share(number) * (s.records(0, last) + s.rate(at)*d.past.Seconds()); loses*o.acked > brought { // a price has written for longer
			loses = brought / o.acked
			part = min(part, loses)
		}
		l.acked += loses * o.acked
		l.truncated += loses * o.truncated
		l.phantom += part * o.phantom
		l.written += part * o.written
	}
}

// loseUnconfirmed divides a partition's lost records among the producers that write to it with acks=0.
func (d *day) loseUnconfirmed(p int32, at sim.Time, records float64) {
	if records == 0 {
		return
	}
	topic, number := d.cluster.topicOf(p)
	rates, total := make([]float64, len(d.byTopic[topic])), 0.0
	for k, i := range d.byTopic[topic] {
		if s := &d.streams[i]; s.config.Acks == scenario.AcksNone {
			rates[k] = s.share(number) * s.rate(at)
			total += rates[k]
		}
	}
	for k, i := range d.byTopic[topic] {
		if rates[k] > 0 {
			d.lost[d.streams[i].producer].unconfirmed += records * rates[k] / total
		}
	}
}

// withhold keeps a partition's records from the groups that read it.
func (d *day) withhold(p int32, at sim.Time, o *impact.Outcome, draw int) {
	d.scraper.hit(p, at, o)
	topic, number := d.cluster.topicOf(p)
	reader := 0
	for g := range d.spec.Groups {
		first := 0
		for _, t := range d.spec.Groups[g].Topics {
			if t != topic {
				first += d.spec.Topics[t].Partitions
				continue
			}
			if reader < len(o.Reads) {
				if x, some := d.troubleOf(at, &o.Reads[reader], o.Writes.To); some {
					x.partition, x.draw, x.lost, x.copies = int32(first+number), draw, max(x.lost, d.givenUp(topic, at.Add(o.Writes.To))), d.copied(topic)
					d.troubles[g] = append(d.troubles[g], x)
				}
			}
			reader++
			break
		}
	}
}

// copied reports whether all that comes to a topic is what groups copy into it.
func (d *day) copied(topic int) bool {
	return !slices.ContainsFunc(d.byTopic[topic], func(i int) bool { return d.streams[i].router == nobody })
}

// givenUp is until when what a topic's producers offer never comes, as they give it up before it is
// taken again; or the run ends before. Who copies offers it again.
func (d *day) givenUp(topic int, back sim.Time) sim.Time {
	if _, last := d.ends(); back > last {
		return back
	}
	longest := time.Duration(0)
	for _, i := range d.byTopic[topic] {
		if longest = max(longest, d.streams[i].config.DeliveryTimeout); d.streams[i].router != nobody {
			longest = scenario.Forever
		}
	}
	return back.Add(-longest)
}

// troubleOf is what the readers of one group meet in a partition; false: nothing that
// they would notice. Where they had not read all that a leader had when it fell silent, that waits until
// they have an answer, and nothing else but what they wait for anyway.
func (d *day) troubleOf(at sim.Time, r *impact.Read, written time.Duration) (x trouble, some bool) {
	x, some = waitsOf(at, r.Readers, r.Lags, written)
	if r.Unread.None() {
		return x, some
	}
	n := r.Unread.Draw(d.draws.Float64())
	if n == 0 {
		return x, some
	}
	silent, some := waitsOf(at, r.Silences, nil, written)
	silent.unread, silent.lost = float64(n), min(x.from, at.Add(written))
	return silent, some
}

// waitsOf is for how long readers wait.
func waitsOf(at sim.Time, readers, lags []impact.Span, written time.Duration) (x trouble, some bool) {
	x.from, x.hidden = sim.Never, sim.Never
	for i, reader := range readers {
		if reader.To <= reader.From {
			continue
		}
		x.from, x.hidden = min(x.from, at.Add(reader.From)), min(x.hidden, at.Add(reader.To))
		back := comeback{at: at.Add(reader.To)}
		if i < len(lags) && lags[i].To > 0 {
			back.visible = at.Add(lags[i].From)
		}
		x.ready = append(x.ready, back)
	}
	if len(x.ready) == 0 {
		return x, false
	}
	if back := at.Add(written); back > x.from { // what is not written yet nobody can see
		x.hidden = min(x.hidden, back)
	}
	return x, true
}

// waitBehind lets whole partitions wait at acks=all: a broker answers the requests of one
// connection in turn, so that a client waits for all that it has sent to the leader of one
// that waits (shared design, "the truth model gives times").
func (d *day) waitBehind(at sim.Time, classes []hitClass, outcomes []impact.Outcome) {
	topic := classes[0].topic
	until := make([]impact.Span, len(d.cluster.hosts)) // by leader
	hit := map[int32]bool{}
	for i := range classes {
		for _, p := range classes[i].partitions {
			hit[p] = true
			wait, leader := outcomes[i].Writes, &until[d.cluster.leads(p, at)-1]
			if outcomes[i].UnderMinISR > 0 { // it refuses new writes at once, and clients give up what it has taken before
				wait.To = min(wait.To, wait.From+d.patience(topic))
			}
			if classes[i].class[0] == 0 && wait.To > leader.To {
				*leader = wait
			}
		}
	}
	for i := range d.streams {
		s := &d.streams[i]
		if s.topic != topic || s.config.Acks != scenario.AcksAll {
			continue
		}
		for n := range s.partitions {
			p := int32(d.cluster.first[topic] + n)
			if wait := until[d.cluster.leads(p, at)-1]; wait.To > wait.From && !hit[p] {
				d.noteWait(unanswered{span{at.Add(wait.From), at.Add(wait.To)}, at.Add(wait.To), i, s.share(n)})
				d.withhold(p, at, &impact.Outcome{Writes: wait, Reads: d.allWait(topic, wait)}, 0)
			}
		}
	}
}

// patience is how long the producers of a topic wait for an answer at most.
func (d *day) patience(topic int) time.Duration {
	longest := time.Duration(0)
	for _, i := range d.byTopic[topic] {
		config := d.streams[i].config
		longest = max(longest, config.RequestTimeout+config.RequestOverhead)
	}
	return longest
}

// allWait is that each group that reads a topic waits as long as its writers.
func (d *day) allWait(topic int, span impact.Span) []impact.Read {
	var reads []impact.Read
	for g := range d.spec.Groups {
		for _, t := range d.spec.Groups[g].Topics {
			if t == topic {
				reads = append(reads, impact.Read{Readers: []impact.Span{span}})
			}
		}
	}
	return reads
}
