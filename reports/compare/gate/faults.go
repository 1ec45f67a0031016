package gate

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// faultExposure counts the faults of one kind that a scenario's objectives are tested against. Each
// failure in a failure trace counts as one fault.
type faultExposure struct {
	hasRandom      bool          // a random process causes faults throughout the run
	scheduledCount int           // faults that begin at a fixed time before the end of the run
	lastStart      time.Duration // start time of the last scheduled fault
	// beginInWarmup counts the scheduled faults that begin during the warm-up, and endInWarmup
	// those that also end during it.
	beginInWarmup, endInWarmup int
}

func faultExposureOf(spec *scenario.Spec, kind scenario.FaultKind) faultExposure {
	var e faultExposure
	add := func(at, length time.Duration) {
		if at >= spec.Duration {
			return
		}
		e.scheduledCount, e.lastStart = e.scheduledCount+1, max(e.lastStart, at)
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
			e.hasRandom = true
		default:
			for _, failure := range f.Process.Failures {
				add(failure.At, 0) // the failure's duration may be random, so only its start counts
			}
		}
	}
	return e
}

func (e faultExposure) hasFaults() bool { return e.hasRandom || e.scheduledCount > 0 }

// compareFaults reports the faults that a stored scenario's objectives are no longer tested against.
func compareFaults(from *scenarioNode) {
	if len(from.spec.Objectives) == 0 {
		return
	}
	for _, kind := range scenario.AllFaultKinds() {
		was := faultExposureOf(from.spec, kind)
		if !was.hasFaults() {
			continue
		}
		kept := false
		for _, l := range from.links {
			is := faultExposureOf(l.to.spec, kind)
			if !is.hasFaults() {
				continue
			}
			kept = true
			if text := describeHiddenFault(l, kind, was, is); text != "" {
				l.to.change.UntestedFaults = append(l.to.change.UntestedFaults, text)
			}
		}
		if !kept {
			c := from.links[0].to.change
			c.UntestedFaults = append(c.UntestedFaults, fmt.Sprintf("fault removed: the objectives are no longer tested against any %s fault", kind))
		}
	}
}

// describeHiddenFault explains how the end of the run or the warm-up now hides a fault of a kind that
// both scenarios have. It returns "" if no fault is hidden.
func describeHiddenFault(l *scenarioLink, kind scenario.FaultKind, was, is faultExposure) string {
	before, after := l.from.spec, l.to.spec
	formatDuration := func(d time.Duration) string { return result.FormatQuantity(d.Seconds(), "s") }
	isShorter := func(now, old time.Duration) bool { return now.Seconds() < old.Seconds()*(1-tolerancePercent/100.0) }
	// A fault is hidden if more faults now fall within the warm-up and fewer fall after it.
	hides := func(old, now int) bool { return now > old && is.scheduledCount-now < was.scheduledCount-old }
	random := was.hasRandom && is.hasRandom
	switch {
	case is.scheduledCount < was.scheduledCount && was.lastStart >= after.Duration:
		return fmt.Sprintf("duration shortened: the run ends at %s, so the objectives are no longer tested against the %s fault at %s",
			formatDuration(after.Duration), kind, formatDuration(was.lastStart))
	case random && isShorter(after.Duration, before.Duration):
		return fmt.Sprintf("duration shortened from %s to %s: the objectives are tested against fewer random %s faults",
			formatDuration(before.Duration), formatDuration(after.Duration), kind)
	case !hasObjectiveAfterWarmup(before) || !hasObjectiveAfterWarmup(after):
	case hides(was.beginInWarmup, is.beginInWarmup), hides(was.endInWarmup, is.endInWarmup),
		random && isShorter(after.Duration-after.Warmup, before.Duration-before.Warmup):
		return fmt.Sprintf("objectives loosened: the warmup of %s now hides a %s fault from the objectives on lag, latency and stalls",
			formatDuration(after.Warmup), kind)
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
