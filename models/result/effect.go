package result

// An Effect is the result of simulating a scenario with all the overrides of a Fix applied.
type Effect struct {
	Metric string `json:"metric"` // metric name without labels
	// Statistic is "mean" for a count per run, and "max" for the longest time in any run.
	Statistic string `json:"statistic"`
	Before    Figure `json:"before"` // value with only the earlier steps applied; for step 1, the value without any change
	After     Figure `json:"after"`
	// Interval is the 95 % prediction interval of After: the range expected when the changed scenario is
	// run with another seed and as many runs as the result has. Both ends are unknown after a single run.
	Interval [2]Figure `json:"interval95"`
	Runs     int       `json:"runs"` // number of runs that were simulated with the fix
	// Proven is true if the closed-form bound shows that no run can lose an acknowledged record.
	Proven    bool            `json:"proven,omitempty"`
	Remaining []RemainingLoss `json:"remaining,omitempty"`
	// FailsObjective is true if an objective on the metric of this step or an earlier one still fails.
	FailsObjective bool `json:"fails_objective,omitempty"`
}

// A RemainingLoss is a kind of loss that still occurs after a Fix is applied.
type RemainingLoss struct {
	Metric string   `json:"metric"`
	Mean   Figure   `json:"mean"`             // records lost per run
	Topics []string `json:"topics,omitempty"` // affected topics, the largest loss first
	Why    string   `json:"why,omitempty"`    // the cause; empty if the loss was not diagnosed
}
