package guarantee

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// writes are what a producer may rely on that writes to a topic.
func writes(acks scenario.Acks, t *topic, c *cluster) []Guarantee {
	copies := acknowledged(acks, t)
	all := []Guarantee{copies, brokersAway(acks, t, c), racksAway(acks, t, c)}
	if acks == scenario.AcksNone {
		return all // nothing is acknowledged that could be kept
	}
	return append(all, racksLost(&copies, t, c), onDisk(&copies, t, c))
}

// acknowledged is how many copies a record has when it is acknowledged. acks=all waits for all of
// the ISR, which may have shrunk to min.insync.replicas; with acks=1 the leader answers when its own
// log has it, and with acks=0 nobody does.
//
// Source: kafka.md A.6 (core/.../cluster/Partition.scala, appendRecordsToLeader,
// checkEnoughReplicasReachOffset).
func acknowledged(acks scenario.Acks, t *topic) Guarantee {
	g := Guarantee{Kind: Copies, Settings: []string{acksSetting(acks)}}
	switch acks {
	case scenario.AcksNone:
		g.Words = "nobody says whether a record has arrived: what is lost on its way is lost unnoticed"
		return g
	case scenario.AcksLeader:
		g.Level = 1
	case scenario.AcksAll:
		g.Level = t.needs()
		g.Settings = append(g.Settings, minISRSetting(t))
		if t.minISR > t.copies {
			g.Settings = append(g.Settings, factorSetting(t))
		}
	}
	if g.Words = "a record may have 1 replica when it is acknowledged, and is lost with that broker"; g.Level > 1 {
		g.Words = fmt.Sprintf("at least %d replicas when a record is acknowledged, so that %s may be lost for good", g.Level, result.Counted(g.Level-1, "broker"))
	}
	return g
}

// racksLost is how many racks may be lost for good: so many as have fewer copies together than a
// record has for sure.
func racksLost(copies *Guarantee, t *topic, c *cluster) Guarantee {
	g := Guarantee{Kind: RacksLost, Words: "a rack that is lost may take acknowledged records with it", Settings: copies.Settings}
	if copies.Level < 2 {
		return g
	}
	g.Level, g.Settings = t.below, append(slices.Clone(copies.Settings), spread(t, c)...)
	switch {
	case len(c.brokers) == 0:
		g.Words = unknownRacks
	case g.Level > 0:
		g.Words = fmt.Sprintf("%s may be lost for good, and every acknowledged record is still there", result.Counted(g.Level, "rack"))
	}
	return g
}

const unknownRacks = "no broker names its rack, so that all replicas may be in one"

// spread says where copies stand.
func spread(t *topic, c *cluster) []string {
	switch {
	case len(c.brokers) == 0:
		return []string{"no racks"}
	case t.placed:
		return []string{"assignment"}
	}
	return []string{factorSetting(t), fmt.Sprintf("racks=%d", len(c.brokers))}
}

// brokersAway is how many brokers may be away while records are acknowledged, if the others are in
// sync: as many as leave the copies that acks needs, and the controllers their majority, without
// which nobody is elected.
//
// Source: kafka.md A.6, A.8, A.12.
func brokersAway(acks scenario.Acks, t *topic, c *cluster) Guarantee {
	g := Guarantee{Kind: BrokersAway, Level: t.copies - 1, Settings: []string{acksSetting(acks), factorSetting(t)}}
	if acks == scenario.AcksAll {
		g.Level = t.copies - t.needs()
		g.Settings = append(g.Settings, minISRSetting(t))
	}
	return away(g, c.brokersAway, "broker", c)
}

// racksAway is the same of racks.
func racksAway(acks scenario.Acks, t *topic, c *cluster) Guarantee {
	g := Guarantee{Kind: RacksAway, Level: t.leaveOne, Settings: []string{acksSetting(acks)}}
	if acks == scenario.AcksAll {
		g.Level = t.leaveISR
		g.Settings = append(g.Settings, minISRSetting(t))
	}
	g.Settings = append(g.Settings, spread(t, c)...)
	if len(c.brokers) == 0 {
		g.Words = unknownRacks
		return g
	}
	return away(g, c.racksAway, "rack", c)
}

// away words how many of something may be away, of which the controllers bear so many.
func away(g Guarantee, controllers int, what string, c *cluster) Guarantee {
	limited := controllers < g.Level
	if limited {
		g.Level = controllers
		g.Settings = []string{fmt.Sprintf("controllers=%d", c.controllers)}
	}
	switch {
	case g.Level > 0:
		g.Words = fmt.Sprintf("writes go on while %s down", areAway(g.Level, what))
	case limited:
		g.Words = fmt.Sprintf("a %s may take the majority of controllers with it: nobody is elected then, and writes stop", what)
	default:
		g.Words = fmt.Sprintf("while a %s is down writes stop where it has a replica", what)
	}
	return g
}

func areAway(n int, what string) string {
	if n == 1 {
		return "1 " + what + " is"
	}
	return result.Counted(n, what) + " are"
}

// onDisk says whether the memory of one machine may hold the only copy of an acknowledged record:
// Kafka leaves it to the system when a page goes to the disk, unless flush.messages is 1. Without
// the ELR the last member of an ISR leads again when it has lost its power, whatever it lacks then
// (level 1).
//
// Source: kafka.md A.9, A.11; KIP-966, "last replica standing".
func onDisk(copies *Guarantee, t *topic, c *cluster) Guarantee {
	g := Guarantee{Kind: OnDisk, Settings: copies.Settings}
	const elr = "eligible_leader_replicas=%t"
	switch {
	case copies.Level > 0 && t.synced:
		g.Level, g.Settings = 2, []string{"flush.messages=1"}
	case copies.Level < 2:
		g.Words = "a machine that loses its power may take acknowledged records: its memory may have the only copy"
		return g
	case !c.elr:
		g.Level, g.Settings = 1, []string{fmt.Sprintf(elr, false)}
		g.Words = "the last replica in sync may lose its power, come back without its newest records, and lead"
		return g
	default:
		g.Level, g.Settings = 2, append(slices.Clone(copies.Settings), fmt.Sprintf(elr, true))
	}
	g.Words = "no machine's memory has the only copy of an acknowledged record"
	return g
}

// elections says whether a broker may lead that lacks committed records, where nobody else is left.
//
// Source: kafka.md A.8 (metadata/.../controller/PartitionChangeBuilder.java, electAnyLeader).
func elections(t *topic) Guarantee {
	g := Guarantee{Kind: CleanLeaders, Settings: []string{fmt.Sprintf("unclean.leader.election.enable=%t", t.unclean)}}
	if t.unclean {
		g.Words = "where nobody in sync is left, a broker that lacks acknowledged records may lead, and they are gone"
		return g
	}
	g.Level, g.Words = 1, "while one replica has not crashed, nobody is elected who lacks committed records"
	return g
}

// A producer is what guarantees depend on in producers.
type producer struct {
	acks        scenario.Acks
	idempotence bool
	retries     bool
	inFlight    int
}

func producerOf(p *scenario.Producer) producer {
	return producer{acks: p.Config.Acks, idempotence: p.Config.Idempotence, retries: p.Config.Retries > 0, inFlight: p.Config.MaxInFlight}
}

// retries say whether what is sent again may be there twice, or out of order. A broker knows an
// idempotent producer's batches by their sequences. Others send again what may be in a log, and with
// several requests in flight the next batch may have overtaken it. acks other than all switch
// idempotence off in Java, and franz-go, which then has one request in flight, demands it. With
// acks=0 there is no answer after which to send again.
//
// Source: kafka.md B.1, B.3 (ProducerConfig.java, postProcessAndValidateIdempotenceConfigs).
func retries(p *producer) []Guarantee {
	once, order := Guarantee{Kind: NoDuplicates, Level: 1}, Guarantee{Kind: InOrder, Level: 1}
	once.Words, order.Words = "no retry writes a record twice", "records keep their order in a partition, whatever is sent again"
	switch {
	case p.idempotence:
		once.Settings = []string{"enable.idempotence=true"}
	case p.acks == scenario.AcksNone:
		once.Settings = []string{acksSetting(p.acks)}
	case !p.retries:
		once.Settings = []string{"retries=0"}
	default:
		once.Level, once.Words = 0, "a record that is sent again may be duplicated"
		once.Settings = []string{"enable.idempotence=false"}
		if p.acks != scenario.AcksAll {
			once.Settings = []string{acksSetting(p.acks)}
		}
	}
	order.Settings = once.Settings
	if once.Level == 0 {
		order.Settings = append(slices.Clone(once.Settings), fmt.Sprintf("max.in.flight.requests.per.connection=%d", p.inFlight))
		if p.inFlight > 1 {
			order.Level, order.Words = 0, "a record that is sent again may come behind later ones"
		}
	}
	return []Guarantee{once, order}
}

// A group is what guarantees depend on in consumer groups.
type group struct {
	commit          scenario.CommitMode
	delivery        scenario.Delivery
	every           time.Duration // between commits, or checkpoints
	state           bool
	earliest, stops bool          // auto.offset.reset
	since           time.Duration // auto.offset.reset=by_duration
}

func groupOf(g *scenario.Group) group {
	c := &g.Config
	out := group{commit: g.Commit, delivery: g.Delivery, every: c.AutoCommitInterval, earliest: c.ResetEarliest, stops: c.ResetNone, since: c.ResetDuration}
	if g.State != nil {
		out.state, out.every = true, g.State.Checkpoint
	}
	return out
}

// commits say what a group skips or does twice when a member dies: its successor begins at the last
// commit.
//
// Source: kafka.md C.3.
func commits(g *group) Guarantee {
	out := Guarantee{Kind: NoneSkipped, Level: 1}
	repeats := "when a member dies what it has done since the last %s, up to %s, is done again, and nothing is skipped"
	switch {
	case g.state:
		out.Words = fmt.Sprintf(repeats, "checkpoint", seconds(g.every))
		out.Settings = []string{"checkpoint=" + seconds(g.every)}
	case g.delivery == scenario.ExactlyOnce:
		out.Level, out.Words = 3, "when a member dies nobody sees what it had written since its last commit, and that is done again: nothing is skipped or there twice"
		out.Settings = []string{"delivery=exactly_once"}
	case g.commit == scenario.CommitBeforeProcessing:
		out.Level, out.Words = 0, "when a member dies the records that it has taken and not processed are skipped"
		if out.Settings = []string{"commit=before_processing"}; g.delivery == scenario.AtMostOnce {
			out.Settings = []string{"delivery=at_most_once"}
		}
	case g.commit == scenario.CommitAfterEachPoll:
		out.Level, out.Words = 2, "when a member dies the records of its last poll are done again, and nothing is skipped"
		out.Settings = []string{"commit=after_each_poll"}
	default:
		out.Words = fmt.Sprintf(repeats, "commit", seconds(g.every))
		out.Settings = []string{"commit=after_processing", fmt.Sprintf("auto.commit.interval.ms=%d", g.every.Milliseconds())}
	}
	return out
}

// positions say what a group skips in a partition of which it has no position: a new one, one whose
// commits have expired or whose log was cut.
//
// Source: kafka.md C.3 (KIP-1106 for by_duration).
func positions(g *group) Guarantee {
	out := Guarantee{Kind: FromPosition, Level: 2}
	var reset string
	switch {
	case g.earliest:
		reset, out.Words = "earliest", "a partition without a committed offset is read from its beginning"
	case g.stops:
		reset, out.Words = "none", "where it has no committed offset it stops with an error, and skips nothing"
	case g.since > 0:
		out.Level, reset = 1, "by_duration"
		out.Words = fmt.Sprintf("in a partition without a committed offset it skips what is older than %s", seconds(g.since))
	default:
		out.Level, reset = 0, "latest"
		out.Words = "in a partition without a committed offset, such as a new one, it skips what is there"
	}
	out.Settings = []string{"auto.offset.reset=" + reset}
	return out
}

func seconds(d time.Duration) string { return result.Quantity(d.Seconds(), "s") }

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

func minISRSetting(t *topic) string { return fmt.Sprintf("min.insync.replicas=%d", t.minISR) }
func factorSetting(t *topic) string { return fmt.Sprintf("replication_factor=%d", t.copies) }
