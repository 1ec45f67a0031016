package result

import (
	"fmt"
	"slices"
	"strings"
)

// These text fragments occur in the warning about overloaded brokers, and IsOverloadWarning
// searches for them. The warning means that the simulated latencies ignore the effects of the
// overload.
const overloadPluralText, overloadSingularText = " get more than their ", "1 broker gets more than its "

// OverloadWarningPrefix returns the beginning of a warning that the load on some brokers exceeds the
// capacity of a resource. The flow model does not simulate the effects of such an overload.
func OverloadWarningPrefix(brokers int, resource string) string {
	if brokers == 1 {
		return overloadSingularText + resource + " can do"
	}
	return fmt.Sprintf("%d brokers%s%s can do", brokers, overloadPluralText, resource)
}

// IsOverloadWarning reports whether a warning was built with OverloadWarningPrefix.
func IsOverloadWarning(warning string) bool {
	return strings.Contains(warning, overloadPluralText) || strings.Contains(warning, overloadSingularText)
}

// HasOverloadedBrokers reports whether the Set has a warning about overloaded brokers.
func (s *Set) HasOverloadedBrokers() bool { return slices.ContainsFunc(s.Warnings, IsOverloadWarning) }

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
