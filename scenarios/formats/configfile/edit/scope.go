package edit

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// This file finds out whether an edit changes anything but the intended settings. A value reaches other places
// through a template, a YAML alias or a variable. In each of them, its key must name one of the settings.

// The families of settings that may share a value.
const (
	ReplicationFactors = "replication factors"
	MinimumISRs        = "minimum ISRs"
)

// FamilyOf returns the family of a setting, or else its name.
func FamilyOf(name string) string {
	switch {
	case strings.HasSuffix(name, "factor"):
		return ReplicationFactors
	case strings.HasSuffix(name, "insync.replicas"), strings.HasSuffix(name, "min.isr"):
		return MinimumISRs
	}
	return name
}

// A Scope is the settings that an edit is meant to change.
type Scope struct {
	families []string
	keys     *regexp.Regexp
}

// NewScope returns the scope of one or more settings, given by Kafka's names.
func NewScope(names ...string) *Scope {
	spellings := map[string]string{
		ReplicationFactors:                      `replication[._-]?factor|(?:replication|factor|\brf|_rf)(?: |$)`,
		MinimumISRs:                             `in[._-]?sync|isr(?: |$)`,
		"unclean.leader.election.enable":        `unclean`,
		"enable.idempotence":                    `idempoten`,
		"retries":                               `retr[iy]|attempts`,
		"max.in.flight.requests.per.connection": `in[._-]?flight|open[._-]?requests`,
	}
	s := &Scope{}
	var patterns []string
	for _, name := range names {
		family := FamilyOf(name)
		if !s.Includes(name) {
			s.families = append(s.families, family)
			patterns = append(patterns, cmp.Or(spellings[family], keyPattern(name)))
		}
	}
	s.keys = regexp.MustCompile(`(?i)` + strings.Join(patterns, "|"))
	return s
}

// Includes reports whether a setting belongs to the scope.
func (s *Scope) Includes(name string) bool { return slices.Contains(s.families, FamilyOf(name)) }

// Explains reports whether two texts without variables, such as rendered manifests, differ only in
// the scope's settings.
func (s *Scope) Explains(before, after string) bool {
	offsets, isAligned := s.findReplacedValues(before, after)
	return isAligned && !slices.ContainsFunc(offsets, func(offset int) bool { return !s.isAt(placeOf(after, offset)) })
}

var anchorRegex = regex.Lazy(`[\s\[{,]&[\w-]+\s`)

// HasOtherUses reports whether the edit of a file may reach anything else through an alias or a variable. texts holds
// the files that may refer to a variable, by their paths.
func (s *Scope) HasOtherUses(file, before, after string, texts map[string]string) bool {
	if anchorRegex().MatchString(before) &&
		!s.Explains(expandAliases(file, before), expandAliases(file, after)) {
		return true
	}
	offsets, _ := s.findReplacedValues(before, after)
	return slices.ContainsFunc(offsets, func(offset int) bool {
		p := placeOf(after, offset)
		isHCL := isTerraform(file)
		names := strings.Fields(p.key)
		if isHCL { // A map may have a value for each environment.
			names = append(names, slices.DeleteFunc(slices.Clone(p.context), func(word string) bool {
				return !s.keys.MatchString(word)
			})...)
		}
		isNamed := s.isAt(p) || slices.ContainsFunc(names, s.keys.MatchString)
		if !isHCL && p.key == "replicas" && isNamed { // It is a field of a topic.
			return false
		}
		// Files without a mention of Kafka are not read, so a variable with a general name may have unknown uses.
		count, isConfined := s.followReferences(names, isHCL, texts)
		return !isConfined || (!isNamed && (count > 0 || isHCL || configfile.IsEnvVarName(p.key)))
	})
}

func isTerraform(file string) bool { return path.Ext(file) == ".tf" || path.Ext(file) == ".tfvars" }

// followReferences counts the references to some variables, and reports whether all of them give one of the settings
// its value. Such a setting may be a variable itself.
func (s *Scope) followReferences(names []string, isHCL bool, texts map[string]string) (count int, isConfined bool) {
	for i := 0; i < len(names); i++ {
		for file, text := range texts { // order: only the set of names and the count matter
			for _, offset := range findReferences(text, names[i], isHCL && isTerraform(file)) {
				p := placeOf(text, offset)
				count++
				if !s.isAt(p) && p.key != "condition" { // Terraform validates a variable with a condition.
					return count, false
				}
				if !slices.Contains(names, p.key) && p.key != "condition" && (isHCL || p.key != "replicas") {
					names = append(names, p.key)
				}
			}
		}
	}
	return count, true
}

var (
	referenceStartRegex       = regex.Lazy(`(?:\$[{(]*|\{\{[ -]*)$`)
	memberAccessRegex         = regex.Lazy(`(?:\$\{|[\w\])]\.|, *"|\[")$`)
	nameRestOrAssignmentRegex = regex.Lazy(`^(?:\w|"? *=[^=])`)
	commentLineRegex          = regex.Lazy(`^\s*(?:#|//)`)
)

// findReferences returns the offsets of $NAME, ${NAME}, $(NAME) and {{ NAME }}, and in Terraform also of var.NAME
// and other selections. It leaves out comments.
func findReferences(text, name string, isHCL bool) (offsets []int) {
	start := referenceStartRegex()
	if isHCL {
		start = memberAccessRegex()
	}
	for from := 0; ; {
		i := strings.Index(text[from:], name)
		if i < 0 {
			return offsets
		}
		i, from = from+i, from+i+len(name)
		line := text[lineStart(text, i):i]
		span := start.FindStringIndex(line)
		if span != nil && !nameRestOrAssignmentRegex().MatchString(text[from:]) &&
			!commentLineRegex().MatchString(line) {
			offsets = append(offsets, i-len(line)+span[0])
		}
	}
}

// maxKeyDistance is how many bytes before a value its key is searched for.
const maxKeyDistance = 400

// lineStart returns the offset of the line around an offset, or of its last maxKeyDistance bytes.
func lineStart(text string, offset int) int {
	from := max(0, offset-maxKeyDistance)
	return from + strings.LastIndexByte(text[from:offset], '\n') + 1
}

// A place describes where a value is written.
type place struct {
	key     string   // for the default of a placeholder, its name follows after a space
	context []string // the words before it on its line, those of the enclosing blocks, and the kind of its resource
}

var (
	topicWordRegex    = regex.Lazy(`(?i)topics?(?:\b|_)`)
	replicasWordRegex = regex.Lazy(`(?i)replicas(?: |$)`)
)

func (s *Scope) isAt(p place) bool {
	isTopic := topicWordRegex().MatchString
	return s.keys.MatchString(p.key) ||
		(s.Includes("replication_factor") && replicasWordRegex().MatchString(p.key) &&
			!strings.Contains(strings.ToLower(p.key), "sync") &&
			(isTopic(p.key) || slices.ContainsFunc(p.context, isTopic)))
}

const wordPattern = `-?\w[\w.-]*`

var (
	wordRegex            = regex.Lazy(wordPattern)
	capturedWordRegex    = regex.Lazy(`(` + wordPattern + `)`)
	openPlaceholderRegex = regex.Lazy(`\$\{([\w.-]+):-?$`)
	keyOrFlagRegex       = regex.Lazy(`([\w.-]+)["'\]]*(?::|\s*=(?:[^=]|$))|(--[\w-]+)`)
	nameFieldRegex       = regex.Lazy(`\b(?:(?:name|key|path)["']? *[:=] *["']?|variable ")([\w./-]+)`)
)

func placeOf(text string, offset int) place {
	last := func(pattern regex.Pattern, text string) string {
		all := pattern().FindAllStringSubmatch(text, -1)
		if len(all) == 0 {
			return ""
		}
		return strings.Join(all[len(all)-1][1:], "")
	}
	line := text[lineStart(text, offset):offset]
	before := text[max(0, offset-maxKeyDistance):offset]
	placeholder := last(openPlaceholderRegex, line)
	if placeholder != "" {
		line = line[:strings.LastIndex(line, "${")]
	}
	key := last(keyOrFlagRegex, line)
	switch key {
	case "":
		key = last(capturedWordRegex, before)
	case "value", "default":
		key = last(nameFieldRegex, before)
	}
	return place{
		strings.TrimSpace(key + " " + placeholder),
		wordRegex().FindAllString(line+"\n"+enclosingLines(text, offset), -1),
	}
}

// enclosingLines returns the first lines of the indented blocks around an offset, and the line with
// the resource's kind.
func enclosingLines(text string, offset int) string {
	var out strings.Builder
	start := strings.LastIndexByte(text[:offset], '\n') + 1
	hasKind := false
	indent := len(text[start:]) - len(strings.TrimLeft(text[start:], " \t-"))
	for start > 0 && !strings.HasPrefix(text[start:], "---") {
		end := start
		start = strings.LastIndexByte(text[:end-1], '\n') + 1
		line := strings.TrimLeft(text[start:end], " \t-")
		own := end - start - len(line)
		isKind := !hasKind && own <= indent && (strings.HasPrefix(line, "kind:") || strings.HasPrefix(line, `"kind"`))
		if isKind || (own < indent && strings.TrimSpace(line) != "" && line[0] != '#') {
			indent = own
			hasKind = hasKind || isKind
			out.WriteString(line)
		}
	}
	return out.String()
}

// A word is a name or a value in a text.
type word struct {
	text   string
	offset int
}

// findReplacedValues returns the offsets in after of the words that have replaced others. isAligned is false if words
// were removed, or if others than a setting of the scope and its value were added.
func (s *Scope) findReplacedValues(before, after string) (offsets []int, isAligned bool) {
	// of the lines that both texts have
	start := 0
	tail := 0
	for i := 0; i < min(len(before), len(after)) && before[i] == after[i]; i++ {
		if before[i] == '\n' {
			start = i + 1
		}
	}
	for n := 1; n <= min(len(before), len(after))-start && before[len(before)-n] == after[len(after)-n]; n++ {
		if before[len(before)-n] == '\n' {
			tail = n
		}
	}
	a := wordsOf(before[start : len(before)-tail])
	b := wordsOf(after[start : len(after)-tail])
	for len(b) > 0 {
		switch {
		case len(a) > 0 && a[0].text == b[0].text:
			a, b = a[1:], b[1:]
		case len(b) > len(a)+1 && s.keys.MatchString(b[0].text):
			b = b[2:]
		case len(a) == 0:
			return offsets, false
		default:
			offsets = append(offsets, start+b[0].offset)
			a = a[1:]
			b = b[1:]
		}
	}
	return offsets, len(a) == 0
}

// wordsOf leaves out the words that only introduce a setting.
func wordsOf(text string) (all []word) {
	for _, span := range wordRegex().FindAllStringIndex(text, -1) {
		if w := text[span[0]:span[1]]; !slices.Contains([]string{"name", "value", "-override", "export"}, w) {
			all = append(all, word{TrimHash(w), span[0]})
		}
	}
	return all
}

// TrimHash removes a checksum, or the suffix that Kustomize gives a generated name, from the end of a text. Both change
// with the settings that they cover.
func TrimHash(text string) string {
	const checksumDigits, suffixLength, suffixDigits = 32, 10, "2456789bcdfghkmt"
	if rest := strings.TrimRight(text, "0123456789abcdef"); len(text)-len(rest) >= checksumDigits {
		return rest
	}
	rest := strings.TrimRight(text, suffixDigits)
	if len(text)-len(rest) == suffixLength && strings.HasSuffix(rest, "-") {
		return rest
	}
	return text
}

// expandAliases returns YAML with copies in place of its aliases. It returns any other text as it is.
func expandAliases(file, text string) string {
	documents, err := configfile.ReadYAML(text, configfile.StartOf(file))
	if err != nil {
		return text
	}
	var out strings.Builder
	for _, n := range documents {
		out.WriteString("\n---")
		writeTree(&out, n, "\n")
	}
	return out.String()
}

func writeTree(out *strings.Builder, n *yamltree.Node, indent string) {
	if n == nil {
		return
	}
	out.WriteString(strings.ReplaceAll(n.Text, "\n", indent))
	for _, item := range n.Items {
		out.WriteString(indent + "- ")
		writeTree(out, item, indent+"  ")
	}
	for _, e := range n.Entries {
		out.WriteString(indent + e.Key + ": ")
		writeTree(out, e.Value, indent+"  ")
	}
}
