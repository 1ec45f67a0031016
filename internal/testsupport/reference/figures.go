package reference

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// A Figure is a number that each run of a scenario yields.
type Figure struct {
	Metric    string
	Statistic string // as in result.Metric.PerRunValues
	// Negligible is the difference below which the models count as equal, in the metric's unit. It is 0 for a
	// figure that is stored but not scored.
	Negligible float64
}

const plainValue = "value" // the Statistic of a metric that is not a distribution

// String returns the figure as an objective names it, such as max(lag.time).
func (f Figure) String() string {
	if f.Statistic == plainValue {
		return f.Metric
	}
	return f.Statistic + "(" + f.Metric + ")"
}

// AllFigures lists the figures that are stored.
var AllFigures = listFigures()

func listFigures() []Figure {
	const records, seconds = 200, 5
	values := []string{plainValue}
	distribution := []string{"p50", "p99", "max", "mean"}
	return slices.Concat(
		combine(records, values, metricname.RecordsLostAcked, metricname.RecordsLostBuffer,
			metricname.RecordsLostExpired, metricname.RecordsLostClientCrash, metricname.RecordsLostSkipped,
			metricname.RecordsTruncated, metricname.RecordsPhantom, metricname.RecordsDuplicatedProduced,
			metricname.RecordsDuplicatedConsumed),
		combine(seconds, values, metricname.ProduceStall, metricname.LeaderlessTime, metricname.UnderReplicatedTime,
			metricname.UnderMinISRTime, metricname.RebalancePause, metricname.LagDrain),
		combine(records, distribution, metricname.LagRecords, metricname.LagCommitted),
		combine(seconds, distribution, metricname.LagTime, metricname.ProduceLatency, metricname.DeliveryLatency),
		combine(0, values, metricname.RecordsGenerated, metricname.RecordsAcked, metricname.RecordsInFlightAtEnd,
			metricname.RecordsOutOfOrder, metricname.ProduceSuccess, metricname.ProduceAvailability,
			metricname.ElectionsUnclean, metricname.Rebalances, metricname.ConsumersTime, metricname.ReassignTime,
			metricname.RestartTime, metricname.BrokerUtilization),
		combine(0, []string{"max"}, metricname.ConsumersMembers, metricname.LeaderFailover),
	)
}

func combine(negligible float64, statistics []string, metrics ...string) (figures []Figure) {
	for _, metric := range metrics {
		for _, statistic := range statistics {
			figures = append(figures, Figure{Metric: metric, Statistic: statistic, Negligible: negligible})
		}
	}
	return figures
}

// Figures holds the values of a scenario's runs by Figure.String. Runs without a value are left out.
type Figures map[string][]float64

// FiguresOf returns the figures of a result, rounded to four digits, or to eight for a ratio.
func FiguresOf(set *result.Set) Figures {
	figures := Figures{}
	for _, f := range AllFigures {
		m, found := set.Metric(f.Metric)
		if !found {
			continue
		}
		digits := 4
		if m.Kind == result.Ratio {
			digits = 8
		}
		for _, value := range result.DropNaN(m.PerRunValues(f.Statistic)) {
			figures[f.String()] = append(figures[f.String()], roundToDigits(value, digits))
		}
	}
	return figures
}

func roundToDigits(value float64, digits int) float64 {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(value, 'g', digits, 64), 64) // It is a valid number.
	return rounded
}

// isHeadline reports whether a figure is a loss, a duplicate, a stall or a peak of the lag.
func isHeadline(f Figure) bool {
	return strings.HasPrefix(f.Metric, "records.lost.") || strings.HasPrefix(f.Metric, "records.duplicated.") ||
		f.Metric == metricname.ProduceStall || (strings.HasPrefix(f.Metric, "lag.") && f.Statistic == "max")
}
