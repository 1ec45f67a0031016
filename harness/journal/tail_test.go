package journal_test

import (
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kafkasim/kafkasim/harness/journal"
)

func TestTailReturnsNewEntries(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "journal")
	tail := journal.NewTailReader(path)
	next := func(want ...journal.Entry) {
		t.Helper()
		got, err := tail.ReadNewEntries()
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(append([]journal.Entry{}, want...), append([]journal.Entry{}, got...)); diff != "" {
			t.Error(diff)
		}
	}
	next() // Expect no entries, because the journal file does not exist yet.
	w, err := journal.Create(path, journal.Header{Role: journal.RoleProducer, PID: 1})
	if err != nil {
		t.Fatal(err)
	}
	next()
	first := journal.Entry{Kind: journal.RecordSent, AtUnixNanos: 1, RecordID: journal.RecordID{SequenceNumber: 7}}
	second := journal.Entry{
		Kind: journal.RecordAcked, AtUnixNanos: 2, RecordID: journal.RecordID{SequenceNumber: 7}, Offset: 40,
	}
	w.Append(first)
	next(first)
	next()
	w.Append(second)
	w.Append(first)
	next(second, first)
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	if err := tail.Close(); err != nil {
		t.Fatal(err)
	}
}
