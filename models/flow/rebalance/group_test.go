package rebalance

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// newTestGroup returns a group with the given client settings whose members have not started.
func newTestGroup(tb testing.TB, members, partitions int, client string) *Group {
	tb.Helper()
	spec, problems := parse.Scenario("crew.yaml", fmt.Appendf(nil, `scenario: crew
duration: 1 min
cluster: {brokers: 3}
topics: [{name: t, partitions: %d, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 10/s, record_size: 1 KiB}]
consumers:
  - {group: g, topics: [t], members: %d, processing: {time: 1 ms}, client: %s}
`, partitions, members, client), parse.Options{})
	if len(problems) > 0 {
		tb.Fatal(problems)
	}
	return New(&spec.Groups[0], &spec.Clusters[0], []groups.PartitionCount{groups.PartitionCount(partitions)},
		time.Millisecond)
}

// newStableGroup returns a group that has run for one minute and is stable.
func newStableGroup(tb testing.TB, members, partitions int, protocol string) *Group {
	tb.Helper()
	c := newTestGroup(tb, members, partitions, "java, protocol: "+protocol)
	for i := range c.Members {
		c.StartMember(int32(i))
	}
	c.RunUntil(sim.Time(time.Minute))
	if !c.IsQuiescent() {
		tb.Fatalf("after a minute the group is %v with %d members", c.coordinator.State(), c.Size())
	}
	return c
}

// TestCrashedMembersPartitionsMoveAfterSessionTimeout checks that the partitions of a crashed
// member are not consumed for one session timeout, however long the group was quiescent before.
// This rule is the largest source of consumer lag in the flow model.
func TestCrashedMembersPartitionsMoveAfterSessionTimeout(t *testing.T) {
	checkReassignedAfterSessionTimeout(t, "cooperative", 3*time.Second)
	checkReassignedAfterSessionTimeout(t, "consumer", 5*time.Second)
}

func checkReassignedAfterSessionTimeout(t *testing.T, protocol string, heartbeats time.Duration) {
	t.Helper()
	c := newStableGroup(t, 4, 12, protocol)
	hourSeven := sim.Time(7 * time.Hour)
	c.RunUntil(hourSeven)
	c.OwnershipChanges = nil
	c.ResumeClock(time.Second)
	c.CrashMember(1, time.Hour)
	c.RunUntil(sim.Time(8 * time.Hour))
	if !c.IsQuiescent() || c.Size() != 3 {
		t.Fatalf("an hour later the group is %v with %d members", c.coordinator.State(), c.Size())
	}
	session := 45 * time.Second // default session.timeout.ms of the Java client
	got := 0
	for _, m := range c.OwnershipChanges {
		if !m.IsAssignment {
			continue
		}
		got++
		if after := m.At.Sub(hourSeven); after < session-heartbeats || after > session+heartbeats {
			t.Errorf("%s: partition %d has a reader again after %v; "+
				"the last heartbeat came up to %v before the crash, the session ends %v later, "+
				"and the others hear of it within %v",
				protocol, m.Partition, after, heartbeats, session, heartbeats)
		}
	}
	if got != 3 {
		t.Errorf("%s: %d partitions got a new reader; a quarter of 12 had lost theirs", protocol, got)
	}
}

// TestFormGroupWithNoMembersOrShortPollInterval checks that an empty group, such as one scaled to
// zero, accepts its first member later, and that a group whose members leave after each poll never
// forms.
func TestFormGroupWithNoMembersOrShortPollInterval(t *testing.T) {
	c := newTestGroup(t, 1, 12, "java")
	if !c.FormGroup(0) {
		t.Fatal("a group without members is not ready")
	}
	hourSeven := sim.Time(7 * time.Hour)
	c.RunUntil(hourSeven)
	c.ResumeClock(0)
	c.StartMember(0)
	c.RunUntil(hourSeven.Add(10 * time.Second))
	if len(c.OwnershipChanges) != 12 {
		t.Errorf("the first member has %d of 12 partitions after 10 s", len(c.OwnershipChanges))
	}
	if newTestGroup(t, 3, 12, "java, config: {max.poll.interval.ms: 1}").FormGroup(3) {
		t.Error("a group forms though its members leave as soon as they have come")
	}
}

// clientAndProtocolCombinations returns the combinations of client and rebalance protocol to test.
func clientAndProtocolCombinations() []string {
	return []string{
		"java, protocol: cooperative", "java, protocol: eager",
		"java, protocol: eager, config: {partition.assignment.strategy: sticky}",
		"java, protocol: eager, config: {group.instance.id: worker}",
		"franz-go, protocol: cooperative", "franz-go, protocol: eager",
		"java, protocol: consumer", "franz-go, protocol: consumer",
		"java, protocol: consumer, config: {group.instance.id: worker}",
	}
}

// TestEveryPartitionHasLiveOwnerAfterRandomFaults applies random, often simultaneous events to
// members, some of which are processing long polls. Afterwards every live member must be in the
// group, and every partition must have a live owner.
func TestEveryPartitionHasLiveOwnerAfterRandomFaults(t *testing.T) {
	for _, kind := range clientAndProtocolCombinations() {
		for seed := range uint64(25) {
			random := rng.New(seed, "crew", "test")
			partitions := 1 + random.IntN(30)
			c := newTestGroup(t, 13, partitions, kind)
			for i := range int32(9) {
				c.StartMember(i)
			}
			now := sim.Time(time.Minute)
			c.RunUntil(now)
			for range 60 {
				c.ResumeClock(random.UniformDuration(0, 3*time.Second))
				for range 1 + random.IntN(4) {
					i := int32(random.IntN(len(c.Members)))
					switch random.IntN(5) {
					case 0:
						c.CrashMember(i, time.Hour)
					case 1:
						c.CloseMember(i, random.UniformDuration(0, time.Second))
					case 2:
						c.StartMember(i)
					case 3:
						for k := range c.Members[i:] { // Slow down many members at once, as a backlog does.
							c.StartProcessing(i+int32(k), 0)
						}
					case 4:
						for k := range c.Members {
							c.Poll(int32(k))
						}
					}
				}
				now = now.Add(random.UniformDuration(0, 20*time.Second))
				c.RunUntil(now)
			}
			c.ResumeClock(0)
			for k := range c.Members {
				c.Poll(int32(k))
			}
			c.StartMember(0)
			// Run for longer than max.poll.interval.ms so that all timeouts expire.
			c.RunUntil(now.Add(20 * time.Minute))
			live := 0
			for i := range c.Members {
				if c.Members[i].Up {
					live++
				}
			}
			if c.Size() != live {
				t.Errorf("%s, seed %d: %d members live, and the group has %d", kind, seed, live, c.Size())
			}
			owners := make([]int32, partitions)
			for p := range owners {
				owners[p] = -1
			}
			// Replay the ownership changes as the flow model does, to find the final owners.
			for _, m := range c.OwnershipChanges {
				switch {
				case m.IsAssignment && owners[m.Partition] == -1:
					owners[m.Partition] = m.Member
				case !m.IsAssignment && owners[m.Partition] == m.Member:
					owners[m.Partition] = -1
				}
			}
			for p, owner := range owners {
				if owner == -1 || !c.Members[owner].Up {
					t.Errorf("%s, seed %d: partition %d is %d's in the end", kind, seed, p, owner)
					break
				}
			}
		}
	}
}

// BenchmarkRebalance measures the crash and restart of one of 400 members in a group with 1,000
// partitions.
func BenchmarkRebalance(b *testing.B) {
	for _, protocol := range []string{"cooperative", "consumer"} {
		b.Run(protocol, func(b *testing.B) {
			c := newStableGroup(b, 400, 1000, protocol)
			b.ReportAllocs()
			now := sim.Time(time.Minute)
			for b.Loop() {
				c.ResumeClock(0)
				c.CrashMember(7, time.Hour)
				c.RunUntil(now.Add(2 * time.Minute))
				c.ResumeClock(0)
				c.StartMember(7)
				now = now.Add(4 * time.Minute)
				c.RunUntil(now)
				c.OwnershipChanges = c.OwnershipChanges[:0]
			}
			if !c.IsQuiescent() || c.Size() != 400 {
				b.Fatalf("the group is %v with %d members", c.coordinator.State(), c.Size())
			}
		})
	}
}

// BenchmarkJoin measures the formation of a group with 400 members and 1,000 partitions.
func BenchmarkJoin(b *testing.B) {
	for _, protocol := range []string{"cooperative", "consumer"} {
		b.Run(protocol, func(b *testing.B) {
			for b.Loop() {
				newStableGroup(b, 400, 1000, protocol)
			}
		})
	}
}

// TestPausedMemberCompletesRebalanceAfterResuming pauses a member at each step of a rebalance and checks
// that it handles the deferred responses when it resumes.
func TestPausedMemberCompletesRebalanceAfterResuming(t *testing.T) {
	for _, protocol := range []string{"eager", "cooperative", "consumer"} {
		for step := range 12 {
			c := newStableGroup(t, 2, 4, protocol)
			c.ResumeClock(0)
			c.CrashMember(1, 0)
			begins := sim.Time(time.Hour)
			c.RunUntil(begins)
			c.ResumeClock(0)
			c.StartMember(1)
			c.RunUntil(begins.Add(time.Duration(step) * time.Millisecond))
			c.PauseMember(1, 0)
			c.RunUntil(begins.Add(5 * time.Second))
			c.ResumeClock(0)
			c.ResumeMember(1, 0)
			c.RunUntil(begins.Add(30 * time.Second))
			if !c.IsQuiescent() || len(c.OwnedPartitions(1)) != 2 {
				t.Errorf("%s, paused %d ms after its start: 25 s after its pause it has %v, and the group is %v",
					protocol, step, c.OwnedPartitions(1), c.coordinator.State())
			}
		}
	}
}
