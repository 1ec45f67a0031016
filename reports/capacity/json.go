package capacity

import (
	"math"

	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A PlanJSON is a plan as --json has it: bytes, bytes/s, seconds, shares of 0..1, prices a
// month of 30 days.
type PlanJSON struct {
	Machine    string      `json:"machine"`
	Brokers    int         `json:"brokers"`
	Volume     string      `json:"volume,omitempty"`
	Disk       float64     `json:"disk_bytes"`
	Throughput float64     `json:"disk_throughput"`
	Partitions int         `json:"partitions"`
	Members    int         `json:"members"`
	Price      float64     `json:"price"`
	Cost       []plan.Line `json:"cost"`
	Nearest    float64     `json:"saved_by_nearest_replica"`
	Binds      UseJSON     `json:"binds"`
	Breaks     *UseJSON    `json:"breaks,omitempty"`
	Uses       []UseJSON   `json:"uses,omitempty"`
	Change     string      `json:"change,omitempty"`
	Load       float64     `json:"load,omitempty"`
	Proof      *ProofJSON  `json:"proof,omitempty"`
}

// UseJSON is the utilization of one resource of a broker in one state of the cluster.
type UseJSON struct {
	Resource string   `json:"resource"`
	State    string   `json:"state"`
	Load     float64  `json:"load"`
	Limit    float64  `json:"limit"`
	Share    float64  `json:"share"`
	Factor   *float64 `json:"factor"` // of the load at which it is at its end; null: it never is
}

// ProofJSON is the outcome of simulating a plan.
type ProofJSON struct {
	Holds  bool     `json:"holds"`
	Why    string   `json:"why,omitempty"`
	Before []string `json:"before,omitempty"`
	Spec   string   `json:"spec_sha256"`
}

// AnswerJSON is the output of `kafkasim plan --json`.
type AnswerJSON struct {
	Sentence string          `json:"answer"`
	Doubts   []string        `json:"doubts,omitempty"` // what the scenario's files may mean instead
	Currency string          `json:"currency"`
	Region   string          `json:"region"`
	Priced   string          `json:"priced"`
	Load     float64         `json:"load"`
	Kept     float64         `json:"kept_bytes"` // on disks at once, one copy of it
	Copies   float64         `json:"copies"`     // of each record
	Why      string          `json:"copies_because,omitempty"`
	Plans    []PlanJSON      `json:"plans"`
	Open     string          `json:"not_simulated,omitempty"` // which plans no day was simulated of, and why
	Year     []ObjectiveJSON `json:"year,omitempty"`          // of the first plan: what asks how rare losses are
	Range    []PlanJSON      `json:"range,omitempty"`
	Cheaper  []PlanJSON      `json:"cheaper,omitempty"`
	Others   []PlanJSON      `json:"others"`
	Refused  []RejectedJSON  `json:"refused,omitempty"`
	Guide    int             `json:"aws_guide_brokers,omitempty"`
	Script   int             `json:"aws_script_brokers,omitempty"`
	Express  int             `json:"aws_script_express_brokers,omitempty"`

	Compression string `json:"compression,omitempty"` // the ratios that were applied to the load
}

// RejectedJSON is an instance type that cannot carry the load, and the resource that it lacks.
type RejectedJSON struct {
	Machine string  `json:"machine"`
	Brokers int     `json:"brokers"`
	Lacks   UseJSON `json:"lacks"`
}

func useJSON(u *plan.Use) UseJSON {
	j := UseJSON{Resource: u.Resource.String(), State: u.State.String(), Load: u.Load, Limit: u.Limit, Share: u.Share()}
	if f := u.Breaks(); !math.IsInf(f, 1) {
		j.Factor = &f
	}
	return j
}

func planJSON(p *plan.Plan) PlanJSON {
	j := PlanJSON{
		Machine: p.Machine.Name, Brokers: p.Brokers, Disk: float64(p.Disk.Size), Throughput: float64(p.Disk.Throughput),
		Partitions: p.Partitions, Members: p.Members, Price: p.Cost.Total(), Cost: p.Cost.Lines, Nearest: p.Cost.Nearest, Binds: useJSON(&p.Binds),
	}
	if p.Disk.Volume != nil {
		j.Volume = p.Disk.Volume.Name
	}
	return j
}

// JSON returns the report in the form that is encoded as JSON.
func (p *Planning) JSON() AnswerJSON {
	a, high, c := &p.Answer, p.highest(), p.Catalogue
	j := AnswerJSON{
		Sentence: p.sentence(), Currency: c.Currency, Region: c.Region, Priced: c.Priced, Load: float64(high.In), Kept: float64(high.Kept),
		Copies: high.Copies, Why: p.ReplicasReason, Open: p.NotSimulated, Year: p.yearJSON(),
		Guide: a.Guide, Script: a.Script, Express: a.Express, Plans: []PlanJSON{}, Others: []PlanJSON{},
	}
	if p.Spec != nil {
		j.Doubts, j.Compression = p.Spec.Doubts(), p.Spec.CompressionNote()
	}
	for i := range a.Plans {
		is := planJSON(&a.Plans[i])
		breaks := a.Plans[i].Breaking(&high)
		first := useJSON(&breaks)
		is.Breaks = &first
		for u := range a.Plans[i].Uses {
			is.Uses = append(is.Uses, useJSON(&a.Plans[i].Uses[u]))
		}
		if i < len(p.Proofs) {
			x := &p.Proofs[i]
			is.Proof = &ProofJSON{x.Failed == "", x.Failed, x.Before, x.Set.SpecSHA256}
		}
		j.Plans = append(j.Plans, is)
	}
	for i := range a.Range {
		is := planJSON(&a.Range[i].Plan)
		is.Load = float64(p.Question.Demand.In) * a.Range[i].Times
		j.Range = append(j.Range, is)
	}
	for i := range a.Cheaper {
		is := planJSON(&a.Cheaper[i].Plan)
		is.Change = a.Cheaper[i].Change
		j.Cheaper = append(j.Cheaper, is)
	}
	for i := range a.Others {
		j.Others = append(j.Others, planJSON(&a.Others[i].Plan))
	}
	for i := range a.Refused {
		r := &a.Refused[i]
		j.Refused = append(j.Refused, RejectedJSON{r.Machine.Name, r.Brokers, useJSON(&r.Use)})
	}
	return j
}

// A ClusterJSON is what a cluster carries.
type ClusterJSON struct {
	Brokers int       `json:"brokers"`
	Load    float64   `json:"load"`
	Carries float64   `json:"carries"`
	Months  *float64  `json:"months"` // null: for good
	Binds   UseJSON   `json:"binds"`
	Breaks  UseJSON   `json:"breaks"`
	Uses    []UseJSON `json:"uses"`
	Disk    float64   `json:"disk_bytes_needed"`

	Compression string `json:"compression,omitempty"` // the ratios that were applied to the load
}

func clusterJSON(spec *scenario.Spec, q *plan.Question, b *plan.Broker) ClusterJSON {
	n := len(spec.Clusters[0].Brokers)
	uses := q.Demand.Uses(b, n)
	carried, first := plan.Carrying(uses), plan.Breaking(uses)
	j := ClusterJSON{
		Brokers: n, Load: float64(q.Demand.In), Carries: float64(q.Demand.In) * carried.Carries(), Binds: useJSON(&carried), Breaks: useJSON(&first), Disk: q.Demand.Space(n),
		Compression: spec.CompressionNote(),
	}
	if months := plan.Lasts(carried.Carries(), q.Growth); !math.IsInf(months, 1) {
		j.Months = &months
	}
	for i := range uses {
		j.Uses = append(j.Uses, useJSON(&uses[i]))
	}
	return j
}

// yearJSON are the objectives of a year for programs.
func (p *Planning) yearJSON() []ObjectiveJSON {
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

// A FitJSON is whether one more stream fits.
type FitJSON struct {
	Fits    bool        `json:"fits"`
	Tight   UseJSON     `json:"tightest"`
	Streams *float64    `json:"streams"` // null: any number
	Missing int         `json:"brokers_missing"`
	Before  ClusterJSON `json:"before"`
	After   ClusterJSON `json:"after"`
}
