package explain

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A timeWindow is the half-open interval (from, to].
type timeWindow struct{ from, to time.Duration }

func (w timeWindow) contains(at time.Duration) bool { return at > w.from && at <= w.to }

// addClusterSteps adds the events between from and to that concern a partition's brokers, its
// leader and ISR, and the controllers. It also adds the outages and faults that were in progress at
// from. offset is the offset of the explained record, which truncation steps mention; it is
// negative if there is no such record.
func (t *explainer) addClusterSteps(p int32, from, to time.Duration, offset int64) {
	w := timeWindow{from, to}
	t.partition, t.clusterWindow = p, w
	t.addProcessSteps(p, w)
	for i := range t.PartitionChanges {
		if e := &t.PartitionChanges[i]; w.contains(e.At) && e.Partition == p {
			t.addContextStep(e.At, "%s", t.describePartitionChange(e))
		}
	}
	t.addControllerSteps(p, w)
	t.addLeadershipSteps(p, w)
	t.addTruncationSteps(p, w, offset)
}

// addProcessSteps adds the process events of a partition's brokers and of the controllers, and the
// faults.
func (t *explainer) addProcessSteps(p int32, w timeWindow) {
	ongoing := t.ongoingOutages(p, w.from)
	for i := range t.ProcessEvents {
		if l := &t.ProcessEvents[i]; t.isReplicaOrController(p, l.Node) && (w.contains(l.At) || l.At <= w.from && ongoing[i]) {
			t.addContextStep(l.At, "%s", t.describeProcessEvent(l))
		}
	}
	for i := range t.Faults {
		f := &t.Faults[i]
		if open := f.At <= w.from && f.IsStart && !t.hasFaultEnded(i, w.from); t.needsFaultStep(p, f) && (w.contains(f.At) || open) {
			t.addContextStep(f.At, "%s", t.describeFaultEvent(f))
		}
	}
}

// addControllerSteps adds the fencings, unfencings and controlled shutdowns of a partition's
// brokers, and the changes of the active controller.
func (t *explainer) addControllerSteps(p int32, w timeWindow) {
	for i := range t.Fencings {
		if f := &t.Fencings[i]; w.contains(f.At) && t.isReplicaOrController(p, f.Broker) {
			t.addContextStep(f.At, "the controller fences broker %d: no heartbeat since %s, for longer than broker.session.timeout.ms (%s)",
				f.Broker+1, formatSeconds(max(0, f.LastHeartbeat)), formatDuration(t.brokerConfig().SessionTimeout))
		}
	}
	for i := range t.BrokerChanges {
		b := &t.BrokerChanges[i]
		switch {
		case !w.contains(b.At) || !t.isReplicaOrController(p, b.Broker):
		case b.Kind == eventlog.InControlledShutdown:
			t.addContextStep(b.At, "the controller begins the controlled shutdown of broker %d", b.Broker+1)
		case b.Kind == eventlog.Unfenced:
			t.addContextStep(b.At, "broker %d is unfenced: it may lead and be in an ISR again", b.Broker+1)
		}
	}
	for i := range t.ControllerChanges {
		c := &t.ControllerChanges[i]
		switch {
		case !w.contains(c.At):
		case c.Node == eventlog.None:
			t.addContextStep(c.At, "no controller is active: nothing is fenced, elected or taken out of an ISR until one is")
		default:
			t.addContextStep(c.At, "%s is the active controller", t.NodeName(c.Node))
		}
	}
}

// addLeadershipSteps adds the times at which brokers learned that they had become, or were no
// longer, the leader of a partition.
func (t *explainer) addLeadershipSteps(p int32, w timeWindow) {
	name := t.Partitions[p].Name
	led := map[int32]bool{}
	for i := range t.RoleChanges {
		r := &t.RoleChanges[i]
		if r.Partition != p {
			continue
		}
		switch {
		case !w.contains(r.At):
		case r.IsLeader && t.wasLeaderInSameEpoch(i):
			t.addContextStep(r.At, "broker %d is back, and is still registered as the leader of %s (leader epoch %d); its log ends at offset %s", r.Broker+1, name, r.Epoch, formatCount(r.LogEndOffset))
		case r.IsLeader:
			t.addContextStep(r.At, "broker %d has heard of its election and leads %s; its log ends at offset %s", r.Broker+1, name, formatCount(r.LogEndOffset))
		case led[r.Broker]:
			t.addContextStep(r.At, "broker %d hears that it leads %s no more", r.Broker+1, name)
		}
		led[r.Broker] = r.IsLeader
	}
}

// addTruncationSteps adds the events in which a replica of a partition lost the end of its log.
func (t *explainer) addTruncationSteps(p int32, w timeWindow, offset int64) {
	for i := range t.Truncations {
		c := &t.Truncations[i]
		if c.Partition != p || !w.contains(c.At) {
			continue
		}
		lost := t.describeTruncation(c, offset)
		switch c.Reason {
		case eventlog.DivergedFromLeader:
			t.addContextStep(c.At, "broker %d follows and cuts its log to what the leader has: it drops %s", c.Broker+1, lost)
		case eventlog.UnsyncedDataLost:
			t.addContextStep(c.At, "with its machine broker %d loses what was in the page cache only: %s", c.Broker+1, lost)
		case eventlog.DisksLost:
			t.addContextStep(c.At, "with its disks broker %d loses %s", c.Broker+1, lost)
		}
	}
}

// describeTruncation describes the records that a truncation removed, and whether they include the
// one at offset.
func (t *explainer) describeTruncation(c *eventlog.Truncation, offset int64) string {
	name := t.Partitions[c.Partition].Name
	includesRecord := offset >= c.From && offset < c.To
	switch {
	case c.To-c.From == 1 && includesRecord:
		return fmt.Sprintf("this record, at offset %s of %s", formatCount(offset), name)
	case c.To-c.From == 1:
		return fmt.Sprintf("the record at offset %s of %s", formatCount(c.From), name)
	case includesRecord:
		return fmt.Sprintf("%s of %s (offsets %s to %s), this one among them", pluralize(c.To-c.From, "record"), name, formatCount(c.From), formatCount(c.To-1))
	}
	return fmt.Sprintf("%s of %s (offsets %s to %s)", pluralize(c.To-c.From, "record"), name, formatCount(c.From), formatCount(c.To-1))
}

// wasLeaderInSameEpoch reports whether the broker in Roles[i] had already led the partition in the
// same leader epoch, after an earlier election or since the start of the run.
func (t *explainer) wasLeaderInSameEpoch(i int) bool {
	r := &t.RoleChanges[i]
	for k := range t.RoleChanges[:i] {
		if o := &t.RoleChanges[k]; o.IsLeader && o.Partition == r.Partition && o.Broker == r.Broker && o.Epoch == r.Epoch {
			return true
		}
	}
	start := &t.Partitions[r.Partition].InitialState
	return start.Leader == r.Broker && start.Epoch == r.Epoch
}

// brokerConfig returns the broker configuration of the first cluster.
func (t *explainer) brokerConfig() *scenario.BrokerConfig { return &t.Spec.Clusters[0].Config }

// isReplicaOrController reports whether a node hosts a replica of the partition or is a dedicated
// controller.
func (t *explainer) isReplicaOrController(p, node int32) bool {
	if node >= t.BrokerCount {
		return node < t.ProducerNode(0)
	}
	return slices.Contains(t.Partitions[p].Replicas, node)
}

// ongoingOutages returns the indexes of the process events that began the outages of a partition's
// brokers and of the controllers that are in progress at the given time.
func (t *explainer) ongoingOutages(p int32, at time.Duration) map[int]bool {
	last := map[int32]int{}
	for i := range t.ProcessEvents {
		l := &t.ProcessEvents[i]
		if l.At > at {
			break
		}
		if !t.isReplicaOrController(p, l.Node) {
			continue
		}
		switch l.Kind {
		case eventlog.Serving, eventlog.Resumed:
			delete(last, l.Node)
		case eventlog.Started:
			if l.Node >= t.BrokerCount {
				delete(last, l.Node)
			}
		case eventlog.Stopping, eventlog.Exited, eventlog.Killed, eventlog.MachineLost, eventlog.Paused:
			last[l.Node] = i
		}
	}
	out := map[int]bool{}
	for node := range t.ProducerNode(0) {
		if i, isDown := last[node]; isDown {
			out[i] = true
		}
	}
	return out
}

// outageAt reports whether a broker was down or paused at the given time and, if so, returns the
// event that caused it.
func (t *explainer) outageAt(broker int32, at time.Duration) (eventlog.ProcessEvent, bool) {
	var outage eventlog.ProcessEvent
	isDown := false
	for i := range t.ProcessEvents {
		l := &t.ProcessEvents[i]
		if l.At > at {
			break
		}
		if l.Node != broker {
			continue
		}
		switch l.Kind {
		case eventlog.Serving, eventlog.Resumed:
			isDown = false
		case eventlog.Stopping, eventlog.Exited, eventlog.Killed, eventlog.MachineLost, eventlog.Paused:
			outage, isDown = *l, true
		case eventlog.Started:
		}
	}
	return outage, isDown
}

// describeProcessEvent describes a change in the state of a process, and the fault that caused it.
func (t *explainer) describeProcessEvent(l *eventlog.ProcessEvent) string {
	name := t.NodeName(l.Node)
	cause := t.formatCausingFault(l)
	switch l.Kind {
	case eventlog.Killed:
		if slices.Contains(t.FullDisks, eventlog.FullDisk{At: l.At, Broker: l.Node}) {
			return name + " stops, because its disk is full"
		}
		return name + " is killed" + cause
	case eventlog.MachineLost:
		return name + " is lost with its machine" + cause
	case eventlog.Stopping:
		return name + " is asked to stop" + cause
	case eventlog.Exited:
		return name + " has stopped after a controlled shutdown" + cause
	case eventlog.Started:
		return name + " is started again" + cause
	case eventlog.Serving:
		return name + " serves again"
	case eventlog.Paused:
		return name + " is paused: its connections stay open and nothing is answered" + cause
	case eventlog.Resumed:
		return name + " resumes" + cause
	}
	return name
}

// formatCausingFault returns, in parentheses, the fault that began or ended on a node at the time
// of a process event, or "".
func (t *explainer) formatCausingFault(l *eventlog.ProcessEvent) string {
	for i := range t.Faults {
		f := &t.Faults[i]
		if f.At == l.At && f.Node == l.Node {
			if f.IsStart {
				return " (" + t.faultName(f.Index) + ")"
			}
			return " (the end of " + t.faultName(f.Index) + ")"
		}
	}
	return ""
}

// faultName returns the 1-based number and the kind of a scenario's fault.
func (t *explainer) faultName(index int32) string {
	f := &t.Spec.Faults[index]
	return fmt.Sprintf("fault %d, %s", index+1, f.Kind)
}

// needsFaultStep reports whether a fault affects the partition and needs a step of its own. Faults
// that stop a process are covered by the resulting process events.
func (t *explainer) needsFaultStep(p int32, f *eventlog.Fault) bool {
	spec := &t.Spec.Faults[f.Index]
	switch kind := spec.Kind.Traits(); kind.Scope {
	case scenario.AffectsNetwork:
		return t.affectsPartitionLinks(p, f.Index)
	case scenario.AffectsTopics:
		return int32(spec.Topic) == t.Partitions[p].Topic
	case scenario.AffectsBrokers:
		return spec.Kind == scenario.RollingRestart || !kind.StopsTarget && t.isReplicaOrController(p, f.Node)
	case scenario.AffectsControllers, scenario.AffectsClients, scenario.AffectsLoad, scenario.AffectsServices:
	}
	return false
}

// affectsPartitionLinks reports whether a network fault affects a link among a partition's brokers,
// the controllers and the clients.
func (t *explainer) affectsPartitionLinks(p, index int32) bool {
	endpoints := append([]int32{eventlog.AllClients}, t.Partitions[p].Replicas...)
	for c := t.BrokerCount; c < t.ProducerNode(0); c++ {
		endpoints = append(endpoints, c)
	}
	for i := range t.Faults {
		f := &t.Faults[i]
		if f.Index != index || !f.IsStart {
			continue
		}
		if t.targetsClientOf(f, p) {
			return true
		}
		for k, a := range endpoints {
			for _, b := range endpoints[:k] {
				if f.AffectsLink(a, b) {
					return true
				}
			}
		}
	}
	return false
}

// hasFaultEnded reports whether the fault that begins with Faults[i] has ended by the given time.
func (t *explainer) hasFaultEnded(i int, at time.Duration) bool {
	f := &t.Faults[i]
	kind := t.Spec.Faults[f.Index].Kind
	for k := i + 1; k < len(t.Faults); k++ {
		if o := &t.Faults[k]; o.At <= at && o.Index == f.Index && o.Node == f.Node && !o.IsStart {
			return true
		}
	}
	return kind == scenario.ConfigChange // a config change is not an ongoing fault
}

// describeFaultEvent describes the start or the end of a fault.
func (t *explainer) describeFaultEvent(f *eventlog.Fault) string {
	spec := &t.Spec.Faults[f.Index]
	name := t.faultName(f.Index)
	if !f.IsStart {
		return name + ": ends"
	}
	switch spec.Kind { //nolint:exhaustive // those that tellsFault names
	case scenario.NetworkPartition:
		return name + ": the network is cut between " + t.describeFaultSides(spec)
	case scenario.NetworkDelay:
		return fmt.Sprintf("%s: messages between %s take %s more", name, t.describeFaultSides(spec), formatDuration(spec.Delay))
	case scenario.NetworkLoss:
		return fmt.Sprintf("%s: %g %% of the packets between %s are lost", name, 100*spec.Loss, t.describeFaultSides(spec))
	case scenario.SlowDisk:
		return fmt.Sprintf("%s: the disk of %s takes %g times as long", name, t.NodeName(f.Node), spec.Factor)
	case scenario.ConfigChange:
		changes := make([]string, 0, len(spec.Change))
		for _, c := range spec.Change {
			changes = append(changes, c.Name+"="+c.Value)
		}
		return fmt.Sprintf("%s: topic %s is given %s", name, t.Spec.Topics[spec.Topic].Name, strings.Join(changes, ", "))
	default:
		return name + ": begins"
	}
}

// describeFaultSides describes the two sides of a network fault, using the names in the scenario.
func (t *explainer) describeFaultSides(f *scenario.Fault) string {
	if len(f.Between[0]) == 0 {
		return t.describeTarget(&f.Target) + " and everybody else"
	}
	var sides [2]string
	for s := range sides {
		names := make([]string, 0, len(f.Between[s]))
		for k := range f.Between[s] {
			names = append(names, t.describeTarget(&f.Between[s][k]))
		}
		sides[s] = strings.Join(names, ", ")
	}
	return "[" + sides[0] + "] and [" + sides[1] + "]"
}

// describeTarget formats a fault target as it is written in a scenario.
func (t *explainer) describeTarget(x *scenario.Target) string {
	switch x.Kind {
	case scenario.TargetBroker:
		return fmt.Sprintf("broker %d", x.Node)
	case scenario.TargetController:
		return fmt.Sprintf("controller %d", x.Node)
	case scenario.TargetLeaderOf:
		return fmt.Sprintf("leader of %s-%d", t.Spec.Topics[x.Topic].Name, x.Partition)
	case scenario.TargetFollowerOf:
		return fmt.Sprintf("follower of %s-%d", t.Spec.Topics[x.Topic].Name, x.Partition)
	case scenario.TargetActiveController:
		return "active controller"
	case scenario.TargetRack:
		return "rack " + x.Rack
	case scenario.TargetRandomBroker:
		return "a random broker"
	case scenario.TargetEach, scenario.TargetCluster:
		return "each broker"
	case scenario.TargetClients:
		return "clients"
	case scenario.TargetMember, scenario.TargetProducer, scenario.TargetService, scenario.TargetNode:
		return t.Spec.DescribeTarget(x)
	case scenario.NoTarget:
	}
	return "it"
}

// describePartitionChange describes a change that the controller made to a partition's leader, ISR
// or ELR, and the rule that it applied.
func (t *explainer) describePartitionChange(e *eventlog.PartitionChange) string {
	p := &t.Partitions[e.Partition]
	isr := "ISR " + p.FormatBrokers(e.After.ISR)
	if e.After.ELR != 0 {
		isr += ", ELR " + p.FormatBrokers(e.After.ELR)
	}
	winner := e.After.Leader
	switch e.Kind {
	case eventlog.CleanElection:
		return fmt.Sprintf("broker %d is elected as the leader of %s (leader epoch %d): %s; %s",
			winner+1, p.Name, e.After.Epoch, t.describeElectionReason(e), isr)
	case eventlog.PreferredElection:
		return fmt.Sprintf("broker %d, the first of the assignment %s, is made the leader of %s again (leader epoch %d, a preferred election); %s",
			winner+1, p.FormatBrokers(^uint32(0)), p.Name, e.After.Epoch, isr)
	case eventlog.UncleanElection:
		return fmt.Sprintf("broker %d is elected uncleanly as the leader of %s (leader epoch %d): nobody of the ISR (%s) is there, "+
			"unclean.leader.election.enable is true, and it is the first of the assignment %s that lives; %s",
			winner+1, p.Name, e.After.Epoch, p.FormatBrokers(e.Before.ISR), p.FormatBrokers(^uint32(0)), isr)
	case eventlog.LastKnownLeader:
		return fmt.Sprintf("broker %d is elected as the leader of %s (leader epoch %d), for it was the last one known, and ISR and ELR are empty; %s",
			winner+1, p.Name, e.After.Epoch, isr)
	case eventlog.NoElection:
	}
	switch {
	case e.After.Leader == eventlog.None && e.Before.Leader != eventlog.None:
		return fmt.Sprintf("%s has no leader any more: nobody who may lead it is alive; %s", p.Name, isr)
	case e.Before.ISR&^e.After.ISR != 0:
		return fmt.Sprintf("the ISR of %s loses broker %s; %s", p.Name, p.FormatBrokers(e.Before.ISR&^e.After.ISR), isr)
	case e.After.ISR&^e.Before.ISR != 0:
		return fmt.Sprintf("the ISR of %s gets broker %s; %s", p.Name, p.FormatBrokers(e.After.ISR&^e.Before.ISR), isr)
	}
	if out := e.Before.ELR &^ e.After.ELR; out != 0 {
		return fmt.Sprintf("the ELR of %s loses broker %s, which registers and cannot prove that it stopped in order; %s", p.Name, p.FormatBrokers(out), isr)
	}
	return fmt.Sprintf("the registration of %s changes: %s", p.Name, isr)
}

// describeElectionReason describes why the winner of a clean election was chosen.
func (t *explainer) describeElectionReason(e *eventlog.PartitionChange) string {
	p := &t.Partitions[e.Partition]
	if !p.SetContains(e.Before.ISR, e.After.Leader) && p.SetContains(e.Before.ELR, e.After.Leader) {
		return fmt.Sprintf("the first of the assignment %s that is in the ELR and alive", p.FormatBrokers(^uint32(0)))
	}
	return fmt.Sprintf("the first of the assignment %s that is in the ISR and alive", p.FormatBrokers(^uint32(0)))
}
