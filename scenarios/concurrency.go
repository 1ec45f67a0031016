package scenarios

import (
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"
)

// A pod is one process of a consumer group. It runs Group.Concurrency consumers, which have consecutive
// numbers. Autoscalers, nodes and rolling restarts count pods; everything else counts consumers.

// PerPod is the number of consumers in each pod, at least 1.
func (g *Group) PerPod() int { return max(1, g.Concurrency) }

// PodsFor is the number of pods that it takes to run the given number of consumers.
func (g *Group) PodsFor(consumers int) int { return (consumers + g.PerPod() - 1) / g.PerPod() }

// Pods is the number of pods at the start of a run.
func (g *Group) Pods() int { return g.PodsFor(g.Members) }

// MostPods is the largest number of pods that the group can have.
func (g *Group) MostPods() int { return g.PodsFor(g.MostMembers()) }

// PodOf is the pod that runs a consumer. Both are numbered from 0.
func (g *Group) PodOf(consumer int) int { return consumer / g.PerPod() }

// ConsumersOf yields the numbers of a pod's consumers.
func (g *Group) ConsumersOf(pod int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for i := range g.PerPod() {
			if !yield(pod*g.PerPod() + i) {
				return
			}
		}
	}
}

// MembersValue is the value of the scenario's members key that starts the group with this many pods.
func (g *Group) MembersValue(pods int) int {
	if g.MembersAreConsumers {
		return pods * g.PerPod()
	}
	return pods
}

// Size describes a number of the group's pods, as GroupSize does.
func (g *Group) Size(pods int) string { return GroupSize(pods, pods, g.Concurrency) }

// GroupSize describes a range of group sizes: "1 to 8 members", or "8 pods (24 consumers)" if each pod
// runs several consumers.
func GroupSize(least, most, concurrency int) string {
	switch {
	case least != most && concurrency > 1:
		return GroupSize(least, least, concurrency) + " to " + GroupSize(most, most, concurrency)
	case least != most:
		return spellWhole(int64(least)) + " to " + count(most, "member")
	case concurrency > 1:
		return fmt.Sprintf("%s (%s)", count(most, "pod"), count(most*concurrency, "consumer"))
	}
	return count(most, "member")
}

// members resolves the size of a group. The members key counts pods only beside the scenario's own
// concurrency key. Beside a concurrency that was imported from a file it counts consumers.
func (s *resolver) members(g *Group, v *value[fileConsumer]) {
	f := &v.is
	if f.autoscaler.known {
		g.Autoscaler = s.autoscaler(&f.autoscaler.is)
	}
	s.concurrency(g, f)
	pods := f.members.is
	switch {
	case f.members.given():
		if g.MembersAreConsumers || f.members.node.at.within != "" {
			pods = g.PodsFor(pods)
		}
	case g.Autoscaler != nil:
		pods = g.Autoscaler.AtStart()
	case f.concurrency.given():
		pods = 1
	case v.known && !f.autoscaler.given():
		s.problem(v.node.at, "members is missing in a consumer group; add members: 3, say, or an autoscaler")
	}
	if a := g.Autoscaler; a != nil {
		g.processor()
		if g.MembersAreConsumers && f.members.is >= a.Min {
			pods = max(pods, a.Min)
		}
		if f.members.known && a.Max >= a.Min && (pods < a.Min || pods > a.Max) {
			s.problem(f.members.node.at, "members: the autoscaler starts with %d, but keeps them within %d to %d", f.members.is, g.MembersValue(a.Min), g.MembersValue(a.Max))
		}
	}
	g.Members = pods * g.PerPod()
	if g.MembersAreConsumers && f.members.known && g.Members != f.members.is {
		s.warn(f.members.node.at, "members counts consumers, and each pod runs %d, so the group starts with %s; if members counts pods, add concurrency: %d beside it",
			g.Concurrency, g.Size(pods), g.Concurrency)
	}
}

// concurrency resolves the number of consumers in a pod.
func (s *resolver) concurrency(g *Group, f *fileConsumer) {
	if !f.concurrency.known || f.concurrency.is == 1 {
		return
	}
	at, pods := f.concurrency.node.at, f.members.is
	imported := at.within != ""
	if imported {
		pods = 1
	}
	if a := g.Autoscaler; a != nil && f.autoscaler.is.kind.known {
		pods = a.Max
	}
	const tooMany = "%s are more than the limit of %s consumers in a group"
	switch size := GroupSize(pods, pods, f.concurrency.is); {
	case pods*f.concurrency.is <= maxClients:
		g.Concurrency, g.MembersAreConsumers = f.concurrency.is, imported
	case imported:
		s.doubt(at, tooMany+", so each pod is simulated with 1 consumer; lower the autoscaler's max", size, spellWhole(maxClients))
	default:
		s.problem(at, "concurrency: "+tooMany+"; lower it, or the number of pods", size, spellWhole(maxClients))
	}
}

// concurrencySetting is the row that lists a group's concurrency among its settings, if it has one.
func (f *fileConsumer) concurrencySetting() []Setting {
	if !f.concurrency.known {
		return nil
	}
	n := f.concurrency.node
	return []Setting{(&entry{concurrency, n.at, n}).setting()}
}

// groupSize applies what a configuration file contains about the size of a group, and returns the
// other settings. Stored is true for a file that was saved with a result.
func (s *settingsFile) groupSize(group *node, found []hit, stored bool) []hit {
	for _, h := range found {
		if h.kafka == members {
			s.members(group, h)
		}
	}
	for _, h := range found {
		if h.kafka == concurrency && group.get(concurrency) == nil {
			s.concurrency(group, h, stored)
		}
	}
	return slices.DeleteFunc(found, func(h hit) bool { return h.kafka == members || h.kafka == concurrency })
}

// members sets the number of consumers from the file, unless the scenario sets it.
func (s *settingsFile) members(group *node, h hit) {
	if group.get(members) == nil && group.get("autoscaler") == nil {
		h.kafka = members
		s.addKey(group, h)
	}
}

// concurrency applies a per-process number of consumers, such as Spring's listener.concurrency. It
// multiplies the replicas of an autoscaler or of a Deployment, and never the scenario's members.
func (s *settingsFile) concurrency(group *node, h hit, stored bool) {
	each, err := strconv.Atoi(h.value)
	valid := err == nil && each >= 1 && each <= maxThreads
	scaled, name := group.get("autoscaler") != nil, s.client.names[0]
	switch replicas := s.replicas(); {
	case scaled && !valid:
		s.suspect(s.line(h.property), "%s is %s, which is not a number of consumers, so each pod is simulated with 1; add concurrency: N to group %s", h.name, shown(h.value), name)
	case scaled || stored:
		s.addKey(group, h)
	case group.get(members) != nil:
		if each > 1 {
			s.suspect(s.line(h.property),
				"%s does not multiply the members of group %s, which counts consumers; if members counts pods, add concurrency: %d beside it", h.name, name, each)
		}
	case valid && replicas > 0 && replicas <= maxClients/each:
		s.addKey(group, h)
		h.name, h.value = "spec.replicas", strconv.Itoa(replicas*each)
		s.members(group, h)
	default:
		s.members(group, h)
		s.notes = append(s.notes, note{s.line(h.property), fmt.Sprintf(
			"group %s has %s, as one process has by this file; write members: where there are several processes", name, count(each, "member"))})
	}
}

// replicas is the spec.replicas of a Kubernetes workload in the file, or 0.
func (s *settingsFile) replicas() int {
	i := slices.IndexFunc(s.file.properties, func(p property) bool { return p.name == "spec.replicas" })
	if i < 0 {
		return 0
	}
	n, _ := strconv.Atoi(strings.TrimSpace(s.file.properties[i].value)) // a template's placeholder counts as absent
	return n
}

// addKey turns a setting of the file into a key of the group.
func (s *settingsFile) addKey(group *node, h hit) {
	group.entries = append(group.entries, s.entry(h))
	s.file.keepSetting(s.client.key, h)
}
