// Package survey checks properties that hold in most generated scenarios, but not in all. A test that uses it has
// two modes:
//
//   - As a regression test (make test, make long), it runs fixed seeds and lists their known gaps by name. It fails
//     if a gap appears, changes or disappears. It shows nothing about other seeds. make exhaustive adds more seeds,
//     whose gaps are only counted.
//   - As a measurement (make measure), it runs fresh seeds and reports how often each property holds. A gap does not
//     fail it.
package survey

import (
	"maps"
	"os"
	"slices"
	"strconv"
	"sync"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
)

// make measure sets these environment variables.
const (
	firstSeedVariable = "KAFKASIM_MEASURE_FROM"
	seedCountVariable = "KAFKASIM_MEASURE_COUNT"
)

// A Case is one property of one scenario.
type Case struct {
	Seed     int
	Property string
}

// Gaps names what is wrong in each case that does not hold, such as the figures that differ.
type Gaps map[Case]string

// A Survey collects the outcomes of a test's scenarios. It is safe for concurrent use.
type Survey struct {
	Seeds         []int // of the scenarios to run
	IsMeasurement bool

	known         Gaps
	unpinned      []int // seeds whose gaps are only counted
	mutex         sync.Mutex
	checked, held map[string]int // by property
}

// New returns a survey of the fixed seeds, or of fresh ones in make measure. It logs its rates when the test ends.
func New(tb testing.TB, fixedSeeds []int, known Gaps) *Survey {
	tb.Helper()
	s := &Survey{Seeds: fixedSeeds, known: known, checked: map[string]int{}, held: map[string]int{}}
	if first, isSet := readNumber(tb, firstSeedVariable); isSet {
		count, _ := readNumber(tb, seedCountVariable)
		if count == 0 {
			tb.Fatalf("%s must be at least 1", seedCountVariable)
		}
		s.Seeds = Range(first, count)
		s.IsMeasurement = true
	}
	tb.Cleanup(func() {
		for _, property := range slices.Sorted(maps.Keys(s.checked)) {
			tb.Logf("rate: %s: %s in %d of %d cases", tb.Name(), property, s.held[property], s.checked[property])
		}
	})
	return s
}

// ExtendIfExhaustive adds the seeds that the survey lacks, if it runs in make exhaustive. Their gaps are only counted.
func (s *Survey) ExtendIfExhaustive(seeds []int) {
	if s.IsMeasurement || !effort.IsExhaustive() {
		return
	}
	for _, seed := range seeds {
		if !slices.Contains(s.Seeds, seed) {
			s.Seeds = append(s.Seeds, seed)
			s.unpinned = append(s.unpinned, seed)
		}
	}
}

func readNumber(tb testing.TB, variable string) (n int, isSet bool) {
	tb.Helper()
	text := os.Getenv(variable) //nolint:forbidigo // only tests use this package
	if text == "" {
		return 0, false
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 0 {
		tb.Fatalf("%s is %q, but must be a whole number such as 40", variable, text)
	}
	return n, true
}

// Range returns consecutive seeds.
func Range(first, count int) (seeds []int) {
	for i := range count {
		seeds = append(seeds, first+i)
	}
	return seeds
}

// Count adds an outcome to the rate of a property, without comparing it with the known gaps.
func (s *Survey) Count(property string, holds bool) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.checked[property]++
	if holds {
		s.held[property]++
	}
}

// Check counts an outcome and, in a regression test, compares it with the known gaps. The gap is empty if the
// property holds.
func (s *Survey) Check(tb testing.TB, seed int, property, gap string) {
	tb.Helper()
	s.Count(property, gap == "")
	known := s.known[Case{seed, property}]
	switch {
	case s.IsMeasurement || slices.Contains(s.unpinned, seed) || gap == known:
		if gap != "" {
			tb.Logf("seed %d has a gap in %q: %s", seed, property, gap)
		}
	case gap == "":
		tb.Errorf("seed %d no longer has a gap in %q; remove it from the known gaps", seed, property)
	default:
		tb.Errorf("seed %d has a new gap in %q: got %q, want %q", seed, property, gap, known)
	}
}
