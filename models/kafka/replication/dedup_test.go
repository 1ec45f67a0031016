package replication

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/kafkasim/kafkasim/models/kafka"
)

// TestDedupScripts runs the scripts in testdata/dedup, which append one producer's batches to one
// partition.
func TestDedupScripts(t *testing.T) {
	datadriven.Walk(t, "testdata/dedup", func(t *testing.T, path string) {
		t.Helper()
		var state ProducerState
		end := kafka.Offset(0)
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			t.Helper()
			switch d.Cmd {
			case "append":
				var epoch, first, last int
				d.ScanArgs(t, "epoch", &epoch)
				d.ScanArgs(t, "first", &first)
				d.ScanArgs(t, "last", &last)
				verdict, offset := state.CheckSequence(int16(epoch), int32(first), int32(last))
				switch verdict {
				case DedupAppend:
					state.AddBatch(int16(epoch), int32(first), int32(last), end)
					count := kafka.Offset(int32(last)-int32(first)) & 0x7fffffff
					end += count + 1
					return fmt.Sprintf("appended at %d\n", end-count-1)
				case DedupDuplicate:
					return fmt.Sprintf("duplicate of the batch at %d\n", offset)
				case DedupOutOfOrder:
					return "out of order\n"
				case DedupFenced:
					return "fenced\n"
				}
			case "forget":
				state = ProducerState{}
				end = 0
				return "nothing is known\n"
			}
			t.Fatalf("unknown command %q", d.Cmd)
			return ""
		})
	})
}

// Each producer has its own sequences in a partition, whatever the order of their writes, so a late
// batch from a replaced producer does not affect its successor.
func TestProducerStatesAreIndependent(t *testing.T) {
	t.Parallel()
	var s ProducerStates
	for at, id := range []int64{7, 2, 9, 4} {
		s.GetOrCreate(id).AddBatch(0, 0, int32(id), kafka.Offset(at))
	}
	for at, id := range []int64{7, 2, 9, 4} {
		verdict, offset := s.GetOrCreate(id).CheckSequence(0, 0, int32(id))
		if verdict != DedupDuplicate || offset != kafka.Offset(at) {
			t.Errorf("the batch of producer %d again: verdict %d at %d, want a duplicate of the one at %d",
				id, verdict, offset, at)
		}
	}
	if verdict, _ := s.GetOrCreate(3).CheckSequence(0, 5, 5); verdict != DedupAppend {
		t.Errorf("a producer that has not written: verdict %d, want an append", verdict)
	}
	s.Clear()
	if verdict, _ := s.GetOrCreate(7).CheckSequence(0, 5, 5); verdict != DedupAppend {
		t.Errorf("after all were forgotten: verdict %d, want an append", verdict)
	}
}
