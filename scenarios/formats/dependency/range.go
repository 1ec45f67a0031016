package dependency

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// A Range holds the versions from Min up to, but not including, Below. A limit that is the zero
// value does not apply.
type Range struct{ Min, Below kafkaconfig.LibraryVersion }

// Exactly returns the range that has only one version.
func Exactly(v kafkaconfig.LibraryVersion) Range { return Range{v, next(v, len(v))} }

// IsExact reports whether the range has only one version.
func (r Range) IsExact() bool { return r == Exactly(r.Min) }

// IsBefore reports whether every version of the range is older than release.
func (r Range) IsBefore(release kafkaconfig.LibraryVersion) bool {
	return r.Below == release || r.Below.IsBefore(release)
}

// String returns the range as in "2.0.2", "2.0.x" or "before 3.0.0".
func (r Range) String() string {
	switch {
	case r.IsExact():
		return r.Min.String()
	case r.Below == next(r.Min, 2):
		return strconv.Itoa(r.Min[0]) + "." + strconv.Itoa(r.Min[1]) + ".x"
	case r.Below != kafkaconfig.LibraryVersion{}:
		return "before " + r.Below.String()
	}
	return r.Min.String() + " or later"
}

func (r Range) contains(v kafkaconfig.LibraryVersion) bool {
	return !v.IsBefore(r.Min) && !r.IsBefore(v)
}

// next returns the first version that differs from v in its first n parts.
func next(v kafkaconfig.LibraryVersion, n int) (after kafkaconfig.LibraryVersion) {
	copy(after[:n], v[:])
	after[n-1]++
	return after
}

// previous returns v with its last non-zero part decremented.
func previous(v kafkaconfig.LibraryVersion) kafkaconfig.LibraryVersion {
	for i := range slices.Backward(v[:]) {
		if v[i] > 0 {
			v[i]--
			break
		}
	}
	return v
}

// ParseRange parses the version requirements of pip (PEP 440), Poetry, npm, Go, Maven, Gradle and NuGet.
// Alternatives give the range that spans them. Any other text, such as a URL, allows every version.
func ParseRange(text string) (r Range) {
	if strings.ContainsAny(text, ":/@") {
		return r
	}
	for i, alternative := range strings.Split(text, "||") {
		a := parseConstraints(toComparisons(strings.TrimSpace(alternative)))
		if i == 0 || slices.Compare(a.Min[:], r.Min[:]) < 0 {
			r.Min = a.Min
		}
		if i == 0 || a.Below == (kafkaconfig.LibraryVersion{}) || r.Below.IsBefore(a.Below) {
			r.Below = a.Below
		}
	}
	return r
}

var intervalRegex = regex.Lazy(`^[\[(]([\w. ]*),([\w. ]*)([\])])$`)

// toComparisons rewrites npm's "1.2 - 1.4" and Maven's "[1.2,1.5)" with comparison operators.
func toComparisons(text string) string {
	if low, high, found := strings.Cut(text, " - "); found {
		return ">=" + low + " <=" + high
	}
	parts := intervalRegex().FindStringSubmatch(text)
	switch {
	case parts == nil:
		return text
	case parts[3] == "]":
		return ">=" + parts[1] + ", <=" + parts[2]
	}
	return ">=" + parts[1] + ", <" + parts[2]
}

var constraintRegex = regex.Lazy(`([<>=~^!]*) *v?(\d{1,6}(?:\.\d{1,6}){0,2})(-ccs|-ce)?[\w.*+-]*`)

// parseConstraints returns the versions that meet all comparisons. A version without its last parts,
// such as 2.2 or 2.2.*, stands for all that start with it.
func parseConstraints(text string) (r Range) {
	for _, parts := range constraintRegex().FindAllStringSubmatch(text, -1) {
		// It fails only for version 0, which sets no limit.
		v, _ := kafkaconfig.ParseLibraryVersion(parts[2] + parts[3])
		n := strings.Count(parts[2], ".") + 1
		c := Range{v, next(v, n)}
		switch parts[1] {
		case "!=":
			continue
		case ">=":
			c = Range{Min: v}
		case ">":
			c = Range{Min: next(v, len(v))}
		case "<":
			c = Range{Below: v}
		case "<=":
			c = Range{Below: c.Below}
		case "~=":
			c.Below = next(v, max(1, n-1))
		case "~":
			c.Below = next(v, min(n, 2))
		case "^":
			c.Below = next(v, 1+max(0, slices.IndexFunc(v[:], func(part int) bool { return part > 0 })))
		}
		if slices.Compare(c.Min[:], r.Min[:]) > 0 {
			r.Min = c.Min
		}
		if r.Below == (kafkaconfig.LibraryVersion{}) || c.Below.IsBefore(r.Below) {
			r.Below = c.Below
		}
	}
	return r
}
