package alerts

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/scrape"
)

// Evaluate reports what the alerting rules did in a run, and which firings its faults caused. An error is
// ctx's or that of the run without faults: a rule that cannot be evaluated has its error in its Alert.
func (r *Rules) Evaluate(ctx context.Context, run *scrape.Run) ([]result.Alert, error) {
	e := r.begin(newStore(run, scrape.Epoch, scrape.Past))
	if err := e.run(ctx); err != nil {
		return nil, err
	}
	t, err := e.attribute(ctx)
	if err != nil {
		return nil, err
	}
	return e.report(ctx, t), nil
}

// An evaluation is that of all rules in one run.
type evaluation struct {
	*Rules
	*prometheus
	works []*work // as Rules.all

	feedSights map[*feed]*feedSight
	nearest    map[string][]string // series, by the text of a selector that matches none
}

// A work is one rule's.
type work struct {
	*rule
	*prometheus
	instants grid // whose data it sees; the first is that of the first scrape of the load
	next     int
	pen      *pen // nil: nobody reads what it writes
	failure  string
	// streamLabels separate its alerts into streams. They include those that objectives name.
	streamLabels []string
	state
}

func (r *Rules) begin(s *store) *evaluation {
	e := &evaluation{Rules: r, prometheus: newPrometheus(s), feedSights: map[*feed]*feedSight{}, nearest: map[string][]string{}}
	s.recorded = r.recording.rules
	usual, judged := scrape.StreamLabels(s.exposition.Spec), map[string][]string{}
	for _, o := range s.exposition.Spec.Objectives {
		for i := 0; o.Alert != nil && i < len(o.Alert.Labels); i++ {
			if name := o.Alert.Labels[i].Name; !slices.Contains(usual, name) && !slices.Contains(judged[o.Alert.Rule], name) {
				judged[o.Alert.Rule] = append(judged[o.Alert.Rule], name)
			}
		}
	}
	for _, x := range r.all {
		w := &work{rule: x, prometheus: e.prometheus, instants: grid{s.scrapes.at(1) - x.delay.Milliseconds(), s.scrapes.step}}
		w.streamLabels = append(slices.Clip(usual), judged[x.Alert]...)
		if x.interval > 0 {
			w.instants.step = x.interval.Milliseconds()
		}
		if x.read {
			w.pen = &pen{store: s, grid: w.instants, named: map[string]*series{}}
		}
		e.works = append(e.works, w)
	}
	return e
}

// run lets each rule go on for a while, one after the other, until the load ends.
func (e *evaluation) run(ctx context.Context) error {
	stride := window * e.scrapes.step
	for i := 0; e.tangled && i < len(e.works); i++ {
		stride = min(stride, e.works[i].instants.step)
	}
	first := e.scrapes.at(1)
	end := e.scrapes.zero + (e.exposition.Spec.Duration - e.exposition.Start).Milliseconds()
	for until := first; until < end; {
		until = min(until+stride, end)
		for _, w := range e.works {
			if w.Alert != "" || w.read {
				w.advance(ctx, w.instants.from(until-w.delay.Milliseconds()))
			}
			if e.tangled || e.cached > maxCachedSamples {
				e.forget()
			}
		}
		e.forget()
		if err := ctx.Err(); err != nil {
			return err
		}
	}
	return nil
}

// advance does the evaluations before one. Where some of them fail the others count, as in Prometheus.
// A rule that exceeds a sample limit is not evaluated again.
func (w *work) advance(ctx context.Context, to int) {
	if w.next < to-1 && !w.pinned && (w.skip(ctx, to) || w.evaluate(ctx, to) == nil) {
		return
	}
	for w.next < to && ctx.Err() == nil {
		if err := w.evaluate(ctx, w.next+1); err != nil {
			w.fail(err)
			if w.next++; errors.Is(err, errSampleLimit) {
				w.next, w.active, w.failure = math.MaxInt, nil, err.Error()
			}
		}
		w.forget()
	}
}

// skip passes over the evaluations before one if no alert can fire in them. One that does was returned by each of so many
// in a row as its for: lasts, so that a look at every such number of them finds it.
func (w *work) skip(ctx context.Context, to int) bool {
	row := w.holds() + 1
	if row < 3 || w.read || len(w.active) > 0 {
		return false
	}
	looks := (to - w.next + row - 1) / row
	sparse := grid{w.instants.at(to - 1 - (looks-1)*row), int64(row) * w.instants.step}
	a, err := w.ask(ctx, w.query, sparse, 0, looks)
	quiet := err == nil
	a.each(sparse, 0, looks, func(_ int, present []int, _ []float64) { quiet = quiet && len(present) == 0 })
	if quiet {
		w.next = to
	}
	return quiet
}

// holds is how many evaluations after the first an alert is pending for.
func (w *work) holds() int {
	return int((time.Duration(w.For).Milliseconds() + w.instants.step - 1) / w.instants.step)
}

func (w *work) fail(err error) {
	if w.failure == "" {
		w.failure = err.Error()
	}
}

func (w *work) evaluate(ctx context.Context, to int) error {
	if err := w.checkWritten(); err != nil && w.pen != nil {
		return err
	}
	a, err := w.ask(ctx, w.query, w.instants, w.next, to)
	if err != nil {
		return err
	}
	known := make([]*alert, len(a.Matrix))
	a.each(w.instants, w.next, to, func(k int, present []int, values []float64) {
		var err error
		if w.Record != "" {
			err = w.record(k, a.Matrix, present, values)
		} else {
			err = w.step(ctx, k, a.Matrix, known, present, values)
		}
		if err != nil {
			w.fail(err)
		} else if w.pen != nil {
			w.pen.done(k)
		}
	})
	w.next = to
	return nil
}

// record writes what a recording rule has found at an evaluation.
func (w *work) record(k int, m promql.Matrix, present []int, values []float64) error {
	found := make(promql.Vector, len(present))
	for i, s := range present {
		b := labels.NewBuilder(m[s].Metric).Set(model.MetricNameLabel, w.Record)
		for name, v := range w.Labels {
			b.Set(name, v)
		}
		found[i] = promql.Sample{Metric: b.Labels(), F: values[i]}
	}
	switch {
	case found.ContainsSameLabelset():
		return errTwice
	case w.limit > 0 && len(found) > w.limit:
		return fmt.Errorf("%d series are more than the group's limit of %d", len(found), w.limit)
	}
	for i := range found {
		w.pen.write(found[i].Metric, k, found[i].F)
	}
	return nil
}

// since is the time of an evaluation since the start of the run.
func (w *work) since(k int) time.Duration {
	return time.Duration(w.instants.at(k)-w.scrapes.zero)*time.Millisecond + w.exposition.Start + w.delay
}

// Values are the highest that each expression has at each scrape of a run's load; NaN where it has none.
func Values(ctx context.Context, run *scrape.Run, expressions []string) ([][]float64, error) {
	p := newPrometheus(newStore(run, scrape.Epoch, scrape.Past))
	all := make([][]float64, len(expressions))
	for from := 1; from < run.Count; from += window {
		to := min(from+window, run.Count)
		for i, text := range expressions {
			q, err := newQuery(text)
			var a answer
			if err == nil {
				a, err = p.ask(ctx, q, p.scrapes, from, to)
			}
			if err != nil {
				return nil, fmt.Errorf("%s: %w", text, err)
			}
			a.each(p.scrapes, from, to, func(_ int, _ []int, values []float64) {
				highest := math.NaN()
				if len(values) > 0 {
					highest = slices.Max(values)
				}
				all[i] = append(all[i], highest)
			})
		}
		p.forget()
	}
	return all, nil
}
