package vary

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// SplitValues splits a comma-separated list of values. Commas inside brackets, braces or quotes do
// not separate values.
func SplitValues(text string) ([]string, error) {
	var values []string
	var closers []rune // stack of the closing brackets and quotes still expected
	from := 0
	for i, c := range text {
		quoted := len(closers) > 0 && (closers[len(closers)-1] == '"' || closers[len(closers)-1] == '\'')
		// A quote can open only at the start of a value or inside brackets, so "day's" opens none.
		canOpenQuote := strings.TrimSpace(text[from:i]) == "" || len(closers) > 0
		switch {
		case len(closers) > 0 && c == closers[len(closers)-1]:
			closers = closers[:len(closers)-1]
		case quoted:
		case c == '{':
			closers = append(closers, '}')
		case c == '[':
			closers = append(closers, ']')
		case (c == '"' || c == '\'') && canOpenQuote:
			closers = append(closers, c)
		case c == ',' && len(closers) == 0:
			values = append(values, strings.TrimSpace(text[from:i]))
			from = i + 1
		}
	}
	if len(closers) > 0 {
		return nil, fmt.Errorf("a %c is missing at the end of %s",
			closers[len(closers)-1], strings.TrimSpace(text[from:]))
	}
	values = append(values, strings.TrimSpace(text[from:]))
	if slices.Contains(values, "") {
		return nil, errors.New("a value is empty; write values between commas, as in 1,2,3")
	}
	for i := 1; i < len(values); i++ {
		number := values[i-1] + "," + values[i]
		if strings.Contains(text, number) && splitNumberRegex().MatchString(number) {
			return nil, fmt.Errorf("the comma in %s separates two values; write numbers without thousands separators",
				number)
		}
	}
	return values, nil
}

// splitNumberRegex matches two values with a comma between them that make sense only as one number, as in 1,000 and
// 2,500/s.
var splitNumberRegex = regex.Lazy(`^[1-9]\d{0,2},(0\d\d(\D.*)?|\d{3}(/| [A-Za-z]).*)$`)

// maxValueNameLength is the length, in characters, of the longest value that a table shows verbatim.
const maxValueNameLength = 26

// ShortValueNames returns a short display name for each value of a varied scenario key. Equal
// values get the same name. It uses the first of these forms that is short and unique:
//   - the value itself;
//   - the YAML map entries in which the values differ;
//   - the "kind" entry of the YAML map;
//   - "value N".
func ShortValueNames(all []string) []string {
	values := lists.Distinct(slices.Clone(all))
	names := make([]string, len(values))
	for i := range values {
		names[i] = fmt.Sprintf("value %d", i+1)
	}
	for _, candidates := range [][]string{lists.Map(values, kindOfMap), distinguishingEntries(values), values} {
		if areDistinct(candidates) && !slices.ContainsFunc(candidates, func(name string) bool {
			return name == "" || len([]rune(name)) > maxValueNameLength
		}) {
			names = candidates
		}
	}
	return lists.Map(all, func(value string) string { return names[slices.Index(values, value)] })
}

func areDistinct(names []string) bool { return len(lists.Distinct(slices.Clone(names))) == len(names) }

// yamlMapEntries returns the "key: value" entries of a YAML flow map as written, or nil if value is not
// a map.
func yamlMapEntries(value string) []string {
	inner, opens := strings.CutPrefix(value, "{")
	inner, closes := strings.CutSuffix(inner, "}")
	if !opens || !closes {
		return nil
	}
	all, _ := SplitValues(inner)
	return all
}

// distinguishingEntries returns, for each YAML map in values, the entries that at least one of the
// other maps lacks.
func distinguishingEntries(values []string) []string {
	names := make([]string, 0, len(values))
	for _, value := range values {
		unique := slices.DeleteFunc(yamlMapEntries(value), func(e string) bool {
			return !slices.ContainsFunc(values, func(other string) bool {
				return !slices.Contains(yamlMapEntries(other), e)
			})
		})
		names = append(names, strings.Join(unique, ", "))
	}
	return names
}

// kindOfMap returns the value of the "kind" key of a YAML map, or else the file name in its "from" key.
func kindOfMap(value string) (kind string) {
	for _, e := range yamlMapEntries(value) {
		if key, text, _ := strings.Cut(e, ":"); key == "kind" || (key == "from" && kind == "") {
			kind = strings.TrimSpace(text)
		}
	}
	return kind
}
