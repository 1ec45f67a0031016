package parse

import (
	"regexp"
	"slices"
	"strings"
)

// queried finds the one metric that a query asks for, and what it makes of the values for several
// partitions: in PromQL, as in sum(kafka_consumergroup_lag{consumergroup="billing"}), or in Datadog's
// language, as in avg:kafka.consumer_lag{consumer_group:billing}. A query that does more than that is
// none that is understood.
func queried(query string) (name string, by gathered, understood bool) {
	text := query
	for _, simpler := range [][2]string{
		{`"[^"]*"|'[^']*'`, ` `},                               // of labels
		{`\{[^{}]*\}`, ` `},                                    // labels
		{`\[[^\]]*\]`, ` `},                                    // the time that a function looks back
		{`\b(by|without|on|ignoring)\s*\([^()]*\)`, ` `},       // which labels stay
		{`\bor(\s+on\s*\(\s*\))?\s+vector\s*\(\s*0\s*\)`, ` `}, // where there is no lag
		{`(>=?|!=)\s*(bool\s+)?-?\d+(\.\d+)?`, ` `},            // without partitions that never had a commit
		{`\.(rollup|fill|as_count|as_rate)\([^()]*\)`, ` `},    // of Datadog
		{`\b(sum|avg|max):([\w.]+)`, `$1($2)`},
	} {
		text = regexp.MustCompile(simpler[0]).ReplaceAllString(text, simpler[1])
	}
	by = added
	growth := false
	for _, word := range regexp.MustCompile(`[A-Za-z_:][\w:.]*\s*\(?|[^\s()]`).FindAllString(text, -1) {
		function, called := strings.CutSuffix(word, "(")
		function = strings.TrimSpace(function)
		switch {
		case called && slices.Contains([]string{"sum", "avg", "max"}, function):
			if name == "" && by == added { // the innermost one is what the partitions meet
				by = map[string]gathered{"sum": added, "avg": averaged, "max": greatest}[function]
			}
		case called && slices.Contains([]string{"rate", "irate"}, function):
			growth = true
		case called && slices.Contains([]string{
			"ceil", "floor", "round", "scalar", "vector", "clamp_min", "max_over_time", "avg_over_time", "last_over_time", "default_zero",
		}, function):
		case !called && name == "" && regexp.MustCompile(`^[A-Za-z_:]`).MatchString(word):
			name = function
		default:
			return "", 0, false
		}
	}
	if growth {
		counter, is := strings.CutSuffix(name, "_total")
		if !is {
			return "", 0, false
		}
		name = counter + "_per_second"
	}
	return name, by, name != ""
}
