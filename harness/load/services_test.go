package load

import (
	"os"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/service"
)

// tempSocketDir returns a temporary directory whose path is short enough for Unix sockets.
func tempSocketDir(t *testing.T) string {
	t.Helper()
	folder, err := os.MkdirTemp("", "s") //nolint:usetesting // t.TempDir's path is too long for a Unix socket
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(folder) })
	return folder
}

func TestRequestsFlowFromAPIServiceThroughKafkaToStoreService(t *testing.T) {
	t.Parallel()
	spec := specWithClients(t, `services:
  store: {threads: 2, time: 1 ms}
  api: {threads: 2, time: 1 ms, publishes: events, answers: acknowledged}
requests: [{name: devices, to: api, rate: 10/s, arrivals: even}]
producers: [{name: api, client: franz-go}]
consumers: [{group: g, topics: [events], members: 1, client: franz-go, config: {auto.offset.reset: earliest}, processing: {time: 1 ms, threads: 2, calls: [store]}}]
`)
	c := startFakeCluster(t)
	folder := tempSocketDir(t)
	begin := func(role string, index int, published uint64) *inProcessClient {
		p := newTestProcessConfig(t, spec, c, role)
		p.Index = index
		p.Sockets = folder
		p.Published = published
		r := startInProcessClient(t, p)
		waitForJournal(t, p.Journal, role+" is ready", hasAtLeastEntries(1, journal.ClientReady))
		return r
	}
	store, api := begin(journal.RoleService, 0, 0), begin(journal.RoleService, 1, 100)
	member, devices := begin(journal.RoleConsumer, 0, 0), begin(journal.RoleRequestGenerator, 0, 0)
	waitForJournal(t, devices.processConfig.Journal, "all have an end", hasAtLeastEntries(20, journal.RequestCompleted))
	waitForJournal(t, member.processConfig.Journal, "all are processed", hasAtLeastEntries(20, journal.RecordProcessed))

	answered := map[int64]int64{} // time of each successful response, keyed by the request's scheduled time
	for _, e := range devices.shutDown().Entries {
		if e.Kind == journal.RequestCompleted && e.ErrorCode == 0 {
			answered[e.ScheduledAtUnixNanos] = e.AtUnixNanos
		}
	}
	member.shutDown()
	causes := map[journal.RecordID]int64{}
	next := uint64(100)
	for _, e := range api.shutDown().Entries {
		switch {
		case e.Kind == journal.RecordPublishedForRequest && e.RecordID.SequenceNumber != next:
			t.Fatalf("record %d where %d is next", e.RecordID.SequenceNumber, next)
		case e.Kind == journal.RecordPublishedForRequest:
			causes[e.RecordID] = e.ScheduledAtUnixNanos
			next++
		case e.Kind == journal.RecordAcked && answered[causes[e.RecordID]] < e.AtUnixNanos:
			t.Errorf("the request of record %d had its answer before Kafka had the record, or none",
				e.RecordID.SequenceNumber)
		}
	}
	calls := countEntries(store.shutDown().Entries, journal.ThreadReleased)
	if len(answered) != 20 || len(causes) != 20 || calls != 20 {
		t.Errorf("of 20 requests %d were answered, %d published and %d stored", len(answered), len(causes), calls)
	}
}

func TestRequestsToFailingServiceExhaustRetriesOrAreDropped(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, extraKeys         string
		wantCalls               int
		wantFailed, wantDropped int
	}{
		{"each is tried three times", "retries: 2, backoff: 1 ms", 12, 4, 0},
		{"none may wait for a retry", "retries: 2, backoff: 1 ms, buffer: 0", 4, 0, 4},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			spec := specWithClients(
				t, "services: {api: {threads: 1, time: 1 ms}}\nrequests: [{name: devices, to: api, rate: 2/s, "+
					"arrivals: even, "+c.extraKeys+"}]\n",
			)
			p := ClientProcessConfig{
				Spec:    spec,
				Role:    journal.RoleService,
				Member:  1,
				Seeds:   []string{"unused"},
				Sockets: tempSocketDir(t),
				Trouble: service.Degradation{Errors: 1},
			}
			p.Journal = p.Sockets + "/api"
			api := startInProcessClient(t, p)
			waitForJournal(t, p.Journal, "the service is ready", hasAtLeastEntries(1, journal.ClientReady))
			p.Role = journal.RoleRequestGenerator
			p.Journal = p.Sockets + "/devices"
			p.Zero = time.Now().Add(-spec.Duration)
			devices := startInProcessClient(t, p)
			waitForJournal(t, p.Journal, "all have an end", hasAtLeastEntries(4, journal.RequestCompleted))
			ends := map[int16]int{}
			for _, e := range devices.shutDown().Entries {
				if e.Kind == journal.RequestCompleted {
					ends[e.ErrorCode]++
				}
			}
			gotCalls := countEntries(api.shutDown().Entries, journal.ThreadAcquired)
			if gotCalls != c.wantCalls || ends[journal.CodeRetriesExhausted] != c.wantFailed ||
				ends[journal.CodeBufferFull] != c.wantDropped {
				t.Errorf("%d calls, and ends by code %v", gotCalls, ends)
			}
		})
	}
}
