package batch

import (
	"reflect"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestEachKindOfFaultDoesSomething: a run in which it happens differs from the same run without it, in more than
// what could be lost. A broker stops in both, which is when controllers and min.insync.replicas matter.
func TestEachKindOfFaultDoesSomething(t *testing.T) {
	t.Parallel()
	targets := map[scenario.Victim]string{
		scenario.Brokers: "target: broker 1", scenario.Controllers: "target: active controller",
		scenario.Clients: "target: member 1 of readers", scenario.Links: "between: [[broker 1], [broker 2, broker 3]]",
		scenario.Topics: "topic: events", scenario.Services: "target: store",
	}
	others := map[scenario.FaultKind]string{
		scenario.NetworkDelay: "delay: 50 ms", scenario.NetworkLoss: "loss: 50 %", scenario.SlowDisk: "factor: 1000", scenario.SlowCPU: "factor: 10",
		scenario.SlowDownstream: "factor: 100", scenario.RackLoss: "target: rack a", scenario.ProducerCrash: "target: producer web",
		scenario.RollingRestart: "target: each", scenario.ConfigChange: "config: {min.insync.replicas: 3}", scenario.AddPartitions: "partitions: 5",
		scenario.ServiceSlow: "factor: 100", scenario.ServiceErrors: "share: 50 %", scenario.NodeLoss: "target: node of readers",
		scenario.ReplaceBroker: "throttle: 1 MB/s", scenario.GroupSwitch: "target: members of readers",
	}
	seen := func(t *testing.T, faults string) []result.Observation {
		t.Helper()
		all := act{
			cluster:   containers + ", racks: [a, b, c]",
			producers: "  - {name: web, topic: events, rate: 200/s, record_size: 10 KiB, client: java, config: {acks: all}}\n",
			consumers: "  - {group: readers, topics: [events], members: 1, nodes: {members: 1, start: 5 s}, processing: {time: 1 ms}}\n" +
				"services: {store: {threads: 4, time: 1 ms}}\nrequests: [{name: phones, to: store, rate: 100/s}]\n",
			faults: faults + "  - {at: 5 s, kind: broker_stop, target: broker 2}\n", duration: "12 s",
		}.set(t).run(0).rep.Observations
		for i := range all {
			if all[i].Name == "loss.bound.acked" {
				return append(all[:i:i], all[i+1:]...)
			}
		}
		return all
	}
	without := seen(t, "")
	for _, kind := range scenario.Kinds() {
		hits := kind.Traits().Hits
		if hits == scenario.Loads || kind.Moves() && !kind.Traits().Stops { // only days have the first; fault_reassign_test.go has the others, on more brokers
			continue
		}
		t.Run(kind.String(), func(t *testing.T) {
			t.Parallel()
			text := "  - {at: 3 s, kind: " + kind.String()
			if !strings.HasPrefix(others[kind], "target: ") {
				text += ", " + targets[hits]
			}
			if more := others[kind]; more != "" {
				text += ", " + more
			}
			if hits != scenario.Topics && kind != scenario.RollingRestart {
				text += ", duration: 4 s"
			}
			if reflect.DeepEqual(seen(t, text+"}\n"), without) {
				t.Error("nothing is different")
			}
		})
	}
}
