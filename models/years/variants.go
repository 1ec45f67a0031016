package years

import (
	"context"
	"iter"
	"slices"

	"github.com/kafkasim/kafkasim/models/bounds/lossbound"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// A humanErrorView selects whether a study counts the human error of its fleets.
type humanErrorView uint8

const (
	asInFile humanErrorView = iota
	withHumanError
	withoutHumanError
)

// countedLogLosses returns the calculated losses of the study's view.
func (s *Study) countedLogLosses() iter.Seq[*logLoss] {
	return func(yield func(*logLoss) bool) {
		for _, l := range s.logLosses {
			isHidden := (s.view == asInFile && l.isExcluded) || (s.view == withoutHumanError && l.isHumanError)
			if !isHidden && !yield(l) {
				return
			}
		}
	}
}

// HasHumanError reports whether the scenario's faults include a human error.
func (s *Study) HasHumanError() bool {
	return slices.ContainsFunc(s.incidentClasses, func(k incidentClass) bool { return k.isHumanError })
}

// WithHumanError returns the study with or without that error. One that the file excludes adds only its calculated
// losses, and no failed sends.
func (s *Study) WithHumanError(isCounted bool) *Study {
	other := *s
	other.view = withHumanError
	if !isCounted {
		other.view = withoutHumanError
		other.incidentClasses = slices.DeleteFunc(
			slices.Clone(s.incidentClasses),
			func(k incidentClass) bool { return k.isHumanError },
		)
	}
	return &other
}

// humanErrorEffect returns the nines of the view that the file does not select, or nil without a fleet.
func (s *Study) humanErrorEffect() *result.HumanErrorEffect {
	if !s.layout.spec.HasFailurePreset() {
		return nil
	}

	effect := &result.HumanErrorEffect{IsExcluded: !s.HasHumanError(), OtherNines: map[string]result.NinesEstimate{}}
	other := s.WithHumanError(effect.IsExcluded)
	for _, labels := range append(tally.TopicLabels(s.layout.spec), "") {
		if s.metrics.faultFreeValueOf(metricname.RecordsAcked+labels) == 0 {
			continue
		}
		for _, d := range []*result.Durability{result.StoredDurability, result.AckedDurability} {
			effect.OtherNines[d.Nines+labels] = other.estimateNines(d, labels)
		}
	}
	return effect
}

// Retentions implements that method of result.IncidentSample.
func (s *Study) Retentions() (all result.Retentions) {
	for t, label := range tally.TopicLabels(s.layout.spec) {
		if records := s.layout.stored[t]; len(records) > 0 {
			all = append(all, result.Retention{Topic: label, Age: records[0].Age})
		}
	}
	return all
}

// WithComparedRetentions returns the study whose ComparableHarm has other ages for its Retentions.
func (s *Study) WithComparedRetentions(ctx context.Context, retentions result.Retentions) (*Study, error) {
	compared := *s
	compared.comparedLogLosses = s.logLosses
	if slices.Equal(retentions, s.Retentions()) {
		return &compared, nil
	}

	c := s.newLogCalculation(s.maxDrawnFailures)
	c.stored = make(lossbound.Stored, len(s.layout.stored))
	for t, records := range s.layout.stored {
		if len(records) == 0 {
			continue
		}
		for _, r := range records {
			if age := retentions[0].Age; age != r.Age {
				r.Records = r.Rate() * age.Seconds()
				r.Age = age
			}
			c.stored[t] = append(c.stored[t], r)
		}
		retentions = retentions[1:]
	}

	compared.comparedLogLosses = c.run(ctx)
	return &compared, ctx.Err()
}

// ComparableHarm implements that method of result.IncidentSample.
func (s *Study) ComparableHarm(metric string, hasHumanError bool) result.Harm {
	view := s.WithHumanError(hasHumanError)
	view.logLosses = s.comparedLogLosses
	harm, _ := view.Harm(metric)
	return harm
}

// IsShortened implements that method of result.IncidentSample.
func (s *Study) IsShortened(metric string) bool {
	own, _ := s.WithHumanError(true).Harm(metric)
	return s.ComparableHarm(metric, true).Mean != own.Mean
}

// lossSavedByELR returns, by metric, how many more records would be lost without assumed eligible leader replicas. The
// entries of loss.probability count incidents.
func (s *Study) lossSavedByELR() map[string]float64 {
	if s.logLossesWithoutELR == nil {
		return nil
	}

	saved := map[string]float64{}
	add := func(study *Study, sign float64) {
		for l := range study.countedLogLosses() {
			for i, column := range s.metrics.columns {
				if l.records[i] == 0 {
					continue
				}
				saved[column.name] += float64(sign * l.records[i])
				if name, labels := result.SplitMetricName(column.name); name == metricname.RecordsLostAcked {
					saved[metricname.LossProbability+labels] += float64(sign * l.incidents[i])
				}
			}
		}
	}
	upgraded := *s
	upgraded.logLosses = s.logLossesWithoutELR
	add(&upgraded, 1)
	add(s, -1)
	return saved
}
