package render

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// writeApproximations lists the metrics that the model estimates only roughly, with the reasons.
func (p *printer) writeApproximations() {
	if len(p.set.Approximations) == 0 {
		return
	}
	p.writeLine("")
	p.writeLine(p.colourize(styleBold, "approximations"))
	for i := range p.set.Approximations {
		p.writeParagraph("  ", styleFaint, sanitizeLine(p.set.Approximations[i].String()))
	}
}

// writeApproximationFootnote adds a footnote to the verdicts if an objective uses an approximate
// metric.
func (p *printer) writeApproximationFootnote() {
	var names []string
	for i := range p.set.Objectives {
		name, _, _ := strings.Cut(p.set.Objectives[i].Metric, "{")
		coversMetric := func(a result.Approximation) bool { return slices.Contains(a.Metrics, name) }
		if !slices.Contains(names, name) && slices.ContainsFunc(p.set.Approximations, coversMetric) {
			names = append(names, name)
		}
	}
	if len(names) > 0 {
		p.writeParagraph("", styleFaint, sanitizeLine("The flow model approximates "+strings.Join(names, ", ")+" in this scenario; --full gives the reasons."))
	}
}
