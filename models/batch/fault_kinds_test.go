package batch

import (
	"reflect"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestEveryFaultKindAffectsResults checks that each kind of injected fault changes some metric
// other than loss.bound.acked. The runs with and without the fault both stop a broker, because
// controller faults and changes of min.insync.replicas would otherwise have no effect.
func TestEveryFaultKindAffectsResults(t *testing.T) {
	t.Parallel()
	targets := map[scenario.FaultScope]string{
		scenario.AffectsBrokers:     "target: broker 1",
		scenario.AffectsControllers: "target: active controller",
		scenario.AffectsClients:     "target: member 1 of readers",
		scenario.AffectsNetwork:     "between: [[broker 1], [broker 2, broker 3]]",
		scenario.AffectsTopics:      "topic: events",
		scenario.AffectsServices:    "target: store",
	}
	extraKeys := map[scenario.FaultKind]string{
		scenario.NetworkDelay:        "delay: 50 ms",
		scenario.NetworkLoss:         "loss: 50 %",
		scenario.SlowDisk:            "factor: 1000",
		scenario.SlowCPU:             "factor: 10",
		scenario.SlowDownstream:      "factor: 100",
		scenario.RackLoss:            "target: rack a",
		scenario.ProducerCrash:       "target: producer web",
		scenario.RollingRestart:      "target: each",
		scenario.ConfigChange:        "config: {min.insync.replicas: 3}",
		scenario.AddPartitions:       "partitions: 5",
		scenario.ServiceSlow:         "factor: 100",
		scenario.ServiceErrors:       "share: 50 %",
		scenario.ServiceWrong:        "share: 50 %",
		scenario.NodeLoss:            "target: node of readers",
		scenario.ReplaceBroker:       "throttle: 1 MB/s",
		scenario.GroupSwitchToMirror: "target: members of readers",
	}
	observe := func(t *testing.T, faults string) []result.Observation {
		t.Helper()
		all := testScenario{
			clusterYAML: defaultCluster + ", racks: [a, b, c]",
			producersYAML: "  - {name: web, topic: events, rate: 200/s, record_size: 10 KiB, client: java, " +
				"config: {acks: all}}\n",
			consumersYAML: "  - {group: readers, topics: [events], members: 1, nodes: {members: 1, start: 5 s}, " +
				"processing: {time: 1 ms}}\n" +
				"services: {store: {threads: 4, time: 1 ms}}\nrequests: [{name: phones, to: store, rate: 100/s}]\n",
			faultsYAML: faults + "  - {at: 5 s, kind: broker_stop, target: broker 2}\n", duration: "12 s",
		}.newRunner(t).run(0).result.Observations
		for i := range all {
			if all[i].Name == "loss.bound.acked" {
				return append(all[:i:i], all[i+1:]...)
			}
		}
		return all
	}
	baseline := observe(t, "")
	for _, kind := range scenario.AllFaultKinds {
		scope := kind.Traits().Scope
		// Skip producer routing faults, which need the flow model, and reassignments, which
		// fault_reassign_test.go covers.
		if scope == scenario.AffectsProducerRouting || (kind.MovesReplicas() && !kind.Traits().StopsTarget) {
			continue
		}
		if kind == scenario.ObjectStoreOutage { // It needs a tiered topic; see models/tiered_test.go.
			continue
		}
		t.Run(kind.String(), func(t *testing.T) {
			t.Parallel()
			text := "  - {at: 3 s, kind: " + kind.String()
			if !strings.HasPrefix(extraKeys[kind], "target: ") {
				text += ", " + targets[scope]
			}
			if extra := extraKeys[kind]; extra != "" {
				text += ", " + extra
			}
			if scope != scenario.AffectsTopics && kind != scenario.RollingRestart {
				text += ", duration: 4 s"
			}
			if reflect.DeepEqual(observe(t, text+"}\n"), baseline) {
				t.Error("nothing is different")
			}
		})
	}
}
