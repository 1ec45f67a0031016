package kafkaconfig

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// maxSuggestions is the number of equally likely settings that a message lists.
const maxSuggestions = 3

// suggestSettings returns the settings that an unknown name most likely refers to, joined with "or".
// It returns "" if there is none. It recognizes other spellings such as lingerMs, typos, and shortened
// names such as compression.
func suggestSettings(name string, known []string, modelled []string) string {
	dotted := strings.Join(splitSettingName(name), ".")
	nearest := diag.Suggest(dotted, known)
	if nearest != "" && diag.EditDistance(dotted, nearest) <= 1 {
		return nearest
	}
	if completed := completeSettingName(name, modelled); len(completed) > 0 {
		return format.Alternatives(completed)
	}
	if nearest != "" && diag.EditDistance(dotted, nearest) <= 2 {
		return nearest
	}
	if completed := completeSettingName(name, known); len(completed) > 0 {
		return format.Alternatives(completed)
	}
	return nearest
}

// CompleteSettingName returns the modelled settings that a shortened name may refer to.
func (s SettingScope) CompleteSettingName(name string) []string {
	return completeSettingName(name, s.modelledNames(s.NamesAndRules().Rules()))
}

// modelledNames returns the names of the rules, and of the scope's settings that become scenario keys.
func (s SettingScope) modelledNames(rules []SettingRule) []string {
	names := strings.Fields(map[SettingScope]string{
		BrokerScope: "default.replication.factor num.partitions", ConsumerScope: "enable.auto.commit group.protocol",
	}[s])
	return append(names, RuleNames(rules)...)
}

// completeSettingName returns the known names that contain every word of name and differ least from it.
// Time units do not count, so that linger.seconds leads to linger.ms.
func completeSettingName(name string, known []string) (best []string) {
	words := splitSettingName(name)
	hasTimeUnit := slices.ContainsFunc(words, isTimeUnitWord)
	words = slices.DeleteFunc(words, isTimeUnitWord)
	if len(words) == 0 {
		return nil
	}
	lowest := 0
	for _, candidate := range known {
		switch cost, ok := completionCost(words, strings.FieldsFunc(candidate, isSettingSeparator), hasTimeUnit); {
		case !ok || slices.Contains(best, candidate):
		case len(best) == 0 || cost < lowest:
			best = []string{candidate}
			lowest = cost
		case cost == lowest:
			best = append(best, candidate)
		}
	}
	return best[:min(len(best), maxSuggestions)]
}

// completionCost counts 2 for each meaningful word of the candidate, and 1 for each of words that it
// contains only approximately. ok is false if it lacks one of words.
func completionCost(words, candidate []string, hasTimeUnit bool) (cost int, ok bool) {
	for _, word := range words {
		switch {
		case slices.Contains(candidate, word):
		case slices.ContainsFunc(candidate, func(other string) bool { return isSimilarWord(word, other) }):
			cost++
		default:
			return 0, false
		}
	}
	for _, word := range candidate {
		if !isTimeUnitWord(word) && word != "enable" && (word != "bytes" || hasTimeUnit) {
			cost += 2
		}
	}
	return cost, true
}

var camelCaseBoundaryRegex = regex.Lazy(`([a-z])([A-Z])`)

// splitSettingName returns the lower-case words of a name in any style, such as linger_ms or LingerMs.
func splitSettingName(name string) []string {
	name = strings.ToLower(camelCaseBoundaryRegex().ReplaceAllString(name, "$1.$2"))
	var words []string
	for _, word := range strings.FieldsFunc(name, isSettingSeparator) {
		expanded := map[string]string{
			"isr": "insync replicas", "inflight": "in flight", "rf": "replication factor",
		}[word]
		words = append(words, strings.Fields(cmp.Or(expanded, word))...)
	}
	return words
}

// IsSameNameInAnotherStyle reports whether two names differ only in their separators and letter case.
func IsSameNameInAnotherStyle(a, b string) bool {
	return slices.Equal(splitSettingName(a), splitSettingName(b))
}

func isSettingSeparator(c rune) bool { return strings.ContainsRune("._- ", c) }

func isTimeUnitWord(word string) bool {
	return slices.Contains([]string{"ms", "millis", "s", "sec", "secs", "seconds", "minutes", "hours", "days"}, word)
}

// isSimilarWord reports whether word is other, its beginning, or a misspelling of it.
func isSimilarWord(word, other string) bool {
	return (len(word) >= 4 && strings.HasPrefix(other, word)) || (word == "retry" && other == "retries") ||
		(word == "assignor" && other == "assignment") ||
		(min(len(word), len(other)) >= 5 && diag.EditDistance(word, other) <= 1+len(word)/10)
}
