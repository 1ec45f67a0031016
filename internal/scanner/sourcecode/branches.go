package sourcecode

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/scanner/sourcecode/syntax"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// This file determines which branches run. If a setting depends on a comparison with an environment variable, it is
// evaluated once for each literal in the comparisons, and the inventory selects the case for each deployment.

// A comparison is a placeholder with a literal in lower case.
type comparison struct {
	variable text
	literal  string
}

// otherLiteral stands for all values that the code does not mention.
const otherLiteral = "\x00"

// reach reports whether n may run before another node, and whether it may be skipped.
func (e *evaluator) reach(n, use *syntax.Node, f *frame) (mayRun, maySkip bool) {
	for arm := n.Branch; !use.IsInBranch(arm); arm = arm.Branch {
		isTaken, isKnown := e.isTaken(arm, f)
		if isKnown && !isTaken {
			return false, true
		}
		maySkip = maySkip || !isKnown
	}
	return true, maySkip
}

// either returns the values of the arms of a Choice, or of the results of a function.
func (e *evaluator) either(owner *syntax.Node, alternatives []*syntax.Node, f *frame) (v value) {
	for _, n := range alternatives {
		isTaken, isKnown := e.isTaken(n, f)
		mayRun, maySkip := e.reach(n, owner, f)
		if !mayRun || (isKnown && !isTaken) {
			continue
		}
		v = v.or(e.evaluate(n, f))
		if owner.Is(syntax.Function) && n.MaySkip(owner) && !maySkip { // The function returns here.
			break
		}
	}
	return v
}

// isTaken reports whether an arm runs under the evaluator's assumption.
func (e *evaluator) isTaken(arm *syntax.Node, f *frame) (isTaken, isKnown bool) {
	const maxTests = 64
	d := arm.Decision
	if d == nil || d.Test == nil || !slices.Contains(d.Arms, arm) {
		return false, false
	}
	if e.assumed == nil {
		if test := (expression{d.Arms[0], f}); len(e.tests) < maxTests && !slices.Contains(e.tests, test) {
			e.tests = append(e.tests, test)
		}
		return false, false
	}
	variable, labels, isNegated := e.labelsOf(d, f)
	if variable.value != e.assumed.variable.value {
		return false, false
	}
	for _, other := range d.Arms {
		if other != d.Default && slices.Contains(labels[other], e.assumed.literal) != isNegated {
			return arm == other, true
		}
	}
	return arm == d.Default, true
}

// labelsOf returns the placeholder that a decision tests, and the literals that select each arm. If the test is
// negated, all other values do. The placeholder is empty for any other decision.
func (e *evaluator) labelsOf(
	d *syntax.Decision,
	f *frame,
) (variable text, labels map[*syntax.Node][]string, isNegated bool) {
	subject := e.evaluate(d.Test, f)
	labels = map[*syntax.Node][]string{}
	if !d.IsSwitch {
		left, right := operandsOf(d.Test)
		constant := e.evaluate(right, f)
		subject = e.evaluate(left, f)
		if strings.HasPrefix(constant.only(), "${") {
			subject, constant = constant, subject
		}
		if constant.isUnknown || len(constant.texts) != 1 || strings.Contains(constant.only(), "${") {
			return text{}, nil, false
		}
		labels[d.Arms[0]] = []string{strings.ToLower(constant.only())}
		isNegated = strings.HasPrefix(d.Test.Text, "!")
	} else if len(d.Labels) < len(d.Arms) {
		return text{}, nil, false
	}
	for _, arm := range d.Arms {
		for _, label := range d.Labels[arm] {
			labels[arm] = append(labels[arm], strings.ToLower(label))
		}
	}
	if !strings.HasPrefix(subject.only(), "${") {
		return text{}, nil, false
	}
	return subject.texts[0], labels, isNegated
}

// operandsOf returns the two sides of a test for equality or inequality, or nil.
func operandsOf(test *syntax.Node) (left, right *syntax.Node) {
	switch isEquals := test.Is(syntax.Call) &&
		syntax.HasWord("equals equalsignorecase equalfold", normalize(test.Name())); {
	case test.Is(syntax.Binary) && syntax.HasWord("== === != !==", test.Text):
		return test.Left, test.Right
	case isEquals && len(test.Items) == 1:
		return test.Receiver(), test.Items[0]
	case isEquals && len(test.Items) == 2:
		return test.Items[0], test.Items[1]
	}
	return nil, nil
}

// comparisons returns those of the decisions that an evaluator has met, grouped by their variable.
func (e *evaluator) comparisons() (groups [][]comparison) {
	for _, test := range slices.Clone(e.tests) {
		variable, labels, _ := e.labelsOf(test.node.Decision, test.frame)
		if variable.value == "" {
			continue
		}
		i := slices.IndexFunc(groups, func(group []comparison) bool {
			return group[0].variable.value == variable.value
		})
		if i < 0 {
			i = len(groups)
			groups = append(groups, []comparison{{variable, otherLiteral}})
		}
		for _, arm := range test.node.Decision.Arms {
			for _, label := range labels[arm] {
				groups[i] = append(groups[i], comparison{variable, label})
			}
		}
	}
	return groups
}

var durabilitySettingRegex = regex.Lazy(`(?i)acks|auto.?commit$|offset.store`)

// addCases adds to a setting that differs between branches the cases of the first variable that changes it.
func (s *search) addCases(setting *inventory.CodeSetting, at site, scope kafkaconfig.SettingScope, e *evaluator) {
	const maxCases = 32
	if (len(setting.Values) <= 1 && !setting.MayBeUnset && !setting.IsUnknown) ||
		!durabilitySettingRegex().MatchString(setting.Name) {
		return
	}
	count := 0
	for _, group := range e.comparisons() {
		count += len(group)
		if count > maxCases {
			return
		}
		var cases []inventory.CodeCase
		for _, assumed := range group {
			inner := newEvaluator(s.index, e.callers)
			inner.assumed = &assumed
			c := inventory.CodeCase{
				Literal: assumed.literal, Setting: inventory.CodeSetting{Name: setting.Name, MayBeUnset: true},
			}
			all := s.settings(inner, inner.configuration(at), at.library, scope)
			i := slices.IndexFunc(all, func(other inventory.CodeSetting) bool { return other.Name == setting.Name })
			if i >= 0 {
				c.Setting = all[i]
			}
			cases = append(cases, c)
		}
		if slices.ContainsFunc(cases, func(c inventory.CodeCase) bool {
			return !slices.Equal(c.Setting.Values, setting.Values)
		}) {
			setting.Variable = configfile.Property{
				Value: group[0].variable.value, Location: locationOf(group[0].variable.node),
			}
			setting.Cases = cases
			return
		}
	}
}

// inBranch returns the change of a statement in a branch.
func (v value) inBranch(branch *syntax.Node) value {
	changed := v.conditional()
	for i, b := range v.bindings {
		if !b.isConditional && !b.isRemoval {
			changed.bindings[i].branch = branch
		}
	}
	return changed
}

// withCoveredBranches makes a key certain if all arms of a decision with an else or a default set it.
func (v value) withCoveredBranches(key string, arm, use *syntax.Node) value {
	indexIn := func(arm *syntax.Node) int {
		return slices.IndexFunc(v.bindings, func(b binding) bool { return b.key == key && b.branch == arm })
	}
	for ; key != "" && !use.IsInBranch(arm) && arm.Decision != nil && arm.Decision.Default != nil; arm = arm.Branch {
		if slices.ContainsFunc(arm.Decision.Arms, func(other *syntax.Node) bool { return indexIn(other) < 0 }) {
			break
		}
		v.bindings = slices.Clone(v.bindings)
		first := &v.bindings[indexIn(arm.Decision.Arms[0])]
		first.branch = arm.Branch
		first.isConditional = !use.IsInBranch(arm.Branch)
	}
	return v
}
