package impact

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// These constants bound the cost of simulating a degraded cluster.
const (
	// degradationEventBudget is the number of events, as estimated by batch.EstimateWork, for all
	// simulations of one state. It is about one CPU-second.
	degradationEventBudget = 1_200_000
	// A cluster is reduced, but not below minDegradedBrokers, if the budget does not cover
	// preferredDegradationTime.
	minDegradedBrokers       = 6
	preferredDegradationTime = 15 * time.Second
	minDegradationTime       = 4500 * time.Millisecond
	maxDegradationTime       = time.Minute
	// A simulation covers minDelaysPerSimulation one-way delays, so that queues fill within its
	// warm-up, and minStallsPerSimulation times the longest gap between acknowledgements. For that,
	// it may exceed the budget by a factor of maxBudgetOverrun.
	minDelaysPerSimulation = 60
	minStallsPerSimulation = 15
	maxBudgetOverrun       = 8
	// balanceTolerance is how far the partition counts of a degraded broker may be from the
	// cluster's mean for a generic placement to represent the real one.
	balanceTolerance = 0.15
	// minKeysForEvenLoad is the number of keys per partition from which partitions count as equally
	// loaded. Their loads then differ by about 10 %.
	minKeysForEvenLoad = 100
)

// A reducedDegradation is the scenario that is simulated for a Degradation. It keeps the load per
// broker, per partition and per client connection. Brokers are renumbered, so that faults on
// different brokers share cached simulations.
type reducedDegradation struct {
	*Degradation
	full               *scenario.Spec
	spec               *scenario.Spec
	roles              []role // of each real broker, indexed by broker ID - 1
	keptBrokerIDs      []int  // the real ID of each simulated broker
	throttledBrokerIDs []int  // simulated IDs
	groupIndexes       []int  // for each simulated group, its index in the full scenario
	requestedSize      int    // number of brokers that build was asked for
	hasRealPlacement   []bool // by topic: whether the simulated partitions are exactly the real ones
}

// reduceDegradedCluster chooses the size, the duration and the seed of the simulation.
func (s *Sampler) reduceDegradedCluster(d *Degradation, draw int) *reducedDegradation {
	r := &reducedDegradation{Degradation: d, full: s.spec}
	brokers := s.spec.Clusters[d.ClusterIndex].Brokers
	for b := range brokers {
		r.roles = append(r.roles, roleOf(d.Faults, func(t scenario.Target) bool {
			return t.Kind == scenario.TargetBroker && t.Node == b+1
		}))
	}
	size := len(brokers)
	r.build(s, size, 0)
	if affordable := r.affordableTime(); affordable < preferredDegradationTime && size > minDegradedBrokers {
		size = max(minDegradedBrokers, int(float64(size)*affordable.Seconds()/preferredDegradationTime.Seconds()))
		r.build(s, size, 0)
	}
	affordable := r.affordableTime()
	var delay time.Duration
	for i := range r.Faults {
		delay += r.Faults[i].Delay + r.Faults[i].Jitter
	}
	duration := max(min(affordable, r.longestUsefulTime()), r.shortestTime(),
		min(minDelaysPerSimulation*min(delay, time.Minute), maxBudgetOverrun*affordable))
	if variant := draw % min(max(1, int(affordable/duration)), s.sampleCount); variant > 0 {
		r.build(s, size, variant)
	}
	r.setDuration(duration)
	return r
}

// setDuration sets the length of the load. The faults end with it, so that the simulation also
// shows how fast the backlog drains.
func (r *reducedDegradation) setDuration(d time.Duration) {
	// Make each interval a whole number of the batch model's sampling ticks.
	const step = batch.ProgressIntervalCount * 50 * time.Millisecond
	d = d.Round(step)
	r.spec.Duration = d
	r.spec.Warmup = d / 3
	r.spec.Drain = d
	for i := range r.spec.Faults {
		r.spec.Faults[i].Duration = d
	}
	c := &r.spec.Clusters[0].Config
	if r.AfterISRShrink { // Let followers leave the ISR within the warm-up. That takes up to 1.5 times the limit.
		c.ReplicaLagTimeMax = min(r.full.Clusters[r.ClusterIndex].Config.ReplicaLagTimeMax, r.spec.Warmup/2)
		c.ReplicaFetchWaitMax = min(c.ReplicaFetchWaitMax, c.ReplicaLagTimeMax/2)
	}
}

// extendFor lengthens the simulation if a sample had too few acknowledgements per partition to
// measure their rate, or was too short to confirm an overload, and reports whether it did.
func (r *reducedDegradation) extendFor(sample *degradationSample) bool {
	var stall time.Duration
	for t := range sample.topics {
		if !slices.ContainsFunc(sample.topics[t].partitions, func(p PartitionReplication) bool {
			return p.UnderMinISRFraction > 0
		}) {
			stall = max(stall, sample.topics[t].longestWriteStall)
		}
	}
	wanted := min(minStallsPerSimulation*stall, r.longestUsefulTime(), maxBudgetOverrun*r.affordableTime())
	if sample.isSlightlyOverloaded() {
		wanted = max(wanted, minDegradationTime)
	}
	if wanted < r.spec.Duration*3/2 {
		return false
	}
	spec := *r.spec // Copy the scenario, because an idle runner may still refer to it.
	spec.Faults = slices.Clone(spec.Faults)
	spec.Clusters = slices.Clone(spec.Clusters)
	r.spec = &spec
	r.setDuration(wanted)
	return true
}

// affordableTime returns how long the scenario can be simulated within the budget.
func (r *reducedDegradation) affordableTime() time.Duration {
	probe := *r.spec
	probe.Duration = time.Minute
	probe.Drain = 0
	seconds := probe.Duration.Seconds() * degradationEventBudget / max(1, batch.EstimateWork(&probe))
	return time.Duration(min(seconds, 1e6) * float64(time.Second))
}

// longestUsefulTime returns the duration of the degradation, rounded up to a power of two and
// limited to maxDegradationTime.
func (r *reducedDegradation) longestUsefulTime() time.Duration {
	d := min(maxDegradationTime, time.Second<<int(math.Ceil(math.Log2(max(1, r.Duration.Seconds())))))
	if !r.AfterISRShrink { // End before any follower can leave the ISR.
		d = min(d, r.full.Clusters[r.ClusterIndex].Config.ReplicaLagTimeMax)
	}
	return d
}

// build creates the scenario on about the given number of brokers.
func (r *reducedDegradation) build(s *Sampler, size, variant int) {
	cluster := s.reducedCluster(r.ClusterIndex, 1)
	r.requestedSize = size
	r.selectBrokers(&cluster, size)
	r.spec = &scenario.Spec{
		Name:         "slice",
		Source:       "slice",
		Replications: 1,
		Seed:         rng.DeriveSeed(s.spec.Seed, uint64(variant)),
		Clusters:     []scenario.Cluster{cluster},
	}
	r.placeTopics(r.spec.Seed)
	if c := &r.spec.Clusters[0]; c.OmittedPartitionsPerFetcher > 0 { // Only topics without traffic are omitted here.
		_, all := r.full.FollowerSessions(r.ClusterIndex)
		_, simulated := r.spec.FollowerSessions(0)
		c.OmittedPartitionsPerFetcher = int(max(0, all-simulated))
	}
	r.addProducers()
	r.addGroups()
	r.addFaults()
}

// selectBrokers keeps the same share of the brokers with each role in each rack, and at least one.
func (r *reducedDegradation) selectBrokers(c *scenario.Cluster, size int) {
	original := &r.full.Clusters[r.ClusterIndex]
	ids := make([]int, len(r.roles))
	for i := range ids {
		ids[i] = i + 1
	}
	slices.SortStableFunc(ids, func(a, b int) int { return cmp.Compare(r.roles[b-1], r.roles[a-1]) })
	var racks []string // in the order of their first broker
	rackNumber := func(rack string) int {
		if !slices.Contains(racks, rack) {
			racks = append(racks, rack)
		}
		return slices.Index(racks, rack) + 1
	}
	for _, id := range ids {
		rackNumber(original.Brokers[id-1].Rack)
	}
	compare := func(a, b int) int {
		return cmp.Or(cmp.Compare(r.roles[b-1], r.roles[a-1]),
			rackNumber(original.Brokers[a-1].Rack)-rackNumber(original.Brokers[b-1].Rack))
	}
	slices.SortStableFunc(ids, compare)
	needed := 1
	for t := range r.Topics {
		needed = max(needed, r.full.Topics[r.Topics[t].TopicIndex].ReplicationFactor)
	}
	for r.keptBrokerIDs = nil; len(r.keptBrokerIDs) < needed; size++ {
		r.keptBrokerIDs = thinOut(ids, compare, float64(size)/float64(len(ids)))
	}
	machine := c.Brokers[0].Hardware
	if r.IsDiskCreditUsedUp {
		machine.DiskBurst = machine.DiskWrite
		machine.DiskCredit = 0
	}
	c.Brokers = nil
	r.throttledBrokerIDs = nil
	for i, id := range r.keptBrokerIDs {
		c.Brokers = append(c.Brokers, scenario.Broker{
			ID: i + 1, Rack: fmt.Sprint(rackNumber(original.Brokers[id-1].Rack)), Hardware: machine,
		})
		if slices.Contains(r.ThrottledBrokerIDs, id) && (!machine.DiskShared || len(r.throttledBrokerIDs) == 0) {
			r.throttledBrokerIDs = append(r.throttledBrokerIDs, i+1)
		}
	}
	for i := range c.ControllerRacks {
		c.ControllerRacks[i] = fmt.Sprint(i%len(racks) + 1)
	}
	c.Config.OffsetsReplicationFactor = min(c.Config.OffsetsReplicationFactor, len(c.Brokers))
	// Keep the number of fetcher threads per broker, because each has one fetch in flight.
	c.Config.ReplicaFetchers = max(1,
		int(math.Round(float64(c.Config.ReplicaFetchers*(len(ids)-1))/float64(max(1, len(c.Brokers)-1)))))
}

// thinOut returns the given share of each run of equal elements in sorted, and at least one.
func thinOut(sorted []int, compare func(a, b int) int, share float64) (kept []int) {
	for len(sorted) > 0 {
		n := 1
		for n < len(sorted) && compare(sorted[0], sorted[n]) == 0 {
			n++
		}
		kept = append(kept, sorted[:min(n, max(1, int(math.Round(share*float64(n)))))]...)
		sorted = sorted[n:]
	}
	return kept
}

// placeTopics replaces the scenario's topics. The seed determines their generic placements.
func (r *reducedDegradation) placeTopics(seed uint64) {
	r.spec.Topics = nil
	r.hasRealPlacement = nil
	for t := range r.Topics {
		r.addTopic(t, seed)
	}
}

// addTopic adds a topic with a generic placement if that represents the real one, so that all runs
// share the simulation.
func (r *reducedDegradation) addTopic(t int, seed uint64) {
	topic := r.full.Topics[r.Topics[t].TopicIndex]
	isGeneric := topic.Assignment == nil && r.isBalanced(t)
	topic.Name = fmt.Sprint("topic-", t+1)
	topic.Cluster = 0
	topic.Settings = nil
	topic.Assignment = nil
	topic.Config = r.Topics[t].Config
	topic.Config.Compaction.Policy = kafkaconfig.CleanupDelete // The flow model simulates the log cleaner.
	topic.Config.RetentionTime = scenario.Forever
	topic.Config.RetentionBytes = scenario.Unbounded
	topic.Config.Tiered.Enabled = false
	if isGeneric {
		racks := make([]string, len(r.keptBrokerIDs))
		for b := range racks {
			racks[b] = r.spec.Clusters[0].Brokers[b].Rack
		}
		random := rng.New(seed, "topic/"+topic.Name, "placement")
		count := max(1, int(math.Round(float64(len(r.Topics[t].Replicas)*len(racks))/float64(len(r.roles)))))
		for _, replicas := range controller.PlaceReplicas(racks, count, topic.ReplicationFactor, random.IntN) {
			ids := make([]int, len(replicas))
			for i, b := range replicas {
				ids[i] = int(b)
			}
			topic.Assignment = append(topic.Assignment, ids)
		}
	} else {
		topic.Assignment = r.keptPartitions(r.Topics[t].Replicas)
	}
	topic.Partitions = len(topic.Assignment)
	r.spec.Topics = append(r.spec.Topics, topic)
	r.hasRealPlacement = append(r.hasRealPlacement, !isGeneric && len(r.keptBrokerIDs) == len(r.roles))
}

// isBalanced reports whether each degraded broker carries about the mean share of a topic.
func (r *reducedDegradation) isBalanced(t int) bool {
	replicas := r.Topics[t].Replicas
	if slices.ContainsFunc(r.Writers, func(w Writer) bool {
		return w.Topic == t && w.Keys.Count > 0 && (w.Keys.Skew > 0 || w.Keys.Count < minKeysForEvenLoad*len(replicas))
	}) && r.affordsRealPlacement() {
		return false
	}
	led := make([]float64, len(r.roles))
	hosted := make([]float64, len(r.roles))
	for _, ids := range replicas {
		led[ids[0]-1]++
		for _, id := range ids {
			hosted[id-1] += 1 / float64(len(ids))
		}
	}
	mean := float64(len(replicas)) / float64(len(r.roles))
	for b, role := range r.roles {
		if role != "" && max(math.Abs(led[b]-mean), math.Abs(hosted[b]-mean)) > balanceTolerance*mean {
			return false
		}
	}
	return true
}

// affordsRealPlacement reports whether all brokers are simulated. Otherwise partitions are
// renumbered, so the real placement would not preserve which of them are hot.
func (r *reducedDegradation) affordsRealPlacement() bool { return len(r.keptBrokerIDs) == len(r.roles) }

// keptPartitions returns the simulated placement of the partitions that a kept broker leads, and of
// those on a degraded broker whose role is kept in full. Kept brokers with the same role replace
// the others.
func (r *reducedDegradation) keptPartitions(placement [][]int) (kept [][]int) {
	isThinnedOut := map[role]bool{"": true}
	for b, role := range r.roles {
		isThinnedOut[role] = isThinnedOut[role] || !slices.Contains(r.keptBrokerIDs, b+1)
	}
	next := 0
	for p, replicas := range placement {
		isNeeded := slices.Contains(r.keptBrokerIDs, replicas[0]) ||
			slices.ContainsFunc(replicas, func(id int) bool { return !isThinnedOut[r.roles[id-1]] })
		if !isNeeded && (len(kept) > 0 || p < len(placement)-1) {
			continue
		}
		ids := r.reducedBrokerIDs(replicas)
		for i, id := range replicas {
			for tries := 0; ids[i] == 0; tries++ { // Accept any role after one full round.
				next = (next + 1) % len(r.keptBrokerIDs)
				if !slices.Contains(ids, next+1) &&
					(r.roles[r.keptBrokerIDs[next]-1] == r.roles[id-1] || tries >= len(r.keptBrokerIDs)) {
					ids[i] = next + 1
				}
			}
		}
		kept = append(kept, ids)
	}
	return kept
}

// reducedBrokerIDs returns the ID of each broker in the reduced cluster, or 0 if it is not kept.
func (r *reducedDegradation) reducedBrokerIDs(brokers []int) []int {
	ids := make([]int, len(brokers))
	for i, id := range brokers {
		ids[i] = slices.Index(r.keptBrokerIDs, id) + 1
	}
	return ids
}

// partitionShare returns the fraction of a topic's partitions that is simulated.
func (r *reducedDegradation) partitionShare(t int) float64 {
	return float64(r.spec.Topics[t].Partitions) / float64(len(r.Topics[t].Replicas))
}

func (r *reducedDegradation) addProducers() {
	for i := range r.Writers {
		w := &r.Writers[i]
		var clients topicClients
		clients.addProducer(w.Producer)
		p := clients.distinctProducerConfigs[0]
		share := r.partitionShare(w.Topic)
		p.Name = reducedProducerName(i)
		p.Topic = w.Topic
		p.Keys = w.Keys
		p.Rate = scenario.RateCurve{Shape: scenario.ConstantRate, Peak: w.Rate.Peak * unit.Rate(share), Weekend: 1}
		if p.Arrivals == scenario.SendAfterAck { // Each instance has one record in flight, so their number is the load.
			p.Instances = max(1, int(math.Round(float64(p.Instances)*share)))
		}
		if share < 1 && w.Keys.Count > 0 {
			p.Keys = scenario.KeyDistribution{
				Count: max(evenSpreadKeyCount, minKeysForEvenLoad*r.spec.Topics[w.Topic].Partitions),
			}
		}
		r.spec.Producers = append(r.spec.Producers, p)
	}
}

// maxSimulatedGroupsPerTopic is the batch model's limit.
const maxSimulatedGroupsPerTopic = 32

func (r *reducedDegradation) addGroups() {
	r.groupIndexes = nil
	groupCounts := make([]int, len(r.Topics))
	for i := range r.full.Groups {
		original := &r.full.Groups[i]
		var clients topicClients
		clients.addGroup(withGenericRack(r.full, *original))
		g := clients.distinctConsumerGroups[0]
		partitions := 0
		g.Name = reducedGroupName(len(r.groupIndexes))
		g.Topics = nil
		g.Config = WithLongPollFetch(g.Config, defaultFetchMaxWait)
		r.placeFollowerReader(&g, original)
		for t := range r.Topics {
			if slices.Contains(original.Topics, r.Topics[t].TopicIndex) && groupCounts[t] < maxSimulatedGroupsPerTopic {
				g.Topics = append(g.Topics, t)
				partitions += r.spec.Topics[t].Partitions
				groupCounts[t]++
			}
		}
		g.Members = min(max(1, original.Members), partitions)
		if g.Members > 0 {
			r.spec.Groups = append(r.spec.Groups, g)
			r.groupIndexes = append(r.groupIndexes, i)
		}
	}
}

// addFaults adds the faults with renumbered targets.
func (r *reducedDegradation) addFaults() {
	for i := range r.Faults {
		original := &r.Faults[i]
		f := scenario.Fault{
			Kind:     original.Kind,
			Duration: scenario.Forever,
			Topic:    -1,
			Delay:    original.Delay,
			Jitter:   original.Jitter,
			Loss:     original.Loss,
			Factor:   original.Factor,
		}
		if f.Kind == scenario.SlowDisk {
			f.Factor = max(1, f.Factor/max(1, r.ThrottleRatio))
		}
		sides := [2][]scenario.Target{r.renumberTargets(original.Between[0]), r.renumberTargets(original.Between[1])}
		switch {
		case len(original.Between[1]) == 0 && (len(sides[0]) == 1 || f.Kind.Traits().Scope != scenario.AffectsNetwork):
			for _, f.Target = range sides[0] {
				r.spec.Faults = append(r.spec.Faults, f)
			}
			continue
		case len(original.Between[1]) == 0:
			sides[1] = r.otherNodes(sides[0])
		}
		f.Between = sides
		if len(sides[0]) > 0 && len(sides[1]) > 0 {
			r.spec.Faults = append(r.spec.Faults, f)
		}
	}
}

func (r *reducedDegradation) renumberTargets(targets []scenario.Target) (renumbered []scenario.Target) {
	for _, t := range targets {
		switch t.Kind { //nolint:exhaustive // other targets have the same numbers in both scenarios
		case scenario.TargetBroker:
			t.Node = slices.Index(r.keptBrokerIDs, t.Node) + 1
			if t.Node == 0 {
				continue
			}
		case scenario.TargetGroupMember:
			t.Group = slices.Index(r.groupIndexes, t.Group)
			if t.Group < 0 {
				continue
			}
			if t.Node > 0 {
				t.Node = (t.Node-1)%r.spec.Groups[t.Group].Members + 1
			}
		}
		renumbered = append(renumbered, t)
	}
	slices.SortStableFunc(renumbered, func(a, b scenario.Target) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), a.Node-b.Node)
	})
	return renumbered
}

// otherNodes returns all nodes that are not among the given ones, which must be either servers or
// clients.
func (r *reducedDegradation) otherNodes(named []scenario.Target) []scenario.Target {
	var all []scenario.Target
	for b := range r.keptBrokerIDs {
		all = append(all, scenario.Target{Kind: scenario.TargetBroker, Node: b + 1})
	}
	for i := range r.spec.Clusters[0].Controllers {
		all = append(all, scenario.Target{Kind: scenario.TargetController, Node: scenario.FirstControllerID + i})
	}
	others := slices.DeleteFunc(slices.Clone(all), func(t scenario.Target) bool { return slices.Contains(named, t) })
	if len(others) < len(all) {
		others = append(others, scenario.Target{Kind: scenario.TargetClients})
	}
	return others
}
