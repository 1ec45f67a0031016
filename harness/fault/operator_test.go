package fault_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafkasim/kafkasim/harness/fault"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

// An underReplicatedTestbed is a fake cluster with one partition, whose replica on broker 1 never
// joins the ISR.
type underReplicatedTestbed struct{ fakeTestbed }

func (tb *underReplicatedTestbed) DescribePartitions(context.Context) ([]int, []fault.Partition, error) {
	return []int{1, 2, 3}, []fault.Partition{
		{TopicName: "events", Leader: 2, Replicas: []int{2, 3, 1}, ISR: []int{2, 3}, ReplicationFactor: 3},
	}, nil
}

// TestStrimziDelaysRestartsThatWouldViolateMinISR checks that the Strimzi operator restarts the two
// brokers in the ISR only after min.insync.replicas has been lowered from 2 to 1. The partition
// stays under-replicated throughout.
func TestStrimziDelaysRestartsThatWouldViolateMinISR(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	spec, problems := parse.Scenario("test.yaml", []byte(`scenario: test
duration: 2 min
cluster: {brokers: 3, controllers: 1, operator: {restart: strimzi}}
topics: [{name: events, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: app, topic: events, rate: 10/s, record_size: 1 KiB}]
faults:
  - {at: 1 s, kind: rolling_restart, duration: 1 s}
  - {at: 30 s, kind: config_change, topic: events, config: {min.insync.replicas: 1}}
`), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	synctest.Test(t, func(t *testing.T) {
		testbed := &underReplicatedTestbed{fakeTestbed{startTime: time.Now()}}
		e := fault.New(spec, testbed, testbed.startTime, func(n int) int { return n - 1 }, &strings.Builder{})
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		if err := e.Run(ctx); err != nil {
			t.Fatal(err)
		}
		var before, after []string
		for _, action := range testbed.recordedActions {
			at, broker, isStop := strings.Cut(action, " terminate ")
			if !isStop {
				continue
			}
			if elapsed, err := time.ParseDuration(at); err != nil {
				t.Fatal(err)
			} else if elapsed < 30*time.Second {
				before = append(before, broker)
			} else {
				after = append(after, broker)
			}
		}
		var steps []string
		for _, entry := range e.OperatorLog() {
			steps = append(steps, entry.Step)
		}
		messages.Check(t, "steps", strings.Join(steps, "\n"))
		if !slices.Equal(before, []string{"1"}) || !slices.Equal(after, []string{"2", "3"}) {
			t.Errorf("restarted brokers %v before the change and %v after it, want [1] and [2 3]", before, after)
		}
	})
}
