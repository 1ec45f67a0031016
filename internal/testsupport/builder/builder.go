// Package builder is the common part of the generators of test scenarios: it makes seeded choices and writes YAML.
//
// Known gaps, mutations and published rates refer to scenarios by their seeds. Each choice takes one draw, so a
// generator that adds or reorders choices changes all its scenarios. Draw a new feature from a Builder of its own.
package builder

import (
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A Builder writes a scenario whose choices are determined by a seed.
type Builder struct {
	rng.Stream
	Document
}

// New returns an empty Builder. Builders with the same seed but another generator or purpose choose independently.
func New(seed uint64, generator, purpose string) *Builder {
	return &Builder{Stream: rng.New(seed, generator, purpose)}
}

// A Source draws a whole number from 0 to n-1.
type Source interface{ IntN(n int) int }

// Pick returns one of the choices. Repeat a choice to make it more likely.
func Pick[T any](source Source, choices ...T) T { return choices[source.IntN(len(choices))] }

// Pick returns one of the texts.
func (b *Builder) Pick(choices ...string) string { return Pick(b, choices...) }

// PickInt returns one of the numbers.
func (b *Builder) PickInt(choices ...int) int { return Pick(b, choices...) }

// MaybeLinef writes a line with probability p.
func (b *Builder) MaybeLinef(p float64, format string, args ...any) {
	if b.Bernoulli(p) {
		b.Linef(format, args...)
	}
}
