package operator

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// runOperator runs an operator on three brokers for two minutes and returns descriptions of its
// actions, and the last entry of its log.
// A started broker is serving after 10 s and in sync after another 20 s. The brokers
// listed in downBrokers are down from the start and do not recover by themselves.
func runOperator(
	config Config,
	withRollingRestart, hasOfflinePartition bool,
	downBrokers ...int,
) (steps []string, last Entry) {
	const never = time.Duration(math.MaxInt64 / 2)
	o := New(config, 3)
	servingFrom := []time.Duration{-time.Hour, -time.Hour, -time.Hour}
	for _, b := range downBrokers {
		servingFrom[b-1] = never
	}
	if withRollingRestart {
		o.RequestRollingRestart(RollingRestart{BrokerIDs: []int{1, 2, 3}})
	}
	for now := time.Duration(0); now < 2*time.Minute; now += time.Second {
		s := &ClusterState{BrokerStates: make([]BrokerState, 3)}
		for b, at := range servingFrom {
			switch {
			case at == never:
				s.BrokerStates[b] = Down
			case now < at:
				s.BrokerStates[b] = Unready
			}
			if now < at+20*time.Second {
				s.UnderReplicatedPartitions = 1
				s.IsReplacementCatchingUp = s.IsReplacementCatchingUp || now >= at
			}
		}
		if hasOfflinePartition {
			s.OfflinePartitions = 1
		}
		switch a := o.Reconcile(now, s); a.Kind {
		case StopBroker:
			servingFrom[a.TargetID-1] = never
			steps = append(steps, fmt.Sprint(now, " stop ", a.TargetID))
		case StartBroker:
			servingFrom[a.TargetID-1] = now + 10*time.Second
		case ReplaceBroker:
			servingFrom[a.TargetID-1] = now + 10*time.Second
			steps = append(steps, fmt.Sprint(now, " replace ", a.TargetID))
		case FinishRollingRestart:
			steps = append(steps, fmt.Sprint(now, " done"))
		case Wait, ElectLeaders:
		}
	}
	return steps, o.Log[len(o.Log)-1]
}

func TestOperatorRestartAndReplacementSequences(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	waitForSync := Config{InSync: true, ReplaceAfter: math.MaxInt64, MostBroken: 1}
	fixedPause := Config{Pause: 5 * time.Second, ReplaceAfter: math.MaxInt64, MostBroken: 1}
	withReplacement := Config{InSync: true, ReplaceAfter: 15 * time.Second, MostBroken: 1}
	for name, c := range map[string]struct {
		config                                  Config
		withRollingRestart, hasOfflinePartition bool
		downBrokers                             []int
		want                                    []string
		wantLastStep                            StepKind
	}{
		"in sync": {
			waitForSync, true, false, nil, []string{"0s stop 1", "31s stop 2", "1m2s stop 3", "1m33s done"}, Idle,
		},
		"after a pause": {
			fixedPause, true, false, nil, []string{"0s stop 1", "16s stop 2", "32s stop 3", "1m3s done"}, Idle,
		},
		"waits for who is gone": {waitForSync, true, false, []int{3}, nil, OtherStep},
		"a pause does not":      {fixedPause, true, false, []int{3}, []string{"0s stop 1", "16s stop 2"}, OtherStep},
		"replaces, then restarts": {
			withReplacement,
			true,
			false,
			[]int{3},
			[]string{"15s replace 3", "45s stop 1", "1m16s stop 2", "1m47s stop 3"},
			OtherStep,
		},
		"too much is broken": {withReplacement, false, false, []int{1, 2}, nil, OtherStep},
		"the last copy":      {withReplacement, false, true, []int{2}, nil, OtherStep},
	} {
		got, last := runOperator(c.config, c.withRollingRestart, c.hasOfflinePartition, c.downBrokers...)
		if !slices.Equal(got, c.want) || last.Facts.Step != c.wantLastStep {
			t.Errorf("%s: %q and then %s, want %q and then %s", name, got, last.Facts.Step, c.want, c.wantLastStep)
		}
		messages.Check(t, name, last.Step)
	}
}
