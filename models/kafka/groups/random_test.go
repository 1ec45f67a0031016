package groups_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// randomBus draws a group: client, protocol (one of the classic kind, unless it is to be the consumer
// protocol), timeouts, topics, 1 to 6 members, messages of 0.1 to 20 ms.
func randomBus(t *testing.T, r *rand.Rand, protocol scenario.Protocol) *groupBus {
	t.Helper()
	cfg := groups.MemberConfig{
		Client: scenario.Java, Protocol: scenario.Eager, Assignor: scenario.RangeAssignor,
		SessionTimeout: 45 * time.Second, HeartbeatInterval: 3 * time.Second,
		MaxPollInterval: 5 * time.Minute, RebalanceTimeout: 5 * time.Minute, RequestTimeout: 30 * time.Second,
		RetryBackoff: 100 * time.Millisecond, RetryBackoffMax: time.Second, Static: r.IntN(4) == 0,
	}
	if r.IntN(2) == 0 {
		cfg.Client, cfg.MaxPollInterval, cfg.RebalanceTimeout = scenario.FranzGo, scenario.Forever, time.Minute
	}
	if r.IntN(2) == 0 {
		cfg.Assignor = scenario.StickyAssignor
		if r.IntN(3) > 0 {
			cfg.Protocol = scenario.Cooperative
		}
	}
	if protocol == scenario.ConsumerProtocol {
		cfg.Protocol, cfg.HeartbeatInterval = protocol, 5*time.Second
	}
	for range 1 + r.IntN(3) {
		cfg.Topics = append(cfg.Topics, groups.TopicPartitions(1+r.IntN(8)))
	}
	members := make([]groups.MemberConfig, 1+r.IntN(6))
	for i := range members {
		members[i] = cfg
		members[i].Member = groups.MemberID(i)
	}
	group := groups.GroupConfig{InitialRebalanceDelay: time.Duration(r.IntN(2)) * 3 * time.Second}
	group.AssignmentInterval = group.InitialRebalanceDelay / 3
	return newGroupBus(t, group, members, func() time.Duration {
		return 100*time.Microsecond + time.Duration(r.Int64N(int64(20*time.Millisecond)))
	})
}

// churn does something to the group: what a consumer that obeys revocation may
// live through. Work stays below the session, so that nobody is expelled while
// it keeps partitions; a member that is cut off is then somebody who crashed.
func churn(b *groupBus, r *rand.Rand) {
	i := r.IntN(len(b.members))
	running := takesPart(b.members[i])
	switch action := r.IntN(20); {
	case action < 6 && !running:
		if b.now > b.migrates {
			b.migrate(i)
		}
		b.start(i)
	case action < 8 && running:
		b.crash(i)
	case action < 10 && running:
		b.close(i)
	case action < 15 && running:
		b.work(i, time.Duration(r.Int64N(int64(30*time.Second))))
	case action < 17 && running:
		b.memberDid(i, b.members[i].OnDisconnect(b.now, nil))
	case action < 18:
		b.failCoordinator(time.Duration(r.Int64N(int64(5 * time.Second))))
	case action < 19:
		b.storeError = groups.CoordinatorNotAvailable
		b.after(2*time.Second, func() { b.storeError = groups.NoGroupError })
	}
}

// takesPart reports whether a member's process has a client that is not out of the group for good.
func takesPart(m *groups.Member) bool {
	return m.State() != groups.MemberDown && m.State() != groups.MemberLeft && m.State() != groups.MemberFenced
}

// TestGroupConverges: under random churn no two members consume a partition at
// once, and when it stops every partition is soon owned by exactly one member, in
// one generation, as the plan says.
func TestGroupConverges(t *testing.T) { converges(t, scenario.Eager, sim.Never) }

// TestConsumerGroupConverges: the same in the consumer protocol.
func TestConsumerGroupConverges(t *testing.T) { converges(t, scenario.ConsumerProtocol, sim.Never) }

// TestMigratingGroupConverges: and where members that start in the last two minutes have the consumer protocol.
func TestMigratingGroupConverges(t *testing.T) {
	converges(t, scenario.Eager, sim.Time(8*time.Minute))
}

func converges(t *testing.T, protocol scenario.Protocol, migrates sim.Time) {
	t.Helper()
	for seed := range effort.Choose[uint64](100, 400, 400) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 1))
			b := randomBus(t, r, protocol)
			b.migrates = migrates
			for b.now < sim.Time(10*time.Minute) {
				b.run(b.now.Add(time.Duration(r.Int64N(int64(12 * time.Second)))))
				churn(b, r)
			}
			// The longest wait is a session, a rebalance that waits for work, and one
			// more for what is withheld; twice that leaves room for a failed record.
			b.run(b.now.Add(6 * time.Minute))
			if !takesPart(b.members[0]) {
				b.start(0)
				b.run(b.now.Add(6 * time.Minute))
			}
			if len(b.overlaps) > 0 {
				t.Errorf("%s\n%s", b.overlaps[0], b.said())
			}
			checkConverged(t, b)
		})
	}
}

func checkConverged(t *testing.T, b *groupBus) {
	t.Helper()
	if b.group.State() != groups.GroupStable {
		t.Fatalf("the group is %v\n%s%s", b.group.State(), b.said(), show(b))
	}
	for p, holders := range b.holders {
		if len(holders) != 1 {
			t.Fatalf("partition %d is consumed by %v\n%s%s", p, holders, b.said(), show(b))
		}
	}
	for i, m := range b.members {
		if !takesPart(m) {
			continue
		}
		if m.State() != groups.MemberStable || m.Generation() != b.group.Generation() {
			t.Fatalf("member %d is %v in generation %d, the group in %d", i, m.State(), m.Generation(), b.group.Generation())
		}
		if planned := b.group.Plan().Owned(m.Key()); !slices.Equal(planned, m.Owned()) {
			t.Fatalf("member %d has %v, planned is %v", i, m.Owned(), planned)
		}
	}
}

// TestGroupIsDeterministic: the same seed tells the same story.
func TestGroupIsDeterministic(t *testing.T) {
	story := func() string {
		r := rand.New(rand.NewPCG(5, 1))
		b := randomBus(t, r, scenario.Eager)
		for range 60 {
			b.run(b.now.Add(5 * time.Second))
			churn(b, r)
		}
		return b.said()
	}
	if first, second := story(), story(); first != second {
		t.Errorf("two runs differ:\n%s\n---\n%s", first, second)
	}
}

// TestHeartbeatsAllocateNothing: the steady state of a group, both sides.
func TestHeartbeatsAllocateNothing(t *testing.T) {
	b := newGroupBus(t, groups.GroupConfig{}, []groups.MemberConfig{{
		Client: scenario.Java, Protocol: scenario.Eager, Assignor: scenario.RangeAssignor,
		Topics: []groups.TopicPartitions{6}, SessionTimeout: 45 * time.Second, HeartbeatInterval: 3 * time.Second,
		MaxPollInterval: 5 * time.Minute, RebalanceTimeout: 5 * time.Minute, RequestTimeout: 30 * time.Second,
		RetryBackoff: 100 * time.Millisecond, RetryBackoffMax: time.Second,
	}}, func() time.Duration { return time.Millisecond })
	b.start(0)
	b.run(sim.Time(10 * time.Second))
	if len(b.members[0].Owned()) != 6 {
		t.Fatalf("the member has %v", b.members[0].Owned())
	}
	now := b.now
	memberEffects, groupEffects := make([]groups.MemberEffect, 0, 8), make([]groups.GroupEffect, 0, 8)
	beats := 0
	allocations := testing.AllocsPerRun(1000, func() {
		now = now.Add(3 * time.Second)
		memberEffects = b.members[0].OnWake(now, memberEffects[:0])
		for _, e := range memberEffects {
			if e.Kind != groups.SendToCoordinator {
				continue
			}
			beats++
			groupEffects = b.group.OnRequest(now, e.Request, groupEffects[:0])
			for _, answer := range groupEffects {
				if answer.Kind == groups.GroupRespond {
					memberEffects = b.members[0].OnResponse(now, answer.Response, memberEffects[:0])
				}
			}
		}
	})
	if allocations != 0 || beats < 1000 {
		t.Errorf("%v allocations a heartbeat, %d heartbeats", allocations, beats)
	}
}

// TestMemberNames: states, errors and requests print as Kafka names them.
func TestMemberNames(t *testing.T) {
	var text strings.Builder
	for k := groups.JoinGroup; k <= groups.OffsetCommit; k++ {
		fmt.Fprintf(&text, "%v ", k)
	}
	for s := groups.GroupEmpty; s <= groups.GroupDead; s++ {
		fmt.Fprintf(&text, "%v ", s)
	}
	const want = "JoinGroup SyncGroup Heartbeat LeaveGroup OffsetCommit Empty PreparingRebalance CompletingRebalance Stable Dead "
	if text.String() != want {
		t.Errorf("got %s, want %s", text.String(), want)
	}
}
