package years

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/bounds/lossbound"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/years/logloss"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const lostInSuccession = "all replicas lost in succession"

// firstDrawnFailures gives the nines of the main example to ± 0.1, in a quarter of the time of budget.DrawnFailures.
const firstDrawnFailures = budget.DrawnFailures / 4

// A logCalculation finds the losses that need a failure of every replica, with models/years/logloss.
type logCalculation struct {
	*Study
	spec        *scenario.Spec // with the excluded faults after the others
	stored      lossbound.Stored
	maxFailures int
}

// A partitionClass holds the partitions for which each sequence of failures has the same chance and outcome.
type partitionClass struct {
	logloss.Partition
	cluster int
	members []classMember
	losses  []logloss.Loss
}

// A classMember is what one writer stores in one partition.
type classMember struct {
	records *lossbound.StoredRecords
	topic   int
	number  int
	brokers []int // numbered within the cluster
}

func (s *Study) newLogCalculation(maxFailures int) *logCalculation {
	spec := *s.layout.spec
	spec.Faults = slices.Concat(spec.Faults, spec.ExcludedFaults())
	return &logCalculation{Study: s, spec: &spec, stored: s.layout.stored, maxFailures: maxFailures}
}

// addLogLosses calculates the losses of the scenario, and those that it would have without assumed eligible leader
// replicas.
func (s *Study) addLogLosses(ctx context.Context) error {
	if s.BaseStudy != nil {
		return s.addRoughLogLosses(ctx)
	}

	if s.onlyDecidesNines() {
		s.calculateLogLosses(ctx, firstDrawnFailures)
	} else {
		s.calculateLogLosses(ctx, budget.DrawnFailures)
	}

	upgraded := s.newLogCalculation(budget.RoughDrawnFailures)
	upgraded.spec = guarantee.WithoutAssumedELR(upgraded.spec)
	if upgraded.spec != nil {
		s.logLossesWithoutELR = upgraded.run(ctx)
	}
	return nil
}

func (s *Study) calculateLogLosses(ctx context.Context, maxFailures int) {
	s.maxDrawnFailures = maxFailures
	s.logLosses = s.newLogCalculation(maxFailures).run(ctx)
	s.comparedLogLosses = s.logLosses
}

// refineLogLosses replaces a first calculation whose error might change a verdict, or leaves the nines too uncertain.
func (s *Study) refineLogLosses(ctx context.Context) error {
	if s.maxDrawnFailures == firstDrawnFailures && (!s.mayBeRough() || s.hasImpreciseNines()) {
		s.calculateLogLosses(ctx, budget.DrawnFailures)
	}
	return nil
}

// addRoughLogLosses calculates the losses at other failure rates once, because further incidents do not change them.
func (s *Study) addRoughLogLosses(ctx context.Context) error {
	var rates scenario.FailureRateLevel // the same in all fleets
	for i := range s.layout.spec.Clusters {
		rates = max(rates, s.layout.spec.Clusters[i].Fleet.FailureRateLevel)
	}
	if cached, found := s.BaseStudy.logLossesByRates.Load(rates); found {
		s.logLosses, _ = cached.([]*logLoss)
		return nil
	}

	s.logLosses = s.newLogCalculation(budget.RoughDrawnFailures).run(ctx)
	if ctx.Err() == nil {
		s.BaseStudy.logLossesByRates.Store(rates, s.logLosses)
	}
	return ctx.Err()
}

func (c *logCalculation) run(ctx context.Context) []*logLoss {
	classes, placements := c.classifyPartitions(c.measureRecoveries(ctx))
	c.ParallelFor(len(classes), func(i int) {
		if k := classes[i]; ctx.Err() == nil {
			k.losses = k.Estimate(ctx, placements[k.cluster].FailuresOf(k.replicaSets()), c.spec.Seed, c.maxFailures)
		}
	})
	return c.countRecords(classes)
}

// classifyPartitions returns the classes of the partitions with acknowledged records, and the placement of each cluster.
func (c *logCalculation) classifyPartitions(recoveries []logloss.Recovery) ([]*partitionClass, []logloss.Placement) {
	type classKey struct {
		logloss.Partition
		racks string
	}
	var classes []*partitionClass
	byKey := map[classKey]*partitionClass{}
	placements := make([]logloss.Placement, len(c.spec.Clusters))
	for i := range placements {
		placements[i] = logloss.Placement{Spec: c.spec, Cluster: i, Recovery: recoveries[i]}
	}

	remaining := c.layout.replicaPlacementOfRun(0)
	for t := range c.spec.Topics {
		topic := &c.spec.Topics[t]
		placement := &placements[topic.Cluster]
		for number, replicas := range remaining[:topic.Partitions] {
			brokers := c.layout.numbersInCluster(replicas)
			placement.Partitions = append(placement.Partitions, brokers)
			key := classKey{c.describePartition(t, brokers), c.layout.rackSharingKey(replicas)}
			key.Recovery = recoveries[topic.Cluster]

			for w := range c.stored[t] {
				r := &c.stored[t][w]
				if !r.CountsAs[result.Truncation] || r.Records*r.Shares[number] == 0 {
					continue
				}
				key.HasAcksAll = r.Acks == scenario.AcksAll
				if byKey[key] == nil {
					byKey[key] = &partitionClass{Partition: key.Partition, cluster: topic.Cluster}
					classes = append(classes, byKey[key])
				}
				byKey[key].members = append(byKey[key].members, classMember{r, t, number, brokers})
			}
		}
		remaining = remaining[topic.Partitions:]
	}
	return classes, placements
}

func (c *logCalculation) describePartition(t int, brokers []int) logloss.Partition {
	topic := &c.spec.Topics[t]
	cluster := &c.spec.Clusters[topic.Cluster]
	p := logloss.Partition{
		Controller: controller.Config{
			SessionTimeout: cluster.Config.SessionTimeout, ELREnabled: cluster.ELR, Version: cluster.Version,
		},
		Replicas:               len(brokers),
		MinISR:                 topic.Config.MinInsyncReplicas,
		AllowsUncleanElection:  topic.Config.UncleanElection,
		ReplicaLagTimeMax:      cluster.Config.ReplicaLagTimeMax,
		UnflushedTime:          c.unflushedTime(t),
		HasCombinedControllers: cluster.Controllers == 0,
	}
	if !p.HasCombinedControllers {
		return p
	}

	voters := cluster.VoterBrokerIndexes()
	for i, b := range brokers {
		if slices.Contains(voters, b-1) {
			p.Voters = p.Voters.With(kafka.ReplicaIndex(i))
		}
	}
	p.SpareVoters = (len(voters) - 1) / 2
	if p.Voters.Len() <= p.SpareVoters { // They cannot break the quorum, so they need no class of their own.
		p.Voters = 0
	}
	return p
}

// unflushedTime returns the mean age of a topic's oldest record that is not on disk. A failure comes halfway between
// two flushes on average.
func (c *logCalculation) unflushedTime(t int) time.Duration {
	topic := &c.spec.Topics[t]
	rate := 0.0
	for i := range c.stored[t] {
		rate += c.stored[t][i].Rate() / float64(topic.Partitions)
	}

	interval := max(topic.Config.FlushTime, c.spec.Clusters[topic.Cluster].Config.FlushCheckInterval).Seconds()
	if rate > 0 {
		// A segment is flushed when it rolls (UnifiedLog.roll). The first record after segment.ms causes that, and is
		// itself left unflushed.
		interval = min(
			interval,
			float64(topic.Config.FlushMessages-1)/rate,
			topic.Config.MaxSegmentTime().Seconds()+2/rate,
		)
	}
	seconds := min(host.MeanUnflushedTime.Seconds(), math.Ceil(interval)/2) // Rounding lets topics share a class.
	return time.Duration(seconds * float64(time.Second))
}

// replicaSets returns the brokers of the class's partitions, or of an even selection if there are many.
func (k *partitionClass) replicaSets() (sets [][]int) {
	const maxSets = 512
	n := min(maxSets, len(k.members))
	for i := range n {
		sets = append(sets, k.members[i*len(k.members)/n].brokers)
	}
	return sets
}

// measureRecoveries returns the mean recovery times of each cluster's brokers in the flow model, with the stored
// records in their logs.
func (c *logCalculation) measureRecoveries(ctx context.Context) []logloss.Recovery {
	const short, long = time.Minute, time.Hour
	layout := c.layout
	layout.spec = c.specWithStoredRecords()

	recoveries := make([]logloss.Recovery, len(c.spec.Clusters))
	for i := range recoveries {
		after := func(kind scenario.FaultKind, downtime time.Duration) time.Duration {
			return layout.meanTimeToSync(ctx, i, kind, downtime)
		}
		recoveries[i] = logloss.Recovery{
			LogRecovery:  max(0, after(scenario.BrokerCrash, short)-after(scenario.BrokerStop, short)),
			Rebuild:      after(scenario.DiskLoss, short),
			CatchUpRatio: float64(after(scenario.BrokerStop, long)) / float64(long),
		}
	}
	return recoveries
}

// specWithStoredRecords returns the scenario with logs that retain the stored records. Compaction would shorten a
// rebuild, and so add nines.
func (c *logCalculation) specWithStoredRecords() *scenario.Spec {
	spec := *c.spec
	spec.Topics = slices.Clone(spec.Topics)
	for t, writers := range c.stored {
		if config := &spec.Topics[t].Config; len(writers) > 0 {
			config.RetentionTime = writers[0].Age
			config.Compaction.Policy = kafkaconfig.CleanupDelete
		}
	}
	return &spec
}

// meanTimeToSync returns how long a broker stays out of sync after a downtime, over several brokers and times of day.
func (l *clusterLayout) meanTimeToSync(
	ctx context.Context,
	cluster int,
	kind scenario.FaultKind,
	downtime time.Duration,
) (mean time.Duration) {
	const count = 4
	for n := range count {
		broker := 1 + n%len(l.spec.Clusters[cluster].Brokers)
		x := incident{faults: []scenario.Fault{{
			Kind: kind, At: l.startOf(samplePoint{phase: (float64(n) + 0.5) / count}), Duration: downtime, Topic: -1,
			Target: scenario.Target{Kind: scenario.TargetBroker, Cluster: cluster, Node: broker},
		}}}
		for _, o := range l.outagesOf(ctx, &x) {
			mean += max(0, outageDuration(o)-downtime) / count
		}
	}
	return mean
}
