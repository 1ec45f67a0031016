package capacity

import (
	"fmt"
	"math"

	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// addUploads adds a section on uploads to the object store. If they limit the cluster, it replaces the
// report's fix, because a setting is cheaper than more brokers.
func addUploads(r *render.CapacityReport, spec *scenario.Spec, usages []plan.ResourceUsage) {
	d := tiered.SteadyUploads(spec, 0)
	if d.BytesPerSecond == 0 {
		return
	}
	limit, setting := d.BrokerLimit()
	s := render.CapacitySection{Title: "Tiered storage"}
	addNotef(&s, "Each broker uploads %s on average, and can upload %s (%s).", formatLoad(unit.ByteRate(d.BytesPerSecond), 1), formatLoad(unit.ByteRate(limit), 1), setting)
	for _, warning := range diag.Texts(tiered.QuotaWarnings(spec)) {
		addNotef(&s, "%s", format.Sentence(warning))
	}
	reason, fix := d.Overload()
	if u := plan.FirstToExceedMaxUtilization(usages); u.Resource == plan.Uploads && u.FractionOfAllowedLoad() > 1 {
		value := 1e6 * math.Ceil(limit*u.FractionOfAllowedLoad()/1e6)
		if setting == tiered.CopierThreadsSetting {
			value = math.Ceil(float64(spec.Clusters[0].Config.Tiered.CopierThreads) * u.FractionOfAllowedLoad())
		}
		r.Fix = fmt.Sprintf("Raise %s to at least %.0f.", setting, value)
	}
	if reason != "" && r.Verdict == result.Pass {
		r.Verdict, r.Headline, r.Details = result.Fail, "Uploads to the object store cannot keep up, so the disks fill up.", "Without that limit: "+r.Headline
		r.Cause, r.Fix = format.Sentence(reason), format.Sentence(fix)
	} else if reason != "" {
		r.Details += " The disks fill up even without a failure, because " + reason + "."
	}
	r.Sections = append(r.Sections, s)
}
