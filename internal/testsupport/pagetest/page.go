package pagetest

import (
	"regexp"
	"strings"

	"github.com/kafkasim/kafkasim/sim/lists"
)

// DistinctMatches returns the distinct values of a pattern's first group in a page, one per line.
func DistinctMatches(page, pattern string) string {
	var all []string
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(strings.ReplaceAll(page, "\u00a0", " "), -1) {
		all = lists.AppendNew(all, m[1])
	}
	return strings.Join(all, "\n")
}
