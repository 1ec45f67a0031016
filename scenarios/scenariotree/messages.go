package scenariotree

import (
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/format"
)

// MaxMessageBytes is the maximum length of a message, which may quote long text from a file.
const MaxMessageBytes = 600

// FormatScalar returns text as a YAML scalar. It adds quotes if the original had them or the
// text needs them.
func FormatScalar(text string, quoted bool) string {
	needsQuotes := func(c rune) bool { return !quantity.IsNameRune(c) && !strings.ContainsRune("/+ ", c) }
	if quoted || text != strings.TrimSpace(text) || text == "" || strings.ContainsFunc(text, needsQuotes) {
		return strconv.Quote(text)
	}
	return text
}

// FormatSettingValue formats a value for a message, in quotes unless it is a single word.
func FormatSettingValue(value string) string {
	value = strings.TrimSpace(value)
	quoted := quantity.Quote(value)
	if value == "" || strings.Contains(value, " ") || strings.Trim(quoted, `"`) != value {
		return quoted
	}
	return value
}

// AbbreviateList replaces the end of a long list with a count, as in "5 more".
func AbbreviateList(names []string) []string {
	const maxNames = 3
	return format.Abbreviate(names, maxNames, maxNames-1)
}
