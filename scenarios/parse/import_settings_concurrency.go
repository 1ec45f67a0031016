package parse

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
)

// applyGroupSize applies the settings that determine the size of a group, and returns the other
// settings. stored is true for a file that was saved with a result.
func (s *settingsImporter) applyGroupSize(group *node, found []settingMatch, stored bool) []settingMatch {
	for _, h := range found {
		if h.kafkaName == membersKey {
			s.applyMembers(group, h)
		}
	}
	for _, h := range found {
		if h.kafkaName == concurrencyKey && group.get(concurrencyKey) == nil {
			s.applyConcurrency(group, h, stored)
		}
	}
	return slices.DeleteFunc(found, func(h settingMatch) bool { return h.kafkaName == membersKey || h.kafkaName == concurrencyKey })
}

// applyMembers sets the number of consumers from the file, unless the scenario sets it.
func (s *settingsImporter) applyMembers(group *node, h settingMatch) {
	if group.get(membersKey) == nil && group.get("autoscaler") == nil {
		h.kafkaName = membersKey
		s.addKey(group, h)
	}
}

// applyConcurrency applies a per-process number of consumers, such as Spring's
// listener.concurrency. It multiplies the replicas of an autoscaler or a Deployment, but never the
// scenario's members.
func (s *settingsImporter) applyConcurrency(group *node, h settingMatch, stored bool) {
	perPod, err := strconv.Atoi(h.value)
	valid := err == nil && perPod >= 1 && perPod <= maxThreads
	hasAutoscaler, name := group.get("autoscaler") != nil, s.client.names[0]
	switch replicas := s.workloadReplicas(); {
	case hasAutoscaler && !valid:
		s.addCaveat(s.positionOf(h.property), "%s is %s, which is not a number of consumers, so each pod is simulated with 1; add concurrency: N to group %s", h.name, quantity.Quote(h.value), name)
	case hasAutoscaler || stored:
		s.addKey(group, h)
	case group.get(membersKey) != nil:
		if perPod > 1 {
			s.addCaveat(s.positionOf(h.property),
				"%s does not multiply the members of group %s, which counts consumers; if members counts pods, add concurrency: %d beside it", h.name, name, perPod)
		}
	case valid && replicas > 0 && replicas <= maxClients/perPod:
		s.addKey(group, h)
		h.name, h.value = "spec.replicas", strconv.Itoa(replicas*perPod)
		s.applyMembers(group, h)
	default:
		s.applyMembers(group, h)
		s.notes = append(s.notes, note{s.positionOf(h.property), fmt.Sprintf(
			"group %s has %s, as one process has by this file; write members: where there are several processes", name, quantity.FormatCount(perPod, "member"))})
	}
}

// workloadReplicas returns the spec.replicas of a Kubernetes workload in the file, or 0.
func (s *settingsImporter) workloadReplicas() int {
	i := slices.IndexFunc(s.file.properties, func(p property) bool { return p.name == "spec.replicas" })
	if i < 0 {
		return 0
	}
	n, _ := strconv.Atoi(strings.TrimSpace(s.file.properties[i].value)) // a template's placeholder counts as absent
	return n
}

// addKey turns a setting of the file into a key of the group.
func (s *settingsImporter) addKey(group *node, h settingMatch) {
	group.entries = append(group.entries, s.newEntry(h))
	s.file.recordUsedSetting(s.client.storageKey, h)
}
