package timelapse

import (
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// An episode is a part of a day through which services are followed.
type episode struct {
	*walk
	rig      *rig
	stages   []stage
	standing []*scenario.Fault
	ends     []ends
	made     []float64 // requests by caller, each as so many as it stands for
	spent    float64   // requests and records of the last stage
	calm     sim.Time  // of the rig: since then there has been no backlog, and nothing sudden
	behind   bool
	deep     bool  // the backlog: half of it would still outlast every timeout
	slowed   int   // times that the lapse was halved since it began
	slowest  int64 // the lapse that it goes back to
}

// A stage is a part of an episode in which a second stands for so many of the day.
type stage struct {
	from, day sim.Time // of the rig, and of the day
	lapse     int64
}

const (
	// behindLooks are how many in a row find a queue at an instance that has a backlog.
	behindLooks = 5
	// A stage has so many requests and records at least, and lasts for stageSettles times as long as services remember:
	// most incidents are over within the first, and what is under way at the end of one is a small part of it.
	stageRequests = 2 * enough
	stageSettles  = 4
	// mostSlowed is enough to come back from any lapse, and an end for a backlog that stays near the timeouts for hours.
	mostSlowed = 16
	// fastestLooks is how many the load has at least, whatever the lapse.
	fastestLooks = 288
)

// episode follows services from now on until they are calm and keep up, or the day is over.
func (w *walk) episode(ctx context.Context) error {
	e := &episode{walk: w, ends: make([]ends, len(w.curves)), made: make([]float64, len(w.curves)), slowest: 1}
	e.begin()
	from, loadEnds, last := w.at, sim.Time(w.spec.Duration), sim.Time(w.spec.Duration+w.spec.Drain)
	for w.at < loadEnds || w.at < last && !e.rig.run.Idle() {
		if err := ctx.Err(); err != nil {
			return err
		}
		e.step(last)
		if w.at >= loadEnds || e.rig.now.Sub(e.calm) < w.settle || w.happens() {
			continue
		}
		steady, err := w.steady()
		if err != nil {
			return err
		}
		if steady.keepUp {
			break
		}
	}
	for caller := range e.ends {
		n, ended := w.Requested(caller, from, w.at), &e.ends[caller]
		if w.at >= last && e.made[caller] > ended.all() {
			open := n * (1 - ended.all()/e.made[caller])
			w.out.open[caller], n = open, n-open
		}
		w.out.ends[caller].add(ended, n)
	}
	return nil
}

// begin lets services get going with what they met just before.
func (e *episode) begin() {
	e.rig = e.newRig(e.members, rng.Derive(e.Seed, uint64(e.at)), e.ended)
	e.rig.answer = e.answer
	if e.at > 0 {
		e.mend(e.at - 1)
		e.rig.look(e.load(max(0, e.at.Add(-e.look)), e.at), warmLooks*e.look)
		e.rig.clear()
	}
	e.stages, e.calm = []stage{{e.rig.now, e.at, 1}}, e.rig.now
}

// mend begins and ends faults, so that those of a time of the day stand.
func (e *episode) mend(at sim.Time) {
	now := e.broken(at)
	for _, f := range e.standing {
		if !slices.Contains(now, f) {
			e.rig.change(f, false)
		}
	}
	for _, f := range now {
		if !slices.Contains(e.standing, f) {
			e.rig.change(f, true)
		}
	}
	e.standing = now
}

// step is one look.
func (e *episode) step(last sim.Time) {
	if e.happens() {
		if e.calm = e.rig.now; !e.behind {
			e.goOn(1)
		}
	}
	e.mend(e.at)
	lapse := e.stages[len(e.stages)-1].lapse
	x := Piece{From: e.at, To: min(e.at.Add(time.Duration(lapse)*e.look), after(e.sudden, e.at), last)}
	if loadEnds := sim.Time(e.spec.Duration); e.at < loadEnds {
		x.To = min(x.To, loadEnds)
	}
	load, took, answered := e.load(x.From, x.To), x.To.Sub(x.From)/time.Duration(lapse), e.answered()
	x.Busy = e.rig.look(load, took)
	x.Answered = e.answered() - answered
	for i := range x.Busy {
		x.Busy[i] *= float64(lapse)
		x.Published = append(x.Published, e.rig.published[i]*float64(lapse))
		e.out.before[i] += e.rig.before[i] * float64(lapse)
	}
	for caller, n := range e.rig.made {
		e.made[caller] += n * float64(lapse)
	}
	e.rig.clear()
	e.spent += sum(load) * took.Seconds()
	e.out.Pieces, e.out.Unusual, e.at = append(e.out.Pieces, x), true, x.To
	e.noteBacklogs(&x)
	e.pace(lapse)
}

func (e *episode) answered() (n float64) {
	for i := range e.ends {
		n += e.ends[i].count[services.Answered]
	}
	return n
}

// noteBacklogs notes which services had one in a piece.
func (e *episode) noteBacklogs(x *Piece) {
	queued := e.rig.queued
	for i := range e.spec.Services {
		n := e.spec.Services[i].Instances
		if slices.Max(queued[:n]) >= behindLooks {
			all := &e.out.Backlogs
			if at := slices.IndexFunc(*all, func(b Backlog) bool { return b.Service == i && b.To == x.From }); at >= 0 {
				(*all)[at].To = x.To
			} else {
				*all = append(*all, Backlog{i, x.From, x.To})
			}
		}
		queued = queued[n:]
	}
}

// pace chooses the lapse of the next look. The beginning and the end of a backlog are looked at closely, as timeouts decide
// there; less so each time, since services at their limit begin one again and again.
func (e *episode) pace(lapse int64) {
	was, rested := e.behind, e.rig.now.Sub(e.calm) >= e.settle
	waits := slices.ContainsFunc(e.Waits, func(x Wait) bool { return x.From <= e.at && e.at < x.To })
	if e.behind = slices.Max(e.rig.queued) >= behindLooks || e.lags(e.rig); e.behind || waits {
		e.calm = e.rig.now
	}
	wasDeep := e.deep
	e.deep = e.oldest() >= 2*e.patience
	switch {
	case e.behind && !was && rested && lapse > e.slowest:
		e.goOn(e.slowest)
		e.slowest, e.slowed = 2*e.slowest, 0
	case e.behind && wasDeep && !e.deep && lapse > 1 && e.slowed < mostSlowed:
		e.slowed++
		e.rescale(lapse/2, e.rig.run.Thicken)
	case e.spent >= stageRequests && e.rig.now.Sub(e.stages[len(e.stages)-1].from) >= e.stageLasts(lapse) &&
		time.Duration(2*lapse)*e.look <= e.spec.Duration/fastestLooks:
		e.rescale(2*lapse, e.rig.run.Thin)
	}
}

// oldest is the age of the oldest request whose call waits for a thread.
func (e *episode) oldest() time.Duration {
	since := e.rig.now
	for i := range e.rig.queued {
		since = min(since, e.rig.run.Oldest(i))
	}
	return e.rig.now.Sub(since)
}

// stageLasts is for how long a stage does at least. The first ones wait longer for a backlog to get deep.
func (e *episode) stageLasts(lapse int64) time.Duration {
	const longer, firstLapses = 8, 2
	if e.behind && !e.deep && lapse <= firstLapses {
		return longer * stageSettles * e.settle
	}
	return stageSettles * e.settle
}

// rescale goes on at another lapse, with backlogs that stand for as much as before.
func (e *episode) rescale(lapse int64, change func(instance int)) {
	before := e.stages[len(e.stages)-1].lapse
	e.goOn(lapse)
	for i, looks := range e.rig.queued {
		if looks >= behindLooks {
			change(i)
		}
	}
	for i := range e.rig.members {
		e.rig.members[i].waiting = e.rig.members[i].waiting * int(before) / int(lapse)
	}
}

// goOn begins a stage.
func (e *episode) goOn(lapse int64) {
	e.stages, e.spent = append(e.stages, stage{e.rig.now, e.at, lapse}), 0
}

// stageOf is the stage in which an instant of the rig lies, and what that is in the day. Before the first nothing counts.
func (e *episode) stageOf(at sim.Time) (lapse int64, day sim.Time) {
	for i := len(e.stages) - 1; i >= 0; i-- {
		if s := &e.stages[i]; s.from <= at {
			return s.lapse, s.day.Add(time.Duration(s.lapse) * at.Sub(s.from))
		}
	}
	return 0, -1
}

// ended counts a request as so many as it stood for when it was made. One that never gives up may have waited in a
// backlog: it stands for those too that were taken out of it, and has waited for as long as the day's clock says.
func (e *episode) ended(now, since sim.Time, caller int, how services.End) {
	weight, made := e.stageOf(since)
	took := now.Sub(since)
	if weight > 0 && e.spec.Requests[caller].Timeout == scenario.Forever && took > e.look {
		var day sim.Time
		weight, day = e.stageOf(now)
		took = day.Sub(made)
	}
	if weight > 0 {
		e.ends[caller].note(how, took, weight)
	}
}

// answer is how a record fares that a service publishes.
func (e *episode) answer(now sim.Time, service int) (time.Duration, bool) {
	lapse, day := e.stageOf(now)
	usual, luck := drawn(e.Acks[service], &e.rig.draws), e.rig.draws.Float64()
	for i := range e.Waits {
		x := &e.Waits[i]
		if x.Service != service || day < x.From || day >= x.Until {
			continue
		}
		if luck -= x.Share; luck < 0 {
			wait := min(x.To, sim.Time(e.spec.Duration+e.spec.Drain).Add(e.look)).Sub(day)
			if wait > x.Patience {
				return x.Patience, false
			}
			return usual + max(0, wait)/time.Duration(lapse), true
		}
	}
	return usual, true
}
