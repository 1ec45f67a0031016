package result

import (
	"math"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// decode validates the scenario description in a result file and converts it to an About.
func (f *scenarioInfoJSON) decode(errs *decodeErrors) About {
	if f == nil {
		return About{} // Result files from older versions have no "about" member, so this is not an error.
	}
	a := About{
		Description:         f.Description,
		Text:                f.ScenarioSource,
		Overrides:           f.Overrides,
		Compression:         f.CompressionSummary,
		ZoneClients:         f.ZoneClients,
		Traffic:             f.Traffic,
		Duration:            secondsToDuration(f.DurationSeconds),
		Warmup:              secondsToDuration(f.WarmupSeconds),
		Random:              f.RandomFaults,
		Doubts:              f.Caveats,
		Begins:              f.StartTime,
		RecordSize:          float64(f.RecordSizeBytes),
		Settings:            f.SettingsSummary,
		UnrecoverableGroups: f.UnrecoverableGroups,
		ReplacedGroups:      f.ReplacedGroups,
		UnreadTopics:        f.UnreadTopics,
		Guesses:             f.Guesses,
	}
	for _, g := range f.StrandedGroups {
		a.StrandedGroups = append(a.StrandedGroups, scenario.StrandedGroup{
			Name: g.Group, Cluster: g.Cluster, At: secondsToDuration(g.AtSeconds), IsReplaced: g.IsReplaced,
		})
	}
	if !(f.DurationSeconds > 0) || !(f.WarmupSeconds >= 0) {
		errs.addf("about: the duration or the warmup is invalid")
	}
	for i, in := range f.Faults {
		if !(in.StartSeconds >= 0) || in.EndSeconds < in.StartSeconds {
			errs.addf("about: fault %d begins at %v and ends at %v", i+1, in.StartSeconds, in.EndSeconds)
			continue
		}
		out := Fault{At: secondsToDuration(in.StartSeconds), Until: NoEndTime, Words: in.Description}
		if !math.IsNaN(float64(in.EndSeconds)) {
			out.Until = secondsToDuration(in.EndSeconds)
		}
		out.SetFacts(in.Facts)
		a.Faults = append(a.Faults, out)
	}
	for _, name := range f.RandomFaultKinds[:min(len(f.RandomFaultKinds), len(a.Random))] {
		a.RandomKinds = append(a.RandomKinds, faultKindByName(name))
	}
	a.RestoreFaultKinds()
	return a
}

// decode validates a histogram in a result file and converts it to a Histogram. It returns nil if
// the histogram is missing or invalid.
func (f *histogramJSON) decode(location string, errs *decodeErrors) *Histogram {
	if f == nil {
		return nil
	}
	h := &Histogram{Edges: f.BinEdges, Shares: f.BinFractions}
	isValid := len(h.Shares) > 0 && len(h.Edges) == len(h.Shares)+1
	for i, edge := range h.Edges {
		isValid = isValid && !math.IsNaN(edge) && (i == 0 || edge >= h.Edges[i-1])
	}
	for _, share := range h.Shares {
		isValid = isValid && share >= 0 && share <= 1+1e-9
	}
	if !isValid {
		errs.addf("%s: the histogram is invalid (%d edges and %d shares)", location, len(h.Edges), len(h.Shares))
		return nil
	}
	return h
}
