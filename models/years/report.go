package years

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// Report returns the breakdown of the study's losses by cause.
func (s *Study) Report() *result.YearlyResult {
	w := s.sampleWeightSummaryOf(s.metrics.measureOfColumn(s.metrics.indexOf(metricname.RecordsLostAcked)))
	y := &result.YearlyResult{
		Span:      float64(s.layout.spec.Duration) / float64(scenario.Year),
		Sets:      s.replicaSetCount,
		Effective: w.effectiveSampleSize,
		Largest:   w.largestIncidentShare,
	}
	y.Covered, y.LeftOut = coverageOf(s.layout.spec)
	y.SavedByELR = s.lossSavedByELR()
	y.RateEffects = s.rateEffects()
	y.UncountedDuplicates = exactlyOnceGroupNames(s.layout.spec)
	if l := s.produceLatency; l != nil && l.Count() > 0 {
		y.Latency = result.BaselineLatency{Median: l.Quantile(0.5) / 1e9, P99: l.Quantile(0.99) / 1e9}
	}
	for i := range s.incidentClasses {
		k := &s.incidentClasses[i]
		for _, name := range result.LostRecordMetricNames {
			q := s.metrics.measureOfColumn(s.metrics.indexOf(name))
			e := s.impactPerIncident(k, q)
			// Skip the entry if no loss is possible, or if none was simulated and the bound is below one record.
			if k.expectedCountPerRun*e.high == 0 ||
				(e.mean == 0 && len(k.simulatedIncidents) > 0 && k.expectedCountPerRun*e.high < 1) {
				continue
			}
			if len(k.simulatedIncidents) == 0 && !q.includesAckedLoss {
				// Without simulations there is only an upper bound, so report it once, as acknowledged records.
				continue
			}
			y.Parts = append(y.Parts, result.LossByCause{
				Cause:   k.name,
				Often:   s.causeFrequency(k.name),
				Lost:    strings.TrimPrefix(name, "records."),
				Records: k.expectedCountPerRun * e.mean,
				CI95: result.Interval{
					Low: k.expectedCountPerRun * max(0, e.low), High: k.expectedCountPerRun * max(0, e.high),
				},
			})
		}
	}
	for _, name := range result.LostRecordMetricNames {
		if lost := s.metrics.faultFreeValueOf(name); lost > 0 {
			y.Parts = append(y.Parts, result.LossByCause{
				Cause:   "normal load, without a failure",
				Lost:    strings.TrimPrefix(name, "records."),
				Records: lost,
				CI95:    result.Interval{Low: lost, High: lost},
			})
		}
	}
	y.Parts = mergeByCause(y.Parts)
	slices.SortStableFunc(y.Parts, func(a, b result.LossByCause) int {
		return cmp.Or(cmp.Compare(b.Records, a.Records), cmp.Compare(b.CI95.High, a.CI95.High))
	})
	return y
}

// causeFrequency returns the expected number of incidents per run with the given cause.
func (s *Study) causeFrequency(cause string) float64 {
	frequency := 0.0
	for i := range s.incidentClasses {
		if s.incidentClasses[i].name == cause {
			frequency += s.incidentClasses[i].expectedCountPerRun
		}
	}
	return frequency
}

// mergeByCause adds up the entries with the same cause and kind of loss. One cause can have several
// entries, because it can hit several clusters.
func mergeByCause(parts []result.LossByCause) []result.LossByCause {
	var all []result.LossByCause
	for _, p := range parts {
		i := slices.IndexFunc(all, func(o result.LossByCause) bool { return o.Cause == p.Cause && o.Lost == p.Lost })
		if i < 0 {
			all = append(all, p)
			continue
		}
		o := &all[i]
		low := math.Hypot(o.Records-o.CI95.Low, p.Records-p.CI95.Low)
		high := math.Hypot(o.CI95.High-o.Records, p.CI95.High-p.Records)
		o.Records += p.Records
		o.CI95 = result.Interval{Low: max(0, o.Records-low), High: o.Records + high}
	}
	return all
}

// DurabilitySummary returns the study's durability figures as one row of a sensitivity analysis,
// labelled with name.
func (s *Study) DurabilitySummary(name string) result.SensitivityCase {
	acked := s.metrics.measureOfColumn(s.metrics.indexOf(metricname.RecordsLostAcked))
	all := s.metrics.totalLostRecordsMeasure("")
	lossFrequency := s.frequencyOfImpact(acked)
	return result.SensitivityCase{
		Name:     name,
		Acked:    s.estimateNines(acked, s.metrics.faultFreeValueOf(metricname.RecordsAcked)),
		EndToEnd: s.estimateNines(all, s.metrics.faultFreeValueOf(metricname.RecordsGenerated)),
		AnyLoss:  -math.Expm1(-lossFrequency.mean),
		AnyLossCI95: result.Interval{
			Low: -math.Expm1(-max(0, lossFrequency.low)), High: -math.Expm1(-lossFrequency.high),
		},
	}
}

func (s *Study) estimateNines(q impactMeasure, all float64) result.NinesEstimate {
	e := s.expectedPerRun(q)
	return result.NinesEstimate{
		Mean: ninesOfDurability(e.mean / all),
		CI95: result.Interval{Low: ninesOfDurability(max(e.high, 1) / all), High: ninesOfDurability(e.low / all)},
	}
}

// WithoutHumanError returns the study without operator mistakes, which no replication factor
// protects against. It returns nil if the study has none.
func (s *Study) WithoutHumanError() *Study {
	isHumanError := func(k incidentClass) bool { return k.isHumanError }
	if !slices.ContainsFunc(s.incidentClasses, isHumanError) {
		return nil
	}
	other := *s
	other.incidentClasses = slices.DeleteFunc(slices.Clone(s.incidentClasses), isHumanError)
	return &other
}
