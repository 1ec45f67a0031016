package scenario

import (
	"strings"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// The comments that kafkasim 0.1.0 and earlier builds wrote into scenarios. They had no tags.
var (
	untaggedShareRegex = regex.Lazy(`(?m)(# guess: *an equal share per topic of the given [^\[\n]*?)[ \t\r]*$`)

	untaggedSuggestionRegex = regex.Lazy(`(?m)^([ \t-]*)(` +
		`durability\.(?:stored|acked)\.nines\{period=year\} >= 4|loss\.worst\.(?:acked|total)\{faults=2\} == 0|` +
		`max\(lag\.time\) < 2 min|records\.lost\.unconfirmed == 0|` +
		`\{at: [^,\n]+, kind: broker_crash, target: [^,\n]+, duration: 20 s\}) *# suggested[ \t\r]*$`)
)

// unusedValueRegex matches the former wording of a note on an invalid value.
var unusedValueRegex = regex.Lazy(`(?m)^(# kafkasim (?:note|unread): .*?): not used: `)

// UpgradeComments returns the text of a scenario with today's marks for guesses, suggestions and notes. Each line keeps
// its number.
func UpgradeComments(text string) string {
	text = strings.NewReplacer("# a guess:", GuessComment, "# a guess", GuessComment).Replace(text)
	if strings.Contains(text, ": not used: ") {
		text = unusedValueRegex().ReplaceAllString(text, "$1: invalid and left out: ")
	}
	if strings.Contains(text, "an equal share") { // Searching for a string is far quicker than for a pattern.
		text = untaggedShareRegex().ReplaceAllString(text, "$1"+ShareTag)
	}
	if !strings.Contains(text, SuggestedComment) {
		return text
	}
	return untaggedSuggestionRegex().ReplaceAllStringFunc(text, func(line string) string {
		parts := untaggedSuggestionRegex().FindStringSubmatch(line)
		return parts[1] + parts[2] + " " + SuggestionMark(parts[2])
	})
}
