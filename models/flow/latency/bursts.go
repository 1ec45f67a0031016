package latency

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// addBurstLag adds one measurement with the peak that bursts cause, if that exceeds the group's other lag.
func (st *Stage) addBurstLag(g *Group) {
	peak := g.outcome.BurstPeak()
	records := rounding.ToInt(peak.Records)
	if records <= max(0, g.LagRecords.Max()) {
		return
	}
	for _, lag := range []*stats.Sketch{&g.LagRecords, &g.CommittedLag} {
		var raised stats.Sketch // Several groups may share the old sketch.
		raised.Merge(lag)
		raised.Add(records, uint64(setup.ShortestGroupStep))
		*lag = raised
	}
	if k := int(peak.At/sim.Time(st.TimeGrid.Step)) + 1; k < len(g.LagSeries) {
		g.LagSeries = slices.Clone(g.LagSeries) // The original belongs to the group's outcome.
		g.LagSeries[k].LagRecords = max(g.LagSeries[k].LagRecords, peak.Records)
	}
}
