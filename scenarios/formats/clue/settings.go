package clue

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// The names of the settings that decide durability.
const (
	Acks              = "acks"
	ReplicationFactor = "replication.factor" // of any topic, or the default
	MinISR            = "min.insync.replicas"
	UncleanElection   = "unclean.leader.election.enable"
)

// A Setting is a place in a text that seems to set one of the settings that decide durability.
type Setting struct {
	Name  string // one of the constants
	Key   string // as written, such as SPRING_KAFKA_PRODUCER_ACKS
	Value string // a literal or a placeholder's default, in lower case; "" for an expression
	// Line and ValueLine count from 1. They differ for a container's variable, whose value is a field of its own.
	Line, ValueLine int
	// CanLoseRecords reports that the value is weak and may apply to an application's records.
	// Only RiskySettings sets it.
	CanLoseRecords bool
}

// IsWeak reports whether the value plainly allows a critical loss: acks=0, acks=1 or a single replica.
func (s Setting) IsWeak() bool {
	return (s.Name == Acks && IsWeakAcks(s.Value)) || (s.Name == ReplicationFactor && s.Value == "1")
}

// MayBeCritical reports whether the value is weak, is unknown, or may leave no spare replica. Unclean elections and
// min.insync.replicas=1 cause only warnings.
func (s Setting) MayBeCritical() bool {
	const safeReplicas = 3
	switch count, _ := strconv.Atoi(s.Value); s.Name {
	case Acks:
		return AcksOf(s.Value) != "all"
	case ReplicationFactor:
		return count < safeReplicas
	case MinISR:
		return count != 1
	}
	return false
}

// IsWeakAcks reports whether a value, as any library spells it, stands for acks=0 or acks=1.
func IsWeakAcks(value string) bool { return AcksOf(value) == "0" || AcksOf(value) == "1" }

var acksValueRegex = regex.Lazy(
	`^(?:waitfor|require)?(?:(0|none|zero|noresponse|noack)|(1|one|local|leader|leaderack)|(-1|all|allisracks))$`,
)

// AcksOf converts a value of acks from any library's spelling to 0, 1 or all. It returns "" for any other text.
func AcksOf(value string) string {
	parts := acksValueRegex().FindStringSubmatch(strings.ReplaceAll(strings.ToLower(value), "_", ""))
	if parts == nil {
		return ""
	}
	return []string{"0", "1", "all"}[slices.IndexFunc(parts[1:], func(s string) bool { return s != "" })]
}

// Settings returns the settings in a text, in order. It leaves out comments, sentences, log messages and comparisons.
func Settings(text string) (all []Setting) {
	if !hasSettingWord(text) {
		return nil
	}
	var comments commentState
	number := 0
	offset := 0
	for line := range strings.Lines(text) {
		start := offset
		number++
		offset += len(line)
		line = comments.strip(line)
		if hasSettingWord(line) {
			all = appendSettings(all, text[start:], len(line), number)
		}
	}
	return all
}

// appendSettings appends the settings whose keys are in the first length bytes of a text, which starts with a line.
func appendSettings(all []Setting, text string, length, line int) []Setting {
	var to int
	for from := 0; from < length; from = to + 1 {
		for to = from; to < length && isKeyByte(text[to]); {
			to++
		}
		key := text[from:to]
		before := text[max(0, from-margin):from]
		name := cmp.Or(SettingNamed(key), settingSuggestedBy(key))
		// In acks=${ACKS:1}, the placeholder is the value of the setting before it.
		if name == "" || (strings.HasSuffix(before, "${") && len(all) > 0 && all[len(all)-1].ValueLine == line &&
			all[len(all)-1].Name == name) {
			continue
		}
		if value, lines, ok := valueOf(before, key, text[to:min(len(text), to+2*margin)]); ok {
			all = append(all, Setting{Name: name, Key: key, Value: value, Line: line, ValueLine: line + lines})
		}
	}
	return all
}

// hasSettingWord is a quick test that spares most texts the patterns. It skips the callbacks that are common in code.
func hasSettingWord(text string) bool {
	for before, rest, found := strings.Cut(text, "cks"); found; before, rest, found = strings.Cut(rest, "cks") {
		if strings.HasSuffix(before, "A") || (strings.HasSuffix(before, "a") && !strings.HasSuffix(before, "llba")) {
			return true
		}
	}
	return ContainsAny(text, "CKS", "eplica", "EPLICA", "nclean", "NCLEAN")
}

func isKeyByte(c byte) bool {
	return ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z') || ('0' <= c && c <= '9') || c == '_' || c == '.' ||
		c == '-'
}

const keySuffix = `(?i:[._-]?(?:config|mode|level))?$`

var (
	acksKeyRegex = regex.Lazy(
		`(?:(?:^|^-D|[._-])(?i:(?:required?|producer|kafka)?acks)|[a-z]Acks)` + keySuffix,
	)
	replicationFactorKeyRegex = regex.Lazy(`(?i)replication[._-]?factor` + keySuffix)
	minISRKeyRegex            = regex.Lazy(`(?i)min(?:imum)?[._-]?in[._-]?sync[._-]?replicas` + keySuffix)
	uncleanElectionKeyRegex   = regex.Lazy(`(?i)unclean[._-]?leader[._-]?election(?:[._-]?enabled?)?` + keySuffix)
)

// SettingNamed returns the setting that a key ends with, or "".
func SettingNamed(key string) string {
	if len(key) > 2*margin || !hasSettingWord(key) {
		return ""
	}
	switch lower := strings.ToLower(key); {
	case !ContainsAny(lower, "acks", "replication", "sync", "unclean"): // such as replicas
	case acksKeyRegex().MatchString(key):
		return Acks
	case replicationFactorKeyRegex().MatchString(key):
		return ReplicationFactor
	case minISRKeyRegex().MatchString(key):
		return MinISR
	case uncleanElectionKeyRegex().MatchString(key):
		return UncleanElection
	}
	return ""
}

var (
	likelyReplicasKeyRegex = regex.Lazy(`(?i)kafka[._-]?(?:(?:default|num|topics?)[._-]?)*replicas$`)
	likelyAcksKeyRegex     = regex.Lazy(`(?i)kafka.*acks[._-]?(?:required|policy|value)$`)
)

// settingSuggestedBy returns the setting that an application's own key for Kafka probably stands for, or "".
func settingSuggestedBy(key string) string {
	switch {
	case len(key) > 2*margin || !hasSettingWord(key) || !NamesKafka(key):
	case likelyReplicasKeyRegex().MatchString(key):
		return ReplicationFactor
	case likelyAcksKeyRegex().MatchString(key):
		return Acks
	}
	return ""
}

const (
	valueField         = `["']?[,\s]*["']?(?i:value(?:From)?)["']?[ \t]*[:=]|"?>\s*(?:<value>)?` // Kubernetes, ECS and XML
	assignmentOperator = `[\\"'\]]*[ \t]*(?::[ \t]*\w+\??[ \t]+=|[:?]?=>?|->|:-?|\(|to )`
)

var separatorRegex = regex.Lazy(`^(?:` + valueField + `|` + assignmentOperator + `|\\?["'][ \t]*,)[ \t]*`)

const (
	sentenceStart = `\b(?:with|using|uses?|when|if|unless|for|and|or|is|has|have|the|of|than)[ \t]+\W?$`
	messageStart  = `^\s*(?:(?:\w+\.)?_?log(?:ger|ging)?\.|console\.|fmt\.Print|System\.out\.|print(?:ln)?\(|throw |raise )[^;]*$`
)

var (
	dockerVariableRegex    = regex.Lazy(`^\s*(?:ENV|ARG) +$`)
	blankSeparatorRegex    = regex.Lazy(`^[ \t,]+`)
	sentenceOrMessageRegex = regex.Lazy(`(?i)` + sentenceStart + `|` + messageStart)
	literalValueRegex      = regex.Lazy(`^(?:\(short\) *)?[\\"'\[:]*(?:\$\{[\w.-]+:[-=]?)?(?:\w+(?:\.|::))*(-?\w+)(.*)`)
	placeholderValueRegex  = regex.Lazy(`^[\\"']*(?:[$%<@]|\{\{)`)
	trailingProseRegex     = regex.Lazy(`^ +[a-z]+(?:[ ,.]+[A-Za-z]+){2}`)
)

// valueOf returns the value that follows a key, and how many lines later. ok is false if the key is only mentioned.
func valueOf(before, key, after string) (value string, lines int, ok bool) {
	end := len(separatorRegex().FindString(after))
	isOption := strings.HasPrefix(key, "--") || dockerVariableRegex().MatchString(before)
	if end == 0 && (isOption || strings.HasSuffix(key, "_CONFIG")) {
		end = len(blankSeparatorRegex().FindString(after))
	}
	if end == 0 || sentenceOrMessageRegex().MatchString(before) {
		return "", 0, strings.Contains(key, ".Values.")
	}
	rest, _, _ := strings.Cut(after[end:], "\n")
	lines = strings.Count(after[:end], "\n")
	// A literal may have a cast, quotes, a placeholder whose default it is, and the package of its constant.
	parts := literalValueRegex().FindStringSubmatch(rest)
	switch {
	case parts == nil:
		return "", lines, strings.Contains(after[:end], "From") ||
			placeholderValueRegex().MatchString(rest)
	case trailingProseRegex().MatchString(parts[2]): // A sentence continues.
		return "", 0, false
	}
	return strings.ToLower(parts[1]), lines, true
}

// A commentState follows the comments of all common syntaxes from line to line.
type commentState struct {
	closer    string // ends the current block
	isComment bool   // the block is a comment or a docstring, and not a string of several lines
}

// strip returns a line up to its comment. A block comment counts only if it starts a line, because /* is also in globs.
func (c *commentState) strip(line string) string {
	const quotes = `"""`
	trimmed := strings.TrimLeft(line, " \t")
	if c.closer == "" {
		for _, block := range [][2]string{
			{"/*", "*/"}, {"{{/*", "*/"}, {"{{- /*", "*/"}, {"<!--", "-->"}, {quotes, quotes},
		} {
			if rest, isStart := strings.CutPrefix(trimmed, block[0]); isStart && !strings.Contains(rest, block[1]) {
				c.closer = block[1]
				c.isComment = true
				return ""
			}
		}
		if strings.Count(line, quotes) == 1 {
			c.closer = quotes
			c.isComment = false
		}
	} else if strings.Contains(line, c.closer) {
		c.closer = ""
		if c.isComment {
			return ""
		}
	}
	if (c.closer != "" && c.isComment) ||
		slices.ContainsFunc([]string{"#", "//", "/*", "* ", ";", "!", "-- ", "<!--", "{#", "{{/*", quotes},
			func(marker string) bool { return strings.HasPrefix(trimmed, marker) }) {
		return ""
	}
	for _, marker := range []string{" # ", " // "} {
		line, _, _ = strings.Cut(line, marker)
	}
	return line
}
