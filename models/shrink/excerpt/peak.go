package excerpt

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Peak is the highest traffic of a scenario.
type Peak struct {
	At time.Duration
	// Total is the time for which every source has about its rate of the peak or more.
	Total          time.Duration
	ShareOfRecords float64 // that arrive during Total
	// Longest is the longest period in which all sources together have about the rate of the peak.
	Longest time.Duration
}

// NearPeak is the share of a rate from which a queue behaves as it does at that rate.
const NearPeak = 0.98

// MinPeakLength is the time for which traffic must last to be a peak. Buffers absorb shorter bursts.
const MinPeakLength = 3 * time.Second

// FindPeak returns the time after the warm-up at which the most records and requests arrive.
func FindPeak(spec *scenario.Spec) Peak {
	var curves []*workload.Curve
	for _, rate := range spec.RateCurves() {
		curves = append(curves, workload.NewCurve(*rate, spec.Duration))
	}

	steps := stepsOf(spec)
	totals := make([]float64, len(steps))
	for i, step := range steps {
		before := max(0, step.middle().Add(-MinPeakLength/2))
		after := min(sim.Time(spec.Duration-1), step.middle().Add(MinPeakLength/2))
		for _, c := range curves {
			totals[i] += float64(min(c.Rate(before), c.Rate(step.middle()), c.Rate(after)))
		}
	}
	rate := slices.Max(totals)
	highest := steps[slices.Index(totals, rate)]
	at := sim.Time(highest.From)
	if slices.ContainsFunc(curves, func(c *workload.Curve) bool { return c.Rate(at) != c.Rate(highest.middle()) }) {
		at = highest.middle()
	}

	peak := Peak{At: at.Sub(0)}
	var current time.Duration
	var records, recordsAtPeak float64
	for i, step := range steps {
		count := float64(totals[i] * step.Length().Seconds())
		records += count
		isLower := func(c *workload.Curve) bool { return c.Rate(step.middle()) < NearPeak*c.Rate(at) }
		if !slices.ContainsFunc(curves, isLower) {
			recordsAtPeak += count
			peak.Total += step.Length()
		}

		current += step.Length()
		if totals[i] < NearPeak*rate {
			current = 0
		}
		peak.Longest = max(peak.Longest, current)
	}
	peak.ShareOfRecords = recordsAtPeak / max(1, records)
	return peak
}

func (s Span) middle() sim.Time { return sim.Time(s.From + s.Length()/2) }

// stepsOf divides the measured time into periods with nearly constant rates.
func stepsOf(spec *scenario.Spec) (steps []Span) {
	const count = 1000
	times := []time.Duration{spec.Duration}
	length := (spec.Duration - spec.Warmup) / count
	for i := range count {
		times = append(times, spec.Warmup+time.Duration(i)*length)
	}
	for _, rate := range spec.RateCurves() {
		for _, b := range rate.Bursts {
			times = append(times, b.At+b.Rise, b.At+b.Rise+b.Hold)
		}
		for _, p := range rate.Points {
			times = append(times, p.At)
		}
	}
	times = slices.DeleteFunc(times, func(at time.Duration) bool { return at < spec.Warmup || at > spec.Duration })
	slices.Sort(times)
	times = slices.Compact(times)

	for i := 1; i < len(times); i++ {
		steps = append(steps, Span{times[i-1], times[i]})
	}
	return steps
}

// Steady returns a scenario without faults that keeps the traffic of one moment. Its warm-up ends where measured begins.
// pods gives each autoscaled group a fixed size.
func Steady(long *scenario.Spec, at time.Duration, measured Span, pods func(*scenario.Group) int) *scenario.Spec {
	spec := WithLoadOf(WithoutFaults(long), Span{at, at + time.Second})
	spec.Warmup = measured.From
	spec.Duration = measured.To
	spec.Drain = 0
	for _, rate := range spec.RateCurves() {
		first := workload.NewCurve(*rate, time.Second).Rate(0)
		*rate = scenario.RateCurve{Shape: scenario.ConstantRate, Peak: first, Weekend: 1}
	}

	spec.Groups = slices.Clone(spec.Groups)
	for i := range spec.Groups {
		if g := &spec.Groups[i]; g.Autoscaler != nil {
			g.Members = max(1, pods(g)) * g.ConsumersPerPod()
			g.Autoscaler = nil
		}
	}

	for i := range spec.Clusters {
		spec.Clusters[i].EstablishedProducers = true
	}
	return spec
}

// WithoutPauses returns a scenario without the brokers' rare pauses, of which a few seconds have none or far too many.
func WithoutPauses(spec *scenario.Spec) *scenario.Spec {
	return WithHardware(spec, func(h *scenario.Hardware) {
		h.WriteStall = scenario.Latency{}
		h.GCEvery = scenario.Latency{}
	})
}

// WithHardware returns a scenario with its own clusters, in which each kind of hardware is changed.
func WithHardware(original *scenario.Spec, change func(*scenario.Hardware)) *scenario.Spec {
	spec := new(*original)
	spec.Clusters = slices.Clone(spec.Clusters)
	changed := map[*scenario.Hardware]*scenario.Hardware{}
	for i := range spec.Clusters {
		c := &spec.Clusters[i]
		c.Brokers = slices.Clone(c.Brokers)
		for k := range c.Brokers {
			b := &c.Brokers[k]
			if changed[b.Hardware] == nil {
				changed[b.Hardware] = new(*b.Hardware)
				change(changed[b.Hardware])
			}
			b.Hardware = changed[b.Hardware]
		}
	}
	return spec
}
