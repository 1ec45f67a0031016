package sizing

import (
	"time"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Request describes the load for which a capacity plan is wanted.
type Request struct {
	Demand         Demand  // the expected demand
	LowLoadFactor  float64 // lowest demand as a multiple of Demand; 1 if Demand is certain
	HighLoadFactor float64
	MonthlyGrowth  float64 // load growth per month, as a fraction

	UncompressedShare float64 // share of the traffic that producers may not be compressing
	CompressionRatio  float64 // factor by which compression would shrink that share; 0 if unknown
	CanAutoscale      bool    // whether the plan may add an autoscaler to the consumer groups
}

// DefaultLoadUncertaintyFactor is the factor by which a load given as a single figure may turn out higher or
// lower. It is an estimate, because there is no published data on the accuracy of traffic
// forecasts.
const DefaultLoadUncertaintyFactor = 2

// UsesDefaultLoadRange reports whether the request gives no load range, so that DefaultLoadUncertaintyFactor
// applies.
func (req *Request) UsesDefaultLoadRange() bool { return req.LowLoadFactor == req.HighLoadFactor }

// loadFactors returns the low, expected and high loads as multiples of the expected load.
func (req *Request) loadFactors() []float64 {
	if req.UsesDefaultLoadRange() {
		return []float64{1. / DefaultLoadUncertaintyFactor, 1, DefaultLoadUncertaintyFactor}
	}
	return []float64{req.LowLoadFactor, 1, req.HighLoadFactor}
}

// A Recommendation holds the capacity plans for a Request and the analysis of the best plan.
type Recommendation struct {
	Plans        []Plan            // plans to compare side by side: the best one, then up to two runners-up
	Alternatives []AlternativePlan // plans for the remaining instance types, sorted by price
	Rejected     []RejectedInstanceType
	PlansByLoad  []CheapestForLoadLevel // the cheapest plan for the low, expected and high load
	Tradeoffs    []Tradeoff
	Savings      []SavingStep
	// LoadFactorAtFullVolumes is the multiple of the highest demand at which the volumes must be enlarged.
	// It is 0 if the plan uses no volumes.
	LoadFactorAtFullVolumes float64
	// Bottleneck is the resource that saturates first as the load grows, assuming that volumes grow
	// with the load.
	Bottleneck             ResourceUsage
	LoadFactorAtSaturation float64 // multiple of the highest demand at which Bottleneck saturates
	// estimated reassignments for adding one broker per zone, and for replacing one broker
	ScaleOut, BrokerReplacement ReassignmentEstimate
	// catch-up time after a zone or broker was down for an hour at peak
	ResyncTime time.Duration
	// broker count that AWS's sizing guide gives for the best plan's instance type
	AWSGuideBrokers int
	// broker count from AWS's MSK sizing script; 0 if the instance type has no MSK limits
	MSKScriptBrokers  int
	MSKExpressBrokers int // number of MSK Express brokers that AWS's sizing script gives
}

// An AlternativePlan is the plan for an instance type that was not among the best. It includes the
// bottleneck that explains why.
type AlternativePlan struct {
	Plan Plan
	// BottleneckAtBestPlanSize is the resource closest to its limit if this instance type had as
	// many brokers as the best plan. If it is within its limit, those brokers would suffice but
	// cost more.
	BottleneckAtBestPlanSize ResourceUsage
}

// A CheapestForLoadLevel is the cheapest capacity plan for the low, expected or high load of a
// Request.
type CheapestForLoadLevel struct {
	LoadFactor    float64 // load as a multiple of the expected demand
	Plan          Plan
	MaxLoadFactor float64 // highest multiple of the expected demand that the plan handles if its volumes are enlarged
}

// A Tradeoff is a cheaper plan that relaxes one requirement.
type Tradeoff struct {
	RelaxedRequirement string // the relaxed requirement, as in "with one replica fewer"
	Plan               Plan
}

// maxDisplayedPlans is the number of plans that are compared side by side.
const maxDisplayedPlans = 3

// Recommend finds the plans for a request.
func (c *Catalogue) Recommend(req *Request) Recommendation {
	high := req.Demand.Scaled(req.HighLoadFactor)
	plans, rejected := ChoosePlans(c, &high)
	a := Recommendation{Rejected: rejected}
	if len(plans) == 0 {
		return a
	}
	var others []Plan
	a.Plans, others = selectPlansToDisplay(plans, &high)
	for _, p := range others {
		a.Alternatives = append(a.Alternatives, AlternativePlan{Plan: p})
	}
	for _, f := range req.loadFactors() {
		d := req.Demand.Scaled(f)
		if candidates, _ := ChoosePlans(c, &d); len(candidates) > 0 {
			a.PlansByLoad = append(a.PlansByLoad, CheapestForLoadLevel{
				f, candidates[0], f * candidates[0].SafeGrowthFactor(&d),
			})
		}
	}
	c.AnalyzeBestPlan(&a, req)
	return a
}

// AnalyzeBestPlan fills in the fields of a recommendation that depend on its first plan, such as
// the bottleneck, the trade-offs and the vendors' broker counts.
func (c *Catalogue) AnalyzeBestPlan(a *Recommendation, req *Request) {
	high := req.Demand.Scaled(req.HighLoadFactor)
	best := &a.Plans[0]
	b := best.BrokerCapacity()
	for i := range a.Alternatives {
		a.Alternatives[i].BottleneckAtBestPlanSize = UsageClosestToLimit(c.usagesWithBrokers(&a.Alternatives[i].Plan,
			&high, best.Brokers))
	}
	a.Savings = c.findSavings(req, best)
	a.Tradeoffs = c.findTradeoffs(req, &high, best)
	a.Bottleneck = best.FirstToSaturate(&high)
	a.LoadFactorAtSaturation = a.Bottleneck.LoadFactorAtSaturation()
	a.LoadFactorAtFullVolumes = 0
	if best.Disk.Volume != nil {
		a.LoadFactorAtFullVolumes = DiskSpace.loadFactorAtSaturation(best.ResourceUsages)
	}
	a.ScaleOut = high.EstimateScaleOut(&b, best.Brokers, max(1, high.Zones))
	a.BrokerReplacement = high.EstimateBrokerReplacement(&b, best.Brokers)
	if high.ToleratedFailure != Healthy {
		a.ResyncTime = high.ResyncTime(&b, best.Brokers, high.ToleratedFailure, ZoneOutageDuration)
	}
	largest := best.capacityWithMaxVolume()
	a.AWSGuideBrokers = BrokerCountByAWSGuide(&largest, &high)
	a.MSKScriptBrokers = 0
	a.MSKExpressBrokers = 0
	if k := best.Machine.MSK; k != nil && high.ConsumerGroupsPerByte > 0 {
		mskDemand := MSKSizingInput{
			Ingress:           high.PeakIngress,
			Egress:            high.PeakIngress * unit.ByteRate(high.ConsumerGroupsPerByte),
			UsesTieredStorage: high.TieredBytes > 0,
		}
		a.MSKScriptBrokers = k.BrokerCountByMSKScript(&mskDemand)
		if k.ExpressIngress > 0 {
			a.MSKExpressBrokers = k.ExpressBrokerCountByMSKScript(&mskDemand)
		}
	}
}

// selectPlansToDisplay returns the capacity plans to compare side by side, and the remaining ones.
// It takes the best plan, then each next cheapest plan that beats all selected ones with fewer
// brokers or 10 % more headroom before saturation. If too few plans qualify, it adds the next
// cheapest.
func selectPlansToDisplay(plans []Plan, d *Demand) (first, others []Plan) {
	first = plans[:1:1]
	fewest := plans[0].Brokers
	factor := plans[0].FirstToSaturate(d).LoadFactorAtSaturation()
	for _, p := range plans[1:] {
		f := p.FirstToSaturate(d).LoadFactorAtSaturation()
		if len(first) < maxDisplayedPlans && (p.Brokers < fewest || f > factor*1.1) {
			first = append(first, p)
			fewest = min(fewest, p.Brokers)
			factor = max(factor, f)
			continue
		}
		others = append(others, p)
	}
	more := min(maxDisplayedPlans-len(first), len(others))
	return append(first, others[:more]...), others[more:]
}

// findTradeoffs returns the cheaper plans that result from relaxing one requirement at a time.
func (c *Catalogue) findTradeoffs(req *Request, d *Demand, best *Plan) []Tradeoff {
	var all []Tradeoff
	try := func(change string, less Demand) {
		if p := c.BestPlan(&less); p != nil && p.Cost.Total() < best.Cost.Total()*(1-minSavingFraction) {
			all = append(all, Tradeoff{change, *p})
		}
	}
	if req.CompressionRatio == 0 && req.UncompressedShare > 0 {
		try("with zstd, if the records are not compressed yet and shrink 2.5 times",
			d.compressed(req.UncompressedShare, typicalCompressionRatio))
	}
	less := *d
	less.TieredBytes, less.RetainedBytes = d.TieredBytes/2, min(d.RetainedBytes, max(d.RetainedBytes, d.TieredBytes)/2)
	try("with half the retention", less)
	if best.BindingConstraint.State == Rereplicating {
		less = *d
		less.MaxRereplicationTime *= 3
		try("by allowing the re-replication of a lost disk to take three times as long", less)
	}
	if d.ReplicationFactor > 2 {
		less = *d
		less.ReplicationFactor--
		try("with one replica fewer, which is less fault-tolerant", less)
	}
	if d.ToleratedFailure == ZoneLost {
		less = *d
		less.Zones = 1
		less.ToleratedFailure = BrokerLost
		try("by running in a single zone, which does not survive a zone outage", less)
	}
	return all
}
