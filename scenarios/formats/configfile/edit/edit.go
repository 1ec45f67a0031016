// Package edit changes single settings in configuration files of any syntax, and formats the changes
// as a unified diff. It works on lines, so comments and formatting are preserved.
package edit

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// Files holds the edited copies of some files.
type Files struct{ lines map[string][]line }

// A line is a line of an edited file, with its line ending.
type line struct {
	text     string
	original string // "" for an inserted line
}

// NewFiles returns an empty set of files.
func NewFiles() *Files { return &Files{map[string][]line{}} }

// Clone returns an independent copy.
func (f *Files) Clone() *Files { return f.Select(f.paths()) }

// Select returns an independent copy of some of the files.
func (f *Files) Select(paths []string) *Files {
	part := NewFiles()
	for _, path := range paths {
		part.lines[path] = slices.Clone(f.lines[path])
	}
	return part
}

// Merge replaces files with their versions in other.
func (f *Files) Merge(other *Files) { maps.Copy(f.lines, other.lines) }

// Renamed returns the same files under other paths.
func (f *Files) Renamed(rename func(path string) string) *Files {
	renamed := NewFiles()
	for _, path := range f.paths() {
		renamed.lines[rename(path)] = f.lines[path]
	}
	return renamed
}

func (f *Files) paths() []string { return slices.Sorted(maps.Keys(f.lines)) }

// Open adds a file, unless it is already open.
func (f *Files) Open(path, text string) {
	if f.lines[path] != nil {
		return
	}
	for text := range strings.Lines(text) {
		f.lines[path] = append(f.lines[path], line{text, text})
	}
}

// Text returns the edited text of a file, or original if the file is not open.
func (f *Files) Text(path, original string) string {
	if f.lines[path] == nil {
		return original
	}
	var out strings.Builder
	for _, l := range f.lines[path] {
		out.WriteString(l.text)
	}
	return out.String()
}

// lineAt returns the text of a line, or "" if it does not exist or may not appear in a diff.
func (f *Files) lineAt(at configfile.Location) string {
	if lines := f.lines[at.File]; at.Line >= 1 && at.Line <= len(lines) && !isSensitive(lines, at.Line-1) {
		return lines[at.Line-1].text
	}
	return ""
}

// MayHoldSecret reports whether a line cannot be edited, because a diff must not show it.
func (f *Files) MayHoldSecret(at configfile.Location) bool {
	return at.Line >= 1 && at.Line <= len(f.lines[at.File]) && f.lineAt(at) == ""
}

// HasKey reports whether an editable line has a key with exactly the given name.
func (f *Files) HasKey(at configfile.Location, name string) bool {
	return regexp.MustCompile(`(^|[^\w.-]|__)` + regexp.QuoteMeta(name) + `["']?\s*[:=]`).MatchString(f.lineAt(at))
}

// Replace sets the value of the named setting on a line, and reports whether the line has one. If the
// line is a broker's, copiesIn lists the files in which other brokers may have the same line.
func (f *Files) Replace(at configfile.Location, name, value string, copiesIn []string) bool {
	// A variable has its value on a line of its own, or under a name of its own.
	for _, key := range []string{settingPattern(name), `value|default`, `^\s*(?:- )?\w+`} {
		if f.replaceLiteral(at, key, literals, value, copiesIn) {
			return true
		}
	}
	return false
}

// settingPattern returns a regular expression for the ends of the keys under which files write a setting.
func settingPattern(name string) string {
	keys := map[string]string{
		"replication_factor":               `(?:^|[^.\w])replicas|replication|factor|\brf`,
		"offsets.topic.replication.factor": `offsets[\w.-]*factor`,
		"min.insync.replicas":              `sync[._-]?replicas|in[._-]?sync|isr`,
		"unclean.leader.election.enable":   `unclean[\w.-]*`,
	}
	return cmp.Or(keys[name], keyPattern(name))
}

// KeyIn returns the key under which a line of text assigns a setting, such as KAFKA_MIN_INSYNC_REPLICAS, or "".
func KeyIn(text, name string) string {
	assignment := regexp.MustCompile(`(?i)^[^#]*?([\w.-]*(?:` + settingPattern(name) + `))["']?\s*[:=]`)
	parts := assignment.FindStringSubmatch(text)
	if parts == nil {
		return ""
	}
	return parts[1]
}

// literals matches the values that Replace can change.
const literals = `-?\d+|true|false|yes|on|leader|local|(?:require_?)?n?one|wait_?for_?local|no_?response`

// ReplaceValue is like Replace for a key with any name, such as one in a chart's values. It changes the first
// key on the line that has the old value, so the caller must confirm the effect.
func (f *Files) ReplaceValue(at configfile.Location, old, value string, copiesIn []string) bool {
	return old != "" && f.replaceLiteral(at, `[a-z]\w*`, regexp.QuoteMeta(old), value, copiesIn)
}

// ReplaceWord replaces a word or number on a line of source code. It must start at a byte offset, possibly after a
// quote, or else occur exactly once.
func (f *Files) ReplaceWord(at configfile.Location, column int, old, word string) bool {
	text := f.lineAt(at)
	found := regexp.MustCompile(`\b`+regexp.QuoteMeta(old)+`\b`).FindAllStringIndex(text, -1)
	for _, span := range found {
		if column > 0 &&
			(span[0] == column || (span[0] == column+1 && strings.ContainsAny(text[column:span[0]], `"'`))) {
			found = [][]int{span}
		}
	}
	if old == "" || len(found) != 1 {
		return false
	}
	f.lines[at.File][at.Line-1].text = text[:found[0][0]] + word + text[found[0][1]:]
	return true
}

// replaceLiteral replaces the first value that follows a key. key and literal are regular expressions.
func (f *Files) replaceLiteral(at configfile.Location, key, literal, value string, copiesIn []string) bool {
	old := f.lineAt(at)
	pattern := regexp.MustCompile(`(?i)^([^#]*?(?:` + key +
		`)["'\]]*\s*(?:,\s*value\s*)?[:= ]\s*["']?(?:\$\{[\w.-]+:-?)?(?:sarama\.|kafka\.)?)` +
		// Only a literal is replaced, never part of an expression.
		`(` + literal + `)(\s*(?:["',;#})\]\\&]|//|/\*.*\*/\s*(?:[,})\]]|$)|--|-D|$))`)
	parts := pattern.FindStringSubmatch(old)
	if parts == nil {
		return false
	}
	text := parts[1] + formatLike(parts[2], value, parts[1], at.File) + old[len(parts[1]+parts[2]):]
	f.forEachCopy(at, copiesIn, func(path string, i int) { f.lines[path][i].text = text })
	return true
}

// HasSetting reports whether an editable line has a key that ends with the name, in any style.
func (f *Files) HasSetting(at configfile.Location, name string) bool {
	return regexp.MustCompile(`(?i)` + keyPattern(name) + `\b`).MatchString(f.lineAt(at))
}

var wordBoundaryPattern = regex.Lazy(`([a-z])_?([A-Z])|_`)

// keyPattern returns a regular expression for a name with any separators between its words.
func keyPattern(name string) string {
	return strings.ReplaceAll(wordBoundaryPattern().ReplaceAllString(name, "$1.$2"), ".", "[._-]?")
}

var namedAcksPattern = regex.Lazy(`(?i)^(?:(require_?)n?one|(wait_?for_?)local|no(_?)response)$`)

// formatLike adapts a new value to the spelling of the old one, which follows the text before.
func formatLike(old, value, before, file string) string {
	if isNumber := old[0] <= '9'; value == "-1" && !isNumber { // For acks, both mean the same.
		value = "all"
	}
	named := namedAcksPattern().FindStringSubmatch(old)
	switch {
	case value == "all" && strings.HasSuffix(file, ".json") && !strings.HasSuffix(before, `"`) && old[0] <= '9':
		return "-1"
	case value == "all" && named != nil: // The RequiredAcks of kafka-go and Sarama
		prefix := cmp.Or(named[1], named[2], "Wait"+named[3]+"For"+named[3])
		if old == strings.ToLower(old) {
			return strings.ToLower(prefix) + value
		}
		return prefix + "All"
	case old[0] >= 'A' && old[0] <= 'Z' && value[0] >= 'a':
		return strings.ToUpper(value[:1]) + value[1:]
	}
	return value
}

// Insert adds a setting next to the anchor, in the same syntax. It reports whether the anchor's line
// could serve as a model.
func (f *Files) Insert(anchor configfile.Property, name, value string, copiesIn []string) bool {
	key := strings.ReplaceAll(regexp.QuoteMeta(anchor.Name), `\.`, `[._]`)
	parts := regexp.MustCompile(`(?i)^([^#]*?)(` + key +
		`)(["']?\s*[:=]\s*)(["']?)([^\r\n]*)(\r?\n?)$`).FindStringSubmatch(f.lineAt(anchor.Location))
	if parts == nil {
		return false
	}
	before := parts[1]
	oldName := parts[2]
	separator := parts[3]
	quote := parts[4]
	rest := parts[5]
	ending := cmp.Or(parts[6], "\n")
	if strings.Contains(oldName, "_") {
		name = strings.ReplaceAll(name, ".", "_")
	}
	if oldName == strings.ToUpper(oldName) {
		name = strings.ToUpper(name)
	}
	assignment := name + separator + quote + value + quote
	if (value == "false" || value == "true") && strings.HasSuffix(anchor.File, ".json") &&
		!slices.Contains(copiesIn, anchor.File) {
		assignment = name + separator + value
	}
	// The quotes enclose the whole assignment.
	if opening := strings.IndexAny(before, `"'`); opening >= 0 && !strings.ContainsAny(separator, `"'`) {
		assignment += before[opening : opening+1]
	}
	if start := strings.LastIndexAny(before, "{[,"); start >= 0 { // The anchor is in a flow collection.
		text := before + assignment + ", " + strings.TrimLeft(before[start+1:], " ") + oldName + separator + quote +
			rest + parts[6]
		f.forEachCopy(anchor.Location, copiesIn, func(path string, i int) { f.lines[path][i].text = text })
		return true
	}
	if strings.HasSuffix(anchor.File, ".json") {
		assignment += ","
	}
	f.forEachCopy(anchor.Location, copiesIn, func(path string, i int) {
		f.lines[path] = slices.Insert(f.lines[path], i, line{text: before + assignment + ending})
	})
	return true
}

// forEachCopy calls visit for a line and for its copies, from the end of each file. Only a broker's
// environment variable, or a line of its server.properties, has copies.
func (f *Files) forEachCopy(at configfile.Location, copiesIn []string, visit func(path string, index int)) {
	text := f.lines[at.File][at.Line-1].text
	if !slices.Contains(copiesIn, at.File) ||
		(!strings.Contains(text, "KAFKA_") && !strings.HasSuffix(at.File, ".properties")) {
		visit(at.File, at.Line-1)
		return
	}
	for _, path := range copiesIn {
		for i, l := range slices.Backward(slices.Clone(f.lines[path])) {
			if l.text == text {
				visit(path, i)
			}
		}
	}
}
