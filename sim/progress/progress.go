// Package progress reports which fraction of a long computation is done. It never reads the clock and never affects a
// result.
//
// A computation consists of phases that run one after another. Each function reports the fraction of its own task,
// which is in its context, and passes parts of that task to the functions that it calls. Without an Observer in the
// context, all functions of this package do nothing. They are safe for concurrent use.
package progress

import (
	"context"
	"sync"
)

// A Phase is one of the consecutive parts of a computation.
type Phase struct {
	Name        string // for display, such as "searching for a fix"
	MayEndEarly bool   // the fraction is that of a budget, which the phase need not use up
}

// An Observer receives the current phase and the fraction of it that is done, from 0 to 1. Within a phase,
// the fraction never decreases. Calls are never concurrent, and must return quickly.
type Observer func(phase Phase, fraction float64)

// A tracker holds what all tasks of one Observer share.
type tracker struct {
	mutex   sync.Mutex // guards the tracker and its tasks
	observe Observer
	phase   Phase
	current *task // of that phase; tasks of earlier phases are no longer reported
}

type task struct {
	*tracker
	parent        *task   // nil for a whole phase
	share         float64 // of the parent
	done          float64
	nextPartCount float64 // calls of NextPart
}

type taskKey struct{}

func taskOf(ctx context.Context) *task {
	t, _ := ctx.Value(taskKey{}).(*task)
	return t
}

// Observe returns a context whose phases are reported to observe.
func Observe(ctx context.Context, observe Observer) context.Context {
	return context.WithValue(ctx, taskKey{}, &task{tracker: &tracker{observe: observe}})
}

// BeginPhase ends the current phase, and returns a context whose task is a new one with the given name.
func BeginPhase(ctx context.Context, name string) context.Context {
	return begin(ctx, Phase{Name: name})
}

// BeginSearch is BeginPhase for a phase that may end before it has used up its budget.
func BeginSearch(ctx context.Context, name string) context.Context {
	return begin(ctx, Phase{Name: name, MayEndEarly: true})
}

func begin(ctx context.Context, phase Phase) context.Context {
	t := taskOf(ctx)
	if t == nil {
		return ctx
	}
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.phase = phase
	t.current = &task{tracker: t.tracker}
	t.observe(phase, 0)
	return context.WithValue(ctx, taskKey{}, t.current)
}

// Part returns a context whose task is the given share of the task of ctx. Shares may be estimates: a task is never
// more than complete.
func Part(ctx context.Context, share float64) context.Context {
	t := taskOf(ctx)
	if t == nil {
		return ctx
	}
	return context.WithValue(ctx, taskKey{}, &task{tracker: t.tracker, parent: t, share: share})
}

// partsInFirstHalf is the number of calls of NextPart that take half of a task. Most steps of the flow model need a
// handful of samples.
const partsInFirstHalf = 3

// NextPart is Part for a task with an unknown number of parts. The shares fall quadratically and add up to 1, so the
// task still advances visibly after dozens of parts.
func NextPart(ctx context.Context) context.Context {
	t := taskOf(ctx)
	if t == nil {
		return ctx
	}
	t.mutex.Lock()
	defer t.mutex.Unlock()
	n := partsInFirstHalf + t.nextPartCount
	t.nextPartCount++
	return Part(ctx, partsInFirstHalf/(n*(n+1)))
}

// Report notes that at least the given fraction of the task of ctx is done.
func Report(ctx context.Context, fraction float64) {
	t := taskOf(ctx)
	if t == nil {
		return
	}
	t.mutex.Lock()
	defer t.mutex.Unlock()
	for gain := fraction - t.done; t != nil && gain > 0; t = t.parent {
		gain = min(gain, 1-t.done)
		t.done += gain
		if t == t.current {
			t.observe(t.phase, t.done)
		}
		gain *= t.share
	}
}

// Finish notes that the task of ctx is complete.
func Finish(ctx context.Context) { Report(ctx, 1) }

// Merge is Part for work that begins its own phases. They all report to that part, and do not end the phase of ctx.
func Merge(ctx context.Context, share float64) context.Context {
	part := Part(ctx, share)
	return Observe(ctx, func(_ Phase, fraction float64) { Report(part, fraction) })
}

// Silence returns a context whose work reports no progress, so that its phases do not end the current one.
func Silence(ctx context.Context) context.Context {
	return context.WithValue(ctx, taskKey{}, (*task)(nil))
}
