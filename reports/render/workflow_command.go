package render

import (
	"fmt"
	"strings"
)

// WorkflowCommand returns the GitHub Actions command for an annotation at a line, or for the whole step if file
// is empty.
func WorkflowCommand(level, file string, line int, title, text string) string {
	position := ""
	if file != "" {
		position = fmt.Sprintf("file=%s,line=%d,", escapeWorkflowCommandProperty(file), max(line, 1))
	}
	return fmt.Sprintf("::%s %stitle=%s::%s\n",
		level, position, escapeWorkflowCommandProperty(title), escapeWorkflowCommandMessage(text))
}

// escapeWorkflowCommandMessage escapes text for the message of a GitHub workflow command (actions/toolkit,
// packages/core/src/command.ts).
func escapeWorkflowCommandMessage(text string) string {
	return strings.NewReplacer("%", "%25", "\n", "%0A").Replace(SanitizeLines(text))
}

// escapeWorkflowCommandProperty escapes text for a property value of a GitHub workflow command.
func escapeWorkflowCommandProperty(text string) string {
	return strings.NewReplacer(":", "%3A", ",", "%2C").Replace(escapeWorkflowCommandMessage(text))
}
