package timeseries

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// A group is the rows that go together, of those that share their times.
type group struct {
	rows   []int
	metric string // what they measure, where a column says it
	labels string // topic="plays"
}

// heading is that of a column for these rows.
func (g group) heading(heading string) string {
	if g.metric != "" {
		heading = g.metric
	}
	if g.labels == "" {
		return heading
	}
	return heading + "{" + g.labels + "}"
}

// labels are the columns that tell rows of one time apart: a topic or a broker. There are none
// where each time has one row.
func (s *sheet) labels(all []instant) []int {
	if s.distinct(all, nil) {
		return nil
	}
	var candidates []int
	for i, heading := range s.headings {
		first := s.firstOf(i)
		if i != s.clock && first != "" && (!hasNumber(first) || isLabel(heading)) {
			candidates = append(candidates, i)
		}
	}
	for _, one := range candidates {
		if s.distinct(all, []int{one}) {
			return []int{one}
		}
	}
	if s.distinct(all, candidates) {
		return candidates
	}
	return nil
}

// isLabel says whether numbers below a heading are names: broker, partition.
func isLabel(heading string) bool {
	m := Meant(heading)
	return m.Of == Unnamed && m.Per == 0 && slices.ContainsFunc(wordsOf(heading), func(w word) bool { return isWhole(w.plain) })
}

// distinct says whether no two rows have the same time and the same labels.
func (s *sheet) distinct(all []instant, labels []int) bool {
	type key struct {
		at     time.Duration
		labels string
	}
	seen := make(map[key]bool, len(all))
	for i := range all {
		k := key{all[i].at, s.labelled(i, labels)}
		if seen[k] {
			return false
		}
		seen[k] = true
	}
	return true
}

// labelled is what some columns say of a row, as Prometheus writes labels.
func (s *sheet) labelled(row int, labels []int) string {
	var all []string
	for _, column := range labels {
		all = append(all, fmt.Sprintf("%s=%q", s.headings[column], s.rows[row].cell(column)))
	}
	return strings.Join(all, ", ")
}

// groups are the rows of each combination of labels, in the order of the file.
func (s *sheet) groups(labels []int) []group {
	metric := slices.IndexFunc(labels, func(i int) bool { return namesMetrics(s.headings[i]) })
	found := make(map[string]int)
	var groups []group
	for i := range s.rows {
		key := s.labelled(i, labels)
		at, is := found[key]
		if !is {
			at, found[key] = len(groups), len(groups)
			g := group{labels: key}
			if metric >= 0 {
				others := slices.Concat(labels[:metric], labels[metric+1:])
				g.metric, g.labels = s.rows[i].cell(labels[metric]), s.labelled(i, others)
			}
			groups = append(groups, g)
		}
		groups[at].rows = append(groups[at].rows, i)
	}
	return groups
}

// namesMetrics says whether a column has the names of what is measured, which cannot be added
// up, as InfluxDB and R have them.
func namesMetrics(heading string) bool {
	name := strings.Trim(unaccented(heading), "_ ")
	return slices.Contains([]string{"metric", "variable", "measure", "measurement", "field", "kpi", "series", "metrik", "messwert", "metrique", "metrica"}, name)
}
