package tune

import (
	"cmp"
	"context"
	"slices"
	"sort"

	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/work"
)

const (
	// The exploration has at least this budget, which takes about half of the 30 CPU seconds that a search should take.
	// The steps of a lagging group are faster than their work suggests, so each run is also charged a fixed amount.
	minBudget  = 35 * work.PerCPUSecond
	workPerRun = work.PerCPUSecond / 10

	startingCount  = 10 // settings of each kind before the first generation
	generationSize = 4  // settings that are simulated at once, on any number of cores
	screeningRuns  = 8  // that a setting must pass before it is judged

	// nearlyEqual is the ratio of two costs up to which the setting with fewer rebalances is better.
	nearlyEqual = 1.02
)

// A search looks for the cheapest setting of each kind. Lag jumps with the partitions per consumer, and an autoscaler can
// oscillate, so it uses no gradient. It mutates the best settings so far, like a (μ+λ) evolution strategy (Beyer and
// Schwefel, "Evolution strategies", Natural Computing 1, 2002). Only the leading setting gets further runs.
type search struct {
	*space
	options   study.Options  // for judging the whole scenario
	checks    study.Options  // for judging a setting with more traffic and with other seeds
	model     models.Options // for single runs
	todaysSet *result.Set
	limits    []rerun.Limit
	random    rng.Stream

	kinds     []*kind
	trials    []*trial // in the order of their first runs
	bySetting map[setting]*trial
	caution

	budget, spent work.Units
	meter         work.Meter
	err           error // of a simulation; it ends the search
}

func (s *search) usedShare() float64 { return float64(s.spent) / float64(s.budget) }

// passes reports whether a trial may be recommended. Rejections of other settings do not count against today's.
func (s *search) passes(t *trial) bool {
	isCautious := t.usage() <= s.allowedUsage && t.hours >= s.leastHours[t.kind]
	return t.isConfirmed || (t.objection == "" && (isCautious || (t.setting == s.today && t.usage() <= 1)))
}

// merit is the cost of a trial, with a penalty for missing an objective. The penalty is mild, because the cheapest
// setting that passes is next to some that fail.
func (s *search) merit(t *trial) float64 {
	const penalty, perExcess = 1.03, 0.2
	if s.passes(t) {
		return t.hours
	}
	return t.hours * (penalty + float64(perExcess*max(0, t.usage()/s.allowedUsage-1)))
}

func (s *search) trialsOf(k *kind) []*trial {
	return lists.Filter(s.trials, func(t *trial) bool { return t.kind == k })
}

// ranked returns the trials of a kind, with the lowest merit first.
func (s *search) ranked(k *kind) []*trial {
	all := s.trialsOf(k)
	slices.SortStableFunc(all, func(a, b *trial) int { return cmp.Compare(s.merit(a), s.merit(b)) })
	return all
}

// choose returns the passing trial with the fewest rebalances among the cheapest, or nil. Today's setting comes first
// among those, because a change would gain next to nothing.
func (s *search) choose(trials []*trial) *trial {
	trials = lists.Filter(trials, s.passes)
	if len(trials) == 0 {
		return nil
	}

	least := slices.Min(lists.Map(trials, func(t *trial) float64 { return t.hours }))
	cheapest := lists.Filter(trials, func(t *trial) bool { return t.hours <= least*nearlyEqual })
	if today := s.bySetting[s.today]; slices.Contains(cheapest, today) {
		return today
	}
	if safer := lists.Filter(cheapest, func(t *trial) bool { return !t.kind.assumesCPUTime() }); len(safer) > 0 {
		cheapest = safer
	}
	return slices.MinFunc(cheapest, func(a, b *trial) int {
		return cmp.Or(cmp.Compare(a.rebalances, b.rebalances), cmp.Compare(a.hours, b.hours))
	})
}

// screen returns the best of some trials that passes a number of runs, or nil.
func (s *search) screen(ctx context.Context, trials []*trial, runs int) *trial {
	for {
		best := s.choose(trials)
		if best == nil || best.runCount() >= runs || s.err != nil {
			return best
		}
		s.addRun(ctx, best)
	}
}

// explore fills s.kinds and s.trials.
func (s *search) explore(ctx context.Context) {
	s.try(ctx, s.today)
	needed := s.findFixedSize(ctx)
	autoscaled := s.autoscaledKinds(needed, s.allowedDelay())
	s.kinds = slices.Concat(autoscaled, s.kinds)

	// Rate and CPU usage are nearly proportional, so the later of those kinds only repeats the best of the earlier.
	var twin *kind
	onLoad := lists.Filter(autoscaled, func(k *kind) bool { return !k.scalesOnLag() && len(k.ladders[target]) > 0 })
	if len(onLoad) > 1 {
		twin = onLoad[len(onLoad)-1]
	}
	open := lists.Filter(s.kinds, func(k *kind) bool { return k != twin })
	for _, k := range open {
		s.screen(ctx, s.try(ctx, startingSettings(k)...), 2)
	}

	const shareBeforeSweep = 0.7 // The rest of the budget refines what the sweep finds.
	s.evolve(ctx, open, shareBeforeSweep)
	for _, k := range open {
		if k.autoscaler != fixed && s.isContender(k) {
			s.sweep(ctx, k)
		}
	}
	s.evolve(ctx, open, 1)

	if twin != nil {
		s.try(ctx, s.translate(onLoad[0], twin)...)
	}
}

// evolve breeds the settings of some kinds until they have converged, or a share of the budget is used.
func (s *search) evolve(ctx context.Context, open []*kind, share float64) {
	for len(open) > 0 && s.usedShare() < share && s.err == nil {
		k := slices.MinFunc(open, func(a, b *kind) int { return cmp.Compare(s.priority(a), s.priority(b)) })
		if s.hasConverged(k) || !s.breed(ctx, k) {
			open = lists.Filter(open, func(other *kind) bool { return other != k })
		}
		s.screen(ctx, s.trialsOf(k), 2+int(s.usedShare()*screeningRuns/2))
	}
}

// isContender reports whether a kind has a passing setting that a sweep could make the cheapest.
func (s *search) isContender(k *kind) bool {
	const maxGain = 1.3 // a judgement call
	own := s.choose(s.trialsOf(k))
	return own != nil && own.hours <= maxGain*s.choose(s.trials).hours
}

// sweep bisects each ladder of a kind's best setting for the last value towards fewer pods that passes. The short steps
// of mutations stall where the cost is flat or rugged over a wide range, as it is below a suitable lag threshold.
func (s *search) sweep(ctx context.Context, k *kind) {
	for _, i := range []int{window, target, maximum, minimum} {
		best := s.screen(ctx, s.trialsOf(k), 2)
		if best == nil {
			return
		}

		ladder := k.ladders[i]
		direction := -1
		if i == target {
			direction = 1
		}
		rungs := stats.CountFunc(ladder, func(v float64) bool { return cmp.Compare(v, best.values[i]) == direction })

		// Fewer pods can cost more, if the autoscaler starts to oscillate.
		isNoWorse := func(t *trial) bool { return t.hours <= best.hours*nearlyEqual && s.passes(t) }
		sort.Search(rungs, func(n int) bool {
			x := best.moved(i, direction*(n+1))
			return x.values[minimum] > x.values[maximum] || !slices.ContainsFunc(s.try(ctx, x), isNoWorse)
		})
	}
}

// allowedDelay returns the tightest limit in seconds, or else a lag that few consumers would be allowed.
func (s *search) allowedDelay() float64 {
	seconds := 3600.0
	for _, limit := range s.limits {
		if limit.Definition().Unit == "s" && isOnDelay(limit) {
			seconds = min(seconds, limit.Bound)
		}
	}
	return max(1, seconds)
}

// findFixedSize adds the kind without scaling, and returns its smallest size that passes, or else its best.
func (s *search) findFixedSize(ctx context.Context) int {
	k := s.today.kind
	if k.autoscaler != fixed {
		k = &kind{autoscaler: fixed}
	}
	most := s.mostPods()
	k.ladders[minimum] = integers(1, most)
	s.kinds = []*kind{k}

	passesWith := func(pods int) bool {
		x := setting{k, s.today.values}
		x.values[minimum] = float64(pods)
		x.values[maximum] = float64(pods)
		t := s.screen(ctx, s.try(ctx, x), 2)
		return t != nil && s.keepsUp(ctx, t)
	}
	if pods := 1 + sort.Search(most, func(i int) bool { return passesWith(i + 1) }); pods <= most {
		return pods
	}

	// A large group can also fail, because its restarts and rebalances take longer.
	for pods := most / 3; pods > 0 && !passesWith(pods); {
		pods = pods * 2 / 3
	}
	if best := s.closest(s.trialsOf(k)); best != nil {
		return int(best.values[minimum])
	}
	return most
}

// closest returns the trial that is furthest within the limits or least beyond them, or nil if there is none. Of nearly
// equal ones, it returns the cheapest.
func (s *search) closest(trials []*trial) *trial {
	if len(trials) == 0 {
		return nil
	}
	least := slices.Min(lists.Map(trials, (*trial).usage))
	nearest := lists.Filter(trials, func(t *trial) bool { return t.usage() <= least*nearlyEqual })
	return slices.MinFunc(nearest, func(a, b *trial) int { return cmp.Compare(a.hours, b.hours) })
}

// startingSettings returns settings that are spread evenly over the ladders of a kind. They are the first points of a
// Halton sequence (Halton, Numerische Mathematik 2, 1960).
func startingSettings(k *kind) (all []setting) {
	bases := [parameterCount]int{minimum: 3, maximum: 7, target: 2, window: 5, even: 11}
	for n := 1; n <= startingCount && k.autoscaler != fixed; n++ {
		x := setting{kind: k}
		for i, ladder := range k.ladders {
			position := 0.0
			for rest, weight := n, 1.0; rest > 0; rest /= bases[i] {
				weight /= float64(bases[i])
				position += float64(weight * float64(rest%bases[i]))
			}
			if len(ladder) > 0 {
				x.values[i] = ladder[int(position*float64(len(ladder)))]
			}
		}
		all = append(all, x)
	}
	return all
}

// prospect returns the cost that some trials of a kind suggest it can reach. That is between their best merit and their
// cheapest pass, because a near miss may have no pass beside it.
func (s *search) prospect(trials []*trial) float64 {
	const costWithoutPass = 2
	if len(trials) == 0 {
		return 0
	}

	merit := slices.Min(lists.Map(trials, s.merit))
	cost := costWithoutPass * merit
	if best := s.choose(trials); best != nil {
		cost = min(cost, best.hours)
	}
	return (merit + cost) / 2
}

// priority is lowest for the kind that gets the next generation. The work spent on a kind counts like a higher cost, so
// the leading kind gets most of the budget, but not all.
func (s *search) priority(k *kind) float64 {
	const weightOfWork = 0.6
	all := s.trialsOf(k)
	spent := lists.Sum(all, func(t *trial) float64 { return float64(t.work) })
	return s.prospect(all) * (1 + weightOfWork*spent/float64(s.budget))
}

// hasConverged reports whether the last generations of a kind have gained less than 1 %. A kind that scales on its load
// has a smoother cost, so it gets fewer while another kind is cheaper.
func (s *search) hasConverged(k *kind) bool {
	const gain = 1.01
	recent := 8 * generationSize
	if best := s.choose(s.trials); best != nil && best.kind != k && !k.scalesOnLag() {
		recent = 3 * generationSize
	}

	all := s.trialsOf(k)
	return len(all) > startingCount+recent && s.prospect(all[:len(all)-recent]) < gain*s.prospect(all)
}

// breed tries mutations of the best settings of a kind. It reports whether it found any that are new.
func (s *search) breed(ctx context.Context, k *kind) bool {
	const attempts, meanRank = 200, 1.5
	parents := s.ranked(k)
	var children []setting
	for i := 0; i < attempts && len(children) < generationSize && len(parents) > 0; i++ {
		parent := parents[min(len(parents)-1, int(meanRank*s.random.Exp()))]
		if x, isPromising := s.mutate(parent); isPromising && s.bySetting[x] == nil {
			children = lists.AppendNew(children, x)
		}
	}
	s.try(ctx, children...)
	return len(children) > 0
}

// mutate moves some values of a trial along their ladders. A mutation is promising if it takes pods from a trial that
// passes, or gives pods to one that fails. A higher minimum or a longer window may also end a costly oscillation.
func (s *search) mutate(parent *trial) (x setting, isPromising bool) {
	const chance, meanStep = 0.4, 0.08 // The step is a share of the ladder.
	x = parent.setting
	for i, ladder := range x.kind.ladders {
		if len(ladder) == 0 || !s.random.Bernoulli(chance) {
			continue
		}
		steps := 1 + int(s.random.Exp()*meanStep*float64(len(ladder)))
		if s.random.Bernoulli(0.5) {
			steps = -steps
		}
		x = x.moved(i, steps)

		addsPods := (x.values[i] > parent.values[i]) != (i == target)
		isPromising = isPromising || (x.values[i] != parent.values[i] && addsPods != s.passes(parent)) ||
			(addsPods && (i == minimum || i == window) && s.oscillates(parent))
	}

	if x.kind.autoscaler == fixed {
		x.values[maximum] = x.values[minimum]
	}
	return x, isPromising && x.values[minimum] <= x.values[maximum]
}

// oscillates reports whether a trial rebalances more often than a group that only follows its traffic.
func (s *search) oscillates(t *trial) bool {
	const maxPerHour = 4 // a judgement call; the default scale-down window allows 24
	return t.kind.autoscaler != fixed && t.rebalances > maxPerHour*s.spec.Duration.Hours()
}

// translate returns the best setting of one kind for another, with targets just below the same utilization.
func (s *search) translate(from, to *kind) []setting {
	best := cmp.Or(s.choose(s.ranked(from)), s.closest(s.trialsOf(from)))
	if best == nil {
		return nil
	}

	x := setting{to, best.values}
	x.values[target] = best.values[target] * to.ladders[target][0] / from.ladders[target][0]
	return []setting{x.moved(target, -1), x.moved(target, -3), x.moved(target, -6)}
}
