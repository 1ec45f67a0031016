package result

// An Effect is what a scenario produced when it was simulated with all the flags of a Cure.
type Effect struct {
	Metric string `json:"metric"` // without labels
	// Statistic is "mean" for a count per run, and "max" for the longest time in any run.
	Statistic string `json:"statistic"`
	Before    Figure `json:"before"` // with the earlier steps only; for step 1, without any change
	After     Figure `json:"after"`
	// Interval is the 95 % prediction interval of After: the range expected when the changed scenario is
	// run with another seed and as many runs as the result has. Both ends are unknown after a single run.
	Interval [2]Figure `json:"interval95"`
	Runs     int       `json:"runs"` // number of runs that were simulated with the flags
	// Proven is true if the closed-form bound shows that no run can lose an acknowledged record.
	Proven    bool            `json:"proven,omitempty"`
	Remaining []RemainingLoss `json:"remaining,omitempty"`
	// FailsObjective is true if an objective on the metric of this step or an earlier one still fails.
	FailsObjective bool `json:"fails_objective,omitempty"`
}

// A RemainingLoss is a kind of loss that still occurs with a Cure.
type RemainingLoss struct {
	Metric string   `json:"metric"`
	Mean   Figure   `json:"mean"`             // records per run
	Topics []string `json:"topics,omitempty"` // ordered by loss, the largest first
	Why    string   `json:"why,omitempty"`    // empty if the loss was not diagnosed
}
