package render

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// RootCauseBlocks returns a diagram of the cluster that marks the failed machines, and a timeline of
// the events that led to the worst data loss or write stall.
func RootCauseBlocks(set *result.Set) []Block {
	c := set.Cause
	if c == nil {
		return nil
	}
	where := fmt.Sprintf("In run %s of %s", format.Number(float64(c.Run)), format.Number(float64(set.Replications)))
	if set.Plane == modelname.Yearly { // For the yearly model, name the incident instead of a run number.
		where = c.Where
	} else if c.Where != "" {
		where += ", " + c.Where
	}
	var steps timeline
	for _, m := range c.Steps {
		steps = append(steps, timelineEvent{format.DurationInSeconds(m.At, 3), m.Words})
		// The times of a separately simulated incident are not times of the run.
		if clock := set.About.Clock(); c.Where == "" && clock.RunLength >= time.Hour {
			steps[len(steps)-1].timestamp = formatTimestamp(m.At, clock)
		}
	}
	intro := where + ": " + c.Title
	if len(steps) == 0 && c.Why != "" { // There is no timeline that shows the cause.
		intro += " Cause: " + c.Why + "."
	}
	var rules, fixes []Block
	for _, r := range c.Rules {
		rules = append(rules, PlainParagraph(r.Description+" Source: "+r.Source))
	}
	for i, cause := range c.WithOthers() {
		paragraphs := fixParagraphs(set, cause)
		if o := set.ObjectiveOf(cause); i > 0 && o != nil && len(paragraphs) > 0 {
			fixes = append(fixes, PlainParagraph("For the objective "+o.Expression+":"))
		}
		fixes = append(fixes, paragraphs...)
	}
	return []Block{
		PlainParagraph(intro), groupMachinesByRack(c.Machines, set.About.RackNoun()), steps,
		Section{Title: "Kafka behaviour behind it", IsCollapsed: true, Blocks: rules},
		Section{Title: "Fixes and their trade-offs", IsCollapsed: true, Blocks: fixes},
	}
}

// fixParagraphs returns a paragraph for each fix of a cause, or one on the changes that did not help.
func fixParagraphs(set *result.Set, c *result.Cause) (fixes []Block) {
	for _, fix := range reportableFixes(set, c) {
		text := fix.Setting
		if fix.Improvement != "" {
			text += ". Effect: " + fix.Improvement + describePredictionInterval(fix.Effect)
		}
		if remaining := describeRemainingLoss(set, &fix); remaining != "" {
			text += ". Still lost: " + remaining
		}
		text += ". Trade-off: " + fix.TradeOff + "."
		if len(fix.Overrides) > 0 {
			text += " Try: " + strings.Join(fix.OverrideFlags(), " ")
		}
		fixes = append(fixes, PlainParagraph(text))
	}
	if c.NoFix != nil {
		fixes = append(fixes, PlainParagraph(format.Sentence(describeNoFix(c.NoFix, len(c.NoFix.Tried)))))
	}
	return fixes
}

// describePredictionInterval returns a sentence with the range in which a fix's figure falls with
// another seed, or "" if the range is unknown or the problem did not occur in any test run.
func describePredictionInterval(e *result.FixEffect) string {
	if e == nil || e.IsProvenLossless || e.ValueAfterFix == 0 || !e.PredictionInterval[1].Known() {
		return ""
	}
	metric := cmp.Or(e.Subject, e.Metric)
	return fmt.Sprintf(". If you apply the fix and run again, %s should be between %s and %s (95 %% interval)",
		result.DescribeFigure(metric, e.Statistic),
		result.FormatFigure(metric, e.PredictionInterval[0]), result.FormatFigure(metric, e.PredictionInterval[1]))
}

// groupMachinesByRack groups machines by rack, in order of first appearance.
func groupMachinesByRack(machines []result.Machine, rackNoun string) rackDiagram {
	var racks rackDiagram
	indexByRack := map[string]int{}
	for _, m := range machines {
		i, found := indexByRack[m.Rack]
		if !found {
			i = len(racks)
			indexByRack[m.Rack] = i
			racks = append(racks, diagramRack{title: cmp.Or(PrefixIfAny(rackNoun+" ", m.Rack), "no "+rackNoun)})
		}
		racks[i].machines = append(racks[i].machines, m)
	}
	return racks
}
