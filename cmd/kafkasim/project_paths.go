package main

import (
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/audit"
	"github.com/kafkasim/kafkasim/internal/scanner/auditconfig"
	"github.com/kafkasim/kafkasim/internal/scanner/folder"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// projectPaths converts the names of a project's files, which are relative to its root, to the user's paths.
type projectPaths struct {
	folder.Tree
	isFile, isFolder map[string]bool
}

func newProjectPaths(tree folder.Tree, files []string) projectPaths {
	p := projectPaths{tree, map[string]bool{}, map[string]bool{}}
	for _, name := range files {
		p.isFile[name] = name != auditconfig.FileName // Messages use this name for any such file.
		p.isFolder[path.Dir(name)] = strings.Contains(name, "/")
	}
	return p
}

var (
	pathWordRegex = regex.Lazy("[^\\s:,;()\"'`]+")
	commentRegex  = regex.Lazy(`(?m)(^| )# .*`)
)

// inText replaces the names of files in a message with their paths.
func (p projectPaths) inText(text string) string {
	const maxWordsInName = 8
	var out strings.Builder
	written := 0
	words := pathWordRegex().FindAllStringIndex(text, -1)
	for i, first := range words {
		for _, last := range slices.Backward(words[i:min(i+maxWordsInName, len(words))]) {
			name := strings.TrimRight(text[first[0]:last[1]], ".")
			// A file may be called acks or topics.
			isPath := strings.ContainsAny(name, "./") || strings.HasPrefix(text[last[1]:], ":")
			isMissingFile := first[0] == last[0] && p.isFolder[path.Dir(name)] && path.Ext(name) != ""
			if first[0] >= written && isPath && (p.isFile[name] || isMissingFile) {
				out.WriteString(text[written:first[0]] + p.Path(name))
				written = first[0] + len(name)
			}
		}
	}
	return out.String() + text[written:]
}

// inComments replaces the names of files in the comments of a scenario with their paths.
func (p projectPaths) inComments(scenario []byte) []byte {
	return []byte(commentRegex().ReplaceAllStringFunc(string(scenario), p.inText))
}

// inNotes returns a copy of some notes with the paths of their files.
func (p projectPaths) inNotes(notes []inventory.Note) []inventory.Note {
	notes = slices.Clone(notes)
	for i := range notes {
		notes[i].File = p.Path(notes[i].File)
		notes[i].Text = p.inText(notes[i].Text)
	}
	return notes
}

// inReport returns a copy of an audit's report with the paths of its files.
func (p projectPaths) inReport(r *audit.Report) *audit.Report { return r.WithPaths(p.Path, p.inText) }

// referenceFrom returns a function that gives the path by which a scenario file refers to a file of the project.
func (p projectPaths) referenceFrom(scenarioPath string) func(name string) string {
	return func(name string) string {
		relative := pathRelativeToScenario(scenarioPath, p.Path(name))
		file, err := p.Disk.Resolve(p.Path(name))
		start, startErr := p.Disk.Resolve(filepath.Dir(scenarioPath))
		if err != nil || startErr != nil {
			return relative
		}
		// Behind a symlink, ".." leads to another folder than the path suggests.
		if reached, err := p.Disk.Resolve(filepath.Join(start, relative)); err != nil || reached != file {
			return filepath.ToSlash(file)
		}
		return relative
	}
}

// nameOf returns the name of the file that a path or a FILE:LINE refers to. It returns any other text unchanged.
func (p projectPaths) nameOf(text string) string {
	file, _, _ := strings.Cut(text, ":")
	for name := range p.isFile { // order: only one name has the path
		if p.Path(name) == path.Clean(file) {
			return name + text[len(file):]
		}
	}
	return text
}

// inError replaces the names of files in the message of an error, which may be nil.
func (p projectPaths) inError(err error) error {
	if err == nil {
		return nil
	}
	return rewordedError{err, p.inText(err.Error())}
}

// A rewordedError has the exit code of another error, but its own message.
type rewordedError struct {
	cause   error
	message string
}

func (e rewordedError) Error() string { return e.message }

func (e rewordedError) Unwrap() error { return e.cause }
