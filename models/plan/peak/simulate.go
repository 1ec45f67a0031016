package peak

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/limitations"
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/plan/proof"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/trials"
	"github.com/kafkasim/kafkasim/scenarios/failure"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

const (
	// patchDowntime is how long a patched broker is down. The value is a judgement call.
	patchDowntime = 10 * time.Minute
	// recoveryTime is how long the peak is simulated after an outage.
	recoveryTime = 2 * time.Hour
	// Without an objective, a group may lag by a tenth of the run, within these bounds. They are judgement calls.
	minToleratedLag, maxToleratedLag = 10 * time.Second, 5 * time.Minute
)

// A Trial is a simulation of a cluster during the peak.
type Trial struct {
	Spec    *scenario.Spec
	Results *result.Set
	Failure string // why the cluster does not hold; empty if it does
}

// Holds reports whether the trial, which may be nil, has neither failed nor left an objective unsettled.
func (t *Trial) Holds() bool {
	return t != nil && t.Failure == "" && len(plan.UnsettledObjectives(t.Results.Objectives)) == 0
}

// An Outage is a failure at the busiest time of the peak.
type Outage struct {
	State    plan.ClusterState // BrokerLost for a patched broker, or ZoneLost
	Duration time.Duration
	Trial    *Trial // nil if it was not simulated
}

// describeBacklog returns a clause on consumers that do not keep up, or "". It skips what an objective judges.
func (t *Trial) describeBacklog() string {
	hasObjective := func(label string, names ...string) bool {
		return slices.ContainsFunc(t.Spec.Objectives, func(o scenario.Objective) bool {
			return slices.Contains(names, strings.TrimSuffix(o.Metric, label))
		})
	}
	tolerated := min(maxToleratedLag, max(minToleratedLag, t.Spec.Duration/10))
	for i := range t.Spec.Groups {
		name := t.Spec.Groups[i].Name
		label := metricname.OfGroup(name)
		lag := t.Results.MaxOrZero(metricname.LagTime + label)
		if lag > tolerated.Seconds() && !hasObjective(label, metricname.LagTime, metricname.LagRecords) {
			return "group " + name + " falls behind by " + format.RoundedSeconds(lag) + ", and no objective on " +
				metricname.LagTime + " allows that"
		}
	}
	lost := t.Results.MaxOrZero(metricname.RecordsLostRetention)
	if lost > 0 && !hasObjective("", metricname.RecordsLostRetention) {
		return "retention deletes " + format.RoundedCount(lost) + " records before the consumers read them"
	}
	return ""
}

func newTrial(spec *scenario.Spec, set *result.Set) *Trial {
	t := &Trial{spec, set, proof.DescribeFailure(set)}
	i := slices.IndexFunc(set.Objectives, func(o result.ObjectiveResult) bool { return o.IsBeyondLimit() })
	if i >= 0 {
		o := &set.Objectives[i]
		t.Failure = "the objective " + o.Expression + " is missed (the value is " +
			format.Quantity(o.Observed, o.Unit) + ")"
	}
	return t
}

// MarkOmissions records what a result of models.RerunCountsOnly has not computed: everything that the flow model
// leaves out in the scenario, and after a fault the records that producers drop because their writes are slow.
func MarkOmissions(set *result.Set, spec *scenario.Spec) {
	omissions := limitations.Omissions(spec, false)
	if len(spec.Faults) > 0 {
		omissions = append(omissions, result.Omission{
			Metrics: []string{metricname.RecordsLostBuffer, metricname.RecordsLostExpired},
			Reason: "the simulation skips the latency of writes; to include it, add an objective on " +
				metricname.RecordsLostBuffer,
		})
	}
	set.SetOmissions(omissions)
}

// simulate returns a trial for each list of overrides. It is nil after an error, which a.Err records, or if the answer
// is only calculated.
func (s *Search) simulate(a *Answer, variants [][]scenario.Override) []*Trial {
	all := make([]*Trial, len(variants))
	if s.Simulate == nil {
		return all
	}
	specs := make([]*scenario.Spec, len(variants))
	batch := make([]trials.Trial, len(variants))
	for i, overrides := range variants {
		batch[i].Simulate = func() (_ *result.Set, err error) {
			if specs[i], err = s.Parse(overrides...); err != nil {
				return nil, err
			}
			return s.Simulate(specs[i])
		}
	}
	for i, o := range new(trials.Runner).Run(batch...) {
		a.Err = cmp.Or(a.Err, o.Err)
		if o.Err == nil {
			all[i] = newTrial(specs[i], o.Set)
		}
	}
	return all
}

// simulateAtPeak runs the scenario of each cluster at the requested traffic, with further overrides.
func (s *Search) simulateAtPeak(a *Answer, clusters []*Cluster, more ...scenario.Override) []*Trial {
	var variants [][]scenario.Override
	for _, c := range clusters {
		variants = append(variants, slices.Concat(c.Overrides, []scenario.Override{s.Traffic.Override()}, more))
	}
	return s.simulate(a, variants)
}

// simulateAll sets the Trial of each cluster. A group that falls behind fails the trial even without an objective,
// unless the scenario's faults are the reason.
func (s *Search) simulateAll(a *Answer, clusters []*Cluster) {
	var lagging []*Cluster
	for i, t := range s.simulateAtPeak(a, clusters) {
		clusters[i].Trial = t
		switch {
		case t == nil || t.Failure != "":
		case len(t.Spec.Faults) == 0:
			t.Failure = t.describeBacklog()
		case t.describeBacklog() != "":
			lagging = append(lagging, clusters[i])
		}
	}
	for i, healthy := range s.simulateAtPeak(a, lagging, scenario.Override{Path: "faults", Value: "[]"}) {
		if healthy == nil {
			lagging[i].Trial = nil
		} else {
			lagging[i].Trial.Failure = healthy.describeBacklog()
		}
	}
}

func (s *Search) simulateOutages(a *Answer) {
	c := a.Recommended()
	if c == nil || c.Brokers() <= 1 {
		return
	}
	a.Outages = []Outage{{State: plan.BrokerLost, Duration: patchDowntime}}
	if len(c.Spec.Clusters[0].Racks()) > 1 {
		a.Outages = append(a.Outages, Outage{State: plan.ZoneLost, Duration: plan.ZoneOutageDuration})
	}
	var variants [][]scenario.Override
	for i := range a.Outages {
		variants = append(variants, slices.Concat(c.Overrides, s.outageOverrides(c.Spec, &a.Outages[i])))
	}
	for i, t := range s.simulate(a, variants) {
		a.Outages[i].Trial = t
	}
}

func (s *Search) simulateProviders(a *Answer) {
	var clusters []*Cluster
	for _, p := range a.Providers {
		if p.Cluster != nil {
			clusters = append(clusters, p.Cluster)
		}
	}
	s.simulateAll(a, clusters)
}

// outageOverrides replaces the scenario's faults with the outage, and ends the run and the peak recoveryTime after it.
func (s *Search) outageOverrides(spec *scenario.Spec, o *Outage) []scenario.Override {
	at := max(parse.BusiestTime(spec).Round(time.Minute), spec.Warmup+5*time.Minute)
	end := at + o.Duration + recoveryTime
	period := failure.Period{At: failure.WholeSeconds(at), Duration: failure.Minutes(o.Duration)}
	rates := spec.PartitionWriteRatesByTopic(0)
	fault := failure.New(scenario.BrokerStop, failure.Leader(spec.Topics[slices.Index(rates, slices.Max(rates))].Name),
		period)
	if o.State == plan.ZoneLost {
		fault = failure.ZoneOutage(spec.Clusters[0].Racks()[0], period)
	}
	overrides := []scenario.Override{{Path: "faults", Value: failure.List(fault)}}
	traffic := s.Traffic
	after := end - at
	if traffic.For > 0 { // The peak surrounds the busiest time, so it needs at least as long before it.
		traffic.For = min(end, max(traffic.For, after)+after)
	}
	// A temporary peak extends a shorter run, and repeats its traffic pattern.
	if written, err := s.Parse(); err != nil || traffic.For < end || written.Duration > end {
		overrides = append(overrides, scenario.Override{Path: "duration", Value: format.ExactDuration(end)})
	}
	return append(overrides, traffic.Override())
}
