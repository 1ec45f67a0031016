package timeseries

import (
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// forms are those of a time of day and of a date, each perhaps with the other behind it.
type forms struct{ time, dotted, date, named, ranged, full *regexp.Regexp }

func newForms() forms {
	const (
		seconds = `(\d\d)(?:[.,](\d{1,9}))?`
		end     = `\s*([ap])?\.?\s*(?:m\.?)?\s*(z|[a-z]{3,5})? ?([+-]\d\d(?::?\d\d)?)?(?: *\([^)]*\))?$`
		behind  = `(?:(?:T|,? +(?:@ |\pL{1,3} )?)(.*))?$`
	)
	return forms{
		// 14:30, 2:30:15.250 PM, 14:30:00+01:00, 14:30 Uhr, 14h30
		time: regexp.MustCompile(`(?i)^(\d{1,4})(?::|h| h )(\d\d)(?::` + seconds + `)?` + end),
		// 14.30.15, as Italian spreadsheets have it behind a date
		dotted: regexp.MustCompile(`(?i)^(\d{1,2})\.(\d\d)(?:\.` + seconds + `)?` + end),
		// 2026-03-31, 31.03.2026, 3/31/26, 31 Mar 2026
		date: regexp.MustCompile(`^(\d{1,4})([-./ ])(\d{1,2}|\pL{3,10}\.?)[-./ ](\d{1,4})` + behind),
		// Mar 31, 2026
		named:  regexp.MustCompile(`^(\pL{3,10})\.? (\d{1,2}),? (\d{4})` + behind),
		ranged: regexp.MustCompile(`^(\d\d?:\d\d) ?[-–] ?\d\d?:\d\d$`),
		full:   regexp.MustCompile(`(?i)^(\d\d?) ?([ap]\.?m\.?|uhr)$`),
	}
}

// An instant is what a cell says.
type instant struct {
	at    time.Duration // since 1970 where it has a date, else since midnight
	shows Moment        // wherever the clock hangs
	dated bool
	open  bool // its form does not say whether the day or the month stands first
}

// isTime says whether a cell is a date or a time of day.
func (f *forms) isTime(cell string) bool {
	return clockOf(f.time, cell) != nil || f.dateOf(cell) != nil
}

// clockOf cuts a time of day into its parts; nil if it is none, as 1 h 30 min.
func clockOf(form *regexp.Regexp, cell string) []string {
	parts := form.FindStringSubmatch(cell)
	if parts != nil {
		if _, is := timeUnit(strings.ToLower(parts[6])); is {
			return nil
		}
	}
	return parts
}

// plainClock is where a range begins (14:00-15:00), and the full hour of 2 PM and 14 Uhr.
func (f *forms) plainClock(cell string) string {
	if parts := f.ranged.FindStringSubmatch(cell); parts != nil {
		return parts[1]
	}
	return f.full.ReplaceAllString(cell, "$1:00 $2")
}

// dateOf cuts a cell into what stands before the month, the sign between them, the month, what
// stands behind it, and the time of day; nil if it has no date.
func (f *forms) dateOf(cell string) []string {
	if weekday, rest, is := strings.Cut(cell, " "); is && !isDigit(cell[0]) && monthOf(weekday) == 0 {
		cell = strings.TrimSpace(rest) // Tue, 31 Mar 2026
	}
	if parts := f.named.FindStringSubmatch(cell); parts != nil {
		return []string{parts[2], " ", parts[1], parts[3], parts[4]}
	}
	if parts := f.date.FindStringSubmatch(cell); parts != nil {
		return parts[1:]
	}
	return nil
}

// instant reads a cell. Where its form does not say whether the day or the month stands
// first, dayFirst does.
func (f *forms) instant(cell string, dayFirst bool) (i instant, err error) {
	date, clock := f.dateOf(cell), cell
	form := f.time
	if date != nil {
		if i.at, err = sinceEpoch(date[0], date[2], date[3], dayFirst || date[1] == "."); err != nil {
			return i, err
		}
		i.shows.Date, i.dated, i.open = i.at, true, len(date[0]) < 3 && date[1] != "." && isDigit(date[2][0])
		if clock = date[4]; clock == "" {
			return i, nil
		}
		if f.dotted.MatchString(clock) {
			form = f.dotted
		}
	}
	parts := clockOf(form, clock)
	if parts == nil {
		return i, errors.New("is not a time; write it as in 14:30 or 2026-03-31 14:30")
	}
	hour, minute, second := number(parts[1]), number(parts[2]), number(parts[3])
	if minute > 59 || second > 60 || date != nil && hour > 24 || parts[5] != "" && (hour < 1 || hour > 12) {
		return i, errors.New("is on no clock; write it as in 14:30")
	}
	switch strings.ToLower(parts[5]) {
	case "a":
		hour %= 12
	case "p":
		hour = hour%12 + 12
	}
	i.shows.OfDay = time.Duration(hour)*time.Hour + time.Duration(minute)*time.Minute + time.Duration(second)*time.Second +
		time.Duration(number((parts[4] + "000000000")[:9]))
	i.shows.Zoned = parts[7] != "" || slices.Contains([]string{"z", "utc", "gmt"}, strings.ToLower(parts[6]))
	i.shows.Ahead = ahead(parts[7])
	i.at += i.shows.OfDay - i.shows.Ahead
	return i, nil
}

// sinceEpoch is a date since 1970. It has its year first or last; where that is last and
// the month a number, dayFirst says which of the others is the day.
func sinceEpoch(first, second, third string, dayFirst bool) (time.Duration, error) {
	year, month, day := first, second, third
	switch {
	case len(first) > 2:
	case dayFirst || !isDigit(second[0]):
		year, day = third, first
	default:
		year, month, day = third, first, second
	}
	y, m, d := number(year), monthOf(month), number(day)
	if len(year) <= 2 {
		y += 2000
	}
	date := time.Date(y, m, d, 0, 0, 0, 0, time.UTC)
	if date.Month() != m || date.Day() != d || y < 1970 || y > 2200 {
		return 0, errors.New("is no date; write it as in 2026-03-31")
	}
	return time.Duration(date.Unix()) * time.Second, nil
}

// monthOf is a month by its number or its name, in the languages of timeUnit; 0 if it is none.
func monthOf(text string) time.Month {
	if isDigit(text[0]) {
		return time.Month(number(text))
	}
	name := unaccented(text)
	if strings.HasPrefix(name, "juil") {
		return time.July
	}
	for i, names := range []string{
		"jan ene gen sty", "feb fev lut", "mar mrz maa mrt", "apr avr abr kwi", "may mai mei mag maj", "jun jui giu cze",
		"jul lug lip", "aug aou ago sie", "sep set wrz", "oct okt ott out paz", "nov lis", "dec dez dic gru",
	} {
		if slices.Contains(strings.Fields(names), name[:min(3, len(name))]) {
			return time.Month(i + 1)
		}
	}
	return 0
}

func isDigit(c byte) bool { return c >= '0' && c <= '9' }

// ahead is how far a zone's clocks are ahead of UTC's: +01:00 is an hour.
func ahead(zone string) time.Duration {
	if zone == "" {
		return 0
	}
	d := time.Duration(number(zone[1:3])) * time.Hour
	if len(zone) > 3 {
		d += time.Duration(number(zone[len(zone)-2:])) * time.Minute
	}
	if zone[0] == '-' {
		return -d
	}
	return d
}

// number is the value of a few digits, 0 for none.
func number(digits string) int {
	n, _ := strconv.Atoi(digits) // the form has let digits through
	return n
}
