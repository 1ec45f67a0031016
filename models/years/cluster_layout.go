package years

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/bounds/lossbound"
	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A clusterLayout holds what the yearly model derives from a scenario: the replica placement,
// the traffic of each topic, and the components that can fail.
type clusterLayout struct {
	spec            *scenario.Spec
	loadCyclePeriod time.Duration // period after which the producers' load repeats
	trafficByTopic  []topicTraffic
	stored          lossbound.Stored
	absorbedStall   time.Duration           // the longest stall that the buffers and timeouts of all producers outlast
	scopeByLabels   map[string]*recordScope // has no entry for the metrics without labels
	// peak records/s of all partitions, except those that an outbox sends again if they fail
	peakRateWithoutOutbox  float64
	possibleTargetsByFault [][]scenario.Target // for each random fault, the targets that it can hit
	partitionShareCache    *workload.PartitionFractionCache
}

func newClusterLayout(spec *scenario.Spec) clusterLayout {
	return clusterLayout{
		spec:                withoutOperators(spec),
		loadCyclePeriod:     loadPeriod(spec),
		partitionShareCache: new(workload.PartitionFractionCache),
	}
}

// withoutOperators returns a copy of spec without operators. A year has no rolling restarts for them to pace, and the
// model rejects those that replace brokers. Leaders then move back on Kafka's own schedule.
func withoutOperators(spec *scenario.Spec) *scenario.Spec {
	plain := *spec
	plain.Clusters = slices.Clone(spec.Clusters)
	for i := range plain.Clusters {
		plain.Clusters[i].Operator = nil
	}
	return &plain
}

// maxLoadPeriod is the longest load curve that is simulated in full.
const maxLoadPeriod = 14 * 24 * time.Hour

// loadPeriod returns the time after which a scenario's load repeats, such as a day, a week if
// weekends differ, or the length of a trace.
func loadPeriod(spec *scenario.Spec) time.Duration {
	longest := time.Hour
	for i := range spec.Producers {
		c := &spec.Producers[i].Rate
		longest = max(longest, c.Period)
		if c.Weekend != 1 && c.Period > 0 {
			longest = max(longest, 7*c.Period)
		}
		for _, p := range c.Points {
			longest = max(longest, p.At)
		}
		for _, b := range c.Bursts {
			longest = max(longest, (b.At + b.Rise + b.Hold + b.Decay + 24*time.Hour).Truncate(24*time.Hour))
		}
	}
	return min(longest, maxLoadPeriod, spec.Duration)
}

// oldestRecordAge returns the age of the oldest records: the longest retention time, capped at the
// scenario's duration.
func (l *clusterLayout) oldestRecordAge() time.Duration {
	longest := time.Duration(0)
	for i := range l.spec.Topics {
		age := l.spec.Topics[i].Config.RetentionTime
		if l.spec.Topics[i].HasUnlimitedRetention() {
			age = scenario.UnlimitedLogAge
		}
		longest = max(longest, age)
	}
	return min(longest, l.spec.Duration)
}

// replicaPlacementOfRun returns the brokers of each partition in a run. Brokers are numbered consecutively
// across all clusters.
func (l *clusterLayout) replicaPlacementOfRun(number int) [][]int {
	placed := flow.ReplicaPlacement(l.spec, number)
	sets := make([][]int, len(placed))
	for i, replicas := range placed {
		for _, b := range replicas {
			sets[i] = append(sets[i], int(b))
		}
	}
	return sets
}

// affectedBrokers returns the brokers that were down at any time during the incident.
func (x *incident) affectedBrokers() map[int]bool {
	affected := make(map[int]bool)
	for i := range x.outages {
		for _, b := range x.outages[i].Brokers {
			affected[int(b)] = true
		}
	}
	return affected
}

// brokersOf returns the brokers that a target names, numbered consecutively across all clusters.
func (l *clusterLayout) brokersOf(t *scenario.Target) []int {
	offset := 0
	for i := range t.Cluster {
		offset += len(l.spec.Clusters[i].Brokers)
	}
	switch t.Kind { //nolint:exhaustive // other targets are not brokers, or cannot overlap with a random failure
	case scenario.TargetBroker:
		return []int{offset + t.Node}
	case scenario.TargetRack, scenario.TargetCluster:
		var all []int
		for b := range l.spec.Clusters[t.Cluster].Brokers {
			if t.Kind == scenario.TargetCluster || l.spec.Clusters[t.Cluster].Brokers[b].Rack == t.Rack {
				all = append(all, offset+b+1)
			}
		}
		return all
	}
	return nil
}

// brokerTarget returns the target for a broker whose number counts across all clusters.
func (l *clusterLayout) brokerTarget(number int) scenario.Target {
	for i := range l.spec.Clusters {
		if n := len(l.spec.Clusters[i].Brokers); number > n {
			number -= n
			continue
		}
		return scenario.Target{Kind: scenario.TargetBroker, Cluster: i, Node: number}
	}
	panic(fmt.Sprintf("years: there is no broker %d", number))
}

// numbersInCluster converts numbers of brokers that count across all clusters.
func (l *clusterLayout) numbersInCluster(brokers []int) []int {
	numbers := make([]int, len(brokers))
	for i, b := range brokers {
		numbers[i] = l.brokerTarget(b).Node
	}
	return numbers
}

// hasWriterWithAcks reports whether a producer, or that of a forwarding group, uses one of the given settings.
func (l *clusterLayout) hasWriterWithAcks(acks ...scenario.Acks) bool {
	return slices.ContainsFunc(l.spec.Producers, func(p scenario.Producer) bool {
		return slices.Contains(acks, p.Config.Acks)
	}) ||
		slices.ContainsFunc(l.spec.Groups, func(g scenario.Group) bool {
			return g.Writer != nil && slices.Contains(acks, g.Writer.Config.Acks)
		})
}

// StallsLoseNoRecords reports whether the length of a write stall affects only the availability and
// the duplicates. That is the case if all writers use acks=all and keep their records meanwhile, as
// outboxes and forwarding groups do.
func StallsLoseNoRecords(spec *scenario.Spec) bool {
	l := clusterLayout{spec: spec}
	return !l.hasWriterWithAcks(scenario.AcksNone, scenario.AcksLeader) &&
		!slices.ContainsFunc(spec.Producers, func(p scenario.Producer) bool { return !p.HasOutbox })
}
