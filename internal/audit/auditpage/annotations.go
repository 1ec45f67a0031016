package auditpage

import (
	"fmt"
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/internal/audit"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// WriteAuditAnnotations writes the findings of production as workflow commands, which GitHub Actions shows at their
// lines. They are ordered worst first, because GitHub shows only ten of each level.
func WriteAuditAnnotations(w io.Writer, r *audit.Report) error {
	var out strings.Builder
	for _, f := range productionFindings(r) {
		level := map[audit.Severity]string{audit.Critical: "error", audit.Warning: "warning"}[f.Severity]
		if at := f.Location(); level != "" {
			out.WriteString(render.WorkflowCommand(level, at.File, at.Line, "kafkasim: "+f.Rule,
				describeFinding(f)+"\n"+audit.HelpURL(f.Rule)))
		}
	}
	if len(r.Undecided) > 0 { // The action does not fail on an inconclusive audit, so it must show why.
		out.WriteString(render.WorkflowCommand("warning", "", 0, "kafkasim: "+undecidedTitle,
			strings.Join(shorten(r.Undecided, moreWithFull), "\n")))
	}
	_, err := io.WriteString(w, out.String())
	return err
}

// productionFindings returns the findings of production, without repeating those that environments share.
func productionFindings(r *audit.Report) (all []*audit.Finding) {
	for _, g := range r.Groups() {
		if g.IsProduction {
			all = append(all, g.Findings...)
		}
	}
	return all
}

// describeFinding returns a finding as one paragraph.
func describeFinding(f *audit.Finding) string {
	text := f.Title + "." + render.PrefixIfAny(" ", f.Evidence) + render.PrefixIfAny(" Fix: ", f.Fix)
	if len(f.AlsoChange) > 0 {
		text += " Also change " + format.List(f.AlsoChange) + "."
	}
	return text
}

// describeAccepted lists the accepted findings, without repeating those that environments share.
func describeAccepted(r *audit.Report) []string {
	return lists.Distinct(lists.Map(r.Accepted, func(a audit.AcceptedFinding) string {
		return fmt.Sprintf("%s (%s): %s", a.Title, a.Location(), a.Reason)
	}))
}
