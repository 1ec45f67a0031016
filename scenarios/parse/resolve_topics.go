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

// A topicRange is a run of consecutive topics in Spec.Topics.
type topicRange struct{ first, count, cluster int }

// recordRepeatedTopics records the range of topics that an entry with a count expands to. It acts
// only on the first instance.
func (s *resolver) recordRepeatedTopics(a *repeatInfo, topic, cluster int) {
	if a.number != 1 {
		return
	}
	if s.topicsByPattern == nil {
		s.topicsByPattern = make(map[string][]topicRange)
	}
	s.topicsByPattern[a.pattern] = append(s.topicsByPattern[a.pattern], topicRange{topic, a.total, cluster})
}

// lookupTopicRange returns the topics that a name refers to: one topic, or all topics of a pattern
// with a *. If the referring entry is itself repeated, it gets only the topic with its own number.
// The error text is meant to follow the name in a message.
func (s *resolver) lookupTopicRange(name string, cluster int, repeat *repeatInfo) (topicRange, error) {
	if !strings.Contains(name, numberWildcard) {
		topic, err := s.lookupTopic(name, cluster)
		return topicRange{first: topic, count: 1}, err
	}
	var found []topicRange
	for _, r := range s.topicsByPattern[name] {
		if cluster < 0 || r.cluster == cluster {
			found = append(found, r)
		}
	}
	switch {
	case len(found) == 0 && (len(s.topicsByName[name]) > 0 || s.invalidNames[name] || s.invalidNames[strings.TrimSuffix(name, "-"+numberWildcard)]):
		return topicRange{}, errAlreadyReported
	case len(found) == 0:
		return topicRange{}, fmt.Errorf("does not exist; %s", s.suggestName(name, s.topicPatterns(), "topics with a count"))
	case len(found) > 1:
		return topicRange{}, errors.New("is in several clusters; add cluster: NAME")
	case repeat.number == 0:
		return found[0], nil
	case repeat.total != found[0].count:
		return topicRange{}, fmt.Errorf("are %s, and %s are %d; where both have one count, each gets the topic of its number",
			quantity.FormatCount(found[0].count, "topic"), repeat.pattern, repeat.total)
	}
	return topicRange{first: found[0].first + repeat.number - 1, count: 1}, nil
}

// topicPatterns returns the name patterns of the topics that have a count.
func (s *resolver) topicPatterns() []string {
	var names []string
	for i := range s.file.topics.val {
		if a := &s.file.topics.val[i].val.repeatInfo; a.number == 1 {
			names = append(names, a.pattern)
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
		if err == nil && topics.count > 1 {
			err = fmt.Errorf("are %d topics; write topics: [%s] to share the rate over them, or count: %d for a producer of each", topics.count, f.topic.val, topics.count)
		}
		if err != nil {
			s.errorf(f.topic.node.pos, "topic: %s %v", quotePattern(f.topic.val), err)
		}
		p.Topic = topics.first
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
		if s.topicReferences += topics.count; err == nil && s.topicReferences > maxTopicReferences {
			err = fmt.Errorf("makes more than %s topics that producers and groups name together; name fewer", quantity.FormatInt(maxTopicReferences))
		}
		if err != nil {
			s.errorf(name.node.pos, "topics: %s %v", quotePattern(name.val), err)
			continue
		}
		if len(found) > 0 && s.spec.Topics[topics.first].Cluster != s.spec.Topics[found[0]].Cluster {
			s.errorf(name.node.pos, "topics: %s is in another cluster than the topics before it; %s one cluster", name.val, subject)
		}
		for t := topics.first; t < topics.first+topics.count; t++ {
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
