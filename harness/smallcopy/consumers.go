package smallcopy

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/formats/writer"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// A groupSize relates a group of the copy to its original. A pod of the copy has one consumer.
type groupSize struct {
	initial, largest int // consumers of the copy
	// Each factor is the copy's figure divided by the original's.
	rateFactor, partitionFactor, consumerFactor, podFactor float64
}

func (c *copier) sizeGroup(g *scenario.Group) groupSize {
	index := c.original.GroupIndex(g.Name)
	original := &c.original.Groups[index]
	partitions := c.original.PartitionCount(original.Topics)
	copied := lists.Sum(g.Topics, func(t int) int { return min(c.spec.Topics[t].Partitions, copiedPartitions) })
	busy := max(1, g.MaxMembers())
	if !g.IsShareGroup() {
		busy = min(busy, partitions)
	}
	largest := max(2, copiedConsumers/len(c.spec.Groups))
	if a := original.Autoscaler; a != nil && a.IsCappedByPartitions() && len(a.Also) == 0 {
		// The copy's partitions do not shrink in proportion to its pods, so its maximum stands in for KEDA's cap.
		_, watched := c.original.WidestTrigger(original)
		pods := max(watched, a.Min)
		busy = min(busy, pods*g.ConsumersPerPod())
		largest = min(largest, pods)
	}
	s := groupSize{largest: min(busy, largest), rateFactor: 1}
	s.partitionFactor = float64(copied) / float64(partitions)
	s.consumerFactor = float64(s.largest) / float64(busy)
	s.podFactor = s.consumerFactor * float64(g.ConsumersPerPod())
	s.initial = s.scalePods(g.PodCountForConsumers(g.Members))
	if rate := inflow(c.spec, g, c.rateFactor); rate > 0 {
		s.rateFactor = rate / inflow(c.original, original, func(*scenario.Producer) float64 { return 1 })
	}
	return s
}

// inflow returns the peak rate of a group's topics, in records per second.
func inflow(spec *scenario.Spec, g *scenario.Group, factorOf func(*scenario.Producer) float64) (rate float64) {
	for _, t := range g.Topics {
		for _, in := range spec.TopicInflows(t) {
			rate += in.RecordFraction * factorOf(in.Producer) * float64(impact.EstimatePeakRate(spec, in.Producer))
		}
	}
	return rate
}

func (s groupSize) scalePods(pods int) int {
	return min(s.largest, max(min(1, pods), int(math.Round(float64(pods)*s.podFactor))))
}

// scaleGroups shrinks each group, and changes its processing time so that its consumers are as busy as before.
func (c *copier) scaleGroups() {
	for i := range c.spec.Groups {
		g := &c.spec.Groups[i]
		n := c.findEntry("consumers", "group", g.Name)
		if n == nil {
			continue
		}
		s := c.sizeGroup(g)
		scale := func(d time.Duration) time.Duration {
			return time.Duration(format.RoundSignificant(float64(d)*s.consumerFactor/s.rateFactor, 3))
		}
		processing := describeTimeChange("processing time", g.Processing.Time, scale(g.Processing.Time))
		if processing != "" {
			processing += " for the same utilization"
			set(submap(n, "processing"), "time", format.ExactDuration(scale(g.Processing.Time)))
			setTime(n.Get("processing"), "p99", g.Processing.P99, scale(g.Processing.P99))
		}
		n.Delete("members", "nodes")
		set(n, "startup", format.ExactDuration(startupTime))
		if s.initial > 0 {
			set(n, "members", strconv.Itoa(s.initial))
		}
		changes := []string{
			describeCountChange("members", g.Members, s.initial), setCount(n, "concurrency", g.ConsumersPerPod(), 1),
			processing, describeTimeChange("startup", g.Startup, startupTime),
		}
		if g.Nodes != nil {
			changes = append(changes, "no node pool")
		}
		c.note("Group "+n.Get("group").Text, changes...)
		if g.Autoscaler != nil {
			set(n, "autoscaler", "{kind: "+g.Autoscaler.Kind+"}")
			a := autoscalerCopy{Config: g.Autoscaler, groupSize: s, clock: c.clock, node: n.Get("autoscaler")}
			a.kind, _ = autoscale.FindKind(a.Kind)
			a.write()
			a.writeTriggers(c.spec, g)
			c.note("Autoscaler of "+n.Get("group").Text, a.changes...)
		}
	}
}

// redirectTriggers handles the KEDA triggers on the topics of an entry with a count that the copy removes. They move to
// the last remaining topic, or are removed if that already has a trigger.
func (c *copier) redirectTriggers(pattern string, count int) {
	nameOf := func(number int) string { return strings.ReplaceAll(pattern, "*", strconv.Itoa(number)) }
	for _, group := range c.entries("consumers") {
		for number := copiedInstances + 1; number <= count; number++ {
			redirectTrigger(group.Get("autoscaler", "triggers"), nameOf(number), nameOf(copiedInstances))
		}
	}
}

func redirectTrigger(triggers *yamltree.Node, from, to string) {
	watches := func(topic string) func(*yamltree.Node) bool {
		return func(trigger *yamltree.Node) bool { return trigger.Get("topic").TrimmedText() == topic }
	}
	i := slices.IndexFunc(triggers.ItemsOrNil(), watches(from))
	if i < 0 {
		return
	}
	if !slices.ContainsFunc(triggers.Items, watches(to)) {
		set(triggers.Items[i], "topic", writer.Value(to))
	}
	triggers.Items = slices.DeleteFunc(triggers.Items, watches(from))
}

// An autoscalerCopy writes all keys of an autoscaler, because its defaults and imported values need scaling too.
type autoscalerCopy struct {
	*autoscale.Config
	groupSize
	kind    autoscale.Kind
	clock   clock
	node    *yamltree.Node
	changes []string
}

func (a *autoscalerCopy) write() {
	if len(a.Steps) > 0 {
		a.writeSchedule()
		return
	}
	a.writePods("min", a.Min)
	a.writePods("max", a.Max)
	a.writeTimer("interval", a.Interval)
	a.writeTimer("metric_delay", a.MetricDelay)
	if a.Metric != "" {
		set(a.node, "metric", a.Metric)
	}
	for i := range a.kind.ConfigKeys {
		if k := &a.kind.ConfigKeys[i]; !a.kind.UsesHPA || !k.IsInHPABehaviorBlock() {
			a.writeParameter(k)
		}
	}
	if a.kind.UsesHPA {
		b := cmp.Or(a.Behavior, new(autoscale.DefaultBehavior(a.Parameters["tolerance"])))
		a.writeRules("scaleUp", &b.Up)
		a.writeRules("scaleDown", &b.Down)
	}
	if len(a.Also) > 0 {
		set(a.node, "also", writer.FlowList(a.Also, func(m autoscale.MetricTarget) string {
			text := "{metric: " + m.Metric + ", target: " + a.scaleTarget(m.Metric+" target", m)
			if m.Type != "" {
				text += ", metric_type: " + m.Type
			}
			return text + "}"
		}))
	}
}

func (a *autoscalerCopy) writeTriggers(spec *scenario.Spec, g *scenario.Group) {
	if len(a.Triggers) == 0 {
		return
	}
	set(a.node, "triggers", writer.FlowList(a.Triggers, func(t autoscale.Trigger) string {
		var entries []string
		addIfOwn := func(key string, value float64) {
			if value != a.Parameters[key] {
				target := autoscale.MetricTarget{Metric: a.Metric, Type: a.Words["metric_type"], Target: value}
				entries = append(entries, key+": "+a.scaleTarget("a trigger's "+key, target))
			}
		}

		if t.TopicIndex != autoscale.AllTopics {
			entries = append(entries, "topic: "+writer.Value(spec.Topics[g.Topics[t.TopicIndex]].Name))
		}
		addIfOwn("lag_threshold", t.LagThreshold)
		addIfOwn("activation_lag_threshold", t.ActivationThreshold)
		return "{" + strings.Join(entries, ", ") + "}"
	}))
}

// writeSchedule writes the steps of every day of the run, which all fall into the copy's first day.
func (a *autoscalerCopy) writeSchedule() {
	steps := []autoscale.ScheduleStep{{Members: a.InitialMembers()}}
	for day := time.Duration(0); a.clock.toCopy(day) < a.clock.end(); day += scenario.Day {
		for _, step := range a.Steps {
			step.At = a.clock.toCopy(day + step.At)
			if step.At > steps[len(steps)-1].At && step.At < a.clock.end() {
				steps = append(steps, step)
			}
		}
	}
	set(a.node, "steps", writer.FlowList(steps, func(s autoscale.ScheduleStep) string {
		return fmt.Sprintf("{at: %s, members: %d}", format.ExactDuration(s.At), a.scalePods(s.Members))
	}))
	a.changes = append(a.changes, describeCountChange("largest step", a.Max, a.scalePods(a.Max)))
}

func (a *autoscalerCopy) writePods(key string, pods int) {
	set(a.node, key, strconv.Itoa(a.scalePods(pods)))
	a.changes = append(a.changes, describeCountChange(key, pods, a.scalePods(pods)))
}

func (a *autoscalerCopy) writeTimer(key string, timer time.Duration) {
	set(a.node, key, format.ExactDuration(a.clock.shorten(timer)))
	a.changes = append(a.changes, describeTimeChange(key, timer, a.clock.shorten(timer)))
}

func (a *autoscalerCopy) writeParameter(k *autoscale.ConfigKey) {
	value, isSet := a.Parameters[k.Name]
	flag, isFlagSet := a.Flags[k.Name]
	isTimer := k.Type == autoscale.DurationValue || k.Type == autoscale.IntervalValue
	if k.Name == "target" {
		value = a.Target
		isSet = true
	}
	switch {
	case isFlagSet:
		set(a.node, k.Name, strconv.FormatBool(flag))
	case a.Words[k.Name] != "":
		set(a.node, k.Name, a.Words[k.Name])
	case isTimer && !isSet:
		if timer, err := quantity.DecodeDuration(k.Default); err == nil {
			a.writeTimer(k.Name, timer)
		}
	case !isSet:
	case isTimer:
		a.writeTimer(k.Name, time.Duration(value*float64(time.Second)))
	case k.Type == autoscale.MetricUnitValue || k.Type == autoscale.PositiveMetricUnitValue:
		target := autoscale.MetricTarget{Metric: a.Metric, Type: a.Words["metric_type"], Target: value}
		set(a.node, k.Name, a.scaleTarget(k.Name, target))
	case slices.Contains([]string{"increment", "decrement", "max_adjustment", "fallback_replicas"}, k.Name):
		a.writePods(k.Name, int(value))
	case k.Name == "idle_replica_count": // KEDA requires it to be below min.
		idle := min(a.scalePods(int(value)), a.scalePods(a.Min)-1)
		set(a.node, k.Name, strconv.Itoa(idle))
		a.changes = append(a.changes, describeCountChange(k.Name, int(value), idle))
	default:
		set(a.node, k.Name, format.Decimal(value))
	}
}

// scaleTarget returns the value that a metric has in the copy when it has reached its target in the original.
func (a *autoscalerCopy) scaleTarget(label string, m autoscale.MetricTarget) string {
	factor := a.rateFactor / a.podFactor
	switch {
	case m.Metric == "cpu", m.Metric == "lag_time":
		factor = 1
	case m.Metric == "max_lag", m.Metric == "average_lag":
		factor = a.rateFactor / a.partitionFactor
	case m.Metric == "total_lag" && !a.kind.UsesHPA, m.Type == "value":
		factor = a.rateFactor
	}
	unit := a.kind.TargetUnit(m.Metric)
	scaled := format.RoundedDecimal(factor*m.Target) + unit
	a.changes = append(a.changes, describeChange(label, format.RoundedDecimal(m.Target)+unit, scaled))
	return scaled
}

func (a *autoscalerCopy) writeRules(direction string, r *autoscale.ScalingRules) {
	n := submap(submap(a.node, "behavior"), direction)
	window := a.clock.shorten(r.Window)
	a.changes = append(a.changes, describeTimeChange(direction+" window", r.Window, window))
	set(n, "stabilizationWindowSeconds", strconv.Itoa(int(window/time.Second)))
	set(n, "tolerance", format.Decimal(r.Tolerance))
	set(n, "selectPolicy", map[autoscale.SelectPolicy]string{
		autoscale.SelectMax: "Max", autoscale.SelectMin: "Min", autoscale.SelectDisabled: "Disabled",
	}[r.Select])
	if len(r.Policies) == 0 {
		return
	}
	set(n, "policies", writer.FlowList(r.Policies, func(p autoscale.ScalingPolicy) string {
		limit := fmt.Sprint("type: Pods, value: ", a.scalePods(p.Members))
		if p.Share > 0 {
			limit = fmt.Sprintf("type: Percent, value: %.0f", max(1, 100*p.Share))
		}
		return fmt.Sprintf("{%s, periodSeconds: %d}", limit, max(1, a.clock.shorten(p.Period)/time.Second))
	}))
}
