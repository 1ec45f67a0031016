package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// splitOffClientFaults returns the scenario without the faults that hit only single producers or groups,
// and the metric labels of the clients that those faults can affect: their targets, and the groups
// downstream of them.
func splitOffClientFaults(spec *scenario.Spec) (rest *scenario.Spec, affected []string) {
	rest = new(*spec)
	rest.Faults = nil
	var groups, writtenTopics []int
	for i := range spec.Faults {
		targets := clientTargetsOf(&spec.Faults[i])
		if targets == nil {
			rest.Faults = append(rest.Faults, spec.Faults[i])
		}
		for _, t := range targets {
			if t.Kind == scenario.TargetProducer {
				p := &spec.Producers[t.Producer]
				affected, writtenTopics = append(affected, tally.FormatLabel("producer", p.Name)), append(writtenTopics, p.TopicIndexes()...)
			} else if groups = append(groups, t.Group); spec.Groups[t.Group].Forward != nil {
				writtenTopics = append(writtenTopics, *spec.Groups[t.Group].Forward)
			}
		}
	}
	downstream := spec.TopicsReachedFrom(writtenTopics...)
	isDownstream := func(topic int) bool { return slices.Contains(downstream, topic) }
	for i := range spec.Groups {
		if slices.Contains(groups, i) || slices.ContainsFunc(spec.Groups[i].Topics, isDownstream) {
			affected = append(affected, tally.FormatLabel("group", spec.Groups[i].Name))
		}
	}
	slices.Sort(affected)
	return rest, slices.Compact(affected)
}

// clientTargetsOf returns the producers and group members that a fault hits, or nil if it can also hit
// anything else. A network fault hits only one side if that side consists of such clients.
func clientTargetsOf(f *scenario.Fault) []scenario.Target {
	isOther := func(t scenario.Target) bool {
		return t.Kind != scenario.TargetProducer && t.Kind != scenario.TargetGroupMember
	}
	for _, side := range [][]scenario.Target{{f.Target}, f.Between[0], f.Between[1]} {
		if len(side) > 0 && f.Process == nil && !slices.ContainsFunc(side, isOther) {
			return side
		}
	}
	return nil
}
