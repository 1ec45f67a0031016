package groups_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// randomGroupSim builds a group with a random client, timeouts and topics, 1 to 6 members, and
// message delays of 0.1 to 20 ms. It picks a random classic protocol unless protocol is the
// consumer protocol.
func randomGroupSim(t *testing.T, r *rand.Rand, protocol scenario.Protocol) *groupSim {
	t.Helper()
	cfg := groups.MemberConfig{
		Client: scenario.Java, Protocol: scenario.Eager, Assignor: scenario.RangeAssignor,
		SessionTimeout: 45 * time.Second, HeartbeatInterval: 3 * time.Second,
		MaxPollInterval: 5 * time.Minute, RebalanceTimeout: 5 * time.Minute, RequestTimeout: 30 * time.Second,
		RetryBackoff: 100 * time.Millisecond, RetryBackoffMax: time.Second, IsStatic: r.IntN(4) == 0,
	}
	if r.IntN(2) == 0 {
		cfg.Client = scenario.FranzGo
		cfg.MaxPollInterval = scenario.Forever
		cfg.RebalanceTimeout = time.Minute
	}
	if r.IntN(2) == 0 {
		cfg.Assignor = scenario.StickyAssignor
		if r.IntN(3) > 0 {
			cfg.Protocol = scenario.Cooperative
		}
	}
	if protocol == scenario.ConsumerProtocol {
		cfg.Protocol = protocol
		cfg.HeartbeatInterval = 5 * time.Second
	}
	for range 1 + r.IntN(3) {
		cfg.PartitionCounts = append(cfg.PartitionCounts, groups.PartitionCount(1+r.IntN(8)))
	}
	members := make([]groups.MemberConfig, 1+r.IntN(6))
	for i := range members {
		members[i] = cfg
		members[i].Member = groups.MemberID(i)
	}
	group := groups.GroupConfig{InitialRebalanceDelay: time.Duration(r.IntN(2)) * 3 * time.Second}
	group.AssignmentInterval = group.InitialRebalanceDelay / 3
	return newGroupSim(t, group, members, func() time.Duration {
		return 100*time.Microsecond + time.Duration(r.Int64N(int64(20*time.Millisecond)))
	})
}

// injectRandomEvent applies a random event, such as a member start, crash or close, or a
// coordinator failure. It avoids events that would legitimately give a partition two consumers.
// Processing time stays below the session timeout, so no member is evicted while it still holds
// partitions, and a member that is cut off is modelled as a crash.
func injectRandomEvent(s *groupSim, r *rand.Rand) {
	i := r.IntN(len(s.members))
	running := isParticipating(s.members[i])
	switch action := r.IntN(20); {
	case action < 6 && !running:
		if s.now > s.protocolMigrationAt {
			s.migrateToConsumerProtocol(i)
		}
		s.startMember(i)
	case action < 8 && running:
		s.crashMember(i)
	case action < 10 && running:
		s.closeMember(i)
	case action < 15 && running:
		s.processRecords(i, time.Duration(r.Int64N(int64(30*time.Second))))
	case action < 17 && running:
		s.applyMemberEffects(i, s.members[i].OnDisconnect(s.now, nil))
	case action < 18:
		s.failCoordinator(time.Duration(r.Int64N(int64(5 * time.Second))))
	case action < 19:
		s.recordWriteError = groups.CoordinatorNotAvailable
		s.scheduleAfter(2*time.Second, func() { s.recordWriteError = groups.NoGroupError })
	}
}

// isParticipating reports whether a member is running and has not left the group or been fenced.
func isParticipating(m *groups.Member) bool {
	return m.State() != groups.MemberDown && m.State() != groups.MemberLeft && m.State() != groups.MemberFenced
}

// While members randomly start, crash and close, no two members consume a partition at the same
// time. Soon after these events stop, all members are in one generation, and every partition is
// consumed only by its assigned member.
func TestGroupConverges(t *testing.T) { testConvergence(t, scenario.Eager, sim.Never) }

// A group that uses the consumer protocol also converges after random churn.
func TestConsumerGroupConverges(t *testing.T) {
	testConvergence(t, scenario.ConsumerProtocol, sim.Never)
}

// A classic group also converges if the members that start in the last two minutes use the consumer
// protocol.
func TestMigratingGroupConverges(t *testing.T) {
	testConvergence(t, scenario.Eager, sim.Time(8*time.Minute))
}

func testConvergence(t *testing.T, protocol scenario.Protocol, migrateAt sim.Time) {
	t.Helper()
	for _, seed := range effort.Seeds(t, effort.Counts{Quick: 100, Long: 300}) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(uint64(seed), 1))
			s := randomGroupSim(t, r, protocol)
			s.protocolMigrationAt = migrateAt
			for s.now < sim.Time(10*time.Minute) {
				s.runUntil(s.now.Add(time.Duration(r.Int64N(int64(12 * time.Second)))))
				injectRandomEvent(s, r)
			}
			// Give the group time to converge. It needs at most a session timeout, one rebalance
			// that waits for record processing, and a second rebalance for withheld partitions.
			// Wait twice that long to allow for a failed write to the offsets topic.
			s.runUntil(s.now.Add(6 * time.Minute))
			if !isParticipating(s.members[0]) {
				s.startMember(0)
				s.runUntil(s.now.Add(6 * time.Minute))
			}
			if len(s.doubleOwnershipErrors) > 0 {
				t.Errorf("%s\n%s", s.doubleOwnershipErrors[0], s.drainLog())
			}
			checkConverged(t, s)
		})
	}
}

func checkConverged(t *testing.T, s *groupSim) {
	t.Helper()
	if s.group.State() != groups.GroupStable {
		t.Fatalf("the group is %v\n%s%s", s.group.State(), s.drainLog(), formatGroup(s))
	}
	for p, holders := range s.consumersByPartition {
		if len(holders) != 1 {
			t.Fatalf("partition %d is consumed by %v\n%s%s", p, holders, s.drainLog(), formatGroup(s))
		}
	}
	for i, m := range s.members {
		if !isParticipating(m) {
			continue
		}
		if m.State() != groups.MemberStable || m.Generation() != s.group.Generation() {
			t.Fatalf("member %d is %v in generation %d, the group in %d",
				i, m.State(), m.Generation(), s.group.Generation())
		}
		if planned := s.group.CurrentAssignment().PartitionsOf(m.Key()); !slices.Equal(planned, m.OwnedPartitions()) {
			t.Fatalf("member %d has %v, planned is %v", i, m.OwnedPartitions(), planned)
		}
	}
}

// The same seed produces the same event log.
func TestGroupIsDeterministic(t *testing.T) {
	runOnce := func() string {
		r := rand.New(rand.NewPCG(5, 1))
		s := randomGroupSim(t, r, scenario.Eager)
		for range 60 {
			s.runUntil(s.now.Add(5 * time.Second))
			injectRandomEvent(s, r)
		}
		return s.drainLog()
	}
	if first, second := runOnce(), runOnce(); first != second {
		t.Errorf("two runs differ:\n%s\n---\n%s", first, second)
	}
}

// Steady-state heartbeats allocate nothing in either the member or the coordinator.
func TestHeartbeatsAllocateNothing(t *testing.T) {
	s := newGroupSim(t, groups.GroupConfig{}, []groups.MemberConfig{{
		Client:            scenario.Java,
		Protocol:          scenario.Eager,
		Assignor:          scenario.RangeAssignor,
		PartitionCounts:   []groups.PartitionCount{6},
		SessionTimeout:    45 * time.Second,
		HeartbeatInterval: 3 * time.Second,
		MaxPollInterval:   5 * time.Minute,
		RebalanceTimeout:  5 * time.Minute,
		RequestTimeout:    30 * time.Second,
		RetryBackoff:      100 * time.Millisecond,
		RetryBackoffMax:   time.Second,
	}}, func() time.Duration { return time.Millisecond })
	s.startMember(0)
	s.runUntil(sim.Time(10 * time.Second))
	if len(s.members[0].OwnedPartitions()) != 6 {
		t.Fatalf("the member has %v", s.members[0].OwnedPartitions())
	}
	now := s.now
	memberEffects := make([]groups.MemberEffect, 0, 8)
	groupEffects := make([]groups.GroupEffect, 0, 8)
	heartbeats := 0
	allocations := testing.AllocsPerRun(1000, func() {
		now = now.Add(3 * time.Second)
		memberEffects = s.members[0].OnWake(now, memberEffects[:0])
		for _, e := range memberEffects {
			if e.Kind != groups.SendToCoordinator {
				continue
			}
			heartbeats++
			groupEffects = s.group.OnRequest(now, e.Request, groupEffects[:0])
			for _, effect := range groupEffects {
				if effect.Kind == groups.SendGroupResponse {
					memberEffects = s.members[0].OnResponse(now, effect.Response, memberEffects[:0])
				}
			}
		}
	})
	if allocations != 0 || heartbeats < 1000 {
		t.Errorf("%v allocations a heartbeat, %d heartbeats", allocations, heartbeats)
	}
}

func TestRequestAndStateNamesMatchKafka(t *testing.T) {
	var text strings.Builder
	for k := groups.JoinGroup; k <= groups.OffsetCommit; k++ {
		fmt.Fprintf(&text, "%v ", k)
	}
	for s := groups.GroupEmpty; s <= groups.GroupDead; s++ {
		fmt.Fprintf(&text, "%v ", s)
	}
	const want = "JoinGroup SyncGroup Heartbeat LeaveGroup OffsetCommit Empty PreparingRebalance " +
		"CompletingRebalance Stable Dead "
	if text.String() != want {
		t.Errorf("got %s, want %s", text.String(), want)
	}
}
