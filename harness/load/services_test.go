package load

import (
	"os"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/service"
)

// socketDir returns a temporary directory whose path is short enough for Unix sockets.
func socketDir(t *testing.T) string {
	t.Helper()
	folder, err := os.MkdirTemp("", "s") //nolint:usetesting // a test's own has the test's name in it
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(folder) })
	return folder
}

func TestRequestsReachAStoreThroughKafka(t *testing.T) {
	t.Parallel()
	spec := specWithClients(t, `services:
  store: {threads: 2, time: 1 ms}
  api: {threads: 2, time: 1 ms, publishes: events, answers: acknowledged}
requests: [{name: devices, to: api, rate: 10/s, arrivals: even}]
producers: [{name: api, client: franz-go}]
consumers: [{group: g, topics: [events], members: 1, client: franz-go, config: {auto.offset.reset: earliest}, processing: {time: 1 ms, threads: 2, calls: [store]}}]
`)
	c, folder := startFakeCluster(t), socketDir(t)
	begin := func(role string, index int, published uint64) *inProcessClient {
		p := newPlan(t, spec, c, role)
		p.Index, p.Sockets, p.Published = index, folder, published
		r := startInProcess(t, p)
		waitForJournal(t, p.Journal, role+" is ready", atLeast(1, journal.Ready))
		return r
	}
	store, api := begin(journal.RoleService, 0, 0), begin(journal.RoleService, 1, 100)
	member, devices := begin(journal.RoleConsumer, 0, 0), begin(journal.RoleRequests, 0, 0)
	waitForJournal(t, devices.plan.Journal, "all have an end", atLeast(20, journal.Replied))
	waitForJournal(t, member.plan.Journal, "all are processed", atLeast(20, journal.Processed))

	answered := map[int64]int64{} // response time, keyed by the request's scheduled time
	for _, e := range devices.shutDown().Entries {
		if e.Kind == journal.Replied && e.Code == 0 {
			answered[e.ScheduledAt] = e.At
		}
	}
	member.shutDown()
	causes, next := map[journal.RecordID]int64{}, uint64(100)
	for _, e := range api.shutDown().Entries {
		switch {
		case e.Kind == journal.PublishedForRequest && e.ID.Sequence != next:
			t.Fatalf("record %d where %d is next", e.ID.Sequence, next)
		case e.Kind == journal.PublishedForRequest:
			causes[e.ID], next = e.ScheduledAt, next+1
		case e.Kind == journal.Acked && answered[causes[e.ID]] < e.At:
			t.Errorf("the request of record %d had its answer before Kafka had the record, or none", e.ID.Sequence)
		}
	}
	if calls := countEntries(store.shutDown().Entries, journal.ThreadReleased); len(answered) != 20 || len(causes) != 20 || calls != 20 {
		t.Errorf("of 20 requests %d were answered, %d published and %d stored", len(answered), len(causes), calls)
	}
}

func TestRequestsFailOrAreDropped(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, extraKeys string
		calls           int
		failed, dropped int
	}{
		{"each is tried three times", "retries: 2, backoff: 1 ms", 12, 4, 0},
		{"none may wait for a retry", "retries: 2, backoff: 1 ms, buffer: 0", 4, 0, 4},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			spec := specWithClients(t, "services: {api: {threads: 1, time: 1 ms}}\nrequests: [{name: devices, to: api, rate: 2/s, arrivals: even, "+c.extraKeys+"}]\n")
			p := Plan{Spec: spec, Role: journal.RoleService, Member: 1, Seeds: []string{"unused"}, Sockets: socketDir(t), Trouble: service.Degradation{Errors: 1}}
			p.Journal = p.Sockets + "/api"
			api := startInProcess(t, p)
			waitForJournal(t, p.Journal, "the service is ready", atLeast(1, journal.Ready))
			p.Role, p.Journal, p.Zero = journal.RoleRequests, p.Sockets+"/devices", time.Now().Add(-spec.Duration)
			devices := startInProcess(t, p)
			waitForJournal(t, p.Journal, "all have an end", atLeast(4, journal.Replied))
			ends := map[int16]int{}
			for _, e := range devices.shutDown().Entries {
				if e.Kind == journal.Replied {
					ends[e.Code]++
				}
			}
			calls := countEntries(api.shutDown().Entries, journal.ThreadAcquired)
			if calls != c.calls || ends[journal.CodeRetriesExhausted] != c.failed || ends[journal.CodeBufferFull] != c.dropped {
				t.Errorf("%d calls, and ends by code %v", calls, ends)
			}
		})
	}
}
