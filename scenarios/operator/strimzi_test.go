package operator

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"
)

func TestPartitionBlocksRestartAtOrBelowMinISR(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		replicas, isr, minISR int
		inISR, want           bool
	}{
		{3, 3, 2, true, false},
		// An under-replicated partition does not block a restart while its ISR is above min.insync.replicas.
		{3, 2, 1, true, false},
		{3, 2, 2, true, true},
		{3, 2, 2, false, false},
		// Below min.insync.replicas, even an out-of-sync broker is not restarted, as it may be the first to catch up.
		{3, 1, 2, false, true},
		{2, 2, 2, true, false},
		{1, 0, 1, false, false},
	} {
		if got := PartitionBlocksRestart(c.replicas, c.isr, c.minISR, c.inISR); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}

// A fakeStrimziCluster is a fake cluster of four brokers. A restarted broker is serving again after 10
// s.
type fakeStrimziCluster struct {
	controllerVoterIDs          []int
	activeControllerID          int
	downUntilByBroker           [4]time.Duration
	restartBlockedUntilByBroker [4]time.Duration
}

// runRollingRestart runs a rolling restart and returns when the operator stops each broker.
func (c fakeStrimziCluster) runRollingRestart() (steps []string) {
	o := New(Config{Strimzi: true, ReplaceAfter: math.MaxInt64, MostBroken: 4}, 4)
	o.RequestRollingRestart(RollingRestart{BrokerIDs: []int{1, 2, 3, 4}})
	for now := time.Duration(0); now < 20*time.Minute; now += PollInterval {
		s := &ClusterState{
			BrokerStates:              make([]BrokerState, 4),
			RestartBlockedPerBroker:   make([]bool, 4),
			ControllerVoterIDs:        c.controllerVoterIDs,
			ActiveControllerID:        c.activeControllerID,
			UnderReplicatedPartitions: 1,
		}
		for b := range s.BrokerStates {
			s.RestartBlockedPerBroker[b] = now < c.restartBlockedUntilByBroker[b]
			if now < c.downUntilByBroker[b] {
				s.BrokerStates[b] = Down
			}
		}
		if a := o.Reconcile(now, s); a.Kind == StopBroker {
			c.downUntilByBroker[a.TargetID-1] = now + 10*time.Second
			steps = append(steps, fmt.Sprint(a.TargetID, " at ", now))
		}
	}
	return steps
}

func TestStrimziRestartOrder(t *testing.T) {
	t.Parallel()
	type until = [4]time.Duration
	for name, c := range map[string]struct {
		cluster fakeStrimziCluster
		want    []string
	}{
		"ignores under-replication": {fakeStrimziCluster{}, []string{"1 at 0s", "2 at 10s", "3 at 20s", "4 at 30s"}},
		"skips a blocked broker": {
			fakeStrimziCluster{restartBlockedUntilByBroker: until{1: 15 * time.Second}},
			[]string{"1 at 0s", "3 at 10s", "4 at 20s", "2 at 30s"},
		},
		// Retries happen 0.25 s, 0.75 s, ... 15.75 s and 31.75 s after the first attempt.
		"backs off": {
			fakeStrimziCluster{restartBlockedUntilByBroker: until{3: 50 * time.Second}},
			[]string{"1 at 0s", "2 at 10s", "3 at 20s", "4 at 1m1.75s"},
		},
		// Broker 4 is still blocked at its tenth and last restart attempt (30 s + 127.75 s), so it
		// is restarted by the periodic reconciliation at 4 minutes.
		"waits for the next reconciliation": {
			fakeStrimziCluster{restartBlockedUntilByBroker: until{3: 3 * time.Minute}},
			[]string{"1 at 0s", "2 at 10s", "3 at 20s", "4 at 4m0s"},
		},
		"gives up on two brokers": {
			fakeStrimziCluster{restartBlockedUntilByBroker: until{2: 3 * time.Minute, 3: 3 * time.Minute}},
			[]string{"1 at 0s", "2 at 10s", "3 at 4m0s", "4 at 4m10s"},
		},
		"unready first": {
			fakeStrimziCluster{downUntilByBroker: until{2: time.Minute}},
			[]string{"3 at 1m0s", "1 at 1m10s", "2 at 1m20s", "4 at 1m30s"},
		},
		"readiness timeout": {
			fakeStrimziCluster{downUntilByBroker: until{2: 7 * time.Minute}},
			[]string{"1 at 5m0s", "2 at 5m10s", "4 at 5m20s", "3 at 7m0s"},
		},
		"controllers first, active last": {
			fakeStrimziCluster{controllerVoterIDs: []int{2, 3, 4}, activeControllerID: 2},
			[]string{"3 at 0s", "4 at 10s", "2 at 20s", "1 at 30s"},
		},
		"keeps the quorum": {
			fakeStrimziCluster{
				controllerVoterIDs: []int{1, 2, 3}, activeControllerID: 1, downUntilByBroker: until{2: 7 * time.Minute},
			},
			[]string{"3 at 7m0s", "2 at 7m10s", "1 at 7m20s", "4 at 7m30s"},
		},
	} {
		if got := c.cluster.runRollingRestart(); !slices.Equal(got, c.want) {
			t.Errorf("%s: stops %q, want %q", name, got, c.want)
		}
	}
}
