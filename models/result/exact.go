package result

import "time"

// ExactFactor is the ratio between the figures of the flow and batch models above which they differ.
const ExactFactor = 1.5

// MaxFaultInOneWindow is the longest fault that is simulated from its start to its end.
const MaxFaultInOneWindow = 15 * time.Minute

// An ExactWindow compares the flow model with the batch model in the minutes around a scheduled fault. Faults that
// share a window each have an entry with the same times and figures. A long fault has two entries, for its start and
// its end.
type ExactWindow struct {
	Fault  int           `json:"fault"` // from 1, in file order
	Words  string        `json:"words"` // kind and target of the fault
	Covers ExactCoverage `json:"covers"`
	From   Figure        `json:"from"` // in seconds from the start of the run
	To     Figure        `json:"to"`
	// IsUnfinished is true if the cluster or its clients have not recovered a minute before To.
	IsUnfinished bool `json:"unfinished,omitempty"`
	// IsCoarse is true if the batch model had fewer and larger requests. It then has only large lags, stalls and losses.
	IsCoarse  bool `json:"coarse,omitempty"`
	FlowRuns  int  `json:"flow_runs,omitempty"`
	BatchRuns int  `json:"batch_runs,omitempty"`
	// OmittedRuns counts the runs that are left out of the figures, because a short run cannot reproduce their state.
	OmittedRuns int `json:"omitted_runs,omitempty"`
	// Metrics holds the figures by the name of their metric. It is empty if the window was skipped.
	Metrics map[string]ExactFigures `json:"metrics"`
	Skipped *ExactSkip              `json:"skipped,omitempty"`
}

// Span returns the start and the end of the window.
func (w *ExactWindow) Span() (from, to time.Duration) {
	return w.From.Duration(), w.To.Duration()
}

// ExactCoverage is the part of a fault that an ExactWindow contains.
type ExactCoverage string

// The values of ExactCoverage.
const (
	CoversStart       ExactCoverage = "start"
	CoversEnd         ExactCoverage = "end"
	CoversStartAndEnd ExactCoverage = "start_and_end"
)

// ExactFigures holds one figure of a window in both models, as means over their runs.
type ExactFigures struct {
	Flow      Figure       `json:"flow"`
	Batch     Figure       `json:"batch"`
	BatchMax  Figure       `json:"batch_max,omitempty"` // of the worst run
	Statistic string       `json:"statistic,omitempty"` // "max" or "p99" for a distribution
	Outcome   ExactOutcome `json:"outcome"`
}

// ExactOutcome is the result of comparing ExactFigures.
type ExactOutcome string

// The values of ExactOutcome.
const (
	ExactAgrees      ExactOutcome = "agrees"       // within ExactFactor, or the difference is trivial
	ExactDiffers     ExactOutcome = "differs"      // beyond ExactFactor and the variation between runs
	ExactWithinNoise ExactOutcome = "within_noise" // beyond ExactFactor, but within the variation between runs
	ExactNotComputed ExactOutcome = "not_computed" // one of the models has no figure
	// ExactNotReproduced means that the figure depends on the time before the window; Batch is unknown.
	ExactNotReproduced ExactOutcome = "not_reproduced"
)

// An ExactSkip is the reason why the batch model did not simulate a window.
type ExactSkip struct {
	Kind  ExactSkipKind `json:"kind"`
	Words string        `json:"words"` // a sentence
}

// ExactSkipKind identifies the reason of an ExactSkip.
type ExactSkipKind string

// The values of ExactSkipKind.
const (
	SkipUnsupported     ExactSkipKind = "unsupported"
	SkipTooLarge        ExactSkipKind = "too_large"
	SkipOverBudget      ExactSkipKind = "over_budget" // --exact would simulate it
	SkipUnfinished      ExactSkipKind = "unfinished"  // the check was interrupted or failed
	SkipConsumerBacklog ExactSkipKind = "consumer_backlog"
	SkipProducerBacklog ExactSkipKind = "producer_backlog"
	SkipReplicaBacklog  ExactSkipKind = "replica_backlog"
	SkipReassignment    ExactSkipKind = "reassignment"
	SkipFullDisk        ExactSkipKind = "full_disk"
	SkipClusterState    ExactSkipKind = "cluster_state"
	SkipGroupState      ExactSkipKind = "group_state"
)
