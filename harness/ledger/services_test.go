package ledger_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/ledger"
)

func TestServiceCrashLosesInFlightRecord(t *testing.T) {
	t.Parallel()
	s := newRunFromYAML(t, strings.NewReplacer(
		"  - {name: p, topic: events, rate: 10/s, record_size: 100 B, client: franz-go, config: {acks: ACKS}}",
		`  - {name: api, client: franz-go}
services: {api: {threads: 2, time: 1 ms, publishes: events, answers: acknowledged}}
requests: [{name: devices, to: api, rate: 10/s}]`,
		"FAULTS", "[{at: 3 s, kind: service_crash, target: api}]").Replace(basicScenario))
	s.observations.Faults = []ledger.AppliedFault{{At: runStartTime().Add(3 * time.Second)}}
	devices := s.addJournal(journal.RoleRequestGenerator, 0, 0, 0)
	api := s.addJournal(journal.RoleService, 0, 1, 0)
	request := func(at time.Duration) int64 {
		requestedAt := runStartTime().Add(at).UnixNano()
		devices.addEntry(at, journal.Entry{Kind: journal.RequestSent, ScheduledAtUnixNanos: requestedAt})
		return requestedAt
	}
	publish := func(at time.Duration, requestedAt int64) journal.RecordID {
		api.addEntry(at, journal.Entry{Kind: journal.ThreadAcquired})
		id := api.send(at + millis(100))
		api.addEntry(at+millis(100), journal.Entry{
			Kind: journal.RecordPublishedForRequest, RecordID: id, ScheduledAtUnixNanos: requestedAt,
		})
		return id
	}
	first := request(time.Second)
	a := publish(time.Second, first)
	api.ackSend(millis(1500), a, 0, 0)
	api.addEntry(millis(1500), journal.Entry{Kind: journal.ThreadReleased})
	devices.addEntry(millis(1500), journal.Entry{Kind: journal.RequestCompleted, ScheduledAtUnixNanos: first})
	second := request(2 * time.Second)
	publish(2*time.Second, second) // This request holds its thread until the service instance crashes.
	devices.addEntry(3*time.Second, journal.Entry{
		Kind: journal.RequestCompleted, ScheduledAtUnixNanos: second, ErrorCode: journal.CodeRetriesExhausted,
	})
	devices.addEntry(4*time.Second, journal.Entry{
		Kind:                 journal.RequestCompleted,
		ScheduledAtUnixNanos: request(4 * time.Second),
		ErrorCode:            journal.CodeBufferFull,
	})
	request(5 * time.Second)
	m := s.addConsumer(1, 0, 1)
	m.consume(millis(2999), 0, 0, 1, a)
	m.shutDown()
	s.addConsumer(2).shutDown()
	s.setFinalLog(0, a)

	got := s.analyze()
	got.checkRecordCounts(map[string]float64{"generated": 2, "acked": 1, "delivered": 1, "lost.client_crash": 1})
	got.checkMetricValues(map[string]float64{
		"requests.total":            4,
		"requests.answered":         1,
		"requests.failed":           1,
		"requests.dropped":          1,
		"requests.in_flight_at_end": 1,
	})
	for name, want := range map[string][2]float64{
		"requests.availability": {1, 3}, "service.busy{service=api}": {1.5, 20},
	} {
		if o := got.metricByName(name); o.Numerator != want[0] || o.Denominator != want[1] {
			t.Errorf("%s is %v of %v, want %v", name, o.Numerator, o.Denominator, want)
		}
	}
	for name, want := range map[string]time.Duration{"requests.latency": millis(500), "view.age": 2 * time.Second} {
		if d := got.metricByName(name).Distribution; d.Count() != 1 || d.Max() != int64(want) {
			t.Errorf("%s has %d values up to %d ns, want one of %s", name, d.Count(), d.Max(), want)
		}
	}
}
