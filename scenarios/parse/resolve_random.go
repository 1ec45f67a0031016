package parse

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// isRandom reports whether the fault has a key that only random faults accept.
func (f *rawFault) isRandom() bool {
	return f.failureDistribution.isSet() || f.mtbf.isSet() || f.failingComponentKind.isSet() ||
		f.weibullShape.isSet() || f.medianFailureInterval.isSet() || f.p99FailureInterval.isSet() || f.traceFile.isSet()
}

// rejectCorrelatedFailureKeys reports an error if a fault with a fixed start time uses the keys
// together, within or emptied. Only random faults accept them.
func (s *resolver) rejectCorrelatedFailureKeys(n *node) {
	for _, key := range []string{"together", "within", "emptied"} {
		if given := n.Use(key); given != nil {
			s.errorf(given.Position, "%s applies only to random faults; add a separate fault for each broker", key)
		}
	}
}

// randomFaultForms holds, for each distribution, the keys that a random fault requires in addition to the process
// key, and sample values for error messages.
var randomFaultForms = map[scenario.FaultDistribution]struct {
	keys    []string
	example string
}{
	scenario.ExponentialFaults: {[]string{"mtbf", "each"}, "mtbf: 4000 h, each: broker"},
	scenario.WeibullFaults:     {[]string{"mtbf", "shape", "each"}, "mtbf: 4000 h, shape: 0.7, each: broker"},
	scenario.LognormalFaults:   {[]string{"median", "p99", "each"}, "median: 3000 h, p99: 20000 h, each: broker"},
	scenario.TraceFileFaults:   {[]string{"file"}, "file: failures.csv"},
}

// resolveFaultProcess resolves the random process, such as exponential or Weibull, that generates
// the failure times of a random fault.
func (s *resolver) resolveFaultProcess(
	f *rawFault,
	n *node,
	rule scenario.FaultSyntax,
	cluster int,
) *scenario.FaultProcess {
	distribution := f.failureDistribution.val
	form := randomFaultForms[distribution]
	example := fmt.Sprintf("{process: %s, %s, kind: broker_crash, duration: 10 min}", distribution, form.example)
	if !f.failureDistribution.isSet() {
		s.errorf(n.Position, "process is missing in a random fault; write a fault such as %s", example)
	}
	if f.failureDistribution.valid || !f.failureDistribution.isSet() {
		for _, key := range []string{"mtbf", "shape", "median", "p99", "each", "file"} {
			given := n.Use(key)
			wanted := slices.Contains(form.keys, key)
			if given == nil && wanted {
				s.errorf(n.Position, "%s is missing in a random fault; write a fault such as %s", key, example)
			}
			if given != nil && !wanted {
				s.errorf(given.Position, "%s does not apply to process: %s; write a fault such as %s",
					key, distribution, example)
			}
		}
	}
	for _, key := range []string{"target", "between"} {
		if given := n.Use(key); given != nil {
			s.errorf(given.Position, "%s does not apply to a random fault; select what fails with each: %s",
				key, failingComponentList)
		}
	}
	switch {
	case len(rule.AllowedFailureUnits) == 0:
		s.errorf(f.kind.node.Position, "kind: %s cannot be random; give it a start time, such as at: 30 s",
			faultKindWithArticle(f.kind.val))
	case f.failingComponentKind.valid && !slices.Contains(rule.AllowedFailureUnits, f.failingComponentKind.val):
		s.errorf(f.failingComponentKind.node.Position, "each: %s cannot affect a %s; use one of %s",
			faultKindWithArticle(f.kind.val), f.failingComponentKind.val, strings.Join(rule.AllowedFailureUnits, ", "))
	}
	s.checkLognormal(&f.medianFailureInterval, &f.p99FailureInterval)
	return &scenario.FaultProcess{
		Law:      distribution,
		MTBF:     f.mtbf.val,
		Shape:    f.weibullShape.val,
		Median:   f.medianFailureInterval.val,
		P99:      f.p99FailureInterval.val,
		Each:     f.failingComponentKind.val,
		Failures: s.importFailureTrace(f, rule, cluster),
		Duration: s.resolveRandomDuration(f),
		Together: s.resolveCorrelatedFailures(f, n, rule),
		Emptied:  f.dataLossFraction.val,
	}
}

// resolveCorrelatedFailures resolves which brokers fail together in one random failure.
func (s *resolver) resolveCorrelatedFailures(
	f *rawFault,
	n *node,
	rule scenario.FaultSyntax,
) scenario.CorrelatedFailure {
	failureUnit := f.failingComponentKind.val
	isBrokerSet := failureUnit == "rack" || failureUnit == "cluster"
	for _, key := range []string{"together", "within", "emptied"} {
		given := n.Use(key)
		switch {
		case given == nil:
		case f.failureDistribution.val == scenario.TraceFileFaults:
			s.errorf(given.Position, "%s does not apply to process: trace; add a line to the file for each broker", key)
		case !slices.Contains(rule.AllowedFailureUnits, "cluster") ||
			(key == "emptied" && f.kind.val != scenario.MachineLoss):
			s.errorf(given.Position, "%s does not apply to %s; it applies to %s",
				key, faultKindWithArticle(f.kind.val), faultKindsWithCorrelationKey(key))
		case key == "within" && !f.correlatedFailures.isSet():
			s.errorf(given.Position,
				"within requires together; add the number of brokers that fail in that time, such as together: 2")
		}
	}
	out := f.correlatedFailures.val
	switch {
	case !f.failingComponentKind.valid || !slices.Contains(rule.AllowedFailureUnits, "cluster"):
		return scenario.CorrelatedFailure{}
	case out.Copies && failureUnit != "cluster":
		s.errorf(f.correlatedFailures.node.Position,
			"together: copies requires each: cluster, from which one partition is chosen at random")
	case out.Share > 0 && !isBrokerSet:
		s.errorf(
			f.correlatedFailures.node.Position,
			"together: %s is a percentage, which requires each: rack or each: cluster; with each: %s, "+
				"write a number, such as together: 2", f.correlatedFailures.node.Text, failureUnit,
		)
	case isBrokerSet && !f.correlatedFailures.isSet():
		out.Share = 1
	}
	out.Within = f.correlatedFailureWindow.val
	return out
}

// faultKindsWithCorrelationKey returns the names of the fault kinds that accept key, which is
// "together", "within" or "emptied".
func faultKindsWithCorrelationKey(key string) string {
	if key == "emptied" {
		return scenario.MachineLoss.String()
	}
	var kinds []string
	for _, w := range faultKindChoices {
		if slices.Contains(w.val.Traits().YAMLSyntax.AllowedFailureUnits, "cluster") {
			kinds = append(kinds, w.text)
		}
	}
	return strings.Join(kinds, ", ")
}

func (s *resolver) resolveRandomDuration(f *rawFault) scenario.RandomDuration {
	if !f.randomDuration.valid {
		return scenario.RandomDuration{
			Distribution: scenario.FixedDistribution, Mean: f.duration.orDefault(scenario.Forever),
		}
	}
	r := &f.randomDuration.val
	if r.exponentialMean.isSet() == r.lognormal.isSet() {
		s.errorf(f.randomDuration.node.Position,
			"duration: write either {exponential: 10 min} or {lognormal: {median: 10 min, p99: 2 h}}")
	}
	if r.exponentialMean.isSet() {
		return scenario.RandomDuration{Distribution: scenario.ExponentialDistribution, Mean: r.exponentialMean.val}
	}
	median := &r.lognormal.val.median
	p99 := &r.lognormal.val.p99
	s.checkLognormal(median, p99)
	return scenario.RandomDuration{Distribution: scenario.LognormalDistribution, Median: median.val, P99: p99.val}
}

func (s *resolver) checkLognormal(median, p99 *yamlValue[time.Duration]) {
	if median.valid && p99.valid && p99.val <= median.val {
		s.errorf(p99.node.Position, "p99: %s must be longer than the median of %s",
			format.ExactDuration(p99.val), format.ExactDuration(median.val))
	}
}

// maxRandomFaults limits the expected number of failures of a random fault per run, because the
// models keep each one in memory.
const maxRandomFaults = 100_000
