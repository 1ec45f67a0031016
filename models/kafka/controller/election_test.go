package controller

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/kafka"
)

// These cases are ported from Kafka (metadata/src/test/.../PartitionChangeBuilderTest.java) and
// keep its test names, with replica indexes in place of broker ids. Cases with reassignments are
// omitted, as are those that disable the last known leader, which a real cluster cannot do.
func TestPartitionChangeMatchesKafka(t *testing.T) {
	// foo is the FOO partition of Kafka's test: replicas on brokers 2, 1 and 3, with broker 1 as
	// leader and broker 3 down.
	foo := kafka.PartitionState{
		Leader: 1, LastKnownLeader: kafka.NoReplica, ISR: 0b111, LeaderEpoch: 100, PartitionEpoch: 200,
	}
	fooChange := partitionChange{acceptableLeaders: 0b011, targetISR: 0b111, minISR: 2}
	// baz is the BAZ partition of Kafka's test: replicas on brokers 2, 1 and 3, all up, with
	// brokers 1 and 3 in the ISR and broker 3 as leader.
	baz := kafka.PartitionState{
		Leader: 2, LastKnownLeader: kafka.NoReplica, ISR: 0b110, LeaderEpoch: 100, PartitionEpoch: 200,
	}
	bazChange := partitionChange{acceptableLeaders: 0b111, targetISR: 0b110, minISR: 2}
	offline := kafka.PartitionState{
		Leader: kafka.NoReplica, LastKnownLeader: kafka.NoReplica, ISR: 0b100, LeaderEpoch: 100, PartitionEpoch: 200,
	}
	offlineELR := kafka.PartitionState{
		Leader: kafka.NoReplica, LastKnownLeader: 0, ELR: 0b100, LeaderEpoch: 100, PartitionEpoch: 200,
	}
	four := kafka.PartitionState{
		Leader: 0, LastKnownLeader: kafka.NoReplica, ISR: 0b1111, LeaderEpoch: 100, PartitionEpoch: 200,
	}
	lastKnown := kafka.PartitionState{
		Leader: kafka.NoReplica, LastKnownLeader: 0, LeaderEpoch: 100, PartitionEpoch: 200,
	}

	type expected struct {
		state kafka.PartitionState
		kind  kafka.ElectionKind
	}
	after := func(s kafka.PartitionState, change func(*kafka.PartitionState)) kafka.PartitionState {
		s.PartitionEpoch++
		change(&s)
		return s
	}
	newLeader := func(by kafka.ReplicaIndex, isr kafka.ReplicaSet) func(*kafka.PartitionState) {
		return func(s *kafka.PartitionState) {
			s.Leader = by
			s.ISR = isr
			s.LeaderEpoch++
		}
	}
	with := func(change partitionChange, edit func(*partitionChange)) partitionChange {
		edit(&change)
		return change
	}
	for name, c := range map[string]struct {
		old    kafka.PartitionState
		change partitionChange
		want   expected
	}{
		"testElectLeader, preferred": {
			foo, with(fooChange, func(c *partitionChange) { c.mode = electPreferred }),
			expected{after(foo, newLeader(0, 0b111)), kafka.PreferredElection},
		},
		"testNoChange": {foo, fooChange, expected{foo, kafka.NoElection}},
		"testNoChange, unclean": {
			foo, with(fooChange, func(c *partitionChange) { c.mode = electUnclean }), expected{foo, kafka.NoElection},
		},
		"testElectLeader, preferred one not in the ISR": {
			baz, with(bazChange, func(c *partitionChange) { c.mode = electPreferred }), expected{baz, kafka.NoElection},
		},
		"testElectLeader, ISR left to a dead replica": {
			foo, with(fooChange, func(c *partitionChange) { c.targetISR = 0b100 }),
			expected{after(foo, newLeader(kafka.NoReplica, 0b100)), kafka.NoElection},
		},
		"testIsrChangeDoesntBumpLeaderEpoch": {
			foo, with(fooChange, func(c *partitionChange) { c.targetISR = 0b011 }),
			expected{after(foo, func(s *kafka.PartitionState) { s.ISR = 0b011 }), kafka.NoElection},
		},
		"testIsrChangeAndLeaderChange": {
			foo, with(fooChange, func(c *partitionChange) { c.targetISR = 0b101 }),
			expected{after(foo, newLeader(0, 0b101)), kafka.CleanElection},
		},
		"testUncleanLeaderElection": {
			foo, with(fooChange, func(c *partitionChange) {
				c.targetISR = 0b100
				c.mode = electUnclean
			}),
			expected{after(after(foo, newLeader(0, 0b001)), func(s *kafka.PartitionState) {
				s.Recovering = true
				s.PartitionEpoch--
			}), kafka.UncleanElection},
		},
		"testUncleanLeaderElection, offline": {
			offline,
			partitionChange{acceptableLeaders: 0b010, targetISR: 0b100, minISR: 2, mode: electUnclean},
			expected{kafka.PartitionState{
				Leader:          1,
				LastKnownLeader: kafka.NoReplica,
				ISR:             0b010,
				Recovering:      true,
				LeaderEpoch:     101,
				PartitionEpoch:  201,
			}, kafka.UncleanElection},
		},
		"testUncleanLeaderElection, offline with ELR": {
			offlineELR,
			partitionChange{acceptableLeaders: 0b010, minISR: 2, mode: electUnclean, elrEnabled: true},
			expected{kafka.PartitionState{
				Leader:          1,
				LastKnownLeader: kafka.NoReplica,
				ISR:             0b010,
				Recovering:      true,
				LeaderEpoch:     101,
				PartitionEpoch:  201,
			}, kafka.UncleanElection},
		},
		"testEligibleLeaderReplicas_IsrShrinkBelowMinISR": {
			four,
			partitionChange{
				acceptableLeaders: 0b1011, targetISR: 0b0011, minISR: 3, mode: electPreferred, elrEnabled: true,
			},
			expected{after(four, func(s *kafka.PartitionState) {
				s.ISR = 0b0011
				s.ELR = 0b1100
			}), kafka.NoElection},
		},
		"testEligibleLeaderReplicas_IsrExpandAboveMinISR": {
			after(four, func(s *kafka.PartitionState) {
				s.ISR = 0b0011
				s.ELR = 0b0100
			}),
			partitionChange{
				acceptableLeaders: 0b1011, targetISR: 0b0111, minISR: 3, mode: electPreferred, elrEnabled: true,
			},
			expected{after(four, func(s *kafka.PartitionState) {
				s.ISR = 0b0111
				s.PartitionEpoch = 202
			}), kafka.NoElection},
		},
		"testEligibleLeaderReplicas_lastKnownElrShouldBePopulatedWhenNoLeader": {
			kafka.PartitionState{
				Leader:          0,
				LastKnownLeader: kafka.NoReplica,
				ISR:             0b001,
				ELR:             0b010,
				LeaderEpoch:     100,
				PartitionEpoch:  200,
			},
			partitionChange{targetISR: 0b001, minISR: 3, mode: electPreferred, elrEnabled: true},
			expected{kafka.PartitionState{
				Leader:          kafka.NoReplica,
				LastKnownLeader: 0,
				ISR:             0b001,
				ELR:             0b010,
				LeaderEpoch:     101,
				PartitionEpoch:  201,
			}, kafka.NoElection},
		},
		"testEligibleLeaderReplicas_ElrCanBeElected": {
			kafka.PartitionState{
				Leader:          0,
				LastKnownLeader: kafka.NoReplica,
				ISR:             0b0001,
				ELR:             0b0100,
				LeaderEpoch:     100,
				PartitionEpoch:  200,
			},
			partitionChange{acceptableLeaders: 0b1110, minISR: 3, mode: electPreferred, elrEnabled: true},
			expected{kafka.PartitionState{
				Leader:          2,
				LastKnownLeader: kafka.NoReplica,
				ISR:             0b0100,
				ELR:             0b0001,
				LeaderEpoch:     101,
				PartitionEpoch:  201,
			}, kafka.CleanElection},
		},
		"testEligibleLeaderReplicas_IsrCanShrinkToZero": {
			four,
			partitionChange{minISR: 3, mode: electPreferred, elrEnabled: true},
			expected{kafka.PartitionState{
				Leader: kafka.NoReplica, LastKnownLeader: 0, ELR: 0b1111, LeaderEpoch: 101, PartitionEpoch: 201,
			}, kafka.NoElection},
		},
		"testEligibleLeaderReplicas_IsrCanShrinkToZero, then an unclean shutdown": {
			kafka.PartitionState{
				Leader: kafka.NoReplica, LastKnownLeader: 0, ELR: 0b1111, LeaderEpoch: 101, PartitionEpoch: 201,
			},
			partitionChange{uncleanShutdownReplicas: 0b0010, minISR: 3, mode: electPreferred, elrEnabled: true},
			expected{kafka.PartitionState{
				Leader: kafka.NoReplica, LastKnownLeader: 0, ELR: 0b1101, LeaderEpoch: 101, PartitionEpoch: 202,
			}, kafka.NoElection},
		},
		"testEligibleLeaderReplicas_ElectLastKnownLeader": {
			lastKnown,
			partitionChange{acceptableLeaders: 0b1111, minISR: 3, mode: electPreferred, elrEnabled: true},
			expected{kafka.PartitionState{
				Leader:          0,
				LastKnownLeader: kafka.NoReplica,
				ISR:             0b0001,
				Recovering:      true,
				LeaderEpoch:     101,
				PartitionEpoch:  201,
			}, kafka.LastKnownLeaderElection},
		},
		"testEligibleLeaderReplicas_ElectLastKnownLeaderShouldFail": {
			after(lastKnown, func(s *kafka.PartitionState) { s.ELR = 0b0100 }),
			partitionChange{acceptableLeaders: 0b1011, minISR: 3, mode: electPreferred, elrEnabled: true},
			expected{after(lastKnown, func(s *kafka.PartitionState) { s.ELR = 0b0100 }), kafka.NoElection},
		},
		"testEligibleLeaderReplicas_NotEligibleLastKnownLeader, unclean": {
			lastKnown,
			partitionChange{minISR: 3, mode: electUnclean, elrEnabled: true},
			expected{lastKnown, kafka.NoElection},
		},
		"the same in 4.0": {
			lastKnown,
			partitionChange{minISR: 3, mode: electUnclean, elrEnabled: true, allowDeadLastKnownLeader: true},
			expected{kafka.PartitionState{
				Leader:          0,
				LastKnownLeader: kafka.NoReplica,
				ISR:             0b0001,
				Recovering:      true,
				LeaderEpoch:     101,
				PartitionEpoch:  201,
			}, kafka.LastKnownLeaderElection},
		},
	} {
		t.Run(name, func(t *testing.T) {
			state, kind := c.change.apply(c.old)
			if state != c.want.state || kind != c.want.kind {
				t.Errorf("got %+v (election %d), want %+v (election %d)", state, kind, c.want.state, c.want.kind)
			}
		})
	}
}

// This test ports testChangeInLeadershipDoesNotChangeRecoveryState: a recovering leader that goes
// down and comes back is still recovering.
func TestElectionPreservesRecoveryState(t *testing.T) {
	state := kafka.PartitionState{
		Leader:          0,
		LastKnownLeader: kafka.NoReplica,
		ISR:             0b001,
		Recovering:      true,
		LeaderEpoch:     100,
		PartitionEpoch:  200,
	}
	leaderDown := partitionChange{minISR: 2, recovering: true}
	state, _ = leaderDown.apply(state)
	if state.Leader != kafka.NoReplica || state.ISR != 0b001 || !state.Recovering {
		t.Errorf("after the leader has gone: %+v", state)
	}
	leaderUp := partitionChange{acceptableLeaders: 0b111, targetISR: 0b001, minISR: 2, recovering: true}
	state, kind := leaderUp.apply(state)
	if state.Leader != 0 || state.ISR != 0b001 || !state.Recovering || kind != kafka.CleanElection {
		t.Errorf("after it is back: %+v, election %d", state, kind)
	}
}
