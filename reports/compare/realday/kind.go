package realday

import (
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/timeseries"
)

// Kind is a quantity that a day is compared by.
type Kind uint8

// The kinds.
const (
	Traffic  Kind = iota + 1 // records a second that come in
	Bytes                    // a second that come in
	Lag                      // records
	WorstLag                 // records, of the partition that has most
	LagTime                  // seconds
	Members
)

// words are what a kind is called.
type words struct {
	metric string // of a result; also before the = of --with
	short  string // the same, shorter
	text   string // in a sentence
	value  string // a single value of it
	title  string // of a figure
	unit   string
	// heading is what stands in a table for it, for timeseries.Meant.
	heading string
}

func (k Kind) words() words {
	switch k {
	case Traffic:
		return words{"records.generated", "records", "records in", "rate of records in", "Records in, a second", "records/s", "records/s"}
	case Bytes:
		return words{"bytes", "bytes", "bytes in", "rate of bytes in", "Bytes in, a second", "bytes/s", "bytes/s"}
	case Lag:
		return words{"lag.records", "lag", "lag", "lag", "Lag, in records", "records", "lag"}
	case WorstLag:
		const name = "lag of the worst partition"
		return words{"lag.committed", "", name, name, "Lag of the worst partition, in records", "records", "records_lag_max"}
	case LagTime:
		return words{"lag.time", "lag.time", "lag in time", "lag in time", "Lag, in time", "s", "lag (seconds)"}
	case Members:
		return words{"consumers.members", "members", "members", "number of members", "Members", "members", "members"}
	}
	return words{}
}

// String is what a sentence calls it.
func (k Kind) String() string { return k.words().text }

// Unit is that of its values.
func (k Kind) Unit() string { return k.words().unit }

// isGroups says whether a consumer group has it.
func (k Kind) isGroups() bool { return k >= Lag }

// isWorst says whether several partitions or groups have the highest value of one of them
// together, and not the sum.
func (k Kind) isWorst() bool { return k == WorstLag || k == LagTime }

// subject is the kind without its unit: that of lag for a time too.
func (k Kind) subject() Kind {
	switch k {
	case Bytes:
		return Traffic
	case LagTime, WorstLag:
		return Lag
	case Traffic, Lag, Members:
	}
	return k
}

// in is the kind whose values have a unit, as cells may say: a lag of 45 s; 0 if there is none.
func (k Kind) in(unit timeseries.Unit) Kind {
	switch {
	case k.Unit() == "s" && unit == timeseries.Seconds, k == Bytes && unit == timeseries.Bytes, k != LagTime && k != Bytes && unit == timeseries.Records:
		return k
	case k == Lag && unit == timeseries.Seconds:
		return LagTime
	case k == Traffic && unit == timeseries.Bytes:
		return Bytes
	}
	return 0
}

// kinds are all of them.
func kinds() []Kind { return []Kind{Traffic, Bytes, Lag, WorstLag, LagTime, Members} }

// Names are what --with may call a file's quantity.
func Names() string {
	var names []string
	for _, k := range kinds() {
		if name := k.words().short; name != "" {
			names = append(names, name+"=")
		}
	}
	return strings.Join(names[:len(names)-1], ", ") + " or " + names[len(names)-1]
}

// Named cuts what a file is said to hold off an argument such as lag=FILE; 0 where nothing is
// said. The names are those of a result's metrics, whole or short.
func Named(argument string) (Kind, string) {
	name, path, _ := strings.Cut(argument, "=")
	name = strings.ReplaceAll(strings.ToLower(name), "_", ".")
	for _, k := range kinds() {
		if w := k.words(); path != "" && (name == w.metric || name == w.short) {
			return k, path
		}
	}
	return 0, argument
}

// kindOf is what a column or a series is about; 0 for what no day is compared by. Where its name is
// no metric's of a known exporter, its words say that.
//
// records-lag-max is the lag of a client's worst partition, or that of each (FetchMetricsRegistry.java).
func kindOf(heading string) Kind {
	name, labels, _ := strings.Cut(heading, "{")
	if squashed := strings.NewReplacer("-", "", "_", "", " ", "").Replace(strings.ToLower(name)); strings.HasSuffix(squashed, "recordslagmax") && !strings.Contains(labels, "partition=") {
		return WorstLag
	}
	switch parse.LagMetric(name) {
	case "total_lag":
		return Lag
	case "max_lag":
		return WorstLag
	case "lag_time":
		return LagTime
	}
	return kindByWords(name)
}

func kindByWords(name string) Kind {
	switch m := timeseries.Meant(name); {
	case m.Of == timeseries.In && m.Unit == timeseries.Records:
		return Traffic
	case m.Of == timeseries.In && m.Unit == timeseries.Bytes:
		return Bytes
	case m.Of == timeseries.Lag && m.Unit == timeseries.Records:
		return Lag
	case m.Of == timeseries.Lag && m.Unit == timeseries.Seconds:
		return LagTime
	case m.Of == timeseries.Members:
		return Members
	}
	return 0
}
