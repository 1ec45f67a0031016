package fixes_test

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/study/rerun/reruntest"
)

const lostPrimary = `scenario: lost-primary
duration: 60 s
runs: 1
clusters: {east: {brokers: 3}, west: {brokers: 3}}
links: [{between: [east, west], rtt: 60 ms}]
topics: [{name: t, cluster: east, partitions: 1, replication_factor: 3}, {name: t, cluster: west, partitions: 1, replication_factor: 3}]
producers:
  - {name: p, topic: t, cluster: east, rate: 100/s, record_size: 100 B, standby: {topic: t, cluster: west, after: 5 s}}
  - {name: mirror, config: {linger.ms: 5}}
consumers:
  - {group: app, cluster: east, topics: [t], members: 1, processing: 0.1 ms}
  - {group: mirror, cluster: east, topics: [t], members: 1, processing: 0.1 ms, forward: {topic: t, cluster: west}}
faults: [{at: 40 s, kind: machine_loss, target: cluster east}]
objectives: [max(records.lost.acked) < 1]
`

func TestAdviceAfterTheLossOfACluster(t *testing.T) {
	t.Parallel()
	base := reruntest.Simulate(t, lostPrimary, "flow")
	const inTransit = "in transit"
	for _, c := range []struct {
		name, advice string
		flags        []string
	}{
		{"the mirror keeps up", inTransit, nil},
		{"a stranded group", "group_switch", []string{"objectives=[max(rto.consumers) < 1 min]"}},
		// The loss is 3 s of the traffic at the failure, but 0.5 s of the mean traffic.
		{"the mirror is behind at a low rate", "", []string{
			"producers.p.rate={shape: steps, steps: [{at: 0 s, rate: 200/s}, {at: 30 s, rate: 20/s}]}",
			"faults=[{at: 37 s, kind: consumer_stop, target: members of mirror}, {at: 40 s, kind: machine_loss, " +
				"target: cluster east}]",
		}},
	} {
		var advice string
		if none := search(t, base.With(t, c.flags...), "").NoFix; none != nil {
			advice = none.Advice
		}
		if !strings.Contains(advice, c.advice) || (c.advice == "" && advice != "") {
			t.Errorf("%s: the advice is %q, want %q", c.name, advice, c.advice)
		}
	}
	// A mirror loses the records that linger only if it runs in the lost region.
	lingering := reruntest.Simulate(t, lostPrimary, "batch",
		"consumers.mirror.location=east", "producers.mirror.config.linger.ms=900",
		"objectives=[max(records.lost.acked) < 30]")
	checkFlags(t, search(t, lingering, "").Cures, 0, "producers.mirror.config.linger.ms=")
}

// In run 2, a checkpoint happens to fall within the pause, so more frequent ones shorten the lag only in run 1.
func TestTooFewRunsDoNotRejectAChange(t *testing.T) {
	t.Parallel()
	c := reruntest.Simulate(t, strings.Replace(lostPrimary, "group: app", "group: sink", 1), "flow",
		"runs=2", "duration=200 s", "objectives=[max(lag.time) < 10 s]",
		"faults=[{at: 100 s, kind: group_switch, target: members of sink, offsets: translated, duration: 45 s}]")
	const change = "every 1 s instead of 60 s"
	none := search(t, c, "").NoFix
	if none == nil || strings.Contains(strings.Join(none.Tried, "; "), change) ||
		!strings.Contains(none.Advice, change) {
		t.Errorf("got %+v, want an unconfirmed change %q", none, change)
	}
}
