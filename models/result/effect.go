package result

// A FixEffect is the result of simulating a scenario with all the overrides of a Fix applied.
type FixEffect struct {
	Metric string `json:"metric"` // metric name without labels
	// Statistic is "mean" for a count per run, and "max" for the longest time in any run.
	Statistic string `json:"statistic"`
	Before    Figure `json:"before"` // metric value without this fix, but with any earlier fixes applied
	After     Figure `json:"after"`
	// PredictionInterval is the 95 % range in which After is expected to fall if the fixed scenario
	// is run again, with another seed and the same number of runs as the original result. Both ends
	// are unknown if only one run was simulated.
	PredictionInterval [2]Figure `json:"interval95"`
	Runs               int       `json:"runs"` // number of runs that were simulated with the fix
	// IsProvenLossless is true if the calculated worst-case loss shows that no run can lose an
	// acknowledged record.
	IsProvenLossless bool            `json:"proven,omitempty"`
	RemainingLosses  []RemainingLoss `json:"remaining,omitempty"`
	// FailsObjective is true if an objective still fails on a metric that this fix or an earlier
	// fix was meant to improve.
	FailsObjective bool `json:"fails_objective,omitempty"`
}

// A RemainingLoss is a kind of loss that still occurs after a Fix is applied.
type RemainingLoss struct {
	Metric            string   `json:"metric"`
	MeanRecordsPerRun Figure   `json:"mean"`             // records lost per run
	Topics            []string `json:"topics,omitempty"` // affected topics, the largest loss first
	Cause             string   `json:"why,omitempty"`    // the cause; empty if the loss was not diagnosed
}
