package fault_test

import (
	"context"
	"io"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafkasim/kafkasim/harness/fault"
)

// A slowStartTestbed takes half a second to start a node, like a container engine. It has no partitions.
type slowStartTestbed struct{ fakeTestbed }

func (tb *slowStartTestbed) Start(ctx context.Context, n int) (time.Time, error) {
	time.Sleep(500 * time.Millisecond)
	return tb.fakeTestbed.Start(ctx, n)
}

// IsServing reports whether a broker has been started since it was last stopped.
func (tb *slowStartTestbed) IsServing(_ context.Context, n int) (bool, error) {
	for _, action := range slices.Backward(tb.actionsOn(n)) {
		switch strings.Fields(action)[1] {
		case "start":
			return true, nil
		case "kill", "terminate":
			return false, nil
		}
	}
	return true, nil
}

func (tb *slowStartTestbed) actionsOn(n int) []string {
	tb.mutex.Lock()
	defer tb.mutex.Unlock()
	return slices.DeleteFunc(slices.Clone(tb.recordedActions), func(action string) bool {
		return !slices.Contains(strings.Fields(action), strconv.Itoa(n))
	})
}

func (tb *slowStartTestbed) DescribePartitions(context.Context) ([]int, []fault.Partition, error) {
	return tb.Brokers(), nil, nil
}

// A real node fails to start or to delete its data while it runs, and fails to resume while it is down.
func TestReplacementOverlapsAnotherFault(t *testing.T) {
	t.Parallel()
	const crash = "{at: 10 s, kind: broker_crash, target: broker 1, duration: 10 s}"
	for _, c := range []struct {
		name, fault, replacement string
		want                     []string
	}{
		{"the crash ends first", crash, "at: 15 s, duration: 20 s", []string{
			"10s kill 1", "15s destroy the data of 1", "19.5s start 1", "19.5s pause 1", "20s resume 1",
		}},
		{"the replacement ends first", crash, "at: 15 s, duration: 1 s", []string{
			"10s kill 1", "15s destroy the data of 1", "16.5s start 1",
		}},
		{"the crash ends during the start", crash, "at: 15 s, duration: 3.8 s", []string{
			"10s kill 1", "15s destroy the data of 1", "19.3s start 1",
		}},
		{"the replacement begins during the start", crash, "at: 19.7 s, duration: 1 s", []string{
			"10s kill 1", "19.5s start 1", "19.5s pause 1", "20s resume 1",
			"20s terminate 1", "22s 1 has ended", "22s destroy the data of 1", "23.5s start 1",
		}},
		{
			"a pause ends first", "{at: 10 s, kind: broker_pause, target: broker 1, duration: 10 s}",
			"at: 15 s, duration: 20 s",
			[]string{"10s pause 1", "15s kill 1", "15s destroy the data of 1", "35.5s start 1"},
		},
		{
			"a rolling restart ends last", "{at: 10 s, kind: rolling_restart, duration: 10 s}",
			"at: 15 s, duration: 1 s",
			[]string{"10s terminate 1", "12s 1 has ended", "15s destroy the data of 1", "16.5s start 1"},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			spec := specWithFaults(t,
				"  - "+c.fault+"\n  - {kind: replace_broker, target: broker 1, "+c.replacement+"}\n")
			synctest.Test(t, func(t *testing.T) {
				testbed := &slowStartTestbed{fakeTestbed{startTime: time.Now()}}
				ctx, cancel := context.WithTimeout(t.Context(), spec.Duration)
				defer cancel()
				e := fault.New(spec, testbed, testbed.startTime, nil, io.Discard)
				if err := e.Run(ctx); err != nil {
					t.Fatal(err)
				}
				if tasks := e.AdminTasks(); len(tasks) != 1 || tasks[0].End.IsZero() {
					t.Errorf("the replacement did not finish: %+v", tasks)
				}
				if got := testbed.actionsOn(1); !slices.Equal(got, c.want) {
					t.Errorf("actions on broker 1:\ngot  %q\nwant %q", got, c.want)
				}
			})
		})
	}
}
