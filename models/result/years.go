package result

import (
	"maps"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/sim/format"
)

// YearlyResult holds the additional results of the yearly model, which estimates durability from
// how often incidents occur. Its ordinary metrics are in Set.Metrics.
type YearlyResult struct {
	Span        float64       // simulated time per run, in years
	Sets        int           // number of distinct replica sets; partitions with the same replica set are lost together
	Parts       []LossByCause // expected record losses for each kind of incident, largest first
	Truncations []LossByCause // the same for records.truncated, which overlaps the lost acknowledged records
	// TopicLosses has the same for the stored and the acknowledged loss of each topic, by its metric with the label. It
	// is nil if there is only one topic.
	TopicLosses map[string][]LossByCause
	HumanError  *HumanErrorEffect // nil without a fleet
	Cases       []SensitivityCase // durability recomputed under alternative assumptions, such as high failure rates
	// Effective is the effective sample size: the number of equally weighted incidents that would
	// estimate the loss of acknowledged records as precisely as the simulated incidents do. Largest
	// is the fraction of that loss which the worst incident causes. Both are 0 if nothing is lost.
	Effective, Largest float64
	Latency            BaselineLatency
	// Covered lists the failures that the scenario's random faults include, and LeftOut the other common ones.
	Covered, LeftOut    []FailureScope
	UncountedDuplicates []string // the exactly-once groups, whose duplicates are not counted
	RateEffects         []RateEffect
	Sample              IncidentSample // not stored
	// SavedByELR has the lost records per run that assumed eligible leader replicas prevent, by metric. For
	// loss.probability, it has the incidents. It is not stored.
	SavedByELR map[string]float64
}

// A BaselineLatency is the produce latency in seconds at mean load and without faults. It is 0 if
// unknown.
type BaselineLatency struct{ Median, P99 float64 }

// A LossByCause is the expected loss of records from one kind of incident.
type LossByCause struct {
	Cause   string  // description of the incident, such as "a broker freezes"
	Often   float64 // mean number of incidents of this kind per run
	Lost    string  // name of the loss metric, without the "records." prefix
	Records float64 // mean number of records lost per run
	CI95    Interval
}

// A SensitivityCase is the durability under an alternative assumption, such as high failure rates.
type SensitivityCase struct {
	Name            string
	Stored          *NinesEstimate // nil in the results of earlier releases
	Acked, EndToEnd NinesEstimate
	AnyLoss         float64 // probability that a run loses an acknowledged record
	AnyLossCI95     Interval
}

// A NinesEstimate is the durability in nines, computed from the expected loss. Mean is NaN if
// nothing is lost.
type NinesEstimate struct {
	Mean float64
	CI95 Interval
}

type (
	estimateJSON struct {
		Mean Figure  `json:"mean"`
		CI95 numbers `json:"ci95"`
	}
	yearlyResultJSON struct {
		YearsPerRun                 Figure                       `json:"span"`
		ReplicaSetCount             int                          `json:"replica_sets"`
		EffectiveSampleSize         Figure                       `json:"effective_incidents"`
		LargestIncidentLossFraction Figure                       `json:"largest_incident"`
		BaselineProduceLatency      baselineLatencyJSON          `json:"quiet_produce_latency"`
		LossesByCause               []lossByCauseJSON            `json:"parts"`
		Truncations                 []lossByCauseJSON            `json:"truncated_parts,omitempty"`
		TopicLosses                 map[string][]lossByCauseJSON `json:"topic_parts,omitempty"`
		HumanError                  *HumanErrorEffect            `json:"human_error,omitempty"`
		SensitivityCases            []sensitivityCaseJSON        `json:"cases"`
		Covered                     []FailureScope               `json:"covered,omitempty"`
		LeftOut                     []FailureScope               `json:"left_out,omitempty"`
		UncountedDuplicates         []string                     `json:"uncounted_duplicates,omitempty"`
		RateEffects                 []RateEffect                 `json:"rate_effects,omitempty"`
	}
	baselineLatencyJSON struct {
		Median Figure `json:"p50"`
		P99    Figure `json:"p99"`
	}
	lossByCauseJSON struct {
		Cause             string  `json:"cause"`
		IncidentsPerRun   Figure  `json:"incidents"`
		LossMetric        string  `json:"lost"`
		LostRecordsPerRun Figure  `json:"records"`
		CI95              numbers `json:"ci95"`
	}
	sensitivityCaseJSON struct {
		Name            string        `json:"case"`
		StoredNines     *estimateJSON `json:"stored_nines,omitempty"`
		AckedNines      estimateJSON  `json:"acked_nines"`
		EndToEndNines   estimateJSON  `json:"end_to_end_nines"`
		LossProbability estimateJSON  `json:"any_loss"`
	}
)

func (y *YearlyResult) toJSON() *yearlyResultJSON {
	if y == nil {
		return nil
	}
	f := &yearlyResultJSON{
		YearsPerRun:                 Figure(y.Span),
		ReplicaSetCount:             y.Sets,
		EffectiveSampleSize:         Figure(y.Effective),
		LargestIncidentLossFraction: Figure(y.Largest),
		BaselineProduceLatency:      baselineLatencyJSON{Figure(y.Latency.Median), Figure(y.Latency.P99)},
		LossesByCause:               lossesToJSON(y.Parts),
		Truncations:                 lossesToJSON(y.Truncations),
		HumanError:                  y.HumanError,
		SensitivityCases:            []sensitivityCaseJSON{},
		Covered:                     y.Covered,
		LeftOut:                     y.LeftOut,
		UncountedDuplicates:         y.UncountedDuplicates,
		RateEffects:                 y.RateEffects,
	}
	f.TopicLosses = map[string][]lossByCauseJSON{}
	for metric, losses := range y.TopicLosses { // order: JSON sorts the keys
		f.TopicLosses[metric] = lossesToJSON(losses)
	}
	for _, x := range y.Cases {
		estimate := func(mean float64, ci Interval) estimateJSON { return estimateJSON{Figure(mean), ci.toJSON()} }
		var stored *estimateJSON
		if x.Stored != nil {
			stored = new(estimate(x.Stored.Mean, x.Stored.CI95))
		}
		f.SensitivityCases = append(f.SensitivityCases, sensitivityCaseJSON{
			x.Name,
			stored,
			estimate(x.Acked.Mean, x.Acked.CI95),
			estimate(x.EndToEnd.Mean, x.EndToEnd.CI95),
			estimate(x.AnyLoss, x.AnyLossCI95),
		})
	}
	return f
}

func (f *resultJSON) decodeYearlyResult(errs *decodeErrors) *YearlyResult {
	if f.YearlyResult == nil {
		return nil
	}
	y := &YearlyResult{
		Span:      float64(f.YearlyResult.YearsPerRun),
		Sets:      f.YearlyResult.ReplicaSetCount,
		Effective: float64(f.YearlyResult.EffectiveSampleSize),
		Largest:   float64(f.YearlyResult.LargestIncidentLossFraction),
		Latency: BaselineLatency{
			float64(f.YearlyResult.BaselineProduceLatency.Median), float64(f.YearlyResult.BaselineProduceLatency.P99),
		},
		Covered:             f.YearlyResult.Covered,
		LeftOut:             f.YearlyResult.LeftOut,
		UncountedDuplicates: f.YearlyResult.UncountedDuplicates,
		RateEffects:         f.YearlyResult.RateEffects,
		HumanError:          f.YearlyResult.HumanError,
		Parts:               decodeLosses(f.YearlyResult.LossesByCause, errs),
		Truncations:         decodeLosses(f.YearlyResult.Truncations, errs),
	}
	for _, metric := range slices.Sorted(maps.Keys(f.YearlyResult.TopicLosses)) {
		y.SetTopicLosses(metric, decodeLosses(f.YearlyResult.TopicLosses[metric], errs))
	}
	for i := range f.YearlyResult.SensitivityCases {
		in := &f.YearlyResult.SensitivityCases[i]
		nines := func(e *estimateJSON) NinesEstimate {
			return NinesEstimate{float64(e.Mean), decodeInterval(e.CI95, "years: "+in.Name, errs)}
		}
		var stored *NinesEstimate
		if in.StoredNines != nil {
			stored = new(nines(in.StoredNines))
		}
		y.Cases = append(y.Cases, SensitivityCase{
			in.Name,
			stored,
			nines(&in.AckedNines),
			nines(&in.EndToEndNines),
			float64(in.LossProbability.Mean),
			decodeInterval(in.LossProbability.CI95, "years: "+in.Name, errs),
		})
	}
	return y
}

// SetTopicLosses stores an entry of TopicLosses, unless it has no cause.
func (y *YearlyResult) SetTopicLosses(metric string, causes []LossByCause) {
	if len(causes) == 0 {
		return
	}
	if y.TopicLosses == nil {
		y.TopicLosses = map[string][]LossByCause{}
	}
	y.TopicLosses[metric] = causes
}

func lossesToJSON(losses []LossByCause) []lossByCauseJSON {
	all := []lossByCauseJSON{}
	for _, x := range losses {
		all = append(all, lossByCauseJSON{x.Cause, Figure(x.Often), x.Lost, Figure(x.Records), x.CI95.toJSON()})
	}
	return all
}

func decodeLosses(losses []lossByCauseJSON, errs *decodeErrors) (all []LossByCause) {
	for _, in := range losses {
		all = append(all, LossByCause{
			in.Cause,
			float64(in.IncidentsPerRun),
			in.LossMetric,
			float64(in.LostRecordsPerRun),
			decodeInterval(in.CI95, "years: "+in.Cause, errs),
		})
	}
	return all
}

// DescribePeriod returns the period to which counts refer, such as "per year" or "in 10 years". It returns "per run"
// if y is nil.
func (y *YearlyResult) DescribePeriod() string {
	if y == nil {
		return "per run"
	}
	years := y.Span
	// Round to whole years, because a year may be given as 8,760 or 8,766 hours.
	if whole := math.Round(years); math.Abs(years-whole) < 0.01*whole {
		years = whole
	}
	if years == 1 {
		return "per year"
	}
	return "in " + format.Number(years) + " years"
}
