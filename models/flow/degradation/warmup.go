package degradation

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// minWarmupUtilization is the CPU utilization from which a broker's JIT warm-up is sampled. It
// counts only bytes, because requests get larger and fewer on a busy CPU. It is below 1, because
// brokers are not loaded evenly.
const minWarmupUtilization = 0.8

// warmupFaults returns, by cluster, a slow_cpu fault for each restarted broker that may be overloaded if it gets its
// leaderships back during its JIT warm-up.
func (st *Stage) warmupFaults() map[int][]degradingFault {
	all := map[int][]degradingFault{}
	loadEnd, _ := st.LoadAndRunEnd()
	for i := range st.Faults.BrokerFaults() {
		b := &st.Faults.BrokerFaults()[i]
		if b.KeepsRunning() || b.OutOfSyncTime() == scenario.Forever || b.InSyncAt() >= loadEnd {
			continue
		}
		for _, broker := range b.Brokers {
			if f, ok := st.warmupFault(b, broker); ok {
				cluster := st.Cluster.ClusterOf(broker)
				all[cluster] = append(all[cluster], f)
			}
		}
	}
	return all
}

func (st *Stage) warmupFault(b *faults.BrokerFault, broker kafka.BrokerID) (f degradingFault, ok bool) {
	mean := st.Load.MeanLoadOf(broker)
	start := b.LogRecoveryEnd()
	h := mean.Hardware
	traffic := mean.TrafficAt(start, len(mean.Brokers))
	w := host.JITWarmupOf(h)
	bytes := traffic.CPUUtilization(h)
	progress, slowdown := w.ProgressPerSecond(h, math.Inf(1))
	if bytes*slowdown < minWarmupUtilization {
		return f, false
	}
	sample := st.Load.SampleLoad(start, start.Add(time.Second), time.Second)[0]
	requestCores := sample.RequestCores[st.Cluster.ClusterOf(broker)]
	if requestCores > 0 { // Not every profile has this estimate.
		progress, slowdown = w.ProgressPerSecond(h, requestCores/h.CPUPerRequest.Seconds())
	}
	_, last := st.LoadAndRunEnd()
	span := timespan.Span{
		From: st.Incidents.PreferredElectionTime(broker, b.At),
		To:   min(last, start.Add(timespan.Scale(time.Second, 1/progress))),
	}
	if span.From >= span.To {
		return f, false
	}
	// The factor is rounded, so that runs share their samples.
	requests := min(requestCores/float64(h.Cores), max(0, 1-bytes))
	remaining := progress * span.To.Sub(span.From).Seconds() / 2
	factor := math.Round(20*slowdown*(1+requests*w.ExtraRequestCost*remaining/(bytes+requests))) / 20
	return degradingFault{
		Span: span, scenarioFault: &scenario.Fault{Kind: scenario.SlowCPU, Factor: factor},
		sides: [2]degradedNodes{{brokers: []kafka.BrokerID{broker}}},
	}, factor > 1
}
