package diag

import "strings"

// Suggest is the candidate that name is a slip of the pen away from (a third of the
// letters may be wrong, or one of two), or else the first that it is the beginning
// of, or that is its beginning; "" if none is near.
func Suggest(name string, candidates []string) string {
	nearest := nearestSetting(name, candidates)
	if EditDistance(name, nearest) <= max(1, min(len(name), len(nearest))/3) {
		return nearest
	}
	for _, c := range candidates {
		if len(name) >= 4 && (strings.HasPrefix(c, name) || strings.HasPrefix(name, c) && len(c) >= 4) {
			return c
		}
	}
	return ""
}

// nearestSetting is the candidate with the smallest edit distance to name, the
// first of equals.
func nearestSetting(name string, candidates []string) string {
	best, distance := "", 0
	for _, c := range candidates {
		if best != "" && max(len(c)-len(name), len(name)-len(c)) >= distance {
			continue // it takes as many insertions or deletions at least
		}
		if d := EditDistance(name, c); best == "" || d < distance {
			best, distance = c, d
		}
	}
	return best
}

// maxSettingName bounds the part of a name that is compared: the longest name
// that Kafka knows has 62 bytes, and what goes beyond is not a slip of the pen.
const maxSettingName = 100

// EditDistance is the least number of insertions, deletions, substitutions and
// swaps of neighbouring bytes that turn a into b, none of them within another
// (optimal string alignment).
func EditDistance(a, b string) int {
	a, b = a[:min(len(a), maxSettingName)], b[:min(len(b), maxSettingName)]
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] { // an equal beginning costs nothing
		a, b = a[1:], b[1:]
	}
	for len(a) > 0 && len(b) > 0 && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	var rows [3][maxSettingName + 1]int // of the beginnings of a: two letters less, one less, this
	two, one, this := &rows[0], &rows[1], &rows[2]
	for j := range len(b) + 1 {
		this[j] = j
	}
	for i := range len(a) {
		two, one, this = one, this, two
		this[0] = i + 1
		for j := range len(b) {
			d := one[j]
			if a[i] != b[j] {
				d++
			}
			d = min(d, this[j]+1, one[j+1]+1)
			if i > 0 && j > 0 && a[i] == b[j-1] && a[i-1] == b[j] {
				d = min(d, two[j-1]+1)
			}
			this[j+1] = d
		}
	}
	return this[len(b)]
}
