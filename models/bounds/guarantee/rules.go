package guarantee

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// writeGuaranteesFor returns the durability and availability guarantees for writes to a topic with
// a producer's acks.
func writeGuaranteesFor(p *producerTraits, t *topicTraits, c *clusterTraits) []Guarantee {
	acked := ackedReplicasGuarantee(p, t)
	all := []Guarantee{
		withLastReplicaException(acked, acked.Level > 1, t, c),
		brokerOutageGuarantee(p, t, c),
		rackOutageGuarantee(p, t, c),
	}
	if p.acks == scenario.AcksNone {
		return all // Omit the durability guarantees, because with acks=0 no record is acknowledged.
	}
	racks := rackLossGuarantee(&acked, t, c)
	return append(all, withLastReplicaException(racks, racks.Level > 0, t, c), powerLossGuarantee(p, t, c))
}

// withLastReplicaException adds the exception to a promise that records survive the loss of a replica.
// Without eligible leader replicas, only the last member of an ISR can lead again. If it returns without
// its records, the other replicas truncate theirs. An unclean election has the same effect.
//
// Source: KIP-966, "last replica standing".
func withLastReplicaException(g Guarantee, promisesSurvival bool, t *topicTraits, c *clusterTraits) Guarantee {
	if !promisesSurvival {
		return g
	}
	g.Unless = "it has the last in-sync replica"
	if c.hasEligibleLeaderReplicas { // An unclean shutdown ends a replica's eligibility.
		g.Unless = "the other in-sync and eligible replicas crash too"
	}
	if t.uncleanElection {
		g.Unless += " or an election is unclean"
	}
	g.Words += ", unless " + g.Unless
	return g
}

// ackedReplicasGuarantee returns the guarantee on how many replicas have a record when it is
// acknowledged. acks=all waits for the whole ISR, which may have shrunk to min.insync.replicas.
// With acks=1 the leader responds once the record is in its own log, and with acks=0 there is no
// response.
//
// Source: kafka.md A.6 (core/.../cluster/Partition.scala, appendRecordsToLeader,
// checkEnoughReplicasReachOffset).
func ackedReplicasGuarantee(p *producerTraits, t *topicTraits) Guarantee {
	g := Guarantee{Kind: AckedReplicas, Settings: []string{p.acksSetting()}}
	switch p.acks {
	case scenario.AcksNone:
		g.Words = "records are not acknowledged, so they can be silently lost in transit"
		return g
	case scenario.AcksLeader:
		g.Level = 1
	case scenario.AcksAll:
		g.Level = t.effectiveMinISR()
		g.Settings = append(g.Settings, minISRSetting(t))
		if t.minISR > t.replicationFactor {
			g.Settings = append(g.Settings, replicationFactorSetting(t))
		}
	}
	g.Words = "an acknowledged record may have only 1 replica, and is lost if that broker fails"
	if g.Level > 1 {
		g.Words = fmt.Sprintf(
			"an acknowledged record has at least %d replicas, so it survives the permanent loss of %s",
			g.Level, format.Count(g.Level-1, "broker"),
		)
	}
	return g
}

// rackLossGuarantee returns the guarantee on how many racks can be lost permanently without losing
// an acknowledged record. The lost racks together must hold fewer replicas than such a record is
// certain to have.
func rackLossGuarantee(acked *Guarantee, t *topicTraits, c *clusterTraits) Guarantee {
	g := Guarantee{
		Kind: RackLossTolerance, Words: "losing a " + c.rackNoun + " may lose acknowledged records",
		Settings: acked.Settings,
	}
	if acked.Level < 2 {
		return g
	}
	g.Level = t.maxRacksHoldingLessThanMinISR
	g.Settings = append(slices.Clone(acked.Settings), placementSettings(t, c)...)
	switch {
	case len(c.brokersPerRack) == 0:
		g.Words = describeMissingRacks(c.rackNoun)
	case g.Level > 0:
		g.Words = "acknowledged records survive the permanent loss of " + format.Count(g.Level, c.rackNoun)
	}
	return g
}

func describeMissingRacks(noun string) string {
	return "the brokers have no " + noun + "s, so all replicas may be in the same " + noun
}

// placementSettings returns the settings that determine which racks hold a topic's replicas.
func placementSettings(t *topicTraits, c *clusterTraits) []string {
	switch {
	case len(c.brokersPerRack) == 0:
		return []string{"no racks"}
	case t.hasManualAssignment:
		return []string{"assignment"}
	}
	return []string{replicationFactorSetting(t), fmt.Sprintf("racks=%d", len(c.brokersPerRack))}
}

// brokerOutageGuarantee returns the guarantee on how many brokers can be down while writes are
// acknowledged, assuming that the others are in sync. The remaining brokers must hold the replicas
// that acks requires, and the controllers must keep the majority that leader elections need.
//
// Source: kafka.md A.6, A.8, A.12.
func brokerOutageGuarantee(p *producerTraits, t *topicTraits, c *clusterTraits) Guarantee {
	g := Guarantee{
		Kind:     BrokerOutageTolerance,
		Level:    t.replicationFactor - 1,
		Settings: []string{p.acksSetting(), replicationFactorSetting(t)},
	}
	if p.acks == scenario.AcksAll {
		g.Level = t.replicationFactor - t.effectiveMinISR()
		g.Settings = append(g.Settings, minISRSetting(t))
	}
	return finishOutageGuarantee(g, c.maxBrokersDown, "broker", c)
}

// rackOutageGuarantee returns the guarantee on how many racks can be down while writes are
// acknowledged.
func rackOutageGuarantee(p *producerTraits, t *topicTraits, c *clusterTraits) Guarantee {
	g := Guarantee{
		Kind: RackOutageTolerance, Level: t.maxRacksDownKeepingOneReplica, Settings: []string{p.acksSetting()},
	}
	if p.acks == scenario.AcksAll {
		g.Level = t.maxRacksDownKeepingMinISR
		g.Settings = append(g.Settings, minISRSetting(t))
	}
	g.Settings = append(g.Settings, placementSettings(t, c)...)
	if len(c.brokersPerRack) == 0 {
		g.Words = describeMissingRacks(c.rackNoun)
		return g
	}
	return finishOutageGuarantee(g, c.maxRacksDown, c.rackNoun, c)
}

// finishOutageGuarantee caps the level of g at the number of failures that the controller quorum
// tolerates, and fills in the description. noun is "broker", "rack" or "zone".
func finishOutageGuarantee(g Guarantee, quorumTolerance int, noun string, c *clusterTraits) Guarantee {
	limited := quorumTolerance < g.Level
	if limited {
		g.Level = quorumTolerance
		g.Settings = []string{fmt.Sprintf("controllers=%d", c.dedicatedControllerCount)}
	}
	switch {
	case g.Level > 0:
		g.Words = fmt.Sprintf("writes continue while %s down", format.CountIsOrAre(g.Level, noun))
	case limited:
		g.Words = fmt.Sprintf("losing a %s may break the controller quorum, which stops leader elections and writes",
			noun)
	default:
		g.Words = fmt.Sprintf("while a %s is down, writes stop on the partitions that have a replica there", noun)
	}
	return g
}

// powerLossGuarantee returns the guarantee on whether acknowledged records survive a power failure of the leader's
// machine. Level 1 means that only eligible leader replicas are missing.
func powerLossGuarantee(p *producerTraits, t *topicTraits, c *clusterTraits) Guarantee {
	g := Guarantee{Kind: PowerLossSafety, Settings: ackedReplicasGuarantee(p, t).Settings}
	switch {
	case !survivesPowerLoss(p.acks, t, true):
		g.Words = "a power failure may lose acknowledged records whose only replica is not yet flushed to disk"
		if t.flushesEachRecord {
			g.Words = "after a power failure, a follower that lacks acknowledged records may become leader"
		}
		return g
	case !survivesPowerLoss(p.acks, t, c.hasEligibleLeaderReplicas):
		g.Level = 1
		g.Settings = []string{"eligible_leader_replicas=false"}
		g.Words = "the last in-sync replica may lose its newest records in a power failure and still become leader"
		return g
	}
	g.Level = 2
	g.Words = "acknowledged records survive a power failure on one machine"
	if !t.flushesEachRecord {
		g.Settings = append(g.Settings, "eligible_leader_replicas=true")
		return withLastReplicaException(g, true, t, c)
	}
	g.Settings = []string{p.acksSetting(), "flush.messages=1"}
	if t.uncleanElection && t.replicationFactor > 1 {
		g.Unless = "an election is unclean"
		g.Words += ", unless " + g.Unless
	}
	return g
}

// survivesPowerLoss applies the rule of the bounds to a leader that loses power. Kafka leaves flushing to the
// operating system unless flush.messages is 1. Even then, the old leader truncates what its successor lacks.
//
// Source: kafka.md A.9, A.11.
func survivesPowerLoss(acks scenario.Acks, t *topicTraits, hasELR bool) bool {
	if t.replicationFactor == 1 { // A single replica has no successor.
		return t.flushesEachRecord
	}
	fault := ReplicaFault{
		Kind: scenario.MachineLoss, StoppedReplicaCount: 1, MayAffectLeader: true, DestroysData: !t.flushesEachRecord,
	}
	topic := scenario.Topic{ReplicationFactor: t.replicationFactor}
	topic.Config.MinInsyncReplicas = t.minISR
	return fault.PreservesAcked(acks, &topic, &scenario.Cluster{ELR: hasELR})
}

// electionGuarantee returns the guarantee on whether a broker that lacks committed records can
// become leader. Once all electable replicas have failed, Kafka elects the last leader again, whatever it has lost.
//
// Source: kafka.md A.8 (metadata/.../controller/PartitionChangeBuilder.java, electAnyLeader).
func electionGuarantee(t *topicTraits, c *clusterTraits) Guarantee {
	g := Guarantee{
		Kind: CleanElections, Settings: []string{fmt.Sprintf("unclean.leader.election.enable=%t", t.uncleanElection)},
	}
	if t.uncleanElection {
		g.Words = "if no in-sync replica is left, an out-of-sync replica may become leader and lose " +
			"acknowledged records"
		return g
	}
	electable := "in-sync"
	if c.hasEligibleLeaderReplicas {
		electable = "in-sync and eligible"
	}
	fewest := minElectableReplicas(c.hasEligibleLeaderReplicas, t.effectiveMinISR())
	g.Level = 1
	g.Unless = fmt.Sprintf("all %s replicas fail, which may be only %s", electable, format.Count(fewest, "broker"))
	g.Words = "the elected leader has all committed records, unless " + g.Unless
	return g
}

// producerTraits holds the properties of a producer that guarantees depend on.
type producerTraits struct {
	names       kafkaconfig.Vocabulary // see namesOf
	acks        scenario.Acks
	idempotence bool
	canRetry    bool
	maxInFlight int
	// resendsToNewLeader is true for librdkafka. It resends after a leadership error even with
	// retries=0, and does not wait for the old leader's response before it writes to the new one.
	resendsToNewLeader bool
	retriesEachSend    bool // later records overtake a retry, whatever maxInFlight is
	// relaysAgain is true for the relay of an outbox that can send a record again although it is in
	// the log. A transactional relay stores its position with each commit. With acks=0, a record
	// leaves the outbox when it is sent.
	relaysAgain bool
}

func producerTraitsOf(p *scenario.Producer) producerTraits {
	rules := clientrules.ProducerOf(p.Client)
	return producerTraits{
		names:              namesOf(p.Vocabulary()),
		acks:               p.Config.Acks,
		idempotence:        p.Config.Idempotence,
		canRetry:           p.Config.Retries > 0,
		maxInFlight:        p.Config.MaxInFlight,
		resendsToNewLeader: rules.ResendsToNewLeader,
		retriesEachSend:    rules.RetriesEachSend,
		relaysAgain: p.HasOutbox && !p.Config.Transactional &&
			(p.Config.Acks != scenario.AcksNone || p.CheckpointInterval > 0),
	}
}

// namesOf returns the zero value for the libraries that use Kafka's names, so that their clients can have equal traits.
func namesOf(v kafkaconfig.Vocabulary) kafkaconfig.Vocabulary {
	if !v.Library.HasOwnNames() {
		return kafkaconfig.Vocabulary{}
	}
	return v
}

// cite returns a setting of the Java client as a library writes it. If the library lacks it, the guarantee follows
// from the choice of the library.
func cite(names kafkaconfig.Vocabulary, javaName, value string) string {
	if names.Lacks(javaName) {
		return "client=" + names.Library.Name()
	}
	return names.Cite(javaName + "=" + value)
}

// retryGuarantees returns the guarantees on whether retries can duplicate or reorder records. A
// broker recognizes the batches of an idempotent producer by their sequence numbers. Other
// producers may resend a batch that is already in the log, and with several requests in flight a
// later batch may overtake it. Any acks other than all turns idempotence off in the Java client;
// franz-go requires it to be turned off and then keeps one request in flight. With acks=0 there is
// no response that could trigger a retry, but a blocked write times out, and the broker may then read
// the old connection and the new one at the same time.
//
// Source: kafka.md B.1, B.3 (ProducerConfig.java, postProcessAndValidateIdempotenceConfigs).
func retryGuarantees(p *producerTraits) []Guarantee {
	if p.relaysAgain { // Idempotence does not help, because the client takes each send for a new record.
		return []Guarantee{
			{
				Kind:     NoDuplicates,
				Words:    "after a crash or a failed send, the relay may duplicate a record",
				Settings: []string{"source=outbox"},
			},
			{
				Kind:     OrderedRetries,
				Words:    "later records may overtake a failed send that the relay repeats",
				Settings: []string{"source=outbox"},
			},
		}
	}
	const withoutRetries = "a failed send is not retried, so it is never duplicated"
	noDuplicates := Guarantee{Kind: NoDuplicates, Level: 1}
	order := Guarantee{Kind: OrderedRetries, Level: 1}
	noDuplicates.Words = "retries never duplicate a record"
	order.Words = "retries never reorder the records of a partition"
	switch {
	case p.idempotence:
		noDuplicates.Settings = []string{cite(p.names, "enable.idempotence", "true")}
	case p.acks == scenario.AcksNone:
		noDuplicates.Words = withoutRetries
		noDuplicates.Settings = []string{p.acksSetting()}
	case !p.canRetry && !p.resendsToNewLeader:
		noDuplicates.Words = withoutRetries
		noDuplicates.Settings = []string{cite(p.names, "retries", "0")}
	default:
		noDuplicates.Level = 0
		noDuplicates.Words = "a retry may duplicate a record"
		noDuplicates.Settings = []string{cite(p.names, "enable.idempotence", "false")}
		if p.acks != scenario.AcksAll {
			noDuplicates.Settings = []string{p.acksSetting()}
		}
	}
	order.Settings = noDuplicates.Settings
	// A send that found no connection has no sequence number yet.
	if p.acks == scenario.AcksNone || (p.retriesEachSend && p.idempotence) {
		order.Level = 0
		order.Words = "a reconnect may reorder records"
	}
	if noDuplicates.Level == 0 {
		order.Settings = slices.Compact(append(slices.Clone(noDuplicates.Settings),
			cite(p.names, "max.in.flight.requests.per.connection", strconv.Itoa(p.maxInFlight))))
		if p.maxInFlight > 1 || p.resendsToNewLeader || p.retriesEachSend {
			order.Level = 0
			order.Words = "a retry may reorder records"
		}
	}
	return []Guarantee{noDuplicates, order}
}

// groupTraits holds the properties of a consumer group that guarantees depend on.
type groupTraits struct {
	names                    kafkaconfig.Vocabulary // see namesOf
	commitMode               scenario.CommitMode
	isLibraryDefault         bool // whether the library commits early without a setting or code that asks for it
	delivery                 scenario.Delivery
	commitInterval           time.Duration // time between offset commits or state checkpoints
	storesOffsetsEarly       bool          // whether commits include records that are still being processed
	isStateful               bool
	resetEarliest, resetNone bool          // whether auto.offset.reset is "earliest" or "none", respectively
	resetDuration            time.Duration // duration given in auto.offset.reset=by_duration; 0 for other policies
	deliveryLimit            int           // share.delivery.count.limit; 0 for a consumer group
}

func groupTraitsOf(g *scenario.Group) groupTraits {
	c := &g.Config
	out := groupTraits{
		commitMode:     g.CommitTiming(),
		delivery:       g.Delivery,
		commitInterval: c.AutoCommitInterval,
		resetEarliest:  c.ResetEarliest,
		resetNone:      c.ResetNone,
		resetDuration:  c.ResetDuration,
	}
	out.storesOffsetsEarly = g.StoresOffsetsBeforeProcessing()
	out.isLibraryDefault = g.SkipsRecordsByDefault() && !g.Config.Librdkafka.AutoOffsetStore
	out.names = namesOf(g.Vocabulary())
	out.deliveryLimit = c.Share.DeliveryLimit
	// The library may defer the commit, but not until the record is processed.
	if g.Commit == scenario.CommitBeforeProcessing {
		out.commitMode = g.Commit
	}
	if g.State != nil {
		out.isStateful = true
		out.commitInterval = g.State.Checkpoint
	}
	return out
}

// commitGuarantee returns the guarantee on what a group skips or reprocesses when a consumer
// crashes. The next owner of a partition resumes from the last committed offset.
//
// Source: kafka.md C.3.
func commitGuarantee(g *groupTraits) Guarantee {
	out := Guarantee{Kind: NoSkippedRecords, Level: 1}
	repeats := "if a consumer crashes, its work since the last %s (up to %s) is repeated, and no record is skipped"
	switch {
	case g.deliveryLimit > 0:
		out.Level = 0
		out.Words = fmt.Sprintf("records are processed in any order, "+
			"and a record is skipped after %d deliveries without an acknowledgement", g.deliveryLimit)
		out.Settings = []string{"protocol=share", fmt.Sprintf("share.delivery.count.limit=%d", g.deliveryLimit)}
	case g.isStateful:
		out.Words = fmt.Sprintf(repeats, "checkpoint", format.Duration(g.commitInterval))
		out.Settings = []string{"checkpoint=" + format.Duration(g.commitInterval)}
	case g.delivery == scenario.ExactlyOnce:
		out.Level = 3
		out.Words = "if a consumer crashes, its uncommitted output is discarded and the work is repeated, " +
			"so no record is skipped or duplicated"
		out.Settings = []string{"delivery=exactly_once"}
	case g.isLibraryDefault:
		out.Level = 0
		out.Words = "if a consumer crashes, the records that it is processing may be skipped, because " +
			g.names.Library.Name() +
			" can commit them first"
		out.Settings = []string{"client=" + g.names.Library.Name()}
	case g.commitMode == scenario.CommitBeforeProcessing:
		out.Level = 0
		out.Words = "if a consumer crashes, the records that it has fetched but not processed are skipped"
		out.Settings = []string{"commit=before_processing"}
		if g.delivery == scenario.AtMostOnce {
			out.Settings = []string{"delivery=at_most_once"}
		}
	case g.storesOffsetsEarly:
		out.Level = 0
		out.Words = "if a consumer crashes, the records that it is processing may be skipped, " +
			"because librdkafka commits them in the background"
		out.Settings = []string{"enable.auto.offset.store=true"}
	case g.commitMode == scenario.CommitAfterEachPoll:
		out.Level = 2
		out.Words = "if a consumer crashes, the records of its last poll are processed again, and no record is skipped"
		out.Settings = []string{"commit=after_each_poll"}
	default:
		out.Words = fmt.Sprintf(repeats, "commit", format.Duration(g.commitInterval))
		out.Settings = []string{
			"commit=after_processing",
			cite(g.names, "auto.commit.interval.ms", strconv.FormatInt(g.commitInterval.Milliseconds(), 10)),
		}
	}
	return out
}

// offsetResetGuarantee returns the guarantee on what a group skips in a partition without a valid
// committed offset, because the partition is new, its offsets expired or its log was truncated.
//
// Source: kafka.md C.3 (KIP-1106 for by_duration).
func offsetResetGuarantee(g *groupTraits) Guarantee {
	out := Guarantee{Kind: OffsetReset, Level: 2}
	var reset string
	switch {
	case g.resetEarliest:
		reset = "earliest"
		out.Words = "a partition without a committed offset is read from the beginning"
	case g.resetNone:
		reset = "none"
		out.Words = "without a committed offset, the consumer stops with an error and skips nothing"
	case g.resetDuration > 0:
		out.Level = 1
		reset = "by_duration"
		out.Words = fmt.Sprintf("in a partition without a committed offset, records older than %s are skipped",
			format.Duration(g.resetDuration))
	default:
		out.Level = 0
		reset = "latest"
		out.Words = "in a partition without a committed offset, such as a new one, existing records are skipped"
	}
	out.Settings = []string{cite(g.names, "auto.offset.reset", reset)}
	if g.deliveryLimit > 0 {
		out.Settings[0] = "share." + out.Settings[0]
	}
	return out
}

func (p *producerTraits) acksSetting() string { return p.names.Cite(p.acks.Setting()) }

func minISRSetting(t *topicTraits) string { return fmt.Sprintf("min.insync.replicas=%d", t.minISR) }
func replicationFactorSetting(t *topicTraits) string {
	return fmt.Sprintf("replication_factor=%d", t.replicationFactor)
}
