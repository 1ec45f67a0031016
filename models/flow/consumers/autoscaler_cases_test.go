package consumers

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/flowtest"
	"github.com/kafkasim/kafkasim/sim"
)

// autoscaledScenario has one consumer group with a KEDA autoscaler. Each member needs 0.1 ms per
// record.
const autoscaledScenario = `scenario: scaled
duration: 30 min
warmup: 0 s
cluster: {brokers: 3, controllers: 1, hardware: i3en.2xlarge}
topics: [{name: t, partitions: 100, replication_factor: 3}]
producers: [{name: p, topic: t, instances: 10, record_size: 100 B, rate: 1M/s, config: {acks: 1}}]
consumers: [{group: g, topics: [t], processing: {time: 0.1 ms}, client: java,
  autoscaler: {kind: keda, lag_threshold: 1000, min: 1, max: 100}}]
`

// groupSizeHistory returns the successive sizes of a group, separated by spaces.
func groupSizeHistory(g *group) string {
	visited := []int{g.spec.Members}
	for _, e := range g.autoscaler.decisionHistory {
		if e.Members != visited[len(visited)-1] {
			visited = append(visited, e.Members)
		}
	}
	return strings.Trim(fmt.Sprint(visited), "[]")
}

// lastTimeScaledTo returns the last time at which the autoscaler changed the group's size to members.
func lastTimeScaledTo(g *group, members int) sim.Time {
	at := sim.Never
	for _, e := range g.autoscaler.decisionHistory {
		if e.Members == members && e.PreviousMembers != members {
			at = sim.Time(e.At)
		}
	}
	return at
}

// kedaBehaviorPrefix starts the YAML of an autoscaler with a `behavior` block. The Kubernetes API
// server fills in defaults for the fields that such a block omits.
const kedaBehaviorPrefix = "{kind: keda, lag_threshold: 1000, scale_up_stabilization_window: 0 s, "

// TestScaleUpFollowsHPALimits checks that an overloaded group grows as fast as the HPA allows
// (kubernetes#76880) and can get stuck just below its partition count (keda#4791).
func TestScaleUpFollowsHPALimits(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, autoscaler, want string
		partitions, members    int
	}{
		{"by default", "{kind: keda, lag_threshold: 1000, min: 1, max: 100}", "1 4 8 16 32 64 100", 100, 1},
		{"with a behavior", kedaBehaviorPrefix + "min: 1, max: 100}", "1 5 10 20 40 80 100", 100, 1},
		{"to all partitions", "{kind: keda, lag_threshold: 1000, min: 1, max: 100}", "11 22 24", 24, 11},
		{"stuck within the tolerance", kedaBehaviorPrefix + "min: 1, max: 100}", "11 22", 24, 11},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			g := parseAndSimulateGroup(t, autoscaledScenario, "consumers.g.autoscaler", c.autoscaler,
				"consumers.g.members",
				fmt.Sprint(c.members),
				"topics.t.partitions", fmt.Sprint(c.partitions), "duration", "11 min")
			if got := groupSizeHistory(g); got != c.want {
				t.Errorf("members: %s, want %s", got, c.want)
			}
		})
	}
}

// TestScaleUpContinuesAfterLagSpikeEnds creates a lag of 30,000 records that the HPA observes in
// only one sync. With the default rules, the group still grows to the size recommended for the
// spike (kubernetes#96671) and shrinks after five minutes.
func TestScaleUpContinuesAfterLagSpikeEnds(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ autoscaler, want string }{
		{"{kind: keda, lag_threshold: 1000, min: 2, max: 40}", "2 4 8 16 30 2"},
		{kedaBehaviorPrefix + "min: 2, max: 40}", "2 6 2"},
	} {
		g := parseAndSimulateGroup(t, autoscaledScenario, "consumers.g.autoscaler", c.autoscaler, "topics.t.partitions",
			"40", "consumers.g.processing.time", "0.01 ms",
			"producers.p.rate",
			"{shape: steps, steps: [{at: 0 s, rate: 0/s}, {at: 120 s, rate: 100k/s}, {at: 120.3 s, rate: 0/s}]}",
			"faults", "[{at: 119 s, kind: consumer_pause, target: members of g, duration: 14 s}]")
		if got := groupSizeHistory(g); got != c.want {
			t.Errorf("members: %s, want %s", got, c.want)
		}
		if at := lastTimeScaledTo(g, 2); at < sim.Time(420*time.Second) || at > sim.Time(450*time.Second) {
			t.Errorf("back at %v, want 300 s after the sync that saw the spike, and a sync more", at)
		}
	}
}

// TestAutoscalerSeesUncommittedRecordsAsLag checks that a group without a backlog shows a lag of
// half a commit interval's worth of records (keda#1983).
func TestAutoscalerSeesUncommittedRecordsAsLag(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		threshold   string
		least, most int // bounds on the final number of members
	}{{"10", 100, 100}, {"10000", 20, 30}} {
		g := parseAndSimulateGroup(t, autoscaledScenario, "consumers.g.autoscaler",
			"{kind: keda, min: 1, max: 100, lag_threshold: "+c.threshold+"}", "consumers.g.members", "25",
			"producers.p.rate", "100k/s", "consumers.g.processing.time", "0.01 ms")
		seen := 0.0
		evaluations := 0.0
		for _, e := range g.autoscaler.decisionHistory {
			if e.At > 10*time.Minute || c.threshold == "10" {
				seen += e.MetricValue
				evaluations++
			}
		}
		if c.threshold == "10000" && evaluations > 0 &&
			(!(seen/evaluations >= 0.8*250_000 && seen/evaluations <= 1.2*250_000)) {
			t.Errorf("it sees %g records, want 100,000/s × 5 s / 2", seen/evaluations)
		}
		if got := g.desiredMemberCount(); got < c.least || got > c.most {
			t.Errorf("a threshold of %s: %d members, want %d to %d", c.threshold, got, c.least, c.most)
		}
	}
}

// TestScaleToZeroIgnoresHPAPolicies checks that KEDA removes all members at once after a cooldown
// period without lag, regardless of the HPA's scale-down policies (keda#3155).
func TestScaleToZeroIgnoresHPAPolicies(t *testing.T) {
	t.Parallel()
	g := parseAndSimulateGroup(t, autoscaledScenario, "consumers.g.members", "12", "consumers.g.autoscaler",
		"{kind: keda, lag_threshold: 1000, min: 0, max: 12, scale_down_pods: 1, scale_down_percent: 0 %, "+
			"scale_down_period: 20 min, scale_down_stabilization_window: 40 min}",
		"producers.p.rate", "{shape: steps, steps: [{at: 0 s, rate: 10k/s}, {at: 600 s, rate: 0/s}]}")
	if got := groupSizeHistory(g); got != "12 0" {
		t.Errorf("members: %s, want all and then none", got)
	}
	// The last commit comes up to 5 s after the last record, and KEDA polls up to 30 s after that.
	if at := lastTimeScaledTo(g, 0); at < sim.Time(870*time.Second) || at > sim.Time(940*time.Second) {
		t.Errorf("none left at %v, want 300 to 330 s after the last poll that saw lag", at)
	}
}

// TestRangeAssignorLeavesMembersIdle checks that the range assignor assigns each topic separately,
// so that most members of a large group with three topics receive no partition.
func TestRangeAssignorLeavesMembersIdle(t *testing.T) {
	t.Parallel()
	const three = "[{name: a, partitions: 10, replication_factor: 3}, {name: b, partitions: 10, " +
		"replication_factor: 3}, " +
		"{name: c, partitions: 10, replication_factor: 3}]"
	for _, c := range []struct {
		assignor string
		want     int
	}{{"range", 10}, {"roundrobin", 30}} {
		g := parseAndSimulateGroup(t, autoscaledScenario, "topics", three, "producers.p.topic", "a",
			"consumers.g.topics",
			"[a, b, c]", "consumers.g.protocol", "eager",
			"consumers.g.config", "{partition.assignment.strategy: "+c.assignor+"}", "consumers.g.autoscaler",
			"{kind: schedule, steps: [{at: 0 s, members: 30}]}")
		var owners []int32
		for i := range g.partitions {
			if o := g.partitions[i].ownerIndex; o != noOwner && !slices.Contains(owners, o) {
				owners = append(owners, o)
			}
		}
		if len(owners) != c.want {
			t.Errorf("%s: %d members own partitions, want %d", c.assignor, len(owners), c.want)
		}
	}
}

// TestScaleDownOfStaticMembersWaitsForSessionTimeout checks that a removed static member sends no
// LeaveGroup request, so its partitions wait until its session expires (KIP-345).
func TestScaleDownOfStaticMembersWaitsForSessionTimeout(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		config      string
		least, most time.Duration
	}{{"{}", 0, 10 * time.Second}, {"{group.instance.id: worker}", 40 * time.Second, 52 * time.Second}} {
		g := parseAndSimulateGroup(t, autoscaledScenario, "topics.t.partitions", "24", "producers.p.rate", "24k/s",
			"consumers.g.config", c.config, "consumers.g.members", "12",
			"consumers.g.autoscaler", "{kind: schedule, steps: [{at: 0 s, members: 12}, {at: 10 min, members: 9}]}")
		if got := time.Duration(g.metrics.LagTime.Max()); got < c.least || got > c.most {
			t.Errorf("%s: readers were %v behind, want %v to %v", c.config, got, c.least, c.most)
		}
	}
}

// TestThroughputMetricUnderestimatesDemandWhenSaturated checks that saturated members report their
// capacity rather than the demand, so the group scales up in small steps and finally overshoots
// (keda#7092).
func TestThroughputMetricUnderestimatesDemandWhenSaturated(t *testing.T) {
	t.Parallel()
	g := parseAndSimulateGroup(t, autoscaledScenario, "duration", "3 h", "consumers.g.members", "10",
		"topics.t.partitions", "1000",
		// Including the client's overhead, a member processes 1,190 records/s.
		"consumers.g.processing.time", "0.838 ms", "consumers.g.autoscaler",
		"{kind: target_tracking, metric: records_per_second, target: 1000/s, min: 10, max: 100}",
		"producers.p.rate", "{shape: steps, steps: [{at: 0 s, rate: 9950/s}, {at: 600 s, rate: 49800/s}]}")
	if got := groupSizeHistory(g); !strings.HasPrefix(got, "10 12 13 16 17 21 22 27 28 34") {
		t.Errorf("members: %s", got)
	}
	if got := float64(g.metrics.LagRecords.Max()); !(got >= 0.8*52e6 && got <= 1.2*52e6) {
		t.Errorf("the backlog peaks at %g records, want 52 million", got)
	}
}

// TestRollingRestartOfStaticMembersAvoidsRebalances restarts 20 members. Each dynamic member causes
// one rebalance when it leaves and one when it joins. Static members cause none if they return
// before their sessions expire (KIP-345, broadway_kafka#109).
func TestRollingRestartOfStaticMembersAvoidsRebalances(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, config string
		rebalances   int
	}{
		{"members", "{}", 2 * 20},
		{"static, back in time", "{group.instance.id: worker}", 0},
		{"static, back too late", "{group.instance.id: worker, session.timeout.ms: 10000}", 2 * 20},
	} {
		g := parseAndSimulateGroup(t,
			flowtest.OneHourScenario+
				"faults: [{at: 10 min, kind: rolling_restart, target: members of g, pause: 30 s}]\n",
			"topics.t.partitions", "40",
			"consumers.g.members", "20", "consumers.g.startup", "20 s", "consumers.g.protocol", "eager",
			"consumers.g.config", c.config)
		if got := g.membership.RebalanceCount() - g.metrics.initialRebalanceCount; got != c.rebalances {
			t.Errorf("%s: %d rebalances, want %d", c.name, got, c.rebalances)
		}
	}
}
