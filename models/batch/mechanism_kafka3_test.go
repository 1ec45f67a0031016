package batch

import "testing"

// A restarted broker of Kafka 4 waits 9 s for its old session to expire (docs/kafka.md 0.2).
func TestKafka3RejoinsSoonerAfterControlledShutdown(t *testing.T) {
	underReplicated := func(version string) float64 {
		o := testScenario{
			clusterYAML:   `kafka: "` + version + `", brokers: 3, controllers: 1, hardware: container`,
			duration:      "20 s",
			producersYAML: "  - {name: p, topic: events, rate: 10/s, record_size: 100 B}\n",
			faultsYAML:    "  - {at: 2 s, kind: broker_stop, target: broker 1, duration: 100 ms}\n",
		}.newRunner(t).run(0)
		return o.metricValue("under_replicated.time")
	}
	if kafka3, kafka4 := underReplicated("3.9"), underReplicated("4.0"); !(kafka3 < 9) || !(kafka4 >= 9) {
		t.Errorf("the partition is under-replicated for %g s in 3.9 and %g s in 4.0, want less and more than 9 s",
			kafka3, kafka4)
	}
}
