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
	batch      []batchID
	epoch      []kafka.LeaderEpoch
	start, end kafka.Offset
	bytes      int64
}

// testBatchSize returns a batch size that depends only on the batch's ID.
func testBatchSize(id batchID) int64 { return 100 + int64(id)%7 }

func (n *referenceLog) append(epoch kafka.LeaderEpoch, id batchID, count int32) {
	n.batch, n.epoch = n.batch[:n.end], n.epoch[:n.end]
	for range count {
		n.batch, n.epoch = append(n.batch, id), append(n.epoch, epoch)
	}
	n.end += kafka.Offset(count)
	n.bytes += testBatchSize(id)
}

// batchBaseOffset returns the first offset of the batch that contains offset.
func (n *referenceLog) batchBaseOffset(offset kafka.Offset) kafka.Offset {
	for offset > n.start && n.batch[offset-1] == n.batch[offset] {
		offset--
	}
	return offset
}

// batchesFrom returns the batches from an offset onward, along with their base offsets.
func (n *referenceLog) batchesFrom(from kafka.Offset) (ids []batchID, bases []kafka.Offset) {
	for at := from; at < n.end; at++ {
		if at == from || n.batch[at] != n.batch[at-1] {
			ids, bases = append(ids, n.batch[at]), append(bases, at)
		}
	}
	return ids, bases
}

// checkMatches compares l with the reference log: its batches, offsets and size, and the position
// of every offset when looked up with a random hint.
func (n *referenceLog) checkMatches(t *testing.T, l *replicaLog, r *rand.Rand) {
	t.Helper()
	ids, bases := n.batchesFrom(n.start)
	if l.start != n.start || l.end != n.end || l.bytes != n.bytes || len(l.entries) != len(ids) {
		t.Fatalf("log [%d, %d) of %d batches and %d bytes; naively [%d, %d), %d, %d", l.start, l.end, len(l.entries), l.bytes,
			n.start, n.end, len(ids), n.bytes)
	}
	if l.endPosition() != l.firstPosition+int64(len(ids)) {
		t.Fatalf("end position %d, first %d, %d batches", l.endPosition(), l.firstPosition, len(ids))
	}
	for i := range ids {
		at := l.firstPosition + int64(i)
		if e := l.entryAt(at); e.batch != ids[i] || e.baseOffset != bases[i] || e.leaderEpoch != n.epoch[bases[i]] {
			t.Fatalf("position %d holds %+v; naively batch %d at %d of epoch %d", at, *e, ids[i], bases[i], n.epoch[bases[i]])
		}
		next := n.end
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
	if got := l.positionOf(l.end, int64(r.IntN(40))-5); got != l.endPosition() {
		t.Fatalf("the end at position %d of %d", got, l.endPosition())
	}
	n.checkEpochs(t, l)
}

// checkEpochs compares the epoch cache of l with the epochs of the records in the reference log.
func (n *referenceLog) checkEpochs(t *testing.T, l *replicaLog) {
	t.Helper()
	var want []replication.EpochStart
	for at := n.start; at < n.end; at++ {
		if at == n.start || n.epoch[at] != n.epoch[at-1] {
			want = append(want, replication.EpochStart{Epoch: n.epoch[at], Start: at})
		}
	}
	if !slices.Equal(l.epochs.Entries, want) {
		t.Fatalf("epochs %v; naively %v", l.epochs.Entries, want)
	}
}

// TestReplicaLogMatchesReferenceLog applies random appends, truncations (including below the log
// start), deletions and resets to a replicaLog and a referenceLog, and compares them after each
// step.
func TestReplicaLogMatchesReferenceLog(t *testing.T) {
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(5, seed))
		l, n := &replicaLog{}, &referenceLog{}
		epoch, id := kafka.LeaderEpoch(0), batchID(0)
		for range 120 {
			switch r.IntN(12) {
			case 0:
				to := kafka.Offset(r.IntN(int(n.end) + 3)) // may be below the log start or beyond the log end
				n.truncate(l, to, int64(r.IntN(30)))
			case 1:
				if len(l.entries) > 1 {
					k := r.IntN(len(l.entries)) // keep the last batch, like an active segment
					bytes := int64(0)
					for _, e := range l.entries[:k] {
						bytes += testBatchSize(e.batch)
					}
					n.start, n.bytes = l.entries[k].baseOffset, n.bytes-bytes
					l.removeFront(k, bytes)
				}
			case 2:
				if r.IntN(8) == 0 {
					to, position := n.end+kafka.Offset(r.IntN(9)), l.endPosition()+int64(r.IntN(9))
					l.reset(to, position)
					n.batch, n.epoch = make([]batchID, to), make([]kafka.LeaderEpoch, to)
					n.start, n.end, n.bytes = to, to, 0
				}
			case 3:
				epoch++
			default:
				count := 1 + int32(r.IntN(4))
				l.append(epoch, id, count, testBatchSize(id), 0)
				n.append(epoch, id, count)
				id++
			}
			n.checkMatches(t, l, r)
		}
	}
}

// truncate truncates both l and the reference log.
func (n *referenceLog) truncate(l *replicaLog, to kafka.Offset, position int64) {
	for _, e := range l.truncate(to, position) {
		l.bytes -= testBatchSize(e.batch)
	}
	if to >= n.end {
		return
	}
	end := to
	if to >= n.start {
		end = n.batchBaseOffset(to)
	}
	removed, _ := n.batchesFrom(max(end, n.start))
	for _, id := range removed {
		n.bytes -= testBatchSize(id)
	}
	n.start, n.end = min(n.start, end), end
}

// TestTruncationRemovesEpochWithoutRecords covers a leader that appended nothing, whose epoch
// starts at the log end. Truncating to that offset must remove the epoch, or the replica would be
// told to truncate there forever (UnifiedLog.truncateTo).
func TestTruncationRemovesEpochWithoutRecords(t *testing.T) {
	l := &replicaLog{}
	l.append(3, 0, 5, 100, 0)
	l.epochs.Assign(4, l.end)
	if l.lastEpoch() != 4 {
		t.Fatalf("last epoch %d before", l.lastEpoch())
	}
	if removed := l.truncate(5, 0); len(removed) != 0 || l.end != 5 || l.lastEpoch() != 3 {
		t.Errorf("%d batches gone, end %d, last epoch %d", len(removed), l.end, l.lastEpoch())
	}
}

// TestResetFollowerAdoptsLeaderPositions checks that a follower that restarts its log at the
// leader's log start offset gives its batches the same positions as the leader.
func TestResetFollowerAdoptsLeaderPositions(t *testing.T) {
	leader, follower := &replicaLog{}, &replicaLog{}
	for id := range batchID(6) {
		leader.append(0, id, 10, 100, 0)
	}
	leader.removeFront(4, 400)
	p := partitionData{from: 0}
	leader.setOutOfRange(&p)
	if p.errorCode != fetchOutOfRange || p.logStart != 40 || p.to != 60 {
		t.Fatalf("refused with %+v", p)
	}
	follower.reset(p.logStart, p.position)
	for at := leader.positionOf(p.logStart, 0); at < leader.endPosition(); at++ {
		e := leader.entryAt(at)
		follower.append(e.leaderEpoch, e.batch, 10, 100, 0)
		if got := follower.entryAt(at); *got != *e {
			t.Errorf("position %d: %+v, at the leader %+v", at, *got, *e)
		}
	}
	if follower.endPosition() != leader.endPosition() || follower.end != leader.end {
		t.Errorf("ends at %d, position %d; the leader at %d, %d", follower.end, follower.endPosition(), leader.end, leader.endPosition())
	}
}
