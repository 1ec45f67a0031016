package linked

import (
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/regex"
)

var (
	citationRegex = regex.Lazy(`[^\s(]+:\d+`)
	sourceRegex   = regex.Lazy(`(?:` + scenario.SourceComment + ` |` + scenario.SeeAlso + `)(.+?):(\d+)`)
	wordRegex     = regex.Lazy(`^[^\s,:\]}]+`)
)

// Locate returns where a line of the whole scenario was written: in the user's file, or in another file of the
// repository. A line that no file states is located at the repository key. lines holds the whole scenario.
func (f *File) Locate(lines []string, number int) yamltree.Location {
	if number <= len(f.lines) || number > len(lines) {
		return yamltree.Location{File: f.name, Line: number}
	}
	match := sourceRegex().FindStringSubmatch(lines[number-1])
	if match == nil {
		return f.key.Location()
	}
	return f.locateCitation(match[1], match[2])
}

// locateCitation returns the location that a comment gives as a file and the digits of a line.
func (f *File) locateCitation(file, digits string) yamltree.Location {
	line, _ := strconv.Atoi(digits)
	if file == f.citedName() {
		return yamltree.Location{File: f.name, Line: line}
	}
	return yamltree.Location{File: path.Join(filepath.ToSlash(filepath.Dir(f.name)), file), Line: line}
}

// Parse is like parse.Scenario for the text that Complete returned. Problems and warnings refer to the user's file.
func (f *File) Parse(whole []byte, o parse.Options) (*scenario.Spec, []scenario.Problem) {
	if len(f.Problems) > 0 {
		return nil, f.Problems
	}
	spec, problems := parse.Scenario(f.name, whole, o)
	if spec == nil {
		problems = f.relocate(whole, problems)
		slices.SortStableFunc(problems, func(a, b scenario.Problem) int { return a.Line - b.Line })
		return nil, problems
	}

	spec.Unsupported = f.relocate(whole, spec.Unsupported)
	spec.Warnings = f.relocate(whole, spec.Warnings)
	prefixes := []string{invalidComment, hazardComment, unreadComment}
	for _, note := range lists.FlatMap(prefixes, func(prefix string) []string { return listComments(spec.Text, prefix) }) {
		spec.Warnings = append(spec.Warnings, scenario.Problem{
			Kind: diag.SettingIgnored, File: f.name, Line: f.key.Line, Column: f.key.Column, Message: note, Doubt: true,
		})
	}
	return spec, nil
}

// relocate moves the problems of a whole scenario to the user's file. Like a problem in an imported file, one in the
// repository is reported at the key that refers to it, and its message starts with its own position.
func (f *File) relocate(whole []byte, problems []scenario.Problem) []scenario.Problem {
	lines := strings.Split(string(whole), "\n")
	problems = slices.Clone(problems)
	for i := range problems {
		p := &problems[i]
		if p.File != f.name || p.Line <= len(f.lines) || p.Line > len(lines) {
			continue
		}

		at := f.Locate(lines, p.Line)
		if at.File != f.name {
			p.Message = at.String() + ": " + p.Message
			at = f.key.Location()
		}
		p.Column = findColumn(lines[p.Line-1], p.Column, f.lines[at.Line-1])
		p.Line = at.Line
	}
	return problems
}

// findColumn returns the column in written of the word at a column of line, or else the column of its first word.
func findColumn(line string, column int, written string) int {
	runes := []rune(line)
	word := wordRegex().FindString(string(runes[max(0, min(column-1, len(runes))):]))
	before, _, isFound := strings.Cut(written, word)
	if !isFound || word == "" {
		before = strings.TrimSuffix(written, strings.TrimLeft(written, " -"))
	}
	return 1 + utf8.RuneCountInString(before)
}
