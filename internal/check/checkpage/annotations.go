package checkpage

import (
	"cmp"
	"fmt"
	"io"

	"github.com/kafkasim/kafkasim/internal/check/gate"
	"github.com/kafkasim/kafkasim/reports/render"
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
	file := cmp.Or(f.File, c.Source)
	title := "kafkasim: " + c.Name
	switch f.Severity {
	case gate.SeverityFailure:
		return render.WorkflowCommand("error", file, f.Line, title, text), ""
	case gate.SeverityInconclusive, gate.SeverityWarning:
		return "", render.WorkflowCommand("warning", file, f.Line, title, text)
	case gate.SeverityInfo, gate.SeverityNotice, gate.SeverityPreexisting:
	}
	return "", ""
}
