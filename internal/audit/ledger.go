package audit

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/scanner/environment"
	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
)

// A ledger compares the risky lines on disk with the results of an audit. A line that any stage has read and then
// dropped is therefore still reported.
type ledger struct {
	linesOf    func(file string) []string
	risky      map[string][]clue.Setting    // by file
	isReported map[configfile.Location]bool // in any environment, since a file may have a section for each
}

func newLedger(reports []*Report, linesOf func(file string) []string) *ledger {
	l := &ledger{linesOf: linesOf, risky: map[string][]clue.Setting{}, isReported: map[configfile.Location]bool{}}
	for _, r := range reports {
		for i := range r.Findings {
			l.isReported[r.Findings[i].Location()] = true
		}
	}
	return l
}

// listUnread returns a note for each risky line of a production environment that its report does not account for.
func (l *ledger) listUnread(t *Target, r *Report) (notes []inventory.Note) {
	if t.Kind != environment.Production {
		return nil
	}
	for _, file := range inventory.PathsOnDisk(t.Files) {
		if clue.IsProse(file) || slices.Contains(t.Inventory.ScenarioFiles, file) {
			continue
		}
		for _, s := range l.findRisky(file) {
			if l.isAccounted(t, r, file, s) {
				continue
			}
			n := inventory.NoteRiskyLine(file, s)
			n.AffectsDurability = l.mayBeCritical(t, r.sources[s.Name], n.Location, s)
			notes = append(notes, n)
		}
	}
	return notes
}

// isAccounted reports whether a finding or a note names a line, or a topic has its value.
func (l *ledger) isAccounted(t *Target, r *Report, file string, s clue.Setting) bool {
	for _, at := range []configfile.Location{{File: file, Line: s.Line}, {File: file, Line: s.ValueLine}} {
		isNoted := slices.ContainsFunc(t.notes(), func(n inventory.Note) bool {
			return n.Location == at && (n.IsUnread || n.AffectsDurability || n.NeedsAction)
		})
		if isNoted || l.isReported[at] || (s.Name != clue.Acks && slices.Contains(r.sources[s.Name], at)) {
			return true
		}
	}
	return l.belongsToCluster(t, file, s)
}

func (l *ledger) textOf(file string) string { return strings.Join(l.linesOf(file), "\n") }

func (l *ledger) findRisky(file string) []clue.Setting {
	if _, isKnown := l.risky[file]; !isKnown {
		l.risky[file] = clue.RiskySettings(file, l.textOf(file))
	}
	return l.risky[file]
}

// belongsToCluster reports whether a line has the only value that a single broker allows, or repeats a reported
// setting for another broker.
func (l *ledger) belongsToCluster(t *Target, file string, s clue.Setting) bool {
	c := t.Cluster()
	if c == nil || s.Name == clue.Acks || !slices.Contains(c.Files, file) {
		return false
	}
	if brokers, _ := inventory.Count(c.Brokers); brokers == 1 && s.Value == "1" {
		return true
	}
	return slices.ContainsFunc(c.Settings, func(p inventory.Property) bool {
		return l.isReported[p.Location] && slices.ContainsFunc(l.findRisky(p.File), func(other clue.Setting) bool {
			return other.ValueLine == p.Line && other.Key == s.Key && other.Value == s.Value
		})
	})
}

// mayBeCritical reports whether a line is weak, and may take effect. sources holds the lines from which topics or
// producers have the same setting.
func (l *ledger) mayBeCritical(t *Target, sources []configfile.Location, at configfile.Location, s clue.Setting) bool {
	isRendered := !slices.ContainsFunc(t.Files, func(f inventory.File) bool { return f.Path == at.File })
	if !s.CanLoseRecords || isRendered || isExplained(t.notes(), at) {
		return false
	}
	if slices.ContainsFunc(clue.WeakSettings(at.File, l.textOf(at.File)), func(plain clue.Setting) bool {
		return plain.ValueLine == at.Line
	}) { // The importers report such a line unless they have evaluated it.
		return len(sources) == 0 && !inventory.IsScript(at.File)
	}
	return !slices.ContainsFunc(sources, func(source configfile.Location) bool { return mayOverride(t, source, at) })
}

// isExplained reports whether the file of a line already prevents a pass, or a note states why the line is skipped. In
// source code, that note is at the client, such as a health check.
func isExplained(notes []inventory.Note, at configfile.Location) bool {
	return slices.ContainsFunc(notes, func(n inventory.Note) bool {
		isSkipped := !n.IsUnread && (n.Line == at.Line || inventory.IsSourceFile(at.File))
		return n.File == at.File && ((n.AffectsDurability && !n.IsAboutCommits) || isSkipped)
	})
}

// mayOverride reports whether a weak line was evaluated: in Terraform, for a topic, or for a client in code.
func mayOverride(t *Target, source, weak configfile.Location) bool {
	isEvaluated := inventory.IsTerraformFile(weak.File) && inventory.IsTerraformFile(source.File)
	visit := func(at *configfile.Location) { isEvaluated = isEvaluated || *at == weak }
	inventory.VisitLocations(&t.Inventory.Topics, visit)
	for _, p := range t.Inventory.Programs {
		inventory.VisitLocations(&p.Code, visit)
	}
	return isEvaluated
}

// listSources returns the places from which topics and producers have their durability settings, by setting. The zero
// value stands for a place outside the files, such as --set.
func (in *inspector) listSources() map[string][]configfile.Location {
	sources := map[string][]configfile.Location{}
	for key, e := range in.settings { // order: the places are used as sets
		if e.SourceLocation == "" || strings.HasPrefix(key, in.cluster.OverridePath()+" ") || e.Guess.Path != "" {
			continue
		}
		if name := clue.SettingNamed(e.Name); name != "" {
			sources[name] = append(sources[name], parseLocation(e.SourceLocation))
		}
	}
	return sources
}
