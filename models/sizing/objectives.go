package sizing

import (
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// consumerRejoinTime is the longest that restarted consumers need before they read again. It is an
// estimate of the session timeout plus a rebalance.
const consumerRejoinTime = 2 * time.Minute

// UnsettledObjectives returns the objectives that have no data, or are inconclusive for a reason that more runs
// do not remove. They never count as holding. A lack of runs alone is accepted, because a plan simulates few.
func UnsettledObjectives(objectives []result.ObjectiveResult) (unsettled []result.ObjectiveResult) {
	for _, o := range objectives {
		if o.Verdict == result.NoData || (o.Verdict == result.Inconclusive && o.Needs == 0) {
			unsettled = append(unsettled, o)
		}
	}
	return unsettled
}

// ApplyObjectives tightens the demand to meet the objectives on lag after a consumer outage and on
// broker utilization. All other objectives can only be checked by simulation.
func (d *Demand) ApplyObjectives(objectives []scenario.Objective) {
	for i := range objectives {
		o := &objectives[i]
		if (o.Op != scenario.OpLess && o.Op != scenario.OpLessEqual) || o.Value <= 0 ||
			o.Aggregate == scenario.AggregateProbability {
			continue
		}
		limit := time.Duration(o.Value * float64(time.Second))
		switch metric, _, _ := strings.Cut(o.Metric, "{"); metric {
		case metricname.LagTime:
			// Shorten the tolerated consumer outage, because lag grows at least as long as the outage.
			if o.Aggregate == scenario.AggregateMax {
				d.ToleratedConsumerOutage = min(d.ToleratedConsumerOutage, max(limit/2, limit-consumerRejoinTime))
			}
		case metricname.LagDrain:
			d.MaxCatchUpTime = min(d.MaxCatchUpTime, limit)
		case metricname.BrokerUtilization:
			// Convert the utilization objective, which limits the daily mean, to a limit on the peak.
			if most := o.Value / d.MeanToPeakRatio; d.MaxUtilization == 0 || most < d.MaxUtilization {
				d.MaxUtilization = most
			}
		}
	}
}
