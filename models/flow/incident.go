package flow

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// An incident is a set of overlapping broker faults: each one starts before the replicas affected
// by an earlier one are back in sync.
type incident struct{ brokerFaults []brokerFault }

// minRejoinTime is the minimum time from a broker's return until its replicas are in sync. It
// covers startup and rejoining the ISR.
const minRejoinTime = 20 * time.Second

// groupIntoIncidents groups the broker faults that must be sampled together, because they affect a
// common partition before the earlier fault is over.
func groupIntoIncidents(all []brokerFault, c *cluster) []incident {
	var list []incident
	for _, b := range all {
		c.seekPlacement(b.at)
		i := slices.IndexFunc(list, func(x incident) bool { return x.overlaps(&b, c) })
		if i < 0 {
			list = append(list, incident{[]brokerFault{b}})
			continue
		}
		list[i].brokerFaults = append(list[i].brokerFaults, b)
	}
	return list
}

// overlaps reports whether a later fault belongs to the incident.
func (x *incident) overlaps(b *brokerFault, c *cluster) bool {
	for i := range x.brokerFaults {
		earlier := &x.brokerFaults[i]
		if ends := earlier.inSyncAt(); ends != sim.Never && b.at >= ends.Add(minRejoinTime) {
			continue
		}
		if earlier.fault == b.fault && b.fault.Kind == scenario.RollingRestart && earlier.catchUpTime <= b.fault.Pause {
			continue // a rolling restart waits for each broker, and this broker catches up during the pause
		}
		for _, e := range earlier.brokers {
			for _, l := range b.brokers {
				if e == l || slices.ContainsFunc(c.hostedPartitions[e-1], func(p int32) bool { return slices.Contains(c.replicas[p], l) }) {
					return true
				}
			}
		}
	}
	return false
}

// A partitionClass holds the partitions of a topic that an incident affects in the same way.
type partitionClass struct {
	topic      int
	class      impact.PlacementClass
	partitions []int32
	ackedSafe  []bool          // by stream: the incident cannot lose its acknowledged records
	syncLead   []time.Duration // by partition: time in sync before the topic's slowest partition; may be nil
}

// classifyPartitions divides the affected partitions into classes. The brokers of one fault are
// interchangeable, so only the number of a partition's replicas on them matters. For each fault,
// replicaCounts holds the largest number of replicas that one partition has on its brokers.
func (x *incident) classifyPartitions(c *cluster) (classes []partitionClass, replicaCounts []int) {
	replicaCounts = make([]int, len(x.brokerFaults))
	hit := x.affectedPartitions(c)
	faultNumbers := make([][]int, len(hit)) // by partition and replica: the fault's number, from 1
	for i, p := range hit {
		faultNumbers[i] = x.faultNumbers(c.replicasLeaderFirst(p, x.brokerFaults[0].at))
		for b := range x.brokerFaults {
			replicaCounts[b] = max(replicaCounts[b], countEqual(faultNumbers[i], b+1))
		}
	}
	first := make([]int, len(replicaCounts)) // offset of each fault's brokers among the incident's brokers
	for b := 1; b < len(replicaCounts); b++ {
		first[b] = first[b-1] + replicaCounts[b-1]
	}
	staggered := slices.ContainsFunc(x.brokerFaults, func(b brokerFault) bool { return b.at != x.brokerFaults[0].at })
	for i, p := range hit {
		topic, _ := c.topicOf(p)
		class := classOf(faultNumbers[i], first, staggered)
		at := slices.IndexFunc(classes, func(k partitionClass) bool { return k.topic == topic && k.class == class })
		if at < 0 {
			at = len(classes)
			classes = append(classes, partitionClass{topic: topic, class: class})
		}
		classes[at].partitions = append(classes[at].partitions, p)
	}
	return classes, replicaCounts
}

// affectedPartitions returns the partitions that have a replica on a failed broker, in ascending
// order.
func (x *incident) affectedPartitions(c *cluster) []int32 {
	var hit []int32
	for i := range x.brokerFaults {
		for _, b := range x.brokerFaults[i].brokers {
			hit = append(hit, c.hostedPartitions[b-1]...)
		}
	}
	slices.Sort(hit)
	return slices.Compact(hit)
}

// faultNumbers returns, for each replica, the number (from 1) of the first fault that hits its
// broker, or 0 if none does.
func (x *incident) faultNumbers(replicas []kafka.BrokerID) []int {
	faultNumbers := make([]int, len(replicas))
	for i, r := range replicas {
		faultNumbers[i] = 1 + slices.IndexFunc(x.brokerFaults, func(b brokerFault) bool { return slices.Contains(b.brokers, r) })
	}
	return faultNumbers
}

func countEqual(faultNumbers []int, of int) int {
	n := 0
	for _, m := range faultNumbers {
		if m == of {
			n++
		}
	}
	return n
}

// classOf builds a partition's class by numbering the brokers of its replicas within the incident.
// If the brokers fail at different times, the order of the followers is kept, because it determines
// whether the new leader fails too.
func classOf(faultNumbers, first []int, staggered bool) impact.PlacementClass {
	class := make([]byte, len(faultNumbers))
	used := make([]int, len(first))
	for i, m := range faultNumbers {
		if m > 0 {
			used[m-1]++
			class[i] = byte(first[m-1] + used[m-1])
		}
	}
	if staggered && class[0] != 0 && slices.Contains(class, 0) {
		return impact.PlacementClass(class)
	}
	slices.SortFunc(class[1:], func(a, b byte) int { // failed brokers first, in ascending order
		return int(a-1) - int(b-1)
	})
	return impact.PlacementClass(class)
}

// batchFaults returns the faults with which the batch model simulates the incident for partitions
// first to end-1. A broker that recovers its logs or catches up is not in sync, so it counts as
// down until then.
func (x *incident) batchFaults(replicaCounts []int, first, end int32) (faults []scenario.Fault, brokers int) {
	latest := make([][]int, len(x.brokerFaults)) // by broker fault: index of the latest fault on each of its brokers
	add := func(i, n int) {
		for range n {
			brokers++
			latest[i] = append(latest[i], len(faults))
			faults = append(faults, x.batchFault(i, x.brokerFaults[i].kind, scenario.Target{Kind: scenario.TargetBroker, Node: brokers}, first, end))
		}
	}
	for i := range x.brokerFaults {
		add(i, replicaCounts[i])
		for _, v := range x.brokerFaults[i].voters {
			faults = append(faults, x.batchFault(i, scenario.ControllerCrash, scenario.Target{Kind: scenario.TargetController, Node: v}, 0, 0))
		}
	}
	// Add the remaining brokers of each fault. They matter to clients that contact an arbitrary
	// broker and find it down.
	for i := range x.brokerFaults {
		if x.firstFaultOnSameBrokers(i) == i {
			add(i, len(x.brokerFaults[i].brokers)-replicaCounts[i])
		}
	}
	for i := range x.brokerFaults {
		same := x.firstFaultOnSameBrokers(i)
		for k := 0; same != i && k < len(latest[same]); k++ {
			before := &faults[latest[same][k]]
			if again := x.batchFault(i, x.brokerFaults[i].kind, before.Target, first, end); !mergeFaults(before, &again) {
				latest[same][k], faults = len(faults), append(faults, again)
			}
		}
	}
	return faults, brokers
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
	if first.Duration != scenario.Forever && second.At > first.At+first.Duration {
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

// syncLeadTimes returns how much sooner each given partition is back in sync than the slowest of
// partitions first to end-1. It returns nil if no replica has to catch up.
func (x *incident) syncLeadTimes(c *cluster, partitions []int32, first, end int32) []time.Duration {
	var early []time.Duration
	if !slices.ContainsFunc(x.brokerFaults, func(b brokerFault) bool { return len(b.catchUps) > 0 }) {
		return nil
	}
	for _, p := range partitions {
		early = append(early, x.inSyncAt(c.replicas[p], first, end).Sub(x.inSyncAt(c.replicas[p], p, p+1)))
	}
	return early
}

// inSyncAt returns the time at which the given brokers have caught up in partitions first to end-1.
func (x *incident) inSyncAt(brokers []kafka.BrokerID, first, end int32) (at sim.Time) {
	for i := range x.brokerFaults {
		if b := &x.brokerFaults[i]; b.hitsAnyOf(brokers) {
			at = max(at, b.at.Add(b.outOfSyncTimeFor(first, end)))
		}
	}
	return at
}

// slowestPartition returns the partition that is back in sync last.
func (x *incident) slowestPartition(c *cluster, partitions []int32) int32 {
	return slices.MaxFunc(partitions, func(p, q int32) int {
		return cmp.Compare(x.inSyncAt(c.replicas[p], p, p+1), x.inSyncAt(c.replicas[q], q, q+1))
	})
}

// resampleOffline replaces the outcomes of the classes that lost all replicas. The brokers of a sampled
// incident are down until the topic's slowest partition has caught up, but these partitions have a
// leader as soon as their own replicas are back.
func (d *simulation) resampleOffline(x *incident, topic *impact.Incident, replicaCounts []int, classes []partitionClass, outcomes []impact.Outcome, draw int) error {
	var offline []int
	var partitions []int32
	own := *topic
	own.Classes = nil
	for i := range classes {
		if c := &classes[i]; c.syncLead != nil && !c.class.HasUnaffectedReplica() {
			offline, partitions, own.Classes = append(offline, i), append(partitions, c.partitions...), append(own.Classes, c.class)
		}
	}
	if len(offline) == 0 {
		return nil
	}
	p := x.slowestPartition(&d.cluster, partitions)
	if own.Faults, _ = x.batchFaults(replicaCounts, p, p+1); slices.EqualFunc(own.Faults, topic.Faults, func(a, b scenario.Fault) bool { return a.Duration == b.Duration }) {
		return nil
	}
	sooner, err := d.sampler.Outcomes(d.ctx, own, draw)
	if err != nil {
		return err
	}
	for k, i := range offline {
		outcomes[i], classes[i].syncLead = sooner[k], x.syncLeadTimes(&d.cluster, classes[i].partitions, p, p+1)
	}
	return nil
}

// firstRack returns the rack of the first broker that fails.
func (x *incident) firstRack(c *cluster) string {
	if hit := x.brokerFaults[0].brokers; len(hit) > 0 {
		return c.brokers[hit[0]-1].Rack
	}
	return ""
}

// batchFault returns the batch model's fault for one node of broker fault i. A rack loss becomes a
// machine loss.
func (x *incident) batchFault(i int, kind scenario.FaultKind, target scenario.Target, first, end int32) scenario.Fault {
	if kind == scenario.RackLoss {
		kind = scenario.MachineLoss
	}
	b := &x.brokerFaults[i]
	f := *b.fault
	f.IsSampled, f.Move = false, nil // these fields do not affect the impact
	f.Kind, f.At, f.Duration, f.Pause, f.Target = kind, b.at.Sub(x.brokerFaults[0].at), b.outOfSyncTimeFor(first, end), 0, target
	if kind == scenario.ControllerCrash { // a controller does not wait for the logs of its broker
		f.Duration = b.downtime
	}
	return f
}
