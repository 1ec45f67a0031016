package result

import (
	"fmt"
	"slices"
	"strings"
)

// overload is part of each warning that a simulated time does without what an overload costs.
const overload, overloadOfOne = " get more than their ", "1 broker gets more than its "

// OverloadWarning begins the warning that brokers get more than a resource of theirs can do, which a
// day does not simulate.
func OverloadWarning(brokers int, resource string) string {
	if brokers == 1 {
		return overloadOfOne + resource + " can do"
	}
	return fmt.Sprintf("%d brokers%s%s can do", brokers, overload, resource)
}

// IsOverload finds what OverloadWarning has begun.
func IsOverload(warning string) bool {
	return strings.Contains(warning, overload) || strings.Contains(warning, overloadOfOne)
}

// Overloaded reports whether a Set has such a warning.
func (s *Set) Overloaded() bool { return slices.ContainsFunc(s.Warnings, IsOverload) }

// maxWarnings bounds how many different warnings a Set lists: those that name
// an instant differ from replication to replication.
const maxWarnings = 50

// warnings collects those of all replications, each text once.
type warnings struct {
	texts  []string
	counts []int // replications that gave texts[i]
	more   int   // warnings that found no place
}

// add takes the warnings of one replication.
func (w *warnings) add(texts []string) {
	for i, text := range texts {
		if slices.Contains(texts[:i], text) {
			continue
		}
		switch at := slices.Index(w.texts, text); {
		case at >= 0:
			w.counts[at]++
		case len(w.texts) < maxWarnings:
			w.texts = append(w.texts, text)
			w.counts = append(w.counts, 1)
		default:
			w.more++
		}
	}
}

// list returns the warnings of n replications in order of first appearance,
// with the number of replications that gave each.
func (w *warnings) list(n int) []string {
	var out []string
	for i, text := range w.texts {
		if n > 1 {
			text = fmt.Sprintf("%s (in %d of %d runs)", text, w.counts[i], n)
		}
		out = append(out, text)
	}
	if w.more > 0 {
		out = append(out, fmt.Sprintf("and %d more warnings like these", w.more))
	}
	return out
}
