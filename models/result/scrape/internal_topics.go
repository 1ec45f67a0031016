package scrape

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/moves"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// An internalTopic is __consumer_offsets or __transaction_state. Brokers, controllers and
// kafka_exporter count its partitions like those of any other topic.
//
// The models simulate few of these partitions or none, so their state is derived from the state of
// the brokers. The partitions are treated as idle. An idle follower never lags, so a replica is in
// the ISR exactly while its broker is unfenced and not shutting down.
type internalTopic struct {
	name                 string
	clusterIndex, minISR int
	// replica placements in chronological order: the initial one, then one after each broker removal
	placements []replicaPlacement
}

// A replicaPlacement lists the replicas of each partition, as indices into Run.Nodes. It applies
// from the scrape firstScrapeIndex onward.
type replicaPlacement struct {
	firstScrapeIndex    int
	replicasByPartition [][]int
}

// A ReplicaPlacer assigns the replicas of a new topic to broker ids, as controller.PlaceReplicas does.
type ReplicaPlacer[B moves.BrokerID] func(racks []string, partitions, replicationFactor int, draw func(n int) int) [][]B

// AddInternalTopics adds the internal topics that the scenario's clients cause Kafka to create.
func AddInternalTopics[B moves.BrokerID](r *Run, seed uint64, place ReplicaPlacer[B]) {
	firstNode := 0
	for c := range r.Spec.Clusters {
		cluster := &r.Spec.Clusters[c]
		var racks []string
		for _, b := range cluster.InitialBrokers() {
			racks = append(racks, b.Rack)
		}
		add := func(name string, partitions, replicationFactor, minISR int) {
			if replicationFactor > len(racks) ||
				slices.ContainsFunc(r.Spec.Topics, func(t scenario.Topic) bool { return t.Name == name }) {
				return
			}
			// Use the same random number stream as the batch model, so that the placement matches
			// for the partitions that it simulates.
			draws := rng.New(seed, "topic/"+name, "placement")
			placed := place(racks, partitions, replicationFactor, draws.IntN)
			r.internalTopics = append(r.internalTopics, internalTopic{
				name, c, scenario.EffectiveMinISR(minISR, replicationFactor), placementHistory(r, c, firstNode, placed),
			})
		}
		config := &cluster.Config
		if slices.ContainsFunc(r.Spec.Groups, func(g scenario.Group) bool { return g.Cluster == c }) {
			add("__consumer_offsets", config.OffsetsPartitions, config.OffsetsReplicationFactor,
				config.OffsetsMinInsyncReplicas)
		}
		if hasTransactions(r.Spec, c) {
			add("__transaction_state", config.TransactionsPartitions, config.TransactionsReplicated,
				config.TransactionsMinISR)
		}
		firstNode += len(cluster.Brokers)
	}
}

// hasTransactions reports whether a producer or a group writes to a cluster in transactions.
func hasTransactions(spec *scenario.Spec, cluster int) bool {
	transactional := func(p scenario.Producer) bool {
		return p.Config.Transactional && spec.Topics[p.Topic].Cluster == cluster
	}
	return slices.ContainsFunc(spec.Producers, transactional) ||
		slices.ContainsFunc(spec.Groups, func(g scenario.Group) bool {
			return g.Writer != nil && transactional(*g.Writer)
		})
}

// placementHistory returns the successive replica placements of an internal topic during a run.
// Only a remove_broker fault moves its partitions, and their logs are small enough to move between
// two scrapes.
func placementHistory[B moves.BrokerID](r *Run, cluster, firstNode int, placed [][]B) (all []replicaPlacement) {
	add := func(from int) {
		replicas := make([][]int, len(placed))
		for p := range placed {
			for _, b := range placed[p] {
				replicas[p] = append(replicas[p], firstNode+int(b)-1)
			}
		}
		all = append(all, replicaPlacement{from, replicas})
	}
	add(0)
	removals := slices.DeleteFunc(slices.Clone(r.Spec.Faults), func(f scenario.Fault) bool {
		return f.Kind != scenario.RemoveBroker || f.Target.Cluster != cluster
	})
	slices.SortStableFunc(removals, func(a, b scenario.Fault) int { return cmp.Compare(a.At, b.At) })
	// Pass a topic index beyond the scenario's topics, which marks the partitions as internal.
	topics := slices.Repeat([]int{len(r.Spec.Topics)}, len(placed))
	for i := range removals {
		for p, to := range scenario.PlanReassignment(r.Spec, &removals[i], placed, topics) {
			if to != nil {
				placed[p] = to
			}
		}
		add(r.FirstScrapeAtOrAfter(removals[i].At))
	}
	return all
}

func (e *Exposition) internalPartitions() (all []Partition) {
	if len(e.internalTopics) == 0 {
		return nil
	}
	brokers := make([]idleReplicaState, len(e.Nodes))
	for _, b := range e.brokerIndices() {
		n := &e.Nodes[b]
		brokers[b].inSync = DerivedSeries(func(k int) float64 {
			return BoolToFloat(n.FencedSeries.At(k) == 0 && n.BrokerState.At(k) != BrokerStopping)
		}, n.FencedSeries, n.BrokerState)
		brokers[b].leadsPreferredPartitions = e.preferredLeadershipSeries(b, brokers[b].inSync)
	}
	for t := range e.internalTopics {
		for number := range e.internalTopics[t].placements[0].replicasByPartition {
			all = append(all, e.internalTopics[t].derivePartitionState(number, brokers))
		}
	}
	return all
}

// idleReplicaState is the state that all idle replicas on one broker share.
type idleReplicaState struct {
	inSync TimeSeries
	// time series that is 1 while the broker leads the partitions of which it is the preferred leader
	leadsPreferredPartitions TimeSeries
}

// preferredLeadershipSeries returns a time series that is 1 while a broker leads the internal
// partitions of which it is the preferred leader. After an outage, the broker regains these
// partitions at the same time as its partitions of the scenario's topics. If it is not the
// preferred leader of any such partition, it regains them at the controller's next leader imbalance
// check.
func (e *Exposition) preferredLeadershipSeries(broker int, inSync TimeSeries) TimeSeries {
	if inSync.IsConstant(0, e.ScrapeCount) {
		return inSync
	}
	var leads []TimeSeries
	for i := range e.Partitions {
		p := &e.Partitions[i]
		if len(p.ReplicaLogs) > 1 && p.PreferredLeader.IsConstant(0, e.ScrapeCount) &&
			p.PreferredLeader.At(0) == float64(broker) {
			leads = append(leads, preferredLeaderIndicator(p))
		}
	}
	if len(leads) > 0 {
		led := sumSeries(leads, e.ScrapeCount)
		return DerivedSeries(func(k int) float64 { return inSync.At(k) * BoolToFloat(led.At(k) > 0) }, inSync, led)
	}
	config := &e.Spec.Clusters[e.Nodes[broker].ClusterIndex].Config
	var l TimeSeries
	due := time.Duration(math.MinInt64)
	for k := range e.ScrapeCount {
		if inSync.At(k) == 0 {
			due = scenario.Forever
		} else if due == scenario.Forever && config.AutoLeaderRebalance {
			due = e.At(k).Truncate(config.LeaderImbalanceInterval) + config.LeaderImbalanceInterval
		}
		l.Add(k, BoolToFloat(e.At(k) >= due))
	}
	return l
}

// derivePartitionState derives the ISR changes and leader elections of one partition from the state of
// its brokers.
func (t *internalTopic) derivePartitionState(number int, brokers []idleReplicaState) Partition {
	p := Partition{
		Number:           number,
		internalTopic:    t,
		MinISR:           ConstantSeries(float64(t.minISR)),
		AddingReplicas:   ConstantSeries(0),
		UncleanElections: ConstantSeries(0),
	}
	var changes, nodes []int
	for _, x := range t.placements {
		changes = append(changes, x.firstScrapeIndex)
		nodes = append(nodes, x.replicasByPartition[number]...)
	}
	for _, b := range slices.Compact(slices.Sorted(slices.Values(nodes))) {
		changes = slices.Concat(changes, brokers[b].inSync.changeScrapeIndices,
			brokers[b].leadsPreferredPartitions.changeScrapeIndices)
		p.ReplicaLogs = append(p.ReplicaLogs, ReplicaLog{NodeIndex: b})
	}
	leader := NoLeader
	isr := t.placements[0].replicasByPartition[number]
	shrinks := 0
	expands := 0
	for _, k := range slices.Compact(slices.Sorted(slices.Values(changes))) {
		replicas := t.replicasAt(number, k)
		before := isr
		isr = slices.DeleteFunc(slices.Clone(replicas), func(b int) bool { return brokers[b].inSync.At(k) != 1 })
		switch {
		case len(isr) == 0:
			leader = NoLeader
		case !slices.Contains(isr, leader) || brokers[replicas[0]].leadsPreferredPartitions.At(k) == 1:
			leader = isr[0]
		}
		shrinks += countBrokersNotInISR(before, isr)
		expands += countBrokersNotInISR(isr, before)
		p.Leader.Add(k, float64(leader))
		p.PreferredLeader.Add(k, float64(replicas[0]))
		p.ReplicaCount.Add(k, float64(len(replicas)))
		p.ISRSize.Add(k, float64(len(isr)))
		p.ISRShrinks.Add(k, float64(shrinks))
		p.ISRExpands.Add(k, float64(expands))
		for c := range p.ReplicaLogs {
			bytes := math.NaN()
			if slices.Contains(replicas, p.ReplicaLogs[c].NodeIndex) {
				bytes = 0
			}
			p.ReplicaLogs[c].SizeBytes.Add(k, bytes)
		}
	}
	return p
}

// replicasAt returns the replicas of a partition at scrape k.
func (t *internalTopic) replicasAt(number, k int) (replicas []int) {
	for _, x := range t.placements {
		if x.firstScrapeIndex <= k {
			replicas = x.replicasByPartition[number]
		}
	}
	return replicas
}

// countBrokersNotInISR returns how many of the brokers are not in the ISR.
func countBrokersNotInISR(brokers, isr []int) int {
	return stats.CountFunc(brokers, func(b int) bool { return !slices.Contains(isr, b) })
}
