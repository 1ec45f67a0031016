package result

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// A pathCollector sums the counts of each path over the runs that have them.
type pathCollector struct {
	totals []PathCounts
	runs   int
}

// validatePathCounts returns an error if a run has counts that do not fit the paths of the header.
func validatePathCounts(paths []Path, r *Replication) error {
	if len(paths) == 0 || len(r.Paths) == 0 {
		return nil
	}
	isInvalid := func(s StepCounts) bool {
		return !isValidCount(s.Lost) || !isValidCount(s.Duplicated) || !isValidCount(s.Deduplicated)
	}
	fits := func(p Path, c PathCounts) bool {
		return len(p.Steps) == len(c.Steps) && isValidCount(c.Duplicated) && !slices.ContainsFunc(c.Steps, isInvalid)
	}
	if !slices.EqualFunc(paths, r.Paths, fits) {
		return fmt.Errorf("replication %d has invalid counts for its paths", r.Index)
	}
	return validatePaths(paths)
}

// add adds the validated counts of one run.
func (c *pathCollector) add(paths []Path, run []PathCounts) {
	if len(paths) == 0 || len(run) == 0 {
		return
	}
	c.runs++
	for i := range run {
		if i == len(c.totals) {
			c.totals = append(c.totals, PathCounts{Steps: make([]StepCounts, len(run[i].Steps))})
		}
		c.totals[i].Duplicated += run[i].Duplicated
		for k, s := range run[i].Steps {
			total := &c.totals[i].Steps[k]
			total.Lost += s.Lost
			total.Duplicated += s.Duplicated
			total.Deduplicated += s.Deduplicated
		}
	}
}

// means returns a copy of the paths with their counts.
func (c *pathCollector) means(paths []Path) []Path {
	mean := func(total float64) Figure {
		if c.runs == 0 {
			return UnknownFigure()
		}
		return Figure(total / float64(c.runs))
	}
	paths = slices.Clone(paths)
	for i := range paths {
		p := &paths[i]
		total := PathCounts{Steps: make([]StepCounts, len(p.Steps))}
		if c.runs > 0 {
			total = c.totals[i]
		}
		p.Lost = mean(total.Lost())
		p.Duplicated = mean(total.Duplicated)
		p.Steps = slices.Clone(p.Steps)
		for k, s := range total.Steps {
			p.Steps[k].Lost = mean(s.Lost)
			p.Steps[k].Duplicated = mean(s.Duplicated)
			p.Steps[k].Deduplicated = mean(s.Deduplicated)
		}
		p.admitCountedRisks()
	}
	return paths
}

// admitCountedRisks withdraws each claim that the runs have disproved. That happens if a scenario breaks one of the
// assumptions that its settings do not reveal, such as that no group falls behind retention.
func (p *Path) admitCountedRisks() {
	const reason = "it happened in these runs, which exceed the assumptions"
	p.CanLose = p.CanLose || p.Lost > 0
	p.CanDuplicate = p.CanDuplicate || p.Duplicated > 0
	for i := range p.Steps {
		s := &p.Steps[i]
		if s.Lost > 0 && !s.CanLose {
			s.CanLose = true
			s.LossReason = reason
		}
		if s.Duplicated > 0 && !s.CanDuplicate {
			s.CanDuplicate = true
			s.DuplicateReason = reason
		}
	}
}

// withholdOmittedZeros removes each count of a path that is 0 and is part of an omitted metric.
func (s *Set) withholdOmittedZeros(p *Path) {
	withhold := func(count *Figure, metrics []string) {
		if *count == 0 && s.FindOmission(metrics...) != nil {
			*count = UnknownFigure()
		}
	}
	for i := range p.Steps {
		step := &p.Steps[i]
		lost, duplicated := p.metricsOfStep(i)
		withhold(&step.Lost, lost)
		withhold(&step.Duplicated, duplicated)
		withhold(&p.Lost, lost)
		if step.Kind == scenario.GroupStep {
			withhold(&step.Deduplicated, duplicated)
			if step.Name == p.To {
				withhold(&p.Duplicated, duplicated)
			}
		}
	}
}

// metricsOfStep returns the labelled metrics that include the losses and the duplicates of a step.
func (p *Path) metricsOfStep(i int) (lost, duplicated []string) {
	of := metricname.OfProducer(p.From)
	inWriter := []string{
		metricname.RecordsLostExpired + of,
		metricname.RecordsLostClientCrash + of,
		metricname.RecordsLostUnconfirmed + of,
	}
	switch p.Steps[i].Kind {
	case scenario.ProducerStep:
		return append(inWriter, metricname.RecordsLostBuffer+of), []string{metricname.RecordsDuplicatedProduced + of}
	case scenario.TopicStep:
		return []string{
			metricname.RecordsLostAcked + of,
			metricname.RecordsLostUnconfirmed + of,
			metricname.RecordsLostRetention + of,
		}, nil
	case scenario.FailoverStep, scenario.GroupStep:
	}
	group := p.Steps[i].Name
	if p.Steps[i].Kind == scenario.FailoverStep && i+1 < len(p.Steps) { // A failover directly precedes its group.
		group = p.Steps[i+1].Name
	}
	lost = []string{metricname.RecordsLostSkipped + of}
	duplicated = []string{metricname.RecordsDuplicatedConsumed + metricname.OfGroup(group)}
	if p.Steps[i].Kind == scenario.GroupStep && i+1 < len(p.Steps) { // The group forwards its records.
		return append(lost, inWriter...), append(duplicated, metricname.RecordsDuplicatedProduced+of)
	}
	return lost, duplicated
}
