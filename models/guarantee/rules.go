package guarantee

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// writeGuaranteesFor returns the durability and availability guarantees for writes to a topic with
// the given acks.
func writeGuaranteesFor(acks scenario.Acks, t *topicTraits, c *clusterTraits) []Guarantee {
	acked := ackedReplicasGuarantee(acks, t)
	all := []Guarantee{acked, brokerOutageGuarantee(acks, t, c), rackOutageGuarantee(acks, t, c)}
	if acks == scenario.AcksNone {
		return all // Omit the durability guarantees, because with acks=0 no record is acknowledged.
	}
	return append(all, rackLossGuarantee(&acked, t, c), powerLossGuarantee(&acked, t, c))
}

// ackedReplicasGuarantee returns the guarantee on how many replicas have a record when it is
// acknowledged. acks=all waits for the whole ISR, which may have shrunk to min.insync.replicas.
// With acks=1 the leader responds once the record is in its own log, and with acks=0 there is no
// response.
//
// Source: kafka.md A.6 (core/.../cluster/Partition.scala, appendRecordsToLeader,
// checkEnoughReplicasReachOffset).
func ackedReplicasGuarantee(acks scenario.Acks, t *topicTraits) Guarantee {
	g := Guarantee{Kind: AckedReplicas, Settings: []string{acksSetting(acks)}}
	switch acks {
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
	if g.Words = "an acknowledged record may have only 1 replica, and is lost if that broker fails"; g.Level > 1 {
		g.Words = fmt.Sprintf("an acknowledged record has at least %d replicas, so it survives the permanent loss of %s", g.Level, format.Count(g.Level-1, "broker"))
	}
	return g
}

// rackLossGuarantee returns the guarantee on how many racks can be lost permanently without losing
// an acknowledged record. The lost racks together must hold fewer replicas than such a record is
// certain to have.
func rackLossGuarantee(acked *Guarantee, t *topicTraits, c *clusterTraits) Guarantee {
	g := Guarantee{Kind: RackLossTolerance, Words: "losing a rack may lose acknowledged records", Settings: acked.Settings}
	if acked.Level < 2 {
		return g
	}
	g.Level, g.Settings = t.maxRacksHoldingLessThanMinISR, append(slices.Clone(acked.Settings), placementSettings(t, c)...)
	switch {
	case len(c.brokersPerRack) == 0:
		g.Words = noRacksText
	case g.Level > 0:
		g.Words = fmt.Sprintf("acknowledged records survive the permanent loss of %s", format.Count(g.Level, "rack"))
	}
	return g
}

const noRacksText = "the brokers have no racks, so all replicas may be in the same rack"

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
func brokerOutageGuarantee(acks scenario.Acks, t *topicTraits, c *clusterTraits) Guarantee {
	g := Guarantee{Kind: BrokerOutageTolerance, Level: t.replicationFactor - 1, Settings: []string{acksSetting(acks), replicationFactorSetting(t)}}
	if acks == scenario.AcksAll {
		g.Level = t.replicationFactor - t.effectiveMinISR()
		g.Settings = append(g.Settings, minISRSetting(t))
	}
	return finishOutageGuarantee(g, c.maxBrokersDown, "broker", c)
}

// rackOutageGuarantee returns the guarantee on how many racks can be down while writes are
// acknowledged.
func rackOutageGuarantee(acks scenario.Acks, t *topicTraits, c *clusterTraits) Guarantee {
	g := Guarantee{Kind: RackOutageTolerance, Level: t.maxRacksDownKeepingOneReplica, Settings: []string{acksSetting(acks)}}
	if acks == scenario.AcksAll {
		g.Level = t.maxRacksDownKeepingMinISR
		g.Settings = append(g.Settings, minISRSetting(t))
	}
	g.Settings = append(g.Settings, placementSettings(t, c)...)
	if len(c.brokersPerRack) == 0 {
		g.Words = noRacksText
		return g
	}
	return finishOutageGuarantee(g, c.maxRacksDown, "rack", c)
}

// finishOutageGuarantee caps the level of g at the number of failures that the controller quorum
// tolerates, and fills in the description. noun is "broker" or "rack".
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
		g.Words = fmt.Sprintf("losing a %s may break the controller quorum, which stops leader elections and writes", noun)
	default:
		g.Words = fmt.Sprintf("while a %s is down, writes stop on the partitions that have a replica there", noun)
	}
	return g
}

// powerLossGuarantee returns the guarantee on whether one machine's memory may hold the only
// replica of an acknowledged record. Kafka leaves flushing to the operating system unless
// flush.messages is 1. Without eligible leader replicas (ELR), the last ISR member becomes leader
// again after a power loss even if it lost records (level 1).
//
// Source: kafka.md A.9, A.11; KIP-966, "last replica standing".
func powerLossGuarantee(acked *Guarantee, t *topicTraits, c *clusterTraits) Guarantee {
	g := Guarantee{Kind: PowerLossSafety, Settings: acked.Settings}
	const elr = "eligible_leader_replicas=%t"
	switch {
	case acked.Level > 0 && t.flushesEachRecord:
		g.Level, g.Settings = 2, []string{"flush.messages=1"}
	case acked.Level < 2:
		g.Words = "a power failure may lose acknowledged records whose only replica is not yet flushed to disk"
		return g
	case !c.hasEligibleLeaderReplicas:
		g.Level, g.Settings = 1, []string{fmt.Sprintf(elr, false)}
		g.Words = "the last in-sync replica may lose its newest records in a power failure and still become leader"
		return g
	default:
		g.Level, g.Settings = 2, append(slices.Clone(acked.Settings), fmt.Sprintf(elr, true))
	}
	g.Words = "acknowledged records survive a power failure on one machine"
	return g
}

// electionGuarantee returns the guarantee on whether a broker that lacks committed records can
// become leader when no in-sync replica is left.
//
// Source: kafka.md A.8 (metadata/.../controller/PartitionChangeBuilder.java, electAnyLeader).
func electionGuarantee(t *topicTraits) Guarantee {
	g := Guarantee{Kind: CleanElections, Settings: []string{fmt.Sprintf("unclean.leader.election.enable=%t", t.uncleanElection)}}
	if t.uncleanElection {
		g.Words = "if no in-sync replica is left, an out-of-sync replica may become leader and lose acknowledged records"
		return g
	}
	g.Level, g.Words = 1, "the elected leader has all committed records, unless every replica has crashed"
	return g
}

// producerTraits holds the properties of a producer that guarantees depend on.
type producerTraits struct {
	acks        scenario.Acks
	idempotence bool
	canRetry    bool
	maxInFlight int
	// resendsToNewLeader is true for librdkafka. It resends after a leadership error even with
	// retries=0, and does not wait for the old leader's response before it writes to the new one.
	resendsToNewLeader bool
	retriesEachSend    bool // later records overtake a retry, whatever maxInFlight is
}

func producerTraitsOf(p *scenario.Producer) producerTraits {
	rules := clientrules.ProducerOf(p.Client)
	return producerTraits{
		acks: p.Config.Acks, idempotence: p.Config.Idempotence, canRetry: p.Config.Retries > 0, maxInFlight: p.Config.MaxInFlight,
		resendsToNewLeader: rules.ResendsToNewLeader, retriesEachSend: rules.RetriesEachSend,
	}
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
	noDuplicates, order := Guarantee{Kind: NoDuplicates, Level: 1}, Guarantee{Kind: OrderedRetries, Level: 1}
	noDuplicates.Words, order.Words = "retries never duplicate a record", "retries never reorder the records of a partition"
	switch {
	case p.idempotence:
		noDuplicates.Settings = []string{"enable.idempotence=true"}
	case p.acks == scenario.AcksNone:
		noDuplicates.Settings = []string{acksSetting(p.acks)}
	case !p.canRetry && !p.resendsToNewLeader:
		noDuplicates.Settings = []string{"retries=0"}
	default:
		noDuplicates.Level, noDuplicates.Words = 0, "a retry may duplicate a record"
		noDuplicates.Settings = []string{"enable.idempotence=false"}
		if p.acks != scenario.AcksAll {
			noDuplicates.Settings = []string{acksSetting(p.acks)}
		}
	}
	order.Settings = noDuplicates.Settings
	if p.acks == scenario.AcksNone || p.retriesEachSend && p.idempotence { // A send that found no connection has no sequence number yet.
		order.Level, order.Words = 0, "a reconnect may reorder records"
	}
	if noDuplicates.Level == 0 {
		order.Settings = append(slices.Clone(noDuplicates.Settings), fmt.Sprintf("max.in.flight.requests.per.connection=%d", p.maxInFlight))
		if p.maxInFlight > 1 || p.resendsToNewLeader || p.retriesEachSend {
			order.Level, order.Words = 0, "a retry may reorder records"
		}
	}
	return []Guarantee{noDuplicates, order}
}

// groupTraits holds the properties of a consumer group that guarantees depend on.
type groupTraits struct {
	commitMode               scenario.CommitMode
	client                   scenario.Client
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
	out := groupTraits{commitMode: g.CommitTiming(), client: g.Client, delivery: g.Delivery, commitInterval: c.AutoCommitInterval, resetEarliest: c.ResetEarliest, resetNone: c.ResetNone, resetDuration: c.ResetDuration}
	out.storesOffsetsEarly = g.StoresOffsetsBeforeProcessing()
	out.isLibraryDefault = g.SkipsRecordsByDefault() && !g.Config.Librdkafka.AutoOffsetStore
	out.deliveryLimit = c.Share.DeliveryLimit
	if g.State != nil {
		out.isStateful, out.commitInterval = true, g.State.Checkpoint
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
		out.Level, out.Words = 0, fmt.Sprintf("records are processed in any order, and a record is skipped after %d deliveries without an acknowledgement", g.deliveryLimit)
		out.Settings = []string{"protocol=share", fmt.Sprintf("share.delivery.count.limit=%d", g.deliveryLimit)}
	case g.isStateful:
		out.Words = fmt.Sprintf(repeats, "checkpoint", format.Duration(g.commitInterval))
		out.Settings = []string{"checkpoint=" + format.Duration(g.commitInterval)}
	case g.delivery == scenario.ExactlyOnce:
		out.Level, out.Words = 3, "if a consumer crashes, its uncommitted output is discarded and the work is repeated, so no record is skipped or duplicated"
		out.Settings = []string{"delivery=exactly_once"}
	case g.isLibraryDefault:
		out.Level, out.Words = 0, "if a consumer crashes, the records that it is processing may be skipped, because "+g.client.Name()+
			" can commit them first"
		out.Settings = []string{"client=" + g.client.Name()}
	case g.commitMode == scenario.CommitBeforeProcessing:
		out.Level, out.Words = 0, "if a consumer crashes, the records that it has fetched but not processed are skipped"
		if out.Settings = []string{"commit=before_processing"}; g.delivery == scenario.AtMostOnce {
			out.Settings = []string{"delivery=at_most_once"}
		}
	case g.storesOffsetsEarly:
		out.Level, out.Words = 0, "if a consumer crashes, the records that it is processing may be skipped, because librdkafka commits them in the background"
		out.Settings = []string{"enable.auto.offset.store=true"}
	case g.commitMode == scenario.CommitAfterEachPoll:
		out.Level, out.Words = 2, "if a consumer crashes, the records of its last poll are processed again, and no record is skipped"
		out.Settings = []string{"commit=after_each_poll"}
	default:
		out.Words = fmt.Sprintf(repeats, "commit", format.Duration(g.commitInterval))
		out.Settings = []string{"commit=after_processing", fmt.Sprintf("auto.commit.interval.ms=%d", g.commitInterval.Milliseconds())}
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
		reset, out.Words = "earliest", "a partition without a committed offset is read from the beginning"
	case g.resetNone:
		reset, out.Words = "none", "without a committed offset, the consumer stops with an error and skips nothing"
	case g.resetDuration > 0:
		out.Level, reset = 1, "by_duration"
		out.Words = fmt.Sprintf("in a partition without a committed offset, records older than %s are skipped", format.Duration(g.resetDuration))
	default:
		out.Level, reset = 0, "latest"
		out.Words = "in a partition without a committed offset, such as a new one, existing records are skipped"
	}
	out.Settings = []string{"auto.offset.reset=" + reset}
	if g.deliveryLimit > 0 {
		out.Settings[0] = "share." + out.Settings[0]
	}
	return out
}

func acksSetting(acks scenario.Acks) string {
	switch acks {
	case scenario.AcksNone:
		return "acks=0"
	case scenario.AcksLeader:
		return "acks=1"
	case scenario.AcksAll:
	}
	return "acks=all"
}

func minISRSetting(t *topicTraits) string { return fmt.Sprintf("min.insync.replicas=%d", t.minISR) }
func replicationFactorSetting(t *topicTraits) string {
	return fmt.Sprintf("replication_factor=%d", t.replicationFactor)
}
