package format

import (
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Count formats a count followed by a noun in the singular or plural, as in "1 run" or "1,000 runs".
func Count[N Integer](n N, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return Number(float64(n)) + " " + noun + "s"
}

// CountIsOrAre is Count followed by a verb, as in "1 row is" or "2 rows are".
func CountIsOrAre(n int, noun string) string {
	if n == 1 {
		return Count(n, noun) + " is"
	}
	return Count(n, noun) + " are"
}

// Times formats how often something happened, as in "once" or "3 times".
func Times(n int) string {
	if n == 1 {
		return "once"
	}
	return Count(n, "time")
}

// List joins items as in "a, b and c".
func List(items []string) string { return joinWithConjunction(items, "and") }

// Alternatives joins items as in "a, b or c".
func Alternatives(items []string) string { return joinWithConjunction(items, "or") }

func joinWithConjunction(items []string, conjunction string) string {
	if last := len(items) - 1; last > 0 {
		return strings.Join(items[:last], ", ") + " " + conjunction + " " + items[last]
	}
	return strings.Join(items, "")
}

// Abbreviate returns a list of up to limit items unchanged. Of a longer list, it returns the first
// keep items, followed by a count of the others such as "5 more". It does not modify items.
func Abbreviate(items []string, limit, keep int) []string {
	if len(items) <= limit {
		return items
	}
	return append(slices.Clone(items[:keep]), strconv.Itoa(len(items)-keep)+" more")
}

// CommaList joins up to limit items with commas. Of a longer list, it shows the first keep items, as
// in "a, b and 1,200 more".
func CommaList(items []string, limit, keep int) string {
	if len(items) <= limit {
		return strings.Join(items, ", ")
	}
	return strings.Join(items[:keep], ", ") + " and " + Int(len(items)-keep) + " more"
}

// Names formats a noun followed by a list of names, as in "topic a", "topics a and b" or
// "topics a, b, c and 27 others". It returns "" if there are no names.
func Names(noun string, names []string) string {
	const maxShown = 3
	switch n := len(names); {
	case n == 0:
		return ""
	case n == 1:
		return noun + " " + names[0]
	case n > maxShown+1:
		abridged := strings.Join(names[:maxShown], ", ") + " and " + strconv.Itoa(n-maxShown) + " others"
		if len(abridged) < len(List(names)) { // Broker IDs can be shorter than their summary.
			return noun + "s " + abridged
		}
	}
	return noun + "s " + List(names)
}

// Capitalize returns text with its first letter in upper case.
func Capitalize(text string) string {
	if text == "" {
		return ""
	}
	first, size := utf8.DecodeRuneInString(text)
	return string(unicode.ToUpper(first)) + text[size:]
}

// Sentence capitalizes text and ends it with one period. It returns "" for an empty text.
func Sentence(text string) string {
	if text == "" {
		return ""
	}
	return strings.TrimSuffix(Capitalize(text), ".") + "."
}
