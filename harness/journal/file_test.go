package journal

import (
	"encoding/json"
	"errors"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// entryWithBoundaryValues returns an entry whose fields have boundary values.
func entryWithBoundaryValues() Entry {
	return Entry{
		Kind:            ShutdownRequested,
		ErrorCode:       math.MinInt16,
		TopicIndex:      math.MaxUint16,
		Partition:       -1,
		Count:           math.MinInt32,
		GroupGeneration: math.MaxInt32,
		AtUnixNanos:     math.MinInt64,
		RecordID: RecordID{
			ProducerIndex: math.MaxUint16, InstanceIndex: 1, SequenceNumber: math.MaxUint64,
		},
		ScheduledAtUnixNanos:    math.MaxInt64,
		Offset:                  -1,
		LoadGeneratorDelayNanos: 1 << 40,
	}
}

func writeJournal(t *testing.T, path string, h Header, entries ...Entry) {
	t.Helper()
	w, err := Create(path, h)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		w.Append(e)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
}

func TestJournalRoundTrip(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "journal")
	want := File{
		Header: Header{
			Role:           RoleConsumer,
			SpecIndex:      2,
			MemberNumber:   3,
			Incarnation:    1,
			PID:            7,
			ClientSettings: map[string]string{"acks": "1\n2"},
		},
		Entries: []Entry{{Kind: ClientReady, AtUnixNanos: 1}, entryWithBoundaryValues(), {Kind: ShutdownCompleted}},
	}
	writeJournal(t, path, want.Header, want.Entries...)
	got, err := Read(path)
	if err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("read %+v, want %+v", got, want)
	}
}

func TestIncompleteLastEntryIsDropped(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "journal")
	writeJournal(t, path, Header{Role: RoleProducer}, entryWithBoundaryValues(), entryWithBoundaryValues())
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for cut := 1; cut <= entrySize; cut++ {
		if err := os.WriteFile(path, data[:len(data)-cut], 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := Read(path)
		if err != nil || len(got.Entries) != 1 || got.Entries[0] != entryWithBoundaryValues() {
			t.Fatalf("without the last %d bytes: %d entries, error %v; want the first one", cut, len(got.Entries), err)
		}
	}
}

func TestReadReportsCorruption(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	dir := t.TempDir()
	good := filepath.Join(dir, "good")
	writeJournal(t, good, Header{}, entryWithBoundaryValues())
	data, err := os.ReadFile(good)
	if err != nil {
		t.Fatal(err)
	}
	zeroKind := append([]byte(nil), data...)
	zeroKind[len(data)-entrySize] = 0
	for _, c := range []struct{ name, data string }{
		{"an empty file", ""},
		{"another format", "PNG"},
		{"a truncated header", fileMagic + `{"role":`},
		{"an invalid header", fileMagic + "{]\n"},
		{"an entry without a kind", string(zeroKind)},
	} {
		path := filepath.Join(dir, "bad")
		if err := os.WriteFile(path, []byte(c.data), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := Read(path)
		if err == nil {
			t.Errorf("%s: got no error", c.name)
			continue
		}
		text := strings.ReplaceAll(err.Error(), path, "FILE")
		if cause, ok := errors.AsType[*json.SyntaxError](err); ok {
			text = strings.ReplaceAll(text, cause.Error(), "(error of encoding/json)")
		}
		messages.Check(t, c.name, text)
	}
	if _, err := Create(good, Header{}); err == nil {
		t.Error("a journal was begun over another one")
	}
}

func TestConcurrentAppendsAreAtomic(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "journal")
	w, err := Create(path, Header{})
	if err != nil {
		t.Fatal(err)
	}
	const writers, each = 4, 500
	var all sync.WaitGroup
	for k := range writers {
		all.Go(func() {
			for i := range each {
				w.Append(Entry{
					Kind:     RecordSent,
					RecordID: RecordID{InstanceIndex: uint16(k), SequenceNumber: uint64(i)},
					Offset:   int64(k * i),
				})
			}
		})
	}
	all.Wait()
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	got, err := Read(path)
	if err != nil || len(got.Entries) != writers*each {
		t.Fatalf("%d entries and error %v, want %d", len(got.Entries), err, writers*each)
	}
	var next [writers]uint64
	for _, e := range got.Entries {
		if k := e.RecordID.InstanceIndex; e.RecordID.SequenceNumber != next[k] || e.Offset != int64(k)*int64(next[k]) {
			t.Fatalf("entry %+v, want sequence %d of writer %d", e, next[k], k)
		}
		next[e.RecordID.InstanceIndex]++
	}
}

func TestWriteErrorIsReportedByErrAndClose(t *testing.T) {
	t.Parallel()
	w, err := Create(filepath.Join(t.TempDir(), "journal"), Header{})
	if err != nil {
		t.Fatal(err)
	}
	full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	if err != nil {
		t.Skip("no /dev/full here")
	}
	if err := w.file.Close(); err != nil {
		t.Fatal(err)
	}
	w.file = full
	w.Append(Entry{Kind: ClientReady})
	if w.Err() == nil || w.Close() == nil {
		t.Error("a write to a full disk was no failure")
	}
}

// TestKilledWriterLosesNothing kills a process while it is writing, and checks that the file
// contains every entry whose Append call had returned.
func TestKilledWriterLosesNothing(t *testing.T) {
	path := filepath.Join(t.TempDir(), "journal")
	if path, child := os.LookupEnv("JOURNAL_CHILD"); child {
		w, err := Create(path, Header{})
		if err != nil {
			t.Fatal(err)
		}
		for i := uint64(0); ; i++ {
			w.Append(Entry{Kind: RecordSent, RecordID: RecordID{SequenceNumber: i}})
			if _, err := os.Stdout.Write([]byte{'.'}); err != nil {
				return
			}
		}
	}
	child := exec.Command(os.Args[0], "-test.run=^TestKilledWriterLosesNothing$")
	child.Env = append(os.Environ(), "JOURNAL_CHILD="+path)
	out, err := child.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	confirmed := 0
	for buffer := make([]byte, 100); confirmed < 1000; {
		n, err := out.Read(buffer)
		if err != nil {
			t.Fatal(err)
		}
		confirmed += n
	}
	if err := child.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = child.Wait() // Ignore the error from Wait, which only reports that the child was killed.
	got, err := Read(path)
	if err != nil || len(got.Entries) < confirmed {
		t.Fatalf("%d entries and error %v after %d were told", len(got.Entries), err, confirmed)
	}
	for i, e := range got.Entries {
		if e.RecordID.SequenceNumber != uint64(i) {
			t.Fatalf("entry %d is %+v", i, e)
		}
	}
}

func TestEveryEntryKindHasAName(t *testing.T) {
	t.Parallel()
	for k := ClientReady; k <= ProcessingFailed; k++ {
		if strings.Contains(k.String(), strconv.Itoa(int(k))) { // A kind without a name is shown by its number.
			t.Errorf("kind %d has no name", k)
		}
	}
}

func BenchmarkAppend(b *testing.B) {
	w, err := Create(filepath.Join(b.TempDir(), "journal"), Header{})
	if err != nil {
		b.Fatal(err)
	}
	b.ReportAllocs()
	for b.Loop() {
		w.Append(entryWithBoundaryValues())
	}
	if err := w.Close(); err != nil {
		b.Fatal(err)
	}
}
