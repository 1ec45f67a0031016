package share

import (
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// batchesOf is a log whose batches all have the same number of records.
type batchesOf kafka.Offset

func (n batchesOf) BatchEnd(o kafka.Offset) kafka.Offset {
	return (o/kafka.Offset(n) + 1) * kafka.Offset(n)
}

func newDefaultPartition() *Partition {
	config := kafkaconfig.DefaultShareConfig()
	p := NewPartition(&config)
	return &p
}

func acquire(p *Partition, m Member, maxRecords int) []kafka.Offset {
	return p.Acquire(Fetch{Member: m, MaxRecords: maxRecords, ReadableEnd: 10_000}, batchesOf(20), nil)
}

func acknowledge(p *Partition, m Member, offsets []kafka.Offset, isRelease, isStored bool) bool {
	var acks []Acknowledgement
	for _, o := range offsets {
		acks = append(acks, Acknowledgement{o, isRelease})
	}
	if !p.Acknowledge(m, acks) {
		return false
	}
	p.CompleteWrite(acks, isStored)
	return true
}

func TestAcquireModeDecidesWhetherBatchesAreSplit(t *testing.T) {
	for recordLimit, want := range map[bool]int{false: 40, true: 25} {
		p := newDefaultPartition()
		p.config.RecordLimit = recordLimit
		first, second := acquire(p, 1, 25), acquire(p, 2, 25)
		if len(first) != want || len(second) != want || second[0] != kafka.Offset(want) {
			t.Errorf("record_limit %v: acquired %v and %v, want %d each", recordLimit, first, second, want)
		}
	}
}

func TestOneUnfinishedBatchBlocksTheWindowUntilItsLockExpires(t *testing.T) {
	p := newDefaultPartition()
	expiry := sim.Time(30 * time.Second)
	held := acquire(p, 1, 1)
	for range 10 {
		acknowledge(p, 2, acquire(p, 2, 500), false, true)
	}
	if _, ok := p.NextOffset(); ok || p.FinishedCount() != 1980 || p.ExpireLocks(expiry-1) != expiry {
		t.Fatalf("%d records are finished, want a full window with 1980", p.FinishedCount())
	}
	p.ExpireLocks(expiry)
	again := acquire(p, 2, 500)
	if !slices.Equal(again, held) || acknowledge(p, 1, held, false, true) {
		t.Errorf("delivered %v again; want %v, which the first member must not acknowledge", again, held)
	}
	acknowledge(p, 2, again, false, true)
	if p.StartOffset() != 2000 {
		t.Errorf("the start offset is %d, want 2000", p.StartOffset())
	}
}

func TestRedeliveryIsolatesAndArchivesAPoisonRecord(t *testing.T) {
	p := newDefaultPartition()
	acquire(p, 1, 100)
	p.Reload() // This delivery was never stored, so it does not count.
	var sizes []int
	for p.StartOffset() == 0 && len(sizes) < 10 {
		sizes = append(sizes, len(acquire(p, 1, 100)))
		p.ReleaseMember(1)
	}
	if want := []int{100, 100, 100, 50, 1}; !slices.Equal(sizes, want) || p.FinishedCount() != 1 {
		t.Errorf("deliveries of %v archived %d records, want %v and 1", sizes, p.FinishedCount(), want)
	}
}

// Under any order of operations, a record has one holder, is not delivered after it was accepted or
// beyond the limit, and is finished in the end.
func TestRandomOperationsKeepTheDeliveryRules(t *testing.T) {
	for seed := range uint64(20) {
		p := newDefaultPartition()
		random := rng.New(seed, "test", "operations")
		p.config.RecordLimit = seed%2 == 0
		p.config.MaxRecordLocks = 200
		var held [4][]kafka.Offset
		var deliveries [10_000]int
		var isTaken [10_000]bool
		for step := 0; p.FinishedCount() < 10_000; step++ {
			m, action := Member(random.IntN(4)), random.IntN(4)
			if !acknowledge(p, m, held[m], action == 0, action != 1) || step > 100_000 {
				t.Fatalf("seed %d: stuck at step %d", seed, step)
			}
			p.ReleaseMember(m)
			for _, o := range held[m] {
				isTaken[o] = action > 1
			}
			held[m] = acquire(p, m, 1+random.IntN(90))
			for _, o := range held[m] {
				deliveries[o]++
				if isTaken[o] || deliveries[o] > 5 || o >= p.StartOffset()+220 {
					t.Fatalf("seed %d: delivery %d of offset %d with start offset %d",
						seed, deliveries[o], o, p.StartOffset())
				}
				isTaken[o] = true
			}
		}
		for o, n := range deliveries {
			if !isTaken[o] && n != 5 {
				t.Fatalf("seed %d: offset %d was archived after %d deliveries", seed, o, n)
			}
		}
	}
}
