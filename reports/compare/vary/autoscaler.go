package vary

import (
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// AutoscalerOverrides returns the PATH=VALUE overrides that switch a group's autoscaler to another
// kind when only the kind is varied. Settings that both kinds support are kept, and the rest take
// the new kind's defaults. The note describes the resulting configuration. There are no overrides
// if key is not an autoscaler kind or the group already has that kind; the value is then applied
// unchanged.
func AutoscalerOverrides(spec *scenario.Spec, key, kind string) (overrides []string, note string) {
	group, hasSuffix := strings.CutSuffix(key, ".autoscaler.kind")
	name, hasPrefix := strings.CutPrefix(group, "consumers.")
	i := slices.IndexFunc(spec.Groups, func(g scenario.Group) bool {
		matches, _ := path.Match(name, g.Name) // a group with a count is addressed by its name pattern
		return matches
	})
	if number, err := strconv.Atoi(name); err == nil && i < 0 && number < len(spec.Groups) {
		i = number
	}
	if !hasSuffix || !hasPrefix || i < 0 {
		return nil, ""
	}
	g := &spec.Groups[i]
	original := g.Autoscaler
	if original == nil {
		original = &autoscale.Config{Kind: "fixed", Min: 1, Max: max(1, partitionCount(spec, g)/g.ConsumersPerPod()), Interval: defaultInterval}
	} else if original.Kind == kind {
		return nil, ""
	}
	b := autoscalerBuilder{original: original, podRecordsPerSecond: podRecordsPerSecond(g)}
	b.kind, _ = autoscale.FindKind(kind)
	if g.Startup > 0 { // keep the startup time, which may have been set on the autoscaler
		overrides = []string{group + ".startup=" + formatMetricValue(g.Startup.Seconds(), "lag_time")}
	}
	if kind == "fixed" {
		maxPods := original.Max
		if g.Autoscaler == nil {
			maxPods = g.InitialPods()
		}
		b.add("min", strconv.Itoa(maxPods))
		b.rationale = "as many members as there may be at the peak"
		overrides = append(overrides, fmt.Sprintf("%s.members=%d", group, g.MembersValue(maxPods)))
	} else if kind != "schedule" { // a schedule is defined only by its steps
		b.addCommonKeys()
		b.addTarget()
	}
	value := "{" + strings.Join(append([]string{"kind: " + kind}, b.entries...), ", ") + "}"
	note = kind + " runs as " + value
	if b.rationale != "" {
		note += ": " + b.rationale
	}
	return append(overrides, group+".autoscaler="+value), note + "."
}

// defaultInterval is how often an autoscaler is evaluated if the scenario does not set an interval.
const defaultInterval = 15 * time.Second

// partitionCount returns the number of partitions that a group consumes, which is the maximum
// number of active consumers.
func partitionCount(spec *scenario.Spec, g *scenario.Group) int {
	n := 0
	for _, t := range g.Topics {
		n += spec.Topics[t].Partitions
	}
	return n
}

// podRecordsPerSecond returns the rate at which one pod can process records, or 0 if it is
// unlimited.
func podRecordsPerSecond(g *scenario.Group) float64 {
	if g.Processing.TotalTime() <= 0 {
		return 0
	}
	return float64(g.Processing.Threads*g.ConsumersPerPod()) / g.Processing.TotalTime().Seconds()
}

// An autoscalerBuilder derives the configuration of an autoscaler of another kind from an existing
// one.
type autoscalerBuilder struct {
	kind                autoscale.Kind
	original            *autoscale.Config
	podRecordsPerSecond float64
	entries             []string // "key: value" pairs in scenario syntax
	rationale           string
}

func (b *autoscalerBuilder) add(key, value string) { b.entries = append(b.entries, key+": "+value) }

// addCommonKeys adds the settings that all autoscaler kinds support: min and max, plus interval and
// metric_delay if they differ from their defaults.
func (b *autoscalerBuilder) addCommonKeys() {
	minPods := b.original.Min
	if !b.kind.CanScaleToZero { // this kind cannot scale up from zero
		minPods = max(minPods, 1)
	}
	b.add("min", strconv.Itoa(minPods))
	b.add("max", strconv.Itoa(b.original.Max))
	for _, t := range []struct {
		key                 string
		value, defaultValue time.Duration
	}{{"interval", b.original.Interval, defaultInterval}, {"metric_delay", b.original.MetricDelay, 0}} {
		if t.value != t.defaultValue {
			b.add(t.key, formatMetricValue(t.value.Seconds(), "lag_time"))
		}
	}
}

// addTarget adds the scaling metric and its target per consumer. The original target is kept if the
// new kind can scale on the same metric.
func (b *autoscalerBuilder) addTarget() {
	metric, target := scalingTarget(b.original)
	key := slices.IndexFunc(b.kind.Keys, func(k autoscale.Key) bool { return k.Name == b.kind.TargetKey })
	switch {
	case key < 0: // this kind has no target setting
	case b.kind.DefaultMetric != "" && metric == b.kind.DefaultMetric:
		b.add(b.kind.TargetKey, formatMetricValue(target, metric))
	case b.kind.DefaultMetric != "":
		b.rationale = fmt.Sprintf("its own %s is %s", b.kind.TargetKey, b.kind.Keys[key].Default)
	default:
		if target == 0 {
			metric, target = "records_per_second", defaultUtilization*b.podRecordsPerSecond
			if target == 0 {
				return // the scenario parser will report the missing target
			}
			b.rationale = fmt.Sprintf("its target is %v %% of what a member can process", 100*defaultUtilization)
		}
		b.add("metric", metric)
		b.add(b.kind.TargetKey, formatMetricValue(target, metric))
		if b.kind.Name == "threshold" { // scale down at half the target, so going from two consumers to one stays below it
			b.add("scale_down_below", formatMetricValue(target/2, metric))
		}
	}
}

// defaultUtilization is the target fraction of time that a consumer is busy. It is the default of
// Flink's autoscaler (job.autoscaler.utilization.target).
const defaultUtilization = 0.7

// scalingTarget returns the metric on which an autoscaler scales and its target per consumer, which
// is 0 if none is set.
func scalingTarget(a *autoscale.Config) (metric string, target float64) {
	key, target := a.TargetSetting()
	if key == "target" && a.Metric == "cpu" { // the CPU target is relative to the pod's CPU request
		target /= a.CPUWhenBusy()
	}
	return a.Metric, target
}

// formatMetricValue formats a value of an autoscaler metric in scenario syntax, with its unit.
func formatMetricValue(value float64, metric string) string {
	number := func(v float64) string { return strconv.FormatFloat(v, 'g', 6, 64) }
	switch metric {
	case "lag_time":
		return number(value) + " s"
	case "records_per_second":
		return number(value) + "/s"
	case "cpu":
		return number(100*value) + " %"
	}
	return number(value)
}
