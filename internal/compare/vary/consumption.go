package vary

import (
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// variesProtocolOrClient reports whether a key selects a group protocol or a client library. Those
// choices trade throughput and lag against duplicates and ordering.
func variesProtocolOrClient(keys []string) bool {
	return hasKeyEndingIn(keys, ".protocol") || hasKeyEndingIn(keys, ".client")
}

func consumptionColumns() []Column {
	return alwaysShown(
		newDerivedColumn(deliveryRateColumnName, "throughput (records/s)", "records", deliveryRate),
		newMaxColumn(metricname.LagTime, "peak lag"),
		newMeanColumn(metricname.RecordsDuplicatedConsumed, "processed twice"),
		newMeanColumn(metricname.RecordsOutOfOrder, "out of order"),
	)
}

// withConsumptionColumns puts consumptionColumns before the other candidates. If only producers vary,
// the lost records come first, and the consumers' columns other than throughput may be hidden.
func withConsumptionColumns(candidates []Column, keys []string, spec *scenario.Spec) []Column {
	columns := scopeOf(keys, spec).restrict(consumptionColumns())
	if !slices.ContainsFunc(keys, func(key string) bool { return strings.HasPrefix(key, "consumers.") }) {
		for i := range columns {
			columns[i].isAlwaysShown = columns[i].Name == deliveryRateColumnName
		}
		columns = slices.Insert(columns, 0, silentlyLostColumn, rejectedRecordsColumn)
	}
	return append(columns, candidates...)
}

const deliveryRateColumnName = "delivery.rate"

// deliveryRate returns the distinct records per second that all groups processed between the
// warm-up and the end of the load. Records that they process afterwards do not count.
func deliveryRate(run *VariantRun) float64 {
	series, found := run.Set.SeriesByName(metricname.RecordsDelivered)
	if !found {
		return math.NaN()
	}
	sum := 0.0
	points := 0.0
	for k, rate := range series.Mean {
		if at := run.Set.Grid.At(k); at > run.Spec.Warmup && at <= run.Spec.Duration && !math.IsNaN(rate) {
			sum += rate
			points++
		}
	}
	return sum / points
}
