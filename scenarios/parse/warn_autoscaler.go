package parse

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/formats/keda"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// warnAboutAutoscaler warns about autoscaler settings that probably do not behave as intended.
func (s *resolver) warnAboutAutoscaler(g *scenario.Group, f *rawAutoscaler) {
	s.addImportWarnings(f.imported.Warnings)
	if g.Autoscaler == nil || !f.kind.valid {
		return
	}
	if f.imported.Pause != "" {
		s.warnCaveat(diag.AutoscalerPaused, f.keyPosition("from"),
			"the ScaledObject is paused by its annotation %s, which is not simulated. "+
				"Remove the annotation, or replace the autoscaler with members", keda.AnnotationPrefix+f.imported.Pause)
	}
	s.warnAboutTriggerTopics(g, f)
	if f.hasOwnTriggers() && !g.Autoscaler.HasKafkaTrigger() {
		s.warnCaveat(diag.AutoscalerTopicsDiffer, f.keyPosition("triggers"),
			"triggers: the metric %s ignores Kafka triggers; remove them, or set metric: lag", g.Autoscaler.Metric)
	}
	if name := "scale_to_zero_on_invalid_offset"; g.Members == 0 && g.Autoscaler.Flags[name] {
		s.warn(diag.AutoscalerNeverStarts, f.keyPosition(name),
			"%s: the group never starts, because it has no consumers and no committed offsets, "+
				"which counts as no lag; set members: 1 in the group, or remove this key", name)
	}
	s.warnAboutPartitionLimit(g, f)
	s.warnAboutSteadyStateLagAboveThreshold(g, f)
	s.warnAboutMetricSaturation(g, f)
	s.warnAboutOscillatingAutoscaler(g.Autoscaler, f)
	s.warnAboutTriggerWithoutTopic(g, f)
}

// warnAboutTriggerTopics warns about the imported Kafka triggers whose topic is unknown, or is not read by the group.
func (s *resolver) warnAboutTriggerTopics(g *scenario.Group, f *rawAutoscaler) {
	if !g.Autoscaler.HasKafkaTrigger() || f.hasOwnTriggers() {
		return
	}
	if variable := f.imported.TopicVariable; variable != nil && len(g.Topics) > 1 {
		s.warnCaveat(diag.AutoscalerTopicsDiffer, variable.Position, "%s", keda.DescribeTopicVariable(variable))
	}

	report := s.warn
	if len(g.Topics) > 1 { // Use the more prominent warning, because the choice of topics affects the result.
		report = s.warnCaveat
	}
	consequence := "it is ignored"
	if len(g.Autoscaler.Triggers) == 0 {
		consequence = "the lag of all of the group's topics is used"
	}
	for i := range f.triggers.val {
		topic := &f.triggers.val[i].val.topic
		if topic.valid && s.indexInGroupTopics(g, topic.val) < 0 {
			report(diag.AutoscalerTopicsDiffer, topic.node.Position,
				"a trigger watches topic %s, which the group does not read, so %s", topic.val, consequence)
		}
	}
}

// warnAboutOscillatingAutoscaler warns if the autoscaler scales in proportion to a lag that is not
// measured per member, such as the group's total lag. Adding members does not lower that lag until
// they have caught up. The autoscaler therefore overshoots, and the group size oscillates.
func (s *resolver) warnAboutOscillatingAutoscaler(a *autoscale.Config, f *rawAutoscaler) {
	description := map[string]string{
		"lag":         "the lag of the whole group",
		"total_lag":   "the lag of the whole group",
		"max_lag":     "the lag of the worst partition",
		"average_lag": "the mean lag per partition",
		"lag_time":    "the age of the oldest record",
	}[a.Metric]
	multiplied := (a.Kind == "target_tracking" && a.Metric != "lag") || (a.Kind == "hpa" &&
		(a.Words["metric_type"] == "value" || (!a.DefaultsToAverageValue() && a.Words["metric_type"] == "")))
	if description == "" || !multiplied {
		return
	}
	s.warn(diag.AutoscalerOscillates, f.keyPosition("target"),
		"the autoscaler will oscillate: %s is not divided by the number of consumers, "+
			"so consumers keep being added while it is above "+
			"the target and are removed once it clears; scale on a per-consumer metric, such as lag, "+
			"records_per_second or cpu", description)
}

// warnAboutPartitionLimit warns if the autoscaler can add members that get no partition, or if it
// stops before each partition has its own member.
func (s *resolver) warnAboutPartitionLimit(g *scenario.Group, f *rawAutoscaler) {
	a := g.Autoscaler
	usable, largest := s.partitionCounts(g)
	_, all := s.spec.WidestTrigger(g)
	maxMembers := a.Max
	if g.Config.Assignor == scenario.RangeAssignor {
		// The range assignor starts each topic at the first member, so the largest topic sets the limit.
		usable = largest
	}
	if a.IsCappedByPartitions() {
		maxMembers = min(maxMembers, all)
	}
	if useful := g.PodCountForConsumers(usable); maxMembers > useful+s.spec.SparePods(g) && !g.IsShareGroup() {
		s.warn(diag.AutoscalerMaxTooHigh, f.keyPosition("max"),
			"the maximum of %s is more than the group's %s can keep busy, so %s would be idle; set max: %d",
			g.FormatPodCount(maxMembers), format.Count(usable, "partition"), g.FormatPodCount(maxMembers-useful),
			useful)
	}
	if !a.IsCappedByPartitions() || a.Behavior == nil {
		return
	}
	// KEDA caps the reported lag at the threshold times the partition count, so with n members the
	// HPA sees a ratio of at most partitions/n.
	tolerance := a.Behavior.Up.Tolerance
	stallSize := int(math.Ceil(float64(all) / (1 + tolerance)))
	if stallSize >= min(g.PodCountForConsumers(all), a.Max) {
		return
	}

	key := "behavior"
	cause := "a behavior block"
	place := " under scaleUp, or remove the block"
	if !f.behavior.isSet() {
		key = f.behaviorKeys()[0]
		cause = key
		place = " next to it"
	}
	s.warn(diag.AutoscalerMayStick, f.keyPosition(key),
		"the group may stop growing at %s for %s, however large the lag: with %s, "+
			"a tolerance of %s %% blocks the last steps; set tolerance: %.2g%s",
		g.FormatPodCount(stallSize), format.Count(all, "partition"), cause, format.ExactNumber(tolerance*100),
		math.Floor(100/float64(all))/100, place)
}

// partitionCounts returns the total number of partitions that a group consumes, and the number in
// its largest topic.
func (s *resolver) partitionCounts(g *scenario.Group) (all, largest int) {
	for _, t := range g.Topics {
		all += s.spec.Topics[t].Partitions
		largest = max(largest, s.spec.Topics[t].Partitions)
	}
	return all, largest
}

// warnAboutSteadyStateLagAboveThreshold warns if a consumer group exceeds its autoscaler's lag
// threshold even while it keeps up. Lag is measured from committed offsets, so on average it
// includes half a commit interval of records that are already processed.
func (s *resolver) warnAboutSteadyStateLagAboveThreshold(g *scenario.Group, f *rawAutoscaler) {
	a := g.Autoscaler
	name, threshold := a.TargetKeyAndValue()
	trigger, all := s.spec.WidestTrigger(g)
	if a.HasKafkaTrigger() {
		threshold = trigger.LagThreshold
	}
	commitInterval := g.Config.AutoCommitInterval
	if g.State != nil {
		commitInterval = g.State.Checkpoint
	}
	if (a.Metric != "lag" && (a.Metric != "total_lag" || a.Kind == "target_tracking")) || threshold == 0 ||
		a.IsForShareGroup || g.CommitTiming() != scenario.CommitAfterProcessing ||
		g.Processing.TotalTimePerRecord() == 0 {
		return
	}
	capacity := float64(g.Processing.Threads*g.ConsumersPerPod()) / g.Processing.TotalTimePerRecord().Seconds()
	rate := s.minInputRate(g.Topics)
	uncommitted := s.minInputRate(g.TopicsOfTrigger(trigger)) * commitInterval.Seconds() / 2
	maxMembers := float64(a.Max)
	if a.IsCappedByPartitions() {
		maxMembers = min(maxMembers, float64(all))
	}
	if uncommitted/threshold < maxMembers || rate/capacity > maxMembers/2 {
		return
	}
	const load = 0.7 // Recommended utilization of one consumer, as a fraction of its capacity.
	s.warn(diag.AutoscalerTargetTooLow, f.keyPosition(name),
		"%s is too low, so the group scales to its maximum even when it keeps up: it commits every %s, "+
			"so %s processed records still count as lag; for a consumer that processes %s/s, use %s or more",
		name, format.ExactDuration(commitInterval), format.Int(int64(uncommitted)), format.Int(int64(capacity)),
		format.Int(int64(math.Ceil(load*capacity*commitInterval.Seconds()/2))))
}

// minInputRate returns the lowest rate, in records per second, at which some topics receive records.
func (s *resolver) minInputRate(topics []int) float64 {
	sum := 0.0
	for i := range s.spec.Producers {
		p := &s.spec.Producers[i]
		for _, t := range p.TopicIndexes() {
			if slices.Contains(topics, t) {
				sum += minProducerRate(p) / float64(len(p.TopicIndexes()))
			}
		}
	}
	return sum
}

// minProducerRate returns a producer's lowest rate in records per second. It is 0 for a producer
// that waits for each acknowledgement, whose rate is not known in advance.
func minProducerRate(p *scenario.Producer) float64 {
	if p.Arrivals == scenario.SendAfterAck {
		return 0
	}
	switch c := &p.Rate; c.Shape {
	case scenario.DiurnalRate:
		return float64(c.Trough) * min(1, c.Weekend)
	case scenario.StepRate, scenario.TraceRate:
		least := math.Inf(1)
		for _, point := range c.Points {
			least = min(least, float64(point.Rate))
		}
		return least
	case scenario.ConstantRate:
	}
	return float64(p.Rate.Peak)
}

// warnAboutMetricSaturation warns if the autoscaler's CPU or throughput target is close to or above
// the value that a fully busy consumer reports. The metric cannot rise above that value, so the
// autoscaler adds consumers slowly or never.
func (s *resolver) warnAboutMetricSaturation(g *scenario.Group, f *rawAutoscaler) {
	a := g.Autoscaler
	capacity := g.MaxCPUMetric()
	unit := "%"
	if a.Metric == "records_per_second" && g.Processing.TotalTimePerRecord() > 0 {
		capacity = float64(g.Processing.Threads*g.ConsumersPerPod()) * float64(time.Second) /
			float64(g.Processing.TotalTimePerRecord())
		unit = "/s"
	} else if a.Metric != "cpu" {
		return
	}
	name := "target"
	target := a.Target
	trigger := a.Target
	switch a.Kind {
	case "threshold":
		name = "scale_up_above"
		target = a.Parameters["scale_up_above"]
		trigger = target
	case "hpa":
		trigger = target * (1 + a.Parameters["tolerance"])
		if a.Behavior != nil {
			trigger = target * (1 + a.Behavior.Up.Tolerance)
		}
	}
	withUnit := func(v float64) string {
		if unit == "%" {
			return format.Int(int64(v*100)) + " %"
		}
		return format.Int(int64(v)) + unit
	}
	const (
		minGrowthFactor = 1.2 // Warn if one scale-up can grow the group by less than this factor.
		recommendedLoad = 0.7 // Suggested autoscaler target, as a fraction of one consumer's capacity.
	)
	switch {
	case target == 0:
	case capacity <= trigger:
		s.warn(diag.AutoscalerTargetTooHigh, f.keyPosition(name),
			"the autoscaler's %s is too high, so group %s never scales up: a fully loaded consumer reports at most "+
				"%s; use %s, or scale on lag", name, g.Name, withUnit(capacity), withUnit(recommendedLoad*capacity))
	case a.Kind != "threshold" && capacity/target < minGrowthFactor:
		s.warn(
			diag.AutoscalerTargetTooHigh,
			f.keyPosition(name),
			"the autoscaler's %s is so high that group %s scales up slowly: a fully loaded consumer reports at most %s, "+
				"however large the lag, so each "+
				"step adds at most %.0f %% more consumers; use %s or less, or scale on lag",
			name,
			g.Name,
			withUnit(capacity),
			(capacity/target-1)*100,
			withUnit(recommendedLoad*capacity),
		)
	}
}
