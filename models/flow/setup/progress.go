package setup

import (
	"context"

	"github.com/kafkasim/kafkasim/sim/progress"
)

// runProgress holds the contexts of the tasks that a run reports to package progress. Run.Ctx is that of the current
// step.
type runProgress struct{ run, stage context.Context }

// BeginStage reports that the run has reached a stage which takes it from one fraction of its work to another. It
// returns the error of the run's context.
func (run *Run) BeginStage(from, to float64) error {
	progress.Report(run.progress.run, from)
	run.progress.stage = progress.Part(run.progress.run, to-from)
	run.Ctx = run.progress.stage
	return run.Ctx.Err()
}

// BeginStep reports that the current stage has reached step i, from 0, of count similar steps. It returns the error of
// the run's context.
func (run *Run) BeginStep(i, count int) error {
	progress.Report(run.progress.stage, float64(i)/float64(count))
	run.Ctx = progress.Part(run.progress.stage, 1/float64(count))
	return run.Ctx.Err()
}
