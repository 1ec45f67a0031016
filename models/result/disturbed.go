package result

import (
	"fmt"
	"strings"
)

// DisturbedWarning returns the warning for a measured repetition (numbered from 1) that was
// affected by something other than the scenario. The repetition stays in the Set, and this warning
// marks it.
func DisturbedWarning(repetition int, reason string) string {
	return fmt.Sprintf("repetition %d was disturbed: %s", repetition, reason)
}

// ParseDisturbedWarning extracts the repetition and the reason from a warning made by
// DisturbedWarning. It also accepts the run count suffix that a Set appends to warnings.
func ParseDisturbedWarning(warning string) (repetition int, reason string, found bool) {
	if _, err := fmt.Sscanf(warning, "repetition %d was disturbed:", &repetition); err != nil || repetition < 1 {
		return 0, "", false
	}
	_, reason, _ = strings.Cut(TrimRunCount(warning), ": ")
	return repetition, reason, true
}

// TrimRunCount removes the suffix "(in 1 of 3 runs)" from a warning in a Set.
func TrimRunCount(warning string) string {
	i := strings.LastIndex(warning, " (in ")
	if hasLegacySuffix := strings.HasSuffix(warning, " replications)"); i >= 0 && (hasLegacySuffix || strings.HasSuffix(warning, " runs)")) {
		return warning[:i]
	}
	return warning
}
