package timeseries

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// decimalOf is what stands before the fraction of the numbers in the columns that are read, as
// one of them tells; 0 if none does. Then others may tell by a fraction; else it is a point
// where commas separate columns. Groups of digits in others tell last, as they may be addresses.
func decimalOf(read, others []column, separator rune) (byte, error) {
	if separator == 0 { // of an answer
		return '.', nil
	}
	var found byte
	for i := range read {
		for k, cell := range read[i].cells {
			sign, _ := fractionSign(cell)
			if sign == 0 || sign == found {
				continue
			}
			if found != 0 {
				return 0, fmt.Errorf("%s: %q has another sign before its fraction than a number above it; write all in one way, best without separators of thousands", "line "+strconv.Itoa(read[i].lines[k]), cell)
			}
			found = sign
		}
	}
	if found != 0 {
		return found, nil
	}
	fractions, groups := toldBy(others)
	switch {
	case fractions != 0:
		return fractions, nil
	case separator == ',':
		return '.', nil
	}
	return groups, nil
}

// toldBy is the sign that the fractions of some columns have, and the one that their groups of
// digits leave; 0 where they have none, or several.
func toldBy(columns []column) (fraction, groups byte) {
	signs := [2][]byte{}
	for i := range columns {
		for _, cell := range columns[i].cells {
			sign, grouped := fractionSign(cell)
			kind := 0
			if grouped {
				kind = 1
			}
			if sign != 0 && !slices.Contains(signs[kind], sign) {
				signs[kind] = append(signs[kind], sign)
			}
		}
	}
	if len(signs[0]) == 1 {
		fraction = signs[0][0]
	}
	if len(signs[1]) == 1 {
		groups = signs[1][0]
	}
	return fraction, groups
}

// fractionSign is what stands before the fraction of a number; 0 where the cell is no number or
// does not tell: 1,234 may be more than a thousand, or one and a bit. grouped says that it only
// has digits in groups by the other sign.
func fractionSign(cell string) (sign byte, grouped bool) {
	if !strings.ContainsAny(cell, ".,") {
		return 0, false
	}
	digits, _ := leadingNumber(cell)
	_, point := parseNumber(digits, '.')
	_, comma := parseNumber(digits, ',')
	switch {
	case point == comma || isAddress(digits):
		return 0, false
	case point:
		sign = '.'
	default:
		sign = ','
	}
	return sign, !strings.Contains(digits, string(sign))
}

// isAddress says whether digits in groups are an address such as 192.168.100.200.
func isAddress(digits string) bool {
	parts := strings.Split(digits, ".")
	return len(parts) == 4 && !slices.ContainsFunc(parts, func(part string) bool { return part == "" || number(part) > 255 })
}

// leadingNumber cuts a cell behind the number that it begins with; "" if it begins with none.
func leadingNumber(cell string) (digits, unit string) {
	end := 0 // behind the last digit
	for i, r := range cell {
		if r >= '0' && r <= '9' {
			end = i + 1
			continue
		}
		if n := exponent(cell[i:]); end == i && n > 0 {
			end += n
			break
		}
		if !strings.ContainsRune(".,'’\u0092 \u00a0\u2009\u202f", r) && (i > 0 || !strings.ContainsRune("+-\u2212", r)) {
			break
		}
	}
	return cell[:end], strings.TrimSpace(cell[end:])
}

// exponent is how long the exponent is that a text begins with, as in e+06; 0 if it does not.
func exponent(text string) int {
	if len(text) < 2 || text[0]|0x20 != 'e' {
		return 0
	}
	digits := strings.TrimLeft(text[1:], "+-")
	rest := strings.TrimLeft(digits, "0123456789")
	if len(rest) == len(digits) || rest != "" && rest[0] != ' ' {
		return 0
	}
	return len(text) - len(rest)
}

// hasNumber says whether a cell is a number, perhaps with a unit, and no date or name.
func hasNumber(cell string) bool {
	digits, unit := leadingNumber(cell)
	if digits == "" || isAddress(digits) || strings.ContainsAny(unit, "0123456789:") || strings.HasPrefix(unit, "-") {
		return false
	}
	_, point := parseNumber(digits, '.')
	_, comma := parseNumber(digits, ',')
	return point || comma
}

// parseNumber reads a number with digits in groups or not; decimal stands before its
// fraction.
func parseNumber(cell string, decimal byte) (value float64, ok bool) {
	mantissa, exponent := strings.Replace(cell, "\u2212", "-", 1), ""
	if i := strings.IndexAny(mantissa, "eE"); i >= 0 {
		mantissa, exponent = mantissa[:i], mantissa[i:]
	}
	digits := strings.TrimLeft(mantissa, "+-")
	whole, fraction, _ := strings.Cut(digits, string(decimal))
	whole, ok = ungroup(whole, '.'+','-decimal)
	if !ok || strings.Trim(fraction, "0123456789") != "" {
		return 0, false
	}
	value, err := strconv.ParseFloat(mantissa[:len(mantissa)-len(digits)]+whole+"."+fraction+exponent, 64)
	return value, err == nil
}

// ungroup takes out what stands between groups of three digits: the sign that is given,
// an apostrophe, or a space of any width. It says whether digits are left alone.
func ungroup(digits string, sign byte) (plain string, ok bool) {
	groups := strings.FieldsFunc(digits, func(r rune) bool {
		// \u0092 is the apostrophe of Windows' code pages, read as Latin-1.
		return r == rune(sign) || strings.ContainsRune("'’\u0092 \u00a0\u2009\u202f", r)
	})
	plain = strings.Join(groups, "")
	if strings.Trim(plain, "0123456789") != "" {
		return "", false
	}
	if len(plain) == len(digits) {
		return plain, true
	}
	for i, group := range groups {
		indian := sign == ',' && i < len(groups)-1 && len(group) == 2 // 12,34,567
		if i == 0 && (len(group) > 3 || group[0] == '0') || i > 0 && len(group) != 3 && !indian {
			return "", false
		}
	}
	return plain, len(groups) > 1
}

// missing says whether a cell stands for a value that nobody has.
func missing(cell string) bool {
	switch strings.ToLower(cell) {
	case "", "-", "–", "—", "nan", "na", "null", "(null)", "\\n", "none", "n/a", "#n/a", "#nv", "#n/v", "#n/d", "undefined", "no data":
		return true
	}
	return false
}

// numberIn reads digits; decimal is 0 where nothing tells what stands before a fraction.
func numberIn(digits string, decimal byte) (float64, error) {
	if decimal == 0 {
		decimal = '.'
		other, _ := parseNumber(digits, ',')
		if value, ok := parseNumber(digits, '.'); ok && value != other {
			return 0, fmt.Errorf("may be %s or %s; write it without separators of thousands", plain(value), plain(other))
		}
	}
	if value, ok := parseNumber(digits, decimal); ok {
		return value, nil
	}
	return 0, errors.New("is not a number; write one such as 1234.5")
}

func plain(value float64) string { return strconv.FormatFloat(value, 'f', -1, 64) }

// amount reads a number and its unit, as in 14.9K msg/s. What a cell does not say of its unit
// its heading says.
func amount(cell string, decimal byte, heading Meaning) (float64, Meaning, error) {
	digits, unit := leadingNumber(cell)
	value, err := numberIn(digits, decimal)
	if err != nil || unit == "" {
		return value, heading, err
	}
	m, err := unitIn(unit)
	if err != nil {
		return 0, m, err
	}
	if m.Per == 0 {
		m.Per = heading.Per
	}
	if m.Unit == Records && heading.Unit == Bytes && m.Of == Unnamed { // 14.9K below "bytes/s"
		m.Unit, m.Factor = Bytes, m.Factor*heading.Factor
	}
	return value, m, nil
}

// unitIn is what a unit behind a number means. Grafana writes " Mil" and " Bil" for a million and
// a billion, and msgs/m for messages a minute (its valueFormats, "short" and "Throughput").
func unitIn(unit string) (Meaning, error) {
	plain := unaccented(unit)
	switch plain {
	case "mil":
		return Meaning{Factor: 1e6}, nil
	case "bil":
		return Meaning{Factor: 1e9}, nil
	case "tri":
		return Meaning{Factor: 1e12}, nil
	}
	if d, is := timeUnit(plain); is {
		return Meaning{Unit: Seconds, Factor: d.Seconds()}, nil
	}
	if strings.HasSuffix(plain, "/m") {
		unit += "in"
	}
	m := Meant("(" + unit + ")")
	if m.Err == nil && (m == Meaning{Factor: 1} || m.Of == Other || m.Doubt != "") {
		m.Err = fmt.Errorf("has the unknown unit %q; write one such as records/min or MB/s", unit)
	}
	return m, m.Err
}

// duration reads a time that has passed: a number of what its heading says, or an amount such as
// 1 h 30 min, which is in seconds then.
func duration(cell string, decimal byte) (value float64, amount bool, err error) {
	for rest := cell; rest != ""; {
		digits, behind := leadingNumber(rest)
		if digits == "" {
			return 0, false, errors.New("is not a time; write seconds, hh:mm, or a date and a time as in 2026-03-31 14:30")
		}
		one, err := numberIn(digits, decimal)
		if err != nil || behind == "" && !amount {
			return one, false, err
		}
		end := strings.IndexFunc(behind, func(r rune) bool { return !unicode.IsLetter(r) })
		if end < 0 {
			end = len(behind)
		}
		name := unaccented(behind[:end])
		if name == "m" {
			name = "min"
		}
		unit, is := timeUnit(name)
		if !is {
			return 0, false, fmt.Errorf("has the unknown unit %q; write one such as s, min or h", behind[:end])
		}
		value, amount, rest = value+one*unit.Seconds(), true, strings.TrimSpace(behind[end:])
	}
	return value, amount, nil
}
