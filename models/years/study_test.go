package years

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestOtherRatesKeepOrderOfFaults(t *testing.T) {
	t.Parallel()
	base := parseTwoRegions(t, "{fleet: aws_nvme, cluster: west, include: [producers]}, "+
		"{process: exponential, each: broker, mtbf: 900 h, kind: broker_stop, duration: 1 min}, "+
		"{fleet: aws_nvme, cluster: east}")
	isSame := func(a, b scenario.Fault) bool {
		return a.Target == b.Target && faultIdentifier(&a) == faultIdentifier(&b)
	}
	for _, rates := range []scenario.FailureRateLevel{scenario.LowFailureRates, scenario.HighFailureRates} {
		if !slices.EqualFunc(base.Faults, withFaultOrderOf(base, base.WithFailureRates(rates)).Faults, isSame) {
			t.Errorf("rates %v: the faults have another order", rates)
		}
	}
}

func TestDoubleFailuresMatterIfOneReplicaCannotTakeWrites(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		acks, minISR string
		want         bool
	}{{"all", "2", true}, {"all", "1", false}, {"1", "2", false}} {
		layout := clusterLayout{spec: parseTwoRegions(t, "",
			scenario.Override{Path: "producers.app.config.acks", Value: c.acks},
			scenario.Override{Path: "topics.0.config.min.insync.replicas", Value: c.minISR})}
		if got := layout.rejectsWritesWithTwoReplicasDown(); got != c.want {
			t.Errorf("acks=%s and min.insync.replicas=%s: got %t", c.acks, c.minISR, got)
		}
	}
}
