package flow

import "github.com/kafkasim/kafkasim/scenarios/scenario"

// Lacks says what of a scenario a day cannot do, and in which line it stands; "": nothing.
func Lacks(spec *scenario.Spec) (what string, line int) {
	for i := range spec.Faults {
		f := &spec.Faults[i]
		if begins, _ := changesOf(f.Kind); begins == 0 && !hitsBrokers(f.Kind) && f.Move == nil && f.Kind.Traits().Hits != scenario.Services && f.Kind != scenario.Evacuation && f.Kind != scenario.NodeLoss {
			what = "the fault " + f.Kind.String()
		}
		if hitsBrokers(f.Kind) && hitsController(f) { // a day has no controllers beside those of a lost rack
			what = "a controller as the target of " + f.Kind.String()
		}
		if what != "" {
			return what, f.Line
		}
	}
	return "", 0
}

// hitsController says whether a fault names a controller, at some time.
func hitsController(f *scenario.Fault) bool {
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
