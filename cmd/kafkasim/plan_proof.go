package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/plan/proof"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const (
	// enlarged is how often a plan that fails gets more brokers before it is given up.
	enlarged = 2
	// proofIncidents are simulated for each price: three plans are to be proven in a minute.
	proofIncidents = 12
	// proofEvents is about how many events the runs of a plan have at most that are simulated batch by batch, and
	// allEvents those of all plans: a minute of a core or less.
	proofEvents, allEvents = 20e6, 30e6
)

// errEnough ends the proofs where a further one would take too long, on any machine alike.
var errEnough = errors.New("the other plans take too long")

// prove runs the best plans through a day. One that fails is replaced by a larger one; the
// first that holds comes first. end is how the command ends when all is written: an interrupt, or the end of
// --max-time, leaves what is known by then.
func (s *session) prove(ctx context.Context, p *planning, o *planOptions) (end, err error) {
	if p.open = p.unsimulable(); p.open != "" {
		return ended(exitInconclusive), s.answerAsText(o, planText("", []planPart{p.proof()}, s.width()))
	}
	proofs, err := s.days(ctx, p, o)
	if err != nil && ctx.Err() == nil {
		return nil, err
	}
	if err != nil {
		end = cutShort(ctx, fmt.Sprintf("%d of the %d plans are proven", len(proofs), len(p.answer.Plans)))
	}
	p.leaveOpen(ctx, p.answer.Plans[len(proofs):], o)
	if len(proofs) > 0 {
		if exitCode(end) == exitInconclusive {
			end = nil // of the best one it is known
		}
		if err := s.conclude(ctx, p, proofs); err != nil {
			return nil, err
		}
		if p.proofs[0].Failed != "" {
			end = cmp.Or(end, ended(exitFailed))
		}
	}
	return end, s.answerAsText(o, planText("", []planPart{p.proof()}, s.width()))
}

// unsimulable says why no model runs the planned scenario; "": one does.
func (p *planning) unsimulable() string {
	spec, err := p.parse(&p.answer.Plans[0])
	if err == nil {
		_, err = models.ChoosePlane(spec, "auto")
	}
	if err != nil {
		return "cannot be simulated: " + err.Error()
	}
	return ""
}

// days are the proofs of the plans, in their order, as far as they do not take too long. The error is ctx's, or says
// what broke.
func (s *session) days(ctx context.Context, p *planning, o *planOptions) (proofs []proof.Proof, err error) {
	tries, high, day := enlarged, p.highest(), s.eachDay(ctx, p, o.quiet)
	larger := func(planned *plan.Plan) plan.Plan { return p.catalogue.Larger(planned, &high) }
	for i := range p.answer.Plans {
		done, err := proof.Find(p.answer.Plans[i], tries, day, larger)
		if done.Set != nil {
			if err != nil {
				done.Failed += "; no larger one was simulated"
			}
			proofs = append(proofs, done)
		}
		switch {
		case errors.Is(err, errEnough):
			return proofs, nil
		case err != nil:
			return proofs, err
		case done.Failed == "" && p.asksForYears(): // a year of this one comes first
			return proofs, nil
		case done.Stuck:
			tries = 0 // nor do they on other machines
		}
	}
	return proofs, nil
}

// eachDay simulates a day of one plan after the other, until they have had enough events.
func (s *session) eachDay(ctx context.Context, p *planning, quiet bool) func(*plan.Plan) (*result.Set, error) {
	events := 0.0
	return func(planned *plan.Plan) (*result.Set, error) {
		spec, err := p.parse(planned)
		if err != nil {
			return nil, err
		}
		if plane, _ := models.ChoosePlane(spec, "auto"); plane == "batch" {
			before := events
			if events += batch.EstimateEvents(spec) * float64(spec.Replications); before > 0 && events > allEvents {
				return nil, errEnough
			}
		}
		return s.day(ctx, spec, proof.Name(planned), quiet)
	}
}

// conclude puts the plan that holds first, or finds out what would mend the best one.
func (s *session) conclude(ctx context.Context, p *planning, proofs []proof.Proof) error {
	plans := p.answer.Plans
	p.first = plans[0].Cost.Total()
	best := proof.Best(proofs)
	p.proofs = slices.Concat(proofs[best:best+1], proofs[:best], proofs[best+1:])
	for i := range p.proofs {
		plans[i] = p.proofs[i].Plan
	}
	p.catalogue.Conclude(&p.answer, p.question)
	if x := &p.proofs[0]; x.Failed != "" && !x.Set.Overloaded() {
		return s.findCure(ctx, p, x)
	}
	return nil
}

// findCure looks into the run that went worst for what would have helped, as `run` does.
func (s *session) findCure(ctx context.Context, p *planning, x *proof.Proof) error {
	spec, err := p.parse(&x.Plan)
	if err != nil || x.Set.Plane == "years" {
		return err
	}
	l := &looker{spec: spec, set: x.Set, run: runOptions{plane: x.Set.Plane}, from: &s.stock}
	if err := l.cause(ctx); err != nil && ctx.Err() == nil {
		return err
	}
	return nil
}

// cutShort is how a command ends whose proof was cut short: by an interrupt, or by --max-time.
func cutShort(ctx context.Context, known string) error {
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return ended(exitInconclusive)
	}
	return &codedError{exitInterrupted, errors.New("interrupted; " + known)}
}

// leaveOpen says which plans no day was simulated of.
func (p *planning) leaveOpen(ctx context.Context, plans []plan.Plan, o *planOptions) {
	var names []string
	for i := range plans {
		names = append(names, proof.Name(&plans[i]))
	}
	if len(names) == 0 {
		return
	}
	words, how := "not simulated", "--machines "+plans[0].Machine.Name+" proves that one"
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		words += fmt.Sprintf(" within %v", o.maxTime)
		how = fmt.Sprintf("--max-time %.0fm gives them longer", math.Ceil(10*o.maxTime.Minutes()))
	}
	p.open = words + ": " + strings.Join(names, ", ") + "; " + how
}

// day is what becomes of a plan in simulated days.
func (s *session) day(ctx context.Context, spec *scenario.Spec, name string, quiet bool) (*result.Set, error) {
	spec.Name = name
	watch := s.watch(spec, quiet)
	defer watch.end()
	options := s.modelOptions(&runOptions{plane: "auto", parallel: runtime.GOMAXPROCS(0)}, watch)
	options.Incidents = proofIncidents
	set, err := s.simulate(ctx, spec, options)
	if late := errors.Is(ctx.Err(), context.DeadlineExceeded) && set != nil && set.Replications > 0; err != nil && !late {
		return nil, err
	}
	objectives.Judge(set, spec) // where --max-time is over, by the runs that are done
	return set, nil
}

// parse is the planned scenario.
func (p *planning) parse(best *plan.Plan) (*scenario.Spec, error) {
	planned := text{name: "the planned scenario", source: []byte(p.scenario(best))}
	if p.file != nil {
		planned.name, planned.read = p.file.name, p.file.read
	}
	spec, problems := planned.parse()
	if len(problems) > 0 {
		return nil, &codedError{exitInvalid, errors.New(problems[0].Message)}
	}
	if plane, err := models.ChoosePlane(spec, "auto"); err == nil && plane == "batch" {
		spec.Replications = min(spec.Replications, max(1, int(proofEvents/batch.EstimateEvents(spec))))
	}
	return spec, nil
}

// proof sets what was planned beside what was simulated.
func (p *planning) proof() planPart {
	part := planPart{title: "in a simulated day"}
	if p.spec != nil && p.spec.Duration != 24*time.Hour {
		part.title = "in a simulation"
	}
	if len(p.proofs) > 0 {
		p.compare(&part)
	}
	if p.open != "" {
		part.say("%s", p.open)
	}
	return part
}

// compare has a column for each plan that was simulated, and says why those that fail do.
func (p *planning) compare(part *planPart) {
	part.rows = [][]string{{""}}
	row := func(name string, of func(*proof.Proof) string) {
		cells := []string{name}
		for i := range p.proofs {
			cells = append(cells, of(&p.proofs[i]))
		}
		part.rows = append(part.rows, cells)
	}
	for i := range p.proofs {
		x := &p.proofs[i]
		name := proof.Name(&x.Plan)
		part.rows[0] = append(part.rows[0], name)
		for _, why := range x.Before {
			part.say("%s; so there are more", why)
		}
		if x.Failed != "" && (i == 0 || !p.proofs[0].Stuck) { // else it is the same on other machines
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
	switch best := &p.proofs[0]; {
	case best.Failed == "" && best.Plan.Cost.Total() != p.first:
		part.say("so it is %s, for %s a month", clusterWords(&best.Plan), p.money(best.Plan.Cost.Total()))
	case best.Failed != "":
		part.cause(best.Set.Cause)
		if p.open == "" {
			part.say("so none of the plans above holds") // whose first line says that it carries the load
		}
	}
}

// measured are figures of the plans and of their days.
func (p *planning) measured(row func(string, func(*proof.Proof) string)) {
	d := p.highest()
	if p.file == nil && d.Survives != plan.Whole {
		row("network out, "+d.Survives.String(), func(x *proof.Proof) string { return wholePercent(x.PlannedOut(&d)) })
		row("  simulated", func(x *proof.Proof) string { return wholePercent(x.SimulatedOut(&d)) })
		row("replicas in sync again after", func(x *proof.Proof) string {
			b := x.Plan.Broker()
			return result.Quantity(d.Returning(&b, x.Plan.Brokers, d.Survives, plan.ZoneAway).Seconds(), "s")
		})
		row("  simulated", func(x *proof.Proof) string { return result.Quantity(x.LevelAgain(&d), "s") })
	}
	if p.file == nil && d.Groups > 0 {
		row("consumers caught up within", func(*proof.Proof) string { return result.Quantity(d.Level.Seconds(), "s") })
		row("  simulated", func(x *proof.Proof) string { return worst(x, "lag.drain", "value") })
	}
	if d.Groups > 0 {
		length := 24 * time.Hour
		if p.spec != nil {
			length = p.spec.Duration
		}
		row("consumers, a month", func(x *proof.Proof) string { return p.money(x.Plan.Cost.Of(plan.CostConsumers)) })
		row("  simulated", func(x *proof.Proof) string { return p.money(x.Consumers(p.catalogue.MemberHour(), length)) })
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
func (p *planning) judged(part *planPart, row func(string, func(*proof.Proof) string)) {
	all := p.proofs[0].Set.Objectives
	first := 0
	if p.file == nil {
		first = max(0, len(all)-len(p.must))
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
			part.say("%s: %s do not settle it; `kafkasim check %s` adds runs until they do", all[i].Expression, result.Counted(p.proofs[0].Set.Replications, "run"), result.Quoted(p.written))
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
