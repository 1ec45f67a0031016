package groups_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/kafka/kafkatest"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// TestGroupRequests runs the scripts in testdata/group/requests, which act as the clients of a
// single coordinator. Every command accepts at=... to set the time, which then stays fixed, and
// prints the resulting effects. The commands are:
//
//	new [delay=3s]
//	begin-load, load, unload, crash
//	join m=0 [id=1] [static] [owned=(0,1)] [generation=1] [session=45s] [rebalance=60s] [cooperative]
//	sync m=0 id=1 generation=1 [static] [plan=3] (assigns 3 partitions to the sender)
//	heartbeat, leave, commit m=0 id=1 generation=1 [static]
//	stored version=1 [error=...]
//	timer kind=session|join|sync [m=0 id=1] armed=3s (fires the wake-up scheduled for 3s)
//	state
//
// Requests get sequence numbers in script order.
func TestGroupRequests(t *testing.T) {
	datadriven.Walk(t, "testdata/group/requests", func(t *testing.T, path string) {
		t.Helper()
		var s requestScript
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			t.Helper()
			if d.Cmd == "new" {
				s = requestScript{
					group: groups.NewGroup(groups.GroupConfig{
						InitialRebalanceDelay: kafkatest.DurationArg(t, d, "delay", 3*time.Second),
					}),
				}
				return ""
			}
			s.now = sim.Time(kafkatest.DurationArg(t, d, "at", time.Duration(s.now)))
			return s.runCommand(t, d)
		})
	})
}

type requestScript struct {
	group        *groups.Group
	now          sim.Time
	requestCount uint32
}

func (s *requestScript) runCommand(t *testing.T, d *datadriven.TestData) string {
	t.Helper()
	switch d.Cmd {
	case "begin-load":
		s.group.BeginLoad()
		return ""
	case "crash":
		s.group.Crash()
		return ""
	case "load":
		return formatGroupEffects(s.group.Load(s.now, nil))
	case "unload":
		return formatGroupEffects(s.group.Unload(nil))
	case "state":
		return fmt.Sprintf("%v, generation %d, %d members, leader %v\n",
			s.group.State(), s.group.Generation(), s.group.MemberCount(), s.group.Leader())
	case "stored":
		version := int32(kafkatest.IntListArg(t, d, "version")[0])
		return formatGroupEffects(s.group.OnStored(s.now, version,
			parseGroupError(t, kafkatest.WordArg(d, "error", "NONE")), nil))
	case "timer":
		timer := groups.GroupTimer{Key: s.parseKey(t, d), At: sim.Time(kafkatest.DurationArg(t, d, "armed", 0))}
		timer.Kind = map[string]groups.GroupTimerKind{
			"session": groups.SessionTimer, "join": groups.JoinTimer, "sync": groups.SyncTimer,
		}[kafkatest.WordArg(d, "kind", "")]
		return formatGroupEffects(s.group.OnTimer(s.now, timer, nil))
	case "commit":
		err, effects := s.group.OnOffsetCommit(s.now, s.buildRequest(t, d, groups.OffsetCommit), nil)
		return err.String() + "\n" + formatGroupEffects(effects)
	}
	kind := map[string]groups.GroupRequestKind{
		"join":      groups.JoinGroup,
		"sync":      groups.SyncGroup,
		"heartbeat": groups.GroupHeartbeat,
		"leave":     groups.LeaveGroup,
	}[d.Cmd]
	if kind == 0 {
		t.Fatalf("%s: no command %q", d.Pos, d.Cmd)
	}
	return formatGroupEffects(s.group.OnRequest(s.now, s.buildRequest(t, d, kind), nil))
}

func (s *requestScript) parseKey(t *testing.T, d *datadriven.TestData) groups.MemberKey {
	t.Helper()
	return groups.MemberKey{
		Member:      groups.MemberID(kafkatest.IntArg(t, d, "m", 0)),
		Incarnation: groups.Incarnation(kafkatest.IntArg(t, d, "id", 0)),
	}
}

func (s *requestScript) buildRequest(
	t *testing.T,
	d *datadriven.TestData,
	kind groups.GroupRequestKind,
) groups.GroupRequest {
	t.Helper()
	s.requestCount++
	r := groups.GroupRequest{
		Kind: kind, IsStaticMember: d.HasArg("static"), Key: s.parseKey(t, d), Sequence: s.requestCount,
		Generation: groups.Generation(kafkatest.IntArg(t, d, "generation", -1)),
	}
	if kind == groups.JoinGroup {
		r.Subscription = &groups.Subscription{
			Protocol: scenario.Eager, SessionTimeout: kafkatest.DurationArg(t, d, "session", 45*time.Second),
			RebalanceTimeout: kafkatest.DurationArg(t, d, "rebalance", time.Minute), Generation: r.Generation,
		}
		if d.HasArg("cooperative") {
			r.Subscription.Protocol = scenario.Cooperative
		}
		if d.HasArg("owned") {
			for _, p := range kafkatest.IntListArg(t, d, "owned") {
				r.Subscription.OwnedPartitions = append(r.Subscription.OwnedPartitions, int32(p))
			}
		}
	}
	if kind == groups.SyncGroup && d.HasArg("plan") {
		r.GroupAssignment = &groups.GroupAssignment{Members: []groups.MemberKey{r.Key}}
		for range kafkatest.IntArg(t, d, "plan", 1) {
			r.GroupAssignment.OwnerByPartition = append(r.GroupAssignment.OwnerByPartition, 0)
		}
	}
	return r
}

func formatGroupEffects(effects []groups.GroupEffect) string {
	var text strings.Builder
	for _, e := range effects {
		switch e.Kind {
		case groups.ScheduleGroupTimer:
			name := map[groups.GroupTimerKind]string{
				groups.SessionTimer: "session", groups.JoinTimer: "join", groups.SyncTimer: "sync",
			}[e.Timer.Kind]
			fmt.Fprintf(&text, "wake at %v: %s of %v\n", e.Timer.At, name, e.Timer.Key)
		case groups.StoreGroupRecord:
			fmt.Fprintf(&text, "store version %d of %d members\n", e.RecordVersion, e.MemberCount)
		case groups.SendGroupResponse:
			formatResponse(&text, e.Response)
		}
	}
	if text.Len() == 0 {
		return "nothing\n"
	}
	return text.String()
}

func formatResponse(text *strings.Builder, r groups.GroupResponse) {
	fmt.Fprintf(text, "answer request %d, %v of %v: %v", r.Sequence, r.Kind, r.Key, r.Error)
	if r.Kind == groups.JoinGroup && r.Error == groups.NoGroupError {
		fmt.Fprintf(text, ", generation %d, leader %v", r.Generation, r.Leader)
	}
	if r.MemberList != nil {
		text.WriteString(", roster")
		for _, m := range r.MemberList.Members {
			fmt.Fprintf(text, " %v", m.Key)
		}
	}
	if r.SkipAssignment {
		text.WriteString(", skip the assignment")
	}
	if r.GroupAssignment != nil {
		fmt.Fprintf(text, ", %v", r.GroupAssignment.PartitionsOf(r.Key))
	}
	text.WriteString("\n")
}
