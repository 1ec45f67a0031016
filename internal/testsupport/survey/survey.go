// Package survey checks properties that hold in most generated scenarios, but not in all.
//
// In make test and make long, a survey runs fixed seeds, and fails if a gap appears, changes or disappears (gaps.go).
// In make measure, it runs fresh seeds and reports how often each property holds. A gap then does not fail it.
package survey

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
)

// A Survey collects the outcomes of a test's scenarios. It is safe for concurrent use.
type Survey struct {
	Seeds []int // of the scenarios to run

	known []knownGap
	mutex sync.Mutex
	rates Rates
}

// New returns a survey that logs its rates when the test ends. make long also runs the seeds of the test's known gaps.
func New(tb testing.TB, counts effort.Counts) *Survey {
	tb.Helper()
	s := &Survey{Seeds: effort.Seeds(tb, counts), known: knownGaps[tb.Name()], rates: Rates{}}
	for _, gap := range s.known {
		isQuick := counts.First <= gap.seed && gap.seed < counts.First+counts.Quick
		if effort.IsLong() && !isQuick && !slices.Contains(s.Seeds, gap.seed) {
			s.Seeds = append(s.Seeds, gap.seed)
		}
	}

	_, subtest, _ := strings.Cut(tb.Name()+": ", "/")
	tb.Cleanup(func() {
		for _, property := range slices.Sorted(maps.Keys(s.rates)) {
			r := s.rates[property]
			tb.Logf(ratePrefix+rateFormat, r.Held, r.Checked, subtest+property)
		}
	})
	return s
}

// CheckCase compares the gap of a test without seeds with the known gaps, which list it under seed 0.
func CheckCase(tb testing.TB, property, gap string) {
	tb.Helper()
	s := Survey{known: knownGaps[tb.Name()], rates: Rates{}}
	s.Check(tb, 0, property, gap)
}

// Count adds an outcome to the rate of a property, without comparing it with the known gaps.
func (s *Survey) Count(property string, holds bool) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	r := s.rates[property]
	r.Checked++
	if holds {
		r.Held++
	}
	s.rates[property] = r
}

// Check counts an outcome and, with fixed seeds, compares it with the known gaps. The gap names what is wrong, and is
// empty if the property holds.
func (s *Survey) Check(tb testing.TB, seed int, property, gap string) {
	tb.Helper()
	s.Count(property, gap == "")

	var known knownGap
	if i := slices.IndexFunc(
		s.known,
		func(k knownGap) bool { return k.seed == seed && k.property == property },
	); i >= 0 {
		known = s.known[i]
	}
	switch {
	case effort.IsMeasuring() || gap == known.gap:
		if gap != "" {
			tb.Logf("seed %d has a gap in %q: %s. %s", seed, property, gap, known.reason)
		}
	case gap == "":
		tb.Errorf("seed %d no longer has a gap in %q; remove it from the known gaps", seed, property)
	default:
		tb.Errorf("seed %d has a new gap in %q: got %q, want %q", seed, property, gap, known.gap)
	}
}

const (
	ratePrefix = "rate: "
	rateFormat = "%d of %d: %q"
)

// A Rate counts the cases of a property.
type Rate struct{ Held, Checked int }

// Rates holds the rate of each property.
type Rates map[string]Rate

// AddLog adds the rates that surveys have logged.
func (all Rates) AddLog(log string) {
	for line := range strings.Lines(log) {
		_, text, _ := strings.Cut(line, ratePrefix)
		var r Rate
		var property string
		if _, err := fmt.Sscanf(text, rateFormat, &r.Held, &r.Checked, &property); err == nil {
			all[property] = Rate{all[property].Held + r.Held, all[property].Checked + r.Checked}
		}
	}
}
