// Package bounds reports upper bounds on a scenario's metrics, such as lost records. The bounds are
// calculated from the scenario without simulating it.
package bounds

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/plan"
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
}

// Compute returns the report of upper bounds on the metrics of the scenario spec.
func Compute(spec *scenario.Spec) Report {
	r := Report{
		Scenario:                spec.Name,
		SpecSHA256:              spec.SHA256,
		InputWarnings:           spec.AmbiguityWarnings(),
		Assumptions:             slices.Clone(guarantee.BoundAssumptions),
		FaultEpisodes:           guarantee.FaultEpisodes(spec),
		UpperBounds:             guarantee.Bounds(spec),
		BrokerTrafficAndStorage: plan.TrafficBounds(spec),
		LagDrainBounds:          []guarantee.Bound{},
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

// Text formats the report as text. Each upper bound is followed by the terms from which it is
// calculated, and each term by its formula and input values.
func (r *Report) Text(width int) []byte {
	var out bytes.Buffer
	fmt.Fprintf(&out, "%s: upper bounds\n", r.Scenario)
	for _, warning := range r.InputWarnings {
		render.WriteHangingIndent(&out, "warning: ", warning, width)
	}
	writeSection := func(title string, bounds []guarantee.Bound) {
		fmt.Fprintf(&out, "\n%s\n", title)
		for i := range bounds {
			writeBound(&out, &bounds[i], width)
		}
	}
	writeSection("WORST CASE IN ANY RUN", r.UpperBounds)
	if slices.ContainsFunc(r.UpperBounds, func(b guarantee.Bound) bool {
		return b.Metric == metricname.RecordsLostAcked && !b.Known
	}) {
		out.WriteString("\n")
		render.WriteHangingIndent(&out, "",
			"\"No bound\" means that no formula covers every possible run of this scenario. "+
				"`kafkasim run` reports the worst-case loss in the runs that it simulates (loss.bound.acked).", width)
	}
	writeSection("AVERAGE TRAFFIC AND STORAGE PER BROKER AT PEAK LOAD", r.BrokerTrafficAndStorage)
	out.WriteString("\nASSUMPTIONS\n")
	for _, a := range r.Assumptions {
		render.WriteHangingIndent(&out, "  - ", a, width)
	}
	return out.Bytes()
}

// writeBound writes the upper bound on one metric, followed by the terms from which it is
// calculated.
func writeBound(out *bytes.Buffer, b *guarantee.Bound, width int) {
	prefix := fmt.Sprintf("%-28s ", b.Metric)
	switch {
	case !b.Known:
		render.WriteHangingIndent(out, prefix, "no bound: "+b.None, width)
	case b.Why != "":
		render.WriteHangingIndent(out, prefix, formatValueWithUnit(b.Value, b.Unit)+": "+b.Why, width)
	default:
		render.WriteHangingIndent(out, prefix, formatValueWithUnit(b.Value, b.Unit), width)
	}
	for i := range b.Terms {
		if t := &b.Terms[i]; t.None == "" || t.None != b.None {
			writeBoundTerm(out, t, b.Unit, width)
		}
	}
}

// writeBoundTerm writes the name, value, formula and inputs of one term of a bound.
func writeBoundTerm(out *bytes.Buffer, t *guarantee.Term, unit string, width int) {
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
	render.WriteHangingIndent(out, "  "+name+": ", value, width)
	if len(t.Inputs) == 0 && t.None != "" {
		return
	}
	render.WriteHangingIndent(out, "      = ", t.Formula, width)
	numbers := make([]string, 0, len(t.Inputs))
	for _, in := range t.Inputs {
		// Use non-breaking spaces between a number and its unit.
		numbers = append(numbers, in.Name+" "+strings.ReplaceAll(formatValueWithUnit(in.Value, in.Unit), " ", "\u00a0"))
	}
	if len(numbers) > 0 {
		render.WriteHangingIndent(out, "        ", strings.Join(numbers, "; "), width)
	}
}

// formatValueWithUnit formats a value with its unit.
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
