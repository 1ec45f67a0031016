package capacity

import (
	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// uploadsSection describes the uploads to the object store.
func uploadsSection(spec *scenario.Spec) (s render.CapacitySection) {
	d := tiered.SteadyUploads(spec, 0)
	if d.BytesPerSecond == 0 {
		return s
	}
	limit, setting := d.BrokerLimit()
	s.Title = "Tiered storage"
	addNotef(&s, "Each broker uploads %s on average, and can upload %s (%s).",
		formatLoad(unit.ByteRate(d.BytesPerSecond), 1), formatLoad(unit.ByteRate(limit), 1), setting)
	for _, warning := range diag.Texts(tiered.QuotaWarnings(spec)) {
		addNotef(&s, "%s", format.Sentence(warning))
	}
	if reason, _ := d.Overload(); reason != "" {
		addNotef(&s, "The disks fill up even without a failure, because %s.", reason)
	}
	return s
}
