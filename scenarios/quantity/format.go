package quantity

import (
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// Quote quotes text for a message and shortens what nobody would read. A plain
// number needs no quotes.
func Quote(text string) string {
	const most = 60
	if runes := []rune(text); len(runes) > most {
		text = string(runes[:most]) + "…"
	}
	if IsNumber(text) {
		return text
	}
	return strconv.Quote(text)
}

// QuoteName is a name for a message; what is none is quoted.
func QuoteName(text string) string {
	if _, err := DecodeName(text); err != nil {
		return Quote(text)
	}
	return text
}

// FormatInt writes a whole number with commas between thousands.
func FormatInt(v int64) string {
	text := strconv.FormatInt(v, 10)
	for i := len(text) - 3; i > 0 && text[i-1] != '-'; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}

// FormatNumber writes a number as a file would, with commas where it is whole.
func FormatNumber(v float64) string {
	if v == float64(int64(v)) {
		return FormatInt(int64(v))
	}
	return strconv.FormatFloat(v, 'f', -1, 64)
}

// FormatDuration writes a duration as a file would: 90 s is 1 min 30 s.
func FormatDuration(d time.Duration) string {
	if d == 0 {
		return "0 s"
	}
	var parts []string
	for _, u := range []struct {
		name string
		of   time.Duration
	}{
		{"h", time.Hour},
		{"min", time.Minute},
		{"s", time.Second},
		{"ms", time.Millisecond},
		{"us", time.Microsecond},
		{"ns", 1},
	} {
		if n := int64(d / u.of); n > 0 {
			parts = append(parts, strconv.FormatInt(n, 10)+" "+u.name)
			d %= u.of
		}
	}
	return strings.Join(parts, " ")
}

// FormatBytes writes an amount of data as a file would, in the largest unit that
// it is a whole number of.
func FormatBytes(b unit.Bytes) string {
	for _, u := range []struct {
		name string
		of   unit.Bytes
	}{
		{"GiB", unit.GiB}, {"GB", unit.GB}, {"MiB", unit.MiB}, {"MB", unit.MB}, {"KiB", unit.KiB}, {"KB", unit.KB},
	} {
		if b >= u.of && b%u.of == 0 {
			return FormatInt(int64(b/u.of)) + " " + u.name
		}
	}
	return FormatInt(int64(b)) + " B"
}

// FormatCount writes a number of things.
func FormatCount(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return FormatInt(int64(n)) + " " + noun + "s"
}
