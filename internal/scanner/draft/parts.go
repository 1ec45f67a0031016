package draft

import (
	"maps"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/sim/format"
)

// partBytes is the intended size of each part of a split scenario. It is far below the parser's limit, because
// the parts differ in size, and because the time to list a scenario's settings grows with its square.
const partBytes = 64 << 10

// maxGroupsPerTopic is the number of groups on one topic with which the batch model can simulate a fault.
const maxGroupsPerTopic = 32

// countParts returns the number of scenarios that the topics and clients need, given the text for all of them.
func (b *builder) countParts() int {
	count := 1
	groupsByTopic := map[string]int{}
	if len(b.Text) > yamltree.MaxSourceBytes {
		count = len(b.Text)/partBytes + 1
	}
	for i := range b.groups {
		for _, name := range b.groups[i].topics {
			groupsByTopic[name]++
			if groupsByTopic[name] > maxGroupsPerTopic {
				return max(count, len(b.groups)/maxGroupsPerTopic+1)
			}
		}
	}
	return count
}

// generateParts divides the topics and clients among several scenarios with the same cluster. It returns the
// first, which holds the others.
func (b *builder) generateParts(count int) (*Draft, error) {
	var first *Draft
	for k := range count {
		part := b.newPart(k, count)
		if err := part.generate(); err != nil {
			return nil, err
		}
		if k == 0 {
			part.note(configfile.Location{}, false,
				"the files define too much for one scenario, so it has only %s, %s and %s; "+
					"an audit still checks the settings of all, but simulates ordinary failures and disk usage only "+
					"for these",
				format.Count(len(part.topics), "topic"), format.Count(len(part.producers), "producer"),
				format.Count(len(part.groups), "consumer group"))
			first = &part.Draft
			first.Notes = append(first.Notes, b.Notes...)
			continue
		}
		first.Parts = append(first.Parts, &part.Draft)
		first.addNotes(part.Notes...)
	}
	return first, nil
}

// shareOf returns the k-th of count nearly equal slices. It has at least one element, unless all is empty.
func shareOf[T any](all []T, k, count int) []T {
	from := len(all) * k / count
	return slices.Clone(all[from:min(len(all), max(from+1, len(all)*(k+1)/count))])
}

// newPart returns the builder for the k-th share of the topics and clients, and for the topics that they use.
func (b *builder) newPart(k, count int) *builder {
	part := *b
	part.Notes = nil
	part.Assumptions = slices.Clone(b.Assumptions)
	part.rejected = maps.Clone(b.rejected)
	part.producers = shareOf(b.producers, k, count)
	part.groups = shareOf(b.groups, k, count)
	part.topics = nil
	isOwn := map[string]bool{}
	isUsed := map[string]bool{}
	for _, t := range shareOf(b.topics, k, count) {
		isOwn[t.Name] = true
		isUsed[t.Name] = true
	}
	for _, c := range slices.Concat(pointers(part.producers), pointers(part.groups)) {
		// The stand-in for the unknown producers may have all topics.
		if !b.hasClient("producers."+c.name) && !b.hasClient("consumers."+c.name) {
			c.topics = slices.DeleteFunc(slices.Clone(c.topics), func(name string) bool {
				return !isOwn[name] && name != c.topics[0]
			})
		}
		for _, name := range c.topics {
			isUsed[name] = true
		}
	}
	for i := range b.topics {
		if isUsed[b.topics[i].Name] {
			part.topics = append(part.topics, b.topics[i])
		}
	}
	return &part
}
