package result

import (
	"math"
	"slices"
	"strings"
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
	s.Omissions = omissions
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
