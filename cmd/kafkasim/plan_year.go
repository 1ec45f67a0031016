package main

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/capacity"
)

// proveYear sums up a year of the best plan, where objectives ask how rare losses are and the plan has held so
// far. Else, or where an interrupt comes first, it says what would prove them. Some objective failing ends the
// command as it does in run.
func (s *session) proveYear(ctx context.Context, p *planning, o *planOptions, before error) (end, err error) {
	spec, err := p.SpecOf(&p.Answer.Plans[0])
	if err != nil { // prove has said so
		return before, nil
	}
	asked := capacity.AboutYears(spec)
	if len(asked) == 0 {
		return before, nil
	}
	end = before
	if len(p.Proofs) > 0 && p.Proofs[0].Set.Plane == "years" { // its proof was that of years already
		p.YearVerdicts = slices.DeleteFunc(slices.Clone(p.Proofs[0].Set.Objectives), func(o result.ObjectiveResult) bool { return !plan.AboutYears(o.Metric) })
	} else if !o.noProof && before == nil {
		year := p.YearOf(spec)
		set, err := s.evaluate(ctx, year, kafkasim.Options{Plane: "years"}, s.watch(year, o.quiet), nil)
		switch {
		case ctx.Err() != nil:
			end = cutShort(ctx, "the year is not summed up")
		case err != nil:
			return nil, err
		default:
			p.YearVerdicts = set.Objectives
			if slices.ContainsFunc(p.YearVerdicts, func(o result.ObjectiveResult) bool { return o.Verdict == result.Fail }) {
				end = ended(exitFailed)
			}
		}
	}
	p.YearObjectives = asked
	return end, s.answerAsText(o, p.YearText(s.width()))
}
