package measure

import (
	"errors"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/harness/cluster"
)

const twoRackScenario = `scenario: racks
duration: 60 s
cluster: {brokers: 2, racks: [a, b], controllers: 1, hardware: container}
topics: [{name: t, partitions: 1, replication_factor: 2}]
producers: [{name: p, topic: t, rate: 100/s, record_size: 500 B, client: java}]
`

func TestLimitationRejectsOnlyTheScenariosThatNeedTheFeature(t *testing.T) {
	t.Parallel()
	cause := errors.New("unavailable")
	withFault := func(fault string) string {
		return twoRackScenario + "faults: [{at: 5 s, duration: 5 s, " + fault + "}]\n"
	}
	delay := withFault("kind: network_delay, between: [[broker 1], [clients]], delay: 5 ms")
	loss := withFault("kind: network_loss, target: broker 1, loss: 5 %")
	for name, c := range map[string]struct {
		limitations        cluster.Limitations
		accepted, rejected string
	}{
		"queue":  {cluster.Limitations{PacketQueue: cause}, loss, delay},
		"filter": {cluster.Limitations{PacketFilter: cause}, twoRackScenario, loss},
		"quota": {
			cluster.Limitations{CPUQuota: cause}, loss, withFault("kind: slow_cpu, target: broker 1, factor: 2"),
		},
		"files": {cluster.Limitations{SharedFiles: cause}, strings.Replace(loss, "java", "franz-go", 1), loss},
	} {
		if err := checkLimitations(mustParseScenario(t, c.accepted), &c.limitations); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if err := checkLimitations(mustParseScenario(t, c.rejected), &c.limitations); !errors.Is(err, cause) {
			t.Errorf("%s: got %v, want a rejection", name, err)
		}
	}
}

func TestClusterOmitsOptionalFeaturesThatTheEngineLacks(t *testing.T) {
	t.Parallel()
	spec := mustParseScenario(t, twoRackScenario)
	for _, cause := range []error{nil, errors.New("unavailable")} {
		o := Options{limitations: cluster.Limitations{TrafficCounters: cause, PacketQueue: cause}}
		got := o.clusterOptions(spec)
		if got.CountCrossZone != (cause == nil) || got.AvoidPacketQueue != (cause != nil) {
			t.Errorf("with the limitation %v, got %+v", cause, got)
		}
	}
}
