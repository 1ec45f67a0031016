package gate

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// ComparisonScope selects which metrics can be compared between two versions of a scenario: the
// totals, only the per-topic values, or none.
type ComparisonScope uint8

// The sets of metrics that can be compared between a scenario and its baseline version.
const (
	ScopeTotals   ComparisonScope = iota
	ScopePerTopic                 // compare only per-topic metrics, because topics moved between scenarios
	ScopeNone                     // compare no metrics, because the two scenarios merely share some topics
)

// A ScenarioChange describes the differences between a scenario and the baseline that can be found without
// simulation.
type ScenarioChange struct {
	StoredScenario                  // the closest matching scenario in the baseline
	MatchedBaselineNames   []string // names of the baseline scenarios from which this scenario's topics come
	ComparisonScope        ComparisonScope
	WeakenedGuarantees     []Finding // includes loosened objectives
	StrengthenedGuarantees []string  // descriptions of the guarantees that became stronger
	UntestedFaults         []Finding // injected faults that the objectives are no longer tested against
	Calculated             []Finding // on new topics, partition counts and capacity
	Notes                  []string  // remarks on renamed, split, added or removed scenarios, topics and clients
	renames                renameTable
}

// changeFromBaseline describes how a current scenario differs from the baseline scenarios that it was matched
// with. It returns nil for a new scenario.
func changeFromBaseline(to *scenarioNode) *ScenarioChange {
	if len(to.links) == 0 {
		return nil
	}
	first := to.links[0]
	c := &ScenarioChange{
		StoredScenario:  StoredScenario{first.baseline.baselineEntry, first.baseline.spec},
		ComparisonScope: comparisonScopeOf(first),
		Calculated:      calculateFindings(to),
		renames:         first.renames,
	}
	for _, l := range to.links {
		c.MatchedBaselineNames = append(c.MatchedBaselineNames, l.baseline.baselineEntry.Name)
		c.WeakenedGuarantees = append(c.WeakenedGuarantees, lists.Map(l.guaranteeDiff.Weaker, c.newWeakening)...)
		for _, change := range l.guaranteeDiff.Stronger {
			c.StrengthenedGuarantees = append(c.StrengthenedGuarantees, describeGuaranteeChange(change))
		}
		switch origin := fmt.Sprintf("scenario %s (%s)", l.baseline.baselineEntry.Name, l.baseline.filePath); {
		case l != first || !to.hasWholeScenarioMatch:
			var moved []string
			for _, t := range l.topicPairs {
				moved = append(moved, to.guaranteeSetup.TopicName(t.NewIndex))
			}
			c.Notes = append(c.Notes,
				"topics compared with "+origin+": "+format.CommaList(moved, maxListedNames, maxListedNames))
		case l.baseline.baselineEntry.Name != to.spec.Name:
			c.Notes = append(c.Notes, "renamed: compared with "+origin)
		case path.Base(l.baseline.filePath) != path.Base(to.filePath):
			// Compare only the file names, because the directory depends on where `kafkasim check` runs.
			c.Notes = append(c.Notes, "file renamed: compared with "+origin)
		}
		c.Notes = append(c.Notes, l.guaranteeDiff.DescribeEarlierFailures(l.baseline.spec, to.spec)...)
		c.addRenameNotes(l)
		c.addOffsetResetNotes(l)
	}
	for _, kind := range entityKinds {
		var known []string
		for _, l := range to.links {
			for _, r := range l.renames[kind].pairs {
				known = append(known, r.newName)
			}
		}
		c.addNote("added", kind, namesExcept(entityNamesOf(to.spec, kind), known))
	}
	return c
}

// newWeakening returns the finding for a weaker guarantee.
func (c *ScenarioChange) newWeakening(change guarantee.Change) Finding {
	f := newFailure(describeGuaranteeChange(change))
	f.settingNames = change.SettingNames()
	f.isAboutAvailability = change.Kind == guarantee.BrokerOutageTolerance ||
		change.Kind == guarantee.RackOutageTolerance
	if change.Kind == guarantee.Storage && c.mayHaveHadEphemeralStorage() {
		f.Severity = SeverityInconclusive
		f.Message = "the storage is ephemeral, and the baseline is too old to show whether it was before"
		f.Detail = "if it was, use --update-baseline"
	}
	return f
}

func comparisonScopeOf(l *scenarioLink) ComparisonScope {
	switch {
	case len(l.baseline.links) == 1 && len(l.current.links) == 1 && l.current.hasWholeScenarioMatch:
		return ScopeTotals
	case l.current.hasWholeScenarioMatch || !l.baseline.hasWholeScenarioMatch:
		return ScopePerTopic
	}
	moved := l.baseline.movedOrRenamedTopicIndexes(false)
	if slices.ContainsFunc(l.topicPairs, func(t guarantee.Pair) bool { return slices.Contains(moved, t.OldIndex) }) {
		return ScopePerTopic
	}
	return ScopeNone
}

// entityKinds lists the kinds of named entities to which guarantees apply.
var entityKinds = []string{"topic", "producer", "group"}

func (c *ScenarioChange) addNote(verb, kind string, names []string) {
	if len(names) > 1 {
		kind += "s"
	}
	if len(names) > 0 {
		c.Notes = append(c.Notes,
			fmt.Sprintf("%s %s: %s", kind, verb, format.CommaList(names, maxListedNames, maxListedNames)))
	}
}

// addRenameNotes adds notes about the topics, producers and groups that were renamed, split or merged.
func (c *ScenarioChange) addRenameNotes(l *scenarioLink) {
	for _, kind := range entityKinds {
		var renamed, split, merged []string
		names := l.renames[kind]
		for _, r := range names.pairs {
			switch successors, origins := names.newNamesByOldName[r.oldName], names.oldNamesByNewName[r.newName]; {
			case len(successors) > 1:
				if r.newName == successors[0] {
					parts := format.Abbreviate(successors, maxListedNames, maxListedNames)
					split = append(split, r.oldName+" into "+format.List(parts))
				}
			case len(origins) > 1:
				if r.oldName != r.newName {
					merged = append(merged, r.oldName+" into "+r.newName)
				}
			case r.oldName != r.newName:
				renamed = append(renamed, r.oldName+" to "+r.newName)
			}
		}
		c.addNote("renamed", kind, renamed)
		c.addNote("split", kind, split)
		c.addNote("merged", kind, merged)
	}
}

// addOffsetResetNotes states where the groups start that continue the work of another under a new name. Kafka stores
// offsets by group.id, so they have none.
func (c *ScenarioChange) addOffsetResetNotes(l *scenarioLink) {
	oldNames := entityNamesOf(l.baseline.spec, "group")
	var effects []string
	namesByEffect := map[string][]string{}
	for i := range l.current.spec.Groups {
		g := &l.current.spec.Groups[i]
		if len(l.renames["group"].oldNamesByNewName[g.Name]) > 0 && !slices.Contains(oldNames, g.Name) {
			effect := describeFirstStart(g)
			effects = append(effects, effect)
			namesByEffect[effect] = append(namesByEffect[effect], g.Name)
		}
	}

	for _, effect := range lists.Distinct(effects) {
		c.Notes = append(c.Notes, format.Names("group", namesByEffect[effect])+": a new group.id has no committed "+
			"offsets, so "+effect+". Copy the old group's offsets before you deploy")
	}
}

// describeFirstStart returns the effect of auto.offset.reset on a group that replaces another.
func describeFirstStart(g *scenario.Group) string {
	switch {
	case g.Config.ResetEarliest:
		return "all retained records are processed again"
	case g.Config.ResetNone:
		return "the consumers stop with an error"
	case g.Config.ResetDuration > 0:
		return "the records of the last " + format.Duration(g.Config.ResetDuration) + " are processed again"
	}
	return "the records that the old group has not read are skipped"
}

// addRemovalNotes adds notes about what was removed from a baseline scenario. The notes cover the
// topics, producers, consumer groups and injected faults that none of the matching current
// scenarios has.
func addRemovalNotes(from *scenarioNode) {
	c := from.links[0].current.changeFromBaseline
	for _, kind := range entityKinds {
		var kept []string
		for _, l := range from.links {
			for _, r := range l.renames[kind].pairs {
				kept = append(kept, r.oldName)
			}
		}
		c.addNote("removed", kind, namesExcept(entityNamesOf(from.spec, kind), kept))
	}
	faults := lists.Sum(from.links, func(l *scenarioLink) int { return len(l.current.spec.Faults) })
	if n := len(from.spec.Faults) - faults; n > 0 {
		c.Notes = append(c.Notes,
			format.Count(n, "fault")+" removed, so the objectives are tested against fewer failures")
	}
}

func namesExcept(names, others []string) []string {
	excluded := make(map[string]bool, len(others))
	for _, name := range others {
		excluded[name] = true
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return excluded[name] })
}

// maxListedNames is the number of names that a finding lists before it abbreviates the rest as "and
// N more".
const maxListedNames = 5

func describeGuaranteeChange(c guarantee.Change) string {
	return format.CommaList(c.AffectedTopicsAndClients, maxListedNames, maxListedNames) + ": " + c.Description
}

// ReportDeleted returns a failing report for a deleted scenario, because its objectives were
// removed with it. The second result is false if the scenario had no objectives.
func ReportDeleted(s StoredScenario) (ScenarioReport, bool) {
	c := ScenarioReport{Name: s.Entry.Name, Source: s.Entry.ScenarioPath}
	for i := range s.Spec.Objectives {
		c.addFinding(SeverityFailure, "objective removed with its scenario: "+s.Spec.Objectives[i].Expression)
	}
	return c, len(c.Findings) > 0
}

// GuaranteeLines returns one line of text for each of a scenario's guarantees and retention limits.
// The baseline file stores these lines for reviewers.
func GuaranteeLines(spec *scenario.Spec) []string {
	var lines []string
	for _, g := range append(guarantee.ForBaseline(spec), guarantee.DescribeRetention(spec)...) {
		lines = append(lines, strings.Join(g.Subjects, ", ")+": "+g.Words)
	}
	return lines
}
