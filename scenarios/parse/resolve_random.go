package parse

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// isRandom says whether a fault has a key that only random ones have.
func (f *fileFault) isRandom() bool {
	return f.process.given() || f.mtbf.given() || f.each.given() || f.shape.given() || f.median.given() || f.p99.given() || f.file.given()
}

// loneFault checks that a fault with a time has no key of failures that come together.
func (s *resolver) loneFault(at *node) {
	for _, key := range []string{"together", "within", "emptied"} {
		if given := at.get(key); given != nil {
			s.problem(given.at, "%s goes with random faults only; write a fault for each broker", key)
		}
	}
}

// processKeys are the keys of a random fault by its law, beside process.
func processKeys(law scenario.FaultLaw) []string {
	switch law {
	case scenario.WeibullFaults:
		return []string{"mtbf", "shape", "each"}
	case scenario.LognormalFaults:
		return []string{"median", "p99", "each"}
	case scenario.TracedFaults:
		return []string{"file"}
	case scenario.ExponentialFaults:
	}
	return []string{"mtbf", "each"}
}

// exampleOfProcess is a random fault as a file writes it.
func exampleOfProcess(law scenario.FaultLaw) string {
	times := "mtbf: 4000 h, each: broker"
	switch law {
	case scenario.WeibullFaults:
		times = "mtbf: 4000 h, shape: 0.7, each: broker"
	case scenario.LognormalFaults:
		times = "median: 3000 h, p99: 20000 h, each: broker"
	case scenario.TracedFaults:
		times = "file: failures.csv"
	case scenario.ExponentialFaults:
	}
	return fmt.Sprintf("{process: %s, %s, kind: broker_crash, duration: 10 min}", law, times)
}

// faultProcess resolves a random fault.
func (s *resolver) faultProcess(f *fileFault, at *node, rule scenario.FaultRule, cluster int) *scenario.FaultProcess {
	law := f.process.is
	if !f.process.given() {
		s.problem(at.at, "process is missing in a random fault; write it as in %s", exampleOfProcess(law))
	}
	if f.process.known || !f.process.given() {
		for _, key := range []string{"mtbf", "shape", "median", "p99", "each", "file"} {
			given, wanted := at.get(key), slices.Contains(processKeys(law), key)
			if given == nil && wanted {
				s.problem(at.at, "%s is missing in a random fault; write it as in %s", key, exampleOfProcess(law))
			}
			if given != nil && !wanted {
				s.problem(given.at, "%s does not go with process: %s; write it as in %s", key, law, exampleOfProcess(law))
			}
		}
	}
	for _, key := range []string{"target", "between"} {
		if given := at.get(key); given != nil {
			s.problem(given.at, "%s does not go with a random fault; what it hits is each: %s", key, eachList())
		}
	}
	switch {
	case len(rule.RandomUnits) == 0:
		s.problem(f.kind.node.at, "kind: %s cannot be random; give it a time, as in at: 30 s", faultKindWithArticle(f.kind.is))
	case f.each.known && !slices.Contains(rule.RandomUnits, f.each.is):
		s.problem(f.each.node.at, "each: %s cannot hit each %s; it hits each %s", faultKindWithArticle(f.kind.is), f.each.is, strings.Join(rule.RandomUnits, ", "))
	}
	if f.median.known && f.p99.known && f.p99.is <= f.median.is {
		s.problem(f.p99.node.at, "p99: %s is not longer than the median of %s; it must be", quantity.FormatDuration(f.p99.is), quantity.FormatDuration(f.median.is))
	}
	return &scenario.FaultProcess{
		Law: law, MTBF: f.mtbf.is, Shape: f.shape.is, Median: f.median.is, P99: f.p99.is, Each: f.each.is,
		Failures: s.failures(f, rule, cluster), Duration: s.randomDuration(f), Together: s.together(f, at, rule), Emptied: f.emptied.is,
	}
}

// together resolves whom a failure hits beside its unit.
func (s *resolver) together(f *fileFault, at *node, rule scenario.FaultRule) scenario.Together {
	of := f.each.is
	group := of == "rack" || of == "cluster"
	for _, key := range []string{"together", "within", "emptied"} {
		given := at.get(key)
		switch {
		case given == nil:
		case f.process.is == scenario.TracedFaults:
			s.problem(given.at, "%s does not go with process: trace; write a line for each broker", key)
		case !slices.Contains(rule.RandomUnits, "cluster") || key == "emptied" && f.kind.is != scenario.MachineLoss:
			s.problem(given.at, "%s does not go with %s; it goes with %s", key, faultKindWithArticle(f.kind.is), kindsThat(key))
		case key == "within" && !f.together.given():
			s.problem(given.at, "within is there without together; add how many brokers fail within that time, as in together: 2")
		}
	}
	out := f.together.is
	switch {
	case !f.each.known || !slices.Contains(rule.RandomUnits, "cluster"):
		return scenario.Together{}
	case out.Copies && of != "cluster":
		s.problem(f.together.node.at, "together: copies goes with each: cluster; one of its partitions is drawn")
	case out.Share > 0 && !group:
		s.problem(f.together.node.at, "together: %s is a share of the brokers of each: rack or each: cluster; beside each %s write a number, as in together: 2", f.together.node.text, of)
	case group && !f.together.given():
		out.Share = 1
	}
	out.Within = f.within.is
	return out
}

// kindsThat lists the kinds of faults that a key of failures that come together goes with.
func kindsThat(key string) string {
	if key == "emptied" {
		return scenario.MachineLoss.String()
	}
	var kinds []string
	for _, w := range faultKinds() {
		if slices.Contains(w.is.Traits().Rule.RandomUnits, "cluster") {
			kinds = append(kinds, w.text)
		}
	}
	return strings.Join(kinds, ", ")
}

func (s *resolver) randomDuration(f *fileFault) scenario.RandomDuration {
	if !f.random.known {
		return scenario.RandomDuration{Distribution: scenario.FixedTime, Mean: f.duration.or(scenario.Forever)}
	}
	r := &f.random.is
	if r.exponential.given() == r.lognormal.given() {
		s.problem(f.random.node.at, "duration: write one of {exponential: 10 min} and {lognormal: {median: 10 min, p99: 2 h}}")
	}
	if r.exponential.given() {
		return scenario.RandomDuration{Distribution: scenario.ExponentialTime, Mean: r.exponential.is}
	}
	median, p99 := &r.lognormal.is.median, &r.lognormal.is.p99
	if median.known && p99.known && p99.is <= median.is {
		s.problem(p99.node.at, "p99: %s is not longer than the median of %s; it must be", quantity.FormatDuration(p99.is), quantity.FormatDuration(median.is))
	}
	return scenario.RandomDuration{Distribution: scenario.LognormalTime, Median: median.is, P99: p99.is}
}

// maxRandomFaults is how often a random fault may come in a run, on average: each is a fault that
// planes keep.
const maxRandomFaults = 100_000
