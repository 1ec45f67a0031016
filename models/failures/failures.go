// Package failures draws what fails at random in one run, when, and for how long.
package failures

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// Of is the scenario of the run with this seed: its random faults have become ordinary ones, behind
// those that it plans and in order of time. Where nothing is random it is spec itself.
func Of(spec *scenario.Spec, seed uint64) *scenario.Spec {
	if !slices.ContainsFunc(spec.Faults, isRandom) {
		return spec
	}
	var drawn []scenario.Fault
	alike := make(map[string]int)
	for i := range spec.Faults {
		f := &spec.Faults[i]
		if f.Process == nil {
			continue
		}
		// Only random faults that do the same to the same things are numbered, so that any other
		// one may come or go without a change of these draws.
		name := f.Kind.String() + " of each " + f.Process.Each
		if f.Process.Cause != "" { // a fleet's, beside which a file may have the same
			name = "fleet " + spec.Clusters[f.Target.Cluster].Name + "/" + f.Process.Cause + "/" + name
		}
		alike[name]++
		p := process{spec: spec, fault: f, seed: seed, name: fmt.Sprintf("%s/%d/", name, alike[name])}
		drawn = append(drawn, p.draw()...)
	}
	slices.SortStableFunc(drawn, func(a, b scenario.Fault) int { return cmp.Compare(a.At, b.At) })
	run := *spec
	run.Faults = append(slices.DeleteFunc(slices.Clone(spec.Faults), isRandom), drawn...)
	return &run
}

func isRandom(f scenario.Fault) bool { return f.Process != nil }

// A process is a random fault in one run.
type process struct {
	spec  *scenario.Spec
	fault *scenario.Fault
	seed  uint64
	name  string // of its streams
}

// draw makes all of its faults.
func (p *process) draw() []scenario.Fault {
	law := p.fault.Process
	if law.Law == scenario.TracedFaults {
		return p.traced()
	}
	var all []scenario.Fault
	for _, unit := range p.spec.Units(p.fault) {
		name := p.name + p.unitName(&unit)
		ups, aways, others := rng.New(p.seed, name, "times up"), rng.New(p.seed, name, "times away"), rng.New(p.seed, name, "who else")
		at, up := time.Duration(0), firstUp(law, &ups)
		for up < p.spec.Duration-at {
			at += up
			away := timeAway(&law.Duration, &aways)
			for _, f := range Hits(p.spec, p.fault, unit, away, &others) {
				f.At += at
				if f.At < p.spec.Duration {
					all = append(all, f)
				}
			}
			if away >= p.spec.Duration-at {
				break
			}
			at += away
			up = nextUp(law, &ups)
		}
	}
	return all
}

// traced are the faults of a trace: only for how long may be drawn.
func (p *process) traced() []scenario.Fault {
	var all []scenario.Fault
	aways := rng.New(p.seed, p.name, "times away")
	for _, failure := range p.fault.Process.Failures {
		if failure.At < p.spec.Duration {
			all = append(all, ordinary(p.fault, failure.At, timeAway(&p.fault.Process.Duration, &aways), failure.Target))
		}
	}
	return all
}

// ordinary is a random fault that has come, at a time and to somebody.
func ordinary(random *scenario.Fault, at, away time.Duration, target scenario.Target) scenario.Fault {
	f := *random
	f.Process, f.Drawn, f.At, f.Duration, f.Target = nil, true, at, away, target
	return f
}

// unitName tells a unit from the others, whatever else the scenario has.
func (p *process) unitName(unit *scenario.Target) string {
	cluster := p.spec.Clusters[unit.Cluster].Name
	switch unit.Kind { //nolint:exhaustive // the others are numbered in their cluster
	case scenario.TargetRack:
		return cluster + "/" + unit.Rack
	case scenario.TargetMember:
		return fmt.Sprintf("%s/%s/%d", cluster, p.spec.Groups[unit.Group].Name, unit.Node)
	case scenario.TargetProducer:
		return fmt.Sprintf("%s/%s/%d", cluster, p.spec.Producers[unit.Producer].Name, unit.Node)
	}
	return fmt.Sprintf("%s/%d", cluster, unit.Node)
}
