package guarantee

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// This file applies the rules of rules.go and data_loss.go to each kind of step on a path.

// citing returns a clause followed by the settings from which a guarantee follows.
func citing(clause string, g *Guarantee) string {
	return clause + " (" + strings.Join(g.Settings, ", ") + ")"
}

func producerLoss(p *scenario.Producer) risk {
	out := risk{protection: "records stay in the outbox until they are acknowledged"}
	out.addIf(!p.HasOutbox, "a crash, a full buffer or a timeout drops unsent records")
	out.addWriterLoss(p)
	return out
}

// addWriterLoss adds the ways in which a client takes a record for written although no broker has appended it.
func (r *risk) addWriterLoss(p *scenario.Producer) {
	traits := producerTraitsOf(p)
	r.addIf(p.Config.Acks == scenario.AcksNone, "writes are not acknowledged ("+traits.acksSetting()+")")
	r.addIf(MayReuseSequences(p), "after a timeout, the broker may discard a new batch as a duplicate")
}

func (r *route) producerDuplication(step scenario.Step) risk {
	p := &r.spec.Producers[step.Index]
	out := r.writerDuplication(step, p)
	out.addIf(r.spec.CanChangeCluster(p), "unacknowledged records may be sent again to another cluster")
	return out
}

// writerDuplication returns whether the client with which a step writes can append a record twice.
func (r *route) writerDuplication(step scenario.Step, p *scenario.Producer) risk {
	traits := producerTraitsOf(p)
	retries := retryGuarantees(&traits)[0]
	out := risk{protection: citing(retries.Words, &retries)}
	switch tp := (topicProducer{Producer: p}); {
	case retries.Level == 0:
		out.addIf(true, citing(retries.Words, &retries))
	case p.Config.Transactional:
		for _, t := range r.outputsOf(step) {
			for _, reader := range r.readers[t] {
				g := &r.spec.Groups[r.path.Steps[reader].Index]
				out.addIf(!g.Config.ReadCommitted, g.Name+" also reads aborted transactions ("+
					cite(namesOf(g.Vocabulary()), "isolation.level", "read_uncommitted")+")")
			}
		}
	default:
		out.addIf(!tp.avoidsDuplicates(!r.hasServerFaults), "idempotence may miss a retry after a batch has timed out")
	}
	out.addIf(slices.ContainsFunc(r.outputsOf(step), r.mayTruncateCommitted),
		"records may be written again after a truncation")
	return out
}

// mayTruncateCommitted reports whether clients can find that a topic has lost records below its high watermark.
func (p *pipeline) mayTruncateCommitted(topic int) bool {
	t := &p.spec.Topics[topic]
	return t.ReplicationFactor == 1 || t.Config.UncleanElection ||
		slices.ContainsFunc(replicaFaultsOf(p.recoverable, topic), func(rf ReplicaFault) bool {
			return !rf.preservesAckedInScenario(p.recoverable, topic, scenario.AcksAll)
		})
}

func (r *route) topicLoss(topic int) (out risk) {
	t := &r.spec.Topics[topic]
	cluster := &r.clusters[t.Cluster]
	traits := topicTraitsOf(t, cluster)
	out.addIf(r.mayLoseCluster(topic),
		"records not yet read or mirrored are lost with "+r.spec.Clusters[t.Cluster].Name)
	for _, i := range r.writers[topic] {
		writer := producerTraitsOf(r.writerOf(r.path.Steps[i]))
		acked := ackedReplicasGuarantee(&writer, &traits)
		onDisk := powerLossGuarantee(&writer, &traits, cluster)
		out.protection = citing("an acknowledged record survives the loss of a broker", &acked)
		out.addIf(acked.Level < 2, citing("a record may have only 1 replica", &acked))
		out.addIf(acked.Level >= 2 && onDisk.Level < 2,
			citing("a replica that has lost records may become leader", &onDisk))
	}
	election := electionGuarantee(&traits, cluster)
	out.addIf(election.Level == 0, citing("an out-of-sync replica may become leader", &election))
	out.addIf(len(out.causes) == 0 && r.mayTruncateCommitted(topic),
		"the scenario's faults may hit all in-sync replicas")
	out.addIf(t.Config.IsCompacted(), "compaction keeps only the latest record of each key")
	return out
}

// writerOf returns the client with which a producer or a forwarding group writes.
func (p *pipeline) writerOf(step scenario.Step) *scenario.Producer {
	if step.Kind == scenario.ProducerStep {
		return &p.spec.Producers[step.Index]
	}
	return clientrules.WithUnlimitedRetries(p.spec.Groups[step.Index].Writer)
}

// mayLoseCluster reports whether a fault destroys a topic's cluster, or the path prepares for that with a mirror or
// a standby. Both are asynchronous, so they do not have the latest records.
func (r *route) mayLoseCluster(topic int) bool {
	cluster := r.spec.Topics[topic].Cluster
	isElsewhere := func(t int) bool { return r.spec.Topics[t].Cluster != cluster }
	producer := &r.spec.Producers[r.path.Producer]
	if slices.Contains(producer.TopicIndexes(), topic) && producer.Standby != nil &&
		isElsewhere(producer.Standby.Topic) {
		return true
	}
	return slices.ContainsFunc(r.readers[topic], func(i int) bool {
		index := r.path.Steps[i].Index
		g := &r.spec.Groups[index]
		_, moves := r.failovers[index]
		return g.Cluster == cluster && (moves || (g.Forward != nil && isElsewhere(*g.Forward)))
	}) || slices.ContainsFunc(r.spec.Faults, func(f scenario.Fault) bool {
		return f.Target.Kind == scenario.TargetCluster && f.Target.Cluster == cluster && f.Kind.Traits().StopsTarget
	})
}

// failoverRisks returns what the offsets of a group's switches can skip and repeat.
//
// Source: kafka.md C.6.
func (r *route) failoverRisks(group int) (loss, duplication risk) {
	traits := groupTraitsOf(&r.spec.Groups[group])
	reset := offsetResetGuarantee(&traits)
	x, moves := r.failovers[group]
	isMirrored := !moves || !slices.ContainsFunc(r.spec.Groups[group].Topics, func(t int) bool {
		return r.spec.MirrorOf(t, x.Cluster) < 0
	})
	loss.protection = "the group resumes at or before its position"
	duplication.protection = "the group resumes at the end of the log"
	loss.addIf(!isMirrored, "no mirror copies the unread records to the standby")
	for i := range r.spec.Faults {
		f := &r.spec.Faults[i]
		if f.Kind != scenario.GroupSwitchToMirror || f.Target.Group != group {
			continue
		}
		switch f.Switch.Offsets {
		case scenario.TranslatedOffsets:
			loss.addIf(reset.Level < 2, citing("without a checkpoint, existing records are skipped", &reset))
			loss.addIf(r.bypassesMirror(&x),
				"translated offsets may pass records that were written directly to the standby")
			duplication.addIf(true, "translated offsets lag behind the group's position")
		case scenario.LatestOffsets:
			loss.addIf(true, "the group skips its backlog (offsets=latest)")
			duplication.addIf(moves && isMirrored,
				"a lagging mirror delivers records that the group has already processed")
		case scenario.EarliestOffsets:
			duplication.addIf(true, "the group reads from the beginning (offsets=earliest)")
		}
	}
	return loss, duplication
}

// bypassesMirror reports whether the path reaches a mirrored topic of the standby through another step than the mirror.
func (r *route) bypassesMirror(x *scenario.Failover) bool {
	for k, t := range x.Topics {
		mirror := scenario.Step{
			Kind: scenario.GroupStep, Index: r.spec.MirrorOf(r.spec.Groups[x.Group].Topics[k], x.Cluster),
		}
		if mirror.Index >= 0 &&
			slices.ContainsFunc(r.writers[t], func(i int) bool { return r.path.Steps[i] != mirror }) {
			return true
		}
	}
	return false
}

func (r *route) groupLoss(group int) risk {
	g := &r.spec.Groups[group]
	traits := groupTraitsOf(g)
	commit := commitGuarantee(&traits)
	reset := offsetResetGuarantee(&traits)
	out := risk{protection: citing("offsets are committed only after processing", &commit)}
	out.addIf(commit.Level == 0 && g.IsShareGroup(), citing("a record is skipped after its last delivery", &commit))
	out.addIf(commit.Level == 0 && !g.IsShareGroup(),
		citing("a crash skips records that were committed before processing", &commit))
	out.addIf(reset.Level < 2, citing("without a committed offset, existing records are skipped", &reset))
	f := g.Processing.Failing
	out.addIf(f != nil && (f.Then == scenario.SkipRecord || f.Last == scenario.SkipRecord),
		"records that fail are skipped")
	out.addIf(slices.ContainsFunc(r.topicsReadBy(group), r.mayTruncateCommitted),
		"a truncation may reuse offsets that it has passed")
	if g.Writer != nil {
		out.addWriterLoss(clientrules.WithUnlimitedRetries(g.Writer))
		out.addIf(g.Writer.Config.Transactional && g.Delivery != scenario.ExactlyOnce,
			"offsets are committed even if its transaction is aborted")
	}
	return out
}

func (r *route) groupDuplication(step scenario.Step) (out risk) {
	g := &r.spec.Groups[step.Index]
	switch {
	case g.Delivery == scenario.ExactlyOnce:
		out.protection = "its output and offsets are committed in one transaction"
	case g.Delivery == scenario.AtMostOnce && g.State == nil && g.Processing.Failing == nil && !g.IsShareGroup():
		out.protection = "offsets are committed before processing (delivery=at_most_once)"
	case g.IgnoresRereads():
		out.addIf(true, "it reads records again after a crash, but drops them (deduplicate=true)")
	default:
		out.addIf(true, "a crash or rebalance repeats the records since the last commit")
	}
	if len(out.causes) == 0 {
		out.addIf(slices.ContainsFunc(r.topicsReadBy(step.Index), r.mayTruncateCommitted),
			"a truncation may move its position back")
		out.addIf(r.spec.MayRereadAfterExpiry(g),
			"it reads records again if it has no consumers until its offsets expire (offsets.retention.minutes)")
		if g.Writer != nil {
			out.causes = append(out.causes, r.writerDuplication(step, r.writerOf(step)).causes...)
		}
	}
	out.addIf(r.joinsRoutes(g), "a record can take more than one route")
	return out
}

// joinsRoutes reports whether a group reads a record from two of its topics, or forwards it to a topic that receives
// it from another group too. Routes that exist only after a failover belong to that step.
func (r *route) joinsRoutes(g *scenario.Group) bool {
	forwardersTo := func(topic int) (n int) {
		for _, i := range r.writers[topic] {
			step := r.path.Steps[i]
			if step.Kind == scenario.GroupStep && *r.spec.Groups[step.Index].Forward == topic {
				n++
			}
		}
		return n
	}
	inputs := slices.DeleteFunc(slices.Clone(g.Topics), func(t int) bool { return len(r.writers[t]) == 0 })
	return (len(inputs) > 1 && slices.ContainsFunc(inputs, func(t int) bool { return forwardersTo(t) > 0 })) ||
		(g.Forward != nil && forwardersTo(*g.Forward) > 1)
}
