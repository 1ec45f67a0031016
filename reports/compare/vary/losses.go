package vary

import (
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Losses are the records that a run lost, by whether anybody was told. Neither is known where producers with acks=0
// are not simulated batch by batch.
type Losses struct {
	// Silent were acknowledged, or taken for sent, and never reached every reader.
	Silent result.Figure `json:"in_silence"`
	// Failed are those of which the application saw an error, a time-out or a full buffer, or died with them.
	Failed result.Figure `json:"seen_to_fail"`
}

// seenToFail are the ends of records that their application hears of.
func seenToFail() []string {
	return []string{"records.lost.buffer", "records.lost.expired", "records.lost.client_crash"}
}

func lossesOf(run *Run) Losses {
	if !Heard(run) {
		return Losses{result.Figure(math.NaN()), result.Figure(math.NaN())}
	}
	l := Losses{}
	for _, name := range result.LostNames() {
		m, found := run.Set.Metric(name)
		switch {
		case !found || !(m.Mean > 0):
		case slices.Contains(seenToFail(), name):
			l.Failed += result.Figure(m.Mean)
		default:
			l.Silent += result.Figure(m.Mean)
		}
	}
	return l
}

// unanswered says whether some producer asks for no acknowledgement, so that nobody is told what it loses.
func unanswered(run *Run) bool {
	return slices.ContainsFunc(run.Spec.Producers, func(p scenario.Producer) bool { return p.Config.Acks == scenario.AcksNone })
}

// Heard says whether all that producers lose is in the result: days and years do not count what is lost with acks=0.
func Heard(run *Run) bool { return run.Set.Plane == "batch" || !unanswered(run) }

// aboutLosses says whether a metric counts lost records, or those that are left.
func aboutLosses(metric string) bool {
	return metric == "records.delivered" || slices.ContainsFunc([]string{"records.lost", "durability.", "loss."}, func(of string) bool {
		return strings.HasPrefix(metric, of)
	})
}

// ifHeard is a figure of lost records, where there is one.
func ifHeard(c Column) Column {
	of := c.of
	c.of = func(run *Run) float64 {
		if !Heard(run) {
			return math.NaN()
		}
		return of(run)
	}
	return c
}
