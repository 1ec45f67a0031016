package parse

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// maxProblems bounds what is listed of one file: nobody reads on after that. A
// few times as many are kept, so that the first of the file are among them.
const (
	maxProblems = 100
	maxKept     = 1_000
	maxMessage  = 600 // bytes, as some messages quote the file
)

// RenderProblems sets problems out for a person: each with its place, the line
// of the source that it is in, and a caret below the character where it begins.
func RenderProblems(source []byte, problems []scenario.Problem) string {
	var out strings.Builder
	source = yamltree.Plain(source)
	lines := strings.Split(string(source), "\n")
	shown := excerpts(string(source))
	for _, p := range problems {
		out.WriteString(p.Error())
		out.WriteByte('\n')
		if p.Line < 1 || p.Line > len(lines) {
			continue
		}
		line, column := excerpt(beside(strings.TrimSuffix(lines[p.Line-1], "\r"), strings.TrimSuffix(shown[p.Line-1], "\r"), p.Column))
		gutter := fmt.Sprintf("%5d | ", p.Line)
		fmt.Fprintf(&out, "%s%s\n%s| %s^\n", gutter, line, strings.Repeat(" ", len(gutter)-2), strings.Repeat(" ", column-1))
	}
	return out.String()
}

// beside is a line with its secrets hidden, and the column in it that was column.
func beside(line, shown string, column int) (string, int) {
	before, _, has := strings.Cut(shown, diag.Redacted)
	if first := utf8.RuneCountInString(before); has && line != shown && column > first {
		column = max(first, column+utf8.RuneCountInString(shown)-utf8.RuneCountInString(line))
	}
	return shown, column
}

// excerpt is the part of a line around column that fits a terminal, with
// everything in it one column wide, and the column within it.
func excerpt(line string, column int) (string, int) {
	const width, before = 71, 40 // with the line's number before it, of 80 columns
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
		text, column = "…"+text, column+1
	}
	return strings.TrimRight(text, " "), column - start
}

// A reader collects the problems of one file.
type reader struct {
	file      string
	overrides []scenario.Override
	read      ReadFile // nil: no other file can be read
	problems  []scenario.Problem
	said      map[saying]bool // of entries that are alike
	dropped   int             // problems beyond maxKept
	named     []string        // what other files are called, without their folders
	files     []*readFile     // other files, as they were read
	words     words           // all settings of Kafka; nil until a file is read
	taken     map[string]bool // names of the settings that the models use
	notes     []note          // what manifests say and the model does not know
	doubts    []note          // what files say that may change the answer (Problem.Doubt)
	lacking   bool            // a file could not be read: what depends on it cannot be judged

	ignored         []ignoredSetting
	compactedTopics []compactedTopic
	strimziNames    map[string]*scenario.StrimziNames // by the scenario's name of the cluster
}

// A saying is what is said of a place, whatever names are in it.
type saying struct {
	at   place
	what string
}

// again reports whether it was said of the place, for another of the entries that it
// stands for.
func (r *reader) again(at place, format string, args []any) bool {
	if !at.alike {
		return false
	}
	s := saying{at, format}
	if format == "%s" {
		s.what = fmt.Sprint(args...)
	}
	if r.said[s] {
		return true
	}
	if r.said == nil {
		r.said = make(map[saying]bool)
	}
	r.said[s] = true
	return false
}

// tooMany reports that there are more problems than will be listed. The work
// for more of them, which may be much in a large file, is then left out.
func (r *reader) tooMany() bool { return len(r.problems) > maxProblems }

// errFollows is the error of a reference to what is wrong itself: that has been
// said where it stands.
var errFollows = errors.New("scenarios: it follows from another problem")

// problem reports one, unless it is errFollows.
func (r *reader) problem(at place, format string, args ...any) {
	for _, arg := range args {
		if err, is := arg.(error); is && errors.Is(err, errFollows) {
			return
		}
	}
	if r.again(at, format, args) {
		return
	}
	if len(r.problems) >= maxKept {
		r.dropped++
		return
	}
	p := scenario.Problem{File: r.file, Line: at.line, Column: at.column, Message: fmt.Sprintf(format, args...)}
	if at.within != "" {
		p.Message = at.within + ": " + p.Message
	}
	p.Message = r.withoutSecrets(p.Message)
	if at.override != "" {
		p = scenario.Problem{File: "--set " + at.override, Message: p.Message}
	}
	if len(p.Message) > maxMessage {
		p.Message = strings.ToValidUTF8(p.Message[:maxMessage], "") + "…"
	}
	r.problems = append(r.problems, p)
}

// adopt takes over the problems that a decoder of settings found in the map n.
func (r *reader) adopt(n *node, problems []scenario.Problem) {
	for _, p := range problems {
		at := place{line: p.Line, column: p.Column}
		switch {
		case p.Line == 0:
			at = n.at
		case p.Line < 0: // settings that an override gave carry its number
			at.override = r.overrides[-p.Line-1].Path
		}
		r.problem(at, "%s", p.Message)
	}
}

// sorted returns the problems in the order of the file, each once, those of
// overrides first.
func (r *reader) sorted() []scenario.Problem {
	slices.SortStableFunc(r.problems, inFile)
	all := slices.Compact(r.problems)
	if len(all) > maxProblems {
		rest := scenario.Problem{File: r.file, Message: fmt.Sprintf("%d more problems are not listed", len(all)-maxProblems+r.dropped)}
		all = append(all[:maxProblems:maxProblems], rest)
	}
	return all
}

// inFile orders problems as they stand in the file.
func inFile(a, b scenario.Problem) int {
	if a.Line != b.Line {
		return a.Line - b.Line
	}
	return a.Column - b.Column
}

// maxCompared bounds how many names are compared with a wrong one.
const maxCompared = 300

// didYouMean ends a message about a name that nothing has: with the nearest of
// the known ones, else with all of them, which nouns calls.
func didYouMean(name string, known []string, nouns string) string {
	if len(known) == 0 {
		return "there are no " + nouns
	}
	known = known[:min(len(known), maxCompared)]
	folded := strings.ToLower(name)
	for _, k := range known {
		if strings.ToLower(k) == folded {
			return "did you mean " + k + "?"
		}
	}
	if nearest := diag.Suggest(name, known); nearest != "" {
		return "did you mean " + nearest + "?"
	}
	const most = 20
	if len(known) > most {
		return nouns + ": " + strings.Join(known[:most], ", ") + ", …"
	}
	return nouns + ": " + strings.Join(known, ", ")
}

// withoutSecrets is a message with its secrets hidden. A file may be called secrets.properties: what
// stands behind its name is a line's number and what is wrong there.
func (r *reader) withoutSecrets(message string) string {
	if !diag.IsSecret(message) {
		return message
	}
	const colon = "\x00"
	for _, name := range r.named {
		if diag.IsSecret(name) {
			message = regexp.MustCompile(`(^|[\s/\\])`+regexp.QuoteMeta(name)+`:(\d| )`).ReplaceAllString(message, "${1}"+name+colon+"$2")
		}
	}
	return strings.ReplaceAll(diag.RedactLines(message), colon, ":")
}

// excerpts are the lines of a file that may be broken, for messages. So that nothing of a secret
// is seen whose end is not clear, lines without a key of their own are hidden below one.
func excerpts(source string) []string {
	lines := strings.Split(diag.RedactLines(diag.RedactYAML(source)), "\n")
	if !diag.IsSecret(source) {
		return lines
	}
	key := regexp.MustCompile(`^[\s#{\[-]*["']?([\w./-]+)["']?\s*:(\s|$)`)
	open := false
	for i, line := range lines {
		if before, after, has := strings.Cut(line, diag.Redacted+`"`); has && after != "" && !strings.ContainsRune(",}] ", rune(after[0])) {
			lines[i] = before + diag.Redacted
		}
		if own := key.FindStringSubmatch(line); own != nil {
			open = diag.IsSecret(own[1])
		} else if open && strings.TrimSpace(line) != "" {
			lines[i] = diag.Redacted
		}
	}
	return lines
}
