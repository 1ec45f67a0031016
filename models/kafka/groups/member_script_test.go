package groups_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/kafka/kafkatest"
	"github.com/kafkasim/kafkasim/sim"
)

// TestMemberScripts runs the scripts in testdata/member, which drive a single member. Every command
// accepts at=... to set the time, which then stays fixed, and prints the resulting effects. The
// commands are:
//
//	new ...  (as in the group scripts)
//	start, poll, work, coordinator, disconnect, failed, revoked, close, wake
//	answer kind=join|sync|heartbeat [error=...] [id=1] [generation=1] [leader] [plan=(0,1,...)] [late]
//	commit error=...
//	topics known=(...)
//	state
//
// The answer command responds to the last request of that kind, or with late to the one before;
// plan lists the member's partitions in a sync response. The commit command sends an offset commit
// and responds with the given error. The topics command sets the partition count of each topic in
// the member's metadata.
func TestMemberScripts(t *testing.T) {
	datadriven.Walk(t, "testdata/member", func(t *testing.T, path string) {
		t.Helper()
		var s memberScript
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			t.Helper()
			if d.Cmd == "new" {
				s = memberScript{
					member:             newGroupSimFromScript(t, d).members[0],
					sentRequestsByKind: map[groups.GroupRequestKind][]groups.GroupRequest{},
				}
				return ""
			}
			s.now = sim.Time(kafkatest.DurationArg(t, d, "at", time.Duration(s.now)))
			if d.Cmd == "state" {
				return fmt.Sprintf("%v %v, generation %d, %v\n",
					s.member.Key(), s.member.State(), s.member.Generation(), s.member.OwnedPartitions())
			}
			return s.formatEffects(s.runCommand(t, d))
		})
	})
}

type memberScript struct {
	member             *groups.Member
	now                sim.Time
	sentRequestsByKind map[groups.GroupRequestKind][]groups.GroupRequest
}

func (s *memberScript) runCommand(t *testing.T, d *datadriven.TestData) []groups.MemberEffect {
	t.Helper()
	switch d.Cmd {
	case "start":
		return s.member.Start(s.now, nil)
	case "poll":
		return s.member.OnPoll(s.now, nil)
	case "work":
		return s.member.OnProcessingStarted(s.now, nil)
	case "coordinator":
		return s.member.OnCoordinatorFound(s.now, nil)
	case "disconnect":
		return s.member.OnDisconnect(s.now, nil)
	case "failed":
		return s.member.OnRequestFailed(s.now, nil)
	case "revoked":
		return s.member.OnRevoked(s.now, nil)
	case "close":
		return s.member.OnClose(s.now, nil)
	case "wake":
		return s.member.OnWake(s.now, nil)
	case "topics":
		var known []groups.PartitionCount
		for _, n := range kafkatest.IntListArg(t, d, "known") {
			known = append(known, groups.PartitionCount(n))
		}
		return s.member.OnTopicMetadata(s.now, known, nil)
	case "answer":
		return s.member.OnResponse(s.now, s.buildResponse(t, d), nil)
	case "commit":
		request, commitErr := s.member.CommitRequest()
		if commitErr != groups.NoGroupError {
			return []groups.MemberEffect{{Kind: groups.MemberFailed, Error: commitErr}}
		}
		return s.member.OnCommitResponse(s.now, request, parseGroupError(t, kafkatest.WordArg(d, "error", "NONE")), nil)
	default:
		t.Fatalf("%s: no command %q", d.Pos, d.Cmd)
		return nil
	}
}

func (s *memberScript) buildResponse(t *testing.T, d *datadriven.TestData) groups.GroupResponse {
	t.Helper()
	kind := map[string]groups.GroupRequestKind{
		"join": groups.JoinGroup, "sync": groups.SyncGroup, "heartbeat": groups.GroupHeartbeat,
	}[kafkatest.WordArg(d, "kind", "")]
	requests := s.sentRequestsByKind[kind]
	request := requests[len(requests)-1]
	if d.HasArg("late") {
		request = requests[len(requests)-2]
	}
	response := groups.GroupResponse{
		Kind:       kind,
		Sequence:   request.Sequence,
		Error:      parseGroupError(t, kafkatest.WordArg(d, "error", "NONE")),
		Key:        request.Key,
		Generation: groups.Generation(kafkatest.IntArg(t, d, "generation", 1)),
		Leader:     groups.NoMember(),
	}
	if id := kafkatest.IntArg(t, d, "id", 0); id > 0 {
		response.Key.Incarnation = groups.Incarnation(id)
	}
	if d.HasArg("leader") {
		response.Leader = response.Key
		response.MemberList = &groups.GroupMemberList{Members: []groups.MemberSubscription{{Key: response.Key}}}
	}
	if d.HasArg("plan") {
		plan := &groups.GroupAssignment{Members: []groups.MemberKey{response.Key}}
		for range 6 {
			plan.OwnerByPartition = append(plan.OwnerByPartition, groups.NoOwner)
		}
		for _, p := range kafkatest.IntListArg(t, d, "plan") {
			plan.OwnerByPartition[p] = 0
		}
		response.GroupAssignment = plan
	}
	return response
}

func (s *memberScript) formatEffects(effects []groups.MemberEffect) string {
	var text strings.Builder
	for _, e := range effects {
		switch e.Kind {
		case groups.SendToCoordinator:
			s.sentRequestsByKind[e.Request.Kind] = append(s.sentRequestsByKind[e.Request.Kind], e.Request)
			fmt.Fprintf(&text, "send %v as %v", e.Request.Kind, e.Request.Key)
			if e.Request.Subscription != nil {
				fmt.Fprintf(&text, ", owns %v of generation %d",
					e.Request.Subscription.OwnedPartitions, e.Request.Subscription.Generation)
			}
			if e.Request.GroupAssignment != nil {
				fmt.Fprintf(&text, ", plan %v", e.Request.GroupAssignment.OwnerByPartition)
			}
		case groups.CommitBeforeRevoke:
			fmt.Fprintf(&text, "commit %v", e.Partitions)
			if e.StopDelivery {
				text.WriteString(" and stop")
			}
		case groups.ScheduleMemberWakeUp:
			fmt.Fprintf(&text, "wake at %v", e.WakeAt)
		case groups.MemberFailed:
			fmt.Fprintf(&text, "tell the application: %v", e.Error)
		case groups.RevokePartitions, groups.LosePartitions, groups.AssignPartitions:
			fmt.Fprintf(&text, "%v %v", e.Kind, e.Partitions)
		case groups.FindCoordinator:
			text.WriteString(e.Kind.String())
		}
		text.WriteString("\n")
	}
	if text.Len() == 0 {
		return "nothing\n"
	}
	return text.String()
}
