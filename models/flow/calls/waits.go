package calls

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/degradation"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/sim"
)

// publishCauses holds what the records of one service wait for in Kafka.
type publishCauses struct {
	usual             impact.LatencyWaits
	stalls, slowdowns []breakdown.Stall
}

// during returns a wait for one kind of delay. Its parts are shares of that delay.
func (c *publishCauses) during(delay timelapse.PublishDelay, period timespan.Span, seconds float64) wait.Observation {
	var causes []breakdown.Stall
	switch delay {
	case timelapse.Quota:
		return wait.Observation{Parts: wait.Parts{{State: wait.Throttled.On(wait.Producer), Seconds: 1}}}
	case timelapse.Stall:
		causes = c.stalls
	case timelapse.Slowdown:
		causes = c.slowdowns
	case timelapse.UsualAck, timelapse.PublishDelayCount:
	}
	if len(causes) == 0 {
		return c.usual.Nearest(seconds)
	}
	// The period is that of one request among similar ones, and may lie just outside the cause.
	overlap := func(x breakdown.Stall) sim.Time { return min(x.To, period.To) - max(x.From, period.From) }
	x := slices.MaxFunc(causes, func(a, b breakdown.Stall) int { return cmp.Compare(overlap(a), overlap(b)) })
	if overlap(x) > 0 {
		x.Span = timespan.Span{From: max(x.From, period.From), To: min(x.To, period.To)}
	}
	return x.Cause.Explain(x.Span, wait.Origin{})
}

// AddRequestWaits adds the latencies of the answered requests of one of services.Routes to a distribution.
func (st *Stage) AddRequestWaits(to *breakdown.Distribution, route int) {
	all := st.serviceRun.LatencyWaits(route)
	for i := range all {
		o := st.explainRequests(&all[i])
		to.Add(&o)
		to.AddToTimeline(timespan.Span{From: all[i].At, To: all[i].At}, o.Parts)
	}
}

// explainRequests returns the mean wait of similar requests. The time outside Kafka and backoffs is spent in services.
func (st *Stage) explainRequests(w *timelapse.LatencyWait) wait.Observation {
	o := wait.Observation{At: w.At.Sub(0), Weight: w.Requests}
	latency := w.Seconds / w.Requests
	longest := 0.0
	for delay, total := range w.PublishingSeconds {
		if total == 0 {
			continue
		}
		seconds := total / w.Requests
		period := timespan.Ending(w.At, timespan.Scale(time.Second, latency))
		cause := st.serviceRun.causesByService[w.Publisher].during(timelapse.PublishDelay(delay), period, seconds)
		o.Parts.AddInProportion(cause.Parts, seconds)
		if seconds > longest {
			producer := *st.Spec.Services[w.Publisher].Publishes
			longest = seconds
			o.Origin = st.OriginOf(producer, st.Spec.Producers[producer].Topic)
			o.Origin.Path = cause.Origin.Path
		}
	}
	inServices := w.Seconds - w.BackoffSeconds
	for _, seconds := range w.PublishingSeconds {
		inServices -= seconds
	}
	o.Parts.Add(wait.FailedRecord.On(wait.Consumer), w.BackoffSeconds/w.Requests)
	o.Parts.Add(wait.DownstreamCall.On(wait.Consumer), inServices/w.Requests)
	o.Origin.Service = st.Spec.Services[w.Service].Name
	return o
}

// degradedCauseOf returns what a producer's records wait for in a degraded period, or nil if the run measures no waits.
func (st *Stage) degradedCauseOf(x *degradation.Period, producer int) *breakdown.Cause {
	var waits []wait.Observation
	for w, i := range x.StreamIndexesByWriter {
		if st.MeasuresWaits && st.Streams[i].IsWrittenBy(producer) {
			waits = append(waits, x.AtMeanLoad.Writers[w].LatencyWaits.Observations()...)
			for _, l := range x.AtPeakLoad.Writers[w].Limits {
				waits = append(waits, l.QueueWaits.Observations()...)
			}
		}
	}
	return breakdown.CauseLike(breakdown.MeanOf(waits))
}
