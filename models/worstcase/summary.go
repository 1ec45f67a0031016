package worstcase

import (
	"context"
	"math"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/lossbound"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func (s *search) summarize(ctx context.Context) *Outcome {
	outcome := &Outcome{Runs: map[string]Run{}}
	for n := 1; n <= s.Faults; n++ {
		w := result.WorstCase{Faults: n, FaultSeconds: s.limits.Duration.Seconds(), HasZoneLoss: s.limits.Zones}
		s.countSequences(&w)
		bounds := s.calculateBounds(s.peak, n)
		withoutELR := bounds
		if upgraded := guarantee.WithoutAssumedELR(s.peak); upgraded != nil {
			withoutELR = s.calculateBounds(upgraded, n)
		}
		for m := range result.LossMeasureCount {
			bounds[m].Metric = m.Metric()
			loss := w.Loss(m)
			*loss = s.describeWorst(ctx, m, n, outcome.Runs)
			loss.Bound = result.Figure(math.Ceil(bounds[m].Value))
			if withoutELR[m].Value > bounds[m].Value {
				loss.BoundWithoutELR = math.Ceil(withoutELR[m].Value)
			}
			if !bounds[m].Known {
				loss.Bound = result.UnknownFigure()
				loss.NoBoundReason = bounds[m].None
			}
		}
		outcome.Cases = append(outcome.Cases, w)
		outcome.Bounds = bounds[:]
	}
	return outcome
}

func (s *search) calculateBounds(spec *scenario.Spec, faults int) [result.LossMeasureCount]guarantee.Bound {
	b := lossbound.ForAnyFaults(spec, lossbound.FaultBudget{
		Faults: faults, Duration: s.limits.Duration, Zones: s.limits.Zones,
	})
	return [...]guarantee.Bound{result.AckedLoss: b.Acked, result.Truncation: b.Truncated, result.TotalLoss: b.Total}
}

func (s *search) countSequences(w *result.WorstCase) {
	for _, faults := range s.faultsByTried { // order: it only counts
		if faults <= w.Faults {
			w.Tried++
		}
	}
	w.Configurations = len(s.copies)
	w.Untried = -float64(w.Tried)
	for _, c := range s.copies {
		for n := range w.Faults {
			w.Untried += math.Round(c.countSequences(n + 1))
		}
		if w.FewestReplicas == 0 || c.topic.ReplicationFactor < w.FewestReplicas {
			w.FewestReplicas = c.topic.ReplicationFactor
		}
	}
}

// maxOverestimate is the factor by which a small copy may exceed the loss at full size. Its brokers share more
// partitions than those of a large cluster. Beyond this factor, the run at full size has missed the effect.
const maxOverestimate = 20

// describeWorst returns the largest loss of up to n faults, and adds its run to runs.
func (s *search) describeWorst(
	ctx context.Context, m result.LossMeasure, n int, runs map[string]Run,
) (loss result.WorstLoss) {
	if measured := rank(s.full.trials, m, n); len(measured) > 0 {
		t := &measured[0]
		small := s.copies[t.on.index].small
		runs[t.spec.Text] = Run{t.spec, t.set}
		loss = result.WorstLoss{
			Found:                math.Ceil(largestLoss(measured, m)),
			Scenario:             t.spec.Text,
			Model:                t.set.Plane,
			Story:                t.story(),
			Subject:              t.on.describeStreams(),
			Margin:               math.Ceil(marginOf(t, m)),
			DestroysOlderRecords: t.losses[result.Truncation] > 0 && s.destroysOlderRecords(ctx, small, t.sequence),
			Prevention:           namesOf(s.findPrevention(ctx, small, t.sequence, m)),
		}
	}
	if estimated := rank(s.estimates(), m, n); len(estimated) > 0 &&
		estimated[0].losses[m] > maxOverestimate*loss.Found {
		loss.Unconfirmed = &result.UnconfirmedLoss{
			Estimate: math.Ceil(estimated[0].losses[m]), Story: estimated[0].story(),
		}
	}
	return loss
}

// marginOf returns how far the model of a trial can be too low on the losses that occurred.
func marginOf(t *trial, m result.LossMeasure) (margin float64) {
	for _, metric := range m.CountedMetrics() {
		if loss := t.set.MaxOrZero(metric); loss > 0 {
			margin += t.set.HighestRealFigure(metric, "value", loss, true) - loss
		}
	}
	return margin
}
