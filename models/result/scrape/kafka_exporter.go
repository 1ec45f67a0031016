package scrape

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Default timeouts and intervals of kafka_exporter and of the Prometheus that scrapes it.
const (
	// ExporterTimeout is how long kafka_exporter waits for one response (Sarama's Net.ReadTimeout).
	ExporterTimeout         = 30 * time.Second
	metadataRefreshInterval = 30 * time.Second // default of kafka_exporter's --refresh.metadata flag
	// scrapeTimeout is the default of Prometheus' scrape_timeout; a shorter scrape interval lowers it.
	scrapeTimeout = 10 * time.Second
)

// An UnresponsivePeriod is a period in which a broker neither responds to clients nor refuses their
// connections: it is paused, its machine is lost, or the network drops their packets. Times are
// relative to the start of the run.
type UnresponsivePeriod struct {
	// start and exclusive end of the period; To is scenario.Forever if the broker never responds again
	From, To time.Duration
	FencedAt time.Duration // when the controllers fenced the broker; scenario.Forever if they did not
}

func (s UnresponsivePeriod) contains(at time.Duration) bool { return s.From <= at && at < s.To }

// A kafkaExporter is the state of one cluster's kafka_exporter at each scrape.
//
// The exporter queries one partition at a time, and a scrape that arrives while it is collecting
// metrics waits for it to finish (Collect and collect in kafka_exporter.go). One unresponsive
// broker therefore makes whole scrapes fail. They fail until the broker responds again, or until a
// request times out and the refreshed metadata no longer lists the broker.
type kafkaExporter struct {
	scrapeSuccessSeries          TimeSeries // time series that is 1 for each scrape that completed within its timeout
	metadataRefreshScrapeIndices []int      // scrapes at which the exporter refreshed its metadata, in ascending order
}

// newKafkaExporter simulates the kafka_exporter of a cluster. The cluster's entry in
// e.responsivenessSeriesByCluster must already be set.
func (e *Exposition) newKafkaExporter(cluster int) kafkaExporter {
	var stalls []UnresponsivePeriod
	for _, b := range e.brokerIndices() {
		if e.Nodes[b].ClusterIndex == cluster {
			stalls = append(stalls, e.Nodes[b].UnresponsivePeriods...)
		}
	}
	x := kafkaExporter{metadataRefreshScrapeIndices: []int{0}}
	busyUntil := e.FirstScrapeAt
	refreshed := e.FirstScrapeAt - e.initialMetadataAge
	timedOut := time.Duration(math.MinInt64) // time of the last metadata refresh that was caused by a timeout
	for k := range e.ScrapeCount {
		now := e.At(k)
		if now >= busyUntil {
			if now-refreshed >= metadataRefreshInterval || timedOut > refreshed {
				refreshed = now
				x.metadataRefreshScrapeIndices = append(x.metadataRefreshScrapeIndices, k)
			}
			busyUntil, timedOut = e.simulateMetricsCollection(cluster, stalls, now, timedOut)
		}
		x.scrapeSuccessSeries.Add(k, BoolToFloat(busyUntil-now < min(scrapeTimeout, e.ScrapeInterval)))
	}
	return x
}

// simulateMetricsCollection simulates one pass in which kafka_exporter queries the brokers,
// starting at now. It returns the time at which the pass ends. It also returns the time of the last
// request timeout, which makes the exporter refresh its metadata. Without a timeout, a fenced
// broker is assumed to stay in the exporter's metadata for a whole refresh interval.
func (e *Exposition) simulateMetricsCollection(
	cluster int,
	stalls []UnresponsivePeriod,
	now, timedOut time.Duration,
) (end, lastTimeout time.Duration) {
	for limit := e.At(e.ScrapeCount) + scrapeTimeout; now < limit; {
		// If no broker serves metadata, the exporter cannot detect that the unresponsive broker has
		// been fenced.
		hasMetadata := e.responsivenessSeriesByCluster[cluster].At(e.FirstScrapeAtOrAfter(now)) == 1
		i := slices.IndexFunc(stalls, func(s UnresponsivePeriod) bool {
			return s.contains(now) && (!hasMetadata || s.FencedAt > max(timedOut, now-metadataRefreshInterval))
		})
		switch {
		case i < 0:
			return now, timedOut
		case stalls[i].To < now+ExporterTimeout:
			now = stalls[i].To
		default:
			now += ExporterTimeout
			timedOut = now
		}
	}
	return now, timedOut
}

// seriesFromCachedMetadata returns the time series l as kafka_exporter reports it from its metadata
// cache. At each scrape, the result has the value that l had at the last metadata refresh.
func (x *kafkaExporter) seriesFromCachedMetadata(l TimeSeries) TimeSeries {
	at := func(k int) float64 {
		i, _ := slices.BinarySearch(x.metadataRefreshScrapeIndices, k+1)
		return l.At(x.metadataRefreshScrapeIndices[max(i-1, 0)])
	}
	if l.valueAt != nil {
		return ComputedSeries(at)
	}
	var changes []int
	for _, k := range l.changeScrapeIndices {
		if i, _ := slices.BinarySearch(x.metadataRefreshScrapeIndices, k); i < len(x.metadataRefreshScrapeIndices) {
			changes = append(changes, x.metadataRefreshScrapeIndices[i])
		}
	}
	return StepSeries(changes, at)
}

// cachedMetadataRow returns a series that kafka_exporter computes from its cached metadata.
func (e *Exposition) cachedMetadataRow(cluster int, series TimeSeries, values ...string) metricRow {
	return e.newClusterMetricRow(cluster, e.kafkaExporterByCluster[cluster].seriesFromCachedMetadata(series), values...)
}

// maskFailedExporterScrapes removes the values of failed scrapes from kafka_exporter's metric
// families.
func maskFailedExporterScrapes(families []MetricFamily) []MetricFamily {
	for i := range families {
		source := families[i].buildRows
		families[i].buildRows = func(e *Exposition) []metricRow {
			all := source(e)
			for r := range all {
				all[r].values = all[r].values.maskedBy(
					e.kafkaExporterByCluster[all[r].clusterIndex].scrapeSuccessSeries,
				)
			}
			return all
		}
	}
	return families
}

// responsivenessSeries returns a time series that is 1 while a broker is running and responds to
// clients.
func (e *Exposition) responsivenessSeries(n *Node) TimeSeries {
	if len(n.UnresponsivePeriods) == 0 {
		return n.UpSeries
	}
	var changes []int
	for _, s := range n.UnresponsivePeriods {
		changes = append(changes, e.FirstScrapeAtOrAfter(s.From), e.FirstScrapeAtOrAfter(s.To))
	}
	stalled := StepSeries(changes, func(k int) float64 {
		return BoolToFloat(slices.ContainsFunc(n.UnresponsivePeriods, func(s UnresponsivePeriod) bool {
			return s.contains(e.At(k))
		}))
	})
	return DerivedSeries(func(k int) float64 { return n.UpSeries.At(k) * (1 - stalled.At(k)) }, n.UpSeries, stalled)
}

// memberCountRows returns the member count of each group according to DescribeGroups, which covers
// classic groups only (GroupMetadataManager.describeGroups). A KIP-848 group reports kip848Value
// instead.
func memberCountRows(kip848Value float64) metricRowsFunc {
	return func(e *Exposition) (all []metricRow) {
		for g := range e.Groups {
			spec := &e.Spec.Groups[g]
			members := e.Groups[g].MemberCount
			converted := e.zeroThenOneSeries(consumerProtocolStartTime(e.Spec, g))
			described := DerivedSeries(func(k int) float64 {
				if converted.At(k) == 1 {
					return kip848Value
				}
				return members.At(k)
			}, members, converted)
			all = append(all,
				e.newClusterMetricRow(spec.Cluster, described.maskedBy(e.Groups[g].CoordinatorUpSeries), spec.Name))
		}
		return all
	}
}

// consumerProtocolStartTime returns when a group becomes a KIP-848 group: before the run, when the first
// migrated consumer joins, or never (scenario.Forever).
func consumerProtocolStartTime(spec *scenario.Spec, group int) time.Duration {
	g := &spec.Groups[group]
	since := scenario.Forever
	if g.Protocol.IsBrokerAssigned() {
		return -HistoryBeforeRun
	}
	for i := range spec.Faults {
		if f := &spec.Faults[i]; f.Protocol != 0 && f.Target.Group == group && f.Duration != scenario.Forever {
			since = min(since, f.At+f.Duration+g.Startup)
		}
	}
	return since
}

// zeroThenOneSeries returns a time series that is 0 before the given time and 1 from then on.
func (r *Run) zeroThenOneSeries(at time.Duration) TimeSeries {
	first := r.FirstScrapeAtOrAfter(at)
	if first >= r.ScrapeCount {
		return ConstantSeries(0)
	}
	return StepSeries([]int{first}, func(k int) float64 { return BoolToFloat(k >= first) })
}
