package autoscale

import (
	"math"
	"slices"
	"time"
)

// hpaAutoscalerKind describes a standalone Kubernetes HorizontalPodAutoscaler.
var hpaAutoscalerKind = Kind{
	Name: "hpa", SupportedMetrics: SupportedMetricNames, TargetConfigKey: "target", UsesHPA: true,
	ConfigKeys: append([]ConfigKey{
		newConfigKey("target", MetricUnitValue, "target value per consumer, in the metric's unit", ""),
		{
			Name: "metric_type", Type: EnumValue, Default: "average_value", OmitDefault: true,
			AllowedValues: []string{"average_value", "value"},
			Description: "average_value divides the metric among the pods; value multiplies the pod count by " +
				"metric/target (default: average_value, or value for a metric that cannot be divided among pods)",
		},
	}, hpaConfigKeys...),
	newScaler: newPodAutoscaler,
}

// podAutoscaler is a standalone HorizontalPodAutoscaler that scales on pod metrics or external
// metrics (pkg/controller/podautoscaler/replica_calculator.go).
type podAutoscaler struct {
	ticker
	metrics       []hpaMetric
	hpa           hpaController
	hasHadMembers bool
}

// hpaMetric is a metric of a HorizontalPodAutoscaler together with its target.
type hpaMetric struct {
	gauge       gauge
	targetValue float64
	mode        hpaScalingMode
}

// hpaScalingMode determines how a HorizontalPodAutoscaler converts a metric into a group size.
type hpaScalingMode uint8

const (
	scaleByPodAverage hpaScalingMode = iota + 1 // Pods and Resource metrics: the average over the ready members
	// scaleByAverageValue is for External and Object metrics with target type AverageValue: the desired
	// size is value/target.
	scaleByAverageValue
	// scaleByValue is for target type Value: the desired size is the ready members times value/target.
	scaleByValue
)

// newHPAMetric builds an hpaMetric from its configuration. Processing rate and CPU usage are
// measured per member, and all other metrics for the whole group. Unless metric_type is set, total
// lag uses the HPA target type AverageValue, and the other group-wide metrics use Value.
func newHPAMetric(config *Config, target MetricTarget) hpaMetric {
	m := hpaMetric{
		gauge: gauge{
			metricName:      target.Metric,
			cpuWhenBusy:     config.CPUWhenBusy(),
			delayedReadings: delayBuffer[float64]{delay: config.MetricDelay},
		},
		targetValue: target.Target,
	}
	switch target.Metric {
	case "lag", metricTotalLag:
		m.gauge.metricName = metricTotalLag
		m.mode = scaleByAverageValue
	case "cpu":
		m.mode = scaleByPodAverage
		return m
	case "records_per_second":
		m.mode = scaleByPodAverage
	default:
		m.mode = scaleByValue
	}
	switch target.Type {
	case "value":
		m.mode = scaleByValue
		if target.Metric == "records_per_second" {
			m.gauge.metricName = metricTotalRate
		}
	case "average_value":
		if m.mode == scaleByValue {
			m.mode = scaleByAverageValue
		}
	}
	return m
}

func newPodAutoscaler(config *Config, evaluationTicker ticker) Scaler {
	p := &podAutoscaler{ticker: evaluationTicker, hpa: newHPAController(config)}
	for _, f := range append([]MetricTarget{
		{Metric: config.Metric, Type: config.Words["metric_type"], Target: config.Target},
	}, config.Also...) {
		p.metrics = append(p.metrics, newHPAMetric(config, f))
	}
	return p
}

func (p *podAutoscaler) Evaluate(state *GroupState) Decision {
	now := p.advance()
	n := state.RequestedMembers
	p.hasHadMembers = p.hasHadMembers || n > 0
	if !p.hasHadMembers {
		state = withEarlierCommits(state)
	}
	best, found := largestSizeProposal(p.metrics, now, state, &p.hpa)
	if !found {
		return decisionWithoutMetric(n)
	}
	return p.hpa.decide(now, n, best)
}

// withEarlierCommits completes the state of a group that starts without members. Only an HPA that has scaled a group
// to zero scales it up again, so the group has run before, and has committed the start of each log.
func withEarlierCommits(state *GroupState) *GroupState {
	completed := *state
	completed.Partitions = slices.Clone(state.Partitions)
	for i := range completed.Partitions {
		if p := &completed.Partitions[i]; p.Committed == NotCommitted {
			p.Committed = p.LogStart
		}
	}
	return &completed
}

// decide applies the HPA's limits to the size that is proposed for a group of n members.
func (h *hpaController) decide(now time.Duration, n int, best sizeProposal) Decision {
	d := Decision{MetricValue: best.metricValue, MetricIndex: best.metricIndex, DesiredMembers: best.desiredMembers}
	d.Members, d.LimitedBy = h.nextGroupSize(now, n, best.proposedMembers)
	if best.withinTolerance && d.LimitedBy == NotLimited {
		d.LimitedBy = WithinTolerance
	}
	return d
}

// A sizeProposal is the group size that one metric recommends.
type sizeProposal struct {
	metricIndex     int // index into the HPA's metrics
	metricValue     float64
	desiredMembers  int
	withinTolerance bool // the metric is close enough to its target, so the current group size is proposed
	proposedMembers int

	// The remaining fields describe a KEDA trigger.
	isCapped        bool // the partition count has lowered the metric
	isShortOfTarget bool // only the tolerance keeps the group from growing to that cap
	isFallback      bool
}

// largestSizeProposal returns the largest of the group sizes that the metrics recommend. It returns
// false if no metric is available, or if one metric is unavailable and the remaining metrics would
// shrink the group (computeReplicasForMetrics in Kubernetes's horizontal.go).
func largestSizeProposal(
	metrics []hpaMetric,
	now time.Duration,
	state *GroupState,
	h *hpaController,
) (best sizeProposal, found bool) {
	anyUnavailable := false
	for i := range metrics {
		m := &metrics[i]
		value, ok := m.gauge.read(now, state)
		if !ok {
			anyUnavailable = true
			continue
		}
		p := m.propose(value, state, h)
		p.metricIndex = i
		if !found || p.proposedMembers > best.proposedMembers {
			best = p
			found = true
		}
	}
	return best, found && !(anyUnavailable && best.proposedMembers < state.RequestedMembers)
}

// propose returns the group size that a value of the metric recommends.
func (m *hpaMetric) propose(value float64, state *GroupState, h *hpaController) sizeProposal {
	n := state.RequestedMembers
	p := sizeProposal{metricValue: value}
	p.desiredMembers, p.withinTolerance = m.desiredMembers(value, n, min(state.ReadyMembers, n), h)
	p.proposedMembers = p.desiredMembers
	if p.withinTolerance {
		p.proposedMembers = n
	}
	return p
}

// desiredMembers returns the group size that the metric value calls for, and whether the value is
// within the tolerance of its target.
func (m *hpaMetric) desiredMembers(value float64, n, ready int, h *hpaController) (int, bool) {
	ratio := value / m.targetValue
	switch {
	case m.mode == scaleByAverageValue, n == 0: // getUsageRatioReplicaCount
		return int(math.Ceil(ratio)), n > 0 && h.isWithinTolerance(ratio/float64(n))
	case m.mode == scaleByValue:
		return int(math.Ceil(ratio * float64(ready))), h.isWithinTolerance(ratio)
	case ratio > 1 && ready < n:
		// Lower the average, because the HPA assumes zero usage for pods that are still starting.
		ratio *= float64(ready) / float64(n)
		return int(math.Ceil(ratio * float64(n))), ratio < 1 || h.isWithinTolerance(ratio)
	}
	return int(math.Ceil(ratio * float64(ready))), h.isWithinTolerance(ratio)
}

// DefaultsToAverageValue reports whether the HPA divides the metric among the members when
// metric_type is not set.
func (c *Config) DefaultsToAverageValue() bool {
	return c.Kind != "hpa" || c.Metric == "lag" || c.Metric == "total_lag" || c.Metric == "records_per_second" ||
		c.Metric == "cpu"
}

// CPUWhenBusy returns the value of the cpu metric for a member that uses all of its cores, relative to the CPU
// request of its pod.
func (c *Config) CPUWhenBusy() float64 { return paramOrDefault(c.Parameters, "busy_shows", 1) }
