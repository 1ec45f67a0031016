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
	// PromQL text to run; excludes a trailing comparison that passesThreshold applies
	text string
	// reports whether a result value meets the rule's threshold; nil keeps all values
	passesThreshold func(v float64) bool
	expr            parser.Expr
	selectors       []*parser.VectorSelector
	maxLookback     time.Duration // upper bound on the age of the samples that the query reads
	isTimeDependent bool          // true if the query's result can change while its input series stay constant
	// true if the query uses @ start() or @ end(), which prevents running it as a range query
	usesStartOrEndModifier bool
}

// lookbackDelta is the default of Prometheus' --query.lookback-delta.
const lookbackDelta = 5 * time.Minute

func newQuery(text string) (*query, error) {
	expr, err := newPromQLParser().ParseExpr(text)
	if err != nil {
		return nil, err
	}
	if t := expr.Type(); t != parser.ValueTypeVector && t != parser.ValueTypeScalar {
		return nil, fmt.Errorf("the expression returns a %s, but a rule needs an instant vector",
			parser.DocumentedType(t))
	}
	if err := checkSubquerySizes(expr, 0, unknownScrapeInterval); err != nil {
		return nil, err
	}
	q := &query{text: text, expr: expr, maxLookback: lookbackDelta}
	q.extractThreshold()
	timeFuncs := []string{
		"time", "timestamp", "minute", "hour", "day_of_week", "day_of_month", "day_of_year", "days_in_month", "month",
		"year",
	}
	parser.Inspect(expr, func(node parser.Node, _ []parser.Node) error {
		switch n := node.(type) {
		case *parser.VectorSelector:
			q.selectors = append(q.selectors, n)
			q.maxLookback += n.OriginalOffset
			q.isTimeDependent = q.isTimeDependent || n.OriginalOffset < 0 || n.Timestamp != nil
			q.usesStartOrEndModifier = q.usesStartOrEndModifier || n.StartOrEnd != 0
		case *parser.MatrixSelector:
			q.maxLookback += n.Range
		case *parser.SubqueryExpr:
			q.isTimeDependent = true
			q.usesStartOrEndModifier = q.usesStartOrEndModifier || n.StartOrEnd != 0
		case *parser.Call:
			q.isTimeDependent = q.isTimeDependent || slices.Contains(timeFuncs, n.Func.Name)
		}
		return nil
	})
	return q, nil
}

// extractThreshold moves a trailing comparison with a number, such as "> 100", from the expression
// into q.passesThreshold. The PromQL engine takes ten times longer for the comparison than for
// reading the series. Also, rules that differ only in their threshold can then share one query
// result.
func (q *query) extractThreshold() {
	b, ok := q.expr.(*parser.BinaryExpr)
	if !ok || b.ReturnBool {
		return
	}
	if n, ok := b.RHS.(*parser.NumberLiteral); ok {
		q.passesThreshold = map[parser.ItemType]func(float64) bool{
			parser.GTR:  func(v float64) bool { return v > n.Val },
			parser.GTE:  func(v float64) bool { return v >= n.Val },
			parser.LSS:  func(v float64) bool { return v < n.Val },
			parser.LTE:  func(v float64) bool { return v <= n.Val },
			parser.EQLC: func(v float64) bool { return v == n.Val },
			parser.NEQ:  func(v float64) bool { return v != n.Val },
		}[b.Op]
	}
	if q.passesThreshold != nil {
		q.text = b.LHS.String()
	}
}

// A queryEngine is the PromQL engine together with the store of one run and a result cache.
type queryEngine struct {
	*seriesStore
	engine            *promql.Engine
	resultCache       map[queryKey]promql.Matrix
	openQueries       []promql.Query // unclosed PromQL queries, kept open because the cached results use their memory
	cachedSampleCount int            // number of samples in resultCache
}

type queryKey struct {
	text string
	timeGrid
	from, to int
}

func (qe *queryEngine) clearCache() {
	for _, q := range qe.openQueries {
		q.Close()
	}
	qe.openQueries = qe.openQueries[:0]
	qe.cachedSampleCount = 0
	if len(qe.resultCache) > 0 {
		// Allocate a new map, because the cost of clear grows with the map's peak size.
		qe.resultCache = map[queryKey]promql.Matrix{}
	}
}

func newQueryEngine(s *seriesStore) *queryEngine {
	return &queryEngine{
		seriesStore: s, resultCache: map[queryKey]promql.Matrix{}, engine: promql.NewEngine(promql.EngineOpts{
			MaxSamples:           maxQuerySamples,
			LookbackDelta:        lookbackDelta,
			EnableAtModifier:     true,
			EnableNegativeOffset: true,
			Parser:               newPromQLParser(),
			// Effectively disable the timeout, so that results do not depend on the machine's speed.
			Timeout:                  24 * time.Hour,
			NoStepSubqueryIntervalFn: func(int64) int64 { return s.scrapeTimes.stepMillis },
		}),
	}
}

// evalsPerRangeQuery is the number of evaluations in one range query. It is small enough for the result
// to fit in the CPU caches.
const evalsPerRangeQuery = 240

// A queryResult holds the series that a PromQL range query returned, with their values at each
// evaluation time.
type queryResult struct {
	promql.Matrix
	isConstant      bool // true if every evaluation has the same result, in which case only the first is stored
	passesThreshold func(v float64) bool
}

// queryRange evaluates a PromQL query at the timestamps of g with indexes from to to−1. The result
// at each timestamp equals that of an instant query.
func (qe *queryEngine) queryRange(ctx context.Context, q *query, g timeGrid, from, to int) (queryResult, error) {
	a := queryResult{isConstant: qe.hasConstantInputs(q, g, from, to), passesThreshold: q.passesThreshold}
	if a.isConstant {
		to = from + 1
	}
	var cached bool
	if a.Matrix, cached = qe.resultCache[queryKey{q.text, g, from, to}]; cached {
		return a, nil
	}
	engineQuery, err := qe.engine.NewRangeQuery(ctx, qe.queryable(), nil, q.text, time.UnixMilli(g.timeAt(from)),
		time.UnixMilli(g.timeAt(to-1)), time.Duration(g.stepMillis)*time.Millisecond)
	if err != nil {
		return a, err
	}
	qe.openQueries = append(qe.openQueries, engineQuery)
	if a.Matrix, err = qe.executeWithSampleLimits(ctx, engineQuery).Matrix(); err == nil {
		qe.resultCache[queryKey{q.text, g, from, to}] = a.Matrix
		qe.cachedSampleCount += a.TotalSamples()
	}
	return a, err
}

// hasConstantInputs reports whether all series that a query reads are constant during the
// evaluations from..to−1.
func (qe *queryEngine) hasConstantInputs(q *query, g timeGrid, from, to int) bool {
	first := qe.scrapeTimes.indexAtOrAfter(g.timeAt(from)-q.maxLookback.Milliseconds()) - 1
	last := qe.scrapeTimes.indexAtOrAfter(g.timeAt(to - 1))
	if q.isTimeDependent || g.stepMillis%qe.scrapeTimes.stepMillis != 0 || first < qe.firstScrapeIndex {
		return false
	}
	return !slices.ContainsFunc(q.selectors, func(v *parser.VectorSelector) bool {
		return slices.ContainsFunc(qe.findSeries(v.LabelMatchers), func(s *series) bool {
			return s.ruleOutputValues != nil || !s.scrapedValues.IsConstant(first, last)
		})
	})
}

// queryInstant runs an instant query for the query function of a label or annotation template.
func (qe *queryEngine) queryInstant(ctx context.Context, text string, at time.Time) (promql.Vector, error) {
	engineQuery, err := qe.engine.NewInstantQuery(ctx, qe.queryable(), nil, text, at)
	if err != nil {
		return nil, err
	}
	defer engineQuery.Close()
	r := qe.executeWithSampleLimits(ctx, engineQuery)
	if s, ok := r.Value.(promql.Scalar); ok {
		return promql.Vector{{T: s.T, F: s.V}}, nil
	}
	v, err := r.Vector()
	return slices.Clone(v), err
}

// forEachEval calls do for each timestamp of g with an index from from to to−1. It passes the
// indexes of the series that have a value at that time, and those values.
func (a queryResult) forEachEval(g timeGrid, from, to int, do func(k int, present []int, values []float64)) {
	next := make([]int, len(a.Matrix))
	var present []int
	var values []float64
	for k := from; k < to; k++ {
		if k == from || !a.isConstant {
			present = present[:0]
			values = values[:0]
			for i := range a.Matrix {
				if points := a.Matrix[i].Floats; next[i] < len(points) && points[next[i]].T == g.timeAt(k) {
					if v := points[next[i]].F; a.passesThreshold == nil || a.passesThreshold(v) {
						present = append(present, i)
						values = append(values, v)
					}
					next[i]++
				}
			}
		}
		do(k, present, values)
	}
}
