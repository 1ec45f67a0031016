package gate

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"

	"github.com/goccy/go-yaml"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Format is the number of the baseline's format (CONTRIBUTING.md).
const Format = 1

// A Baseline is what was true when it was written: for each scenario the file as it was, with
// the settings that it read, and for people who read a diff what follows from them.
type Baseline struct {
	Format    int     `yaml:"baseline"`
	Scenarios []Entry `yaml:"scenarios"`
	Complete  bool    `yaml:"complete"` // the last line: a file that was cut has none
}

// An Entry is one scenario of a baseline.
type Entry struct {
	Name       string            `yaml:"scenario"`
	Source     string            `yaml:"source"` // the file that it was
	Guarantees []string          `yaml:"guarantees"`
	Figures    map[string]string `yaml:"figures"`
	Changes    []string          `yaml:"set"` // PATH=VALUE of --set
	Text       string            `yaml:"text"`
	Files      []scenario.File   `yaml:"files"` // that it reads, such as its settings
}

// EntryOf is what a baseline keeps of a scenario that was read from source.
func EntryOf(source string, spec *scenario.Spec, guarantees []string, figures []Figure) Entry {
	e := Entry{Name: spec.Name, Source: source, Guarantees: guarantees, Text: spec.Text, Files: spec.Files, Figures: map[string]string{}}
	for _, o := range spec.Overrides {
		e.Changes = append(e.Changes, o.String())
	}
	for _, f := range figures {
		e.Figures[f.Name] = f.Value
	}
	return e
}

// Find finds a scenario by its name; nil where the baseline does not have it.
func (b *Baseline) Find(name string) *Entry {
	if b == nil {
		return nil
	}
	i := slices.IndexFunc(b.Scenarios, func(e Entry) bool { return e.Name == name })
	if i < 0 {
		return nil
	}
	return &b.Scenarios[i]
}

// With is the baseline with an entry in place of the one of its name.
func (b *Baseline) With(e Entry) *Baseline {
	out := &Baseline{}
	if b != nil {
		out.Scenarios = slices.Clone(b.Scenarios)
	}
	if old := out.Find(e.Name); old != nil {
		*old = e
		return out
	}
	out.Scenarios = append(out.Scenarios, e)
	return out
}

// Read reads a baseline. Its errors say what to do.
func Read(source []byte) (*Baseline, error) {
	source = bytes.TrimPrefix(source, []byte("\xef\xbb\xbf"))
	if line := conflict(source); line > 0 {
		return nil, fmt.Errorf("line %d is a conflict marker of a merge; keep one side, or delete the file and write it again with --update-baseline", line)
	}
	if len(bytes.TrimSpace(source)) == 0 {
		return nil, errors.New("the file is empty; delete it, and write it with --update-baseline")
	}
	var b Baseline
	err := yaml.Unmarshal(source, &b)
	switch {
	case !hasKey(source, "baseline:"):
		return nil, errors.New("this is no baseline; write one with --update-baseline under another name")
	case err == nil && b.Format != Format || b.Format > Format:
		return nil, fmt.Errorf("the baseline has format %d, and this version reads format %d; use a newer kafkasim", b.Format, Format)
	case err != nil && !hasKey(source, "complete:"), err == nil && !b.Complete:
		return nil, errors.New("the end of the file is missing; take it from version control, or delete it and write it again with --update-baseline")
	case err != nil:
		first, _, _ := strings.Cut(err.Error(), "\n")
		return nil, fmt.Errorf("%s; take the file from version control, or delete it and write it again with --update-baseline", first)
	}
	for i := range b.Scenarios {
		if e := &b.Scenarios[i]; e.Name == "" || e.Text == "" {
			return nil, fmt.Errorf("entry %d has no scenario or no text; take the file from version control, or delete it and write it again with --update-baseline", i+1)
		}
	}
	return &b, nil
}

// conflict is the first line that git left for a person to resolve; 0 without.
func conflict(source []byte) int {
	for i, line := range bytes.Split(source, []byte("\n")) {
		if bytes.HasPrefix(line, []byte("<<<<<<< ")) || bytes.HasPrefix(line, []byte(">>>>>>> ")) || string(bytes.TrimRight(line, "\r")) == "=======" {
			return i + 1
		}
	}
	return 0
}

// hasKey reports whether a line begins with a key.
func hasKey(source []byte, key string) bool {
	return bytes.HasPrefix(source, []byte(key)) || bytes.Contains(source, []byte("\n"+key))
}

// head is what the file says to people.
const head = `# What held when this was committed, written by ` + "`kafkasim check --update-baseline`" + `.
# Guarantees and figures are for people who read the diff; ` + "`kafkasim check`" + ` works them out again.
`

// Write writes the baseline, by the names of its scenarios: equal ones give equal bytes.
func (b *Baseline) Write(w io.Writer) error {
	var out strings.Builder
	fmt.Fprintf(&out, "%sbaseline: %d\nscenarios:\n", head, Format)
	entries := slices.Clone(b.Scenarios)
	slices.SortStableFunc(entries, func(x, y Entry) int { return strings.Compare(x.Name, y.Name) })
	for i := range entries {
		entries[i].write(&out)
	}
	out.WriteString("complete: true\n")
	if _, err := io.WriteString(w, out.String()); err != nil {
		return fmt.Errorf("writing the baseline: %w", err)
	}
	return nil
}

func (e *Entry) write(out *strings.Builder) {
	fmt.Fprintf(out, "\n- scenario: %s\n  source: %s\n", quoted(e.Name), quoted(e.Source))
	list(out, "guarantees", e.Guarantees)
	if len(e.Figures) > 0 {
		out.WriteString("  figures:\n")
		for _, f := range mainFigures() {
			if value, there := e.Figures[f.title()]; there {
				fmt.Fprintf(out, "    %s: %s\n", f.title(), quoted(value))
			}
		}
	}
	list(out, "set", e.Changes)
	fmt.Fprintf(out, "  text: %s\n", block(e.Text, "    "))
	if len(e.Files) > 0 {
		out.WriteString("  files:\n")
		for _, f := range e.Files {
			fmt.Fprintf(out, "  - name: %s\n    text: %s\n", quoted(f.Name), block(f.Text, "      "))
		}
	}
}

func list(out *strings.Builder, key string, values []string) {
	if len(values) == 0 {
		return
	}
	fmt.Fprintf(out, "  %s:\n", key)
	for _, v := range values {
		fmt.Fprintf(out, "  - %s\n", quoted(v))
	}
}

// quoted is text as YAML that means it whatever is in it: JSON, but for ordinary words.
func quoted(text string) string {
	if plainWords(text) {
		return text
	}
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(text); err != nil {
		panic(fmt.Sprintf("gate: quoting %q: %v", text, err))
	}
	return strings.TrimSuffix(out.String(), "\n")
}

// plainWords reports whether text needs no quotes: it begins with a letter, has nothing in it
// that YAML gives a meaning, and is no word that YAML takes for something else than text.
func plainWords(text string) bool {
	for i, r := range text {
		switch {
		case r >= 'a' && r <= 'z', r >= 'A' && r <= 'Z':
		case i > 0 && (r >= '0' && r <= '9' || strings.ContainsRune("-_./", r)):
		default:
			return false
		}
	}
	switch strings.ToLower(text) {
	case "", "y", "n", "yes", "no", "on", "off", "true", "false", "null", "nan":
		return false
	}
	return true
}

// block is a text of lines as they are, indented; quoted where YAML could not hold it so.
func block(text, indent string) string {
	if text == "" {
		return `""`
	}
	body, ended := strings.CutSuffix(text, "\n")
	style := "|"
	if !ended {
		style = "|-"
	}
	lines := strings.Split(body, "\n")
	for i, line := range lines {
		if line != "" {
			lines[i] = indent + line
		}
	}
	out := style + "\n" + strings.Join(lines, "\n")
	printable := !strings.ContainsFunc(body, func(r rune) bool { return r != '\n' && !unicode.IsPrint(r) })
	var back struct{ Text string }
	if !printable || yaml.Unmarshal([]byte("text: "+out+"\nnext: 1\n"), &back) != nil || back.Text != text {
		return quoted(text)
	}
	return out
}
