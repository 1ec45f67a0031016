package alerts

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
)

// A query is an expression, and what can be said of it beforehand.
type query struct {
	text      string               // that the engine is asked
	keeps     func(v float64) bool // of what it answers; nil: all
	expr      parser.Expr
	selectors []*parser.VectorSelector
	reach     time.Duration // it looks back no further
	timed     bool          // its value may change while its series do not
	pinned    bool          // it asks when the query starts or ends, which for a rule is each evaluation
}

// lookback is the default of Prometheus' --query.lookback-delta.
const lookback = 5 * time.Minute

func newQuery(text string) (*query, error) {
	expr, err := promQL().ParseExpr(text)
	if err != nil {
		return nil, err
	}
	if t := expr.Type(); t != parser.ValueTypeVector && t != parser.ValueTypeScalar {
		return nil, fmt.Errorf("the expression gives a %s; a rule needs an instant vector", parser.DocumentedType(t))
	}
	if err := checkSubqueries(expr, 0, unknownStep); err != nil {
		return nil, err
	}
	q := &query{text: text, expr: expr, reach: lookback}
	q.split()
	clocks := []string{"time", "timestamp", "minute", "hour", "day_of_week", "day_of_month", "day_of_year", "days_in_month", "month", "year"}
	parser.Inspect(expr, func(node parser.Node, _ []parser.Node) error {
		switch n := node.(type) {
		case *parser.VectorSelector:
			q.selectors, q.reach = append(q.selectors, n), q.reach+n.OriginalOffset
			q.timed, q.pinned = q.timed || n.OriginalOffset < 0 || n.Timestamp != nil, q.pinned || n.StartOrEnd != 0
		case *parser.MatrixSelector:
			q.reach += n.Range
		case *parser.SubqueryExpr:
			q.timed, q.pinned = true, q.pinned || n.StartOrEnd != 0
		case *parser.Call:
			q.timed = q.timed || slices.Contains(clocks, n.Func.Name)
		}
		return nil
	})
	return q, nil
}

// split takes a comparison with a number off the end of an expression. The engine takes ten times as long for it as for
// reading the series, and rules that differ in their thresholds then share its answer.
func (q *query) split() {
	b, is := q.expr.(*parser.BinaryExpr)
	if !is || b.ReturnBool {
		return
	}
	if n, is := b.RHS.(*parser.NumberLiteral); is {
		q.keeps = map[parser.ItemType]func(float64) bool{
			parser.GTR: func(v float64) bool { return v > n.Val }, parser.GTE: func(v float64) bool { return v >= n.Val },
			parser.LSS: func(v float64) bool { return v < n.Val }, parser.LTE: func(v float64) bool { return v <= n.Val },
			parser.EQLC: func(v float64) bool { return v == n.Val }, parser.NEQ: func(v float64) bool { return v != n.Val },
		}[b.Op]
	}
	if q.keeps != nil {
		q.text = b.LHS.String()
	}
}

// A prometheus is the engine with the store of one run.
type prometheus struct {
	*store
	engine *promql.Engine
	asked  map[question]promql.Matrix
	open   []promql.Query // whose memory these are
	cached int            // samples in asked
}

type question struct {
	text string
	grid
	from, to int
}

// forget lets go of all answers.
func (p *prometheus) forget() {
	for _, q := range p.open {
		q.Close()
	}
	p.open, p.cached = p.open[:0], 0
	if len(p.asked) > 0 {
		p.asked = map[question]promql.Matrix{} // clear would take as long as the map has ever been large
	}
}

func newPrometheus(s *store) *prometheus {
	return &prometheus{store: s, asked: map[question]promql.Matrix{}, engine: promql.NewEngine(promql.EngineOpts{
		MaxSamples: maxSamples, LookbackDelta: lookback, EnableAtModifier: true, EnableNegativeOffset: true, Parser: promQL(),
		Timeout:                  24 * time.Hour, // no result depends on how fast the machine is
		NoStepSubqueryIntervalFn: func(int64) int64 { return s.scrapes.step },
	})}
}

// window is how many evaluations the engine is asked for at a time: its answer has to fit into the processor's caches.
const window = 240

// An answer has, for each series, the evaluations at which an expression returned it.
type answer struct {
	promql.Matrix
	steady bool // it has one evaluation, and all others are the same
	keeps  func(v float64) bool
}

// ask evaluates a query at the instants from..to−1 of a grid. A range query gives at each step what an instant query gives there.
func (p *prometheus) ask(ctx context.Context, q *query, g grid, from, to int) (answer, error) {
	a := answer{steady: p.steady(q, g, from, to), keeps: q.keeps}
	if a.steady {
		to = from + 1
	}
	var known bool
	if a.Matrix, known = p.asked[question{q.text, g, from, to}]; known {
		return a, nil
	}
	asked, err := p.engine.NewRangeQuery(ctx, p.queryable(), nil, q.text, time.UnixMilli(g.at(from)), time.UnixMilli(g.at(to-1)), time.Duration(g.step)*time.Millisecond)
	if err != nil {
		return a, err
	}
	p.open = append(p.open, asked)
	if a.Matrix, err = p.execute(ctx, asked).Matrix(); err == nil {
		p.asked[question{q.text, g, from, to}], p.cached = a.Matrix, p.cached+a.TotalSamples()
	}
	return a, err
}

// steady reports whether nothing that a query looks at changes during some evaluations.
func (p *prometheus) steady(q *query, g grid, from, to int) bool {
	first, last := p.scrapes.from(g.at(from)-q.reach.Milliseconds())-1, p.scrapes.from(g.at(to-1))
	if q.timed || g.step%p.scrapes.step != 0 || first < p.first {
		return false
	}
	return !slices.ContainsFunc(q.selectors, func(v *parser.VectorSelector) bool {
		return slices.ContainsFunc(p.find(v.LabelMatchers), func(s *series) bool { return s.written != nil || !s.scraped.Steady(first, last) })
	})
}

// instant is a query of a template.
func (p *prometheus) instant(ctx context.Context, text string, at time.Time) (promql.Vector, error) {
	asked, err := p.engine.NewInstantQuery(ctx, p.queryable(), nil, text, at)
	if err != nil {
		return nil, err
	}
	defer asked.Close()
	r := p.execute(ctx, asked)
	if s, is := r.Value.(promql.Scalar); is {
		return promql.Vector{{T: s.T, F: s.V}}, nil
	}
	v, err := r.Vector()
	return slices.Clone(v), err
}

// each calls do for the evaluations from..to−1 of a grid, with the series of the answer that each has and their values.
func (a answer) each(g grid, from, to int, do func(k int, present []int, values []float64)) {
	next := make([]int, len(a.Matrix))
	var present []int
	var values []float64
	for k := from; k < to; k++ {
		if k == from || !a.steady {
			present, values = present[:0], values[:0]
			for i := range a.Matrix {
				if points := a.Matrix[i].Floats; next[i] < len(points) && points[next[i]].T == g.at(k) {
					if v := points[next[i]].F; a.keeps == nil || a.keeps(v) {
						present, values = append(present, i), append(values, v)
					}
					next[i]++
				}
			}
		}
		do(k, present, values)
	}
}
