package worstcase

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/placement"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// placements are the ways in which consecutive seeds place a scenario's replicas. Kafka's placement is random and
// often uneven, and the user's own is unknown unless the scenario assigns the replicas.
type placements struct {
	firstSeed uint64
	replicas  [][][][]kafka.BrokerID // by seed, topic and partition
	keyShares *workload.PartitionFractionCache
}

func seedOfFirstRun(seed uint64) uint64 { return rng.DeriveSeed(seed, 0) }

func drawPlacements(spec *scenario.Spec, keyShares *workload.PartitionFractionCache) *placements {
	const maxPartitions = 50_000 // in all placements together
	p := &placements{firstSeed: spec.Seed, keyShares: keyShares}
	for i := range min(scenario.DefaultRuns, 1+maxPartitions/max(1, spec.TotalPartitions())) {
		p.replicas = append(p.replicas, placement.Replicas(spec, seedOfFirstRun(spec.Seed+uint64(i))))
	}
	return p
}

// A layout is the distribution of a configuration's traffic over the brokers, with one seed.
type layout struct {
	seed         uint64
	activeVoter  int                  // the index among the voters
	replicas     [][][]kafka.BrokerID // of all topics, by topic and partition
	partitions   []partition
	rateByLeader map[int]float64
	leaders      []int // the busiest first
}

type partition struct {
	replicas []int // broker IDs, with the leader first
	rate     float64
}

// mostUnevenFor returns the layout in which the busiest leaders have the most traffic. In combined mode, it chooses
// among those whose active controller has the lowest ID. Brokers whose sessions expire together are fenced in the order of
// their IDs, so another broker that has lost its disk can then be the last in-sync replica.
func (p *placements) mostUnevenFor(streams []stream, c *scenario.Cluster) *layout {
	layouts := make([]*layout, len(p.replicas))
	for i := range layouts {
		layouts[i] = p.layoutOf(streams, i)
		layouts[i].activeVoter = batch.FirstActiveVoterIndex(c, seedOfFirstRun(layouts[i].seed))
	}
	score := func(l *layout) float64 {
		return 2*l.rateByLeader[l.leaders[0]] + l.rateByLeader[l.leaders[min(1, len(l.leaders)-1)]]
	}
	return slices.MaxFunc(layouts, func(a, b *layout) int {
		if a.activeVoter != b.activeVoter && c.Controllers == 0 {
			return b.activeVoter - a.activeVoter
		}
		return cmp.Compare(score(a), score(b))
	})
}

func (p *placements) layoutOf(streams []stream, draw int) *layout {
	l := &layout{seed: p.firstSeed + uint64(draw), replicas: p.replicas[draw], rateByLeader: map[int]float64{}}
	for i := range streams {
		s := &streams[i]
		placed := l.replicas[s.topicIndex]
		for k, replicas := range placed {
			one := partition{rate: s.rate / float64(len(placed))}
			if s.writer.Keys.Count > 0 {
				one.rate = s.rate * p.keyShares.RecordFractionsByPartition(s.writer.Keys, len(placed))[k]
			}
			for _, id := range replicas {
				one.replicas = append(one.replicas, int(id))
			}
			l.partitions = append(l.partitions, one)
			l.rateByLeader[one.replicas[0]] += one.rate
		}
	}
	l.leaders = slices.Sorted(maps.Keys(l.rateByLeader))
	slices.SortStableFunc(l.leaders, func(a, b int) int { return cmp.Compare(l.rateByLeader[b], l.rateByLeader[a]) })
	return l
}

// mergedPartitions returns the partitions whose leader is selected, with the most traffic first. Those with the same
// replicas are merged.
func (l *layout) mergedPartitions(isSelected func(leader int) bool) (merged []partition) {
	indexByReplicas := map[string]int{}
	for _, p := range l.partitions {
		if !isSelected(p.replicas[0]) {
			continue
		}
		key := fmt.Sprint(p.replicas)
		if i, found := indexByReplicas[key]; found {
			merged[i].rate += p.rate
		} else {
			indexByReplicas[key] = len(merged)
			merged = append(merged, p)
		}
	}
	slices.SortStableFunc(merged, func(a, b partition) int { return cmp.Compare(b.rate, a.rate) })
	return merged
}

// targetBrokers returns the busiest leader, its most important followers, the next busiest leaders, and the brokers
// that are also controllers. The other brokers have the same roles, with less traffic.
func (l *layout) targetBrokers(c *scenario.Cluster) (ids []int) {
	const maxTargets = 6
	replicas := l.mergedPartitions(func(leader int) bool { return leader == l.leaders[0] })[0].replicas
	first := func(ids []int) []int { return ids[:min(len(ids), scenario.MaxSearchedFaults)] }
	wanted := slices.Concat(first(replicas), first(l.leaders), voterBrokers(c), replicas)
	if len(c.Brokers) <= maxTargets {
		wanted = append(wanted, l.leaders...)
	}
	for _, id := range wanted {
		if len(ids) < maxTargets && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// sample returns the replicas of a few partitions that, with equal traffic, stand for all. The targets lead them in
// proportion to their traffic. All other leaders together get at most as many partitions as two targets.
func (l *layout) sample(targets []int) (assignment [][]int) {
	const maxUnsampled, ofBusiestLeader = 24, 4
	isUneven := slices.ContainsFunc(l.partitions, func(p partition) bool { return p.rate != l.partitions[0].rate })
	if len(l.partitions) <= maxUnsampled && !isUneven {
		for _, p := range l.partitions {
			assignment = append(assignment, p.replicas)
		}
		return assignment
	}
	ratePerPartition := l.rateByLeader[targets[0]] / ofBusiestLeader
	for i := -1; i < len(targets); i++ {
		all := l.mergedPartitions(func(leader int) bool { return slices.Index(targets, leader) == i })
		total := 0.0
		for _, p := range all {
			total += p.rate
		}
		count := min(math.Round(total/ratePerPartition), 2*ofBusiestLeader)
		const offset = 1e-6 // The first pick is the busiest partition, and rounding errors add no last one.
		next, passed := offset, 0.0
		for _, p := range all {
			for passed += float64(p.rate / total * count); next < passed; next++ {
				assignment = append(assignment, p.replicas)
			}
		}
	}
	return assignment
}
