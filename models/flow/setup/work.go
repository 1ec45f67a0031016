package setup

import "github.com/kafkasim/kafkasim/sim/work"

// ChargeWork charges the work of a stage that visits count items, if the scenario is large. The stages of a small
// scenario cost little beside its samples, and the fixed work of a pass covers them.
func (r *Run) ChargeWork(count int, perItem work.Units) {
	if r.Spec.IsLarge() {
		work.Charge(r.Ctx, work.Units(count)*perItem)
	}
}
