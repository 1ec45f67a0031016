package result

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// An Omission names metrics that a model does not compute for a scenario, or computes without an effect
// that can make them arbitrarily worse. Their figures are at best a lower bound on the harm, so no
// objective on them can pass.
type Omission struct {
	Metrics []string `json:"metrics"` // a name without a label includes its labelled metrics
	Reason  string   `json:"reason"`  // a clause on what is left out
	// OnlyFor lists the topics, producers and groups that are affected, as labels such as {group=billing}. It is
	// empty if all are. Totals and metrics with other labels are always affected.
	OnlyFor []string `json:"only_for,omitempty"`
	// IsNegligible marks an effect that matters only for the claim that a metric is exactly 0. The metrics keep their
	// values, and objectives with another limit keep their verdicts.
	IsNegligible bool `json:"negligible,omitempty"`
	// AppliesOnlyToZero limits the omission to metrics that are 0 in all runs. Set.SetOmissions resolves it.
	AppliesOnlyToZero bool `json:"-"`
}

func (o *Omission) covers(metric string) bool { return IsCovered(metric, o.Metrics, o.OnlyFor) }

// IsCovered reports whether a metric is among those that the fields Metrics and OnlyFor of an Omission would select.
func IsCovered(metric string, metrics, onlyFor []string) bool {
	name, label := SplitMetricName(metric)
	if !slices.Contains(metrics, name) {
		return slices.Contains(metrics, metric)
	}
	key, _, _ := strings.Cut(label, "=")
	isScoped := (key == "{topic" || key == "{producer" || key == "{group") && !strings.Contains(label, ",")
	return !isScoped || len(onlyFor) == 0 || slices.Contains(onlyFor, label)
}

// String describes the omission, as in "rebalances: this simulation omits…".
func (o *Omission) String() string {
	const maxLabelled = 3 // A scenario can have hundreds of topics.
	var names []string
	labelled := 0
	for _, name := range o.Metrics {
		if strings.Contains(name, "{") {
			labelled++
			if labelled > maxLabelled {
				continue
			}
		}
		names = append(names, name)
	}
	text := strings.Join(names, ", ")
	if labelled > maxLabelled {
		text += " and " + strconv.Itoa(labelled-maxLabelled) + " more"
	}
	return text + ": " + o.Reason + "."
}

// FindOmission returns the first omission that covers one of the metrics, which may have labels, or nil. It
// ignores negligible omissions.
func (s *Set) FindOmission(metrics ...string) *Omission { return s.findOmission(false, metrics) }

// FindNegligibleOmission returns the first negligible omission that covers a metric, or nil.
func (s *Set) FindNegligibleOmission(metric string) *Omission {
	return s.findOmission(true, []string{metric})
}

func (s *Set) findOmission(isNegligible bool, metrics []string) *Omission {
	for i := range s.Omissions {
		if o := &s.Omissions[i]; o.IsNegligible == isNegligible && slices.ContainsFunc(metrics, o.covers) {
			return o
		}
	}
	return nil
}

// SetOmissions stores the omissions and removes the value of each omitted metric that is 0 in all runs,
// and of the counts of paths that are part of it. The outcomes of records keep their values, because they must add
// up to the generated records.
func (s *Set) SetOmissions(omissions []Omission) {
	s.Omissions = nil
	for _, o := range omissions {
		if o.AppliesOnlyToZero {
			o.Metrics = s.zerosCoveredBy(&o)
			o.AppliesOnlyToZero = false
		}
		if len(o.Metrics) > 0 {
			o.Metrics = slices.Clone(o.Metrics) // The caller may pass a shared table.
			s.Omissions = append(s.Omissions, o)
		}
	}
	for i := range s.Paths {
		s.withholdOmittedZeros(&s.Paths[i])
	}
	outcomes := append(slices.Clip(LostRecordMetricNames), metricname.RecordsAcked, metricname.RecordsDelivered,
		metricname.RecordsInFlightAtEnd)
	for i := range s.Metrics {
		m := &s.Metrics[i]
		if m.Mean != 0 || slices.Contains(outcomes, BaseName(m.Name)) || !s.isOmittedTotal(m) {
			continue
		}
		m.SetValues(slices.Repeat([]float64{math.NaN()}, s.Replications))
		if k := slices.IndexFunc(s.Ledger, func(e RecordCountSummary) bool { return e.Name == m.Name }); k >= 0 {
			s.Ledger[k].Mean = math.NaN()
			s.Ledger[k].Total = math.NaN()
		}
	}
}

// zerosCoveredBy returns the metrics of an omission that are 0 in all runs. A total of 0 includes its labelled
// metrics. If the total is not 0, each labelled metric that is 0 is listed.
func (s *Set) zerosCoveredBy(o *Omission) (zeros []string) {
	for _, name := range o.Metrics {
		if m, found := s.Metric(name); found && m.Mean == 0 {
			zeros = append(zeros, name)
		}
	}
	totals := zeros
	for i := range s.Metrics {
		m := &s.Metrics[i]
		if name, _ := SplitMetricName(m.Name); m.Mean == 0 && !slices.Contains(totals, name) && o.covers(m.Name) {
			zeros = append(zeros, m.Name)
		}
	}
	return zeros
}

// WithOmittedCountsAsZero returns a copy of the result in which omitted counts without a value are 0. It
// lets a comparison notice that the computed part of a count has risen from 0.
func (s *Set) WithOmittedCountsAsZero() *Set {
	clone := *s.WithoutWindows()
	clone.Metrics = slices.Clone(clone.Metrics)
	for i := range clone.Metrics {
		if m := &clone.Metrics[i]; m.Kind == Count && math.IsNaN(m.Mean) && s.isOmittedTotal(m) {
			m.SetValues(make([]float64, s.Replications))
		}
	}
	if s.FlowModel != nil {
		clone.MergeWindows()
	}
	return &clone
}

func (s *Set) isOmittedTotal(m *Metric) bool {
	return (m.Kind == Count || m.Kind == Gauge) && s.FindOmission(m.Name) != nil
}

// SetValues gives a count or gauge a value for each run.
func (m *Metric) SetValues(values []float64) {
	f := new(metricSummarizer).summarize(values)
	m.Samples = f.perRunValues
	m.Quantiles = f.quantiles
	m.Mean = f.mean
	m.CI95 = f.ci95
}

// AppendOmissions appends the omissions that are not in the list yet, and widens those that are listed for
// other topics, producers or groups.
func AppendOmissions(list []Omission, more ...Omission) []Omission {
	for _, o := range more {
		i := slices.IndexFunc(list, func(x Omission) bool {
			return x.Reason == o.Reason && slices.Equal(x.Metrics, o.Metrics)
		})
		switch {
		case i < 0:
			list = append(list, o)
		case len(o.OnlyFor) == 0:
			list[i].OnlyFor = nil
		case len(list[i].OnlyFor) > 0 && !slices.Equal(list[i].OnlyFor, o.OnlyFor):
			list[i].OnlyFor = slices.Compact(slices.Sorted(slices.Values(slices.Concat(list[i].OnlyFor, o.OnlyFor))))
		}
	}
	return list
}
