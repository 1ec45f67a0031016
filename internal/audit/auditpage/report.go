package auditpage

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/internal/audit"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// WriteAudit writes the result of `kafkasim audit` as text.
func WriteAudit(w io.Writer, r *audit.Report, options render.TerminalOptions) error {
	options.Footer = "Add --full to see all findings in detail, the assumptions and the notes."
	d := Report(r)
	if len(r.Findings) > 0 {
		d.Sections = append(d.Sections, render.NewSection("", render.PlainParagraph("Rules: "+audit.RulesURL)))
	}
	return d.WriteTerminal(w, options)
}

// maxListedItems is the number of locations, commands or notes after which a list is shortened.
const maxListedItems = 6

const (
	moreWithFull   = "Add --full to see %d more."
	undecidedTitle = "Unknowns that could hide a critical finding"
)

// Report returns the document of an audit. The short terminal output has only what needs an action or follows from the
// user's input. The rest is in the full output and the pages.
func Report(r *audit.Report) *render.Document {
	groups, others := splitGroups(r)
	d := &render.Document{
		Title:    "Kafka audit",
		Verdict:  auditVerdict(r, groups),
		Metadata: []string{"simulated", "kafkasim " + r.Version},
		HasPaths: true,
	}
	d.KeyFigures = []render.KeyFigure{
		{Label: "Critical findings", Value: strconv.Itoa(countBySeverity(groups, audit.Critical))},
		{
			Label: "Warnings",
			Value: strconv.Itoa(countBySeverity(groups, audit.Warning)),
			Note:  "apart from library defaults",
		},
		{Label: "Unknown settings", Value: strconv.Itoa(len(r.Undecided)), Note: "that could hide a finding"},
	}
	d.Lead = []render.Block{environmentLines(r, others)}
	isMinor := func(g audit.Group) bool {
		return g.IsProduction && (g.Findings[0].Severity == audit.Info || isLibraryDefault(g))
	}
	var minor []audit.Group
	for i, g := range groups {
		shown := render.InTerminalOnly
		if isMinor(g) {
			shown = render.InFullTerminalOnly
			minor = append(minor, g)
		}
		d.Sections = append(d.Sections,
			render.Section{Visibility: shown, Blocks: []render.Block{findingLines(r, g, false)}},
			render.Section{
				ID:         "finding-" + strconv.Itoa(i+1),
				Title:      g.Title,
				Visibility: render.InPagesOnly,
				Blocks:     []render.Block{findingLines(r, g, true)},
			})
	}
	d.Sections = slices.Concat(d.Sections,
		listSections("undecided", undecidedTitle, render.StyleWarning, r.Undecided, r.Undecided),
		[]render.Section{{
			Title: "Minor findings", Visibility: render.InShortOutputOnly,
			Blocks: []render.Block{minorFindingLines(minor)},
		}},
		listSections("accepted", "Accepted", render.StyleNormal, describeAccepted(r), describeAccepted(r)),
		[]render.Section{otherFindingsSection(others)}, failureSections(r), auditCostSections(r),
		listSections("assumptions", "Assumptions", render.StyleNormal, nil, r.Assumptions),
		listSections("notes", "Notes", render.StyleNormal, r.ActionNotes, r.Notes),
	)
	d.Sections[len(d.Sections)-1].IsCollapsed = true
	return d
}

// listSections returns the sections of a list for the short output, and for the others.
func listSections(id, title string, s render.Style, brief, all []string) []render.Section {
	return []render.Section{
		{
			Title: title, Visibility: render.InShortOutputOnly,
			Blocks: []render.Block{render.Bullets(s, shorten(brief, moreWithFull)...)},
		},
		{
			ID: id, Title: title, Visibility: render.InFullOutputAndPages,
			Blocks: []render.Block{render.Bullets(s, all...)},
		},
	}
}

func briefOutcomes(r *audit.Report) []audit.Outcome {
	return slices.DeleteFunc(slices.Clone(r.Failures), func(o audit.Outcome) bool { return !o.IsBrief })
}

func failureSections(r *audit.Report) []render.Section {
	title := "Ordinary failures" + inFirstEnvironment(r)
	brief := briefOutcomes(r)
	return []render.Section{
		{
			Title:      title,
			Visibility: render.InShortOutputOnly,
			Blocks: []render.Block{
				failureTable(brief, len(brief) > 0 && brief[0].IsLagKnown), failureAlerts(brief),
			},
		},
		{
			ID:         "failures",
			Title:      title,
			Visibility: render.InFullOutputAndPages,
			Blocks:     []render.Block{failureTable(r.Failures, true), failureAlerts(r.Failures)},
		},
	}
}

func auditCostSections(r *audit.Report) []render.Section {
	c := r.Cost
	if c == nil {
		return nil
	}
	brief := []string{c.Summary}
	all := slices.Concat(brief, c.Savings, []string{strings.Join(c.Assumptions, " ")})
	if len(r.Environments) > 0 && slices.Contains(r.Environments[0].Undefined, "cluster") {
		brief = nil
	}
	return listSections("cost", "Cost"+inFirstEnvironment(r)+" (calculated, not simulated)", render.StyleNormal, brief,
		all)
}

func isLibraryDefault(g audit.Group) bool {
	return !slices.ContainsFunc(g.Findings, func(f *audit.Finding) bool { return f.DefaultEffect == "" })
}

// minorFindingLines gives each finding one line. The warnings about the same default of libraries share a line.
func minorFindingLines(groups []audit.Group) (lines render.SummaryList) {
	var locations [][]string
	for _, g := range groups {
		line := render.SummaryLine{Label: g.Findings[0].Rule, Text: g.Title}
		if isLibraryDefault(g) {
			line.Text = "By default, " + g.Findings[0].DefaultEffect
		}
		if !slices.Contains(lines, line) {
			lines = append(lines, line)
			locations = append(locations, nil)
		}
		i := slices.Index(lines, line)
		locations[i] = append(locations[i], locationsOf(g)...)
	}
	for i, all := range locations {
		if len(all) > 0 {
			lines[i].Text += " (" + format.List(format.Abbreviate(all, 1, 1)) + ")"
		}
	}
	return lines
}

func locationsOf(g audit.Group) (locations []string) {
	for _, f := range g.Findings {
		if f.File != "" {
			locations = append(locations, f.Location().String())
		}
	}
	return slices.Compact(locations)
}

func shorten(all []string, format string) []string {
	if len(all) <= maxListedItems+1 {
		return all
	}
	return append(slices.Clone(all[:maxListedItems]), fmt.Sprintf(format, len(all)-maxListedItems))
}

// countBySeverity counts the findings of a severity, apart from the warnings about libraries' defaults.
func countBySeverity(groups []audit.Group, s audit.Severity) int {
	return stats.CountFunc(groups, func(g audit.Group) bool {
		return g.Findings[0].Severity == s && !isLibraryDefault(g)
	})
}

// describeCritical summarizes the critical findings. An incompatible client fails without any fault.
func describeCritical(r *audit.Report) string {
	const failure, client = "one ordinary failure can lose records or stop writes", "a client library does not work " +
		"with this version of Kafka"
	var problems []string
	for i := range r.Findings {
		problem := failure
		if r.Findings[i].Rule == audit.ClientVersionRule {
			problem = client
		}
		if r.Findings[i].Severity == audit.Critical && !slices.Contains(problems, problem) {
			problems = append(problems, problem)
		}
	}
	return format.Capitalize(strings.Join(problems, ", and "))
}

// describeCriticalCount counts the critical findings, and their locations if some have several.
func describeCriticalCount(groups []audit.Group) string {
	count := countBySeverity(groups, audit.Critical)
	places := 0
	for _, g := range groups {
		if g.Findings[0].Severity == audit.Critical {
			places += len(locationsOf(g))
		}
	}
	if places > count {
		return format.Count(count, "critical finding") + " in " + format.Count(places, "place")
	}
	return format.Count(count, "critical finding")
}

func auditVerdict(r *audit.Report, groups []audit.Group) render.Verdict {
	count := func(s audit.Severity) int { return countBySeverity(groups, s) }
	details := ""
	if n := count(audit.Warning); n > 0 {
		details = "The audit also has " + format.Count(n, "warning") + "."
	}
	switch {
	case count(audit.Critical) > 0:
		return render.NewVerdict(render.StyleError, describeCritical(r)+": "+describeCriticalCount(groups)+".", details)
	case hasNoProduction(r):
		return render.NewVerdict(render.StyleWarning,
			"The audit is inconclusive: the files define no production environment.", "")
	case len(r.Undecided) > 0 && r.Checked == "":
		return render.NewVerdict(render.StyleWarning,
			"The audit is inconclusive: no cluster, topic or client of production was read.", details)
	case len(r.Undecided) > 0:
		return render.NewVerdict(render.StyleWarning,
			"The audit is inconclusive: there is no critical finding, but some settings are unknown.", details)
	case slices.ContainsFunc(r.Accepted, func(a audit.AcceptedFinding) bool { return a.Severity == audit.Critical }):
		return render.NewVerdict(render.StyleSuccess, "There is no critical finding besides the accepted ones.",
			details)
	case slices.ContainsFunc(r.Findings, func(f audit.Finding) bool { return f.Rule == audit.DiskSpaceRule }):
		return render.NewVerdict(render.StyleWarning,
			"The disks may fill up at this traffic, which would stop the brokers.", "There is no critical finding.")
	}
	passed := "No critical finding in " + r.Checked
	details = strings.TrimSpace(describeScope(r) + " " + details)
	if slices.ContainsFunc(r.Findings, func(f audit.Finding) bool {
		return f.Rule == audit.SocketTimeoutRule && f.Severity == audit.Warning
	}) {
		// That finding reports the stall.
		return render.NewVerdict(render.StyleSuccess, passed+".", details)
	}
	// A failover takes at most a request timeout (30 s) and a broker session timeout (9 s), by default.
	longest := audit.Outcome{StallSeconds: 45}
	for _, o := range briefOutcomes(r) {
		if o.StallSeconds > longest.StallSeconds {
			longest = o
		}
	}
	if longest.Failure != "" {
		headline := passed + ", but writes can stall for " +
			format.ApproximateQuantity(longest.StallSeconds, "s") + " (" + longest.Failure + ")."
		const hint = "To find the cause, save the scenario with --write, " +
			"and run `kafkasim check FILE --faults standard`."
		return render.NewVerdict(render.StyleWarning, headline, hint+render.PrefixIfAny(" ", details))
	}
	return render.NewVerdict(render.StyleSuccess, passed+".", details)
}

// findingLines describes a finding. The terminal has each location on a line of its own, and a page has them in one.
func findingLines(r *audit.Report, g audit.Group, isForPage bool) render.SummaryList {
	first := g.Findings[0]
	titleStyle := map[audit.Severity]render.Style{
		audit.Critical: render.StyleError, audit.Warning: render.StyleWarning,
	}[first.Severity]
	lines := render.SummaryList{{Label: format.Capitalize(string(first.Severity)), Text: g.Title, Style: titleStyle}}
	if isForPage { // The heading has the title.
		lines[0].Label, lines[0].Text = "Severity", lines[0].Label
	}
	add := func(label string, texts ...string) {
		if isForPage && len(texts) > 0 {
			texts = []string{strings.Join(texts, ", ")}
		}
		for _, text := range texts {
			lines = append(lines, render.SummaryLine{Label: label, Text: text})
		}
	}
	commands := lists.FlatMap(g.Findings, func(f *audit.Finding) []string { return f.Commands })
	if hasSeveralEnvironments(r) {
		add("In", format.CommaList(g.Environments, maxListedItems, maxListedItems-1))
	}
	add(render.LocationLabel, shorten(locationsOf(g), "and %d more")...)
	if first.Evidence != "" {
		add("Evidence", first.Evidence)
	}
	if first.Fix != "" {
		add("Fix", first.Fix)
	}
	for _, fix := range shorten(g.OtherFixes, "--json lists %d more.") {
		add("Fix", fix)
	}
	add("Also fix", first.AlsoChange...)
	for _, command := range shorten(commands, "# and %d more, which --json lists") {
		lines = append(lines, render.SummaryLine{Label: render.SuggestedFlagLabel, Text: command})
	}
	return append(lines, render.SummaryLine{Label: "Rule", Text: first.Rule, URL: audit.HelpURL(first.Rule)})
}

func failureTable(outcomes []audit.Outcome, showsLag bool) *render.Table {
	t := &render.Table{
		Title:   "failure",
		Headers: []string{"lost", "failed sends", "write stall"},
	}
	if showsLag {
		t.Headers = append(t.Headers, "lag")
	}
	for _, o := range outcomes {
		t.Rows = append(t.Rows, render.TableRow{Name: o.Failure, Cells: []string{
			format.ApproximateQuantity(o.LostRecords, "records"), format.ApproximateQuantity(o.FailedSends, "records"),
			format.ApproximateQuantity(o.StallSeconds, "s"), format.ApproximateQuantity(o.LagSeconds, "s"),
		}[:len(t.Headers)]})
	}
	return t
}

// failureAlerts lists the user's alerts that fire in each failure.
func failureAlerts(outcomes []audit.Outcome) (list render.BulletList) {
	for _, o := range outcomes {
		if o.HasRules {
			list = append(list, render.Bullet{
				Text: format.Capitalize(o.Failure) + ". Alerts that fire: " +
					cmp.Or(strings.Join(o.Alerts, ", "), "none"),
			})
		}
	}
	return list
}
