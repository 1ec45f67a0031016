package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/sim"
)

// hundred is a record every 10 ms, so that an offset is a time.
const hundred = "  - {name: p, topic: events, rate: 100/s, arrivals: even, record_size: 100 B, client: java, config: {acks: 1}}\n"

// TestResetAfterALossThatCannotBeLocated: a reader that has read everything hears after
// 70 s that its log has lost records, and not which. Java and by_duration go back five
// seconds, as told; kgo goes back a minute if it is told nothing.
func TestResetAfterALossThatCannotBeLocated(t *testing.T) {
	for config, want := range map[string]time.Duration{
		"client: java, config: {auto.offset.reset: earliest}":               0,
		"client: java, config: {auto.offset.reset: 'by_duration:PT5S'}":     65 * time.Second,
		"client: franz-go, config: {auto.offset.reset: 'by_duration:PT5S'}": 65 * time.Second,
		"client: franz-go, config: {auto.offset.reset: earliest}":           0,
		"client: franz-go": 10 * time.Second,
	} {
		s := act{
			duration: "71 s", producers: hundred,
			consumers: "  - {group: g, topics: [events], members: 1, processing: {time: 0.1 ms}, " + config + "}\n",
		}.set(t)
		looked := false
		s.watch(0, func(w *world, e *sim.Event) {
			m := &w.cluster.consumers.members[0]
			if looked || e.At < at(70*time.Second) || len(m.owned) == 0 || m.owned[0].taken <= 0 {
				return
			}
			looked = true
			o, processed := m.owned[0], w.cluster.consumers.groups[0].processed[0]
			w.clients.overtaken(e.At, 0, &o, &part{from: o.taken, to: o.taken + 1})
			p := part{partition: o.partition, from: o.fetch, position: o.position, epoch: m.epoch[0], lastEpoch: replication.NoEpoch}
			w.servers.takeConsumePart(&p, 0, &m.config.Config)
			w.clients.resolved(e.At, 0, &o, &p)
			w.cluster.consumers.groups[0].processed[0] = processed
			// Even arrivals, a linger and the way of a batch.
			within(t, "{"+config+"}: goes on with the record of second", float64(o.fetch)/100, want.Seconds()-0.1, want.Seconds()+0.1)
		})
		if !looked {
			t.Errorf("{%s}: nothing was read", config)
		}
	}
}

// TestDurationOfAnEmptyLog: where nothing is as new as by_duration says, kgo begins at the
// end, and Java looks again when request.timeout.ms is over: it skips what is older by then.
func TestDurationOfAnEmptyLog(t *testing.T) {
	for client, skips := range map[string]bool{"java": true, "franz-go": false} {
		s := act{
			duration: "40 s", producers: hundred,
			consumers: "  - {group: g, topics: [events], members: 1, processing: {time: 0.1 ms}, client: " + client + ", config: {auto.offset.reset: 'by_duration:PT5S'}}\n",
		}.set(t)
		_, told, err := s.runner.Follow(t.Context(), 0)
		if err != nil {
			t.Fatal(err)
		}
		if len(told.Positions) != 1 || told.Positions[0].Why != eventlog.FromDuration {
			t.Fatalf("%s: positions %v", client, told.Positions)
		}
		p, want := &told.Positions[0], 0.0
		if skips {
			within(t, "seconds until Java looks again", p.At.Seconds(), 20, 30) // it first looked as the group formed, up to 10 s before the load
			want = p.At.Seconds() - 5
		}
		within(t, client+" begins with the record of second", float64(p.Offset)/100, want-0.1, want+0.1)
	}
}
