package capacity

import (
	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// addCompaction adds a section on the log cleaner to the report, which fails if the cleaner cannot
// keep up.
func addCompaction(r *render.CapacityReport, spec *scenario.Spec) {
	d := compaction.SteadyDemand(spec, 0)
	if d.Passes == 0 {
		return
	}
	s := render.CapacitySection{Title: "Compaction"}
	addNotef(&s, "The mean load needs %s of the log cleaner's capacity. On each broker, it reads %s and writes %s.",
		format.WholePercent(d.Utilization()), formatLoad(unit.ByteRate(d.ReadBytes), 1), formatLoad(unit.ByteRate(d.WrittenBytes), 1))
	switch limit := compaction.Limits(spec, 0)[0]; {
	case d.Utilization() <= 1:
		r.Details += " The log cleaner is " + format.WholePercent(d.Utilization()) + " busy."
	case r.Verdict == result.Pass:
		r.Verdict, r.Headline, r.Details = result.Fail, "The log cleaner cannot keep up, so compacted topics need more disk space than shown.", "Without that limit: "+r.Headline
		r.Cause, r.Fix = "The cleaner is too slow because "+limit.Reason+".", format.Sentence(limit.Fix)
	default:
		addNotef(&s, "It cannot keep up, because %s. %s", limit.Reason, format.Sentence(limit.Fix))
	}
	r.Sections = append(r.Sections, s)
}
