package years

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/work"
)

// targetRelativeError is the margin of the lost records at which the nines are known to ± 0.1.
const targetRelativeError = 0.2

// roughRelativeError replaces it while the nines are well above their objectives. They are then known to ± 0.2.
const roughRelativeError = 0.4

// Limits of the first round. Each added round doubles them.
const (
	// incidentsPerStep is how many incidents are simulated before the variances are estimated again.
	incidentsPerStep = 6
	// maxTrialsWithoutLoss limits the sample of a stratum that has lost nothing, whose upper bound shrinks slowly.
	maxTrialsWithoutLoss = 12
)

// A precisionTarget is the margin to which a measure is to be estimated.
type precisionTarget struct {
	measure  impactMeasure
	marginAt func(mean float64) float64
}

// refineLosses simulates incidents until the durabilities are known to ± 0.1 nines, or the budget is spent. With
// acks=all, failed sends would take the whole budget, so they get none if no objective depends on them.
func (s *Study) refineLosses(ctx context.Context) error {
	if s.BaseStudy != nil {
		return nil
	}
	marginAt := func(mean float64) float64 {
		if mean <= 0 {
			return s.negligibleRecords()
		}
		if s.mayBeRough() {
			return roughRelativeError * mean
		}
		return targetRelativeError * mean
	}
	var targets []precisionTarget
	for _, q := range s.metrics.lossMeasures() {
		if q.isOfAckedLoss() || s.RefinesFailedSends || !s.limitsOnlyAckedLosses() {
			targets = append(targets, precisionTarget{q, marginAt})
		}
	}

	limit := budget.Year
	const farLead = 2
	if !s.exceedsObjectivesBy(farLead) { // Otherwise only a cheap year is worth refining.
		limit += s.spentWork()
	}
	return s.sampleUntilPrecise(ctx, targets, limit)
}

// onlyDecidesNines reports whether the scenario has objectives, all are on nines, and neither a regression check nor
// the key precision uses the estimates.
func (s *Study) onlyDecidesNines() bool {
	spec := s.layout.spec
	isOther := func(o scenario.Objective) bool {
		d, _ := s.limitedNines(&o)
		return d == nil
	}
	return !s.RefinesFailedSends && spec.Precision == nil && len(spec.Objectives) > 0 &&
		!slices.ContainsFunc(spec.Objectives, isOther)
}

// mayBeRough reports whether the verdicts are so clear that the nines need only half of their usual precision.
func (s *Study) mayBeRough() bool {
	const lead = 1
	return s.onlyDecidesNines() && s.exceedsObjectivesBy(lead)
}

// hasImpreciseNines reports whether the nines of an objective are not even known to ± 0.2.
func (s *Study) hasImpreciseNines() bool {
	const roughMargin = 0.2
	isImprecise := func(e result.NinesEstimate) bool {
		return e.CI95.Low <= result.MaxMeaningfulNines && max(e.Mean-e.CI95.Low, e.CI95.High-e.Mean) > roughMargin
	}
	return slices.ContainsFunc(s.layout.spec.Objectives, func(o scenario.Objective) bool {
		d, labels := s.limitedNines(&o)
		return d != nil && slices.ContainsFunc(s.judgedNines(d, labels), isImprecise)
	})
}

// judgedNines returns the estimates that must meet an objective. Without labels, those of all topics must too.
func (s *Study) judgedNines(d *result.Durability, labels string) (all []result.NinesEstimate) {
	scopes := []string{labels}
	if labels == "" {
		scopes = append(scopes, tally.TopicLabels(s.layout.spec)...)
	}
	for _, scope := range scopes {
		if s.metrics.indexOf(d.Total+scope) >= 0 {
			all = append(all, s.estimateNines(d, scope))
		}
	}
	return all
}

// limitsOnlyAckedLosses reports whether the scenario has objectives, and all are about acknowledged records.
func (s *Study) limitsOnlyAckedLosses() bool {
	isOther := func(o scenario.Objective) bool {
		_, name := scenario.AnalysisOf(o.Metric)
		q, found := s.metrics.measureOf(name)
		return !found || !q.isOfAckedLoss()
	}
	return len(s.layout.spec.Objectives) > 0 && !slices.ContainsFunc(s.layout.spec.Objectives, isOther)
}

// limitedNines returns the durability whose nines an objective limits, or nil if it limits another metric.
func (s *Study) limitedNines(o *scenario.Objective) (d *result.Durability, labels string) {
	_, name := scenario.AnalysisOf(o.Metric)
	base, labels := result.SplitMetricName(name)
	d = result.DurabilityOf(base)
	if d == nil || base != d.Nines || s.metrics.indexOf(d.Total+labels) < 0 {
		return nil, ""
	}
	return d, labels
}

// exceedsObjectivesBy reports whether the scenario has objectives on nines, and exceeds each by a lead in nines.
func (s *Study) exceedsObjectivesBy(lead float64) (isFar bool) {
	for _, o := range s.layout.spec.Objectives {
		d, labels := s.limitedNines(&o)
		if d == nil {
			continue
		}
		isNear := func(e result.NinesEstimate) bool { return e.Mean < o.Value+lead }
		if slices.ContainsFunc(s.judgedNines(d, labels), isNear) {
			return false
		}
		isFar = true
	}
	return isFar
}

// Refined returns a study with more incidents, in which the given metrics have about half the variance. It returns nil
// if more incidents would not help, or after budget.MaxYearRounds.
func (s *Study) Refined(ctx context.Context, metrics []string) (*Study, error) {
	next := *s
	next.AddedRounds++
	next.incidentClasses = slices.Clone(s.incidentClasses)
	var targets []precisionTarget
	for _, metric := range metrics {
		q, found := s.metrics.measureOf(metric)
		if !found {
			continue
		}
		if margin, _ := next.reducibleError(q); margin > 0 {
			targets = append(targets, precisionTarget{q, func(float64) float64 { return margin / math.Sqrt2 }})
		}
	}
	if len(targets) == 0 || next.AddedRounds > budget.MaxYearRounds {
		return nil, nil //nolint:nilnil // nil means that the study cannot be refined
	}
	return &next, next.sampleUntilPrecise(ctx, targets, s.spentWork()+budget.Year<<next.AddedRounds)
}

// sampleUntilPrecise adds incidents until the targets are met, or the work of all incidents reaches limit.
func (s *Study) sampleUntilPrecise(ctx context.Context, targets []precisionTarget, limit work.Units) error {
	for s.spentWork() < limit {
		sources := s.sourcesOfExcessError(targets)
		if len(sources) == 0 {
			return nil
		}
		if err := s.extendSamples(progress.NextPart(ctx), "the most uncertain failures",
			s.allocate(sources)); err != nil {
			return err
		}
	}
	return nil
}

// An errorSource is a stratum's part of the squared margin of an estimate.
type errorSource struct {
	class, stratum int
	squaredMargin  float64
}

// sourcesOfExcessError returns the sources of the error that is furthest above its target, or nil if none is above.
func (s *Study) sourcesOfExcessError(targets []precisionTarget) (worst []errorSource) {
	highest := 1.0
	for _, t := range targets {
		margin, sources := s.reducibleError(t.measure)
		if excess := margin / t.marginAt(s.lossToResolve(t.measure)); excess > highest {
			highest = excess
			worst = sources
		}
	}
	return worst
}

// lossToResolve returns the mean of a measure without the human error, which would hide the errors of all other causes.
func (s *Study) lossToResolve(q impactMeasure) float64 {
	return s.WithHumanError(false).harmPerRun(q).Mean
}

// reducibleError returns the part of a measure's margin that more incidents can reduce, and its sources.
//
// A few incidents can agree by chance, which would end their stratum's sampling too early. Each stratum is therefore
// treated as if one more incident deviated by its mean or that of its class (after Chow and Robbins, Annals of
// Mathematical Statistics 36, 1965). In a stratum without a loss, its upper bound takes that role.
func (s *Study) reducibleError(q impactMeasure) (margin float64, sources []errorSource) {
	total := square(s.harmPerRun(q).SamplingMargin(tailProbability))
	for c := range s.incidentClasses {
		k := &s.incidentClasses[c]
		bounds := s.unseenLosses(k, q)
		e, bound := k.estimate(q, bounds)
		if k.expectedCountPerRun == 0 || (e.Mean == 0 && bound == 0) {
			continue
		}

		for h, n := range k.countsByStratum() {
			if n >= maxTrialsWithoutLoss<<s.AddedRounds {
				bounds[h] = 0
			}
			frequency := k.expectedCountPerRun * k.strata[h].share()
			own := k.meanOfStratum(h, q)
			deviation := max(normalQuantile*math.Abs(e.Mean), normalQuantile*own.Mean,
				bounds[h]*float64(max(1, n)))
			unseen := square(frequency * deviation / float64(max(1, n)))
			seen := square(frequency * own.SamplingMargin(tailProbability))
			total += unseen
			sources = append(sources, errorSource{c, h, seen + unseen})
		}
	}
	return math.Sqrt(total), sources
}

// allocate returns the sample sizes after the next step. Each incident goes where it removes the most variance for its
// work, which approaches the optimal allocation (Cochran, Sampling Techniques, 1977, section 5.5).
func (s *Study) allocate(sources []errorSource) sampleSizes {
	sizes := sampleSizes{}
	costs := make([]float64, len(s.incidentClasses))
	for c := range s.incidentClasses {
		k := &s.incidentClasses[c]
		sizes[c] = k.countsByStratum()
		costs[c] = k.meanOf(func(x *incident) float64 { return float64(x.cost(new(work.Meter))) })
	}
	unknownCost := max(1, slices.Max(costs))
	gain := func(e *errorSource) float64 {
		return e.squaredMargin / float64(sizes[e.class][e.stratum]+1) / cmp.Or(costs[e.class], unknownCost)
	}
	for range incidentsPerStep << s.AddedRounds {
		best := &sources[0]
		for i := range sources {
			if gain(&sources[i]) > gain(best) {
				best = &sources[i]
			}
		}
		n := sizes[best.class][best.stratum]
		if n == 0 {
			return sampleSizes{best.class: s.incidentClasses[best.class].proportionalCounts(0)}
		}
		sizes[best.class][best.stratum]++
		best.squaredMargin *= float64(n) / float64(n+1)
	}
	return sizes
}

func (s *Study) spentWork() (sum work.Units) {
	var meter work.Meter
	for c := range s.incidentClasses {
		for i := range s.incidentClasses[c].simulatedIncidents {
			sum += s.incidentClasses[c].simulatedIncidents[i].cost(&meter)
		}
	}
	return sum
}

// cost returns the work of an incident, without the runs of the batch model that the meter has counted.
func (x *incident) cost(meter *work.Meter) work.Units {
	// The flow model charges for a full run. In the main example, a summary and its fault-free run together take a
	// quarter of that time.
	const summariesPerRun = 4
	const setupWork = 10_000
	return setupWork + meter.Add(x.work) - x.work.Own() + x.work.Own()/summariesPerRun
}

// negligibleRecords returns the loss per run that needs no simulation. Ten nines of durability are enough.
func (s *Study) negligibleRecords() float64 {
	const fraction = 1e-10
	return max(1, fraction*s.metrics.faultFreeValueOf(metricname.RecordsGenerated))
}
