package scenario

// Objective is a condition on the result, judged with confidence.
type Objective struct {
	Expression string // as written
	Aggregate  Aggregate
	Quantile   float64 // AggregateQuantile: 0..1
	Metric     string  // with its labels as written: lag.records{group=g}
	Op         Op
	Value      float64 // in base units: s, bytes, ratio, records
	// Probability: P(Metric InnerOp InnerValue) Op Value.
	InnerOp    Op
	InnerValue float64
	Alert      *AlertObjective `json:",omitempty"` // nil: it judges a metric
}

// Aggregate is what of a metric an objective judges.
type Aggregate uint8

// Aggregates; the zero value is the plain metric.
const (
	AggregateNone Aggregate = iota
	AggregateMean
	AggregateMin
	AggregateMax
	AggregateMedian
	AggregateQuantile
	AggregateProbability
)

// Op is a comparison.
type Op uint8

// Comparisons.
const (
	OpLess Op = iota + 1
	OpLessEqual
	OpGreater
	OpGreaterEqual
	OpEqual
	OpNotEqual
)

// String is the comparison as an objective writes it.
func (o Op) String() string {
	switch o {
	case OpLessEqual:
		return "<="
	case OpGreaterEqual:
		return ">="
	case OpEqual:
		return "=="
	case OpNotEqual:
		return "!="
	case OpLess:
		return "<"
	case OpGreater:
		return ">"
	default:
		return "?"
	}
}
