package render

import (
	"slices"
	"strings"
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

// writeApproximationFootnote writes one line below the result that lists what the flow model only
// approximates. Metrics that an objective uses are named, and the others are summarized by subject.
func (p *printer) writeApproximationFootnote() {
	var approximated, names []string
	for i := range p.results.Approximations {
		approximated = append(approximated, p.results.Approximations[i].Metrics...)
	}
	for i := range p.results.Objectives {
		name, _, _ := strings.Cut(p.results.Objectives[i].Metric, "{")
		if !slices.Contains(names, name) && slices.Contains(approximated, name) {
			names = append(names, name)
		}
	}
	for _, subject := range []struct {
		name     string
		prefixes []string
	}{
		{"losses", []string{"records.lost.", "records.truncated"}},
		{"stalls", []string{"produce.stall"}},
		{"latency", []string{"produce.latency", "delivery.latency", "requests.latency"}},
		{"lag", []string{"lag.time", "lag.records", "lag.drain"}},
		{"broker load", []string{"network.", "disk.", "broker.utilization"}},
	} {
		belongs := func(name string) bool {
			return slices.ContainsFunc(subject.prefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
		}
		if slices.ContainsFunc(approximated, belongs) && !slices.ContainsFunc(names, belongs) {
			names = append(names, subject.name)
		}
	}
	if len(names) == 0 && len(approximated) > 0 {
		names = approximated[:1]
	}
	if len(names) > 0 {
		p.writeParagraph("", styleFaint, sanitizeLine("Approximated: "+strings.Join(names, ", ")+". --full explains why."))
	}
}
