package flow

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/quorum"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// An incident is a set of overlapping broker faults. Each fault starts before the replicas affected
// by an earlier fault are back in sync.
type incident struct {
	brokerFaults []brokerFault
	context      *incidentContext // nil if no network partition or controller outage affects the incident
	// withoutPartitions holds the incidents that the other faults form on their own. They apply to the topics
	// for which sparesWritesTo holds.
	withoutPartitions []incident
}

// minRejoinTime is the minimum time from a broker's return until its replicas are in sync. It
// covers startup and rejoining the ISR.
const minRejoinTime = 20 * time.Second

// groupIntoIncidents groups the broker faults that the batch model must simulate together. Two
// faults belong together if the later one affects one of the same partitions before the earlier one
// is over. A fault that overlaps several incidents merges them.
func groupIntoIncidents(all []brokerFault, c *topology.Topology) []incident {
	var list []incident
	for _, b := range all {
		c.SetPlacementToTime(b.at)
		i := slices.IndexFunc(list, func(x incident) bool { return x.overlaps(&b, c) })
		if i < 0 {
			list = append(list, incident{brokerFaults: []brokerFault{b}})
			continue
		}
		for k := len(list) - 1; k > i; k-- {
			if list[k].overlaps(&b, c) {
				list[i].brokerFaults = append(list[i].brokerFaults, list[k].brokerFaults...)
				slices.SortStableFunc(list[i].brokerFaults, compareFaultTimes)
				list = slices.Delete(list, k, k+1)
			}
		}
		list[i].brokerFaults = append(list[i].brokerFaults, b)
	}
	return list
}

func compareFaultTimes(a, b brokerFault) int { return cmp.Compare(a.at, b.at) }

// isStaggered reports whether the incident's faults begin at different times.
func (x *incident) isStaggered() bool {
	return x.brokerFaults[len(x.brokerFaults)-1].at != x.brokerFaults[0].at
}

// overlaps reports whether a later fault belongs to the incident.
func (x *incident) overlaps(b *brokerFault, c *topology.Topology) bool {
	for i := range x.brokerFaults {
		earlier := &x.brokerFaults[i]
		if ends := max(earlier.inSyncAt(), earlier.canRejoinAt); ends != sim.Never && b.at >= ends.Add(minRejoinTime) {
			continue
		}
		if isSeparatedByOperator(c, earlier, b) {
			continue
		}
		if earlier.scenarioFault == b.scenarioFault && b.scenarioFault.Kind == scenario.RollingRestart && !b.isOperatorStop && earlier.catchUpTime <= b.scenarioFault.Pause {
			continue // Keep the steps of a rolling restart separate if each broker catches up during the pause.
		}
		for _, e := range earlier.brokers {
			for _, l := range b.brokers {
				if e == l || slices.ContainsFunc(c.PartitionsOn(e), func(p int32) bool { return slices.Contains(c.Replicas(p), l) }) {
					return true
				}
			}
		}
	}
	return false
}

// An affectedPartitionSet holds the partitions of a topic that an incident affects in the same way,
// because their replicas are placed alike on the failed brokers.
type affectedPartitionSet struct {
	topicIndex               int
	placement                impact.PlacementClass
	partitions               []int32
	ackedRecordsSafeByStream []bool          // for each producer and topic, whether the incident cannot lose its acknowledged records
	timesInSyncBeforeSlowest []time.Duration // how much sooner each partition is in sync than the topic's slowest; may be nil
}

// classifyPartitions groups the partitions that an incident affects by how their replicas are
// placed on the failed brokers. The brokers of one fault are interchangeable, so only the number of
// replicas on them matters. replicaCounts has one entry per fault: the largest number of replicas
// that any partition has on the fault's brokers.
func (x *incident) classifyPartitions(c *topology.Topology) (classes []affectedPartitionSet, replicaCounts []int) {
	replicaCounts = make([]int, len(x.brokerFaults))
	affected := x.affectedPartitions(c)
	faultNumbers := make([][]int, len(affected)) // for each partition and replica, the number (from 1) of the fault that hits it
	for i, p := range affected {
		faultNumbers[i] = x.faultNumberByReplica(c.ReplicasLeaderFirst(p, x.brokerFaults[0].at))
		for b := range x.brokerFaults {
			replicaCounts[b] = max(replicaCounts[b], countOccurrences(faultNumbers[i], b+1))
		}
	}
	first := make([]int, len(replicaCounts)) // offset of each fault's brokers among the incident's brokers
	for b := 1; b < len(replicaCounts); b++ {
		first[b] = first[b-1] + replicaCounts[b-1]
	}
	for i, p := range affected {
		topic, _ := c.TopicOf(p)
		class := x.placementClassOf(faultNumbers[i], first)
		at := slices.IndexFunc(classes, func(k affectedPartitionSet) bool { return k.topicIndex == topic && k.placement == class })
		if at < 0 {
			at = len(classes)
			classes = append(classes, affectedPartitionSet{topicIndex: topic, placement: class})
		}
		classes[at].partitions = append(classes[at].partitions, p)
	}
	return classes, replicaCounts
}

// affectedPartitions returns the partitions that have a replica on a failed broker, in ascending
// order.
func (x *incident) affectedPartitions(c *topology.Topology) []int32 {
	var affected []int32
	for i := range x.brokerFaults {
		for _, b := range x.brokerFaults[i].brokers {
			affected = append(affected, c.PartitionsOn(b)...)
		}
	}
	slices.Sort(affected)
	return slices.Compact(affected)
}

// faultNumberByReplica returns, for each replica, the number (from 1) of the first fault that hits its
// broker, or 0 if none does.
func (x *incident) faultNumberByReplica(replicas []kafka.BrokerID) []int {
	faultNumbers := make([]int, len(replicas))
	for i, r := range replicas {
		faultNumbers[i] = 1 + slices.IndexFunc(x.brokerFaults, func(b brokerFault) bool { return slices.Contains(b.brokers, r) })
	}
	return faultNumbers
}

func countOccurrences(faultNumbers []int, of int) int {
	n := 0
	for _, m := range faultNumbers {
		if m == of {
			n++
		}
	}
	return n
}

// placementClassOf encodes which replicas of a partition fail. Each failed replica gets the number
// of its broker within the incident, and each other replica gets 0. If the brokers fail at
// different times, the order of the followers is kept, because it determines whether the new leader
// fails too, or is cut off.
func (x *incident) placementClassOf(faultNumbers, first []int) impact.PlacementClass {
	class := make([]byte, len(faultNumbers))
	used := make([]int, len(first))
	for i, m := range faultNumbers {
		if m > 0 {
			used[m-1]++
			class[i] = byte(first[m-1] + used[m-1])
		}
	}
	if x.isStaggered() && class[0] != 0 && (slices.Contains(class, 0) || x.hasNetworkPartition()) {
		return impact.PlacementClass(class)
	}
	slices.SortFunc(class[1:], func(a, b byte) int { // Sort the followers so that the failed brokers come first, in ascending order.
		return int(a-1) - int(b-1)
	})
	return impact.PlacementClass(class)
}

// batchModelFaults returns the faults with which the batch model simulates the incident for the
// partitions from first to end-1, and the number of failed brokers. A broker counts as down until
// it has recovered its logs and caught up, because it is out of sync until then.
func (x *incident) batchModelFaults(replicaCounts []int, first, end int32) (faults []scenario.Fault, brokers int) {
	latest := make([][]int, len(x.brokerFaults)) // for each broker fault: index into faults of the latest fault on each of its brokers
	var represented []kafka.BrokerID             // for each broker of the incident, a real broker that is hit in the same way
	add := func(i, n int) {
		for range n {
			brokers, represented = brokers+1, append(represented, x.brokerFaults[i].brokers[0])
			latest[i] = append(latest[i], len(faults))
			faults = append(faults, x.batchModelFault(i, x.brokerFaults[i].kind, scenario.Target{Kind: scenario.TargetBroker, Node: brokers}, first, end))
		}
	}
	for i := range x.brokerFaults {
		add(i, replicaCounts[i])
		for _, v := range x.brokerFaults[i].failedControllerIDs {
			faults = append(faults, x.batchModelFault(i, x.controllerFaultKind(i), scenario.Target{Kind: scenario.TargetController, Node: v}, 0, 0))
		}
	}
	// Add the failed brokers that host no replica of the simulated partitions. They matter to
	// clients that contact an arbitrary broker and find it down.
	for i := range x.brokerFaults {
		if x.firstFaultOnSameBrokers(i) == i {
			add(i, len(x.brokerFaults[i].brokers)-replicaCounts[i])
		}
	}
	for i := range x.brokerFaults {
		same := x.firstFaultOnSameBrokers(i)
		for k := 0; same != i && k < len(latest[same]); k++ {
			before := &faults[latest[same][k]]
			if again := x.batchModelFault(i, x.brokerFaults[i].kind, before.Target, first, end); !mergeFaults(before, &again) {
				latest[same][k], faults = len(faults), append(faults, again)
			}
		}
	}
	return x.withContextFaults(faults, represented), brokers
}

// controllerFaultKind returns how the controllers of fault i fail. Brokers need longer to give up on a
// lost machine than on a crashed process, which prolongs the stalls of successive faults.
func (x *incident) controllerFaultKind(i int) scenario.FaultKind {
	if x.isStaggered() && quorum.VoterFaultKind(x.brokerFaults[i].kind) == scenario.MachineLoss {
		return scenario.MachineLoss
	}
	return scenario.ControllerCrash
}

// firstFaultOnSameBrokers returns the index of the first fault that hits the same brokers as fault
// i.
func (x *incident) firstFaultOnSameBrokers(i int) int {
	return slices.IndexFunc(x.brokerFaults, func(b brokerFault) bool { return slices.Equal(b.brokers, x.brokerFaults[i].brokers) })
}

// brokerCount returns the number of brokers that the incident hits. Brokers that fail repeatedly
// count once.
func (x *incident) brokerCount() (n int) {
	for i := range x.brokerFaults {
		if x.firstFaultOnSameBrokers(i) == i {
			n += len(x.brokerFaults[i].brokers)
		}
	}
	return n
}

// mergeFaults merges a broker's second fault into the first if the broker has not rejoined the ISR
// by then, and reports whether it did.
func mergeFaults(first, second *scenario.Fault) bool {
	isPartition := first.Kind == scenario.NetworkPartition || second.Kind == scenario.NetworkPartition
	if isPartition || first.Duration != scenario.Forever && second.At > first.At+first.Duration {
		return false
	}
	if second.Duration == scenario.Forever {
		first.Duration = scenario.Forever
	} else {
		first.Duration = max(first.Duration, second.At+second.Duration-first.At)
	}
	if second.Kind == scenario.DiskLoss {
		first.Kind = second.Kind
	}
	return true
}

// timesInSyncBeforeSlowest returns how much sooner each given partition is back in sync than the slowest of
// partitions first to end-1. It returns nil if no replica has to catch up.
func (x *incident) timesInSyncBeforeSlowest(c *topology.Topology, partitions []int32, first, end int32) []time.Duration {
	var early []time.Duration
	if !slices.ContainsFunc(x.brokerFaults, func(b brokerFault) bool { return len(b.partitionCatchUps) > 0 }) {
		return nil
	}
	for _, p := range partitions {
		early = append(early, x.inSyncAt(c.Replicas(p), first, end).Sub(x.inSyncAt(c.Replicas(p), p, p+1)))
	}
	return early
}

// inSyncAt returns the time at which the given brokers have caught up in partitions first to end-1.
func (x *incident) inSyncAt(brokers []kafka.BrokerID, first, end int32) (at sim.Time) {
	for i := range x.brokerFaults {
		if b := &x.brokerFaults[i]; b.affectsAnyBroker(brokers) {
			at = max(at, b.at.Add(b.outOfSyncTimeOfPartitions(first, end)))
		}
	}
	return at
}

// slowestPartition returns the partition that is back in sync last.
func (x *incident) slowestPartition(c *topology.Topology, partitions []int32) int32 {
	return slices.MaxFunc(partitions, func(p, q int32) int {
		return cmp.Compare(x.inSyncAt(c.Replicas(p), p, p+1), x.inSyncAt(c.Replicas(q), q, q+1))
	})
}

// resampleOfflinePartitions simulates the incident again for the partitions that lost all replicas,
// and replaces their outcomes. In the first simulation, the brokers stay down until the topic's
// slowest partition has caught up. An offline partition, however, has a leader as soon as its own
// replicas are back.
func (sm *simulation) resampleOfflinePartitions(x *incident, topic *impact.Incident, replicaCounts []int, classes []affectedPartitionSet, outcomes []impact.Outcome, draw int) error {
	var offline []int
	var partitions []int32
	offlineIncident := *topic
	offlineIncident.PlacementClasses = nil
	for i := range classes {
		if c := &classes[i]; c.timesInSyncBeforeSlowest != nil && !c.placement.HasUnaffectedReplica() {
			offline, partitions, offlineIncident.PlacementClasses = append(offline, i), append(partitions, c.partitions...), append(offlineIncident.PlacementClasses, c.placement)
		}
	}
	if len(offline) == 0 {
		return nil
	}
	p := x.slowestPartition(&sm.cluster, partitions)
	if offlineIncident.Faults, _ = x.batchModelFaults(replicaCounts, p, p+1); slices.EqualFunc(offlineIncident.Faults, topic.Faults, func(a, b scenario.Fault) bool { return a.Duration == b.Duration }) {
		return nil
	}
	sooner, err := sm.sampler.Outcomes(sm.ctx, offlineIncident, draw)
	if err != nil {
		return err
	}
	for k, i := range offline {
		outcomes[i], classes[i].timesInSyncBeforeSlowest = sooner[k], x.timesInSyncBeforeSlowest(&sm.cluster, classes[i].partitions, p, p+1)
	}
	return nil
}

// firstFailedRack returns the rack of the first broker that fails.
func (x *incident) firstFailedRack(c *topology.Topology) string {
	if affected := x.brokerFaults[0].brokers; len(affected) > 0 {
		return c.Broker(affected[0]).Rack
	}
	return ""
}

// batchModelFault returns the batch model's fault for one node of broker fault i. A rack loss becomes a
// machine loss.
func (x *incident) batchModelFault(i int, kind scenario.FaultKind, target scenario.Target, first, end int32) scenario.Fault {
	if kind == scenario.RackLoss {
		kind = scenario.MachineLoss
	}
	b := &x.brokerFaults[i]
	f := *b.scenarioFault
	f.IsSampled, f.Move = false, nil // Clear the fields that do not affect the fault's impact.
	f.Kind, f.At, f.Duration, f.Pause, f.Target = kind, b.at.Sub(x.brokerFaults[0].at), b.outOfSyncTimeOfPartitions(first, end), 0, target
	if target.Kind == scenario.TargetController { // A controller is down only until its restart, as it does not wait for its broker's logs.
		f.Duration = b.downtime
		if b.kind == scenario.BrokerStop { // A combined node stops its controller after its broker's controlled shutdown (KafkaRaftServer.shutdown).
			f.At += classify.ControllerHeartbeatWait
		}
	}
	return f
}
