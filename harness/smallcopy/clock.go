package smallcopy

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/shrink/reduction"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

const (
	reactionTime = 10 * time.Second // how long a fault outlasts the timeout that detects it
	recoveryTime = 20 * time.Second // lets a broker restart and rejoin
	startupTime  = 5 * time.Second  // of a client's process
)

// A clock maps the times of a scenario to those of its copy. Both lists hold the start of the run, the start and end
// of each fault, and the end of the run. Kafka's timeouts stay as they are, so periods with a fault shrink less than
// others.
type clock struct{ original, copied []time.Duration }

func newClock(spec *scenario.Spec) clock {
	times := []time.Duration{0, spec.Duration}
	for i := range spec.Faults {
		times = append(times, min(spec.Faults[i].At, spec.Duration), endOf(&spec.Faults[i], spec.Duration))
	}
	slices.Sort(times)
	times = slices.Compact(times)
	shortest := make([]time.Duration, len(times)-1)
	var total time.Duration
	for i := range shortest {
		shortest[i] = min(times[i+1]-times[i], shortestPeriodAt(spec, times[i]))
		total += shortest[i]
	}
	share := min(1, float64(max(0, copiedDuration-total))/float64(max(1, spec.Duration-total)))
	if share == 1 {
		return clock{times, times}
	}
	copied := []time.Duration{0}
	for i, least := range shortest {
		extra := time.Duration(share * float64(times[i+1]-times[i]-least))
		copied = append(copied, copied[i]+least+extra.Round(time.Second))
	}
	return clock{times, copied}
}

// hasEnd reports whether a fault ends after its duration. That of a rolling restart applies to each process.
func hasEnd(f *scenario.Fault) bool {
	return f.Duration != scenario.Forever && f.Kind != scenario.RollingRestart
}

func endOf(f *scenario.Fault, endOfRun time.Duration) time.Duration {
	if hasEnd(f) {
		return min(f.At+f.Duration, endOfRun)
	}
	return endOfRun
}

// shortestPeriodAt returns how long the faults that are active at a time must last to have their effects.
func shortestPeriodAt(spec *scenario.Spec, at time.Duration) time.Duration {
	period := recoveryTime
	for i := range spec.Faults {
		f := &spec.Faults[i]
		config := &spec.Clusters[f.Target.Cluster].Config
		switch {
		case at < f.At || at >= endOf(f, spec.Duration):
		case f.Target.Kind == scenario.TargetGroupMember:
			period = max(period, spec.Groups[f.Target.Group].Config.SessionTimeout+reactionTime)
		case f.Kind.Traits().StopsTarget && hasEnd(f) && f.Target.Kind != scenario.TargetRack:
			period = max(period, config.SessionTimeout+reactionTime)
		default:
			period = max(period, reduction.ISRShrinkTime(config)+reactionTime)
		}
	}
	return period
}

func (c clock) end() time.Duration { return c.copied[len(c.copied)-1] }

func (c clock) toCopy(at time.Duration) time.Duration { return interpolate(at, c.original, c.copied) }

func (c clock) toOriginal(at time.Duration) time.Duration {
	return interpolate(at, c.copied, c.original)
}

// interpolate maps a time between two lists. Time after the end of the run is not scaled.
func interpolate(at time.Duration, from, to []time.Duration) time.Duration {
	i, found := slices.BinarySearch(from, at)
	switch {
	case found:
		return to[i]
	case i == len(from):
		return to[i-1] + at - from[i-1]
	}
	share := float64(at-from[i-1]) / float64(from[i]-from[i-1])
	return to[i-1] + time.Duration(share*float64(to[i]-to[i-1])).Round(time.Millisecond)
}

// shorten returns the length of an autoscaler's timer in the copy. Timers are compressed less than the day, because
// a real consumer needs seconds to start and to join its group.
func (c clock) shorten(timer time.Duration) time.Duration {
	const minFactor, minTimer = 1.0 / 30, 2 * time.Second
	factor := max(minFactor, float64(c.end())/float64(c.original[len(c.original)-1]))
	return min(timer, max(minTimer, time.Duration(factor*float64(timer)).Round(time.Second)))
}

func (c *copier) scaleTime() {
	c.clock = newClock(c.spec)
	drain := min(c.spec.Drain, time.Minute)
	warmup := max(c.clock.toCopy(c.spec.Warmup), min(startupTime, c.clock.copied[1]/2))
	set(c.root, "duration", format.ExactDuration(c.clock.end()))
	set(c.root, "drain", format.ExactDuration(drain))
	set(c.root, "warmup", format.ExactDuration(warmup))
	c.note("Time", describeTimeChange("duration", c.spec.Duration, c.clock.end()),
		describeTimeChange("warmup", c.spec.Warmup, warmup), describeTimeChange("drain", c.spec.Drain, drain))
}
