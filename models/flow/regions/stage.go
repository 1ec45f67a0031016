// Package regions computes the results of scenarios with several clusters: the RPO and the RTO of each
// failover, the records that a cluster loses before a mirror or a group has read them, and the sessions that
// move between topics.
//
// It reads the outages of primary clusters, the destroyed clusters, the record streams, the outcomes of
// producers and groups, and the groups' healthy latency, for which package latency runs the batch model. It
// owns the lag of the mirrors at each outage. It changes the tally.Counts that it is given, and lets groups
// that fail over skip their records in flight.
//
//   - unmirrored.go: the records that have no copy on the standby at a given time.
//   - recovery_objectives.go: mirror lag, RPO and RTO.
//   - group_failovers.go: the same for groups that fail over.
//   - unread_losses.go: acknowledged records that are lost unread.
//   - truncations.go: the records of destroyed clusters that count as truncated.
//   - replays.go: lost records that a group or an outbox writes again on the standby.
//   - session_moves.go: sessions that change region or fail over.
package regions

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/latency"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/standby"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/tally"
)

// Input holds the stages that this one uses.
type Input struct {
	*setup.Run
	Faults    *faults.Stage
	Effects   *effects.Log
	Producers *producers.Stage
	Standby   *standby.Stage
	Consumers *consumers.Stage
	Latency   *latency.Stage
}

// A Stage holds the outages of primary clusters in one run. Call MeasureMirrorLags before the other methods.
type Stage struct {
	Input
	outages         []outage
	groupRecoveries []tally.Recovery
	// unreadAtFailover holds the records of each stream of a destroyed cluster that groups which
	// fail over had not processed.
	unreadAtFailover map[*recordstream.Stream]float64
	replays          map[*recordstream.Stream]replay // by the output that is replaced
	timeInFlight     []time.Duration                 // by group; see measureTimesInFlight
	timeToFetch      map[subscription]time.Duration  // see measureTimesToFetch
	// missingPeriods holds, for each stream that a producer writes, the periods whose records are
	// part of the RPO already.
	missingPeriods map[*recordstream.Stream][]timespan.Span
}

// An outage is an outage of a primary cluster, with the state of its mirrors.
type outage struct {
	*standby.PrimaryOutage
	mirrorLag float64 // acknowledged records that the slowest mirror had yet to copy when the outage began
	gap       gap     // the acknowledged records that the standby lacks
}

// AddToCounts counts the sessions that move, and turns the records that are lost unread into acknowledged
// losses. counts must already hold the outcomes of all producers' records.
func (st *Stage) AddToCounts(counts *tally.Counts) {
	st.countMovedSessions(&counts.Regions)
	st.countUnreadLosses(counts)
}
