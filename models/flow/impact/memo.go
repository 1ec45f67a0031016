package impact

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/kafkasim/kafkasim/sim/bug"
	"github.com/kafkasim/kafkasim/sim/work"
)

// A memo caches values that are expensive to compute. The first caller for a key computes the
// value, and concurrent callers wait for it.
type memo[T any] struct {
	mutex   sync.Mutex
	entries map[string]*memoEntry[T]
}

type memoEntry[T any] struct {
	ready chan struct{} // closed once value and err are set
	value T
	err   error
	work  *work.Account // the cost of computing the value
}

// get returns the value for key, computing it if necessary. A canceled computation is not cached:
// the next caller, or one that is waiting, computes the value again.
func (m *memo[T]) get(ctx context.Context, key string, compute func(context.Context) (T, error)) (T, error) {
	return m.getWithAccount(ctx, key, work.Open, compute)
}

// A sharedMemo is a memo whose keys describe the simulation, and so mean the same in every process. A result in the
// cache on disk can therefore refer to the work of its values.
type sharedMemo[T any] struct {
	memo[T]
	scope string // distinguishes memos with the same type
}

func (m *sharedMemo[T]) get(ctx context.Context, key string, compute func(context.Context) (T, error)) (T, error) {
	open := func(ctx context.Context) (context.Context, *work.Account) {
		return work.OpenShared(ctx, fmt.Sprintf("%T %s %s", m, m.scope, key))
	}
	return m.getWithAccount(ctx, key, open, compute)
}

// getWithAccount implements get. It calls open for the account of a new value.
func (m *memo[T]) getWithAccount(
	ctx context.Context,
	key string,
	open func(context.Context) (context.Context, *work.Account),
	compute func(context.Context) (T, error),
) (T, error) {
	for {
		e, created := m.getOrCreateEntry(key)
		if created {
			var charged context.Context
			charged, e.work = open(ctx)
			work.Use(ctx, e.work)
			// Convert a panic to an error, so that other callers do not wait forever.
			e.err = bug.Catch(func() (err error) {
				e.value, err = compute(charged)
				return err
			})
			m.completeEntry(key, e)
			return e.value, e.err
		}
		select {
		case <-e.ready:
		case <-ctx.Done():
			return e.value, ctx.Err()
		}
		if !isCanceled(e.err) {
			work.Use(ctx, e.work)
			return e.value, e.err
		}
	}
}

// getOrCreateEntry returns the entry for key. If created is true, the entry is new and the caller must
// compute its value.
func (m *memo[T]) getOrCreateEntry(key string) (e *memoEntry[T], created bool) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	e, ok := m.entries[key]
	if !ok {
		if m.entries == nil {
			m.entries = map[string]*memoEntry[T]{}
		}
		e = &memoEntry[T]{ready: make(chan struct{})}
		m.entries[key] = e
	}
	return e, !ok
}

// completeEntry wakes the callers that wait for an entry, and removes the entry if its computation was
// canceled.
func (m *memo[T]) completeEntry(key string, e *memoEntry[T]) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if isCanceled(e.err) {
		delete(m.entries, key)
	}
	close(e.ready)
}

// isCanceled reports whether err comes from a canceled or expired context.
func isCanceled(err error) bool {
	return errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
}
