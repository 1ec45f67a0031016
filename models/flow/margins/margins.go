// Package margins states by how much the flow model's figures can be too low in a scenario. The margins are measured
// against the batch model for each kind of fault, in internal/testsupport/reference. `make reference` writes them to
// margins.json.
package margins

import (
	_ "embed" // for the table
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kafkasim/kafkasim/models/evidence"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A Table is the content of margins.json.
type Table struct {
	// Typical is the factor that applies to each of Figures, even without a fault.
	Typical float64 `json:"typical"`
	// Kinds and Clients list the values of KindsOf, and the consumers' libraries, that were measured.
	Kinds   []string `json:"kinds"`
	Clients []string `json:"clients"`
	Figures []Figure `json:"figures"`
}

// A Figure holds the margins of one statistic of a metric.
type Figure struct {
	Metric    string `json:"metric"`
	Statistic string `json:"statistic"`
	// AnyFault applies to every kind, because each has too few scenarios to show all its errors.
	AnyFault Margin            `json:"any_fault"`
	ByKind   map[string]Margin `json:"by_kind,omitempty"`
	// NonzeroAddend applies to a count above 0, with every kind.
	NonzeroAddend float64 `json:"nonzero_addend,omitempty"`
	// FactorLimit is the largest error in seconds that a factor stands for, or 0. Most of a longer delay is the outage
	// itself, whose length is exact.
	FactorLimit float64 `json:"factor_limit,omitempty"`
	// ZeroClients lists, by kind, the consumers' libraries with which the batch model confirmed each 0 of a count.
	ZeroClients map[string][]string `json:"zero_clients,omitempty"`
}

// A Margin limits the real figure to the larger of Factor times the flow model's, and that plus Addend.
type Margin struct {
	Factor float64 `json:"factor,omitempty"`
	Addend float64 `json:"addend,omitempty"` // in multiples of UnitOf
	// MissesAll is true if the flow model has reported a count of 0 where the batch model's was large.
	MissesAll bool `json:"misses_all,omitempty"`
}

// Widen returns a margin that covers both.
func (m Margin) Widen(other Margin) Margin {
	return Margin{max(m.Factor, other.Factor), max(m.Addend, other.Addend), m.MissesAll || other.MissesAll}
}

//go:embed margins.json
var storedJSON []byte

var stored = sync.OnceValue(func() (t *Table) {
	if err := json.Unmarshal(storedJSON, &t); err != nil {
		panic("margins: " + err.Error())
	}
	return t
})

// UnsampledCounts lists the counts that the flow model calculates from its own rules for consumer groups. It takes the
// other counts, or the stalls behind them, from samples of the batch model with the scenario's faults and clients.
var UnsampledCounts = []string{
	metricname.RecordsDuplicatedConsumed, metricname.RecordsLostSkipped, metricname.RecordsOutOfOrder,
	metricname.Rebalances,
}

// unmeasuredFeatures are the kinds of package evidence that have their own mechanisms in the flow model, but are not
// in the reference set.
var unmeasuredFeatures = []string{
	"acks_0", "transactions", "quotas", "synchronous_producers", "outbox", "standby", "share_groups", "at_most_once",
	"exactly_once", "forwarding", "mirroring", "windows", "state", "processing_failures", "node_pools", "operator",
	"links", "compaction", "tiered_storage", "follower_fetching", "services",
}

// UnmeasuredFeatures returns the words for those features of a scenario whose errors are not known.
func UnmeasuredFeatures(spec *scenario.Spec) (words []string) {
	e := evidence.For(spec, modelname.Flow)
	for _, entry := range slices.Concat(e.Measured, e.Unmeasured) {
		if slices.Contains(unmeasuredFeatures, entry.Kind) {
			words = append(words, entry.Words)
		}
	}
	return words
}

// KindsOf returns the sorted kinds of a scenario's faults.
func KindsOf(spec *scenario.Spec) (kinds []string) {
	for i := range spec.Faults {
		f := &spec.Faults[i]
		kind := f.Kind.String()
		if f.Kind == scenario.RollingRestart && f.Target.Kind == scenario.TargetGroupMember {
			kind += " of consumers"
		}
		kinds = append(kinds, kind)
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

// UnitOf returns a function that gives the unit of a metric's addend in a scenario: a second of its peak traffic for
// records, its partitions for a sum over them, and otherwise 1.
func UnitOf(spec *scenario.Spec) func(metric string) float64 {
	records := 0.0
	for i := range spec.Producers {
		records += spec.Producers[i].Rate.PeakWithoutBursts()
	}
	return func(metric string) float64 {
		switch definition, _ := scenario.MetricByName(metric); {
		case definition.Unit == "records":
			return records
		case result.IsPartitionTime(metric):
			return float64(spec.TotalPartitions())
		}
		return 1
	}
}

// For returns the margins of a scenario.
func For(spec *scenario.Spec) []result.Approximation { return stored().For(spec) }

// For returns the margins of a scenario.
func (t *Table) For(spec *scenario.Spec) []result.Approximation {
	always := result.Approximation{Bias: result.TooLow, Factor: t.Typical, Reason: "This applies even without a fault."}
	features := UnmeasuredFeatures(spec)
	if len(features) > 0 {
		always.Reason += " No margin was measured with " + format.List(features) + "."
	}
	for i := range t.Figures {
		always.Metrics = append(always.Metrics, t.Figures[i].Metric)
	}
	always.Metrics = slices.Compact(always.Metrics)
	all := []result.Approximation{always}
	kinds := KindsOf(spec)
	if len(kinds) == 0 {
		return all
	}
	isMeasured := len(features) == 0 &&
		!slices.ContainsFunc(kinds, func(kind string) bool { return !slices.Contains(t.Kinds, kind) })
	otherSession := t.longestSessionOfOtherClients(spec)
	unitOf := UnitOf(spec)
	disturbed := DisturbedShare(spec)
	for i := range t.Figures {
		f := &t.Figures[i]
		m := f.MarginOf(kinds)
		reason := "Measured for other faults, clients or features."
		switch {
		case otherSession > 0 && isOfConsumers(f.Metric): // Its quirks are only in the batch model.
			m = m.Widen(f.widestMargin(t.Kinds))
			if f.Statistic == "max" { // They can cost a member its session.
				m.Addend = max(m.Addend, otherSession.Seconds())
			}
		case !isMeasured:
			m.Factor = max(m.Factor, f.widestMargin(t.Kinds).Factor)
		default:
			reason = "Measured for each of these faults."
		}
		a := f.approximation(spec, kinds, m, unitOf(f.Metric))
		a.Reason = reason
		if f.Statistic == "mean" {
			a.Addend *= disturbed
		}
		if disturbed >= minDisturbedShare[f.Statistic] && (a.Factor > t.Typical || a.Addend > 0) {
			all = append(all, a)
		}
		if f.NonzeroAddend > m.Addend {
			all = append(all, result.Approximation{
				Metrics: a.Metrics, Bias: result.TooLow, IsOfFaults: true, IsZeroExact: true,
				Addend: f.NonzeroAddend * unitOf(f.Metric), Reason: "This applies to any fault, unless the count is 0.",
			})
		}
	}
	return all
}

// longestSessionOfOtherClients returns the longest session timeout of the groups whose library was not measured, or 0.
func (t *Table) longestSessionOfOtherClients(spec *scenario.Spec) (longest time.Duration) {
	for i := range spec.Groups {
		if g := &spec.Groups[i]; !slices.Contains(t.Clients, g.Client.Name()) {
			longest = max(longest, g.SessionTimeout())
		}
	}
	return longest
}

// minDisturbedShare is the part of a run that faults must last to move a statistic as far as in the reference set.
var minDisturbedShare = map[string]float64{"p99": 0.01, "p50": 0.5}

// DisturbedShare returns about how much of a run its faults and the recovery from them take, from 0 to 1. It is 1
// with a reassignment, whose length is not known in advance.
func DisturbedShare(spec *scenario.Spec) float64 {
	const recovery = 2 * time.Minute
	seconds := 0.0
	for i := range spec.Faults {
		f := &spec.Faults[i]
		if f.Move != nil && f.Process == nil {
			return 1
		}
		length := f.Duration.Seconds()
		if traits := f.Kind.Traits(); traits.StopsTarget && !traits.IsOngoing { // Others take over its work.
			length = min(length, recovery.Seconds())
		}
		if f.Kind == scenario.RollingRestart {
			steps := len(spec.Clusters[f.Target.Cluster].Brokers)
			if f.Target.Kind == scenario.TargetGroupMember {
				steps = spec.Groups[f.Target.Group].MaxPods()
			}
			length = float64(steps) * (length + f.Pause.Seconds())
		}
		count := 1.0
		if f.Process != nil {
			count = max(1, spec.FailuresPerYear(f)*float64(spec.Duration)/float64(scenario.Year),
				float64(len(f.Process.Failures)))
		}
		length = max(0, min(length, (spec.Duration-f.At).Seconds()))
		seconds += float64(count * (length + recovery.Seconds()))
	}
	return min(1, seconds/spec.Duration.Seconds())
}

// KeyOf returns the key in Figure.ByKind for one kind of fault, or for two in sorted order.
func KeyOf(kinds ...string) string { return strings.Join(kinds, " and ") }

// MarginOf returns the margin for sorted kinds of fault.
func (f *Figure) MarginOf(kinds []string) Margin {
	m := f.AnyFault
	for i, kind := range kinds {
		m = m.Widen(f.ByKind[kind])
		for _, other := range kinds[i+1:] {
			m = m.Widen(f.ByKind[KeyOf(kind, other)])
		}
	}
	return m
}

// widestMargin returns a margin that covers each of the kinds alone.
func (f *Figure) widestMargin(kinds []string) (m Margin) {
	for _, kind := range kinds {
		m = m.Widen(f.ByKind[kind])
	}
	return m
}

func isOfConsumers(metric string) bool {
	return strings.HasPrefix(metric, "lag.") || metric == metricname.DeliveryLatency ||
		metric == metricname.RebalancePause || slices.Contains(UnsampledCounts, metric)
}

func (f *Figure) approximation(spec *scenario.Spec, kinds []string, m Margin, unit float64) result.Approximation {
	a := result.Approximation{
		Metrics: []string{f.Metric}, Bias: result.TooLow, IsOfFaults: true, Factor: m.Factor, Addend: m.Addend * unit,
		FactorLimit: f.FactorLimit * unit,
	}
	definition, _ := scenario.MetricByName(f.Metric)
	if definition.Kind == scenario.DistributionMetric {
		a.Statistics = []string{f.Statistic}
		return a
	}
	a.IsZeroExact = !m.MissesAll
	if slices.Contains(UnsampledCounts, f.Metric) && !f.confirmsZero(spec, kinds) {
		a.IsZeroExact = false
		a.Addend = max(a.Addend, 1)
	}
	return a
}

func (f *Figure) confirmsZero(spec *scenario.Spec, kinds []string) bool {
	for _, kind := range kinds {
		for i := range spec.Groups {
			if !slices.Contains(f.ZeroClients[kind], spec.Groups[i].Client.Name()) {
				return false
			}
		}
	}
	return true
}
