package render

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// writeApproximations lists the metrics that the model estimates only roughly, with the reasons.
func (p *printer) writeApproximations() {
	if len(p.results.Approximations) == 0 {
		return
	}
	p.writeLine("")
	p.writeLine(p.colourize(styleBold, "approximations"))
	for i := range p.results.Approximations {
		p.writeParagraph("  ", styleFaint, sanitizeLine(p.results.Approximations[i].String()))
	}
}

// writeApproximationFootnote writes a footnote below the pass or fail results of the service level
// objectives. The footnote names the metrics in those objectives that the flow model only
// approximates, if there are any.
func (p *printer) writeApproximationFootnote() {
	var names []string
	for i := range p.results.Objectives {
		name, _, _ := strings.Cut(p.results.Objectives[i].Metric, "{")
		coversMetric := func(a result.Approximation) bool { return slices.Contains(a.Metrics, name) }
		if !slices.Contains(names, name) && slices.ContainsFunc(p.results.Approximations, coversMetric) {
			names = append(names, name)
		}
	}
	if len(names) > 0 {
		p.writeParagraph("", styleFaint, sanitizeLine("The flow model approximates "+strings.Join(names, ", ")+" in this scenario; --full gives the reasons."))
	}
}
