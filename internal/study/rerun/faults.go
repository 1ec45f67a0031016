package rerun

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// FaultEntries returns the indexes into spec.Faults of each entry of the scenario's faults list, in file
// order. An entry with the key fleet has several faults, which come last in spec.Faults.
func FaultEntries(spec *scenario.Spec) (entries [][]int) {
	isOfFleet := func(i int) bool { return spec.Faults[i].Process != nil && spec.Faults[i].Process.Cause != "" }
	for i := range spec.Faults {
		if i > 0 && isOfFleet(i) && isOfFleet(i-1) && spec.Faults[i].Line == spec.Faults[i-1].Line {
			entries[len(entries)-1] = append(entries[len(entries)-1], i)
		} else {
			entries = append(entries, []int{i})
		}
	}
	if !slices.ContainsFunc(spec.Faults, func(f scenario.Fault) bool { return f.Line <= 0 }) { // --set gives no lines.
		slices.SortStableFunc(entries, func(a, b []int) int {
			return cmp.Compare(spec.Faults[a[0]].Line, spec.Faults[b[0]].Line)
		})
	}
	return entries
}
