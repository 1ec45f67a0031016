package scenario

// Objective is a condition on the result that is evaluated with a confidence interval.
type Objective struct {
	Expression string // the objective as written in the file
	Aggregate  Aggregate
	Quantile   float64 // quantile in 0..1, for AggregateQuantile
	Metric     string  // metric name with labels as written, such as lag.records{group=g}
	Op         Op
	Value      float64 // threshold in base units: seconds, bytes, ratio or records
	// InnerOp and InnerValue apply to AggregateProbability, whose condition is P(Metric InnerOp
	// InnerValue) Op Value.
	InnerOp    Op
	InnerValue float64
	Alert      *AlertObjective `json:",omitempty"` // nil if the objective is about a metric
}

// Aggregate selects the statistic of a metric that an objective evaluates.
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

// Op is a comparison operator.
type Op uint8

// Comparison operators.
const (
	OpLess Op = iota + 1
	OpLessEqual
	OpGreater
	OpGreaterEqual
	OpEqual
	OpNotEqual
)

// String returns the operator as it is written in an objective.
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
