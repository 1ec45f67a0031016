package ledger

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// addBrokerResourceUsage adds each broker's resource usage to s. For every second of load after the
// warm-up, it records the bytes that the broker received and sent (to and from clients, brokers and
// controllers combined) and the bytes that its container wrote to disk.
//
// Network bytes are counted at the interface, so unlike the model's they include TCP, IP and
// Ethernet headers. Disk bytes are counted when they enter the page cache, as in the model, in
// pages of 4 KiB.
//
// A broker's utilization is the CPU time of all threads in its container, including the JVM's
// compiler and garbage collector, divided by the available core time. Network and disk utilization
// cannot be observed from outside, so the CPU is reported as the busiest resource.
func (a *runAnalyzer) addBrokerResourceUsage(s *tally.Counts) {
	var brokers []scenario.Broker
	for c := range a.spec.Clusters {
		brokers = append(brokers, a.spec.Clusters[c].Brokers...)
	}
	s.Brokers = make([]tally.Broker, len(brokers))
	for b := range s.Brokers {
		broker := &s.Brokers[b]
		broker.NetworkInBytesPerSecond = new(stats.Sketch)
		broker.NetworkOutBytesPerSecond = new(stats.Sketch)
		broker.DiskWriteBytesPerSecond = new(stats.Sketch)
		samples := a.resourceUsageSamplesOfNode(b + 1)
		for i := 1; i < len(samples); i++ {
			a.addThroughputSample(broker, &samples[i-1], &samples[i])
		}
		broker.MeanUtilization, broker.PeakUtilization = a.cpuUtilization(samples, max(1, brokers[b].Hardware.Cores))
		if broker.MeanUtilization.Known && broker.MeanUtilization.BusyFraction >= s.MeanUtilization.BusyFraction {
			s.MeanUtilization = broker.MeanUtilization
		}
		if broker.PeakUtilization.Known && broker.PeakUtilization.BusyFraction >= s.PeakUtilization.BusyFraction {
			s.PeakUtilization = broker.PeakUtilization
		}
	}
	s.UtilizationByResource = []tally.ResourceUtilization{
		{Name: "cpu", MeanUtilization: s.MeanUtilization, PeakUtilization: s.PeakUtilization},
		{Name: "network"},
		{Name: "disk"},
	}
}

// cpuUtilization returns the fraction of its cores that a broker used during the load, on average
// and in the busiest second.
func (a *runAnalyzer) cpuUtilization(samples []ResourceUsageSample, cores int) (mean, peak tally.Utilization) {
	used := time.Duration(0)
	length := time.Duration(0)
	for i := 1; i < len(samples); i++ {
		x, y := &samples[i-1], &samples[i]
		if !a.isDuringLoad(x, y) {
			continue
		}
		busy := time.Duration(counterIncrease(int64(x.CPUTime), int64(y.CPUTime)))
		elapsed := y.At.Sub(x.At)
		used += busy
		length += elapsed
		peak.Known = true
		peak.BusyFraction = max(peak.BusyFraction, busy.Seconds()/(elapsed.Seconds()*float64(cores)))
	}
	if length > 0 {
		mean = tally.Utilization{BusyFraction: used.Seconds() / (length.Seconds() * float64(cores)), Known: true}
	}
	return mean, peak
}

// isDuringLoad reports whether the interval between two samples ends after the warm-up and before
// the load stops.
func (a *runAnalyzer) isDuringLoad(x, y *ResourceUsageSample) bool {
	at := a.toScenarioTime(y.At)
	return at >= a.warmupEnd && at <= a.loadEnd && y.At.After(x.At)
}

// resourceUsageSamplesOfNode returns the usage samples of a node during the run, sorted by time.
func (a *runAnalyzer) resourceUsageSamplesOfNode(node int) (list []ResourceUsageSample) {
	for i := range a.runObservations.UsageSamples {
		at := a.toScenarioTime(a.runObservations.UsageSamples[i].At)
		if a.runObservations.UsageSamples[i].NodeID == node && at >= 0 && at <= a.runEnd {
			list = append(list, a.runObservations.UsageSamples[i])
		}
	}
	slices.SortStableFunc(list, func(x, y ResourceUsageSample) int { return x.At.Compare(y.At) })
	return list
}

// addThroughputSample records the network and disk rates between two usage samples, which are
// normally about a second apart. While a broker is down the gap can be longer, so the rates are
// weighted by its length in seconds.
func (a *runAnalyzer) addThroughputSample(b *tally.Broker, x, y *ResourceUsageSample) {
	if !a.isDuringLoad(x, y) {
		return
	}
	length := y.At.Sub(x.At)
	seconds := uint64(max(1, math.Round(length.Seconds())))
	rate := func(before, after int64) int64 {
		return int64(math.Round(float64(counterIncrease(before, after)) / length.Seconds()))
	}
	b.NetworkInBytesPerSecond.Add(rate(x.ClientBytesIn, y.ClientBytesIn)+rate(x.InternalBytesIn, y.InternalBytesIn),
		seconds)
	b.NetworkOutBytesPerSecond.Add(rate(x.ClientBytesOut, y.ClientBytesOut)+
		rate(x.InternalBytesOut, y.InternalBytesOut), seconds)
	b.DiskWriteBytesPerSecond.Add(rate(x.DiskBytesWritten, y.DiskBytesWritten), seconds)
}

// counterIncrease returns how much a cumulative counter grew from before to after. If after is
// lower, the counter was reset along with its container, and the result is after.
func counterIncrease(before, after int64) int64 {
	if after < before {
		return after
	}
	return after - before
}
