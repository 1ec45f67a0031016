package importer

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/sim/regex"
)

var (
	queryTokenRegex      = regex.Lazy(`[A-Za-z_:][\w:.]*\s*\(?|\S`)
	queryIdentifierRegex = regex.Lazy(`^[A-Za-z_:]`)
)

// parseMetricQuery returns the single metric that a query selects and how it is aggregated over
// partitions. It accepts PromQL, as in sum(kafka_consumergroup_lag{consumergroup="billing"}), and
// Datadog queries, as in avg:kafka.consumer_lag{consumer_group:billing}. ok is false for more
// complex queries.
func parseMetricQuery(query string) (name string, aggregation partitionAggregation, ok bool) {
	var open, closed []partitionAggregation // aggregation of each parenthesis, or 0; closed has the innermost first
	isRate := false
	for _, word := range queryTokenRegex().FindAllString(simplifyQuery(query), -1) {
		function, isCall := strings.CutSuffix(word, "(")
		function = strings.TrimSpace(function)
		if isCall {
			open = append(
				open,
				map[string]partitionAggregation{
					"sum": aggregateSum, "avg": aggregateAverage, "max": aggregateMax,
				}[function],
			)
		}
		switch {
		case word == ")" && len(open) > 0:
			closed = append(closed, open[len(open)-1])
			open = open[:len(open)-1]
		case word == keepsPartitionsMark && len(closed) > 0:
			closed[len(closed)-1] = 0
		case isCall && slices.Contains([]string{"", "sum", "avg", "max"}, function):
		case isCall && slices.Contains([]string{"rate", "irate"}, function):
			isRate = true
		case isCall && slices.Contains([]string{
			"ceil", "floor", "round", "scalar", "vector", "clamp_min", "max_over_time", "avg_over_time",
			"last_over_time", "default_zero",
		}, function):
		case !isCall && name == "" && queryIdentifierRegex().MatchString(word):
			name = function
		default:
			return "", 0, false
		}
	}
	if isRate {
		counter, isCounter := strings.CutSuffix(name, "_total")
		if !isCounter {
			return "", 0, false
		}
		name = counter + "_per_second"
	}
	// The innermost aggregation that drops the partition label combines the partitions. Outer ones
	// only see its result. Without an aggregation, the partitions are summed.
	return name, cmp.Or(append(closed, aggregateSum)...), name != ""
}

// keepsPartitionsMark replaces a grouping clause that keeps one series for each partition.
const keepsPartitionsMark = "\x00"

// simplifyQuery reduces a query to its function calls and its metric name.
func simplifyQuery(query string) string {
	text := query
	for _, rewrite := range [][2]string{
		{`"[^"]*"|'[^']*'`, ` `}, // Remove quoted label values.
		{`\{[^{}]*\}`, ` `},      // Remove label selectors in braces.
		{`\[[^\]]*\]`, ` `},      // Remove range selectors such as [5m].
		{`\bwithout\s*\([^()]*partition[^()]*\)`, ` `},
		{`\b(by\s*\([^()]*partition|without\s*\()[^()]*\)`, keepsPartitionsMark},
		{`\b(sum|avg|max)\s*` + keepsPartitionsMark, ` `},      // Remove aggregations such as "max by (partition)".
		{`\b(by|on|ignoring)\s*\([^()]*\)`, ` `},               // Remove other grouping clauses such as "by (topic)".
		{`\bor(\s+on\s*\(\s*\))?\s+vector\s*\(\s*0\s*\)`, ` `}, // Remove the "or vector(0)" fallback for missing data.
		// Remove comparisons that filter out partitions without a committed offset.
		{`(>=?|!=)\s*(bool\s+)?-?\d+(\.\d+)?`, ` `},
		{`\.(rollup|fill|as_count|as_rate)\([^()]*\)`, ` `}, // Remove Datadog modifiers such as .rollup().
		{`\b(sum|avg|max):([\w.]+)`, `$1($2)`},
	} {
		text = regexp.MustCompile(rewrite[0]).ReplaceAllString(text, rewrite[1])
	}
	return text
}
