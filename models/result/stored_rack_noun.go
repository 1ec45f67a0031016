package result

import (
	"regexp"
	"slices"
	"strings"
)

// Results store guarantees, random faults and causes as finished sentences, always with the noun "rack". This file
// converts them for reports. A sentence that a report builds itself takes About.RackNoun instead.

// storedRackPhrases are the phrases with which a cause refers to racks without naming one. A cause also contains
// users' names, such as that of a topic called rack, so the word alone is not converted.
const storedRackPhrases = `[Rr]ack loss|new racks?|(a|each|the same) rack|(over the|losing) racks`

// WithRackNoun returns a copy of the guarantee that uses the given noun for racks.
func (g *Guarantee) WithRackNoun(noun string) *Guarantee {
	worded := *g
	worded.Words = strings.ReplaceAll(g.Words, storedRackNoun, noun) // Only Subjects has users' names.
	worded.Settings = slices.Clone(g.Settings)
	if i := slices.Index(g.Settings, "no racks"); i >= 0 {
		worded.Settings[i] = "no " + noun + "s"
	}
	return &worded
}

// DescribeRandomFaults returns a.Random, which has no users' names, with the given noun for racks.
func (a *About) DescribeRandomFaults(noun string) (all []string) {
	for _, text := range a.Random {
		all = append(all, strings.ReplaceAll(text, storedRackNoun, noun))
	}
	return all
}

// CauseWording converts the sentences of a cause to a scenario's noun for racks. The zero value changes nothing.
type CauseWording struct{ phrases *regexp.Regexp }

// CauseWording returns the conversion for the scenario.
func (a *About) CauseWording() CauseWording {
	if a.RackNoun() == storedRackNoun {
		return CauseWording{}
	}
	phrases := []string{storedRackPhrases}
	for i := range a.Faults {
		for _, name := range a.Faults[i].rackNames() {
			phrases = append(phrases, `[Rr]ack `+regexp.QuoteMeta(name))
		}
	}
	// A timeline quotes the sides of a network fault in square brackets, which do not start a phrase.
	return CauseWording{regexp.MustCompile(`(^|[ (])(` + strings.Join(phrases, "|") + `)([^\w-]|$)`)}
}

// Text converts one sentence.
func (w CauseWording) Text(stored string) string {
	if w.phrases == nil {
		return stored
	}
	return w.phrases.ReplaceAllStringFunc(stored, func(phrase string) string {
		if rest, isCapitalized := strings.CutPrefix(phrase, "Rack"); isCapitalized {
			return "Zone" + rest
		}
		return strings.Replace(phrase, storedRackNoun, zoneNoun, 1)
	})
}

// Fixes returns converted copies of fixes.
func (w CauseWording) Fixes(stored []Fix) []Fix {
	fixes := slices.Clone(stored)
	for i := range fixes {
		fixes[i].Setting = w.Text(fixes[i].Setting)
		fixes[i].TradeOff = w.Text(fixes[i].TradeOff)
	}
	return fixes
}

func (w CauseWording) noFix(stored *NoFix) *NoFix {
	if stored == nil {
		return nil
	}
	n := *stored
	n.Tried = slices.Clone(n.Tried)
	for i := range n.Tried {
		n.Tried[i] = w.Text(n.Tried[i])
	}
	return &n
}

func (w CauseWording) withoutFaults(stored *FiguresWithoutFaults) *FiguresWithoutFaults {
	if stored == nil {
		return nil
	}
	f := *stored
	f.Faults = slices.Clone(f.Faults)
	for i := range f.Faults {
		f.Faults[i].Name = w.Text(f.Faults[i].Name)
	}
	return &f
}

// WithCauseInScenarioTerms returns the result for a report, with the scenario's noun for racks in its cause. It
// does not modify s.
func (s *Set) WithCauseInScenarioTerms() *Set {
	w := s.About.CauseWording()
	if s.Cause == nil || w.phrases == nil {
		return s
	}
	c := *s.Cause
	c.Where = w.Text(c.Where)
	c.Title = w.Text(c.Title)
	c.Why = w.Text(c.Why)
	c.Facts.WhyWithoutTopic = w.Text(c.Facts.WhyWithoutTopic)
	c.Without = w.withoutFaults(c.Without)
	c.Cures = w.Fixes(c.Cures)
	c.NoFix = w.noFix(c.NoFix)
	c.Steps = slices.Clone(c.Steps)
	for i := range c.Steps {
		c.Steps[i].Words = w.Text(c.Steps[i].Words)
	}
	c.Others = slices.Clone(c.Others)
	for i := range c.Others {
		o := &c.Others[i]
		o.Why = w.Text(o.Why)
		o.Facts.WhyWithoutTopic = w.Text(o.Facts.WhyWithoutTopic)
		o.Without = w.withoutFaults(o.Without)
		o.Cures = w.Fixes(o.Cures)
		o.NoFix = w.noFix(o.NoFix)
	}
	worded := *s
	worded.Cause = &c
	return &worded
}
