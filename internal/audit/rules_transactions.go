package audit

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

const (
	transactionTopic              = "__transaction_state"
	transactionReplicationSetting = "transaction.state.log.replication.factor"
	transactionMinISRSetting      = "transaction.state.log.min.isr"
)

// A transactionLog is the replication of __transaction_state, with the lines that set it.
type transactionLog struct {
	replicas, minISR     int
	replicasAt, minISRAt configfile.Location
}

func (in *inspector) transactionLog() (l transactionLog) {
	l.replicas, l.replicasAt = in.brokerSetting(transactionReplicationSetting)
	l.minISR, l.minISRAt = in.brokerSetting(transactionMinISRSetting)
	// These are Kafka's defaults too.
	l.replicas = cmp.Or(l.replicas, safeReplicationFactor)
	l.minISR = cmp.Or(l.minISR, safeMinISR)
	return l
}

// checkTransactionLog applies the rules for a topic's replication to __transaction_state. A finding is one level less
// severe unless some producer is known to use transactions. The finding about a single broker covers these settings,
// unless they contradict each other.
func (in *inspector) checkTransactionLog() {
	l := in.transactionLog()
	f := Finding{Severity: Critical, noun: "topic"}
	at := l.replicasAt
	isUsed := slices.ContainsFunc(in.specs, func(s *scenario.Spec) bool {
		return slices.ContainsFunc(s.Producers, func(p scenario.Producer) bool { return p.Config.Transactional })
	})
	switch replicas := in.readReplicas(transactionReplicationSetting, safeReplicationFactor); {
	case replicas > 0 && in.readReplicas(transactionMinISRSetting, safeMinISR) > replicas:
		f.Rule = "no-spare-replica"
		at = cmp.Or(l.minISRAt, at)
		f.statement = fmt.Sprintf("%s and %s=%d, so no transaction can be written",
			format.Count(replicas, "replica"), transactionMinISRSetting, l.minISR)
		if in.hasOneBroker() {
			f.Fix = "Set " + transactionMinISRSetting +
				"=1 while the cluster has one broker, and 2 once the topic has 3 replicas."
		}
	case in.hasOneBroker():
		return
	case in.lacksBrokersFor(l.replicas) && (isUsed || at.File != "" || l.replicas != safeReplicationFactor):
		f = in.newBrokerShortage(l.replicas, "Unless the topic already exists, no transaction can start.")
		f.noun = "topic"
		f.statement = fmt.Sprintf("%d replicas, but there %s", l.replicas, in.describeBrokerCount())
	case l.replicas == 1:
		f.Rule = "single-replica"
		f.statement = "only one replica, so some transactions stop when one broker is down"
	case l.minISR >= l.replicas:
		f.Rule = "no-spare-replica"
		at = cmp.Or(l.minISRAt, at)
		f.statement = fmt.Sprintf("%d replicas and %s=%d, so transactions stop when one broker is down",
			l.replicas, transactionMinISRSetting, l.minISR)
	case l.minISR == 1:
		f.Severity = Warning
		f.Rule = "min-isr"
		at = l.minISRAt
		f.statement = transactionMinISRSetting + "=1, so a lost leader can lose the state of transactions"
	default:
		return
	}
	if f.Fix == "" {
		in.makeTransactionLogDurable(&f, l)
	}
	if isUsed {
		f.Evidence = cmp.Or(f.Evidence, "The files have a transactional producer.")
	} else {
		f.Severity = map[Severity]Severity{Critical: Warning, Warning: Info}[f.Severity]
		f.Evidence = cmp.Or(f.Evidence,
			"This affects only transactional producers, such as Kafka Streams with exactly-once. The files show none.")
	}
	in.addAt(f, transactionTopic, cmp.Or(at, in.ClusterLocation))
}

// makeTransactionLogDurable sets the fix of a finding to the usual replication.
func (in *inspector) makeTransactionLogDurable(f *Finding, l transactionLog) {
	owner := in.cluster.OverridePath()
	minISR := in.newChange(owner, transactionMinISRSetting, safeMinISR)
	if l.replicas >= safeReplicationFactor {
		f.Fix = "Set " + in.toType(minISR) + "."
		f.changes = []change{minISR}
		return
	}
	f.changes = []change{in.newChange(owner, transactionReplicationSetting, safeReplicationFactor)}
	f.Fix = "Set " + in.toType(f.changes[0]) + ", on at least 3 brokers." + reassignNote
	if l.minISR != safeMinISR {
		f.Fix = f.Fix + " After that, set " + in.toType(minISR) + "."
		f.changes = append(f.changes, minISR)
	}
	if in.lacksBrokersFor(safeReplicationFactor) {
		f.changes = nil
	}
}
