package parse

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// transactional are a producer's settings, with a transactional.id if it writes in transactions and has none.
func (s *resolver) transactional(f *fileProducer) []scenario.Setting {
	const id = "transactional.id"
	settings := f.config.is
	if !f.transactions.known || slices.ContainsFunc(settings, func(x scenario.Setting) bool { return x.Name == id }) {
		return settings
	}
	at := f.transactions.node.at
	return append(slices.Clip(settings), scenario.Setting{Name: id, Value: f.name.is, Line: at.line, Column: at.column, ValueLine: at.line, ValueColumn: at.column})
}

// delivery is what a group says of records whose member dies, which its commits must not contradict.
func (s *resolver) delivery(g *scenario.Group, f *fileConsumer) {
	before := f.commit.known && f.commit.is == scenario.CommitBeforeProcessing
	switch f.delivery.is {
	case scenario.AtMostOnce:
		if f.commit.known && !before {
			s.problem(f.commit.node.at, "commit: with delivery: at_most_once offsets are committed before records are processed; remove it")
		}
		g.Commit, g.Delivery = scenario.CommitBeforeProcessing, scenario.AtMostOnce
	case scenario.AtLeastOnce:
		if before {
			s.problem(f.commit.node.at, "commit: before_processing skips records when a member dies, and delivery is at_least_once; remove one of them")
		}
	case scenario.ExactlyOnce:
		if f.commit.given() {
			s.problem(f.commit.node.at, "commit: with delivery: exactly_once offsets are committed in the transactions of what the group writes; remove it")
		}
		if !f.forward.is.topic.given() {
			s.problem(f.delivery.node.at, "delivery: exactly_once is a promise about what a group writes to Kafka; add forward: TOPIC, or write at_least_once")
		}
		g.Commit, g.Delivery = scenario.CommitAfterEachPoll, scenario.ExactlyOnce
	}
}

// exactlyOnce gives such a group what goes with it: it reads what is committed, and commits as often as its framework does.
func (s *resolver) exactlyOnce(g *scenario.Group) {
	if g.Delivery != scenario.ExactlyOnce || g.Writer == nil {
		return
	}
	if !kafkaconfig.Has(g.Settings, "isolation.level") {
		g.Config.ReadCommitted = true // else it would process what others have aborted
	}
	every, said := kafkaconfig.Find(g.Settings, "auto.commit.interval.ms")
	if said && every.By == "" && g.Writer.CommitEvery == scenario.DefaultCommitInterval {
		g.Writer.CommitEvery = max(g.Config.AutoCommitInterval, time.Millisecond)
	}
}
