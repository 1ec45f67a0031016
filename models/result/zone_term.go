package result

import (
	"regexp"
	"strings"
)

// UseScenarioTerms returns a function that replaces the word "rack" with "zone" in text for people,
// if the scenario calls its racks zones. Otherwise the function returns the text unchanged. Stored
// results always use "rack". Keys and settings, such as broker.rack, are not replaced.
func (a *About) UseScenarioTerms() func(text string) string {
	if !a.callsRacksZones() {
		return func(text string) string { return text }
	}
	word := regexp.MustCompile(`(^|[ (])rack(s?(?:[ ,;)]|\.? |\.?$))`)
	return func(text string) string {
		if rest, found := strings.CutPrefix(text, "Rack "); found {
			text = "Zone " + rest
		}
		return word.ReplaceAllString(text, "${1}zone${2}")
	}
}

// callsRacksZones reports whether the scenario's source uses the word zone, and no fault uses rack.
func (a *About) callsRacksZones() bool {
	var relevant strings.Builder // Regular expressions are slow on thousands of lines.
	for line := range strings.Lines(a.Text) {
		if strings.Contains(line, "zone") || strings.Contains(line, "rack") || strings.Contains(line, "target") {
			relevant.WriteString(line)
		}
	}
	source := regexp.MustCompile(`(?m)(^|\s)#.*`).ReplaceAllString(relevant.String(), "") + "\n" +
		strings.Join(a.Overrides, "\n")
	return regexp.MustCompile(`\bzone_loss\b|\bzones?"?[:=]|\btarget"?[:=]\W*zone `).MatchString(source) &&
		!regexp.MustCompile(`\btarget"?[:=]\W*rack `).MatchString(source)
}
