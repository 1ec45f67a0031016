package result

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// FormatTimeInRun formats a time within a run for use in a sentence. In a run of an hour or more, it
// returns hours and minutes since the start, as in "07:20". In a shorter run, and in the first ten
// minutes of any run, it returns a rounded duration.
func FormatTimeInRun(at, runLength time.Duration) string {
	if runLength < time.Hour || at > 0 && at < 10*time.Minute {
		return formatRoundedDuration(at)
	}
	minutes := int(at.Round(time.Minute).Minutes())
	return fmt.Sprintf("%02d:%02d", minutes/60, minutes%60)
}

// formatRoundedDuration formats a duration with at most three significant digits, as in "28.7 min".
func formatRoundedDuration(d time.Duration) string {
	exact := FormatQuantity(d.Seconds(), "s")
	number, unit, _ := strings.Cut(exact, " ")
	value, err := strconv.ParseFloat(number, 64)
	if err != nil {
		return exact
	}
	return FormatNumber(RoundSignificant(value, 3)) + " " + unit
}
