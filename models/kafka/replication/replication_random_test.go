package replication

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// referenceHighWatermark computes the high watermark by brute force from its definition
// (Partition.maybeIncrementLeaderHW): the largest offset reached by the leader and every replica
// that it must wait for.
func referenceHighWatermark(l *Leader, now sim.Time, end kafka.Offset, eligible kafka.ReplicaSet) kafka.Offset {
	if l.ISR.Committed.Len() < l.MinISR {
		return l.HW
	}
	for hw := end; hw > l.HW; hw-- {
		reached := true
		for i := range l.Followers {
			index := kafka.ReplicaIndex(i)
			f := &l.Followers[i]
			counts := l.ISR.Committed.Has(index) || (l.ISR.HasPendingChange && l.ISR.Pending.Has(index)) ||
				(eligible.Has(index) && (f.LogEnd == end || now.Sub(f.LastCaughtUpTime) <= lagTimeMax))
			if index != l.OwnReplicaIndex && counts && f.LogEnd < hw {
				reached = false
			}
		}
		if reached {
			return hw
		}
	}
	return l.HW
}

func TestHighWatermarkMatchesReference(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 0))
	moved := 0
	for range 50_000 {
		n := 1 + r.IntN(5)
		draw := func() kafka.ReplicaSet { return kafka.ReplicaSet(r.Uint32()) & kafka.AllReplicas(n) }
		l := Leader{
			OwnReplicaIndex: kafka.ReplicaIndex(r.IntN(n)),
			HW:              kafka.Offset(r.IntN(8)),
			MinISR:          1 + r.IntN(3),
			Followers:       make([]Follower, n),
		}
		l.ISR = ISRState{
			Committed:        draw().With(l.OwnReplicaIndex),
			Pending:          draw().With(l.OwnReplicaIndex),
			HasPendingChange: r.IntN(2) == 0,
		}
		end := l.HW + kafka.Offset(r.IntN(8))
		now := sim.Time(0).Add(100 * time.Second)
		for i := range l.Followers {
			l.Followers[i] = Follower{
				LogEnd:           kafka.Offset(r.IntN(int(end)+2)) - 1,
				LastCaughtUpTime: sim.Time(0).Add(time.Duration(r.IntN(101)) * time.Second),
			}
		}
		eligible := draw()
		got := l.ComputeHighWatermark(now, end, eligible, lagTimeMax)
		want := referenceHighWatermark(&l, now, end, eligible)
		if got != want {
			t.Fatalf("high watermark %d, by definition %d, of %+v, log end %d, eligible %b",
				got, want, l, end, eligible)
		}
		if got > l.HW {
			moved++
		}
	}
	if moved < 1000 {
		t.Fatalf("only %d of the high watermarks moved", moved)
	}
}

// divergenceOffset returns the first offset at which two logs differ, comparing record by record.
func divergenceOffset(a, b *testLog) kafka.Offset {
	at := max(a.start, b.start)
	for at < min(a.end(), b.end()) && a.recordEpochs[at-a.start] == b.recordEpochs[at-b.start] {
		at++
	}
	return at
}

// Leaders are elected at random regardless of their logs, and followers replicate partially and in
// any order. A follower of a new leader then truncates exactly where the records start to differ,
// before it receives any record, and ends up with the leader's log.
func TestFollowerTruncatesAtFirstDivergentRecord(t *testing.T) {
	r := rand.New(rand.NewPCG(2, 0))
	truncations := 0
	maxRounds := 0
	for range 3000 {
		logs := make([]*testLog, 2+r.IntN(3))
		for i := range logs {
			logs[i] = &testLog{}
		}
		epoch := kafka.LeaderEpoch(0)
		for range 1 + r.IntN(12) {
			leader := logs[r.IntN(len(logs))]
			leader.becomeLeader(epoch)
			epoch += 1 + kafka.LeaderEpoch(r.IntN(2))
			for range r.IntN(6) {
				leader.append(leader.epoch)
				if f := logs[r.IntN(len(logs))]; f != leader {
					f.fetchOnce(leader, r.IntN(4))
				}
			}
		}
		leader := logs[r.IntN(len(logs))]
		leader.becomeLeader(epoch)
		for _, f := range logs {
			if f == leader {
				continue
			}
			before := f.end()
			want := divergenceOffset(f, leader)
			rounds := 0
			for {
				verdict, _, _ := f.fetchOnce(leader, 0)
				if verdict == FetchInRange {
					break
				}
				rounds++
				if rounds > int(epoch)+2 {
					t.Fatalf("no end of truncations: %s after %s", f.format(), leader.format())
				}
			}
			if f.end() != want {
				t.Fatalf("cut to %d; the records agree up to %d: %s and %s", f.end(), want, f.format(), leader.format())
			}
			if f.end() < before {
				truncations++
			}
			maxRounds = max(maxRounds, rounds)
			f.fetchOnce(leader, len(leader.recordEpochs))
			if !slices.Equal(f.recordEpochs, leader.recordEpochs) {
				t.Fatalf("%s follows %s", f.format(), leader.format())
			}
		}
	}
	if truncations < 500 || maxRounds < 3 {
		t.Fatalf("%d cuts, at most %d rounds: the histories are too tame", truncations, maxRounds)
	}
}

// After random unclean elections and deletions of old records, the follower still reaches the
// leader's log end, and the records that both logs hold are identical.
func TestFollowerConvergesAfterRetentionDeletesRecords(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 0))
	outOfRange := 0
	for range 3000 {
		a, b := &testLog{}, &testLog{}
		epoch := kafka.LeaderEpoch(0)
		for range 1 + r.IntN(8) {
			leader := a
			follower := b
			if r.IntN(2) == 0 {
				leader = b
				follower = a
			}
			leader.becomeLeader(epoch)
			epoch++
			for range r.IntN(6) {
				leader.append(leader.epoch)
				if r.IntN(4) == 0 {
					follower.fetchOnce(leader, r.IntN(4))
				}
			}
			if n := len(leader.recordEpochs); n > 0 && r.IntN(2) == 0 {
				leader.deleteBefore(leader.start + kafka.Offset(r.IntN(n)))
			}
		}
		a.becomeLeader(epoch)
		for rounds := 0; ; rounds++ {
			verdict, _, _ := b.fetchOnce(a, 5)
			if verdict == FetchOutOfRange {
				outOfRange++
			}
			if verdict == FetchInRange && b.end() == a.end() {
				break
			}
			if rounds > 100 {
				t.Fatalf("%s never gets to %s", b.format(), a.format())
			}
		}
		if divergenceOffset(a, b) != a.end() {
			t.Fatalf("%s follows %s", b.format(), a.format())
		}
	}
	if outOfRange < 100 {
		t.Fatalf("only %d positions were out of range", outOfRange)
	}
}

// testCluster simulates a partition with three replicas. Its controller decides instantly, but
// requests and metadata are delayed.
type testCluster struct {
	random         *rand.Rand
	now            sim.Time
	logs           [3]*testLog
	highWatermarks [3]kafka.Offset
	leader         Leader
	hasHadLeader   bool
	isr            kafka.ReplicaSet
	leaderEpoch    kafka.LeaderEpoch
	partitionEpoch kafka.PartitionEpoch
	// leader epoch of every record that was ever below a high watermark, in log order
	committedRecordEpochs []kafka.LeaderEpoch
}

// With clean elections from the ISR and no lost logs, every record that was ever below a high
// watermark is in every later leader's log (TLA+: LeaderCompleteness), for any order of fetches,
// ISR changes, appends and elections.
func TestCommittedRecordsSurviveCleanElections(t *testing.T) {
	total := 0
	elections := 0
	for seed := range uint64(300) {
		c := &testCluster{random: rand.New(rand.NewPCG(4, seed)), isr: kafka.AllReplicas(3)}
		for i := range c.logs {
			c.logs[i] = &testLog{}
		}
		c.leader.Followers = make([]Follower, 3)
		c.electLeader(0)
		for range 400 {
			c.now = c.now.Add(time.Duration(c.random.IntN(4000)) * time.Millisecond)
			if c.performRandomAction() {
				elections++
			}
			lead := c.logs[c.leader.OwnReplicaIndex].recordEpochs
			if len(lead) < len(c.committedRecordEpochs) ||
				!slices.Equal(lead[:len(c.committedRecordEpochs)], c.committedRecordEpochs) {
				t.Fatalf("seed %d: leader %d has %s, committed is %v",
					seed, c.leader.OwnReplicaIndex, c.logs[c.leader.OwnReplicaIndex].format(), c.committedRecordEpochs)
			}
		}
		total += len(c.committedRecordEpochs)
	}
	if total < 5000 || elections < 3000 {
		t.Fatalf("%d committed records and %d elections: nothing was tried", total, elections)
	}
}

// performRandomAction performs one random action and reports whether it was an election.
func (c *testCluster) performRandomAction() bool {
	self := c.leader.OwnReplicaIndex
	log := c.logs[self]
	switch c.random.IntN(10) {
	case 0:
		for {
			if i := kafka.ReplicaIndex(c.random.IntN(3)); c.isr.Has(i) {
				c.electLeader(i)
				return true
			}
		}
	case 1, 2:
		log.append(log.epoch)
	case 3:
		if out := c.leader.OutOfSyncReplicas(c.now, log.end(), lagTimeMax); out != 0 {
			c.leader.ProposeISR(c.isr &^ out)
		}
	case 4:
		if p, pending := c.leader.PendingProposal(); pending {
			c.isr = p.ISR
			c.partitionEpoch++
			c.leader.OnProposalAccepted(p, c.isr, c.partitionEpoch)
		}
	default:
		i := kafka.ReplicaIndex(c.random.IntN(3))
		if i == self {
			break
		}
		if verdict, _, from := c.logs[i].fetchOnce(log, c.random.IntN(3)); verdict == FetchInRange {
			c.leader.Followers[i].OnFetch(c.now, from, log.end(), kafka.NoBrokerEpoch)
			c.highWatermarks[i] = min(c.leader.HW, c.logs[i].end())
			if c.leader.CanAddToISR(i) {
				c.leader.ProposeISR(c.isr.With(i))
			}
		}
	}
	c.updateHighWatermark()
	return false
}

func (c *testCluster) electLeader(i kafka.ReplicaIndex) {
	c.leaderEpoch++
	c.partitionEpoch++
	reelected := c.hasHadLeader && c.leader.OwnReplicaIndex == i
	c.highWatermarks[c.leader.OwnReplicaIndex] = c.leader.HW
	c.leader.HW = c.highWatermarks[i]
	c.leader.MinISR = 2
	c.hasHadLeader = true
	c.logs[i].becomeLeader(c.leaderEpoch)
	c.leader.StartEpoch(c.now, i,
		kafka.PartitionState{ISR: c.isr, LeaderEpoch: c.leaderEpoch, PartitionEpoch: c.partitionEpoch}, c.logs[i].end(),
		!reelected)
	c.updateHighWatermark()
}

func (c *testCluster) updateHighWatermark() {
	log := c.logs[c.leader.OwnReplicaIndex]
	c.leader.HW = c.leader.ComputeHighWatermark(c.now, log.end(), kafka.AllReplicas(3), lagTimeMax)
	if n := int(c.leader.HW); n > len(c.committedRecordEpochs) {
		c.committedRecordEpochs = append(c.committedRecordEpochs[:0], log.recordEpochs[:n]...)
	}
}
