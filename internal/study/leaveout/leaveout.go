// Package leaveout finds the faults that matter to a figure, by repeating the explained run without them.
//
// A fault matters if it is enough to cause the problem alone, or if removing it clearly improves the figure.
// Removing any fault can shift other random draws, and the explained run was chosen for its problem, so it
// tends to improve by chance. An improvement therefore has to recur in further runs, unless no other fault
// can be the cause.
package leaveout

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/stats"
)

const (
	// budgetShare is the part of the budget for which the tests are planned. The runs that resolve an ambiguous
	// outcome may go up to maxBudgetShare. The rest is reserved for the search for a fix.
	budgetShare, maxBudgetShare = 0.4, 0.7
	// maxTestedFaults is the number of faults near the problem that are left out one at a time.
	maxTestedFaults = 6
	// clearImprovement is the fraction of a figure that removing a fault must save.
	clearImprovement = 0.2
	// minProblemShare is the fraction of the figure from which a rerun still has the problem, if no objective
	// defines that.
	minProblemShare = 0.5
	// confirmationRuns is the number of further runs in which an improvement has to recur.
	confirmationRuns = 3
)

// A Finding holds the values for the fields of result.Cause with the same names.
type Finding struct {
	Run     int // 0 if no run was repeated
	Faults  []int
	Without *result.FiguresWithoutFaults
}

// A study repeats runs of one scenario without some entries of its faults list. Entries are numbered from 0.
type study struct {
	rerunner *rerun.Rerunner
	spec     *scenario.Spec
	set      *result.Set
	subject  *result.Subject
	entries  [][]int
	rackNoun string
	// The parts of the budget that the study may use; see budgetShare.
	plannedShare, maxShare float64

	measure  rerun.Measure
	limit    rerun.Limit // the failed objective, for the subject's own group or topic
	hasLimit bool
	results  map[string]*result.Set // by trial.key; nil if the simulation failed
	// isIncomplete is true if a trial has failed, or did not fit into the budget.
	isIncomplete bool
}

// A trial is a run without the given entries, which are sorted.
type trial struct {
	run     int
	leftOut []int
}

func (t trial) key() string { return fmt.Sprint(t.run, t.leftOut) }

// Find tests which faults matter to a subject. The Finding is empty if the budget allows no test.
func Find(
	ctx context.Context, rerunner *rerun.Rerunner, spec *scenario.Spec, set *result.Set, subject *result.Subject,
) (Finding, error) {
	return newStudy(rerunner, spec, set, subject).run(ctx)
}

// FindForOther is Find for a further objective, once the search for fixes has ended. It may use the
// rest of the budget. If the objective also fails in firstRun, which Find has tested, it tests that
// run, whose results the rerunner has kept.
func FindForOther(
	ctx context.Context,
	rerunner *rerun.Rerunner,
	spec *scenario.Spec,
	set *result.Set,
	subject *result.Subject,
	firstRun int,
) (Finding, error) {
	moved := *subject
	moved.Run = firstRun
	s := newStudy(rerunner, spec, set, &moved)
	if !s.hasLimit {
		s = newStudy(rerunner, spec, set, subject)
	}

	s.plannedShare = 1
	s.maxShare = 1
	return s.run(ctx)
}

func newStudy(rerunner *rerun.Rerunner, spec *scenario.Spec, set *result.Set, subject *result.Subject) *study {
	s := &study{
		rerunner: rerunner, spec: spec, set: set, subject: subject, entries: rerun.FaultEntries(spec),
		plannedShare: budgetShare, maxShare: maxBudgetShare, rackNoun: set.About.RackNoun(),
		measure: rerun.MeasureOf(subject.Metric, subject.Statistic), results: map[string]*result.Set{},
	}
	s.limit, s.hasLimit = rerun.FailedLimit(spec, subject)
	if s.hasLimit {
		s.limit = s.limit.NarrowedTo(subject.Metric, set)
		s.hasLimit = s.limit.Shortfall(rerun.Run{Set: set, Index: subject.Run - 1}) > s.limit.Bound
	}
	return s
}

func (s *study) run(ctx context.Context) (Finding, error) {
	if len(s.entries) == 0 {
		return Finding{Faults: []int{}}, nil
	}
	if !(s.severityOf(s.explained(nil)) > 0) {
		return Finding{}, nil
	}
	if err := s.rerunner.Start(ctx, s.subject.Run-1); err != nil {
		return Finding{}, err
	}
	return s.find(ctx), ctx.Err()
}

func (s *study) find(ctx context.Context) Finding {
	withoutAny := s.explained(s.allExcept())
	affordable := s.rerunner.AffordableRuns(s.plannedShare)
	if _, isKept := s.runOf(withoutAny); !isKept && affordable < min(len(s.entries), 2) {
		return Finding{}
	}

	var tested []int
	if len(s.entries) > 1 {
		tested = s.entriesNearProblem(min(maxTestedFaults, max(2, affordable/2, s.countKeptTests())))
	}
	trials := []trial{withoutAny}
	for _, e := range tested {
		trials = append(trials, s.explained([]int{e}))
	}
	if !s.simulate(ctx, trials...) {
		return Finding{}
	}

	finding := Finding{Run: s.subject.Run, Faults: []int{}}
	switch {
	case s.hasProblem(withoutAny):
	case len(s.entries) == 1:
		finding.Faults = []int{1}
	default:
		finding.Faults = s.numbersOfFaultsThatMatter(ctx, tested)
	}
	if len(finding.Faults) > 0 && !s.isClearlyBetter(withoutAny, s.explained(nil)) {
		finding.Faults = s.withoutUnrelated(finding.Faults)
	}

	finding.Without = &result.FiguresWithoutFaults{
		Statistic:  s.measure.StatisticName(),
		WithAll:    result.Figure(s.subjectValueIn(s.explained(nil))),
		WithoutAny: result.Figure(s.subjectValueIn(withoutAny)),
	}
	if len(tested) > 0 {
		finding.Without.Untested = len(s.entries) - len(tested)
	}
	for _, e := range tested {
		finding.Without.Faults = append(finding.Without.Faults, result.LeftOutFault{
			Number:         e + 1,
			Name:           s.nameOf(e),
			StrandsSubject: s.strandsSubject(s.explained([]int{e})),
			Without:        result.Figure(s.subjectValueIn(s.explained([]int{e}))),
			Alone:          result.Figure(s.subjectValueIn(s.explained(s.allExcept(e)))),
		})
	}
	return finding
}

// countKeptTests returns the number of entries without which the explained run has already been repeated.
func (s *study) countKeptTests() int {
	return stats.CountFunc(s.allExcept(), func(e int) bool {
		_, isKept := s.runOf(s.explained([]int{e}))
		return isKept
	})
}

// withoutUnrelated returns the numbers of the faults that hit something that the subject uses, or nil. If a figure
// is close to its limit, removing any other fault can meet the objective by chance.
func (s *study) withoutUnrelated(numbers []int) []int {
	return lists.Filter(numbers, func(number int) bool { return !s.hitsOnlyOtherClients(number - 1) })
}

// numbersOfFaultsThatMatter is for a problem that does not occur without faults. It returns nil if none of the
// tested faults explains it, because an empty list would state that no fault does.
func (s *study) numbersOfFaultsThatMatter(ctx context.Context, tested []int) (numbers []int) {
	helping := slices.DeleteFunc(slices.Clone(tested), func(e int) bool {
		return !s.isClearlyBetter(s.explained([]int{e}), s.explained(nil))
	})

	// If the other faults cause no problem together, none of them does alone.
	candidates := tested
	if rest := s.explained(helping); s.simulate(ctx, rest) && !s.hasProblem(rest) {
		candidates = helping
	}
	if len(candidates) == 1 {
		return []int{candidates[0] + 1}
	}

	alone := lists.Map(candidates, func(e int) trial { return s.explained(s.allExcept(e)) })
	s.simulate(ctx, alone...)
	for i, e := range candidates {
		if s.hasProblem(alone[i]) || (slices.Contains(helping, e) && s.doesImprovementRecur(ctx, e)) {
			numbers = append(numbers, e+1)
		}
	}

	if numbers == nil && len(tested) == len(s.entries) {
		numbers = s.numbersOfSufficientSets(ctx)
		if s.isIncomplete {
			return nil // An untested fault would look necessary.
		}
	}
	return numbers
}

// numbersOfSufficientSets is for a problem that needs several faults, but no particular one, such as any two of
// three. It finds faults that cause it together, and of which none can be left out. It returns these, and each
// fault that can replace one of them.
func (s *study) numbersOfSufficientSets(ctx context.Context) (numbers []int) {
	sufficient := s.allExcept()
	isEnough := func(removed int, added ...int) bool {
		kept := slices.DeleteFunc(slices.Concat(sufficient, added), func(e int) bool { return e == removed })
		t := s.explained(s.allExcept(kept...))
		return s.simulate(ctx, t) && s.hasProblem(t)
	}

	for e := range s.entries {
		if isEnough(e) {
			sufficient = slices.DeleteFunc(sufficient, func(other int) bool { return other == e })
		}
	}

	for e := range s.entries {
		isReplaceable := func(member int) bool { return isEnough(member, e) }
		if !s.hitsOnlyOtherClients(e) &&
			(slices.Contains(sufficient, e) || slices.ContainsFunc(sufficient, isReplaceable)) {
			numbers = append(numbers, e+1)
		}
	}
	return numbers
}

// doesImprovementRecur reports whether leaving out an entry also helps in each further run that has the
// problem. If there is none, the result depends on whether the fault hits anything that the subject uses.
func (s *study) doesImprovementRecur(ctx context.Context, entry int) bool {
	var with, without []trial
	for i := range min(confirmationRuns, s.rerunner.AffordableRuns(s.plannedShare)/2) {
		run := (s.subject.Run + i) % max(s.set.Replications, confirmationRuns+1)
		with = append(with, trial{run, nil})
		without = append(without, trial{run, []int{entry}})
	}
	s.simulate(ctx, slices.Concat(with, without)...)

	recurrences := 0
	for i := range with {
		if !s.hasProblem(with[i]) {
			continue
		}
		if !s.isClearlyBetter(without[i], with[i]) {
			return false
		}
		recurrences++
	}
	return recurrences == confirmationRuns || !s.hitsOnlyOtherClients(entry)
}

func (s *study) explained(leftOut []int) trial { return trial{s.subject.Run - 1, leftOut} }

func (s *study) allExcept(kept ...int) (entries []int) {
	for e := range s.entries {
		if !slices.Contains(kept, e) {
			entries = append(entries, e)
		}
	}
	return entries
}

// simulate runs the trials that have no result yet, and reports whether all of them have one now.
func (s *study) simulate(ctx context.Context, trials ...trial) bool {
	var keys []string
	var jobs []rerun.Job
	for _, t := range trials {
		if _, isKnown := s.runOf(t); isKnown {
			continue
		}
		keys = append(keys, t.key())
		jobs = append(jobs, *s.jobOf(t))
	}

	sets := s.rerunner.Run(ctx, jobs[:min(len(jobs), s.rerunner.AffordableRuns(s.maxShare))])
	for i, set := range sets {
		s.results[keys[i]] = set
	}

	isComplete := len(sets) == len(jobs) && !slices.Contains(sets, nil)
	s.isIncomplete = s.isIncomplete || !isComplete
	return isComplete
}

func (s *study) jobOf(t trial) *rerun.Job {
	job := &rerun.Job{Run: t.run}
	for _, e := range t.leftOut {
		job.LeftOut = append(job.LeftOut, s.entries[e]...)
	}
	return job
}

func (s *study) runOf(t trial) (run rerun.Run, isKnown bool) {
	if len(t.leftOut) == 0 && t.run < s.set.Replications {
		return rerun.Run{Set: s.set, Index: t.run}, true
	}
	set := cmp.Or(s.results[t.key()], s.rerunner.Kept(s.jobOf(t)))
	return rerun.Run{Set: set}, set != nil
}

// strandsSubject reports whether only a trial leaves the group whose lag is explained in a lost
// cluster. Its measured lag then ends with that cluster, which is no improvement.
func (s *study) strandsSubject(t trial) bool {
	name, _ := result.LabelValue(s.subject.Metric, "group")
	isSubject := func(g scenario.StrandedGroup) bool { return g.Name == name }
	run, isKnown := s.runOf(t)
	return isKnown && strings.HasPrefix(s.subject.Metric, "lag.") &&
		slices.ContainsFunc(run.Set.About.StrandedGroups, isSubject) &&
		!slices.ContainsFunc(s.set.About.StrandedGroups, isSubject)
}

// subjectValueIn returns the subject's figure in a trial, or NaN if the trial has no result or strands the subject.
func (s *study) subjectValueIn(t trial) float64 {
	if run, isKnown := s.runOf(t); isKnown && !s.strandsSubject(t) {
		return s.measure.InOrZero(run)
	}
	return math.NaN()
}

func (s *study) hasProblem(t trial) bool {
	if run, isKnown := s.runOf(t); isKnown && s.hasLimit && !s.strandsSubject(t) {
		return s.limit.Shortfall(run) > s.limit.Bound
	}
	return s.severityOf(t) >= minProblemShare*s.severityOf(s.explained(nil))
}

func (s *study) isClearlyBetter(t, than trial) bool {
	severity := s.severityOf(t)
	other := s.severityOf(than)
	return severity < other && severity <= (1-clearImprovement)*other
}

// severityOf is like subjectValueIn, but on a scale on which less is better, even if the objective demands more.
func (s *study) severityOf(t trial) float64 {
	if s.strandsSubject(t) {
		return math.Inf(1)
	}
	if run, isKnown := s.runOf(t); isKnown && s.hasLimit && s.limit.Name() == s.measure.Name() {
		if shortfall := s.limit.Shortfall(run); !math.IsNaN(shortfall) {
			return shortfall
		}
	}
	return s.subjectValueIn(t)
}

// entriesNearProblem returns up to n entries in file order: those whose faults are nearest to the explained
// wait, or to the first loss.
func (s *study) entriesNearProblem(n int) []int {
	from, to := 0.0, s.spec.Duration.Seconds()
	if w := s.subject.Wait; w != nil {
		from, to = w.At-w.Seconds, w.At
	} else if len(s.subject.Ways) > 0 {
		first := s.subject.Ways[0].First.Seconds()
		from, to = first, first+1 // A lost record may have been sent shortly before its fault.
	}

	distance := func(e int) float64 {
		f := &s.spec.Faults[s.entries[e][0]]
		switch start := f.At.Seconds(); {
		case f.Process != nil:
			return 0
		case start > to: // It cannot have caused this occurrence of the problem.
			return s.spec.Duration.Seconds() + start - to
		default:
			return max(0, from-start-f.Duration.Seconds())
		}
	}
	start := func(e int) float64 { return math.Abs(s.spec.Faults[s.entries[e][0]].At.Seconds() - from) }

	entries := s.allExcept()
	slices.SortStableFunc(entries, func(a, b int) int {
		return cmp.Or(cmp.Compare(distance(a), distance(b)), cmp.Compare(start(a), start(b)))
	})
	return slices.Sorted(slices.Values(entries[:min(n, len(entries))]))
}
