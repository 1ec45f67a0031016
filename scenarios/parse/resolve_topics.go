package parse

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
	"github.com/kafkasim/kafkasim/sim/format"
)

// maxTopicReferences limits the total number of topic references by producers and groups, because a
// short pattern can expand to many topics.
const maxTopicReferences = 2_000_000

var errTooManyTopicReferences = errors.New(
	"exceeds the limit of 2,000,000 topic references for all producers and groups together; list fewer topics",
)

// A topicRange is a range of consecutive topics in Spec.Topics.
type topicRange struct{ firstTopicIndex, topicCount, clusterIndex int }

func (r topicRange) indexes() []int {
	all := make([]int, r.topicCount)
	for i := range all {
		all[i] = r.firstTopicIndex + i
	}
	return all
}

// recordRepeatedTopics records the range of topics that a topic entry with count: expands to. It is
// called for each copy of the entry, but acts only on the first.
func (s *resolver) recordRepeatedTopics(a *repeatInfo, topic, cluster int) {
	if a.copyNumber != 1 {
		return
	}
	s.topicRangesByPattern[a.namePattern] = append(s.topicRangesByPattern[a.namePattern],
		topicRange{topic, a.copyCount, cluster})
}

// lookupTopics returns the indexes of the topics that a name refers to: one topic, or all topics of
// a pattern such as events-*. If the pattern is the name of a topic entry with count:, and the
// referring producer or group is repeated too, its n-th copy gets only the n-th topic. An error's
// text is a sentence fragment; the caller puts the name in front of it.
func (s *resolver) lookupTopics(name string, cluster int, repeat *repeatInfo) ([]int, error) {
	if !strings.Contains(name, scenariotree.NumberWildcard) {
		topic, err := s.lookupTopic(name, cluster)
		return []int{topic}, err
	}
	if s.topicReferenceCount > maxTopicReferences {
		return nil, errTooManyTopicReferences
	}
	var found []topicRange
	for _, r := range s.topicRangesByPattern[name] {
		if cluster < 0 || r.clusterIndex == cluster {
			found = append(found, r)
		}
	}
	switch {
	case len(found) == 0 && (len(s.topicIndexesByName[name]) > 0 || s.invalidNames[name] ||
		s.invalidNames[strings.TrimSuffix(name, "-"+scenariotree.NumberWildcard)]):
		return nil, errAlreadyReported
	case len(found) == 0:
		return s.matchTopics(name, cluster)
	case len(found) > 1:
		return nil, errors.New("exists in several clusters; add cluster: NAME")
	case repeat.copyNumber == 0:
		return found[0].indexes(), nil
	case repeat.copyCount != found[0].topicCount:
		return nil, fmt.Errorf("matches %s, but %s has a count of %d; use the same count, "+
			"so that each copy gets the topic with its number",
			format.Count(found[0].topicCount, "topic"), repeat.namePattern, repeat.copyCount)
	}
	return []int{found[0].firstTopicIndex + repeat.copyNumber - 1}, nil
}

// matchTopics returns the topics whose names match a pattern in which * stands for any text.
func (s *resolver) matchTopics(pattern string, cluster int) ([]int, error) {
	// Count the search as references, which bounds the time that a file with many patterns takes.
	s.topicReferenceCount += len(s.spec.Topics) / 10
	if s.topicReferenceCount > maxTopicReferences {
		return nil, errTooManyTopicReferences
	}
	var matches []int
	for i := range s.spec.Topics {
		t := &s.spec.Topics[i]
		// A malformed pattern matches nothing.
		if isMatch, _ := path.Match(pattern, t.Name); !isMatch || (cluster >= 0 && t.Cluster != cluster) {
			continue
		}
		if len(matches) > 0 && s.spec.Topics[matches[0]].Cluster != t.Cluster {
			return nil, errors.New("matches topics in several clusters; add cluster: NAME")
		}
		matches = append(matches, i)
	}
	if len(matches) == 0 {
		names := append(s.topicPatterns(), candidateNames(s.spec.Topics, topicName)...)
		return nil, fmt.Errorf("matches no topic; %s", s.suggestName(pattern, names, "topics"))
	}
	return matches, nil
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
		s.errorf(f.topics.node.Position, "topic and topics are both set; keep one")
	case f.topic.valid:
		topics, err := s.lookupTopics(f.topic.val, cluster, &f.repeatInfo)
		if err == nil && len(topics) > 1 {
			err = fmt.Errorf("matches %d topics; write topics: [%s] to spread the rate over them, "+
				"or count: %d for one producer per topic", len(topics), f.topic.val, len(topics))
		}
		if err != nil {
			s.errorf(f.topic.node.Position, "topic: %s %v", quotePattern(f.topic.val), err)
		}
		if len(topics) > 0 {
			p.Topic = topics[0]
		}
	case f.topics.valid:
		topics := s.resolveTopicList(&f.topics, cluster, &f.repeatInfo, "a producer can write to only")
		if len(topics) > 0 {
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
	example := strings.Replace(text, scenariotree.NumberWildcard, "1", 1)
	if quantity.QuoteName(example) == example {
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
	g.Topics = s.resolveTopicList(&f.topics, cluster, &f.repeatInfo, "a group can read from only")
	if len(g.Topics) > 0 {
		g.Cluster = s.spec.Topics[g.Topics[0]].Cluster
	}
}

// resolveTopicList returns the sorted indexes of the topics in a list, which must all be in one
// cluster. subject is a phrase for error messages, such as "a group reads from".
func (s *resolver) resolveTopicList(
	list *yamlValue[[]yamlValue[string]],
	cluster int,
	repeat *repeatInfo,
	subject string,
) []int {
	if len(list.val) == 0 {
		s.errorf(list.node.Position, "topics is empty; list at least one, such as topics: [events]")
	}
	var found []int
	seen := make(map[int]bool, len(list.val))
	for i := range list.val {
		name := &list.val[i]
		if !name.valid {
			continue
		}
		topics, err := s.lookupTopics(name.val, cluster, repeat)
		s.topicReferenceCount += len(topics)
		if err == nil && s.topicReferenceCount > maxTopicReferences {
			err = errTooManyTopicReferences
		}
		if err != nil {
			s.errorf(name.node.Position, "topics: %s %v", quotePattern(name.val), err)
			continue
		}
		if len(found) > 0 && s.spec.Topics[topics[0]].Cluster != s.spec.Topics[found[0]].Cluster {
			s.errorf(name.node.Position,
				"topics: %s is in a different cluster from the previous topics; %s one cluster", name.val, subject)
		}
		for _, t := range topics {
			if seen[t] {
				s.errorf(name.node.Position, "topics: %s appears twice; keep one", s.spec.Topics[t].Name)
				break
			}
			seen[t] = true
			found = append(found, t)
		}
	}
	slices.Sort(found)
	return found
}
