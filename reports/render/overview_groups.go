package render

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// groupTable has a row for each consumer group of the scenario's own runs.
func groupTable(set *result.Set) *overviewTable {
	if set.Years != nil {
		return new(overviewTable)
	}
	count := func(header, metric string) overviewColumn {
		cell := func(labels string) (string, float64) { return countCell(set, metric+labels) }
		return overviewColumn{header: header, metric: metric, cell: cell}
	}
	return newOverviewTable(set, "group", groupLabels(set), []overviewColumn{
		lagColumn(set), membersColumn(set), count("rebalances", metricname.Rebalances),
		count("processed twice", metricname.RecordsDuplicatedConsumed),
	})
}

func groupLabels(set *result.Set) []string { return labelsWithKey(set, metricname.LagTime, "group") }

func lagColumn(set *result.Set) overviewColumn {
	cell := func(labels string) (string, float64) {
		lag := set.MaxOrZero(metricname.LagTime + labels)
		endless := set.Continuation.EndlessProblemOf("", metricname.LagTime+labels)
		switch {
		case plot.IsStranded(set, labels):
			return "stranded", math.Inf(1)
		case endless != nil && result.BaseName(endless.Metric) == metricname.ProduceStall:
			return formatDelay(lag) + " until writes stop", lag
		case endless != nil:
			return formatDelay(lag) + " and rising", lag
		case lag >= minNoticeableSeconds:
			return formatDelay(lag) + peakLagTimeSuffix(set, labels), lag
		case set.FindOmission(metricname.LagTime+labels) != nil:
			return "unknown", lag
		}
		return formatDelay(lag), lag
	}
	return overviewColumn{header: "peak lag", metric: metricname.LagTime, isPeak: true, cell: cell}
}

func membersColumn(set *result.Set) overviewColumn {
	cell := func(labels string) (string, float64) {
		m, found := set.Metric(metricname.ConsumersMembers + labels)
		if !found {
			return "", 0
		}
		least := format.WholeNumber(set.EstimateMin(m).Value)
		most := format.WholeNumber(set.MaxOrZero(m.Name))
		if least == most {
			return most, 0
		}
		return least + " to " + most, 0
	}
	return overviewColumn{header: "members", cell: cell}
}

// describeHighestLag returns a sentence on what the group that lags most waits for, unless the summary has its cause.
func describeHighestLag(set *result.Set) string {
	labels := mostLaggingGroupLabel(set)
	causes, _ := selectCauses(set)
	isOfLag := func(c listedCause) bool { return c.Subject == metricname.LagTime+labels }
	isExplained := slices.ContainsFunc(causes, isOfLag)
	w := plot.PeakLagWait(set, labels)
	if isExplained || w == nil || len(w.Parts) == 0 {
		return ""
	}
	longest := plot.StyleOfReason(w.Parts.ByReason()[0].Reason)
	return "The lag of " + nameInLabels(labels, "group") + " is mainly spent " + longest.Label + "."
}
