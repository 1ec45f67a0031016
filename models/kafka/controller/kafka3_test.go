package controller

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

func defaultCluster(v scenario.Version) *scenario.Cluster {
	return &scenario.Cluster{Version: v, Config: kafkaconfig.DefaultBrokerConfig()}
}

func TestKafka3FencesWhenTheSessionExpires(t *testing.T) {
	c := New(Config{SessionTimeout: 9 * time.Second, Version: scenario.V39}, 2, nil)
	c.Heartbeat(sim.Time(time.Second), HeartbeatRequest{Broker: 1, Epoch: 1}, nil)
	c.Heartbeat(sim.Time(2*time.Second), HeartbeatRequest{Broker: 2, Epoch: 2}, nil)
	at := c.NextStaleBrokerCheck(sim.Time(3*time.Second), false)
	fenced, _ := c.FenceOneStaleBroker(at, nil)
	if fenced != 1 || time.Duration(at).Round(time.Millisecond) != 10*time.Second {
		t.Errorf("the check at %v fences broker %d, want broker 1 at 10 s", at, fenced)
	}
}

func TestOnlyKafka3RegistersAtOnceAfterControlledShutdown(t *testing.T) {
	for version, isRejected := range map[scenario.Version]bool{scenario.V39: false, scenario.V40: true} {
		c := New(Config{SessionTimeout: 9 * time.Second, Version: version}, 2, nil)
		c.Heartbeat(0, HeartbeatRequest{Broker: 1, Epoch: 1, WantShutdown: true}, nil)
		if result, _ := c.Register(sim.Time(time.Second), RegisterRequest{Broker: 1, Incarnation: 1},
			nil); result.Rejected != isRejected {
			t.Errorf("%v: rejected is %t", version, result.Rejected)
		}
		result, _ := c.Register(sim.Time(time.Second), RegisterRequest{Broker: 2, Incarnation: 1}, nil)
		if !result.Rejected {
			t.Errorf("%v: a killed broker registers during its old session", version)
		}
	}
}

func TestKafka3HeartbeatRetriesBackOffUpToTheSessionTimeout(t *testing.T) {
	for failures, want := range map[int]time.Duration{
		0: 100 * time.Millisecond, 6: 6400 * time.Millisecond, 7: 9 * time.Second, 1000: 9 * time.Second,
	} {
		if got := HeartbeatRetryDelay(defaultCluster(scenario.V39), failures); got != want {
			t.Errorf("after %d failures the delay is %v, want %v", failures, got, want)
		}
	}
}

func TestReturningVoterDeposesLeaderOnlyWithoutPreVote(t *testing.T) {
	for _, c := range []struct {
		version scenario.Version
		cause   VoterDownCause
		outage  time.Duration
		want    QuorumChange
	}{
		{scenario.V39, VoterUnreachable, 5 * time.Second, QuorumElecting},
		{scenario.V39, VoterUnreachable, time.Second, QuorumUnchanged},
		{scenario.V39, VoterCrashed, 5 * time.Second, QuorumUnchanged},
		{scenario.V40, VoterUnreachable, 5 * time.Second, QuorumUnchanged},
	} {
		q := NewQuorum(NewQuorumConfig(defaultCluster(c.version)), []kafka.BrokerID{101, 102, 103})
		draws := &QuorumRandomDraws{}
		q.OnVoterDown(0, 103, c.cause, draws)
		if e := q.OnVoterUp(sim.Time(c.outage), 103, draws); e.Change != c.want || e.LeaderID == 103 {
			t.Errorf("%+v: %+v", c, e)
		}
	}
}
