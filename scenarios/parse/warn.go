package parse

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// consumedTopics says of each topic whether a group reads it.
func consumedTopics(s *scenario.Spec) []bool {
	read := make([]bool, len(s.Topics))
	for i := range s.Groups {
		for _, t := range s.Groups[i].Topics {
			read[t] = true
		}
	}
	return read
}

// listWarnings finds what is valid and hardly meant, from the scenario alone. What only a run
// shows is a warning of its replications.
func (s *resolver) listWarnings() {
	for i := range s.spec.Clusters {
		f := s.fileOfCluster(i)
		s.warnOfQuorum(&s.spec.Clusters[i], f)
		s.warnOfTimers(&s.spec.Clusters[i], f.node.at)
		s.warnOfOffsetsTopic(i, f)
		s.warnOfCredit(i, f.node.at)
		s.warnOfThrottles(i)
		s.warnOfFullDisks(i, f.node.at)
	}
	read := consumedTopics(s.spec)
	for i := range s.spec.Producers {
		s.warnOfProducer(&s.spec.Producers[i], &s.file.producers.is[i])
		s.warnOfRate(&s.spec.Producers[i], &s.file.producers.is[i].is)
		s.warnOfStandby(&s.spec.Producers[i], &s.file.producers.is[i].is, read)
	}
	for i := range s.spec.Groups {
		s.warnOfConsumer(&s.spec.Groups[i], &s.file.consumers.is[i])
		s.warnOfWriter(&s.spec.Groups[i], &s.file.consumers.is[i])
		s.warnOfStreams(&s.spec.Groups[i], s.file.consumers.is[i].node.at)
		s.warnOfAutoscaler(&s.spec.Groups[i], &s.file.consumers.is[i].is.autoscaler.is)
	}
	for i := range s.spec.Faults {
		s.warnOfDeploy(&s.spec.Faults[i], s.file.faults.is[i].node.at)
		s.warnOfForgottenOffsets(&s.spec.Faults[i], s.file.faults.is[i].node.at)
		s.warnOfLastingChange(&s.spec.Faults[i], s.file.faults.is[i].node.at)
		s.warnOfClientLinks(&s.spec.Faults[i], s.file.faults.is[i].node.at)
		s.warnOfSharedDisk(&s.spec.Faults[i], s.file.faults.is[i].node.at)
	}
	s.warnOfQuotas()
	s.warnOfClocks()
	s.warnOfVerdicts()
	s.warnOfRareFaults()
	slices.SortStableFunc(s.spec.Warnings, inFile)
}

// warn notes a warning: a sentence that says what happens and what to do.
func (s *resolver) warn(at place, format string, args ...any) {
	if s.again(at, format, args) {
		return
	}
	r := reader{file: s.reader.file, named: s.named}
	r.problem(at, format, args...)
	s.spec.Warnings = append(s.spec.Warnings, r.problems...)
}

// doubt is a warning that the files may mean something else than what is simulated.
func (s *resolver) doubt(at place, format string, args ...any) {
	before := len(s.spec.Warnings)
	s.warn(at, format, args...)
	for i := range s.spec.Warnings[before:] {
		s.spec.Warnings[before+i].Doubt = true
	}
}

// warnOfQuorum warns of a rack without which the controllers have no majority. A single
// controller is a choice, and where no rack is lost nothing follows from where it stands.
func (s *resolver) warnOfQuorum(c *scenario.Cluster, f *value[fileCluster]) {
	racks, voters := c.AllRacks(), c.Voters()
	if len(racks) < 2 || voters == 1 && !slices.ContainsFunc(s.spec.Faults, func(f scenario.Fault) bool { return f.Kind == scenario.RackLoss }) {
		return
	}
	at := f.node.at
	for _, n := range []*node{f.is.controllers.node, f.is.controllerList.node} {
		if n != nil {
			at = n.at
		}
	}
	for _, rack := range c.VoterRacks() {
		if lost := c.VotersIn(rack); 2*(voters-lost) <= voters && rack != "" {
			gone := "the only controller goes"
			if voters > 1 {
				gone = fmt.Sprintf("%d of %d controllers go", lost, voters)
			}
			s.warn(at, "if rack %s is lost, %s with it, and no leader is elected until it is back; %s", rack, gone, quorumCure(c, racks))
			return
		}
	}
}

// quorumCure places controllers so that each rack can be lost.
func quorumCure(c *scenario.Cluster, racks []string) string {
	if len(c.Racks()) >= 3 {
		return "write controllers: 3, which stand in three racks"
	}
	if len(racks) < 3 {
		racks = append(racks, "third")
	}
	return fmt.Sprintf("let one stand in a third rack, as in controllers: [{rack: %s}]", strings.Join(racks[:3], "}, {rack: "))
}
