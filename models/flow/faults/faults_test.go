package faults_test

import (
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/flowtest"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim"
)

func resolve(t *testing.T, list string, overrides ...string) *faults.Stage {
	t.Helper()
	return flowtest.ResolveFaults(flowtest.ParseSpec(t, flowtest.ThreeBrokerScenario,
		append(overrides, "faults", list)...))
}

// TestTargetsDependOnEarlierFaults stops the leader of one partition twice, and then a broker that is down.
func TestTargetsDependOnEarlierFaults(t *testing.T) {
	t.Parallel()
	st := resolve(t, `[{at: 10 min, kind: broker_stop, target: leader of t-1, duration: 20 min},
		{at: 15 min, kind: broker_stop, target: leader of t-1, duration: 5 min},
		{at: 25 min, kind: broker_stop, target: broker 2, duration: 1 min}]`)
	var stopped []kafka.BrokerID
	for _, b := range st.BrokerFaults() {
		stopped = append(stopped, b.Brokers...)
	}
	if !slices.Equal(stopped, []kafka.BrokerID{2, 3}) {
		t.Errorf("brokers %v stop, want the preferred leader 2 and then its successor 3", stopped)
	}
	if w := st.Warnings(); len(w) != 1 || w[0].Kind != diag.FaultSkipped {
		t.Errorf("the warnings are %v, want one for the skipped fault", w)
	}
}

func TestRollingRestartWaitsForEachBroker(t *testing.T) {
	t.Parallel()
	st := resolve(t, "[{at: 10 min, kind: rolling_restart, target: each, pause: 1 min}]")
	steps := st.BrokerFaults()
	if len(steps) != 3 {
		t.Fatalf("the restart has %d steps, want 3", len(steps))
	}
	startup := st.Cluster.Broker(1).Hardware.CleanLoad.Median
	for i := 1; i < len(steps); i++ {
		if gap := steps[i].At.Sub(steps[i-1].RestartAt()); gap != startup+time.Minute {
			t.Errorf("step %d begins %v after the previous restart, want the startup time and the pause", i, gap)
		}
	}
}

// TestBrokerIsInSyncAfterItsSlowestPartition stops a broker for 5 min. It then waits 10 s for a controller.
func TestBrokerIsInSyncAfterItsSlowestPartition(t *testing.T) {
	t.Parallel()
	b := &resolve(t, "[{at: 10 min, kind: broker_stop, target: broker 1, duration: 5 min}]").BrokerFaults()[0]
	b.SetRegistrationWait(10 * time.Second)
	times := []faults.PartitionCatchUp{{Partition: 0, Duration: 2 * time.Minute}, {Partition: 2, Duration: time.Minute}}
	b.SetCatchUpTimes(times, true)
	for p, want := range []time.Duration{430 * time.Second, 300 * time.Second, 370 * time.Second} {
		if got := b.OutOfSyncTimeOfPartitions(int32(p), int32(p+1)); got != want {
			t.Errorf("partition %d is out of sync for %v, want %v", p, got, want)
		}
	}
	if got := b.OutOfSyncTime(); got != 430*time.Second {
		t.Errorf("the broker is out of sync for %v, want 7m10s", got)
	}
	b.SetCatchUpTimes(times, false)
	if b.InSyncAt() != sim.Never {
		t.Errorf("the broker is in sync at %v although its catch-up is not complete", b.InSyncAt())
	}
}

// TestCrashKillsOnlyRunningInstances crashes a producer three times. The second crash finds it down.
func TestCrashKillsOnlyRunningInstances(t *testing.T) {
	t.Parallel()
	st := resolve(t, `[{at: 10 min, kind: producer_crash, target: p, duration: 10 min},
		{at: 15 min, kind: producer_crash, target: p, duration: 1 min},
		{at: 30 min, kind: producer_crash, target: p}]`, "producers.p.instances", "4")
	crashes := st.CrashesOf(0)
	if len(crashes) != 2 || crashes[0].To != sim.Time(20*time.Minute) || len(crashes[1].Instances) != 4 {
		t.Errorf("the crashes are %+v, want one until 20 min and another of all four instances", crashes)
	}
	if w := st.CrashWarnings(); len(w) != 1 || w[0].Kind != diag.FaultSkipped {
		t.Errorf("the warnings are %v, want one for the skipped fault", w)
	}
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
		st := resolve(t, "[{at: 10 min, kind: partition, between: ["+c.sides+"], duration: "+c.duration+"}]")
		for _, b := range st.BrokerFaults() {
			fenced = append(fenced, b.Brokers...)
		}
		if !slices.Equal(fenced, c.fenced) {
			t.Errorf("%s for %s: brokers %v are fenced, want %v", c.sides, c.duration, fenced, c.fenced)
		}
	}
}

// TestActiveControllerFailsRepeatedly crashes the active controller three times. The second crash
// hits the successor and costs the quorum, so the third finds no target.
func TestActiveControllerFailsRepeatedly(t *testing.T) {
	t.Parallel()
	st := resolve(t, `[{at: 10 min, kind: controller_crash, target: active controller, duration: 30 min},
		{at: 20 min, kind: controller_crash, target: active controller},
		{at: 30 min, kind: controller_crash, target: active controller}]`)
	if len(st.ControllerOutages()) != 2 || len(st.Warnings()) != 2 {
		t.Fatalf("outages %+v with warnings %q, want two of each", st.ControllerOutages(), st.Warnings())
	}
	at := st.QuorumOf(0).NextActiveTime(sim.Time(20 * time.Minute)).Sub(0)
	if at < 40*time.Minute || at > 41*time.Minute {
		t.Errorf("a controller is active again at %v, want just after 40 min", at)
	}
}
