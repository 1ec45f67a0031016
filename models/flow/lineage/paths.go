package lineage

import (
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/retry"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A pathCounter counts the paths of one run.
type pathCounter struct {
	*Graph
	producers    []tally.Producer
	lostToAborts setup.ByProducerTopic[float64]
	lossesByPass map[*pass]losses
}

// Paths returns the counts of each path of the scenario. producers holds the final outcomes of all records, and
// lostToAborts the part of their expired records that regular transaction timeouts have aborted in any topic.
func (g *Graph) Paths(
	producers []tally.Producer,
	lostToAborts setup.ByProducerTopic[float64],
) (all []result.PathCounts) {
	c := pathCounter{g, producers, lostToAborts, map[*pass]losses{}}
	type pair struct{ producer, group int }
	ends := map[pair][]*pass{}
	for i := range g.Scenario.Paths {
		ends[pair{g.Scenario.Paths[i].Producer, g.Scenario.Paths[i].Group}] = nil
	}
	for group, passes := range g.passesByGroup {
		for _, p := range passes {
			key := pair{p.origin.ProducerIndex, g.StandbyGroups.DeclaredIndex(group)}
			if earlier, isPath := ends[key]; isPath {
				ends[key] = append(earlier, p)
			}
		}
	}
	for i := range g.Scenario.Paths {
		path := &g.Scenario.Paths[i]
		all = append(all, c.countPath(path, ends[pair{path.Producer, path.Group}]))
	}
	return all
}

// countPath sums the counts of the origins whose records reach the final group of a path.
func (c *pathCounter) countPath(path *scenario.Path, ends []*pass) result.PathCounts {
	sum := stepSums{
		byStep: map[scenario.Step]result.StepCounts{}, isCounted: map[any]bool{}, standbyGroups: c.StandbyGroups,
	}
	duplicated := 0.0
	hasOrigin := map[*tally.TopicRecords]bool{}
	for _, p := range ends {
		for _, l := range c.lostAtEnd(p) {
			sum.add(l.step, result.StepCounts{Lost: l.events.Total()})
		}
		// A producer counts its standby under its primary topic.
		if records := c.recordsOf(p.origin); !hasOrigin[records] {
			hasOrigin[records] = true
			inClient := float64(records.LostToFullBuffer+records.LostExpired+records.LostToClientCrash) -
				*c.lostToAborts.Of(c.Scenario, p.origin)
			sum.add(writerOf(p.origin), result.StepCounts{Lost: inClient})
		}
		c.addCopiesUpTo(p, &sum)
		duplicated += c.duplicatedAtEnd(p, &sum)
	}
	counts := result.PathCounts{
		Duplicated: float64(rounding.ToInt(duplicated)), Steps: make([]result.StepCounts, len(path.Steps)),
	}
	for i, step := range path.Steps {
		counts.Steps[i] = sum.byStep[step]
	}
	roundSteps(counts.Steps, func(s *result.StepCounts) *float64 { return &s.Lost })
	roundSteps(counts.Steps, func(s *result.StepCounts) *float64 { return &s.Duplicated })
	roundSteps(counts.Steps, func(s *result.StepCounts) *float64 { return &s.Deduplicated })
	return counts
}

// roundSteps rounds one count of all steps, and keeps its sum.
func roundSteps(steps []result.StepCounts, field func(*result.StepCounts) *float64) {
	for i, n := range rounding.KeepingSum(steps, func(s *result.StepCounts) float64 { return *field(s) }) {
		*field(&steps[i]) = float64(n)
	}
}

// stepSums accumulates the counts of one path.
type stepSums struct {
	byStep        map[scenario.Step]result.StepCounts
	isCounted     map[any]bool // the nodes, origins and lists of aborted copies that several routes may share
	standbyGroups scenario.StandbyGroups
}

func (s *stepSums) add(step scenario.Step, more result.StepCounts) {
	if step.Kind == scenario.GroupStep || step.Kind == scenario.FailoverStep {
		step.Index = s.standbyGroups.DeclaredIndex(step.Index)
	}
	x := s.byStep[step]
	s.byStep[step] = result.StepCounts{
		Lost:         x.Lost + more.Lost,
		Duplicated:   x.Duplicated + more.Duplicated,
		Deduplicated: x.Deduplicated + more.Deduplicated,
	}
}

// claim reports whether a part of the graph has yet to be counted, and marks it as counted.
func (s *stepSums) claim(part any) bool {
	isNew := !s.isCounted[part]
	s.isCounted[part] = true
	return isNew
}

// addCopiesUpTo adds the copies that a pass and all steps before it have created or dropped.
func (c *pathCounter) addCopiesUpTo(p *pass, sum *stepSums) {
	if !sum.claim(p) {
		return
	}
	sum.add(p.step(), result.StepCounts{Duplicated: p.overlap, Deduplicated: p.dropped})
	if len(p.resent) > 0 && sum.claim(p.origin) {
		sum.add(writerOf(p.origin), result.StepCounts{Duplicated: p.resent.Total()})
	}
	for _, x := range p.rereads {
		sum.add(p.stepOf(x.Way), result.StepCounts{Duplicated: x.Records})
	}
	for i := range p.reads {
		log := p.reads[i].from
		isNew := sum.claim(log)
		for _, w := range log.writes {
			if isNew {
				sum.add(writerOf(w.stream), result.StepCounts{Duplicated: c.retriesOf(w.stream) + w.overlap})
			}
			if w.by == nil {
				continue
			}
			c.addCopiesUpTo(w.by, sum)
			if !p.group.Spec.Config.ReadCommitted && sum.claim(&w.by.aborted) {
				sum.add(w.by.step(), result.StepCounts{Duplicated: w.by.forwardedPartOf(w.by.aborted).Total()})
			}
		}
	}
}

// duplicatedAtEnd returns the extra copies that a final group processes or, if it forwards them, writes. It adds the
// retries of the group's producer to sum.
func (c *pathCounter) duplicatedAtEnd(p *pass, sum *stepSums) float64 {
	if len(p.outputs) == 0 {
		return p.extraRecords()
	}
	retries := 0.0
	for _, s := range p.outputStreams() {
		retries += c.retriesOf(s)
	}
	sum.add(p.step(), result.StepCounts{Duplicated: retries})
	return float64(retry.ForwardedFraction(p.group.Spec)*p.extraRecords()) + retries
}

func (c *pathCounter) retriesOf(s *recordstream.Stream) float64 {
	return c.Effects.WritesOf(s).Duplicated.Total()
}

// recordsOf returns the final counts under which the records of a stream are reported.
func (c *pathCounter) recordsOf(s *recordstream.Stream) *tally.TopicRecords {
	return &c.producers[s.ProducerIndex].ByTopic[c.ProducerTopicOf(s)]
}

// writerOf returns the step that writes a stream.
func writerOf(s *recordstream.Stream) scenario.Step {
	if s.ForwardingGroupIndex == setup.NoIndex {
		return scenario.Step{Kind: scenario.ProducerStep, Index: s.ProducerIndex}
	}
	return scenario.Step{Kind: scenario.GroupStep, Index: s.ForwardingGroupIndex}
}

func (p *pass) step() scenario.Step {
	return scenario.Step{Kind: scenario.GroupStep, Index: p.group.Index}
}

// stepOf returns the step in which the group skips or repeats records in a given way.
func (p *pass) stepOf(how way.Way) scenario.Step {
	if how.IsSwitch() {
		return scenario.Step{Kind: scenario.FailoverStep, Index: p.group.Index}
	}
	return p.step()
}

// outputStreams returns the streams in which the group forwards the records of the origin.
func (p *pass) outputStreams() (streams []*recordstream.Stream) {
	for _, log := range p.outputs {
		for _, w := range log.writes {
			if w.by == p {
				streams = append(streams, w.stream)
			}
		}
	}
	return streams
}
