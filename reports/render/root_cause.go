package render

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
)

func rootCauseSection(id string, set *result.Set) Section {
	return Section{
		ID:          id,
		Title:       "Root cause",
		Visibility:  InPagesOnly,
		IsCollapsed: true,
		Blocks:      RootCauseBlocks(set),
	}
}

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
	var rules []Block
	for _, r := range c.Rules {
		rules = append(rules, PlainParagraph(r.Description+" Source: "+r.Source))
	}
	return []Block{
		PlainParagraph(intro), groupMachinesByRack(c.Machines, set.About.RackNoun()), steps,
		Section{Title: "Kafka behaviour behind it", IsCollapsed: true, Blocks: rules},
	}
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
