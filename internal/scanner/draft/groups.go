package draft

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/importer"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/sim/format"
)

// This file decides which consumers form a group, and which workloads run a client.

// addGroup adds a consumer to the group with its ID, or else as a new group. The scenario of an audit keeps
// consumers with other settings apart, because each may need an edit.
func (b *builder) addGroup(s *source, consumer importer.ApplicationClient) {
	g := s.newGroup(&consumer)
	g.workloads = b.workloadsOf(s, &consumer)
	for _, a := range b.found.Autoscalers {
		if g.isNamedAfterApplication && len(s.clients) == 1 && g.runsIn(a.Workload) {
			g.name = a.Group
			g.spelling = ""
			g.isNamedAfterApplication = false
		}
	}
	i := slices.IndexFunc(b.groups, func(other client) bool {
		isEqual := slices.Equal(other.Settings, g.Settings) && other.Library.Client == g.Library.Client &&
			other.EarlyCommit == g.EarlyCommit && other.IsHandlerRead == g.IsHandlerRead && len(g.Ignored) == 0
		return other.name == g.name && !g.isNamedAfterApplication && !other.isNamedAfterApplication &&
			(b.IsDay || isEqual)
	})
	if i < 0 {
		b.groups = b.addClient(b.groups, "consumers.", g)
		return
	}

	group := &b.groups[i]
	topics := mergeTopics(group.Topics, g.Topics)
	isRiskier := mayLoseRecords(&consumer, kafkaconfig.ConsumerScope)
	if !mayLoseRecords(&group.ApplicationClient, kafkaconfig.ConsumerScope) &&
		(isRiskier || len(consumer.Settings) > len(group.Settings) || group.Library.Library == 0) {
		group.ApplicationClient = consumer
	}
	group.Topics = topics
	group.workloads = append(group.workloads, g.workloads...)
	b.addNotes(g.Ignored...)
}

// mergeTopics joins two lists. It leaves out a guess that the other list confirms.
func mergeTopics(a, b []inventory.Property) []inventory.Property {
	all := slices.Concat(a, b)
	return slices.DeleteFunc(slices.Clone(all), func(p inventory.Property) bool {
		return importer.IsGuessedTopic(p) && slices.ContainsFunc(all, func(other inventory.Property) bool {
			return other.Value == p.Value && !importer.IsGuessedTopic(other)
		})
	})
}

// workloadsOf returns the applications that may run a client. If no workload configures it, a plain one with the name
// of its application runs it.
func (b *builder) workloadsOf(s *source, c *importer.ApplicationClient) []*inventory.Application {
	found := b.configuredWorkloadsOf(s, c)
	if slices.ContainsFunc(found, func(a *inventory.Application) bool { return a.IsWorkload }) {
		return found
	}

	names := []string{s.application.Name, s.application.Alias}
	if s.program != nil {
		names = append(names, path.Base(s.program.Root))
	}
	plain := b.found.FindPlainWorkload(names...)
	if plain == nil || (s.program != nil && b.resolvers[s.program].RunsOtherCommand(plain, c.File)) {
		return found
	}
	return append([]*inventory.Application{plain}, found...)
}

// configuredWorkloadsOf returns the applications with settings that may run a client. Of a program's containers, those
// that have the ID of its group come first, and then those that are named after the program.
func (b *builder) configuredWorkloadsOf(s *source, c *importer.ApplicationClient) []*inventory.Application {
	if s.program == nil {
		return []*inventory.Application{s.application}
	}
	var withID, own []*inventory.Application
	for i := range b.found.Applications {
		a := &b.found.Applications[i]
		if !a.IsContainer() || !s.program.IsConfiguredBy(a) || b.resolvers[s.program].RunsOtherCommand(a, c.File) {
			continue
		}
		if slices.ContainsFunc(a.Properties, func(p inventory.Property) bool {
			return p.Value != "" && p.Value == c.Group.Value && strings.Contains(strings.ToLower(p.Name), "group")
		}) {
			withID = append(withID, a)
		} else if a.Owners.IsCertain {
			own = append(own, a)
		}
	}
	if len(withID) > 0 {
		return withID
	}
	return own
}

func (c *client) runsIn(workload string) bool {
	return slices.ContainsFunc(c.workloads, func(a *inventory.Application) bool { return a.Name == workload })
}

func (c *client) hasWorkload() bool {
	return slices.ContainsFunc(c.workloads, func(a *inventory.Application) bool { return a.IsWorkload })
}

// countPods returns the number of a client's processes, and why it is a guess. The number is missing if no
// container is known.
func (c *client) countPods(
	scope kafkaconfig.SettingScope,
	paths configfile.Paths,
) (pods inventory.Property, doubt string) {
	var names []string
	total := 0
	for _, a := range c.workloads {
		// Compose may define the same services as Kubernetes.
		if slices.Contains(names, a.Name) || (!a.IsWorkload && c.hasWorkload()) ||
			(a.Replicas.Value == "" && a.Image == "") {
			continue
		}
		names = append(names, a.Name)
		count, _ := inventory.Count(a.Replicas)
		if scope == kafkaconfig.ProducerScope && total > 0 {
			total = min(total, max(1, count))
		} else {
			total += max(1, count)
		}
		pods = a.Replicas
		if a.ReplicasDoubt != "" || pods.Value == "" {
			doubt = fmt.Sprintf("%s (%s) %s", a.Name, paths.Show(cmp.Or(pods.Location, a.Location)),
				cmp.Or(a.ReplicasDoubt, "sets no number of replicas"))
		}
	}
	if len(names) > 1 {
		doubt = "it is not known whether all pods of " +
			format.CommaList(names, maxCitedLines+1, maxCitedLines) + " run this client"
	}
	if doubt != "" {
		pods.Value = strconv.Itoa(total)
	}
	return pods, doubt
}

// dropUnknownGroups removes the consumers with neither a known ID nor a topic from a day that has other groups.
func (b *builder) dropUnknownGroups() {
	isKnown := func(g client) bool { return !g.isNamedAfterApplication || len(g.Topics) > 0 }
	for i, g := range slices.Backward(b.groups) {
		if b.IsDay && (b.repeatsGuessedTopic(i) || (!isKnown(g) && slices.ContainsFunc(b.groups, isKnown))) {
			b.note(g.Location, true, "this consumer is left out, because neither its group nor its topics are known")
			b.groups = slices.Delete(b.groups, i, i+1)
		}
	}
}

// repeatsGuessedTopic reports whether a group rests only on a line that suggests the topic of another, as in an env_file
// that all services share. Such a line belongs to the consumer in source code, or else to the first one.
func (b *builder) repeatsGuessedTopic(i int) bool {
	g := &b.groups[i]
	if !g.isNamedAfterApplication || inventory.IsSourceFile(g.File) || len(g.Topics) == 0 ||
		!importer.IsGuessedTopic(g.Topics[0]) {
		return false
	}
	for k := range b.groups {
		other := &b.groups[k]
		if (k < i || inventory.IsSourceFile(other.File)) && len(other.Topics) > 0 &&
			other.Topics[0].Location == g.Topics[0].Location {
			return true
		}
	}
	return false
}

// listWorkloads returns the names of the workloads that run a client of the scenario.
func (b *builder) listWorkloads() (names []string) {
	for _, c := range slices.Concat(b.producers, b.groups) {
		for _, a := range c.workloads {
			names = append(names, a.Name)
		}
		if c.autoscaler != nil {
			names = append(names, c.autoscaler.Workload)
		}
	}
	return names
}

// noteDroppedGroups lists the groups in settings that the scenario does not have.
func (b *builder) noteDroppedGroups() {
	for _, id := range b.groupIDs {
		if !slices.ContainsFunc(b.groups, func(g client) bool { return g.Group.Value == id.Value }) {
			b.note(
				id.Location,
				false,
				"consumer group %s is left out, because no consumer with this ID was found in the code",
				id.Value,
			)
		}
	}
}
