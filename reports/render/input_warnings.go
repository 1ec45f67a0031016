package render

import (
	"slices"
	"strings"
)

// warningLabel is the label of a warning in the summary of a result.
const warningLabel = "Warning"

// writeInputWarnings prints warnings about scenario input files that kafkasim may have
// misinterpreted. Callers print these warnings before the simulation result.
func (p *printer) writeInputWarnings(inputWarnings []string) {
	if len(inputWarnings) > 0 {
		p.writeLine("")
	}
	for _, warning := range inputWarnings {
		p.writeParagraph("Warning: ", styleWarning, sanitizeLine(warning))
	}
}

// inputWarningBlocks returns the warnings about possibly misinterpreted input files as document
// blocks.
func inputWarningBlocks(inputWarnings []string) []contentBlock {
	var blocks []contentBlock
	for _, warning := range inputWarnings {
		blocks = append(blocks, labelledBlock("Warning: ", styleWarning, warning))
	}
	return blocks
}

// withoutInputWarnings returns warnings without the entries of inputWarnings, which the report has
// already shown at its top. It matches by suffix because a warning may be prefixed with the name of
// its run.
func withoutInputWarnings(warnings, inputWarnings []string) []string {
	return slices.DeleteFunc(slices.Clone(warnings), func(w string) bool {
		return slices.ContainsFunc(inputWarnings, func(warning string) bool { return strings.HasSuffix(w, warning) })
	})
}
