package guarantee

// A Bound is an upper bound on a metric over all runs of a scenario. Its value is the sum of its
// terms.
//
// An unknown bound is neither 0 nor infinite. If any term is unknown, the whole bound is unknown
// and the field None holds the reason.
type Bound struct {
	Metric string  `json:"metric"` // metric name, as used in results
	Unit   string  `json:"unit"`
	Known  bool    `json:"known"`
	Value  float64 `json:"value"` // the upper bound, in Unit; 0 if the bound is unknown
	None   string  `json:"none,omitempty"`
	Why    string  `json:"why,omitempty"` // explanation of why the bound is 0; set only if there are no terms
	Terms  []Term  `json:"terms"`
}

// A Term is one summand of a Bound.
type Term struct {
	Name    string    `json:"name"`            // description of what the term bounds
	Of      string    `json:"of,omitempty"`    // name of the producer or topic that the term applies to
	Fault   *FaultRef `json:"fault,omitempty"` // the fault that causes this term
	Formula string    `json:"formula"`         // formula in words; each number in it is listed in Inputs
	Inputs  []Input   `json:"inputs"`          // the formula's numbers, in order of use
	Result  float64   `json:"result"`          // value of the term, in the bound's unit; 0 if the term is unknown
	None    string    `json:"none,omitempty"`  // reason why the term is unknown; empty if Result is valid
}

// A FaultRef identifies a fault of a scenario by its kind and start time.
type FaultRef struct {
	Kind string  `json:"kind"`
	At   float64 `json:"at"` // start time of the fault, in seconds
}

// An Input is a named number used in the formula of a Term.
type Input struct {
	Name  string  `json:"name"`  // name of the input; a Kafka setting or scenario key where one exists
	Value float64 `json:"value"` // value of the input, in Unit
	Unit  string  `json:"unit"`  // unit of Value, such as "s", "records", "1/s" or "bytes"; empty for a plain count
}

// SumTerms returns the bound that is the sum of terms. Without terms the bound is 0, and zeroReason
// explains why.
func SumTerms(metric, unit, zeroReason string, terms []Term) Bound {
	b := Bound{Metric: metric, Unit: unit, Known: true, Terms: terms}
	if len(terms) == 0 {
		b.Why = zeroReason
		b.Terms = []Term{}
	}
	for i := range terms {
		if terms[i].None != "" && b.Known {
			b.Known = false
			b.None = terms[i].None
		}
		b.Value += terms[i].Result
	}
	if !b.Known {
		b.Value = 0
	}
	return b
}

// IsExceededBy reports whether an observed value is above the bound. It returns false for an
// unknown bound.
func (b *Bound) IsExceededBy(observed float64) bool {
	const tolerance = 1e-6 // margin for the rounding error of adding up durations as float seconds
	return b.Known && observed > b.Value+tolerance
}
