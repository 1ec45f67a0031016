package gate

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// ComparisonScope selects which metrics can be compared between two versions of a scenario: the
// totals, only the per-topic values, or none.
type ComparisonScope uint8

// The scopes of a comparison with the baseline.
const (
	ScopeTotals   ComparisonScope = iota
	ScopePerTopic                 // topics moved between scenarios, so the totals are not comparable
	ScopeNone                     // the scenario only shares topics with the baseline scenario, so no metrics are compared
)

// A Change describes the differences between a scenario and the baseline that can be found without
// simulation.
type Change struct {
	StoredScenario                                      // the closest matching scenario in the baseline
	OriginScenarios                            []string // names of the baseline scenarios from which this scenario's topics come
	Scope                                      ComparisonScope
	WeakenedGuarantees, StrengthenedGuarantees []string // descriptions of changed guarantees; the first list includes loosened objectives
	UntestedFaults                             []string // descriptions of injected faults that the objectives are no longer tested against
	Notes                                      []string // remarks on renamed, split, added or removed scenarios, topics and clients
	renames                                    renameTable
}

// changeOf describes how a current scenario differs from the baseline scenarios that it was matched
// with. It returns nil for a new scenario.
func changeOf(to *scenarioNode) *Change {
	if len(to.links) == 0 {
		return nil
	}
	first := to.links[0]
	c := &Change{StoredScenario: StoredScenario{first.from.entry, first.from.spec}, Scope: scopeOf(first), renames: first.renames}
	for _, l := range to.links {
		c.OriginScenarios = append(c.OriginScenarios, l.from.entry.Name)
		c.WeakenedGuarantees, c.StrengthenedGuarantees = append(c.WeakenedGuarantees, describeGuaranteeChanges(l.guaranteeDiff.Weaker)...), append(c.StrengthenedGuarantees, describeGuaranteeChanges(l.guaranteeDiff.Stronger)...)
		switch origin := fmt.Sprintf("scenario %s (%s)", l.from.entry.Name, l.from.source); {
		case l != first || !to.hasWholeScenarioMatch:
			var moved []string
			for _, t := range l.topicPairs {
				moved = append(moved, to.guaranteeSetup.TopicName(t.After))
			}
			c.Notes = append(c.Notes, "topics compared with "+origin+": "+abbreviateNames(moved))
		case l.from.entry.Name != to.spec.Name:
			c.Notes = append(c.Notes, "renamed: compared with "+origin)
		case path.Base(l.from.source) != path.Base(to.source): // ignore the directory, which depends on where `kafkasim check` is run
			c.Notes = append(c.Notes, "file renamed: compared with "+origin)
		}
		c.addRenameNotes(l)
	}
	for _, kind := range entityKinds() {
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

func scopeOf(l *scenarioLink) ComparisonScope {
	switch {
	case len(l.from.links) == 1 && len(l.to.links) == 1 && l.to.hasWholeScenarioMatch:
		return ScopeTotals
	case l.to.hasWholeScenarioMatch || !l.from.hasWholeScenarioMatch:
		return ScopePerTopic
	}
	moved := l.from.movedOrRenamedTopicIndexes(false)
	if slices.ContainsFunc(l.topicPairs, func(t guarantee.Pair) bool { return slices.Contains(moved, t.Before) }) {
		return ScopePerTopic
	}
	return ScopeNone
}

// entityKinds returns the kinds of named entities to which guarantees apply.
func entityKinds() []string { return []string{"topic", "producer", "group"} }

func (c *Change) addNote(verb, kind string, names []string) {
	if len(names) > 1 {
		kind += "s"
	}
	if len(names) > 0 {
		c.Notes = append(c.Notes, fmt.Sprintf("%s %s: %s", kind, verb, abbreviateNames(names)))
	}
}

// addRenameNotes adds notes about the topics, producers and groups that were renamed, split or merged.
func (c *Change) addRenameNotes(l *scenarioLink) {
	for _, kind := range entityKinds() {
		var renamed, split, merged []string
		names := l.renames[kind]
		for _, r := range names.pairs {
			switch successors, origins := names.newNamesByOldName[r.oldName], names.oldNamesByNewName[r.newName]; {
			case len(successors) > 1:
				if r.newName == successors[0] {
					split = append(split, r.oldName+" into "+strings.Join(successors[:min(len(successors), maxListedNames)], " + "))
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

// addRemovalNotes adds notes about the topics, producers, consumer groups and injected faults of a
// baseline scenario that no longer appear in any current scenario matched with it.
func addRemovalNotes(from *scenarioNode) {
	c := from.links[0].to.change
	for _, kind := range entityKinds() {
		var kept []string
		for _, l := range from.links {
			for _, r := range l.renames[kind].pairs {
				kept = append(kept, r.oldName)
			}
		}
		c.addNote("removed", kind, namesExcept(entityNamesOf(from.spec, kind), kept))
	}
	faults := 0
	for _, l := range from.links {
		faults += len(l.to.spec.Faults)
	}
	if n := len(from.spec.Faults) - faults; n > 0 {
		c.Notes = append(c.Notes, result.FormatCount(n, "fault")+" removed, so the objectives are tested against fewer failures")
	}
}

// namesExcept returns the names that are not in others.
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

func abbreviateNames(names []string) string {
	if len(names) <= maxListedNames {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %s more", strings.Join(names[:maxListedNames], ", "), result.FormatNumber(float64(len(names)-maxListedNames)))
}

func describeGuaranteeChanges(changes []guarantee.Change) []string {
	var lines []string
	for _, c := range changes {
		lines = append(lines, abbreviateNames(c.AffectedTopicsAndClients)+": "+c.Description)
	}
	return lines
}

// ReportDeleted returns a failing report for a deleted scenario, because its objectives were
// removed with it. The second result is false if the scenario had no objectives.
func ReportDeleted(s StoredScenario) (ScenarioReport, bool) {
	c := ScenarioReport{Name: s.Entry.Name, Source: s.Entry.Source}
	for i := range s.Spec.Objectives {
		c.Findings = append(c.Findings, Finding{Severity: SeverityFailure, Message: "objective removed with its scenario: " + s.Spec.Objectives[i].Expression})
	}
	return c, len(c.Findings) > 0
}

// GuaranteeLines returns one line of text for each of a scenario's guarantees and retention limits.
// The baseline file stores these lines for reviewers.
func GuaranteeLines(spec *scenario.Spec) []string {
	var lines []string
	for _, g := range append(guarantee.ForScenario(spec), guarantee.DescribeRetention(spec)...) {
		lines = append(lines, strings.Join(g.Subjects, ", ")+": "+g.Words)
	}
	return lines
}
