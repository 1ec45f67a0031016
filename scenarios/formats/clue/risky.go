package clue

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// RiskySettings returns each line of a file that may weaken durability. Beyond WeakSettings, it includes the values
// that cause only warnings, internal topics, tools, and spellings that only suggest a setting.
func RiskySettings(name, text string) []Setting {
	if !hasSettingWord(text) && !ContainsAny(text, "NewTopic", "ISR", "Isr", "isr") {
		return nil
	}
	lines := strings.Split(strings.ToLower(text), "\n")
	all := slices.DeleteFunc(Settings(text), func(s Setting) bool { return !s.isRisky() || SettingNamed(s.Key) == "" })
	isListed := map[int]bool{}
	for _, s := range all {
		isListed[s.ValueLine] = true
	}
	var comments commentState
	for i := range lines {
		lines[i] = comments.strip(lines[i])
		if s, found := findLooseSetting(lines[:i+1]); found && !isListed[i+1] {
			all = append(all, s)
		}
	}
	isForKafka := len(all) > 0 && (ConcernsKafka(name) || ConcernsKafka(text))
	for i, s := range all {
		all[i].CanLoseRecords = s.IsWeak() && s.concernsRecords(lines[:s.Line], isForKafka)
	}
	return slices.DeleteFunc(all, func(s Setting) bool {
		return s.Name == ReplicationFactor && !ContainsAny(lines[s.Line-1], "kafka", "topic") &&
			otherSystemRegex().MatchString(strings.ToLower(name)+"\n"+joinLast(lines[:s.Line]))
	})
}

// concernsRecords reports whether the setting on the last of some lines is for Kafka, but not for an internal topic or
// a load test.
func (s Setting) concernsRecords(lines []string, isForKafka bool) bool {
	near := joinLast(lines)
	if s.Name == Acks {
		return (s.Key != "" || isForKafka || ContainsAny(near, "topic", "produce")) && !isLoadTest(lines)
	}
	key := cmp.Or(s.Key, replicationKeyRegex().FindString(lines[len(lines)-1]))
	return (isForKafka || strings.Contains(near, "topic")) && !internalTopicRegex().MatchString(key)
}

var replicationKeyRegex = regex.Lazy(`[\w.\\-]*replica`)

// isLoadTest reports whether the command that ends on the last of some lines sends generated records.
func isLoadTest(lines []string) bool {
	first := len(lines) - 1
	for first > 0 && strings.HasSuffix(strings.TrimSpace(lines[first-1]), `\`) {
		first--
	}
	return ContainsAny(strings.Join(lines[first:], " "), "perf-test", "verifiable-producer")
}

func (s Setting) isRisky() bool {
	const safeMinISR = 2
	count, _ := strconv.Atoi(s.Value) // It is 0 for an expression.
	return s.IsWeak() || (s.Name == MinISR && count > 0 && count != safeMinISR) ||
		(s.Name == UncleanElection && s.Value == "true")
}

var otherSystemRegex = regex.Lazy(
	`keyspace|kvstore|simplestrategy|cassandra|scylla|` +
		`loki|mimir|\btempo\b|cortex|thanos|ingester|dfs\b|solr|commonconfig`,
)

// joinLast returns about as many of the last lines as the definition of a topic has.
func joinLast(lines []string) string {
	const definitionLines = 12
	return strings.Join(lines[max(0, len(lines)-definitionLines):], "\n")
}

// looseValue matches an assignment, a conversion or a fallback, and the literal with which it ends.
const looseValue = `[\w"'\]) ]*(?:[^,;\n]*(?:\|\||\?[?:]|\bor\b|\bdefault\b|[^=!<>]=|env\w*\([^,\n]*,|:-)|[=:(])` +
	`(?:\s|["'(]|short\)|[\w.]+\()*(\w+)(?:["')},;\]][^\n]*|\.to\w+[^\n]*|[ }\r]*)$`

// looseKeys holds patterns in lower case. Each has a group for the value, which must be on the last line.
var looseKeys = []struct {
	name    string
	pattern regex.Pattern
}{
	{Acks, looseKey(`(?:\b|_|required|producer|kafka)acks`)},
	{ReplicationFactor, looseKey(`replication\\*[._-]?factor|topics?[._-]?(?:replicas|replication|rf\b)`)},
	{MinISR, looseKey(`min\\*[._-]?(?:isr|in[._-]?sync)(?:\\*[._-]?replicas)?`)},
	{UncleanElection, looseKey(`unclean[\w.\\-]*(?:leader|elect)[\w.\\-]*`)},
	{ReplicationFactor, regex.Lazy(`newtopic\([^,;]+,[^,;]+,(?:\s|\(short\))*(1)\b[^\n]*$`)},
	{ReplicationFactor, regex.Lazy(
		`(?:partitions["']?\s*[:=(][^\n]*\n?|kind: kafkatopic\s*\n(?:(?:[ \t]|metadata|spec).*\n)*|topicbuilder[^;]*)` +
			`[^\n]*\b(?:replicas|replication)["']?\s*[:=(]\s*["']?(1)\b[^\n]*$`,
	)},
}

// looseKey returns the pattern for a key whose value is on its line, alone on the next, or in a field called default.
func looseKey(key string) regex.Pattern {
	return regex.Lazy(`(?:` + key + `)(?:` + looseValue +
		`|\w*"? *(?:[,=]\s*\n|\{[^{}]*\bdefault *=)\s*"?(\w+)[^\w\n]*$)`)
}

const transactionMinISR = "transaction.state.log.min.isr"

var transactionLogRegex = regex.Lazy(`state[\\._-]*log[\\._-]*min`)

var riskyLiteralRegex = regex.Lazy(`\b(?:[01]|true)\b`)

// findLooseSetting returns a setting whose risky value is on the last of some lines, which are in lower case.
func findLooseSetting(lines []string) (s Setting, found bool) {
	const maxLineBytes = 1000 // Longer lines are data.
	line := lines[len(lines)-1]
	if len(line) > maxLineBytes || !ContainsAny(line, "0", "1", "true") {
		return Setting{}, false
	}
	text := joinLast(lines)
	text = text[max(0, len(text)-maxLineBytes):]
	if !ContainsAny(text, "acks", "replica", "isr", "unclean", "newtopic") || !riskyLiteralRegex().MatchString(line) {
		return Setting{}, false
	}
	for _, key := range looseKeys {
		parts := key.pattern().FindStringSubmatch(text)
		if parts == nil || sentenceOrMessageRegex().MatchString(strings.TrimSuffix(line, parts[0])) {
			continue
		}
		s = Setting{Name: key.name, Value: strings.Join(parts[1:], ""), Line: len(lines), ValueLine: len(lines)}
		if s.Name == MinISR && transactionLogRegex().MatchString(line) {
			s.Key = transactionMinISR
		}
		if s.isRisky() {
			return s, true
		}
	}
	return Setting{}, false
}
