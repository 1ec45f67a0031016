package main

import (
	"encoding/json"
	"io"
	"math"

	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A jsonPlan is a plan as --json has it: bytes, bytes/s, seconds, shares of 0..1, prices a
// month of 30 days.
type jsonPlan struct {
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
	Binds      jsonUse     `json:"binds"`
	Breaks     *jsonUse    `json:"breaks,omitempty"`
	Uses       []jsonUse   `json:"uses,omitempty"`
	Change     string      `json:"change,omitempty"`
	Load       float64     `json:"load,omitempty"`
	Proof      *jsonProof  `json:"proof,omitempty"`
}

type jsonUse struct {
	Resource string   `json:"resource"`
	State    string   `json:"state"`
	Load     float64  `json:"load"`
	Limit    float64  `json:"limit"`
	Share    float64  `json:"share"`
	Factor   *float64 `json:"factor"` // of the load at which it is at its end; null: it never is
}

type jsonProof struct {
	Holds  bool     `json:"holds"`
	Why    string   `json:"why,omitempty"`
	Before []string `json:"before,omitempty"`
	Spec   string   `json:"spec_sha256"`
}

type jsonAnswer struct {
	Sentence string          `json:"answer"`
	Doubts   []string        `json:"doubts,omitempty"` // what the scenario's files may mean instead
	Currency string          `json:"currency"`
	Region   string          `json:"region"`
	Priced   string          `json:"priced"`
	Load     float64         `json:"load"`
	Kept     float64         `json:"kept_bytes"` // on disks at once, one copy of it
	Copies   float64         `json:"copies"`     // of each record
	Why      string          `json:"copies_because,omitempty"`
	Plans    []jsonPlan      `json:"plans"`
	Open     string          `json:"not_simulated,omitempty"` // which plans no day was simulated of, and why
	Year     []jsonObjective `json:"year,omitempty"`          // of the first plan: what asks how rare losses are
	Range    []jsonPlan      `json:"range,omitempty"`
	Cheaper  []jsonPlan      `json:"cheaper,omitempty"`
	Others   []jsonPlan      `json:"others"`
	Refused  []jsonNone      `json:"refused,omitempty"`
	Guide    int             `json:"aws_guide_brokers,omitempty"`
	Script   int             `json:"aws_script_brokers,omitempty"`
	Express  int             `json:"aws_script_express_brokers,omitempty"`

	Compression string `json:"compression,omitempty"` // the ratios that were applied to the load
}

type jsonNone struct {
	Machine string  `json:"machine"`
	Brokers int     `json:"brokers"`
	Lacks   jsonUse `json:"lacks"`
}

func useJSON(u *plan.Use) jsonUse {
	j := jsonUse{Resource: u.Resource.String(), State: u.State.String(), Load: u.Load, Limit: u.Limit, Share: u.Share()}
	if f := u.Breaks(); !math.IsInf(f, 1) {
		j.Factor = &f
	}
	return j
}

func planJSON(p *plan.Plan) jsonPlan {
	j := jsonPlan{
		Machine: p.Machine.Name, Brokers: p.Brokers, Disk: float64(p.Disk.Size), Throughput: float64(p.Disk.Throughput),
		Partitions: p.Partitions, Members: p.Members, Price: p.Cost.Total(), Cost: p.Cost.Lines, Nearest: p.Cost.Nearest, Binds: useJSON(&p.Binds),
	}
	if p.Disk.Volume != nil {
		j.Volume = p.Disk.Volume.Name
	}
	return j
}

// json is the answer for programs.
func (p *planning) json() jsonAnswer {
	a, high, c := &p.answer, p.highest(), p.catalogue
	j := jsonAnswer{
		Sentence: p.sentence(), Currency: c.Currency, Region: c.Region, Priced: c.Priced, Load: float64(high.In), Kept: float64(high.Kept),
		Copies: high.Copies, Why: p.copies, Open: p.open, Year: p.yearJSON(),
		Guide: a.Guide, Script: a.Script, Express: a.Express, Plans: []jsonPlan{}, Others: []jsonPlan{},
	}
	if p.spec != nil {
		j.Doubts, j.Compression = p.spec.Doubts(), p.spec.CompressionNote()
	}
	for i := range a.Plans {
		is := planJSON(&a.Plans[i])
		breaks := a.Plans[i].Breaking(&high)
		first := useJSON(&breaks)
		is.Breaks = &first
		for u := range a.Plans[i].Uses {
			is.Uses = append(is.Uses, useJSON(&a.Plans[i].Uses[u]))
		}
		if i < len(p.proofs) {
			x := &p.proofs[i]
			is.Proof = &jsonProof{x.Failed == "", x.Failed, x.Before, x.Set.SpecSHA256}
		}
		j.Plans = append(j.Plans, is)
	}
	for i := range a.Range {
		is := planJSON(&a.Range[i].Plan)
		is.Load = float64(p.question.Demand.In) * a.Range[i].Times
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
		j.Refused = append(j.Refused, jsonNone{r.Machine.Name, r.Brokers, useJSON(&r.Use)})
	}
	return j
}

// A jsonCluster is what a cluster carries.
type jsonCluster struct {
	Brokers int       `json:"brokers"`
	Load    float64   `json:"load"`
	Carries float64   `json:"carries"`
	Months  *float64  `json:"months"` // null: for good
	Binds   jsonUse   `json:"binds"`
	Breaks  jsonUse   `json:"breaks"`
	Uses    []jsonUse `json:"uses"`
	Disk    float64   `json:"disk_bytes_needed"`

	Compression string `json:"compression,omitempty"` // the ratios that were applied to the load
}

func clusterJSON(spec *scenario.Spec, q *plan.Question, b *plan.Broker) jsonCluster {
	n := len(spec.Clusters[0].Brokers)
	uses := q.Demand.Uses(b, n)
	carried, first := plan.Carrying(uses), plan.Breaking(uses)
	j := jsonCluster{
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

// answerAsText writes an answer's text to stdout, unless that is for the JSON.
func (s *session) answerAsText(o *planOptions, text []byte) error {
	if o.json == "-" {
		return nil
	}
	return s.print(text)
}

// answerAsJSON writes it where it is asked for.
func (s *session) answerAsJSON(o *planOptions, to *file, answer any) error {
	if o.json == "-" {
		return s.printJSON(answer)
	}
	return to.commitBy(func(w io.Writer) error { return indentedJSON(w, answer) })
}

func indentedJSON(w io.Writer, v any) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	return e.Encode(v)
}
