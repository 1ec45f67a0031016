package guarantee

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// Bounds returns upper bounds on a scenario's loss, duplication and stall metrics over all runs. A
// bound is 0 if the settings rule the problem out. A stall has a positive bound if brokers fail one
// at a time, at fixed times. The others are unknown; package lossbound calculates those of losses.
func Bounds(spec *scenario.Spec) []Bound {
	var stall []Term
	preservesAcked := true
	blocksForever := true
	noDuplicates := true
	for _, tp := range topicProducersOf(spec) {
		preservesAcked = preservesAcked && PreservesAcked(spec, tp.Producer, tp.topicIndex)
		s := tp.produceStallTerm(spec)
		if len(stall) == 0 || s.None != "" || (stall[0].None == "" && s.Result > stall[0].Result) {
			stall = []Term{s}
		}
		blocksForever = blocksForever && (tp.Config.MaxBlock == scenario.Forever || tp.HasOutbox)
		noDuplicates = noDuplicates && tp.avoidsDuplicates(len(spec.Faults) == 0)
	}
	forwards := slices.ContainsFunc(spec.Groups, func(g scenario.Group) bool { return g.Forward != nil })
	return []Bound{
		zeroOrUnknownBound(metricname.RecordsLostAcked, NoAckedLossReason, preservesAcked),
		zeroOrUnknownBound(metricname.RecordsLostBuffer, "producers block while their buffers are full", blocksForever),
		crashLossBound(spec),
		zeroOrUnknownBound(metricname.RecordsLostSkipped, "no consumer group can skip a record", groupsNeverSkip(spec)),
		zeroOrUnknownBound(metricname.RecordsDuplicatedProduced, "retries never duplicate a record", noDuplicates &&
			preservesAcked && !forwards),
		zeroOrUnknownBound(metricname.RecordsDuplicatedConsumed, "there is no consumer group", len(spec.Groups) == 0),
		SumTerms(metricname.ProduceStall, "s", "nothing is written", stall),
		SumTerms(metricname.LeaderlessTime, "s", "no fault kills a leader", leaderlessTimeTerms(spec)),
	}
}

// NoAckedLossReason explains a bound of 0 on the loss of acknowledged records.
const NoAckedLossReason = "no fault in the scenario can lose an acknowledged record"

// crashLossBound returns the bound of records.lost.client_crash.
func crashLossBound(spec *scenario.Spec) Bound {
	// Such a group can commit its offsets and then crash with an open transaction.
	if len(spec.Faults) > 0 && slices.ContainsFunc(spec.Groups, func(g scenario.Group) bool {
		return g.Writer != nil && g.Writer.Config.Transactional && g.Delivery != scenario.ExactlyOnce
	}) {
		return UnknownBound(metricname.RecordsLostClientCrash, "records")
	}
	if !slices.ContainsFunc(spec.Faults, func(f scenario.Fault) bool { return f.Kind == scenario.ProducerCrash }) &&
		!zones.StopsAnyProducer(spec) {
		return zeroOrUnknownBound(metricname.RecordsLostClientCrash, "no producer crashes", true)
	}
	return zeroOrUnknownBound(metricname.RecordsLostClientCrash,
		"records stay in an outbox until they are acknowledged",
		!slices.ContainsFunc(spec.Producers, func(p scenario.Producer) bool { return !p.HasOutbox }))
}

// zeroOrUnknownBound returns a bound of 0 records if isZero is set, and an unknown bound otherwise.
func zeroOrUnknownBound(metric, why string, isZero bool) Bound {
	if isZero {
		return SumTerms(metric, "records", why, nil)
	}
	return UnknownBound(metric, "records")
}

// UnknownBound returns the bound of a metric that can only be determined by simulation.
func UnknownBound(metric, unit string) Bound {
	return Bound{Metric: metric, Unit: unit, None: needsRunReason, Terms: []Term{}}
}

const needsRunReason = "use `kafkasim run` to find out"

func unknownTerm(subject string) Term { return UnknownTerm(subject, needsRunReason) }

// UnknownTerm returns a term that makes its bound unknown for the given reason.
func UnknownTerm(subject, reason string) Term {
	return Term{Name: "no bound", Of: subject, Formula: "not calculated", Inputs: []Input{}, None: reason}
}

// A FaultEpisode is one server fault, or several overlapping ones, together with the time at which
// all replicas are back in sync.
type FaultEpisode struct {
	Faults []FaultRef `json:"faults"`
	InSync float64    `json:"in_sync"` // time in seconds at which all replicas are back in sync
}

// FaultEpisodes returns the separate fault episodes of a scenario, or nil if it has fewer than two.
func FaultEpisodes(spec *scenario.Spec) (episodes []FaultEpisode) {
	if len(spec.Topics) == 0 {
		return nil
	}
	faults := replicaFaultsOf(spec, 0)
	if len(faults) < 2 {
		return nil
	}
	for _, rf := range faults {
		p := FaultEpisode{InSync: min(rf.InSyncAt, spec.Duration+spec.Drain).Seconds()}
		for i := range spec.Faults {
			if f := &spec.Faults[i]; f.Kind.AffectsServers() && rf.StartAt <= f.At && f.At < rf.InSyncAt {
				p.Faults = append(p.Faults, FaultRef{f.Kind.String(), f.At.Seconds()})
			}
		}
		episodes = append(episodes, p)
	}
	return episodes
}

// A topicProducer is a producer paired with one topic that it writes to. The producer may belong to
// a consumer group that forwards records.
type topicProducer struct {
	*scenario.Producer
	topicIndex int
}

func topicProducersOf(spec *scenario.Spec) []topicProducer {
	var all []topicProducer
	for i := range spec.Producers {
		p := &spec.Producers[i]
		for _, t := range p.TopicIndexes() {
			all = append(all, topicProducer{p, t})
		}
		if p.Standby != nil {
			all = append(all, topicProducer{p, p.Standby.Topic})
		}
	}
	for i := range spec.Groups {
		if g := &spec.Groups[i]; g.Writer != nil {
			all = append(all, topicProducer{clientrules.WithUnlimitedRetries(g.Writer), *g.Forward})
		} else if f := g.Processing.Failing; f != nil && f.Writer != nil {
			// Assume that the retry topic has the same settings as f.Writer.Topic.
			all = append(all, topicProducer{clientrules.WithUnlimitedRetries(f.Writer), f.Writer.Topic})
		}
	}
	return all
}

// avoidsDuplicates reports whether the producer's retries never write a record twice. An idempotent
// producer qualifies only if it never abandons a batch, because that resets its sequence numbers.
func (tp *topicProducer) avoidsDuplicates(faultFree bool) bool {
	p := producerTraitsOf(tp.Producer)
	c := &tp.Config
	retriesIndefinitely := c.Retries >= math.MaxInt32 && (c.DeliveryTimeout == scenario.Forever ||
		(faultFree && !c.Quota.LimitsProducers() && c.DeliveryTimeout >= time.Minute))
	return retryGuarantees(&p)[0].Level > 0 && (retriesIndefinitely || !c.Idempotence)
}

// groupsNeverSkip reports whether every consumer group resumes without skipping records under all
// faults of the scenario.
func groupsNeverSkip(spec *scenario.Spec) bool {
	if slices.ContainsFunc(spec.Faults, func(f scenario.Fault) bool { return f.Switch != nil }) {
		return false
	}
	for i := range spec.Groups {
		if MaySkipRecords(&spec.Groups[i]) {
			return false
		}
		for _, t := range spec.Groups[i].Topics {
			for _, rf := range replicaFaultsOf(spec, t) {
				if !rf.preservesAckedInScenario(spec, t, scenario.AcksAll) {
					return false
				}
			}
		}
	}
	return true
}

// MaySkipRecords reports whether a group's settings let it skip records of a log that is intact.
func MaySkipRecords(group *scenario.Group) bool {
	g := groupTraitsOf(group)
	f := group.Processing.Failing
	return commitGuarantee(&g).Level == 0 || !g.resetEarliest ||
		(f != nil && (f.Then == scenario.SkipRecord || f.Last == scenario.SkipRecord))
}

// produceStallTerm bounds how long a partition rejects writes after a broker crashes or stops: until new
// leaders are elected and clients have refreshed their metadata. The term is unknown for a paused
// broker, because no simple sum gives the time that clients wait for an unresponsive broker.
func (tp *topicProducer) produceStallTerm(spec *scenario.Spec) Term {
	t := &spec.Topics[tp.topicIndex]
	c := &tp.Config
	if c.Transactional {
		return UnknownTerm(tp.Name,
			"transactions are outside the formula, because they also wait for their coordinator")
	}
	longest := unknownTerm(tp.Name)
	requiredReplicas := 1
	if c.Acks == scenario.AcksAll {
		requiredReplicas = t.EffectiveMinISR()
	}
	for _, rf := range replicaFaultsOf(spec, tp.topicIndex) {
		if rf.Kind == scenario.BrokerPause || !rf.isSingleBrokerOutage(spec, t) ||
			t.ReplicationFactor-1 < requiredReplicas || c.Quota.LimitsProducers() {
			return unknownTerm(tp.Name)
		}
		in := append(
			failoverDelays(spec, t.Cluster),
			DurationInput(
				"client metadata refresh and backoff",
				2*max(c.MetadataMinAge, c.RetryBackoff, c.RetryBackoffMax),
			),
			DurationInput(tp.Vocabulary().Cite("linger.ms"), c.Linger),
			DurationInput("produce request", maxProtocolStepTime),
		)
		in = append(in, tp.leaderSearchDelays()...)
		if sum := sumInputs(in); sum > longest.Result {
			longest = Term{
				Name:    "leader failover and client recovery",
				Of:      tp.Name,
				Fault:   rf.faultRef(),
				Formula: "the sum of these delays",
				Inputs:  in,
				Result:  sum,
			}
		}
	}
	return longest
}

// leaderSearchDelays returns the delays that some libraries add before they look for a new leader.
func (tp *topicProducer) leaderSearchDelays() []Input {
	c := &tp.Config
	rules := clientrules.ProducerOf(tp.Client)
	reconnect := DurationInput(tp.Vocabulary().Cite("reconnect.backoff.max.ms"), c.ReconnectBackoffMax)
	switch {
	case rules.ScansForTimeouts:
		return []Input{DurationInput("two scans for unreachable leaders", 2*producer.ScanInterval), reconnect}
	case rules.OnlyOnTimer: // The first refresh may go to the failed broker.
		return []Input{DurationInput("two periodic metadata refreshes", 2*min(c.MetadataMaxAge, scenario.Forever/2))}
	case rules.Reconnect == clientrules.BackOffPerFailure:
		// If a refresh still names the failed leader, only the next failed connection attempt triggers another
		// (NetworkClient.DefaultMetadataUpdater.handleServerDisconnect).
		return []Input{reconnect}
	}
	return nil
}

// isSingleBrokerOutage reports whether the fault stops exactly one broker, without data loss, while
// the controllers keep their majority.
func (rf *ReplicaFault) isSingleBrokerOutage(spec *scenario.Spec, t *scenario.Topic) bool {
	c := clusterTraitsOf(&spec.Clusters[t.Cluster])
	return !rf.IsCompound && !rf.DestroysData && rf.StoppedBrokerCount == 1 && c.maxBrokersDown > 0
}

func (rf *ReplicaFault) faultRef() *FaultRef {
	return &FaultRef{rf.Kind.String(), rf.StartAt.Seconds()}
}

// leaderlessTimeTerms returns the terms of the upper bound on leaderless time, which is the time
// for which partitions have a leader whose process is down.
func leaderlessTimeTerms(spec *scenario.Spec) (terms []Term) {
	for i := range spec.Topics {
		t := &spec.Topics[i]
		for _, rf := range replicaFaultsOf(spec, i) {
			if !rf.isSingleBrokerOutage(spec, t) || t.ReplicationFactor == 1 {
				return []Term{unknownTerm(t.Name)}
			}
			if rf.Kind == scenario.BrokerPause ||
				(rf.Kind == scenario.BrokerStop && spec.Clusters[t.Cluster].Config.ControlledShutdown) {
				continue
			}
			in := failoverDelays(spec, t.Cluster)
			partitionsLed := float64(maxLeadersPerBroker(&spec.Clusters[t.Cluster], t))
			terms = append(terms, Term{
				Name:    "leader failover",
				Of:      t.Name,
				Fault:   rf.faultRef(),
				Formula: "partitions led by a broker × the sum of these delays",
				Inputs:  append([]Input{{"partitions", partitionsLed, ""}}, in...),
				Result:  partitionsLed * sumInputs(in),
			})
		}
	}
	return terms
}

// maxProtocolStepTime is the assumed maximum duration of one protocol step that no fault delays.
// Examples are answering a request, or committing a metadata record and propagating it to every
// broker.
const maxProtocolStepTime = time.Second

// failoverDelays returns the delays that add up to the time for which a crashed broker is still
// considered a leader.
//
// Source: kafka.md A.8 (ReplicationControlManager.maybeFenceOneStaleBroker), A.12.
func failoverDelays(spec *scenario.Spec, cluster int) []Input {
	c := &spec.Clusters[cluster]
	b := &c.Config
	partitions := c.Config.OffsetsPartitions + spec.TotalPartitions()
	in := []Input{
		DurationInput(c.SessionTimeoutSetting(), b.SessionTimeout),
		DurationInput("check for expired sessions", controller.StaleBrokerCheckPeriod(b.SessionTimeout)),
		DurationInput("metadata commit and propagation", maxProtocolStepTime),
		DurationInput("leader change for each partition", time.Duration(partitions)*10*time.Millisecond),
	}
	// Add a controller election, because in combined mode the crashed broker may be the active controller.
	if c.Controllers == 0 {
		in = append(in, DurationInput("controller failover", 3*b.QuorumFetchTimeout+4*b.QuorumElectionTimeout))
	}
	return in
}

// DurationInput returns an input in seconds.
func DurationInput(name string, d time.Duration) Input { return Input{name, d.Seconds(), "s"} }

func sumInputs(inputs []Input) float64 {
	sum := 0.0
	for i := range inputs {
		sum += inputs[i].Value
	}
	return sum
}
