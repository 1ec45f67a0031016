package standard

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// BrokenPromise says where records are gone that settings promised to keep, whatever a scenario breaks; "" where none are.
func BrokenPromise(spec *scenario.Spec, set *result.Set) string {
	for i := range spec.Producers {
		p := &spec.Producers[i]
		lost, found := set.Metric("records.lost.acked{producer=" + p.Name + "}")
		promised := !slices.ContainsFunc(p.Writes(), func(t int) bool { return !guarantee.Spares(spec, p, t) })
		if found && lost.Mean > 0 && promised {
			return fmt.Sprintf("%s acknowledged records are lost in a run, although the setup guarantees none", result.Number(lost.Mean))
		}
	}
	return ""
}
