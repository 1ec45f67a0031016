package parse

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
)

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
		s.suspect(s.line(h.property), "%s is %s, which is not a number of consumers, so each pod is simulated with 1; add concurrency: N to group %s", h.name, quantity.Quote(h.value), name)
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
			"group %s has %s, as one process has by this file; write members: where there are several processes", name, quantity.FormatCount(each, "member"))})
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
