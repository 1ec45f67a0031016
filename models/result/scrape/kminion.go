package scrape

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// kminionUpRows returns the series of kminion_exporter_up, one per cluster. KMinion reports 0 if
// any request fails while it collects metrics, whether for the log directories of one broker
// (collect_log_dirs.go) or for the offsets of one partition (collect_topic_partition_offsets.go,
// collect_consumer_group_lags.go).
func (e *Exposition) kminionUpRows() (all []metricRow) {
	failures := make([][]TimeSeries, len(e.Spec.Clusters))
	for _, b := range e.brokerIndices() {
		n := &e.Nodes[b]
		responds := e.responsivenessSeriesByNode[b]
		removed := e.zeroThenOneSeries(e.brokerRemovalTime(n))
		failures[n.ClusterIndex] = append(failures[n.ClusterIndex], DerivedSeries(func(k int) float64 {
			return BoolToFloat(responds.At(k) == 0 && removed.At(k) == 0)
		}, responds, removed))
	}
	for i := range e.Partitions {
		p := &e.Partitions[i]
		failures[e.clusterOf(p)] = append(failures[e.clusterOf(p)], DerivedSeries(func(k int) float64 {
			return BoolToFloat(hasValue(p.Leader.At(k)) && e.leaderResponsivenessByPartition[i].At(k) == 0)
		}, p.Leader, e.leaderResponsivenessByPartition[i]))
	}
	for c := range failures {
		all = append(all, metricRow{
			nodeIndex:    externalExporterIndex,
			clusterIndex: c,
			values:       sumSeries(failures[c], e.ScrapeCount).indicator(func(n float64) bool { return n == 0 }),
		})
	}
	return all
}

// brokerRemovalTime returns when the removal of a broker from its cluster starts, or scenario.Forever.
func (r *Run) brokerRemovalTime(n *Node) time.Duration {
	i := slices.IndexFunc(r.Spec.Faults, func(f scenario.Fault) bool {
		return f.Kind == scenario.RemoveBroker && f.Target.Cluster == n.ClusterIndex && f.Target.Node == n.ID
	})
	if i < 0 {
		return scenario.Forever
	}
	return r.Spec.Faults[i].At
}
