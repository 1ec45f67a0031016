package results

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// measureProducer sets the rates that a producer had during a period.
func (st *Stage) measureProducer(u *wait.User, producer int, from, to sim.Time) {
	bytes := 0.0
	for i := range st.Streams {
		if s := &st.Streams[i]; s.ProducerIndex == producer && s.ForwardingGroupIndex == setup.NoIndex {
			bytes += float64(s.RecordsBetween(from, to) * float64(s.MeanRecordBytes))
		}
	}
	u.OfferedRate = float64(st.Clients[producer].GeneratedRate().MaxRate(from, to))
	u.WrittenByteRate = bytes / to.Sub(from).Seconds()
}

// consumerWaits explains the peak of each group's lag, and the lags and delivery latencies that objectives limit.
func (st *Stage) consumerWaits(observations []result.Observation) (all []wait.Wait) {
	if !st.MeasuresWaits {
		return nil
	}
	lagRequests := wait.Requests(st.Spec, metricname.LagTime)
	for i := range st.DeclaredSpec().Groups {
		metric := metricname.LagTime + metricname.OfGroup(st.Spec.Groups[i].Name)
		lag, sources := st.lagTimeOf(i)
		statistics := []wait.Statistic{wait.Max}
		if r := slices.IndexFunc(lagRequests, func(r wait.Request) bool { return r.Metric == metric }); r >= 0 {
			statistics = append(statistics, lagRequests[r].Statistics...)
		}
		for _, statistic := range statistics {
			if w, found := breakdown.Explain(metric, statistic, statistic.SecondsIn(lag), sources...); found {
				all = append(all, w)
			}
		}
	}
	for _, r := range wait.Requests(st.Spec, metricname.DeliveryLatency) {
		all = append(all, explainRequest(r, observations, st.deliveryWaitsOf(r.Metric))...)
	}
	for i := range all {
		st.Consumers.CompleteOrigin(&all[i])
	}
	return all
}

// lagTimeOf returns the time lag of a declared group and its waits, including those after a failover.
func (st *Stage) lagTimeOf(group int) (*stats.Sketch, []*breakdown.Distribution) {
	g := st.Latency.OfGroup(group)
	x := st.StandbyGroups.Replacing(group)
	if x == nil {
		return &g.LagTime, []*breakdown.Distribution{g.Waits.LagTime}
	}
	lag := new(stats.Sketch)
	standby := st.Latency.OfGroup(x.Index)
	lag.Merge(&g.LagTime)
	lag.Merge(&standby.LagTime)
	return lag, []*breakdown.Distribution{g.Waits.LagTime, standby.Waits.LagTime}
}

// writeWaits explains the longest stall of each topic, the produce latencies that objectives limit, and the peak
// latency of slow producers.
func (st *Stage) writeWaits(observations []result.Observation) []wait.Wait {
	if !st.MeasuresWaits {
		return nil
	}
	peakOf := func(producer int, metric string, figure float64) (wait.Wait, bool) {
		return breakdown.Explain(metric, wait.Max, figure, st.Latency.WaitsOfProducer(producer))
	}
	all := append(st.Effects.StallWaits(), result.ExplainSlowWrites(st.Spec, observations, peakOf)...)
	for _, r := range wait.Requests(st.Spec, metricname.ProduceLatency) {
		var sources []*breakdown.Distribution
		for _, i := range st.ProducersOf(r.Metric) {
			sources = append(sources, st.Latency.WaitsOfProducer(i))
		}
		all = append(all, explainRequest(r, observations, sources)...)
	}
	return all
}

// serviceWaits explains the request latencies and view ages that objectives limit.
func (st *Stage) serviceWaits(observations []result.Observation) (all []wait.Wait) {
	if !st.MeasuresWaits || st.ServiceModel == nil {
		return nil
	}
	for _, name := range []string{metricname.RequestsLatency, metricname.ViewAge} {
		for _, r := range wait.Requests(st.Spec, name) {
			waits := breakdown.NewDistribution()
			for caller := range st.Spec.Requests {
				if r.Metric == name || r.Metric == name+metricname.OfCaller(st.Spec.Requests[caller].Name) {
					st.addWaitsOfCaller(waits, name, caller)
				}
			}
			all = append(all, explainRequest(r, observations, []*breakdown.Distribution{waits})...)
		}
	}
	for i := range all {
		st.Consumers.CompleteOrigin(&all[i])
	}
	return all
}

// addWaitsOfCaller adds the waits of a caller's request latency or view age, which services.SumBySource and
// fillServiceResults compose.
func (st *Stage) addWaitsOfCaller(to *breakdown.Distribution, metric string, caller int) {
	for i, route := range services.Routes(st.Spec.Requests) {
		isVisibleAtOnce := st.Spec.Requests[caller].Rollout != nil &&
			len(st.Spec.ReachablePublishingServices(route.Service)) == 0
		if route.Source == caller && route.Path != services.ShadowPath &&
			(metric == metricname.RequestsLatency || isVisibleAtOnce) {
			st.Calls.AddRequestWaits(to, i)
		}
	}
	if metric != metricname.ViewAge {
		return
	}
	loadEnd, _ := st.LoadAndRunEnd()
	run := st.Calls.ServiceRun()
	for i := range st.Spec.Services {
		v := &st.Spec.Services[i]
		untilPublished := wait.Observation{Origin: wait.Origin{Service: v.Name}}
		untilPublished.Parts.Add(wait.DownstreamCall.On(wait.Consumer), run.MeanTimeToPublish[i].Seconds())
		for g := 0; v.Publishes != nil && g < len(st.Spec.Groups); g++ {
			if k := slices.Index(st.Spec.Groups[g].Topics, st.Spec.Producers[*v.Publishes].Topic); k >= 0 {
				to.AddDelayed(st.Latency.OfGroup(g).Waits.DeliveryLatencyByTopic[k],
					run.CallsBetween(caller, i, 0, loadEnd), &untilPublished)
			}
		}
	}
}

// explainRequest returns the waits behind the requested statistics of a metric that is the union of sources.
func explainRequest(r wait.Request, observations []result.Observation, sources []*breakdown.Distribution) []wait.Wait {
	if len(sources) == 0 {
		return nil
	}
	return result.ExplainRequest(r, observations,
		func(metric string, s wait.Statistic, figure float64) (wait.Wait, bool) {
			return breakdown.Explain(metric, s, figure, sources...)
		})
}

// deliveryWaitsOf returns the waits of each group and topic that a delivery latency covers.
func (st *Stage) deliveryWaitsOf(metric string) (sources []*breakdown.Distribution) {
	for i := range st.Spec.Groups {
		for k, waits := range st.Latency.OfGroup(i).Waits.DeliveryLatencyByTopic {
			if st.Consumers.IsCoveredBy(metric, i, k) {
				sources = append(sources, waits)
			}
		}
	}
	return sources
}

// setDownBrokers notes the brokers that were down at the end of a wait for a shared resource.
func (st *Stage) setDownBrokers(w *wait.Wait) {
	if w.Users == nil {
		return
	}
	cluster := max(0, slices.IndexFunc(st.Spec.Clusters, func(c scenario.Cluster) bool { return c.Name == w.Cluster }))
	_, end := w.Period()
	for _, b := range st.Cluster.BrokersOf(cluster) {
		isDown := func(f faults.BrokerFault) bool {
			return !f.KeepsRunning() && f.At <= sim.Time(end) && sim.Time(end) < f.RestartAt() &&
				slices.Contains(f.Brokers, b)
		}
		if slices.ContainsFunc(st.Faults.BrokerFaults(), isDown) {
			w.DownBrokers = append(w.DownBrokers, st.BrokerNumber(b))
		}
	}
}

// longestCommitOutage returns the longest time for which a group could not commit its offsets during the load.
func (st *Stage) longestCommitOutage() (longest result.CommitOutage) {
	if !st.MeasuresWaits || len(st.Faults.BrokerFaults())+len(st.Faults.NetworkPartitions()) == 0 {
		return longest
	}
	loadEnd, _ := st.LoadAndRunEnd()
	for i := range st.DeclaredSpec().Groups {
		g := &st.Spec.Groups[i]
		if g.IsShareGroup() || st.StandbyGroups.Replacing(i) != nil {
			continue
		}
		_, belowMinISR := st.Incidents.OffsetsOutagesOf(g)
		cuts := st.Incidents.CutsFromCoordinator(i)
		outages := timespan.Union(slices.Concat(belowMinISR, st.Incidents.UnreplicatedCommitsOf(g), cuts))
		for _, x := range timespan.Intersect(outages, []timespan.Span{{From: 0, To: loadEnd}}) {
			var cutOff time.Duration
			for _, cut := range timespan.Intersect(cuts, []timespan.Span{x}) {
				cutOff += cut.Length()
			}
			longest.Raise(result.NewCommitOutage(g.Name, x.Length(), cutOff))
		}
	}
	return longest
}
