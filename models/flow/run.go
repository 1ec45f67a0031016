package flow

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/scraping"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/bug"
)

// A Runner runs a Model repeatedly with different seeds. All runners of a scenario share one
// sampler, which estimates the impact of incidents with the batch model.
type Runner struct {
	model   *Model
	sampler *impact.Sampler
	scraper *scraping.Scraper // records Prometheus metrics during a run; nil if they are not scraped
}

// NewRunner returns a runner for the model's scenario.
func (m *Model) NewRunner(sampler *impact.Sampler) *Runner {
	return &Runner{model: m, sampler: sampler}
}

// Run simulates the replication with the given number (from 0) to its end. A replication is one run
// of the scenario with its own seed. Run returns an error if ctx is canceled or if the batch model
// cannot simulate a fault.
func (r *Runner) Run(ctx context.Context, number int) (result.Replication, error) {
	d, err := r.simulate(ctx, number, 0)
	if err != nil {
		return result.Replication{}, err
	}
	if err := d.latency.AddBaselineMetrics(); err != nil {
		return result.Replication{}, err
	}
	d.latency.AddLinkLatency()
	d.cleaners.DiscardIfOutdated()
	intervals := d.load.SteadyIntervals(d.degradation.Spans())
	series := d.results.TimeSeries(intervals)
	counts := d.results.BuildCounts()
	counts.Regions.Delay, counts.Regions.Recoveries = d.latency.CrossRegionDelay(), d.regions.Recoveries()
	d.results.FillCompaction(counts)
	d.results.FillBrokerLoad(counts, intervals)
	counts.CrossZone = d.results.CrossZoneTraffic(intervals)
	r.scraper.Finish(&d.scraping, intervals)
	out := result.Replication{
		Index: number, Observations: counts.MetricObservations(), Series: series, Decisions: d.consumers.ScalingDecisions(),
		Operator: d.catchUp.OperatorLog(),
	}
	out.Reassignment, out.Overloads, out.Omissions = d.catchUp.ClusterOperations().LongestReassignment(),
		d.overload.Overloads(), d.omissions()
	out.Omissions = append(out.Omissions, result.ForwardingOmissions(d.Spec, out.Observations)...)
	out.AddWarnings(slices.Concat(d.Warnings(), counts.UnfinishedActivityWarnings())...)
	out.AddWarnings(result.KEDAStuckWarnings(out.Decisions, d.Spec.Duration+d.Spec.Drain)...)
	if err := result.CheckRecordConservation(out); err != nil {
		return out, bug.Errorf("%v", err)
	}
	return out, nil
}
