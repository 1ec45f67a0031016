package result

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strconv"
	"time"
)

// Read reads a Set that WriteJSON wrote; writing it again gives the same bytes.
// Members that it does not know are skipped, so that files of later versions can
// be read. All that is wrong with the file is in the error.
func Read(r io.Reader) (*Set, error) {
	decoder := json.NewDecoder(r)
	var f fileSet
	if err := decoder.Decode(&f); err != nil {
		return nil, fmt.Errorf("this is not a result file: %w", plain(err))
	}
	if _, err := decoder.Token(); !errors.Is(err, io.EOF) {
		return nil, errors.New("this is not a result file: something follows after its end")
	}
	if f.Part > 0 {
		return nil, errors.New("this is a part of a run; `kafkasim merge` makes the result of all parts")
	}
	p := problems{}
	s := f.set(&p)
	if err := errors.Join(p...); err != nil {
		return nil, fmt.Errorf("the result file is damaged: %w", err)
	}
	return s, nil
}

// plain says in words what the decoder means by its commonest errors.
func plain(err error) error {
	switch {
	case errors.Is(err, io.EOF):
		return errors.New("it is empty")
	case errors.Is(err, io.ErrUnexpectedEOF):
		return errors.New("it ends too early")
	}
	return err
}

// The forms of the file's objects.
type (
	fileSet struct {
		Part         int                   `json:"part,omitempty"` // of a file that package part wrote
		Version      *string               `json:"version"`
		Origin       Origin                `json:"origin"`
		Plane        string                `json:"plane"`
		Scenario     string                `json:"scenario"`
		About        *fileAbout            `json:"about,omitempty"`
		SpecSHA256   string                `json:"spec_sha256"`
		Seed         uint64                `json:"seed"`
		Replications int                   `json:"replications"`
		Partial      bool                  `json:"partial,omitempty"`
		Metrics      map[string]fileMetric `json:"metrics"`
		Objectives   []fileObjective       `json:"objectives"`
		Ledger       members[fileEntry]    `json:"ledger"`
		Series       members[fileSeries]   `json:"series"`
		Fingerprints []string              `json:"fingerprints"`
		Warnings     []string              `json:"warnings"`
		Cause        *fileCause            `json:"cause,omitempty"`
		Guarantees   []Guarantee           `json:"guarantees,omitempty"`
		Decisions    []fileDecision        `json:"decisions,omitempty"`
		Operator     []fileStep            `json:"operator,omitempty"`
		Years        *fileYears            `json:"years,omitempty"`
		Incidents    []string              `json:"incidents,omitempty"`

		Approximations []Approximation `json:"approximations,omitempty"`

		Alerts []Alert `json:"alerts,omitempty"`
	}
	fileMetric struct {
		Unit       string            `json:"unit"`
		Kind       string            `json:"kind"`
		Mean       Figure            `json:"mean"`
		CI95       numbers           `json:"ci95"`
		Bound      bool              `json:"bound,omitempty"`
		Unfinished Unfinished        `json:"unfinished,omitzero"`
		Quantiles  map[string]Figure `json:"quantiles"`
		Histogram  *fileHistogram    `json:"histogram,omitempty"`
		Samples    members[numbers]  `json:"samples"`
	}
	fileHistogram struct {
		Edges  numbers `json:"edges"`
		Shares numbers `json:"shares"`
	}
	fileAbout struct {
		Description string      `json:"description"`
		Duration    Figure      `json:"duration"`
		Warmup      Figure      `json:"warmup"`
		Begins      string      `json:"begins,omitempty"`
		RecordSize  Figure      `json:"record_size,omitempty"`
		Compression string      `json:"compression,omitempty"`
		Settings    string      `json:"settings,omitempty"`
		Faults      []fileFault `json:"faults"`
		Random      []string    `json:"random_faults,omitempty"`
		Doubts      []string    `json:"doubts,omitempty"`
		Overrides   []string    `json:"overrides"`
		Text        string      `json:"text"`
	}
	fileFault struct {
		At    Figure `json:"at"`
		Until Figure `json:"until"`
		Words string `json:"words"`
	}
	fileObjective struct {
		Expression string  `json:"expression"`
		Metric     string  `json:"metric"`
		Limit      *Figure `json:"limit"`
		Verdict    string  `json:"verdict"`
		Observed   Figure  `json:"observed"`
		CI95       numbers `json:"ci95"`
		Unit       string  `json:"unit"`
		Words      string  `json:"words"`
		Needs      int     `json:"needs,omitempty"`
	}
	fileEntry struct {
		Mean  Figure `json:"mean"`
		Total Figure `json:"total"`
	}
	// fileSeries is a line or, under the name grid, the instants of all.
	fileSeries struct {
		Start *Figure `json:"start,omitempty"`
		Step  Figure  `json:"step,omitempty"`
		Count int     `json:"count,omitempty"`
		Mean  numbers `json:"mean,omitzero"`
		Min   numbers `json:"min,omitzero"`
		Max   numbers `json:"max,omitzero"`
	}
)

// problems collects what is wrong with a file.
type problems []error

func (p *problems) addf(format string, args ...any) { *p = append(*p, fmt.Errorf(format, args...)) }

func (f *fileSet) set(p *problems) *Set {
	s := &Set{
		Header: Header{
			Origin: f.Origin, Plane: f.Plane, Scenario: f.Scenario, SpecSHA256: f.SpecSHA256, Seed: f.Seed,
			Approximations: f.Approximations,
		},
		Replications: f.Replications,
		Partial:      f.Partial,
		Warnings:     f.Warnings,
		Incidents:    f.Incidents,
		Alerts:       f.Alerts,
	}
	if f.Version == nil || f.Metrics == nil {
		p.addf("version or metrics is missing: is it a result of kafkasim?")
		return nil
	}
	s.Version = *f.Version
	if f.Origin != Simulated && f.Origin != Measured {
		p.addf("origin is %q, not simulated or measured", f.Origin)
	}
	if f.Replications < 0 {
		p.addf("replications is %d", f.Replications)
	}
	s.About = f.About.about(p)
	for _, name := range slices.Sorted(maps.Keys(f.Metrics)) {
		s.Metrics = append(s.Metrics, f.metric(name, p))
	}
	for _, o := range f.Objectives {
		s.Objectives = append(s.Objectives, o.objective(p))
	}
	f.ledger(s, p)
	f.series(s, p)
	f.fingerprints(s, p)
	s.Decisions, s.Operator = f.decisions(p), f.operator(p)
	s.Guarantees = f.Guarantees
	for i, g := range s.Guarantees {
		if g.Kind == "" || len(g.Subjects) == 0 || g.Level < 0 {
			p.addf("guarantees: number %d has no kind or no subject, or its level is below 0", i+1)
		}
	}
	s.Cause = f.cause(p)
	s.Years = f.years(p)
	return s
}

func (f *fileSet) metric(name string, p *problems) Metric {
	in := f.Metrics[name]
	where := "metrics: " + name
	m := Metric{
		Name: name, Unit: in.Unit, Mean: float64(in.Mean), Bound: in.Bound, Unfinished: in.Unfinished,
		CI95: interval(in.CI95, where, p),
	}
	for _, k := range []Kind{Count, Gauge, Ratio, Distribution} {
		if k.String() == in.Kind {
			m.Kind = k
		}
	}
	if m.Kind == 0 {
		p.addf("%s: the kind is %q, not count, gauge, ratio or distribution", where, in.Kind)
		return m
	}
	for key, value := range in.Quantiles { // order: sorted below
		q, err := strconv.ParseFloat(key, 64)
		if err != nil || !(q >= 0 && q <= 1) {
			p.addf("%s: the quantile %q is not a number from 0 to 1", where, key)
			continue
		}
		m.Quantiles = append(m.Quantiles, Quantile{P: q, Value: float64(value)})
	}
	slices.SortFunc(m.Quantiles, func(a, b Quantile) int { return cmp.Compare(a.P, b.P) })
	m.Histogram = in.Histogram.histogram(where, p)
	for _, column := range sampleNames(m.Kind) {
		values, found := in.Samples.named(column)
		if !found || len(values) != f.Replications {
			p.addf("%s: samples.%s has %d values for %d replications", where, column, len(values), f.Replications)
		}
		m.Samples = append(m.Samples, Column{column, values})
	}
	return m
}

// sampleNames are the columns of a kind of metric.
func sampleNames(k Kind) []string {
	if k == Distribution {
		return []string{"p50", "p99", "max", "mean"}
	}
	return []string{"value"}
}

func interval(ends numbers, where string, p *problems) Interval {
	if len(ends) != 2 {
		p.addf("%s: ci95 has %d ends, not 2", where, len(ends))
		return NoInterval()
	}
	i := Interval{ends[0], ends[1]}
	if i.Low > i.High {
		p.addf("%s: ci95 ends below where it begins: %v, %v", where, i.Low, i.High)
	}
	return i
}

func (o *fileObjective) objective(p *problems) ObjectiveResult {
	where := fmt.Sprintf("objectives: %q", o.Expression)
	v, found := parseVerdict(o.Verdict)
	if !found {
		p.addf("%s: the verdict is %q", where, o.Verdict)
	}
	limit := math.NaN()
	if o.Limit != nil {
		limit = float64(*o.Limit)
	}
	return ObjectiveResult{
		Expression: o.Expression, Metric: o.Metric, Limit: limit, Verdict: v, Observed: float64(o.Observed),
		CI95: interval(o.CI95, where, p), Unit: o.Unit, Words: o.Words, Needs: o.Needs,
	}
}

func (f *fileSet) ledger(s *Set, p *problems) {
	names := LedgerNames()
	for _, name := range names {
		if e, found := f.Ledger.named(name); found {
			s.Ledger = append(s.Ledger, LedgerEntry{Name: name, Mean: float64(e.Mean), Total: float64(e.Total)})
		}
	}
	for _, e := range f.Ledger {
		if !slices.Contains(names, e.name) {
			p.addf("ledger: %s is not one of its counts", e.name)
		}
	}
}

func (f *fileSet) series(s *Set, p *problems) {
	if len(f.Series) == 0 {
		return
	}
	g, _ := f.Series.named("grid")
	if g.Start == nil || g.Count < 0 || !(g.Step > 0) || !(*g.Start >= 0) {
		p.addf("series: the grid is missing or wrong")
		return
	}
	s.Grid = Grid{Start: duration(*g.Start), Step: duration(g.Step), Count: g.Count}
	for _, l := range f.Series {
		if l.name == "grid" {
			continue
		}
		in := &l.value
		if len(in.Mean) != g.Count || len(in.Min) != g.Count || len(in.Max) != g.Count {
			p.addf("series: %s has %d, %d and %d values on a grid of %d", l.name, len(in.Mean), len(in.Min), len(in.Max), g.Count)
		}
		s.Series = append(s.Series, SeriesSummary{Name: l.name, Mean: in.Mean, Min: in.Min, Max: in.Max})
	}
}

// duration turns seconds into a duration, to the nearest nanosecond.
func duration(seconds Figure) time.Duration {
	return time.Duration(math.Round(float64(seconds) * float64(time.Second)))
}

func (f *fileSet) fingerprints(s *Set, p *problems) {
	for _, text := range f.Fingerprints {
		v, err := strconv.ParseUint(text, 16, 64)
		if err != nil {
			p.addf("fingerprints: %q is not a number of 16 hexadecimal digits", text)
		}
		s.Fingerprints = append(s.Fingerprints, v)
	}
	if n := len(s.Fingerprints); n != 0 && n != f.Replications {
		p.addf("fingerprints has %d values for %d replications", n, f.Replications)
	}
}
