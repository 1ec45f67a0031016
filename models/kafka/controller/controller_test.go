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
	return Config{SessionTimeout: 9 * time.Second, ELREnabled: elr, Version: scenario.V43}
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
	c.brokers[0].Fenced = true
	c.brokers[4].Fenced = true
	c.brokers[5].controlledShutdownOffset = 99
	for _, step := range []struct {
		broker      kafka.BrokerID
		leaderCount int32
		request     HeartbeatRequest
		want        controlState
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
		broker.leaderCount = step.leaderCount
		if got := c.nextControlState(broker.controlState(), broker, step.request); got != step.want {
			t.Errorf("broker %d leading %d, %+v: state %d, want %d",
				step.broker, step.leaderCount, step.request, got, step.want)
		}
	}
	c.brokers[1].Fenced = true // fence the slowest broker, so the lowest active offset becomes 100
	leaving := c.broker(6)
	for leaderCount, want := range []controlState{stateShutdownNow, stateControlledShutdown} {
		leaving.leaderCount = int32(leaderCount)
		got := c.nextControlState(leaving.controlState(), leaving, HeartbeatRequest{WantShutdown: true})
		if got != want {
			t.Errorf("leading %d: state %d, want %d", leaderCount, got, want)
		}
	}
}

// A broker is fenced 7.0 to 10.1 s after it dies. The delay is the 9 s session timeout, minus the
// age of the last heartbeat (0 to 2 s), plus the wait for the next check of expired sessions (0 to
// 1.125 s).
func TestDeadBrokerIsFenced7To10SecondsAfterCrash(t *testing.T) {
	const steps = 40
	heartbeat := 2 * time.Second
	check := StaleBrokerCheckPeriod(9 * time.Second)
	if check != 1125*time.Millisecond {
		t.Fatalf("the check runs every %s", check)
	}
	shortest := time.Hour
	longest := time.Duration(0)
	sum := time.Duration(0)
	for i := range steps {
		for j := range steps {
			age := heartbeat * time.Duration(i) / steps // age of the last heartbeat when the broker dies
			died := sim.Time(0).Add(age)
			c := New(testConfig(false), 2, []PartitionInfo{{Replicas: []kafka.BrokerID{1, 2}, MinInsyncReplicas: 1}})
			at := sim.Time(0).Add(check * time.Duration(j) / steps)
			for {
				c.Heartbeat(at, HeartbeatRequest{Broker: 2, Epoch: 2}, nil)
				if fenced, _ := c.FenceOneStaleBroker(at, nil); fenced != kafka.NoBroker {
					break
				}
				at = at.Add(check)
			}
			took := at.Sub(died)
			shortest = min(shortest, took)
			longest = max(longest, took)
			sum += took
		}
	}
	if shortest < 7*time.Second || longest > 10125*time.Millisecond {
		t.Errorf("fenced %s to %s after the death", shortest, longest)
	}
	// The test samples the heartbeat age and the check time on a grid, which shifts the mean by up
	// to 39 ms (half a grid step of each).
	if mean := sum / (steps * steps); mean < 8520*time.Millisecond || mean > 8605*time.Millisecond {
		t.Errorf("fenced %s after the death in the mean, expected 8.56 s", mean)
	}
}

// An election task stops after 1000 elections and asks to be run again.
func TestElectionTasksStopAfter1000Elections(t *testing.T) {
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
		c.AlterPartition(AlterPartitionRequest{
			Broker: 2, BrokerEpoch: 2, Partition: kafka.PartitionID(p),
			LeaderEpoch: state.LeaderEpoch, PartitionEpoch: state.PartitionEpoch, NewISR: 0b11,
		}, nil)
	}
	for run, want := range []struct {
		elections      int
		shouldRunAgain bool
	}{{1000, true}, {500, false}, {0, false}} {
		shouldRunAgain, out := c.ElectPreferredLeaders(nil)
		if len(out) != want.elections || shouldRunAgain != want.shouldRunAgain {
			t.Errorf("run %d: %d elections, again %t", run, len(out), shouldRunAgain)
		}
	}
	// Remove broker 2 from the ISRs, then fence broker 1. Half of the partitions elect broker 2
	// immediately, and the other half only once unclean elections are enabled.
	for p := range partitions {
		state := c.Partition(kafka.PartitionID(p))
		c.AlterPartition(AlterPartitionRequest{
			Broker: 1, BrokerEpoch: 1, Partition: kafka.PartitionID(p),
			LeaderEpoch: state.LeaderEpoch, PartitionEpoch: state.PartitionEpoch, NewISR: 0b01,
		}, nil)
	}
	c.Heartbeat(0, HeartbeatRequest{Broker: 1, Epoch: 1, WantFence: true}, nil)
	if shouldRunAgain, out := c.ElectUncleanLeaders(nil); len(out) != 0 || shouldRunAgain {
		t.Errorf("%d unclean elections that no topic allows", len(out))
	}
	c.SetTopicConfig(PartitionRange{0, 1500}, TopicConfig{1, true}, nil)
	if shouldRunAgain, out := c.ElectUncleanLeaders(nil); len(out) != 750 || shouldRunAgain {
		t.Errorf("%d unclean elections, again %t", len(out), shouldRunAgain)
	}
}

// controllerFuzzer drives a controller with random inputs and checks the invariants after each one.
type controllerFuzzer struct {
	t                  *testing.T
	random             *rand.Rand
	controller         *Controller
	elrEnabled         bool
	now                sim.Time
	leaderByEpoch      []map[kafka.LeaderEpoch]kafka.ReplicaIndex // per partition, the leader seen in each leader epoch
	replayedPartitions []kafka.PartitionState                     // partition states rebuilt from the change records
	isFencedByBroker   []bool                                     // fencing states rebuilt from the change records
}

func (f *controllerFuzzer) applyRandomInput() {
	f.t.Helper()
	f.now = f.now.Add(time.Duration(f.random.IntN(3000)) * time.Millisecond)
	b := kafka.BrokerID(1 + f.random.IntN(len(f.controller.brokers)))
	before := f.controller.MetadataOffset()
	var out []kafka.MetadataChange
	records := true
	switch f.random.IntN(12) {
	case 0, 1, 2, 3:
		epoch := f.controller.Broker(b).Epoch
		if f.random.IntN(20) == 0 {
			epoch--
		}
		_, out = f.controller.Heartbeat(f.now, HeartbeatRequest{
			Broker: b, Epoch: epoch, MetadataOffset: f.controller.MetadataOffset() - int64(f.random.IntN(4)),
			WantFence: f.random.IntN(8) == 0,
			// Keep requesting shutdown once it has begun, because a real broker never cancels a
			// controlled shutdown.
			WantShutdown: f.controller.Broker(b).InControlledShutdown || f.random.IntN(8) == 0,
		}, nil)
	case 4:
		_, out = f.controller.FenceOneStaleBroker(f.now, nil)
	case 5:
		_, out = f.controller.Register(f.now, RegisterRequest{
			Broker:               b,
			Incarnation:          int32(f.controller.MetadataOffset()),
			CleanShutdown:        f.random.IntN(2) == 0,
			PreviousEpoch:        f.controller.Broker(b).Epoch,
			HasEmptyLogDirectory: f.random.IntN(4) == 0,
		}, nil)
	case 6, 7, 8:
		out = f.alterPartition()
	case 9:
		_, out = f.controller.ElectPreferredLeaders(nil)
	case 10:
		if f.random.IntN(2) == 0 {
			_, out = f.controller.ElectUncleanLeaders(nil)
		} else {
			_, out = f.controller.AssignDirectory(b, f.controller.Broker(b).Epoch, nil)
		}
	case 11:
		if f.random.IntN(4) == 0 {
			f.controller.Activate(f.now)
		} else if f.random.IntN(4) == 0 {
			records = false // Skip the metadata offset check, because one ClearElrRecord produces several changes.
			first := kafka.PartitionID(f.random.IntN(len(f.replayedPartitions)))
			out = f.controller.SetTopicConfig(PartitionRange{first, first + 1},
				TopicConfig{1 + f.random.IntN(4), f.random.IntN(2) == 0}, nil)
		}
	}
	if records && f.controller.MetadataOffset() != before+int64(len(out)) {
		f.t.Fatalf("%d changes moved the metadata offset by %d", len(out), f.controller.MetadataOffset()-before)
	}
	f.replayChanges(out)
	f.checkInvariants()
}

// alterPartition sends a plausible leader request: a random ISR that contains the leader.
func (f *controllerFuzzer) alterPartition() []kafka.MetadataChange {
	p := kafka.PartitionID(f.random.IntN(len(f.replayedPartitions)))
	state := f.controller.Partition(p)
	replicas := f.controller.assignments[p]
	if state.Leader == kafka.NoReplica {
		return nil
	}
	leader := replicas[state.Leader]
	result, out := f.controller.AlterPartition(AlterPartitionRequest{
		Broker: leader, BrokerEpoch: f.controller.Broker(leader).Epoch, Partition: p,
		LeaderEpoch: state.LeaderEpoch, PartitionEpoch: state.PartitionEpoch,
		NewISR: (kafka.ReplicaSet(f.random.Uint32()) & kafka.AllReplicas(len(replicas))).With(state.Leader),
	}, nil)
	if result.Error == AlterOK && result.State != f.controller.Partition(p) {
		f.t.Fatalf("granted %+v, but the partition is %+v", result.State, f.controller.Partition(p))
	}
	return out
}

// replayChanges applies the changes as a broker would, and checks each one against the previous state.
func (f *controllerFuzzer) replayChanges(out []kafka.MetadataChange) {
	f.t.Helper()
	for _, change := range out {
		switch change.Kind {
		case kafka.PartitionChanged:
			old := f.replayedPartitions[change.Partition]
			next := change.State
			if next.PartitionEpoch != old.PartitionEpoch+1 {
				f.t.Fatalf("partition epoch %d after %d", next.PartitionEpoch, old.PartitionEpoch)
			}
			bumped := next.LeaderEpoch == old.LeaderEpoch+1
			if bumped != (next.Leader != old.Leader) || (!bumped && next.LeaderEpoch != old.LeaderEpoch) {
				f.t.Fatalf("leader %d in epoch %d after %d in %d",
					next.Leader, next.LeaderEpoch, old.Leader, old.LeaderEpoch)
			}
			elected := next.Leader != old.Leader && next.Leader != kafka.NoReplica
			if elected != (change.Election != kafka.NoElection) {
				f.t.Fatalf("election %d from %+v to %+v", change.Election, old, next)
			}
			unclean := change.Election == kafka.UncleanElection || change.Election == kafka.LastKnownLeaderElection
			if unclean == (old.ISR|old.ELR).Has(next.Leader) && change.Election != kafka.NoElection {
				f.t.Fatalf("election %d from %+v to %+v", change.Election, old, next)
			}
			f.replayedPartitions[change.Partition] = next
		case kafka.BrokerRegistered, kafka.BrokerFenced:
			f.isFencedByBroker[change.Broker-1] = true
		case kafka.BrokerUnfenced:
			f.isFencedByBroker[change.Broker-1] = false
		case kafka.BrokerInControlledShutdown, kafka.MinISRChanged:
		}
	}
}

func (f *controllerFuzzer) checkInvariants() {
	f.t.Helper()
	leaderCounts := make([]int32, len(f.controller.brokers))
	for i := range f.replayedPartitions {
		p := kafka.PartitionID(i)
		state := f.controller.Partition(p)
		replicas := f.controller.assignments[p]
		if state != f.replayedPartitions[i] {
			f.t.Fatalf("partition %d is %+v, its changes say %+v", p, state, f.replayedPartitions[i])
		}
		if (state.ISR|state.ELR)&^kafka.AllReplicas(len(replicas)) != 0 || state.ISR&state.ELR != 0 {
			f.t.Fatalf("ISR and ELR of %+v", state)
		}
		if !f.elrEnabled && (state.ELR != 0 || state.LastKnownLeader != kafka.NoReplica || state.ISR == 0) {
			f.t.Fatalf("without the ELR feature: %+v", state)
		}
		if f.controller.leaderlessPartitions[i>>6]>>(i&63)&1 != 0 != (state.Leader == kafka.NoReplica) ||
			f.controller.imbalancedPartitions[i>>6]>>(i&63)&1 != 0 != (state.Leader != 0) {
			f.t.Fatalf("indexes of %+v", state)
		}
		if state.Leader == kafka.NoReplica {
			continue
		}
		leader := f.controller.broker(replicas[state.Leader])
		leaderCounts[replicas[state.Leader]-1]++
		if !state.ISR.Has(state.Leader) || !leader.isActive() || state.LastKnownLeader != kafka.NoReplica {
			f.t.Fatalf("leader of %+v is %+v", state, *leader)
		}
		if before, known := f.leaderByEpoch[i][state.LeaderEpoch]; known && before != state.Leader {
			f.t.Fatalf("%d and %d lead partition %d in epoch %d", before, state.Leader, p, state.LeaderEpoch)
		}
		f.leaderByEpoch[i][state.LeaderEpoch] = state.Leader
		for r, b := range replicas {
			if state.ISR.Has(kafka.ReplicaIndex(r)) && !f.controller.broker(b).isActive() {
				f.t.Fatalf("broker %d is in the ISR of %+v", b, state)
			}
		}
	}
	for i := range f.controller.brokers {
		if leaderCounts[i] != f.controller.brokers[i].leaderCount ||
			f.controller.brokers[i].Fenced != f.isFencedByBroker[i] {
			f.t.Fatalf("broker %d leads %d: %+v", i+1, leaderCounts[i], f.controller.brokers[i])
		}
	}
}

// These invariants hold for any input: each epoch has at most one leader; the leader is alive and
// in the ISR; the ISR holds only live replicas while there is a leader; epochs advance by one; ISR
// and ELR are disjoint; with ELR disabled the ELR is empty and the ISR is not; and replaying the
// change records reproduces the full state.
func TestControllerInvariants(t *testing.T) {
	for seed := range uint64(60) {
		f := &controllerFuzzer{t: t, random: rand.New(rand.NewPCG(seed, 1)), elrEnabled: seed%2 == 0}
		brokers := 3 + f.random.IntN(3)
		partitions := make([]PartitionInfo, 1+f.random.IntN(70))
		for i := range partitions {
			for _, b := range f.random.Perm(brokers)[:1+f.random.IntN(brokers)] {
				partitions[i].Replicas = append(partitions[i].Replicas, kafka.BrokerID(b+1))
			}
			partitions[i].MinInsyncReplicas = 1 + f.random.IntN(3)
			partitions[i].UncleanElection = f.random.IntN(3) == 0
			f.leaderByEpoch = append(f.leaderByEpoch, map[kafka.LeaderEpoch]kafka.ReplicaIndex{})
		}
		f.controller = New(testConfig(f.elrEnabled), brokers, partitions)
		f.replayedPartitions = append(f.replayedPartitions, f.controller.partitions...)
		f.isFencedByBroker = make([]bool, brokers)
		for range 500 {
			f.applyRandomInput()
		}
	}
}

// In steady state the controller allocates nothing, given an output slice with enough capacity.
func TestControllerDoesNotAllocateInSteadyState(t *testing.T) {
	c := New(testConfig(true), 3, []PartitionInfo{{Replicas: []kafka.BrokerID{1, 2, 3}, MinInsyncReplicas: 2}})
	out := make([]kafka.MetadataChange, 0, 16)
	now := sim.Time(0)
	n := testing.AllocsPerRun(100, func() {
		now = now.Add(time.Second)
		_, out = c.Heartbeat(now, HeartbeatRequest{Broker: 1, Epoch: 1, WantFence: true}, out[:0])
		_, out = c.Heartbeat(now, HeartbeatRequest{Broker: 1, Epoch: 1, MetadataOffset: c.MetadataOffset()}, out[:0])
		_, out = c.FenceOneStaleBroker(now, out[:0])
		_, out = c.ElectPreferredLeaders(out[:0])
	})
	if n != 0 {
		t.Errorf("%v allocations", n)
	}
}
