package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/sim"
)

// TestPendingCommitDelaysKgoMetadataResponse checks head-of-line blocking. While a dead follower is
// still in the ISR, the coordinator holds a consumer's commit, and then its heartbeat, for 5 s
// each. A broker handles one request per connection at a time, and franz-go requests metadata on
// the same connection.
//
// In franz-go's log, one such response arrived 3.6 s late, just as the dead broker was fenced, and
// listed all new leaders. That consumer resumed 9.4 s after the crash. Others, which got a prompt
// but outdated response from another broker, resumed after 18 s.
func TestPendingCommitDelaysKgoMetadataResponse(t *testing.T) {
	s := testScenario{
		topicsYAML: threePartitionTopic,
		duration:   "25 s",
		producersYAML: "  - {name: p, topic: events, rate: 300/s, keys: {count: 100}, record_size: 100 B, " +
			"client: franz-go, config: {acks: 1}}\n",
		consumersYAML: consumerGroupYAML("3", "cooperative", "franz-go", "auto.commit.interval.ms: 5000"),
		faultsYAML:    "  - {at: 3 s, kind: broker_crash, target: broker 1}\n",
	}.newRunner(t)
	late := 0
	prompt := 0
	rejected := 0
	for i := range 60 {
		requestedAt := map[int32]sim.Time{}
		s.runWithHooks(i, func(w *world, e *sim.Event) {
			if m := arrivingMessage(w, e, msgMetadata); m != nil && int(m.from) >= w.topology.firstMemberNode {
				requestedAt[int32(m.from)] = e.At
			}
			if m := arrivingMessage(w, e, msgGroupReply); m != nil &&
				w.cluster.consumers.coordinatorCalls[m.groupPayloadID].response.Error ==
					groups.CoordinatorNotAvailable {
				rejected++
			}
			m := arrivingMessage(w, e, msgMetadataReply)
			if m == nil || int(m.to) < w.topology.firstMemberNode || e.At < simTime(4*time.Second) ||
				e.At > simTime(13*time.Second) {
				return
			}
			if e.At.Sub(requestedAt[int32(m.to)]) < 500*time.Millisecond {
				prompt++
				return
			}
			late++
			for _, p := range w.clients.iteratePartitionMetadata(0, m.topicMetadata) {
				if w.cluster.controlPlane.brokerRegistrations[0].fenced && p.Leader == 1 {
					t.Errorf("replication %d: %.3f s after the crash an answer names the dead broker, "+
						"which has been fenced", i, scenarioTime(e.At).Seconds()-3)
				}
			}
		}, func(*world, *sim.Event) {})
	}
	if min(late, prompt, rejected) < 10 {
		t.Errorf("%d answers with metadata came late, %d did not, and %d heartbeats were held for too long: too few "+
			"to show anything", late, prompt, rejected)
	}
}
