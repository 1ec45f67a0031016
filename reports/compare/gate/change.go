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

// Scope selects the figures that are comparable between two versions of a scenario.
type Scope uint8

// The scopes.
const (
	Totals    Scope = iota
	PerTopic        // topics have moved between scenarios, so the totals cover different topics
	NoFigures       // another scenario succeeds the stored one; this one only shares its topics
)

// A Change describes how a scenario differs from the baseline, as far as no simulation is needed.
type Change struct {
	Stored             // the closest counterpart
	Origins   []string // the names of all stored scenarios that it has topics of
	Scope     Scope
	Lost, Won []string // guarantees and objectives that are weaker, and guarantees that are stronger
	Untested  []string // faults that the objectives are no longer tested against
	Notes     []string // what was renamed, split, added or removed
	names     renames
}

// changeOf describes a current scenario. It returns nil for a new one.
func changeOf(to *node) *Change {
	if len(to.links) == 0 {
		return nil
	}
	first := to.links[0]
	c := &Change{Stored: Stored{first.from.entry, first.from.spec}, Scope: scopeOf(first), names: first.names}
	for _, l := range to.links {
		c.Origins = append(c.Origins, l.from.entry.Name)
		c.Lost, c.Won = append(c.Lost, describe(l.diff.Weaker)...), append(c.Won, describe(l.diff.Stronger)...)
		switch origin := fmt.Sprintf("scenario %s (%s)", l.from.entry.Name, l.from.source); {
		case l != first || !to.primary:
			var moved []string
			for _, t := range l.topics {
				moved = append(moved, to.setup.TopicName(t.After))
			}
			c.Notes = append(c.Notes, "topics compared with "+origin+": "+abbreviate(moved))
		case l.from.entry.Name != to.spec.Name:
			c.Notes = append(c.Notes, "renamed: compared with "+origin)
		case path.Base(l.from.source) != path.Base(to.source): // the folder depends on where check is run
			c.Notes = append(c.Notes, "file renamed: compared with "+origin)
		}
		c.noteRenames(l)
	}
	for _, kind := range entityKinds() {
		var known []string
		for _, l := range to.links {
			for _, r := range l.names[kind].pairs {
				known = append(known, r.is)
			}
		}
		c.note("added", kind, without(namesOf(to.spec, kind), known))
	}
	return c
}

func scopeOf(l *link) Scope {
	switch {
	case len(l.from.links) == 1 && len(l.to.links) == 1 && l.to.primary:
		return Totals
	case l.to.primary || !l.from.primary:
		return PerTopic
	}
	moved := l.from.topicsNotKept(false)
	if slices.ContainsFunc(l.topics, func(t guarantee.Pair) bool { return slices.Contains(moved, t.Before) }) {
		return PerTopic
	}
	return NoFigures
}

// entityKinds are the kinds of named things that guarantees are about.
func entityKinds() []string { return []string{"topic", "producer", "group"} }

func (c *Change) note(verb, kind string, names []string) {
	if len(names) > 1 {
		kind += "s"
	}
	if len(names) > 0 {
		c.Notes = append(c.Notes, fmt.Sprintf("%s %s: %s", kind, verb, abbreviate(names)))
	}
}

// noteRenames lists the topics, producers and groups that were renamed, split or merged.
func (c *Change) noteRenames(l *link) {
	for _, kind := range entityKinds() {
		var renamed, split, merged []string
		names := l.names[kind]
		for _, r := range names.pairs {
			switch successors, origins := names.successors[r.was], names.origins[r.is]; {
			case len(successors) > 1:
				if r.is == successors[0] {
					split = append(split, r.was+" into "+strings.Join(successors[:min(len(successors), mostListed)], " + "))
				}
			case len(origins) > 1:
				if r.was != r.is {
					merged = append(merged, r.was+" into "+r.is)
				}
			case r.was != r.is:
				renamed = append(renamed, r.was+" to "+r.is)
			}
		}
		c.note("renamed", kind, renamed)
		c.note("split", kind, split)
		c.note("merged", kind, merged)
	}
}

// noteRemovals lists what a stored scenario had and none of its successors has.
func noteRemovals(from *node) {
	c := from.links[0].to.change
	for _, kind := range entityKinds() {
		var kept []string
		for _, l := range from.links {
			for _, r := range l.names[kind].pairs {
				kept = append(kept, r.was)
			}
		}
		c.note("removed", kind, without(namesOf(from.spec, kind), kept))
	}
	faults := 0
	for _, l := range from.links {
		faults += len(l.to.spec.Faults)
	}
	if n := len(from.spec.Faults) - faults; n > 0 {
		c.Notes = append(c.Notes, result.Counted(n, "fault")+" removed, so the objectives are tested against fewer failures")
	}
}

// without returns the names that are not in others.
func without(names, others []string) []string {
	excluded := make(map[string]bool, len(others))
	for _, name := range others {
		excluded[name] = true
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return excluded[name] })
}

// mostListed is the number of names that a finding lists before it counts the rest.
const mostListed = 5

func abbreviate(names []string) string {
	if len(names) <= mostListed {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %s more", strings.Join(names[:mostListed], ", "), result.Number(float64(len(names)-mostListed)))
}

func describe(changes []guarantee.Change) []string {
	var lines []string
	for _, c := range changes {
		lines = append(lines, abbreviate(c.Subjects)+": "+c.Words)
	}
	return lines
}

// Deleted returns the failing case for a deleted scenario, whose objectives are removed with it. It
// reports false if the scenario had no objectives.
func Deleted(s Stored) (Case, bool) {
	c := Case{Name: s.Entry.Name, Source: s.Entry.Source}
	for i := range s.Spec.Objectives {
		c.Findings = append(c.Findings, Finding{Weight: Fails, Words: "objective removed with its scenario: " + s.Spec.Objectives[i].Expression})
	}
	return c, len(c.Findings) > 0
}

// GuaranteeLines returns a scenario's guarantees as a baseline lists them for reviewers.
func GuaranteeLines(spec *scenario.Spec) []string {
	var lines []string
	for _, g := range append(guarantee.Of(spec), guarantee.Retention(spec)...) {
		lines = append(lines, strings.Join(g.Subjects, ", ")+": "+g.Words)
	}
	return lines
}
