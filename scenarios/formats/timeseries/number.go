package timeseries

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/kafkasim/kafkasim/sim/format"
)

// detectDecimalSeparator returns the decimal separator of the selected columns, or 0 if it cannot
// be determined. It uses the first of these sources that gives an answer:
//   - the numbers in the selected columns;
//   - numbers with a fractional part in the other columns;
//   - the column separator: a comma-separated file has decimal points;
//   - thousands separators in the other columns, which come last because such cells may be IP
//     addresses.
func detectDecimalSeparator(selected, others []column, separator rune) (byte, error) {
	// Use a decimal point for a Prometheus response, which is the only input without a column separator.
	if separator == 0 {
		return '.', nil
	}
	var found byte
	for i := range selected {
		for k, cell := range selected[i].cells {
			sep, _ := decimalSeparatorOf(cell)
			if sep == 0 || sep == found {
				continue
			}
			if found != 0 {
				return 0, fmt.Errorf("line %d: %q has a different decimal separator from an earlier number; "+
					"use one format, preferably without thousands separators",
					selected[i].lineNumbers[k], cell)
			}
			found = sep
		}
	}
	if found != 0 {
		return found, nil
	}
	fractions, groups := inferDecimalSeparators(others)
	switch {
	case fractions != 0:
		return fractions, nil
	case separator == ',':
		return '.', nil
	}
	return groups, nil
}

// inferDecimalSeparators infers the decimal separator of the columns in two ways: from numbers with
// a fractional part, and from numbers with thousands separators. Each result is 0 if its evidence
// is missing or contradictory.
func inferDecimalSeparators(columns []column) (fromFractions, fromThousands byte) {
	separators := [2][]byte{}
	for i := range columns {
		for _, cell := range columns[i].cells {
			sep, grouped := decimalSeparatorOf(cell)
			kind := 0
			if grouped {
				kind = 1
			}
			if sep != 0 && !slices.Contains(separators[kind], sep) {
				separators[kind] = append(separators[kind], sep)
			}
		}
	}
	if len(separators[0]) == 1 {
		fromFractions = separators[0][0]
	}
	if len(separators[1]) == 1 {
		fromThousands = separators[1][0]
	}
	return fromFractions, fromThousands
}

// decimalSeparatorOf returns the decimal separator of a number, or 0 if the cell is not a number or
// is ambiguous, as 1,234 is. grouped is true if the separator is only implied by a thousands
// separator.
func decimalSeparatorOf(cell string) (sep byte, grouped bool) {
	if !strings.ContainsAny(cell, ".,") {
		return 0, false
	}
	digits, _ := cutLeadingNumber(cell)
	_, validWithPoint := parseNumber(digits, '.')
	_, validWithComma := parseNumber(digits, ',')
	switch {
	case validWithPoint == validWithComma || isIPv4Address(digits):
		return 0, false
	case validWithPoint:
		sep = '.'
	default:
		sep = ','
	}
	return sep, !strings.Contains(digits, string(sep))
}

// isIPv4Address reports whether grouped digits are an IP address such as 192.168.100.200.
func isIPv4Address(digits string) bool {
	parts := strings.Split(digits, ".")
	return len(parts) == 4 &&
		!slices.ContainsFunc(parts, func(part string) bool { return part == "" || parseDigits(part) > 255 })
}

// cutLeadingNumber splits a cell into its leading number and the rest. digits is "" if the cell
// does not start with a number.
func cutLeadingNumber(cell string) (digits, unit string) {
	end := 0 // byte offset just past the last digit of the number
	for i, r := range cell {
		if r >= '0' && r <= '9' {
			end = i + 1
			continue
		}
		if n := exponentLength(cell[i:]); end == i && n > 0 {
			end += n
			break
		}
		if !strings.ContainsRune(".,'’\u0092 \u00a0\u2009\u202f", r) &&
			(i > 0 || !strings.ContainsRune("+-\u2212", r)) {
			break
		}
	}
	return cell[:end], strings.TrimSpace(cell[end:])
}

// exponentLength returns the length of the exponent, such as e+06, at the start of text, or 0 if
// there is none.
func exponentLength(text string) int {
	if len(text) < 2 || text[0]|0x20 != 'e' {
		return 0
	}
	digits := strings.TrimLeft(text[1:], "+-")
	rest := strings.TrimLeft(digits, "0123456789")
	if len(rest) == len(digits) || (rest != "" && rest[0] != ' ') {
		return 0
	}
	return len(text) - len(rest)
}

// hasNumber reports whether a cell is a number with an optional unit, rather than a date or a name.
func hasNumber(cell string) bool {
	digits, unit := cutLeadingNumber(cell)
	if digits == "" || isIPv4Address(digits) || strings.ContainsAny(unit, "0123456789:") ||
		strings.HasPrefix(unit, "-") {
		return false
	}
	_, validWithPoint := parseNumber(digits, '.')
	_, validWithComma := parseNumber(digits, ',')
	return validWithPoint || validWithComma
}

// parseNumber parses a number with the given decimal separator and optional thousands separators.
func parseNumber(cell string, decimal byte) (value float64, ok bool) {
	mantissa := strings.Replace(cell, "\u2212", "-", 1)
	exponent := ""
	if i := strings.IndexAny(mantissa, "eE"); i >= 0 {
		mantissa, exponent = mantissa[:i], mantissa[i:]
	}
	digits := strings.TrimLeft(mantissa, "+-")
	whole, fraction, _ := strings.Cut(digits, string(decimal))
	whole, ok = removeThousandsSeparators(whole, '.'+','-decimal)
	if !ok || strings.Trim(fraction, "0123456789") != "" {
		return 0, false
	}
	value, err := strconv.ParseFloat(mantissa[:len(mantissa)-len(digits)]+whole+"."+fraction+exponent, 64)
	return value, err == nil
}

// removeThousandsSeparators removes the separators between groups of three digits: sep, an
// apostrophe or a space of any width. It reports whether the input consists of correctly grouped
// digits.
func removeThousandsSeparators(digits string, sep byte) (plain string, ok bool) {
	groups := strings.FieldsFunc(digits, func(r rune) bool {
		// Accept \u0092 as a separator, because the apostrophe of the Windows code pages becomes
		// that character when decoded as Latin-1.
		return r == rune(sep) || strings.ContainsRune("'’\u0092 \u00a0\u2009\u202f", r)
	})
	plain = strings.Join(groups, "")
	if strings.Trim(plain, "0123456789") != "" {
		return "", false
	}
	if len(plain) == len(digits) {
		return plain, true
	}
	for i, group := range groups {
		// Allow groups of two digits for Indian number formatting, as in 12,34,567.
		isIndianGrouping := sep == ',' && i < len(groups)-1 && len(group) == 2
		if (i == 0 && (len(group) > 3 || group[0] == '0')) || (i > 0 && len(group) != 3 && !isIndianGrouping) {
			return "", false
		}
	}
	return plain, len(groups) > 1
}

// isMissingValue reports whether a cell is empty or a placeholder for a missing value.
func isMissingValue(cell string) bool {
	switch strings.ToLower(cell) {
	case "", "-", "–", "—", "nan", "na", "null", "(null)", "\\n", "none", "n/a", "#n/a", "#nv", "#n/v", "#n/d",
		"undefined", "no data":
		return true
	}
	return false
}

// parseUnambiguousNumber parses a number. If decimal is 0, the decimal separator is unknown, and a
// number whose value depends on it is an error.
func parseUnambiguousNumber(digits string, decimal byte) (float64, error) {
	if decimal == 0 {
		decimal = '.'
		other, _ := parseNumber(digits, ',')
		if value, ok := parseNumber(digits, '.'); ok && value != other {
			return 0, fmt.Errorf("could mean %s or %s; write it without thousands separators",
				format.Decimal(value), format.Decimal(other))
		}
	}
	if value, ok := parseNumber(digits, decimal); ok {
		return value, nil
	}
	return 0, errors.New("is not a number; write a number such as 1234.5")
}

// parseQuantity parses a number with an optional unit, such as 14.9K msg/s. Parts of the unit that
// the cell omits are taken from the heading.
func parseQuantity(cell string, decimal byte, heading HeadingInfo) (float64, HeadingInfo, error) {
	digits, unit := cutLeadingNumber(cell)
	value, err := parseUnambiguousNumber(digits, decimal)
	if err != nil || unit == "" {
		return value, heading, err
	}
	info, err := parseUnitSuffix(unit)
	if err != nil {
		return 0, info, err
	}
	info.RatePeriod = cmp.Or(info.RatePeriod, heading.RatePeriod)
	// Take the byte unit from the heading if the cell has only a magnitude, such as 14.9K under "bytes/s".
	if info.Unit == Records && heading.Unit == Bytes && info.Quantity == UnknownQuantity {
		info.Unit = Bytes
		info.UnitMultiplier = info.UnitMultiplier * heading.UnitMultiplier
	}
	return value, info, nil
}

// parseUnitSuffix interprets the unit that follows a number. Grafana writes " Mil" and " Bil" for
// million and billion, and msgs/m for messages per minute (its valueFormats "short" and
// "Throughput").
func parseUnitSuffix(unit string) (HeadingInfo, error) {
	normalized := foldCaseAndAccents(unit)
	switch normalized {
	case "mil":
		return HeadingInfo{UnitMultiplier: 1e6}, nil
	case "bil":
		return HeadingInfo{UnitMultiplier: 1e9}, nil
	case "tri":
		return HeadingInfo{UnitMultiplier: 1e12}, nil
	}
	if d, ok := parseTimeUnit(normalized); ok {
		return HeadingInfo{Unit: Seconds, UnitMultiplier: d.Seconds()}, nil
	}
	if strings.HasSuffix(normalized, "/m") {
		unit += "in"
	}
	info := ParseHeading("(" + unit + ")")
	if info.Err == nil &&
		(info == HeadingInfo{UnitMultiplier: 1} || info.Quantity == OtherQuantity || info.Warning != "") {
		info.Err = fmt.Errorf("has the unknown unit %q; use a unit such as records/min or MB/s", unit)
	}
	return info, info.Err
}

// parseElapsedTime parses either a plain number in the heading's unit, or a duration such as 1 h 30
// min. For a duration, hasUnit is true and the value is in seconds.
func parseElapsedTime(cell string, decimal byte) (value float64, hasUnit bool, err error) {
	for rest := cell; rest != ""; {
		digits, suffix := cutLeadingNumber(rest)
		if digits == "" {
			return 0, false,
				errors.New("is not a recognized time; use seconds, hh:mm, or a date and time such as 2026-03-31 14:30")
		}
		term, err := parseUnambiguousNumber(digits, decimal)
		if err != nil || (suffix == "" && !hasUnit) {
			return term, false, err
		}
		end := strings.IndexFunc(suffix, func(r rune) bool { return !unicode.IsLetter(r) })
		if end < 0 {
			end = len(suffix)
		}
		name := foldCaseAndAccents(suffix[:end])
		if name == "m" {
			name = "min"
		}
		unit, ok := parseTimeUnit(name)
		if !ok {
			return 0, false, fmt.Errorf("has the unknown unit %q; use a unit such as s, min or h", suffix[:end])
		}
		value += term * unit.Seconds()
		hasUnit = true
		rest = strings.TrimSpace(suffix[end:])
	}
	return value, hasUnit, nil
}
