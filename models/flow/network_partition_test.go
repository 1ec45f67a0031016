package flow

import (
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/flowtest"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

const threeBrokerScenario = `
scenario: outage
duration: 1 h
cluster: {brokers: 3, racks: 3, controllers: 3}
topics: [{name: t, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]}]
producers: [{name: p, topic: t, rate: 30 MB/s, record_size: 10 KB}]
`

// resolveOutages resolves the faults of threeBrokerScenario without sampling their impact.
func resolveOutages(t *testing.T, faults string) *simulation {
	t.Helper()
	sm := newSimulation(t.Context(), &New(flowtest.ParseSpec(t, threeBrokerScenario, "faults", faults)).precomputed, nil, 1)
	sm.resolveFaults()
	sm.faults.SimulateQuorums()
	return sm
}

// TestOnlyBrokersWithoutControllerAreFenced checks which brokers a network partition takes out of
// service.
func TestOnlyBrokersWithoutControllerAreFenced(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		sides, duration string
		fenced          []kafka.BrokerID
	}{
		{"[broker 1], [broker 2, broker 3]", "5 min", nil},
		{"[broker 1], [clients]", "5 min", nil},
		{"[broker 1], [active controller]", "5 min", []kafka.BrokerID{1}},
		{"[broker 1], [active controller]", "5 s", nil},
		{"[rack 1], [rack 2, rack 3]", "5 min", []kafka.BrokerID{1}},
	} {
		var fenced []kafka.BrokerID
		for _, b := range resolveOutages(t,
			"[{at: 10 min, kind: partition, between: ["+c.sides+"], duration: "+c.duration+"}]").faults.BrokerFaults() {
			fenced = append(fenced, b.Brokers...)
		}
		if !slices.Equal(fenced, c.fenced) {
			t.Errorf("%s for %s: brokers %v are fenced, want %v", c.sides, c.duration, fenced, c.fenced)
		}
	}
}

// TestFollowerCatchesUpAfterPartition cuts broker 1 off from the other brokers. It stops replicating
// partitions 1 and 2 and catches up on them afterwards. Partition 0, which it leads, accepts no
// writes in that time and has nothing to catch up on.
func TestFollowerCatchesUpAfterPartition(t *testing.T) {
	t.Parallel()
	sm := resolveOutages(t, "[{at: 10 min, kind: partition, between: [[broker 1], [broker 2, broker 3]], duration: 10 min}]")
	var partitions []int32
	for _, c := range sm.faults.NetworkPartitions()[0].CatchUp.PartitionCatchUps {
		partitions = append(partitions, c.Partition)
	}
	if !slices.Equal(partitions, []int32{1, 2}) {
		t.Errorf("partitions %v catch up, want 1 and 2", partitions)
	}
	intervals := sm.load.SteadyIntervals(nil)
	during := intervals[slices.IndexFunc(intervals, func(w load.SteadyInterval) bool { return w.To > sim.Time(15*time.Minute) })]
	if share := during.StreamSharesByBroker[0][0]; share.ReceivedAsFollower != 0 || share.ReceivedAsLeader == 0 {
		t.Errorf("broker 1 carries %+v during the partition, want only the traffic of a leader", share)
	}
}

// TestActiveControllerFailsRepeatedly crashes the active controller three times. The second crash
// hits the successor and costs the quorum, so the third finds no target.
func TestActiveControllerFailsRepeatedly(t *testing.T) {
	t.Parallel()
	sm := resolveOutages(t, `[{at: 10 min, kind: controller_crash, target: active controller, duration: 30 min},
		{at: 20 min, kind: controller_crash, target: active controller}, {at: 30 min, kind: controller_crash, target: active controller}]`)
	if len(sm.faults.ControllerOutages()) != 2 || len(sm.Warnings()) != 2 {
		t.Fatalf("outages %+v with warnings %q, want two of each", sm.faults.ControllerOutages(), sm.Warnings())
	}
	if at := sm.faults.QuorumOf(0).NextActiveTime(sim.Time(20 * time.Minute)).Sub(0); at < 40*time.Minute || at > 41*time.Minute {
		t.Errorf("a controller is active again at %v, want just after 40 min", at)
	}
}
