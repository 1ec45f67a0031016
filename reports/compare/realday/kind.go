package realday

import (
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/timeseries"
)

// Kind identifies a quantity by which simulated and measured days are compared.
type Kind uint8

// The quantities that can be compared.
const (
	RecordRate      Kind = iota + 1 // incoming records per second
	ByteRate                        // incoming bytes per second
	Lag                             // total consumer lag, in records
	MaxPartitionLag                 // highest lag of any partition, in records
	LagTime                         // consumer lag, in seconds
	Members
)

// kindLabels holds the names used for a Kind on the command line and in reports.
type kindLabels struct {
	metric      string // metric name in a result; also accepted in --with NAME=FILE
	shortName   string // abbreviation accepted in --with NAME=FILE
	description string // name of the quantity within a sentence
	valueName   string // name of a single value within a sentence
	title       string // chart title
	unit        string
	// heading is a table column heading that timeseries.ParseHeading recognizes as this kind.
	heading string
}

func (k Kind) labels() kindLabels {
	switch k {
	case RecordRate:
		return kindLabels{"records.generated", "records", "records in", "rate of records in", "Records in, a second", "records/s", "records/s"}
	case ByteRate:
		return kindLabels{"bytes", "bytes", "bytes in", "rate of bytes in", "Bytes in, a second", "bytes/s", "bytes/s"}
	case Lag:
		return kindLabels{"lag.records", "lag", "lag", "lag", "Lag, in records", "records", "lag"}
	case MaxPartitionLag:
		const name = "lag of the worst partition"
		return kindLabels{"lag.committed", "", name, name, "Lag of the worst partition, in records", "records", "records_lag_max"}
	case LagTime:
		return kindLabels{"lag.time", "lag.time", "lag in time", "lag in time", "Lag, in time", "s", "lag (seconds)"}
	case Members:
		return kindLabels{"consumers.members", "members", "members", "number of members", "Members", "members", "members"}
	}
	return kindLabels{}
}

// String returns the name of the kind for use in a sentence.
func (k Kind) String() string { return k.labels().description }

// Unit returns the unit of the kind's values.
func (k Kind) Unit() string { return k.labels().unit }

// isPerGroup reports whether the quantity belongs to a consumer group, as lag and member count do.
func (k Kind) isPerGroup() bool { return k >= Lag }

// aggregatesByMax reports whether the values of several partitions or groups are combined by taking
// the maximum rather than the sum.
func (k Kind) aggregatesByMax() bool { return k == MaxPartitionLag || k == LagTime }

// baseKind returns the kind regardless of unit: Lag for all kinds of lag, and RecordRate for both
// traffic rates.
func (k Kind) baseKind() Kind {
	switch k {
	case ByteRate:
		return RecordRate
	case LagTime, MaxPartitionLag:
		return Lag
	case RecordRate, Lag, Members:
	}
	return k
}

// withUnit returns the variant of k that is measured in unit, or 0 if there is none. For example, a
// lag column with cells such as "45 s" is LagTime.
func (k Kind) withUnit(unit timeseries.Unit) Kind {
	switch {
	case k.Unit() == "s" && unit == timeseries.Seconds, k == ByteRate && unit == timeseries.Bytes, k != LagTime && k != ByteRate && unit == timeseries.Records:
		return k
	case k == Lag && unit == timeseries.Seconds:
		return LagTime
	case k == RecordRate && unit == timeseries.Bytes:
		return ByteRate
	}
	return 0
}

func allKinds() []Kind { return []Kind{RecordRate, ByteRate, Lag, MaxPartitionLag, LagTime, Members} }

// KindPrefixes lists, for help and error messages, the NAME= prefixes by which --with can declare a
// file's quantity.
func KindPrefixes() string {
	var names []string
	for _, k := range allKinds() {
		if name := k.labels().shortName; name != "" {
			names = append(names, name+"=")
		}
	}
	return strings.Join(names[:len(names)-1], ", ") + " or " + names[len(names)-1]
}

// CutKindPrefix splits an argument such as lag=FILE into the kind and the path. The prefix is a
// result's metric name or its abbreviation. Without a known prefix, it returns 0 and the whole
// argument.
func CutKindPrefix(argument string) (Kind, string) {
	name, path, _ := strings.Cut(argument, "=")
	name = strings.ReplaceAll(strings.ToLower(name), "_", ".")
	for _, k := range allKinds() {
		if w := k.labels(); path != "" && (name == w.metric || name == w.shortName) {
			return k, path
		}
	}
	return 0, argument
}

// kindFromHeading returns the quantity that a column heading or series name describes, or 0 if it
// cannot be compared. A name that is not a metric of a known exporter is classified by its
// keywords.
//
// records-lag-max is the highest lag among a client's partitions or, with a partition label, the
// lag of that partition (FetchMetricsRegistry.java).
func kindFromHeading(heading string) Kind {
	name, labels, _ := strings.Cut(heading, "{")
	if squashed := strings.NewReplacer("-", "", "_", "", " ", "").Replace(strings.ToLower(name)); strings.HasSuffix(squashed, "recordslagmax") && !strings.Contains(labels, "partition=") {
		return MaxPartitionLag
	}
	switch parse.LagMetric(name) {
	case "total_lag":
		return Lag
	case "max_lag":
		return MaxPartitionLag
	case "lag_time":
		return LagTime
	}
	return kindFromKeywords(name)
}

func kindFromKeywords(name string) Kind {
	switch m := timeseries.ParseHeading(name); {
	case m.Subject == timeseries.Ingress && m.Unit == timeseries.Records:
		return RecordRate
	case m.Subject == timeseries.Ingress && m.Unit == timeseries.Bytes:
		return ByteRate
	case m.Subject == timeseries.Lag && m.Unit == timeseries.Records:
		return Lag
	case m.Subject == timeseries.Lag && m.Unit == timeseries.Seconds:
		return LagTime
	case m.Subject == timeseries.Members:
		return Members
	}
	return 0
}
