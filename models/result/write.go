package result

import (
	"fmt"

	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/sim/format"
)

// toJSON converts the results to the structure of a JSON result file.
func (s *Set) toJSON() *resultJSON {
	f := &resultJSON{
		Version:              &s.Version,
		Origin:               s.Origin,
		SimulationModel:      s.Plane,
		Scenario:             s.Scenario,
		SpecSHA256:           s.SpecSHA256,
		ScenarioInfo:         s.About.toJSON(),
		Seed:                 s.Seed,
		Replications:         s.Replications,
		IsIncomplete:         s.Partial,
		Metrics:              make(map[string]metricJSON, len(s.Metrics)),
		Objectives:           []objectiveJSON{},
		RunFingerprints:      []string{},
		RootCause:            s.Cause.toJSON(),
		Guarantees:           nonNilCopy(s.Guarantees),
		YearlyResult:         s.Years.toJSON(),
		IncidentDescriptions: s.Incidents,
		Alerts:               s.Alerts,
		Approximations:       s.Approximations,
		Replay:               s.Replay,
		WorstCases:           s.WorstCases,
		HardwareGuess:        s.HardwareGuess,
		Omissions:            s.Omissions,
		LossBoundAssumesELR:  s.LossBoundAssumesELR,
		Continuation:         s.Continuation,
		Waits:                s.Waits,
		Exact:                s.Exact,
		BatchCheck:           s.BatchCheck,
		Paths:                s.Paths,
		Evidence:             s.Evidence.toJSON(),
	}
	if s.Yearly != nil {
		f.Yearly = s.Yearly.toJSON()
	}
	for i := range s.Metrics {
		f.Metrics[s.Metrics[i].Name] = s.Metrics[i].toJSON()
	}
	for i := range s.Objectives {
		f.Objectives = append(f.Objectives, s.Objectives[i].toJSON())
	}
	for _, e := range s.Ledger {
		f.RecordCounts = append(f.RecordCounts, jsonMember[recordCountJSON]{
			e.Name, recordCountJSON{Figure(e.Mean), Figure(e.Total)},
		})
	}
	if s.Grid.Count > 0 {
		start := Figure(s.Grid.Start.Seconds())
		f.Series = append(f.Series, jsonMember[seriesJSON]{
			"grid",
			seriesJSON{
				FirstSampleSeconds:    &start,
				SampleIntervalSeconds: Figure(s.Grid.Step.Seconds()),
				SampleCount:           s.Grid.Count,
			},
		})
		for i := range s.Series {
			l := &s.Series[i]
			f.Series = append(f.Series, jsonMember[seriesJSON]{
				l.Name, seriesJSON{Mean: l.Mean, Min: l.Min, Max: l.Max},
			})
		}
	}
	for _, hash := range s.Fingerprints {
		f.RunFingerprints = append(f.RunFingerprints, fmt.Sprintf("%016x", hash))
	}
	for i := range f.Guarantees {
		f.Guarantees[i].Settings = nonNilCopy(f.Guarantees[i].Settings)
	}
	for i := range s.Decisions {
		f.ScalingDecisions = append(f.ScalingDecisions, s.Decisions[i].toJSON())
	}
	f.Activity = s.Activity
	f.OperatorLog = encodeOperatorLog(s.Operator)
	f.Reassignment = s.Reassignment
	f.CommitOutage = s.CommitOutage
	f.encodeWarnings(s.Warnings)
	if s.wasStoredWithoutKinds {
		f.removeKindsAndFacts()
	}
	return f
}

// removeKindsAndFacts removes the keys that accompany sentences, so that a result that was stored
// without them is written back unchanged.
func (f *resultJSON) removeKindsAndFacts() {
	f.WarningKinds = nil
	f.WarningFacts = nil
	for i := range f.Objectives {
		f.Objectives[i].Basis = ""
	}
	for i := range f.OperatorLog {
		f.OperatorLog[i].Facts = operator.EntryFacts{}
	}
	if about := f.ScenarioInfo; about != nil {
		about.RandomFaultKinds = nil
		for i := range about.Faults {
			about.Faults[i].Facts = nil
		}
	}
	if c := f.RootCause; c != nil {
		c.Facts = nil
		for i := range c.Others {
			c.Others[i].Facts = nil
		}
	}
}

// nonNilCopy returns a copy of items that is never nil, so that an empty list is encoded in JSON as
// [] rather than null.
func nonNilCopy[T any](items []T) []T { return append([]T{}, items...) }

func (i Interval) toJSON() numbers { return numbers{i.Low, i.High} }

// toJSON converts a to its JSON representation. It returns nil if a is unset.
func (a *About) toJSON() *scenarioInfoJSON {
	if a.Duration == 0 {
		return nil
	}
	f := &scenarioInfoJSON{
		Description:         a.Description,
		DurationSeconds:     Figure(a.Duration.Seconds()),
		WarmupSeconds:       Figure(a.Warmup.Seconds()),
		StartTime:           a.Begins,
		RecordSizeBytes:     Figure(a.RecordSize),
		SettingsSummary:     a.Settings,
		Faults:              []faultJSON{},
		RandomFaults:        a.Random,
		Caveats:             a.Doubts,
		Overrides:           nonNilCopy(a.Overrides),
		ScenarioSource:      a.Text,
		CompressionSummary:  a.Compression,
		ZoneClients:         a.ZoneClients,
		Traffic:             a.Traffic,
		UnrecoverableGroups: a.UnrecoverableGroups,
		ReplacedGroups:      a.ReplacedGroups,
		UnreadTopics:        a.UnreadTopics,
		Guesses:             a.Guesses,
	}
	for _, g := range a.StrandedGroups {
		f.StrandedGroups = append(f.StrandedGroups, strandedGroupJSON{
			g.Name, g.Cluster, Figure(g.At.Seconds()), g.IsReplaced,
		})
	}
	for _, x := range a.Faults {
		until := UnknownFigure()
		if x.Until != NoEndTime {
			until = Figure(x.Until.Seconds())
		}
		f.Faults = append(f.Faults, faultJSON{Figure(x.At.Seconds()), until, x.Words, x.Facts()})
	}
	for _, kind := range a.RandomKinds {
		name := "" // A stored result may name a kind that this release does not have.
		if kind != 0 {
			name = kind.String()
		}
		f.RandomFaultKinds = append(f.RandomFaultKinds, name)
	}
	return f
}

func (o *ObjectiveResult) toJSON() objectiveJSON {
	limit := Figure(o.Limit)
	withheld := ""
	if o.Withheld != NoData {
		withheld = o.Withheld.String()
	}
	return objectiveJSON{
		Expression:    o.Expression,
		Metric:        o.Metric,
		Threshold:     &limit,
		Verdict:       o.Verdict.String(),
		ObservedValue: Figure(o.Observed),
		CI95:          o.CI95.toJSON(),
		Unit:          o.Unit,
		Explanation:   o.Words,
		RunsNeeded:    o.Needs,
		Caveat:        o.Caveat,
		AssumesELR:    o.AssumesELR,
		Withheld:      withheld,
		GuessedKeys:   o.GuessedKeys,
		Basis:         verdictBasisNames[o.Basis],
	}
}

func (m *Metric) toJSON() metricJSON {
	f := metricJSON{
		Unit:           m.Unit,
		Kind:           m.Kind.String(),
		Mean:           Figure(m.Mean),
		CI95:           m.CI95.toJSON(),
		IsLowerBound:   m.Bound,
		UnfinishedRuns: m.Unfinished,
		Quantiles:      make(map[string]Figure, len(m.Quantiles)),
	}
	for _, q := range m.Quantiles {
		f.Quantiles[format.Decimal(q.P)] = Figure(q.Value)
	}
	if h := m.Histogram; h != nil {
		f.Histogram = &histogramJSON{h.Edges, h.Shares}
	}
	for _, c := range m.Samples {
		f.ValuesByRun = append(f.ValuesByRun, jsonMember[numbers]{c.Name, c.Values})
	}
	return f
}
