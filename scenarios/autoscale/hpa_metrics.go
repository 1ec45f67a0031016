package autoscale

import (
	"math"
	"time"
)

// hpaKind describes a standalone Kubernetes HorizontalPodAutoscaler.
func hpaKind() Kind {
	return Kind{
		Name: "hpa", Metrics: SupportedMetricNames(), TargetKey: "target", UsesHPA: true,
		Keys: append([]Key{
			newKey("target", MetricValue, "for one member, with the metric's unit", ""),
			omitDefault(newKey("metric_type", EnumValue, "value multiplies the members by metric/target, average_value divides the metric among them; average_value, but value for a metric that members do not share", "average_value", "average_value", "value")),
		}, hpaKeys()...),
		newScaler: newPodAutoscaler,
	}
}

// podAutoscaler is a standalone HorizontalPodAutoscaler that scales on pod metrics or external
// metrics (pkg/controller/podautoscaler/replica_calculator.go).
type podAutoscaler struct {
	ticker
	metrics []hpaMetric
	hpa     hpaController
}

// hpaMetric is a metric of a HorizontalPodAutoscaler together with its target.
type hpaMetric struct {
	gauge  gauge
	target float64
	mode   scalingMode
}

// scalingMode determines how a HorizontalPodAutoscaler converts a metric into a group size.
type scalingMode uint8

const (
	modePerPod       scalingMode = iota + 1 // Pods and Resource metrics: the average over the ready members
	modeAverageValue                        // External and Object metrics with AverageValue: one value divided among all members
	modeValue                               // target type Value: ready members times value/target
)

// newHPAMetric builds an hpaMetric from its configuration. Processing rate and CPU usage are per
// member, and all other metrics refer to the group. Of the group metrics, only lag in records is
// divided among the members by default.
func newHPAMetric(config *Config, target MetricTarget) hpaMetric {
	m := hpaMetric{gauge: gauge{metric: target.Metric, cpuWhenBusy: config.CPUWhenBusy(), readings: delayBuffer[float64]{delay: config.MetricDelay}}, target: target.Target}
	switch target.Metric {
	case "lag", metricTotalLag:
		m.gauge.metric, m.mode = metricTotalLag, modeAverageValue
	case "cpu":
		m.mode = modePerPod
		return m
	case "records_per_second":
		m.mode = modePerPod
	default:
		m.mode = modeValue
	}
	switch target.Type {
	case "value":
		m.mode = modeValue
		if target.Metric == "records_per_second" {
			m.gauge.metric = metricTotalRate
		}
	case "average_value":
		if m.mode == modeValue {
			m.mode = modeAverageValue
		}
	}
	return m
}

func newPodAutoscaler(config *Config, c ticker) Scaler {
	p := &podAutoscaler{ticker: c, hpa: newHPAController(config)}
	for _, f := range append([]MetricTarget{{Metric: config.Metric, Type: config.Words["metric_type"], Target: config.Target}}, config.Also...) {
		p.metrics = append(p.metrics, newHPAMetric(config, f))
	}
	return p
}

func (p *podAutoscaler) Next() time.Duration { return p.next }

func (p *podAutoscaler) Evaluate(v *GroupState) Decision {
	now, n := p.next, v.Members
	p.next += p.interval
	best, found := largestProposal(p.metrics, now, v, &p.hpa)
	if !found {
		return Decision{Members: n, DesiredMembers: n, LimitedBy: MetricUnavailable}
	}
	d := Decision{MetricValue: best.metricValue, MetricIndex: best.metricIndex, DesiredMembers: best.desiredMembers}
	d.Members, d.LimitedBy = p.hpa.sync(now, n, best.members)
	if best.withinTolerance && d.LimitedBy == NotLimited {
		d.LimitedBy = WithinTolerance
	}
	return d
}

// A proposal is the group size that one metric recommends.
type proposal struct {
	metricIndex     int // index into the HPA's metrics
	metricValue     float64
	desiredMembers  int
	withinTolerance bool // if set, members is the current group size
	members         int
}

// largestProposal returns the proposal with the most members. It returns false if no metric is
// available, or if one is unavailable and the others would scale down (computeReplicasForMetrics in
// horizontal.go).
func largestProposal(metrics []hpaMetric, now time.Duration, v *GroupState, h *hpaController) (best proposal, found bool) {
	anyUnavailable := false
	for i := range metrics {
		m := &metrics[i]
		value, ok := m.gauge.read(now, v)
		if !ok {
			anyUnavailable = true
			continue
		}
		p := proposal{metricIndex: i, metricValue: value}
		p.desiredMembers, p.withinTolerance = m.desiredMembers(value, v.Members, min(v.ReadyMembers, v.Members), h)
		if p.members = p.desiredMembers; p.withinTolerance {
			p.members = v.Members
		}
		if !found || p.members > best.members {
			best, found = p, true
		}
	}
	return best, found && !(anyUnavailable && best.members < v.Members)
}

// desiredMembers returns the group size that the metric value calls for, and whether the value is
// within the tolerance of its target.
func (m *hpaMetric) desiredMembers(value float64, n, ready int, h *hpaController) (int, bool) {
	ratio := value / m.target
	switch {
	case m.mode == modeAverageValue:
		return int(math.Ceil(ratio)), n > 0 && h.isWithinTolerance(ratio/float64(n))
	case m.mode == modeValue:
		return int(math.Ceil(ratio * float64(ready))), h.isWithinTolerance(ratio)
	case ratio > 1 && ready < n: // starting pods are assumed to have zero usage
		ratio *= float64(ready) / float64(n)
		return int(math.Ceil(ratio * float64(n))), ratio < 1 || h.isWithinTolerance(ratio)
	}
	return int(math.Ceil(ratio * float64(ready))), h.isWithinTolerance(ratio)
}

// DefaultsToAverageValue reports whether the HPA divides the metric among the members when
// metric_type is not set.
func (c *Config) DefaultsToAverageValue() bool {
	return c.Kind != "hpa" || c.Metric == "lag" || c.Metric == "total_lag" || c.Metric == "records_per_second" || c.Metric == "cpu"
}

// CPUWhenBusy returns the value of the cpu metric for a fully busy member, relative to the CPU
// request of its pod.
func (c *Config) CPUWhenBusy() float64 { return paramOrDefault(c.Parameters, "busy_shows", 1) }
