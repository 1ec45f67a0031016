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
