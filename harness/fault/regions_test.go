package fault_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/fault"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// regionsScenario has broker 1 and controller 101 in east, and brokers 2 and 3 in west. The mirror runs in west.
const regionsScenario = `scenario: test
duration: 60 s
clusters:
  east: {brokers: 1, controllers: 1, logs: empty, config: {offsets.topic.replication.factor: 1}}
  west: {brokers: 2, controllers: 0, logs: empty, config: {offsets.topic.replication.factor: 1}}
links: [{between: [east, west], rtt: 60 ms}]
topics:
  - {name: events, cluster: east, partitions: 1, replication_factor: 1}
  - {name: events, cluster: west, partitions: 1, replication_factor: 1}
producers: [{name: app, topic: events, cluster: east, location: east, rate: 10/s, record_size: 100 B}]
consumers:
  - {group: mirror, cluster: east, topics: [events], framework: connect, members: 1, processing: 1 ms, forward: {topic: events, cluster: west}}
  - {group: readers, cluster: east, location: east, topics: [events], members: 1, processing: 1 ms}
faults:
`

func (tb *fakeTestbed) CutLink(context.Context) (fault.NetworkFault, error) {
	at, err := tb.recordAction("cut the link")
	return &fakeNetworkFault{tb, at}, err
}

func (tb *fakeTestbed) FailOver(_ context.Context, x *scenario.Failover) (time.Time, error) {
	tb.mutex.Lock()
	delete(tb.processes, fault.ClientRef{SpecIndex: x.Group, MemberNumber: 1}) // A new fake process is running.
	tb.mutex.Unlock()
	return tb.recordAction("start group %d in cluster %d", x.Group, x.Cluster)
}

func TestRegionFaultsIssueExpectedTestbedCalls(t *testing.T) {
	t.Parallel()
	const (
		loseEast = "  - {at: 10 s, kind: machine_loss, target: cluster east}\n"
		failOver = "kind: group_switch, target: members of readers, offsets: translated, every: 2 s, duration: 4 s}\n"
	)
	for _, c := range []struct {
		name, faults string
		want         []string
		faultTimes   []time.Duration // when the last fault took effect and ended
	}{
		{
			"a cut link is healed",
			"  - {at: 5 s, kind: partition, between: [[cluster east], [cluster west]], duration: 12 s}",
			[]string{"5s cut the link", "17s heal the network"},
			[]time.Duration{5 * time.Second, 17 * time.Second},
		},
		{
			"a group that dies with its region is not asked to stop", loseEast + "  - {at: 10 s, " + failOver,
			[]string{
				"10s kill client {producer 0}", "10s kill client {member 1 of group 1}", "10s pause 101", "10s pause 1",
				"10.03s cut [{1 false}] from [{0 true}]", "14s start group 1 in cluster 1",
				"14s heal the network", "14s resume 101", "14s resume 1",
			},
			[]time.Duration{10 * time.Second, 14 * time.Second},
		},
		{
			"a group that has moved survives the loss of its former region", loseEast + "  - {at: 2 s, " + failOver,
			[]string{
				"2s stop client {member 1 of group 1}", "6s start group 1 in cluster 1",
				"10s kill client {producer 0}", "10s pause 101", "10s pause 1",
				"10.03s cut [{1 false}] from [{0 true}]",
				"10.03s heal the network", "10.03s resume 101", "10.03s resume 1",
			},
			[]time.Duration{2 * time.Second, 6 * time.Second},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			spec, problems := parse.Scenario("test.yaml", []byte(regionsScenario+c.faults), parse.Options{})
			if len(problems) > 0 {
				t.Fatal(problems)
			}
			if reasons := fault.UnsupportedFaultReasons(spec); len(reasons) > 0 {
				t.Fatal(reasons)
			}
			testbed := &fakeTestbed{}
			actions, outcomes := runScenario(t, testbed, spec)
			if !slices.Equal(actions, c.want) {
				t.Errorf("got\n  %s\nwant\n  %s", strings.Join(actions, "\n  "), strings.Join(c.want, "\n  "))
			}
			last := outcomes[len(outcomes)-1]
			got := []time.Duration{last.InjectedAt.Sub(testbed.startTime), last.HealedAt.Sub(testbed.startTime)}
			if !slices.Equal(got, c.faultTimes) {
				t.Errorf("the last fault took effect and ended at %v, want %v", got, c.faultTimes)
			}
		})
	}
}
