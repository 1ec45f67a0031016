package flow

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/bug"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A Runner runs replications. All runners of a scenario share a market.
type Runner struct {
	plane   *Plane
	market  *impact.Market
	scraper *scraper // nil: nobody scrapes
}

// NewRunner returns a runner of p's scenario.
func (p *Plane) NewRunner(market *impact.Market) *Runner { return &Runner{plane: p, market: market} }

// Run runs replication number (from 0) to its end. It returns ctx's error if that ends
// first, and says in words where the truth model has no price for a fault.
func (r *Runner) Run(ctx context.Context, number int) (result.Replication, error) {
	d, err := r.live(ctx, number, 0)
	if err != nil {
		return result.Replication{}, err
	}
	if err := d.usual(); err != nil {
		return result.Replication{}, err
	}
	watches := d.watches()
	lines := d.lines(watches)
	sheet := d.sheet()
	d.brokers(sheet, watches)
	d.scraper.finish(d, watches)
	out := result.Replication{Index: number, Observations: sheet.Observations(), Series: lines, Warnings: append(d.warnings, sheet.Undrained()...), Decisions: d.decisions()}
	out.Warnings = append(out.Warnings, result.Stuck(out.Decisions, d.spec.Duration+d.spec.Drain)...)
	if err := result.Conserved(out); err != nil {
		return out, bug.Errorf("%v", err)
	}
	return out, nil
}

// live lets the faults of a replication happen, and its groups read what there is.
func (r *Runner) live(ctx context.Context, number, turn int) (*day, error) {
	d := r.plane.plan.newDay(ctx, r.market, rng.Derive(r.plane.plan.spec.Seed, uint64(number)))
	d.price, d.scraper = turn, r.scraper
	d.scraper.begin(d)
	if err := d.breakBrokers(); err != nil {
		return nil, err
	}
	if d.services != nil {
		var err error
		if d, err = d.serve(&r.plane.plan, turn); err != nil {
			return nil, err
		}
		d.warnings = append(d.warnings, d.backlogs()...)
	}
	for _, turn := range d.turns {
		groups := make([]*readers, len(turn))
		for k, i := range turn {
			if err := d.prepare(i); err != nil {
				return nil, err
			}
			groups[k] = d.groups[i]
		}
		liveTogether(groups...)
		for _, i := range turn {
			d.surges = append(d.surges, d.groups[i].archive.surges...)
			d.passOn(i)
		}
	}
	d.warnings = append(d.warnings, d.doubts...)
	return d, d.evict()
}

// prepare makes a group as its day begins, with all that is going to happen to it.
func (d *day) prepare(i int) (err error) {
	if err := d.ctx.Err(); err != nil {
		return err
	}
	spec := d.spec
	loadEnds, last := d.ends()
	g := newReaders(spec, i, d.streams, d.links[spec.Groups[i].Cluster], d.seed)
	g.seen.begin(d.plan, i)
	g.seen.scraper = d.scraper.group(d, i, g)
	g.archive, g.lodging = d.newArchive(spec.Groups[i].Cluster), lodging{d.nodes, i, d}
	g.ration = ration{allowance: d.allowances[i], streams: d.streams}
	for k := range g.streams {
		loadEnds = max(loadEnds, g.streams[k].curve.End())
	}
	if g.idle, err = d.idle(i); err != nil {
		return err
	}
	if err = d.callServices(i, g); err != nil {
		return err
	}
	g.gather()
	d.standStillWith(i)
	slices.SortStableFunc(d.troubles[i], func(a, b trouble) int { return int(a.from - b.from) })
	g.expectFaults(spec, i)
	for _, x := range d.deserted {
		if x.cluster == spec.Groups[i].Cluster {
			g.expect(memberFault{at: x.from, what: brokersEnd, until: x.to})
		}
	}
	g.course, d.groups[i] = course{d.troubles[i], loadEnds, last}, g
	return nil
}

// decisions are what the groups' autoscalers have done.
func (d *day) decisions() []result.Decision {
	records := make([]autoscale.Record, len(d.groups))
	for i, g := range d.groups {
		if g.scaling != nil {
			records[i] = g.scaling.record
		}
	}
	return result.Decisions(d.spec, records)
}

// begin prepares what a group's day will show.
func (v *readersSeen) begin(p *plan, group int) {
	topics := len(p.spec.Groups[group].Topics)
	v.warm, v.step, v.each, v.times = sim.Time(p.spec.Warmup), p.grid.Step, p.places.LagByPartition(), 1
	v.delivery, v.again = make([]stats.Sketch, topics), make([]float64, topics)
}
