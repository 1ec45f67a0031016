package plan

import (
	"time"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Request describes the load for which a capacity plan is wanted.
type Request struct {
	Demand        Demand  // the expected demand
	LowFactor     float64 // lowest demand as a multiple of Demand; 1 if Demand is certain
	HighFactor    float64
	MonthlyGrowth float64 // load growth per month, as a fraction
}

// DefaultUncertainty is the factor by which a load given as a single figure may turn out higher or
// lower. It is an estimate, because there is no published data on the accuracy of traffic
// forecasts.
const DefaultUncertainty = 2

// UsesDefaultRange reports whether the request gives no load range, so that DefaultUncertainty
// applies.
func (q *Request) UsesDefaultRange() bool { return q.LowFactor == q.HighFactor }

// loadFactors returns the low, expected and high loads as multiples of the expected load.
func (q *Request) loadFactors() []float64 {
	if q.UsesDefaultRange() {
		return []float64{1. / DefaultUncertainty, 1, DefaultUncertainty}
	}
	return []float64{q.LowFactor, 1, q.HighFactor}
}

// A Recommendation holds the plans for a Request and the analysis of the best plan.
type Recommendation struct {
	Plans        []Plan        // plans that cover the load range: the best one, then two runners-up
	Alternatives []Alternative // plans for the remaining instance types, sorted by price
	Rejected     []Rejection
	ByLoad       []LoadPlan // the cheapest plan for the low, expected and high load
	Tradeoffs    []Tradeoff
	// VolumeFullFactor is the multiple of the highest demand at which the volumes must be enlarged.
	// It is 0 if the plan uses no volumes.
	VolumeFullFactor float64
	// Bottleneck is the resource that saturates first as the load grows, assuming that volumes grow
	// with the load.
	Bottleneck                  Usage
	BottleneckFactor            float64              // multiple of the highest demand at which Bottleneck saturates
	ScaleOut, BrokerReplacement ReassignmentEstimate // data movement to add a broker per zone, or to refill an empty broker
	ResyncTime                  time.Duration        // catch-up time after a zone or broker was down for an hour at peak
	AWSGuideBrokers             int                  // brokers of the same instance type according to AWS's sizing guide
	MSKScriptBrokers            int                  // brokers according to AWS's MSK sizing script; 0 for an unknown type
	MSKExpressBrokers           int                  // MSK Express brokers according to AWS's sizing script
}

// An Alternative is a plan for an instance type that is not among the best, with the reason.
type Alternative struct {
	Plan Plan
	// Short is the most strained resource if this instance type had as many brokers as the best
	// plan. If its strain is at most 1, those brokers would suffice but cost more.
	Short Usage
}

// A LoadPlan is the cheapest plan for one point in the load range.
type LoadPlan struct {
	LoadFactor    float64 // load as a multiple of the expected demand
	Plan          Plan
	MaxLoadFactor float64 // highest multiple of the expected demand that fits, with larger volumes
}

// A Tradeoff is a cheaper plan that relaxes one requirement.
type Tradeoff struct {
	Change string // the relaxed requirement, as in "with one replica less"
	Plan   Plan
}

// maxShownPlans is the number of plans that are compared side by side.
const maxShownPlans = 3

// Recommend finds the plans for a request.
func (c *Catalogue) Recommend(q *Request) Recommendation {
	high := q.Demand.Scaled(q.HighFactor)
	plans, rejected := ChoosePlans(c, &high)
	a := Recommendation{Rejected: rejected}
	if len(plans) == 0 {
		return a
	}
	var others []Plan
	a.Plans, others = selectShownPlans(plans, &high)
	for _, p := range others {
		a.Alternatives = append(a.Alternatives, Alternative{Plan: p})
	}
	for _, f := range q.loadFactors() {
		d := q.Demand.Scaled(f)
		if candidates, _ := ChoosePlans(c, &d); len(candidates) > 0 {
			a.ByLoad = append(a.ByLoad, LoadPlan{f, candidates[0], f * candidates[0].SafeGrowthFactor(&d)})
		}
	}
	c.FillDetails(&a, q)
	return a
}

// FillDetails fills in the parts of a recommendation that depend on its first plan.
func (c *Catalogue) FillDetails(a *Recommendation, q *Request) {
	high, best := q.Demand.Scaled(q.HighFactor), &a.Plans[0]
	b := best.BrokerCapacity()
	for i := range a.Alternatives {
		a.Alternatives[i].Short = MostStrained(c.usagesWithBrokers(&a.Alternatives[i].Plan, &high, best.Brokers))
	}
	a.Tradeoffs = c.findTradeoffs(&high, best)
	a.Bottleneck = best.FirstToSaturate(&high)
	a.BottleneckFactor, a.VolumeFullFactor = a.Bottleneck.SaturationFactor(), 0
	if best.Disk.Volume != nil {
		a.VolumeFullFactor = DiskSpace.saturationFactor(best.Usages)
	}
	a.ScaleOut, a.BrokerReplacement = high.EstimateScaleOut(&b, best.Brokers, max(1, high.Zones)), high.EstimateReplacement(&b, best.Brokers)
	if high.ToleratedFailure != Healthy {
		a.ResyncTime = high.ResyncTime(&b, best.Brokers, high.ToleratedFailure, ZoneOutageDuration)
	}
	largest := best.capacityWithMaxVolume()
	a.AWSGuideBrokers, a.MSKScriptBrokers, a.MSKExpressBrokers = BrokersByAWSGuide(&largest, &high), 0, 0
	if k := best.Machine.MSK; k != nil && high.Groups > 0 {
		mskDemand := MSKDemand{Ingress: high.PeakIngress, Egress: high.PeakIngress * unit.ByteRate(high.Groups), Tiered: high.TieredBytes > 0}
		a.MSKScriptBrokers = k.BrokersByScript(&mskDemand)
		if k.ExpressIngress > 0 {
			a.MSKExpressBrokers = k.ExpressBrokersByScript(&mskDemand)
		}
	}
}

// selectShownPlans selects the best plan and the next cheapest plans that improve on all earlier
// ones, with either fewer brokers or 10 % more headroom before saturation. If too few plans
// qualify, it adds the next cheapest.
func selectShownPlans(plans []Plan, d *Demand) (first, others []Plan) {
	first = plans[:1:1]
	fewest, factor := plans[0].Brokers, plans[0].FirstToSaturate(d).SaturationFactor()
	for _, p := range plans[1:] {
		f := p.FirstToSaturate(d).SaturationFactor()
		if len(first) < maxShownPlans && (p.Brokers < fewest || f > factor*1.1) {
			first = append(first, p)
			fewest, factor = min(fewest, p.Brokers), max(factor, f)
			continue
		}
		others = append(others, p)
	}
	more := min(maxShownPlans-len(first), len(others))
	return append(first, others[:more]...), others[more:]
}

// findTradeoffs returns the cheaper plans that result from relaxing one requirement at a time.
func (c *Catalogue) findTradeoffs(d *Demand, best *Plan) []Tradeoff {
	var all []Tradeoff
	try := func(change string, less Demand) {
		if plans, _ := ChoosePlans(c, &less); len(plans) > 0 && plans[0].Cost.Total() < best.Cost.Total()*0.99 {
			all = append(all, Tradeoff{change, plans[0]})
		}
	}
	less := *d
	less.RetainedBytes /= 2
	try("with half the retention", less)
	if today := unit.Bytes(float64(d.PeakIngress) * d.MeanToPeakRatio * day.Seconds()); d.TieredBytes == 0 && c.ObjectStoragePrice > 0 && d.RetainedBytes > 3*today/2 {
		less = *d
		less.TieredBytes, less.RetainedBytes = d.RetainedBytes, today
		try("with all but the last day of it in object storage (tiered storage)", less)
	}
	if best.BindingConstraint.State == Rereplicating {
		less = *d
		less.RereplicationTime *= 3
		try("with three times as long to re-replicate a lost disk", less)
	}
	if d.ReplicationFactor > 2 {
		less = *d
		less.ReplicationFactor--
		try("with one replica less", less)
	}
	if d.ToleratedFailure == ZoneLost {
		less = *d
		less.Zones, less.ToleratedFailure = 1, BrokerLost
		try("in one zone only, and down with it", less)
	}
	return all
}
