package result

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// OverloadWarning returns the warning that the regular traffic of some brokers exceeds the capacity
// of a resource. onset continues the sentence, as in ", first about 1 h into the run".
func OverloadWarning(brokers int, resource, onset string) diag.Warning {
	subject := fmt.Sprintf("%d brokers are", brokers)
	if brokers == 1 {
		subject = "1 broker is"
	}
	text := subject + " overloaded (bottleneck: " + resource + ")" + onset
	return diag.Warning{Kind: diag.BrokersOverloaded, Text: text, Subject: resource, Detail: onset}
}

// UnsimulatedOverloadWarning is like OverloadWarning for an overload whose effects the results ignore.
func UnsimulatedOverloadWarning(brokers int, resource, onset string) diag.Warning {
	w := OverloadWarning(brokers, resource, onset)
	w.Kind = diag.UnsimulatedOverload
	w.Text += ": the cause is catch-up traffic or reads from disk, and its effect on producers is not simulated" +
		". Consumers are assumed to read their backlog evenly from all brokers"
	return w
}

// HasWarning reports whether the Set has a warning of one of the given kinds.
func (s *Set) HasWarning(kinds ...diag.Kind) bool { return diag.Index(s.Warnings, kinds...) >= 0 }

// HasOverloadedBrokers reports whether the Set has a warning about overloaded brokers.
func (s *Set) HasOverloadedBrokers() bool {
	return s.HasWarning(diag.BrokersOverloaded, diag.UnsimulatedOverload)
}

// HasUnsimulatedOverload reports whether the results ignore the effects of an overload.
func (s *Set) HasUnsimulatedOverload() bool { return s.HasWarning(diag.UnsimulatedOverload) }

// HasModelCaveat reports whether one of About.Doubts is a limit of the model rather than of the input.
func (s *Set) HasModelCaveat() bool {
	return slices.ContainsFunc(s.Warnings, func(w diag.Warning) bool {
		return w.Kind == diag.UnsimulatedOverload && slices.Contains(s.About.Doubts, w.Text)
	})
}

// maxWarnings limits the number of distinct warnings in a result. The limit is needed because a
// warning that mentions a time has a different text in every run.
const maxWarnings = 50

// warningCollector collects the distinct warnings of all replications.
type warningCollector struct {
	warnings      []diag.Warning
	runCounts     []int // runCounts[i] is the number of runs that reported warnings[i]
	overflowCount int   // number of warnings dropped because maxWarnings was reached
}

// add records the warnings of one replication.
func (w *warningCollector) add(warnings []diag.Warning) {
	for i, warning := range warnings {
		if slices.Contains(warnings[:i], warning) {
			continue
		}
		switch at := slices.Index(w.warnings, warning); {
		case at >= 0:
			w.runCounts[at]++
		case len(w.warnings) < maxWarnings:
			w.warnings = append(w.warnings, warning)
			w.runCounts = append(w.runCounts, 1)
		default:
			w.overflowCount++
			w.addStandIn(warning)
		}
	}
}

// addStandIn keeps one dropped warning of each kind that names a client, for all clients, because it may withhold a pass.
func (w *warningCollector) addStandIn(dropped diag.Warning) {
	hasStandIn := slices.ContainsFunc(w.warnings, func(kept diag.Warning) bool {
		return kept.Kind == dropped.Kind && kept.Client == ""
	})
	if dropped.Client != "" && !hasStandIn {
		w.warnings = append(w.warnings, dropped.OfClient(""))
		w.runCounts = append(w.runCounts, 1)
	}
}

// formattedWarnings returns the warnings in order of first appearance. n is the total number of
// runs. If n > 1, each warning gets a suffix such as "(in 1 of 3 runs)".
func (w *warningCollector) formattedWarnings(n int) []diag.Warning {
	var out []diag.Warning
	for i, warning := range w.warnings {
		if n > 1 {
			warning.RunCountSuffix = fmt.Sprintf(" (in %d of %d runs)", w.runCounts[i], n)
			warning.Text += warning.RunCountSuffix
		}
		out = append(out, warning)
	}
	if w.overflowCount > 0 {
		out = append(out, diag.MoreWarnings.Warningf("and %d more warnings like these", w.overflowCount))
	}
	return out
}

// DisturbedMeasurementWarning returns the warning for a run on real Kafka that was affected by
// something outside the scenario, such as a late load generator. Repetitions are numbered from 1.
// The run stays in the results, and only this warning marks it.
func DisturbedMeasurementWarning(repetition int, reason string) diag.Warning {
	w := diag.MeasurementDisturbed.Warningf("repetition %d was disturbed: %s", repetition, reason)
	w.Number = repetition
	w.Detail = reason
	return w
}
