package planpage

import (
	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

func compactionSection(spec *scenario.Spec) (s render.Section) {
	d := compaction.SteadyDemand(spec, 0)
	if d.Passes == 0 {
		return s
	}
	s = render.NewSection("Compaction")
	s.AddNotef("The mean load needs %s of the log cleaner's capacity. On each broker, it reads %s and writes %s.",
		format.WholePercent(d.Utilization()), formatLoad(unit.ByteRate(d.ReadBytes), 1),
		formatLoad(unit.ByteRate(d.WrittenBytes), 1))
	limit := compaction.Limits(spec, 0)[0]
	if d.Utilization() > 1 {
		s.AddNotef("It cannot keep up, because %s. %s", limit.Reason, format.Sentence(limit.Fix))
	}
	return s
}
