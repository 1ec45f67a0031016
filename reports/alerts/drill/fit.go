package drill

import (
	"context"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/reports/alerts"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/scrape"
)

// A profile says how bad a signal was in some time: at i, the worst that it stayed for i+1 scrapes in a row. A rule whose
// for: is i scrapes fires at any threshold below that. A state is 1 or 0, and what is bad when it is low is its reciprocal.
type profile []float64

// profileOf is that of the values of a signal, for rows that end at from..to−1.
func (s *signal) profileOf(values []float64, from, to, rows int) profile {
	bad := make([]float64, min(to, len(values)))
	for k := range bad {
		switch v := values[k]; {
		case math.IsNaN(v):
		case s.kind == state:
			bad[k] = 1
		case s.kind == tooLow:
			bad[k] = 1 / v
		default:
			bad[k] = v
		}
	}
	p, least := make(profile, rows), slices.Clone(bad)
	for i := range p {
		for k := max(from, i); k < len(bad); k++ {
			least[k] = min(least[k], bad[k-i])
			p[i] = max(p[i], least[k])
		}
	}
	return p
}

// A fitting is a signal with all that was seen of it, and the rule that comes of that.
type fitting struct {
	signal
	days     []profile   // healthy ones
	failures [][]profile // by failure and run, until it is to be detected

	row       int     // its for:, in scrapes; −1: no rule of it is quiet
	threshold float64 // as a profile has it
}

// A sighting is a run of a failure.
type sighting struct{ failure, run int }

// observe evaluates the signals on healthy days and in all failures.
func (d *Drill) observe(ctx context.Context) ([]*fitting, error) {
	var all []*fitting
	var expressions []string
	for _, s := range d.signals() {
		all, expressions = append(all, &fitting{signal: s, days: make([]profile, d.Days), failures: make([][]profile, len(d.failures))}), append(expressions, s.expr)
	}
	rows := int(d.horizon() / d.base.Scrape.Every())
	if err := d.live(ctx, "thresholds", 0, func(day int, run *scrape.Run) error {
		values, err := alerts.Values(ctx, run, expressions)
		for i := range values {
			all[i].days[day] = all[i].profileOf(values[i], 0, run.Count, rows)
		}
		return err
	}); err != nil {
		return nil, err
	}
	return all, d.each("signals in failures", len(d.failures), func(n int) error {
		f := d.failures[n]
		for _, run := range f.runs {
			values, err := alerts.Values(ctx, run, expressions)
			if err != nil {
				return err
			}
			// Values begin at scrape 1. The last scrape in time is left for a run whose scrapes come later.
			from := run.From(f.at) - 1
			to := max(from+1, run.From(f.at+d.Within-run.Step)-1)
			for i := range values {
				all[i].failures[n] = append(all[i].failures[n], all[i].profileOf(values[i], from, to, rows))
			}
		}
		return nil
	})
}

// fit finds the rule of each signal. It is for the failures that it is meant for, and for those that matter and that no
// rule before it detects.
func (d *Drill) fit(all []*fitting) {
	detected := map[sighting]bool{}
	for _, x := range all {
		var targets []sighting
		for n, f := range d.failures {
			for run := range f.runs {
				if s := (sighting{n, run}); f.meant == x.name || f.matters() && f.meant == "" && !detected[s] {
					targets = append(targets, s)
				}
			}
		}
		x.choose(targets, int(d.Within/d.base.Scrape.Every())-1)
		for n, f := range d.failures {
			for run := range f.runs {
				detected[sighting{n, run}] = detected[sighting{n, run}] || x.row >= 0 && x.failures[n][run][x.row] > x.threshold
			}
		}
	}
}

// Margins of a threshold over the worst of the healthy days that were seen, as others will be worse. Within them it
// stands halfway, by ratio, to the faintest failure that it detects.
const leastMargin, mostMargin = 1.5, 6

// quiet is the lowest threshold at which a rule with a for: of so many scrapes is safe from healthy days; +Inf: none is.
func (x *fitting) quiet(row int) float64 {
	worst := 0.0
	for _, p := range x.days {
		worst = max(worst, p[max(row-1, 0)]) // what lasts a little longer on another day is seen by one more scrape
	}
	switch {
	case x.kind != state:
		return max(leastMargin*worst, x.least)
	case worst > 0 || row < x.leastFor:
		return math.Inf(1)
	}
	return 0
}

// clearly is how many times above a quiet threshold a failure has to be, so that more says no more.
const clearly = 4

// choose takes, of the rules that are quiet, those that detect most, and of these those that do so clearly, or most so. The
// middle one leaves room for a longer restart as for a shorter failure. Only where none has a for: below inTime is it a later one.
func (x *fitting) choose(targets []sighting, inTime int) {
	var best []int
	most, clearest := -1, 0.0
	for row := range x.days[0] {
		if math.IsInf(x.quiet(row), 1) || row >= max(inTime, 1) && len(best) > 0 {
			continue
		}
		seen, gap := x.detects(targets, row)
		if gap = min(gap, clearly); seen > most || seen == most && gap > clearest {
			best, most, clearest = nil, seen, gap
		}
		if seen == most && gap == clearest {
			best = append(best, row)
		}
	}
	if x.row = -1; len(best) == 0 {
		return
	}
	x.row = best[len(best)/2]
	if x.kind == state && !slices.ContainsFunc(x.days, func(p profile) bool { return p[0] > 0 }) { // so that nothing is gained by waiting
		x.row = best[0]
	}
	_, gap := x.detects(targets, x.row)
	x.threshold = x.quiet(x.row) * min(math.Sqrt(gap), mostMargin/leastMargin)
}

// detects is how many targets the lowest quiet threshold does, and how many times above it the faintest of them is.
func (x *fitting) detects(targets []sighting, row int) (seen int, gap float64) {
	quiet, gap := x.quiet(row), math.Inf(1)
	for _, t := range targets {
		if level := x.failures[t.failure][t.run][row]; level > quiet {
			seen, gap = seen+1, min(gap, level/quiet)
		}
	}
	return seen, gap
}

// limit is a threshold as its rule has it.
func (x *fitting) limit() float64 {
	if x.kind == tooLow {
		return result.Round(1/x.threshold, 2)
	}
	return result.Round(x.threshold, 2)
}
