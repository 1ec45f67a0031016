package controller

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

func testConfig(elr bool) Config {
	return Config{SessionTimeout: 9 * time.Second, ELR: elr, Version: scenario.V43}
}

// This test ports BrokerHeartbeatManagerTest.testCalculateNextBrokerState, with brokers 1 to 6 for
// Kafka's 0 to 5. Brokers 1 and 5 are fenced, broker 2 has reported offset 98, brokers 3 and 4
// offset 100, and broker 6 began its controlled shutdown at offset 99.
func TestNextControlStateMatchesKafka(t *testing.T) {
	c := New(testConfig(false), 6, []PartitionInfo{{Replicas: []kafka.BrokerID{3}, MinInsyncReplicas: 1}})
	for i, metadata := range []int64{100, 98, 100, 100, 100, 99} {
		c.brokers[i].MetadataOffset = metadata
		c.brokers[i].registerOffset = 100
	}
	c.brokers[0].Fenced, c.brokers[4].Fenced = true, true
	c.brokers[5].shutdownOffset = 99
	for _, step := range []struct {
		broker  kafka.BrokerID
		leads   int32
		request HeartbeatRequest
		want    controlState
	}{
		{1, 0, HeartbeatRequest{WantShutdown: true}, stateShutdownNow},
		{1, 0, HeartbeatRequest{MetadataOffset: 100}, stateUnfenced},
		{1, 0, HeartbeatRequest{MetadataOffset: 50}, stateFenced},
		{1, 0, HeartbeatRequest{WantFence: true, MetadataOffset: 100}, stateFenced},
		{2, 1, HeartbeatRequest{WantShutdown: true}, stateControlledShutdown},
		{2, 0, HeartbeatRequest{WantShutdown: true}, stateShutdownNow},
		{2, 1, HeartbeatRequest{WantShutdown: true, WantFence: true}, stateShutdownNow},
		{2, 1, HeartbeatRequest{WantFence: true}, stateFenced},
		{2, 0, HeartbeatRequest{}, stateUnfenced},
		{6, 1, HeartbeatRequest{WantShutdown: true}, stateControlledShutdown},
		{6, 0, HeartbeatRequest{WantShutdown: true}, stateControlledShutdown},
	} {
		broker := c.broker(step.broker)
		broker.leaderCount = step.leads
		if got := c.nextControlState(broker.controlState(), broker, step.request); got != step.want {
			t.Errorf("broker %d leading %d, %+v: state %d, want %d", step.broker, step.leads, step.request, got, step.want)
		}
	}
	c.brokers[1].Fenced = true // fence the slowest broker, so the lowest active offset becomes 100
	leaving := c.broker(6)
	for leads, want := range []controlState{stateShutdownNow, stateControlledShutdown} {
		leaving.leaderCount = int32(leads)
		if got := c.nextControlState(leaving.controlState(), leaving, HeartbeatRequest{WantShutdown: true}); got != want {
			t.Errorf("leading %d: state %d, want %d", leads, got, want)
		}
	}
}

// A broker that dies at a uniformly random point of the heartbeat and stale-check cycles is fenced
// 7.0 to 10.1 s later: 9 − U(0, 2) + U(0, 1.125) s.
func TestDeadBrokerIsFencedWithinExpectedWindow(t *testing.T) {
	const steps = 40
	heartbeat, check := 2*time.Second, StaleCheckPeriod(9*time.Second)
	if check != 1125*time.Millisecond {
		t.Fatalf("the check runs every %s", check)
	}
	shortest, longest, sum := time.Hour, time.Duration(0), time.Duration(0)
	for i := range steps {
		for j := range steps {
			age := heartbeat * time.Duration(i) / steps // age of the last heartbeat when the broker dies
			died := sim.Time(0).Add(age)
			c := New(testConfig(false), 2, []PartitionInfo{{Replicas: []kafka.BrokerID{1, 2}, MinInsyncReplicas: 1}})
			at := sim.Time(0).Add(check * time.Duration(j) / steps)
			for {
				c.Heartbeat(at, HeartbeatRequest{Broker: 2, Epoch: 2}, nil)
				if fenced, _ := c.FenceStale(at, nil); fenced != kafka.NoBroker {
					break
				}
				at = at.Add(check)
			}
			took := at.Sub(died)
			shortest, longest, sum = min(shortest, took), max(longest, took), sum+took
		}
	}
	if shortest < 7*time.Second || longest > 10125*time.Millisecond {
		t.Errorf("fenced %s to %s after the death", shortest, longest)
	}
	// The phases are sampled on a grid, which shifts the mean by up to 39 ms (half a step of each
	// phase).
	if mean := sum / (steps * steps); mean < 8520*time.Millisecond || mean > 8605*time.Millisecond {
		t.Errorf("fenced %s after the death in the mean, expected 8.56 s", mean)
	}
}

// An election task stops after 1000 elections and asks to be run again.
func TestElectionTasksAreBounded(t *testing.T) {
	partitions := make([]PartitionInfo, 1500)
	for i := range partitions {
		partitions[i] = PartitionInfo{Replicas: []kafka.BrokerID{1, 2}, MinInsyncReplicas: 1, UncleanElection: i%2 == 0}
	}
	c := New(testConfig(false), 2, partitions)
	c.Heartbeat(0, HeartbeatRequest{Broker: 1, Epoch: 1, WantFence: true}, nil)
	_, out := c.Heartbeat(0, HeartbeatRequest{Broker: 1, Epoch: 1, MetadataOffset: c.MetadataOffset()}, nil)
	if len(out) != 1 {
		t.Fatalf("unfencing changed %d things", len(out))
	}
	for p := range partitions {
		state := c.Partition(kafka.PartitionID(p))
		c.AlterPartition(AlterRequest{
			Broker: 2, BrokerEpoch: 2, Partition: kafka.PartitionID(p),
			LeaderEpoch: state.LeaderEpoch, PartitionEpoch: state.PartitionEpoch, NewISR: 0b11,
		}, nil)
	}
	for run, want := range []struct {
		elections int
		again     bool
	}{{1000, true}, {500, false}, {0, false}} {
		again, out := c.ElectPreferred(nil)
		if len(out) != want.elections || again != want.again {
			t.Errorf("run %d: %d elections, again %t", run, len(out), again)
		}
	}
	// Remove broker 2 from the ISRs, then fence broker 1. Half of the partitions elect broker 2
	// immediately, and the other half only once unclean elections are enabled.
	for p := range partitions {
		state := c.Partition(kafka.PartitionID(p))
		c.AlterPartition(AlterRequest{
			Broker: 1, BrokerEpoch: 1, Partition: kafka.PartitionID(p),
			LeaderEpoch: state.LeaderEpoch, PartitionEpoch: state.PartitionEpoch, NewISR: 0b01,
		}, nil)
	}
	c.Heartbeat(0, HeartbeatRequest{Broker: 1, Epoch: 1, WantFence: true}, nil)
	if again, out := c.ElectUnclean(nil); len(out) != 0 || again {
		t.Errorf("%d unclean elections that no topic allows", len(out))
	}
	c.SetTopicConfig(PartitionRange{0, 1500}, TopicConfig{1, true}, nil)
	if again, out := c.ElectUnclean(nil); len(out) != 750 || again {
		t.Errorf("%d unclean elections, again %t", len(out), again)
	}
}

// controllerFuzzer drives a controller with random inputs and checks the invariants after each one.
type controllerFuzzer struct {
	t                  *testing.T
	random             *rand.Rand
	c                  *Controller
	elrEnabled         bool
	now                sim.Time
	leaderByEpoch      []map[kafka.LeaderEpoch]kafka.ReplicaIndex // per partition, the leader seen in each leader epoch
	replayedPartitions []kafka.PartitionState                     // partition states rebuilt from the change records
	fenced             []bool                                     // fencing states rebuilt from the change records
}

func (s *controllerFuzzer) step() {
	s.t.Helper()
	s.now = s.now.Add(time.Duration(s.random.IntN(3000)) * time.Millisecond)
	b := kafka.BrokerID(1 + s.random.IntN(len(s.c.brokers)))
	before := s.c.MetadataOffset()
	var out []kafka.Change
	records := true
	switch s.random.IntN(12) {
	case 0, 1, 2, 3:
		epoch := s.c.Broker(b).Epoch
		if s.random.IntN(20) == 0 {
			epoch--
		}
		_, out = s.c.Heartbeat(s.now, HeartbeatRequest{
			Broker: b, Epoch: epoch, MetadataOffset: s.c.MetadataOffset() - int64(s.random.IntN(4)),
			WantFence: s.random.IntN(8) == 0,
			// A broker never cancels a controlled shutdown.
			WantShutdown: s.c.Broker(b).InControlledShutdown || s.random.IntN(8) == 0,
		}, nil)
	case 4:
		_, out = s.c.FenceStale(s.now, nil)
	case 5:
		_, out = s.c.Register(s.now, RegisterRequest{
			Broker: b, Incarnation: int32(s.c.MetadataOffset()), CleanShutdown: s.random.IntN(2) == 0, PreviousEpoch: s.c.Broker(b).Epoch, EmptyDirectory: s.random.IntN(4) == 0,
		}, nil)
	case 6, 7, 8:
		out = s.alterPartition()
	case 9:
		_, out = s.c.ElectPreferred(nil)
	case 10:
		if s.random.IntN(2) == 0 {
			_, out = s.c.ElectUnclean(nil)
		} else {
			_, out = s.c.AssignDirectory(b, s.c.Broker(b).Epoch, nil)
		}
	case 11:
		if s.random.IntN(4) == 0 {
			s.c.Activate(s.now)
		} else if s.random.IntN(4) == 0 {
			records = false // one ClearElrRecord produces several changes
			first := kafka.PartitionID(s.random.IntN(len(s.replayedPartitions)))
			out = s.c.SetTopicConfig(PartitionRange{first, first + 1}, TopicConfig{1 + s.random.IntN(4), s.random.IntN(2) == 0}, nil)
		}
	}
	if records && s.c.MetadataOffset() != before+int64(len(out)) {
		s.t.Fatalf("%d changes moved the metadata offset by %d", len(out), s.c.MetadataOffset()-before)
	}
	s.replay(out)
	s.checkInvariants()
}

// alterPartition sends a plausible leader request: a random ISR that contains the leader.
func (s *controllerFuzzer) alterPartition() []kafka.Change {
	p := kafka.PartitionID(s.random.IntN(len(s.replayedPartitions)))
	state, replicas := s.c.Partition(p), s.c.assignments[p]
	if state.Leader == kafka.NoReplica {
		return nil
	}
	leader := replicas[state.Leader]
	result, out := s.c.AlterPartition(AlterRequest{
		Broker: leader, BrokerEpoch: s.c.Broker(leader).Epoch, Partition: p,
		LeaderEpoch: state.LeaderEpoch, PartitionEpoch: state.PartitionEpoch,
		NewISR: (kafka.ReplicaSet(s.random.Uint32()) & kafka.AllReplicas(len(replicas))).With(state.Leader),
	}, nil)
	if result.Error == AlterOK && result.State != s.c.Partition(p) {
		s.t.Fatalf("granted %+v, but the partition is %+v", result.State, s.c.Partition(p))
	}
	return out
}

// replay applies the changes as a broker would, and checks each one against the previous state.
func (s *controllerFuzzer) replay(out []kafka.Change) {
	s.t.Helper()
	for _, change := range out {
		switch change.Kind {
		case kafka.PartitionChanged:
			old, next := s.replayedPartitions[change.Partition], change.State
			if next.PartitionEpoch != old.PartitionEpoch+1 {
				s.t.Fatalf("partition epoch %d after %d", next.PartitionEpoch, old.PartitionEpoch)
			}
			if bumped := next.LeaderEpoch == old.LeaderEpoch+1; bumped != (next.Leader != old.Leader) || !bumped && next.LeaderEpoch != old.LeaderEpoch {
				s.t.Fatalf("leader %d in epoch %d after %d in %d", next.Leader, next.LeaderEpoch, old.Leader, old.LeaderEpoch)
			}
			if elected := next.Leader != old.Leader && next.Leader != kafka.NoReplica; elected != (change.Election != kafka.NoElection) {
				s.t.Fatalf("election %d from %+v to %+v", change.Election, old, next)
			}
			unclean := change.Election == kafka.UncleanElection || change.Election == kafka.LastKnownLeaderElection
			if unclean == (old.ISR|old.ELR).Has(next.Leader) && change.Election != kafka.NoElection {
				s.t.Fatalf("election %d from %+v to %+v", change.Election, old, next)
			}
			s.replayedPartitions[change.Partition] = next
		case kafka.BrokerRegistered, kafka.BrokerFenced:
			s.fenced[change.Broker-1] = true
		case kafka.BrokerUnfenced:
			s.fenced[change.Broker-1] = false
		case kafka.BrokerInControlledShutdown, kafka.MinISRChanged:
		}
	}
}

func (s *controllerFuzzer) checkInvariants() {
	s.t.Helper()
	leads := make([]int32, len(s.c.brokers))
	for i := range s.replayedPartitions {
		p := kafka.PartitionID(i)
		state, replicas := s.c.Partition(p), s.c.assignments[p]
		if state != s.replayedPartitions[i] {
			s.t.Fatalf("partition %d is %+v, its changes say %+v", p, state, s.replayedPartitions[i])
		}
		if (state.ISR|state.ELR)&^kafka.AllReplicas(len(replicas)) != 0 || state.ISR&state.ELR != 0 {
			s.t.Fatalf("ISR and ELR of %+v", state)
		}
		if !s.elrEnabled && (state.ELR != 0 || state.LastKnownLeader != kafka.NoReplica || state.ISR == 0) {
			s.t.Fatalf("without the ELR feature: %+v", state)
		}
		if s.c.leaderless[i>>6]>>(i&63)&1 != 0 != (state.Leader == kafka.NoReplica) ||
			s.c.imbalanced[i>>6]>>(i&63)&1 != 0 != (state.Leader != 0) {
			s.t.Fatalf("indexes of %+v", state)
		}
		if state.Leader == kafka.NoReplica {
			continue
		}
		leader := s.c.broker(replicas[state.Leader])
		leads[replicas[state.Leader]-1]++
		if !state.ISR.Has(state.Leader) || !leader.isActive() || state.LastKnownLeader != kafka.NoReplica {
			s.t.Fatalf("leader of %+v is %+v", state, *leader)
		}
		if before, known := s.leaderByEpoch[i][state.LeaderEpoch]; known && before != state.Leader {
			s.t.Fatalf("%d and %d lead partition %d in epoch %d", before, state.Leader, p, state.LeaderEpoch)
		}
		s.leaderByEpoch[i][state.LeaderEpoch] = state.Leader
		for r, b := range replicas {
			if state.ISR.Has(kafka.ReplicaIndex(r)) && !s.c.broker(b).isActive() {
				s.t.Fatalf("broker %d is in the ISR of %+v", b, state)
			}
		}
	}
	for i := range s.c.brokers {
		if leads[i] != s.c.brokers[i].leaderCount || s.c.brokers[i].Fenced != s.fenced[i] {
			s.t.Fatalf("broker %d leads %d: %+v", i+1, leads[i], s.c.brokers[i])
		}
	}
}

// These invariants hold for any input: each epoch has at most one leader; the leader is alive and
// in the ISR; the ISR holds only live replicas while there is a leader; epochs advance by one; ISR
// and ELR are disjoint; with ELR disabled the ELR is empty and the ISR is not; and replaying the
// change records reproduces the full state.
func TestControllerInvariants(t *testing.T) {
	for seed := range uint64(60) {
		s := &controllerFuzzer{t: t, random: rand.New(rand.NewPCG(seed, 1)), elrEnabled: seed%2 == 0}
		brokers := 3 + s.random.IntN(3)
		partitions := make([]PartitionInfo, 1+s.random.IntN(70))
		for i := range partitions {
			for _, b := range s.random.Perm(brokers)[:1+s.random.IntN(brokers)] {
				partitions[i].Replicas = append(partitions[i].Replicas, kafka.BrokerID(b+1))
			}
			partitions[i].MinInsyncReplicas = 1 + s.random.IntN(3)
			partitions[i].UncleanElection = s.random.IntN(3) == 0
			s.leaderByEpoch = append(s.leaderByEpoch, map[kafka.LeaderEpoch]kafka.ReplicaIndex{})
		}
		s.c = New(testConfig(s.elrEnabled), brokers, partitions)
		s.replayedPartitions = append(s.replayedPartitions, s.c.partitions...)
		s.fenced = make([]bool, brokers)
		for range 500 {
			s.step()
		}
	}
}

// In steady state the controller allocates nothing, given an output slice with enough capacity.
func TestControllerAllocations(t *testing.T) {
	c := New(testConfig(true), 3, []PartitionInfo{{Replicas: []kafka.BrokerID{1, 2, 3}, MinInsyncReplicas: 2}})
	out := make([]kafka.Change, 0, 16)
	now := sim.Time(0)
	if n := testing.AllocsPerRun(100, func() {
		now = now.Add(time.Second)
		_, out = c.Heartbeat(now, HeartbeatRequest{Broker: 1, Epoch: 1, WantFence: true}, out[:0])
		_, out = c.Heartbeat(now, HeartbeatRequest{Broker: 1, Epoch: 1, MetadataOffset: c.MetadataOffset()}, out[:0])
		_, out = c.FenceStale(now, out[:0])
		_, out = c.ElectPreferred(out[:0])
	}); n != 0 {
		t.Errorf("%v allocations", n)
	}
}
