package parse

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/sim/regex"
)

var quotedSettingRegex = regex.Lazy("(?:^|[|,:] )`([^`=]+)")

// describeSetting reduces the Markdown of settingTables to the rows about one setting. Each keeps its heading, the
// introduction of its table and the table's header.
func describeSetting(tables, name string) (string, error) {
	var blocks, known []string
	isListed := func(text string) bool {
		isFound := false
		for _, match := range quotedSettingRegex().FindAllStringSubmatch(text, -1) {
			// A name such as ssl.* is a pattern. An invalid one matches nothing.
			isMatch, _ := path.Match(match[1], name)
			known = append(known, match[1])
			isFound = isFound || isMatch
		}
		return isFound
	}
	var heading, introduction string
	for block := range strings.SplitSeq(tables, "\n\n") {
		block = strings.TrimSpace(block)
		switch {
		case strings.HasPrefix(block, "#"):
			heading = block
			continue
		case strings.HasSuffix(block, ":"):
			introduction = block
			continue
		case strings.HasPrefix(block, "|"):
			block = filterRows(block, isListed)
		case !isListed(block):
			block = ""
		}
		if block != "" {
			blocks = append(blocks, heading, introduction, block)
			heading = ""
		}
		introduction = ""
	}
	if len(blocks) == 0 {
		return "", fmt.Errorf("unknown setting %s; %s", name, didYouMean(name, known, "known settings"))
	}
	return strings.Join(slices.DeleteFunc(blocks, func(b string) bool { return b == "" }), "\n\n") + "\n", nil
}

// filterRows keeps the rows of a Markdown table whose columns of names are selected. It returns "" if no row remains.
func filterRows(table string, isSelected func(names string) bool) string {
	const headerLines = 2
	lines := strings.Split(table, "\n")
	nameColumns := 1 + strings.Count(lines[0], "| Kafka's name |")
	rows := slices.DeleteFunc(lines[headerLines:], func(row string) bool {
		cells := strings.Split(row, " | ")
		return !isSelected(strings.Join(cells[:min(nameColumns, len(cells))], " | "))
	})
	if len(rows) == 0 {
		return ""
	}
	return strings.Join(lines[:headerLines+len(rows)], "\n")
}
