package main

import (
	"regexp"
	"slices"
	"strings"
)

// stableText returns output as one line, with placeholders for temporary folders and local addresses, so
// that a golden file can hold it.
func stableText(output string) string {
	output = regexp.MustCompile(`/\S*/Test[^/\s]*/\d{3}`).ReplaceAllString(output, "DIR")
	output = regexp.MustCompile(`127\.0\.0\.1:\d+`).ReplaceAllString(output, "ADDRESS")
	return strings.Join(strings.Fields(output), " ")
}

// shows reports whether output contains text, however it is wrapped or capitalized.
func shows(output, text string) bool {
	return strings.Contains(strings.ToLower(stableText(output)), strings.ToLower(stableText(text)))
}

// linesMatching returns the lines of output that match a pattern. The pattern should describe a name or a
// value, not the words around it.
func linesMatching(output, pattern string) string {
	matcher := regexp.MustCompile(pattern)
	lines := slices.DeleteFunc(strings.Split(output, "\n"), func(line string) bool {
		return !matcher.MatchString(line)
	})
	return strings.Join(lines, "\n")
}

// leadingLines returns the first n lines of output that are not empty.
func leadingLines(output string, n int) string {
	lines := strings.Split(linesMatching(output, "."), "\n")
	return strings.Join(lines[:min(n, len(lines))], "\n")
}

func lastLine(output string) string {
	output = strings.TrimSpace(output)
	return output[strings.LastIndex(output, "\n")+1:]
}

func firstParagraph(output string) string {
	first, _, _ := strings.Cut(output, "\n\n")
	return first
}

// paragraphWith returns the first paragraph of output that contains a name or value, or "" if none does.
func paragraphWith(output, value string) string {
	for paragraph := range strings.SplitSeq(output, "\n\n") {
		if strings.Contains(paragraph, value) {
			return paragraph
		}
	}
	return ""
}
