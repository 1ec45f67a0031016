package batch

import (
	"reflect"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
)

// TestEachKindOfFaultDoesSomething: a run in which it happens differs from the same run without it, in more than
// what could be lost. A broker stops in both, which is when controllers and min.insync.replicas matter.
func TestEachKindOfFaultDoesSomething(t *testing.T) {
	t.Parallel()
	targets := map[scenarios.Victim]string{
		scenarios.Brokers: "target: broker 1", scenarios.Controllers: "target: active controller",
		scenarios.Clients: "target: member 1 of readers", scenarios.Links: "between: [[broker 1], [broker 2, broker 3]]",
		scenarios.Topics: "topic: events", scenarios.Services: "target: store",
	}
	others := map[scenarios.FaultKind]string{
		scenarios.NetworkDelay: "delay: 50 ms", scenarios.NetworkLoss: "loss: 50 %", scenarios.SlowDisk: "factor: 1000", scenarios.SlowCPU: "factor: 10",
		scenarios.SlowDownstream: "factor: 100", scenarios.RackLoss: "target: rack a", scenarios.ProducerCrash: "target: producer web",
		scenarios.RollingRestart: "target: each", scenarios.ConfigChange: "config: {min.insync.replicas: 3}", scenarios.AddPartitions: "partitions: 5",
		scenarios.ServiceSlow: "factor: 100", scenarios.ServiceErrors: "share: 50 %", scenarios.NodeLoss: "target: node of readers",
		scenarios.ReplaceBroker: "throttle: 1 MB/s", scenarios.GroupSwitch: "target: members of readers",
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
	for _, kind := range scenarios.Kinds() {
		hits := kind.Traits().Hits
		if hits == scenarios.Loads || kind.Moves() && !kind.Traits().Stops { // only days have the first; fault_reassign_test.go has the others, on more brokers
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
			if hits != scenarios.Topics && kind != scenarios.RollingRestart {
				text += ", duration: 4 s"
			}
			if reflect.DeepEqual(seen(t, text+"}\n"), without) {
				t.Error("nothing is different")
			}
		})
	}
}
