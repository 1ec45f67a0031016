package render

import (
	"fmt"
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare/gate"
)

// WriteCheckReport writes the result of `kafkasim check` as text: one line per scenario, followed
// by the findings that need attention. No line exceeds options.Width. It fails only if writing to w
// fails.
func WriteCheckReport(w io.Writer, r *gate.Report, options TerminalOptions) error {
	width := options.Width
	if width == 0 {
		width = defaultWidth
	}
	p := printer{terminalWidth: min(max(width, minWidth), maxWidth), useColour: options.UseColour}
	for i := range r.Scenarios {
		p.writeCheckedScenario(&r.Scenarios[i])
	}
	if len(r.Scenarios) > 1 {
		p.writeLine("")
		p.writeParagraph("", styleBold, result.FormatCount(len(r.Scenarios), "scenario")+": "+formatScenarioCountsByState(r))
	}
	for _, note := range r.Notes {
		p.writeParagraph("", styleFaint, sanitizeLine(note))
	}
	if _, err := io.WriteString(w, p.out.String()); err != nil {
		return fmt.Errorf("writing what was checked: %w", err)
	}
	return nil
}

// checkStateColumnWidth is the width, including padding, of the column that shows each scenario's
// outcome in `kafkasim check`, such as "ok" or "worse".
const checkStateColumnWidth = 11

func (p *printer) writeCheckedScenario(c *gate.ScenarioReport) {
	state := c.State()
	label := state.String() + spaces(checkStateColumnWidth-len(state.String()))
	heading := sanitizeLine(c.Name)
	if details := describeCheckedScenario(c); details != "" {
		heading += ": " + details
	}
	p.writeCheckInputWarnings(c)
	p.writeParagraph(label, checkStateStyle(state), heading)
	if c.IsInvalid {
		return // Skip the findings, because the CLI prints the errors of an invalid scenario separately.
	}
	for i := range c.Findings {
		f := &c.Findings[i]
		if state == gate.StateOK && f.Severity == gate.SeverityInfo && f.Detail == "" {
			continue // Skip informational findings of a passing scenario; the CI job summary lists them.
		}
		if f.Severity == gate.SeverityWarning {
			continue // Skip warnings, because writeCheckInputWarnings has already written them.
		}
		text := sanitizeLine(f.Message)
		if f.Severity == gate.SeverityPreexisting {
			text = "known: " + text
		}
		if f.Detail != "" {
			text += " (" + sanitizeLine(f.Detail) + ")"
		}
		p.writeParagraph(spaces(checkStateColumnWidth)+"- ", styleNormal, text)
	}
}

// writeCheckInputWarnings writes the name of a scenario in `kafkasim check`, followed by any
// warnings about possibly misinterpreted input files. It is called before the scenario's verdict is
// written.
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

func checkStateStyle(s gate.CheckState) style {
	switch s {
	case gate.StateOK, gate.StateNew:
		return styleSuccess
	case gate.StateInconclusive:
		return styleWarning
	case gate.StateRegressed, gate.StateInvalid:
		return styleError
	}
	return styleNormal
}

// describeCheckedScenario describes a scenario's outcome in `kafkasim check`: how many objectives
// pass, the number of runs, and whether the scenario is unchanged from the stored baseline or
// missing from it.
func describeCheckedScenario(c *gate.ScenarioReport) string {
	if c.IsInvalid {
		return ""
	}
	var parts []string
	if c.TotalObjectiveCount > 0 {
		parts = append(parts, fmt.Sprintf("%d of %s", c.PassedObjectiveCount, result.FormatCount(c.TotalObjectiveCount, "objective")))
	}
	if c.RunCount > 0 {
		parts = append(parts, result.FormatCount(c.RunCount, "run"))
	}
	if c.IsUnchanged {
		parts = append(parts, "no change that counts")
	}
	if c.IsNew {
		parts = append(parts, "not in the baseline")
	}
	return strings.Join(parts, ", ")
}

// formatScenarioCountsByState returns the number of checked scenarios in each state, as in "2 worse, 10 ok".
func formatScenarioCountsByState(r *gate.Report) string {
	var parts []string
	for _, state := range []gate.CheckState{gate.StateInvalid, gate.StateRegressed, gate.StateInconclusive, gate.StateNew, gate.StateOK} {
		if n := r.CountScenariosInState(state); n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, state))
		}
	}
	return strings.Join(parts, ", ")
}
