package diag

import "strings"

// Suggest returns the candidate that the misspelled name most likely refers to, or "" if none is
// close. It picks the nearest candidate if the edit distance is at most 1, or at most a third of
// the shorter string's length. Otherwise it picks the first candidate that starts with name or is a
// prefix of name, if the common part has at least 4 bytes.
func Suggest(name string, candidates []string) string {
	nearest := nearestCandidate(name, candidates)
	if EditDistance(name, nearest) <= max(1, min(len(name), len(nearest))/3) {
		return nearest
	}
	for _, c := range candidates {
		if len(name) >= 4 && (strings.HasPrefix(c, name) || (strings.HasPrefix(name, c) && len(c) >= 4)) {
			return c
		}
	}
	return ""
}

// nearestCandidate returns the candidate with the smallest edit distance to name. Ties go to the
// first one.
func nearestCandidate(name string, candidates []string) string {
	best := ""
	distance := 0
	for _, c := range candidates {
		if best != "" && max(len(c)-len(name), len(name)-len(c)) >= distance {
			continue // Skip a candidate whose length difference alone is at least the best distance so far.
		}
		if d := EditDistance(name, c); best == "" || d < distance {
			best = c
			distance = d
		}
	}
	return best
}

// maxEditDistanceInputBytes limits how many bytes of a name are compared. Kafka's longest setting name has
// 62 bytes, so a much longer name is not a typo.
const maxEditDistanceInputBytes = 100

// EditDistance returns the optimal string alignment distance: the minimum number of insertions,
// deletions, substitutions and transpositions of adjacent bytes that turn a into b, with no
// substring edited twice.
func EditDistance(a, b string) int {
	a = a[:min(len(a), maxEditDistanceInputBytes)]
	b = b[:min(len(b), maxEditDistanceInputBytes)]
	// Strip the common prefix, because it does not affect the edit distance.
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for len(a) > 0 && len(b) > 0 && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	var rows [3][maxEditDistanceInputBytes + 1]int // the last three rows of the distance matrix
	prevPrev := &rows[0]
	prev := &rows[1]
	current := &rows[2]
	for j := range len(b) + 1 {
		current[j] = j
	}
	for i := range len(a) {
		prevPrev, prev, current = prev, current, prevPrev
		current[0] = i + 1
		for j := range len(b) {
			d := prev[j]
			if a[i] != b[j] {
				d++
			}
			d = min(d, current[j]+1, prev[j+1]+1)
			if i > 0 && j > 0 && a[i] == b[j-1] && a[i-1] == b[j] {
				d = min(d, prevPrev[j-1]+1)
			}
			current[j+1] = d
		}
	}
	return current[len(b)]
}
