// Package budget divides the work that an answer may take. The scenario's own runs, their replays and the first sample
// of its year are not limited, because the scenario determines them.
//
// Amounts are simulated work, not time, so an answer is the same on every machine. A step checks its share between
// simulations, so the last of them can exceed it. What one step leaves does not go to another.
package budget

import "github.com/kafkasim/kafkasim/sim/work"

// An Effort selects the shares that a verdict may use.
type Effort int8

// The values of Effort, in ascending order. The zero value is Normal.
const (
	Screening    Effort = iota - 2 // only the first run and its Continuation; no objective passes
	UntilFailure                   // like Normal, but no year and no worst case once an objective is missed
	Normal                         // all shares of the total
	Thorough                       // like Normal, with the windows of --exact
)

const second = work.PerCPUSecond

// total is the budget at normal effort. Most answers need a small part of it. Three shares grow with the scenario:
// Continuation, RunsWithoutELR, and the worst case with the square root of the number of configurations.
const total = 250 * second

// The shares must fit into the total, or this does not compile.
const _ = uint64(total - AddedRuns - Continuation*ContinuationRounds - Windows -
	Year*(2<<YearRounds-1) - OneFault - TwoFaults - Search - Confirmations)

// The shares of study.Judge, in the order of its steps.
const (
	AddedRuns = 8 * second // including the scenario's own runs

	// Continuation is for each round of longer runs in the batch model. It grows to the work of the scenario's own
	// runs. Beyond it, the flow model is used.
	Continuation              = 12 * second
	ContinuationWithoutGrowth = 1 * second // Only at low rates can chance hide the growth of a backlog.
	ContinuationRounds        = 4

	// Windows is for the peak, the faults, and the test of a fix in a window, which gets what the others have left.
	Windows          = 30 * second
	OneWindow        = 8 * second  // for one run of it, unless a fault's window is extended or has no cheaper version
	WindowsOfVerdict = 27 * second // the peak and the faults
	SettledWindows   = 2 * second  // for the faults, if no objective depends on them
	CoarseWindow     = second / 2  // for a first try of one window, which is not counted if a limit turns out to be near

	Year       = 12 * second // doubles with each added round
	YearRounds = 2           // added for undecided objectives

	// The year's calculated losses draw this many failures in their last round, for each kind of partition. That takes
	// under a second. A sensitivity analysis needs less precision.
	DrawnFailures      = 1 << 18
	RoughDrawnFailures = 1 << 15

	// The search for the worst case has a share for each number of faults.
	OneFault  = 6 * second
	TwoFaults = 20 * second

	RunsWithoutELR = 4 // repetitions of the scenario's own runs
)

// The shares of study.Explain.
const (
	// Search limits all runs that leave out faults or test fixes. Within it, they get the work of the scenario's own
	// runs plus an allowance of half of it. While a failed objective has no fix, a reserve raises the allowance to
	// all of it, or to ReserveRuns runs.
	Search       = 40 * second
	MinAllowance = second / 2
	MaxAllowance = 12 * second
	MinReserve   = 5 * second
	ReserveRuns  = 16
	Validation   = 2 * second // for parsing the changes of one fix

	// These limit the runs and the search of a large scenario together, so that it takes 30 s on two cores.
	LargeFailure = 45 * second
	LargePass    = 25 * second

	// Without a loss or a failed objective, only runs up to this size get a search.
	QuickRun = second / 4
	SmallRun = 5 * second / 4 // at low rates, so that the built-in examples show their fixes

	Confirmations      = 8 * second // for judging the scenario with its fixes
	MinorConfirmations = 2 * second // if no objective fails
)

// Other commands and flags have these shares in addition to the total.
const (
	ExactWindows    = 30 * second      // for each model; a larger window is shortened if possible
	MaxExactWindows = 15 * 60 * second // for one run of all windows
	ThreeFaults     = 100 * second
	Audit           = 12 * second // for the findings, and again for the ordinary failures
	AuditRun        = 2 * second  // A larger run of an audit uses the flow model.
	MaxYearRounds   = 5           // for check and the key precision
)

// The flow and yearly models have this share as a part of the scenario's own runs.
const (
	UnreplicatedRecords = 4 * second // for measuring them at full size, if a leader with acks=1 writes fails
)
