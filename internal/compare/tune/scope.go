package tune

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// isAffected reports whether the size of the tuned group can change the figures of a group. That holds for the group
// itself, for those that read its output, and for those that share its nodes or may share its services.
func isAffected(spec *scenario.Spec, tuned, g *scenario.Group) bool {
	isOutput := func(topic int) bool {
		return tuned.Forward != nil && slices.Contains(spec.TopicsReachedFrom(*tuned.Forward), topic)
	}
	sharesNodes := tuned.Nodes != nil && g.Nodes != nil && tuned.Nodes.Pool == g.Nodes.Pool
	callsServices := len(tuned.Processing.Calls) > 0 && len(g.Processing.Calls) > 0
	return g.Name == tuned.Name || slices.ContainsFunc(g.Topics, isOutput) || sharesNodes || callsServices
}

// unaffectedTopics returns the names of the topics that no affected group reads or writes.
func unaffectedTopics(spec *scenario.Spec, tuned *scenario.Group) (names []string) {
	var read []int
	for i := range spec.Groups {
		if g := &spec.Groups[i]; isAffected(spec, tuned, g) {
			read = append(read, g.Topics...)
		}
	}

	reached := spec.TopicsReachedFrom(read...)
	for i := range spec.Topics {
		if !slices.Contains(reached, i) {
			names = append(names, spec.Topics[i].Name)
		}
	}
	return names
}

// dependsOn reports whether an objective limits a figure that the tuned group affects in the scenario's own runs.
func dependsOn(spec *scenario.Spec, tuned *scenario.Group, o *scenario.Objective) bool {
	name, _ := result.SplitMetricName(o.Metric)
	metric, _ := scenario.MetricByName(name)
	if o.Alert != nil || !scenario.IsOfOwnRuns(o.Metric) || !slices.Contains(metric.AllowedLabels, "group") {
		return false
	}

	group, hasGroup := result.LabelValue(o.Metric, "group")
	topic, hasTopic := result.LabelValue(o.Metric, "topic")
	isNamed := func(i int) bool { return !hasTopic || spec.Topics[i].Name == topic }
	return slices.ContainsFunc(spec.Groups, func(g scenario.Group) bool {
		return (!hasGroup || g.Name == group) && slices.ContainsFunc(g.Topics, isNamed) && isAffected(spec, tuned, &g)
	})
}

// narrow returns a scenario with only the objectives and groups that the tuned group affects, and the groups that can
// provide its input. The producers remain, because they load the brokers and cost little.
func narrow(spec *scenario.Spec, group string) *scenario.Spec {
	tuned := &spec.Groups[spec.GroupIndex(group)]
	part := *spec
	part.Alerts = nil
	part.Precision = nil
	part.Expectations = nil
	part.Objectives = lists.Filter(
		spec.Objectives,
		func(o scenario.Objective) bool { return dependsOn(spec, tuned, &o) },
	)
	part.Groups = lists.Filter(spec.Groups, func(g scenario.Group) bool {
		return g.Forward != nil || isAffected(spec, tuned, &g)
	})

	part.Faults = nil
	for _, f := range spec.Faults {
		if f.Target.Kind == scenario.TargetGroupMember || f.Target.Kind == scenario.TargetConsumerNode {
			f.Target.Group = part.GroupIndex(spec.Groups[f.Target.Group].Name)
		}
		if f.Target.Group >= 0 {
			part.Faults = append(part.Faults, f)
		}
	}

	part.SHA256 = part.ComputeHash()
	return &part
}
