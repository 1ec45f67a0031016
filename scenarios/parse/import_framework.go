package parse

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// A framework describes how an application framework, such as Spring Boot, names the settings of
// Kafka clients and which defaults it changes. The tables are in import_framework_tables.go.
type framework struct {
	name             string
	markers          []settingMapping // names that identify this framework's files, with the client type that they imply
	mappings         []settingMapping // if two mappings give the same setting, the later one wins
	defaults         []settingMapping // the framework's client defaults; pattern holds an optional caveat
	harmlessPrefixes string           // prefixes of the framework's own names under ** that do not affect the results
}

// A settingMapping maps a framework's property names to a Kafka setting. In the pattern, {} matches
// a channel name, which identifies one of several clients with separate settings. A pattern may end
// with ** for any Kafka setting, with * for any text, or with =VALUE to match only that value.
type settingMapping struct {
	pattern string
	scope   kafkaconfig.Scope // client type; 0 for all clients
	// kafkaName is the name of the Kafka setting, followed by =VALUE if the value is fixed. It is
	// "" to use the text that ** matched, or a special value such as harmlessSetting.
	kafkaName string
}

// Special values of settingMapping.kafkaName.
const (
	harmlessSetting   = "-"           // the property does not affect the results
	membersKey        = "members"     // the property is the number of members in the group
	concurrencyKey    = "concurrency" // the property is the number of members per process
	channelTopic      = "topic"       // the property is the topic of a channel
	channelTransport  = "via"         // the property selects a channel's transport, which may not be Kafka
	notModelledPrefix = "!"           // the property is not modelled; a description of its effect follows
	// unknownNamePrefix marks a name that the framework does not define and silently ignores. It is
	// followed by the correct name, or by the prefix under which the framework accepts Kafka's
	// names.
	unknownNamePrefix = "?"
)

// A settingMatch is a property together with the result of matching it against a settingMapping.
type settingMatch struct {
	property
	precedence   int // index of the mapping; the higher one wins
	scope        kafkaconfig.Scope
	channel      string
	kafkaName    string // as in settingMapping; "" if Kafka has no such setting
	wildcardText string // the text that ** or * matched
}

// matchProperty looks up a property in the framework's mappings. The last matching mapping wins,
// except that one that recognizes the name is preferred to one that does not.
func (f *framework) matchProperty(p property) (found settingMatch, ok bool) {
	for i := range slices.Backward(f.mappings) {
		for _, h := range f.mappings[i].matches(p) {
			h.precedence = i
			if h.kafkaName == "" && slices.ContainsFunc(strings.Fields(f.harmlessPrefixes), func(prefix string) bool {
				_, matched := cutRelaxedPrefix(h.wildcardText, prefix, isEnvVarName(p.name))
				return matched
			}) {
				h.kafkaName = harmlessSetting
			}
			if h.kafkaName != "" && (!strings.HasPrefix(h.kafkaName, unknownNamePrefix) || h.wildcardText == "") {
				return h, true
			}
			if !ok {
				found, ok = h, true
			}
		}
	}
	return found, ok
}

// matches returns all the ways in which the mapping matches a property. There can be several,
// because a channel name may end at any character.
func (w *settingMapping) matches(p property) []settingMatch {
	pattern, value, hasValue := strings.Cut(w.pattern, "=")
	if hasValue && !strings.EqualFold(value, p.value) {
		return nil
	}
	name, isEnv := normalizePropertyName(p.name), isEnvVarName(p.name)
	before, after, hasChannel := strings.Cut(pattern, "{}")
	if !hasChannel {
		if rest, matched := matchPattern(name, pattern, isEnv); matched {
			return []settingMatch{w.newMatch(p, "", rest)}
		}
		return nil
	}
	rest, matched := cutRelaxedPrefix(name, before, isEnv)
	if !matched {
		return nil
	}
	var all []settingMatch
	for end := 1; end < len(rest); end++ {
		if tail, matched := matchPattern(rest[end:], after, isEnv); matched {
			all = append(all, w.newMatch(p, rest[:end], tail))
		}
	}
	return all
}

func (w *settingMapping) newMatch(p property, channel, rest string) settingMatch {
	h := settingMatch{property: p, scope: w.scope, channel: channel, kafkaName: w.kafkaName, wildcardText: rest}
	switch name, value, fixed := strings.Cut(w.kafkaName, "="); {
	case w.kafkaName == "":
		if w.scope.Recognizes(rest) {
			h.kafkaName = rest
		}
	case strings.HasPrefix(w.kafkaName, notModelledPrefix), strings.HasPrefix(w.kafkaName, unknownNamePrefix):
	case fixed:
		h.kafkaName, h.value = name, value
	default:
		h.value = convertToKafkaUnit(w.kafkaName, p.value)
	}
	return h
}

// matchPattern reports whether name matches pattern, and returns the text that a trailing ** or *
// matched.
func matchPattern(name, pattern string, isEnv bool) (rest string, matched bool) {
	literal := strings.TrimRight(pattern, "*")
	rest, matched = cutRelaxedPrefix(name, literal, isEnv)
	return rest, matched && (rest == "") == (literal == pattern)
}

// normalizePropertyName returns a property name in dotted form. An environment variable such as
// KAFKA_ACKS is converted as in KafkaDockerWrapper.scala. Brackets and quotes around map keys are
// removed.
func normalizePropertyName(name string) string {
	if isEnvVarName(name) {
		return strings.NewReplacer("___", "-", "__", "_", "_", ".").Replace(strings.ToLower(name))
	}
	if list, number, ok := strings.Cut(strings.TrimSuffix(name, "]"), "["); ok && strings.Trim(number, "0123456789") == "" {
		return list // drop the list index
	}
	return strings.NewReplacer(".[", ".", "[", ".", "]", "", `"`, "", "'", "").Replace(name)
}

// cutRelaxedPrefix removes prefix from name, treating batch-size, batchSize and batch_size as
// equal. In a name that comes from an environment variable, all separators are dots.
func cutRelaxedPrefix(name, prefix string, isEnv bool) (rest string, matched bool) {
	for _, c := range []byte(strings.ToLower(prefix)) {
		for c != '.' && name != "" && (name[0] == '-' || name[0] == '_' || isEnv && name[0] == '.') {
			name = name[1:]
		}
		switch {
		case c == '-':
		case name == "" || name[0]|0x20 != c && name[0] != c:
			return "", false
		default:
			name = name[1:]
		}
	}
	return name, true
}

// detectFramework returns the framework whose names a file uses. It prefers markers for the given
// client type, then markers for all clients, then any marker.
func detectFramework(scope kafkaconfig.Scope, all []property) framework {
	known := knownFrameworks(scope)
	for _, appliesTo := range []func(mark kafkaconfig.Scope) bool{
		func(mark kafkaconfig.Scope) bool { return mark == scope },
		func(mark kafkaconfig.Scope) bool { return mark == 0 },
		func(kafkaconfig.Scope) bool { return true },
	} {
		for i := range known {
			if slices.ContainsFunc(known[i].markers, func(mark settingMapping) bool {
				return appliesTo(mark.scope) && slices.ContainsFunc(all, mark.identifiesFramework)
			}) {
				return known[i]
			}
		}
	}
	return plainKafkaFramework(scope)
}

// identifiesFramework reports whether a property matches this marker. Upper-case markers match
// environment variables.
func (w *settingMapping) identifiesFramework(p property) bool {
	if prefix := strings.TrimSuffix(w.pattern, "*"); isEnvVarName(prefix) {
		return strings.HasPrefix(p.name, prefix)
	}
	return len(w.matches(p)) > 0
}

// suggestName returns the name that was most likely meant by an unknown property, or "" if none is
// close. misplaced reports that the setting exists but has the wrong prefix.
func (f *framework) suggestName(c *settingsClient, h settingMatch) (name string, misplaced bool) {
	before, fromMapping := strings.CutPrefix(h.kafkaName, unknownNamePrefix)
	if !fromMapping {
		before = strings.TrimSuffix(normalizePropertyName(h.name), h.wildcardText)
	}
	rest, setting := c.kafkaSettings.cutSettingSuffix(h.wildcardText)
	switch {
	case h.wildcardText == "":
		name, misplaced = before, true
	case setting != "" && rest == "" && before != "":
		name, misplaced = before+setting, true
	case fromMapping:
		name = f.closestMappedName(normalizePropertyName(h.name))
	default:
		if near := diag.Suggest(h.wildcardText, strings.Fields(c.scope.Table().SettingNames)); near != "" {
			name = before + near
		}
	}
	if isEnvVarName(h.name) {
		name = strings.ToUpper(strings.ReplaceAll(name, ".", "_"))
	}
	return name, misplaced
}

// closestMappedName returns the most similar name with the same parent in the framework's mappings,
// or "".
func (f *framework) closestMappedName(name string) string {
	parent := name[:strings.LastIndexByte(name, '.')+1]
	var names []string
	for _, w := range f.mappings {
		if suffix, sibling := strings.CutPrefix(w.pattern, parent); sibling && !strings.ContainsAny(suffix, "*{=") {
			names = append(names, suffix)
		}
	}
	if near := diag.Suggest(name[len(parent):], names); near != "" {
		return parent + near
	}
	return ""
}
