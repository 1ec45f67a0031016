package plot

import (
	"image/color"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A dayPanel is one quantity of a DayChart.
type dayPanel struct {
	title, note string
	unit        string
	colour      color.NRGBA
	values      []float64 // one for each point of the result's grid
	isStepped   bool      // whether a value holds for the whole step that ends at its point
	limit       float64   // of an objective; 0 if none is drawn
	events      dayEvents
}

// dayEvents are marked along the bottom of a panel.
type dayEvents struct {
	name   string
	counts result.GridCounts
	isRare bool // whether each event gets a prominent symbol instead of a tick
}

// dayPanels returns the panels for which a result has data.
func dayPanels(set *result.Set, lagLabel string) []dayPanel {
	traffic := highestValues(set, metricname.RecordsGenerated, nil)
	if set.Grid.Start == 0 { // No step ends at the start of the run, so the first point has no rate.
		traffic[0] = math.NaN()
	}
	panels := []dayPanel{{
		title:  "Traffic",
		note:   "peak " + format.ApproximateQuantity(maxOrZero(traffic), "records") + " records/s",
		unit:   "records/s",
		colour: MutedColour,
		values: traffic,
	}}
	if consumers := consumersPanel(set); maxOrZero(consumers.values) > 0 {
		panels = append(panels, consumers)
	}
	if _, found := set.SeriesByName(metricname.LagTime + lagLabel); found {
		panels = append(panels, lagPanel(set, lagLabel))
	}
	if _, found := set.SeriesByName(metricname.UnderReplicated); found {
		panels = append(panels, underReplicatedPanel(set))
	}
	return panels
}

// highestValues returns the highest value of any run at each point of a series, or the peak of that step if it is
// higher. Missing values are 0.
func highestValues(set *result.Set, name string, peaks result.GridCounts) []float64 {
	values := make([]float64, set.Grid.Count)
	series, found := set.SeriesByName(name)
	for i := range values {
		if found && i < len(series.Max) && series.Max[i] > 0 {
			values[i] = series.Max[i]
		}
		if i < len(peaks) {
			values[i] = max(values[i], float64(peaks[i]))
		}
	}
	return values
}

// sumOfSmallestGroupSizes returns a lower bound on the consumers in all runs, or +Inf if no size was measured.
func sumOfSmallestGroupSizes(set *result.Set) float64 {
	sum := 0.0
	isMeasured := false
	for _, members := range set.LabelledMetrics(metricname.ConsumersMembers) {
		if fewest := set.EstimateMin(&members); fewest.RunCount > 0 {
			sum += fewest.Value
			isMeasured = true
		}
	}
	if !isMeasured {
		return math.Inf(1)
	}
	return sum
}

func consumersPanel(set *result.Set) dayPanel {
	total := highestValues(set, metricname.ConsumersMembers, set.Activity.Consumers)
	if len(set.Activity.Consumers) == 0 {
		for _, group := range SeriesWithLabel(set, metricname.ConsumersMembers, "group") {
			for i, members := range highestValues(set, group.Name, nil) {
				total[i] += members
			}
		}
	}
	underLoad := total[:min(len(total), max(1, set.Grid.PointAtOrAfter(set.About.Duration)))]
	// The chart shows samples of the highest run, so the extremes come from the metrics.
	most := max(slices.Max(total), set.MaxOrZero(metricname.ConsumersMembers))
	note := format.WholeNumber(most)
	if least := min(slices.Min(underLoad), sumOfSmallestGroupSizes(set)); least < most {
		note = format.WholeNumber(least) + " to " + note
	}
	if groups := len(set.LabelledMetrics(metricname.ConsumersMembers)); groups > 1 {
		note += " in " + format.Count(groups, "group")
	}
	return dayPanel{
		title:  "Consumers",
		note:   note,
		unit:   "members",
		colour: green,
		values: total,
		events: dayEvents{name: "rebalances", counts: set.Activity.Rebalances},
	}
}

func lagPanel(set *result.Set, label string) dayPanel {
	name := metricname.LagTime + label
	peak := set.MaxOrZero(name)
	p := dayPanel{
		title:     "Consumer lag",
		note:      "peak " + format.ApproximateQuantity(peak, "s"),
		unit:      "s",
		colour:    Blue,
		values:    highestValues(set, name, nil),
		isStepped: true,
	}
	if w := PeakLagWait(set, label); w != nil && maxOrZero(p.values) < peak { // The samples missed the peak.
		_, at := w.Period()
		p.values[min(set.Grid.PointAtOrAfter(at), len(p.values)-1)] = peak
	}
	if group, found := result.LabelValue(label, "group"); found && len(set.LabelledMetrics(metricname.LagTime)) > 1 {
		p.note += " in group " + group
	}
	p.limit = visibleLagLimit(set, name, peak)
	return p
}

func underReplicatedPanel(set *result.Set) dayPanel {
	p := dayPanel{
		title:     "Under-replicated partitions",
		note:      "none",
		unit:      "partitions",
		colour:    SeriesPalette[4],
		values:    highestValues(set, metricname.UnderReplicated, set.Activity.UnderReplicated),
		isStepped: true,
		events:    dayEvents{name: "unclean elections", counts: set.Activity.UncleanElections, isRare: true},
	}
	if peak := maxOrZero(p.values); peak > 0 {
		p.note = "peak " + format.WholeNumber(peak)
	} else if set.MeanOrZero(metricname.UnderReplicatedTime) > 0 {
		p.note = "only between samples"
	}
	return p
}
