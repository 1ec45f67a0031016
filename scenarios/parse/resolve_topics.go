package parse

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// maxReferences bounds how many topics producers and groups name together, each as often
// as it is named: a few words may stand for many.
const maxReferences = 2_000_000

// A topicRange is topics that follow each other in Spec.Topics.
type topicRange struct{ first, count, cluster int }

// noteAlike remembers where topics begin that were written as one.
func (s *resolver) noteAlike(a *alike, topic, cluster int) {
	if a.number != 1 {
		return
	}
	if s.topicsAlike == nil {
		s.topicsAlike = make(map[string][]topicRange)
	}
	s.topicsAlike[a.series] = append(s.topicsAlike[a.series], topicRange{topic, a.of, cluster})
}

// topicsBy finds the topics that a name stands for: one, or with a * all that were written
// so; for one of several entries that are alike, the topic of its own number. The error
// continues a sentence about the name.
func (s *resolver) topicsBy(name string, cluster int, who *alike) (topicRange, error) {
	if !strings.Contains(name, star) {
		topic, err := s.topic(name, cluster)
		return topicRange{first: topic, count: 1}, err
	}
	var found []topicRange
	for _, r := range s.topicsAlike[name] {
		if cluster < 0 || r.cluster == cluster {
			found = append(found, r)
		}
	}
	switch {
	case len(found) == 0 && (len(s.topicsNamed[name]) > 0 || s.noNames[name] || s.noNames[strings.TrimSuffix(name, "-"+star)]):
		return topicRange{}, errFollows
	case len(found) == 0:
		return topicRange{}, fmt.Errorf("does not exist; %s", s.near(name, s.seriesNames(), "topics with a count"))
	case len(found) > 1:
		return topicRange{}, errors.New("is in several clusters; add cluster: NAME")
	case who.number == 0:
		return found[0], nil
	case who.of != found[0].count:
		return topicRange{}, fmt.Errorf("are %s, and %s are %d; where both have one count, each gets the topic of its number",
			quantity.FormatCount(found[0].count, "topic"), who.series, who.of)
	}
	return topicRange{first: found[0].first + who.number - 1, count: 1}, nil
}

// seriesNames are the names of topics with a count, as written.
func (s *resolver) seriesNames() []string {
	var names []string
	for i := range s.file.topics.is {
		if a := &s.file.topics.is[i].is.alike; a.number == 1 {
			names = append(names, a.series)
		}
	}
	return names
}

// producerTopics finds what a producer writes to: one topic, or several of one cluster.
func (s *resolver) producerTopics(p *scenario.Producer, f *fileProducer) {
	cluster, good := s.clusterOf(&f.cluster)
	switch {
	case !good:
	case f.topic.given() && f.topics.given():
		s.problem(f.topics.node.at, "topic and topics are both given; keep one")
	case f.topic.known:
		topics, err := s.topicsBy(f.topic.is, cluster, &f.alike)
		if err == nil && topics.count > 1 {
			err = fmt.Errorf("are %d topics; write topics: [%s] to share the rate over them, or count: %d for a producer of each", topics.count, f.topic.is, topics.count)
		}
		if err != nil {
			s.problem(f.topic.node.at, "topic: %s %v", shownSeries(f.topic.is), err)
		}
		p.Topic = topics.first
	case f.topics.known:
		if topics := s.topicList(&f.topics, cluster, &f.alike, "a producer writes to"); len(topics) > 0 {
			p.Topic = topics[0]
			if len(topics) > 1 {
				p.Topics = topics
			}
		}
	}
}

// shownSeries is a name for a message, which may have a * for a number.
func shownSeries(text string) string {
	if quantity.QuoteName(strings.Replace(text, star, "1", 1)) == strings.Replace(text, star, "1", 1) {
		return text
	}
	return quantity.Quote(text)
}

// groupTopics finds the topics of a group, which are all in one cluster.
func (s *resolver) groupTopics(g *scenario.Group, f *fileConsumer) {
	cluster, good := s.clusterOf(&f.cluster)
	if !good || !f.topics.known {
		return
	}
	g.Topics = s.topicList(&f.topics, cluster, &f.alike, "a group reads from")
	if len(g.Topics) > 0 {
		g.Cluster = s.spec.Topics[g.Topics[0]].Cluster
	}
}

// topicList finds the topics of a list, which are all in one cluster, and returns their
// indices in ascending order. does is whose list it is: a group reads from.
func (s *resolver) topicList(list *value[[]value[string]], cluster int, who *alike, does string) []int {
	if len(list.is) == 0 {
		s.problem(list.node.at, "topics has no entry; name at least one, as in topics: [events]")
	}
	var found []int
	there := make(map[int]bool, len(list.is))
	for i := range list.is {
		name := &list.is[i]
		if !name.known {
			continue
		}
		topics, err := s.topicsBy(name.is, cluster, who)
		if s.references += topics.count; err == nil && s.references > maxReferences {
			err = fmt.Errorf("makes more than %s topics that producers and groups name together; name fewer", quantity.FormatInt(maxReferences))
		}
		if err != nil {
			s.problem(name.node.at, "topics: %s %v", shownSeries(name.is), err)
			continue
		}
		if len(found) > 0 && s.spec.Topics[topics.first].Cluster != s.spec.Topics[found[0]].Cluster {
			s.problem(name.node.at, "topics: %s is in another cluster than the topics before it; %s one cluster", name.is, does)
		}
		for t := topics.first; t < topics.first+topics.count; t++ {
			if there[t] {
				s.problem(name.node.at, "topics: %s is given twice; keep one", s.spec.Topics[t].Name)
				break
			}
			there[t] = true
			found = append(found, t)
		}
	}
	slices.Sort(found)
	return found
}
