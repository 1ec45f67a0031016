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
	Scenario    string            `json:"scenario"`
	SHA256      string            `json:"spec_sha256"`
	Doubts      []string          `json:"doubts,omitempty"` // what the scenario's files may mean instead
	Assumptions []string          `json:"assumptions"`
	Parts       []guarantee.Part  `json:"parts,omitempty"` // faults that are bounded by themselves
	Bounds      []guarantee.Bound `json:"bounds"`
	Volumes     []guarantee.Bound `json:"volumes"` // of steady load, a broker on average
	Drains      []guarantee.Bound `json:"drains"`  // lag.drain, by group
}

// Of computes the bounds of spec.
func Of(spec *scenario.Spec) Report {
	r := Report{
		Scenario: spec.Name, SHA256: spec.SHA256, Doubts: spec.Doubts(), Assumptions: guarantee.Assumptions(),
		Parts: guarantee.Parts(spec), Bounds: guarantee.Bounds(spec), Volumes: plan.Volumes(spec), Drains: []guarantee.Bound{},
	}
	if note := spec.CompressionNote(); note != "" {
		r.Assumptions = append(r.Assumptions, note)
	}
	for i := range spec.Groups {
		r.Drains = append(r.Drains, guarantee.Unknown("lag.drain{group="+spec.Groups[i].Name+"}", "s"))
	}
	return r
}

// Text sets the bounds out: each with its terms below it, and below each term
// the formula and the numbers in it.
func (r *Report) Text(width int) []byte {
	var out bytes.Buffer
	fmt.Fprintf(&out, "%s: upper bounds\n", r.Scenario)
	for _, doubt := range r.Doubts {
		render.Hang(&out, "warning: ", doubt, width)
	}
	section := func(title string, bounds []guarantee.Bound) {
		fmt.Fprintf(&out, "\n%s\n", title)
		for i := range bounds {
			writeBound(&out, &bounds[i], width)
		}
	}
	section("IN ANY RUN, AT MOST", r.Bounds)
	section("MOVED AND KEPT BY A BROKER AT THE PEAK, ON AVERAGE", r.Volumes)
	out.WriteString("\nTHIS HOLDS AS LONG AS\n")
	for _, a := range r.Assumptions {
		render.Hang(&out, "  - ", a, width)
	}
	return out.Bytes()
}

// writeBound writes one bound and its terms.
func writeBound(out *bytes.Buffer, b *guarantee.Bound, width int) {
	head := fmt.Sprintf("%-28s ", b.Metric)
	switch {
	case !b.Known:
		render.Hang(out, head, "no bound: "+b.None, width)
	case b.Why != "":
		render.Hang(out, head, amount(b.Value, b.Unit)+": "+b.Why, width)
	default:
		render.Hang(out, head, amount(b.Value, b.Unit), width)
	}
	for i := range b.Terms {
		if t := &b.Terms[i]; t.None == "" || t.None != b.None {
			writeTerm(out, t, b.Unit, width)
		}
	}
}

// writeTerm writes a term: what it is, what it comes to, and how.
func writeTerm(out *bytes.Buffer, t *guarantee.Term, unit string, width int) {
	name := t.Name
	if t.Of != "" {
		name += ", " + t.Of
	}
	if t.Fault != nil {
		name += fmt.Sprintf(", %s at %s", t.Fault.Kind, result.Quantity(t.Fault.At, "s"))
	}
	value := amount(t.Result, unit)
	if t.None != "" {
		value = "no bound: " + t.None
	}
	render.Hang(out, "  "+name+": ", value, width)
	if len(t.Inputs) == 0 && t.None != "" {
		return
	}
	render.Hang(out, "      = ", t.Formula, width)
	numbers := make([]string, 0, len(t.Inputs))
	for _, in := range t.Inputs {
		// Words of one number stay together where the line allows it.
		numbers = append(numbers, in.Name+" "+strings.ReplaceAll(amount(in.Value, in.Unit), " ", "\u00a0"))
	}
	if len(numbers) > 0 {
		render.Hang(out, "        ", strings.Join(numbers, "; "), width)
	}
}

// amount writes a value with its unit.
func amount(value float64, unit string) string {
	switch unit {
	case "records":
		if value == 1 {
			return "1 record"
		}
		return result.Number(value) + " records"
	case "1/s":
		return result.Number(value) + "/s"
	}
	return result.Quantity(value, unit)
}
