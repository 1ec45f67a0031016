package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/sim"
)

// TestHeldCommitHoldsUpMetadata: while a follower is dead and still in the ISR, a
// coordinator holds a member's commit, and its heartbeat after that, for 5 s each. A broker
// takes one request of a connection at a time, and kgo looks for metadata on the same one.
// Seen in its log: an answer that came 3.6 s late, the moment the dead broker was fenced,
// and named all the new leaders at once; the member read on 9.4 s after the crash, where
// others, who had asked another broker and heard of nothing new, did so after 18 s.
func TestHeldCommitHoldsUpMetadata(t *testing.T) {
	if testing.Short() {
		t.Skip("it takes dozens of runs to meet all cases")
	}
	s := act{
		topics:    three,
		duration:  "25 s",
		producers: "  - {name: p, topic: events, rate: 300/s, keys: {count: 100}, record_size: 100 B, client: franz-go, config: {acks: 1}}\n",
		consumers: members("3", "cooperative", "franz-go", "auto.commit.interval.ms: 5000"),
		faults:    "  - {at: 3 s, kind: broker_crash, target: broker 1}\n",
	}.set(t)
	late, prompt, refused := 0, 0, 0
	for i := range 60 {
		asked := map[int32]sim.Time{}
		s.observe(i, func(w *world, e *sim.Event) {
			if m := arriving(w, e, msgMetadata); m != nil && int(m.from) >= w.plan.memberAt {
				asked[int32(m.from)] = e.At
			}
			if m := arriving(w, e, msgGroupReply); m != nil && w.cluster.consumers.calls[m.call].response.Error == groups.CoordinatorNotAvailable {
				refused++
			}
			m := arriving(w, e, msgMetadataReply)
			if m == nil || int(m.to) < w.plan.memberAt || e.At < at(4*time.Second) || e.At > at(13*time.Second) {
				return
			}
			if e.At.Sub(asked[int32(m.to)]) < 500*time.Millisecond {
				prompt++
				return
			}
			late++
			for _, p := range w.clients.flatViews(0, m.views) {
				if w.cluster.control.peers[0].fenced && p.Leader == 1 {
					t.Errorf("replication %d: %.3f s after the crash an answer names the dead broker, which has been fenced", i, since(e.At).Seconds()-3)
				}
			}
		}, func(*world, *sim.Event) {})
	}
	if min(late, prompt, refused) < 10 {
		t.Errorf("%d answers with metadata came late, %d did not, and %d heartbeats were held for too long: too few to show anything", late, prompt, refused)
	}
}
