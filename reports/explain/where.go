package explain

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
)

// Where is the replication, from 0, to look into for a metric: the first in which it happened, of a stall or a lag
// the one in which it was longest; -1: it did not happen. Only, from 1, names the one to look at; 0: all of them.
func Where(set *result.Set, metric string, only int) int {
	m, known := set.Metric(metric)
	if !known {
		return -1
	}
	column, least := "value", 0.0
	switch metric {
	case Stall:
		least = WorthTelling.Seconds()
	case Lag:
		column, least = "max", WorthTelling.Seconds()
	}
	best, most := -1, 0.0
	for i, v := range m.Column(column) {
		if (only == 0 || i == only-1) && v > 0 && v >= least && (best < 0 || least > 0 && v > most) {
			best, most = i, v
		}
	}
	return best
}

// Troubles are the metrics to tell of, the most pressing first: what an objective that fails speaks
// of, then losses, stalls, duplicates and lag.
func Troubles(set *result.Set) []string {
	var all []string
	for i := range set.Objectives {
		if o := &set.Objectives[i]; o.Verdict == result.Fail {
			all = append(all, behind(o.Metric)...)
		}
	}
	all = append(append(all, Losses()...), Unanswered()...)
	if result.ManyOpen(worst(set, Open), worst(set, "requests.total")) {
		all = append(all, Open)
	}
	if worst(set, Lag) > muchWorse*worst(set, Stall) {
		all = append(all, Lag)
	}
	return append(append(append(all, Stall), Duplicates()...), Lag)
}

// muchWorse is how many times as long as the longest stall consumers must lag to be told of first: both follow from a
// lost leader.
const muchWorse = 3

// worst is a metric's greatest value over all runs; 0 where it has none.
func worst(set *result.Set, metric string) float64 {
	m, known := set.Metric(metric)
	if !known {
		return 0
	}
	return set.Greatest(m).Value
}

// Affects reports whether a metric that can be explained contributes to the metric of an objective.
func Affects(metric, judged string) bool { return slices.Contains(behind(judged), metric) }

// behind are the metrics that can be told of and decide another one.
func behind(metric string) []string {
	name, _ := result.SplitName(metric)
	switch family, _, _ := strings.Cut(name, "."); {
	case slices.Contains(Subjects(), name):
		return []string{name}
	case name == "durability.end_to_end", name == "durability.end_to_end.nines":
		return Losses()
	case family == "requests":
		return Unanswered()
	case family == "durability", family == "loss":
		return []string{eventlog.LostAcked.Metric(), AtRisk}
	case family == "lag", family == "rebalance", name == "delivery.latency", name == "view.age":
		return []string{Lag}
	case family == "produce", family == "leaderless", family == "leader", strings.HasPrefix(family, "under_"):
		return []string{Stall}
	}
	return nil
}

// Dearest is the metric of a group of which there is most on average; "": there is nothing of it.
func Dearest(set *result.Set, group []string) string {
	best, most := "", 0.0
	for _, name := range group {
		if m, found := set.Metric(name); found && m.Mean > most {
			best, most = name, m.Mean
		}
	}
	return best
}
