package alerts

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
)

// A query is a parsed PromQL expression with the properties found by static analysis.
type query struct {
	text            string               // expression sent to the engine
	filter          func(v float64) bool // threshold comparison applied to the results; nil keeps all
	expr            parser.Expr
	selectors       []*parser.VectorSelector
	maxLookback     time.Duration // upper bound on how far back the query reads
	isTimeDependent bool          // the result can change even if the input series do not
	usesStartOrEnd  bool          // uses @ start() or @ end(), which for a rule mean each evaluation's own time
}

// lookbackDelta is the default of Prometheus' --query.lookback-delta.
const lookbackDelta = 5 * time.Minute

func newQuery(text string) (*query, error) {
	expr, err := newPromQLParser().ParseExpr(text)
	if err != nil {
		return nil, err
	}
	if t := expr.Type(); t != parser.ValueTypeVector && t != parser.ValueTypeScalar {
		return nil, fmt.Errorf("the expression gives a %s; a rule needs an instant vector", parser.DocumentedType(t))
	}
	if err := checkSubqueries(expr, 0, unknownStep); err != nil {
		return nil, err
	}
	q := &query{text: text, expr: expr, maxLookback: lookbackDelta}
	q.extractThreshold()
	timeFuncs := []string{"time", "timestamp", "minute", "hour", "day_of_week", "day_of_month", "day_of_year", "days_in_month", "month", "year"}
	parser.Inspect(expr, func(node parser.Node, _ []parser.Node) error {
		switch n := node.(type) {
		case *parser.VectorSelector:
			q.selectors, q.maxLookback = append(q.selectors, n), q.maxLookback+n.OriginalOffset
			q.isTimeDependent, q.usesStartOrEnd = q.isTimeDependent || n.OriginalOffset < 0 || n.Timestamp != nil, q.usesStartOrEnd || n.StartOrEnd != 0
		case *parser.MatrixSelector:
			q.maxLookback += n.Range
		case *parser.SubqueryExpr:
			q.isTimeDependent, q.usesStartOrEnd = true, q.usesStartOrEnd || n.StartOrEnd != 0
		case *parser.Call:
			q.isTimeDependent = q.isTimeDependent || slices.Contains(timeFuncs, n.Func.Name)
		}
		return nil
	})
	return q, nil
}

// extractThreshold moves a trailing comparison with a number from the expression into q.filter. The
// engine takes ten times longer for the comparison than for reading the series, and rules that
// differ only in their threshold can then share one result.
func (q *query) extractThreshold() {
	b, ok := q.expr.(*parser.BinaryExpr)
	if !ok || b.ReturnBool {
		return
	}
	if n, ok := b.RHS.(*parser.NumberLiteral); ok {
		q.filter = map[parser.ItemType]func(float64) bool{
			parser.GTR: func(v float64) bool { return v > n.Val }, parser.GTE: func(v float64) bool { return v >= n.Val },
			parser.LSS: func(v float64) bool { return v < n.Val }, parser.LTE: func(v float64) bool { return v <= n.Val },
			parser.EQLC: func(v float64) bool { return v == n.Val }, parser.NEQ: func(v float64) bool { return v != n.Val },
		}[b.Op]
	}
	if q.filter != nil {
		q.text = b.LHS.String()
	}
}

// A queryEngine is the PromQL engine together with the store of one run and a result cache.
type queryEngine struct {
	*store
	engine        *promql.Engine
	resultCache   map[queryKey]promql.Matrix
	openQueries   []promql.Query // queries that own the memory of the cached results
	cachedSamples int            // number of samples in resultCache
}

type queryKey struct {
	text string
	timeGrid
	from, to int
}

// clearCache releases all cached query results.
func (p *queryEngine) clearCache() {
	for _, q := range p.openQueries {
		q.Close()
	}
	p.openQueries, p.cachedSamples = p.openQueries[:0], 0
	if len(p.resultCache) > 0 {
		p.resultCache = map[queryKey]promql.Matrix{} // clear would take time proportional to the map's peak size
	}
}

func newQueryEngine(s *store) *queryEngine {
	return &queryEngine{store: s, resultCache: map[queryKey]promql.Matrix{}, engine: promql.NewEngine(promql.EngineOpts{
		MaxSamples: maxSamples, LookbackDelta: lookbackDelta, EnableAtModifier: true, EnableNegativeOffset: true, Parser: newPromQLParser(),
		Timeout:                  24 * time.Hour, // results must not depend on the machine's speed
		NoStepSubqueryIntervalFn: func(int64) int64 { return s.scrapes.step },
	})}
}

// evalsPerQuery is the number of evaluations in one range query. It is small enough for the result
// to fit in the CPU caches.
const evalsPerQuery = 240

// A queryResult holds, for each series, the evaluations at which an expression returned it.
type queryResult struct {
	promql.Matrix
	isConstant bool // only the first evaluation is stored; all others are equal to it
	filter     func(v float64) bool
}

// queryRange evaluates a query at the points from..to−1 of a grid. At each step, a range query
// returns what an instant query would.
func (p *queryEngine) queryRange(ctx context.Context, q *query, g timeGrid, from, to int) (queryResult, error) {
	a := queryResult{isConstant: p.hasConstantInputs(q, g, from, to), filter: q.filter}
	if a.isConstant {
		to = from + 1
	}
	var cached bool
	if a.Matrix, cached = p.resultCache[queryKey{q.text, g, from, to}]; cached {
		return a, nil
	}
	engineQuery, err := p.engine.NewRangeQuery(ctx, p.queryable(), nil, q.text, time.UnixMilli(g.timeAt(from)), time.UnixMilli(g.timeAt(to-1)), time.Duration(g.step)*time.Millisecond)
	if err != nil {
		return a, err
	}
	p.openQueries = append(p.openQueries, engineQuery)
	if a.Matrix, err = p.execute(ctx, engineQuery).Matrix(); err == nil {
		p.resultCache[queryKey{q.text, g, from, to}], p.cachedSamples = a.Matrix, p.cachedSamples+a.TotalSamples()
	}
	return a, err
}

// hasConstantInputs reports whether all series that a query reads are constant during the
// evaluations from..to−1.
func (p *queryEngine) hasConstantInputs(q *query, g timeGrid, from, to int) bool {
	first, last := p.scrapes.indexAtOrAfter(g.timeAt(from)-q.maxLookback.Milliseconds())-1, p.scrapes.indexAtOrAfter(g.timeAt(to-1))
	if q.isTimeDependent || g.step%p.scrapes.step != 0 || first < p.firstScrape {
		return false
	}
	return !slices.ContainsFunc(q.selectors, func(v *parser.VectorSelector) bool {
		return slices.ContainsFunc(p.find(v.LabelMatchers), func(s *series) bool { return s.written != nil || !s.scraped.IsConstant(first, last) })
	})
}

// queryInstant runs an instant query on behalf of a template.
func (p *queryEngine) queryInstant(ctx context.Context, text string, at time.Time) (promql.Vector, error) {
	engineQuery, err := p.engine.NewInstantQuery(ctx, p.queryable(), nil, text, at)
	if err != nil {
		return nil, err
	}
	defer engineQuery.Close()
	r := p.execute(ctx, engineQuery)
	if s, ok := r.Value.(promql.Scalar); ok {
		return promql.Vector{{T: s.T, F: s.V}}, nil
	}
	v, err := r.Vector()
	return slices.Clone(v), err
}

// forEachEval calls do for each evaluation from..to−1 of a grid, with the indexes of the series
// present at that evaluation and their values.
func (a queryResult) forEachEval(g timeGrid, from, to int, do func(k int, present []int, values []float64)) {
	next := make([]int, len(a.Matrix))
	var present []int
	var values []float64
	for k := from; k < to; k++ {
		if k == from || !a.isConstant {
			present, values = present[:0], values[:0]
			for i := range a.Matrix {
				if points := a.Matrix[i].Floats; next[i] < len(points) && points[next[i]].T == g.timeAt(k) {
					if v := points[next[i]].F; a.filter == nil || a.filter(v) {
						present, values = append(present, i), append(values, v)
					}
					next[i]++
				}
			}
		}
		do(k, present, values)
	}
}
