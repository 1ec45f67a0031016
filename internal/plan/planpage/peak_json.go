package planpage

import (
	"strings"

	"github.com/kafkasim/kafkasim/internal/plan/peak"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// PeakJSON is the --json output of `plan --cluster`. The keys of ClusterJSON describe today's traffic.
type PeakJSON struct {
	ClusterJSON

	Traffic    float64 `json:"traffic"`
	ForSeconds float64 `json:"for_seconds,omitempty"`
	Holds      bool    `json:"holds"`
	Verdict    string  `json:"verdict"` // Holds is true only for a pass
	// Uncertainties has a sentence on each reason for an inconclusive verdict, and is empty otherwise.
	Uncertainties []string     `json:"uncertainties"`
	Limits        []LimitJSON  `json:"limits"`  // lowest first
	Changes       []ChangeJSON `json:"changes"` // cheapest first
	Outages       []OutageJSON `json:"outages,omitempty"`
	Providers     []ChangeJSON `json:"providers,omitempty"`
}

// A LimitJSON is the multiple of today's traffic at which one part of the cluster is exhausted.
type LimitJSON struct {
	Name    string           `json:"name"`
	Kind    sizing.LimitKind `json:"kind"`
	Traffic float64          `json:"traffic"`
	Words   string           `json:"words"`
}

// A ChangeJSON is a complete alternative to today's cluster. Its prices are totals in the catalogue's currency.
type ChangeJSON struct {
	Provider  string   `json:"provider"`
	Words     string   `json:"words"`
	Overrides []string `json:"set"`
	// for a temporary peak, that of the month in which it starts
	Price           float64 `json:"usd_per_month"`
	PriceAfterwards float64 `json:"usd_per_month_afterwards,omitempty"` // only for a temporary peak
	AddedConsumers  float64 `json:"added_consumers_usd,omitempty"`      // not part of the totals
	// see PeakPage.isConfirmed
	IsConfirmed bool `json:"confirmed"`
}

// An OutageJSON holds the simulated effects of a failure during the peak.
type OutageJSON struct {
	Kind    string                   `json:"kind"` // the kind of the fault
	Seconds float64                  `json:"seconds"`
	Holds   bool                     `json:"holds"`
	Figures map[string]result.Figure `json:"figures"`
}

// JSON returns the answer in the form that is encoded as JSON.
func (p *PeakPage) JSON() PeakJSON {
	a := p.Answer
	j := PeakJSON{
		ClusterJSON:   p.Cluster.JSON(),
		Traffic:       a.Traffic.Factor,
		ForSeconds:    a.Traffic.For.Seconds(),
		Holds:         p.Verdict() == result.Pass,
		Verdict:       p.Verdict().String(),
		Uncertainties: p.uncertainties(),
		Limits:        []LimitJSON{},
		Changes:       []ChangeJSON{},
	}
	for _, l := range a.Today.Limits {
		j.Limits = append(j.Limits, LimitJSON{l.Name, l.Kind, l.Traffic, l.Evidence})
	}
	j.Changes = append(j.Changes, lists.Map(a.Changes, p.changeJSON)...)
	for _, other := range a.Providers {
		if other.Cluster != nil {
			j.Providers = append(j.Providers, p.changeJSON(other.Cluster))
		}
	}
	for _, o := range a.Outages {
		if o.Trial == nil {
			continue
		}
		figures := map[string]result.Figure{}
		for _, f := range outageFigures {
			figures[f.key] = result.Figure(f.valueIn(o.Trial.Results))
		}
		j.Outages = append(j.Outages, OutageJSON{
			o.Trial.Spec.Faults[0].Kind.String(), o.Duration.Seconds(), p.isConfirmed(o.Trial), figures,
		})
	}
	return j
}

// isConfirmed reports whether a trial holds, and the inputs that it shares with the answer are not in doubt.
func (p *PeakPage) isConfirmed(t *peak.Trial) bool {
	return t.Holds() && p.Verdict() != result.Inconclusive
}

func (p *PeakPage) changeJSON(c *peak.Cluster) ChangeJSON {
	j := ChangeJSON{
		Provider:       c.Catalogue.Provider,
		Words:          strings.Join(p.describeChange(c), " "),
		Overrides:      lists.Map(c.Overrides, scenario.Override.String),
		Price:          c.Price.WithPeak,
		AddedConsumers: c.Price.AddedConsumers,
		IsConfirmed:    p.isConfirmed(c.Trial),
	}
	if p.Answer.Traffic.For > 0 {
		j.PriceAfterwards = c.Price.Afterwards
	}
	return j
}
