package audit

import (
	"cmp"
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/trials"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/bug"
	"github.com/kafkasim/kafkasim/sim/work"
)

// A Simulator runs a scenario. what describes the run for a progress display. It must be safe for concurrent use.
type Simulator func(ctx context.Context, what string, spec *scenario.Spec) (*result.Set, error)

// simulations shares results and a budget between the environments of an audit.
type simulations struct {
	simulate Simulator
	isBrief  bool             // leave out what only a full report shows
	runs     map[string][]run // by runsKey
	runner   trials.Runner
	spent    work.Units
}

func newSimulations(simulate Simulator, isBrief bool) *simulations {
	return &simulations{simulate: simulate, isBrief: isBrief, runs: map[string][]run{}}
}

func (s *simulations) newLaboratory(environment string, setup *Setup, r *Report) *laboratory {
	return &laboratory{environment: environment, setup: setup, report: r, sims: s}
}

// runAll simulates the runs that have no error yet, and charges them to the budget. Their logs were emptied to save
// time, although the audited cluster is not new. A panic becomes the error of its run.
func (s *simulations) runAll(ctx context.Context, runs []run) {
	var started []*run
	var batch []trials.Trial
	for i := range runs {
		r := &runs[i]
		if r.err != nil {
			continue
		}
		r.spec.Clusters[0].EstablishedProducers = true
		r.spec = r.spec.WithRuns(r.spec.Replications)
		simulate := func() (set *result.Set, err error) {
			err = bug.Catch(func() (err error) {
				set, err = s.simulate(ctx, r.what, r.spec)
				return err
			})
			return set, err
		}
		started = append(started, r)
		batch = append(batch, trials.Trial{Key: r.spec.ComputeHash(), Simulate: simulate})
	}
	for i, o := range s.runner.Run(batch...) {
		started[i].set = o.Set
		started[i].err = o.Err
		if o.Err == nil && !o.IsRepeated {
			s.spent += o.Set.Work.Total()
		}
	}
}

// complete adds what only simulations show to the reports of the production environments. Findings are tested in one
// order, so that the options change no result: those that a brief report shows, those that a patch may fix, and the
// rest. complete returns an error only if ctx is done.
func (s *simulations) complete(ctx context.Context, labs []*laboratory, isAccepted func(*Finding) bool) error {
	shown := map[wording]*Finding{} // the first finding of each group
	s.testFindings(ctx, labs, func(f *Finding) bool {
		if first := shown[f.cause()]; (first != nil && !first.hasNoGain) || f.DefaultEffect != "" || isAccepted(f) {
			return false
		}
		shown[f.cause()] = f
		return true
	})
	if !s.isBrief {
		s.testFindings(ctx, labs, func(f *Finding) bool { return f.mayBePatched() && !isAccepted(f) })
		s.testFindings(ctx, labs, func(*Finding) bool { return true })
	}
	isFailed := slices.ContainsFunc(labs, func(l *laboratory) bool {
		return slices.ContainsFunc(l.report.Findings, func(f Finding) bool {
			return f.Severity == Critical && !isAccepted(&f)
		})
	})
	defer func(onFindings work.Units) { s.spent = onFindings }(s.spent)
	s.spent = 0 // The ordinary failures can change the verdict, so they have a budget of their own.
	for i, l := range labs {
		r := l.report
		isOpen := !isFailed && r.Count(Critical)+len(r.Undecided) == 0 && s.spent < budget.Audit
		err := bug.Catch(func() error {
			if i == 0 || isOpen {
				l.runOrdinaryFailures(ctx, isOpen, i == 0 && !s.isBrief)
			}
			r.checkDiskSpace(l.setup)
			r.checkObjectStoreOutage(ctx, l.setup)
			return nil
		})
		if err != nil {
			r.addUnsimulated("The ordinary failures", summarize(err))
		}
	}
	return ctx.Err()
}

// testFindings tests the selected findings of all environments, worst first, while the budget lasts.
func (s *simulations) testFindings(ctx context.Context, labs []*laboratory, isSelected func(*Finding) bool) {
	type task struct {
		*laboratory
		finding *Finding
	}
	var tasks []task
	for _, l := range labs {
		for i := range l.report.Findings {
			if f := &l.report.Findings[i]; f.experiment != nil && f.untested == nil && f.Environment == l.environment {
				tasks = append(tasks, task{l, f})
			}
		}
	}
	slices.SortStableFunc(tasks, func(a, b task) int {
		return cmp.Compare(a.finding.Severity.rank(), b.finding.Severity.rank())
	})
	for _, t := range tasks {
		switch {
		case !isSelected(t.finding):
		case (s.spent >= budget.Audit || ctx.Err() != nil) && s.runs[t.runsKey(t.finding.experiment)] == nil:
			t.finding.addResult(testResult{
				evidence: "This was not simulated, because other findings have used up the audit's time.",
				effect:   untestedFix,
			})
		default:
			t.test(ctx, t.finding)
		}
	}
}
