package timeseries

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// A labeledRowGroup holds the rows of one series in a CSV file that has several rows per timestamp.
// All its rows have the same label values, such as the same topic.
type labeledRowGroup struct {
	rowIndexes []int
	metricName string // metric name, if the file has a column for it
	labels     string // labels in Prometheus syntax, for example topic="plays"
}

// columnHeading returns the heading of the column built from the group's rows, including the
// group's labels.
func (g labeledRowGroup) columnHeading(heading string) string {
	if g.metricName != "" {
		heading = g.metricName
	}
	if g.labels == "" {
		return heading
	}
	return heading + "{" + g.labels + "}"
}

// labelColumns returns the columns that distinguish rows with the same timestamp, such as a topic
// or a broker. It returns nil if each timestamp has only one row.
func (s *csvSheet) labelColumns(times []timestamp) []int {
	if s.areRowsUnique(times, nil) {
		return nil
	}
	var candidates []int
	for i, heading := range s.headings {
		first := s.firstValue(i)
		if i != s.timeColumnIndex && first != "" && (!hasNumber(first) || isLabelHeading(heading)) {
			candidates = append(candidates, i)
		}
	}
	for _, candidate := range candidates {
		if s.areRowsUnique(times, []int{candidate}) {
			return []int{candidate}
		}
	}
	if s.areRowsUnique(times, candidates) {
		return candidates
	}
	return nil
}

// isLabelHeading reports whether the numbers under a heading are identifiers, as under "broker" or
// "partition".
func isLabelHeading(heading string) bool {
	info := ParseHeading(heading)
	return info.Quantity == UnknownQuantity && info.RatePeriod == 0 && hasWord(splitWords(heading), labelWords)
}

// areRowsUnique reports whether no two rows have the same time and the same labels.
func (s *csvSheet) areRowsUnique(times []timestamp, labels []int) bool {
	type key struct {
		at     time.Duration
		labels string
	}
	seen := make(map[key]bool, len(times))
	for i := range times {
		k := key{times[i].at, s.formatLabels(i, labels)}
		if seen[k] {
			return false
		}
		seen[k] = true
	}
	return true
}

// formatLabels formats the given columns of a row as Prometheus labels.
func (s *csvSheet) formatLabels(row int, labels []int) string {
	var pairs []string
	for _, column := range labels {
		pairs = append(pairs, fmt.Sprintf("%s=%q", s.headings[column], s.rows[row].cell(column)))
	}
	return strings.Join(pairs, ", ")
}

// groupRowsByLabels groups the rows by their combination of labels, in file order.
func (s *csvSheet) groupRowsByLabels(labels []int) []labeledRowGroup {
	metric := slices.IndexFunc(labels, func(i int) bool { return isMetricNameHeading(s.headings[i]) })
	indexByLabels := make(map[string]int)
	var groups []labeledRowGroup
	for i := range s.rows {
		key := s.formatLabels(i, labels)
		index, ok := indexByLabels[key]
		if !ok {
			index = len(groups)
			indexByLabels[key] = len(groups)
			g := labeledRowGroup{labels: key}
			if metric >= 0 {
				others := slices.Concat(labels[:metric], labels[metric+1:])
				g.metricName = s.rows[i].cell(labels[metric])
				g.labels = s.formatLabels(i, others)
			}
			groups = append(groups, g)
		}
		groups[index].rowIndexes = append(groups[index].rowIndexes, i)
	}
	return groups
}

// isMetricNameHeading reports whether a column holds metric names, as in exports from InfluxDB and
// R. Rows with different metric names cannot be summed.
func isMetricNameHeading(heading string) bool {
	name := strings.Trim(foldCaseAndAccents(heading), "_ ")
	return isOneOf(name, "metric variable measure measurement field kpi series metrik messwert metrique metrica")
}
