package years

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Report returns the breakdown of the study's losses by cause.
func (s *Study) Report() *result.YearlyResult {
	w := s.sampleWeightsOf(s.table.columnQuantity(s.table.indexOf(metricLostAcked)))
	y := &result.YearlyResult{Span: float64(s.setup.spec.Duration) / float64(scenario.Year), Sets: s.replicaSetCount, Effective: w.effectiveCount, Largest: w.largestShare}
	if l := s.produceLatency; l != nil && l.Count() > 0 {
		y.Latency = result.BaselineLatency{Median: l.Quantile(0.5) / 1e9, P99: l.Quantile(0.99) / 1e9}
	}
	for i := range s.classes {
		k := &s.classes[i]
		for _, name := range result.LostNames() {
			q := s.table.columnQuantity(s.table.indexOf(name))
			e := s.impactPerIncident(k, q)
			if k.frequency*e.high == 0 || e.mean == 0 && len(k.samples) > 0 && k.frequency*e.high < 1 { // skip upper bounds below one record
				continue
			}
			if len(k.samples) == 0 && !q.includesAckedLoss {
				continue // report the upper bound only once, under acknowledged records
			}
			y.Parts = append(y.Parts, result.LossByCause{
				Cause: k.name, Often: s.causeFrequency(k.name), Lost: strings.TrimPrefix(name, "records."),
				Records: k.frequency * e.mean, CI95: result.Interval{Low: k.frequency * max(0, e.low), High: k.frequency * e.high},
			})
		}
	}
	for _, name := range result.LostNames() {
		if lost := s.table.baselineOf(name); lost > 0 {
			y.Parts = append(y.Parts, result.LossByCause{Cause: "no failure: the load alone", Lost: strings.TrimPrefix(name, "records."), Records: lost, CI95: result.Interval{Low: lost, High: lost}})
		}
	}
	y.Parts = mergeByCause(y.Parts)
	slices.SortStableFunc(y.Parts, func(a, b result.LossByCause) int {
		return cmp.Or(cmp.Compare(b.Records, a.Records), cmp.Compare(b.CI95.High, a.CI95.High))
	})
	return y
}

// causeFrequency returns the expected number of incidents per run with the given cause, summed over
// all classes.
func (s *Study) causeFrequency(cause string) float64 {
	frequency := 0.0
	for i := range s.classes {
		if s.classes[i].name == cause {
			frequency += s.classes[i].frequency
		}
	}
	return frequency
}

// mergeByCause adds up the parts with the same cause and kind of loss. One cause can have several
// parts, because machines fail both alone and in pairs.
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

// DurabilityCase returns the study's durability figures under the given name.
func (s *Study) DurabilityCase(name string) result.SensitivityCase {
	acked, all := s.table.columnQuantity(s.table.indexOf(metricLostAcked)), s.table.totalLostQuantity("")
	lossFrequency := s.frequencyOfImpact(acked)
	return result.SensitivityCase{
		Name: name, Acked: s.estimateNines(acked, s.table.baselineOf("records.acked")), EndToEnd: s.estimateNines(all, s.table.baselineOf(metricGenerated)),
		AnyLoss: -math.Expm1(-lossFrequency.mean), AnyLossCI95: result.Interval{Low: -math.Expm1(-max(0, lossFrequency.low)), High: -math.Expm1(-lossFrequency.high)},
	}
}

func (s *Study) estimateNines(q quantity, all float64) result.NinesEstimate {
	e := s.expectedPerRun(q)
	return result.NinesEstimate{Mean: nines(e.mean / all), CI95: result.Interval{Low: nines(max(e.high, 1) / all), High: nines(e.low / all)}}
}

// WithoutHumanError returns the study without operator mistakes, which no replication factor
// protects against. It returns nil if the study has none.
func (s *Study) WithoutHumanError() *Study {
	isHumanError := func(k incidentClass) bool { return k.isHumanError }
	if !slices.ContainsFunc(s.classes, isHumanError) {
		return nil
	}
	other := *s
	other.classes = slices.DeleteFunc(slices.Clone(s.classes), isHumanError)
	return &other
}
