package planpage

import (
	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

func uploadsSection(spec *scenario.Spec) (s render.Section) {
	d := tiered.SteadyUploads(spec, 0)
	if d.BytesPerSecond == 0 {
		return s
	}
	limit, setting := d.BrokerLimit()
	s = render.NewSection("Tiered storage")
	s.AddNotef("Each broker uploads %s on average, and can upload %s (%s).",
		formatLoad(unit.ByteRate(d.BytesPerSecond), 1), formatLoad(unit.ByteRate(limit), 1), setting)
	for _, warning := range diag.Texts(tiered.QuotaWarnings(spec)) {
		s.AddNotef("%s", format.Sentence(warning))
	}
	if reason, _ := d.Overload(); reason != "" {
		s.AddNotef("The disks fill up even without a failure, because %s.", reason)
	}
	return s
}
