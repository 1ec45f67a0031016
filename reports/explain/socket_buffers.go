package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

const failureModeSocketBuffers = "socket buffers"

// busyWindowUtilization is the estimated utilization from which larger buffers are worth a simulation.
// An uneven placement, or a few producers that wait for each transfer in turn, can saturate such a connection.
const busyWindowUtilization = 0.3

// connectionsAbove returns the connections that need more than the given fraction of their window
// during the longest network_delay that affects them.
func connectionsAbove(spec *scenario.Spec, utilization float64) (busy []scenario.ConnectionLoad) {
	for _, l := range spec.ConnectionLoads() {
		delay := time.Duration(0)
		for i := range spec.Faults {
			if f := &spec.Faults[i]; f.Kind == scenario.NetworkDelay && delaysConnection(spec, f, &l) {
				delay = max(delay, f.Delay)
			}
		}
		if l.AddDelay(&spec.Clusters[l.Cluster], delay); l.Utilization() > utilization {
			busy = append(busy, l)
		}
	}
	return busy
}

// delaysConnection reports whether a network fault affects some connections of the given kind.
func delaysConnection(spec *scenario.Spec, f *scenario.Fault, l *scenario.ConnectionLoad) bool {
	isBroker := func(t scenario.Target) bool {
		others := []scenario.TargetKind{scenario.TargetClients, scenario.TargetProducer, scenario.TargetGroupMember, scenario.TargetConsumerNode, scenario.TargetService, scenario.TargetController, scenario.TargetActiveController}
		return t.Cluster == l.Cluster && !slices.Contains(others, t.Kind)
	}
	isOtherEnd := func(t scenario.Target) bool {
		if l.IsReplication() {
			return isBroker(t)
		}
		return t.IncludesAllClientsOf(l.Cluster) || t.Kind == scenario.TargetProducer && &spec.Producers[t.Producer] == l.Producer ||
			t.Kind == scenario.TargetGroupMember && &spec.Groups[t.Group] == l.Group
	}
	a, b := f.Between[0], f.Between[1]
	if len(a) == 0 {
		return isBroker(f.Target) || isOtherEnd(f.Target)
	}
	return slices.ContainsFunc(a, isBroker) && slices.ContainsFunc(b, isOtherEnd) || slices.ContainsFunc(b, isBroker) && slices.ContainsFunc(a, isOtherEnd)
}

// blameSocketBuffers replaces a cause that only describes slowness if a connection on the records' path
// needs more than its socket buffers carry.
func (rd *runDiagnoser) blameSocketBuffers(metric string, e *Explanation) {
	metrics := []string{MetricLag, MetricStall, eventlog.LostToFullBuffer.MetricName(), eventlog.LostExpired.MetricName()}
	modes := []string{failureModeUnknown, failureModeLoad, failureModeConsumerNetwork}
	if !slices.ContainsFunc(rd.spec.Faults, func(f scenario.Fault) bool { return f.Kind != scenario.NetworkDelay }) {
		modes = append(modes, "fault", "slow", failureModeUnderMinISR, failureModeReadReplica)
	}
	if e == nil || !slices.Contains(metrics, metric) || !slices.Contains(modes, e.FailureMode) {
		return
	}
	l := largestBy(connectionsAbove(rd.spec, busyWindowUtilization), func(l *scenario.ConnectionLoad) float64 {
		if !rd.canBeBottleneck(l, metric, e) {
			return 0
		}
		return l.Utilization()
	})
	if l == nil {
		return
	}
	e.FailureMode, e.Fixes = failureModeSocketBuffers, suggestAutotunedBuffers(newFixContext(rd.spec, nil))
	e.Facts = result.CauseFacts{}
	e.RootCause = fmt.Sprintf("the socket buffers of %s are too small. A connection needs %s, but carries only %s per round trip of %s",
		l.Owner(), format.ByteRateInMB(l.BytesPerSecond), formatBytes(int64(l.Window)), format.RoundedDuration(l.RTT))
	if l.Utilization() < 1 {
		e.RootCause += ", and is idle while a request is handled"
	}
	if rd.replayRun == nil && len(e.Fixes) > 0 { // No fix is tested for a run that is too slow to replay.
		e.RootCause += ". Try " + scenario.DescribeSettings(e.Fixes[0].Overrides)
	}
}

// canBeBottleneck reports whether a busy connection can account for a metric of the run.
func (rd *runDiagnoser) canBeBottleneck(l *scenario.ConnectionLoad, metric string, e *Explanation) bool {
	isSaturated := l.Utilization() > scenario.SaturatedConnectionUtilization
	if (rd.describeSaturatedBrokerResource() != "" || rd.describeBrokerOverload() != "") && (!isSaturated || !l.IsSlow()) {
		return false
	}
	if l.Group != nil {
		return isSaturated && (l.Group.Name == e.Group || e.Group == "" && metric == MetricLag && l.Group == rd.groupWithLargestMetric(metric))
	}
	writesWaited := metric != MetricLag || 2*rd.metricDuration(metricname.ProduceLatency) >= rd.metricDuration(MetricLag)
	// Without acks=all, slow followers delay consumers but not producers.
	return l.Utilization() > 1 || writesWaited && (isSaturated || len(rd.spec.Faults) == 0)
}

// suggestAutotunedBuffers suggests one fix for all busy connections, because any one of them would
// otherwise become the next bottleneck.
func suggestAutotunedBuffers(fc *fixContext) []Fix {
	var overrides []scenario.Override
	for _, l := range connectionsAbove(fc.spec, busyWindowUtilization) {
		for _, o := range fc.spec.AutotuningOverrides(&l) {
			if !slices.Contains(overrides, o) {
				overrides = append(overrides, o)
			}
		}
	}
	if len(overrides) == 0 {
		return nil
	}
	return []Fix{{Description: "let the operating system size the socket buffers", TradeOff: "up to a few MiB of kernel memory per busy connection", Overrides: overrides}}
}
