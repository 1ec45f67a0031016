package alerts

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"

	"github.com/kafkasim/kafkasim/sim/format"
)

// Limits on rule evaluation. They are lower than Prometheus' --query.max-samples of 50 million
// because several runs are evaluated concurrently.
const (
	maxQuerySamples = 20_000_000 // limit on the samples that one query holds in memory, at 16 bytes each
	// maxSubquerySamples limits the samples of one series in a subquery. The engine copies these
	// samples several times but counts them only once.
	maxSubquerySamples     = 5_000_000
	maxNestedSubqueryReads = 1_000_000_000 // limit on the samples per series that nested subqueries read per evaluation
	maxCachedSamples       = 5_000_000     // limit on the samples in query results that are cached for later rules
	maxWrittenSamples      = 1 << 27       // limit on the samples that all rules write in one run (1 GiB)
)

var errSampleLimit = errors.New("too many samples")

// unknownScrapeInterval is a placeholder for the scrape interval when rule files are read without a scenario.
const unknownScrapeInterval = time.Duration(math.MaxInt64)

// checkSubquerySizes returns errSampleLimit if a subquery is too large to evaluate over span, which is
// 0 for a single evaluation. Subqueries without a step use defaultStep.
func checkSubquerySizes(expr parser.Expr, span, defaultStep time.Duration) (err error) {
	step := func(s *parser.SubqueryExpr) float64 { return cmp.Or(s.Step, defaultStep).Seconds() }
	parser.Inspect(expr, func(node parser.Node, path []parser.Node) error {
		s, ok := node.(*parser.SubqueryExpr)
		if !ok {
			return nil
		}
		seconds := span.Seconds() + s.Range.Seconds()
		reads := s.Range.Seconds() / step(s)
		for _, parent := range path {
			if outer, ok := parent.(*parser.SubqueryExpr); ok {
				seconds, reads = seconds+outer.Range.Seconds(), reads*max(1, outer.Range.Seconds()/step(outer))
			}
		}
		const advice = "shorten the range or use a larger step"
		if samples := math.Ceil(seconds / step(s)); samples > maxSubquerySamples {
			err = fmt.Errorf("%w: the subquery over %s needs %s per series, and the limit is %s; %s",
				errSampleLimit, model.Duration(s.Range), format.Number(samples), format.Number(maxSubquerySamples),
				advice)
		} else if reads > maxNestedSubqueryReads {
			err = fmt.Errorf("%w: the nested subqueries read %s per series, and the limit is %s; %s",
				errSampleLimit, format.Number(reads), format.Number(maxNestedSubqueryReads), advice)
		}
		return err
	})
	return err
}

func (qe *queryEngine) executeWithSampleLimits(ctx context.Context, q promql.Query) *promql.Result {
	if s, ok := q.Statement().(*parser.EvalStmt); ok {
		if err := checkSubquerySizes(s.Expr, s.End.Sub(s.Start), qe.exposition.ScrapeInterval); err != nil {
			return &promql.Result{Err: err}
		}
	}
	r := q.Exec(ctx)
	if _, ok := errors.AsType[promql.ErrTooManySamples](r.Err); ok {
		r.Err = fmt.Errorf("%w: one evaluation loads more than the limit of %s; select fewer series, "+
			"shorten the range or use a larger step",
			errSampleLimit, format.Number(maxQuerySamples))
	}
	return r
}

// checkWriteLimit returns errSampleLimit once the rules have written more than maxWrittenSamples.
func (s *seriesStore) checkWriteLimit() error {
	if s.writtenSampleCount <= maxWrittenSamples {
		return nil
	}
	return fmt.Errorf(
		"%w: the rules write more than the limit of %s in a run; record fewer series or simulate a shorter time",
		errSampleLimit, format.Number(maxWrittenSamples),
	)
}
