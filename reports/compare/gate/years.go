package gate

import (
	"fmt"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// years holds the nines of two sums over incidents against each other. They are expected values, and
// tell losses that hardly any run sees. What is worse is said with the cause that grew most.
func (c *Case) years(before, now *result.Set) {
	for _, x := range []struct{ name, ends string }{{"durability.acked.nines", "lost.acked"}, {"durability.end_to_end.nines", "lost."}} {
		was, _ := before.Metric(x.name)
		is, _ := now.Metric(x.name)
		if was == nil || is == nil {
			continue
		}
		words := fmt.Sprintf("%s %s → %s", x.name, ninesOf(was), ninesOf(is))
		switch {
		case fewer(is, was):
			c.Findings = append(c.Findings, Finding{Weight: Fails, Words: "worse: " + words, Detail: grown(before.Years, now.Years, x.ends)})
			return // the other one says the same again
		case fewer(was, is):
			c.Findings = append(c.Findings, Finding{Weight: Told, Words: "better: " + words})
			return
		case is.Mean+nines < was.Mean:
			c.Findings = append(c.Findings, Finding{Weight: Told, Words: "worse, but not for certain: " + words, Detail: grown(before.Years, now.Years, x.ends)})
			return
		}
	}
}

// fewer says whether one has fewer nines than another for certain, by more than nobody would speak of.
func fewer(one, other *result.Metric) bool {
	most := one.CI95.High
	return !math.IsNaN(most) && !math.IsNaN(one.Mean) && most < other.CI95.Low && one.Mean+nines < other.Mean
}

func ninesOf(m *result.Metric) string {
	if m.Bound {
		return "≥ " + result.Quantity(m.Mean, "")
	}
	return result.Quantity(m.Mean, "")
}

// grown is what costs more records than before that met such an end, of all causes the one that grew
// most.
func grown(before, now *result.Years, ends string) string {
	most, words := 0.0, ""
	for i := range now.Parts {
		p := &now.Parts[i]
		if !strings.HasPrefix(p.Lost, ends) {
			continue
		}
		was := 0.0
		for j := range before.Parts {
			if o := &before.Parts[j]; o.Cause == p.Cause && o.Lost == p.Lost {
				was = o.Records
			}
		}
		if more := p.Records - was; more > most {
			most = more
			words = fmt.Sprintf("%s: records.%s %s → %s a run", p.Cause, p.Lost, result.Quantity(was, ""), result.Quantity(p.Records, ""))
		}
	}
	return words
}

// toldByYears reports whether nines say what a figure says.
func toldByYears(figure string) bool {
	return strings.HasPrefix(figure, "records.") || strings.HasPrefix(figure, "durability.")
}
