package render

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/reports/audit"
	"github.com/kafkasim/kafkasim/sim/format"
)

// WriteAudit writes the result of `kafkasim audit` as text.
func WriteAudit(w io.Writer, r *audit.Report, options TerminalOptions) error {
	options.Footer = "Add --full to see all findings in detail, the assumptions and the notes."
	d := auditReport(r)
	if len(r.Findings) > 0 {
		d.sections = append(d.sections, section{blocks: []block{paragraph{text: "Rules: " + audit.RulesURL}}})
	}
	return d.writeTerminal(w, options)
}

// WriteAuditMarkdown writes the result of `kafkasim audit` as Markdown.
func WriteAuditMarkdown(w io.Writer, r *audit.Report) error { return auditReport(r).writeMarkdown(w) }

// WriteAuditHTML writes the result of `kafkasim audit` as a self-contained HTML page.
func WriteAuditHTML(w io.Writer, r *audit.Report) error { return auditReport(r).writeHTML(w) }

// maxListedItems is the number of locations, commands or notes after which a list is shortened.
const maxListedItems = 6

const (
	moreWithFull   = "Add --full to see %d more."
	undecidedTitle = "Unknowns that could hide a critical finding"
)

// auditReport returns the document of an audit. The short terminal output has only what needs an action or follows from
// the user's input. The rest is in the full output and the pages.
func auditReport(r *audit.Report) *document {
	groups, others := splitGroups(r)
	d := &document{
		title:    "Kafka audit",
		verdict:  auditVerdict(r, groups),
		metadata: []string{"simulated", "kafkasim " + r.Version},
		hasPaths: true,
	}
	d.keyFigures = []keyFigure{
		{label: "Critical findings", value: strconv.Itoa(countBySeverity(groups, audit.Critical))},
		{
			label: "Warnings",
			value: strconv.Itoa(countBySeverity(groups, audit.Warning)),
			note:  "apart from library defaults",
		},
		{label: "Unknown settings", value: strconv.Itoa(len(r.Undecided)), note: "that could hide a finding"},
	}
	d.lead = []block{environmentLines(r, others)}
	isMinor := func(g audit.Group) bool {
		return g.IsProduction && (g.Findings[0].Severity == audit.Info || isLibraryDefault(g))
	}
	var minor []audit.Group
	for i, g := range groups {
		shown := inTerminalOnly
		if isMinor(g) {
			shown = inFullTerminalOnly
			minor = append(minor, g)
		}
		d.sections = append(d.sections, section{visibility: shown, blocks: []block{findingLines(r, g, false)}},
			section{
				id:         "finding-" + strconv.Itoa(i+1),
				title:      g.Title,
				visibility: inPagesOnly,
				blocks:     []block{findingLines(r, g, true)},
			})
	}
	d.sections = slices.Concat(d.sections,
		listSections("undecided", undecidedTitle, styleWarning, r.Undecided, r.Undecided),
		[]section{{title: "Minor findings", visibility: inShortOutputOnly, blocks: []block{minorFindingLines(minor)}}},
		listSections("accepted", "Accepted", styleNormal, describeAccepted(r), describeAccepted(r)),
		[]section{otherFindingsSection(others)}, failureSections(r), auditCostSections(r),
		listSections("assumptions", "Assumptions", styleNormal, nil, r.Assumptions),
		listSections("notes", "Notes", styleNormal, r.ActionNotes, r.Notes),
	)
	d.sections[len(d.sections)-1].isCollapsed = true
	return d
}

// listSections returns the sections of a list for the short output, and for the others.
func listSections(id, title string, s style, brief, all []string) []section {
	return []section{
		{title: title, visibility: inShortOutputOnly, blocks: []block{bullets(s, shorten(brief, moreWithFull)...)}},
		{id: id, title: title, visibility: inFullOutputAndPages, blocks: []block{bullets(s, all...)}},
	}
}

func briefOutcomes(r *audit.Report) []audit.Outcome {
	return slices.DeleteFunc(slices.Clone(r.Failures), func(o audit.Outcome) bool { return !o.IsBrief })
}

func failureSections(r *audit.Report) []section {
	title := "Ordinary failures" + inFirstEnvironment(r)
	brief := briefOutcomes(r)
	return []section{
		{
			title:      title,
			visibility: inShortOutputOnly,
			blocks:     []block{failureTable(brief, len(brief) > 0 && brief[0].IsLagKnown), failureAlerts(brief)},
		},
		{
			id:         "failures",
			title:      title,
			visibility: inFullOutputAndPages,
			blocks:     []block{failureTable(r.Failures, true), failureAlerts(r.Failures)},
		},
	}
}

func auditCostSections(r *audit.Report) []section {
	c := r.Cost
	if c == nil {
		return nil
	}
	brief := []string{c.Summary}
	all := slices.Concat(brief, c.Savings, []string{strings.Join(c.Assumptions, " ")})
	if len(r.Environments) > 0 && slices.Contains(r.Environments[0].Undefined, "cluster") {
		brief = nil
	}
	return listSections("cost", "Cost"+inFirstEnvironment(r)+" (calculated, not simulated)", styleNormal, brief, all)
}

func isLibraryDefault(g audit.Group) bool {
	return !slices.ContainsFunc(g.Findings, func(f *audit.Finding) bool { return f.DefaultEffect == "" })
}

// minorFindingLines gives each finding one line. The warnings about the same default of libraries share a line.
func minorFindingLines(groups []audit.Group) (lines summaryList) {
	var locations [][]string
	for _, g := range groups {
		line := summaryLine{label: g.Findings[0].Rule, text: g.Title}
		if isLibraryDefault(g) {
			line.text = "By default, " + g.Findings[0].DefaultEffect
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
			lines[i].text += " (" + format.List(format.Abbreviate(all, 1, 1)) + ")"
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
	return len(slices.DeleteFunc(slices.Clone(groups), func(g audit.Group) bool {
		return g.Findings[0].Severity != s || isLibraryDefault(g)
	}))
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

func auditVerdict(r *audit.Report, groups []audit.Group) verdict {
	count := func(s audit.Severity) int { return countBySeverity(groups, s) }
	details := ""
	if n := count(audit.Warning); n > 0 {
		details = "The audit also has " + format.Count(n, "warning") + "."
	}
	switch {
	case count(audit.Critical) > 0:
		return verdict{
			headline: describeCritical(r) + ": " + describeCriticalCount(groups) + ".",
			details:  details,
			style:    styleError,
		}
	case hasNoProduction(r):
		return verdict{
			headline: "The audit is inconclusive: the files define no production environment.", style: styleWarning,
		}
	case len(r.Undecided) > 0 && r.Checked == "":
		return verdict{
			headline: "The audit is inconclusive: no cluster, topic or client of production was read.",
			details:  details,
			style:    styleWarning,
		}
	case len(r.Undecided) > 0:
		return verdict{
			headline: "The audit is inconclusive: there is no critical finding, but some settings are unknown.",
			details:  details,
			style:    styleWarning,
		}
	case slices.ContainsFunc(r.Accepted, func(a audit.AcceptedFinding) bool { return a.Severity == audit.Critical }):
		return verdict{
			headline: "There is no critical finding besides the accepted ones.", details: details, style: styleSuccess,
		}
	case slices.ContainsFunc(r.Findings, func(f audit.Finding) bool { return f.Rule == audit.DiskSpaceRule }):
		return verdict{
			headline: "The disks may fill up at this traffic, which would stop the brokers.",
			details:  "There is no critical finding.",
			style:    styleWarning,
		}
	}
	passed := "No critical finding in " + r.Checked
	details = strings.TrimSpace(describeScope(r) + " " + details)
	if slices.ContainsFunc(r.Findings, func(f audit.Finding) bool {
		return f.Rule == audit.SocketTimeoutRule && f.Severity == audit.Warning
	}) {
		// That finding reports the stall.
		return verdict{
			headline: passed + ".", details: details, style: styleSuccess,
		}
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
		return verdict{headline: headline, details: hint + prefixIfAny(" ", details), style: styleWarning}
	}
	return verdict{
		headline: passed + ".",
		details:  details,
		style:    styleSuccess,
	}
}

// findingLines describes a finding. The terminal has each location on a line of its own, and a page has them in one.
func findingLines(r *audit.Report, g audit.Group, isForPage bool) summaryList {
	first := g.Findings[0]
	titleStyle := map[audit.Severity]style{audit.Critical: styleError, audit.Warning: styleWarning}[first.Severity]
	lines := summaryList{{format.Capitalize(string(first.Severity)), g.Title, titleStyle}}
	if isForPage { // The heading has the title.
		lines[0].label, lines[0].text = "Severity", lines[0].label
	}
	add := func(label string, texts ...string) {
		if isForPage && len(texts) > 0 {
			texts = []string{strings.Join(texts, ", ")}
		}
		for _, text := range texts {
			lines = append(lines, summaryLine{label: label, text: text})
		}
	}
	var commands []string
	for _, f := range g.Findings {
		commands = append(commands, f.Commands...)
	}
	if hasSeveralEnvironments(r) {
		add("In", format.CommaList(g.Environments, maxListedItems, maxListedItems-1))
	}
	add(locationLabel, shorten(locationsOf(g), "and %d more")...)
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
		lines = append(lines, summaryLine{label: suggestedFlagLabel, text: command})
	}
	return append(lines, summaryLine{label: ruleLabel, text: first.Rule})
}

func failureTable(outcomes []audit.Outcome, showsLag bool) *table {
	t := &table{title: "failure", headers: []columnHeader{{"lost", 0}, {"failed sends", 1}, {"write stall", 0}}}
	if showsLag {
		t.headers = append(t.headers, columnHeader{"lag", 2})
	}
	for _, o := range outcomes {
		t.rows = append(t.rows, tableRow{name: o.Failure, cells: []string{
			format.ApproximateQuantity(o.LostRecords, "records"), format.ApproximateQuantity(o.FailedSends, "records"),
			format.ApproximateQuantity(o.StallSeconds, "s"), format.ApproximateQuantity(o.LagSeconds, "s"),
		}[:len(t.headers)]})
	}
	return t
}

// failureAlerts lists the user's alerts that fire in each failure.
func failureAlerts(outcomes []audit.Outcome) (list bulletList) {
	for _, o := range outcomes {
		if o.HasRules {
			list = append(list, bullet{
				text: format.Capitalize(o.Failure) + ". Alerts that fire: " +
					cmp.Or(strings.Join(o.Alerts, ", "), "none"),
			})
		}
	}
	return list
}
