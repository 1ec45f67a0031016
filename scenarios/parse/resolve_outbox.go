package parse

import (
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// resolveOutbox resolves the keys source and checkpoint_interval of a producer whose settings are known.
func (s *resolver) resolveOutbox(p *scenario.Producer, f *rawProducer) {
	p.HasOutbox = f.hasOutbox.val
	p.CheckpointInterval = f.checkpointInterval.val
	if p.HasOutbox && p.Arrivals == scenario.SendAfterAck {
		s.errorf(f.arrivalProcess.node.Position,
			"arrivals: after_ack does not work with source: outbox, whose records are created without waiting for "+
				"Kafka; remove one of the two")
	}
	if p.HasOutbox && p.Config.Transactional && p.CommitEvery >= p.Config.TransactionTimeout {
		s.errorf(f.hasOutbox.node.Position,
			"source: the relay commits every %s, so its transactions time out and it would repeat them forever; "+
				"lower transactions.every below %s",
			format.ExactDuration(p.CommitEvery), format.ExactDuration(p.Config.TransactionTimeout))
	}
	switch at := f.checkpointInterval.node; {
	case !f.checkpointInterval.valid || (f.hasOutbox.isSet() && !f.hasOutbox.valid):
	case !p.HasOutbox:
		s.errorf(at.Position,
			"checkpoint_interval applies only to the relay of an outbox; add source: outbox, or remove it")
	case p.Config.Transactional:
		s.errorf(
			at.Position, "checkpoint_interval does not apply to a transactional relay, "+
				"which stores its position with each commit; remove it",
		)
	}
}
