package audit

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/configfile"
	"github.com/kafkasim/kafkasim/scenarios/configfile/edit"
	"github.com/kafkasim/kafkasim/scenarios/inventory"
)

// A Reader builds the setup for a set of files. It also returns the files that define the cluster.
type Reader func(files []inventory.File) (setup *Setup, clusterFiles []string, err error)

// maxPatchRounds limits how often Patch looks for findings that earlier fixes have uncovered or
// made fixable.
const maxPatchRounds = 3

// Patch edits copies of the files to fix the findings of a report, and marks the findings that it
// fixes. It reads the files again after each fix. A fix is kept only if its finding is gone and no
// critical finding is new.
func Patch(r *Report, files []inventory.File, read Reader) (*edit.Files, error) {
	p := patcher{files: edit.NewFiles(), original: files, read: read}
	var err error
	if p.findings, err = p.inspect(p.files); err != nil {
		return nil, err
	}
	for range maxPatchRounds {
		before := p.files
		for _, f := range slices.Clone(p.findings) {
			p.tryFix(&f)
		}
		if p.files == before { // Another round would repeat the same attempts.
			break
		}
	}
	for i := range r.Findings {
		f := &r.Findings[i]
		f.InPatch = len(f.changes) > 0 && indexOfFinding(p.findings, f) < 0
	}
	return p.files, nil
}

type patcher struct {
	original     []inventory.File
	read         Reader
	files        *edit.Files
	findings     []Finding // the findings that remain with the edits in files
	clusterFiles []string
}

// inspect returns the findings of the edited files.
func (p *patcher) inspect(edited *edit.Files) ([]Finding, error) {
	files := slices.Clone(p.original)
	for i := range files {
		files[i].Text = edited.Text(files[i].Path, files[i].Text)
	}
	setup, clusterFiles, err := p.read(files)
	if err != nil {
		return nil, err
	}
	p.clusterFiles = clusterFiles
	in := inspect(setup)
	for _, g := range setup.Spec.DecisiveGuesses() { // An edit must not turn a known value into a guess.
		in.findings = append(in.findings, Finding{Severity: Critical, Rule: g.Path})
	}
	for _, n := range setup.Notes {
		if n.AffectsDurability {
			in.findings = append(in.findings, Finding{Severity: Critical, Rule: n.File})
		}
	}
	return in.findings, nil
}

// indexOfFinding returns the index of the finding that has the same rule and shares a subject.
func indexOfFinding(all []Finding, f *Finding) int {
	return slices.IndexFunc(all, func(other Finding) bool {
		return other.Rule == f.Rule && (len(f.Subjects) == 0 || slices.ContainsFunc(f.Subjects, func(name string) bool { return slices.Contains(other.Subjects, name) }))
	})
}

// tryFix applies all changes of a finding, or else only its first one.
func (p *patcher) tryFix(wanted *Finding) {
	i := indexOfFinding(p.findings, wanted)
	if i < 0 {
		return
	}
	f := &p.findings[i] // Earlier edits may have moved its lines.
	for count := len(f.changes); count > 0; count-- {
		edited := p.files.Clone()
		if !p.apply(edited, f.changes[:count]) {
			continue
		}
		findings, err := p.inspect(edited)
		if err == nil && indexOfFinding(findings, f) < 0 && !slices.ContainsFunc(findings, p.isNewCritical) {
			p.files, p.findings = edited, findings
			return
		}
	}
}

// isNewCritical reports whether a critical finding has a subject that had none before. Writes that
// stop with a zone are an improvement on writes that stop with any broker.
func (p *patcher) isNewCritical(f Finding) bool {
	hadCritical := func(subject string) bool {
		return slices.ContainsFunc(p.findings, func(old Finding) bool { return old.Severity == Critical && slices.Contains(old.Subjects, subject) })
	}
	if len(f.Subjects) == 0 {
		return f.Severity == Critical && indexOfFinding(p.findings, &f) < 0
	}
	return f.Severity == Critical && slices.ContainsFunc(f.Subjects, func(subject string) bool { return !hadCritical(subject) })
}

// apply makes the changes, and reports whether all of them could be made. A broker setting is
// changed on every broker that has the same line.
func (p *patcher) apply(edited *edit.Files, changes []change) bool {
	for _, f := range p.original {
		if slices.Contains(p.clusterFiles, f.Path) || slices.ContainsFunc(changes, func(c change) bool {
			return c.at.File == f.Path || len(c.anchors) > 0 && c.anchors[0].File == f.Path
		}) {
			edited.Open(f.Path, f.Text)
		}
	}
	for _, c := range changes {
		var copiesIn []string
		if !strings.HasPrefix(c.owner, "producers.") {
			copiesIn = p.clusterFiles
		}
		if c.ownName != "" && edited.HasSetting(c.at, c.ownName) {
			c.name, c.value = c.ownName, c.ownValue
		}
		isDone := edited.Replace(c.at, c.name, c.value, copiesIn)
		for _, anchor := range c.anchors {
			isDone = isDone || c.insertNextTo(anchor, edited, copiesIn)
		}
		if !isDone {
			return false
		}
	}
	return true
}

// insertNextTo adds the setting next to an anchor, and reports whether that was possible.
func (c *change) insertNextTo(anchor configfile.Property, edited *edit.Files, copiesIn []string) bool {
	if c.name == "replication_factor" || c.namesByAnchor != nil && !edited.HasKey(anchor.Location, anchor.Name) {
		return false
	}
	return edited.Insert(anchor, cmp.Or(c.namesByAnchor[anchor.Name], c.name), c.value, copiesIn)
}
