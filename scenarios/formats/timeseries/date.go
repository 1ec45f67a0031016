package timeseries

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/sim/regex"
)

const (
	secondsPattern         = `(\d\d)(?:[.,](\d{1,9}))?`
	meridiemAndZonePattern = `\s*([ap])?\.?\s*(?:m\.?)?\s*(z|[a-z]{3,5})? ?([+-]\d\d(?::?\d\d)?)?(?: *\([^)]*\))?$`
	timeSuffix             = `(?:(?:T|,? +(?:@ |\pL{1,3} )?)(.*))?$`
)

// Patterns for times of day and for dates, which may be followed by a time.
var (
	// Matches 14:30, 2:30:15.250 PM, 14:30:00+01:00, 14:30 Uhr and 14h30.
	timeOfDayRegex = regex.Lazy(`(?i)^(\d{1,4})(?::|h| h )(\d\d)(?::` + secondsPattern + `)?` +
		meridiemAndZonePattern)
	// Matches 14.30.15, which Italian spreadsheets write after a date.
	timeWithDotsRegex = regex.Lazy(`(?i)^(\d{1,2})\.(\d\d)(?:\.` + secondsPattern + `)?` +
		meridiemAndZonePattern)
	// Matches 2026-03-31, 31.03.2026, 3/31/26 and 31 Mar 2026.
	dateRegex = regex.Lazy(`^(\d{1,4})([-./ ])(\d{1,2}|\pL{3,10}\.?)[-./ ](\d{1,4})` + timeSuffix)
	// Matches Mar 31, 2026.
	monthNameDateRegex = regex.Lazy(`^(\pL{3,10})\.? (\d{1,2}),? (\d{4})` + timeSuffix)
	timeRangeRegex     = regex.Lazy(`^(\d\d?:\d\d) ?[-–] ?\d\d?:\d\d$`)
	wholeHourRegex     = regex.Lazy(`(?i)^(\d\d?) ?([ap]\.?m\.?|uhr)$`)
)

// A timestamp is the parsed value of a cell in the time column.
type timestamp struct {
	at                      time.Duration // time since 1970 if the cell has a date, otherwise since midnight
	wallClock               ClockTime     // local date and time as written in the cell, without time zone conversion
	hasDate                 bool
	hasAmbiguousDayAndMonth bool // the date could be read as day/month or as month/day
}

// isTime reports whether a cell is a date or a time of day.
func isTime(cell string) bool {
	return splitTimeOfDay(timeOfDayRegex(), cell) != nil || splitDate(cell) != nil
}

// splitTimeOfDay splits a time of day into its components. It returns nil for anything else, such
// as the duration 1 h 30 min.
func splitTimeOfDay(pattern *regexp.Regexp, cell string) []string {
	parts := pattern.FindStringSubmatch(cell)
	if parts != nil {
		if _, ok := parseTimeUnit(strings.ToLower(parts[6])); ok {
			return nil
		}
	}
	return parts
}

// normalizeTimeOfDay replaces a range (14:00-15:00) with its start, and adds the minutes to a whole
// hour (2 PM, 14 Uhr).
func normalizeTimeOfDay(cell string) string {
	if parts := timeRangeRegex().FindStringSubmatch(cell); parts != nil {
		return parts[1]
	}
	return wholeHourRegex().ReplaceAllString(cell, "$1:00 $2")
}

// splitDate splits a cell into the first date field, the separator, the second and third date
// fields, and the time of day. It returns nil if the cell has no date.
func splitDate(cell string) []string {
	if weekday, rest, ok := strings.Cut(cell, " "); ok && !startsWithDigit(cell) && parseMonth(weekday) == 0 {
		cell = strings.TrimSpace(rest) // Drop a leading weekday, as in "Tue, 31 Mar 2026".
	}
	if parts := monthNameDateRegex().FindStringSubmatch(cell); parts != nil {
		return []string{parts[2], " ", parts[1], parts[3], parts[4]}
	}
	if parts := dateRegex().FindStringSubmatch(cell); parts != nil {
		return parts[1:]
	}
	return nil
}

// parseTimestamp parses a date, a time of day or both. If the order of day and month is ambiguous,
// dayFirst decides it.
func parseTimestamp(cell string, dayFirst bool) (ts timestamp, err error) {
	date := splitDate(cell)
	clock := cell
	pattern := timeOfDayRegex()
	if date != nil {
		if ts.at, err = parseDate(date[0], date[2], date[3], dayFirst || date[1] == "."); err != nil {
			return ts, err
		}
		ts.wallClock.Date = ts.at
		ts.hasDate = true
		ts.hasAmbiguousDayAndMonth = len(date[0]) < 3 && date[1] != "." && startsWithDigit(date[2])
		clock = date[4]
		if clock == "" {
			return ts, nil
		}
		if timeWithDotsRegex().MatchString(clock) {
			pattern = timeWithDotsRegex()
		}
	}
	parts := splitTimeOfDay(pattern, clock)
	if parts == nil {
		return ts, errors.New("is not a recognized time; use a format such as 14:30 or 2026-03-31 14:30")
	}
	hour := parseDigits(parts[1])
	minute := parseDigits(parts[2])
	second := parseDigits(parts[3])
	if minute > 59 || second > 60 || (date != nil && hour > 24) || (parts[5] != "" && (hour < 1 || hour > 12)) {
		return ts, errors.New("is not a valid time of day; use a format such as 14:30")
	}
	switch strings.ToLower(parts[5]) {
	case "a":
		hour %= 12
	case "p":
		hour = hour%12 + 12
	}
	ts.wallClock.TimeOfDay = time.Duration(hour)*time.Hour + time.Duration(minute)*time.Minute +
		time.Duration(second)*time.Second +
		time.Duration(parseDigits((parts[4] + "000000000")[:9]))
	ts.wallClock.HasZone = parts[7] != "" || isOneOf(strings.ToLower(parts[6]), "z utc gmt")
	ts.wallClock.UTCOffset = parseUTCOffset(parts[7])
	ts.at += ts.wallClock.TimeOfDay - ts.wallClock.UTCOffset
	return ts, nil
}

// parseDate returns a date as the time since 1970. The year is the first or the last field. If it
// is last and the month is numeric, dayFirst selects whether the day precedes the month.
func parseDate(first, second, third string, dayFirst bool) (time.Duration, error) {
	year := first
	month := second
	day := third
	switch {
	case len(first) > 2:
	case dayFirst || !startsWithDigit(second):
		year = third
		day = first
	default:
		year = third
		month = first
		day = second
	}
	y := parseDigits(year)
	m := parseMonth(month)
	d := parseDigits(day)
	if len(year) <= 2 {
		y += 2000
	}
	date := time.Date(y, m, d, 0, 0, 0, 0, time.UTC)
	if date.Month() != m || date.Day() != d || y < 1970 || y > 2200 {
		return 0, errors.New("is not a valid date; use a format such as 2026-03-31")
	}
	return time.Duration(date.Unix()) * time.Second, nil
}

// parseMonth parses a month number or a month name in the languages that parseTimeUnit supports. It
// returns 0 if the text is neither.
func parseMonth(text string) time.Month {
	if startsWithDigit(text) {
		return time.Month(parseDigits(text))
	}
	name := foldCaseAndAccents(text)
	if strings.HasPrefix(name, "juil") {
		return time.July
	}
	for i, names := range []string{
		"jan ene gen sty", "feb fev lut", "mar mrz maa mrt", "apr avr abr kwi", "may mai mei mag maj",
		"jun jui giu cze",
		"jul lug lip", "aug aou ago sie", "sep set wrz", "oct okt ott out paz", "nov lis", "dec dez dic gru",
	} {
		if isOneOf(name[:min(3, len(name))], names) {
			return time.Month(i + 1)
		}
	}
	return 0
}

func startsWithDigit(text string) bool { return text != "" && text[0] >= '0' && text[0] <= '9' }

// parseUTCOffset returns the offset of a time zone from UTC, such as one hour for +01:00.
func parseUTCOffset(zone string) time.Duration {
	if zone == "" {
		return 0
	}
	d := time.Duration(parseDigits(zone[1:3])) * time.Hour
	if len(zone) > 3 {
		d += time.Duration(parseDigits(zone[len(zone)-2:])) * time.Minute
	}
	if zone[0] == '-' {
		return -d
	}
	return d
}

// parseDigits returns the value of a short string of digits, or 0 if it is empty.
func parseDigits(digits string) int {
	n, _ := strconv.Atoi(digits) // Ignore the error, because callers pass only digits or an empty string.
	return n
}
