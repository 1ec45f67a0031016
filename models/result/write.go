package result

import (
	"fmt"
	"strconv"
)

// toFile converts the set to its JSON representation.
func (s *Set) toFile() *fileSet {
	f := &fileSet{
		Version: &s.Version, Origin: s.Origin, Model: s.Plane, Scenario: s.Scenario, SpecSHA256: s.SpecSHA256, About: s.About.toFile(),
		Seed: s.Seed, Replications: s.Replications, Partial: s.Partial, Metrics: make(map[string]fileMetric, len(s.Metrics)),
		Objectives: []fileObjective{}, Fingerprints: []string{}, Warnings: nonNilCopy(s.Warnings),
		Cause: s.Cause.toFile(), Guarantees: nonNilCopy(s.Guarantees), Years: s.Years.toFile(), Incidents: s.Incidents, Alerts: s.Alerts,
		Approximations: s.Approximations,
	}
	for i := range s.Metrics {
		f.Metrics[s.Metrics[i].Name] = s.Metrics[i].toFile()
	}
	for i := range s.Objectives {
		f.Objectives = append(f.Objectives, s.Objectives[i].toFile())
	}
	for _, e := range s.Ledger {
		f.Ledger = append(f.Ledger, member[fileEntry]{e.Name, fileEntry{Figure(e.Mean), Figure(e.Total)}})
	}
	if s.Grid.Count > 0 {
		start := Figure(s.Grid.Start.Seconds())
		f.Series = append(f.Series, member[fileSeries]{"grid", fileSeries{Start: &start, Step: Figure(s.Grid.Step.Seconds()), Count: s.Grid.Count}})
		for i := range s.Series {
			l := &s.Series[i]
			f.Series = append(f.Series, member[fileSeries]{l.Name, fileSeries{Mean: l.Mean, Min: l.Min, Max: l.Max}})
		}
	}
	for _, hash := range s.Fingerprints {
		f.Fingerprints = append(f.Fingerprints, fmt.Sprintf("%016x", hash))
	}
	for i := range f.Guarantees {
		f.Guarantees[i].Settings = nonNilCopy(f.Guarantees[i].Settings)
	}
	for i := range s.Decisions {
		f.Decisions = append(f.Decisions, s.Decisions[i].toFile())
	}
	f.Operator = encodeOperatorLog(s.Operator)
	return f
}

// nonNilCopy returns a copy of items that is never nil, so that an empty list is encoded in JSON as
// [] rather than null.
func nonNilCopy[T any](items []T) []T { return append([]T{}, items...) }

func (i Interval) toFile() numbers { return numbers{i.Low, i.High} }

// toFile converts a to its JSON representation. It returns nil if a is unset.
func (a *About) toFile() *fileAbout {
	if a.Duration == 0 {
		return nil
	}
	f := &fileAbout{
		Description: a.Description, Duration: Figure(a.Duration.Seconds()), Warmup: Figure(a.Warmup.Seconds()), StartTime: a.Begins,
		RecordSize: Figure(a.RecordSize), Settings: a.Settings, Faults: []fileFault{}, RandomFaults: a.Random, Caveats: a.Doubts,
		Overrides: nonNilCopy(a.Overrides), Text: a.Text, Compression: a.Compression,
	}
	for _, x := range a.Faults {
		until := UnknownFigure()
		if x.Until != NoEndTime {
			until = Figure(x.Until.Seconds())
		}
		f.Faults = append(f.Faults, fileFault{Figure(x.At.Seconds()), until, x.Words})
	}
	return f
}

func (o *ObjectiveResult) toFile() fileObjective {
	limit := Figure(o.Limit)
	return fileObjective{
		Expression: o.Expression, Metric: o.Metric, Limit: &limit, Verdict: o.Verdict.String(), Observed: Figure(o.Observed),
		CI95: o.CI95.toFile(), Unit: o.Unit, Explanation: o.Words, RunsNeeded: o.Needs,
	}
}

func (m *Metric) toFile() fileMetric {
	f := fileMetric{
		Unit: m.Unit, Kind: m.Kind.String(), Mean: Figure(m.Mean), CI95: m.CI95.toFile(), IsLowerBound: m.Bound, Unfinished: m.Unfinished,
		Quantiles: make(map[string]Figure, len(m.Quantiles)),
	}
	for _, q := range m.Quantiles {
		f.Quantiles[strconv.FormatFloat(q.P, 'f', -1, 64)] = Figure(q.Value)
	}
	if h := m.Histogram; h != nil {
		f.Histogram = &fileHistogram{h.Edges, h.Shares}
	}
	for _, c := range m.Samples {
		f.Samples = append(f.Samples, member[numbers]{c.Name, c.Values})
	}
	return f
}
