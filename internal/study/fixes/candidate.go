package fixes

import (
	"cmp"
	"maps"
	"slices"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A candidate is a setting together with the targets that need it. Its rungs are numbered from the smallest
// change to the largest. A target with a shorter ladder stays at its last value.
type candidate struct {
	hasPostponed bool // a value has only moved the failure beyond the end of the run

	*setting
	row       int // index in the table
	changes   []change
	hasTarget map[string]bool // by path
	halves    []*candidate    // the two candidates that it combines, or nil
	share     float64         // of the worst site's problem
	class     result.FixClass
	top       int // the highest valid rung; see prepare

	variants map[int]*variant // by rung; nil if the changed scenario is invalid
	trials   map[int]*trial   // by rung
	isSpent  bool             // whether the search has finished with it
	// isOutOfBudget is true if the work ran out before a variant that may help was parsed or confirmed.
	isOutOfBudget bool
	// rejectedAction describes a variant that is valid, but cannot be deployed. It is "" if there is none.
	rejectedAction string
	// isInconclusive is true if it helped in the run of the trials, and too few further runs were
	// simulated to confirm or reject it.
	isInconclusive bool
	breach         *breach // nil unless a value has helped, but was rejected
}

// A breach is an objective, by its index, that is met without a candidate and missed at one of its rungs.
type breach struct{ objective, rung int }

// A change is the ladder of a setting for one target.
type change struct {
	row    *setting // the row of the table, or one of its choices
	target *target
	from   float64
	values []value
}

func (c *change) valueAt(rung int) value { return c.values[min(rung, len(c.values)-1)] }

func newCandidate(row int) *candidate {
	return &candidate{setting: &settings[row], row: row, class: settings[row].class(), hasTarget: map[string]bool{}}
}

// findCandidates returns the candidates for the problem at some sites, the most promising first.
func findCandidates(sites []*site, g *goal) (all []*candidate) {
	for i := range settings {
		c := newCandidate(i)
		for _, s := range sites {
			// A change that does not help the worst site would not improve the goal's figure.
			c.addSite(s, g)
			if len(c.changes) == 0 {
				break
			}
		}

		if c.choices != nil && !c.mixesChoices() {
			continue
		}
		if !c.scope.isTriedSingly() && len(c.changes) > 0 {
			all = append(all, c)
			continue
		}
		for k := range c.changes {
			single := *c
			single.changes = c.changes[k : k+1]
			all = append(all, &single)
		}
	}

	for _, c := range all {
		c.initialize()
	}
	sortCandidates(all, sites[0].largestShare())
	return all
}

// initialize completes a candidate that has all its targets.
func (c *candidate) initialize() {
	longest := slices.MaxFunc(c.changes, func(a, b change) int { return len(a.values) - len(b.values) })
	c.top = len(longest.values) - 1
	if c.class == result.FreeFix && addsReplicasOrBrokers(c.overridesAt(c.top)) {
		c.class = result.PaidFix
	}
	c.variants = map[int]*variant{}
	c.trials = map[int]*trial{}
}

// addSite adds the targets at a site, if the setting governs enough of its problem.
func (c *candidate) addSite(s *site, g *goal) {
	total := s.totalShareOf(c.setting)
	if total < minShare {
		return
	}
	c.share = cmp.Or(c.share, min(1, total))
	for _, side := range sides {
		if s.shareOf(c.setting, side) < minShare*total {
			continue
		}
		for _, t := range c.scope.targetsIn(s, side) {
			t.maxDelay = g.maxDelay()
			t.wait = s.wait
			c.addTarget(t)
		}
	}
}

// widenedTo returns an untried copy of a candidate that also covers further sites, or nil if they add no target.
func (c *candidate) widenedTo(sites []*site, g *goal) *candidate {
	wider := *c
	wider.changes = slices.Clone(c.changes)
	wider.hasTarget = maps.Clone(c.hasTarget)
	wider.variants = map[int]*variant{}
	wider.trials = map[int]*trial{}
	wider.isOutOfBudget = false

	for _, s := range sites {
		wider.addSite(s, g)
	}
	if c.scope.isTriedSingly() || c.halves != nil || len(wider.changes) == len(c.changes) {
		return nil
	}

	for _, added := range wider.changes[len(c.changes):] {
		wider.top = max(wider.top, len(added.values)-1)
	}
	return &wider
}

func (c *candidate) addTarget(t *target) {
	row := c.rowFor(t)
	if row == nil || c.hasTarget[t.path] {
		return
	}
	from := row.valueIn(t)
	if values := row.ladder(t, from, row.unit); len(values) > 0 {
		c.changes = append(c.changes, change{row, t, from, values})
		c.hasTarget[t.path] = true
	}
}

// mixesChoices reports whether the targets of a candidate use different choices of its row.
func (c *candidate) mixesChoices() bool {
	return slices.ContainsFunc(c.changes, func(x change) bool { return x.row != c.changes[0].row })
}

func (c *candidate) overridesAt(rung int) overrides { return overridesOf(c.changes, rung) }

func overridesOf(changes []change, rung int) (all overrides) {
	for i := range changes {
		x := &changes[i]
		all = append(all, x.row.overridesFor(x.target, x.valueAt(rung))...)
	}
	return mergeOverrides(all)
}

// variantAt returns the scenario from with the candidate at a rung, or nil if that is invalid, cannot be deployed or
// changes nothing. If the budget does not allow parsing it, variantAt sets isOutOfBudget and returns nil.
func (c *candidate) variantAt(from *variant, rung int) *variant {
	v, isKnown := c.variants[rung]
	if isKnown {
		return v
	}

	added := c.overridesAt(rung)
	spec, hasBudget := from.parse(from.spec, added)
	if !hasBudget {
		c.isOutOfBudget = true
		return nil
	}

	switch {
	case spec == nil || spec.SHA256 == from.spec.SHA256:
	case !canDeploy(from, c.changes, rung, spec):
		c.rejectedAction = c.describeAction(rung)
	case c.movesBrokers || keepsLayout(from.spec, spec):
		earlier := slices.DeleteFunc(slices.Clone(from.overrides), func(o scenario.Override) bool {
			return setsPath(added, o.Path)
		})
		v = &variant{spec: spec, overrides: append(earlier, added...), runCount: from.runCount, rerunner: from.rerunner}
		v.mainPaths = append(slices.Clone(from.mainPaths), added[0].Path)
	}
	c.variants[rung] = v
	return v
}

// canDeploy is isDeployable for the changes that are not emulated. changed is the scenario with all of them.
func canDeploy(from *variant, changes []change, rung int, changed *scenario.Spec) bool {
	deployed := slices.DeleteFunc(slices.Clone(changes), func(x change) bool { return x.row.isEmulated })
	if len(deployed) == 0 {
		return true
	}
	if len(deployed) < len(changes) {
		changed, _ = from.parse(from.spec, overridesOf(deployed, rung))
	}
	return changed != nil && isDeployable(from.spec, changed)
}

// keepsLayout reports whether each original broker kept its rack. It does not if a number of brokers replaces a
// list of them.
func keepsLayout(before, after *scenario.Spec) bool {
	return slices.EqualFunc(before.Clusters, after.Clusters, func(a, b scenario.Cluster) bool {
		was := a.InitialBrokers()
		is := b.InitialBrokers()
		return len(is) >= len(was) &&
			slices.EqualFunc(was, is[:len(was)], func(x, y scenario.Broker) bool { return x.Rack == y.Rack })
	})
}

// validChanges returns the changes whose smallest values keep a variant valid. It finds the others by bisection,
// and returns nil and false if that exceeds budget.Validation or the budget, because a fix must not omit targets
// that were never checked.
func validChanges(from *variant, changes []change) (valid []change, hasBudget bool) {
	pending := [][]change{changes}
	for checksLeft := budget.Validation / rerun.ParseCost(from.spec); len(pending) > 0; checksLeft-- {
		if checksLeft == 0 {
			return nil, false
		}

		part := pending[0]
		spec, isParsed := from.parse(from.spec, overridesOf(part, 0))
		if !isParsed {
			return nil, false
		}

		pending = pending[1:]
		if spec != nil && canDeploy(from, part, 0, spec) {
			valid = append(valid, part...)
		} else if half := len(part) / 2; half > 0 {
			pending = slices.Insert(pending, 0, part[:half], part[half:])
		}
	}
	return valid, true
}

// prepare drops the targets and the top rungs that make the scenario invalid, and reports whether anything is left.
// It also returns false if it runs out of budget.
func (c *candidate) prepare(from *variant) bool {
	if len(c.changes) > 1 && c.halves == nil && c.variantAt(from, 0) == nil {
		valid, hasBudget := validChanges(from, c.changes)
		c.changes = valid
		c.isOutOfBudget = !hasBudget
		clear(c.variants)
	}
	if len(c.changes) == 0 {
		return false
	}

	// Whether more replicas or brokers weaken a guarantee depends on the racks, so the table cannot state it.
	isChecked := c.weakens == "" && addsReplicasOrBrokers(c.overridesAt(c.top))
	riskiest := -1
	for ; c.top >= 0; c.top-- {
		v := c.variantAt(from, c.top)
		if c.isOutOfBudget {
			return false
		}
		if v != nil && (!isChecked || !guarantee.IsRiskier(from.spec, v.spec)) {
			return true
		}
		if v != nil {
			riskiest = max(riskiest, c.top)
		}
	}

	weakening := *c.setting
	racks := result.RackNounOf(from.spec) + "s"
	weakening.weakens = "the replicas of a record are spread less evenly over the " + racks + ", so losing " + racks +
		" can lose it"
	c.setting = &weakening
	c.class = result.WeakeningFix
	c.top = riskiest
	return c.top >= 0
}
