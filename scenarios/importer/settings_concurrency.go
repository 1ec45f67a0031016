package importer

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
	"github.com/kafkasim/kafkasim/sim/format"
)

const concurrencyNotAppliedFormat = "%s is not applied to group %s, because members already counts consumers; " +
	"if members counts pods, add concurrency: %d next to it"

// applyGroupSize applies the imported settings that determine the number of consumers in a group,
// and returns the remaining settings. stored is true if the file was saved with a simulation
// result.
func (s *settingsImporter) applyGroupSize(group *node, found []settingMatch, stored bool) []settingMatch {
	for _, h := range found {
		if h.kafkaName == membersKey {
			s.applyMemberCount(group, h)
		}
	}
	for _, h := range found {
		if h.kafkaName == concurrencyKey && group.Use(concurrencyKey) == nil {
			s.applyConcurrency(group, h, stored)
		}
	}
	return slices.DeleteFunc(found, func(h settingMatch) bool {
		return h.kafkaName == membersKey || h.kafkaName == concurrencyKey
	})
}

// applyMemberCount sets the number of consumers from the file, unless the scenario sets it.
func (s *settingsImporter) applyMemberCount(group *node, h settingMatch) {
	if group.Use(membersKey) == nil && group.Use("autoscaler") == nil {
		h.kafkaName = membersKey
		s.addConsumerGroupKey(group, h)
	}
}

// applyConcurrency applies a setting for the number of consumers per process, such as Spring's
// listener.concurrency. That number multiplies the pod count of an autoscaler or a Deployment. It
// never multiplies a members: value written in the scenario.
func (s *settingsImporter) applyConcurrency(group *node, h settingMatch, stored bool) {
	perPod, err := strconv.Atoi(h.value)
	valid := err == nil && perPod >= 1 && perPod <= scenariotree.MaxThreads
	hasAutoscaler := group.Use("autoscaler") != nil
	name := s.owner.identifyingNames[0]
	switch replicas := s.workloadReplicas(); {
	case hasAutoscaler && !valid:
		s.AddCaveat(
			s.positionOf(h.property),
			"%s is %s, which is not a number of consumers, so each pod is simulated with 1; "+
				"add concurrency: N to group %s", h.name, quantity.Quote(h.value), name,
		)
	case hasAutoscaler || stored:
		s.addConsumerGroupKey(group, h)
	case group.Use(membersKey) != nil:
		if perPod > 1 {
			s.AddCaveat(s.positionOf(h.property), concurrencyNotAppliedFormat, h.name, name, perPod)
		}
	case valid && replicas > 0 && replicas <= scenariotree.MaxClients/perPod:
		s.addConsumerGroupKey(group, h)
		h.name = "spec.replicas"
		h.value = strconv.Itoa(replicas * perPod)
		h.placeholder = ""
		s.applyMemberCount(group, h)
	default:
		s.applyMemberCount(group, h)
		s.minorWarnings.add(s.positionOf(h.property), fmt.Sprintf(
			"group %s is simulated with %s, which is one process according to this file; "+
				"set members if you run several processes", name, format.Count(perPod, "member")))
	}
}

// workloadReplicas returns the spec.replicas of a Kubernetes workload in the file, or 0.
func (s *settingsImporter) workloadReplicas() int {
	// A non-numeric value, such as a template placeholder, parses as 0.
	n, _ := strconv.Atoi(strings.TrimSpace(findValue(s.view.properties, "spec.replicas")))
	return n
}

// addConsumerGroupKey adds a setting of the imported file to the consumer group as a scenario key.
func (s *settingsImporter) addConsumerGroupKey(group *node, h settingMatch) {
	s.warnAboutPlaceholder(h, h.name, "`"+h.kafkaName+": N` in group "+s.owner.identifyingNames[0])
	group.Entries = append(group.Entries, s.newConfigEntry(h))
	s.file.recordUsedSetting(s.owner.storedSettingPrefix, h)
}
