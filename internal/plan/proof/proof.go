// Package proof verifies a planned cluster by simulating days of its load, and compares the
// simulated figures with the planned ones.
package proof

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A Simulation is the judged scenario of a planned cluster.
type Simulation struct {
	Results *result.Set
	Explain func() (*result.Set, error) // returns Results with causes and fixes
}

// A PlanVerification holds the simulation results of a planned cluster.
type PlanVerification struct {
	Simulation
	Plan               sizing.Plan
	FailureReason      string // why the plan failed; empty if it passed
	ScalingDoesNotHelp bool   // whether the plan failed for a reason that more brokers do not fix
	// EarlierFailures describes the smaller clusters of the same instance type that failed.
	EarlierFailures []string
}

// PlanName returns the display name of a planned cluster, such as "9 m7g.xlarge".
func PlanName(p *sizing.Plan) string { return fmt.Sprintf("%d %s", p.Brokers, p.Machine.Name) }

// FindPassingPlan simulates a plan, and then up to tries larger ones, until one meets its
// objectives. simulate must return results with evaluated objectives. If adding brokers does not
// help, FindPassingPlan returns the smallest cluster with the reason for its failure. If a
// simulation fails, it returns the error with the last completed verification, whose Results are
// nil if there was none.
func FindPassingPlan(
	p sizing.Plan,
	tries int,
	simulate func(*sizing.Plan) (Simulation, error),
	larger func(*sizing.Plan) sizing.Plan,
) (PlanVerification, error) {
	var first, last PlanVerification
	for {
		simulation, err := simulate(&p)
		if err != nil {
			return last, err
		}

		set := simulation.Results
		current := PlanVerification{Simulation: simulation, Plan: p, FailureReason: DescribeFailure(set)}
		if last.Results != nil {
			current.EarlierFailures = append(slices.Clone(last.EarlierFailures),
				PlanName(&last.Plan)+": "+last.FailureReason)
		}
		switch o := firstFailedObjective(set); {
		case current.FailureReason == "":
			return current, nil
		case o != nil && dependsOnlyOnSettings(o) && !set.HasOverloadedBrokers():
			return current.markUnfixableByMoreBrokers(
				"this depends on acks and min.insync.replicas, not on the number of brokers",
			), nil
		case last.Results != nil && !isCloserToObjective(last.Results, set):
			return last.markUnfixableByMoreBrokers("more brokers do not help"), nil
		case len(current.EarlierFailures) == tries && tries > 0 && !set.HasOverloadedBrokers():
			return first.markUnfixableByMoreBrokers(fmt.Sprintf("%d brokers also fail", p.Brokers)), nil
		case len(current.EarlierFailures) == tries:
			return current, nil
		}
		last = current
		if first.Results == nil {
			first = current
		}
		p = larger(&p)
	}
}

// markUnfixableByMoreBrokers returns the verification marked as a failure that more brokers do not fix.
func (pv PlanVerification) markUnfixableByMoreBrokers(reason string) PlanVerification {
	pv.FailureReason = pv.FailureReason + "; " + reason
	pv.ScalingDoesNotHelp = true
	return pv
}

// BestPassingPlanIndex returns the index of the preferred plan among those that passed the
// simulation. An earlier plan is preferred unless a later one is cheaper by more than
// sizing.MaxPriceRatioForFewerBrokers. It returns 0 if no plan passed.
func BestPassingPlanIndex(all []PlanVerification) int {
	best := 0
	for i := range all {
		x := &all[i]
		b := &all[best]
		if x.FailureReason == "" &&
			(b.FailureReason != "" || x.Plan.Cost.Total()*sizing.MaxPriceRatioForFewerBrokers < b.Plan.Cost.Total()) {
			best = i
		}
	}
	return best
}

// dependsOnlyOnSettings reports whether an objective concerns the loss of acknowledged records,
// which depends on settings and not on the number of brokers.
func dependsOnlyOnSettings(o *result.ObjectiveResult) bool {
	name, _ := result.SplitMetricName(o.Metric)
	if d := result.DurabilityOf(name); d != nil {
		return d != result.EndToEndDurability
	}
	return slices.Contains([]string{
		metricname.RecordsLostAcked, metricname.RecordsLostUnconfirmed,
		metricname.RecordsTruncated, metricname.LossBoundAcked, metricname.LossProbability,
	}, name)
}

// isCloserToObjective reports whether the larger of two failing clusters has reduced the gap to the
// failed objective by at least 5 %.
func isCloserToObjective(smaller, larger *result.Set) bool {
	was := firstFailedObjective(smaller)
	is := firstFailedObjective(larger)
	if was == nil || is == nil || was.Expression != is.Expression {
		return true
	}
	return math.Abs(is.Observed-is.Limit) < 0.95*math.Abs(was.Observed-was.Limit)
}

// DescribeFailure returns why the results are unacceptable for a plan, or "" if they are
// acceptable.
func DescribeFailure(set *result.Set) string {
	if i := diag.Index(set.Warnings, diag.BrokersOverloaded, diag.UnsimulatedOverload); i >= 0 {
		return set.Warnings[i].Text
	}
	if o := firstFailedObjective(set); o != nil {
		value := format.AtLeastIf(o.IsLowerBound, format.Quantity(o.Observed, o.Unit))
		return fmt.Sprintf("%s failed with %s", o.Expression, value)
	}
	return ""
}

// firstFailedObjective returns the first objective that the figures miss, or nil if there is none.
func firstFailedObjective(set *result.Set) *result.ObjectiveResult {
	for i := range set.Objectives {
		if set.Objectives[i].IsMissed() {
			return &set.Objectives[i]
		}
	}
	return nil
}

// PlannedEgressUtilization returns the planned utilization of a broker's outgoing network during
// the tolerated outage.
func (pv *PlanVerification) PlannedEgressUtilization(d *sizing.Demand) float64 {
	for _, u := range pv.Plan.ResourceUsages {
		if u.Resource == sizing.NetworkOut && u.State == d.ToleratedFailure {
			return u.Utilization()
		}
	}
	return math.NaN()
}

// SimulatedEgressUtilization returns the highest utilization of any broker's outgoing network
// during the simulated outage, using the mean over all runs.
func (pv *PlanVerification) SimulatedEgressUtilization(d *sizing.Demand) float64 {
	from, to := d.OutageWindow()
	most := math.NaN()
	for b := 1; b <= pv.Plan.Brokers; b++ {
		series, found := pv.Results.SeriesByName(metricname.NetworkOut + metricname.OfBroker(b))
		if !found {
			return most
		}
		for i, v := range series.Mean {
			if at := pv.Results.Grid.At(i); at > from && at < to && !(v <= most) {
				most = v
			}
		}
	}
	broker := pv.Plan.BrokerCapacity()
	return most / float64(broker.NetworkRate)
}

// ResyncSeconds returns the number of seconds from the end of the outage until no partition is
// under-replicated.
func (pv *PlanVerification) ResyncSeconds(d *sizing.Demand) float64 {
	_, to := d.OutageWindow()
	series, found := pv.Results.SeriesByName(metricname.UnderReplicated)
	if !found {
		return math.NaN()
	}
	for i, v := range series.Mean {
		if at := pv.Results.Grid.At(i); at >= to && v == 0 {
			return (at - to).Seconds()
		}
	}
	return math.NaN()
}

// MonthlyConsumerCost returns the monthly cost of the simulated consumers, given the hourly price
// of one consumer and the simulated duration.
func (pv *PlanVerification) MonthlyConsumerCost(hourlyPrice float64, length time.Duration) float64 {
	m, found := pv.Results.Metric(metricname.ConsumersTime)
	if !found {
		return 0
	}
	return m.Mean / length.Seconds() * 30 * 24 * hourlyPrice
}
