package explain

import (
	"fmt"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

const failureModeTransactionCoordinator = "transaction coordinator"

// isTransactionState reports whether a partition belongs to __transaction_state. In a sampled incident,
// an ordinary topic of that name stands for it.
func (ex *explainer) isTransactionState(p int32) bool {
	return strings.HasPrefix(ex.Partitions[p].Name, "__transaction_state")
}

// partitionBlockingCommit returns the partition that held up a producer's writes to p. For a
// transactional producer, this can be another partition of the topic or one of __transaction_state, if
// that was unavailable for most of the time, and for more than twice as long as p.
func (ex *explainer) partitionBlockingCommit(p int32, producer *scenario.Producer, from, to time.Duration) int32 {
	if !producer.Config.Transactional {
		return p
	}
	blocking, longest := p, max(2*ex.unavailableTime(p, producer, from, to), (to-from)/2)
	for other := range int32(len(ex.Partitions)) {
		if ex.Partitions[other].Topic != ex.Partitions[p].Topic && !ex.isTransactionState(other) {
			continue
		}
		if d := ex.unavailableTime(other, producer, from, to); d > longest {
			blocking, longest = other, d
		}
	}
	if blocking != p {
		ex.addKafkaRule("A commit waits for all records of its transaction and for the transaction coordinator. The producer cannot send to any partition until then, so "+
			ex.Partitions[blocking].Name+" also held up "+ex.Partitions[p].Name+".", "clients/.../producer/KafkaProducer.java, commitTransaction")
	}
	return blocking
}

// unavailableTime returns how long the main cause kept a partition from acknowledging a producer's writes.
func (ex *explainer) unavailableTime(p int32, producer *scenario.Producer, from, to time.Duration) time.Duration {
	causes := ex.measureStallCauses(p, from, to)
	ex.measureProducerLinkFaults(&causes, p, producer, from, to)
	return causes.longest()
}

// blameTransactionCoordinator attributes a stall to partition p of __transaction_state, and returns the
// failure mode.
func (ex *explainer) blameTransactionCoordinator(p int32, causes *stallCauseDurations, from, to time.Duration) string {
	reason := "had a replica that did not respond"
	switch causes.longest() { //nolint:exhaustive // compares durations, which are not an enum
	case causes.timeBelowMinISR:
		reason = fmt.Sprintf("had fewer in-sync replicas than transaction.state.log.min.isr (%d)", ex.minISR(p))
	case causes.timeLeaderless:
		reason = "had no leader"
	case causes.timeLeaderUnreachable:
		reason = "had a leader that was cut off"
	}
	if causes.timeWithoutController > (to-from)/2 {
		reason += ", and no controller was active"
	}
	ex.explanation.RootCause = fmt.Sprintf("the transaction coordinator was unavailable for %s: %s %s", format.Duration(causes.longest()), ex.Partitions[p].Name, reason)
	ex.markBlamedFaults(p, from, to)
	return failureModeTransactionCoordinator
}
