package vary

import (
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Losses splits the records that a run lost by whether the application was notified. Both counts
// are NaN if a producer uses acks=0 and the run did not use the batch model.
type Losses struct {
	// Silent counts records that were acknowledged or considered sent, but never reached every
	// consumer.
	Silent result.Figure `json:"in_silence"`
	// Rejected counts records for which the application saw an error, a timeout or a full buffer,
	// and records lost when the application itself crashed.
	Rejected result.Figure `json:"seen_to_fail"`
}

// rejectedLossMetrics returns the metrics of losses that are visible to the producing application.
func rejectedLossMetrics() []string {
	return []string{"records.lost.buffer", "records.lost.expired", "records.lost.client_crash"}
}

func lossesOf(run *Run) Losses {
	if !HasCompleteLossCounts(run) {
		return Losses{result.Figure(math.NaN()), result.Figure(math.NaN())}
	}
	l := Losses{}
	for _, name := range result.LostNames() {
		m, found := run.Set.Metric(name)
		switch {
		case !found || !(m.Mean > 0):
		case slices.Contains(rejectedLossMetrics(), name):
			l.Rejected += result.Figure(m.Mean)
		default:
			l.Silent += result.Figure(m.Mean)
		}
	}
	return l
}

// usesAcksZero reports whether any producer in the run uses acks=0, and therefore never learns of
// its losses.
func usesAcksZero(run *Run) bool {
	return slices.ContainsFunc(run.Spec.Producers, func(p scenario.Producer) bool { return p.Config.Acks == scenario.AcksNone })
}

// HasCompleteLossCounts reports whether the run's result includes all producer losses. The flow and
// yearly models do not count records lost with acks=0.
func HasCompleteLossCounts(run *Run) bool { return run.Set.Plane == "batch" || !usesAcksZero(run) }

// isLossMetric reports whether a metric counts lost records or the records that survived.
func isLossMetric(metric string) bool {
	return metric == "records.delivered" || slices.ContainsFunc([]string{"records.lost", "durability.", "loss."}, func(prefix string) bool {
		return strings.HasPrefix(metric, prefix)
	})
}

// requireCompleteLossCounts wraps a loss column so that it yields NaN for runs whose loss counts
// are incomplete.
func requireCompleteLossCounts(c Column) Column {
	valueOf := c.valueOf
	c.valueOf = func(run *Run) float64 {
		if !HasCompleteLossCounts(run) {
			return math.NaN()
		}
		return valueOf(run)
	}
	return c
}
