package realday

import (
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/timeseries"
	"github.com/kafkasim/kafkasim/scenarios/importer"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// Quantity identifies what a time series measures, such as the incoming record rate or the consumer
// lag.
type Quantity uint8

// The quantities for which a simulation can be compared with measurements.
const (
	RecordRate      Quantity = iota + 1 // incoming records per second
	ByteRate                            // incoming bytes per second
	TotalLagRecords                     // total consumer lag, in records
	MaxPartitionLag                     // highest lag of any partition, in records
	LagTime                             // consumer lag, in seconds
	ConsumerCount
)

// quantityNames holds the names used for a Quantity on the command line and in reports.
type quantityNames struct {
	metricName          string // name of the metric in a result, which --with NAME=FILE also accepts
	flagAbbreviation    string // short name of the quantity for --with NAME=FILE
	nameInSentence      string // name of the quantity in report text, such as "incoming records"
	valueNameInSentence string // name of one value in report text, such as "rate of incoming records"
	chartTitle          string
	unit                string
	// columnHeading is a table column heading that timeseries.ParseHeading recognizes as this
	// quantity.
	columnHeading string
}

var namesByQuantity = map[Quantity]quantityNames{
	RecordRate: {
		metricname.RecordsGenerated, "records", "incoming records", "rate of incoming records",
		"Incoming records per second", "records/s", "records/s",
	},
	// name: no metric counts the incoming bytes
	ByteRate: {
		"bytes", "bytes", "incoming bytes", "rate of incoming bytes", "Incoming bytes per second", "bytes/s", "bytes/s",
	},
	TotalLagRecords: {metricname.LagRecords, "lag", "lag", "lag", "Lag, in records", "records", "lag"},
	MaxPartitionLag: {
		metricname.LagCommitted, "", "lag of the worst partition", "lag of the worst partition",
		"Lag of the worst partition, in records", "records", "records_lag_max",
	},
	LagTime: {
		metricname.LagTime, metricname.LagTime, "lag in time", "lag in time", "Lag, in time", "s", "lag (seconds)",
	},
	ConsumerCount: {
		metricname.ConsumersMembers, "members", "members", "number of members", "Members", "members", "members",
	},
}

func (q Quantity) names() quantityNames { return namesByQuantity[q] }

// String returns the name of the quantity for use in a sentence.
func (q Quantity) String() string { return q.names().nameInSentence }

// Unit returns the unit of the quantity's values.
func (q Quantity) Unit() string { return q.names().unit }

// isPerConsumerGroup reports whether the quantity belongs to a consumer group, as lag and member count do.
func (q Quantity) isPerConsumerGroup() bool { return q >= TotalLagRecords }

// aggregatesByMax reports whether the values of several partitions or groups are combined by taking
// the maximum rather than the sum.
func (q Quantity) aggregatesByMax() bool { return q == MaxPartitionLag || q == LagTime }

// unitIndependentQuantity returns the quantity regardless of its unit: TotalLagRecords for all kinds of
// consumer lag, and RecordRate for both traffic rates.
func (q Quantity) unitIndependentQuantity() Quantity {
	switch q {
	case ByteRate:
		return RecordRate
	case LagTime, MaxPartitionLag:
		return TotalLagRecords
	case RecordRate, TotalLagRecords, ConsumerCount:
	}
	return q
}

// withUnit returns the variant of q that is measured in unit, or 0 if there is none. For example, a
// lag column with cells such as "45 s" is LagTime.
func (q Quantity) withUnit(unit timeseries.Unit) Quantity {
	switch {
	case q.Unit() == "s" && unit == timeseries.Seconds, q == ByteRate && unit == timeseries.Bytes,
		q != LagTime && q != ByteRate && unit == timeseries.Records:
		return q
	case q == TotalLagRecords && unit == timeseries.Seconds:
		return LagTime
	case q == RecordRate && unit == timeseries.Bytes:
		return ByteRate
	}
	return 0
}

var allQuantities = []Quantity{RecordRate, ByteRate, TotalLagRecords, MaxPartitionLag, LagTime, ConsumerCount}

// DescribeQuantityPrefixes returns the list of prefixes, such as "lag=", with which the --with flag
// can declare what a file measures. The list is used in help and error messages.
func DescribeQuantityPrefixes() string {
	var names []string
	for _, q := range allQuantities {
		if name := q.names().flagAbbreviation; name != "" {
			names = append(names, name+"=")
		}
	}
	return format.Alternatives(names)
}

// CutQuantityPrefix splits an argument such as lag=FILE into the quantity and the file path. The
// prefix is a result's metric name or its abbreviation. Without a known prefix, it returns 0 and
// the whole argument.
func CutQuantityPrefix(argument string) (Quantity, string) {
	name, path, _ := strings.Cut(argument, "=")
	name = strings.ReplaceAll(strings.ToLower(name), "_", ".")
	for _, q := range allQuantities {
		if w := q.names(); path != "" && (name == w.metricName || name == w.flagAbbreviation) {
			return q, path
		}
	}
	return 0, argument
}

// quantityFromHeading returns the quantity that a column heading or series name describes, or 0 if it
// cannot be compared. A name that is not a metric of a known exporter is classified by its
// keywords.
//
// records-lag-max is the highest lag among a client's partitions or, with a partition label, the
// lag of that partition (FetchMetricsRegistry.java).
func quantityFromHeading(heading string) Quantity {
	name, labels, _ := strings.Cut(heading, "{")
	squashed := strings.NewReplacer("-", "", "_", "", " ", "").Replace(strings.ToLower(name))
	if strings.HasSuffix(squashed, "recordslagmax") && !strings.Contains(labels, "partition=") {
		return MaxPartitionLag
	}
	switch importer.LagMetric(name) {
	case "total_lag":
		return TotalLagRecords
	case "max_lag":
		return MaxPartitionLag
	case "lag_time":
		return LagTime
	}
	return quantityFromKeywords(name)
}

func quantityFromKeywords(name string) Quantity {
	switch m := timeseries.ParseHeading(name); {
	case m.Quantity == timeseries.IngressTraffic && m.Unit == timeseries.Records:
		return RecordRate
	case m.Quantity == timeseries.IngressTraffic && m.Unit == timeseries.Bytes:
		return ByteRate
	case m.Quantity == timeseries.ConsumerLag && m.Unit == timeseries.Records:
		return TotalLagRecords
	case m.Quantity == timeseries.ConsumerLag && m.Unit == timeseries.Seconds:
		return LagTime
	case m.Quantity == timeseries.ConsumerGroupSize:
		return ConsumerCount
	}
	return 0
}
