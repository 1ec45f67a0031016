package yamltree

import (
	"math"
	"strconv"
	"strings"
)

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
