package kafkaconfig

import (
	"regexp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// maxSuggestions is the number of equally likely settings that a message lists.
const maxSuggestions = 3

// suggestSettings returns the settings that an unknown name most likely refers to, joined with "or".
// It returns "" if there is none. It recognizes other spellings such as lingerMs, typos, and shortened
// names such as compression.
func suggestSettings(name string, known []string, modelled []SettingRule) string {
	dotted := strings.Join(splitSettingName(name), ".")
	nearest := diag.Suggest(dotted, known)
	if nearest != "" && diag.EditDistance(dotted, nearest) <= 1 {
		return nearest
	}
	names := ruleNames(modelled)
	if completed := completeSettingName(name, names); len(completed) > 0 {
		return JoinWords(completed, "or")
	}
	if nearest != "" && diag.EditDistance(dotted, nearest) <= 2 {
		return nearest
	}
	if completed := completeSettingName(name, known); len(completed) > 0 {
		return JoinWords(completed, "or")
	}
	return nearest
}

// CompleteSettingName returns the modelled settings that a shortened name may refer to.
func (s SettingScope) CompleteSettingName(name string) []string {
	return completeSettingName(name, ruleNames(s.NamesAndRules().Rules()))
}

func ruleNames(rules []SettingRule) []string {
	names := make([]string, len(rules))
	for i := range rules {
		names[i] = rules[i].Name
	}
	return names
}

// completeSettingName returns the known names that contain every word of name and have the fewest other
// words. Time units do not count, so that linger.seconds leads to linger.ms.
func completeSettingName(name string, known []string) (best []string) {
	words := slices.DeleteFunc(splitSettingName(name), isTimeUnitWord)
	if len(words) == 0 {
		return nil
	}
	fewest := 0
	for _, candidate := range known {
		others := slices.DeleteFunc(strings.FieldsFunc(candidate, isSettingSeparator), isTimeUnitWord)
		lacksWord := slices.ContainsFunc(words, func(word string) bool {
			return !slices.ContainsFunc(others, func(other string) bool { return isSimilarWord(word, other) })
		})
		// The unit in retention.bytes is no more of an addition than the one in retention.ms.
		count := len(slices.DeleteFunc(others, func(other string) bool { return other == "bytes" && !hasTimeUnit(name) }))
		switch {
		case lacksWord || slices.Contains(best, candidate):
		case len(best) == 0 || count < fewest:
			best, fewest = []string{candidate}, count
		case count == fewest:
			best = append(best, candidate)
		}
	}
	return best[:min(len(best), maxSuggestions)]
}

// splitSettingName returns the lower-case words of a name in any style, such as linger_ms or LingerMs.
func splitSettingName(name string) []string {
	name = strings.ToLower(regexp.MustCompile(`([a-z])([A-Z])`).ReplaceAllString(name, "$1.$2"))
	var words []string
	for _, word := range strings.FieldsFunc(name, isSettingSeparator) {
		if word == "isr" {
			words = append(words, "insync", "replicas")
		} else {
			words = append(words, word)
		}
	}
	return words
}

// IsSameNameInAnotherStyle reports whether two names differ only in their separators and letter case.
func IsSameNameInAnotherStyle(a, b string) bool {
	return slices.Equal(splitSettingName(a), splitSettingName(b))
}

func isSettingSeparator(c rune) bool { return strings.ContainsRune("._- ", c) }

func hasTimeUnit(name string) bool {
	return slices.ContainsFunc(splitSettingName(name), isTimeUnitWord)
}

func isTimeUnitWord(word string) bool {
	return slices.Contains([]string{"ms", "millis", "s", "sec", "secs", "seconds", "minutes", "hours", "days"}, word)
}

// isSimilarWord reports whether word is other, its beginning, or a misspelling of it.
func isSimilarWord(word, other string) bool {
	return word == other || len(word) >= 4 && strings.HasPrefix(other, word) ||
		min(len(word), len(other)) >= 5 && diag.EditDistance(word, other) <= 1+len(word)/10
}
