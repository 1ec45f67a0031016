package groups_test

import (
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/sim"
)

// Without a limit, a short heartbeat.interval.ms fills the memory with requests that an overloaded
// coordinator never answers.
func TestJavaMemberLimitsUnansweredHeartbeats(t *testing.T) {
	s := newGroupSimFromScript(t, &datadriven.TestData{
		CmdArgs: []datadriven.CmdArg{{Key: "heartbeat", Vals: []string{"1ms"}}},
	})
	member := s.members[0]
	now := sim.Time(0)
	member.Start(now, nil)
	member.OnPoll(now, nil)
	join := member.OnCoordinatorFound(now, nil)[0].Request
	// Heartbeats begin with the JoinGroup response.
	member.OnResponse(now, groups.GroupResponse{
		Kind: groups.JoinGroup, Key: join.Key, Sequence: join.Sequence, Generation: 1, Leader: groups.NoMember(),
	}, nil)
	heartbeatsInOneSecond := func() (sent []groups.GroupRequest) {
		for range 1000 {
			now = now.Add(time.Millisecond)
			for _, e := range member.OnWake(now, nil) {
				if e.Kind == groups.SendToCoordinator && e.Request.Kind == groups.GroupHeartbeat {
					sent = append(sent, e.Request)
				}
			}
		}
		return sent
	}
	sent := heartbeatsInOneSecond()
	if len(sent) != 100 {
		t.Fatalf("%d heartbeats without a response, want 100", len(sent))
	}
	member.OnResponse(now,
		groups.GroupResponse{Kind: groups.GroupHeartbeat, Key: sent[0].Key, Sequence: sent[0].Sequence}, nil)
	sent = heartbeatsInOneSecond()
	if len(sent) != 1 {
		t.Errorf("%d heartbeats after one response, want 1", len(sent))
	}
}
