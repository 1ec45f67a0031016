package parse

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// maxTopicReferences limits the total number of topic references by producers and groups, because a
// short pattern can expand to many topics.
const maxTopicReferences = 2_000_000

// A topicRange is a range of consecutive topics in Spec.Topics.
type topicRange struct{ firstTopicIndex, topicCount, clusterIndex int }

// recordRepeatedTopics records the range of topics that a topic entry with count: expands to. It is
// called for each copy of the entry, but acts only on the first.
func (s *resolver) recordRepeatedTopics(a *repeatInfo, topic, cluster int) {
	if a.copyNumber != 1 {
		return
	}
	if s.topicRangesByPattern == nil {
		s.topicRangesByPattern = make(map[string][]topicRange)
	}
	s.topicRangesByPattern[a.namePattern] = append(s.topicRangesByPattern[a.namePattern], topicRange{topic, a.copyCount, cluster})
}

// lookupTopicRange returns the topics that a name refers to: one topic, or all topics of a pattern
// such as events-*. If the referring producer or group is itself repeated with count:, its n-th
// copy gets only the n-th topic. An error's text is a sentence fragment; the caller puts the name
// in front of it.
func (s *resolver) lookupTopicRange(name string, cluster int, repeat *repeatInfo) (topicRange, error) {
	if !strings.Contains(name, numberWildcard) {
		topic, err := s.lookupTopic(name, cluster)
		return topicRange{firstTopicIndex: topic, topicCount: 1}, err
	}
	var found []topicRange
	for _, r := range s.topicRangesByPattern[name] {
		if cluster < 0 || r.clusterIndex == cluster {
			found = append(found, r)
		}
	}
	switch {
	case len(found) == 0 && (len(s.topicIndexesByName[name]) > 0 || s.invalidNames[name] || s.invalidNames[strings.TrimSuffix(name, "-"+numberWildcard)]):
		return topicRange{}, errAlreadyReported
	case len(found) == 0:
		return topicRange{}, fmt.Errorf("does not exist; %s", s.suggestName(name, s.topicPatterns(), "topics with a count"))
	case len(found) > 1:
		return topicRange{}, errors.New("is in several clusters; add cluster: NAME")
	case repeat.copyNumber == 0:
		return found[0], nil
	case repeat.copyCount != found[0].topicCount:
		return topicRange{}, fmt.Errorf("are %s, and %s are %d; where both have one count, each gets the topic of its number",
			quantity.FormatCount(found[0].topicCount, "topic"), repeat.namePattern, repeat.copyCount)
	}
	return topicRange{firstTopicIndex: found[0].firstTopicIndex + repeat.copyNumber - 1, topicCount: 1}, nil
}

// topicPatterns returns the name patterns of the topics that have a count.
func (s *resolver) topicPatterns() []string {
	var names []string
	for i := range s.file.topics.val {
		if a := &s.file.topics.val[i].val.repeatInfo; a.copyNumber == 1 {
			names = append(names, a.namePattern)
		}
	}
	return names
}

// resolveProducerTopics resolves the topic that a producer writes to, or several topics of one
// cluster.
func (s *resolver) resolveProducerTopics(p *scenario.Producer, f *rawProducer) {
	cluster, ok := s.lookupCluster(&f.cluster)
	switch {
	case !ok:
	case f.topic.isSet() && f.topics.isSet():
		s.errorf(f.topics.node.pos, "topic and topics are both given; keep one")
	case f.topic.valid:
		topics, err := s.lookupTopicRange(f.topic.val, cluster, &f.repeatInfo)
		if err == nil && topics.topicCount > 1 {
			err = fmt.Errorf("are %d topics; write topics: [%s] to share the rate over them, or count: %d for a producer of each", topics.topicCount, f.topic.val, topics.topicCount)
		}
		if err != nil {
			s.errorf(f.topic.node.pos, "topic: %s %v", quotePattern(f.topic.val), err)
		}
		p.Topic = topics.firstTopicIndex
	case f.topics.valid:
		if topics := s.resolveTopicList(&f.topics, cluster, &f.repeatInfo, "a producer writes to"); len(topics) > 0 {
			p.Topic = topics[0]
			if len(topics) > 1 {
				p.Topics = topics
			}
		}
	}
}

// quotePattern formats a name or a pattern with a * for a message, quoting it only if it is
// invalid.
func quotePattern(text string) string {
	if quantity.QuoteName(strings.Replace(text, numberWildcard, "1", 1)) == strings.Replace(text, numberWildcard, "1", 1) {
		return text
	}
	return quantity.Quote(text)
}

// resolveGroupTopics resolves the topics of a group, which must all be in one cluster.
func (s *resolver) resolveGroupTopics(g *scenario.Group, f *rawConsumerGroup) {
	cluster, ok := s.lookupCluster(&f.cluster)
	if !ok || !f.topics.valid {
		return
	}
	g.Topics = s.resolveTopicList(&f.topics, cluster, &f.repeatInfo, "a group reads from")
	if len(g.Topics) > 0 {
		g.Cluster = s.spec.Topics[g.Topics[0]].Cluster
	}
}

// resolveTopicList returns the sorted indexes of the topics in a list, which must all be in one
// cluster. subject is a phrase for error messages, such as "a group reads from".
func (s *resolver) resolveTopicList(list *yamlValue[[]yamlValue[string]], cluster int, repeat *repeatInfo, subject string) []int {
	if len(list.val) == 0 {
		s.errorf(list.node.pos, "topics has no entry; name at least one, as in topics: [events]")
	}
	var found []int
	seen := make(map[int]bool, len(list.val))
	for i := range list.val {
		name := &list.val[i]
		if !name.valid {
			continue
		}
		topics, err := s.lookupTopicRange(name.val, cluster, repeat)
		if s.topicReferenceCount += topics.topicCount; err == nil && s.topicReferenceCount > maxTopicReferences {
			err = fmt.Errorf("makes more than %s topics that producers and groups name together; name fewer", quantity.FormatInt(maxTopicReferences))
		}
		if err != nil {
			s.errorf(name.node.pos, "topics: %s %v", quotePattern(name.val), err)
			continue
		}
		if len(found) > 0 && s.spec.Topics[topics.firstTopicIndex].Cluster != s.spec.Topics[found[0]].Cluster {
			s.errorf(name.node.pos, "topics: %s is in another cluster than the topics before it; %s one cluster", name.val, subject)
		}
		for t := topics.firstTopicIndex; t < topics.firstTopicIndex+topics.topicCount; t++ {
			if seen[t] {
				s.errorf(name.node.pos, "topics: %s is given twice; keep one", s.spec.Topics[t].Name)
				break
			}
			seen[t] = true
			found = append(found, t)
		}
	}
	slices.Sort(found)
	return found
}
