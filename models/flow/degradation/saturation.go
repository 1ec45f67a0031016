package degradation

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
func (st *Stage) sampleSaturation(x *Period, draw int) (err error) {
	peak, _, isMeanMuchLower := st.requestsAtPeakAndMean(x)
	measured := st.MeasuredPartOf(x.Span)
	if isMeanMuchLower || measured.To <= measured.From ||
		!slices.ContainsFunc(x.AtPeakLoad.Writers, func(w impact.DegradedWrites) bool { return len(w.Limits) > 0 }) ||
		!slices.ContainsFunc(x.AtPeakLoad.Topics, func(t impact.DegradedReplication) bool {
			return t.LongestWriteStall >= minSaturatedStall
		}) {
		return nil
	}
	x.saturation, err = st.Sampler.SaturationEffects(st.Ctx, &peak, draw)
	return err
}

// applySaturation counts the stalls and duplicates of a period's long sample, if it has one.
func (st *Stage) applySaturation(x *Period) {
	if x.saturation == nil {
		return
	}
	for k, topic := range x.Request.Topics {
		t := &st.Effects.TopicResults()[topic.TopicIndex]
		t.LongestProduceStall = max(t.LongestProduceStall, x.saturation.LongestWriteStallByTopic[k])
	}
	for w, i := range x.StreamIndexesByWriter {
		st.Effects.CountDuplicatedWrites(&st.Streams[i], x.saturation.DuplicatesByWriter[w])
	}
}
