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
)

// TestGroupScripts runs the scripts in testdata/group/stories, which drive a coordinator and its
// members over a network with a 1 ms delay. The commands are:
//
//	new client=java|kgo protocol=eager|cooperative|consumer [assignor=range|sticky]
//	... [partitions=(6)] [members=3] [session=45s] [heartbeat=3s]
//	... [max-poll=300s] [rebalance=...] [delay=3s] [interval=1s] [static]
//	start m=(0,1): start the processes, with their applications waiting in poll
//	work m=0 for=20s: keep the application busy processing records
//	crash m=0: kill the process
//	close m=0: close the client
//	migrate m=0: use the consumer protocol from the next start
//	cut m=0 for=20s: drop all messages between the member and its coordinator
//	fail-coordinator for=2s: kill the coordinator; a new one has loaded the group after 2s
//	store error=NONE|COORDINATOR_NOT_AVAILABLE: set the result of subsequent group writes
//	commit as=(0,1) generation=1: commit offsets with the given, possibly old, member id
//	run for=10s: advance time and print the events
//	show: print the group and its members
//
// Only run, commit and show produce output.
func TestGroupScripts(t *testing.T) {
	datadriven.Walk(t, "testdata/group/stories", func(t *testing.T, path string) {
		t.Helper()
		var s *groupSim
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			t.Helper()
			if d.Cmd == "new" {
				s = newGroupSimFromScript(t, d)
				return ""
			}
			return runGroupCommand(t, s, d)
		})
	})
}

// newGroupSimFromScript builds the group of a script, using the client's defaults for unspecified settings.
func newGroupSimFromScript(t *testing.T, d *datadriven.TestData) *groupSim {
	t.Helper()
	cfg := groups.MemberConfig{
		Client: scenario.Java, Protocol: scenario.Eager, Assignor: scenario.RangeAssignor,
		SessionTimeout: 45 * time.Second, HeartbeatInterval: 3 * time.Second,
		MaxPollInterval: 5 * time.Minute, RebalanceTimeout: 5 * time.Minute, RequestTimeout: 30 * time.Second,
		RetryBackoff: 100 * time.Millisecond, RetryBackoffMax: time.Second,
	}
	if kafkatest.WordArg(d, "client", "java") == "kgo" {
		cfg.Client = scenario.FranzGo
		cfg.MaxPollInterval = scenario.Forever
		cfg.RebalanceTimeout = time.Minute
		cfg.RequestTimeout = 10 * time.Second
		cfg.RetryBackoff = 250 * time.Millisecond
		cfg.RetryBackoffMax = 5 * time.Second
	}
	if kafkatest.WordArg(d, "protocol", "eager") == "cooperative" {
		cfg.Protocol = scenario.Cooperative
		cfg.Assignor = scenario.StickyAssignor
	}
	if kafkatest.WordArg(d, "protocol", "") == "consumer" {
		cfg.Protocol = scenario.ConsumerProtocol
		cfg.Assignor = scenario.StickyAssignor
		cfg.HeartbeatInterval = 5 * time.Second
	}
	switch kafkatest.WordArg(d, "assignor", "") {
	case "sticky":
		cfg.Assignor = scenario.StickyAssignor
	case "range":
		cfg.Assignor = scenario.RangeAssignor
	}
	cfg.IsStatic = d.HasArg("static")
	cfg.SessionTimeout = kafkatest.DurationArg(t, d, "session", cfg.SessionTimeout)
	cfg.HeartbeatInterval = kafkatest.DurationArg(t, d, "heartbeat", cfg.HeartbeatInterval)
	cfg.MaxPollInterval = kafkatest.DurationArg(t, d, "max-poll", cfg.MaxPollInterval)
	if cfg.Client == scenario.Java {
		cfg.RebalanceTimeout = cfg.MaxPollInterval
	}
	cfg.RebalanceTimeout = kafkatest.DurationArg(t, d, "rebalance", cfg.RebalanceTimeout)
	for _, n := range kafkatest.IntListArg(t, d, "partitions", 6) {
		cfg.PartitionCounts = append(cfg.PartitionCounts, groups.PartitionCount(n))
	}
	members := make([]groups.MemberConfig, kafkatest.IntArg(t, d, "members", 3))
	for i := range members {
		members[i] = cfg
		members[i].Member = groups.MemberID(i)
	}
	group := groups.GroupConfig{
		InitialRebalanceDelay: kafkatest.DurationArg(t, d, "delay", 3*time.Second),
		AssignmentInterval:    kafkatest.DurationArg(t, d, "interval", time.Second),
	}
	return newGroupSim(t, group, members, func() time.Duration { return time.Millisecond })
}

func runGroupCommand(t *testing.T, s *groupSim, d *datadriven.TestData) string {
	t.Helper()
	each := func(do func(i int)) string {
		for _, i := range kafkatest.IntListArg(t, d, "m") {
			do(i)
		}
		return ""
	}
	length := kafkatest.DurationArg(t, d, "for", 0)
	switch d.Cmd {
	case "start":
		return each(s.startMember)
	case "work":
		return each(func(i int) { s.processRecords(i, length) })
	case "crash":
		return each(s.crashMember)
	case "close":
		return each(s.closeMember)
	case "migrate":
		return each(s.migrateToConsumerProtocol)
	case "cut":
		return each(func(i int) { s.isolateMember(i, length) })
	case "fail-coordinator":
		s.failCoordinator(length)
		return ""
	case "store":
		s.recordWriteError = parseGroupError(t, kafkatest.WordArg(d, "error", ""))
		return ""
	case "commit":
		return commitAsScriptedMember(t, s, d)
	case "run":
		s.runUntil(s.now.Add(length))
		return s.drainLog()
	case "show":
		return formatGroup(s)
	default:
		t.Fatalf("%s: no command %q", d.Pos, d.Cmd)
		return ""
	}
}

// commitAsScriptedMember sends an offset commit with the instance and incarnation given in the script.
func commitAsScriptedMember(t *testing.T, s *groupSim, d *datadriven.TestData) string {
	t.Helper()
	as := kafkatest.IntListArg(t, d, "as")
	request := groups.GroupRequest{
		Kind:           groups.OffsetCommit,
		IsStaticMember: d.HasArg("static"),
		Key:            groups.MemberKey{Member: groups.MemberID(as[0]), Incarnation: groups.Incarnation(as[1])},
		Generation:     groups.Generation(kafkatest.IntArg(t, d, "generation", -1)),
	}
	err, effects := s.group.OnOffsetCommit(s.now, request, nil)
	s.applyGroupEffects(effects)
	return err.String() + "\n"
}

func formatGroup(s *groupSim) string {
	var text strings.Builder
	fmt.Fprintf(&text, "group: %v, generation %d, %d members, leader %v, %d rebalances\n",
		s.group.State(), s.group.Generation(), s.group.MemberCount(), s.group.Leader(), s.group.RebalanceCount())
	for _, m := range s.members {
		fmt.Fprintf(&text, "%v: %v, generation %d, %v\n", m.Key(), m.State(), m.Generation(), m.OwnedPartitions())
	}
	return text.String()
}

func parseGroupError(t *testing.T, name string) groups.GroupError {
	t.Helper()
	for e := groups.NoGroupError; e <= groups.UnreleasedInstanceID; e++ {
		if e.String() == name {
			return e
		}
	}
	t.Fatalf("no group error %q", name)
	return 0
}
