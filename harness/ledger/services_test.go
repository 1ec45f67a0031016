package ledger_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/ledger"
	"github.com/kafkasim/kafkasim/harness/journal"
)

func TestAServiceThatDiesWithARecord(t *testing.T) {
	t.Parallel()
	s := tellOf(t, strings.NewReplacer(
		"  - {name: p, topic: events, rate: 10/s, record_size: 100 B, client: franz-go, config: {acks: ACKS}}", `  - {name: api, client: franz-go}
services: {api: {threads: 2, time: 1 ms, publishes: events, answers: acknowledged}}
requests: [{name: devices, to: api, rate: 10/s}]`,
		"FAULTS", "[{at: 3 s, kind: service_crash, target: api}]").Replace(plain))
	s.o.Faults = []ledger.Applied{{At: zero().Add(3 * time.Second)}}
	devices, api := s.life(journal.RoleRequests, 0, 0, 0), s.life(journal.RoleService, 0, 1, 0)
	request := func(at time.Duration) int64 {
		since := zero().Add(at).UnixNano()
		devices.add(at, journal.Entry{Kind: journal.Requested, Intended: since})
		return since
	}
	publish := func(at time.Duration, since int64) journal.ID {
		api.add(at, journal.Entry{Kind: journal.ThreadTaken})
		id := api.send(at + ms(100))
		api.add(at+ms(100), journal.Entry{Kind: journal.Caused, ID: id, Intended: since})
		return id
	}
	first := request(time.Second)
	a := publish(time.Second, first)
	api.ack(ms(1500), a, 0, 0)
	api.add(ms(1500), journal.Entry{Kind: journal.ThreadFreed})
	devices.add(ms(1500), journal.Entry{Kind: journal.Replied, Intended: first})
	second := request(2 * time.Second)
	publish(2*time.Second, second) // its thread is taken until the instance dies
	devices.add(3*time.Second, journal.Entry{Kind: journal.Replied, Intended: second, Code: journal.CodeRetries})
	devices.add(4*time.Second, journal.Entry{Kind: journal.Replied, Intended: request(4 * time.Second), Code: journal.CodeBufferFull})
	request(5 * time.Second)
	m := s.member(1, 0, 1)
	m.read(ms(2999), 0, 0, 1, a)
	m.end()
	s.member(2).end()
	s.log(0, a)

	got := s.account()
	got.ledger(map[string]float64{"generated": 2, "acked": 1, "delivered": 1, "lost.client_crash": 1})
	got.want(map[string]float64{
		"requests.total": 4, "requests.answered": 1, "requests.failed": 1, "requests.dropped": 1, "requests.in_flight_at_end": 1,
	})
	for name, want := range map[string][2]float64{"requests.availability": {1, 3}, "service.busy{service=api}": {1.5, 20}} {
		if o := got.seen(name); o.Numerator != want[0] || o.Denominator != want[1] {
			t.Errorf("%s is %v of %v, want %v", name, o.Numerator, o.Denominator, want)
		}
	}
	for name, want := range map[string]time.Duration{"requests.latency": ms(500), "view.age": 2 * time.Second} {
		if d := got.seen(name).Distribution; d.Count() != 1 || d.Max() != int64(want) {
			t.Errorf("%s has %d values up to %d ns, want one of %s", name, d.Count(), d.Max(), want)
		}
	}
}
