package work

import (
	"context"
	"crypto/sha256"
)

// A name identifies a cached value in every process. The zero value is no name.
type name [sha256.Size]byte

// OpenShared is like Open, for a cached value that key identifies in every process. A Meter counts all accounts with
// the same key once.
func OpenShared(ctx context.Context, key string) (context.Context, *Account) {
	ctx, a := Open(ctx)
	a.name = sha256.Sum256([]byte(key))
	return ctx, a
}

// A Receipt is the work of a finished computation, in a form that can be stored with its result.
type Receipt struct {
	own    Units
	shared map[name]Units // the own work of each cached value that it read, directly or not
}

// Record returns a context for one computation, and a function that must be called after it. That function passes the
// work on to the account of ctx. The receipt is incomplete if the computation read a value that has work of its own,
// but no account from OpenShared.
func Record(ctx context.Context) (_ context.Context, finish func() (_ Receipt, isComplete bool)) {
	recorded, a := Open(ctx)
	return recorded, func() (Receipt, bool) {
		r := Receipt{own: a.Own(), shared: map[name]Units{}}
		addToAccount(ctx, r.own)
		for _, used := range a.usedAccounts() {
			Use(ctx, used)
		}
		return r, r.addUsesOf(a, map[*Account]bool{})
	}
}

func (r *Receipt) addUsesOf(a *Account, isAdded map[*Account]bool) (isComplete bool) {
	for _, used := range a.usedAccounts() {
		if isAdded[used] {
			continue
		}
		isAdded[used] = true

		if own := used.Own(); own != 0 {
			if used.name == (name{}) {
				return false
			}
			r.shared[used.name] = own
		}
		if !r.addUsesOf(used, isAdded) {
			return false
		}
	}
	return true
}

func (a *Account) usedAccounts() (all []*Account) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	for used := range a.uses { // order: callers treat the result as a set
		all = append(all, used)
	}
	return all
}

// Charge has the same effect on the account of ctx as repeating the computation.
func (r Receipt) Charge(ctx context.Context) {
	Charge(ctx, r.own)
	for n, own := range r.shared { // order: uses are a set
		Use(ctx, &Account{name: n, own: own})
	}
}
