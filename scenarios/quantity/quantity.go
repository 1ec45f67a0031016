// Package quantity parses the values of a scenario file that have a unit, such as
// 2 min, 64 KiB, 40 MB/s and 2000/s.
//
// The Parse functions return errors that quote the input. The Decode functions leave the input out,
// so that the caller can begin the message with the key and the value.
package quantity

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/sim/format"
)

// Forever is the duration of something that never ends, such as a fault without a duration or a
// disabled timeout. Zero never means unlimited.
const Forever = time.Duration(math.MaxInt64)

// Unbounded is a size or a count without a limit.
const Unbounded = math.MaxInt64

// The largest quantities that a scenario file may contain. They keep the sums and products that the
// models compute within 63 bits: a century is 3.2e18 ns, and the limit is 9.2e18.
const (
	MaxDuration      = 100 * 365 * 24 * time.Hour
	MaxSizeBytes     = 1 << 50 // largest size that a scenario may specify, 1 PiB
	MaxRatePerSecond = 1e9     // highest rate that a scenario may specify, in records per second
)

// Fragments of the regular expressions in the JSON Schema.
const (
	numberPattern   = `(\d+(\.\d*)?|\.\d+)`
	timeUnitPattern = `(ns|us|µs|μs|ms|s|min|m|h|d|w)`
)

// A Unit is a unit of measurement, such as "ms" or "KiB". It has a name and a factor that converts
// it to the base unit, such as nanoseconds or bytes.
type Unit struct {
	Name               string
	BaseUnitMultiplier float64
}

// A Dimension is a kind of quantity, such as a duration or a size, together with its units.
type Dimension struct {
	DisplayName  string // name of the dimension in error messages, such as "a duration"
	ExampleValue string // example value to show in error messages, such as "2 min"
	UnitListText string // the valid units, as listed in error messages
	SchemaRegexp string // regular expression that matches a value in the JSON Schema, without anchors
	units        []Unit
}

// DurationDimension describes durations and their units.
var DurationDimension = Dimension{
	DisplayName: "a duration", ExampleValue: "2 min", UnitListText: "ns, us, ms, s, min (or m), h, d, w",
	SchemaRegexp: numberPattern + ` *` + timeUnitPattern + `( *` + numberPattern + ` *` + timeUnitPattern + `)*`,
	units: []Unit{
		{"ns", 1},
		{"us", 1e3},
		{"µs", 1e3},
		{"μs", 1e3},
		{"ms", 1e6},
		{"s", 1e9},
		{"min", 60e9},
		{"m", 60e9},
		{"h", 3600e9},
		{"d", 86400e9},
		{"w", 7 * 86400e9},
	},
}

// SizeDimension describes amounts of data and their units.
var SizeDimension = Dimension{
	DisplayName:  "a size",
	ExampleValue: "1 KiB",
	UnitListText: "B, KB, MB, GB, TB (powers of 1,000); KiB, MiB, GiB, TiB (powers of 1,024)",
	SchemaRegexp: numberPattern + ` *([KMGT]i?)?B`,
	units: []Unit{
		{"B", 1},
		{"KB", 1e3},
		{"MB", 1e6},
		{"GB", 1e9},
		{"TB", 1e12},
		{"KiB", 1 << 10},
		{"MiB", 1 << 20},
		{"GiB", 1 << 30},
		{"TiB", 1 << 40},
	},
}

// ByteRateDimension describes throughputs and their units.
var ByteRateDimension = buildByteRateDimension()

func buildByteRateDimension() Dimension {
	dimension := Dimension{
		DisplayName:  "a throughput",
		ExampleValue: "40 MB/s",
		UnitListText: "B/s, KB/s, MB/s, GB/s, KiB/s, MiB/s, GiB/s",
		SchemaRegexp: numberPattern + ` *([KMGT]i?)?B */ *s`,
		units:        slices.Clone(SizeDimension.units),
	}
	for i := range dimension.units {
		dimension.units[i].Name += "/s"
	}
	return dimension
}

// EventRateDimension describes frequencies and their units.
var EventRateDimension = buildEventRateDimension()

func buildEventRateDimension() Dimension {
	dimension := Dimension{
		DisplayName:  "a rate",
		ExampleValue: "2000/s",
		UnitListText: "/s, /min, /h, /d, optionally prefixed with k, M or G",
		SchemaRegexp: numberPattern + ` *[kMG]? */ *(s|min|h|d)`,
	}
	for _, prefix := range []Unit{{"", 1}, {"k", 1e3}, {"M", 1e6}, {"G", 1e9}} {
		for _, per := range []Unit{{"/s", 1}, {"/min", 60}, {"/h", 3600}, {"/d", 86400}} {
			dimension.units = append(dimension.units, Unit{
				prefix.Name + per.Name, prefix.BaseUnitMultiplier / per.BaseUnitMultiplier,
			})
		}
	}
	return dimension
}

// suggestUnit returns the unit that the user most likely meant by an unknown unit, or "" if there
// is no likely one.
func suggestUnit(unitName string) string {
	if slices.Contains([]string{"KBps", "kBps", "MBps", "GBps"}, unitName) {
		return strings.ToUpper(unitName[:2]) + "/s"
	}
	switch strings.ToLower(unitName) {
	case "mins", "minute", "minutes":
		return "min"
	case "sec", "secs", "second", "seconds":
		return "s"
	case "hr", "hrs", "hour", "hours":
		return "h"
	case "day", "days":
		return "d"
	case "msec", "msecs", "millisecond", "milliseconds":
		return "ms"
	case "microsecond", "microseconds":
		return "us"
	case "byte", "bytes":
		return "B"
	case "rps", "/sec", "/second", "records/s", "messages/s", "msg/s", "msgs/s":
		return "/s"
	case "/m", "/minute":
		return "/min"
	case "k/s":
		return "k/s"
	case "m/s":
		return "M/s"
	case "kb/s":
		return "KB/s"
	case "mb/s":
		return "MB/s"
	case "gb/s":
		return "GB/s"
	}
	return ""
}

// unitAdvice returns what to write instead of a unit that is ambiguous or needs a conversion, or ""
// for any other unit. A lower-case b in a network bandwidth such as Mbps means bits.
func unitAdvice(unitName string) string {
	switch unitName {
	case "Kb/s", "Kbps", "kbps", "Kbit/s", "kbit/s":
		return "it in KB/s (1 KB/s is 8 kbit/s)"
	case "Mb/s", "Mbps", "mbps", "Mbit/s", "mbit/s":
		return "it in MB/s (1 MB/s is 8 Mbit/s)"
	case "Gb/s", "Gbps", "gbps", "Gbit/s", "gbit/s":
		return "it in GB/s (1 GB/s is 8 Gbit/s)"
	}
	switch strings.ToLower(unitName) {
	case "week", "weeks":
		return "w"
	case "y", "yr", "year", "years":
		return "it in hours (a year is 8760 h)"
	case "k", "kb", "ki":
		return "KB for 1,000 bytes, KiB for 1,024"
	case "mb", "mi":
		return "MB for 1,000,000 bytes, MiB for 1,048,576"
	case "g", "gb", "gi":
		return "GB for 10^9 bytes, GiB for 2^30"
	}
	return ""
}

// parseToBaseUnits parses text as one number with a unit and returns it in base units (nanoseconds for
// durations). Zero needs no unit. An error message, such as "has no unit", omits its subject, so
// the caller must prefix it with the input text.
func (d Dimension) parseToBaseUnits(text string) (float64, error) {
	number, rest := CutLeadingNumber(text)
	if number == "" {
		return 0, d.syntaxError("is not " + d.DisplayName)
	}
	if err := CheckSeparators(text); err != nil {
		return 0, err
	}
	value, err := strconv.ParseFloat(number, 64)
	if err != nil {
		return 0, d.syntaxError(fmt.Sprintf("begins with %s, which is not a number", Quote(number)))
	}
	name := rest
	if before, after, ok := strings.Cut(rest, "/"); ok {
		name = strings.TrimRight(before, " ") + "/" + strings.TrimLeft(after, " ")
	}
	if name == "" {
		if number == "0" {
			return 0, nil
		}
		return 0, d.syntaxError("has no unit")
	}
	for _, u := range d.units {
		if u.Name == name {
			return value * u.BaseUnitMultiplier, nil
		}
	}
	suggestion := suggestUnit(name)
	if slices.ContainsFunc(d.units, func(u Unit) bool { return u.Name == name+"/s" }) {
		suggestion = name + "/s"
	} else if advice := unitAdvice(name); advice != "" {
		return 0, fmt.Errorf("has the unknown unit %s; write %s", Quote(name), advice)
	}
	for _, u := range d.units {
		if u.Name == suggestion {
			return 0, fmt.Errorf("has the unknown unit %s; write %s",
				Quote(name), number+strings.Repeat(" ", spacesBeforeUnit(suggestion))+suggestion)
		}
	}
	return 0, d.syntaxError("has the unknown unit " + Quote(name))
}

// spacesBeforeUnit returns the number of spaces between a number and its unit: 0 for record rates
// such as 2000/s, and 1 otherwise.
func spacesBeforeUnit(name string) int {
	if !strings.Contains(name, "B") && (strings.HasSuffix(name, "/s") || strings.HasSuffix(name, "/min")) {
		return 0
	}
	return 1
}

func (d Dimension) syntaxError(what string) error {
	return fmt.Errorf("%s; write %s such as %s (units: %s)", what, d.DisplayName, d.ExampleValue, d.UnitListText)
}

// CutLeadingNumber splits text after its leading unsigned decimal number.
func CutLeadingNumber(text string) (number, rest string) {
	end := strings.IndexFunc(text, func(r rune) bool { return (r < '0' || r > '9') && r != '.' })
	if end < 0 {
		end = len(text)
	}
	return text[:end], strings.TrimLeft(text[end:], " ")
}

// StripThousandsSeparators removes the thousands separators from the number at the start of text, so that
// 1,000/s becomes 1000/s.
func StripThousandsSeparators(text string) string {
	digits := func(s string) int {
		if n := strings.IndexFunc(s, func(r rune) bool { return r < '0' || r > '9' }); n >= 0 {
			return n
		}
		return len(s)
	}
	head := digits(text)
	if head < 1 || head > 3 || text[0] == '0' {
		return text
	}
	var plain strings.Builder
	plain.WriteString(text[:head])
	rest := text[head:]
	for rest != "" && strings.ContainsRune(",_' ", rune(rest[0])) && digits(rest[1:]) == 3 {
		plain.WriteString(rest[1:4])
		rest = rest[4:]
	}
	if plain.Len() == head {
		return text
	}
	return plain.String() + rest
}

// CheckSeparators returns an error with the correction if the number at the start of text has thousands
// separators or a decimal comma.
func CheckSeparators(text string) error {
	if plain := StripThousandsSeparators(text); plain != text {
		return fmt.Errorf("has thousands separators; write %s", plain)
	}
	whole, rest, found := strings.Cut(text, ",")
	fraction, _ := CutLeadingNumber(rest)
	if found && whole != "" && strings.Trim(whole, "0123456789") == "" && fraction != "" &&
		!strings.Contains(rest, ",") {
		if len(fraction) == 3 && whole != "0" {
			return fmt.Errorf("has thousands separators; write %s", whole+rest)
		}
		return fmt.Errorf("has a decimal comma; write %s.%s", whole, rest)
	}
	return nil
}

// DecodeDuration parses durations such as 2 min, 0.5 ms and 1 h 30 min. Units must be in descending
// order. A bare 0 is also valid.
func DecodeDuration(text string) (time.Duration, error) {
	if clock, err := time.Parse("15:04", strings.TrimSpace(text)); err == nil {
		since := time.Duration(clock.Hour())*time.Hour + time.Duration(clock.Minute())*time.Minute
		return 0, fmt.Errorf("is a time of day; write a duration with units, such as %s", format.ExactDuration(since))
	}
	if err := CheckSeparators(text); err != nil {
		return 0, err
	}
	if rate := peekRate(text); rate > 0 {
		return 0, fmt.Errorf("is a rate, not a duration; write the time per record or event, which is %s",
			format.SignificantQuantity(1/rate, "s", 3))
	}
	dimension := DurationDimension
	// Sum the parts as integer nanoseconds, because a float64 is exact only up to 104 days.
	var total time.Duration
	smallest := math.Inf(1)
	for rest := strings.TrimSpace(text); ; {
		part := rest
		_, after := CutLeadingNumber(rest)
		if i := strings.IndexAny(after, "0123456789."); i > 0 {
			part = rest[:len(rest)-len(after)+i]
			rest = after[i:]
		} else {
			rest = ""
		}
		value, err := dimension.parseToBaseUnits(strings.TrimSpace(part))
		if err != nil {
			return 0, err
		}
		scale := baseUnitMultiplierOf(dimension, part)
		if scale >= smallest {
			return 0, errors.New("has its units in the wrong order; put the largest unit first, as in 1 h 30 min")
		}
		if value > float64(MaxDuration-total) {
			return 0, errors.New("is too long; the maximum is 36500 d (100 years)")
		}
		if value > 0 && value < 0.5 {
			return 0, errors.New("is too short; the minimum is 1 ns")
		}
		total += time.Duration(math.Round(value))
		smallest = scale
		if rest == "" {
			break
		}
	}
	return total, nil
}

// peekRate returns the value per second of a rate such as 500/s or 500 msg/s, or 0 for any other text.
func peekRate(text string) float64 {
	number, unitName := CutLeadingNumber(strings.TrimSpace(text))
	if !strings.Contains(unitName, "/") && unitName != "rps" {
		return 0
	}
	rate, err := EventRateDimension.parseToBaseUnits(number + unitName)
	if err != nil {
		rate, _ = EventRateDimension.parseToBaseUnits(number + suggestUnit(unitName)) // The rate is 0 after an error.
	}
	return rate
}

// baseUnitMultiplierOf returns the factor of the unit that part ends with, or 1 if it has no unit.
func baseUnitMultiplierOf(dimension Dimension, part string) float64 {
	_, rest := CutLeadingNumber(strings.TrimSpace(part))
	for _, u := range dimension.units {
		if u.Name == rest {
			return u.BaseUnitMultiplier
		}
	}
	return 1
}

// DecodeBytes parses a size such as 1 KiB and returns it in bytes.
func DecodeBytes(text string) (int64, error) {
	value, err := SizeDimension.parseToBaseUnits(strings.TrimSpace(text))
	switch {
	case err != nil:
		return 0, err
	case value > MaxSizeBytes:
		return 0, errors.New("is too large; the maximum is 1024 TiB")
	case value != math.Trunc(value):
		return 0, errors.New("is not a whole number of bytes; write a size such as 1 KiB")
	}
	return int64(value), nil
}

// DecodeByteRate parses a throughput such as 40 MB/s and returns it in bytes per second.
func DecodeByteRate(text string) (float64, error) {
	value, err := ByteRateDimension.parseToBaseUnits(strings.TrimSpace(text))
	if err == nil && value > MaxSizeBytes {
		return 0, errors.New("is too high; the maximum is 1024 TiB/s")
	}
	return value, err
}

// DecodeRate parses a rate such as 2000/s, 1M/s or 120/min and returns it in events per second.
func DecodeRate(text string) (float64, error) {
	value, err := EventRateDimension.parseToBaseUnits(strings.TrimSpace(text))
	if err == nil && value > MaxRatePerSecond {
		return 0, errors.New("is too high; the maximum is 1G/s")
	}
	if err != nil {
		interval, durationErr := DurationDimension.parseToBaseUnits(strings.TrimSpace(text))
		if durationErr == nil && interval > 0 && !strings.HasSuffix(text, "m") {
			return 0, fmt.Errorf("is a duration, not a rate; for one every %s, write %s/s",
				text, format.RoundedDecimal(1e9/interval))
		}
	}
	return value, err
}

// DecodeNumber parses a plain number such as 0.9 or 1e-6.
func DecodeNumber(text string) (float64, error) {
	value, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsInf(value, 0) || math.IsNaN(value) || strings.ContainsAny(text, "xXpP_") {
		return 0, cmp.Or(CheckSeparators(text), errors.New("is not a number; write a number such as 0.9 or 1e-6"))
	}
	return value, nil
}

// countExponents has the power of ten for each suffix of a count. It omits m, which may mean milli or minutes.
var countExponents = map[string]string{
	"k": "e3", "K": "e3", "thousand": "e3", "M": "e6", "million": "e6", "G": "e9", "billion": "e9",
}

// DecodeCount parses a plain number, or one such as 250k, 1M or 41 million.
func DecodeCount(text string) (float64, error) {
	number, suffix := CutLeadingNumber(text)
	if len(suffix) > 1 {
		suffix = strings.ToLower(suffix)
	}
	if exponent, ok := countExponents[suffix]; ok {
		text = number + exponent // Multiplying would make 4.1M differ from 4100000.
	}
	return DecodeNumber(text)
}

// DecodeRatio parses a ratio such as 5 % or 0.05, both of which give 0.05.
func DecodeRatio(text string) (float64, error) {
	number, percent := strings.CutSuffix(strings.TrimSpace(text), "%")
	value, err := DecodeNumber(strings.TrimRight(number, " "))
	if err != nil {
		return 0, errors.New("is not a ratio; write a ratio such as 5 % or 0.05")
	}
	if percent {
		value /= 100
	}
	return value, nil
}

// IsNumber reports whether text is a number without a unit.
func IsNumber(text string) bool {
	_, err := DecodeNumber(text)
	return err == nil
}
