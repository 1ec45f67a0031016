package impact

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// In a large scenario (Spec.IsLarge), a few topics and groups are sampled in place of all others. A representative has
// the same settings, and a similar load and size. Its sample is scaled to the rate of each topic that uses it.
// In any scenario, topics whose writes can only stall share the samples of incidents (stall_profile.go).

// These limits give each kind of sample a few CPU seconds. An incident is simulated once for each run.
const (
	maxIncidentRepresentatives   = 6
	maxBaselineRepresentatives   = 32
	maxContentionRepresentatives = 6
	maxGroupRepresentatives      = 120
)

// The weights of sizes in a profile. A weight of 1/2 makes the grid twice as coarse.
const (
	strongInfluence   = 1.0
	moderateInfluence = 1.0 / 2
	weakInfluence     = 1.0 / 4
)

// largeLog2RateStep is the distance between the record rates at which a large scenario samples an incident. Of the
// exponents from minLog2Rate to defaultMaxLog2Rate, it leaves 3, 6 and 9.
const largeLog2RateStep = 3

// representatives holds, for each topic or group, the index of the one that is sampled in its place.
type representatives struct {
	ofIncidents, ofBaselines, ofContention []int // by topic
	ofGroups                               []int // by group, for its first topic

	ofStalls map[int]int // replaces some of ofIncidents; see shareStalls
}

// findRepresentatives returns the representatives of the scenario.
func (s *Sampler) findRepresentatives() representatives {
	if !s.spec.IsLarge() {
		topics := lists.Indexes(len(s.spec.Topics))
		return representatives{topics, topics, topics, lists.Indexes(len(s.spec.Groups)), s.shareStalls(topics)}
	}

	writes := make([]profile, len(s.spec.Topics))
	groups := make([]profile, len(s.spec.Groups))
	incidents := slices.Clone(writes)
	baselines := slices.Clone(writes)
	for t := range s.spec.Topics {
		writes[t] = s.writeProfile(t)
		incidents[t], baselines[t] = s.topicProfiles(t, writes[t])
	}
	for g := range groups {
		groups[g] = s.groupProfile(g, writes[s.spec.Groups[g].Topics[0]])
	}

	ofIncidents := chooseRepresentatives(incidents, maxIncidentRepresentatives)
	return representatives{
		ofIncidents:  ofIncidents,
		ofStalls:     s.shareStalls(ofIncidents),
		ofBaselines:  chooseRepresentatives(baselines, maxBaselineRepresentatives),
		ofContention: chooseRepresentatives(baselines, maxContentionRepresentatives),
		ofGroups:     chooseRepresentatives(groups, maxGroupRepresentatives),
	}
}

// writeProfile describes the settings of a topic and its producers, without their total rate.
func (s *Sampler) writeProfile(topic int) (p profile) {
	clients := &s.topicClientsByIndex[topic]
	p.addSettings(s.comparableTopic(topic), clients.isForwardedTo)
	for _, x := range clients.distinctProducerConfigs {
		c := &x.Config
		p.addSize(compressedRecordBytes(&x), moderateInfluence)
		p.addSize(float64(max(1, x.RecordSize.P99))/float64(max(1, x.RecordSize.Mean)), weakInfluence)
		p.addSize(float64(min(max(1, x.Instances), maxProducerInstances)), moderateInfluence)
		p.addSize(float64(x.Rate.Peak)/clients.peakRate(), weakInfluence)
		p.addSize((c.Linger + time.Millisecond).Seconds(), 2*strongInfluence) // Latency is nearly proportional to it.
		p.addSize(float64(max(1, c.BatchSize)), weakInfluence)
		x.RecordSize = scenario.RecordSize{}
		x.Instances = 0
		x.Rate = scenario.RateCurve{}
		c.CompressionRatio = 0
		c.Linger = 0
		c.BatchSize = 0
		p.addSettings(&x)
	}
	return p
}

// comparableTopic returns a topic without its name, its size, and the settings that no sample uses.
func (s *Sampler) comparableTopic(topic int) *scenario.Topic {
	t := s.spec.Topics[topic]
	t.Name = ""
	t.Partitions = 0
	t.Assignment = nil
	t.Settings = nil
	t.Config = WithoutUnusedSettings(
		WithoutLogCleanup(t.Config),
		s.topicClientsByIndex[topic].distinctProducerConfigs...)
	return &t
}

// WithoutUnusedSettings returns a topic's settings in a form for comparison. Topics then do not differ in the details
// of a feature that is off, or in a size limit that no request of their producers can reach.
func WithoutUnusedSettings(c scenario.TopicConfig, producers ...scenario.Producer) scenario.TopicConfig {
	if !c.IsCompacted() {
		c.Compaction = kafkaconfig.CompactionConfig{Policy: c.Compaction.Policy}
	}
	if !c.Tiered.Enabled {
		c.Tiered = kafkaconfig.TopicTieredConfig{}
	}
	if !slices.ContainsFunc(producers, func(p scenario.Producer) bool {
		return max(p.Config.MaxRequestSize, p.Config.BatchSize) > c.MaxMessageBytes
	}) {
		c.MaxMessageBytes = scenario.Unbounded
	}
	return c
}

// topicProfiles adds the consumers and the load to the profile of a topic's writes.
func (s *Sampler) topicProfiles(topic int, writes profile) (incident, baseline profile) {
	clients := &s.topicClientsByIndex[topic]
	partitions := s.spec.Topics[topic].Partitions
	writes.addSettings(clients.distinctConsumerGroups)
	incident = profile{writes.settings, slices.Clone(writes.sizes)}
	baseline = profile{writes.settings, slices.Clone(writes.sizes)}
	if len(clients.distinctConsumerGroups) > 0 { // See setMemberLayout.
		incident.addSize(s.partitionsPerMember(topic), strongInfluence)
	}
	rate := s.peakPartitionRate(topic) * clients.simulatedProducerFraction()
	baseline.addSize(math.Exp2(min(clients.log2Rate(unit.Rate(rate)), baselineMaxLog2Rate)), strongInfluence)
	baseline.addSize(float64(min(partitions, baselinePartitionCount)), moderateInfluence)
	return incident, baseline
}

// groupProfile adds a group to the profile of the writes to its first topic.
func (s *Sampler) groupProfile(group int, writes profile) profile {
	const (
		// Busier consumers are sensitive to a few percent of load, so their groups share no sample.
		maxUtilization = 0.9
		// Below these values, the network and the producers determine the latency.
		minUtilization, minProcessingTime = 0.01, 500 * time.Microsecond
	)
	g := withGenericRack(s.spec, s.spec.Groups[group])
	topic := g.Topics[0]
	p := profile{writes.settings, slices.Clone(writes.sizes)}
	members, rate := s.peakMemberLoad(group)
	utilization := rate * g.Processing.Time.Seconds() / float64(max(1, g.Processing.Threads))
	if utilization >= maxUtilization || g.IsShareGroup() {
		return profile{settings: g.Name}
	}
	p.addSize(max(utilization, minUtilization), strongInfluence)
	p.addSize(1-utilization, 2*strongInfluence)
	p.addSize((g.Processing.Time + minProcessingTime).Seconds(), strongInfluence)
	p.addSize(float64(max(1, g.Processing.P99, g.Processing.Time))/float64(max(1, g.Processing.Time)),
		moderateInfluence)
	p.addSize(min(members, groupBaselineMemberCount), moderateInfluence)
	p.addSize(min(float64(s.spec.Topics[topic].Partitions)/members, maxPartitionsPerMember), weakInfluence)
	// A producer instance fills one partition at a time, so its rate determines the bursts that a consumer receives.
	burst := utilization * members / float64(max(1, s.topicClientsByIndex[topic].producerInstanceCount))
	p.addSize(max(burst, 1.0/groupBaselineMemberCount), 2*strongInfluence)
	g.Name = ""
	g.Topics = nil
	g.Members = 0
	g.Settings = nil
	g.Autoscaler = nil
	g.Startup = 0
	g.Forward = nil
	g.State = nil
	g.Nodes = nil
	g.Zones = nil
	g.Windows = nil
	g.Concurrency = 0
	g.Processing.Time = 0
	g.Processing.P99 = 0
	g.Processing.Failing = nil
	g.Config.Quota = scenario.Quota{}
	if g.Delivery != scenario.ExactlyOnce {
		g.Writer = nil
	} else {
		g.Writer = &scenario.Producer{
			Client: g.Writer.Client, Config: g.Writer.Config, CommitEvery: g.Writer.CommitEvery,
		}
	}
	p.addSettings(&g)
	return p
}

// peakRate returns the highest total rate of the topic's producers. It is never 0.
func (c *topicClients) peakRate() float64 {
	sum := unit.Rate(0)
	for i := range c.distinctProducerConfigs {
		sum += c.distinctProducerConfigs[i].Rate.Peak
	}
	return float64(peakRate(&scenario.RateCurve{Peak: sum}))
}

func (s *Sampler) peakPartitionRate(topic int) float64 {
	return s.topicClientsByIndex[topic].peakRate() / float64(s.spec.Topics[topic].Partitions)
}

// peakMemberLoad returns the active members of a group at the peak of its first topic, and the records/s of each.
func (s *Sampler) peakMemberLoad(group int) (members, rate float64) {
	topic := s.spec.Groups[group].Topics[0]
	members = s.activeMemberCount(topic, group, unit.Rate(s.peakPartitionRate(topic)))
	return members, s.topicClientsByIndex[topic].peakRate() / members
}

// representedRate converts a topic's rate per partition to the same fraction of its representative's peak.
func (s *Sampler) representedRate(topic, representative int, rate unit.Rate) unit.Rate {
	if topic == representative {
		return rate
	}
	return unit.Rate(float64(rate) * (s.peakPartitionRate(representative) / s.peakPartitionRate(topic)))
}

// A groupLoad selects the baseline of a group on one of its topics. The rates are per partition.
type groupLoad struct {
	topic, group  int
	rate, maxRate unit.Rate
}

// representGroup returns the load that is sampled in place of l.
func (s *Sampler) representGroup(l groupLoad) groupLoad {
	const stepsPerDoubling = 16
	if g := &s.spec.Groups[l.group]; !s.spec.IsLarge() || g.Topics[0] != l.topic || g.IsShareGroup() {
		return l
	}
	group := s.representatives.ofGroups[l.group]
	topic := s.spec.Groups[group].Topics[0]
	// Round the peak, because the groups that share a sample compute it with different rounding errors.
	doublings := math.Log2(float64(s.representedRate(l.topic, topic, l.maxRate)))
	maxRate := unit.Rate(math.Exp2(math.Floor(stepsPerDoubling*doublings) / stepsPerDoubling))
	return groupLoad{topic, group, s.representedRate(l.topic, topic, l.rate), maxRate}
}

// representIncident returns the incident that is sampled in place of x, and the factor for its record counts.
func (s *Sampler) representIncident(x *Incident) (sampled *Incident, factor float64) {
	topic := s.representatives.ofIncidents[x.TopicIndex]
	if shared, found := s.representatives.ofStalls[topic]; found && s.canShareStalls(x) {
		topic = shared
	} else if !s.spec.IsLarge() {
		return x, 1
	}

	sampled = new(*x)
	factor = 1
	sampled.TopicIndex = topic
	sampled.PlacementClasses = sortedUniquePlacements(slices.Concat(x.PlacementClasses, x.PlacementsOfAllTopics))
	sampled.AffectedLeaderFraction = math.Exp2(math.Round(math.Log2(x.AffectedLeaderFraction)))
	if x.PartitionsPerLeader != nil {
		sampled.PartitionsPerLeader = map[PlacementClass]int{}
		for _, c := range sampled.PlacementClasses {
			sampled.PartitionsPerLeader[c] = max(1, x.PartitionsPerLeader[c])
		}
	}
	if s.isRateSensitive(x) { // Each producer instance loses about one batch, so keep the rate of an instance.
		own := &s.topicClientsByIndex[x.TopicIndex]
		other := &s.topicClientsByIndex[sampled.TopicIndex]
		factor = float64(own.producerInstanceCount) / float64(other.producerInstanceCount)
	} else if x.RatePerPartition > 0 {
		doublings := math.Log2(float64(x.RatePerPartition))
		factor = math.Exp2(doublings - float64(largeLog2RateStep*math.Round(doublings/largeLog2RateStep)))
	}
	sampled.RatePerPartition /= unit.Rate(factor)
	return sampled, factor
}

// log2RateStep returns the distance between the sampled record rates of an incident whose outcome depends on them.
func (s *Sampler) log2RateStep() int {
	if s.spec.IsLarge() {
		return largeLog2RateStep
	}
	return 1
}

// sampledLog2RateBelow returns the highest of those rates that does not exceed the given one.
func (s *Sampler) sampledLog2RateBelow(log2Rate float64) int {
	return s.log2RateStep() * int(math.Floor(log2Rate/float64(s.log2RateStep())))
}

// baselineRuns returns how often the baseline of a topic is simulated. Once is enough in a large scenario, whose totals
// average over many baselines, and below the peak, where a day averages over several loads.
func (s *Sampler) baselineRuns(k *sampleKey) int {
	if s.spec.IsLarge() || k.isOffPeak {
		return 1
	}
	return baselineRunCount
}
