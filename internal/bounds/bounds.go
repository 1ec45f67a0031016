// Package bounds reports upper bounds on a scenario's metrics, such as lost records. The bounds are
// calculated from the scenario without simulating it.
package bounds

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/bounds/lossbound"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/models/worstcase"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A Report holds the bounds of one scenario. Its JSON is the output of `kafkasim bounds --json`.
type Report struct {
	Scenario   string `json:"scenario"`
	SpecSHA256 string `json:"spec_sha256"`
	// ways in which the scenario's files may have been misinterpreted
	InputWarnings []string `json:"doubts,omitempty"`
	Assumptions   []string `json:"assumptions"`
	// groups of overlapping injected faults; each group is bounded separately
	FaultEpisodes []guarantee.FaultEpisode `json:"parts,omitempty"`
	UpperBounds   []guarantee.Bound        `json:"bounds"`
	// traffic and storage of an average broker under steady load
	BrokerTrafficAndStorage []guarantee.Bound `json:"volumes"`
	// upper bounds on the catch-up time (lag.drain), one per consumer group
	LagDrainBounds []guarantee.Bound `json:"drains"`
	// the outcome of the search for each number of faults; empty without --faults
	WorstCases []result.WorstCase `json:"worst_case,omitempty"`
	// the calculation of the bounds of the last of WorstCases
	WorstCaseBounds []guarantee.Bound `json:"worst_case_bounds,omitempty"`
}

// Compute returns the report of upper bounds on the metrics of the scenario spec. search is nil without --faults.
func Compute(spec *scenario.Spec, search *worstcase.Outcome) Report {
	r := Report{
		Scenario:                spec.Name,
		SpecSHA256:              spec.SHA256,
		InputWarnings:           spec.AmbiguityWarnings(),
		Assumptions:             lossbound.Assumptions(),
		FaultEpisodes:           guarantee.FaultEpisodes(spec),
		UpperBounds:             lossbound.ForScenario(spec),
		BrokerTrafficAndStorage: sizing.TrafficBounds(spec),
		LagDrainBounds:          []guarantee.Bound{},
	}
	if search != nil {
		r.WorstCases = search.Cases
		r.WorstCaseBounds = search.Bounds
	}
	if metrics := r.metricsAssumingELR(spec); len(metrics) > 0 {
		assumedELR := result.DescribeAssumedELR("The calculation for "+format.List(metrics)) + "."
		r.Assumptions = slices.Insert(r.Assumptions, 0, assumedELR)
	}
	if note := spec.DescribeCompressionRatios(); note != "" {
		r.Assumptions = append(r.Assumptions, note)
	}
	for i := range spec.Groups {
		r.LagDrainBounds = append(r.LagDrainBounds,
			guarantee.UnknownBound(metricname.LagDrain+metricname.OfGroup(spec.Groups[i].Name), "s"))
	}
	return r
}

// metricsAssumingELR returns the metrics whose bounds are weaker without the eligible leader replicas that the
// scenario only assumes.
func (r *Report) metricsAssumingELR(spec *scenario.Spec) (metrics []string) {
	upgraded := guarantee.WithoutAssumedELR(spec)
	if upgraded == nil {
		return nil
	}
	for i, weaker := range lossbound.ForScenario(upgraded) {
		if b := &r.UpperBounds[i]; b.Known && (!weaker.Known || weaker.Value > b.Value) {
			metrics = append(metrics, b.Metric)
		}
	}
	for m := range result.LossMeasureCount {
		if slices.ContainsFunc(r.WorstCases, func(w result.WorstCase) bool { return w.Loss(m).BoundWithoutELR > 0 }) {
			metrics = append(metrics, m.Metric())
		}
	}
	return metrics
}

// Text formats the report as text. With showsFormulas, each upper bound is followed by the terms from which it is
// calculated, and each term by its formula and input values.
func (r *Report) Text(width int, showsFormulas bool) []byte {
	var head, note, assumptions render.Section
	head.AddUnwrappedText(r.Scenario + ": upper bounds")
	for _, warning := range r.InputWarnings {
		head.AddHangingText("warning: ", warning)
	}
	if slices.ContainsFunc(r.UpperBounds, func(b guarantee.Bound) bool {
		return b.Metric == metricname.RecordsLostAcked && !b.Known
	}) {
		note.AddHangingText("",
			"\"No bound\" means that no formula covers every possible run of this scenario. "+
				"`kafkasim run` reports the worst-case loss in the runs that it simulates (loss.bound.acked).")
	}
	assumptions.AddUnwrappedText("ASSUMPTIONS")
	for _, a := range r.Assumptions {
		assumptions.AddHangingText("  - ", a)
	}
	if !showsFormulas {
		assumptions = r.shortFooter()
	}

	if n := len(r.WorstCases); n > 0 {
		var formulas render.Section
		if showsFormulas {
			formulas = boundSection("UPPER BOUNDS FOR ANY "+strings.ToUpper(format.Count(n, "fault")),
				withMainTerms(r.WorstCaseBounds), true)
		}
		return render.PlainText(width, head, render.WorstCaseSection(r.WorstCases), formulas, assumptions)
	}
	return render.PlainText(width,
		head,
		boundSection("WORST CASE IN ANY RUN", r.UpperBounds, showsFormulas),
		note,
		boundSection("AVERAGE TRAFFIC AND STORAGE PER BROKER AT PEAK LOAD", r.BrokerTrafficAndStorage, showsFormulas),
		assumptions)
}

// shortFooter has the assumptions that the scenario could settle, and refers to the others.
func (r *Report) shortFooter() (s render.Section) {
	for _, a := range r.Assumptions {
		if !slices.Contains(lossbound.Assumptions(), a) {
			s.AddHangingText("", a)
		}
	}
	s.AddHangingText("", "Add --full for the formulas and their assumptions.")
	return s
}

// withMainTerms keeps the largest terms of each bound, or none if the previous bound has the same.
func withMainTerms(bounds []guarantee.Bound) []guarantee.Bound {
	short := slices.Clone(bounds)
	const maxTerms = 6
	for i := range bounds {
		if len(bounds[i].Terms) > maxTerms {
			byResult := func(a, b guarantee.Term) int { return cmp.Compare(b.Result, a.Result) }
			short[i].Terms = slices.SortedStableFunc(slices.Values(bounds[i].Terms), byResult)[:maxTerms]
			short[i].Why = fmt.Sprintf("%d terms, of which these are the largest", len(bounds[i].Terms))
		}
		if i > 0 && len(bounds[i].Terms) > 0 && reflect.DeepEqual(bounds[i].Terms, bounds[i-1].Terms) {
			short[i].Terms = nil
			short[i].Why = "as above"
		}
	}
	return short
}

func boundSection(title string, bounds []guarantee.Bound, showsFormulas bool) (s render.Section) {
	s.AddUnwrappedText(title)
	for i := range bounds {
		b := &bounds[i]
		addBound(&s, b)
		for k := range b.Terms {
			if t := &b.Terms[k]; showsFormulas && (t.None == "" || t.None != b.None) {
				addBoundTerm(&s, t, b.Unit)
			}
		}
	}
	return s
}

func addBound(s *render.Section, b *guarantee.Bound) {
	prefix := fmt.Sprintf("%-28s ", b.Metric)
	switch {
	case !b.Known:
		s.AddHangingText(prefix, "no bound: "+b.None)
	case b.Why != "":
		s.AddHangingText(prefix, formatValueWithUnit(b.Value, b.Unit)+": "+b.Why)
	default:
		s.AddHangingText(prefix, formatValueWithUnit(b.Value, b.Unit))
	}
}

// addBoundTerm adds the name, value, formula and inputs of one term of a bound.
func addBoundTerm(s *render.Section, t *guarantee.Term, unit string) {
	name := t.Name
	if t.Of != "" {
		name += ", " + t.Of
	}
	if t.Fault != nil {
		name += fmt.Sprintf(", %s at %s", t.Fault.Kind, format.Seconds(t.Fault.At))
	}
	value := formatValueWithUnit(t.Result, unit)
	if t.None != "" {
		value = "no bound: " + t.None
	}
	s.AddHangingText("  "+name+": ", value)
	if len(t.Inputs) == 0 && t.None != "" {
		return
	}
	s.AddHangingText("      = ", t.Formula)
	numbers := make([]string, 0, len(t.Inputs))
	for _, in := range t.Inputs {
		// Use non-breaking spaces between a number and its unit.
		numbers = append(numbers, in.Name+" "+strings.ReplaceAll(formatValueWithUnit(in.Value, in.Unit), " ", "\u00a0"))
	}
	if len(numbers) > 0 {
		s.AddHangingText("        ", strings.Join(numbers, "; "))
	}
}

func formatValueWithUnit(value float64, unit string) string {
	switch unit {
	case "records":
		if value == 1 {
			return "1 record"
		}
		return format.Number(value) + " records"
	case "1/s":
		return format.Number(value) + "/s"
	}
	return format.Quantity(value, unit)
}

// SequencesByName returns the scenario of each loss under a name such as worst-2-acked or worst-2-acked-other-topic-t.
func SequencesByName(cases []result.WorstCase) map[string]string {
	texts := map[string]string{}
	for i := range cases {
		for _, w := range cases[i].Scopes() {
			suffix := ""
			if w.Topic != "" {
				suffix = "-topic-" + w.Topic
			}
			for m := range result.LossMeasureCount {
				name := fmt.Sprintf("worst-%d-%s", w.Faults, m)
				for loss := w.Loss(m); loss != nil && loss.Scenario != ""; loss = loss.Other {
					texts[name+suffix] = loss.Scenario
					name += "-other"
				}
			}
		}
	}
	return texts
}
