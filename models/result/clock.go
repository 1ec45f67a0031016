package result

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Clock writes a time of a run for a sentence. In a run of an hour or more it is hours and minutes since the
// start, as in "07:20". In a shorter run, and in the first minutes of any, it is a rounded duration.
func Clock(at, runLength time.Duration) string {
	if runLength < time.Hour || at > 0 && at < 10*time.Minute {
		return roughDuration(at)
	}
	minutes := int(at.Round(time.Minute).Minutes())
	return fmt.Sprintf("%02d:%02d", minutes/60, minutes%60)
}

// roughDuration writes a duration with at most three significant digits in its unit, as in "28.7 min".
func roughDuration(d time.Duration) string {
	exact := Quantity(d.Seconds(), "s")
	number, unit, _ := strings.Cut(exact, " ")
	value, err := strconv.ParseFloat(number, 64)
	if err != nil {
		return exact
	}
	return Number(Round(value, 3)) + " " + unit
}
