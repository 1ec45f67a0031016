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

// FormatVersion is the version of the baseline file format (CONTRIBUTING.md).
const FormatVersion = 1

// A Baseline is a snapshot of scenarios against which later changes are checked. It stores each
// scenario's text and imported settings files. It also stores each scenario's guarantees and key
// metric values, so that reviewers can see them change in a diff.
type Baseline struct {
	FormatVersion int             `yaml:"baseline"`
	Scenarios     []BaselineEntry `yaml:"scenarios"`
	IsComplete    bool            `yaml:"complete"` // end-of-file marker; false means that the file was truncated
}

// A BaselineEntry is one scenario stored in a baseline.
type BaselineEntry struct {
	Name         string   `yaml:"scenario"`
	ScenarioPath string   `yaml:"source"`
	Guarantees   []string `yaml:"guarantees"`
	// of the key metrics; "" if it is models.ModelOfEarlierReleases
	Model            string            `yaml:"model,omitempty"`
	KeyMetricsByName map[string]string `yaml:"figures"`
	Verdicts         *Verdicts         `yaml:"verdicts"` // may be nil
	Overrides        []string          `yaml:"set"`      // the scenario's --set overrides, each as PATH=VALUE
	ScenarioText     string            `yaml:"text"`
	Files            []scenario.File   `yaml:"files"` // files that the scenario reads, such as Kafka settings
	// HasDetectedClients is true if Files record the client libraries that dependency files select. Earlier
	// releases did not read dependency files.
	HasDetectedClients bool `yaml:"detected_clients,omitempty"`
}

// NewEntry returns the baseline entry for a scenario that was read from source.
func NewEntry(source string, spec *scenario.Spec, guarantees []string, figures []KeyMetricValue) BaselineEntry {
	e := BaselineEntry{
		Name:             spec.Name,
		ScenarioPath:     source,
		Guarantees:       guarantees,
		ScenarioText:     spec.Text,
		Files:            spec.Files,
		KeyMetricsByName: map[string]string{},
	}
	e.HasDetectedClients = len(e.Files) > 0
	for _, o := range spec.Overrides {
		e.Overrides = append(e.Overrides, o.String())
	}
	for _, f := range figures {
		e.KeyMetricsByName[f.Name] = f.Value
	}
	return e
}

// FindEntry returns the entry of the named scenario, or nil if the baseline has none.
func (b *Baseline) FindEntry(name string) *BaselineEntry {
	if b == nil {
		return nil
	}
	i := slices.IndexFunc(b.Scenarios, func(e BaselineEntry) bool { return e.Name == name })
	if i < 0 {
		return nil
	}
	return &b.Scenarios[i]
}

// WithEntry returns a copy of the baseline in which e replaces the entry with the same name, or is
// appended if there is none.
func (b *Baseline) WithEntry(e BaselineEntry) *Baseline {
	out := &Baseline{}
	if b != nil {
		out.Scenarios = slices.Clone(b.Scenarios)
	}
	if old := out.FindEntry(e.Name); old != nil {
		*old = e
		return out
	}
	out.Scenarios = append(out.Scenarios, e)
	return out
}

// Read parses a baseline file. Its errors explain how to repair the file.
func Read(source []byte) (*Baseline, error) {
	source = bytes.TrimPrefix(source, []byte("\xef\xbb\xbf"))
	if line := findConflictMarker(source); line > 0 {
		return nil, fmt.Errorf("line %d is a merge conflict marker; resolve the conflict, "+
			"or delete the file and recreate it with --update-baseline", line)
	}
	if len(bytes.TrimSpace(source)) == 0 {
		return nil, errors.New("the file is empty; delete it and recreate it with --update-baseline")
	}
	var b Baseline
	err := yaml.Unmarshal(source, &b)
	switch {
	case !hasTopLevelKey(source, "baseline:"):
		return nil, errors.New("this is not a baseline file; create one under another name with --update-baseline")
	case (err == nil && b.FormatVersion != FormatVersion) || b.FormatVersion > FormatVersion:
		return nil, fmt.Errorf("the baseline has format %d, and this version reads format %d; use a newer kafkasim",
			b.FormatVersion, FormatVersion)
	case err != nil && !hasTopLevelKey(source, "complete:"), err == nil && !b.IsComplete:
		return nil, errors.New("the file is truncated; restore it from version control, " +
			"or delete it and recreate it with --update-baseline")
	case err != nil:
		first, _, _ := strings.Cut(err.Error(), "\n")
		return nil, fmt.Errorf(
			"%s; restore the file from version control, or delete it and recreate it with --update-baseline", first,
		)
	}
	for i := range b.Scenarios {
		if e := &b.Scenarios[i]; e.Name == "" || e.ScenarioText == "" {
			return nil, fmt.Errorf("entry %d has no scenario or no text; restore the file from version control, "+
				"or delete it and recreate it with --update-baseline", i+1)
		}
	}
	return &b, nil
}

// findConflictMarker returns the line number of the first Git merge conflict marker, or 0 if there
// is none.
func findConflictMarker(source []byte) int {
	for i, line := range bytes.Split(source, []byte("\n")) {
		if bytes.HasPrefix(line, []byte("<<<<<<< ")) || bytes.HasPrefix(line, []byte(">>>>>>> ")) ||
			string(bytes.TrimRight(line, "\r")) == "=======" {
			return i + 1
		}
	}
	return 0
}

// hasTopLevelKey reports whether any line of source begins with key.
func hasTopLevelKey(source []byte, key string) bool {
	return bytes.HasPrefix(source, []byte(key)) || bytes.Contains(source, []byte("\n"+key))
}

// fileHeader is the explanatory comment at the top of a baseline file.
const fileHeader = `# Baseline of accepted results, written by ` + "`kafkasim check --update-baseline`" + `.
# Guarantees and figures are listed for reviewers. Verdicts are reused while nothing changes.
`

// Write writes the baseline as YAML, sorted by scenario name. Equal baselines produce identical
// bytes.
func (b *Baseline) Write(w io.Writer) error {
	var out strings.Builder
	fmt.Fprintf(&out, "%sbaseline: %d\nscenarios:\n", fileHeader, FormatVersion)
	entries := slices.Clone(b.Scenarios)
	slices.SortStableFunc(entries, func(x, y BaselineEntry) int { return strings.Compare(x.Name, y.Name) })
	for i := range entries {
		entries[i].write(&out)
	}
	out.WriteString("complete: true\n")
	if _, err := io.WriteString(w, out.String()); err != nil {
		return fmt.Errorf("writing the baseline: %w", err)
	}
	return nil
}

func (e *BaselineEntry) write(out *strings.Builder) {
	fmt.Fprintf(out, "\n- scenario: %s\n  source: %s\n", quoteYAML(e.Name), quoteYAML(e.ScenarioPath))
	writeYAMLList(out, "  ", "guarantees", e.Guarantees)
	if e.Model != "" {
		fmt.Fprintf(out, "  model: %s\n", quoteYAML(e.Model))
	}
	if len(e.KeyMetricsByName) > 0 {
		out.WriteString("  figures:\n")
		for _, f := range storedStatistics {
			if value, ok := e.KeyMetricsByName[f.title()]; ok {
				fmt.Fprintf(out, "    %s: %s\n", f.title(), quoteYAML(value))
			}
		}
	}
	if e.Verdicts != nil {
		e.Verdicts.write(out)
	}
	writeYAMLList(out, "  ", "set", e.Overrides)
	fmt.Fprintf(out, "  text: %s\n", formatBlockScalar(e.ScenarioText, "    "))
	if e.HasDetectedClients {
		out.WriteString("  detected_clients: true\n")
	}
	if len(e.Files) > 0 {
		out.WriteString("  files:\n")
		for _, f := range e.Files {
			fmt.Fprintf(out, "  - name: %s\n    text: %s\n", quoteYAML(f.Name), formatBlockScalar(f.Text, "      "))
		}
	}
}

func writeYAMLList(out *strings.Builder, indent, key string, values []string) {
	if len(values) == 0 {
		return
	}
	fmt.Fprintf(out, "%s%s:\n", indent, key)
	for _, v := range values {
		fmt.Fprintf(out, "%s- %s\n", indent, quoteYAML(v))
	}
}

// quoteYAML formats any text as a YAML scalar. Simple words stay unquoted, and everything else is
// written as a JSON string.
func quoteYAML(text string) string {
	if isPlainScalar(text) {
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

// isPlainScalar reports whether text can be written in YAML without quotes: it begins with a
// letter, contains no special characters, and is not a keyword such as "yes" or "null".
func isPlainScalar(text string) bool {
	for i, r := range text {
		switch {
		case r >= 'a' && r <= 'z', r >= 'A' && r <= 'Z':
		case i > 0 && ((r >= '0' && r <= '9') || strings.ContainsRune("-_./", r)):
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

// formatBlockScalar formats text as an indented YAML literal block. It falls back to a quoted
// string if a block would not preserve the text exactly.
func formatBlockScalar(text, indent string) string {
	if text == "" {
		return `""`
	}
	body, endsWithNewline := strings.CutSuffix(text, "\n")
	style := "|"
	if !endsWithNewline {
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
	var parsed struct{ Text string }
	if !printable || yaml.Unmarshal([]byte("text: "+out+"\nnext: 1\n"), &parsed) != nil || parsed.Text != text {
		return quoteYAML(text)
	}
	return out
}
