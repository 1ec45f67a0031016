package parse

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// A resolver builds a Spec from the decoded file. It applies defaults, resolves references and
// validates combinations of values. It skips invalid values, so that each mistake is reported only
// once.
type resolver struct {
	*parser
	file *rawScenario
	spec *scenario.Spec
	// startsAtZero is Options.StartsAtZero.
	startsAtZero bool
	isStored     bool   // see Options.IsStored
	warnedClient string // the label of the only client that new warnings concern, or ""
	// topicIndexesByName maps a topic name to its indexes in Spec.Topics. The maps for producers,
	// groups and services hold one index per name; if a producer or group name is duplicated, the
	// first entry wins.
	topicIndexesByName map[string][]int
	// topics repeated with count:, keyed by their name pattern, such as events-*
	topicRangesByPattern map[string][]topicRange
	producerIndexByName  map[string]int
	groupIndexByName     map[string]int
	serviceIndexByName   map[string]int
	// set of topic, producer and group names already reported as invalid
	invalidNames           map[string]bool
	hardwareProfilesByName map[string]*scenario.Hardware // cache of hardware profiles by name
	// cached results of resolving an evacuation, keyed by source and destination cluster
	evacuationsByClusterPair map[[2]int]evacuationResult
	// producer entries without a rate that only configure a group's or service's producer
	settingsOnlyProducers []*yamlValue[rawProducer]
	addedBrokerIDsByFault map[*rawFault][]int       // IDs of the brokers that each add_brokers fault adds
	userQuotas            map[string]scenario.Quota // quotas by user name
	userNames             []string
	nodePools             []nodePool // node pools that consumer groups run on
	topicReferenceCount   int        // total number of topic references by producers and groups
}

func (s *resolver) resolve() {
	f := s.file
	spec := s.spec
	s.invalidNames = map[string]bool{}
	s.topicRangesByPattern = map[string][]topicRange{}
	spec.Name = f.name.val
	spec.Description = f.description.val
	spec.Duration = f.duration.val
	spec.Drain = f.drainTimeout.orDefault(time.Minute)
	spec.Warmup = f.warmup.orDefault(0)
	spec.Replications = f.runCount.orDefault(scenario.DefaultRuns)
	spec.MayAddRuns = !f.runCount.isSet()
	spec.Seed = f.seed.orDefault(1)
	s.resolveTraffic()
	if f.warmup.valid && f.duration.valid && spec.Warmup >= spec.Duration {
		s.errorf(f.warmup.node.Position,
			"warmup: %s must be shorter than the duration of %s, or there is nothing to report",
			format.ExactDuration(spec.Warmup), format.ExactDuration(spec.Duration))
	}
	s.resolveClockValues()
	s.resolvePrecision()
	s.resolveClusters()
	s.resolveTopics()
	s.resolveUsers()
	s.resolveOperators()
	s.resolveProducers()
	s.resolveServices()
	s.resolveConsumerGroups()
	s.resolveBackoffModes()
	s.resolveRequestSources()
	s.moveTracesToPeak()
	s.moveSchedules()
	s.placeTemporaryTraffic()
	s.warnAboutServices()
	s.resolveFaults()
	s.checkTieredTopics()
	s.resolveLinks()
	s.applyDefaultZones()
	s.resolveYear()
	s.resolveWorstCase()
	s.resolveAlerts()
	s.resolveObjectives()
}

// reduceDefaultRuns lowers the number of runs of a large scenario that does not set it.
func (s *resolver) reduceDefaultRuns() {
	runs := s.spec.AffordableRuns()
	if s.file.runCount.isSet() || runs == scenario.DefaultRuns {
		return
	}
	s.spec.Replications = runs
	s.spec.ReducedRuns = runs
	s.warn(diag.FewerRuns, s.file.duration.node.Position,
		"the scenario is large, so it has %d runs instead of the default %d; for narrower confidence intervals, "+
			"add runs: %[2]d or pass --runs %[2]d", runs, scenario.DefaultRuns)
}

func (s *resolver) resolvePrecision() {
	f := &s.file.precisionTarget
	if !f.valid {
		return
	}
	p := &scenario.PrecisionTarget{
		RelativeError: f.val.relativeError.val, MaxTime: f.val.maxWallClockTime.orDefault(time.Minute),
	}
	if f.val.metric.valid {
		ref, err := s.parseMetricRef(f.val.metric.val)
		if err == nil && ref.metric.IsOfSearch() {
			err = errors.New("more runs do not change the worst case; choose a metric such as records.lost.acked")
		}
		if err == nil && !scenario.IsOfOwnRuns(ref.canonicalText) {
			err = errors.New("precision applies to the scenario's own runs; remove period=year, and run with --years 1")
		}
		if err != nil {
			s.errorf(f.val.metric.node.Position, "metric: %v", err)
		}
		p.Metric = ref.canonicalText
	}
	s.spec.Precision = p
}

// recordInvalidName records the invalid name of an entry, so that references to it are not reported
// as further errors.
func (s *resolver) recordInvalidName(n *yamlValue[string]) {
	if n.isSet() && n.node.Kind == scalarNode {
		s.invalidNames[n.node.Text] = true
	}
}

func (s *resolver) checkUniqueNames(noun string, names []*yamlValue[string]) {
	first := make(map[string]*node, len(names))
	for _, n := range names {
		if !n.valid {
			s.recordInvalidName(n)
			continue
		}
		if previous, duplicate := first[n.val]; duplicate {
			s.errorf(n.node.Position, "the %s %s is defined twice, first %s; names must be unique",
				noun, n.val, describePosition(previous.Position))
			continue
		}
		first[n.val] = n.node
	}
}

func (s *resolver) clusterNames() []string {
	return candidateNames(s.spec.Clusters, func(c *scenario.Cluster) string { return c.Name })
}

// lookupCluster returns the index of the named cluster, or -1 if the key is absent. ok is false if
// the name is invalid or unknown, in which case a problem has been reported.
func (s *resolver) lookupCluster(name *yamlValue[string]) (index int, ok bool) {
	if !name.isSet() {
		return -1, true
	}
	if !name.valid {
		return -1, false
	}
	if len(s.clusterNames()) == 0 {
		s.errorf(
			name.node.Position,
			"cluster: the scenario has a single unnamed cluster; remove this key, "+
				"or name the cluster with clusters: {%s: {...}}", name.val,
		)
		return -1, false
	}
	index = s.lookupRegion("cluster", name)
	return index, index >= 0
}

// lookupTopic returns the index of the named topic in a cluster, or in any cluster if cluster is
// -1. The error text is meant to follow the topic name in a message.
func (s *resolver) lookupTopic(name string, cluster int) (int, error) {
	found := -1
	for _, i := range s.topicIndexesByName[name] {
		switch {
		case cluster >= 0 && s.spec.Topics[i].Cluster != cluster:
		case found >= 0 && s.spec.Topics[found].Cluster != s.spec.Topics[i].Cluster:
			return 0, errors.New("exists in several clusters; add cluster: NAME")
		case found < 0:
			found = i
		}
	}
	switch {
	case found >= 0:
		return found, nil
	case s.invalidNames[name]:
		return 0, errAlreadyReported
	}
	var names []string
	for _, t := range s.spec.Topics[:min(len(s.spec.Topics), maxSuggestionCandidates)] {
		if t.Name != "" && (cluster < 0 || t.Cluster == cluster) {
			names = append(names, t.Name)
		}
	}
	return 0, fmt.Errorf("does not exist; %s", s.suggestName(name, names, "topics"))
}

// suggestName calls didYouMean, unless there are already too many problems for the message to be
// shown.
func (s *resolver) suggestName(name string, known []string, nouns string) string {
	if s.hasTooManyProblems() {
		return "choose one of the " + nouns
	}
	return didYouMean(name, known, nouns)
}

// candidateNames returns the non-empty names among the first maxSuggestionCandidates items, for use
// in suggestions.
func candidateNames[T any](all []T, name func(*T) string) []string {
	all = all[:min(len(all), maxSuggestionCandidates)]
	names := make([]string, 0, len(all))
	for i := range all {
		if n := name(&all[i]); n != "" {
			names = append(names, n)
		}
	}
	return names
}

// indexByName maps each name to the index of the first item that has it.
func indexByName[T any](all []T, name func(*T) string) map[string]int {
	index := make(map[string]int, len(all))
	for i := range all {
		if _, exists := index[name(&all[i])]; !exists {
			index[name(&all[i])] = i
		}
	}
	return index
}

func producerName(p *scenario.Producer) string { return p.Name }

func groupName(g *scenario.Group) string { return g.Name }

// joinNames lists the names of the items with the given indexes.
func joinNames[T any](all []T, indexes []int, name func(*T) string) string {
	names := lists.Map(indexes, func(i int) string { return name(&all[i]) })
	return strings.Join(names, ", ")
}

// findCycle returns a cycle in the graph of the vertices 0 to count-1, or nil if there is none.
func findCycle(count int, successors func(int) []int) (cycle []int) {
	done := make([]bool, count) // done[i] is true once vertex i is known to reach no cycle.
	var trail []int
	var hasCycle func(i int) bool
	hasCycle = func(i int) bool {
		if done[i] {
			return false
		}
		if at := slices.Index(trail, i); at >= 0 {
			cycle = trail[at:]
			return true
		}
		trail = append(trail, i)
		if slices.ContainsFunc(successors(i), hasCycle) {
			return true
		}
		trail = trail[:len(trail)-1]
		done[i] = true
		return false
	}
	for i := range count {
		if hasCycle(i) {
			break
		}
	}
	return cycle
}

func topicName(t *scenario.Topic) string { return t.Name }
