package measure

import (
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/harness/fault"
	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/ledger"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// maxWatermarkAge is how long a polled high watermark counts as evidence that the partition's
// leader is still serving requests.
const maxWatermarkAge = 2 * watermarkPollTimeout

// loadGeneratorGracePeriod is the time after the end of the load in which a load generator that is
// behind schedule may still send its last record.
const loadGeneratorGracePeriod = 250 * time.Millisecond

// A progressTracker reads the clients' journals while they are being written. It detects when all
// records have been acknowledged or have failed, and how far the consumers have read.
type progressTracker struct {
	journalsByPath   map[string]*followedJournal
	nextOffsets      map[groupPartition]int64   // next offset that each group would process in each partition
	ackedEndOffsets  map[ledger.Partition]int64 // offset after the last acknowledged record of each partition
	processedRecords int64                      // number of records that all consumers have processed so far
}

type groupPartition struct {
	groupIndex int
	partition  ledger.Partition
}

// A followedJournal is the journal of one client process that a progressTracker is reading.
type followedJournal struct {
	tail              *journal.TailReader
	groupIndex        int               // index of the consumer group; -1 for a share consumer or any other process
	progressEntryKind journal.EntryKind // kind of journal entry that marks a record as consumed; see progressEntryKind
	inFlightCount     int               // number of unacknowledged records, unanswered requests and busy threads
}

func newProgressTracker() *progressTracker {
	return &progressTracker{
		journalsByPath:  map[string]*followedJournal{},
		nextOffsets:     map[groupPartition]int64{},
		ackedEndOffsets: map[ledger.Partition]int64{},
	}
}

// poll reads the journal entries that the clients have written since the previous call.
func (p *progressTracker) poll(clients []*client) error {
	for _, c := range clients {
		for _, path := range c.allJournalPaths() {
			t := p.journalsByPath[path]
			if t == nil {
				t = &followedJournal{tail: journal.NewTailReader(path), groupIndex: -1}
				if c.processConfig.Role == journal.RoleConsumer &&
					!c.processConfig.Spec.Groups[c.processConfig.Index].IsShareGroup() {
					t.groupIndex = c.processConfig.Index
					t.progressEntryKind = progressEntryKind(&c.processConfig.Spec.Groups[c.processConfig.Index])
				}
				p.journalsByPath[path] = t
			}
			entries, err := t.tail.ReadNewEntries()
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
	switch e.Kind { //nolint:exhaustive // other entries do not affect the progress of the drain
	case journal.RecordSent, journal.RequestSent, journal.ThreadAcquired:
		t.inFlightCount++
	case journal.RecordAcked, journal.RecordFailed, journal.RequestCompleted, journal.ThreadReleased:
		t.inFlightCount--
		at := (ledger.Partition{Topic: e.TopicIndex, Partition: e.Partition})
		if e.Kind == journal.RecordAcked {
			p.ackedEndOffsets[at] = max(p.ackedEndOffsets[at], e.Offset+1)
		}
	case journal.RecordProcessed:
		p.processedRecords++
		if t.progressEntryKind != journal.OffsetCommitted {
			p.advancePosition(t.groupIndex, e, e.Offset+1)
		}
	case journal.OffsetCommitted:
		// Use commits too, because only they move the position past transaction markers.
		if t.progressEntryKind != journal.RecordProcessed {
			p.advancePosition(t.groupIndex, e, e.Offset)
		}
	}
}

func (p *progressTracker) advancePosition(group int, e *journal.Entry, to int64) {
	at := groupPartition{group, ledger.Partition{Topic: e.TopicIndex, Partition: e.Partition}}
	p.nextOffsets[at] = max(p.nextOffsets[at], to)
}

// progressEntryKind returns the kind of journal entry that marks a record as finished for consumer
// group g. The result is RecordProcessed if the group commits before processing, and
// OffsetCommitted if it uses exactly-once delivery. Otherwise it is 0, which means that both kinds
// count.
func progressEntryKind(g *scenario.Group) journal.EntryKind {
	switch {
	case g.Commit == scenario.CommitBeforeProcessing:
		return journal.RecordProcessed
	case g.Delivery == scenario.ExactlyOnce:
		return journal.OffsetCommitted
	}
	return 0
}

// isDrained reports whether every record has reached its final state: no running producer has one
// in flight, every partition has a serving leader, and every group has read to the end of the log.
// Lost regions are exempt. The simulator uses the same rule.
func (r *repetition) isDrained(ctx context.Context, faults injectedFaults) (bool, error) {
	if time.Since(r.observations.LoadEnd) < loadGeneratorGracePeriod {
		return false, nil
	}
	r.pollShareProgress(ctx)
	var all []*client
	for _, c := range r.testbed.clients {
		all = append(all, c)
	}
	if err := r.progressTracker.poll(all); err != nil {
		return false, err
	}
	for _, c := range all {
		if !c.Running() {
			continue
		}
		journals := c.allJournalPaths()
		if r.progressTracker.journalsByPath[journals[len(journals)-1]].inFlightCount > 0 {
			return false, nil
		}
	}
	for _, x := range r.testbed.regions {
		if !faults.isRegionLost(r.spec, x.clusterIndex) && !r.isFullyReplicated(ctx, x.admin) {
			return false, nil
		}
	}
	return r.areAllTopicsConsumed(faults), nil
}

// injectedFaults holds what has become of each fault of the scenario so far.
type injectedFaults []fault.InjectionOutcome

// isRegionLost reports whether a cluster has been destroyed.
func (f injectedFaults) isRegionLost(spec *scenario.Spec, cluster int) bool {
	return slices.ContainsFunc(f, func(o fault.InjectionOutcome) bool {
		x := &spec.Faults[o.FaultIndex]
		return !o.InjectedAt.IsZero() && x.IsRegionLoss() && x.Target.Cluster == cluster
	})
}

// topicsToRead returns the topics that a group must finish. Once it has been stopped for a
// failover, those are the standby's.
func (f injectedFaults) topicsToRead(spec *scenario.Spec, group int) []int {
	if failover, found := spec.FailoverOf(group); found && !f[failover.Fault].InjectedAt.IsZero() {
		return failover.Topics
	}
	return spec.Groups[group].Topics
}

// areAllTopicsConsumed reports whether every partition outside the lost regions is fully consumed.
func (r *repetition) areAllTopicsConsumed(faults injectedFaults) bool {
	for t := range r.spec.Topics {
		if faults.isRegionLost(r.spec, r.spec.Topics[t].Cluster) {
			continue
		}
		for p := range r.spec.Topics[t].Partitions {
			if !r.isFullyConsumed(ledger.Partition{Topic: uint16(t), Partition: int32(p)}, faults) {
				return false
			}
		}
	}
	return true
}

// isFullyConsumed reports whether a partition has a recent high watermark that all subscribed
// groups have reached.
func (r *repetition) isFullyConsumed(at ledger.Partition, faults injectedFaults) bool {
	hw, fresh := r.monitor.latestWatermark(at)
	if !fresh {
		return false
	}
	for g := range r.spec.Groups {
		end := hw
		if runsInProgram(r.spec.Groups[g].Client) && hasOnlyTransactionalProducers(r.spec, int(at.Topic)) {
			// The group journals no commit that would pass the last transaction marker.
			end = min(hw, r.progressTracker.ackedEndOffsets[at])
		}
		if slices.Contains(faults.topicsToRead(r.spec, g), int(at.Topic)) &&
			r.progressTracker.nextOffsets[groupPartition{g, at}] < end {
			return false
		}
	}
	return true
}

func hasOnlyTransactionalProducers(spec *scenario.Spec, topic int) bool {
	return !slices.ContainsFunc(spec.Producers, func(p scenario.Producer) bool {
		return p.Topic == topic && !p.Config.Transactional
	}) &&
		!slices.ContainsFunc(spec.Groups, func(g scenario.Group) bool {
			return g.Writer != nil && g.Writer.Topic == topic
		})
}

// isFullyReplicated reports whether every leader's high watermark has reached its log end offset.
// With acks=1, acknowledged records may not be visible to consumers yet.
func (r *repetition) isFullyReplicated(ctx context.Context, a *admin) bool {
	request, names := a.newLatestOffsetsRequest(debuggingReplicaID)
	requestCtx, cancel := context.WithTimeout(ctx, maxWatermarkAge)
	defer cancel()
	response, err := request.RequestWith(requestCtx, a.client)
	if err != nil {
		return false // The request fails while a leader is down. The caller retries.
	}
	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			hw, _ := r.monitor.latestWatermark(ledger.Partition{Topic: names[t.Topic], Partition: p.Partition})
			if p.ErrorCode != 0 || p.Offset > hw {
				return false
			}
		}
	}
	return true
}
