package impact

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// withGenericRack returns a group for a reduced scenario, whose racks differ from the real ones. It has
// a client.rack only if it fetches from followers, and the caller chooses its zones.
func withGenericRack(spec *scenario.Spec, g scenario.Group) scenario.Group {
	usesFollowers := spec.FetchesFromFollowers(&g)
	g.Location = nil
	if !usesFollowers { // A reduced scenario has one region.
		g.Config.Rack = ""
		return g
	}
	g.Config.Rack = kafkaconfig.OwnRack
	g.KeepsReadReplica = true
	g.OtherSettings = nil
	return g
}

func fetchesFromFollowers(g scenario.Group) bool { return g.KeepsReadReplica }

// placeFollowerReaders chooses the replicas of the groups that fetch from followers in the reduced
// scenario for k.
//
// In an incident, it matters from which replica a consumer fetches. The group itself then fetches from
// the leader. Copies of it, added after the last group, each fetch from one of the followers.
func (s *Sampler) placeFollowerReaders(spec *scenario.Spec, k *sampleKey) {
	c := &spec.Clusters[0]
	for i, g := range slices.Clone(spec.Groups) {
		if !fetchesFromFollowers(g) {
			continue
		}
		racks := c.Racks()
		if len(k.faults) == 0 {
			// The first rack leads more than its share of a few partitions.
			spec.Groups[i].Zones = []string{racks[min(1, len(racks)-1)]}
			c.Config.ReplicaFetchWaitMax = min(c.Config.ReplicaFetchWaitMax,
				s.fetcherWakeUpInterval(s.spec.Topics[k.topicIndex].Cluster))
			continue
		}
		spec.Groups[i].Config.Rack = ""
		for g.ReadReplicaIndex < k.distinctFollowerCount() && len(spec.Groups) < maxSimulatedGroupsPerTopic {
			g.ReadReplicaIndex++
			g.Name = followerCopyName(spec.Groups[i].Name, g.ReadReplicaIndex)
			spec.Groups = append(spec.Groups, g)
		}
	}
}

// distinctFollowerCount returns how many followers of each placement include all affected replicas and
// an unaffected one.
func (k *sampleKey) distinctFollowerCount() (n int) {
	for _, c := range k.placementClasses {
		n = max(n, strings.IndexByte(string(c), 0), len(strings.TrimRight(string(c), "\x00"))-1)
	}
	return n
}

func followerCopyName(group string, replicaIndex int) string {
	return group + "-on-follower-" + strconv.Itoa(replicaIndex)
}

// followerCopiesOf returns the indexes of a group's copies in a reduced scenario, in the order of their
// replicas.
func followerCopiesOf(groups []scenario.Group, group int) (copies []int) {
	for i := range groups {
		if n := groups[i].ReadReplicaIndex; n > 0 && groups[i].Name == followerCopyName(groups[group].Name, n) {
			copies = append(copies, i)
		}
	}
	return copies
}

// HasIsolatedLeader reports whether the leader of a placement was affected, but kept its partitions and
// removed followers from the ISR. Those followers then lag, although no fault names them.
func (o *Outcome) HasIsolatedLeader(class PlacementClass) bool {
	return class[0] != 0 && o.ISRShrinks > 0 && o.LeaderlessTime == 0 && o.CleanElections+o.UncleanElections == 0
}

// healthyReplicaIndex returns the first replica of a placement that keeps receiving records, or -1.
func (o *Outcome) healthyReplicaIndex(class PlacementClass) int {
	if o.HasIsolatedLeader(class) {
		return 0
	}
	return strings.IndexByte(string(class), 0)
}

// mergeFollowerCopies returns the outcome of a group, given those of all simulated groups. For a group
// with copies, it is the outcome on the healthy replica, or else on the one that recovers first.
func mergeFollowerCopies(groups []scenario.Group, outcomes []GroupOutcome, group, healthyReplica int) GroupOutcome {
	copies := followerCopiesOf(groups, group)
	if len(copies) == 0 {
		return outcomes[group]
	}
	byReplica := append([]int{group}, copies...)
	merged := outcomes[slices.MinFunc(byReplica, func(a, b int) int {
		return cmp.Compare(outcomes[a].DeliveryDelays[0].To, outcomes[b].DeliveryDelays[0].To)
	})]
	if 0 <= healthyReplica && healthyReplica < len(byReplica) {
		merged = outcomes[byReplica[healthyReplica]]
	}
	for _, i := range byReplica {
		merged.DelaysByReplica = append(merged.DelaysByReplica, outcomes[i].DeliveryDelays)
	}
	return merged
}

// minFetcherWakeUpInterval limits the number of empty replica fetches in a simulation.
const minFetcherWakeUpInterval = 4 * time.Millisecond

// fetcherWakeUpInterval estimates how often the other partitions of a replica fetcher complete its
// fetch at the cluster's mean load, rounded to a power of two. A follower receives a new high watermark
// only then (DelayedFetch.tryComplete). A reduced scenario lacks those partitions, so a shorter
// replica.fetch.wait.max.ms stands in for them.
func (s *Sampler) fetcherWakeUpInterval(cluster int) time.Duration {
	var followers, batches float64
	for i, bytes := range s.spec.PartitionWriteRatesByTopic(0) {
		if t := &s.spec.Topics[i]; t.Cluster == cluster && bytes > 0 {
			n := float64(t.Partitions * (t.ReplicationFactor - 1))
			followers += n
			batches += float64(n * s.topicClientsByIndex[i].burstsPerSecond(bytes))
		}
	}
	fetchers := float64(s.spec.Clusters[cluster].ReplicaFetcherCount())
	if batches == 0 || followers <= fetchers {
		return scenario.Forever
	}
	millis := min(1e6, 1000/(batches/fetchers-batches/followers))
	return max(minFetcherWakeUpInterval, time.Duration(math.Exp2(math.Round(math.Log2(millis))))*time.Millisecond)
}

// burstsPerSecond estimates how often records begin to arrive at a partition with the given load. Without
// keys, a producer sends about one full batch before it moves on. With keys, each instance sends a
// batch when linger.ms has passed.
func (c *topicClients) burstsPerSecond(bytesPerSecond float64) float64 {
	if len(c.distinctProducerConfigs) == 0 {
		return 0
	}
	p := &c.distinctProducerConfigs[0]
	full := bytesPerSecond / StickyBytes(p)
	if !clientrules.FillsBatchPerPartition(p) {
		return full
	}
	return max(full,
		1/(compressedRecordBytes(p)/bytesPerSecond+p.Config.Linger.Seconds()/float64(max(1, c.producerInstanceCount))))
}

// placeFollowerReader puts a group of a degraded cluster into the simulated racks that it reports. Once
// the ISR has shrunk, it fetches from leaders: the flow model adds the lag until its leases expire.
func (r *reducedDegradation) placeFollowerReader(g, original *scenario.Group) {
	if r.AfterISRShrink || !fetchesFromFollowers(*g) {
		g.Config.Rack = ""
		g.KeepsReadReplica = false
		return
	}
	c := &r.full.Clusters[r.ClusterIndex]
	for n := range max(1, len(original.Zones)) {
		rack := original.ReportedRack(c.ClientRack(original.Zones, n, n))
		if b := slices.IndexFunc(r.keptBrokerIDs, func(id int) bool { return c.Brokers[id-1].Rack == rack }); b >= 0 {
			g.Zones = append(g.Zones, r.spec.Clusters[0].Brokers[b].Rack)
		}
	}
}
