package fixes

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/models/placement"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// replicaLosses lists the ways in which records are lost because several replicas fail together.
var replicaLosses = ways{way.MachineLoss, way.DiskLoss, way.LastKnownLeader, way.UncleanElection}

var placementSettings = []setting{
	{
		events:  events{wait.NoReplica, wait.TooFewReplicas},
		ways:    replicaLosses,
		metrics: metrics{metricname.UnderMinISRTime, metricname.LeaderlessTime},
		scope:   ofTopic,
		key:     "assignment",
		ladder:  spreadOverRacks,
		actionFor: func(t *target) string {
			return "spread the replicas of each partition of {target} over the " + result.RackNounOf(t.spec) + "s"
		},
		benefit:   "one outage then takes fewer of them",
		tradeOff:  "a reassignment has to copy the replicas that move",
		safeguard: saferReplicas,
	},
	{
		events: events{wait.NoReplica, wait.TooFewReplicas, wait.NoQuorum, wait.FrozenISR},
		ways:   replicaLosses,
		scope:  ofCluster,
		when: func(t *target) bool {
			return len(t.cluster.Racks()) == 2 && len(t.cluster.InitialBrokers()) >= safeReplicationFactor
		},
		key: "racks",
		ladder: func(t *target, _ float64, _ valueUnit) []value {
			return []value{{text: "[" + strings.Join(t.cluster.Racks(), ",") + ",new-3]"}}
		},
		actionFor: func(t *target) string {
			return "spread the brokers of {target} over three " + result.RackNounOf(t.spec) + "s instead of two"
		},
		benefit:      "one outage then takes only one of three replicas",
		tradeOff:     "brokers and their data have to move",
		isPaid:       true,
		movesBrokers: true,
	},
}

// demotionSetting makes a degraded broker the last replica of each partition, like demote_broker in Cruise Control.
var demotionSetting = setting{
	reasons: append(slices.Clip(brokerResources), wait.Link, wait.Connection),
	scope:   ofTopic,
	when:    func(t *target) bool { return degradedBroker(t) != 0 },
	key:     "assignment",
	ladder:  demoteBroker,
	actionFor: func(t *target) string {
		return "move the leadership of {target} off broker " + strconv.Itoa(degradedBroker(t))
	},
	benefit: "clients then use the healthy brokers",
	tradeOff: "the other brokers lead more partitions. The test runs start with the new leaders, " +
		"so they leave out the time to detect the degraded broker",
}

// spreadOverRacks is the ladder of an explicit assignment in which each follower that shares a rack moves to the
// emptiest broker of an unused one. Kafka's own placement already does that.
func spreadOverRacks(t *target, _ float64, _ valueUnit) []value {
	counts := map[int]int{}
	for _, id := range slices.Concat(t.topic.Assignment...) {
		counts[id]++
	}
	isIn := func(rack string, ids []int) bool {
		return slices.ContainsFunc(ids, func(id int) bool { return t.cluster.Brokers[id-1].Rack == rack })
	}

	return reassign(t.topic.Assignment, func(replicas []int) {
		for i, id := range replicas {
			free := slices.DeleteFunc(slices.Clone(t.cluster.InitialBrokers()), func(b scenario.Broker) bool {
				return isIn(b.Rack, replicas)
			})
			if len(free) > 0 && isIn(t.cluster.Brokers[id-1].Rack, replicas[:i]) {
				replicas[i] = slices.MinFunc(free, func(a, b scenario.Broker) int {
					return counts[a.ID] - counts[b.ID]
				}).ID
				counts[replicas[i]]++
				counts[id]--
			}
		}
	})
}

// degradedBroker returns the ID of the broker that the target's records waited for, if a fault or its hardware sets it
// apart from most others. Otherwise it returns 0.
func degradedBroker(t *target) int {
	if t.wait == nil || t.wait.Broker == 0 || t.wait.Broker > len(t.cluster.Brokers) ||
		t.wait.Broker == t.wait.Follower {
		return 0
	}
	id := t.wait.Broker
	hasFault := slices.ContainsFunc(slowBrokers(t.spec), func(slow *target) bool {
		return slow.cluster == t.cluster && slow.fault.Target.Node == id
	})
	alike := pointersIf(t.cluster.Brokers, func(b *scenario.Broker) bool {
		return *b.Hardware == *t.cluster.Brokers[id-1].Hardware
	})
	if !hasFault && 2*len(alike) >= len(t.cluster.Brokers) {
		return 0
	}
	return id
}

// demoteBroker is the ladder of demotionSetting. A topic that Kafka places gets a balanced assignment first.
func demoteBroker(t *target, _ float64, _ valueUnit) []value {
	const maxPartitions = 200 // The flag lists each of them.
	if t.topic.Partitions > maxPartitions {
		return nil
	}
	balanced := *t.spec
	balanced.Topics = []scenario.Topic{*t.topic}
	balanced.Clusters = slices.Clone(t.spec.Clusters)
	balanced.Clusters[t.topic.Cluster].BalancedLeaders = true
	id := degradedBroker(t)
	return reassign(placement.Assignments(&balanced, 0)[0], func(replicas []int) {
		if replicas[0] == id {
			copy(replicas, replicas[1:])
			replicas[len(replicas)-1] = id
		}
	})
}

// reassign lets edit change a copy of the replicas of each partition. It returns the new assignment as the only value
// of a ladder, or nil if nothing has changed.
func reassign(assignment [][]int, edit func(replicas []int)) []value {
	changed := make([][]int, len(assignment))
	for p := range changed {
		changed[p] = slices.Clone(assignment[p])
		edit(changed[p])
	}
	if slices.EqualFunc(assignment, changed, slices.Equal) {
		return nil
	}
	return []value{{text: strings.ReplaceAll(fmt.Sprint(changed), " ", ",")}}
}
