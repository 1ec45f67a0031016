package checkpage

import (
	"cmp"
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
	reports := r.ScenariosWorstFirst()
	for rank, more := 0, true; more; rank++ {
		more = false
		for i := range reports {
			c := &reports[i]
			if rank >= len(c.Findings) {
				continue
			}
			more = true
			if f := &c.Findings[rank]; f.Severity == gate.SeverityFailure {
				errors += formatGitHubAnnotation("error", c, f)
			} else if f.Severity == gate.SeverityInconclusive || f.Severity == gate.SeverityWarning {
				warnings += formatGitHubAnnotation("warning", c, f)
			}
		}
	}
	_, err := io.WriteString(w, errors+warnings)
	return err
}

func formatGitHubAnnotation(level string, c *gate.ScenarioReport, f *gate.Finding) string {
	text := f.Message
	if f.Detail != "" {
		text += " (" + f.Detail + ")"
	}
	return render.WorkflowCommand(level, cmp.Or(f.File, c.Source), f.Line, "kafkasim: "+c.Name, text)
}
