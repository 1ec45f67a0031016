package parallel

import "context"

// A Pool limits how many simulations of several computations run at once. A nil Pool has no limit.
//
// Work that holds a slot must not wait for another. A run's samples therefore take no slots, and have a limit of their
// own. That also makes it safe to wait for a sample that another run is computing.
type Pool struct{ slots chan struct{} }

type poolKey struct{}

// WithPool returns a context with a new Pool of the given positive size.
func WithPool(ctx context.Context, size int) context.Context {
	return context.WithValue(ctx, poolKey{}, &Pool{make(chan struct{}, size)})
}

// PoolOf returns the Pool of ctx, or nil.
func PoolOf(ctx context.Context) *Pool {
	p, _ := ctx.Value(poolKey{}).(*Pool)
	return p
}

// Do waits for a free slot, and calls work in it.
func (p *Pool) Do(work func()) {
	if p != nil {
		p.slots <- struct{}{}
		defer func() { <-p.slots }()
	}
	work()
}

// For is like the function For, but each call takes a slot.
func (p *Pool) For(n int, do func(i int)) {
	For(n, func(i int) {
		p.Do(func() { do(i) })
	})
}
