package parse

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
)

// repeatLine repeats format until the text is at least n bytes long. A %d in format is replaced by
// a counter.
func repeatLine(n int, format string) string {
	var b strings.Builder
	numbered := strings.Contains(format, "%d")
	for i := 0; b.Len() < n; i++ {
		if numbered {
			fmt.Fprintf(&b, format, i)
		} else {
			b.WriteString(format)
		}
	}
	return b.String()
}

// nestedLines repeats line depth times, indenting it further each time.
func nestedLines(depth int, line string) string {
	var b strings.Builder
	for i := range depth {
		b.WriteString(strings.Repeat(" ", i) + line + "\n")
	}
	return b.String()
}

// pathologicalInputs returns inputs that could make a YAML parser recurse endlessly, use quadratic
// time or memory, or panic. None is a valid scenario. In make test they are smaller, which still
// detects infinite loops.
func pathologicalInputs() map[string]string {
	mib := effort.Size(1<<16, 1<<20) - 64
	long := strings.Repeat("k", 290)
	nested := ""
	for i := range 40 {
		nested += strings.Repeat(" ", i) + long + ":\n"
	}
	return map[string]string{
		"empty":                    "",
		"opening brackets":         strings.Repeat("[", mib),
		"few opening brackets":     strings.Repeat("[", mib/7),
		"nested to the limit":      strings.Repeat("[", 49) + strings.Repeat("]", 49),
		"closing brackets":         strings.Repeat("]", mib/7),
		"opening braces":           strings.Repeat("{a: ", mib/7),
		"dashes on one line":       strings.Repeat("- ", mib/2),
		"dashes to the limit":      strings.Repeat("- ", 49),
		"question marks":           strings.Repeat("? ", mib/2),
		"question mark lines":      repeatLine(mib, "? a\n"),
		"colons":                   strings.Repeat(": ", mib/2),
		"colons without spaces":    strings.Repeat(":", mib),
		"block map of many keys":   repeatLine(mib, "k%d: v\n"),
		"flow map of many keys":    "{" + repeatLine(mib*6/7, "k%d: v, ") + "}",
		"the same key again":       repeatLine(mib, "a: 1\n"),
		"keys without values":      "{" + repeatLine(mib/3, "k%d:, ") + "}",
		"lines without values":     repeatLine(mib, "k%d:\n"),
		"items of empty keys":      repeatLine(mib, "- k%d:\n"),
		"items without values":     repeatLine(mib, "-\n"),
		"flow keys without colon":  "{" + repeatLine(mib/3, "k%d, ") + "}",
		"flow items of empty keys": "[" + repeatLine(mib/3, "k%d:, ") + "]",
		"braces in a list":         "[" + repeatLine(mib/3, "{a: }, ") + "]",
		"list of maps":             repeatLine(mib, "- a: 1\n  b: 2\n"),
		"long list":                repeatLine(mib, "- a\n"),
		"long flow list":           "[" + strings.Repeat("1,", mib/7) + "]",
		"long key":                 strings.Repeat("k", mib) + ": 1",
		"long keys nested":         nested + strings.Repeat(" ", 41) + "[" + strings.Repeat("1,", 90_000) + "]",
		"long plain text":          "a: " + strings.Repeat("k ", mib/2),
		"plain text of many lines": "a: k\n" + repeatLine(mib, "  k\n"),
		"quoted, of many lines":    "a: \"k\n" + repeatLine(mib, "  k\n") + "\"",
		"quote without end":        "a: \"" + strings.Repeat("k", mib-10),
		"single quote without end": "a: '" + repeatLine(mib-10, "k\n"),
		"backslashes":              "a: \"" + strings.Repeat("\\\\", mib/2-4) + "\"",
		"escapes":                  "a: \"" + strings.Repeat("\\x41", mib/4-4) + "\"",
		"literal block":            "a: |\n" + repeatLine(mib, "  k\n"),
		"folded block":             "a: >\n" + repeatLine(mib, "  k\n"),
		"literal headers":          repeatLine(mib, "a%d: |\n"),
		"many literals":            repeatLine(mib, "- |\n  k\n"),
		"comments":                 repeatLine(mib, "# c\n"),
		"comments behind values":   repeatLine(mib, "- a # c\n"),
		"comments in a map":        repeatLine(mib, "- a: 1 # c\n  # d\n  b: 2\n"),
		"one long comment":         "a: 1 " + strings.Repeat("# c ", mib/4-4),
		"newlines":                 strings.Repeat("\n", mib),
		"newlines before a value":  "a:" + strings.Repeat("\n", mib-10) + " 1",
		"spaces":                   "a:" + strings.Repeat(" ", mib-10) + "1",
		"carriage returns":         strings.Repeat("\r", mib),
		"tabs":                     strings.Repeat("\t", mib),
		"tabs before text":         repeatLine(mib, "\ta: 1\n"),
		"zero bytes":               strings.Repeat("\x00", mib),
		"not valid UTF-8":          strings.Repeat("\xff", mib),
		"documents":                repeatLine(mib, "---\n"),
		"documents with text":      repeatLine(mib, "---\na: 1\n"),
		"document ends":            repeatLine(mib, "...\n"),
		"directives":               repeatLine(mib, "%YAML 1.2\n"),
		"anchors":                  strings.Repeat("&a ", mib/7),
		"aliases":                  strings.Repeat("*a ", mib/7),
		"billion laughs": "a: &a [x, x, x, x, x, x, x, x, x]\n" +
			"b: &b [*a, *a, *a, *a, *a, *a, *a, *a, *a]\nc: &c [*b, *b, *b, *b, *b, *b, *b, *b, *b]\n",
		"tags":              strings.Repeat("!!str ", mib/10),
		"reserved signs":    strings.Repeat("@", mib),
		"few reserved":      strings.Repeat("@", mib/7),
		"grave accents":     strings.Repeat("`", mib/7),
		"percent signs":     strings.Repeat("%", mib/7),
		"folding signs":     strings.Repeat(">\n", mib/7),
		"pipes":             strings.Repeat("|", mib/7),
		"empty quotes":      strings.Repeat("'' ", mib/3),
		"empty dquotes":     strings.Repeat("\"\"", mib/2),
		"merges":            repeatLine(mib/5, "<<: {a: 1}\n"),
		"stairs of keys":    nestedLines(1_000, "a:"),
		"stairs of dashes":  nestedLines(1_000, "-"),
		"stairs to 49 keys": nestedLines(49, "a:"),
		"too large":         strings.Repeat("a", 2<<20),
		"dates and numbers": repeatLine(mib, "- 0x1F 1e9 .inf 12:30:45\n"),
		"accents":           "a: " + strings.Repeat("é", mib/2-4),
		"passwords":         repeatLine(mib, "password%d: x\n"),
		"many in a line":    "{" + repeatLine(mib/2, "password%d: x, ") + "}",
		"without an end":    repeatLine(mib, "password%d: |\n"),
		"many problems":     "topics:\n" + repeatLine(mib/2, "  - {nam: x}\n"),
		"many faults":       "faults:\n" + repeatLine(mib/2, "  - {at: 1 s, kind: broker_crush}\n"),
		"many names": "topics:\n" + repeatLine(mib/2, "  - {name: topic-name-that-is-long-%d}\n") +
			"consumers:\n" + repeatLine(mib/3, "  - {group: g, topics: [topic-name-that-is-lung]}\n"),
	}
}

// No input may hang or crash the parser. Each must be rejected with a bounded list of problems.
func TestPathologicalInputsAreRejected(t *testing.T) {
	t.Parallel()
	for name, source := range pathologicalInputs() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			spec, problems := Scenario("hostile.yaml", []byte(source), Options{})
			if spec != nil || len(problems) == 0 {
				t.Fatalf("Parse accepts it")
			}
			if len(problems) > maxProblems+1 {
				t.Errorf("%d problems are listed, more than the limit of %d", len(problems), maxProblems)
			}
			if text := RenderProblems([]byte(source), problems); len(text) > 200*(maxProblems+1)*3 {
				t.Errorf("the problems fill %d bytes", len(text))
			}
		})
	}
}
