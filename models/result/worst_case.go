package result

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/overlap"
	"github.com/kafkasim/kafkasim/models/result/playback"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// A LossMeasure is a way of counting the loss of a sequence of faults.
type LossMeasure uint8

// The values of LossMeasure, and their number.
const (
	AckedLoss LossMeasure = iota
	Truncation
	TotalLoss
	LossMeasureCount
)

// Metric returns the metric that holds the largest loss of the search, without its label.
func (m LossMeasure) Metric() string {
	return [...]string{metricname.LossWorstAcked, metricname.LossWorstTruncated, metricname.LossWorstTotal}[m]
}

// String returns the measure's key in JSON.
func (m LossMeasure) String() string { return [...]string{"acked", "truncated", "total"}[m] }

// CountedMetrics returns the metrics of a run whose sum is the loss.
func (m LossMeasure) CountedMetrics() []string {
	return [...][]string{{metricname.RecordsLostAcked}, {metricname.RecordsTruncated}, LostRecordMetricNames}[m]
}

// LossMeasureOf is the inverse of LossMeasure.Metric. It ignores labels.
func LossMeasureOf(metric string) (m LossMeasure) {
	metric, _ = SplitMetricName(metric)
	for m < TotalLoss && m.Metric() != metric {
		m++
	}
	return m
}

// A WorstCase holds the worst sequences of up to a number of faults that the search has found.
type WorstCase struct {
	Faults    int       `json:"faults"`
	Tried     int       `json:"tried"`   // the sequences that were simulated
	Untried   float64   `json:"untried"` // the other combinations of the same faults, targets and timings
	Acked     WorstLoss `json:"acked"`
	Truncated WorstLoss `json:"truncated"`
	Total     WorstLoss `json:"total"`

	Configurations int     `json:"configurations"` // distinct settings of topics and producers
	FaultSeconds   float64 `json:"fault_duration"` // the longest that a fault lasts
	HasZoneLoss    bool    `json:"zones"`
	FewestReplicas int     `json:"fewest_replicas"`     // the lowest replication factor of a topic with traffic
	HasFullLogs    bool    `json:"full_logs,omitempty"` // whether the runs started with stored records
	// Retentions has the topics of WorstLoss.Older.
	Retentions Retentions `json:"-"`

	SafeTopics []string `json:"safe_topics,omitempty"` // The bound rules out that their records are removed.
	// SafeTopicsAssumeELR is true if fewer topics are safe without eligible leader replicas that the file only assumes.
	SafeTopicsAssumeELR bool `json:"safe_topics_assume_elr,omitempty"`

	// ByTopic has the largest losses of each topic, by its labels and in the order of LossMeasure. It omits a topic
	// whose own worst sequences were not simulated at full size.
	ByTopic map[string][LossMeasureCount]float64 `json:"by_topic,omitempty"`

	Topic  string      `json:"topic,omitempty"`  // set only in the entries of Topics
	Topics []WorstCase `json:"topics,omitempty"` // for each topic that an objective names
}

// A WorstLoss is the largest loss of one measure, in records.
type WorstLoss struct {
	Found         float64 `json:"found"`
	OlderRecords  float64 `json:"older_records"` // the part of Found that was written before the run
	Bound         Figure  `json:"bound"`         // holds for every sequence
	NoBoundReason string  `json:"reason,omitempty"`
	// BoundWithoutELR is 0 unless the bound is higher without eligible leader replicas that the scenario only assumes.
	BoundWithoutELR float64 `json:"bound_without_elr,omitempty"`
	// IsLowerBound is true if only the sequences that usually lose the most were tried, so the full search may find more.
	IsLowerBound bool `json:"at_least,omitempty"`

	// The following fields describe the sequence. They are empty if Found is 0.
	Scenario             string   `json:"scenario,omitempty"`
	Model                string   `json:"plane,omitempty"`
	Margin               float64  `json:"margin,omitempty"`  // how far that model can be too low
	Subject              string   `json:"subject,omitempty"` // the producers and topics at which the sequence is aimed
	Story                []string `json:"story,omitempty"`   // a clause for each fault
	Cause                string   `json:"cause,omitempty"`
	Prevention           []string `json:"prevented_by,omitempty"` // all of these settings together
	DestroysOlderRecords bool     `json:"destroys_older_records,omitempty"`
	// NeedsTiming is true if Found is calculated, because the faults must strike at a moment that the scenario misses.
	NeedsTiming bool             `json:"needs_timing,omitempty"`
	Replay      *playback.Replay `json:"replay,omitempty"` // only for the sequence that a report leads with

	// If the sequence destroys the disk of every replica, Other is the worst one that does not.
	Other *WorstLoss `json:"other,omitempty"`
	// Older and Backlog are the parts of OlderRecords.
	Older   OlderLosses  `json:"-"`
	Backlog *BacklogLoss `json:"backlog,omitempty"`

	Unconfirmed *UnconfirmedLoss `json:"unconfirmed,omitempty"`

	// These are as in Cause, and are set only for a loss that fails an objective.
	Cures []Fix  `json:"cures,omitempty"`
	NoFix *NoFix `json:"no_fix,omitempty"`
}

// AtShorterRetention returns one of the losses of w if no topic keeps its records for longer than in another case.
func (w *WorstCase) AtShorterRetention(loss *WorstLoss, other *WorstCase) *WorstLoss {
	shortest := w.Retentions.ShortestOf(other.Retentions)
	excess := func(older OlderLosses) float64 { return older.Records(nil) - older.Records(shortest) }

	shorter := *loss
	shorter.Found -= excess(loss.Older)
	if loss.Other != nil { // With fewer stored records, the other sequence may be the worst.
		if next := w.AtShorterRetention(loss.Other, other); next.Found > shorter.Found {
			shorter = *next
		}
	}
	if u := loss.Unconfirmed; u != nil {
		shorter.Unconfirmed = new(*u)
		shorter.Unconfirmed.Estimate = max(shorter.Found, u.Estimate-excess(u.Older))
	}
	return &shorter
}

// Labels returns the label of the topic, or "" if w covers all topics.
func (w *WorstCase) Labels() string {
	if w.Topic == "" {
		return ""
	}
	return metricname.OfTopic(w.Topic)
}

// LossOfTopic returns the largest loss of the records that are sent to the topic with the given labels, and whether a
// bound proves that it is 0. The loss is NaN if it is unknown.
func (w *WorstCase) LossOfTopic(labels string, m LossMeasure) (records float64, isProven bool) {
	topic, _ := LabelValue(labels, "topic")
	if m != TotalLoss && slices.Contains(w.SafeTopics, topic) {
		return 0, true
	}
	if scope := w.ScopeOf(labels); scope != nil {
		return scope.Loss(m).Found, scope.Loss(m).Bound == 0
	}
	if losses, found := w.ByTopic[labels]; found {
		return losses[m], w.Loss(m).Bound == 0
	}
	return math.NaN(), false
}

// IsLowerBoundOfTopic returns WorstLoss.IsLowerBound for the figure of LossOfTopic.
func (w *WorstCase) IsLowerBoundOfTopic(labels string, m LossMeasure) bool {
	return cmp.Or(w.ScopeOf(labels), w).Loss(m).IsLowerBound
}

// HasTraffic reports whether a producer sends records to the topics of w. Those of a proven topic may have no sequence.
func (w *WorstCase) HasTraffic() bool { return w.Tried > 0 || w.Configurations > 0 }

// Scopes returns w and its Topics.
func (w *WorstCase) Scopes() []*WorstCase {
	all := []*WorstCase{w}
	for i := range w.Topics {
		all = append(all, &w.Topics[i])
	}
	return all
}

// ScopeOf returns the one of Scopes that has the labels of a metric. It returns nil if there is none, or if w is nil.
func (w *WorstCase) ScopeOf(metric string) *WorstCase {
	if w == nil {
		return nil
	}
	_, labels := SplitMetricName(metric)
	for _, scope := range w.Scopes() {
		if scope.Labels() == labels {
			return scope
		}
	}
	return nil
}

// WorstCasesIn returns the cases of the scope with the given labels, or nil if it was not searched.
func WorstCasesIn(cases []WorstCase, labels string) (selected []WorstCase) {
	for i := range cases {
		if scope := cases[i].ScopeOf(labels); scope != nil {
			selected = append(selected, *scope)
		}
	}
	return selected
}

// A BacklogLoss is the part of a worst loss that is unread because groups lag without any fault.
type BacklogLoss struct {
	Records    float64              `json:"records"`
	Expired    float64              `json:"expired,omitempty"` // the part of Records that is lost to retention
	Groups     []string             `json:"groups"`
	LagSeconds float64              `json:"lag"`               // the highest of those groups when the faults strike
	IsGrowing  bool                 `json:"growing,omitempty"` // whether a backlog grows from day to day
	Guesses    []scenario.LoadGuess `json:"guesses,omitempty"` // on which a backlog rests
}

// An UnconfirmedLoss is a loss in the search's small copy of the cluster that is far above any at full size, or the loss
// of a backlog that rests on guesses or is still growing.
type UnconfirmedLoss struct {
	Estimate float64  `json:"estimate"` // scaled to the user's size
	Story    []string `json:"story"`
	// Older holds the stored records in Estimate, like WorstLoss.Older.
	Older   OlderLosses  `json:"-"`
	Backlog *BacklogLoss `json:"backlog,omitempty"` // nil for a loss in the small copy
}

// Loss returns the largest loss of a measure.
func (w *WorstCase) Loss(m LossMeasure) *WorstLoss {
	return [...]*WorstLoss{&w.Acked, &w.Truncated, &w.Total}[m]
}

// BacklogRecords returns the part of Found that a backlog adds.
func (l *WorstLoss) BacklogRecords() float64 {
	if l.Backlog == nil {
		return 0
	}
	return l.Backlog.Records
}

// Suspected returns the largest loss, including an unconfirmed one.
func (l *WorstLoss) Suspected() float64 {
	if l.Unconfirmed != nil {
		return l.Unconfirmed.Estimate
	}
	return l.Found
}

// FewestFaults returns the least number of faults with which the search lost a record, or 0 if it lost none.
func FewestFaults(cases []WorstCase, m LossMeasure) int {
	return 1 + slices.IndexFunc(cases, func(w WorstCase) bool { return w.Loss(m).Found > 0 })
}

// WorstLossTolerance is the factor within which the worst losses of two scenarios count as equal. A change that only
// alters the random draws can lead the search to another sequence.
const WorstLossTolerance = 1.5

// IsClearlyAbove reports whether a worst loss exceeds another by more than the search can vary.
func IsClearlyAbove(loss, other float64) bool { return loss > WorstLossTolerance*other }

// A JudgedLoss is a worst loss with the verdict of an objective on it.
type JudgedLoss struct {
	*WorstLoss
	Case    *WorstCase
	Measure LossMeasure
	Verdict Verdict
}

// MainWorstLoss returns the loss that reports lead with: that of the first objective on the worst case, with priority
// for a failed one. It returns nil if no such objective has data.
func (s *Set) MainWorstLoss() (main *JudgedLoss) {
	for i := range s.Objectives {
		o := &s.Objectives[i]
		analysis, name := scenario.AnalysisOf(o.Metric)
		w := s.WorstCaseOf(analysis).ScopeOf(name)
		if w != nil && o.Verdict != NoData && (main == nil || (o.Verdict == Fail && main.Verdict != Fail)) {
			m := LossMeasureOf(name)
			main = &JudgedLoss{w.Loss(m), w, m, o.Verdict}
		}
	}
	return main
}

// WorstCaseOf returns the outcome of a search, or nil if it has not run or if the analysis is no search.
func (s *Set) WorstCaseOf(a scenario.Analysis) *WorstCase {
	if n := a.SearchedFaults(); n > 0 && n <= len(s.WorstCases) {
		return &s.WorstCases[n-1]
	}
	return nil
}

// asSet returns the losses as the metrics of a single run, or nil if w is nil.
func (w *WorstCase) asSet() *Set {
	if w == nil {
		return nil
	}
	s := &Set{Replications: 1}
	for _, scope := range w.Scopes() {
		for m := range LossMeasureCount {
			found := scope.Loss(m).Found
			s.Metrics = append(s.Metrics, Metric{
				Name: m.Metric() + scope.Labels(), Unit: "records", Kind: Gauge, Mean: found, CI95: UnknownInterval(),
				Samples: []PerRunValues{{Name: "value", Values: []float64{found}}},
			})
		}
	}
	slices.SortFunc(s.Metrics, func(a, b Metric) int { return strings.Compare(a.Name, b.Name) })
	return s
}

// An OlderLoss is a wipe of records that were stored before a run.
type OlderLoss struct {
	Topic  string // as in Retentions
	Origin any    // equal for the copies of the same records
	overlap.Removal
}

// OlderLosses are the wipes of one sequence of faults.
type OlderLosses []OlderLoss

// Records returns the distinct records that are lost if no topic keeps them for longer than its limit.
func (all OlderLosses) Records(limits Retentions) (records float64) {
	var counted overlap.Counter[any]
	for _, l := range all {
		if i := limits.indexOf(l.Topic); i >= 0 {
			l.Truncated = min(l.Truncated, limits[i].Age.Seconds())
		}
		records += float64(l.Log.Rate * l.Share * counted.Add(l.Origin, l.Removal).Truncated)
	}
	return records
}
