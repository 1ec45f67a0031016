package scenarios

import (
	"slices"
	"time"
)

// defaultCommitEvery is how often Kafka Streams commits with exactly_once_v2 (StreamsConfig.EOS_DEFAULT_COMMIT_INTERVAL_MS).
const defaultCommitEvery = 100 * time.Millisecond

type fileTransactions struct{ every value[time.Duration] }

func transactionsShape(f *fileTransactions) shape {
	return shape{"transactions", []field{
		{"every", "how often the application commits; 100 ms", false, durationForm(&f.every, time.Millisecond)},
	}}
}

// transactional are a producer's settings, with a transactional.id if it writes in transactions and has none.
func (s *resolver) transactional(f *fileProducer) []Setting {
	const id = "transactional.id"
	settings := f.config.is
	if !f.transactions.known || slices.ContainsFunc(settings, func(x Setting) bool { return x.Name == id }) {
		return settings
	}
	at := f.transactions.node.at
	return append(slices.Clip(settings), Setting{Name: id, Value: f.name.is, Line: at.line, Column: at.column, ValueLine: at.line, ValueColumn: at.column})
}

// delivery is what a group says of records whose member dies, which its commits must not contradict.
func (s *resolver) delivery(g *Group, f *fileConsumer) {
	before := f.commit.known && f.commit.is == CommitBeforeProcessing
	switch f.delivery.is {
	case AtMostOnce:
		if f.commit.known && !before {
			s.problem(f.commit.node.at, "commit: with delivery: at_most_once offsets are committed before records are processed; remove it")
		}
		g.Commit, g.Delivery = CommitBeforeProcessing, AtMostOnce
	case AtLeastOnce:
		if before {
			s.problem(f.commit.node.at, "commit: before_processing skips records when a member dies, and delivery is at_least_once; remove one of them")
		}
	case ExactlyOnce:
		if f.commit.given() {
			s.problem(f.commit.node.at, "commit: with delivery: exactly_once offsets are committed in the transactions of what the group writes; remove it")
		}
		if !f.forward.is.topic.given() {
			s.problem(f.delivery.node.at, "delivery: exactly_once is a promise about what a group writes to Kafka; add forward: TOPIC, or write at_least_once")
		}
		g.Commit, g.Delivery = CommitAfterEachPoll, ExactlyOnce
	}
}

// exactlyOnce gives such a group what goes with it: it reads what is committed, and commits as often as its framework does.
func (s *resolver) exactlyOnce(g *Group) {
	if g.Delivery != ExactlyOnce || g.Writer == nil {
		return
	}
	if !given(g.Settings, "isolation.level") {
		g.Config.ReadCommitted = true // else it would process what others have aborted
	}
	every, said := settingNamed(g.Settings, "auto.commit.interval.ms")
	if said && every.By == "" && g.Writer.CommitEvery == defaultCommitEvery {
		g.Writer.CommitEvery = max(g.Config.AutoCommitInterval, time.Millisecond)
	}
}

// AbortedShare is the long-run share of a producer's records that are in transactions that time out.
//
// The coordinator looks for expired transactions at a fixed interval (TransactionCoordinator.abortTimedOutTransactions), so
// a transaction that is only slightly too long may still commit. The next transaction starts right after an abort, and so
// in step with these checks. That is why the share is counted over a sequence of transactions.
func (p *Producer) AbortedShare(broker *BrokerConfig) float64 {
	const (
		transactions = 1000
		gap          = time.Millisecond // between two transactions; it only breaks ties
	)
	timeout, interval := p.Config.TransactionTimeout, max(broker.TransactionCheckInterval, 1)
	if !p.Config.Transactional || p.CommitEvery <= timeout {
		return 0
	}
	aborted, committed := 0.0, 0.0
	phase := gap // of a transaction's start, since the last check
	for range transactions {
		lasts := p.CommitEvery
		if found := timeout + interval - (phase+timeout)%interval; found < lasts {
			lasts = found
			aborted += lasts.Seconds()
		} else {
			committed += lasts.Seconds()
		}
		phase = (phase + lasts + gap) % interval
	}
	return aborted / (aborted + committed)
}

// warnOfTransactionTimeout warns of a producer that commits less often than its transactions time out. who names it.
func (s *resolver) warnOfTransactionTimeout(who string, p *Producer, at *node) {
	timeout := p.Config.TransactionTimeout
	if !p.Config.Transactional || p.CommitEvery < timeout {
		return
	}
	which := "some of its transactions"
	if p.AbortedShare(&s.spec.Clusters[s.spec.Topics[p.Writes()[0]].Cluster].Config) == 1 {
		which = "all of its transactions"
	}
	s.warn(at.at, "%s commits every %s, but transaction.timeout.ms is %s, so the brokers abort %s and read_committed consumers never get those records; commit more often with transactions.every, or raise transaction.timeout.ms",
		who, spellDuration(p.CommitEvery), spellDuration(timeout), which)
}
