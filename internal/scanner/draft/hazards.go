package draft

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/importer"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// This file finds the lines that may do harm although the scenario works, because it omits or replaces their values.

func (b *builder) addHazard(at configfile.Location, isCertain bool, format string, args ...any) {
	b.Hazards = append(
		b.Hazards,
		inventory.Hazard{Location: at, Text: fmt.Sprintf(format, args...), IsCertain: isCertain},
	)
}

// collectHazards completes the hazards of the final text.
func (b *builder) collectHazards() {
	b.checkTopicsAreDefined()
	all := slices.Concat(b.lastingHazards, b.Hazards, b.Cluster.Hazards)
	for i := range b.found.Autoscalers {
		all = append(all, b.found.Autoscalers[i].Hazards...)
	}
	b.Hazards = lists.Distinct(all)
}

// checkTopicsAreDefined reports the topics that only clients name. That is usual if the files define no topic, and
// either lack the cluster or let its brokers create topics.
func (b *builder) checkTopicsAreDefined() {
	if len(b.DefinedTopics) == 0 && (b.Cluster.Format == "" || b.Cluster.CreatesTopics()) {
		return
	}
	for i := range b.topics {
		if t := &b.topics[i]; !t.isDefined && t.File != "" && !b.GuessedTopics[t.path()] {
			b.addHazard(t.Location, false, "topic %s is in use, but no file defines it", t.Name)
		}
	}
}

// unreadTopics returns the topics of a ScaledObject's triggers that are not among the known topics of its group.
func (c *client) unreadTopics(a *inventory.Autoscaler) []inventory.Property {
	isUncertain := func(p inventory.Property) bool {
		return importer.IsGuessedTopic(p) || inventory.IsTopicPattern(p.Value)
	}
	if c.application == nil || len(c.Topics) == 0 || slices.ContainsFunc(c.Topics, isUncertain) {
		return nil
	}

	return lists.Filter(a.Topics, func(watched inventory.Property) bool {
		return !slices.ContainsFunc(
			c.Topics,
			func(p inventory.Property) bool { return p.Value == toName(watched.Value) },
		)
	})
}

// checkWatchedTopics reports whether a ScaledObject may see any lag of its group. It adds a hazard for each trigger that
// probably sees none.
func (b *builder) checkWatchedTopics(g *client, a *inventory.Autoscaler) bool {
	const reason = "watches topic %s, but no consumer of group %s was found to read it"
	unread := g.unreadTopics(a)
	if len(unread) > 0 && len(unread) == len(a.Topics) && !a.HasUnnamedTopic {
		b.skipAutoscaler(a, reason, toName(unread[0].Value), g.name)
		return false
	}

	for _, watched := range unread {
		text := "the ScaledObject " + fmt.Sprintf(reason, toName(watched.Value), g.name)
		text += "; the scenario assumes that the group reads it"
		b.lastingHazards = append(b.lastingHazards, inventory.Hazard{Location: watched.Location, Text: text})
	}
	return true
}
