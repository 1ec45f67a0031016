package yamltree

import (
	"math"
	"strconv"
	"strings"
)

// NormalizeSpaces replaces tabs, and the special spaces that word processors and web pages insert,
// with ordinary spaces. YAML treats special spaces as letters, and the parser drops tabs inside
// values.
func NormalizeSpaces(text string) string {
	return strings.Map(func(r rune) rune {
		switch r {
		case '\t', '\u00a0', '\u2007', '\u2009', '\u202f':
			return ' '
		}
		return r
	}, text)
}

// linesInsideBrackets reports for each line whether it begins inside a YAML flow collection, that
// is, inside [] or {}. The caller allows tabs as indentation in such lines, because JSON is often
// indented with tabs. The result may be wrong for a malformed file.
func linesInsideBrackets(lines []string) []bool {
	within := make([]bool, len(lines))
	depth := 0
	quote := byte(0)
	for i, line := range lines {
		within[i] = depth > 0
		for k := 0; k < len(line); k++ {
			c := line[k]
			switch {
			case quote == '"' && c == '\\':
				k++
			case quote != 0:
				if c == quote {
					quote = 0
				}
			case c == '#' && (k == 0 || line[k-1] == ' ' || line[k-1] == '\t'):
				k = len(line)
			case (c == '"' || c == '\'') && (k == 0 || strings.IndexByte(" \t:,[{-", line[k-1]) >= 0):
				quote = c
			case c == '[' || c == '{':
				depth++
			case c == ']' || c == '}':
				depth = max(0, depth-1)
			}
		}
	}
	return within
}

// WithoutExponent writes out a whole number such as 4.32e+07, which is how Helm prints large values. Kubernetes does
// so when it converts YAML to JSON (sigs.k8s.io/yaml). Any other text is returned unchanged.
func WithoutExponent(text string) string {
	if !strings.ContainsAny(text, "eE") {
		return text
	}
	if n, err := strconv.ParseFloat(text, 64); err == nil && n == math.Trunc(n) && math.Abs(n) < math.MaxInt64 {
		return strconv.FormatInt(int64(n), 10)
	}
	return text
}
