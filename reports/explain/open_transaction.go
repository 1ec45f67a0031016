package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// classOpenTransaction is lag behind a transaction that is neither committed nor aborted.
const classOpenTransaction = "open transaction"

func lastStableOffsetRule() Rule {
	return Rule{
		"A consumer with isolation.level=read_committed reads only up to the last stable offset, where the oldest open transaction begins. " +
			"The coordinator aborts the transaction of a dead producer only after transaction.timeout.ms, or when its transactional.id starts again.",
		"storage/.../log/UnifiedLog.java, lastStableOffset; core/.../coordinator/transaction/TransactionCoordinator.scala",
	}
}

// blameOpenTransaction reports whether a record waited mostly for a transaction to end, and explains that.
func (t *teller) blameOpenTransaction(w *wait, g *scenario.Group) bool {
	half := (w.to - w.from) / 2
	instances := t.transactionalWriters(w, g)
	for _, instance := range instances {
		producer := &t.Spec.Producers[t.Producers[instance].Spec]
		timeout := slices.IndexFunc(t.Timeouts, func(x eventlog.TransactionTimeout) bool {
			return x.Producer == instance && x.At >= w.from+half && x.At <= w.to
		})
		node, away := t.nodeOfWriter(instance), time.Duration(0)
		t.absences(node, w.from, w.to, func(_ eventlog.LifeKind, d time.Duration) { away += d })
		if timeout < 0 && (away < half || half < producer.CommitEvery) {
			continue
		}
		t.lifeOf(node, window{w.from - producer.Config.TransactionTimeout, w.to})
		limit := fmt.Sprintf("transaction.timeout.ms (%s)", span(producer.Config.TransactionTimeout))
		end := "for " + roughly(w.to-w.from) + "; the coordinator aborts it only after " + limit
		if timeout >= 0 {
			t.step(t.Timeouts[timeout].At, "the coordinator aborts the open transaction of %s", t.NodeName(node))
			end = "until " + limit + " expired"
		}
		t.told.Why = fmt.Sprintf("%s left a transaction open, which blocked %s %s", t.NodeName(node), g.Name, end)
		t.told.Rules = append(t.told.Rules, lastStableOffsetRule())
		t.told.Cures = append(t.told.Cures, shorterTransactionTimeout(producer)...)
		return true
	}
	for _, instance := range instances {
		if producer := &t.Spec.Producers[t.Producers[instance].Spec]; producer.CommitEvery >= half && producer.Name != g.Name {
			t.told.blameCommitInterval(g, producer)
			return true
		}
	}
	return false
}

// transactionalWriters are the producer instances whose transactions can block a record: those that had written to
// its partition, and the group's own, whose transactions contain its offsets.
func (t *teller) transactionalWriters(w *wait, g *scenario.Group) (instances []int32) {
	wrote := make([]bool, len(t.Producers))
	for i := range t.Appends {
		a := &t.Appends[i]
		if a.Partition == w.partition && a.At <= w.from && a.Batch >= 0 && t.Batches[a.Batch].Producer >= 0 {
			wrote[t.Batches[a.Batch].Producer] = g.Config.ReadCommitted
		}
	}
	for i := range t.Producers {
		producer := &t.Spec.Producers[t.Producers[i].Spec]
		if producer.CommitEvery > 0 && (wrote[i] || t.Producers[i].OfMember && producer.Name == g.Name) {
			instances = append(instances, int32(i))
		}
	}
	// A writer that was aborted is the surest cause, so it comes first.
	timedOut := func(instance int32) bool {
		return slices.ContainsFunc(t.Timeouts, func(x eventlog.TransactionTimeout) bool { return x.Producer == instance })
	}
	return slices.Concat(slices.DeleteFunc(slices.Clone(instances), func(i int32) bool { return !timedOut(i) }), slices.DeleteFunc(instances, timedOut))
}

// nodeOfWriter is the process that runs a producer instance: a member of a group, or the producer itself.
func (t *teller) nodeOfWriter(instance int32) int32 {
	p := &t.Producers[instance]
	member := slices.IndexFunc(t.Members, func(m eventlog.Member) bool {
		return p.OfMember && m.Number == p.Instance && t.Spec.Groups[m.Group].Name == t.Spec.Producers[p.Spec].Name
	})
	if member >= 0 {
		return t.MemberNode(int32(member))
	}
	return t.ProducerNode(instance)
}

// lifeOf adds what happened to a client's process within a window.
func (t *teller) lifeOf(node int32, w window) {
	for i := range t.Lives {
		l := &t.Lives[i]
		told := func(s Step) bool { return s.At == l.At && s.Words == t.lifeWords(l) }
		if l.Node == node && w.has(l.At) && !slices.ContainsFunc(t.told.Steps, told) {
			t.around(l.At, "%s", t.lifeWords(l))
		}
	}
}

// shorterTransactionTimeout makes the coordinator abort an abandoned transaction sooner.
func shorterTransactionTimeout(p *scenario.Producer) []Cure {
	const least = 10 * time.Second // the default of Kafka Streams with exactly_once_v2
	shorter := max(least, 3*p.CommitEvery)
	if shorter > p.Config.TransactionTimeout/2 {
		return nil
	}
	return []Cure{{
		Setting: fmt.Sprintf("transaction.timeout.ms of %s for %s instead of %s: an abandoned transaction is aborted sooner", span(shorter), p.Name, span(p.Config.TransactionTimeout)),
		Price:   "a healthy transaction that takes this long is aborted too",
		Set:     []scenario.Override{producerSetting(p, "transaction.timeout.ms", shorter)},
	}}
}

// blameCommitInterval explains the lag of a read_committed group by the length of a producer's transactions.
func (t *Telling) blameCommitInterval(g *scenario.Group, p *scenario.Producer) {
	t.Class = classOpenTransaction
	t.Why = fmt.Sprintf("%s keeps each transaction open for %s, and %s reads only committed records", p.Name, span(p.CommitEvery), g.Name)
	t.Rules = append(t.Rules, lastStableOffsetRule())
	shorter := max(time.Millisecond, p.CommitEvery/10)
	t.Cures = append(t.Cures, Cure{
		Setting: fmt.Sprintf("transactions of %s for %s instead of %s", span(shorter), p.Name, span(p.CommitEvery)),
		Price:   "more requests to the transaction coordinator",
		Set:     []scenario.Override{{Path: "producers." + p.Name + ".transactions.every", Value: settingValue(shorter) + " ms"}},
	})
}
