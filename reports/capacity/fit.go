package capacity

import (
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// ReportAdded reports whether the cluster also carries the load of the file name. Spec is the
// cluster's scenario with that file added, and after is its load.
func (c *Cluster) ReportAdded(name string, spec *scenario.Spec, after *plan.Question) (report *ClusterReport, fits bool) {
	before, b, brokers := c.Question, c.Broker, spec.Clusters[0].Brokers
	n := len(brokers)
	fit := plan.Adding(&before.Demand, &after.Demand, b, n)
	answer := FitJSON{fit.Fits, useJSON(&fit.After), nil, fit.Missing, clusterJSON(c.Spec, before, b), clusterJSON(spec, after, b)}
	if !math.IsInf(fit.Streams, 1) {
		answer.Streams = &fit.Streams
	}
	sentence := fitWords(&fit, fmt.Sprintf("%d %s", n, brokers[0].Hardware.Name), name)
	without, with := loadPart(before.Demand.Uses(b, n)), loadPart(after.Demand.Uses(b, n))
	without.title, with.title = "a broker without it", "a broker with it"
	parts := append(doubtParts(spec, c.LoadAssumption), compressionPart(spec), without, with, fitPart(&fit, before, after, b, spec))
	return &ClusterReport{sentence: sentence, parts: parts, source: c.Source, json: answer}, fit.Fits
}

// fitWords are the answer in a sentence.
func fitWords(fit *plan.Fit, cluster, added string) string {
	tight := fmt.Sprintf("%s goes from %s to %s, and may be at %s", bindingWords(&fit.After),
		wholePercent(fit.Before.Load/fit.After.Limit), wholePercent(fit.After.Share()), wholePercent(fit.After.Most))
	switch {
	case fit.Fits:
		return fmt.Sprintf("Yes: %s carry %s too. What gets tight first: %s.", cluster, added, tight)
	case fit.Before.Load > fit.After.Limit*fit.After.Most:
		return fmt.Sprintf("No: %s are too small even without %s: %s.", cluster, added, tight)
	}
	return fmt.Sprintf("No: %s do not carry %s too: %s.", cluster, added, tight)
}

// fitPart says how much room there is, and what helps.
func fitPart(fit *plan.Fit, before, after *plan.Question, b *plan.Broker, spec *scenario.Spec) planPart {
	part := planPart{title: "room"}
	part.say("the peak goes from %s to %s, with all producers at theirs at once and no quota in their way",
		result.Quantity(float64(before.Demand.In), "bytes/s"), result.Quantity(float64(after.Demand.In), "bytes/s"))
	switch {
	case math.IsInf(fit.Streams, 1):
	case fit.Fits:
		part.say("there is room for %s such streams, this one included", result.Number(math.Floor(10*fit.Streams)/10))
	case fit.Streams > 0:
		part.say("there is room for %s of it", wholePercent(math.Floor(100*fit.Streams)/100))
	}
	switch {
	case fit.Missing > 0:
		part.say("it fits with %s more", result.Counted(fit.Missing, "broker"))
	case !fit.Fits:
		part.say("more brokers of this kind do not help; `kafkasim plan` finds other machines")
	case fit.Timely < 1:
		part.say("%s would be at %s, so that takes longer than is asked for", bindingWords(&fit.Slow), wholePercent(fit.Slow.Share()))
	case fit.Timely < fit.Streams:
		part.say("beyond %s of them %s runs out, so that takes longer than is asked for", result.Number(math.Floor(10*fit.Timely)/10), bindingWords(&fit.Slow))
	}
	part.lines = slices.Concat(part.lines, plan.OverQuota(spec))
	if b.Space == 0 {
		n := len(spec.Clusters[0].Brokers)
		part.say("each broker needs %s of disks instead of %s; how large they are is not known, so they are not counted: --disk says it",
			plan.SizeWords(after.Demand.Space(n)), plan.SizeWords(before.Demand.Space(n)))
	}
	return part
}
