package batch

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// seriesPoints is about how many grid points the load of a scenario has.
const seriesPoints = 120

// A seriesGrid is the common grid of a scenario's time lines, from the start of
// the load to the end of the longest possible drain. Lines end when their run does.
type seriesGrid struct {
	step  time.Duration
	count int // at most
}

func newSeriesGrid(spec *scenario.Spec) seriesGrid {
	// In whole sampling steps, rounded up.
	step := max((spec.Duration/seriesPoints + tickStep - 1).Truncate(tickStep), tickStep)
	return seriesGrid{step: step, count: result.MostInstants(spec, step)}
}

// series are a replication's time lines. The value at a point is that of the
// step before it: rates over the step, the rest at its end.
type series struct {
	grid   *seriesGrid
	at     tally.Lines
	next   int // how many points there are
	lines  []result.Series
	before moved     // at the last point
	loads  []traffic // by broker that has lines, at the last point
	lag    [][]int32 // by group and place in its flat list: the line of its committed lag, or -1

	sampled   sim.Time // the time of the last point
	delivered int64    // records that were processed after the last point
}

// moved counts records and requests until now.
type moved struct{ generated, acked, requests, answered int64 }

// traffic counts the bytes that a broker has received, sent and written until now.
type traffic struct{ in, out, written int64 }

func newSeries(grid *seriesGrid, w *world) series {
	s := series{grid: grid, at: tally.NewLines(w.plan.given)}
	for _, name := range s.at.Names {
		s.lines = append(s.lines, result.Series{Name: name, Values: make([]float64, 0, min(grid.count, 2*seriesPoints))})
	}
	s.loads = make([]traffic, s.at.Brokers())
	for g := range w.plan.groups {
		read := w.plan.groups[g].partitions[:w.plan.groups[g].given]
		lines := make([]int32, len(read))
		for flat := range read {
			p := &w.plan.partitions[read[flat].partition]
			lines[flat] = -1
			if line, has := s.at.CommittedLag(g, p.topic, p.number); has {
				lines[flat] = int32(line)
			}
		}
		s.lag = append(s.lag, lines)
	}
	return s
}

// countDelivered counts a record that was processed at a time. Records are reported when their poll
// ends, so the time may belong to a point that has been sampled already.
func (s *series) countDelivered(at sim.Time) {
	if at > s.sampled {
		s.delivered++
		return
	}
	point := max(0, (at.Sub(sim.Time(prologue))+s.grid.step-1)/s.grid.step)
	s.lines[s.at.Delivered()].Values[point] += 1 / s.grid.step.Seconds()
}

// sampleCommitted takes how far a group's committed offsets are behind.
func (w *world) sampleCommitted(group int) {
	s := &w.cluster.observed.series
	for flat, line := range s.lag[group] {
		if line >= 0 {
			tally.AddTo(&s.lines[line], s.next, w.cluster.committedLag(group, flat))
		}
	}
}

// sampleSeries takes the time lines' next point when it is due.
func (w *world) sampleSeries(now sim.Time) {
	s := &w.cluster.observed.series
	if s.next >= s.grid.count || now < sim.Time(prologue).Add(time.Duration(s.next)*s.grid.step) {
		return
	}
	for i := range s.lines {
		s.lines[i].Values = append(s.lines[i].Values, math.NaN())
	}
	w.sampleRates()
	w.samplePartitions()
	for g := range w.cluster.consumers.groups {
		lag, age := w.cluster.lagNow(now, g)
		s.lines[s.at.Group(g, tally.LineLagRecords)].Values[s.next] = float64(lag)
		s.lines[s.at.Group(g, tally.LineLagTime)].Values[s.next] = age.Seconds()
		w.sampleCommitted(g)
	}
	for i := range w.plan.spec.Services {
		s.lines[s.at.Service(i)].Values[s.next] = w.clients.services.Busy(i)
	}
	s.sampled = sim.Time(prologue).Add(time.Duration(s.next) * s.grid.step)
	s.next++
}

// sampleRates takes what was moved since the last point. Before the first one lies
// the prologue, which is not a step: its bytes have no rate.
func (w *world) sampleRates() {
	s := &w.cluster.observed.series
	seconds := s.grid.step.Seconds()
	rate := func(line int, before, now int64) {
		s.lines[line].Values[s.next] = float64(now-before) / seconds
	}
	n := w.recordsSoFar()
	rate(tally.LineGenerated, s.before.generated, n.generated)
	rate(tally.LineAcked, s.before.acked, n.acked)
	rate(s.at.Delivered(), 0, s.delivered)
	if w.clients.services != nil {
		rate(s.at.Requests(), s.before.requests, n.requests)
		rate(s.at.Requests()+1, s.before.answered, n.answered)
	}
	s.before, s.delivered = n, 0
	for b := range s.loads {
		br := &w.net.brokers[b]
		if s.next > 0 {
			rate(s.at.Broker(b, tally.LineIn), s.loads[b].in, br.bytesIn)
			rate(s.at.Broker(b, tally.LineOut), s.loads[b].out, br.bytesOut)
			// A machine that is lost takes back what it had not synced.
			rate(s.at.Broker(b, tally.LineWritten), min(s.loads[b].written, br.disk), br.disk)
		}
		s.loads[b] = traffic{br.bytesIn, br.bytesOut, br.disk}
	}
}

// samplePartitions counts partitions by how they are. A broker leads those that it
// is registered for and whose process runs; the others have no leader.
func (w *world) samplePartitions() {
	s := &w.cluster.observed.series
	at := s.next
	leaderless, under, underMin := 0, 0, 0
	for b := range s.loads {
		s.lines[s.at.Broker(b, tally.LineLeaders)].Values[at] = 0
	}
	for t := range w.plan.topics {
		topic := &w.plan.topics[t]
		for p := topic.first; p < topic.first+kafka.PartitionID(w.existing[t]) && !topic.internal; p++ {
			v := &w.cluster.observed.partitions[p]
			if v.UnderReplicated {
				under++
			}
			if v.UnderMinISR {
				underMin++
			}
			if v.Leaderless {
				leaderless++
				continue
			}
			if b := int(w.cluster.assigned[p][w.cluster.control.image[p].Leader]) - 1; b < len(s.loads) {
				s.lines[s.at.Broker(b, tally.LineLeaders)].Values[at]++
			}
		}
	}
	s.lines[tally.LineLeaderless].Values[at] = float64(leaderless)
	s.lines[tally.LineUnderReplicated].Values[at] = float64(under)
	s.lines[s.at.UnderMinISR()].Values[at] = float64(underMin)
}

// recordsSoFar counts what was generated and acknowledged until now, and requests.
func (w *world) recordsSoFar() moved {
	n := moved{acked: w.cluster.observed.acked}
	for i := range w.plan.own {
		n.generated += w.cluster.observed.producers[i].generated
	}
	if w.clients.services != nil {
		n.requests, n.answered = w.clients.services.SoFar()
	}
	return n
}
