package incidents

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/catchup"
	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/quorum"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// An Incident is a set of overlapping broker faults. Each fault starts before the replicas affected
// by an earlier fault are back in sync.
type Incident struct {
	BrokerFaults []faults.BrokerFault
	context      *incidentContext // nil if no network partition or controller outage affects the incident
	// withoutPartitions holds the incidents that the other faults form on their own. They apply to the topics
	// for which sparesWritesTo holds.
	withoutPartitions []Incident
}

// groupIntoIncidents groups the broker faults that the batch model must simulate together. Two
// faults belong together if the later one affects one of the same partitions before the earlier one
// is over. A fault that overlaps several incidents merges them.
func groupIntoIncidents(all []faults.BrokerFault, c *topology.Topology) []Incident {
	var list []Incident
	for _, b := range all {
		c.SetPlacementToTime(b.At)
		i := slices.IndexFunc(list, func(x Incident) bool { return x.overlaps(&b, c) })
		if i < 0 {
			list = append(list, Incident{BrokerFaults: []faults.BrokerFault{b}})
			continue
		}
		for k := len(list) - 1; k > i; k-- {
			if list[k].overlaps(&b, c) {
				list[i].BrokerFaults = append(list[i].BrokerFaults, list[k].BrokerFaults...)
				slices.SortStableFunc(list[i].BrokerFaults, compareFaultTimes)
				list = slices.Delete(list, k, k+1)
			}
		}
		list[i].BrokerFaults = append(list[i].BrokerFaults, b)
	}
	return list
}

func compareFaultTimes(a, b faults.BrokerFault) int { return cmp.Compare(a.At, b.At) }

// isStaggered reports whether the incident's faults begin at different times.
func (x *Incident) isStaggered() bool {
	return x.BrokerFaults[len(x.BrokerFaults)-1].At != x.BrokerFaults[0].At
}

// overlaps reports whether a later fault belongs to the incident.
func (x *Incident) overlaps(b *faults.BrokerFault, c *topology.Topology) bool {
	for i := range x.BrokerFaults {
		earlier := &x.BrokerFaults[i]
		if ends := max(earlier.InSyncAt(), earlier.CanRejoinAt); ends != sim.Never && b.At >= ends.Add(faults.MinRejoinTime) {
			continue
		}
		if catchup.IsSeparatedByOperator(c, earlier, b) {
			continue
		}
		if earlier.ScenarioFault == b.ScenarioFault && b.ScenarioFault.Kind == scenario.RollingRestart &&
			!b.IsOperatorStop && earlier.CatchUpTime <= b.ScenarioFault.Pause {
			continue // Keep the steps of a rolling restart separate if each broker catches up during the pause.
		}
		for _, e := range earlier.Brokers {
			for _, l := range b.Brokers {
				if e == l ||
					slices.ContainsFunc(c.PartitionsOn(e), func(p int32) bool { return slices.Contains(c.Replicas(p), l) }) {
					return true
				}
			}
		}
	}
	return false
}

// An AffectedPartitionSet holds the partitions of a topic that an incident affects in the same way,
// because their replicas are placed alike on the failed brokers.
type AffectedPartitionSet struct {
	topicIndex int
	placement  impact.PlacementClass
	partitions []int32
	// for each producer and topic, whether the incident cannot lose its acknowledged records
	ackedRecordsSafeByStream []bool
	timesInSyncBeforeSlowest []time.Duration // how much sooner each partition is in sync than the topic's slowest; may be nil
}

// ClassifyPartitions groups the partitions that an incident affects by how their replicas are
// placed on the failed brokers. The brokers of one fault are interchangeable, so only the number of
// replicas on them matters. replicaCounts has one entry per fault: the largest number of replicas
// that any partition has on the fault's brokers.
func (x *Incident) ClassifyPartitions(c *topology.Topology) (classes []AffectedPartitionSet, replicaCounts []int) {
	replicaCounts = make([]int, len(x.BrokerFaults))
	affected := x.affectedPartitions(c)
	faultNumbers := make([][]int, len(affected)) // for each partition and replica, the number (from 1) of the fault that hits it
	for i, p := range affected {
		faultNumbers[i] = x.faultNumberByReplica(c.ReplicasLeaderFirst(p, x.BrokerFaults[0].At))
		for b := range x.BrokerFaults {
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
		at := slices.IndexFunc(classes, func(k AffectedPartitionSet) bool { return k.topicIndex == topic && k.placement == class })
		if at < 0 {
			at = len(classes)
			classes = append(classes, AffectedPartitionSet{topicIndex: topic, placement: class})
		}
		classes[at].partitions = append(classes[at].partitions, p)
	}
	return classes, replicaCounts
}

// affectedPartitions returns the partitions that have a replica on a failed broker, in ascending
// order.
func (x *Incident) affectedPartitions(c *topology.Topology) []int32 {
	var affected []int32
	for i := range x.BrokerFaults {
		for _, b := range x.BrokerFaults[i].Brokers {
			affected = append(affected, c.PartitionsOn(b)...)
		}
	}
	slices.Sort(affected)
	return slices.Compact(affected)
}

// faultNumberByReplica returns, for each replica, the number (from 1) of the first fault that hits its
// broker, or 0 if none does.
func (x *Incident) faultNumberByReplica(replicas []kafka.BrokerID) []int {
	faultNumbers := make([]int, len(replicas))
	for i, r := range replicas {
		faultNumbers[i] = 1 + slices.IndexFunc(x.BrokerFaults, func(b faults.BrokerFault) bool {
			return slices.Contains(b.Brokers, r)
		})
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
func (x *Incident) placementClassOf(faultNumbers, first []int) impact.PlacementClass {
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
	// Sort the followers so that the failed brokers come first, in ascending order.
	slices.SortFunc(class[1:], func(a, b byte) int {
		return int(a-1) - int(b-1)
	})
	return impact.PlacementClass(class)
}

// BatchModelFaults returns the faults with which the batch model simulates the incident for the
// partitions from first to end-1, and the number of failed brokers. A broker counts as down until
// it has recovered its logs and caught up, because it is out of sync until then.
func (x *Incident) BatchModelFaults(replicaCounts []int, first, end int32) (faults []scenario.Fault, brokers int) {
	// for each broker fault: index into faults of the latest fault on each of its brokers
	latest := make([][]int, len(x.BrokerFaults))
	var represented []kafka.BrokerID // for each broker of the incident, a real broker that is hit in the same way
	add := func(i, n int) {
		for range n {
			brokers, represented = brokers+1, append(represented, x.BrokerFaults[i].Brokers[0])
			latest[i] = append(latest[i], len(faults))
			faults = append(faults, x.batchModelFault(i, x.BrokerFaults[i].Kind, scenario.Target{
				Kind: scenario.TargetBroker, Node: brokers,
			}, first, end))
		}
	}
	for i := range x.BrokerFaults {
		add(i, replicaCounts[i])
		for _, v := range x.BrokerFaults[i].FailedControllerIDs {
			faults = append(faults, x.batchModelFault(i, x.controllerFaultKind(i), scenario.Target{
				Kind: scenario.TargetController, Node: v,
			}, 0, 0))
		}
	}
	// Add the failed brokers that host no replica of the simulated partitions. They matter to
	// clients that contact an arbitrary broker and find it down.
	for i := range x.BrokerFaults {
		if x.firstFaultOnSameBrokers(i) == i {
			add(i, len(x.BrokerFaults[i].Brokers)-replicaCounts[i])
		}
	}
	for i := range x.BrokerFaults {
		same := x.firstFaultOnSameBrokers(i)
		for k := 0; same != i && k < len(latest[same]); k++ {
			before := &faults[latest[same][k]]
			if again := x.batchModelFault(i, x.BrokerFaults[i].Kind, before.Target, first, end); !mergeFaults(before, &again) {
				latest[same][k], faults = len(faults), append(faults, again)
			}
		}
	}
	return x.withContextFaults(faults, represented), brokers
}

// controllerFaultKind returns how the controllers of fault i fail. Brokers need longer to give up on a
// lost machine than on a crashed process, which prolongs the stalls of successive faults.
func (x *Incident) controllerFaultKind(i int) scenario.FaultKind {
	if x.isStaggered() && quorum.VoterFaultKind(x.BrokerFaults[i].Kind) == scenario.MachineLoss {
		return scenario.MachineLoss
	}
	return scenario.ControllerCrash
}

// firstFaultOnSameBrokers returns the index of the first fault that hits the same brokers as fault
// i.
func (x *Incident) firstFaultOnSameBrokers(i int) int {
	return slices.IndexFunc(x.BrokerFaults, func(b faults.BrokerFault) bool {
		return slices.Equal(b.Brokers, x.BrokerFaults[i].Brokers)
	})
}

// brokerCount returns the number of brokers that the incident hits. Brokers that fail repeatedly
// count once.
func (x *Incident) brokerCount() (n int) {
	for i := range x.BrokerFaults {
		if x.firstFaultOnSameBrokers(i) == i {
			n += len(x.BrokerFaults[i].Brokers)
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
func (x *Incident) timesInSyncBeforeSlowest(c *topology.Topology, partitions []int32, first, end int32) []time.Duration {
	var early []time.Duration
	if !slices.ContainsFunc(x.BrokerFaults, func(b faults.BrokerFault) bool { return len(b.PartitionCatchUps) > 0 }) {
		return nil
	}
	for _, p := range partitions {
		early = append(early, x.inSyncAt(c.Replicas(p), first, end).Sub(x.inSyncAt(c.Replicas(p), p, p+1)))
	}
	return early
}

// inSyncAt returns the time at which the given brokers have caught up in partitions first to end-1.
func (x *Incident) inSyncAt(brokers []kafka.BrokerID, first, end int32) (at sim.Time) {
	for i := range x.BrokerFaults {
		if b := &x.BrokerFaults[i]; b.AffectsAnyBroker(brokers) {
			at = max(at, b.At.Add(b.OutOfSyncTimeOfPartitions(first, end)))
		}
	}
	return at
}

// slowestPartition returns the partition that is back in sync last.
func (x *Incident) slowestPartition(c *topology.Topology, partitions []int32) int32 {
	return slices.MaxFunc(partitions, func(p, q int32) int {
		return cmp.Compare(x.inSyncAt(c.Replicas(p), p, p+1), x.inSyncAt(c.Replicas(q), q, q+1))
	})
}

// resampleOfflinePartitions simulates the incident again for the partitions that lost all replicas,
// and replaces their outcomes. In the first simulation, the brokers stay down until the topic's
// slowest partition has caught up. An offline partition, however, has a leader as soon as its own
// replicas are back.
func (st *Stage) resampleOfflinePartitions(
	x *Incident, topic *impact.Incident, replicaCounts []int, classes []AffectedPartitionSet, outcomes []impact.Outcome, draw int,
) error {
	var offline []int
	var partitions []int32
	offlineIncident := *topic
	offlineIncident.PlacementClasses = nil
	for i := range classes {
		if c := &classes[i]; c.timesInSyncBeforeSlowest != nil && !c.placement.HasUnaffectedReplica() {
			offline, partitions = append(offline, i), append(partitions, c.partitions...)
			offlineIncident.PlacementClasses = append(offlineIncident.PlacementClasses, c.placement)
		}
	}
	if len(offline) == 0 {
		return nil
	}
	p := x.slowestPartition(&st.Cluster, partitions)
	if offlineIncident.Faults, _ = x.BatchModelFaults(replicaCounts, p, p+1); slices.EqualFunc(offlineIncident.Faults,
		topic.Faults, func(a, b scenario.Fault) bool { return a.Duration == b.Duration }) {
		return nil
	}
	sooner, err := st.Sampler.Outcomes(st.Ctx, offlineIncident, draw)
	if err != nil {
		return err
	}
	for k, i := range offline {
		outcomes[i], classes[i].timesInSyncBeforeSlowest = sooner[k],
			x.timesInSyncBeforeSlowest(&st.Cluster, classes[i].partitions, p, p+1)
	}
	return nil
}

// firstFailedRack returns the rack of the first broker that fails.
func (x *Incident) firstFailedRack(c *topology.Topology) string {
	if affected := x.BrokerFaults[0].Brokers; len(affected) > 0 {
		return c.Broker(affected[0]).Rack
	}
	return ""
}

// batchModelFault returns the batch model's fault for one node of broker fault i. A rack loss becomes a
// machine loss.
func (x *Incident) batchModelFault(i int, kind scenario.FaultKind, target scenario.Target, first, end int32) scenario.Fault {
	if kind == scenario.RackLoss {
		kind = scenario.MachineLoss
	}
	b := &x.BrokerFaults[i]
	f := *b.ScenarioFault
	f.IsSampled, f.Move = false, nil // Clear the fields that do not affect the fault's impact.
	f.Kind, f.At, f.Duration, f.Pause, f.Target = kind, b.At.Sub(x.BrokerFaults[0].At),
		b.OutOfSyncTimeOfPartitions(first, end), 0, target
		// A controller is down only until its restart, as it does not wait for its broker's logs.
	if target.Kind == scenario.TargetController {
		f.Duration = b.Downtime
		// A combined node stops its controller after its broker's controlled shutdown
		// (KafkaRaftServer.shutdown).
		if b.Kind == scenario.BrokerStop {
			f.At += classify.ControllerHeartbeatWait
		}
	}
	return f
}
