package parse

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
	"github.com/kafkasim/kafkasim/scenarios/importer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// maxProblems limits how many problems are listed for one file. Up to maxStoredProblems are
// collected before sorting, so that the listed problems are likely to be the first ones in the
// file.
const (
	maxProblems       = 100
	maxStoredProblems = 1_000
)

// RenderProblems formats problems for the terminal. Each has its position, the source line, and a
// caret under the first offending character.
func RenderProblems(source []byte, problems []scenario.Problem) string {
	var out strings.Builder
	source = textfile.Normalize(source)
	lines := strings.Split(string(source), "\n")
	redacted := redactedLines(string(source))
	for _, p := range problems {
		out.WriteString(p.Error())
		out.WriteByte('\n')
		if p.Line < 1 || p.Line > len(lines) {
			continue
		}
		line, column := excerptLine(adjustColumnForRedaction(strings.TrimSuffix(lines[p.Line-1], "\r"),
			strings.TrimSuffix(redacted[p.Line-1], "\r"), p.Column))
		gutter := fmt.Sprintf("%5d | ", p.Line)
		fmt.Fprintf(&out, "%s%s\n%s| %s^\n",
			gutter, line, strings.Repeat(" ", len(gutter)-2), strings.Repeat(" ", column-1))
	}
	return out.String()
}

// adjustColumnForRedaction returns the redacted line, and the column in it that corresponds to
// column in the original line.
func adjustColumnForRedaction(line, redacted string, column int) (string, int) {
	before, _, has := strings.Cut(redacted, diag.RedactedPlaceholder)
	if first := utf8.RuneCountInString(before); has && line != redacted && column > first {
		column = max(first, column+utf8.RuneCountInString(redacted)-utf8.RuneCountInString(line))
	}
	return redacted, column
}

// excerptLine returns the part of a line around column that fits in a terminal, and the column within
// that part. Control characters become spaces.
func excerptLine(line string, column int) (string, int) {
	const width, before = 71, 40 // The excerpt's width leaves room for the line number in an 80-column terminal.
	runes := make([]rune, 0, len(line))
	for _, r := range line {
		if r < ' ' || r == 0x7f || r == utf8.RuneError {
			r = ' '
		}
		runes = append(runes, r)
	}
	column = max(1, min(column, len(runes)+1))
	start := 0
	if len(runes) > width && column > before {
		start = column - before
	}
	text := string(runes[start:min(len(runes), start+width)])
	if start > 0 {
		text = "…" + text
		column++
	}
	return strings.TrimRight(text, " "), column - start
}

// A parser holds the state of parsing one file, and collects its problems.
type parser struct {
	root      *node // the scenario document; nil until it is decoded
	fileName  string
	overrides []scenario.Override
	readFile  ReadFile // reads the files that the scenario refers to; nil if file access is unavailable
	imports   *importer.Importer
	problems  []scenario.Problem
	// set of errors already reported, so that the copies of a repeated list entry share one
	reportedProblems    map[problemKey]bool
	droppedProblemCount int          // number of problems discarded after maxStoredProblems was reached
	clockValues         []clockValue // points in time that were written as wall-clock times
}

// newParser returns the parser of a file. See importer.Options for detectedClientProblem.
func newParser(name string, o Options, detectedClientProblem string) *parser {
	r := &parser{fileName: name, overrides: o.Overrides}
	r.imports = importer.New(importer.Options{
		ReadFile:              o.ReadFile,
		Errorf:                r.errorf,
		ErrorForKey:           r.errorForKey,
		DetectedClientProblem: detectedClientProblem,
	})
	r.readFile = r.imports.ReadFile
	return r
}

// A problemKey identifies a problem by its position and its format string, so that messages that
// differ only in their arguments have the same key.
type problemKey struct {
	pos     position
	message string
}

// isDuplicateProblem reports whether this message was already reported at pos for another copy of a
// list entry that is repeated with count:. If not, it records the message.
func (r *parser) isDuplicateProblem(pos position, format string, args []any) bool {
	if !pos.IsInRepeatedEntry {
		return false
	}
	s := problemKey{pos, format}
	if format == "%s" {
		s.message = fmt.Sprint(args...)
	}
	if r.reportedProblems[s] {
		return true
	}
	if r.reportedProblems == nil {
		r.reportedProblems = make(map[problemKey]bool)
	}
	r.reportedProblems[s] = true
	return false
}

// hasTooManyProblems reports whether there are more problems than will be listed. Callers then skip
// expensive checks.
func (r *parser) hasTooManyProblems() bool { return len(r.problems) > maxProblems }

// errAlreadyReported is returned for a reference to a value that is itself invalid and has its own
// error message.
var errAlreadyReported = errors.New("parse: caused by a problem that was already reported")

// errorf records a problem at pos, unless one of args is errAlreadyReported.
func (r *parser) errorf(pos position, format string, args ...any) {
	for _, arg := range args {
		if err, ok := arg.(error); ok && errors.Is(err, errAlreadyReported) {
			return
		}
	}
	if r.isDuplicateProblem(pos, format, args) {
		return
	}
	if len(r.problems) >= maxStoredProblems {
		r.droppedProblemCount++
		return
	}
	p := scenario.Problem{File: r.fileName, Line: pos.Line, Column: pos.Column, Message: fmt.Sprintf(format, args...)}
	if pos.ImportedFrom != "" {
		p.ImportedFrom = pos.ImportedFrom
		p.Message = pos.ImportedFrom + ": " + p.Message
	}
	p.Message = r.redactSecrets(p.Message)
	if pos.OverridePath != "" {
		key, rest, found := strings.Cut(p.Message, ": ")
		if found && strings.HasSuffix("."+pos.OverridePath, "."+key) {
			p.Message = rest // The path already ends with the key.
		}
		p = scenario.Problem{File: "--set " + pos.OverridePath, Message: p.Message}
	}
	if len(p.Message) > scenariotree.MaxMessageBytes {
		p.Message = strings.ToValidUTF8(p.Message[:scenariotree.MaxMessageBytes], "") + "…"
	}
	r.problems = append(r.problems, p)
}

// errorForKey records err as a problem whose message starts with key.
func (r *parser) errorForKey(pos position, key string, err error) {
	before := len(r.problems)
	r.errorf(pos, "%s: %v", key, err)
	if len(r.problems) > before {
		r.problems[before].Key = key
	}
}

// addProblems records the problems that a settings decoder found in the map n.
func (r *parser) addProblems(n *node, problems []scenario.Problem) {
	for _, p := range problems {
		pos := position{Line: p.Line, Column: p.Column}
		switch {
		case p.Line == 0:
			pos = n.Position
		case p.Line < 0: // A negative line number -n refers to the n-th --set override.
			pos.OverridePath = r.overrides[-p.Line-1].Path
		}
		before := len(r.problems)
		r.errorf(pos, "%s", p.Message)
		if len(r.problems) > before {
			r.problems[before].Workaround = p.Workaround
		}
	}
}

// sortedProblems returns the problems in file order without duplicates. Problems in overrides come
// first.
func (r *parser) sortedProblems() []scenario.Problem {
	slices.SortStableFunc(r.problems, compareByPosition)
	all := slices.Compact(r.problems)
	if len(all) > maxProblems {
		rest := scenario.Problem{
			File:    r.fileName,
			Message: fmt.Sprintf("%d more problems are not listed", len(all)-maxProblems+r.droppedProblemCount),
		}
		all = append(all[:maxProblems:maxProblems], rest)
	}
	return all
}

func compareByPosition(a, b scenario.Problem) int {
	return cmp.Or(a.Line-b.Line, a.Column-b.Column)
}

// maxSuggestionCandidates limits how many known names are compared with an unknown one.
const maxSuggestionCandidates = 300

// didYouMean returns a hint for an unknown name: the closest known name, or else a list of the
// known names. nouns is their plural description, such as "topics".
func didYouMean(name string, known []string, nouns string) string {
	if len(known) == 0 {
		return "there are no " + nouns
	}
	return cmp.Or(closeMatchHint(name, known), nouns+": "+listFirstNames(known))
}

// closestName returns the known name that the user most likely meant, or "" if none is close.
func closestName(name string, known []string) string {
	known = known[:min(len(known), maxSuggestionCandidates)]
	folded := strings.ToLower(name)
	for _, k := range known {
		if strings.ToLower(k) == folded {
			return k
		}
	}
	return diag.Suggest(name, known)
}

// listFirstNames joins as many names as fit into a hint.
func listFirstNames(names []string) string {
	const maxListed = 20
	if len(names) > maxListed {
		return strings.Join(names[:maxListed], ", ") + ", …"
	}
	return strings.Join(names, ", ")
}

// redactSecrets hides the secrets in an error message. A file position such as
// "secrets.properties:3:" looks like a secret key followed by its value. The names of imported
// files are therefore exempt, which keeps the error text visible.
func (r *parser) redactSecrets(message string) string {
	if !diag.ContainsSecretSettingName(message) {
		return message
	}
	const colon = "\x00"
	for _, name := range r.imports.FileNames {
		if diag.ContainsSecretSettingName(name) {
			message = regexp.MustCompile(`(^|[\s/\\])`+regexp.QuoteMeta(name)+`:(\d| )`).ReplaceAllString(message,
				"${1}"+name+colon+"$2")
		}
	}
	return strings.ReplaceAll(diag.RedactLines(message), colon, ":")
}

var yamlKeyRegex = regex.Lazy(`^[\s#{\[-]*["']?([\w./-]+)["']?\s*:(\s|$)`)

// redactedLines returns the lines of a possibly invalid file with secrets hidden. Because the end
// of a secret may be unclear, it also hides the lines after a secret key up to the next key.
func redactedLines(source string) []string {
	lines := strings.Split(diag.RedactLines(diag.RedactYAML(source)), "\n")
	if !diag.ContainsSecretSettingName(source) {
		return lines
	}
	inSecret := false
	for i, line := range lines {
		before, after, has := strings.Cut(line, diag.RedactedPlaceholder+`"`)
		if has && after != "" && !strings.ContainsRune(",}] ", rune(after[0])) {
			lines[i] = before + diag.RedactedPlaceholder
		}
		if match := yamlKeyRegex().FindStringSubmatch(line); match != nil {
			inSecret = diag.ContainsSecretSettingName(match[1])
		} else if inSecret && strings.TrimSpace(line) != "" {
			lines[i] = diag.RedactedPlaceholder
		}
	}
	return lines
}
