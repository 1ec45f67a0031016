package tally

import (
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// MaxLagSeries is the maximum number of per-partition series of committed lag. If groups consume
// more partitions than this, there is one series per group and topic instead. If those are also too
// many, there is one series per group.
const MaxLagSeries = 64

// lagLayout maps groups, topics and partitions to their series of committed lag.
type lagLayout struct {
	firstIndex int      // index of the first series of committed lag
	keys       []lagKey // one key per series; empty if there is one series per group
}

// A lagKey identifies a series of committed lag. It covers a whole topic if partition is
// allPartitions.
type lagKey struct{ group, topic, partition int }

const allPartitions = -1

// newLagLayout lays out the series of committed lag starting at firstIndex, and returns their
// names.
func newLagLayout(spec *scenario.Spec, firstIndex int) (l lagLayout, names []string) {
	l.firstIndex = firstIndex
	if l.keys = lagKeys(spec, true); l.keys == nil {
		l.keys = lagKeys(spec, false)
	}
	for _, x := range l.keys {
		name := fmt.Sprintf("lag.committed{group=%s,topic=%s", spec.Groups[x.group].Name, spec.Topics[x.topic].Name)
		if x.partition != allPartitions {
			name += fmt.Sprintf(",partition=%d", x.partition)
		}
		names = append(names, name+"}")
	}
	if l.keys == nil {
		for g := range spec.Groups {
			names = append(names, "lag.committed"+Label("group", spec.Groups[g].Name))
		}
	}
	return l, names
}

// lagKeys returns a key for each partition, or for each topic, that each group consumes. It returns
// nil if there would be more than MaxLagSeries keys.
func lagKeys(spec *scenario.Spec, perPartition bool) []lagKey {
	var keys []lagKey
	for g := range spec.Groups {
		for _, t := range spec.Groups[g].Topics {
			first, count := allPartitions, 1
			if perPartition {
				first, count = 0, spec.Topics[t].Partitions
			}
			if len(keys)+count > MaxLagSeries {
				return nil
			}
			for p := range count {
				keys = append(keys, lagKey{g, t, first + p})
			}
		}
	}
	return keys
}

// CommittedLagIndex returns the index of the series that includes a partition's committed lag. It
// returns false if there is none, as for a partition that was added during the run.
func (l *SeriesLayout) CommittedLagIndex(group, topic, partition int) (index int, ok bool) {
	if l.lag.keys == nil {
		return l.lag.firstIndex + group, true
	}
	i := slices.IndexFunc(l.lag.keys, func(x lagKey) bool {
		return x.group == group && x.topic == topic && (x.partition == partition || x.partition == allPartitions)
	})
	return l.lag.firstIndex + i, i >= 0
}

// LagByPartition reports whether every consumed partition has its own series of committed lag.
func (l *SeriesLayout) LagByPartition() bool {
	return len(l.lag.keys) > 0 && l.lag.keys[0].partition != allPartitions
}

// AddToSeries adds delta to one point of a series that sums several partitions. A NaN point counts
// as 0.
func AddToSeries(series *result.Series, point int, delta int64) {
	if math.IsNaN(series.Values[point]) {
		series.Values[point] = 0
	}
	series.Values[point] += float64(delta)
}
