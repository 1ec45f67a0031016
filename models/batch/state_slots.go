package batch

import (
	"math/bits"
	"slices"
)

// freeSlots is the set of unused indexes of a slice. The lowest is reused first, so that elements that are
// created one after another are close together in memory.
type freeSlots[ID ~int32] struct {
	words     []uint64 // a bit for each index
	count     int
	firstWord int // no earlier word has a bit set
}

const slotsPerWord = 64

func (f *freeSlots[ID]) add(id ID) {
	word := int(id) / slotsPerWord
	for len(f.words) <= word {
		f.words = append(f.words, 0)
	}
	f.words[word] |= 1 << (id % slotsPerWord)
	f.count++
	f.firstWord = min(f.firstWord, word)
}

// take removes the lowest index from the set, which must not be empty.
func (f *freeSlots[ID]) take() ID {
	for f.words[f.firstWord] == 0 {
		f.firstWord++
	}
	word := &f.words[f.firstWord]
	id := ID(f.firstWord*slotsPerWord + bits.TrailingZeros64(*word))
	*word, f.count = *word&(*word-1), f.count-1
	return id
}

// allocateSlot returns the index of an unused element of a slice, which it extends if there is none. The caller
// must overwrite the element. See withRoom for expectedLength.
func allocateSlot[T any, ID ~int32](slots *[]T, free *freeSlots[ID], expectedLength float64) ID {
	if free.count > 0 {
		return free.take()
	}
	n := len(*slots)
	if n == cap(*slots) {
		*slots = slices.Grow(withRoom(*slots, expectedLength), 1)
	}
	*slots = (*slots)[:n+1]
	return ID(n)
}

// appendZero appends a zero element to a list and returns it. Filling it in place is faster than appending a large
// literal, which is built on the stack and then copied with loads that must wait for its narrow stores.
func appendZero[T any](list *[]T) *T {
	var zero T
	*list = append(*list, zero)
	return &(*list)[len(*list)-1]
}

// compactQueue drops the consumed items of a queue that starts at index head, and returns the queue and its new head.
// It moves the remaining items only if more than minConsumed items, and more than half of all, are consumed.
func compactQueue[T any](queue []T, head, minConsumed int) ([]T, int) {
	if head == len(queue) || (head > minConsumed && head > len(queue)/2) {
		return append(queue[:0], queue[head:]...), 0
	}
	return queue, head
}

// allocateBatch returns an unused batchID. It invalidates pointers into c.batches.
func (c *cluster) allocateBatch() batchID {
	id := allocateSlot(&c.batches, &c.freeBatches, c.preparedScenario.expectedBatchCount)
	c.batches[id] = batchState{}
	c.logBatchAllocated(id)
	return id
}

// freeBatch frees a batch to which nothing refers, with its ranges or its offset commit.
func (c *cluster) freeBatch(id batchID) {
	b := &c.batches[id]
	c.freeRanges(b.firstRecord)
	if b.offsetCommitIndex >= 0 {
		c.consumers.offsetsTopicRecords[b.offsetCommitIndex] = commitRecord{}
		c.consumers.freeOffsetsTopicRecords.add(b.offsetCommitIndex)
	}
	*b = batchState{outcome: batchFreed, producer: -1, firstRecord: -1, offsetCommitIndex: -1}
	c.freeBatches.add(id)
}

// freeRanges frees a range and those that follow it in its batch.
func (c *cluster) freeRanges(first recordID) {
	for r := first; r >= 0; r = c.records[r].nextInBatch {
		c.logRangeFreed(r)
		c.freeRecords.add(r)
	}
}

// usedSlotCount returns the number of batches and ranges.
func (c *cluster) usedSlotCount() int {
	return len(c.batches) - c.freeBatches.count + len(c.records) - c.freeRecords.count
}
