package render

import "github.com/kafkasim/kafkasim/models/result"

// AddHardwareGuess replaces the verdict if the default hardware is the bottleneck. The former
// verdict follows as a paragraph. g may be nil.
func (d *Document) AddHardwareGuess(g *result.HardwareGuess) {
	if g == nil {
		return
	}
	former := PlainParagraph(
		JoinNonEmpty([]string{"Result on the default hardware:", d.Verdict.Headline, d.Verdict.Details}, " "),
	)
	d.Lead = []Block{former, Section{Blocks: d.Lead}}
	d.Verdict = Verdict{
		Notice:   d.Verdict.Notice,
		Headline: "The default hardware is the bottleneck, so the result is inconclusive.",
		Details:  g.Words,
		Style:    StyleWarning,
	}
}
