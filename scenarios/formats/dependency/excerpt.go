package dependency

import (
	"slices"
	"strings"
)

// Excerpt returns the parts of a dependency file that a Finder needs, with their original line numbers.
// A lock file of Node.js or Python can have megabytes, of which only the entries of Kafka's clients matter.
// Other files are returned whole.
func Excerpt(name, text string) string {
	forms := formatsOf(name)
	if len(forms) == 0 ||
		slices.ContainsFunc(forms, func(f format) bool { return f.kind != lock || f.ignored != nil }) {
		return text
	}
	// A package's name starts shortly before the word. Its version follows it directly, or as a field. In
	// Pipfile.lock, the hashes of all platforms come before that field.
	const margin, maxBytesBeforeVersion = 128, 16 << 10
	var out strings.Builder
	end := 0
	for _, at := range findMentions(text) {
		start := max(end, at-margin)
		if start > end {
			out.WriteString(lineBreaksOf(text[end:start]) + "#") // The cut must not look like the start of a line.
		}
		version := strings.Index(text[at:min(len(text), at+maxBytesBeforeVersion)], "version")
		end = max(end, min(len(text), at+max(0, version)+margin))
		out.WriteString(text[start:end])
	}
	return out.String() + "\n" // An empty text would stand for a missing file.
}

// findMentions returns the offsets of the words that the packages of Node.js, Python and the JVM have
// in their names, in order.
func findMentions(text string) (offsets []int) {
	for _, word := range []string{"kafka", "Kafka", "faust", "Faust", "spring"} {
		for at := 0; ; at += len(word) {
			i := strings.Index(text[at:], word)
			if i < 0 {
				break
			}
			at += i
			offsets = append(offsets, at)
		}
	}
	slices.Sort(offsets)
	return offsets
}
