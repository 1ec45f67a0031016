package edit

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim/regex"
)

var sensitiveKeyRegex = regex.Lazy(
	`(?i)token|pass\b|pwd|[^a-z]pw\b|auth\b|authorization|[^a-z]pin\b|key["']?\s*[:=]|dsn|jdbc|connection.?string|webhook|[:/][^\s:/@,]+@|PRIVATE KEY|[\w+/]{40}`,
)

// isSensitive reports whether a line may hold a secret: it names one, or it is the value of a name
// on the line before.
func isSensitive(lines []line, i int) bool {
	namesSecret := func(text string) bool {
		return diag.ContainsSecretSettingName(text) || sensitiveKeyRegex().MatchString(text)
	}
	text := lines[i].text
	isContinuation := i > 0 &&
		(strings.HasPrefix(strings.TrimSpace(text), "value") ||
			(!strings.ContainsAny(text, ":=") && strings.TrimSpace(text) != "") ||
			strings.HasSuffix(strings.TrimSpace(lines[i-1].text), `\`))
	return namesSecret(text) || (isContinuation && namesSecret(lines[i-1].text))
}

// Diff returns the changes as a unified diff with one line of context. A context line that may hold
// a secret is left out. needsUnidiffZero reports whether `git apply` then needs --unidiff-zero.
func (f *Files) Diff() (diff []byte, needsUnidiffZero bool) {
	var out bytes.Buffer
	for _, path := range f.paths() {
		lines := f.lines[path]
		hunks := findHunks(lines)
		if len(hunks) > 0 {
			suffix := ""
			if strings.Contains(path, " ") { // The tab shows where the name ends.
				suffix = "\t"
			}
			fmt.Fprintf(&out, "--- a/%s%s\n+++ b/%[1]s%[2]s\n", path, suffix)
		}
		for _, h := range hunks {
			writeHunk(&out, lines, h)
			needsUnidiffZero = needsUnidiffZero || (lines[h.end-1].isChanged() && h.end < len(lines))
		}
	}
	return out.Bytes(), needsUnidiffZero
}

func (l line) isChanged() bool { return l.text != l.original }

// A hunk is a range of lines that starts at the index start and ends before end.
type hunk struct{ start, end int }

func findHunks(lines []line) (hunks []hunk) {
	for i, l := range lines {
		if !l.isChanged() {
			continue
		}
		h := hunk{i, i + 1}
		if i+1 < len(lines) && !isSensitive(lines, i+1) {
			h.end++
		}
		// patch(1) expects a hunk with less context at its end to be at the end of the file.
		if i > 0 && !isSensitive(lines, i-1) && (h.end > i+1 || i+1 == len(lines)) {
			h.start--
		}
		if last := len(hunks) - 1; last >= 0 && h.start <= hunks[last].end {
			hunks[last].end = h.end
		} else {
			hunks = append(hunks, h)
		}
	}
	return hunks
}

func writeHunk(out *bytes.Buffer, lines []line, h hunk) {
	countOriginal := func(lines []line) (n int) {
		for _, l := range lines {
			if l.original != "" {
				n++
			}
		}
		return n
	}
	fmt.Fprintf(out, "@@ -%d,%d +%d,%d @@\n",
		countOriginal(lines[:h.start])+1, countOriginal(lines[h.start:h.end]), h.start+1, h.end-h.start)
	write := func(mark, text string) {
		out.WriteString(mark + text)
		if !strings.HasSuffix(text, "\n") {
			out.WriteString("\n\\ No newline at end of file\n")
		}
	}
	for _, l := range lines[h.start:h.end] {
		switch {
		case !l.isChanged():
			write(" ", l.text)
		case l.original == "":
			write("+", l.text)
		default:
			write("-", l.original)
			write("+", l.text)
		}
	}
}
