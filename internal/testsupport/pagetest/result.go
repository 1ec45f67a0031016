package pagetest

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// LeaderCrashResult returns a result with n runs in which a partition leader crashes.
func LeaderCrashResult(t *testing.T, origin result.Origin, seed uint64, n int) *result.Set {
	t.Helper()
	header := resulttest.NewExampleHeader()
	header.Origin = origin
	header.About = crashScenario()
	header.Grid = result.Grid{Step: time.Second, Count: 41}
	var all []*resulttest.RunBuilder
	for i := range n {
		s := rng.New(rng.DeriveSeed(seed, uint64(i)), "plot", "runs")
		outage := 9 - 2*s.Float64() + 1.125*s.Float64()
		var latencies []int64
		for range 500 {
			latencies = append(latencies, int64(1e9*0.005*math.Exp(0.4*s.Norm())))
		}
		for k := range 4 {
			latencies = append(latencies, int64(1e9*outage/float64(k+1)))
		}
		lag := make([]float64, 41)
		for k := range lag {
			since := float64(k) - 15
			switch {
			case k == 40:
				lag[k] = math.NaN()
			case since >= 0 && since < outage:
				lag[k] = 300 * since
			case since >= outage && since < outage+4:
				lag[k] = 300 * outage * (1 - (since-outage)/4)
			}
		}
		lost := 0.0
		if s.Float64() < 0.2 {
			lost = float64(s.IntN(40))
		}
		all = append(all, resulttest.NewRunBuilder().
			WithRecordCount("acked", 40000).WithRecordCount("delivered", 40000-lost).WithRecordCount("lost.acked",
			lost).
			WithValue(metricname.ElectionsClean, 4).
			WithValue(metricname.ProduceStall, outage+0.3*s.Exp()).
			WithValue(metricname.LeaderlessTime, 4*outage).
			WithRatio(metricname.ProduceAvailability, 360-4*outage, 360).
			WithDistribution(metricname.ProduceLatency, latencies...).
			WithDistribution(metricname.LagRecords, 0, 0, 0, int64(300*outage)).
			WithDistribution(metricname.NetworkIn, int64(1e6+10000*s.Norm()), int64(9e6+100000*s.Norm())).
			WithSeries(metricname.LagRecords, lag...).
			WithSeries(metricname.RecordsPhantom, slices.Repeat([]float64{math.NaN()}, 41)...))
	}
	return resulttest.NewResultSet(t, header, all...)
}

// crashScenario describes a scenario with one fault that heals and one that does not.
func crashScenario() result.About {
	return result.About{Duration: 35 * time.Second, Warmup: 5 * time.Second, Faults: []result.Fault{
		{
			At:    15 * time.Second,
			Until: 30 * time.Second,
			Words: "broker crash: leader of events-0",
			Kind:  scenario.BrokerCrash,
		},
		{
			At:    16 * time.Second,
			Until: result.NoEndTime,
			Words: "consumer crash: member 1 of viewing-history",
			Kind:  scenario.ConsumerCrash,
		},
	}}
}
