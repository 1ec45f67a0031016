package render

import "github.com/kafkasim/kafkasim/models/result"

// leadWithHardwareGuess replaces the verdict if the default hardware is the bottleneck. The former
// verdict follows as a paragraph. g may be nil.
func (d *document) leadWithHardwareGuess(g *result.HardwareGuess) {
	if g == nil {
		return
	}
	former := plainParagraph(
		joinNonEmpty([]string{"Result on the default hardware:", d.verdict.headline, d.verdict.details}, " "),
	)
	d.lead = []block{former, section{blocks: d.lead}}
	d.verdict = verdict{
		notice:   d.verdict.notice,
		headline: "The default hardware is the bottleneck, so the result is inconclusive.",
		details:  g.Words,
		style:    styleWarning,
	}
}
