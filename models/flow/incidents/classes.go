package incidents

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A partitionClass holds the partitions of a topic that an incident affects in the same way,
// because their replicas are placed alike on the failed brokers.
type partitionClass struct {
	stallCause *breakdown.Cause // set when the class's outcome is applied
	topicIndex int
	placement  impact.PlacementClass
	partitions []int32
	// for each record stream of the topic, whether the incident cannot lose its acknowledged records
	ackedRecordsSafeByStream []bool
	// how much sooner each partition is in sync than the topic's slowest; may be nil
	timesInSyncBeforeSlowest []time.Duration
	// all classes of the topic in the same incident, including this one; nil for a reassignment
	siblings []classOutcome
}

// A classOutcome is the outcome of a class with the number of its partitions.
type classOutcome struct {
	*impact.Outcome

	partitionCount int
}

// classifyPartitions groups the partitions that an incident affects by how their replicas are
// placed on the failed brokers. The brokers of one fault are interchangeable, so only the number of
// replicas on them matters. replicaCounts has one entry per fault: the largest number of replicas
// that any partition has on the fault's brokers.
func (x *incident) classifyPartitions(c *topology.Topology) (classes []partitionClass, replicaCounts []int) {
	replicaCounts = make([]int, len(x.brokerFaults))
	affected := x.affectedPartitions(c)
	// for each partition and replica, the number (from 1) of the fault that hits it
	faultNumbers := make([][]int, len(affected))
	for i, p := range affected {
		faultNumbers[i] = x.faultNumberByReplica(c.ReplicasLeaderFirst(p, x.brokerFaults[0].At))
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
		at := len(classes) - 1 // The partitions are in order, so the classes of this topic are the last ones.
		for at >= 0 && classes[at].topicIndex == topic && classes[at].placement != class {
			at--
		}
		if at < 0 || classes[at].topicIndex != topic {
			at = len(classes)
			classes = append(classes, partitionClass{topicIndex: topic, placement: class})
		}
		classes[at].partitions = append(classes[at].partitions, p)
	}
	return classes, replicaCounts
}

// affectedPartitions returns the partitions that have a replica on a failed broker, in ascending
// order.
func (x *incident) affectedPartitions(c *topology.Topology) []int32 {
	if x.part != nil {
		return x.part.partitions
	}

	var affected []int32
	for i := range x.brokerFaults {
		for _, b := range x.brokerFaults[i].Brokers {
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
		faultNumbers[i] = 1 + slices.IndexFunc(x.brokerFaults, func(b faults.BrokerFault) bool {
			return slices.Contains(b.Brokers, r)
		})
	}
	return faultNumbers
}

func countOccurrences(faultNumbers []int, of int) int {
	return stats.CountFunc(faultNumbers, func(n int) bool { return n == of })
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
	// Sort the followers so that the failed brokers come first, in ascending order.
	slices.SortFunc(class[1:], func(a, b byte) int {
		return int(a-1) - int(b-1)
	})
	return impact.PlacementClass(class)
}

// affectedPlacementClasses returns the replica placement patterns of a topic's affected partitions,
// and the fraction of the topic's partitions whose leader fails.
func (st *Stage) affectedPlacementClasses(
	classes []partitionClass,
) (affected []impact.PlacementClass, ledFraction float64) {
	for i := range classes {
		c := &classes[i]
		affected = append(affected, c.placement)
		if c.placement[0] != 0 {
			ledFraction += float64(len(c.partitions)) / float64(st.Spec.Topics[c.topicIndex].Partitions)
		}
	}
	return affected, ledFraction
}

// placementsByReplicationFactor returns the distinct placements of classes, by their number of replicas.
func placementsByReplicationFactor(classes []partitionClass) map[int][]impact.PlacementClass {
	all := map[int][]impact.PlacementClass{}
	for i := range classes {
		if c := classes[i].placement; !slices.Contains(all[len(c)], c) {
			all[len(c)] = append(all[len(c)], c)
		}
	}
	return all
}

// markSafeStreams marks the record streams whose acknowledged records an incident cannot lose in a
// set of equally affected partitions.
func (st *Stage) markSafeStreams(x *incident, class *partitionClass) {
	topic := &st.Spec.Topics[class.topicIndex]
	class.ackedRecordsSafeByStream = make([]bool, len(st.StreamIndexesByTopic[class.topicIndex]))
	replicaFaults := x.replicaFaultsOf(&st.Cluster, class.partitions[0])
	for k, i := range st.StreamIndexesByTopic[class.topicIndex] {
		class.ackedRecordsSafeByStream[k] = !slices.ContainsFunc(replicaFaults, func(h guarantee.ReplicaFault) bool {
			return !h.PreservesAcked(st.Streams[i].Config.Acks, topic, &st.Spec.Clusters[topic.Cluster])
		})
	}
}

// destroysData caches a trait of a kind of fault, because each lookup builds the table of all traits.
func (x *incident) destroysData(kind scenario.FaultKind) bool {
	destroys, isKnown := x.destroysDataByKind[kind]
	if !isKnown {
		destroys = kind.Traits().DestroysData
		if x.destroysDataByKind == nil {
			x.destroysDataByKind = map[scenario.FaultKind]bool{}
		}
		x.destroysDataByKind[kind] = destroys
	}
	return destroys
}

// replicaFaultsOf returns the faults of the incident that affect a partition, in the form that
// package guarantee uses.
func (x *incident) replicaFaultsOf(c *topology.Topology, partition int32) []guarantee.ReplicaFault {
	var all []guarantee.ReplicaFault
	for i := range x.brokerFaults {
		b := &x.brokerFaults[i]
		stops := func(r kafka.BrokerID) bool { return slices.Contains(b.Brokers, r) }
		left := slices.DeleteFunc(slices.Clone(c.Replicas(partition)), stops)
		if b.Partition != nil { // A network partition stops no replica, but any of them may be deposed or fall behind.
			all = append(all, guarantee.ReplicaFault{
				Kind: b.Kind, StartAt: b.At.Sub(0), RestartAt: b.RestartAt().Sub(0),
				InSyncAt: b.InSyncAt().Add(faults.MinRejoinTime).Sub(0), MayAffectLeader: true, IsCompound: true,
			})
			continue
		}
		all = append(all, guarantee.ReplicaFault{
			Kind:                b.Kind,
			StartAt:             b.At.Sub(0),
			RestartAt:           b.RestartAt().Sub(0),
			InSyncAt:            b.InSyncAt().Add(faults.MinRejoinTime).Sub(0),
			StoppedReplicaCount: len(c.Replicas(partition)) - len(left),
			MayAffectLeader:     i > 0 || stops(c.LeaderAt(partition, b.At)),
			DestroysData:        x.destroysData(b.Kind),
		})
	}
	return guarantee.MergeOverlappingFaults(slices.DeleteFunc(all, func(h guarantee.ReplicaFault) bool {
		return h.StoppedReplicaCount == 0 && !h.IsCompound
	}))
}

func countPartitions(classes []partitionClass) (count int) {
	for i := range classes {
		count += len(classes[i].partitions)
	}
	return count
}
