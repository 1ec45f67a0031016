package failure

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestFailuresAreValidFaults(t *testing.T) {
	t.Parallel()
	const setup = `scenario: s
duration: 2 h
clusters: {east: {brokers: 3, racks: [a, b, c]}}
topics: [{name: t, partitions: 1, replication_factor: 3}]
consumers: [{group: "g: {x}, y", topics: [t], members: 2, processing: 1 ms}]
faults: `
	const group = "g: {x}, y"
	p := Period{At: Hours(90 * time.Minute), Duration: WholeSeconds(59600 * time.Millisecond)}
	inCluster := ZoneOutage("b", p)
	inCluster.Cluster = "east"
	for want, faults := range map[string][]Fault{
		`broker_crash, target: leader of t-0, duration: 60 s`:             {LeaderCrash("t", p)},
		`broker_pause, target: leader of t-0, duration: 60 s`:             {LeaderPause("t", p)},
		`rack_loss, target: rack b, duration: 60 s, cluster: east`:        {inCluster},
		`consumer_crash, target: "member 1 of g: {x}, y", duration: 60 s`: {ConsumerCrash(group, p)},
		`consumer_crash, target: "members of g: {x}, y", duration: 60 s`:  {GroupOutage(group, p)},
		`partition, between: [[leader of t-0], [rack a, broker 2]], duration: 60 s`: {
			LeaderIsolation("t", []string{Rack("a"), "broker 2"}, p),
		},
		`rolling_restart, target: each, pause: 0.5 min`: {
			RollingRestart(EachBroker, Period{At: p.At}, Minutes(30*time.Second)),
		},
		`machine_loss, target: follower of t-0, duration: 60 s}, ` +
			`{at: 1.5 h, kind: machine_loss, target: leader of t-0, duration: 60 s`: TwoReplicasDown(
			scenario.MachineLoss, "t", p,
		),
	} {
		got := List(faults...)
		want = "[{at: 1.5 h, kind: " + want + "}]"
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		if _, problems := parse.Scenario("s", []byte(setup+got), parse.Options{}); len(problems) > 0 {
			t.Errorf("%s: %s", got, problems[0].Message)
		}
	}
}
