package flow

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// served is the day of the services around Kafka.
type served struct {
	*timelapse.Day
	*timelapse.Outcome
}

// offerOf is the rate of a producer's records. Of a service it is what that publishes while all is well.
func (p *plan) offerOf(producer int) *workload.Curve {
	if s := p.spec.PublisherOf(producer); s >= 0 {
		return p.services.Usual(s)
	}
	return workload.NewCurve(p.spec.Producers[producer].Rate, p.spec.Duration)
}

// serve takes the services through a day whose brokers are broken, and returns that day. Where they have not published
// what they usually do, it is another one, with the same faults and their records.
func (d *day) serve(p *plan, turn int) (*day, error) {
	services := &timelapse.Day{
		Plan: d.services, Faults: d.spec.Faults, Seed: d.seed, Acks: make([][]time.Duration, len(d.spec.Services)),
		Reads: func(g int, from, to sim.Time) float64 {
			return d.overStreams(g, func(s *stream) float64 { return s.records(from, to) })
		},
		Peak: func(g int) float64 {
			return p.overStreams(g, func(s *stream) float64 { return s.highest(0, s.curve.End()) })
		},
	}
	services.Steady = func(s *timelapse.State) (*timelapse.Steady, error) {
		return d.market.Steady(d.ctx, d.services, s, services.Acks)
	}
	for i := range d.spec.Services {
		if err := d.tellOfKafka(services, i); err != nil {
			return nil, err
		}
	}
	out, err := services.Live(d.ctx)
	if err != nil {
		return nil, err
	}
	d.served = served{services, out}
	if !out.Unusual || !slices.ContainsFunc(d.writers, func(w writer) bool { return d.spec.PublisherOf(w.producer) >= 0 }) {
		return d, nil
	}
	again := p.newDay(d.ctx, d.market, d.seed)
	again.price, again.served = turn, d.served
	for i := range d.spec.Services {
		if by := d.spec.Services[i].Publishes; by != nil {
			again.offer(*by, services.Published(out, i))
		}
	}
	return again, again.breakBrokers()
}

// overStreams sums something up over the streams that a group reads.
func (p *plan) overStreams(group int, of func(*stream) float64) float64 {
	return sumOver(p, p.streams, group, of)
}

// overStreams is that with what this replication drops.
func (d *day) overStreams(group int, of func(*stream) float64) float64 {
	return sumOver(d.plan, d.streams, group, of)
}

func sumOver(p *plan, streams []stream, group int, of func(*stream) float64) (sum float64) {
	for _, t := range p.spec.Groups[group].Topics {
		for _, i := range p.byTopic[t] {
			sum += of(&streams[i])
		}
	}
	return sum
}

// offer gives a producer another rate.
func (d *day) offer(producer int, curve *workload.Curve) {
	for i := range d.writers {
		if d.writers[i].producer == producer {
			d.writers[i].curve = curve
		}
	}
	for i := range d.streams {
		if d.streams[i].producer == producer {
			d.streams[i].curve = curve
		}
	}
}

// ackTimes is how many quantiles stand for the time of an acknowledgement.
const ackTimes = 200

// tellOfKafka says how long a service waits for Kafka: for its acknowledgements, or where its buffer is full.
func (d *day) tellOfKafka(services *timelapse.Day, service int) error {
	s := &d.spec.Services[service]
	if s.Publishes == nil {
		return nil
	}
	w := &d.writers[*s.Publishes]
	if !s.Acknowledged {
		loadEnds, _ := d.ends()
		for _, waits := range w.together() {
			if full, ends := w.fills(waits, loadEnds), w.drains(waits, loadEnds); full.to > full.from {
				services.Waits = append(services.Waits, timelapse.Wait{Service: service, From: full.from, Until: ends, To: ends, Share: 1, Patience: w.spec.Config.MaxBlock})
			}
		}
		return nil
	}
	for _, x := range w.waits {
		services.Waits = append(services.Waits, timelapse.Wait{Service: service, From: x.from, Until: x.until, To: x.to, Share: x.share, Patience: w.spec.Config.DeliveryTimeout})
	}
	mean := w.offered(0, w.curve.End()) / d.spec.Duration.Seconds() / float64(d.spec.Topics[w.spec.Topic].Partitions)
	q, err := d.market.Healthy(d.ctx, w.spec.Topic, unit.Rate(mean), 0)
	if err != nil || q.Produce[d.place(w.producer)].Count() == 0 {
		return err
	}
	shares := make([]float64, ackTimes)
	for i := range shares {
		shares[i] = (float64(i) + 0.5) / ackTimes
	}
	for _, ns := range q.Produce[d.place(w.producer)].Quantiles(shares) {
		services.Acks[service] = append(services.Acks[service], time.Duration(ns))
	}
	return nil
}

// serviceSheet fills in the services and who calls them.
func (d *day) serviceSheet(s *tally.Sheet) {
	if d.services == nil {
		return
	}
	loadEnds, _ := d.ends()
	s.Requests = slices.Clone(d.served.Requests)
	for i := range d.spec.Services {
		v := &d.spec.Services[i]
		busy := d.during(0, loadEnds, func(x *timelapse.Piece) float64 { return x.Busy[i] })
		s.Services = append(s.Services, tally.Service{Threads: float64(v.Instances*v.Threads) * d.spec.Duration.Seconds(), Busy: busy})
		if v.Publishes == nil {
			continue
		}
		for g, readers := range d.groups {
			if k := slices.Index(d.spec.Groups[g].Topics, d.spec.Producers[*v.Publishes].Topic); k >= 0 {
				var age stats.Sketch
				addMore(&age, &readers.seen.delivery[k], float64(d.served.Before[i]))
				for caller := range s.Requests {
					s.Requests[caller].Age.Blend(&age, 1, d.services.Calls(caller, i, 0, loadEnds))
				}
			}
		}
	}
}

// during is how much of what the services' pieces have falls between two times.
func (d *day) during(from, to sim.Time, of func(*timelapse.Piece) float64) (sum float64) {
	all := d.served.Pieces
	first, _ := slices.BinarySearchFunc(all, from, func(x timelapse.Piece, at sim.Time) int { return int(x.To - at) })
	for i := first; i < len(all) && all[i].From < to; i++ {
		x := &all[i]
		sum += of(x) * float64(min(to, x.To)-max(from, x.From)) / float64(x.To-x.From)
	}
	return sum
}

// serviceLines fills in requests and busy threads, on average over each step.
func (d *day) serviceLines(lines []result.Series) {
	if d.services == nil {
		return
	}
	seconds := d.grid.Step.Seconds()
	for k := range lines[0].Values {
		now := sim.Time(d.grid.Start).Add(time.Duration(k) * d.grid.Step)
		before := max(now.Add(-d.grid.Step), 0)
		for caller := range d.spec.Requests {
			lines[d.places.Requests()].Values[k] += d.services.Requested(caller, before, now) / seconds
		}
		lines[d.places.Requests()+1].Values[k] = d.during(before, now, func(x *timelapse.Piece) float64 { return x.Answered }) / seconds
		for i := range d.spec.Services {
			threads := float64(d.spec.Services[i].Instances * d.spec.Services[i].Threads)
			lines[d.places.Service(i)].Values[k] = d.during(before, now, func(x *timelapse.Piece) float64 { return x.Busy[i] }) / seconds / threads
		}
	}
}

// backlogs says which services did not keep up for longer than a step of the time lines, and when that first was.
func (d *day) backlogs() []string {
	var names []string
	first := sim.Never
	for i := range d.spec.Services {
		long := func(b timelapse.Backlog) bool { return b.Service == i && b.To.Sub(b.From) > d.grid.Step }
		if at := slices.IndexFunc(d.served.Backlogs, long); at >= 0 {
			names, first = append(names, d.spec.Services[i].Name), min(first, d.served.Backlogs[at].From)
		}
	}
	if len(names) == 0 {
		return nil
	}
	hour := time.Duration(first).Truncate(max(1, d.spec.Duration/24)) // the same in most runs
	return []string{fmt.Sprintf("calls pile up at %s, first about %s into the run", strings.Join(names, ", "), result.Quantity(hour.Seconds(), "s"))}
}

// callServices lets a group's members wait for the services that they call.
func (d *day) callServices(group int, g *readers) (err error) {
	if len(g.spec.Processing.Calls) == 0 || d.services.Members(group) == 0 {
		return nil
	}
	if g.pace.called, err = d.served.Paces(group); err != nil {
		return err
	}
	g.pace.callers = float64(d.services.Members(group))
	for _, x := range g.pace.called[1:] {
		g.expect(memberFault{at: x.From, what: servicesChange})
	}
	return nil
}
