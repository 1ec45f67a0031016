package render

import (
	"fmt"
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare/gate"
)

// WriteCheckReport writes the result of `kafkasim check` as text: one line per scenario, followed
// by the findings that need attention. No line exceeds the width. It fails only if writing to w
// fails.
func WriteCheckReport(w io.Writer, r *gate.Report, options TerminalOptions) error {
	width := options.Width
	if width == 0 {
		width = defaultWidth
	}
	p := printer{width: min(max(width, minWidth), maxWidth), colour: options.Colour}
	for i := range r.Scenarios {
		p.writeCheckCase(&r.Scenarios[i])
	}
	if len(r.Scenarios) > 1 {
		p.writeLine("")
		p.writeParagraph("", styleBold, result.Plural(len(r.Scenarios), "scenario")+": "+formatStateCounts(r))
	}
	for _, note := range r.Notes {
		p.writeParagraph("", styleFaint, sanitizeLine(note))
	}
	if _, err := io.WriteString(w, p.out.String()); err != nil {
		return fmt.Errorf("writing what was checked: %w", err)
	}
	return nil
}

// stateColumnWidth is the width of the column that shows a scenario's check state, including
// padding.
const stateColumnWidth = 11

func (p *printer) writeCheckCase(c *gate.ScenarioReport) {
	state := c.State()
	label := state.String() + spaces(stateColumnWidth-len(state.String()))
	heading := sanitizeLine(c.Name)
	if details := describeCheckCase(c); details != "" {
		heading += ": " + details
	}
	p.writeCheckInputWarnings(c)
	p.writeParagraph(label, stateStyle(state), heading)
	if c.IsInvalid {
		return // the command prints the invalid lines itself
	}
	for i := range c.Findings {
		f := &c.Findings[i]
		if state == gate.OK && f.Severity == gate.SeverityInfo && f.Detail == "" {
			continue // improvements are informational and appear in the CI job summary
		}
		if f.Severity == gate.SeverityWarning {
			continue // input warnings were already written before the verdict
		}
		text := sanitizeLine(f.Message)
		if f.Severity == gate.SeverityKnown {
			text = "known: " + text
		}
		if f.Detail != "" {
			text += " (" + sanitizeLine(f.Detail) + ")"
		}
		p.writeParagraph(spaces(stateColumnWidth)+"- ", styleNormal, text)
	}
}

// writeCheckInputWarnings writes a scenario's name and its warnings about possibly misinterpreted
// input files. They precede the scenario's verdict.
func (p *printer) writeCheckInputWarnings(c *gate.ScenarioReport) {
	nameWritten := false
	for i := range c.Findings {
		if f := &c.Findings[i]; f.Severity == gate.SeverityWarning {
			if !nameWritten {
				p.writeParagraph("", styleNormal, sanitizeLine(c.Name)+":")
			}
			nameWritten = true
			p.writeParagraph("  - ", styleWarning, sanitizeLine(f.Message))
		}
	}
}

func stateStyle(s gate.State) style {
	switch s {
	case gate.OK, gate.NewScenario:
		return styleSuccess
	case gate.Inconclusive:
		return styleWarning
	case gate.Regressed, gate.Invalid:
		return styleError
	}
	return styleNormal
}

// describeCheckCase returns how many of a checked scenario's objectives pass, its run count, and
// how it relates to the baseline.
func describeCheckCase(c *gate.ScenarioReport) string {
	if c.IsInvalid {
		return ""
	}
	var parts []string
	if c.TotalObjectives > 0 {
		parts = append(parts, fmt.Sprintf("%d of %s", c.PassedObjectives, result.Plural(c.TotalObjectives, "objective")))
	}
	if c.Runs > 0 {
		parts = append(parts, result.Plural(c.Runs, "run"))
	}
	if c.IsUnchanged {
		parts = append(parts, "no change that counts")
	}
	if c.IsNew {
		parts = append(parts, "not in the baseline")
	}
	return strings.Join(parts, ", ")
}

// formatStateCounts returns the number of checked scenarios in each state, as in "2 worse, 10 ok".
func formatStateCounts(r *gate.Report) string {
	var parts []string
	for _, state := range []gate.State{gate.Invalid, gate.Regressed, gate.Inconclusive, gate.NewScenario, gate.OK} {
		if n := r.CountInState(state); n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, state))
		}
	}
	return strings.Join(parts, ", ")
}
