package importer

import (
	"encoding/json"
	"slices"
	"strings"
)

// A manifestDocument is one YAML document of a file, or one item of a list such as `kubectl get`
// prints. Each document is parsed separately, so the YAML parser's size limit applies per document
// and not to the whole file.
type manifestDocument struct {
	text       string
	lineOffset int // number of lines in the file before the document
}

// splitDocuments splits a YAML or JSON file into manifests. Lines must end with \n.
func splitDocuments(text string) []manifestDocument {
	if begin := strings.TrimSpace(text); strings.HasPrefix(begin, "{") || strings.HasPrefix(begin, "[") {
		return splitJSONItems(text)
	}
	var all []manifestDocument
	lines := strings.Split(text, "\n")
	start := 0
	for i, line := range lines {
		if line == "---" || strings.HasPrefix(line, "--- ") || line == "..." {
			all = append(all, splitYAMLItems(lines[start:i], start)...)
			start = i + 1
		}
	}
	return append(all, splitYAMLItems(lines[start:], start)...)
}

// splitYAMLItems returns the entries of a block-style items: list, or the whole document if it has
// no such list.
func splitYAMLItems(lines []string, lineOffset int) []manifestDocument {
	whole := manifestDocument{strings.Join(lines, "\n"), lineOffset}
	first := slices.IndexFunc(lines, func(line string) bool { return strings.TrimRight(line, " ") == "items:" }) + 1
	for first > 0 && first < len(lines) && !strings.HasPrefix(strings.TrimLeft(lines[first], " "), "- ") {
		if text := strings.TrimSpace(lines[first]); text != "" && text[0] != '#' {
			return []manifestDocument{whole}
		}
		first++
	}
	if first == 0 || first == len(lines) {
		return []manifestDocument{whole}
	}
	indent := lines[first][:strings.Index(lines[first], "-")]
	var all []manifestDocument
	start := first
	for i := first + 1; i <= len(lines); i++ {
		ends := i == len(lines) || (lines[i] != "" && lines[i][0] != '#' && !strings.HasPrefix(lines[i], indent+" ") &&
			!strings.HasPrefix(lines[i], indent+"\t"))
		if !ends {
			continue
		}
		item := slices.Clone(lines[start:i])
		item[0] = strings.Replace(item[0], "-", " ", 1)
		all = append(all, manifestDocument{strings.Join(item, "\n"), lineOffset + start})
		if i == len(lines) || !strings.HasPrefix(lines[i], indent+"- ") {
			break
		}
		start = i
	}
	return all
}

// splitJSONItems returns the entries of a JSON items list, or the whole text if it has no such
// list. Each leading tab becomes one space.
func splitJSONItems(text string) []manifestDocument {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		rest := strings.TrimLeft(line, "\t ")
		lines[i] = strings.Repeat(" ", len(line)-len(rest)) + rest
	}
	text = strings.Join(lines, "\n")
	var list struct{ Items []json.RawMessage }
	if err := json.Unmarshal([]byte(text), &list); err != nil || len(list.Items) == 0 {
		return []manifestDocument{{text, 0}}
	}
	var all []manifestDocument
	lineOffset := 0
	for _, item := range list.Items {
		before, after, _ := strings.Cut(text, string(item))
		lineOffset += strings.Count(before, "\n")
		column := len(before) - strings.LastIndexByte(before, '\n') - 1
		all = append(all, manifestDocument{strings.Repeat(" ", column) + string(item), lineOffset})
		lineOffset += strings.Count(string(item), "\n")
		text = after
	}
	return all
}
