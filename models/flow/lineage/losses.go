package lineage

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// losses holds the records of one origin that were lost before some point.
type losses []stepLoss

type stepLoss struct {
	step   scenario.Step
	events effects.History // several losses share its entries, so it is only appended to
}

// lostAtEnd returns the records that a final group never processes, or whose copies its output has lost.
func (c *pathCounter) lostAtEnd(p *pass) losses {
	var lost losses
	if p.successor == nil { // Otherwise the successor includes these losses.
		lost = c.lostUpTo(p).clone()
	}
	for _, s := range p.outputStreams() {
		c.addLostWrites(&lost, s, true)
	}
	return lost
}

// lostUpTo returns the records that a group never processes, without those that their producer's client has given up.
// The caller must not change the result.
func (c *pathCounter) lostUpTo(p *pass) losses {
	if lost, isKnown := c.lossesByPass[p]; isKnown {
		return lost
	}
	c.lossesByPass[p] = nil // A failover can lead records back to a group that has forwarded them.
	var lost losses
	for i := range p.reads {
		onRoute := c.lostBefore(p, &p.reads[i])
		if i == 0 || c.IsContinuation(p.reads[i].Stream) {
			lost.include(onRoute)
		} else {
			lost.keepCommon(onRoute)
		}
	}
	if first := p.predecessor; first != nil {
		lost = c.lostAcrossFailover(first, lost)
	}
	for i := range p.reads {
		if r := &p.reads[i]; r.isFirstOfLog || c.IsContinuation(r.Stream) {
			for _, x := range r.SkippedWays {
				lost.add(p.stepOf(x.Way), x)
			}
		}
	}
	c.lossesByPass[p] = lost
	return lost
}

// lostAcrossFailover combines the losses of a group before its failover with those on the way to its standby group. The
// group's own topics lose only the records that neither it nor a mirror has read. What the mirror and the standby lost
// before the failover does not matter, because the group had the originals.
func (c *pathCounter) lostAcrossFailover(first *pass, onStandby losses) losses {
	before := c.lostUpTo(first)
	stopAt := c.StandbyGroups.Replacing(first.group.Index).StopAt
	lost := before.clone()
	lost.include(onStandby.since(stopAt))
	for i := range first.reads {
		step := scenario.Step{Kind: scenario.TopicStep, Index: first.reads[i].TopicIndex}
		lost.set(step, smaller(before.eventsOf(step), onStandby.eventsOf(step)))
	}
	return lost
}

// lostBefore returns the records that do not reach a group through one stream.
func (c *pathCounter) lostBefore(p *pass, r *read) (lost losses) {
	for _, w := range r.from.writes {
		if w.stream == r.Stream && w.by != nil {
			// A standby group may find the records that were left unread.
			lost = c.lostUpTo(cmp.Or(w.by.successor, w.by)).clone()
		}
	}
	c.addLostWrites(&lost, r.Stream, p.group.Spec.Config.ReadCommitted)
	topic := scenario.Step{Kind: scenario.TopicStep, Index: r.TopicIndex}
	// The records that a failed cluster loses unread include those that the sampled incident has lost.
	unread := min(c.Regions.Unreplaced(r.Stream, c.Regions.UnreadAtFailure(p.group, &r.StreamOutcome)),
		float64(c.recordsOf(r.Stream).Truncated))
	unfetched := c.Regions.Unreplaced(r.Stream, r.TruncatedUnfetched.Total())
	if rest := unread - lost.eventsOf(topic).Total(); unfetched >= rest {
		lost.add(topic, r.TruncatedUnfetched.ScaledTo(unfetched)...)
	} else {
		failedAt, _ := p.group.LastFetchOutageStart()
		lost.add(topic, way.Count{Records: max(0, rest), First: failedAt.Sub(0)})
	}
	lost.add(topic, r.DeletedWays...)
	return lost
}

// addLostWrites adds the records of a stream that no broker appended although their writer sent them, and those that
// its topic lost in sampled incidents. If skipsAborted is set, the former include the transactions that time out.
func (c *pathCounter) addLostWrites(lost *losses, s *recordstream.Stream, skipsAborted bool) {
	writer := writerOf(s)
	topic := scenario.Step{Kind: scenario.TopicStep, Index: s.TopicIndex}
	add := func(ways effects.History, estimated float64, counted int64) {
		for _, x := range ways {
			step := topic
			if x.Way == way.NeverAppended || x.Way == way.FalseDuplicate || x.Way == way.BatchTooLarge {
				step = writer
			}
			// Follow the rounding of the producer's metric, which is random for rare losses.
			x.Records = x.Records * min(float64(counted), math.Ceil(estimated)) / estimated
			lost.add(step, x)
		}
	}
	ways := c.Effects.WritesOf(s)
	estimated := c.Effects.Losses().Of(c.Scenario, s)
	counted := c.recordsOf(s)
	add(ways.LostAcked, estimated.LostAcked, counted.LostAcked)
	add(ways.LostUnconfirmed, estimated.LostUnconfirmed, counted.LostUnconfirmed)
	isRetried := s.ForwardingGroupIndex != setup.NoIndex &&
		c.Spec.Groups[s.ForwardingGroupIndex].Delivery == scenario.ExactlyOnce
	if aborted := *c.lostToAborts.Of(c.Scenario, s); aborted > 0 && skipsAborted && !isRetried {
		lost.add(writer, way.Count{
			Records: min(aborted, setup.AbortedRecordFraction(s, c.Spec)*totalRecords(s)), First: c.Spec.Duration,
		})
	}
}

func (l *losses) add(step scenario.Step, events ...way.Count) {
	l.set(step, append(l.eventsOf(step), events...))
}

func (l *losses) set(step scenario.Step, events effects.History) {
	if i := l.indexOf(step); i >= 0 {
		(*l)[i].events = events
	} else {
		*l = append(*l, stepLoss{step, events})
	}
}

// include adds the losses of a route that carries other records. Steps that both routes pass count once.
func (l *losses) include(other losses) {
	for _, x := range other {
		if x.events.Total() > l.eventsOf(x.step).Total() {
			l.set(x.step, slices.Clip(x.events))
		}
	}
}

// keepCommon keeps the losses that another route has too. Different steps are assumed to lose different records, which
// then arrive on the other route.
func (l losses) keepCommon(other losses) {
	for i := range l {
		l[i].events = smaller(l[i].events, other.eventsOf(l[i].step))
	}
}

func (l losses) clone() losses { return l.since(math.MinInt64) }

// since returns a copy of the losses that occur at or after a time.
func (l losses) since(at time.Duration) losses {
	later := slices.Clone(l)
	for i := range later {
		later[i].events = slices.DeleteFunc(slices.Clone(later[i].events), func(x way.Count) bool {
			return x.First < at
		})
	}
	return later
}

// smaller returns the history with fewer records.
func smaller(a, b effects.History) effects.History {
	if b.Total() < a.Total() {
		a = b
	}
	return slices.Clip(a)
}

func (l losses) indexOf(step scenario.Step) int {
	return slices.IndexFunc(l, func(x stepLoss) bool { return x.step == step })
}

func (l losses) eventsOf(step scenario.Step) effects.History {
	if i := l.indexOf(step); i >= 0 {
		return l[i].events
	}
	return nil
}
