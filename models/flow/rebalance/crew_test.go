package rebalance

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// newCrew is a group with clients of a kind that have not started.
func newCrew(tb testing.TB, members, partitions int, client string) *Crew {
	tb.Helper()
	spec, problems := scenarios.Parse("crew.yaml", fmt.Appendf(nil, `scenario: crew
duration: 1 min
cluster: {brokers: 3}
topics: [{name: t, partitions: %d, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 10/s, record_size: 1 KiB}]
consumers:
  - {group: g, topics: [t], members: %d, processing: {time: 1 ms}, client: %s}
`, partitions, members, client), nil)
	if len(problems) > 0 {
		tb.Fatal(problems)
	}
	return New(&spec.Groups[0], &spec.Clusters[0], []groups.TopicPartitions{groups.TopicPartitions(partitions)}, time.Millisecond)
}

// crewAtRest is a group that is stable after a minute.
func crewAtRest(tb testing.TB, members, partitions int, protocol string) *Crew {
	tb.Helper()
	c := newCrew(tb, members, partitions, "java, protocol: "+protocol)
	for i := range c.Members {
		c.Start(int32(i))
	}
	c.Run(sim.Time(time.Minute))
	if !c.AtRest() {
		tb.Fatalf("after a minute the group is %v with %d members", c.group.State(), c.Size())
	}
	return c
}

// TestDeadMembersPartitionsMoveWhenItsSessionEnds is the rule of Kafka that costs the
// day's readers most: nobody reads them for the session timeout, however long the group
// has been at rest before.
func TestDeadMembersPartitionsMoveWhenItsSessionEnds(t *testing.T) {
	movesWhenSessionEnds(t, "cooperative", 3*time.Second)
	movesWhenSessionEnds(t, "consumer", 5*time.Second)
}

func movesWhenSessionEnds(t *testing.T, protocol string, heartbeats time.Duration) {
	t.Helper()
	c := crewAtRest(t, 4, 12, protocol)
	seven := sim.Time(7 * time.Hour)
	c.Run(seven)
	c.Moves = nil
	c.Wake(time.Second)
	c.Crash(1, time.Hour)
	c.Run(sim.Time(8 * time.Hour))
	if !c.AtRest() || c.Size() != 3 {
		t.Fatalf("an hour later the group is %v with %d members", c.group.State(), c.Size())
	}
	session := 45 * time.Second // Java's default
	got := 0
	for _, m := range c.Moves {
		if !m.Owns {
			continue
		}
		got++
		if after := m.At.Sub(seven); after < session-heartbeats || after > session+heartbeats {
			t.Errorf("%s: partition %d has a reader again after %v; the last heartbeat came up to %v before the crash, the session ends %v later, and the others hear of it within %v",
				protocol, m.Partition, after, heartbeats, session, heartbeats)
		}
	}
	if got != 3 {
		t.Errorf("%s: %d partitions got a new reader; a quarter of 12 had lost theirs", protocol, got)
	}
}

// TestWhoIsThereBeforeTheDay: a group without members, as an autoscaler may leave it, waits for the first;
// one whose members leave after each poll never forms.
func TestWhoIsThereBeforeTheDay(t *testing.T) {
	c := newCrew(t, 1, 12, "java")
	if !c.Gather(0) {
		t.Fatal("a group without members is not ready")
	}
	seven := sim.Time(7 * time.Hour)
	c.Run(seven)
	c.Wake(0)
	c.Start(0)
	c.Run(seven.Add(10 * time.Second))
	if len(c.Moves) != 12 {
		t.Errorf("the first member has %d of 12 partitions after 10 s", len(c.Moves))
	}
	if newCrew(t, 3, 12, "java, config: {max.poll.interval.ms: 1}").Gather(3) {
		t.Error("a group forms though its members leave as soon as they have come")
	}
}

// clientsOfCrews are clients with their protocols.
func clientsOfCrews() []string {
	return []string{
		"java, protocol: cooperative", "java, protocol: eager",
		"java, protocol: eager, config: {partition.assignment.strategy: sticky}",
		"java, protocol: eager, config: {group.instance.id: worker}",
		"franz-go, protocol: cooperative", "franz-go, protocol: eager",
		"java, protocol: consumer", "franz-go, protocol: consumer", "java, protocol: consumer, config: {group.instance.id: worker}",
	}
}

// TestNoPartitionIsLeftAlone: whatever happens to members, many at once and at work on long polls
// among them, when it is over who lives is in the group, and each partition has one such owner.
func TestNoPartitionIsLeftAlone(t *testing.T) {
	effort.Slow(t)
	for _, kind := range clientsOfCrews() {
		for seed := range uint64(25) {
			draws := rng.New(seed, "crew", "test")
			partitions := 1 + draws.IntN(30)
			c := newCrew(t, 13, partitions, kind)
			for i := range int32(9) {
				c.Start(i)
			}
			now := sim.Time(time.Minute)
			c.Run(now)
			for range 60 {
				c.Wake(draws.UniformDuration(0, 3*time.Second))
				for range 1 + draws.IntN(4) {
					i := int32(draws.IntN(len(c.Members)))
					switch draws.IntN(5) {
					case 0:
						c.Crash(i, time.Hour)
					case 1:
						c.Leave(i, draws.UniformDuration(0, time.Second))
					case 2:
						c.Start(i)
					case 3:
						work := draws.UniformDuration(0, 5*time.Second)
						for k := range c.Members[i:] { // a backlog comes to many at once, and goes
							c.Occupy(i+int32(k), work)
						}
					case 4:
						for k := range c.Members {
							c.Occupy(int32(k), 0)
						}
					}
				}
				now = now.Add(draws.UniformDuration(0, 20*time.Second))
				c.Run(now)
			}
			c.Wake(0)
			c.Start(0)
			c.Run(now.Add(20 * time.Minute)) // longer than a poll may take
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
			for _, m := range c.Moves { // as takeMoves does
				switch {
				case m.Owns && owners[m.Partition] == -1:
					owners[m.Partition] = m.Member
				case !m.Owns && owners[m.Partition] == m.Member:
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

// BenchmarkRebalance is what the death and return of one of 400 members cost, beside the
// sorting of its 1,000 partitions alone.
func BenchmarkRebalance(b *testing.B) {
	for _, protocol := range []string{"cooperative", "consumer"} {
		b.Run(protocol, func(b *testing.B) {
			c := crewAtRest(b, 400, 1000, protocol)
			b.ReportAllocs()
			now := sim.Time(time.Minute)
			for b.Loop() {
				c.Wake(0)
				c.Crash(7, time.Hour)
				c.Run(now.Add(2 * time.Minute))
				c.Wake(0)
				c.Start(7)
				now = now.Add(4 * time.Minute)
				c.Run(now)
				c.Moves = c.Moves[:0]
			}
			if !c.AtRest() || c.Size() != 400 {
				b.Fatalf("the group is %v with %d members", c.group.State(), c.Size())
			}
		})
	}
}

// BenchmarkJoin is 400 members that form a group of 1,000 partitions.
func BenchmarkJoin(b *testing.B) {
	for _, protocol := range []string{"cooperative", "consumer"} {
		b.Run(protocol, func(b *testing.B) {
			for b.Loop() {
				crewAtRest(b, 400, 1000, protocol)
			}
		})
	}
}

// TestAMemberThatPausesInARebalanceGoesOn: the answers that reach it meanwhile wait for it, at whichever step it is.
func TestAMemberThatPausesInARebalanceGoesOn(t *testing.T) {
	for _, protocol := range []string{"eager", "cooperative", "consumer"} {
		for step := range 12 {
			c := crewAtRest(t, 2, 4, protocol)
			c.Wake(0)
			c.Crash(1, 0)
			begins := sim.Time(time.Hour)
			c.Run(begins)
			c.Wake(0)
			c.Start(1)
			c.Run(begins.Add(time.Duration(step) * time.Millisecond))
			c.Freeze(1, 0)
			c.Run(begins.Add(5 * time.Second))
			c.Wake(0)
			c.Thaw(1, 0)
			c.Run(begins.Add(30 * time.Second))
			if !c.AtRest() || len(c.Owned(1)) != 2 {
				t.Errorf("%s, paused %d ms after its start: 25 s after its pause it has %v, and the group is %v", protocol, step, c.Owned(1), c.group.State())
			}
		}
	}
}
