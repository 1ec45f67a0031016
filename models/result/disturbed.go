package result

import (
	"fmt"
	"strings"
)

// DisturbedMeasurementWarning returns the warning for a run on real Kafka that was affected by
// something outside the scenario, such as a late load generator. Repetitions are numbered from 1.
// The run stays in the results, and only this warning marks it.
func DisturbedMeasurementWarning(repetition int, reason string) string {
	return fmt.Sprintf("repetition %d was disturbed: %s", repetition, reason)
}

// ParseDisturbedMeasurementWarning extracts the repetition number and the reason from a warning
// made by DisturbedMeasurementWarning. It ignores a suffix such as "(in 1 of 3 runs)".
func ParseDisturbedMeasurementWarning(warning string) (repetition int, reason string, found bool) {
	if _, err := fmt.Sscanf(warning, "repetition %d was disturbed:", &repetition); err != nil || repetition < 1 {
		return 0, "", false
	}
	_, reason, _ = strings.Cut(TrimRunCountSuffix(warning), ": ")
	return repetition, reason, true
}

// TrimRunCountSuffix removes the suffix "(in 1 of 3 runs)" from a warning in a Set.
func TrimRunCountSuffix(warning string) string {
	i := strings.LastIndex(warning, " (in ")
	if hasLegacySuffix := strings.HasSuffix(warning, " replications)"); i >= 0 && (hasLegacySuffix || strings.HasSuffix(warning, " runs)")) {
		return warning[:i]
	}
	return warning
}
