package impact

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A GroupBaseline holds the latency and lag of a consumer group that keeps up with its topic,
// including its own processing time. It is shared, so callers must not modify it.
type GroupBaseline struct {
	DeliveryLatency *stats.Sketch // end-to-end latency of the group's records, in nanoseconds
	LagTime         *stats.Sketch // time lag of the group, in nanoseconds
	LagRecords      *stats.Sketch // lag in records, summed over MemberCount consumers
	CommittedLag    *stats.Sketch // lag of the committed offsets in records, summed over MemberCount consumers
	MemberCount     float64
	Waits           GroupWaits // explains DeliveryLatency and LagTime
	// OutOfOrderFraction is the fraction of records that are processed after a later one.
	OutOfOrderFraction float64
	DuplicateFraction  float64 // repeated processings per record, as when the locks of a share group expire
	// Collapse is empty unless a share group fell behind permanently. The other fields then describe the
	// time before that.
	Collapse ShareCollapse
}

const (
	baselineGroupName     = "group"
	groupBaselineRunCount = 4
	// baselineWarmup is the simulated time before measuring starts, so that clients can reach all partitions.
	baselineWarmup           = 2 * time.Second
	groupBaselineDuration    = 6 * time.Second
	maxGroupBaselineDuration = 10 * time.Minute
	// baselineJobCount is the number of processing times that a baseline covers, within maxGroupBaselineDuration.
	baselineJobCount          = 60
	minBaselineJobCount       = 10        // number of processing times that it covers in any case
	baselineFetchCount        = 4         // number of waits for fetch.min.bytes that a baseline covers
	baselineFullPollCount     = 3         // number of full polls that the baseline of a share group covers
	groupBaselineBudget       = 1_000_000 // limit on the records of all runs, or else on the work of a single run
	shareBaselineRecordBudget = 200_000   // limit on the records of a share group whose locks can expire
	groupBaselineMemberCount  = 3         // usual limit on the number of simulated consumers in a group
	maxPartitionsPerMember    = 4         // limit on the number of partitions that carry one simulated consumer's load
	// AutoscaledUtilization is the assumed fraction of time for which the members of an autoscaled
	// group are busy.
	AutoscaledUtilization = 0.8
)

// GroupBaseline returns the fault-free latency and lag of one consumer group of a topic. Rates are
// rounded to steps of a factor of √2 and capped at maxRate, because the members might not keep up
// with more than the scenario's peak load.
func (s *Sampler) GroupBaseline(
	ctx context.Context,
	topic, group int,
	rate, maxRate unit.Rate,
) (*GroupBaseline, error) {
	l := s.representGroup(groupLoad{topic, group, rate, maxRate})
	lowest := s.lowestGroupRate(l.topic, l.group)
	roundedRate := roundGroupRate(l.rate, l.maxRate, lowest)
	// The peak is within half a step. A busy share group is sensitive to a few percent of load.
	if s.spec.Groups[group].IsShareGroup() && rate*rate*math.Sqrt2 >= maxRate*maxRate {
		roundedRate = max(maxRate, lowest)
	}
	b, err := s.groupBaselineAt(ctx, l.topic, l.group, roundedRate)
	if err != nil || l.group == group {
		return b, err
	}
	own := *b
	_, sampledRate := s.peakMemberLoad(l.group)
	_, ownRate := s.peakMemberLoad(group)
	own.MemberCount *= sampledRate / ownRate // A lag in records is proportional to the rate.
	own.Waits = b.Waits.withNames(s.namesAroundGroup(topic, group))
	return &own, nil
}

// namesAroundGroup returns the original names of the clients in the baseline of a group.
func (s *Sampler) namesAroundGroup(topic, group int) originalNames {
	clients := &s.topicClientsByIndex[topic]
	names := originalNames{clients: map[string]string{baselineGroupName: s.spec.Groups[group].Name}}
	for i := range clients.distinctProducerConfigs {
		names.clients[reducedProducerName(i)] = clients.names.clients[reducedProducerName(i)]
	}
	return names
}

// groupBaselineAt is GroupBaseline for a rate that is already rounded.
func (s *Sampler) groupBaselineAt(
	ctx context.Context,
	topic, group int,
	roundedRate unit.Rate,
) (*GroupBaseline, error) {
	return s.groupBaselinesByRequest.get(ctx, fmt.Sprint(topic, group, float64(roundedRate)),
		func(ctx context.Context) (*GroupBaseline, error) {
			spec, scale := s.groupBaselineSpec(topic, group, roundedRate)
			stratifyWriteStalls(spec)
			raiseCapacityToLoad(spec)
			r, err := s.simulateGroupBaseline(ctx, spec)
			if err != nil {
				return nil, err
			}
			scaled := *r
			scaled.Waits = r.Waits.withNames(s.namesAroundGroup(topic, group))
			scaled.MemberCount /= scale
			return &scaled, nil
		})
}

// roundGroupRate returns the rate that is simulated in place of rate: the nearest power of √2,
// capped at maxRate but no less than lowest.
func roundGroupRate(rate, maxRate, lowest unit.Rate) unit.Rate {
	step := unit.Rate(roundToPowerOfSqrt2(float64(max(rate, lowest))))
	return min(step, max(maxRate, lowest))
}

// lowestGroupRate returns the lowest rate per partition that is simulated, so that a short baseline
// contains records. It is one record per second, unless records would then wait for each other.
func (s *Sampler) lowestGroupRate(topic, group int) unit.Rate {
	const negligibleUtilization = 0.1
	g := &s.spec.Groups[group]
	partitionsPerMember := float64(s.spec.Topics[topic].Partitions) / s.activeMemberCount(topic, group, 0)
	return unit.Rate(min(1, negligibleUtilization/(partitionsPerMember*g.Processing.Time.Seconds())))
}

// simulateGroupBaseline measures a consumer group's fault-free latency and lag by running the
// scaled-down scenario spec. The result is cached.
func (s *Sampler) simulateGroupBaseline(ctx context.Context, spec *scenario.Spec) (*GroupBaseline, error) {
	return s.groupBaselines.get(ctx, fmt.Sprint(cacheKey(spec), s.keptWaits.DeliveryLatency),
		func(ctx context.Context) (*GroupBaseline, error) {
			runs, err := s.runGroupBaseline(ctx, spec)
			var collapse ShareCollapse
			if err == nil && spec.Groups[0].IsShareGroup() {
				collapse = findShareCollapse(spec, runs, batch.TimeSeriesStep(spec))
			}
			if collapse.Onsets != nil {
				healthy := *spec
				healthy.Duration = max(spec.Warmup+time.Second, slices.Min(collapse.Onsets))
				healthy.Drain = 0
				runs, err = s.runGroupBaseline(ctx, &healthy)
			}
			if err != nil {
				return nil, err
			}
			label := metricname.OfGroup(spec.Groups[0].Name)
			return &GroupBaseline{
				DeliveryLatency: mergedDistribution(runs, metricname.DeliveryLatency+label),
				LagTime:         mergedDistribution(runs, metricname.LagTime+label),
				LagRecords:      mergedDistribution(runs, metricname.LagRecords+label),
				CommittedLag:    mergedDistribution(runs, metricname.LagCommitted+label),
				MemberCount:     float64(spec.Groups[0].Members),
				Waits:           mergedGroupWaits(runs, 0),
				OutOfOrderFraction: totalCount(runs, metricname.RecordsOutOfOrder) / max(1,
					totalCount(runs, metricname.RecordsDelivered)),
				DuplicateFraction: totalCount(runs, metricname.RecordsDuplicatedConsumed) / max(1,
					totalCount(runs, metricname.RecordsGenerated)),
				Collapse: collapse,
			}, nil
		})
}

func (s *Sampler) runGroupBaseline(ctx context.Context, spec *scenario.Spec) ([]baselineRun, error) {
	return runReplications(ctx, &s.pool, "consumers without faults", spec,
		func(ctx context.Context, r *batch.Runner, i int) (baselineRun, error) {
			return runKeepingWaits(ctx, r, spec,
				batch.WaitSelection{DeliveryLatency: s.keptWaits.DeliveryLatency, Lag: true}, i)
		})
}

func totalCount(runs []baselineRun, name string) (sum float64) {
	for i := range runs {
		for _, o := range runs[i].result.Observations {
			if o.Name == name {
				sum += o.Value
			}
		}
	}
	return sum
}

// groupBaselineSpec returns a scaled-down scenario for one consumer group. Each consumer has the
// same processing time and load as in the full scenario. If that load is too high to simulate, the
// record rate is divided by the returned scale.
func (s *Sampler) groupBaselineSpec(topic, group int, rate unit.Rate) (reduced *scenario.Spec, scale float64) {
	t := s.spec.Topics[topic]
	g := withGenericRack(s.spec, s.spec.Groups[group])
	active := s.activeMemberCount(topic, group, rate)
	share := float64(t.Partitions) / active
	perMember := min(maxPartitionsPerMember, int(math.Ceil(share)))
	// Simulate no more consumers than have work, so that brokers get no extra load.
	members := min(s.simulatedMemberCount(topic, group, rate, active), int(math.Ceil(active)))
	partitions := perMember * members
	duration := s.groupBaselineDurationOf(topic, &g)
	maxRuns := groupBaselineRunCount
	if float64(rate)*math.Sqrt2 < s.peakPartitionRate(topic) { // A day averages over several such loads.
		maxRuns = 1
	}
	if share < 1 { // Keep the number of members that share a partition.
		partitions = min(t.Partitions, groupBaselineMemberCount)
		// The partition with the worst assignment collapses first, so keep as many as possible.
		if g.FullPollTime() >= g.Config.Share.LockDuration {
			partitions = min(t.Partitions, tally.MaxLagSeries,
				max(partitions, int(shareBaselineRecordBudget/(float64(rate)*duration.Seconds()))))
			maxRuns = 1
		}
		members = int(math.Round(float64(partitions) / share))
	}
	brokers := t.ReplicationFactor
	t.Name = "topic"
	t.Cluster = 0
	t.Settings = nil
	t.Assignment = nil
	t.Partitions = partitions
	k := sampleKey{topicIndex: topic, isRateSensitive: true}
	totalRate := rate * unit.Rate(share*float64(members))
	spec := &scenario.Spec{
		Name: "rest", Source: "slice", Warmup: baselineWarmup, Duration: baselineWarmup + duration, Drain: time.Minute,
		Seed:      rng.DeriveSeed(s.spec.Seed, k.faultHash()),
		Clusters:  []scenario.Cluster{s.reducedCluster(s.spec.Topics[topic].Cluster, brokers)},
		Topics:    []scenario.Topic{t},
		Producers: s.reducedProducers(&k, totalRate),
	}
	// Producers fill a batch for one partition and then move on to another, so the size of the
	// bursts that reach a member depends on the rate of each producer instance.
	for i := range spec.Producers {
		spec.Producers[i].Instances = max(1,
			int(math.Round(float64(s.topicClientsByIndex[topic].distinctProducerConfigs[i].Instances*members)/active)))
	}
	g.Name = baselineGroupName
	g.Cluster = 0
	g.Topics = []int{0}
	g.Members = members
	g.Settings = nil
	g.Autoscaler = nil
	writer := g.Writer
	g.Forward = nil
	g.Writer = nil
	g.State = nil
	g.Nodes = nil
	g.Startup = 0
	g.Config = WithLongPollFetch(g.Config, defaultFetchMaxWait)
	g.Config.Quota = scenario.Quota{}
	g.Concurrency = 0
	g.MembersAreConsumers = false
	g.Windows = nil
	g.Processing.Failing = nil // The flow model adds the retries, which may last much longer than this scenario.
	makeReadable(&g)
	if g.Delivery == scenario.ExactlyOnce {
		addOutputTopic(spec, &g, *writer)
	}
	spec.Groups = []scenario.Group{g}
	spec.Services = s.servicesCalledBy(&g)
	s.placeFollowerReaders(spec, &k)
	return spec, fitToBudget(spec, totalRate, maxRuns)
}

// fitToBudget sets the number of runs of a group's baseline. If one run exceeds groupBaselineBudget, it divides the
// record rate by the returned scale.
func fitToBudget(spec *scenario.Spec, rate unit.Rate, maxRuns int) (scale float64) {
	records := float64(rate) * spec.Duration.Seconds()
	runs := groupBaselineBudget / records
	if runs < 1 && batch.EstimateWork(spec) <= groupBaselineBudget { // The records are drawn as ranges.
		runs = 1
	}
	spec.Replications = min(max(1, int(runs)), maxRuns)
	scale = max(1, 1/runs)
	for i := range spec.Producers {
		spec.Producers[i].Rate.Peak /= unit.Rate(scale)
	}
	return scale
}

// addOutputTopic makes a group of a scaled-down scenario forward its records to a second topic. An
// exactly-once group needs it, because its records count as processed when their transaction
// commits.
func addOutputTopic(spec *scenario.Spec, g *scenario.Group, writer scenario.Producer) {
	output := spec.Topics[0]
	output.Name = "output"
	output.Config.MaxMessageBytes = max(output.Config.MaxMessageBytes, writer.Config.MaxRequestSize)
	writer.Name = g.Name
	writer.Topic = len(spec.Topics)
	writer.Instances = g.Members
	writer.Settings = nil
	writer.Config.Quota = scenario.Quota{}
	spec.Topics = append(spec.Topics, output)
	g.Forward = &writer.Topic
	g.Writer = &writer
}

// longestTransaction returns how long an open transaction can hold back a group that consumes a
// topic.
func (s *Sampler) longestTransaction(topic int, g *scenario.Group) (longest time.Duration) {
	if g.Delivery == scenario.ExactlyOnce {
		longest = min(g.Writer.CommitEvery, g.Writer.Config.TransactionTimeout)
	}
	if !g.Config.ReadCommitted {
		return longest
	}
	checkInterval := s.spec.Clusters[s.spec.Topics[topic].Cluster].Config.TransactionCheckInterval
	for _, p := range s.topicClientsByIndex[topic].distinctProducerConfigs {
		longest = max(longest, min(p.CommitEvery, p.Config.TransactionTimeout+checkInterval))
	}
	return longest
}

// simulatedMemberCount returns how many consumers of a group are simulated: normally
// groupBaselineMemberCount. The producer instances are scaled down with the consumers and rounded
// to a whole number, which changes the rate per instance. If the rounding changes whether one
// instance outpaces one consumer, twice as many consumers are simulated. This matters because a
// producer writes to one partition at a time, so records queue up if it outpaces that partition's
// consumer.
func (s *Sampler) simulatedMemberCount(topic, group int, rate unit.Rate, active float64) int {
	instances := float64(max(1, s.topicClientsByIndex[topic].producerInstanceCount))
	work := &s.spec.Groups[group].Processing
	ratePerInstance := float64(rate) * float64(s.spec.Topics[topic].Partitions) / instances
	clients := instances * groupBaselineMemberCount / active
	overloads := func(rate float64) bool { return rate*work.Time.Seconds() > float64(max(1, work.Threads)) }
	if overloads(ratePerInstance) != overloads(ratePerInstance*clients/max(1, math.Round(clients))) {
		return 2 * groupBaselineMemberCount
	}
	return groupBaselineMemberCount
}

// activeMemberCount returns how many members of a consumer group have a partition to consume. An
// autoscaled group grows with rate, which is in records/s per partition.
func (s *Sampler) activeMemberCount(topic, group int, rate unit.Rate) float64 {
	g := &s.spec.Groups[group]
	partitions := float64(s.spec.Topics[topic].Partitions)
	members := float64(g.Members)
	if g.Autoscaler != nil {
		work := g.Processing.Time.Seconds() / float64(max(1, g.Processing.Threads))
		members = max(members, float64(rate)*partitions*work/AutoscaledUtilization)
	}
	if g.IsShareGroup() {
		return max(1, min(members, float64(g.MaxMembers())))
	}
	return min(max(1, members), partitions)
}

// groupBaselineDurationOf returns how long the baseline of a group is measured.
func (s *Sampler) groupBaselineDurationOf(topic int, g *scenario.Group) time.Duration {
	duration := max(groupBaselineDuration, s.longestTransaction(topic, g))
	// Only fetch.min.bytes ends a fetch, so simulate several waits for it.
	if c := &g.Config; c.FetchMinBytes > 1 && clientrules.OutwaitsFetchTimeout(g) {
		duration = max(duration,
			min(maxGroupBaselineDuration, baselineFetchCount*s.spec.EstimateFetchWait(g, g.Members).BrokerWaitTime))
	}
	job := min(g.Processing.Time, maxGroupBaselineDuration)
	duration = max(duration, min(baselineJobCount*job, max(maxGroupBaselineDuration, minBaselineJobCount*job)))
	if g.IsShareGroup() { // A consumer takes all waiting records, so a long poll makes the next one longer.
		duration = max(duration, min(maxGroupBaselineDuration, s.spec.Duration, baselineFullPollCount*g.FullPollTime()))
	}
	return duration
}
