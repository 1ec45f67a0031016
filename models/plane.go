package models

import (
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// batchBudget is how many events a replication may have for the batch plane to be
// chosen by itself (docs/days.md): some seconds of one core.
const batchBudget = 20e6

// ChoosePlane names the data plane that runs spec, or says in words for the user why none
// can. By itself it takes the one that simulates every batch, as long as that ends soon.
func ChoosePlane(spec *scenario.Spec, asked string) (string, error) {
	noBatch, noFlow := cannotBatch(spec), cannotFlow(spec)
	switch asked {
	case "batch":
		return "batch", noBatch
	case "flow":
		return "flow", noFlow
	case "years":
		return "years", cannotYears(spec)
	case "", "auto":
		if spansYears(spec) {
			return "years", cannotYears(spec)
		}
	default:
		return "", fmt.Errorf("there is no plane %s; there are auto, batch, flow and years", asked)
	}
	large := tooLarge(spec)
	switch {
	case noBatch == nil && large == "":
		return "batch", nil
	case noFlow == nil:
		return "flow", nil
	}
	return "", cannotBoth(spec, noBatch, large)
}

// cannotBatch says why the batch plane cannot run a scenario.
func cannotBatch(spec *scenario.Spec) error {
	if lacking := spec.UnsupportedBy(scenario.BatchPlane); len(lacking) > 0 {
		return fmt.Errorf("scenario %s: %s", spec.Name, lacking[0].Message)
	}
	return checkSharing(spec)
}

// cannotFlow says why a scenario cannot run as a day.
func cannotFlow(spec *scenario.Spec) error {
	if lacking := spec.UnsupportedBy(scenario.FlowPlane); len(lacking) > 0 {
		return fmt.Errorf("scenario %s: %s", spec.Name, lacking[0].Message)
	}
	if what, line := flow.Lacks(spec); what != "" {
		return fmt.Errorf("%s:%d: not yet supported: a day with %s; leave it out, or simulate a few minutes around it with --plane batch", spec.Source, line, what)
	}
	return nil
}

// cannotBoth says why no plane runs a scenario by itself: noBatch, or what no day has beside what is too
// large for batches, or for a day alone.
func cannotBoth(spec *scenario.Spec, noBatch error, large string) error {
	what, line := flow.Lacks(spec)
	lacking := spec.UnsupportedBy(scenario.BatchPlane)
	switch {
	case what != "" && len(lacking) > 0:
		p := lacking[0]
		needs, _, _ := strings.Cut(strings.TrimPrefix(p.Message, "not yet supported by the batch plane: "), "; ")
		p.Message = fmt.Sprintf("%s can be simulated as a day only, and %s (line %d) only batch by batch; leave one of them out", needs, what, line)
		return p
	case noBatch != nil:
		return noBatch
	case what == "": // what no day has is a part of the language
		p := spec.UnsupportedBy(scenario.FlowPlane)[0]
		what, _, _ = strings.Cut(strings.TrimPrefix(p.Message, "not yet supported: a day with "), "; ")
		line = p.Line
	}
	return scenario.Problem{File: spec.Source, Line: line, Column: 1, Message: fmt.Sprintf(
		"%s can only be simulated batch by batch, which takes long for %s; leave it out, simulate a shorter time or lower rates, or force it with --plane batch", what, large)}
}

// tooLarge says what of a scenario the batch plane does not take by itself; "": nothing.
func tooLarge(spec *scenario.Spec) string {
	if partitions := countPartitions(spec); partitions > batchPartitions {
		return fmt.Sprintf("%d partitions", partitions)
	}
	if events := batch.EstimateEvents(spec); events > batchBudget {
		return fmt.Sprintf("about %.0f million events a run", events/1e6)
	}
	return ""
}

// batchPartitions is how many partitions the batch plane takes by itself: it looks
// at each in every sample of its invariants, which costs some seconds a
// replication with so many.
const batchPartitions = 20_000

func countPartitions(spec *scenario.Spec) int {
	n := 0
	for i := range spec.Topics {
		n += spec.Topics[i].Partitions
	}
	return n
}

// maxSharing is how many brokers may stand on one machine's disk in models/host.
const maxSharing = 64

// checkSharing refuses more brokers on one shared disk than the host model has
// room for.
func checkSharing(spec *scenario.Spec) error {
	shared := 0
	for i := range spec.Clusters[0].Brokers {
		if spec.Clusters[0].Brokers[i].Hardware.DiskShared {
			shared++
		}
	}
	if shared > maxSharing {
		return fmt.Errorf("not yet supported: %d brokers of scenario %s on one shared disk; the hardware profile shares it under at most %d, "+
			"so use fewer brokers, or a profile of machines of their own such as m7g.xlarge", shared, spec.Name, maxSharing)
	}
	return nil
}

// Grid is the common grid of a scenario's time lines, which measured runs share.
func Grid(spec *scenario.Spec) (result.Grid, error) {
	plane, err := batch.New(spec)
	if err != nil {
		return result.Grid{}, err
	}
	return plane.Grid(), nil
}
