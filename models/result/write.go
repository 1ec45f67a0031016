package result

import (
	"fmt"
	"strconv"
)

// file is the set as its file has it.
func (s *Set) file() *fileSet {
	f := &fileSet{
		Version: &s.Version, Origin: s.Origin, Plane: s.Plane, Scenario: s.Scenario, SpecSHA256: s.SpecSHA256, About: s.About.file(),
		Seed: s.Seed, Replications: s.Replications, Partial: s.Partial, Metrics: make(map[string]fileMetric, len(s.Metrics)),
		Objectives: []fileObjective{}, Fingerprints: []string{}, Warnings: listed(s.Warnings),
		Cause: s.Cause.file(), Guarantees: listed(s.Guarantees), Years: s.Years.file(), Incidents: s.Incidents, Alerts: s.Alerts,
		Approximations: s.Approximations,
	}
	for i := range s.Metrics {
		f.Metrics[s.Metrics[i].Name] = s.Metrics[i].file()
	}
	for i := range s.Objectives {
		f.Objectives = append(f.Objectives, s.Objectives[i].file())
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
		f.Guarantees[i].Settings = listed(f.Guarantees[i].Settings)
	}
	for i := range s.Decisions {
		f.Decisions = append(f.Decisions, s.Decisions[i].file())
	}
	f.Operator = fileSteps(s.Operator)
	return f
}

// listed is a list that JSON has as one even where it is empty.
func listed[T any](all []T) []T { return append([]T{}, all...) }

func (i Interval) file() numbers { return numbers{i.Low, i.High} }

// file is nil where nothing is known.
func (a *About) file() *fileAbout {
	if a.Duration == 0 {
		return nil
	}
	f := &fileAbout{
		Description: a.Description, Duration: Figure(a.Duration.Seconds()), Warmup: Figure(a.Warmup.Seconds()), Begins: a.Begins,
		RecordSize: Figure(a.RecordSize), Settings: a.Settings, Faults: []fileFault{}, Random: a.Random, Doubts: a.Doubts,
		Overrides: listed(a.Overrides), Text: a.Text, Compression: a.Compression,
	}
	for _, x := range a.Faults {
		until := NoFigure()
		if x.Until != NotHealed {
			until = Figure(x.Until.Seconds())
		}
		f.Faults = append(f.Faults, fileFault{Figure(x.At.Seconds()), until, x.Words})
	}
	return f
}

func (o *ObjectiveResult) file() fileObjective {
	limit := Figure(o.Limit)
	return fileObjective{
		Expression: o.Expression, Metric: o.Metric, Limit: &limit, Verdict: o.Verdict.String(), Observed: Figure(o.Observed),
		CI95: o.CI95.file(), Unit: o.Unit, Words: o.Words, Needs: o.Needs,
	}
}

func (m *Metric) file() fileMetric {
	f := fileMetric{
		Unit: m.Unit, Kind: m.Kind.String(), Mean: Figure(m.Mean), CI95: m.CI95.file(), Bound: m.Bound, Unfinished: m.Unfinished,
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
