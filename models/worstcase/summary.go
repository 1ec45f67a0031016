package worstcase

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/bounds/lossbound"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func (s *search) summarize(ctx context.Context) *Outcome {
	outcome := &Outcome{Runs: map[string]Run{}, RunsOfCopies: map[string]Run{}}
	for n := 1; n <= s.Faults; n++ {
		w, bounds := s.summarizeScope(ctx, n, "", outcome)
		w.ByTopic = s.lossesByTopic(n)
		for _, topic := range s.topics {
			ofTopic, _ := s.summarizeScope(ctx, n, topic, outcome)
			ofTopic.Topic = translateTopic(topic, s.peak, s.original)
			if ofTopic.Configurations > 0 {
				w.Topics = append(w.Topics, ofTopic)
			}
		}

		outcome.Cases = append(outcome.Cases, w)
		outcome.Bounds = bounds
	}
	return outcome
}

// summarizeScope returns the worst case of n faults and its bounds, for a named topic or for all. It adds the runs of
// its sequences to the outcome.
func (s *search) summarizeScope(
	ctx context.Context, n int, topic string, outcome *Outcome,
) (result.WorstCase, []guarantee.Bound) {
	w := result.WorstCase{
		Faults:       n,
		Topic:        topic,
		FaultSeconds: s.limits.Duration.Seconds(),
		HasZoneLoss:  s.limits.Zones,
		HasFullLogs:  true,
	}
	w.Retentions = s.retentions()
	s.countSequences(&w)

	bounds, safe := s.calculateBounds(s.peak, &w)
	withoutELR, safeWithoutELR := bounds, safe
	if spec := guarantee.WithoutAssumedELR(s.peak); spec != nil {
		withoutELR, safeWithoutELR = s.calculateBounds(spec, &w)
	}
	w.SafeTopics = safe
	w.SafeTopicsAssumeELR = len(safeWithoutELR) < len(safe)

	// The other losses can follow from the truncation.
	for _, m := range []result.LossMeasure{result.Truncation, result.AckedLoss, result.TotalLoss} {
		bounds[m].Metric = m.Metric()
		loss := w.Loss(m)
		*loss = s.describeWorst(ctx, &w, m, outcome)

		loss.Bound = result.Figure(math.Ceil(bounds[m].Value))
		if withoutELR[m].Value > bounds[m].Value {
			loss.BoundWithoutELR = math.Ceil(withoutELR[m].Value)
		}
		if !bounds[m].Known {
			loss.Bound = result.UnknownFigure()
			loss.NoBoundReason = bounds[m].None
		}
		loss.IsLowerBound = loss.Bound != 0 && s.isOnlyShortListed(topic, m)
		if loss.Other != nil {
			loss.Other.IsLowerBound = loss.IsLowerBound
			loss.Other.Bound = loss.Bound
			loss.Other.NoBoundReason = loss.NoBoundReason
		}
	}
	return w, bounds
}

// calculateBounds returns the bound of each measure, and the safe topics.
func (s *search) calculateBounds(spec *scenario.Spec, w *result.WorstCase) ([]guarantee.Bound, []string) {
	b := lossbound.ForAnyFaults(spec, lossbound.FaultBudget{
		Faults: w.Faults, Duration: s.limits.Duration, Zones: s.limits.Zones, Stored: s.stored, Topic: w.Topic,
		StartsInSync: s.startsInSync, KeyShares: &s.Cache.KeyShares,
	})
	return []guarantee.Bound{
		result.AckedLoss:  b.Acked,
		result.Truncation: b.Truncated,
		result.TotalLoss:  b.Total,
	}, b.SafeTopics
}

func (s *search) countSequences(w *result.WorstCase) {
	for _, q := range s.tried { // order: it only counts
		if len(q.steps) <= w.Faults && s.carries(q.on, w.Topic) {
			w.Tried++
		}
	}

	copies := s.copiesOf(w.Topic)
	w.Configurations = len(copies)
	w.Untried = -float64(w.Tried)
	for _, c := range copies {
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

// describeWorst returns the largest loss within the faults and the topic of w.
func (s *search) describeWorst(
	ctx context.Context, w *result.WorstCase, m result.LossMeasure, outcome *Outcome,
) result.WorstLoss {
	loss, t := s.full.worstLoss(w, m, outcome.Runs)
	topic := w.Topic
	if t != nil {
		topic = cmp.Or(topic, s.worstTopic(t, m))
	} else {
		loss, t = s.lossOfRareRecords(ctx, w, m, outcome)
	}
	if t != nil {
		s.addPrevention(ctx, &loss, s.sequencesForPrevention(t.sequence, topic), m)
	}

	if ofDisks, _ := s.allDisks.worstLoss(w, m, outcome.Runs); ofDisks.Found > loss.Found {
		ofDisks.Prevention = []string{fmt.Sprintf("a replication factor above %d", w.Faults)}
		ofDisks.Other = new(loss)
		loss = ofDisks
	}
	if loss.Found == 0 && w.Truncated.Found > 0 {
		loss = lossOfNewestRecord(&w.Truncated)
	}

	estimated := rank(s.estimates(w.Topic), m, w.Faults)
	if len(estimated) > 0 && estimated[0].losses[m] > maxOverestimate*loss.Found {
		loss.Unconfirmed = &result.UnconfirmedLoss{
			Estimate: math.Ceil(estimated[0].losses[m]), Story: estimated[0].story(),
			Older: s.divideOlder(&estimated[0], m),
		}
	}
	if u := s.suspectedLoss(w, m); u != nil && u.Estimate > loss.Suspected() {
		loss.Unconfirmed = u
	}
	return loss
}

// worstLoss returns the largest loss of a stage at full size, and its trial or nil. It adds that run to runs.
func (s *stage) worstLoss(w *result.WorstCase, m result.LossMeasure, runs map[string]Run) (result.WorstLoss, *trial) {
	measured := slices.Clone(s.trials)
	for i := range measured {
		measured[i].losses, measured[i].older = s.lossesOf(&measured[i], w.Topic)
	}
	measured = rank(measured, m, w.Faults)
	if len(measured) == 0 {
		return result.WorstLoss{}, nil
	}

	t := &measured[0]
	runs[t.spec.Text] = Run{t.spec, t.set}
	loss := result.WorstLoss{
		Found:    math.Ceil(largestLoss(measured, m)),
		Scenario: t.spec.Text,
		Model:    t.set.Plane,
		Story:    t.story(),
		Subject:  t.on.describeStreams(),
		Margin:   math.Ceil(marginOf(t, m, w.Labels())),
	}
	loss.Older, loss.OlderRecords = s.olderLosses(t.set, w.Topic, m)
	if unread := s.backlogLoss(t, w.Topic, m, simulated); unread.Records > 0 {
		loss.Backlog = &unread
		loss.OlderRecords += unread.Records
	}
	_, truncated := s.olderLosses(t.set, w.Topic, result.Truncation)
	loss.DestroysOlderRecords = truncated > 0
	return loss, t
}

// marginOf returns how far the model of a trial can be too low on the losses that occurred.
func marginOf(t *trial, m result.LossMeasure, labels string) (margin float64) {
	for _, metric := range m.CountedMetrics() {
		if loss := t.set.MaxOrZero(metric + labels); loss > 0 {
			margin += t.set.HighestRealFigure(metric, "value", loss, true) - loss
		}
	}
	return margin
}
