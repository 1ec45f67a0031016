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

	"github.com/kafkasim/kafkasim/models/result/playback"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Read parses a Set written by WriteJSON. Writing the result again produces identical bytes.
// Unknown JSON members are ignored, so files from later versions can be read. The returned error
// lists every problem in the file.
func Read(r io.Reader) (*Set, error) {
	decoder := json.NewDecoder(r)
	var f resultJSON
	if err := decoder.Decode(&f); err != nil {
		return nil, fmt.Errorf("this is not a result file: %w", simplifyDecodeError(err))
	}
	if _, err := decoder.Token(); !errors.Is(err, io.EOF) {
		return nil, errors.New("this is not a result file: it has extra data after the JSON")
	}
	if f.PartFormatVersion > 0 {
		return nil, errors.New("this is a partial result; combine all parts with `kafkasim merge`")
	}
	errs := decodeErrors{}
	s := f.decodeResult(&errs)
	if err := errors.Join(errs...); err != nil {
		return nil, fmt.Errorf("the result file is damaged: %w", err)
	}
	return s, nil
}

// simplifyDecodeError replaces the JSON decoder's end-of-file errors with messages that a user can
// understand.
func simplifyDecodeError(err error) error {
	switch {
	case errors.Is(err, io.EOF):
		return errors.New("it is empty")
	case errors.Is(err, io.ErrUnexpectedEOF):
		return errors.New("it is truncated")
	}
	return err
}

// These types mirror the objects in a JSON result file.
type (
	resultJSON struct {
		// format version of a partial result file (`run --part`); 0 in a complete result
		PartFormatVersion    int                                `json:"part,omitempty"`
		Version              *string                            `json:"version"`
		Origin               Origin                             `json:"origin"`
		SimulationModel      string                             `json:"plane"`
		Scenario             string                             `json:"scenario"`
		HardwareGuess        *HardwareGuess                     `json:"hardware_guess,omitempty"`
		ScenarioInfo         *scenarioInfoJSON                  `json:"about,omitempty"`
		SpecSHA256           string                             `json:"spec_sha256"`
		Seed                 uint64                             `json:"seed"`
		Replications         int                                `json:"replications"`
		IsIncomplete         bool                               `json:"partial,omitempty"`
		Metrics              map[string]metricJSON              `json:"metrics"`
		Objectives           []objectiveJSON                    `json:"objectives"`
		RecordCounts         orderedJSONObject[recordCountJSON] `json:"ledger"`
		Series               orderedJSONObject[seriesJSON]      `json:"series"`
		Activity             Activity                           `json:"activity,omitzero"`
		RunFingerprints      []string                           `json:"fingerprints"`
		Warnings             []string                           `json:"warnings"`
		WarningKinds         []diag.Kind                        `json:"warning_kinds,omitzero"`
		WarningFacts         []warningFactsJSON                 `json:"warning_facts,omitempty"`
		RootCause            *causeJSON                         `json:"cause,omitempty"`
		Waits                []wait.Wait                        `json:"waits,omitempty"`
		Guarantees           []Guarantee                        `json:"guarantees,omitempty"`
		ScalingDecisions     []scalingDecisionJSON              `json:"decisions,omitempty"`
		OperatorLog          []operatorLogEntryJSON             `json:"operator,omitempty"`
		Reassignment         *ReassignmentDetails               `json:"reassignment,omitempty"`
		CommitOutage         CommitOutage                       `json:"commit_outage,omitzero"`
		YearlyResult         *yearlyResultJSON                  `json:"years,omitempty"`
		IncidentDescriptions []string                           `json:"incidents,omitempty"`

		Approximations []Approximation `json:"approximations,omitempty"`
		Omissions      []Omission      `json:"not_computed,omitempty"`
		Continuation   *Continuation   `json:"open_at_end,omitzero"`
		Evidence       *Evidence       `json:"evidence,omitempty"`

		LossBoundAssumesELR bool `json:"loss_bound_assumes_elr,omitempty"`

		Exact      []ExactWindow `json:"exact,omitzero"`
		BatchCheck *BatchCheck   `json:"batch_check,omitempty"`

		Paths  []Path      `json:"paths,omitempty"`
		Yearly *resultJSON `json:"yearly,omitempty"`

		Alerts []Alert `json:"alerts,omitempty"`

		Replay     *playback.Replay `json:"replay,omitempty"`
		WorstCases []WorstCase      `json:"worst_case,omitempty"`
	}
	metricJSON struct {
		Unit           string                     `json:"unit"`
		Kind           string                     `json:"kind"`
		Mean           Figure                     `json:"mean"`
		CI95           numbers                    `json:"ci95"`
		IsLowerBound   bool                       `json:"bound,omitempty"`
		UnfinishedRuns UnfinishedRuns             `json:"unfinished,omitzero"`
		Quantiles      map[string]Figure          `json:"quantiles"`
		Histogram      *histogramJSON             `json:"histogram,omitempty"`
		ValuesByRun    orderedJSONObject[numbers] `json:"samples"`
	}
	histogramJSON struct {
		BinEdges     numbers `json:"edges"`
		BinFractions numbers `json:"shares"`
	}
	scenarioInfoJSON struct {
		Description        string      `json:"description"`
		DurationSeconds    Figure      `json:"duration"`
		WarmupSeconds      Figure      `json:"warmup"`
		StartTime          string      `json:"begins,omitempty"`
		RecordSizeBytes    Figure      `json:"record_size,omitempty"`
		CompressionSummary string      `json:"compression,omitempty"`
		SettingsSummary    string      `json:"settings,omitempty"`
		ZoneClients        string      `json:"zone_clients,omitempty"`
		Traffic            string      `json:"traffic,omitempty"`
		Faults             []faultJSON `json:"faults"`
		RandomFaults       []string    `json:"random_faults,omitempty"`
		RandomFaultKinds   []string    `json:"random_fault_kinds,omitempty"`
		Caveats            []string    `json:"doubts,omitempty"`
		Overrides          []string    `json:"overrides"`
		ScenarioSource     string      `json:"text"`

		StrandedGroups      []strandedGroupJSON `json:"stranded_groups,omitempty"`
		UnrecoverableGroups []string            `json:"unrecoverable_groups,omitempty"`
		ReplacedGroups      []string            `json:"replaced_groups,omitempty"`
		UnreadTopics        []string            `json:"unread_topics,omitempty"`

		Guesses []scenario.LoadGuess `json:"guesses,omitempty"`
	}
	strandedGroupJSON struct {
		Group      string `json:"group"`
		Cluster    string `json:"cluster,omitempty"`
		AtSeconds  Figure `json:"at"`
		IsReplaced bool   `json:"replaced,omitempty"`
	}
	faultJSON struct {
		StartSeconds Figure      `json:"at"`
		EndSeconds   Figure      `json:"until"`
		Description  string      `json:"words"`
		Facts        *FaultFacts `json:"facts,omitempty"`
	}
	objectiveJSON struct {
		Expression    string  `json:"expression"`
		Metric        string  `json:"metric"`
		Threshold     *Figure `json:"limit"`
		Verdict       string  `json:"verdict"`
		ObservedValue Figure  `json:"observed"`
		CI95          numbers `json:"ci95"`
		Unit          string  `json:"unit"`
		Explanation   string  `json:"words"`
		RunsNeeded    int     `json:"needs,omitempty"`
		Caveat        string  `json:"caveat,omitempty"`
		AssumesELR    bool    `json:"assumes_elr,omitempty"`
		Withheld      string  `json:"withheld,omitempty"`
		Basis         string  `json:"basis,omitempty"`

		GuessedKeys []string `json:"guesses,omitempty"`
	}
	recordCountJSON struct {
		MeanPerRun     Figure `json:"mean"`
		TotalOfAllRuns Figure `json:"total"`
	}
	// seriesJSON is one time series in a result file. The entry named "grid" instead holds the
	// sample times that all series share.
	seriesJSON struct {
		FirstSampleSeconds    *Figure `json:"start,omitempty"`
		SampleIntervalSeconds Figure  `json:"step,omitempty"`
		SampleCount           int     `json:"count,omitempty"`
		Mean                  numbers `json:"mean,omitzero"`
		Min                   numbers `json:"min,omitzero"`
		Max                   numbers `json:"max,omitzero"`
	}
)

// decodeErrors collects the problems found in a result file.
type decodeErrors []error

func (errs *decodeErrors) addf(format string, args ...any) {
	*errs = append(*errs, fmt.Errorf(format, args...))
}

func (f *resultJSON) decodeResult(errs *decodeErrors) *Set {
	s := &Set{
		Header: Header{
			Origin: f.Origin, Plane: f.SimulationModel, Scenario: f.Scenario, SpecSHA256: f.SpecSHA256, Seed: f.Seed,
			Approximations: f.Approximations, Paths: f.Paths, Evidence: f.Evidence,
		},
		Replications:  f.Replications,
		Partial:       f.IsIncomplete,
		Warnings:      f.decodeWarnings(errs),
		Incidents:     f.IncidentDescriptions,
		Alerts:        f.Alerts,
		HardwareGuess: f.HardwareGuess,
		Omissions:     f.Omissions,
		Continuation:  f.Continuation,
		BatchCheck:    f.BatchCheck,
		Waits:         f.decodeWaits(),

		wasStoredWithoutKinds: f.WarningKinds == nil,
	}
	if f.Version == nil || f.Metrics == nil {
		errs.addf("version or metrics is missing; is this a kafkasim result?")
		return nil
	}
	s.Version = *f.Version
	if f.Origin != Simulated && f.Origin != Measured {
		errs.addf("origin is %q, not simulated or measured", f.Origin)
	}
	if f.Replications < 0 {
		errs.addf("replications is %d", f.Replications)
	}
	s.About = f.ScenarioInfo.decode(errs)
	for _, name := range slices.Sorted(maps.Keys(f.Metrics)) {
		s.Metrics = append(s.Metrics, f.decodeMetric(name, errs))
	}
	for _, o := range f.Objectives {
		s.Objectives = append(s.Objectives, o.decode(errs))
	}
	f.decodeRecordCounts(s, errs)
	f.decodeSeries(s, errs)
	s.Activity = f.Activity
	f.decodeFingerprints(s, errs)
	s.Decisions = f.decodeScalingDecisions(errs)
	s.Operator = f.decodeOperatorLog(errs)
	s.Reassignment = f.Reassignment
	s.CommitOutage = f.CommitOutage
	s.LossBoundAssumesELR = f.LossBoundAssumesELR
	s.Guarantees = f.Guarantees
	for i := range s.Guarantees {
		s.Guarantees[i].Writes = decodeWrites(s.Guarantees[i].Subjects)
	}
	for i, g := range s.Guarantees {
		if g.Kind == "" || len(g.Subjects) == 0 || g.Level < 0 {
			errs.addf("guarantees: number %d has no kind or no subject, or its level is below 0", i+1)
		}
	}
	s.Cause = f.decodeCause(s, errs)
	s.Replay = f.Replay
	s.WorstCases = f.WorstCases
	s.Years = f.decodeYearlyResult(errs)
	s.Exact = f.decodeExactWindows(errs)
	if err := validatePaths(s.Paths); err != nil {
		*errs = append(*errs, err)
	}
	s.Yearly = f.decodeAddedYearlyResult(errs)
	return s
}

func (f *resultJSON) decodeAddedYearlyResult(errs *decodeErrors) *Set {
	if f.Yearly == nil {
		return nil
	}
	if f.Yearly.YearlyResult == nil {
		errs.addf("yearly: it is not a result of the yearly model")
	}
	return f.Yearly.decodeResult(errs)
}

func (f *resultJSON) decodeMetric(name string, errs *decodeErrors) Metric {
	in := f.Metrics[name]
	location := "metrics: " + name
	m := Metric{
		Name: name, Unit: in.Unit, Mean: float64(in.Mean), Bound: in.IsLowerBound, Unfinished: in.UnfinishedRuns,
		CI95: decodeInterval(in.CI95, location, errs),
	}
	for _, k := range []Kind{Count, Gauge, Ratio, Distribution} {
		if k.String() == in.Kind {
			m.Kind = k
		}
	}
	if m.Kind == 0 {
		errs.addf("%s: the kind is %q, not count, gauge, ratio or distribution", location, in.Kind)
		return m
	}
	for key, value := range in.Quantiles { // order: the values are sorted below
		q, err := strconv.ParseFloat(key, 64)
		if err != nil || !(q >= 0 && q <= 1) {
			errs.addf("%s: the quantile %q is not a number from 0 to 1", location, key)
			continue
		}
		m.Quantiles = append(m.Quantiles, Quantile{P: q, Value: float64(value)})
	}
	slices.SortFunc(m.Quantiles, func(a, b Quantile) int { return cmp.Compare(a.P, b.P) })
	m.Histogram = in.Histogram.decode(location, errs)
	for _, column := range perRunStatisticNames(m.Kind) {
		values, found := in.ValuesByRun.lookup(column)
		if !found || len(values) != f.Replications {
			errs.addf("%s: samples.%s has %d values for %d replications", location, column, len(values), f.Replications)
		}
		m.Samples = append(m.Samples, PerRunValues{column, values})
	}
	return m
}

// perRunStatisticNames returns the names of the statistics that are stored for each run of a metric
// of kind k.
func perRunStatisticNames(k Kind) []string {
	if k == Distribution {
		return []string{"p50", "p99", "max", "mean"}
	}
	return []string{"value"}
}

func decodeInterval(ends numbers, location string, errs *decodeErrors) Interval {
	if len(ends) != 2 {
		errs.addf("%s: ci95 has %d values, not 2", location, len(ends))
		return UnknownInterval()
	}
	i := Interval{ends[0], ends[1]}
	if i.Low > i.High {
		errs.addf("%s: the limits of ci95 are reversed: %v, %v", location, i.Low, i.High)
	}
	return i
}

func (o *objectiveJSON) decode(errs *decodeErrors) ObjectiveResult {
	location := fmt.Sprintf("objectives: %q", o.Expression)
	v, found := parseVerdict(o.Verdict)
	if !found {
		errs.addf("%s: the verdict is %q", location, o.Verdict)
	}
	limit := math.NaN()
	if o.Threshold != nil {
		limit = float64(*o.Threshold)
	}
	withheld, _ := parseVerdict(o.Withheld)
	basis := VerdictBasis(max(0, slices.Index(verdictBasisNames, o.Basis)))
	if o.Basis == "" {
		basis = parseStoredBasis(o.Explanation)
	}
	return ObjectiveResult{
		Expression: o.Expression, Metric: o.Metric, Limit: limit, Verdict: v, Observed: float64(o.ObservedValue),
		CI95: decodeInterval(o.CI95, location, errs), Unit: o.Unit, Words: o.Explanation,
		Basis: basis, Needs: o.RunsNeeded, Caveat: o.Caveat,
		Withheld: withheld, AssumesELR: o.AssumesELR, GuessedKeys: o.GuessedKeys,
	}
}

func (f *resultJSON) decodeRecordCounts(s *Set, errs *decodeErrors) {
	for _, name := range RecordCountMetricNames {
		if e, found := f.RecordCounts.lookup(name); found {
			s.Ledger = append(s.Ledger, RecordCountSummary{
				Name: name, Mean: float64(e.MeanPerRun), Total: float64(e.TotalOfAllRuns),
			})
		}
	}
	for _, e := range f.RecordCounts {
		if !slices.Contains(RecordCountMetricNames, e.name) {
			errs.addf("ledger: %s is not a record count", e.name)
		}
	}
}

func (f *resultJSON) decodeSeries(s *Set, errs *decodeErrors) {
	if len(f.Series) == 0 {
		return
	}
	g, _ := f.Series.lookup("grid")
	if g.FirstSampleSeconds == nil || g.SampleCount < 0 || !(g.SampleIntervalSeconds > 0) ||
		!(*g.FirstSampleSeconds >= 0) {
		errs.addf("series: the grid is missing or wrong")
		return
	}
	s.Grid = Grid{
		Start: secondsToDuration(*g.FirstSampleSeconds),
		Step:  secondsToDuration(g.SampleIntervalSeconds),
		Count: g.SampleCount,
	}
	for _, l := range f.Series {
		if l.name == "grid" {
			continue
		}
		in := &l.value
		if len(in.Mean) != g.SampleCount || len(in.Min) != g.SampleCount || len(in.Max) != g.SampleCount {
			errs.addf("series: %s has %d, %d and %d values on a grid of %d",
				l.name, len(in.Mean), len(in.Min), len(in.Max), g.SampleCount)
		}
		s.Series = append(s.Series, SeriesSummary{Name: l.name, Mean: in.Mean, Min: in.Min, Max: in.Max})
	}
}

// secondsToDuration converts seconds to a Duration, rounded to the nearest nanosecond.
func secondsToDuration(seconds Figure) time.Duration {
	return time.Duration(math.Round(float64(seconds) * float64(time.Second)))
}

func (f *resultJSON) decodeFingerprints(s *Set, errs *decodeErrors) {
	for _, text := range f.RunFingerprints {
		v, err := strconv.ParseUint(text, 16, 64)
		if err != nil {
			errs.addf("fingerprints: %q is not a number of 16 hexadecimal digits", text)
		}
		s.Fingerprints = append(s.Fingerprints, v)
	}
	if n := len(s.Fingerprints); n != 0 && n != f.Replications {
		errs.addf("fingerprints has %d values for %d replications", n, f.Replications)
	}
}
