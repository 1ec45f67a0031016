package quantity

import (
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// Quote quotes text for a message and truncates it if it is long. A plain number is not quoted.
func Quote(text string) string {
	const maxRunes = 60
	if runes := []rune(text); len(runes) > maxRunes {
		text = string(runes[:maxRunes]) + "…"
	}
	if IsNumber(text) {
		return text
	}
	return strconv.Quote(text)
}

// QuoteName returns a valid name unchanged and quotes any other text, for use in a message.
func QuoteName(text string) string {
	if _, err := DecodeName(text); err != nil {
		return Quote(text)
	}
	return text
}

// FormatInt formats an integer with commas as thousands separators.
func FormatInt(v int64) string {
	text := strconv.FormatInt(v, 10)
	for i := len(text) - 3; i > 0 && text[i-1] != '-'; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}

// FormatNumber formats a number in decimal notation, with thousands separators if it is an integer.
func FormatNumber(v float64) string {
	if v == float64(int64(v)) {
		return FormatInt(int64(v))
	}
	return strconv.FormatFloat(v, 'f', -1, 64)
}

// FormatDuration formats a duration in the syntax of a scenario file. For example, 90 s becomes "1
// min 30 s".
func FormatDuration(d time.Duration) string {
	if d == 0 {
		return "0 s"
	}
	var parts []string
	for _, u := range []struct {
		name string
		size time.Duration
	}{
		{"h", time.Hour},
		{"min", time.Minute},
		{"s", time.Second},
		{"ms", time.Millisecond},
		{"us", time.Microsecond},
		{"ns", 1},
	} {
		if n := int64(d / u.size); n > 0 {
			parts = append(parts, strconv.FormatInt(n, 10)+" "+u.name)
			d %= u.size
		}
	}
	return strings.Join(parts, " ")
}

// FormatBytes formats a size in the syntax of a scenario file, using the largest unit that divides
// it evenly.
func FormatBytes(b unit.Bytes) string {
	for _, u := range []struct {
		name string
		size unit.Bytes
	}{
		{"GiB", unit.GiB}, {"GB", unit.GB}, {"MiB", unit.MiB}, {"MB", unit.MB}, {"KiB", unit.KiB}, {"KB", unit.KB},
	} {
		if b >= u.size && b%u.size == 0 {
			return FormatInt(int64(b/u.size)) + " " + u.name
		}
	}
	return FormatInt(int64(b)) + " B"
}

// FormatCount formats a count with a singular or plural noun, such as "1 topic" or "2 topics".
func FormatCount(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return FormatInt(int64(n)) + " " + noun + "s"
}
