package render

import (
	"fmt"
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/reports/compare/gate"
	"github.com/kafkasim/kafkasim/models/result"
)

// Gate writes what came of a check: a line for each scenario, and details where a reader is
// needed. No line is longer than the width. The only errors are w's.
func Gate(w io.Writer, r *gate.Report, options TerminalOptions) error {
	width := options.Width
	if width == 0 {
		width = defaultWidth
	}
	p := page{width: min(max(width, leastWidth), mostWidth), colour: options.Colour}
	for i := range r.Cases {
		p.gateCase(&r.Cases[i])
	}
	if len(r.Cases) > 1 {
		p.line("")
		p.paragraph("", bold, result.Counted(len(r.Cases), "scenario")+": "+gateSummary(r))
	}
	for _, note := range r.Notes {
		p.paragraph("", faint, clean(note))
	}
	if _, err := io.WriteString(w, p.out.String()); err != nil {
		return fmt.Errorf("writing what was checked: %w", err)
	}
	return nil
}

// gateLead is how wide a state is, with what stands behind it.
const gateLead = 11

func (p *page) gateCase(c *gate.Case) {
	state := c.State()
	lead := state.String() + pad(gateLead-len(state.String()))
	words := clean(c.Name)
	if about := gateAbout(c); about != "" {
		words += ": " + about
	}
	p.gateDoubts(c)
	p.paragraph(lead, stateStyle(state), words)
	if c.Broken {
		return // the command shows the lines themselves
	}
	for i := range c.Findings {
		f := &c.Findings[i]
		if state == gate.Holds && f.Weight == gate.Told && f.Detail == "" {
			continue // what got better is good to know, and in the summary
		}
		if f.Weight == gate.Doubtful {
			continue // shown before the verdict
		}
		text := clean(f.Words)
		if f.Weight == gate.Known {
			text = "known: " + text
		}
		if f.Detail != "" {
			text += " (" + clean(f.Detail) + ")"
		}
		p.paragraph(pad(gateLead)+"- ", normal, text)
	}
}

// gateDoubts writes the warnings that precede a scenario's verdict, below the scenario's name.
func (p *page) gateDoubts(c *gate.Case) {
	named := false
	for i := range c.Findings {
		if f := &c.Findings[i]; f.Weight == gate.Doubtful {
			if !named {
				p.paragraph("", normal, clean(c.Name)+":")
			}
			named = true
			p.paragraph("  - ", unsure, clean(f.Words))
		}
	}
}

func stateStyle(s gate.State) style {
	switch s {
	case gate.Holds, gate.New:
		return good
	case gate.Unsettled:
		return unsure
	case gate.Worse, gate.Broken:
		return bad
	}
	return normal
}

// gateAbout says how many objectives hold, and in how many runs.
func gateAbout(c *gate.Case) string {
	if c.Broken {
		return ""
	}
	var parts []string
	if c.Of > 0 {
		parts = append(parts, fmt.Sprintf("%d of %s", c.Holding, result.Counted(c.Of, "objective")))
	}
	if c.Runs > 0 {
		parts = append(parts, result.Counted(c.Runs, "run"))
	}
	if c.Same {
		parts = append(parts, "no change that counts")
	}
	if c.New {
		parts = append(parts, "not in the baseline")
	}
	return strings.Join(parts, ", ")
}

// gateSummary counts the states: "2 worse, 10 ok".
func gateSummary(r *gate.Report) string {
	var parts []string
	for _, state := range []gate.State{gate.Broken, gate.Worse, gate.Unsettled, gate.New, gate.Holds} {
		if n := r.Count(state); n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, state))
		}
	}
	return strings.Join(parts, ", ")
}
