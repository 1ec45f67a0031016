package render

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// approximations lists the metrics that the model estimates only roughly, with the reasons.
func (p *page) approximations() {
	if len(p.set.Approximations) == 0 {
		return
	}
	p.line("")
	p.line(p.paint(bold, "approximations"))
	for i := range p.set.Approximations {
		p.paragraph("  ", faint, clean(p.set.Approximations[i].String()))
	}
}

// approximateObjectives adds a footnote to the verdicts if an objective uses an approximate metric.
func (p *page) approximateObjectives() {
	var names []string
	for i := range p.set.Objectives {
		name, _, _ := strings.Cut(p.set.Objectives[i].Metric, "{")
		listed := func(a result.Approximation) bool { return slices.Contains(a.Metrics, name) }
		if !slices.Contains(names, name) && slices.ContainsFunc(p.set.Approximations, listed) {
			names = append(names, name)
		}
	}
	if len(names) > 0 {
		p.paragraph("", faint, clean("The flow model approximates "+strings.Join(names, ", ")+" in this scenario; --full gives the reasons."))
	}
}
