package result

import (
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// An Omission names metrics that a model does not compute for a scenario, or computes without an effect
// that can make them arbitrarily worse. Their figures are at best a lower bound on the harm, so no
// objective on them can pass.
type Omission struct {
	Metrics []string `json:"metrics"` // names without labels
	Reason  string   `json:"reason"`  // a clause on what is left out
	// OnlyFor lists the producers and groups that are affected, as labels such as {group=billing}. It is
	// empty if all are. Totals, the metrics of topics and the outcomes of records are always affected.
	OnlyFor []string `json:"only_for,omitempty"`
	// AppliesOnlyToZero limits the omission to metrics that are 0 in all runs. Set.SetOmissions resolves it.
	AppliesOnlyToZero bool `json:"-"`
}

func (o *Omission) covers(metric string) bool {
	name, label := SplitMetricName(metric)
	isClient := strings.HasPrefix(label, "{group=") || strings.HasPrefix(label, "{producer=")
	return slices.Contains(o.Metrics, name) &&
		(!isClient || len(o.OnlyFor) == 0 || slices.Contains(o.OnlyFor, label) || isRecordOutcome(name))
}

func isRecordOutcome(name string) bool {
	return slices.Contains(append(LostRecordMetricNames(), recordsAckedMetric, recordsDeliveredMetric, recordsInFlightMetric), name)
}

// String describes the omission, as in "rebalances: the flow model does not…".
func (o *Omission) String() string { return strings.Join(o.Metrics, ", ") + ": " + o.Reason + "." }

// FindOmission returns the first omission that covers one of the metrics, which may have labels, or nil.
func (s *Set) FindOmission(metrics ...string) *Omission {
	for i := range s.Omissions {
		if o := &s.Omissions[i]; slices.ContainsFunc(metrics, o.covers) {
			return o
		}
	}
	return nil
}

// SetOmissions stores the omissions and removes the value of each omitted metric that is 0 in all runs.
// The outcomes of records keep their values, because they must add up to the generated records.
func (s *Set) SetOmissions(omissions []Omission) {
	s.Omissions = nil
	for _, o := range omissions {
		if o.AppliesOnlyToZero {
			o.Metrics, o.AppliesOnlyToZero = slices.DeleteFunc(slices.Clone(o.Metrics), s.hasNoZero), false
		}
		if len(o.Metrics) > 0 {
			s.Omissions = append(s.Omissions, o)
		}
	}
	for i := range s.Metrics {
		m := &s.Metrics[i]
		name, _ := SplitMetricName(m.Name)
		if m.Mean != 0 || !s.isOmittedTotal(m) || isRecordOutcome(name) {
			continue
		}
		m.setConstant(math.NaN(), s.Replications)
		if k := slices.IndexFunc(s.Ledger, func(e RecordCountSummary) bool { return e.Name == m.Name }); k >= 0 {
			s.Ledger[k].Mean, s.Ledger[k].Total = math.NaN(), math.NaN()
		}
	}
}

// hasNoZero reports whether a metric is absent, has no value or is above 0 in some run.
func (s *Set) hasNoZero(name string) bool {
	m, found := s.Metric(name)
	return !found || m.Mean != 0
}

// ForwardingOmissions returns an omission if a group wrote records to its destination topic again in a run.
// Records count under the topic to which the application sent them, so no model counts these duplicates.
func ForwardingOmissions(spec *scenario.Spec, run []Observation) []Omission {
	for i := range spec.Groups {
		g := &spec.Groups[i]
		if g.Forward == nil || g.Delivery == scenario.ExactlyOnce {
			continue
		}
		duplicates := "records.duplicated.consumed{group=" + g.Name + "}"
		if slices.ContainsFunc(run, func(o Observation) bool { return o.Name == duplicates && o.Value > 0 }) {
			return []Omission{{
				Metrics: []string{"records.duplicated.produced"},
				Reason:  "records that a group forwards twice count only as records.duplicated.consumed",
			}}
		}
	}
	return nil
}

// WithOmittedCountsAsZero returns a copy of the result in which omitted counts without a value are 0. It
// lets a comparison notice that the computed part of a count has risen from 0.
func (s *Set) WithOmittedCountsAsZero() *Set {
	clone := *s
	clone.Metrics = slices.Clone(s.Metrics)
	for i := range clone.Metrics {
		if m := &clone.Metrics[i]; m.Kind == Count && math.IsNaN(m.Mean) && s.isOmittedTotal(m) {
			m.setConstant(0, s.Replications)
		}
	}
	return &clone
}

func (s *Set) isOmittedTotal(m *Metric) bool {
	return (m.Kind == Count || m.Kind == Gauge) && s.FindOmission(m.Name) != nil
}

// setConstant gives a count or gauge the same value in all runs.
func (m *Metric) setConstant(value float64, runs int) {
	f := new(metricSummarizer).summarize(slices.Repeat([]float64{value}, runs))
	m.Samples, m.Quantiles, m.Mean, m.CI95 = f.perRunValues, f.quantiles, f.mean, f.ci95
}

// AppendOmissions appends the omissions that are not in the list yet.
func AppendOmissions(list []Omission, more ...Omission) []Omission {
	for _, o := range more {
		if !slices.ContainsFunc(list, func(x Omission) bool { return x.Reason == o.Reason && slices.Equal(x.OnlyFor, o.OnlyFor) }) {
			list = append(list, o)
		}
	}
	return list
}
