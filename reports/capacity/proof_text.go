package capacity

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/plan/proof"
	"github.com/kafkasim/kafkasim/models/result"
)

// proof sets what was planned beside what was simulated.
func (p *Planning) proof() planPart {
	part := planPart{title: "in a simulated day"}
	if p.Spec != nil && p.Spec.Duration != 24*time.Hour {
		part.title = "in a simulation"
	}
	if len(p.Proofs) > 0 {
		p.compare(&part)
	}
	if p.NotSimulated != "" {
		part.say("%s", p.NotSimulated)
	}
	return part
}

// compare has a column for each plan that was simulated, and says why those that fail do.
func (p *Planning) compare(part *planPart) {
	part.rows = [][]string{{""}}
	row := func(name string, of func(*proof.Proof) string) {
		cells := []string{name}
		for i := range p.Proofs {
			cells = append(cells, of(&p.Proofs[i]))
		}
		part.rows = append(part.rows, cells)
	}
	for i := range p.Proofs {
		x := &p.Proofs[i]
		name := proof.Name(&x.Plan)
		part.rows[0] = append(part.rows[0], name)
		for _, why := range x.Before {
			part.say("%s; so there are more", why)
		}
		if x.Failed != "" && (i == 0 || !p.Proofs[0].Stuck) { // else it is the same on other machines
			part.say("%s: %s", name, x.Failed)
		}
	}
	p.measured(row)
	p.judged(part, row)
	row("the plan", func(x *proof.Proof) string {
		if x.Failed == "" {
			return "holds"
		}
		return "fails"
	})
	switch best := &p.Proofs[0]; {
	case best.Failed == "" && best.Plan.Cost.Total() != p.firstPrice:
		part.say("so it is %s, for %s a month", clusterWords(&best.Plan), p.money(best.Plan.Cost.Total()))
	case best.Failed != "":
		part.cause(best.Set.Cause)
		if p.NotSimulated == "" {
			part.say("so none of the plans above holds") // whose first line says that it carries the load
		}
	}
}

// measured are figures of the plans and of their days.
func (p *Planning) measured(row func(string, func(*proof.Proof) string)) {
	d := p.highest()
	if p.Spec == nil && d.Survives != plan.Whole {
		row("network out, "+d.Survives.String(), func(x *proof.Proof) string { return wholePercent(x.PlannedOut(&d)) })
		row("  simulated", func(x *proof.Proof) string { return wholePercent(x.SimulatedOut(&d)) })
		row("replicas in sync again after", func(x *proof.Proof) string {
			b := x.Plan.Broker()
			return result.Quantity(d.Returning(&b, x.Plan.Brokers, d.Survives, plan.ZoneAway).Seconds(), "s")
		})
		row("  simulated", func(x *proof.Proof) string { return result.Quantity(x.LevelAgain(&d), "s") })
	}
	if p.Spec == nil && d.Groups > 0 {
		row("consumers caught up within", func(*proof.Proof) string { return result.Quantity(d.Level.Seconds(), "s") })
		row("  simulated", func(x *proof.Proof) string { return worst(x, "lag.drain", "value") })
	}
	if d.Groups > 0 {
		length := 24 * time.Hour
		if p.Spec != nil {
			length = p.Spec.Duration
		}
		row("consumers, a month", func(x *proof.Proof) string { return p.money(x.Plan.Cost.Of(plan.CostConsumers)) })
		row("  simulated", func(x *proof.Proof) string { return p.money(x.Consumers(p.Catalogue.MemberHour(), length)) })
	}
	row("writes stalled for", func(x *proof.Proof) string { return worst(x, "produce.stall", "value") })
	row("acknowledged records lost", func(x *proof.Proof) string { return worst(x, "records.lost.acked", "value") })
}

// cause says why the best plan fails, and what was tried and helps.
func (part *planPart) cause(c *result.Cause) {
	if c == nil {
		return
	}
	if c.Why != "" {
		part.say("why: %s", c.Why)
	}
	if len(c.Cures) == 0 {
		return
	}
	cure := &c.Cures[0]
	words := cure.Headline()
	if cure.Gain != "" {
		words += ": " + cure.Gain
	}
	if len(cure.Set) > 0 {
		words += "; " + strings.Join(cure.Flags(), " ") + " plans with it"
	}
	part.say("what helps: %s", words)
}

// judged adds what became of the objectives that somebody has asked for. Those about years stand in yearPart.
func (p *Planning) judged(part *planPart, row func(string, func(*proof.Proof) string)) {
	all := p.Proofs[0].Set.Objectives
	first := 0
	if p.Spec == nil {
		first = max(0, len(all)-len(p.Objectives))
	}
	for i := first; i < len(all); i++ {
		if plan.AboutYears(all[i].Metric) {
			continue
		}
		row(all[i].Expression, func(x *proof.Proof) string {
			switch x.Set.Objectives[i].Verdict {
			case result.Pass:
				return "holds"
			case result.Fail:
				return "fails"
			case result.Inconclusive, result.NoData:
			}
			return "not proven"
		})
		if all[i].Verdict == result.Inconclusive {
			part.say("%s: %s do not settle it; `kafkasim check %s` adds runs until they do", all[i].Expression, result.Counted(p.Proofs[0].Set.Replications, "run"), result.Quoted(p.Path))
		}
	}
}

// worst is the highest of a metric over all days.
func worst(x *proof.Proof, metric, column string) string {
	m, found := x.Set.Metric(metric)
	if !found {
		return "–"
	}
	values := result.Observed(m.Column(column))
	if len(values) == 0 {
		return "–"
	}
	return result.Quantity(slices.Max(values), m.Unit)
}

// yearPart is what became of the objectives in a year, or how to prove them.
func (p *Planning) yearPart() planPart {
	part := planPart{title: "in a year of failures"}
	for i := range p.YearVerdicts {
		o := &p.YearVerdicts[i]
		verdict := "not proven"
		switch o.Verdict {
		case result.Pass:
			verdict = "holds"
		case result.Fail:
			verdict = "fails"
		case result.Inconclusive, result.NoData:
		}
		known := result.QuantityInterval(o.CI95, o.Unit)
		if !math.IsNaN(o.CI95.High) { // else it is a bound
			known = result.Quantity(o.Observed, o.Unit) + " (" + known + ")"
		}
		part.say("%s: %s; it is %s", o.Expression, verdict, known)
	}
	if len(p.YearVerdicts) > 0 {
		return part
	}
	for i := range p.YearObjectives {
		part.say("%s: not proven; `kafkasim run %s --years 1` proves it, in some minutes", p.YearObjectives[i].Expression, result.Quoted(p.Path))
	}
	if len(p.YearObjectives) > 0 && p.Path == NotWritten {
		part.say("--write %s writes the plan as that file", NotWritten)
	}
	return part
}
