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

// blameOpenTransaction attributes a record's wait to an open transaction if that was the main
// cause, and reports whether it was.
func (t *explainer) blameOpenTransaction(w *recordWait, g *scenario.Group) bool {
	half := (w.to - w.from) / 2
	instances := t.blockingProducers(w, g)
	for _, instance := range instances {
		producer := &t.Spec.Producers[t.Producers[instance].SpecIndex]
		timeout := slices.IndexFunc(t.TransactionTimeouts, func(x eventlog.TransactionTimeout) bool {
			return x.Producer == instance && x.At >= w.from+half && x.At <= w.to
		})
		node, downtime := t.nodeOfProducer(instance), time.Duration(0)
		t.forEachOutage(node, w.from, w.to, func(_ eventlog.ProcessEventKind, d time.Duration) { downtime += d })
		if timeout < 0 && (downtime < half || half < producer.CommitEvery) {
			continue
		}
		t.addClientProcessSteps(node, timeWindow{w.from - producer.Config.TransactionTimeout, w.to})
		limit := fmt.Sprintf("transaction.timeout.ms (%s)", formatDuration(producer.Config.TransactionTimeout))
		end := "for " + formatRoundedDuration(w.to-w.from) + "; the coordinator aborts it only after " + limit
		if timeout >= 0 {
			t.addStep(t.TransactionTimeouts[timeout].At, "the coordinator aborts the open transaction of %s", t.NodeName(node))
			end = "until " + limit + " expired"
		}
		t.explanation.RootCause = fmt.Sprintf("%s left a transaction open, which blocked %s %s", t.NodeName(node), g.Name, end)
		t.explanation.Rules = append(t.explanation.Rules, lastStableOffsetRule())
		t.explanation.Fixes = append(t.explanation.Fixes, suggestShorterTransactionTimeout(producer)...)
		return true
	}
	for _, instance := range instances {
		if producer := &t.Spec.Producers[t.Producers[instance].SpecIndex]; producer.CommitEvery >= half && producer.Name != g.Name {
			t.explanation.blameCommitInterval(g, producer)
			return true
		}
	}
	return false
}

// blockingProducers returns the producer instances whose transactions can block a record: those
// that had written to its partition, and the group's own, whose transactions contain its offsets.
func (t *explainer) blockingProducers(w *recordWait, g *scenario.Group) (instances []int32) {
	wrote := make([]bool, len(t.Producers))
	for i := range t.Appends {
		a := &t.Appends[i]
		if a.Partition == w.partition && a.At <= w.from && a.Batch >= 0 && t.Batches[a.Batch].Producer >= 0 {
			wrote[t.Batches[a.Batch].Producer] = g.Config.ReadCommitted
		}
	}
	for i := range t.Producers {
		producer := &t.Spec.Producers[t.Producers[i].SpecIndex]
		if producer.CommitEvery > 0 && (wrote[i] || t.Producers[i].IsForwarder && producer.Name == g.Name) {
			instances = append(instances, int32(i))
		}
	}
	// A producer whose transaction timed out is the most likely cause, so it comes first.
	timedOut := func(instance int32) bool {
		return slices.ContainsFunc(t.TransactionTimeouts, func(x eventlog.TransactionTimeout) bool { return x.Producer == instance })
	}
	return slices.Concat(slices.DeleteFunc(slices.Clone(instances), func(i int32) bool { return !timedOut(i) }), slices.DeleteFunc(instances, timedOut))
}

// nodeOfProducer returns the node that runs a producer instance: a group member or a standalone
// producer.
func (t *explainer) nodeOfProducer(instance int32) int32 {
	p := &t.Producers[instance]
	member := slices.IndexFunc(t.Members, func(m eventlog.Member) bool {
		return p.IsForwarder && m.Number == p.Instance && t.Spec.Groups[m.Group].Name == t.Spec.Producers[p.SpecIndex].Name
	})
	if member >= 0 {
		return t.MemberNode(int32(member))
	}
	return t.ProducerNode(instance)
}

// addClientProcessSteps adds a client's process events within a time window, unless they were added
// already.
func (t *explainer) addClientProcessSteps(node int32, w timeWindow) {
	for i := range t.ProcessEvents {
		l := &t.ProcessEvents[i]
		isSameStep := func(s Step) bool { return s.At == l.At && s.Description == t.describeProcessEvent(l) }
		if l.Node == node && w.contains(l.At) && !slices.ContainsFunc(t.explanation.Steps, isSameStep) {
			t.addContextStep(l.At, "%s", t.describeProcessEvent(l))
		}
	}
}

// suggestShorterTransactionTimeout suggests a timeout that makes the coordinator abort an abandoned
// transaction sooner.
func suggestShorterTransactionTimeout(p *scenario.Producer) []Fix {
	const minTimeout = 10 * time.Second // the default of Kafka Streams with exactly_once_v2
	shorter := max(minTimeout, 3*p.CommitEvery)
	if shorter > p.Config.TransactionTimeout/2 {
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("transaction.timeout.ms of %s for %s instead of %s: an abandoned transaction is aborted sooner", formatDuration(shorter), p.Name, formatDuration(p.Config.TransactionTimeout)),
		TradeOff:    "a healthy transaction that takes this long is aborted too",
		Overrides:   []scenario.Override{producerSetting(p, "transaction.timeout.ms", shorter)},
	}}
}

// blameCommitInterval explains the lag of a read_committed group by the length of a producer's transactions.
func (t *Explanation) blameCommitInterval(g *scenario.Group, p *scenario.Producer) {
	t.Class = classOpenTransaction
	t.RootCause = fmt.Sprintf("%s keeps each transaction open for %s, and %s reads only committed records", p.Name, formatDuration(p.CommitEvery), g.Name)
	t.Rules = append(t.Rules, lastStableOffsetRule())
	shorter := max(time.Millisecond, p.CommitEvery/10)
	t.Fixes = append(t.Fixes, Fix{
		Description: fmt.Sprintf("transactions of %s for %s instead of %s", formatDuration(shorter), p.Name, formatDuration(p.CommitEvery)),
		TradeOff:    "more requests to the transaction coordinator",
		Overrides:   []scenario.Override{{Path: "producers." + p.Name + ".transactions.every", Value: formatSettingValue(shorter) + " ms"}},
	})
}
