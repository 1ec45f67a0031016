package markov

import "slices"

// Copysets returns the distinct replica sets of a placement. Partitions on the same brokers are
// lost together. Each set is sorted, and so is the result.
func Copysets[B ~int | ~int32](placement [][]B) [][]B {
	sets := make([][]B, len(placement))
	for i := range placement {
		sets[i] = slices.Clone(placement[i])
		slices.Sort(sets[i])
	}
	slices.SortFunc(sets, slices.Compare)
	return slices.CompactFunc(sets, slices.Equal)
}
