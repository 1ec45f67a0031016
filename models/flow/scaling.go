package flow

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// scaling is an autoscaler at work on a group. It sees what somebody would see who asks the
// brokers and the members, and starts and stops members as it says.
type scaling struct {
	scaler  autoscale.Scaler
	record  autoscale.Record
	view    autoscale.View
	offsets []autoscale.Offsets // by partition; nil: it does not look at them
	asked   int                 // pods that run or start
	looked  sim.Time            // the last time
	brought []float64           // until then, by stream
	rates   []float64           // in the look at hand, by stream
	waited  float64             // then: records that were not processed
	ages    []float64           // by member, in the look at hand: seconds since its last commit
	apart   bool                // it tells partitions apart; else they may be added up as
	sum     [1]autoscale.Offsets
}

// newScaling returns the autoscaler of a group; nil: it has none.
func newScaling(config *scenario.Group, streams, partitions int, seed uint64) *scaling {
	if config.Autoscaler == nil {
		return nil
	}
	s := &scaling{
		scaler:  autoscale.Begin(config.Name, config.Autoscaler, seed),
		asked:   config.Pods(),
		brought: make([]float64, streams), rates: make([]float64, streams), ages: make([]float64, config.MostMembers()),
	}
	if autoscale.SeesPartitions(config.Autoscaler) {
		s.offsets, s.apart = make([]autoscale.Offsets, partitions), autoscale.TellsPartitionsApart(config.Autoscaler)
	}
	return s
}

// next is when the autoscaler looks again.
func (s *scaling) next() sim.Time {
	if s == nil {
		return sim.Never
	}
	return sim.Time(s.scaler.Next())
}

// look lets the autoscaler decide, and does what it says.
func (g *readers) look() {
	s := g.scaling
	g.see()
	d := s.scaler.Look(&s.view)
	s.record.Add(time.Duration(g.now), s.asked, d)
	for s.asked < d.Members && s.asked < g.spec.MostPods() {
		g.findRoom(s.asked)
		s.asked++
	}
	for s.asked > d.Members && s.asked > 0 {
		// Kubernetes takes those first that are not ready, then the youngest (ActivePodsWithRanks
		// in pkg/controller/controller_utils.go).
		s.asked--
		g.cancelStart(s.asked)
		g.freeRoom(s.asked)
		for i := range g.spec.ConsumersOf(s.asked) {
			if g.crew.Members[i].Up {
				g.happen(&memberFault{at: g.now, member: int32(i), what: memberLeaves})
			}
		}
	}
}

// see fills in the view.
func (g *readers) see() {
	s := g.scaling
	v := &s.view
	arrived := 0.0
	for k := range g.streams {
		n := g.streams[k].records(s.looked, g.now)
		s.brought[k] += n
		arrived += n
	}
	waits, _ := g.behind(g.now)
	seconds := g.now.Sub(s.looked).Seconds()
	v.Members, v.Ready, v.LagTime = s.asked, g.spec.PodsFor(g.seen.up), g.age()
	v.Processed, v.Busy = 0, 0
	if seconds > 0 && v.Ready > 0 {
		v.Processed = max(0, arrived+s.waited-waits) / seconds
		v.Busy = min(1, v.Processed/g.capacity(&reader{slow: 1})/float64(g.seen.up))
	}
	s.looked, s.waited = g.now, waits
	switch {
	case s.offsets == nil:
	case s.apart || len(g.busy) > 0 || len(g.shut) > 0:
		g.seeOffsets()
	default:
		g.seeCommits()
	}
}

// seeOffsets finds where the group stands in each partition: behind by its part of what waits
// for its owner, and by what the owner has processed since its last commit.
func (g *readers) seeOffsets() {
	s := g.scaling
	for i := range g.members {
		s.ages[i] = g.now.Sub(g.members[i].lastCommit(g, g.now)).Seconds()
	}
	s.view.Partitions = s.offsets
	from := 0
	for topic := range g.spec.Topics {
		to := from
		for to < len(g.parts) && g.parts[to].topic == topic {
			to++
		}
		g.seeTopic(topic, from, to)
		from = to
	}
}

// seeTopic is seeOffsets for the partitions of a topic.
func (g *readers) seeTopic(topic, from, to int) {
	s := g.scaling
	end, rate, uneven := 0.0, 0.0, false // of each partition, by streams that treat them alike
	for k := range g.streams {
		x := &g.streams[k]
		s.rates[k] = x.rate(g.now)
		switch {
		case x.topic != topic:
		case x.shares != nil:
			uneven = true
		default:
			end += s.brought[k] * x.share(0)
			rate += s.rates[k] * x.share(0)
		}
	}
	for p := from; p < to; p++ {
		x, end, rate := &g.parts[p], end, rate
		for k := 0; uneven && k < len(g.streams); k++ {
			if stream := &g.streams[k]; stream.topic == topic && stream.shares != nil {
				end += stream.share(x.number) * s.brought[k]
				rate += stream.share(x.number) * s.rates[k]
			}
		}
		behind, waits := g.backlog(int32(p), g.now)
		if !waits {
			behind = rate * s.ages[x.owner]
		}
		s.view.Partitions[p] = autoscale.Offsets{End: int64(end), Committed: int64(max(0, end-behind))}
	}
}
