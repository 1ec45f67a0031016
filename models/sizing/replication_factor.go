package sizing

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const (
	defaultReplicationFactor = 3
	maxReplicationFactor     = 9
	year                     = 365 * day
)

// ChooseReplicationFactor sets the replication factor that the failure tolerance and the durability
// objectives require, and returns the reason. The demand's ingress and retained bytes must already
// be set.
func (d *Demand) ChooseReplicationFactor(objectives []scenario.Objective) (reason string) {
	required := requiredDurabilityNines(objectives)
	d.ReplicationFactor = 1
	switch {
	case d.ToleratedFailure != Healthy:
		d.ReplicationFactor = defaultReplicationFactor
		reason = fmt.Sprintf("replication factor 3, so that writes continue with %s and each acknowledged record is "+
			"still on two brokers", d.ToleratedFailure.Label())
	case required == 0:
		d.ReplicationFactor = defaultReplicationFactor
		return "replication factor 3, the usual choice, because no failure or durability objective requires another"
	}
	least := d.ReplicationFactor
	for d.ReplicationFactor < maxReplicationFactor && d.durabilityNines() < required {
		d.ReplicationFactor++
	}
	if required > 0 && (d.ReplicationFactor > least || reason == "") {
		reason = fmt.Sprintf(
			"replication factor %g, which gives %.1f nines of durability against independent disk failures",
			d.ReplicationFactor, d.durabilityNines(),
		)
		fewer := *d
		if d.ReplicationFactor > 1 {
			fewer.ReplicationFactor--
			reason += fmt.Sprintf("; %g would give %.1f", fewer.ReplicationFactor, fewer.durabilityNines())
		}
	}
	return reason
}

// durabilityNines returns the nines of durability of the data written in one year. A set of n
// replicas loses everything that it retains whenever all of its disks fail at once. That happens
// n·λ·(λ·τ)ⁿ⁻¹ times per year, where a broker loses its data λ times per year and re-replication
// takes τ.
//
// Source: the birth-death chain of n replicas with parallel repairs, for λ·τ far below 1
// (models/years/markov solves it exactly).
func (d *Demand) durabilityNines() float64 {
	lossesPerYear := scenario.DataLossesPerYear(scenario.AWSNVMe)
	repairYears := max(d.MaxRereplicationTime, time.Hour).Hours() / year.Hours()
	retainedFraction := float64(d.RetainedBytes+d.TieredBytes) /
		(float64(d.PeakIngress) * d.MeanToPeakRatio * year.Seconds())
	return max(
		0, -math.Log10(d.ReplicationFactor*lossesPerYear*math.Pow(lossesPerYear*repairYears, d.ReplicationFactor-1)*
			min(1, retainedFraction)),
	)
}

// requiredDurabilityNines returns the highest durability, in nines, that the objectives require, or 0 if they
// require none.
func requiredDurabilityNines(objectives []scenario.Objective) float64 {
	most := 0.0
	for i := range objectives {
		o := &objectives[i]
		if !isDurabilityMetric(o.Metric) || (o.Op != scenario.OpGreater && o.Op != scenario.OpGreaterEqual) {
			continue
		}
		required := o.Value
		if !strings.Contains(o.Metric, ".nines") {
			required = -math.Log10(max(1e-15, 1-o.Value))
		}
		most = max(most, required)
	}
	return most
}

func isDurabilityMetric(metric string) bool { return strings.HasPrefix(metric, "durability.") }

// NeedsYear reports whether a plan judges a metric over a year. It does so for durability even without the label
// period=year, because a simulated day cannot determine how rare losses are.
func NeedsYear(metric string) bool {
	analysis, _ := scenario.AnalysisOf(metric)
	return analysis == scenario.OneYear || isDurabilityMetric(metric)
}
