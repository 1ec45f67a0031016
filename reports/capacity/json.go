package capacity

import (
	"math"

	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A PlanJSON is one plan in the --json output. Sizes are in bytes, rates in bytes per second, times
// in seconds and fractions in 0..1. Prices are per month of 30 days.
type PlanJSON struct {
	Machine              string            `json:"machine"`
	Brokers              int               `json:"brokers"`
	Volume               string            `json:"volume,omitempty"`
	DiskBytes            float64           `json:"disk_bytes"`
	DiskThroughput       float64           `json:"disk_throughput"`
	Partitions           int               `json:"partitions"`
	ConsumersPerGroup    int               `json:"members"`
	MonthlyPrice         float64           `json:"price"`
	Cost                 []plan.CostLine   `json:"cost"`
	FollowerFetchSavings float64           `json:"saved_by_nearest_replica"`
	Bottleneck           UtilizationJSON   `json:"binds"`
	FirstSaturated       *UtilizationJSON  `json:"breaks,omitempty"`
	Utilizations         []UtilizationJSON `json:"uses,omitempty"`
	Change               string            `json:"change,omitempty"`
	Load                 float64           `json:"load,omitempty"`
	Simulation           *SimulationJSON   `json:"proof,omitempty"`
}

// UtilizationJSON is the utilization of one broker resource in one state of the cluster.
type UtilizationJSON struct {
	Resource         string   `json:"resource"`
	State            string   `json:"state"`
	Load             float64  `json:"load"`
	Limit            float64  `json:"limit"`
	Utilization      float64  `json:"share"`
	SaturationFactor *float64 `json:"factor"` // load multiple that saturates the resource; null if none does
}

// SimulationJSON is the outcome of simulating a plan.
type SimulationJSON struct {
	Passed                bool     `json:"holds"`
	FailureReason         string   `json:"why,omitempty"`
	FailedSmallerClusters []string `json:"before,omitempty"`
	SpecSHA256            string   `json:"spec_sha256"`
}

// RecommendationJSON is the output of `kafkasim plan --json`.
type RecommendationJSON struct {
	Headline           string          `json:"answer"`
	InputWarnings      []string        `json:"doubts,omitempty"` // ways in which the scenario's files may have been misinterpreted
	Currency           string          `json:"currency"`
	Region             string          `json:"region"`
	PriceDate          string          `json:"priced"`
	Load               float64         `json:"load"`
	RetainedBytes      float64         `json:"kept_bytes"` // data retained at one time, before replication
	ReplicationFactor  float64         `json:"copies"`     // replicas of each record
	ReplicasReason     string          `json:"copies_because,omitempty"`
	Plans              []PlanJSON      `json:"plans"`
	NotSimulatedReason string          `json:"not_simulated,omitempty"` // which plans were not simulated, and why
	YearVerdicts       []ObjectiveJSON `json:"year,omitempty"`          // durability verdicts of the best plan
	PlansByLoad        []PlanJSON      `json:"range,omitempty"`
	CheaperPlans       []PlanJSON      `json:"cheaper,omitempty"`
	OtherPlans         []PlanJSON      `json:"others"`
	Rejected           []RejectedJSON  `json:"refused,omitempty"`
	AWSGuideBrokers    int             `json:"aws_guide_brokers,omitempty"`
	AWSScriptBrokers   int             `json:"aws_script_brokers,omitempty"`
	AWSExpressBrokers  int             `json:"aws_script_express_brokers,omitempty"`

	Compression string `json:"compression,omitempty"` // the ratios that were applied to the load
}

// RejectedJSON is an instance type that cannot sustain the load, and the resource that it lacks.
type RejectedJSON struct {
	Machine    string          `json:"machine"`
	Brokers    int             `json:"brokers"`
	Bottleneck UtilizationJSON `json:"lacks"`
}

func newUtilizationJSON(u *plan.Usage) UtilizationJSON {
	j := UtilizationJSON{Resource: u.Resource.String(), State: u.State.String(), Load: u.Load, Limit: u.Capacity, Utilization: u.Utilization()}
	if f := u.SaturationFactor(); !math.IsInf(f, 1) {
		j.SaturationFactor = &f
	}
	return j
}

func newPlanJSON(p *plan.Plan) PlanJSON {
	j := PlanJSON{
		Machine: p.Machine.Name, Brokers: p.Brokers, DiskBytes: float64(p.Disk.Size), DiskThroughput: float64(p.Disk.Throughput),
		Partitions: p.Partitions, ConsumersPerGroup: p.ConsumersPerGroup, MonthlyPrice: p.Cost.Total(), Cost: p.Cost.Lines, FollowerFetchSavings: p.Cost.FollowerFetchSavings, Bottleneck: newUtilizationJSON(&p.BindingConstraint),
	}
	if p.Disk.Volume != nil {
		j.Volume = p.Disk.Volume.Name
	}
	return j
}

// JSON returns the report in the form that is encoded as JSON.
func (p *Planner) JSON() RecommendationJSON {
	a, peak, c := &p.Recommendation, p.peakDemand(), p.Catalogue
	j := RecommendationJSON{
		Headline: p.headline(), Currency: c.Currency, Region: c.Region, PriceDate: c.PriceDate, Load: float64(peak.PeakIngress), RetainedBytes: float64(peak.RetainedBytes),
		ReplicationFactor: peak.ReplicationFactor, ReplicasReason: p.ReplicasReason, NotSimulatedReason: p.NotSimulatedReason, YearVerdicts: p.yearVerdictsJSON(),
		AWSGuideBrokers: a.AWSGuideBrokers, AWSScriptBrokers: a.MSKScriptBrokers, AWSExpressBrokers: a.MSKExpressBrokers, Plans: []PlanJSON{}, OtherPlans: []PlanJSON{},
	}
	if p.Spec != nil {
		j.InputWarnings, j.Compression = p.Spec.AmbiguityWarnings(), p.Spec.CompressionNote()
	}
	for i := range a.Plans {
		entry := newPlanJSON(&a.Plans[i])
		saturated := a.Plans[i].FirstToSaturate(&peak)
		firstSaturated := newUtilizationJSON(&saturated)
		entry.FirstSaturated = &firstSaturated
		for u := range a.Plans[i].Usages {
			entry.Utilizations = append(entry.Utilizations, newUtilizationJSON(&a.Plans[i].Usages[u]))
		}
		if i < len(p.Proofs) {
			x := &p.Proofs[i]
			entry.Simulation = &SimulationJSON{x.FailureReason == "", x.FailureReason, x.EarlierFailures, x.Results.SpecSHA256}
		}
		j.Plans = append(j.Plans, entry)
	}
	for i := range a.ByLoad {
		entry := newPlanJSON(&a.ByLoad[i].Plan)
		entry.Load = float64(p.Request.Demand.PeakIngress) * a.ByLoad[i].LoadFactor
		j.PlansByLoad = append(j.PlansByLoad, entry)
	}
	for i := range a.Tradeoffs {
		entry := newPlanJSON(&a.Tradeoffs[i].Plan)
		entry.Change = a.Tradeoffs[i].Change
		j.CheaperPlans = append(j.CheaperPlans, entry)
	}
	for i := range a.Alternatives {
		j.OtherPlans = append(j.OtherPlans, newPlanJSON(&a.Alternatives[i].Plan))
	}
	for i := range a.Rejected {
		r := &a.Rejected[i]
		j.Rejected = append(j.Rejected, RejectedJSON{r.Machine.Name, r.Brokers, newUtilizationJSON(&r.Bottleneck)})
	}
	return j
}

// A ClusterJSON is the capacity of an existing cluster in the --json output.
type ClusterJSON struct {
	Brokers         int               `json:"brokers"`
	Load            float64           `json:"load"`
	MaxLoad         float64           `json:"carries"`
	MonthsUntilFull *float64          `json:"months"` // null if the capacity is never reached
	Bottleneck      UtilizationJSON   `json:"binds"`
	FirstSaturated  UtilizationJSON   `json:"breaks"`
	Utilizations    []UtilizationJSON `json:"uses"`
	DiskBytesNeeded float64           `json:"disk_bytes_needed"`

	Compression string `json:"compression,omitempty"` // the ratios that were applied to the load
}

func newClusterJSON(spec *scenario.Spec, q *plan.Request, b *plan.BrokerCapacity) ClusterJSON {
	n := len(spec.Clusters[0].Brokers)
	uses := q.Demand.Usages(b, n)
	bottleneck, firstSaturated := plan.FirstToExceedTarget(uses), plan.FirstToSaturate(uses)
	j := ClusterJSON{
		Brokers: n, Load: float64(q.Demand.PeakIngress), MaxLoad: float64(q.Demand.PeakIngress) * bottleneck.SafeGrowthFactor(), Bottleneck: newUtilizationJSON(&bottleneck), FirstSaturated: newUtilizationJSON(&firstSaturated), DiskBytesNeeded: q.Demand.RequiredDiskSize(n),
		Compression: spec.CompressionNote(),
	}
	if months := plan.MonthsUntilFactor(bottleneck.SafeGrowthFactor(), q.MonthlyGrowth); !math.IsInf(months, 1) {
		j.MonthsUntilFull = &months
	}
	for i := range uses {
		j.Utilizations = append(j.Utilizations, newUtilizationJSON(&uses[i]))
	}
	return j
}

// yearVerdictsJSON returns the verdicts of the durability objectives in their JSON form.
func (p *Planner) yearVerdictsJSON() []ObjectiveJSON {
	var all []ObjectiveJSON
	for i := range p.YearVerdicts {
		o := &p.YearVerdicts[i]
		all = append(all, ObjectiveJSON{o.Expression, o.Verdict.String(), result.Figure(o.Observed), [2]result.Figure{result.Figure(o.CI95.Low), result.Figure(o.CI95.High)}})
	}
	return all
}

// ObjectiveJSON is the verdict of a durability objective over a year.
type ObjectiveJSON struct {
	Expression string           `json:"expression"`
	Verdict    string           `json:"verdict"`
	Observed   result.Figure    `json:"observed"`
	CI95       [2]result.Figure `json:"ci95"`
}

// A FitJSON is the --json output on whether a cluster can sustain an additional stream.
type FitJSON struct {
	Fits           bool            `json:"fits"`
	Bottleneck     UtilizationJSON `json:"tightest"`
	MaxStreams     *float64        `json:"streams"` // how many such streams fit; null if unlimited
	MissingBrokers int             `json:"brokers_missing"`
	Before         ClusterJSON     `json:"before"`
	After          ClusterJSON     `json:"after"`
}
