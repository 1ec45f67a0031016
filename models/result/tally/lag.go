package tally

import (
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// MaxLagSeries is the maximum number of time series of committed-offset lag. Normally there is one
// series per consumer group and partition. If that exceeds the limit, there is one per group and
// topic, and if that still exceeds it, one per group.
const MaxLagSeries = 64

// lagSeriesLayout maps consumer groups, topics and partitions to their time series of
// committed-offset lag.
type lagSeriesLayout struct {
	firstSeriesIndex int // index of the first series of committed lag
	// group, topic and partition of each lag series; empty if there is only one series per group
	keys []lagSeriesKey
}

// A lagSeriesKey identifies a series of committed lag. It covers a whole topic if partition is
// allPartitions.
type lagSeriesKey struct{ group, topic, partition int }

const allPartitions = -1

// newLagSeriesLayout assigns indices to the time series of committed-offset lag, starting at
// firstSeriesIndex. It also returns the names of the series.
func newLagSeriesLayout(spec *scenario.Spec, firstIndex int) (l lagSeriesLayout, names []string) {
	l.firstSeriesIndex = firstIndex
	l.keys = lagSeriesKeys(spec, true)
	if l.keys == nil {
		l.keys = lagSeriesKeys(spec, false)
	}
	for _, x := range l.keys {
		name := fmt.Sprintf(metricname.LagCommitted+"{group=%s,topic=%s", spec.Groups[x.group].Name,
			spec.Topics[x.topic].Name)
		if x.partition != allPartitions {
			name += fmt.Sprintf(",partition=%d", x.partition)
		}
		names = append(names, name+"}")
	}
	if l.keys == nil {
		for g := range spec.Groups {
			names = append(names, metricname.LagCommitted+metricname.OfGroup(spec.Groups[g].Name))
		}
	}
	return l, names
}

// lagSeriesKeys returns a key for each partition, or for each topic, that each group consumes. It returns
// nil if there would be more than MaxLagSeries keys.
func lagSeriesKeys(spec *scenario.Spec, perPartition bool) []lagSeriesKey {
	var keys []lagSeriesKey
	for g := range spec.Groups {
		for _, t := range spec.Groups[g].Topics {
			first := allPartitions
			count := 1
			if perPartition {
				first = 0
				count = spec.Topics[t].Partitions
			}
			if len(keys)+count > MaxLagSeries {
				return nil
			}
			for p := range count {
				keys = append(keys, lagSeriesKey{g, t, first + p})
			}
		}
	}
	return keys
}

// CommittedLagSeriesIndex returns the index of the series that includes a partition's committed lag. It
// returns false if there is none, as for a partition that was added during the run.
func (l *TimeSeriesLayout) CommittedLagSeriesIndex(group, topic, partition int) (index int, ok bool) {
	if l.committedLagSeries.keys == nil {
		return l.committedLagSeries.firstSeriesIndex + group, true
	}
	i := slices.IndexFunc(l.committedLagSeries.keys, func(x lagSeriesKey) bool {
		return x.group == group && x.topic == topic && (x.partition == partition || x.partition == allPartitions)
	})
	return l.committedLagSeries.firstSeriesIndex + i, i >= 0
}

// HasLagPerPartition reports whether every consumed partition has its own series of committed lag.
func (l *TimeSeriesLayout) HasLagPerPartition() bool {
	return len(l.committedLagSeries.keys) > 0 && l.committedLagSeries.keys[0].partition != allPartitions
}

// AddToSeries adds delta to one point of a series that sums several partitions. A NaN point counts
// as 0.
func AddToSeries(series *result.Series, point int, delta int64) {
	if math.IsNaN(series.Values[point]) {
		series.Values[point] = 0
	}
	series.Values[point] += float64(delta)
}
