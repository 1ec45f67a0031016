// Package work measures the cost of simulations in units that do not depend on the machine, so that a
// search with a budget gives the same answer everywhere.
//
// A computation charges its work to the Account in its context. A cached value has an account of its
// own, and every computation that reads the value refers to that account, whether or not it was the first
// to need it. A Meter adds up accounts and counts each one once. Its total is therefore the work that the
// computations would do if they ran one after another, regardless of the order in which they filled the cache.
package work

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
)

// Units is an amount of work. One unit is one event of the batch model, or other work that takes as long.
type Units int64

// PerCPUSecond is the approximate work that one core does in a second. Single runs of 14 scenarios in both
// models reached 1.2 to 4 million units per second on an AMD EPYC.
const PerCPUSecond Units = 2_000_000

// An Account holds the work of one computation. It is safe for concurrent use.
type Account struct {
	name  name // set only by OpenShared
	mutex sync.Mutex
	own   Units
	uses  map[*Account]struct{} // the computations whose results this one has read
}

type accountKey struct{}

// Open returns a new account, and a context that charges work to it. It does not affect the account of ctx;
// see Use.
func Open(ctx context.Context) (context.Context, *Account) {
	a := new(Account)
	return context.WithValue(ctx, accountKey{}, a), a
}

// ErrLimit is the cause with which a context of WithLimit ends.
var ErrLimit = errors.New("the limit on simulated work is exceeded")

type limitKey struct{}

// WithLimit returns a context that ends once more work has been charged to it, through any accounts. It is like a
// timeout that does not depend on the machine. Limits do not nest.
func WithLimit(ctx context.Context, limit Units) context.Context {
	ctx, cancel := context.WithCancelCause(ctx)
	var spent atomic.Int64
	return context.WithValue(ctx, limitKey{}, func(n Units) {
		if Units(spent.Add(int64(n))) > limit {
			cancel(ErrLimit)
		}
	})
}

// Charge adds work to the account and the limit of ctx, if it has them.
func Charge(ctx context.Context, n Units) {
	if spend, ok := ctx.Value(limitKey{}).(func(Units)); ok {
		spend(n)
	}
	addToAccount(ctx, n)
}

func addToAccount(ctx context.Context, n Units) {
	if a, ok := ctx.Value(accountKey{}).(*Account); ok {
		a.mutex.Lock()
		defer a.mutex.Unlock()
		a.own += n
	}
}

// Use records that the computation of ctx depends on the one that was charged to used.
func Use(ctx context.Context, used *Account) {
	if a, ok := ctx.Value(accountKey{}).(*Account); ok {
		a.mutex.Lock()
		defer a.mutex.Unlock()
		if a.uses == nil {
			a.uses = map[*Account]struct{}{}
		}
		a.uses[used] = struct{}{}
	}
}

// Own returns the work of the computation without the cached values that it read. It is the cost of
// repeating the computation with the same cache. It is 0 for a nil account.
func (a *Account) Own() Units {
	if a == nil {
		return 0
	}
	a.mutex.Lock()
	defer a.mutex.Unlock()
	return a.own
}

// Total returns the work of the computation and of all cached values that it read. It is the cost of
// repeating the computation with an empty cache. It is 0 for a nil account.
func (a *Account) Total() Units { return new(Meter).Add(a) }

// A Meter adds up the work of computations that share a cache. The zero value is ready to use. It is not
// safe for concurrent use.
type Meter struct {
	isCounted     map[*Account]bool
	isNameCounted map[name]bool
}

// Add returns the work of a finished computation, except for the cached values that earlier calls have
// counted. It returns 0 for a nil account.
func (m *Meter) Add(a *Account) Units {
	if a == nil || m.isCounted[a] {
		return 0
	}
	if m.isCounted == nil {
		m.isCounted = map[*Account]bool{}
		m.isNameCounted = map[name]bool{}
	}
	m.isCounted[a] = true
	a.mutex.Lock()
	defer a.mutex.Unlock()
	var sum Units
	if !m.isNameCounted[a.name] {
		sum = a.own
	}
	m.isNameCounted[a.name] = a.name != name{}
	for used := range a.uses { // order: the sum is of integers
		sum += m.Add(used)
	}
	return sum
}
