package parse

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// settingsWithTransactionalID returns a producer's settings, adding a transactional.id if the
// producer uses transactions and has none. It reports transactions that the library lacks.
func (s *resolver) settingsWithTransactionalID(c *kafkaconfig.ClientCatalog, f *rawProducer) []scenario.Setting {
	const id = "transactional.id"
	settings := f.config.val
	if !f.transactions.valid || kafkaconfig.HasSetting(settings, id) {
		return settings
	}
	pos := f.transactions.node.Position
	if !c.SupportsTransactions() {
		s.errorf(pos, "%s does not support transactions; remove this key, or use another client", c)
		return settings
	}
	implied := scenario.Setting{
		Name: id, Value: f.name.val, Line: pos.Line, Column: pos.Column, ValueLine: pos.Line, ValueColumn: pos.Column,
	}
	return withTransactionCompanions(c, append(slices.Clip(settings), implied))
}

// resolveDeliveryGuarantee applies a group's delivery key and checks that its commit mode is
// consistent with it.
func (s *resolver) resolveDeliveryGuarantee(g *scenario.Group, f *rawConsumerGroup) {
	commitsFirst := f.commitMode.valid && f.commitMode.val == scenario.CommitBeforeProcessing
	switch f.deliveryGuarantee.val {
	case scenario.AtMostOnce:
		if f.commitMode.valid && !commitsFirst {
			s.errorf(f.commitMode.node.Position,
				"commit conflicts with delivery: at_most_once, which commits offsets before processing; remove commit")
		}
		g.Commit = scenario.CommitBeforeProcessing
		g.Delivery = scenario.AtMostOnce
	case scenario.AtLeastOnce:
		if commitsFirst {
			s.errorf(
				f.commitMode.node.Position,
				"commit: before_processing skips records when a consumer crashes, "+
					"which conflicts with delivery: at_least_once; remove one of them",
			)
		}
	case scenario.ExactlyOnce:
		if f.commitMode.isSet() {
			s.errorf(
				f.commitMode.node.Position,
				"commit conflicts with delivery: exactly_once, which commits offsets in the group's transactions; "+
					"remove commit",
			)
		}
		if !f.forwardTarget.val.topic.isSet() {
			s.errorf(f.deliveryGuarantee.node.Position,
				"delivery: exactly_once needs an output topic; add forward: TOPIC, or use at_least_once")
		}
		g.Commit = scenario.CommitAfterEachPoll
		g.Delivery = scenario.ExactlyOnce
	}
}

// applyExactlyOnceDefaults makes an exactly-once group use read_committed and commit its
// transactions at its configured commit interval.
func (s *resolver) applyExactlyOnceDefaults(g *scenario.Group) {
	if g.Delivery != scenario.ExactlyOnce || g.Writer == nil {
		return
	}
	if !kafkaconfig.HasSetting(g.Settings, "isolation.level") {
		g.Config.ReadCommitted = true // Use read_committed, so that the group does not process aborted records.
	}
	interval, isSet := kafkaconfig.FindSetting(g.Settings, "auto.commit.interval.ms")
	if isSet && interval.DefaultSource == "" && g.Writer.CommitEvery == scenario.DefaultTransactionCommitInterval {
		g.Writer.CommitEvery = max(g.Config.AutoCommitInterval, time.Millisecond)
	}
}
