package draft

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/importer"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// This file decides which ScaledObject scales a group, and reports those that cannot.

// applyAutoscalers gives each group the ScaledObject that watches its lag and scales its workload. It adds the
// groups whose application is not among the files.
func (b *builder) applyAutoscalers() {
	for i := range b.found.Autoscalers {
		a := &b.found.Autoscalers[i]
		k := slices.IndexFunc(b.groups, func(g client) bool { return g.name == a.Group })
		if k < 0 {
			if own := b.findUnwatchedGroup(a); own != nil {
				b.skipAutoscaler(a, "watches group %s, but %s runs group %s", a.Group, a.Workload, own.name)
				continue
			}
			k = len(b.groups)
			b.groups = b.addClient(b.groups, "consumers.", client{
				name: a.Group, Location: a.Location,
			})
		}

		g := &b.groups[k]
		unread := g.unreadTopics(a)
		if len(unread) > 0 && len(unread) == len(a.Topics) && !a.HasUnnamedTopic {
			b.skipAutoscaler(a, "%s", g.describeUnreadTopic(unread[0]))
			continue
		}

		b.checkTriggers(g, a, unread)
		for _, watched := range a.Topics {
			watched.Name = importer.ExplicitTopic
			watched.Value = toName(watched.Value)
			g.Topics = slices.DeleteFunc(mergeTopics(g.Topics, []inventory.Property{watched}), importer.IsGuessedTopic)
		}

		if reason := g.whyNotScaledBy(a); reason != "" {
			b.skipAutoscaler(a, "%s", reason)
			continue
		}
		g.autoscaler = cmp.Or(g.autoscaler, a)
	}
}

// whyNotScaledBy returns why a ScaledObject that watches a group cannot scale it, or "".
func (c *client) whyNotScaledBy(a *inventory.Autoscaler) string {
	targets := lists.Filter(
		c.workloads,
		func(w *inventory.Application) bool { return w.IsWorkload && w.Name == a.Workload },
	)
	isInNamespace := func(w *inventory.Application) bool { return inventory.MayBeSameNamespace(w.Namespace, a.Namespace) }

	switch {
	case a.Pause != "":
		return "is paused by the annotation " + a.Pause
	case c.hasWorkload() && a.Workload != "" && !c.runsIn(a.Workload):
		return fmt.Sprintf("watches group %s, but scales %s, which does not run that group", a.Group, a.Workload)
	case len(targets) > 0 && !slices.ContainsFunc(targets, isInNamespace):
		return fmt.Sprintf("is in namespace %s, but %s is in %s", a.Namespace, a.Workload, targets[0].Namespace)
	}
	return ""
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

func (c *client) describeUnreadTopic(topic inventory.Property) string {
	return fmt.Sprintf("watches topic %s, which no known consumer of group %s reads", toName(topic.Value), c.name)
}

// checkTriggers reports the triggers of a ScaledObject that may see none of its group's lag.
func (b *builder) checkTriggers(g *client, a *inventory.Autoscaler, unread []inventory.Property) {
	add := func(at configfile.Location, text string) {
		b.lastingHazards = append(b.lastingHazards, inventory.Hazard{Location: at, Text: "the ScaledObject " + text})
	}
	for _, topic := range unread {
		add(topic.Location, g.describeUnreadTopic(topic)+"; the scenario assumes that the group reads it")
	}

	watched := strimziServiceRegex().FindString(a.Servers)
	used := lists.FlatMap(g.workloads, listStrimziServices)
	if watched != "" && len(used) > 0 && !slices.Contains(used, watched) {
		add(a.Location, fmt.Sprintf("connects to %s, but group %s to %s; the scenario assumes one cluster",
			watched, g.name, used[0]))
	}
}

// strimziServiceRegex matches the only kind of address that identifies a cluster. Any other may be an alias.
var strimziServiceRegex = regex.Lazy(`^[a-z0-9-]+-kafka-bootstrap\b`)

// listStrimziServices returns the services to which a workload connects. An application's own files do not count,
// because they usually have a default for development.
func listStrimziServices(w *inventory.Application) (names []string) {
	for _, p := range w.Properties {
		if name := strimziServiceRegex().FindString(p.Value); name != "" && w.IsWorkload && isBootstrapSetting(p) {
			names = append(names, name)
		}
	}
	return names
}

// findUnwatchedGroup returns a group that a ScaledObject probably should watch, or nil. It runs in the scaled workload
// and reads a watched topic, but no ScaledObject names its ID.
func (b *builder) findUnwatchedGroup(a *inventory.Autoscaler) *client {
	mayBeWatched := func(g client) bool { return g.isNamedAfterApplication && g.runsIn(a.Workload) }
	if strings.Contains(a.Group, "${") || slices.ContainsFunc(b.groups, mayBeWatched) { // An ID is not known.
		return nil
	}

	isWatchedTopic := func(p inventory.Property) bool {
		return slices.ContainsFunc(a.Topics, func(t inventory.Property) bool { return toName(t.Value) == p.Value })
	}
	return lists.FindRef(b.groups, func(g client) bool {
		watchesGroup := func(other inventory.Autoscaler) bool { return other.Group == g.name }
		return g.runsIn(a.Workload) && !slices.ContainsFunc(b.found.Autoscalers, watchesGroup) &&
			(len(a.Topics) == 0 || slices.ContainsFunc(g.Topics, isWatchedTopic))
	})
}

// skipAutoscaler reports why a ScaledObject cannot scale its workload by that workload's lag.
func (b *builder) skipAutoscaler(a *inventory.Autoscaler, reason string, args ...any) {
	text := "the ScaledObject " + fmt.Sprintf(reason, args...) + ", so the group is simulated without it"
	b.addNotes(inventory.Note{Location: a.Location, Text: text, NeedsAction: true})
	b.lastingHazards = append(b.lastingHazards, inventory.Hazard{Location: a.Location, Text: text})
}
