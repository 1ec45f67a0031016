package worstcase

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// The worst case includes the worst timing. A run at full size can miss it in two ways, and then loses nothing:
//   - No record is sent during the faults, because records are rare.
//   - The consumers have read each record by the time that it is removed. But a broker acknowledges a record without
//     waiting for them, so the same faults can strike between its acknowledgement and its fetch.

// estimatesOfRareRecords returns the trials of the small copies that have more traffic than the real brokers.
func (s *search) estimatesOfRareRecords(topic string) []trial {
	return slices.DeleteFunc(s.estimates(topic), func(t trial) bool { return s.copies[t.on.index].small.scale >= 1 })
}

// lossOfRareRecords returns the largest of those estimates in whole records, and its trial or nil. It adds the run of
// the small copy to the outcome.
func (s *search) lossOfRareRecords(
	ctx context.Context, w *result.WorstCase, m result.LossMeasure, outcome *Outcome,
) (result.WorstLoss, *trial) {
	estimated := rank(s.estimatesOfRareRecords(w.Topic), m, w.Faults)
	if len(estimated) == 0 {
		return result.WorstLoss{}, nil
	}

	t := &estimated[0]
	spec, err := t.fullSize()
	if err != nil {
		s.err = cmp.Or(s.err, err)
		return result.WorstLoss{}, nil
	}

	withWaits := func(small *scenario.Spec) { small.Lean = scenario.LeanForStalls } // The same records are lost.
	repeated := s.simulateChanged(ctx, s.copies[t.on.index].small, t.sequence, withWaits)
	outcome.RunsOfCopies[spec.Text] = Run{repeated.spec, repeated.set}
	return result.WorstLoss{
		Found:                math.Ceil(t.losses[m]),
		OlderRecords:         math.Floor(t.older[m]),
		Older:                s.divideOlder(t, m),
		DestroysOlderRecords: t.older[result.Truncation] > 0,
		NeedsTiming:          true,
		Scenario:             spec.Text,
		Model:                modelname.Batch,
		Story:                t.story(),
		Subject:              t.on.describeStreams(),
	}, t
}

// lossOfNewestRecord returns the loss of one unread record by the faults that remove records from the log.
func lossOfNewestRecord(truncated *result.WorstLoss) result.WorstLoss {
	return result.WorstLoss{
		Found:                1,
		DestroysOlderRecords: truncated.DestroysOlderRecords,
		NeedsTiming:          true,
		Scenario:             truncated.Scenario,
		Model:                truncated.Model,
		Story:                truncated.Story,
		Subject:              truncated.Subject,
		Prevention:           truncated.Prevention,
	}
}

// withWorstTiming returns a topic's losses of n faults at full size, with each 0 replaced as in the functions above.
func (s *search) withWorstTiming(measured losses, topic string, n int) losses {
	for m := range result.LossMeasureCount {
		if estimated := rank(s.estimatesOfRareRecords(topic), m, n); measured[m] == 0 && len(estimated) > 0 {
			measured[m] = math.Ceil(estimated[0].losses[m])
		}
	}
	if measured[result.Truncation] > 0 {
		for m := range measured {
			measured[m] = max(measured[m], 1)
		}
	}
	return measured
}
