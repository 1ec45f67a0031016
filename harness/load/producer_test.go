package load

import (
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/models/workload"
)

// scheduledTimesByID returns the scheduled send time, in Unix nanoseconds, of every record of the
// configured producer.
func scheduledTimesByID(p *ClientProcessConfig) map[journal.RecordID]int64 {
	all := map[journal.RecordID]int64{}
	for i, instance := range ScheduledSendTimes(p.Spec, p.Index, p.Seed) {
		for k, at := range instance {
			all[journal.RecordID{
				ProducerIndex: uint16(p.Index), InstanceIndex: uint16(i), SequenceNumber: uint64(k),
			}] = p.unixNanosAt(at)
		}
	}
	return all
}

// TestEveryRecordIsSentAckedAndInTheLog runs a producer through a whole scenario and checks that
// the scheduled, sent, acknowledged and stored records are identical.
func TestEveryRecordIsSentAckedAndInTheLog(t *testing.T) {
	t.Parallel()
	for _, acks := range []string{"0", "1", "all"} {
		t.Run("acks="+acks, func(t *testing.T) {
			t.Parallel()
			c := startFakeCluster(t)
			spec := specWithClients(
				t, "producers:\n  - {name: playback, topic: events, instances: 2, rate: 1000/s, record_size: 1 KiB, "+
					"client: franz-go, config: {acks: "+acks+"}}\n",
			)
			p := newTestProcessConfig(t, spec, c, journal.RoleProducer)
			want := scheduledTimesByID(&p)
			r := startInProcessClient(t, p)
			waitForJournal(t, p.Journal, "every record is acknowledged",
				hasAtLeastEntries(len(want), journal.RecordAcked))
			f := r.shutDown()
			if got := f.Header.ClientSettings["RequiredAcks"]; got != acks {
				t.Errorf("acks=%s, and the journal says %q", acks, got)
			}
			log := readCommittedRecords(t, c)
			sent := map[journal.RecordID]bool{}
			acked := map[journal.RecordID]bool{}
			for _, e := range f.Entries {
				switch e.Kind { //nolint:exhaustive // other entries are irrelevant to this test
				case journal.RecordSent:
					if e.ScheduledAtUnixNanos != want[e.RecordID] || e.AtUnixNanos < e.ScheduledAtUnixNanos ||
						sent[e.RecordID] || e.AtUnixNanos-e.ScheduledAtUnixNanos != e.LoadGeneratorDelayNanos {
						t.Errorf("sent %+v; it is meant for %d, once, and nothing blocked", e, want[e.RecordID])
					}
					sent[e.RecordID] = true
				case journal.RecordAcked:
					at := log[e.RecordID]
					if acked[e.RecordID] || !sent[e.RecordID] || len(at) != 1 || at[0].Partition != e.Partition ||
						(acks != "0" && at[0].Offset != e.Offset) || (acks == "0" && e.Offset != -1) {
						t.Errorf("acked %+v, in the log at %+v", e, at)
					}
					acked[e.RecordID] = true
				case journal.RecordFailed, journal.RecordBuffered:
					t.Errorf("%+v in a healthy run", e)
				}
			}
			if len(sent) != len(want) || len(acked) != len(want) || len(log) != len(want) {
				t.Errorf("%d offered, %d sent, %d acknowledged, %d in the log",
					len(want), len(sent), len(acked), len(log))
			}
			if n := countEntries(f.Entries, journal.ShutdownCompleted); n != 2 {
				t.Errorf("%d instances ended, want 2", n)
			}
		})
	}
}

// TestEncodedRecordSizeMatchesScenario compares a record's size in a batch with record_size. A
// small difference is allowed, because the offset and timestamp deltas may take two bytes each.
func TestEncodedRecordSizeMatchesScenario(t *testing.T) {
	t.Parallel()
	for _, key := range []string{"", "7", "12345"} {
		for _, size := range []int{64, 100, 512, 1024, 9000, 100_000} {
			record := kmsg.NewRecord()
			if key != "" {
				record.Key = []byte(key)
			}
			record.Value = EncodeRecordValue(journal.RecordID{SequenceNumber: 3}, 5,
				valueLengthForRecordSize(size, len(key)), 1)
			record.Length = int32(size)
			if got := len(record.AppendTo(nil)); got > size || got < size-2 {
				t.Errorf("a record of %d bytes with the key %q takes %d", size, key, got)
			}
		}
	}
}

func TestKeysMapToSamePartitionsAsInSimulator(t *testing.T) {
	t.Parallel()
	c := startFakeCluster(t)
	spec := specWithClients(t, `producers:
  - {name: playback, topic: events, rate: 1000/s, record_size: 100 B, keys: {count: 50, skew: 1}, client: franz-go, config: {acks: 1}}
`)
	p := newTestProcessConfig(t, spec, c, journal.RoleProducer)
	want := scheduledTimesByID(&p)
	r := startInProcessClient(t, p)
	waitForJournal(t, p.Journal, "every record is acknowledged", hasAtLeastEntries(len(want), journal.RecordAcked))
	r.shutDown()
	source := newRecordSchedules(spec, 0, p.Seed)[0]
	log := readCommittedRecords(t, c)
	for o, more := source.next(); more; o, more = source.next() {
		at := log[journal.RecordID{SequenceNumber: o.sequence}]
		key, err := strconv.Atoi(string(o.key))
		if err != nil || len(at) != 1 || string(at[0].Key) != string(o.key) ||
			at[0].Partition != workload.PartitionOfKey(0, int32(key), 6) {
			t.Fatalf("record %d with key %q is in the log as %+v", o.sequence, o.key, at)
		}
	}
}

// TestTimeBlockedOnFullBufferIsNotCountedAsLoadGeneratorDelay withholds produce responses until the
// client's buffer is full. The journal must attribute the resulting delay to the blocked client,
// not to the load generator.
func TestTimeBlockedOnFullBufferIsNotCountedAsLoadGeneratorDelay(t *testing.T) {
	t.Parallel()
	c := startFakeCluster(t)
	spec := specWithClients(t, `producers:
  - {name: playback, topic: events, rate: 500/s, record_size: 100 B, client: franz-go, config: {acks: 1}, client_options: {max_buffered_records: 20}}
`)
	p := newTestProcessConfig(t, spec, c, journal.RoleProducer)
	want := scheduledTimesByID(&p)
	held := make(chan struct{})
	c.ControlKey(int16(kmsg.Produce), func(kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		c.SleepControl(func() { <-held })
		return nil, nil, false
	})
	r := startInProcessClient(t, p)
	waitForJournal(t, p.Journal, "the buffer is full", hasAtLeastEntries(21, journal.RecordSent))
	time.Sleep(500 * time.Millisecond)
	if n := countEntries(readJournal(t, p.Journal).Entries, journal.RecordSent); n != 21 {
		t.Errorf("%d records were handed over while a buffer of 20 was full", n)
	}
	close(held)
	waitForJournal(t, p.Journal, "every record is acknowledged", hasAtLeastEntries(len(want), journal.RecordAcked))
	f := r.shutDown()
	admitted := map[journal.RecordID]int64{}
	for _, e := range f.Entries {
		if e.Kind == journal.RecordBuffered {
			admitted[e.RecordID] = e.AtUnixNanos
		}
	}
	waited := 0
	blocked := &blockedTimeTracker{}
	for _, e := range f.Entries {
		switch e.Kind { //nolint:exhaustive // other entries are irrelevant to this test
		case journal.RecordSent:
			want := e.AtUnixNanos - e.ScheduledAtUnixNanos - blocked.blockedNanosSince(e.ScheduledAtUnixNanos)
			if e.LoadGeneratorDelayNanos != want {
				t.Errorf("%+v: the generator is to blame for %d", e, want)
			}
			if e.AtUnixNanos-e.ScheduledAtUnixNanos-e.LoadGeneratorDelayNanos > int64(100*time.Millisecond) {
				waited++
			}
			if admitted[e.RecordID] > 0 {
				blocked.add(e.AtUnixNanos, admitted[e.RecordID])
			}
		}
	}
	if len(admitted) == 0 || waited < 100 {
		t.Errorf("%d calls blocked, and %d records waited outside for 100 ms; want one and about 250 at least",
			len(admitted), waited)
	}
}

// TestFailedRecordsAreJournaledWithErrorCode covers a non-retriable broker error and a delivery
// timeout.
func TestFailedRecordsAreJournaledWithErrorCode(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name  string
		fault kfake.Fault
		want  int16
	}{
		{
			"refused",
			kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Err: kerr.InvalidRecord, Count: -1},
			kerr.InvalidRecord.Code,
		},
		{
			"no leader for too long",
			kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Err: kerr.NotEnoughReplicas, Count: -1},
			journal.CodeTimedOut,
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			c := startFakeCluster(t)
			spec := specWithClients(t, `producers:
  - {name: playback, topic: events, rate: 50/s, record_size: 100 B, client: franz-go, config: {acks: all}, client_options: {record_delivery_timeout: 1 s, metadata_min_age: 50 ms}}
`)
			p := newTestProcessConfig(t, spec, c, journal.RoleProducer)
			want := scheduledTimesByID(&p)
			c.Fault(test.fault)
			r := startInProcessClient(t, p)
			waitForJournal(t, p.Journal, "every record has failed", hasAtLeastEntries(len(want), journal.RecordFailed))
			for _, e := range r.shutDown().Entries {
				if e.Kind == journal.RecordAcked || (e.Kind == journal.RecordFailed &&
					(e.ErrorCode != test.want || e.ScheduledAtUnixNanos != want[e.RecordID])) {
					t.Fatalf("%+v, want the code %d", e, test.want)
				}
			}
		})
	}
}

// TestShutdownFailsBufferedAndCountsUnsentRecords shuts a producer down while the brokers do not
// respond. Buffered records must fail with CodeClientClosed, and the final journal entry must count
// the records that were never sent.
func TestShutdownFailsBufferedAndCountsUnsentRecords(t *testing.T) {
	t.Parallel()
	c := startFakeCluster(t)
	spec := specWithClients(t, `producers:
  - {name: playback, topic: events, rate: 200/s, record_size: 100 B, client: franz-go, config: {acks: 1}, client_options: {max_buffered_records: 20}}
`)
	p := newTestProcessConfig(t, spec, c, journal.RoleProducer)
	want := scheduledTimesByID(&p)
	held := make(chan struct{})
	defer close(held)
	c.ControlKey(int16(kmsg.Produce), func(kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		c.SleepControl(func() { <-held })
		return nil, nil, false
	})
	r := startInProcessClient(t, p)
	waitForJournal(t, p.Journal, "the buffer is full", hasAtLeastEntries(21, journal.RecordSent))
	new(preciseSleeper).sleepUntil(p.unixNanosAt(spec.Duration), nil)
	f := r.shutDown()
	for _, e := range f.Entries {
		if e.Kind == journal.RecordFailed && e.ErrorCode != journal.CodeClientClosed {
			t.Errorf("%+v, want closed", e)
		}
	}
	last := f.Entries[len(f.Entries)-1]
	sent := countEntries(f.Entries, journal.RecordSent)
	failed := countEntries(f.Entries, journal.RecordFailed)
	if sent != 21 || failed != sent {
		t.Errorf("%d records were handed over and %d of them failed, want 21", sent, failed)
	}
	if last.Kind != journal.ShutdownCompleted || last.RecordID.SequenceNumber != 21 || int(last.Count) != len(want)-21 {
		t.Errorf("the last entry is %+v; %d records were offered and 21 handed over", last, len(want))
	}
}

// TestRestartedProducerSkipsMissedRecords restarts a producer halfway through the scenario. It must
// skip the records that were due while it was down and send the later ones.
func TestRestartedProducerSkipsMissedRecords(t *testing.T) {
	t.Parallel()
	c := startFakeCluster(t)
	spec := specWithClients(t, `producers:
  - {name: playback, topic: events, instances: 2, rate: 400/s, record_size: 100 B, client: franz-go, config: {acks: 1}}
`)
	p := newTestProcessConfig(t, spec, c, journal.RoleProducer)
	p.Zero = time.Now().Add(-time.Second)
	p.Life = 1
	began := nowNanos()
	want := map[journal.RecordID]bool{}
	for id, at := range scheduledTimesByID(&p) {
		if at > began+int64(500*time.Millisecond) { // this record is due well after the restart, so it must be sent
			want[id] = true
		}
	}
	r := startInProcessClient(t, p)
	new(preciseSleeper).sleepUntil(p.unixNanosAt(spec.Duration)+int64(100*time.Millisecond), nil)
	f := r.shutDown()
	for _, e := range f.Entries {
		if e.Kind != journal.RecordSent {
			continue
		}
		if e.ScheduledAtUnixNanos < began {
			t.Errorf("%+v came into being before this life", e)
		}
		delete(want, e.RecordID)
	}
	if len(want) > 0 {
		t.Errorf("%d records were not sent", len(want))
	}
	for _, e := range f.Entries {
		if e.Kind == journal.ShutdownCompleted && e.Count != 0 {
			t.Errorf("%+v: records are left after the load", e)
		}
	}
}
