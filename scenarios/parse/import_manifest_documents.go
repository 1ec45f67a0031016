package parse

import (
	"encoding/json"
	"slices"
	"strings"
)

// A document is a part of a file of manifests: one of several, or an entry of a list such as
// `kubectl get` prints. Each is read by itself, so that no number of them is too many.
type document struct {
	text  string
	above int // lines of the file before it
}

// documents are the parts of a file, whose lines end with \n.
func documents(text string) []document {
	if begin := strings.TrimSpace(text); strings.HasPrefix(begin, "{") || strings.HasPrefix(begin, "[") {
		return jsonItems(text)
	}
	var all []document
	lines := strings.Split(text, "\n")
	begins := 0
	for i, line := range lines {
		if line == "---" || strings.HasPrefix(line, "--- ") || line == "..." {
			all = append(all, listItems(lines[begins:i], begins)...)
			begins = i + 1
		}
	}
	return append(all, listItems(lines[begins:], begins)...)
}

// listItems are the entries below items: of a document in blocks, or all of it.
func listItems(lines []string, above int) []document {
	whole := document{strings.Join(lines, "\n"), above}
	first := slices.IndexFunc(lines, func(line string) bool { return strings.TrimRight(line, " ") == "items:" }) + 1
	for first > 0 && first < len(lines) && !strings.HasPrefix(strings.TrimLeft(lines[first], " "), "- ") {
		if text := strings.TrimSpace(lines[first]); text != "" && text[0] != '#' {
			return []document{whole}
		}
		first++
	}
	if first == 0 || first == len(lines) {
		return []document{whole}
	}
	indent := lines[first][:strings.Index(lines[first], "-")]
	var all []document
	begins := first
	for i := first + 1; i <= len(lines); i++ {
		ends := i == len(lines) || lines[i] != "" && lines[i][0] != '#' && !strings.HasPrefix(lines[i], indent+" ") && !strings.HasPrefix(lines[i], indent+"\t")
		if !ends {
			continue
		}
		item := slices.Clone(lines[begins:i])
		item[0] = strings.Replace(item[0], "-", " ", 1)
		all = append(all, document{strings.Join(item, "\n"), above + begins})
		if i == len(lines) || !strings.HasPrefix(lines[i], indent+"- ") {
			break
		}
		begins = i
	}
	return all
}

// jsonItems are the same of JSON. Tabs before it count as one space each.
func jsonItems(text string) []document {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		rest := strings.TrimLeft(line, "\t ")
		lines[i] = strings.Repeat(" ", len(line)-len(rest)) + rest
	}
	text = strings.Join(lines, "\n")
	var list struct{ Items []json.RawMessage }
	if err := json.Unmarshal([]byte(text), &list); err != nil || len(list.Items) == 0 {
		return []document{{text, 0}}
	}
	var all []document
	above := 0
	for _, item := range list.Items {
		before, after, _ := strings.Cut(text, string(item))
		above += strings.Count(before, "\n")
		column := len(before) - strings.LastIndexByte(before, '\n') - 1
		all = append(all, document{strings.Repeat(" ", column) + string(item), above})
		above += strings.Count(string(item), "\n")
		text = after
	}
	return all
}
