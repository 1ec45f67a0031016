package limitations

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// conditions holds the properties of a scenario that determine which known inaccuracies of the flow
// model apply to it.
type conditions struct {
	Facts
	spec  *scenario.Spec
	query classify.Query

	mayLoseQuorum              bool
	stopsCombinedQuorum        bool // whether a clean stop of one combined node can take the controller quorum down
	hasProducers, hasConsumers bool // whether the scenario has any producer, and any consumer group

	hasBrokerFault         bool
	hasWriteStall          bool // some fault stalls writes: it is no clean shutdown, or it leaves too few replicas
	losesOnlyReplica       bool
	hasReassignment        bool
	hasReplicationThrottle bool // a reassignment has a replication throttle

	// whether any producer has no keys, acks=0, transactions, or traffic bursts
	hasKeylessProducer, hasAcksZeroProducer, hasTransactions, hasBursts bool

	// each flag is true if at least one consumer group has the named property
	hasRebalances, hasSlowDownstream, hasFastConsumers, hasLongPolls, hasOverloadedGroup, commitsEachPoll bool

	exceedsPollInterval bool // a slow_downstream fault makes a full poll take longer than max.poll.interval.ms
}

const (
	// fastConsumerTimePerRecord is the processing time per record below which a consumer keeps pace with a
	// producer that flushes its buffer. A Java producer sends about one 16 KB batch per millisecond
	// and partition.
	fastConsumerTimePerRecord = 500 * time.Microsecond
	// longPollThreshold is the processing time of a full poll above which the poll noticeably delays a
	// commit.
	longPollThreshold = time.Second
)

func newConditions(spec *scenario.Spec, facts *Facts) *conditions {
	c := &conditions{
		Facts: *facts, spec: spec, query: classify.Query{Spec: spec}, hasProducers: len(spec.Producers) > 0,
		hasConsumers: len(spec.Groups) > 0,
	}
	for i := range c.spec.Faults {
		c.addFault(c.spec, &c.spec.Faults[i])
		c.mayLoseQuorum = c.mayLoseQuorum || canLoseQuorum(c.spec, &c.spec.Faults[i])
	}
	for i := range c.spec.Producers {
		x := &c.spec.Producers[i]
		c.hasKeylessProducer = c.hasKeylessProducer || x.Keys.Count == 0
		c.hasAcksZeroProducer = c.hasAcksZeroProducer || x.Config.Acks == scenario.AcksNone
		c.hasTransactions = c.hasTransactions || x.Config.Transactional
		c.hasBursts = c.hasBursts || len(x.Rate.Bursts) > 0
	}
	for i := range c.spec.Groups {
		g := &c.spec.Groups[i]
		record := g.Processing.Time / time.Duration(max(1, g.Processing.Threads))
		c.hasRebalances = c.hasRebalances || g.Autoscaler != nil
		c.hasFastConsumers = c.hasFastConsumers || record <= fastConsumerTimePerRecord
		c.hasLongPolls = c.hasLongPolls ||
			record.Seconds()*float64(g.Config.MaxPollRecords) >= longPollThreshold.Seconds()
		c.hasOverloadedGroup = c.hasOverloadedGroup ||
			c.PeakInputRateByGroup[i]*record.Seconds() > float64(g.MaxMembers())
		c.commitsEachPoll = c.commitsEachPoll || g.CommitTiming() != scenario.CommitAfterProcessing
	}
	return c
}

func (c *conditions) addFault(spec *scenario.Spec, f *scenario.Fault) {
	c.hasRebalances = c.hasRebalances ||
		slices.ContainsFunc(spec.Groups, func(g scenario.Group) bool { return zones.StopsGroup(spec, f, &g) })
	if f.Move != nil {
		c.hasReassignment = true
		c.hasReplicationThrottle = c.hasReplicationThrottle ||
			f.Move.Throttle != scenario.Unthrottled
	}
	isCombinedController := classify.IsControllerFault(f) && spec.Clusters[f.Target.Cluster].Controllers == 0
	if !classify.IsPartitionFault(f) && !isCombinedController &&
		(!classify.IsBrokerFault(f.Kind) || f.Target.Kind == scenario.TargetGroupMember) {
		c.hasRebalances = c.hasRebalances || (f.Target.Kind == scenario.TargetGroupMember &&
			f.Kind != scenario.SlowDownstream) || f.Kind == scenario.NodeLoss
		if f.Kind == scenario.SlowDownstream {
			c.hasSlowDownstream = true
			c.exceedsPollInterval = c.exceedsPollInterval ||
				classify.IsEvictedBySlowdown(spec, &spec.Groups[f.Target.Group])
		}
		return
	}
	c.hasBrokerFault = true
	c.stopsCombinedQuorum = c.stopsCombinedQuorum || canStopCombinedQuorum(&spec.Clusters[f.Target.Cluster], f.Kind)
	c.hasWriteStall = c.hasWriteStall ||
		!slices.Contains([]scenario.FaultKind{
			scenario.BrokerStop, scenario.RollingRestart, scenario.ReplaceBroker,
		}, f.Kind)
	for i := range spec.Topics {
		t := &spec.Topics[i]
		c.hasWriteStall = c.hasWriteStall || t.ReplicationFactor == t.EffectiveMinISR()
		c.losesOnlyReplica = c.losesOnlyReplica || (t.ReplicationFactor == 1 && f.Kind.Traits().DestroysData)
	}
}

// canLoseQuorum reports whether a fault can stop a controller of a quorum that has none to spare.
func canLoseQuorum(spec *scenario.Spec, f *scenario.Fault) bool {
	c := &spec.Clusters[f.Target.Cluster]
	return c.VoterCount() < 3 && (classify.IsControllerFault(f) ||
		(classify.StopsBrokers(f) && (c.Controllers == 0 || f.Kind == scenario.RackLoss)))
}

// mayExpireWithoutQuorum reports whether enough controllers can be down for longer than a producer's delivery timeout.
func mayExpireWithoutQuorum(spec *scenario.Spec) bool {
	outages := 0
	for i := range spec.Faults {
		f := &spec.Faults[i]
		stopsController := classify.IsControllerFault(f) ||
			(classify.StopsBrokers(f) &&
				(spec.Clusters[f.Target.Cluster].Controllers == 0 || f.Kind == scenario.RackLoss))
		expires := func(p scenario.Producer) bool { return expiresIn(&p, f.Duration) }
		if !stopsController || !slices.ContainsFunc(spec.Producers, expires) {
			continue
		}
		outages++
		if outages > 1 || canLoseQuorum(spec, f) {
			return true
		}
	}
	return false
}

// canStopCombinedQuorum reports whether a fault cleanly stops a broker that the quorum may depend on.
func canStopCombinedQuorum(c *scenario.Cluster, kind scenario.FaultKind) bool {
	return c.Controllers == 0 && c.VoterCount() < 3 && (kind == scenario.BrokerStop || kind == scenario.RollingRestart)
}
