package measure

import (
	"context"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/ledger"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// maxWatermarkAge is the maximum age at which a high watermark sample still shows that the leader
// is serving.
const maxWatermarkAge = 2 * watermarkPollTimeout

// generatorGracePeriod is how long after the end of the load a lagging load generator may still
// send its last record.
const generatorGracePeriod = 250 * time.Millisecond

// A progressTracker follows the client journals of a run to detect when every record has reached
// its final state.
type progressTracker struct {
	tails     map[string]*followedJournal
	position  map[groupPartition]int64 // next offset that each group would process in each partition
	processed int64                    // records processed by all consumers
}

type groupPartition struct {
	group     int
	partition ledger.Partition
}

// A followedJournal is the journal of one client process that a progressTracker is reading.
type followedJournal struct {
	tail         *journal.Tail
	group        int          // index of the consumer group; -1 if the process is not a consumer
	progressKind journal.Kind // entry kind that advances the group's position; see progressEntryKind
	inFlight     int          // unacknowledged records, unanswered requests and busy threads
}

func newProgressTracker() *progressTracker {
	return &progressTracker{tails: map[string]*followedJournal{}, position: map[groupPartition]int64{}}
}

// poll reads the journal entries that the clients have written since the previous call.
func (p *progressTracker) poll(clients []*client) error {
	for _, c := range clients {
		for _, path := range c.journals() {
			t := p.tails[path]
			if t == nil {
				t = &followedJournal{tail: journal.Follow(path), group: -1}
				if c.plan.Role == journal.RoleConsumer {
					t.group, t.progressKind = c.plan.Index, progressEntryKind(&c.plan.Spec.Groups[c.plan.Index])
				}
				p.tails[path] = t
			}
			entries, err := t.tail.Next()
			if err != nil {
				return err
			}
			for i := range entries {
				p.applyEntry(t, &entries[i])
			}
		}
	}
	return nil
}

// applyEntry updates the in-flight count and the group's position for one journal entry.
func (p *progressTracker) applyEntry(t *followedJournal, e *journal.Entry) {
	switch e.Kind { //nolint:exhaustive // the others do not move a record
	case journal.Sent, journal.Requested, journal.ThreadAcquired:
		t.inFlight++
	case journal.Acked, journal.Failed, journal.Replied, journal.ThreadReleased:
		t.inFlight--
	case journal.Processed:
		p.processed++
		if t.progressKind != journal.Committed {
			p.advancePosition(t.group, e, e.Offset+1)
		}
	case journal.Committed:
		if t.progressKind != journal.Processed { // a commit can skip over transaction markers
			p.advancePosition(t.group, e, e.Offset)
		}
	}
}

func (p *progressTracker) advancePosition(group int, e *journal.Entry, to int64) {
	at := groupPartition{group, ledger.Partition{Topic: e.Topic, Partition: e.Partition}}
	p.position[at] = max(p.position[at], to)
}

// progressEntryKind returns the kind of journal entry that shows that a group has finished with a
// record: Processed if it commits before processing, Committed for exactly-once delivery, and
// otherwise 0, meaning either kind.
func progressEntryKind(g *scenario.Group) journal.Kind {
	switch {
	case g.Commit == scenario.CommitBeforeProcessing:
		return journal.Processed
	case g.Delivery == scenario.ExactlyOnce:
		return journal.Committed
	}
	return 0
}

// isDrained reports whether every record has reached its final state: no running producer has one
// in flight, every partition has a serving leader, and every group has read to the end of the log.
// The simulator uses the same rule.
func (r *repetition) isDrained(ctx context.Context) (bool, error) {
	if time.Since(r.observed.LoadEnd) < generatorGracePeriod {
		return false, nil
	}
	var all []*client
	for _, c := range r.testbed.clients {
		all = append(all, c)
	}
	if err := r.progress.poll(all); err != nil {
		return false, err
	}
	for _, c := range all {
		if !c.Running() {
			continue
		}
		if journals := c.journals(); r.progress.tails[journals[len(journals)-1]].inFlight > 0 {
			return false, nil
		}
	}
	if !r.isFullyReplicated(ctx) {
		return false, nil
	}
	for t := range r.spec.Topics {
		for p := range r.spec.Topics[t].Partitions {
			if !r.isFullyConsumed(ledger.Partition{Topic: uint16(t), Partition: int32(p)}) {
				return false, nil
			}
		}
	}
	return true, nil
}

// isFullyConsumed reports whether a partition has a recent high watermark that all subscribed
// groups have reached.
func (r *repetition) isFullyConsumed(at ledger.Partition) bool {
	hw, fresh := r.watcher.latestWatermark(at)
	if !fresh {
		return false
	}
	for g := range r.spec.Groups {
		for _, t := range r.spec.Groups[g].Topics {
			if uint16(t) == at.Topic && r.progress.position[groupPartition{g, at}] < hw {
				return false
			}
		}
	}
	return true
}

// isFullyReplicated reports whether every leader's high watermark has reached its log end offset.
// With acks=1, acknowledged records may not be visible to consumers yet.
func (r *repetition) isFullyReplicated(ctx context.Context) bool {
	request, names := newLatestOffsetsRequest(r.spec, debuggingReplicaID)
	requestCtx, cancel := context.WithTimeout(ctx, maxWatermarkAge)
	defer cancel()
	response, err := request.RequestWith(requestCtx, r.testbed.admin.client)
	if err != nil {
		return false // a leader is down; the caller retries
	}
	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			if hw, _ := r.watcher.latestWatermark(ledger.Partition{Topic: names[t.Topic], Partition: p.Partition}); p.ErrorCode != 0 || p.Offset > hw {
				return false
			}
		}
	}
	return true
}
