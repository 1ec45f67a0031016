// Package drill puts a cluster through failures and through healthy days, to judge alert rules and to write some.
//
// failures.go and healthy.go make the scenarios, of the user's own; signals.go has what written rules look at, fit.go finds
// their thresholds, and write.go puts them into words.
package drill

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/reports/alerts"
	"github.com/kafkasim/kafkasim/reports/alerts/quality"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Options are the choices of a drill.
type Options struct {
	Within   time.Duration // a failure is to be detected
	Days     int           // healthy ones; 0: a month, or fewer of a large cluster
	Runs     int           // of each failure
	Stock    *models.Stock
	Progress func(what string, done, total int) // is told from one goroutine at a time; may be nil
}

// A Drill is a cluster whose failures have been simulated.
type Drill struct {
	Options
	own      *scenario.Spec
	base     *scenario.Spec // without its faults
	plane    string         // of healthy days, and of the failures that it knows
	calm     *failure       // in which nothing breaks
	failures []*failure
	skipped  []string
}

// New simulates the failures of a scenario. It has topics and producers.
func New(ctx context.Context, spec *scenario.Spec, options Options) (*Drill, error) {
	base, problems := parse.Scenario(spec.Source, []byte(spec.Text), parse.Options{Overrides: append(slices.Clip(spec.Overrides), scenario.Override{Path: "faults", Value: "[]"}), ReadFile: parse.ReadFiles(spec.Files)})
	if len(problems) > 0 {
		return nil, problems[0]
	}
	base.Faults, base.Warnings = nil, nil // those of a fleet are no healthy day's
	d := &Drill{Options: options, own: spec, base: base, plane: "flow"}
	if _, err := models.ChoosePlane(base, "flow"); err != nil {
		d.plane = "batch"
	}
	if d.Days == 0 {
		d.Days = d.affordableDays()
	}
	if err := scrape.Affordable(d.healthy(0)); err != nil {
		return nil, err
	}
	d.plan()
	all := append([]*failure{d.calm}, d.failures...)
	if err := d.each("failures", len(all), func(i int) error { return d.suffer(ctx, all[i]) }); err != nil {
		return nil, err
	}
	if d.calm.why != "" {
		return nil, errors.New(d.calm.why)
	}
	d.failures = slices.DeleteFunc(d.failures, func(f *failure) bool {
		if f.why != "" {
			d.skipped = append(d.skipped, f.name+": "+f.why)
		}
		if f.lost <= 2*d.calm.lost { // as where records that fail are skipped
			f.lost = 0
		}
		f.broken = slices.DeleteFunc(f.broken, func(objective string) bool { return slices.Contains(d.calm.broken, objective) })
		return f.why != ""
	})
	return d, nil
}

// each does n things on all processors, and returns the first error in their order.
func (d *Drill) each(what string, n int, do func(i int) error) error {
	errs, done := make([]error, n), 0
	var turn sync.Mutex
	models.OnAllCores(n, func(i int) {
		errs[i] = do(i)
		turn.Lock()
		defer turn.Unlock()
		if done++; d.Progress != nil && errs[i] == nil {
			d.Progress(what, done, n)
		}
	})
	if i := slices.IndexFunc(errs, func(err error) bool { return err != nil }); i >= 0 {
		return errs[i]
	}
	return nil
}

// keeping are the options of a simulation whose scrapes are added to runs, in their order.
func (d *Drill) keeping(plane string, runs *[]*scrape.Run) models.Options {
	return models.Options{
		Plane: plane, Workers: 1, Stock: d.Stock, Incidents: 1, // as few as a day takes
		Alerts: func(_ context.Context, run *scrape.Run) ([]result.Alert, error) {
			*runs = append(*runs, run)
			return nil, nil
		},
	}
}

// suffer runs a failure, and finds its harm. One that cannot be run says why.
func (d *Drill) suffer(ctx context.Context, f *failure) error {
	if f.why != "" {
		return nil
	}
	plane := d.plane
	if what, _ := flow.Lacks(f.spec); what != "" || f.own {
		plane = "auto"
	}
	set, err := models.Simulate(ctx, f.spec, d.keeping(plane, &f.runs))
	if err != nil {
		f.why = err.Error()
		return ctx.Err()
	}
	for n, run := range f.runs { // as far as rules are judged on it
		seen := *run.Spec
		seen.Duration = min(seen.Duration, f.at+d.horizon())
		if len(seen.Faults) == 0 && f != d.calm { // what has happened stands in the load
			seen.Faults = []scenario.Fault{{At: f.at, Kind: scenario.ProducerCrash, Duration: scenario.Forever}}
			run.WithoutFaults = func(context.Context) (*scrape.Run, error) { return d.calm.runs[n], nil }
		}
		run.Spec, run.Count = &seen, min(run.Count, run.From(seen.Duration))
	}
	for _, name := range result.LostNames() {
		if m, found := set.Metric(name); found && m.Mean > 0 {
			f.lost += m.Mean
		}
	}
	for i, o := range objectives.Judge(set, f.spec) {
		// A few runs settle little: a time beyond its limit is enough.
		asked := &f.spec.Objectives[i]
		late := o.Unit == "s" && o.Observed > o.Limit && (asked.Op == scenario.OpLess || asked.Op == scenario.OpLessEqual)
		if asked.Alert == nil && (o.Verdict == result.Fail || late) {
			f.broken = append(f.broken, o.Expression)
		}
	}
	return nil
}

// harm is what a failure costs, in words; "": nothing.
func (f *failure) harm() string {
	var parts []string
	if f.lost > 0 {
		parts = append(parts, "loses "+result.Counted(int(math.Ceil(result.Round(f.lost, 3))), "record"))
	}
	if len(f.broken) > 0 {
		parts = append(parts, "breaks "+strings.Join(f.broken, ", "))
	}
	return strings.Join(parts, ", ")
}

func (f *failure) matters() bool { return f.lasts || f.harm() != "" }

// live shows the scrapes of so many healthy days, from one on, to somebody, several at a time. Nothing is broken on them.
func (d *Drill) live(ctx context.Context, what string, first int, see func(day int, run *scrape.Run) error) error {
	return d.each(what, d.Days, func(day int) error {
		var runs []*scrape.Run
		if _, err := models.Again(ctx, d.healthy(first+day), d.keeping(d.plane, &runs), first+day); err != nil {
			return fmt.Errorf("a healthy day: %w", err)
		}
		seen := *runs[0].Spec
		seen.Faults, runs[0].Spec, runs[0].HasMaintenance = nil, &seen, true
		return see(day, runs[0])
	})
}

// Judge says how good some rules are. Its healthy days are others than those by which Write finds thresholds.
func (d *Drill) Judge(ctx context.Context, rules *alerts.Rules) (*quality.Quality, error) {
	q := &quality.Quality{
		Scenario: d.own.Name, Within: d.Within.Seconds(), Scrape: d.base.Scrape.Every().Seconds(), Days: d.Days, Healthy: d.healthyInWords(),
		Skipped: append([]string{}, d.skipped...), Limits: []string{},
	}
	days := make([][]result.Alert, d.Days)
	if err := d.live(ctx, "healthy days", (d.Days+week-1)/week*week, func(day int, run *scrape.Run) (err error) {
		days[day], err = rules.Evaluate(ctx, run)
		return err
	}); err != nil {
		return nil, err
	}
	q.Judge(result.SumAlerts(days), float64(d.Days)*d.healthy(0).Duration.Seconds())
	all := d.failures
	told := make([][]result.Alert, len(all))
	if err := d.each("rules on failures", len(all), func(i int) (err error) {
		runs := make([][]result.Alert, len(all[i].runs))
		for n := 0; n < len(runs) && err == nil; n++ {
			runs[n], err = rules.Evaluate(ctx, all[i].runs[n])
		}
		told[i] = result.SumAlerts(runs)
		return err
	}); err != nil {
		return nil, err
	}
	for i, f := range d.failures {
		own := told[i]
		for k := range own {
			if f.lasts {
				foresee(&own[k], d.Within)
			}
		}
		q.Add(quality.Failure{Name: f.name, Harm: f.harm(), Matters: f.matters(), Runs: len(f.runs)}, own)
	}
	q.Compare()
	return q, nil
}

// foresee lets an alert fire that has been pending since soon after a failure which does not end.
func foresee(a *result.Alert, soon time.Duration) {
	for run, due := range a.Due {
		if since := due - float64(a.For); math.IsNaN(a.Times[run]) && since >= 0 && since <= soon.Seconds() {
			a.Times[run] = due
		}
	}
}
