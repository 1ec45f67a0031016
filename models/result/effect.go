package result

import "github.com/kafkasim/kafkasim/models/result/way"

// A FixClass ranks fixes by what they cost. Results store its value.
type FixClass string

// The values of FixClass, the preferred one first.
const (
	FreeFix      FixClass = "free"
	PaidFix      FixClass = "paid"      // it needs more or larger machines, or more storage
	WeakeningFix FixClass = "weakening" // it deletes data or weakens a guarantee
)

// NoFix describes a search that found no fix, or that was skipped.
type NoFix struct {
	Tried   []string `json:"tried,omitempty"`   // the changes that were simulated
	Untried int      `json:"untried,omitempty"` // the number of further changes that did not fit into the budget
	Advice  string   `json:"advice,omitempty"`  // why no setting helps and what to do instead, if that is known
	// IsSkipped is true if neither faults nor fixes were tested, because the runs are slow and the problem is minor.
	IsSkipped bool `json:"skipped,omitempty"`
}

// A FixEffect is the result of simulating a scenario with all the overrides of a Fix applied.
type FixEffect struct {
	Metric string `json:"metric"` // name of the metric on which the fix was evaluated, without labels
	// Subject is the metric with its labels, if the figures refer to one group, topic or producer.
	Subject string `json:"subject,omitempty"`
	// Statistic names the statistic of the metric that is compared before and after the fix. It is
	// "mean" for a count per run, "max" for the longest time in any run, or a percentile such as "p99".
	Statistic      string `json:"statistic"`
	ValueBeforeFix Figure `json:"before"` // metric value without this fix, but with any earlier fixes applied
	ValueAfterFix  Figure `json:"after"`
	// PredictionInterval is the 95 % prediction interval of the metric value after the fix. It
	// applies to a rerun of the fixed scenario with another seed and as many runs as the original
	// result had. Both ends are unknown if only one run was simulated.
	PredictionInterval [2]Figure `json:"interval95"`
	Runs               int       `json:"runs"` // number of runs that were simulated with the fix
	// IsProvenLossless is true if the calculated worst-case loss shows that no run can lose an
	// acknowledged record.
	IsProvenLossless bool            `json:"proven,omitempty"`
	RemainingLosses  []RemainingLoss `json:"remaining,omitempty"`
	// AssumesELR is true if the proof of no loss needs eligible leader replicas that the scenario does not state.
	AssumesELR bool `json:"assumes_elr,omitempty"`
	// FailsObjective is true if an objective still fails on a metric that this fix or an earlier
	// fix was meant to improve.
	FailsObjective bool `json:"fails_objective,omitempty"`
	// MetObjectives lists the missed objectives that pass when the whole scenario is run with the fix. It is empty
	// if that was not run.
	MetObjectives []string `json:"meets,omitempty"`
	// RunsNeeded is the number of runs that a pass is known to require, if the user has set fewer. Otherwise it is 0.
	RunsNeeded int `json:"runs_needed,omitempty"`
	// Caveat has sentences on how real Kafka may still miss the objectives that the fix meets. It is usually empty.
	Caveat string `json:"caveat,omitempty"`
	// HidesProblem is true if the figure meets its goal although the problem behind it remains, such as a disk that
	// fills after the run. Fix.Improvement describes what remains.
	HidesProblem bool `json:"hides_problem,omitempty"`
	// SideEffects lists the other headline figures that are clearly worse than without any fix.
	SideEffects []SideEffect `json:"worse,omitempty"`
}

// A SideEffect is a figure that a Fix makes worse.
type SideEffect struct {
	Metric    string `json:"metric"`
	Statistic string `json:"statistic"` // as in FixEffect
	Before    Figure `json:"before"`
	After     Figure `json:"after"`
}

// A RemainingLoss is a kind of loss that still occurs after a Fix is applied.
type RemainingLoss struct {
	Metric            string `json:"metric"`
	MeanRecordsPerRun Figure `json:"mean"` // mean number of records lost per run
	// names of the topics that lose records, starting with the largest loss
	Topics []string `json:"topics,omitempty"`
	// short description of why the records are lost; empty if the loss was not diagnosed
	Cause string  `json:"why,omitempty"`
	Way   way.Way `json:"way,omitempty"` // how most of the records are lost
}
