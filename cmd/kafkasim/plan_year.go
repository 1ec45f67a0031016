package main

import (
	"context"
	"math"
	"runtime"
	"slices"

	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// aboutYears are the objectives of a scenario that no day can prove: how rare losses are.
func aboutYears(spec *scenario.Spec) []scenario.Objective {
	return slices.DeleteFunc(slices.Clone(spec.Objectives), func(o scenario.Objective) bool { return !plan.AboutYears(o.Metric) })
}

// asksForYears says whether objectives ask for what no day can prove.
func (p *planning) asksForYears() bool {
	spec, err := p.parse(&p.answer.Plans[0])
	return err == nil && len(aboutYears(spec)) > 0
}

// proveYear sums up a year of the best plan, where objectives ask how rare losses are and the plan has held so
// far. Else, or where an interrupt comes first, it says what would prove them. Some objective failing ends the
// command as it does in run.
func (s *session) proveYear(ctx context.Context, p *planning, o *planOptions, before error) (end, err error) {
	spec, err := p.parse(&p.answer.Plans[0])
	if err != nil { // prove has said so
		return before, nil
	}
	asked := aboutYears(spec)
	if len(asked) == 0 {
		return before, nil
	}
	end = before
	if len(p.proofs) > 0 && p.proofs[0].Set.Plane == "years" { // its proof was that of years already
		p.year = slices.DeleteFunc(slices.Clone(p.proofs[0].Set.Objectives), func(o result.ObjectiveResult) bool { return !plan.AboutYears(o.Metric) })
	} else if !o.noProof && before == nil {
		year := spec.OverYears(1)
		year.Objectives = asked
		year.Name = "a year of " + clusterWords(&p.answer.Plans[0])
		watch := s.watch(year, o.quiet)
		set, err := s.simulate(ctx, year, s.modelOptions(&runOptions{plane: "years", parallel: runtime.GOMAXPROCS(0)}, watch))
		watch.end()
		switch {
		case ctx.Err() != nil:
			end = cutShort(ctx, "the year is not summed up")
		case err != nil:
			return nil, err
		default:
			objectives.Judge(set, year)
			p.year = set.Objectives
			if slices.ContainsFunc(p.year, func(o result.ObjectiveResult) bool { return o.Verdict == result.Fail }) {
				end = ended(exitFailed)
			}
		}
	}
	p.unproven = asked
	return end, s.answerAsText(o, planText("", []planPart{p.yearPart()}, s.width()))
}

// yearPart is what became of the objectives in a year, or how to prove them.
func (p *planning) yearPart() planPart {
	part := planPart{title: "in a year of failures"}
	for i := range p.year {
		o := &p.year[i]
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
	if len(p.year) > 0 {
		return part
	}
	for i := range p.unproven {
		part.say("%s: not proven; `kafkasim run %s --years 1` proves it, in some minutes", p.unproven[i].Expression, result.Quoted(p.written))
	}
	if len(p.unproven) > 0 && p.written == notWritten {
		part.say("--write %s writes the plan as that file", notWritten)
	}
	return part
}

// notWritten stands for the file that a plan could be written to.
const notWritten = "FILE"

// yearJSON are the objectives of a year for programs.
func (p *planning) yearJSON() []jsonObjective {
	var all []jsonObjective
	for i := range p.year {
		o := &p.year[i]
		all = append(all, jsonObjective{o.Expression, o.Verdict.String(), result.Figure(o.Observed), [2]result.Figure{result.Figure(o.CI95.Low), result.Figure(o.CI95.High)}})
	}
	return all
}

type jsonObjective struct {
	Expression string           `json:"expression"`
	Verdict    string           `json:"verdict"`
	Observed   result.Figure    `json:"observed"`
	CI95       [2]result.Figure `json:"ci95"`
}
