package guarantee

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Spares reports whether a hit can cost no record of a topic that was acknowledged. With acks=0 none is. With
// acks=all every replica in sync has it: one that nothing has hit leads next, unless others had fallen behind before
// and may be elected, or those that lost records were all that had it. With acks=1 the leader alone may have it.
//
// Source: kafka.md A.6, A.8 (TLA+: LeaderCompleteness; Vanlightly/kafka-tlaplus); KIP-966, "last replica standing".
func (h *Hit) Spares(acks scenario.Acks, t *scenario.Topic, c *scenario.Cluster) bool {
	left := h.Stopped < t.ReplicationFactor
	switch acks {
	case scenario.AcksNone:
		return true
	case scenario.AcksAll:
		kept := !h.Destroys || c.ELR && h.Stopped < t.EffectiveMinISR()
		return left && kept && !(h.Met && t.Config.UncleanElection)
	case scenario.AcksLeader:
	}
	// A leader that is paused for less than its session goes on as if nothing had been.
	unnoticed := h.Kind == scenario.BrokerPause && h.Back < h.At+c.Config.SessionTimeout-c.Config.HeartbeatInterval-step
	return left && !h.Met && (!h.Leads || unnoticed)
}

// Spares reports whether no fault of a scenario can take an acknowledged record that a producer has in a topic, in no
// run and whatever chance decides.
func Spares(spec *scenario.Spec, p *scenario.Producer, topic int) bool {
	hits := hitsOf(spec, topic)
	return len(hits) == 0 || !givesUp(p) && !slices.ContainsFunc(hits, func(h Hit) bool { return !h.sparesIn(spec, topic, p.Config.Acks) })
}

// sparesIn is Spares for a topic whose settings may change.
func (h *Hit) sparesIn(spec *scenario.Spec, topic int, acks scenario.Acks) bool {
	t := spec.Topics[topic]
	for i := range spec.Faults {
		for _, c := range spec.Faults[i].Change {
			if spec.Faults[i].Topic == topic { // whatever they change to
				t.Config.UncleanElection = t.Config.UncleanElection || c.Name == "unclean.leader.election.enable"
				t.Config.MinInsyncReplicas = 1
			}
		}
	}
	return h.Spares(acks, &t, &spec.Clusters[t.Cluster])
}

// givesUp reports whether a producer may use the sequence numbers of a batch again that it has given up and that is in
// the log all the same: the next batch is then acknowledged as that one (franz-go, pkg/kgo/sink.go, needSeqReset).
func givesUp(p *scenario.Producer) bool {
	c := &p.Config
	return p.Client == scenario.FranzGo && c.Idempotence && (c.DeliveryTimeout != scenario.Forever || c.Retries < math.MaxInt32)
}

// A Window is a time in the run.
type Window struct{ From, To time.Duration }

// AtRisk are the times whose acknowledged records a hit may cost that does not spare them. Of one fault they are what
// its next leader may lack and what a paused one takes until it hears of that, and as much again when leaders go back
// to who has returned (kafka.md A.10, KAFKA-20554). Where faults meet it is all until everybody is in sync again, and
// where every replica may have lost its disk all that there was.
func (h *Hit) AtRisk(replicas int, c *scenario.BrokerConfig) []Window {
	const hears = 2 * time.Second // a step for the controllers, and one to every broker
	behind, paused := Behind(c), time.Duration(0)
	if h.Kind == scenario.BrokerPause {
		paused = h.Back - h.At
	}
	switch {
	case h.Stopped >= replicas && (h.Kind == scenario.DiskLoss || h.Destroys && h.Met):
		return []Window{{-scenario.Forever, later(h.InSync, behind)}}
	case h.Met || h.Stopped >= replicas:
		return []Window{{h.At - behind - unsynced, later(h.InSync, behind)}}
	case h.Back == scenario.Forever || !c.AutoLeaderRebalance:
		return []Window{{h.At - behind, later(h.At+paused, hears)}}
	}
	return []Window{{h.At - behind, h.At + paused + hears}, {h.Back + hears, h.Back + hears + behind}}
}

func later(at, by time.Duration) time.Duration {
	if at > scenario.Forever-by {
		return scenario.Forever
	}
	return at + by
}

// unsynced is how old a page gets that Linux has not written back: it looks every 5 s for those that have been
// dirty for 30 s (vm.dirty_writeback_centisecs, vm.dirty_expire_centisecs).
const unsynced = 35 * time.Second

// Behind is how long before an election its winner, if it had been in an ISR of at least min.insync.replicas all the
// time, was caught up at the latest. The leader strikes out who was not within replica.lag.time.max.ms, and looks for
// such every half of that. It broke a session, the controller's check and a heartbeat ago at the earliest.
//
// Source: kafka.md A.3, A.5, A.8 (ReplicaManager.startup, "isr-expiration"; Partition.getOutOfSyncReplicas).
func Behind(c *scenario.BrokerConfig) time.Duration {
	return c.ReplicaLagTimeMax*3/2 + c.SessionTimeout + controller.StaleCheckPeriod(c.SessionTimeout) + c.HeartbeatInterval
}

// A Fate is what befell the replicas of one record in a run.
type Fate struct {
	Unclean  bool // who was elected though not in the ISR may lack it
	Replica  bool // a replica has lost it with its machine or disk
	Replicas bool // as many were lost as have what is committed, or one of those was elected uncleanly
	Replaced bool // its leader may have been replaced by one that lacks it
	Trusted  bool // all elections of its partition were clean
}

// Loses reports whether a record can be gone for it that was acknowledged.
func (f Fate) Loses(acks scenario.Acks) bool {
	all := acks == scenario.AcksAll
	return f.Unclean || f.Replica && (!all || f.Replicas) || f.Replaced && !(all && f.Trusted)
}
