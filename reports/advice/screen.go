package advice

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/models/result"
)

// A candidate is a proposal, applied on top of the earlier steps.
type candidate struct {
	explain.Proposal
	sample       *sample
	addsMachines bool
	isTried      bool // its confirmation has been attempted

	screened *result.Set // its result in the screening run; nil if it could not be simulated
	position int         // of the screening run in search.runs
	cost     float64     // of one run; more than 1 if consumers get more records processed
}

// screen simulates each proposal in the run where the metric is worst, and returns those that reduce it
// there without losing more records. Changes that rule out the loss come first, then those that remove
// nearly all of it, then those that need no machines, and within each class the most effective.
func (s *search) screen(ctx context.Context, previous *sample, metric string, diagnosed []result.Cure) []*candidate {
	position := previous.worst(metric)
	var passed []*candidate
	start := s.spent
	for some := range slices.Chunk(s.candidates(previous, metric, diagnosed), together) {
		if s.spent-start+float64(len(some)) > s.tries || ctx.Err() != nil {
			break
		}
		s.Each(len(some), func(i int) {
			if set, err := s.Again(ctx, some[i].sample.spec, s.runs[position], false); err == nil {
				some[i].screened = set
			}
		})
		for _, c := range some {
			if c.screened == nil { // a change that cannot be simulated is no advice
				s.spent++
				continue
			}
			c.position, c.cost = position, max(1, recordsHandled(c.screened, 0)/max(1, recordsHandled(s.set, s.runs[position])))
			s.spent += c.cost
			if c.passesScreening(previous, metric) {
				passed = append(passed, c)
			}
		}
	}
	isProvable := func(c *candidate) bool { return isBounded(metric) && sparesAll(c.sample.spec) }
	// A larger buffer can merely turn dropped records into expired ones, so all kinds of loss count.
	removesLoss := func(c *candidate) bool {
		return isLoss(metric) && !isBounded(metric) && lostIn(c.screened) <= previous.lost()[position]/farLarger
	}
	slices.SortStableFunc(passed, func(a, b *candidate) int {
		return cmp.Or(
			compareBools(isProvable(b), isProvable(a)),
			compareBools(removesLoss(b), removesLoss(a)),
			compareBools(a.addsMachines, b.addsMachines),
			cmp.Compare(valueIn(a.screened, metric, 0), valueIn(b.screened, metric, 0)),
			cmp.Compare(lostIn(a.screened), lostIn(b.screened)),
		)
	})
	return smallestGroupFirst(passed, metric)
}

// smallestGroupFirst moves a candidate that resizes a group ahead of those with more consumers, if it meets the
// lag objectives or lags about as little as they do.
func smallestGroupFirst(ranked []*candidate, metric string) []*candidate {
	if metric != explain.Lag {
		return ranked
	}
	for i := range ranked {
		path, size := ranked[i].groupSize()
		lag := valueIn(ranked[i].screened, metric, 0)
		for j := i + 1; j < len(ranked); j++ {
			c := ranked[j]
			otherPath, otherSize := c.groupSize()
			if otherPath != path || otherSize >= size {
				continue
			}
			screened := &sample{search: c.sample.search, spec: c.sample.spec, sets: []*result.Set{c.screened}}
			if extra := screened.figure(metric) - lag; extra < worthAdvice*lag || !isNoticeable(metric, extra) || screened.isAllowed(metric) {
				copy(ranked[i+1:j+1], ranked[i:j])
				ranked[i], size = c, otherSize
			}
		}
	}
	return ranked
}

// groupSize returns the path and value of a candidate's first flag if it sets the size or maximum size of a group.
func (c *candidate) groupSize() (path string, size int) {
	path, value, _ := strings.Cut(c.Parts[0].Set[0], "=")
	size, err := strconv.Atoi(value)
	if err != nil || !strings.HasSuffix(path, ".members") && !strings.HasSuffix(path, ".autoscaler.max") {
		return "", 0
	}
	return path, size
}

// passesScreening reports whether a candidate reduced a metric by enough in its screening run, and lost no
// more records than the worst run without it.
func (c *candidate) passesScreening(previous *sample, metric string) bool {
	increase := func(name string) float64 { return valueIn(c.screened, name, 0) - previous.value(name, c.position) }
	gain := -increase(metric)
	if gain < worthAdvice*previous.value(metric, c.position) {
		return false
	}
	// A larger buffer or a longer timeout saves no records if the producer still holds them when the run ends.
	isDroppedByProducer := metric == "records.lost.buffer" || metric == "records.lost.expired"
	if isDroppedByProducer && increase("records.in_flight_at_end") > gain/2 && increase("records.acked") < gain/2 {
		return false
	}
	return lostIn(c.screened) <= slices.Max(previous.lost()) && valueIn(c.screened, lostAcked, 0) <= slices.Max(previous.values(lostAcked))
}

// compareBools puts false before true.
func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}

// candidates returns as many distinct proposals as the budget allows. It leaves out those that would
// revise an earlier step.
func (s *search) candidates(previous *sample, metric string, diagnosed []result.Cure) []*candidate {
	var all []*candidate
	seen := map[string]bool{previous.spec.SHA256: true}
	for _, proposal := range explain.Proposals(previous.spec, metric, diagnosed, previous.affected(metric)) {
		if len(all) == int(s.tries) {
			break
		}
		path := explain.PathOf(proposal.Parts[0].Set[0])
		if slices.ContainsFunc(previous.flags, func(flag string) bool { return explain.PathOf(flag) == path }) {
			continue
		}
		c := newCandidate(previous, proposal)
		if c == nil && len(proposal.Parts) > 1 {
			c = newCandidate(previous, withValidParts(previous, proposal))
		}
		if c != nil && !seen[c.sample.spec.SHA256] {
			seen[c.sample.spec.SHA256] = true
			all = append(all, c)
		}
	}
	return all
}

// newCandidate applies a proposal. It returns nil if the scenario rejects it or if it weakens a guarantee.
func newCandidate(previous *sample, proposal explain.Proposal) *candidate {
	own := proposal.Cure().Set
	changed := withFlags(previous.spec, own)
	if changed == nil || guarantee.Riskier(previous.spec, changed) {
		return nil
	}
	flags := slices.DeleteFunc(slices.Clone(previous.flags), func(earlier string) bool {
		return slices.ContainsFunc(own, func(flag string) bool { return explain.PathOf(flag) == explain.PathOf(earlier) })
	})
	return &candidate{
		Proposal: proposal, addsMachines: addsMachines(own),
		sample: &sample{search: previous.search, spec: changed, flags: append(flags, own...)},
	}
}

// withValidParts drops the parts that cannot be applied. Checking one means parsing the whole scenario,
// so only the worst affected are checked and kept.
func withValidParts(previous *sample, proposal explain.Proposal) explain.Proposal {
	const maxChecked = 64
	parts := proposal.Parts[:min(len(proposal.Parts), maxChecked)]
	valid := []explain.Part{parts[0]}
	for _, part := range parts[1:] {
		if proposal.Parts = []explain.Part{parts[0], part}; newCandidate(previous, proposal) != nil {
			valid = append(valid, part)
		}
	}
	proposal.Parts = valid
	return proposal
}

// withoutUnhelpedGroups drops the groups whose own lag did not improve in the screening run, because their
// lag has another cause. It returns c itself if all groups improved.
func (c *candidate) withoutUnhelpedGroups(previous *sample, metric string) *candidate {
	if metric != explain.Lag || !c.IsForGroups() {
		return c
	}
	proposal := c.Proposal
	proposal.Parts = slices.DeleteFunc(slices.Clone(c.Parts), func(part explain.Part) bool {
		name := metric + "{group=" + part.Name + "}"
		return part.Name != c.Parts[0].Name && valueIn(c.screened, name, 0) > (1-worthAdvice)*previous.value(name, c.position)
	})
	if len(proposal.Parts) == len(c.Parts) {
		return c
	}
	smaller := newCandidate(previous, proposal)
	if smaller == nil {
		return c
	}
	smaller.position, smaller.cost = c.position, c.cost
	return smaller
}

// recordsHandled approximates the work of a run: each record is written, and processed by groups.
func recordsHandled(set *result.Set, run int) float64 {
	return valueIn(set, "records.generated", run) + valueIn(set, "records.delivered", run)
}

// lostIn is sample.lost for a single-run result.
func lostIn(set *result.Set) float64 {
	total := 0.0
	for _, metric := range lossMetrics() {
		total += valueIn(set, metric, 0)
	}
	return total
}
