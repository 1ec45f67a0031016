package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// failureModeOpenTransaction is the failure mode of lag caused by a transaction that is neither
// committed nor aborted.
const failureModeOpenTransaction = "open transaction"

func lastStableOffsetRule() KafkaRule {
	return KafkaRule{
		"A consumer with isolation.level=read_committed reads only up to the last stable offset, where the oldest open transaction begins. " +
			"The coordinator aborts the transaction of a dead producer only after transaction.timeout.ms, or when its transactional.id starts again.",
		"storage/.../log/UnifiedLog.java, lastStableOffset; core/.../coordinator/transaction/TransactionCoordinator.scala",
	}
}

// blameOpenTransaction attributes a record's wait to an open transaction if that was the main
// cause, and reports whether it was.
func (ex *explainer) blameOpenTransaction(w *recordWait, g *scenario.Group) bool {
	half := (w.to - w.from) / 2
	instances := ex.producersThatCanBlockRecord(w, g)
	for _, instance := range instances {
		producer := &ex.Spec.Producers[ex.Producers[instance].ScenarioProducerIndex]
		timeout := slices.IndexFunc(ex.TransactionTimeouts, func(x eventlog.TransactionTimeout) bool {
			return x.Producer == instance && x.At >= w.from+half && x.At <= w.to
		})
		node, downtime := ex.nodeOfProducer(instance), time.Duration(0)
		ex.forEachOutage(node, w.from, w.to, func(_ eventlog.ProcessEventKind, d time.Duration) { downtime += d })
		if timeout < 0 && (downtime < half || half < producer.CommitEvery) {
			continue
		}
		ex.addClientProcessSteps(node, timeWindow{w.from - producer.Config.TransactionTimeout, w.to})
		limit := fmt.Sprintf("transaction.timeout.ms (%s)", format.Duration(producer.Config.TransactionTimeout))
		end := "for " + format.RoundedDuration(w.to-w.from) + "; the coordinator aborts it only after " + limit
		if timeout >= 0 {
			ex.addTimelineStep(ex.TransactionTimeouts[timeout].At, "the coordinator aborts the open transaction of %s", ex.NodeName(node))
			end = "until " + limit + " expired"
		}
		ex.explanation.RootCause = fmt.Sprintf("%s left a transaction open, which blocked %s %s", ex.NodeName(node), g.Name, end)
		ex.explanation.Rules = append(ex.explanation.Rules, lastStableOffsetRule())
		ex.explanation.Fixes = append(ex.explanation.Fixes, suggestShorterTransactionTimeout(producer)...)
		return true
	}
	for _, instance := range instances {
		if producer := &ex.Spec.Producers[ex.Producers[instance].ScenarioProducerIndex]; producer.CommitEvery >= half && producer.Name != g.Name {
			ex.explanation.blameCommitInterval(g, producer)
			return true
		}
	}
	return false
}

// producersThatCanBlockRecord returns the producer instances whose open transactions could delay a
// consumer group's processing of a record. These are the transactional producers that had written
// to the record's partition, and the group's own producers, whose transactions contain its offset
// commits.
func (ex *explainer) producersThatCanBlockRecord(w *recordWait, g *scenario.Group) (instances []int32) {
	wrote := make([]bool, len(ex.Producers))
	for i := range ex.LeaderAppends {
		a := &ex.LeaderAppends[i]
		if a.Partition == w.partitionIndex && a.At <= w.from && a.Batch >= 0 && ex.Batches[a.Batch].Producer >= 0 {
			wrote[ex.Batches[a.Batch].Producer] = g.Config.ReadCommitted
		}
	}
	for i := range ex.Producers {
		producer := &ex.Spec.Producers[ex.Producers[i].ScenarioProducerIndex]
		if producer.CommitEvery > 0 && (wrote[i] || ex.Producers[i].IsForwarder && producer.Name == g.Name) {
			instances = append(instances, int32(i))
		}
	}
	// Return producers whose transaction timed out first, because they are the most likely cause.
	timedOut := func(instance int32) bool {
		return slices.ContainsFunc(ex.TransactionTimeouts, func(x eventlog.TransactionTimeout) bool { return x.Producer == instance })
	}
	return slices.Concat(slices.DeleteFunc(slices.Clone(instances), func(i int32) bool { return !timedOut(i) }), slices.DeleteFunc(instances, timedOut))
}

// nodeOfProducer returns the node that runs a producer instance: a group member or a standalone
// producer.
func (ex *explainer) nodeOfProducer(instance int32) int32 {
	p := &ex.Producers[instance]
	member := slices.IndexFunc(ex.Members, func(m eventlog.Member) bool {
		return p.IsForwarder && m.IndexInGroup == p.Instance && ex.Spec.Groups[m.Group].Name == ex.Spec.Producers[p.ScenarioProducerIndex].Name
	})
	if member >= 0 {
		return ex.MemberNode(int32(member))
	}
	return ex.ProducerNode(instance)
}

// addClientProcessSteps adds a client's process events within a time window, unless they were added
// already.
func (ex *explainer) addClientProcessSteps(node int32, w timeWindow) {
	for i := range ex.ProcessEvents {
		l := &ex.ProcessEvents[i]
		isSameStep := func(s TimelineStep) bool { return s.At == l.At && s.Description == ex.describeProcessEvent(l) }
		if l.Node == node && w.contains(l.At) && !slices.ContainsFunc(ex.explanation.Steps, isSameStep) {
			ex.addBackgroundStep(l.At, "%s", ex.describeProcessEvent(l))
		}
	}
}

// suggestShorterTransactionTimeout suggests a timeout that makes the coordinator abort an abandoned
// transaction sooner.
func suggestShorterTransactionTimeout(p *scenario.Producer) []Fix {
	const minTimeout = 10 * time.Second // default transaction.timeout.ms of Kafka Streams with exactly_once_v2
	shorter := max(minTimeout, 3*p.CommitEvery)
	if shorter > p.Config.TransactionTimeout/2 {
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("lower transaction.timeout.ms from %[3]s to %[1]s for %[2]s: an abandoned transaction is aborted sooner", format.Duration(shorter), p.Name, format.Duration(p.Config.TransactionTimeout)),
		TradeOff:    "a healthy transaction that takes longer than " + format.Duration(shorter) + " is aborted too",
		Overrides:   []scenario.Override{producerConfigOverride(p, "transaction.timeout.ms", shorter)},
	}}
}

// blameCommitInterval attributes the lag of a read_committed consumer group to the producer p,
// which keeps each transaction open for a long time.
func (e *Explanation) blameCommitInterval(g *scenario.Group, p *scenario.Producer) {
	e.FailureMode = failureModeOpenTransaction
	e.RootCause = fmt.Sprintf("%s keeps each transaction open for %s, and %s reads only committed records", p.Name, format.Duration(p.CommitEvery), g.Name)
	e.Rules = append(e.Rules, lastStableOffsetRule())
	shorter := max(time.Millisecond, p.CommitEvery/10)
	e.Fixes = append(e.Fixes, Fix{
		Description: fmt.Sprintf("commit transactions every %s for %s instead of every %s", format.Duration(shorter), p.Name, format.Duration(p.CommitEvery)),
		TradeOff:    "more requests to the transaction coordinator",
		Overrides:   []scenario.Override{{Path: "producers." + p.Name + ".transactions.every", Value: formatSettingValue(shorter) + " ms"}},
	})
}
