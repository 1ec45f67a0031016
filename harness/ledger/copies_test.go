package ledger_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/ledger"
	"github.com/kafkasim/kafkasim/harness/journal"
)

// copying is a scenario in which group g copies what it reads, and group r reads the copies.
const copying = `
scenario: story
duration: 10 s
drain: 10 s
warmup: 0 s
cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container}
topics:
  - {name: events, partitions: 1, replication_factor: 3}
  - {name: copies, partitions: 1, replication_factor: 3}
producers:
  - {name: p, topic: events, rate: 10/s, record_size: 100 B, client: franz-go}
consumers:
  - {group: g, topics: [events], members: 2, forward: copies, delivery: DELIVERY, processing: {time: 1 ms}, client: franz-go}
  - {group: r, topics: [copies], members: 1, processing: {time: 1 ms}, client: franz-go, config: {isolation.level: read_committed}}
faults: [{at: 1 s, kind: consumer_crash, target: member 1 of g}]
`

// copy hands a copy of the record at an offset of events to the member's client, which has it written at another one.
func (l life) copy(at time.Duration, number uint64, from, to int64) journal.ID {
	id := journal.ID{Producer: 1, Instance: uint16(l.index), Sequence: number}
	l.add(at, journal.Entry{Kind: journal.Sent, ID: id, Offset: from, Intended: zero().Add(at).UnixNano()})
	l.add(at+ms(5), journal.Entry{Kind: journal.Acked, ID: id, Topic: 1, Offset: to})
	return id
}

func (l life) commit(at time.Duration, offset int64) {
	l.add(at, journal.Entry{Kind: journal.Committed, Offset: offset, Generation: 1})
}

// A member dies that has written a copy and not committed it; its heir writes another one. Exactly once the first one
// never counts, neither as processed nor as written.
func TestAMemberThatDiesBeforeItCommits(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		delivery    string
		again, once float64 // records processed twice; when the second one counts as processed
	}{{"exactly_once", 0, 4900}, {"at_least_once", 1, 101}} {
		t.Run(c.delivery, func(t *testing.T) {
			t.Parallel()
			s := tellOf(t, strings.Replace(copying, "DELIVERY", c.delivery, 1))
			s.o.Faults = []ledger.Applied{{At: zero().Add(time.Second)}}
			p := s.producer(0)
			a, b := p.send(ms(100)), p.send(ms(200))
			p.ack(ms(105), a, 0, 0)
			p.ack(ms(205), b, 0, 1)
			p.end()

			dies, heir := s.member(1, 0), s.member(2)
			dies.read(ms(110), 0, 0, 1, a)
			first := dies.copy(ms(112), 0, 0, 0)
			dies.commit(ms(200), 1) // and a marker at offset 1
			dies.read(ms(300), 0, 1, 1, b)
			unseen := dies.copy(ms(302), 1, 1, 2) // and a marker at offset 3
			heir.add(5*time.Second, journal.Entry{Kind: journal.Assigned, Generation: 2})
			heir.read(ms(5010), 0, 1, 1, b)
			second := heir.copy(ms(5012), 0, 1, 4)
			heir.commit(ms(5100), 2) // and a marker at offset 5
			heir.end()

			reader := s.life(journal.RoleConsumer, 1, 1, 0)
			reader.add(-3*time.Second, journal.Entry{Kind: journal.Assigned, Topic: 1, Generation: 1})
			for i, id := range []journal.ID{first, second} {
				at := []time.Duration{ms(210), ms(5110)}[i]
				reader.add(at, journal.Entry{Kind: journal.Polled, Topic: 1, Offset: int64(4 * i), Count: 1})
				reader.add(at+ms(1), journal.Entry{Kind: journal.Processed, Topic: 1, Offset: int64(4 * i), ID: id})
			}
			reader.end()

			s.log(0, a, b)
			copies := ledger.Partition{Topic: 1}
			s.o.Logs[copies] = []ledger.LogRecord{{Offset: 0, ID: first}, {Offset: 4, ID: second}}
			if c.delivery == "at_least_once" {
				s.o.Logs[copies] = append(s.o.Logs[copies], ledger.LogRecord{Offset: 2, ID: unseen})
			}
			s.o.Markers = map[ledger.Partition][]int64{copies: {1, 3, 5}}
			s.o.LogEnd[copies] = 6
			got := s.account()
			got.ledger(map[string]float64{"generated": 2, "acked": 2, "delivered": 2, "duplicated.consumed": c.again})
			if d := got.seen("delivery.latency{group=g}").Distribution; d.Max() != int64(c.once)*int64(time.Millisecond) {
				t.Errorf("the second record counts as processed after %v, want %v ms", time.Duration(d.Max()), c.once)
			}
		})
	}
}
