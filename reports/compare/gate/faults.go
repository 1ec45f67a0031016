package gate

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// exposure counts the faults of one kind that a scenario's objectives are tested against. A trace
// counts once for each of its failures.
type exposure struct {
	random    bool          // a random process causes faults throughout the run
	scheduled int           // faults that begin at a fixed time before the end of the run
	last      time.Duration // when the last scheduled fault begins
	// The scheduled faults that begin during the warm-up, and those that also end during it.
	beginInWarmup, endInWarmup int
}

func exposureOf(spec *scenario.Spec, kind scenario.FaultKind) exposure {
	var e exposure
	add := func(at, length time.Duration) {
		if at >= spec.Duration {
			return
		}
		e.scheduled, e.last = e.scheduled+1, max(e.last, at)
		if at < spec.Warmup {
			e.beginInWarmup++
			if length <= spec.Warmup-at {
				e.endInWarmup++
			}
		}
	}
	for i := range spec.Faults {
		switch f := &spec.Faults[i]; {
		case f.Kind != kind:
		case f.Process == nil:
			add(f.At, f.Duration)
		case len(f.Process.Failures) == 0:
			e.random = true
		default:
			for _, failure := range f.Process.Failures {
				add(failure.At, 0) // its length may be random, so only its start counts
			}
		}
	}
	return e
}

func (e exposure) occurs() bool { return e.random || e.scheduled > 0 }

// compareFaults reports the faults that a stored scenario's objectives are no longer tested against.
func compareFaults(from *node) {
	if len(from.spec.Objectives) == 0 {
		return
	}
	for _, kind := range scenario.Kinds() {
		was := exposureOf(from.spec, kind)
		if !was.occurs() {
			continue
		}
		kept := false
		for _, l := range from.links {
			is := exposureOf(l.to.spec, kind)
			if !is.occurs() {
				continue
			}
			kept = true
			if text := describeHiddenFault(l, kind, was, is); text != "" {
				l.to.change.Untested = append(l.to.change.Untested, text)
			}
		}
		if !kept {
			c := from.links[0].to.change
			c.Untested = append(c.Untested, fmt.Sprintf("fault removed: the objectives are no longer tested against any %s fault", kind))
		}
	}
}

// describeHiddenFault explains how the end of the run or the warm-up now hides a fault of a kind that
// both scenarios have. It returns "" if no fault is hidden.
func describeHiddenFault(l *link, kind scenario.FaultKind, was, is exposure) string {
	before, after := l.from.spec, l.to.spec
	spell := func(d time.Duration) string { return result.Quantity(d.Seconds(), "s") }
	isShorter := func(now, old time.Duration) bool { return now.Seconds() < old.Seconds()*(1-worsening/100.0) }
	// A fault is hidden if the warm-up covers more faults and leaves fewer.
	hides := func(old, now int) bool { return now > old && is.scheduled-now < was.scheduled-old }
	random := was.random && is.random
	switch {
	case is.scheduled < was.scheduled && was.last >= after.Duration:
		return fmt.Sprintf("duration shortened: the run ends at %s, so the objectives are no longer tested against the %s fault at %s",
			spell(after.Duration), kind, spell(was.last))
	case random && isShorter(after.Duration, before.Duration):
		return fmt.Sprintf("duration shortened from %s to %s: the objectives are tested against fewer random %s faults",
			spell(before.Duration), spell(after.Duration), kind)
	case !hasObjectiveAfterWarmup(before) || !hasObjectiveAfterWarmup(after):
	case hides(was.beginInWarmup, is.beginInWarmup), hides(was.endInWarmup, is.endInWarmup),
		random && isShorter(after.Duration-after.Warmup, before.Duration-before.Warmup):
		return fmt.Sprintf("objectives loosened: the warmup of %s now hides a %s fault from the objectives on lag, latency and stalls",
			spell(after.Warmup), kind)
	}
	return ""
}

// hasObjectiveAfterWarmup reports whether a scenario has an objective on a metric that excludes the warm-up.
func hasObjectiveAfterWarmup(spec *scenario.Spec) bool {
	return slices.ContainsFunc(spec.Objectives, func(o scenario.Objective) bool {
		name, _ := result.SplitName(o.Metric)
		return strings.HasPrefix(name, "lag.") || strings.HasSuffix(name, ".latency") || name == "produce.stall"
	})
}
