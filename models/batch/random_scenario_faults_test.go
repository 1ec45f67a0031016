package batch

import (
	"fmt"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
)

// writeFault writes one fault of random kind, target, start time and duration, so that faults and
// recoveries overlap.
func (s *scenarioGenerator) writeFault() {
	at := s.randomDuration(0, s.scenarioDuration-time.Millisecond)
	if s.Bernoulli(0.3) {
		at = at.Truncate(10 * time.Second) // Round the start time down so that some faults start at the same instant.
	}
	kinds := []func(at, duration string){
		s.writeBrokerFault, s.writeBrokerFault, s.writeBrokerFault, s.writeNetworkPartition, s.writeNetworkPartition,
		s.writeNetworkDegradation, s.writeControllerFault, s.writeClientFault, s.writeConfigChange,
	}
	duration := formatMillis(s.randomDuration(50*time.Millisecond, 40*time.Second))
	builder.Pick(s, kinds...)(formatMillis(at), duration)
}

// randomDurationEntry returns a fault's YAML duration entry, or occasionally "" to make the fault
// permanent.
func (s *scenarioGenerator) randomDurationEntry(duration string) string {
	if s.Bernoulli(0.12) {
		return ""
	}
	return ", duration: " + duration
}

// writeBrokerFault writes a random fault that targets brokers.
func (s *scenarioGenerator) writeBrokerFault(at, duration string) {
	kind := s.Pick("broker_crash", "broker_crash", "broker_stop", "broker_pause", "machine_loss", "disk_loss",
		"slow_disk", "rack_loss", "rolling_restart")
	target := s.randomBrokerTarget()
	extra := ""
	switch kind {
	case "slow_disk":
		extra = ", factor: " + s.Pick("3", "50")
	case "rack_loss":
		target = fmt.Sprintf("rack %d", 1+s.IntN(s.rackCount))
	case "rolling_restart":
		target = "each"
		extra = ", pause: " + s.Pick("0 s", "1 s", "10 s")
	case "machine_loss":
		if s.Bernoulli(0.2) {
			target = s.randomControllerTarget()
		}
	}
	s.Itemf("{at: %s, kind: %s, target: %s%s%s}", at, kind, target, extra, s.randomDurationEntry(duration))
}

// randomBrokerTarget returns a random fault target that selects one or more brokers.
func (s *scenarioGenerator) randomBrokerTarget() string {
	switch s.IntN(8) {
	case 0:
		return "random"
	case 1, 2, 3:
		return "leader of " + s.randomPartition()
	case 4:
		return "follower of " + s.randomPartition()
	case 5:
		if s.Bernoulli(0.3) {
			return "each"
		}
		return fmt.Sprintf("rack %d", 1+s.IntN(s.rackCount))
	default:
		return fmt.Sprintf("broker %d", 1+s.IntN(s.brokerCount))
	}
}

// randomPartition returns the name of a random partition of the scenario's topics.
func (s *scenarioGenerator) randomPartition() string {
	t := s.IntN(len(s.partitionCounts))
	return fmt.Sprintf("t%d-%d", t, s.IntN(s.partitionCounts[t]))
}

// randomControllerTarget returns a random fault target that selects a controller.
func (s *scenarioGenerator) randomControllerTarget() string {
	if s.controllerCount > 0 && s.Bernoulli(0.5) {
		return fmt.Sprintf("controller %d", 101+s.IntN(s.controllerCount))
	}
	return "active controller"
}

// writeNetworkPartition writes a network partition between two random sets of servers and clients.
func (s *scenarioGenerator) writeNetworkPartition(at, duration string) {
	if sides, ok := s.randomNetworkFaultSides(); ok {
		s.Itemf("{at: %s, kind: partition, between: %s%s}", at, sides, s.randomDurationEntry(duration))
	}
}

// randomNetworkFaultSides returns the YAML for two disjoint random sets of servers and clients, and whether
// both are non-empty.
func (s *scenarioGenerator) randomNetworkFaultSides() (text string, ok bool) {
	var all []string
	for b := range s.brokerCount {
		all = append(all, fmt.Sprintf("broker %d", b+1))
	}
	for c := range s.controllerCount {
		all = append(all, fmt.Sprintf("controller %d", 101+c))
	}
	all = append(all, "clients")
	var sides [2][]string
	for _, node := range all {
		if side := s.IntN(3); side < 2 {
			sides[side] = append(sides[side], node)
		}
	}
	if len(sides[0]) == 0 || len(sides[1]) == 0 {
		sides[0] = all[:1]
		sides[1] = all[1:]
	}
	return fmt.Sprintf("[[%s], [%s]]", strings.Join(sides[0], ", "), strings.Join(sides[1], ", ")), len(sides[1]) > 0
}

// writeNetworkDegradation writes a random network delay or packet loss fault.
func (s *scenarioGenerator) writeNetworkDegradation(at, duration string) {
	where := "target: " + s.Pick(s.randomBrokerTarget(), "clients", "active controller", "producer p0")
	if sides, ok := s.randomNetworkFaultSides(); ok && s.Bernoulli(0.5) {
		where = "between: " + sides
	}
	if s.Bernoulli(0.5) {
		s.Itemf("{at: %s, kind: network_loss, %s, loss: %s%s}",
			at, where, s.Pick("1 %", "20 %", "90 %"), s.randomDurationEntry(duration))
		return
	}
	delay := s.randomDuration(time.Millisecond, time.Second)
	s.Itemf("{at: %s, kind: network_delay, %s, delay: %s, jitter: %s%s}",
		at, where, formatMillis(delay), formatMillis(delay/2), s.randomDurationEntry(duration))
}

// writeControllerFault writes the crash of a random controller.
func (s *scenarioGenerator) writeControllerFault(at, duration string) {
	s.Itemf("{at: %s, kind: controller_crash, target: %s%s}",
		at, s.randomControllerTarget(), s.randomDurationEntry(duration))
}

// writeClientFault writes a random fault that targets a producer or a consumer.
func (s *scenarioGenerator) writeClientFault(at, duration string) {
	if len(s.groupIndexes) == 0 || s.Bernoulli(0.2) {
		s.Itemf("{at: %s, kind: producer_crash, target: producer p%d%s}",
			at, s.IntN(s.producerCount), s.randomDurationEntry(duration))
		return
	}
	g := s.IntN(len(s.groupIndexes))
	member := fmt.Sprintf("member %d of g%d", 1+s.IntN(s.memberCountByGroup[g]), g)
	switch s.IntN(6) {
	case 0, 1:
		s.Itemf("{at: %s, kind: consumer_crash, target: %s%s}", at, member, s.randomDurationEntry(duration))
	case 2:
		s.Itemf("{at: %s, kind: consumer_stop, target: %s%s}", at, member, s.randomDurationEntry(duration))
	case 3, 4:
		s.Itemf("{at: %s, kind: consumer_pause, target: %s%s}", at, member, s.randomDurationEntry(duration))
	default:
		s.Itemf("{at: %s, kind: slow_downstream, target: %s, factor: %s%s}",
			at, member, s.Pick("2", "100"), s.randomDurationEntry(duration))
	}
}

// writeConfigChange writes a random change of a topic's configuration.
func (s *scenarioGenerator) writeConfigChange(at, _ string) {
	change := s.Pick("min.insync.replicas: 1", "min.insync.replicas: 2", "min.insync.replicas: 3",
		"unclean.leader.election.enable: true", "unclean.leader.election.enable: false", "retention.ms: 1000")
	s.Itemf("{at: %s, kind: config_change, topic: t%d, config: {%s}}",
		at, s.IntN(len(s.partitionCounts)), change)
}
