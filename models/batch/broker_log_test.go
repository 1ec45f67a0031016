package batch

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
)

// A referenceLog is a simple log implementation that stores the batch and epoch of every record,
// including deleted ones, so that a record's index is its offset.
type referenceLog struct {
	batchByOffset          []batchID
	epochByOffset          []kafka.LeaderEpoch
	startOffset, endOffset kafka.Offset
	sizeBytes              int64
}

// testBatchSize returns a batch size that depends only on the batch's ID.
func testBatchSize(id batchID) int64 { return 100 + int64(id)%7 }

func (ref *referenceLog) append(epoch kafka.LeaderEpoch, id batchID, count int32) {
	ref.batchByOffset = ref.batchByOffset[:ref.endOffset]
	ref.epochByOffset = ref.epochByOffset[:ref.endOffset]
	for range count {
		ref.batchByOffset = append(ref.batchByOffset, id)
		ref.epochByOffset = append(ref.epochByOffset, epoch)
	}
	ref.endOffset += kafka.Offset(count)
	ref.sizeBytes += testBatchSize(id)
}

// batchBaseOffset returns the first offset of the batch that contains offset.
func (ref *referenceLog) batchBaseOffset(offset kafka.Offset) kafka.Offset {
	for offset > ref.startOffset && ref.batchByOffset[offset-1] == ref.batchByOffset[offset] {
		offset--
	}
	return offset
}

// batchesFrom returns the batches from an offset onward, along with their base offsets.
func (ref *referenceLog) batchesFrom(from kafka.Offset) (ids []batchID, bases []kafka.Offset) {
	for at := from; at < ref.endOffset; at++ {
		if at == from || ref.batchByOffset[at] != ref.batchByOffset[at-1] {
			ids = append(ids, ref.batchByOffset[at])
			bases = append(bases, at)
		}
	}
	return ids, bases
}

// checkMatches compares l with the reference log: its batches, offsets and size, and the position
// of every offset when looked up with a random hint.
func (ref *referenceLog) checkMatches(t *testing.T, l *replicaLog, r *rand.Rand) {
	t.Helper()
	ids, bases := ref.batchesFrom(ref.startOffset)
	if l.startOffset != ref.startOffset || l.endOffset != ref.endOffset || l.sizeBytes != ref.sizeBytes ||
		len(l.entries) != len(ids) {
		t.Fatalf("log [%d, %d) of %d batches and %d bytes; naively [%d, %d), %d, %d",
			l.startOffset, l.endOffset, len(l.entries), l.sizeBytes,
			ref.startOffset, ref.endOffset, len(ids), ref.sizeBytes)
	}
	if l.endPosition() != int64(len(ids)) {
		t.Fatalf("end position %d, %d batches", l.endPosition(), len(ids))
	}
	for i := range ids {
		at := int64(i)
		e := l.entryAt(at)
		if e.batch != ids[i] || e.baseOffset != bases[i] || e.leaderEpoch != ref.epochByOffset[bases[i]] {
			t.Fatalf("position %d holds %+v; naively batch %d at %d of epoch %d",
				at, *e, ids[i], bases[i], ref.epochByOffset[bases[i]])
		}
		next := ref.endOffset
		if i+1 < len(ids) {
			next = bases[i+1]
		}
		if l.offsetAfter(at) != next {
			t.Fatalf("after position %d comes %d; naively %d", at, l.offsetAfter(at), next)
		}
		for offset := bases[i]; offset < next; offset++ {
			if got := l.positionOf(offset, int64(r.IntN(40))-5); got != at {
				t.Fatalf("offset %d at position %d; naively %d", offset, got, at)
			}
		}
	}
	if got := l.positionOf(l.endOffset, int64(r.IntN(40))-5); got != l.endPosition() {
		t.Fatalf("the end at position %d of %d", got, l.endPosition())
	}
	ref.checkEpochs(t, l)
}

// checkEpochs compares the epoch cache of l with the epochs of the records in the reference log.
func (ref *referenceLog) checkEpochs(t *testing.T, l *replicaLog) {
	t.Helper()
	var want []replication.EpochEntry
	for at := ref.startOffset; at < ref.endOffset; at++ {
		if at == ref.startOffset || ref.epochByOffset[at] != ref.epochByOffset[at-1] {
			want = append(want, replication.EpochEntry{Epoch: ref.epochByOffset[at], StartOffset: at})
		}
	}
	if !slices.Equal(l.leaderEpochCache.Entries, want) {
		t.Fatalf("epochs %v; naively %v", l.leaderEpochCache.Entries, want)
	}
}

// TestReplicaLogMatchesReferenceLog applies random appends, truncations (including below the log
// start), deletions and resets to a replicaLog and a referenceLog, and compares them after each
// step.
func TestReplicaLogMatchesReferenceLog(t *testing.T) {
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(5, seed))
		l := &replicaLog{}
		ref := &referenceLog{}
		epoch := kafka.LeaderEpoch(0)
		id := batchID(0)
		for range 120 {
			switch r.IntN(12) {
			case 0:
				// Pick a truncation offset that may be below the log start or beyond the log end.
				to := kafka.Offset(r.IntN(int(ref.endOffset) + 3))
				ref.truncate(l, to)
			case 1:
				if len(l.entries) > 1 {
					// Delete fewer than all batches, so that the last one remains like an active segment.
					k := r.IntN(len(l.entries))
					bytes := int64(0)
					for _, e := range l.entries[:k] {
						bytes += testBatchSize(e.batch)
					}
					ref.startOffset = l.entries[k].baseOffset
					ref.sizeBytes -= bytes
					l.removeOldestBatches(k, bytes)
				}
			case 2:
				if r.IntN(8) == 0 {
					to := ref.endOffset + kafka.Offset(r.IntN(9))
					l.reset(to)
					ref.batchByOffset = make([]batchID, to)
					ref.epochByOffset = make([]kafka.LeaderEpoch, to)
					ref.startOffset = to
					ref.endOffset = to
					ref.sizeBytes = 0
				}
			case 3:
				epoch++
			default:
				count := 1 + int32(r.IntN(4))
				l.append(epoch, id, count, testBatchSize(id), 0)
				ref.append(epoch, id, count)
				id++
			}
			ref.checkMatches(t, l, r)
		}
	}
}

// truncate truncates both l and the reference log.
func (ref *referenceLog) truncate(l *replicaLog, to kafka.Offset) {
	for _, e := range l.truncate(to) {
		l.sizeBytes -= testBatchSize(e.batch)
	}
	if to >= ref.endOffset {
		return
	}
	end := to
	if to >= ref.startOffset {
		end = ref.batchBaseOffset(to)
	}
	removed, _ := ref.batchesFrom(max(end, ref.startOffset))
	for _, id := range removed {
		ref.sizeBytes -= testBatchSize(id)
	}
	ref.startOffset = min(ref.startOffset, end)
	ref.endOffset = end
}

// TestTruncationRemovesEpochWithoutRecords covers a leader that appended nothing, whose epoch
// starts at the log end. Truncating to that offset must remove the epoch, or the replica would be
// told to truncate there forever (UnifiedLog.truncateTo).
func TestTruncationRemovesEpochWithoutRecords(t *testing.T) {
	l := &replicaLog{}
	l.append(3, 0, 5, 100, 0)
	l.leaderEpochCache.Assign(4, l.endOffset)
	if l.lastEpoch() != 4 {
		t.Fatalf("last epoch %d before", l.lastEpoch())
	}
	if removed := l.truncate(5); len(removed) != 0 || l.endOffset != 5 || l.lastEpoch() != 3 {
		t.Errorf("%d batches gone, end %d, last epoch %d", len(removed), l.endOffset, l.lastEpoch())
	}
}
