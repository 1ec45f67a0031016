package plan

import (
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// gather is how long consumers that come back need at most until they read again: session
// timeout and rebalance, a judgement.
const gather = 2 * time.Minute

// Heed asks of the arithmetic what objectives say of the lag after an outage of consumers and
// of how much of a machine may be in use, where that is more than it was asked for. What else
// they say only a simulation can tell.
func (d *Demand) Heed(objectives []scenario.Objective) {
	for i := range objectives {
		o := &objectives[i]
		if o.Op != scenario.OpLess && o.Op != scenario.OpLessEqual || o.Value <= 0 || o.Aggregate == scenario.AggregateProbability {
			continue
		}
		limit := time.Duration(o.Value * float64(time.Second))
		switch metric, _, _ := strings.Cut(o.Metric, "{"); metric {
		case "lag.time":
			if o.Aggregate == scenario.AggregateMax { // whoever is away lags as long
				d.Away = min(d.Away, max(limit/2, limit-gather))
			}
		case "lag.drain":
			d.Level = min(d.Level, limit)
		case "broker.utilization":
			if most := o.Value / d.Mean; d.Most == 0 || most < d.Most { // it speaks of the whole day
				d.Most = most
			}
		}
	}
}
