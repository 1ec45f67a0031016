package batch

import (
	"context"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/bug"
)

// A Plane runs replications of one scenario. It is read only and may be shared.
type Plane struct{ shared *shared }

// New prepares a scenario. It returns an error, in words for the user, if the
// scenario needs what the batch plane does not have.
func New(spec *scenario.Spec) (*Plane, error) {
	s, err := newShared(spec)
	if err != nil {
		return nil, err
	}
	return &Plane{s}, nil
}

// Grid is the time grid of the replications' series.
func (p *Plane) Grid() result.Grid {
	return result.Grid{Step: p.shared.grid.step, Count: p.shared.grid.count}
}

// A Runner runs replications one after the other and reuses its memory. Use one
// a goroutine.
type Runner struct {
	plane *Plane
	world world
	// Who takes down more than a run's result holds; nil: nobody.
	meter   *partitionMeter
	stages  *stageMeter
	scraper *scraper
}

// NewRunner returns a runner of p's scenario.
func (p *Plane) NewRunner() *Runner { return &Runner{plane: p} }

// SwitchTo makes r a runner of p's scenario, with the memory that it has.
func (r *Runner) SwitchTo(p *Plane) { r.plane = p }

// checkEvery is how many events pass between two looks at the context. In a large
// cluster one of them may take milliseconds.
const checkEvery = 1 << 6

// Run runs replication number (from 0) to its end. It returns ctx's error if that
// ends first, and a *Violation if the model broke one of its invariants or
// panicked.
func (r *Runner) Run(ctx context.Context, number int) (out result.Replication, err error) {
	return r.run(ctx, number, nil)
}

// run is Run with somebody who writes down what happens, or nil.
func (r *Runner) run(ctx context.Context, number int, rec *recorder) (out result.Replication, err error) {
	w := &r.world
	defer func() {
		if p := recover(); p != nil {
			w.failure = nil
			w.violate("panic: %v", bug.FromPanic(p))
			out, err = result.Replication{}, w.failure
			*r = Runner{plane: r.plane} // what is left of the world is not to be used
		}
	}()
	w.reset(r.plane.shared, number)
	w.meter, w.stages, w.scraper = r.meter, r.stages, r.scraper
	w.scraper.begin(w)
	if rec != nil {
		rec.begin(w)
		w.recorder = rec
	}
	for !w.done {
		for range checkEvery {
			if w.done || !w.step() {
				break
			}
		}
		if err := ctx.Err(); err != nil {
			return result.Replication{}, err
		}
	}
	w.finish()
	if w.failure != nil {
		return result.Replication{}, w.failure
	}
	out = result.Replication{
		Index: number, Fingerprint: w.engine.Fingerprint(), Observations: w.observations(),
		Series: w.cluster.observed.series.lines, Warnings: w.warnings,
		Decisions: decisions(r.plane.shared.plan.spec, w.cluster.consumers.scaling), Operator: w.injector.operatorLog(),
	}
	out.Warnings = append(out.Warnings, result.Stuck(out.Decisions, w.engine.Now().Sub(0)-prologue)...)
	if err := result.Conserved(out); err != nil {
		w.violate("%v", err)
		return result.Replication{}, w.failure
	}
	if w.failure != nil { // found while the ledger was closed
		return result.Replication{}, w.failure
	}
	return out, nil
}

// Events is how many events the last replication had.
func (r *Runner) Events() uint64 { return r.world.engine.Fired() }

// step lets the next event happen; false when there is none.
func (w *world) step() bool {
	e, some := w.engine.Next()
	if !some {
		w.done = true
		return false
	}
	w.recent.add(e)
	w.dispatch(e)
	return true
}

// closePauses counts the rebalance pauses of partitions that still have records to read, and no consumer, at the end of a run.
func (w *world) closePauses(now sim.Time) {
	for i := range w.cluster.consumers.groups {
		g := &w.cluster.consumers.groups[i]
		for flat, since := range g.stoppedAt {
			if since != sim.Never && w.cluster.processedUpTo(g, int32(flat)) < w.willCommit(w.plan.groups[i].partitions[flat].partition) {
				w.cluster.noteRebalancePause(i, flatID(flat), since, now)
			}
		}
	}
}

// finish closes what is open at the end of a run.
func (w *world) finish() {
	now := w.engine.Now()
	w.injector.noteUnfinished()
	for p := range w.cluster.observed.partitions {
		v := &w.cluster.observed.partitions[p]
		if v.waiting > 0 {
			w.meter.unanswered(kafka.PartitionID(p), v.gapFrom)
			w.cluster.closeGap(now, v)
		}
		w.cluster.reassess(now, kafka.PartitionID(p))
	}
	for i := range w.cluster.consumers.members {
		if m := &w.cluster.consumers.members[i]; m.processing && !m.down {
			w.clients.deliver(now, memberID(i))
		}
	}
	w.closePauses(now)
	w.checkWorld()
	if w.failure == nil {
		w.checkEnd()
	}
}
