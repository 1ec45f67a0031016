package timelapse

import (
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Day is what services meet in one replication.
type Day struct {
	*Plan
	Faults []scenario.Fault // of all kinds, with those that it has drawn
	Seed   uint64
	Acks   [][]time.Duration // by service: equally likely times of an acknowledgement; none: it waits for none
	Waits  []Wait
	// Reads is how many records come for a group from one time to another, and Peak the most that do in a second.
	Reads func(group int, from, to sim.Time) float64
	Peak  func(group int) float64
	// Steady is Plan.Steady, from who keeps what it has been asked for.
	Steady func(*State) (*Steady, error)
}

// A Wait is a time in which Kafka lets a share of a service's records wait.
type Wait struct {
	Service     int
	From, Until sim.Time // of the records that do
	To          sim.Time
	Share       float64
	Patience    time.Duration // after which one fails
}

// A Piece is a short part of a day.
type Piece struct {
	From, To  sim.Time
	Answered  float64   // requests
	Busy      []float64 // thread-seconds, by service
	Published []float64 // records, by service
}

// An Outcome is what became of a day's requests.
type Outcome struct {
	Pieces   []Piece // one behind the other
	Requests []tally.Requests
	Before   []time.Duration // by service: from a request to its record, on average
	Unusual  bool            // services have not published what Plan.Usual says
	Backlogs []Backlog

	ends   []ends
	open   []float64 // requests without an end, by caller
	before []float64
}

// A Backlog is a time in which a service did not keep up.
type Backlog struct {
	Service  int
	From, To sim.Time
}

// Live takes services through the day.
func (d *Day) Live(ctx context.Context) (*Outcome, error) {
	out := &Outcome{ends: make([]ends, len(d.curves)), open: make([]float64, len(d.curves)), before: make([]float64, len(d.spec.Services))}
	w := walk{Day: d, out: out, sudden: d.suddenly(), peaks: d.peaks()}
	w.cuts = slices.Compact(slices.Sorted(slices.Values(slices.Concat(d.cuts, w.sudden))))
	for w.at < sim.Time(d.spec.Duration) {
		steady, err := w.steady()
		if err == nil && (!steady.keepUp || w.happens()) {
			err = w.episode(ctx)
		} else if err == nil {
			w.rest(steady)
		}
		if err != nil {
			return nil, err
		}
	}
	for _, x := range w.rested {
		for caller, n := range x.requests {
			out.ends[caller].add(&x.steady.ends[caller], n)
		}
	}
	d.close(out)
	return out, nil
}

// Published is the rate at which a service has published.
func (d *Day) Published(o *Outcome, service int) *workload.Curve {
	return d.curveOf(o.Pieces, func(x *Piece) float64 { return x.Published[service] })
}

// suddenly is when faults of services begin and end, and when waits begin; ascending.
func (d *Day) suddenly() (at []sim.Time) {
	for i := range d.Faults {
		if f := &d.Faults[i]; f.Kind.Traits().Hits == scenario.Services {
			at = append(at, sim.Time(f.At), sim.Time(f.At).Add(f.Duration))
		}
	}
	for _, x := range d.Waits {
		at = append(at, x.From)
	}
	slices.Sort(at)
	return slices.Compact(at)
}

// peaks are the highest rates of requests, then of groups that call services.
func (d *Day) peaks() (all []float64) {
	for _, c := range d.curves {
		all = append(all, float64(c.MaxRate(0, c.End())))
	}
	for g, members := range d.members {
		if all = append(all, 0); members > 0 {
			all[len(all)-1] = d.Peak(g)
		}
	}
	return all
}

// load is the mean rates between two times, in the same order.
func (d *Day) load(from, to sim.Time) (all []float64) {
	for caller := range d.curves {
		all = append(all, d.Requested(caller, from, to)/to.Sub(from).Seconds())
	}
	for g, members := range d.members {
		if all = append(all, 0); members > 0 {
			all[len(all)-1] = d.Reads(g, from, to) / to.Sub(from).Seconds()
		}
	}
	return all
}

// state is that between two times, in which no fault begins or ends.
func (d *Day) state(from, to sim.Time, peaks []float64) *State {
	s := &State{load: d.load(from, to), broken: d.broken(from)}
	for i := range s.load {
		s.load[i] = stepOf(s.load[i], peaks[i])
	}
	return s
}

// broken are the faults of services that stand at a time.
func (d *Day) broken(at sim.Time) (all []*scenario.Fault) {
	for i := range d.Faults {
		if f := &d.Faults[i]; sim.Time(f.At) <= at && at < sim.Time(f.At).Add(f.Duration) && f.Kind.Traits().Hits == scenario.Services {
			all = append(all, f)
		}
	}
	return all
}

// close gives each request its end, in whole numbers.
func (d *Day) close(o *Outcome) {
	whole := func(v float64) int64 { return int64(v + 0.5) }
	for caller := range o.ends {
		e := &o.ends[caller]
		r := tally.Requests{Total: whole(d.Requested(caller, 0, sim.Time(d.spec.Duration))), Latency: e.latency}
		r.Failed = min(whole(e.count[services.Failed]), r.Total)
		r.Dropped = min(whole(e.count[services.Dropped]), r.Total-r.Failed)
		r.InFlight = min(whole(o.open[caller]), r.Total-r.Failed-r.Dropped)
		r.Answered = r.Total - r.Failed - r.Dropped - r.InFlight
		o.Requests = append(o.Requests, r)
	}
	for i, seconds := range o.before {
		records := 0.0
		for k := range o.Pieces {
			records += o.Pieces[k].Published[i]
		}
		o.Before = append(o.Before, time.Duration(seconds/max(1, records)*float64(time.Second)))
	}
}

// A walk is a day under way.
type walk struct {
	*Day
	out    *Outcome
	at     sim.Time
	sudden []sim.Time
	cuts   []sim.Time // the plan's, and the sudden ones
	peaks  []float64
	rested []rested
}

// rested are the requests, by caller, that met a state in which services keep up.
type rested struct {
	steady   *Steady
	requests []float64
}

// after is the first of some ascending instants behind one; Never if there is none.
func after(all []sim.Time, at sim.Time) sim.Time {
	if i, _ := slices.BinarySearch(all, at+1); i < len(all) {
		return all[i]
	}
	return sim.Never
}

// happens says whether something sudden does now.
func (w *walk) happens() bool { return after(w.sudden, w.at-1) == w.at }

// steady is how services would fare from now until the next cut, if nothing had been before.
func (w *walk) steady() (*Steady, error) {
	return w.Steady(w.state(w.at, after(w.cuts, w.at), w.peaks))
}

// rest goes on to the next cut.
func (w *walk) rest(s *Steady) {
	x := Piece{From: w.at, To: after(w.cuts, w.at)}
	at := slices.IndexFunc(w.rested, func(r rested) bool { return r.steady == s })
	if at < 0 {
		at, w.rested = len(w.rested), append(w.rested, rested{s, make([]float64, len(w.curves))})
	}
	for caller := range w.curves {
		n, e := w.Requested(caller, x.From, x.To), &s.ends[caller]
		w.rested[at].requests[caller] += n
		x.Answered += n * (1 - (e.all()-e.count[services.Answered])/max(1, e.all()))
	}
	came := sum(w.load(x.From, x.To)) * x.To.Sub(x.From).Seconds()
	for i := range w.spec.Services {
		records := 0.0
		if w.spec.Services[i].Publishes != nil {
			records = s.published[i] * w.calls(i, x.From, x.To)
			w.out.Unusual = w.out.Unusual || s.published[i] != 1
		}
		x.Busy, x.Published = append(x.Busy, s.busy[i]*came), append(x.Published, records)
		w.out.before[i] += s.before[i] * records
	}
	w.out.Pieces, w.at = append(w.out.Pieces, x), x.To
}

// A Pace is how many seconds a member with a backlog takes for a record from a time on: if it is alone, and if all
// of Plan.Members have one.
type Pace struct {
	From     sim.Time
	One, All float64
}

// Paces are those of a group that calls services, in order of time, the first from 0 on.
func (d *Day) Paces(group int) ([]Pace, error) {
	cuts, peaks := append(d.suddenly(), 0), d.peaks()
	if d.beside[group] {
		cuts = append(cuts, d.cuts...)
	} else {
		clear(peaks) // what others do changes nothing
	}
	peaks[len(d.curves)+group] = 0
	slices.Sort(cuts)
	var all []Pace
	for _, at := range slices.Compact(cuts) {
		if at >= sim.Time(d.spec.Duration+d.spec.Drain) {
			break
		}
		s, x := d.state(at, min(after(d.cuts, at), at.Add(d.spec.Duration)), peaks), Pace{From: at}
		for _, ask := range []struct {
			members int
			effort  *float64
		}{{1, &x.One}, {d.members[group], &x.All}} {
			s.group, s.members = group, ask.members
			steady, err := d.Steady(s)
			if err != nil {
				return nil, err
			}
			*ask.effort = steady.effort
		}
		if n := len(all); n == 0 || all[n-1].One != x.One || all[n-1].All != x.All {
			all = append(all, x)
		}
	}
	return all, nil
}
