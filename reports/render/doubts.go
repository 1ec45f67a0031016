package render

import (
	"slices"
	"strings"
)

// warningLead is the label of a warning among the first lines of a result.
const warningLead = "Warning"

// doubts writes the warnings that precede a result.
func (p *page) doubts(doubts []string) {
	if len(doubts) > 0 {
		p.line("")
	}
	for _, doubt := range doubts {
		p.paragraph("Warning: ", unsure, clean(doubt))
	}
}

// doubtBlocks returns the warnings that precede a result as blocks of a document.
func doubtBlocks(doubts []string) []block {
	var blocks []block
	for _, doubt := range doubts {
		blocks = append(blocks, marked("Warning: ", unsure, doubt))
	}
	return blocks
}

// withoutDoubts returns the warnings that were not shown before the result. A warning may begin with the name of its run.
func withoutDoubts(warnings, doubts []string) []string {
	return slices.DeleteFunc(slices.Clone(warnings), func(w string) bool {
		return slices.ContainsFunc(doubts, func(doubt string) bool { return strings.HasSuffix(w, doubt) })
	})
}
