package result

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// overloadMarker precedes the name of the resource in a warning about overloaded brokers.
const overloadMarker = " overloaded (bottleneck: "

// OverloadWarning returns the warning that the regular traffic of some brokers exceeds the capacity
// of a resource. onset continues the sentence, as in ", first about 1 h into the run".
func OverloadWarning(brokers int, resource, onset string) diag.Warning {
	subject := fmt.Sprintf("%d brokers are", brokers)
	if brokers == 1 {
		subject = "1 broker is"
	}
	text := subject + overloadMarker + resource + ")" + onset
	return diag.Warning{Kind: diag.BrokersOverloaded, Text: text, Subject: resource, Detail: onset}
}

// UnsimulatedOverloadWarning is like OverloadWarning for an overload whose effects the results ignore.
func UnsimulatedOverloadWarning(brokers int, resource, onset string) diag.Warning {
	w := OverloadWarning(brokers, resource, onset)
	w.Kind = diag.UnsimulatedOverload
	w.Text += UnsimulatedOverloadSuffix + ". Consumers are assumed to read their backlog evenly from all brokers"
	return w
}

// cutOverloadWarning returns the resource that an overload warning names, and the text after its
// prefix. It also recognizes the wording in the stored results of earlier releases.
func cutOverloadWarning(warning string) (resource, details string, ok bool) {
	for _, form := range []struct{ before, after string }{
		{overloadMarker, ")"},
		{" get more than their ", " can do"},
		{"1 broker gets more than its ", " can do"},
	} {
		if _, rest, found := strings.Cut(warning, form.before); found {
			return strings.Cut(rest, form.after)
		}
	}
	return "", "", false
}

// IsOverloadWarning reports whether a warning was built with OverloadWarning.
func IsOverloadWarning(warning string) bool {
	_, _, ok := cutOverloadWarning(warning)
	return ok
}

// HasOverloadedBrokers reports whether the Set has a warning about overloaded brokers.
func (s *Set) HasOverloadedBrokers() bool { return slices.ContainsFunc(s.Warnings, IsOverloadWarning) }

// UnsimulatedOverloadSuffix ends an overload warning if the results ignore the overload's effects.
const UnsimulatedOverloadSuffix = ": the cause is catch-up traffic or reads from disk, and its effect on producers is not simulated"

// IsUnsimulatedOverloadWarning reports whether a warning contains UnsimulatedOverloadSuffix.
func IsUnsimulatedOverloadWarning(warning string) bool {
	return strings.Contains(warning, UnsimulatedOverloadSuffix)
}

// HasUnsimulatedOverload reports whether the results ignore the effects of an overload.
func (s *Set) HasUnsimulatedOverload() bool {
	return slices.ContainsFunc(s.Warnings, IsUnsimulatedOverloadWarning)
}

// ParseOverloadWarning returns the resource that a warning about a simulated overload names, and the
// text after its prefix without the count of runs. It returns false for any other warning.
func ParseOverloadWarning(warning string) (resource, details string, ok bool) {
	resource, details, ok = cutOverloadWarning(warning)
	details, _, _ = strings.Cut(details, " (in ")
	return resource, details, ok && !IsUnsimulatedOverloadWarning(warning)
}

// maxWarnings limits the number of distinct warnings in a result. The limit is needed because a
// warning that mentions a time has a different text in every run.
const maxWarnings = 50

// warningCollector collects the distinct warnings of all replications.
type warningCollector struct {
	texts         []string
	runCounts     []int // runCounts[i] is the number of runs that reported the warning texts[i]
	overflowCount int   // number of warnings dropped because maxWarnings was reached
}

// add records the warnings of one replication.
func (w *warningCollector) add(texts []string) {
	for i, text := range texts {
		if slices.Contains(texts[:i], text) {
			continue
		}
		switch at := slices.Index(w.texts, text); {
		case at >= 0:
			w.runCounts[at]++
		case len(w.texts) < maxWarnings:
			w.texts = append(w.texts, text)
			w.runCounts = append(w.runCounts, 1)
		default:
			w.overflowCount++
		}
	}
}

// formattedWarnings returns the warnings in order of first appearance. n is the total number of
// runs. If n > 1, each warning gets a suffix such as "(in 1 of 3 runs)".
func (w *warningCollector) formattedWarnings(n int) []string {
	var out []string
	for i, text := range w.texts {
		if n > 1 {
			text = fmt.Sprintf("%s (in %d of %d runs)", text, w.runCounts[i], n)
		}
		out = append(out, text)
	}
	if w.overflowCount > 0 {
		out = append(out, fmt.Sprintf("and %d more warnings like these", w.overflowCount))
	}
	return out
}
