package result

// Years is what a result over years says beside its metrics.
type Years struct {
	Span  float64    // of a run, in years
	Sets  int        // different replica sets: partitions of one are lost together
	Parts []YearPart // what was lost by what, the most first
	Cases []YearCase // the same under other assumptions
	// Effective is how many simulated incidents carry the acknowledged records that are lost: as many of
	// equal weight would tell as much. Largest is the share of the dearest one. 0: none are lost.
	Effective, Largest float64
	Latency            YearLatency
}

// A YearLatency is how long writes take while nothing is broken, at the mean load, in seconds. 0: it is not
// known.
type YearLatency struct{ Median, P99 float64 }

// A YearPart is records that one kind of incident costs.
type YearPart struct {
	Cause   string  // in words: a broker freezes
	Often   float64 // incidents a run
	Lost    string  // the metric that counts them, without "records."
	Records float64 // a run, on average
	CI95    Interval
}

// A YearCase is durability under an assumption, such as high rates of failures.
type YearCase struct {
	Name            string
	Acked, EndToEnd YearNines
	AnyLoss         float64 // probability that a run loses an acknowledged record
	AnyLossCI95     Interval
}

// YearNines are nines of the expected loss. Where nothing is lost, Mean is NaN.
type YearNines struct {
	Mean float64
	CI95 Interval
}

type (
	fileEstimate struct {
		Mean Figure  `json:"mean"`
		CI95 numbers `json:"ci95"`
	}
	fileYears struct {
		Span      Figure          `json:"span"`
		Sets      int             `json:"replica_sets"`
		Effective Figure          `json:"effective_incidents"`
		Largest   Figure          `json:"largest_incident"`
		Latency   fileYearLatency `json:"quiet_produce_latency"`
		Parts     []fileYearPart  `json:"parts"`
		Cases     []fileYearCase  `json:"cases"`
	}
	fileYearLatency struct {
		Median Figure `json:"p50"`
		P99    Figure `json:"p99"`
	}
	fileYearPart struct {
		Cause     string  `json:"cause"`
		Incidents Figure  `json:"incidents"`
		Lost      string  `json:"lost"`
		Records   Figure  `json:"records"`
		CI95      numbers `json:"ci95"`
	}
	fileYearCase struct {
		Name     string       `json:"case"`
		Acked    fileEstimate `json:"acked_nines"`
		EndToEnd fileEstimate `json:"end_to_end_nines"`
		AnyLoss  fileEstimate `json:"any_loss"`
	}
)

func (y *Years) file() *fileYears {
	if y == nil {
		return nil
	}
	f := &fileYears{
		Span: Figure(y.Span), Sets: y.Sets, Effective: Figure(y.Effective), Largest: Figure(y.Largest),
		Latency: fileYearLatency{Figure(y.Latency.Median), Figure(y.Latency.P99)}, Parts: []fileYearPart{}, Cases: []fileYearCase{},
	}
	for _, x := range y.Parts {
		f.Parts = append(f.Parts, fileYearPart{x.Cause, Figure(x.Often), x.Lost, Figure(x.Records), x.CI95.file()})
	}
	for _, x := range y.Cases {
		estimate := func(mean float64, ci Interval) fileEstimate { return fileEstimate{Figure(mean), ci.file()} }
		f.Cases = append(f.Cases, fileYearCase{
			x.Name, estimate(x.Acked.Mean, x.Acked.CI95), estimate(x.EndToEnd.Mean, x.EndToEnd.CI95), estimate(x.AnyLoss, x.AnyLossCI95),
		})
	}
	return f
}

func (f *fileSet) years(p *problems) *Years {
	if f.Years == nil {
		return nil
	}
	y := &Years{
		Span: float64(f.Years.Span), Sets: f.Years.Sets, Effective: float64(f.Years.Effective), Largest: float64(f.Years.Largest),
		Latency: YearLatency{float64(f.Years.Latency.Median), float64(f.Years.Latency.P99)},
	}
	for i := range f.Years.Parts {
		in := &f.Years.Parts[i]
		y.Parts = append(y.Parts, YearPart{in.Cause, float64(in.Incidents), in.Lost, float64(in.Records), interval(in.CI95, "years: "+in.Cause, p)})
	}
	for i := range f.Years.Cases {
		in := &f.Years.Cases[i]
		nines := func(e *fileEstimate) YearNines {
			return YearNines{float64(e.Mean), interval(e.CI95, "years: "+in.Name, p)}
		}
		y.Cases = append(y.Cases, YearCase{in.Name, nines(&in.Acked), nines(&in.EndToEnd), float64(in.AnyLoss.Mean), interval(in.AnyLoss.CI95, "years: "+in.Name, p)})
	}
	return y
}
