package flow

import "github.com/kafkasim/kafkasim/scenarios/scenario"

// FindUnsupportedFault returns a description and the line number of the first fault that the flow model
// cannot simulate. The description is empty if all faults are supported.
func FindUnsupportedFault(spec *scenario.Spec) (what string, line int) {
	for i := range spec.Faults {
		f := &spec.Faults[i]
		if begins, _ := memberEventKindsForFault(f.Kind); begins == 0 && !isBrokerFault(f.Kind) && f.Move == nil && f.Kind.Traits().Scope != scenario.AffectsServices && f.Kind != scenario.ClusterEvacuation && f.Kind != scenario.NodeLoss {
			what = "the fault " + f.Kind.String()
		}
		if isBrokerFault(f.Kind) && targetsController(f) { // Reject the fault, because the flow model cannot target a controller directly.
			what = "a controller as the target of " + f.Kind.String()
		}
		if what != "" {
			return what, f.Line
		}
	}
	return "", 0
}

// targetsController reports whether a fault, or any failure of its random process, targets a
// controller.
func targetsController(f *scenario.Fault) bool {
	targets := []scenario.Target{f.Target}
	if f.Process != nil {
		for _, failure := range f.Process.Failures {
			targets = append(targets, failure.Target)
		}
	}
	for _, t := range targets {
		if t.Kind == scenario.TargetController || t.Kind == scenario.TargetActiveController {
			return true
		}
	}
	return false
}
