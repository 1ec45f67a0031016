package peak

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/internal/plan/proof"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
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

	FindFix func() []scenario.Override // the fix that `kafkasim run` suggests, or nil
}

// Holds reports whether the trial, which may be nil, has neither failed nor left an objective unsettled.
func (t *Trial) Holds() bool {
	return t != nil && t.Failure == "" && len(sizing.UnsettledObjectives(t.Results.Objectives)) == 0
}

// missesWorstCase reports whether the trial misses an objective that neither capacity nor FindFix addresses.
func (t *Trial) missesWorstCase() bool {
	return slices.ContainsFunc(t.Results.Objectives, func(o result.ObjectiveResult) bool {
		analysis, _ := scenario.AnalysisOf(o.Metric)
		return analysis.SearchedFaults() > 0 && o.IsMissed()
	})
}

// An Outage is a failure at the busiest time of the peak.
type Outage struct {
	State    sizing.ClusterState // BrokerLost for a patched broker, or ZoneLost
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

func describeFailure(set *result.Set) string {
	var clauses []string
	for _, o := range set.Objectives {
		if !o.IsBeyondLimit() || (set.IsScreening && !o.IsMissed()) {
			continue
		}
		value := format.AtLeastIf(o.IsLowerBound, format.Quantity(o.Observed, o.Unit))
		if o.WorstGroup != "" {
			value += " in group " + o.WorstGroup
		}
		clauses = append(clauses, "the objective "+o.Expression+" is missed (the value is "+value+")")
	}
	return cmp.Or(strings.Join(clauses, ", and "), proof.DescribeFailure(set))
}

// hasMiss reports whether a trial, which may be nil or unfinished, definitely misses an objective.
func (t *Trial) hasMiss() bool {
	isMissed := func(o result.ObjectiveResult) bool { return o.IsMissed() }
	return t != nil && t.Results != nil && slices.ContainsFunc(t.Results.Objectives, isMissed)
}

// simulate returns the trial of the scenario with some overrides. It is nil if the answer is only calculated, or if an
// error, which a.Err records, came before any miss.
func (s *Search) simulate(a *Answer, overrides []scenario.Override, judge func(*scenario.Spec) (*Trial, error)) *Trial {
	if s.Judge == nil {
		return nil
	}

	var t *Trial
	spec, err := s.Parse(overrides...)
	if err == nil {
		t, err = judge(spec)
	}

	a.Err = cmp.Or(a.Err, err)
	if err != nil && !t.hasMiss() {
		return nil
	}
	t.Failure = describeFailure(t.Results)
	return t
}

// simulateAtPeak runs the scenario of a cluster at the requested traffic, with further overrides.
func (s *Search) simulateAtPeak(a *Answer, effort budget.Effort, c *Cluster, more ...scenario.Override) *Trial {
	overrides := slices.Concat(c.Overrides, []scenario.Override{s.Traffic.Override()}, more)
	return s.simulate(a, overrides, func(spec *scenario.Spec) (*Trial, error) {
		spec.Name += " with " + format.Count(len(spec.Clusters[0].InitialBrokers()), "broker")
		return s.Judge(spec, effort)
	})
}

// screenAndSimulate sets the Trial of a cluster, and stops after the first run if that already fails.
func (s *Search) screenAndSimulate(a *Answer, c *Cluster) {
	if !s.today.Spec.NeedsYearlyModel() { // Its first run costs as much as all of them.
		if t := s.simulateAtPeak(a, budget.Screening, c); t.hasMiss() {
			c.Trial = t
			return
		}
	}
	s.simulateCluster(a, c)
}

// simulateCluster sets the Trial of a cluster. A group that falls behind fails the trial even without an objective,
// unless the scenario's faults are the reason.
func (s *Search) simulateCluster(a *Answer, c *Cluster) {
	t := s.simulateAtPeak(a, budget.UntilFailure, c)
	if t != nil && t.Failure == "" && t.describeBacklog() != "" {
		healthy := t
		if len(t.Spec.Faults) > 0 {
			healthy = s.simulateAtPeak(a, budget.UntilFailure, c, scenario.Override{Path: "faults", Value: "[]"})
		}
		if healthy == nil {
			return
		}
		t.Failure = healthy.describeBacklog()
	}
	c.Trial = t
}

// simulateOtherChanges simulates the changes after the recommended one, and drops those that fail.
func (s *Search) simulateOtherChanges(a *Answer) {
	for i := 1; i < len(a.Changes); i++ {
		s.screenAndSimulate(a, a.Changes[i])
	}
	a.Changes = slices.DeleteFunc(a.Changes, (*Cluster).hasFailed)
}

func (s *Search) simulateOutages(a *Answer) {
	c := a.Recommended()
	if c == nil || c.Brokers() <= 1 {
		return
	}
	a.Outages = []Outage{{State: sizing.BrokerLost, Duration: patchDowntime}}
	if len(c.Spec.Clusters[0].Racks()) > 1 {
		a.Outages = append(a.Outages, Outage{State: sizing.ZoneLost, Duration: sizing.ZoneOutageDuration})
	}

	judgeOwnRuns := func(spec *scenario.Spec) (*Trial, error) {
		spec.Name += " with a " + spec.Faults[0].Kind.String()
		// The outage affects neither the year nor the worst case.
		spec.Objectives = slices.DeleteFunc(spec.Objectives, func(o scenario.Objective) bool {
			return !scenario.IsOfOwnRuns(o.Metric)
		})
		return s.Judge(spec, budget.UntilFailure)
	}
	for i := range a.Outages {
		o := &a.Outages[i]
		o.Trial = s.simulate(a, slices.Concat(c.Overrides, s.outageOverrides(c.Spec, o)), judgeOwnRuns)
	}
}

func (s *Search) simulateProviders(a *Answer) {
	for _, p := range a.Providers {
		if p.Cluster != nil {
			s.screenAndSimulate(a, p.Cluster)
		}
	}
}

// outageOverrides replaces the scenario's faults with the outage, and ends the run and the peak recoveryTime after it.
func (s *Search) outageOverrides(spec *scenario.Spec, o *Outage) []scenario.Override {
	// The new run includes the peak of each curve, so it starts where the written traffic does.
	at := max((spec.SkippedTraffic() + parse.BusiestTime(spec)).Round(time.Minute), spec.Warmup+5*time.Minute)
	end := at + o.Duration + recoveryTime
	for i := range spec.Producers {
		if c := &spec.Producers[i].Rate; c.Shape == scenario.DiurnalRate && c.Phase == 0 {
			end = max(end, c.Period/2)
		}
	}
	period := failure.Period{At: failure.WholeSeconds(at), Duration: failure.Minutes(o.Duration)}
	rates := spec.PartitionWriteRatesByTopic(0)
	fault := failure.New(scenario.BrokerStop, failure.Leader(spec.Topics[slices.Index(rates, slices.Max(rates))].Name),
		period)
	if o.State == sizing.ZoneLost {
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
