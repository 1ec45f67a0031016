package tally

import "github.com/kafkasim/kafkasim/scenarios/scenario"

// Indices of the time series that every replication has. SeriesLayout places the other series after
// them.
const (
	SeriesGenerated = iota // records/s, averaged over one grid step
	SeriesAcked
	SeriesLeaderless // number of partitions without a leader
	SeriesUnderReplicated
	firstGroupSeries
)

// Offsets of the time series of one consumer group, for SeriesLayout.GroupIndex.
const (
	SeriesLagRecords = iota
	SeriesLagTime
	seriesPerGroup
)

// Offsets of the time series of one broker, for SeriesLayout.BrokerIndex.
const (
	SeriesLeaders   = iota // number of partitions that the broker leads
	SeriesNetworkIn        // bytes/s, averaged over one grid step
	SeriesNetworkOut
	SeriesDiskWrite
	seriesPerBroker
)

// MaxBrokersWithSeries is the largest number of brokers for which per-broker time series are
// recorded. A chart with more lines would be unreadable.
const MaxBrokersWithSeries = 24

// SeriesLayout assigns a name and an index to each time series of a replication, simulated or
// measured.
type SeriesLayout struct {
	Names              []string
	groupCount         int
	brokerCount        int // number of brokers that have time series
	firstBrokerSeries  int
	lag                lagLayout
	firstServiceSeries int // index of the first series about requests and services
}

// NewSeriesLayout returns the layout of a scenario's time series.
func NewSeriesLayout(spec *scenario.Spec) SeriesLayout {
	l := SeriesLayout{
		Names:      []string{"records.generated", "records.acked", "leaderless", "under_replicated"},
		groupCount: len(spec.Groups),
	}
	for g := range spec.Groups {
		label := Label("group", spec.Groups[g].Name)
		l.Names = append(l.Names, "lag.records"+label, "lag.time"+label)
	}
	l.Names = append(l.Names, "records.delivered", "under_min_isr")
	l.firstBrokerSeries = len(l.Names)
	brokers := brokerLabels(spec)
	if n := len(brokers); n <= MaxBrokersWithSeries {
		l.brokerCount = n
	}
	for _, label := range brokers[:l.brokerCount] {
		l.Names = append(l.Names, "leaders"+label, "network.in"+label, "network.out"+label, "disk.write"+label)
	}
	var lag []string
	l.lag, lag = newLagLayout(spec, len(l.Names))
	l.Names = append(l.Names, lag...)
	l.firstServiceSeries = len(l.Names)
	if len(spec.Services) > 0 {
		l.Names = append(l.Names, "requests.total", "requests.answered")
	}
	for i := range spec.Services {
		l.Names = append(l.Names, "service.busy"+Label("service", spec.Services[i].Name))
	}
	return l
}

// GroupIndex returns the index of a series of group g. offset is SeriesLagRecords or SeriesLagTime.
func (l *SeriesLayout) GroupIndex(g, offset int) int {
	return firstGroupSeries + seriesPerGroup*g + offset
}

// DeliveredIndex returns the index of the series of delivered records per second. A record is
// delivered once every group that consumes it has processed it.
func (l *SeriesLayout) DeliveredIndex() int { return firstGroupSeries + seriesPerGroup*l.groupCount }

// UnderMinISRIndex returns the index of the series that counts partitions below
// min.insync.replicas.
func (l *SeriesLayout) UnderMinISRIndex() int { return l.DeliveredIndex() + 1 }

// BrokerCount returns the number of brokers that have time series: all of them, or 0 if there are
// more than MaxBrokersWithSeries.
func (l *SeriesLayout) BrokerCount() int { return l.brokerCount }

// BrokerIndex returns the index of a series of broker b. Brokers are numbered from 0 across all
// clusters.
func (l *SeriesLayout) BrokerIndex(b, offset int) int {
	return l.firstBrokerSeries + seriesPerBroker*b + offset
}

// RequestsIndex returns the index of the series of requests per second. The series of answered
// requests follows it. Both exist only if the scenario has services.
func (l *SeriesLayout) RequestsIndex() int { return l.firstServiceSeries }

// ServiceIndex returns the index of the series with the fraction of busy threads in service i.
func (l *SeriesLayout) ServiceIndex(i int) int { return l.firstServiceSeries + 2 + i }
