package replay

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
)

// A Request selects what to explain or trace.
type Request struct {
	Metrics string // the value of --explain, a comma-separated list; empty for a trace alone
	Run     int    // counted from 1; 0 selects the first run in which a metric occurred
}

// Values of Request.Metrics that stand for several metrics.
const (
	// First selects the worst kind of loss, the worst kind of duplicate and the longest stall.
	First = "first"
	all   = "all"
)

// Validate returns an error if q names a metric that cannot be explained.
func (q Request) Validate() error {
	_, err := q.subjects()
	return err
}

// subjects are groups of metrics: of each group the first that happened is explained.
func (q Request) subjects() ([][]string, error) {
	switch q.Metrics {
	case "":
		return nil, nil
	case First:
		return [][]string{explain.Losses(), explain.Duplicates(), {explain.Stall}}, nil
	}
	var groups [][]string
	for word := range strings.SplitSeq(q.Metrics, ",") {
		switch word {
		case all:
			for _, metric := range explain.Subjects() {
				groups = append(groups, []string{metric})
			}
			continue
		case "loss":
			groups = append(groups, explain.Losses())
			continue
		case "duplicate":
			groups = append(groups, explain.Duplicates())
			continue
		case "requests":
			groups = append(groups, explain.Unanswered())
			continue
		case "stall":
			word = explain.Stall
		case "lag":
			word = explain.Lag
		case explain.Autoscaler:
			continue // its decisions are in the result
		}
		metric := word
		if !slices.Contains(explain.Subjects(), metric) {
			metric = "records." + word
		}
		if !slices.Contains(explain.Subjects(), metric) {
			return nil, fmt.Errorf("--explain=%s: there are all, loss, duplicate, stall, lag, requests, autoscaler, and %s", word, strings.Join(explain.Subjects(), ", "))
		}
		groups = append(groups, []string{metric})
	}
	return groups, nil
}

// A subject is something that happened, and the replication to look into.
type subject struct {
	metric      string
	replication int // from 0
}

// happened finds, of each group, the first metric that happened in any replication, or
// in the one that was asked for.
func (q Request) happened(set *result.Set) (found []subject, missing [][]string) {
	groups, _ := q.subjects()
	if q.Metrics == "" { // a trace alone: of what --explain would tell of
		groups, _ = Request{Metrics: First}.subjects()
	}
	for _, group := range groups {
		some := false
		for _, metric := range group {
			if n := explain.Where(set, metric, q.Run); n >= 0 {
				found, some = append(found, subject{metric, n}), true
				break
			}
		}
		if !some {
			missing = append(missing, group)
		}
	}
	if c := set.Cause; c != nil && q.Metrics == First { // the summary's Why line comes first
		if n := explain.Where(set, c.Metric, q.Run); n >= 0 {
			found = slices.Insert(slices.DeleteFunc(found, func(x subject) bool { return x.metric == c.Metric }), 0, subject{c.Metric, n})
		}
	}
	return found, missing
}
