package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func (s *session) boundsCommand() *cobra.Command {
	var set []string
	var jsonTo string
	cmd := &cobra.Command{
		Use:   "bounds FILE|NAME",
		Short: "Print upper bounds of what a scenario can cost",
		Long: "Print what a scenario can cost at most, from the scenario alone: 0 where its settings promise\n" +
			"that, and what brokers that fail one at a time can take, with the formula and the numbers in\n" +
			"it. No run goes beyond that. Of the rest nothing is known without a run.\n" +
			"Below stands what a broker moves and keeps.\n\n" +
			"With --json - stdout is the JSON alone.",
		Example: "  kafkasim bounds leader-crash-acks-1\n" +
			"  kafkasim bounds mine.yaml --set producers.playback.config.acks=all",
		Args: arguments(1, 1),
		RunE: func(_ *cobra.Command, args []string) error {
			return s.bounds(args, set, jsonTo)
		},
	}
	setFlag(cmd, &set)
	cmd.Flags().StringVar(&jsonTo, "json", "", "write the bounds as JSON to `FILE`, or to stdout if that is -")
	return cmd
}

// bounds reads a scenario and writes its bounds: the table to stdout, or the JSON
// there instead, or the JSON to its file beside the table.
func (s *session) bounds(names, set []string, jsonTo string) error {
	texts, err := s.texts(names, set)
	if err != nil {
		return err
	}
	specs, err := s.parseAll(texts, text.parseBounded)
	if err != nil {
		return err
	}
	report := boundsOf(specs[0])
	if jsonTo == "-" {
		return s.printJSON(report)
	}
	file, err := s.files.create(jsonTo)
	if err != nil {
		return err
	}
	unwritten := file.commitBy(func(w io.Writer) error { return indentedJSON(w, report) })
	return errors.Join(unwritten, s.print(boundsText(&report, s.width())))
}

// parseBounded parses a scenario that is to be bounded. What keeps several clusters from
// being run keeps nobody from adding up what they move.
func (t text) parseBounded() (*scenario.Spec, []scenario.Problem) {
	spec, problems := t.parse()
	switch {
	case spec == nil || len(problems) > 0 && len(spec.Clusters) == 1:
		return spec, problems
	case len(spec.Clusters) > 1:
		return spec, nil
	}
	return spec, spec.UnsupportedBy(scenario.BatchPlane) // bounds are of what that one does
}

// A boundsReport is what the command says, as JSON has it.
type boundsReport struct {
	Scenario    string            `json:"scenario"`
	SHA256      string            `json:"spec_sha256"`
	Doubts      []string          `json:"doubts,omitempty"` // what the scenario's files may mean instead
	Assumptions []string          `json:"assumptions"`
	Parts       []guarantee.Part  `json:"parts,omitempty"` // faults that are bounded by themselves
	Bounds      []guarantee.Bound `json:"bounds"`
	Volumes     []guarantee.Bound `json:"volumes"` // of steady load, a broker on average
	Drains      []guarantee.Bound `json:"drains"`  // lag.drain, by group
}

func boundsOf(spec *scenario.Spec) boundsReport {
	r := boundsReport{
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

// boundsText sets the bounds out: each with its terms below it, and below each term
// the formula and the numbers in it.
func boundsText(r *boundsReport, width int) []byte {
	var out bytes.Buffer
	fmt.Fprintf(&out, "%s: upper bounds\n", r.Scenario)
	for _, doubt := range r.Doubts {
		hang(&out, "warning: ", doubt, width)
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
		hang(&out, "  - ", a, width)
	}
	return out.Bytes()
}

// writeBound writes one bound and its terms.
func writeBound(out *bytes.Buffer, b *guarantee.Bound, width int) {
	head := fmt.Sprintf("%-28s ", b.Metric)
	switch {
	case !b.Known:
		hang(out, head, "no bound: "+b.None, width)
	case b.Why != "":
		hang(out, head, amount(b.Value, b.Unit)+": "+b.Why, width)
	default:
		hang(out, head, amount(b.Value, b.Unit), width)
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
	hang(out, "  "+name+": ", value, width)
	if len(t.Inputs) == 0 && t.None != "" {
		return
	}
	hang(out, "      = ", t.Formula, width)
	numbers := make([]string, 0, len(t.Inputs))
	for _, in := range t.Inputs {
		// Words of one number stay together where the line allows it.
		numbers = append(numbers, in.Name+" "+strings.ReplaceAll(amount(in.Value, in.Unit), " ", "\u00a0"))
	}
	if len(numbers) > 0 {
		hang(out, "        ", strings.Join(numbers, "; "), width)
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
