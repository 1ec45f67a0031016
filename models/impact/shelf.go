package impact

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/kafkasim/kafkasim/sim/bug"
)

// A shelf keeps what is dear to make. The first who asks for a thing makes it; others who ask
// meanwhile wait for it.
type shelf[T any] struct {
	mutex sync.Mutex
	goods map[string]*good[T]
}

type good[T any] struct {
	ready chan struct{} // closed when what follows is there
	thing T
	err   error
}

// get returns the thing of a key, and makes it where there is none. A maker that is ended from
// outside leaves nothing behind: the next one who asks, or waits, makes it anew.
func (s *shelf[T]) get(ctx context.Context, key string, produce func(context.Context) (T, error)) (T, error) {
	for {
		g, mine := s.reserve(key)
		if mine {
			g.err = bug.Catch(func() (err error) { // a panic must not leave the others waiting
				g.thing, err = produce(ctx)
				return err
			})
			s.deliver(key, g)
			return g.thing, g.err
		}
		select {
		case <-g.ready:
		case <-ctx.Done():
			return g.thing, ctx.Err()
		}
		if !gaveUp(g.err) {
			return g.thing, g.err
		}
	}
}

// reserve finds what is there or being made; mine says that the caller has to make it.
func (s *shelf[T]) reserve(key string) (g *good[T], mine bool) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	g, known := s.goods[key]
	if !known {
		if s.goods == nil {
			s.goods = map[string]*good[T]{}
		}
		g = &good[T]{ready: make(chan struct{})}
		s.goods[key] = g
	}
	return g, !known
}

// deliver lets others have it.
func (s *shelf[T]) deliver(key string, g *good[T]) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if gaveUp(g.err) {
		delete(s.goods, key)
	}
	close(g.ready)
}

// all are the things that are there, by ascending key.
func (s *shelf[T]) all() []T {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	var things []T
	for _, key := range slices.Sorted(maps.Keys(s.goods)) {
		g := s.goods[key]
		select {
		case <-g.ready:
			if g.err == nil {
				things = append(things, g.thing)
			}
		default:
		}
	}
	return things
}

// gaveUp says whether something was ended from outside.
func gaveUp(err error) bool {
	return errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
}
