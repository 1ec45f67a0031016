package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/sim"
)

// evenRateProducer sends a record every 10 ms, so that offsets map directly to times.
const evenRateProducer = "  - {name: p, topic: events, rate: 100/s, arrivals: even, record_size: 100 B, " +
	"client: java, config: {acks: 1}}\n"

// TestOffsetResetWhenPositionIsBeyondLogEnd checks where a caught-up consumer resumes when, after
// 70 s, its position is out of range because the log lost records. With by_duration, both clients
// go back the configured five seconds. Without a reset policy, franz-go goes back one minute.
func TestOffsetResetWhenPositionIsBeyondLogEnd(t *testing.T) {
	for config, want := range map[string]time.Duration{
		"client: java, config: {auto.offset.reset: earliest}":               0,
		"client: java, config: {auto.offset.reset: 'by_duration:PT5S'}":     65 * time.Second,
		"client: franz-go, config: {auto.offset.reset: 'by_duration:PT5S'}": 65 * time.Second,
		"client: franz-go, config: {auto.offset.reset: earliest}":           0,
		"client: franz-go": 10 * time.Second,
	} {
		s := testScenario{
			duration: "71 s", producersYAML: evenRateProducer,
			consumersYAML: "  - {group: g, topics: [events], members: 1, processing: {time: 0.1 ms}, " + config + "}\n",
		}.newRunner(t)
		checked := false
		s.runWithHook(0, func(w *world, e *sim.Event) {
			m := &w.cluster.consumers.members[0]
			if checked || e.At < simTime(70*time.Second) || len(m.ownedPartitions) == 0 ||
				m.ownedPartitions[0].polledOffset <= 0 {
				return
			}
			checked = true
			o := m.ownedPartitions[0]
			processed := w.cluster.consumers.groups[0].processedOffsets[0]
			w.clients.onOffsetOutOfRange(e.At, 0, &o, &partitionData{
				fromOffset: o.polledOffset, toOffset: o.polledOffset + 1,
			})
			p := partitionData{
				partition:        o.partition,
				fromOffset:       o.fetchOffset,
				logPosition:      o.positionHint,
				leaderEpoch:      m.leaderEpochs[0],
				lastFetchedEpoch: replication.NoEpoch,
			}
			w.servers.checkConsumerFetchPartition(&p, 0, &m.config.Config)
			w.clients.onPositionResolved(e.At, 0, &o, &p)
			w.cluster.consumers.groups[0].processedOffsets[0] = processed
			// The tolerance covers the interval between records, the linger time and the batch's
			// time on the network.
			assertBetween(t, "{"+config+"}: goes on with the record of second", float64(o.fetchOffset)/100,
				want.Seconds()-0.1, want.Seconds()+0.1)
		})
		if !checked {
			t.Errorf("{%s}: nothing was read", config)
		}
	}
}

// TestResetByDurationOnEmptyLog checks by_duration when no record is new enough. franz-go starts at
// the log end. Java retries after request.timeout.ms, and skips the records that are too old by
// then.
func TestResetByDurationOnEmptyLog(t *testing.T) {
	for client, skips := range map[string]bool{"java": true, "franz-go": false} {
		s := testScenario{
			duration: "40 s", producersYAML: evenRateProducer,
			consumersYAML: "  - {group: g, topics: [events], members: 1, processing: {time: 0.1 ms}, client: " +
				client + ", config: {auto.offset.reset: 'by_duration:PT5S'}}\n",
		}.newRunner(t)
		_, eventLog, err := s.runner.Record(t.Context(), 0)
		if err != nil {
			t.Fatal(err)
		}
		if len(eventLog.ConsumerPositionChanges) != 1 ||
			eventLog.ConsumerPositionChanges[0].Source != eventlog.FromResetByDuration {
			t.Fatalf("%s: positions %v", client, eventLog.ConsumerPositionChanges)
		}
		p := &eventLog.ConsumerPositionChanges[0]
		want := 0.0
		if skips {
			// Expect one request timeout after the first lookup, which happened up to 10 s before the load started.
			assertBetween(t, "seconds until Java looks again", p.At.Seconds(), 20, 30)
			want = p.At.Seconds() - 5
		}
		assertBetween(t, client+" begins with the record of second", float64(p.Offset)/100, want-0.1, want+0.1)
	}
}
