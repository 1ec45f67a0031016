package render

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/internal/formats/configfile"
	"github.com/kafkasim/kafkasim/reports/compare/gate"
)

// WriteGitHubAnnotations writes the findings of `kafkasim check` that need attention as workflow
// commands, which GitHub Actions shows at the changed line
// (https://docs.github.com/actions/reference/workflows-and-actions/workflow-commands). GitHub shows
// only the first ten errors and ten warnings of a workflow step, so the worst finding of each
// scenario is written first, then the second worst, and so on. It fails only if writing to w fails.
func WriteGitHubAnnotations(w io.Writer, r *gate.Report) error {
	var errors, warnings string
	scenarioReports := r.ScenariosWorstFirst()
	for rank, more := 0, true; more; rank++ {
		more = false
		for i := range scenarioReports {
			if c := &scenarioReports[i]; rank < len(c.Findings) {
				more = true
				errorCommand, warningCommand := formatGitHubAnnotation(c, &c.Findings[rank])
				errors += errorCommand
				warnings += warningCommand
			}
		}
	}
	if _, err := io.WriteString(w, errors+warnings); err != nil {
		return fmt.Errorf("writing annotations: %w", err)
	}
	return nil
}

// formatGitHubAnnotation returns the GitHub Actions workflow command for a finding, as either an
// error or a warning. Both results are empty if the finding needs no attention.
func formatGitHubAnnotation(c *gate.ScenarioReport, f *gate.Finding) (errorCommand, warningCommand string) {
	text := f.Message
	if f.Detail != "" {
		text += " (" + f.Detail + ")"
	}
	at := configfile.Location{File: cmp.Or(f.File, c.Source), Line: f.Line}
	title := "kafkasim: " + c.Name
	switch f.Severity {
	case gate.SeverityFailure:
		return workflowCommand("error", at, title, text), ""
	case gate.SeverityInconclusive, gate.SeverityWarning:
		return "", workflowCommand("warning", at, title, text)
	case gate.SeverityInfo, gate.SeverityNotice, gate.SeverityPreexisting:
	}
	return "", ""
}

// workflowCommand returns the command for an annotation at a line, or for the whole step if at has no file.
func workflowCommand(level string, at configfile.Location, title, text string) string {
	position := ""
	if at.File != "" {
		position = fmt.Sprintf("file=%s,line=%d,", escapeWorkflowCommandProperty(at.File), max(at.Line, 1))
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
