package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/plan/proof"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/replay"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// proofIncidents are simulated for each price: three plans are to be proven in a minute.
const proofIncidents = 12

// prove runs the best plans through a day. One that fails is replaced by a larger one; the
// first that holds comes first. end is how the command ends when all is written: an interrupt, or the end of
// --max-time, leaves what is known by then.
func (s *session) prove(ctx context.Context, p *planning, o *planOptions) (end, err error) {
	if p.NotSimulated = p.WhyNotSimulable(); p.NotSimulated != "" {
		return ended(exitInconclusive), s.answerAsText(o, p.ProofText(s.width()))
	}
	proofs, err := p.Prove(func(spec *scenario.Spec) (*result.Set, error) { return s.day(ctx, spec, o.quiet) })
	if err != nil && ctx.Err() == nil {
		return nil, err
	}
	if err != nil {
		end = cutShort(ctx, fmt.Sprintf("%d of the %d plans are proven", len(proofs), len(p.Answer.Plans)))
	}
	p.leaveOpen(ctx, p.Answer.Plans[len(proofs):], o)
	if len(proofs) > 0 {
		if exitCode(end) == exitInconclusive {
			end = nil // of the best one it is known
		}
		if err := s.conclude(ctx, p, proofs); err != nil {
			return nil, err
		}
		if p.Proofs[0].Failed != "" {
			end = cmp.Or(end, ended(exitFailed))
		}
	}
	return end, s.answerAsText(o, p.ProofText(s.width()))
}

// conclude puts the plan that holds first, or finds out what would mend the best one.
func (s *session) conclude(ctx context.Context, p *planning, proofs []proof.Proof) error {
	p.Conclude(proofs)
	if x := &p.Proofs[0]; x.Failed != "" && !x.Set.Overloaded() {
		return s.findCure(ctx, p, x)
	}
	return nil
}

// findCure looks into the run that went worst for what would have helped, as `run` does.
func (s *session) findCure(ctx context.Context, p *planning, x *proof.Proof) error {
	spec, err := p.SpecOf(&x.Plan)
	if err != nil || x.Set.Plane == "years" {
		return err
	}
	replayer := replay.Replayer{Spec: spec, Set: x.Set, Plane: x.Set.Plane, Cache: &s.stock}
	if err := replayer.FindCause(ctx); err != nil && ctx.Err() == nil {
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
	p.NotSimulated = words + ": " + strings.Join(names, ", ") + "; " + how
}

// day simulates a planned scenario. If --max-time ends first, the verdicts are those of the finished runs.
func (s *session) day(ctx context.Context, spec *scenario.Spec, quiet bool) (*result.Set, error) {
	set, err := s.evaluate(ctx, spec, kafkasim.Options{}, s.watch(spec, quiet), func(o *models.Options) { o.Incidents = proofIncidents })
	if late := errors.Is(ctx.Err(), context.DeadlineExceeded) && set != nil && set.Replications > 0; err != nil && !late {
		return nil, err
	}
	return set, nil
}

// parsePlanned parses a planned scenario as if it were in the file that the load comes from.
func (p *planning) parsePlanned(source []byte) (*scenario.Spec, error) {
	planned := text{name: "the planned scenario", source: source}
	if p.file != nil {
		planned.name, planned.read = p.file.name, p.file.read
	}
	spec, problems := planned.parse()
	if len(problems) > 0 {
		return nil, &codedError{exitInvalid, errors.New(problems[0].Message)}
	}
	return spec, nil
}
