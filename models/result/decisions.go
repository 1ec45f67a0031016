package result

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Decision is what the autoscaler of a group decided at a time. A replication lists those
// that differ from the one before.
type Decision struct {
	At       time.Duration // since the start of the run
	Group    string
	From, To int     // pods asked for before and after it
	Wanted   int     // pods that its metric alone asks for
	Metric   string  // that it follows, as a scenario calls it; "": none
	Saw      float64 // its metric, in base units; NaN: nothing
	Each     bool    // Saw is of one member, and not of the whole group
	Held     string  // what kept it from having them, in a word; "": nothing did
	// Concurrency is the number of consumers in each pod; 0 stands for 1.
	Concurrency int
}

// Size describes a range of group sizes in the decision's unit, as in "8 pods (24 consumers)".
func (d *Decision) Size(least, most int) string {
	return scenario.GroupSize(least, most, d.Concurrency)
}

// Unit is what the autoscaler counts: "member" or "pod".
func (d *Decision) Unit() string {
	if d.Concurrency > 1 {
		return "pod"
	}
	return "member"
}

type fileDecision struct {
	At     Figure `json:"at"`
	Group  string `json:"group"`
	From   int    `json:"from"`
	To     int    `json:"to"`
	Wanted int    `json:"wanted"`
	Saw    Figure `json:"saw"`
	Each   bool   `json:"each"`
	Metric string `json:"metric"`
	Held   string `json:"held"`

	Concurrency int `json:"concurrency,omitempty"`
}

func (d *Decision) file() fileDecision {
	return fileDecision{Figure(d.At.Seconds()), d.Group, d.From, d.To, d.Wanted, Figure(d.Saw), d.Each, d.Metric, d.Held, d.Concurrency}
}

func (f *fileSet) decisions(p *problems) []Decision {
	var out []Decision
	for i := range f.Decisions {
		in := &f.Decisions[i]
		if !(in.At >= 0) || in.From < 0 || in.To < 0 {
			p.addf("decisions: number %d, at %v, goes from %d members to %d", i+1, in.At, in.From, in.To)
		}
		out = append(out, Decision{
			At: duration(in.At), Group: in.Group, From: in.From, To: in.To, Wanted: in.Wanted,
			Saw: float64(in.Saw), Each: in.Each, Metric: in.Metric, Held: in.Held, Concurrency: in.Concurrency,
		})
	}
	return out
}

// SawWords say what the autoscaler saw, with its unit; "" where it follows nothing or there was
// nothing to see.
func (d *Decision) SawWords() string {
	if math.IsNaN(d.Saw) || d.Held == "no metric" {
		return ""
	}
	var words string
	switch d.Metric {
	case "max_lag":
		return "a lag of " + Number(math.Round(d.Saw)) + " records in the worst partition"
	case "average_lag":
		return "a lag of " + Number(math.Round(d.Saw)) + " records in a partition on average"
	case "lag", "total_lag":
		words = "a lag of " + Number(math.Round(d.Saw)) + " records"
	case "lag_time":
		return "a lag of " + Quantity(d.Saw, "s")
	case "records_per_second":
		words = Number(math.Round(d.Saw)) + " records/s"
	case "cpu":
		return Percent(math.Round(1000*d.Saw)/1000) + " of a " + d.Unit() + "'s time in use"
	default:
		return ""
	}
	if d.Each {
		words += " a " + d.Unit()
	}
	return words
}

// HeldWords say what kept an autoscaler from what it wanted; "" where nothing did.
func (d *Decision) HeldWords() string {
	switch d.Held {
	case "tolerance":
		return "near enough to its target"
	case "cool-down":
		return "cool-down after the last change"
	case "stabilization":
		return "what it wanted before still counted"
	case "policy":
		return "no more at a time, by its policy"
	case "minimum":
		return "its minimum"
	case "maximum":
		return "its maximum"
	case "partitions":
		return "no partition for another member"
	case "tolerance of KEDA's HPA":
		return "the HPA's tolerance, as KEDA asks for no more members than partitions"
	case "waiting":
		return "waited for more points, or for members to start"
	case "no metric":
		return "nothing to see"
	}
	return d.Held
}
