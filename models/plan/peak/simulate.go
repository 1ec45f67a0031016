package peak

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/limitations"
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/plan/proof"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/failure"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/parallel"
)

const (
	// patchDowntime is how long a patched broker is down. The value is a judgement call.
	patchDowntime = 10 * time.Minute
	// recoveryTime is how long the peak is simulated after an outage.
	recoveryTime = 2 * time.Hour
)

// A Trial is a simulation of a cluster during the peak.
type Trial struct {
	Spec    *scenario.Spec
	Results *result.Set
	Failure string // why the cluster does not hold; empty if it does
}

// An Outage is a failure at the busiest time of the peak.
type Outage struct {
	State    plan.ClusterState // BrokerLost for a patched broker, or ZoneLost
	Duration time.Duration
	Trial    *Trial // nil if it was not simulated
}

// simulate runs the scenario of a cluster with further overrides.
func (s *Search) simulate(c *Cluster, overrides []scenario.Override) (*Trial, error) {
	if s.Simulate == nil {
		return nil, nil //nolint:nilnil // the answer is only calculated
	}
	spec, err := s.Parse(slices.Concat(c.Overrides, overrides)...)
	if err != nil {
		return nil, err
	}
	set, err := s.Simulate(spec)
	if err != nil {
		return nil, err
	}
	t := &Trial{spec, set, proof.DescribeFailure(set)}
	if i := slices.IndexFunc(set.Objectives, func(o result.ObjectiveResult) bool { return o.IsBeyondLimit() }); i >= 0 {
		o := &set.Objectives[i]
		t.Failure = "the objective " + o.Expression + " is missed (the value is " + format.Quantity(o.Observed, o.Unit) + ")"
	}
	return t, nil
}

// MarkOmissions records what a result of models.RerunCountsOnly has not computed: everything that the flow model
// leaves out in the scenario, and after a fault the records that producers drop because their writes are slow.
func MarkOmissions(set *result.Set, spec *scenario.Spec) {
	omissions := limitations.Omissions(spec, false)
	if len(spec.Faults) > 0 {
		omissions = append(omissions, result.Omission{
			Metrics: []string{metricname.RecordsLostBuffer, metricname.RecordsLostExpired},
			Reason:  "the simulation skips the latency of writes; to include it, add an objective on " + metricname.RecordsLostBuffer,
		})
	}
	set.SetOmissions(omissions)
}

// A job is a simulation, with the place for its outcome.
type job struct {
	cluster   *Cluster
	overrides []scenario.Override
	outcome   **Trial
}

func (s *Search) runJobs(a *Answer, jobs []job) {
	errs := make([]error, len(jobs))
	parallel.For(len(jobs), func(i int) { *jobs[i].outcome, errs[i] = s.simulate(jobs[i].cluster, jobs[i].overrides) })
	a.Err = cmp.Or(a.Err, cmp.Or(errs...))
}

// simulateAll sets the Trial of each cluster.
func (s *Search) simulateAll(a *Answer, clusters []*Cluster) {
	var jobs []job
	for _, c := range clusters {
		jobs = append(jobs, job{c, []scenario.Override{s.Traffic.Override()}, &c.Trial})
	}
	s.runJobs(a, jobs)
}

func (s *Search) simulateOutagesAndProviders(a *Answer) {
	var jobs []job
	if c := a.Recommended(); c != nil && c.Brokers() > 1 {
		a.Outages = []Outage{{State: plan.BrokerLost, Duration: patchDowntime}}
		if len(c.Spec.Clusters[0].Racks()) > 1 {
			a.Outages = append(a.Outages, Outage{State: plan.ZoneLost, Duration: plan.ZoneOutageDuration})
		}
		for i := range a.Outages {
			jobs = append(jobs, job{c, s.outageOverrides(c.Spec, &a.Outages[i]), &a.Outages[i].Trial})
		}
	}
	for _, p := range a.Providers {
		if p.Cluster != nil {
			jobs = append(jobs, job{p.Cluster, []scenario.Override{s.Traffic.Override()}, &p.Cluster.Trial})
		}
	}
	s.runJobs(a, jobs)
}

// outageOverrides replaces the scenario's faults with the outage, and ends the run and the peak recoveryTime after it.
func (s *Search) outageOverrides(spec *scenario.Spec, o *Outage) []scenario.Override {
	at := max(s.busiestTime(spec), spec.Warmup+5*time.Minute)
	end, period := at+o.Duration+recoveryTime, failure.Period{At: failure.WholeSeconds(at), Duration: failure.Minutes(o.Duration)}
	rates := spec.PartitionWriteRatesByTopic(0)
	fault := failure.New(scenario.BrokerStop, failure.Leader(spec.Topics[slices.Index(rates, slices.Max(rates))].Name), period)
	if o.State == plan.ZoneLost {
		fault = failure.ZoneOutage(spec.Clusters[0].Racks()[0], period)
	}
	overrides := []scenario.Override{{Path: "faults", Value: failure.List(fault)}}
	// A temporary peak extends a shorter run, and repeats its traffic pattern.
	if written, err := s.Parse(); err != nil || s.Traffic.For == 0 || written.Duration > end {
		overrides = append(overrides, scenario.Override{Path: "duration", Value: format.ExactDuration(end)})
	}
	traffic := s.Traffic
	if traffic.For > 0 {
		traffic.For = end
	}
	return append(overrides, traffic.Override())
}

// busiestTime returns the first time during the peak at which the producers send about the most bytes, in whole minutes.
func (s *Search) busiestTime(spec *scenario.Spec) time.Duration {
	const samples, tolerance = 1440, 0.999
	end, rates := cmp.Or(s.Traffic.For, spec.Duration), make([]float64, samples)
	for i := range spec.Producers {
		p := &spec.Producers[i]
		curve := workload.NewCurve(p.Rate, spec.Duration)
		for k := range rates {
			rates[k] += float64(float64(curve.Rate(sim.Time(end/samples)*sim.Time(k))) * float64(p.RecordSize.Mean) * p.Config.CompressionRatio)
		}
	}
	most := slices.Max(rates)
	first := slices.IndexFunc(rates, func(rate float64) bool { return rate >= tolerance*most })
	return (end / samples * time.Duration(first)).Round(time.Minute)
}
