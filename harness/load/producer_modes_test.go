package load

import (
	"testing"

	"github.com/kafkasim/kafkasim/harness/journal"
)

// TestTransactionalProducerCommitsAllRecords checks that every sent record is committed, including
// those of the last transaction.
func TestTransactionalProducerCommitsAllRecords(t *testing.T) {
	t.Parallel()
	c := startFakeCluster(t)
	p := newTestProcessConfig(t,
		specWithClients(
			t,
			`producers: [{name: p, topic: events, rate: 300/s, record_size: 200 B, client: franz-go, transactions: {every: 100 ms}}]
`,
		), c, journal.RoleProducer)
	r := startInProcessClient(t, p)
	waitForJournal(t, p.Journal, "the load is over", func(entries []journal.Entry) bool {
		return countEntries(entries, journal.RecordAcked) > 0 && nowNanos() > p.unixNanosAt(p.Spec.Duration)
	})
	f := r.shutDown()
	sent := countEntries(f.Entries, journal.RecordSent)
	read := 0
	for _, records := range readCommittedRecords(t, c) {
		read += len(records)
	}
	if countEntries(f.Entries, journal.RecordAcked) != sent || read != sent || sent == 0 {
		t.Errorf("%d records were sent, %d acknowledged, and %d can be read",
			sent, countEntries(f.Entries, journal.RecordAcked), read)
	}
}

// TestSynchronousProducerHasOneRecordInFlight checks that a producer configured with "arrivals:
// after_ack" sends each record only after the previous one is acknowledged.
func TestSynchronousProducerHasOneRecordInFlight(t *testing.T) {
	t.Parallel()
	c := startFakeCluster(t)
	p := newTestProcessConfig(t,
		specWithClients(t,
			`producers: [{name: p, topic: events, arrivals: after_ack, record_size: 200 B, client: franz-go}]
`), c, journal.RoleProducer)
	r := startInProcessClient(t, p)
	waitForJournal(t, p.Journal, "the load is over", func([]journal.Entry) bool {
		return nowNanos() > p.unixNanosAt(p.Spec.Duration)
	})
	f := r.shutDown()
	inFlight := 0
	for _, e := range f.Entries {
		switch e.Kind { //nolint:exhaustive // other entries neither start nor complete a send
		case journal.RecordSent:
			inFlight++
		case journal.RecordAcked, journal.RecordFailed:
			inFlight--
		}
		if inFlight > 1 {
			t.Fatal("it has sent a record before the last one was acknowledged")
		}
	}
	if n := countEntries(f.Entries, journal.RecordAcked); n < 2 {
		t.Errorf("%d records were acknowledged, want one after the other", n)
	}
}
