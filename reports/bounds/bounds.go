// Package bounds reports the upper bounds that follow from a scenario without simulating it.
package bounds

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Report holds the bounds of one scenario. Its JSON is the output of `kafkasim bounds --json`.
type Report struct {
	Scenario       string                   `json:"scenario"`
	SHA256         string                   `json:"spec_sha256"`
	InputWarnings  []string                 `json:"doubts,omitempty"` // ways in which the scenario's files may have been misinterpreted
	Assumptions    []string                 `json:"assumptions"`
	FaultGroups    []guarantee.FaultEpisode `json:"parts,omitempty"` // faults whose bounds are computed separately
	Bounds         []guarantee.Bound        `json:"bounds"`
	BrokerVolumes  []guarantee.Bound        `json:"volumes"` // traffic and storage of an average broker under steady load
	LagDrainBounds []guarantee.Bound        `json:"drains"`  // bounds on lag.drain, one per consumer group
}

// Compute returns the upper bounds of spec.
func Compute(spec *scenario.Spec) Report {
	r := Report{
		Scenario: spec.Name, SHA256: spec.SHA256, InputWarnings: spec.AmbiguityWarnings(), Assumptions: guarantee.Assumptions(),
		FaultGroups: guarantee.FaultEpisodes(spec), Bounds: guarantee.Bounds(spec), BrokerVolumes: plan.TrafficBounds(spec), LagDrainBounds: []guarantee.Bound{},
	}
	if note := spec.CompressionNote(); note != "" {
		r.Assumptions = append(r.Assumptions, note)
	}
	for i := range spec.Groups {
		r.LagDrainBounds = append(r.LagDrainBounds, guarantee.UnknownBound("lag.drain{group="+spec.Groups[i].Name+"}", "s"))
	}
	return r
}

// Text formats the report. Each bound is followed by its terms, and each term by its formula and
// input values.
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
	writeSection("IN ANY RUN, AT MOST", r.Bounds)
	writeSection("MOVED AND KEPT BY A BROKER AT THE PEAK, ON AVERAGE", r.BrokerVolumes)
	out.WriteString("\nTHIS HOLDS AS LONG AS\n")
	for _, a := range r.Assumptions {
		render.WriteHangingIndent(&out, "  - ", a, width)
	}
	return out.Bytes()
}

// writeBound writes one bound and its terms.
func writeBound(out *bytes.Buffer, b *guarantee.Bound, width int) {
	prefix := fmt.Sprintf("%-28s ", b.Metric)
	switch {
	case !b.Known:
		render.WriteHangingIndent(out, prefix, "no bound: "+b.None, width)
	case b.Why != "":
		render.WriteHangingIndent(out, prefix, formatAmount(b.Value, b.Unit)+": "+b.Why, width)
	default:
		render.WriteHangingIndent(out, prefix, formatAmount(b.Value, b.Unit), width)
	}
	for i := range b.Terms {
		if t := &b.Terms[i]; t.None == "" || t.None != b.None {
			writeTerm(out, t, b.Unit, width)
		}
	}
}

// writeTerm writes the name, value, formula and inputs of one term of a bound.
func writeTerm(out *bytes.Buffer, t *guarantee.Term, unit string, width int) {
	name := t.Name
	if t.Of != "" {
		name += ", " + t.Of
	}
	if t.Fault != nil {
		name += fmt.Sprintf(", %s at %s", t.Fault.Kind, result.FormatQuantity(t.Fault.At, "s"))
	}
	value := formatAmount(t.Result, unit)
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
		numbers = append(numbers, in.Name+" "+strings.ReplaceAll(formatAmount(in.Value, in.Unit), " ", "\u00a0"))
	}
	if len(numbers) > 0 {
		render.WriteHangingIndent(out, "        ", strings.Join(numbers, "; "), width)
	}
}

// formatAmount formats a value with its unit.
func formatAmount(value float64, unit string) string {
	switch unit {
	case "records":
		if value == 1 {
			return "1 record"
		}
		return result.FormatNumber(value) + " records"
	case "1/s":
		return result.FormatNumber(value) + "/s"
	}
	return result.FormatQuantity(value, unit)
}
