package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/impact"
)

// minSaturatedStall is the gap between acknowledgements from which a period gets a long sample. With
// shorter gaps, the short sample has seen many of them, and requests do not time out.
const minSaturatedStall = time.Second

// sampleSaturation samples the stalls and duplicates of a period in which writes queue up. Both
// come from timeouts and ISR changes, which take longer than the sample of the throughput.
func (sm *simulation) sampleSaturation(x *degradedPeriod, draw int) (err error) {
	peak, _, isMeanMuchLower := sm.requestsAtPeakAndMean(x)
	measured := sm.measuredPartOf(x.Span)
	if isMeanMuchLower || measured.To <= measured.From ||
		!slices.ContainsFunc(x.atPeakLoad.Writers, func(w impact.DegradedWrites) bool { return len(w.Limits) > 0 }) ||
		!slices.ContainsFunc(x.atPeakLoad.Topics, func(t impact.DegradedReplication) bool { return t.LongestWriteStall >= minSaturatedStall }) {
		return nil
	}
	x.saturation, err = sm.sampler.SaturationEffects(sm.ctx, &peak, draw)
	return err
}

// applySaturation counts the stalls and duplicates of a period's long sample, if it has one.
func (sm *simulation) applySaturation(x *degradedPeriod) {
	if x.saturation == nil {
		return
	}
	for k, topic := range x.request.Topics {
		t := &sm.topicResults[topic.TopicIndex]
		t.LongestProduceStall = max(t.LongestProduceStall, x.saturation.LongestWriteStallByTopic[k])
	}
	for w, i := range x.streamIndexesByWriter {
		sm.countDuplicatedWrites(&sm.streams[i], x.saturation.DuplicatesByWriter[w])
	}
}
