package checkpage

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/check/gate"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// WriteCheckReport writes the result of `kafkasim check` as text: the verdict, and one line per
// scenario with the findings that need attention. No line exceeds options.Width. It fails only if
// writing to w fails.
func WriteCheckReport(w io.Writer, r *gate.Report, options render.TerminalOptions) error {
	return checkReport(r, checkOutcomes(r, false), checkNotes(r)).WriteTerminal(w, options)
}

// maxJobSummaryBytes limits the size of a CI job summary. GitHub Actions accepts 1 MiB per workflow
// step.
const maxJobSummaryBytes = 1<<20 - 32768

// WriteCheckMarkdown writes the result of `kafkasim check` as a CI job summary, with all findings.
// Scenarios and notes that do not fit in maxJobSummaryBytes are omitted, and only the number of
// omitted scenarios is shown. It fails only if writing to w fails.
func WriteCheckMarkdown(w io.Writer, r *gate.Report) error {
	outcomes := checkOutcomes(r, true)
	size := 0
	var notes []string
	for i := range outcomes {
		entrySize := len(outcomes[i].Markdown()) + 1
		if size+entrySize > maxJobSummaryBytes {
			notes = []string{format.Count(len(outcomes)-i, "scenario") + " left out: the summary would be too long."}
			outcomes = outcomes[:i]
			break
		}
		size += entrySize
	}
	for _, note := range checkNotes(r) {
		if noteSize := len(render.EscapeMarkdown(note)) + 2; size+noteSize < maxJobSummaryBytes+2048 {
			notes = append(notes, note)
			size += noteSize
		}
	}
	return checkReport(r, outcomes, notes).WriteMarkdown(w)
}

// checkNotes returns the report's notes, and states which failures its yearly results cover. Scenarios that cover the
// same failures share a note.
func checkNotes(r *gate.Report) []string {
	var coverages []string
	names := map[string][]string{}
	for i := range r.Scenarios {
		c := &r.Scenarios[i]
		if c.Coverage != "" && names[c.Coverage] == nil {
			coverages = append(coverages, c.Coverage)
		}
		names[c.Coverage] = append(names[c.Coverage], c.Name)
	}
	notes := slices.Clone(r.Notes)
	for _, coverage := range coverages {
		notes = append(notes, "A yearly estimate was made for "+format.Names("scenario", names[coverage])+". "+coverage)
	}
	return notes
}

func checkReport(r *gate.Report, outcomes render.OutcomeList, notes []string) *render.Document {
	return &render.Document{
		Title: "Result of kafkasim check", Verdict: checkVerdict(r),
		Sections: append(checkedYears(r), []render.Section{
			render.NewSection("", outcomes),
			explainMetrics(outcomes),
			checkedOverviews(r),
			{Blocks: render.Paragraphs(render.FaintParagraph, notes...)},
			{
				Visibility: render.InPagesOnly,
				Blocks: []render.Block{
					render.Paragraph{Label: "Baseline: ", Style: render.StyleFaint, Text: r.BaselinePath},
				},
			},
		}...),
	}
}

var dottedNameRegex = regex.Lazy(`[a-z_]+(\.[a-z_]+)+`)

// explainMetrics returns the meaning of the first few metrics that the findings name.
func explainMetrics(outcomes render.OutcomeList) render.Section {
	const maxMetrics = 6
	var names []string
	for i := range outcomes {
		for _, note := range outcomes[i].Notes {
			names = append(names, dottedNameRegex().FindAllString(note.Text+" "+note.Detail, -1)...)
		}
	}

	var lines []string
	for _, name := range lists.Distinct(names) {
		if m, isMetric := scenario.MetricByName(name); isMetric && len(lines) < maxMetrics {
			meaning, _, _ := strings.Cut(m.Description, ";")
			lines = append(lines, name+": "+meaning)
		}
	}
	return render.NewSection("", render.Bullets(render.StyleFaint, lines...))
}

// checkedOverviews has the tables of topics and groups for the first few scenarios that have changed.
func checkedOverviews(r *gate.Report) render.Section {
	const maxScenarios = 3
	all := render.Section{Visibility: render.InPagesOnly}
	for _, c := range r.ScenariosWorstFirst() {
		if c.Result == nil || len(all.Blocks) == maxScenarios {
			continue
		}
		all.Blocks = append(all.Blocks, render.OverviewSection(c.Name, c.Result))
	}
	return all
}

// checkVerdict states whether the check passes. The worst state of any scenario decides.
func checkVerdict(r *gate.Report) render.Verdict {
	count := func(state gate.CheckState, singular, plural string) string {
		n := r.CountScenariosInState(state)
		if n > 1 {
			singular = plural
		}
		return fmt.Sprintf("%d of %s %s.", n, format.Count(len(r.Scenarios), "scenario"), singular)
	}
	known := r.CountFindings(gate.SeverityPreexisting)
	v := render.Verdict{Headline: "The check passes.", Style: render.StyleSuccess}
	switch {
	case r.CountScenariosInState(gate.StateInvalid) > 0:
		v = render.NewVerdict(render.StyleError,
			"The check fails: "+count(gate.StateInvalid, "is invalid", "are invalid"), "")
	case r.CountScenariosInState(gate.StateRegressed) > 0:
		v = render.NewVerdict(render.StyleError,
			"The check fails: "+count(gate.StateRegressed, "has a new problem", "have new problems"), "")
	case r.LacksRequiredRuns():
		v = render.NewVerdict(render.StyleError, "The check fails: no run finished within the time limit.", "")
	case r.CountScenariosInState(gate.StateInconclusive) > 0 && slices.ContainsFunc(r.Scenarios, hasHardwareGuess):
		v = render.NewVerdict(render.StyleWarning,
			"The default hardware is the bottleneck, so the check is inconclusive.", "")
	case r.CountScenariosInState(gate.StateInconclusive) > 0:
		undecided := count(gate.StateInconclusive, "has no verdict yet", "have no verdict yet")
		v = render.NewVerdict(render.StyleWarning, "The check is inconclusive: "+undecided, "")
	case known > 0 && r.IsUpdate:
		v = render.NewVerdict(render.StyleWarning, "The new baseline accepts "+format.Count(known, "problem")+".", "")
	case known > 0:
		v.Headline = "The check passes, with " + format.Count(known, "problem") + " that the baseline has too."
	}
	if len(r.Scenarios) > 1 {
		v.Details = format.Count(len(r.Scenarios), "scenario") + ": " + formatScenarioCountsByState(r) + "."
	}
	if reason := describeMissingVerdict(r); reason != "" {
		v.Details = strings.TrimSpace(v.Details + " " + reason)
	}
	v.Notice = render.CaveatNotice(r.CountFindings(gate.SeverityWarning))
	return v
}

// describeMissingVerdict returns the first reason why the check is inconclusive. It returns "" if the check is
// conclusive, or if the headline has the reason.
func describeMissingVerdict(r *gate.Report) string {
	if r.CountScenariosInState(gate.StateInconclusive) == 0 || slices.ContainsFunc(r.Scenarios, hasHardwareGuess) {
		return ""
	}
	worst := r.ScenariosWorstFirst()[0]
	if worst.State() != gate.StateInconclusive {
		return ""
	}

	i := slices.IndexFunc(worst.Findings, func(f gate.Finding) bool { return f.Severity == gate.SeverityInconclusive })
	label := "Reason: "
	if count := r.CountFindings(gate.SeverityInconclusive); count > 1 {
		label = fmt.Sprintf("First of %d reasons: ", count)
	}
	return label + strings.TrimSuffix(worst.Findings[i].Message, ".") + "."
}

func hasHardwareGuess(c gate.ScenarioReport) bool { return c.HardwareGuess != nil }

// checkOutcomes lists the checked scenarios, worst first. Unless showsAllFindings is set, it omits
// the plain informational findings of a passing scenario, and the errors of an invalid scenario,
// which the command prints separately.
func checkOutcomes(r *gate.Report, showsAllFindings bool) (list render.OutcomeList) {
	for _, c := range r.ScenariosWorstFirst() {
		state := c.State()
		o := render.Outcome{
			Label: state.String(), Style: stateStyles[state], Name: c.Name, Evidence: describeCheckedScenario(&c),
		}
		if c.IsNew && state == gate.StateRegressed { // There is nothing to be worse than.
			o.Label = "fails"
		}
		for _, f := range c.Findings {
			isRoutine := state == gate.StateOK && f.Severity == gate.SeverityInfo && f.Detail == ""
			if showsAllFindings || f.Severity == gate.SeverityWarning || (!c.IsInvalid && !isRoutine) {
				o.Notes = append(o.Notes, checkFindingNote(f))
			}
		}
		list = append(list, o)
	}
	return list
}

func checkFindingNote(f gate.Finding) render.OutcomeNote {
	note := render.OutcomeNote{
		Text:    f.Text(),
		Detail:  f.Detail,
		IsMinor: f.Severity < gate.SeverityInconclusive && f.Severity != gate.SeverityWarning,
	}
	if f.Severity == gate.SeverityPreexisting {
		note.Text = "known: " + note.Text
	}
	return note
}

var stateStyles = map[gate.CheckState]render.Style{
	gate.StateOK:           render.StyleSuccess,
	gate.StateNew:          render.StyleSuccess,
	gate.StateUnmet:        render.StyleWarning,
	gate.StateInconclusive: render.StyleWarning,
	gate.StateRegressed:    render.StyleError,
	gate.StateInvalid:      render.StyleError,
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
		parts = append(parts,
			fmt.Sprintf("%d of %s met", c.PassedObjectiveCount, format.Count(c.TotalObjectiveCount, "objective")))
	}
	if c.RunCount > 0 {
		parts = append(parts, format.Count(c.RunCount, "run"))
	}
	if c.IsUnchanged {
		parts = append(parts, "unchanged")
	}
	if c.IsNew {
		parts = append(parts, "no earlier version to compare with")
	}
	return strings.Join(parts, ", ")
}

// formatScenarioCountsByState returns the number of checked scenarios in each state, as in "2 worse, 10 ok".
func formatScenarioCountsByState(r *gate.Report) string {
	var parts []string
	for _, state := range []gate.CheckState{
		gate.StateInvalid, gate.StateRegressed, gate.StateInconclusive, gate.StateUnmet, gate.StateNew, gate.StateOK,
	} {
		if n := r.CountScenariosInState(state); n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, state))
		}
	}
	return strings.Join(parts, ", ")
}
