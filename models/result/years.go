package result

// YearlyResult holds the results of the yearly model that are not metrics.
type YearlyResult struct {
	Span  float64           // length of one run, in years
	Sets  int               // number of distinct replica sets; partitions with the same replica set are lost together
	Parts []LossByCause     // losses by cause, the largest first
	Cases []SensitivityCase // durability under alternative assumptions
	// Effective is the effective sample size behind the estimate of lost acknowledged records: the
	// number of equally weighted incidents that would be as informative as the simulated ones.
	// Largest is the share of the loss that comes from the costliest incident. Both are 0 if
	// nothing is lost.
	Effective, Largest float64
	Latency            BaselineLatency
}

// A BaselineLatency is the produce latency in seconds at mean load and without faults. It is 0 if
// unknown.
type BaselineLatency struct{ Median, P99 float64 }

// A LossByCause is the expected loss of records from one kind of incident.
type LossByCause struct {
	Cause   string  // description of the incident, such as "a broker freezes"
	Often   float64 // incidents per run
	Lost    string  // name of the loss metric, without the "records." prefix
	Records float64 // mean number of records lost per run
	CI95    Interval
}

// A SensitivityCase is the durability under an alternative assumption, such as high failure rates.
type SensitivityCase struct {
	Name            string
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
	fileEstimate struct {
		Mean Figure  `json:"mean"`
		CI95 numbers `json:"ci95"`
	}
	fileYears struct {
		SpanYears            Figure          `json:"span"`
		ReplicaSets          int             `json:"replica_sets"`
		EffectiveIncidents   Figure          `json:"effective_incidents"`
		LargestIncidentShare Figure          `json:"largest_incident"`
		Latency              fileYearLatency `json:"quiet_produce_latency"`
		Parts                []fileYearPart  `json:"parts"`
		Cases                []fileYearCase  `json:"cases"`
	}
	fileYearLatency struct {
		Median Figure `json:"p50"`
		P99    Figure `json:"p99"`
	}
	fileYearPart struct {
		Cause      string  `json:"cause"`
		Incidents  Figure  `json:"incidents"`
		LossMetric string  `json:"lost"`
		Records    Figure  `json:"records"`
		CI95       numbers `json:"ci95"`
	}
	fileYearCase struct {
		Name     string       `json:"case"`
		Acked    fileEstimate `json:"acked_nines"`
		EndToEnd fileEstimate `json:"end_to_end_nines"`
		AnyLoss  fileEstimate `json:"any_loss"`
	}
)

func (y *YearlyResult) toFile() *fileYears {
	if y == nil {
		return nil
	}
	f := &fileYears{
		SpanYears: Figure(y.Span), ReplicaSets: y.Sets, EffectiveIncidents: Figure(y.Effective), LargestIncidentShare: Figure(y.Largest),
		Latency: fileYearLatency{Figure(y.Latency.Median), Figure(y.Latency.P99)}, Parts: []fileYearPart{}, Cases: []fileYearCase{},
	}
	for _, x := range y.Parts {
		f.Parts = append(f.Parts, fileYearPart{x.Cause, Figure(x.Often), x.Lost, Figure(x.Records), x.CI95.toFile()})
	}
	for _, x := range y.Cases {
		estimate := func(mean float64, ci Interval) fileEstimate { return fileEstimate{Figure(mean), ci.toFile()} }
		f.Cases = append(f.Cases, fileYearCase{
			x.Name, estimate(x.Acked.Mean, x.Acked.CI95), estimate(x.EndToEnd.Mean, x.EndToEnd.CI95), estimate(x.AnyLoss, x.AnyLossCI95),
		})
	}
	return f
}

func (f *fileSet) decodeYears(errs *decodeErrors) *YearlyResult {
	if f.Years == nil {
		return nil
	}
	y := &YearlyResult{
		Span: float64(f.Years.SpanYears), Sets: f.Years.ReplicaSets, Effective: float64(f.Years.EffectiveIncidents), Largest: float64(f.Years.LargestIncidentShare),
		Latency: BaselineLatency{float64(f.Years.Latency.Median), float64(f.Years.Latency.P99)},
	}
	for i := range f.Years.Parts {
		in := &f.Years.Parts[i]
		y.Parts = append(y.Parts, LossByCause{in.Cause, float64(in.Incidents), in.LossMetric, float64(in.Records), decodeInterval(in.CI95, "years: "+in.Cause, errs)})
	}
	for i := range f.Years.Cases {
		in := &f.Years.Cases[i]
		nines := func(e *fileEstimate) NinesEstimate {
			return NinesEstimate{float64(e.Mean), decodeInterval(e.CI95, "years: "+in.Name, errs)}
		}
		y.Cases = append(y.Cases, SensitivityCase{in.Name, nines(&in.Acked), nines(&in.EndToEnd), float64(in.AnyLoss.Mean), decodeInterval(in.AnyLoss.CI95, "years: "+in.Name, errs)})
	}
	return y
}
