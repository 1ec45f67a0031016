// Package effort assigns tests, their cases and their seeds to the Makefile's targets. Each runs in one target only,
// which is make test unless the test calls this package. Command suite finds those calls.
package effort

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// Variable is the environment variable that selects the target.
const Variable = "KAFKASIM_TEST"

// The values of Variable. MeasureTarget returns the others.
const (
	QuickTarget = ""
	LongTarget  = "long"
	RealTarget  = "real"
)

const (
	measurePrefix = "measure:"
	measureFormat = measurePrefix + "%d+%d"
)

// MeasureTarget returns the value of Variable that runs each property on count consecutive seeds.
func MeasureTarget(first, count int) string { return fmt.Sprintf(measureFormat, first, count) }

func target() string {
	value := os.Getenv(Variable) //nolint:forbidigo // only tests use this package
	if value != QuickTarget && value != LongTarget && value != RealTarget && !strings.HasPrefix(value, measurePrefix) {
		panic(fmt.Sprintf("effort: %s is %q, but must be %s, %s or unset", Variable, value, LongTarget, RealTarget))
	}
	return value
}

// IsLong reports whether the tests run in make long.
func IsLong() bool { return target() == LongTarget }

// IsMeasuring reports whether the tests run in make measure.
func IsMeasuring() bool { return strings.HasPrefix(target(), measurePrefix) }

// Long assigns a test to make long.
func Long(tb testing.TB) {
	tb.Helper()
	LongIf(tb, true)
}

// LongIf assigns a slow case to make long, and any other to make test.
func LongIf(tb testing.TB, isSlow bool) {
	tb.Helper()
	switch {
	case isSlow && !IsLong():
		tb.Skip("make long runs it")
	case !isSlow && target() != QuickTarget:
		tb.Skip("make test runs it")
	}
}

// Cases returns the first cases in make test, and the others in make long.
func Cases[T any](quickCount int, all []T) []T {
	switch {
	case IsLong():
		return all[quickCount:]
	case IsMeasuring():
		return nil
	default:
		return all[:quickCount]
	}
}

// Sample returns every nth case in make test, and the others in make long.
func Sample[T any](n int, all []T) (cases []T) {
	for i, c := range all {
		if (i%n != 0) == IsLong() {
			cases = append(cases, c)
		}
	}
	return cases
}

// Size returns the size of an input that make test tries in miniature, and make long in full.
func Size(small, full int) int {
	if IsLong() {
		return full
	}
	return small
}

// Counts divides the consecutive seeds from First between make test and make long.
type Counts struct{ First, Quick, Long int }

// Seeds returns the seeds on which to check a property, and skips the test if there are none. make measure chooses
// its own, so a test must not expect them to cover every kind of scenario.
func Seeds(tb testing.TB, c Counts) (seeds []int) {
	tb.Helper()
	first := c.First
	count := c.Quick
	switch {
	case IsLong():
		first += c.Quick
		count = c.Long
	case IsMeasuring():
		if _, err := fmt.Sscanf(target(), measureFormat, &first, &count); err != nil {
			tb.Fatalf("%s is %q, but must have the form %s", Variable, target(), MeasureTarget(100, 40))
		}
	}

	if count == 0 {
		tb.Skip("another target runs its seeds")
	}
	for i := range count {
		seeds = append(seeds, first+i)
	}
	return seeds
}

// MeasureOnce assigns a test without seeds to make measure.
func MeasureOnce(tb testing.TB) {
	tb.Helper()
	if !IsMeasuring() {
		tb.Skip("make measure runs it")
	}
}

// Real assigns a test that starts Kafka or another server to make real, which selects tests by their names.
func Real(tb testing.TB) {
	tb.Helper()
	if !strings.HasPrefix(tb.Name(), "TestReal") {
		tb.Fatal("the name of the test must start with TestReal")
	}
	if target() != RealTarget {
		tb.Skip("make real runs it")
	}
}
