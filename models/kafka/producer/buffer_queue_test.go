package producer

import "testing"

func TestRecordQueueKeepsOrder(t *testing.T) {
	t.Parallel()
	var q recordQueue
	var pushed, popped int32
	for round := range 4 * recordsPerBlock {
		for range round {
			q.push(waitingRecord{record: Record{ID: pushed}})
			pushed++
		}
		for left := round % 3 * q.length / 3; q.length > left; q.pop() {
			if got := q.front().record.ID; got != popped {
				t.Fatalf("round %d: record %d is at the front, want %d", round, got, popped)
			}
			popped++
		}
		if round%50 == 0 {
			q.clear()
			popped = pushed
		}
		if q.length != int(pushed-popped) {
			t.Fatalf("round %d: the length is %d, want %d", round, q.length, pushed-popped)
		}
	}
}
