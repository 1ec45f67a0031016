package impact

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// An incidentSampleTracker records which simulated incidents a Sampler has used, including cached
// ones that another Sampler simulated.
type incidentSampleTracker struct {
	mutex              sync.Mutex
	impactsBySampleSet map[*incidentSampleSet]map[int]*sample
	ofCachedRuns       []result.Incident
}

func (t *incidentSampleTracker) add(set *incidentSampleSet, number int, measured *sample) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if t.impactsBySampleSet == nil {
		t.impactsBySampleSet = make(map[*incidentSampleSet]map[int]*sample)
	}
	if t.impactsBySampleSet[set] == nil {
		t.impactsBySampleSet[set] = make(map[int]*sample)
	}
	t.impactsBySampleSet[set][number] = measured
}

// SampledIncidents returns the simulated incidents that the Sampler has used so far. It does not
// include baseline runs, which have no faults.
func (s *Sampler) SampledIncidents() []result.Incident { return s.usedSamples.incidents() }

// A trackerKey finds the tracker of one run in a context.
type trackerKey struct{ sampler *Sampler }

// TrackIncidents returns a context for one run, and a function that is like SampledIncidents for that run alone.
func (s *Sampler) TrackIncidents(ctx context.Context) (context.Context, func() []result.Incident) {
	t := new(incidentSampleTracker)
	return context.WithValue(ctx, trackerKey{s}, t), t.incidents
}

// AddIncidents adds the incidents of a run to SampledIncidents. A run that comes from a cache has not requested them.
func (s *Sampler) AddIncidents(incidents []result.Incident) {
	s.usedSamples.mutex.Lock()
	defer s.usedSamples.mutex.Unlock()
	s.usedSamples.ofCachedRuns = append(s.usedSamples.ofCachedRuns, incidents...)
}

func (s *Sampler) trackSample(ctx context.Context, set *incidentSampleSet, number int, measured *sample) {
	s.usedSamples.add(set, number, measured)
	if ofRun, ok := ctx.Value(trackerKey{s}).(*incidentSampleTracker); ok {
		ofRun.add(set, number, measured)
	}
}

// incidents returns the tracked incidents in the order of their keys, each with its draws in ascending order.
func (t *incidentSampleTracker) incidents() (merged []result.Incident) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	all := slices.Clone(t.ofCachedRuns)
	for set, impactsByRun := range t.impactsBySampleSet { // order: sorted below
		all = append(all, set.summarize(impactsByRun))
	}
	slices.SortFunc(all, func(a, b result.Incident) int { return strings.Compare(a.Key, b.Key) })

	for _, x := range all {
		if len(merged) == 0 || merged[len(merged)-1].Key != x.Key {
			merged = append(merged, x)
			continue
		}
		last := &merged[len(merged)-1]
		draws := slices.Concat(last.Draws, x.Draws)
		slices.SortFunc(draws, func(a, b result.Draw) int { return a.Number - b.Number })
		last.Draws = slices.Compact(draws)
	}
	return merged
}

// summarize returns, for each simulated run of the incident, how long records waited for an
// acknowledgement and for a consumer in the partitions whose leader failed.
func (set *incidentSampleSet) summarize(impactsByRun map[int]*sample) result.Incident {
	sampled := result.Incident{What: DescribeFaults(set.key.faults), Key: set.impactsByRun.scope}
	if set.key.isRateSensitive {
		sampled.Rate = float64(set.key.rate())
	}
	identity := &compressedTimeline{
		warmup:                 set.key.warmup,
		faultEventTimes:        []time.Duration{0},
		cumulativeSkippedTimes: make([]time.Duration, 2*len(set.key.faults)+1),
	}
	// Take the last replica placement, because the one with a failed leader sorts last.
	leaderClass := set.key.placementClasses[len(set.key.placementClasses)-1]
	for _, number := range slices.Sorted(maps.Keys(impactsByRun)) {
		o := set.outcomePerGroupConfig(impactsByRun[number], leaderClass, identity)
		longest := TimeInterval{}
		for g := range o.ConsumerGroupOutcomes {
			for _, r := range o.ConsumerGroupOutcomes[g].DeliveryDelays {
				longest = longerInterval(longest, r)
			}
		}
		sampled.Draws = append(sampled.Draws, result.Draw{
			Number: number, Writes: o.ProduceStall.duration(), Reads: longest.duration(),
		})
	}
	return sampled
}

// A Replay holds the scenario and run number of a simulated incident, so that it can be rerun with
// an event log.
type Replay struct {
	Spec                  *scenario.Spec
	SpecWithOriginalNames *scenario.Spec // Spec with the topic and client names of the full scenario
	RunIndex              int            // zero-based number of the run to repeat
	Incident              *Incident      // the incident that Spec simulates; nil if the sampler did not create Spec
}

// Replay returns the scenario and run index needed to rerun one simulation of an incident. The draw
// argument selects the simulation, as in Outcomes.
func (s *Sampler) Replay(ctx context.Context, incident Incident, draw int) (*Replay, error) {
	if incident.IsTransactionState {
		return s.transactionState.Replay(ctx, s.asTransactionStateIncident(incident), draw)
	}
	if err := s.checkSupported(&incident); err != nil {
		return nil, err
	}
	bracket, _ := s.bracketAndTimelineOf(&incident)
	k := &bracket.lowerRateKey
	if bracket.interpolationFraction >= 0.5 {
		k = &bracket.higherRateKey
	}
	set, measured, err := s.getOrSimulateIncident(ctx, k, draw)
	if err != nil {
		return nil, err
	}
	trimmed := *set.spec // Copy the scenario and shorten it to end when the cluster has recovered.
	trimmed.Duration = time.Duration(math.Ceil(measured.RecoveredAt.Seconds())) * time.Second
	return &Replay{&trimmed, s.withOriginalNames(trimmed, &incident), draw % s.sampleCount, &incident}, nil
}

// withOriginalNames returns a scaled-down scenario with names from the full one. It uses the names
// of the topic, of the first client with each configuration, and of the rack where the incident
// began.
func (s *Sampler) withOriginalNames(reduced scenario.Spec, incident *Incident) *scenario.Spec {
	topic := incident.TopicIndex
	reduced.Topics = slices.Clone(reduced.Topics)
	reduced.Producers = slices.Clone(reduced.Producers)
	reduced.Groups = slices.Clone(reduced.Groups)
	reduced.Topics[0].Name = s.spec.Topics[topic].Name
	for at, i := range s.topicClientsByIndex[topic].producerIndexes {
		kind := s.topicClientsByIndex[topic].configIndexByProducer[at]
		if slices.Index(s.topicClientsByIndex[topic].configIndexByProducer, kind) == at {
			reduced.Producers[kind].Name = s.spec.Producers[i].Name
		}
	}
	at := 0
	for i := range s.spec.Groups {
		if !slices.Contains(s.spec.Groups[i].Topics, topic) {
			continue
		}
		kind := s.topicClientsByIndex[topic].configIndexByGroup[at]
		if slices.Index(s.topicClientsByIndex[topic].configIndexByGroup, kind) == at {
			for n, c := range followerCopiesOf(reduced.Groups, kind) {
				reduced.Groups[c].Name = followerCopyName(s.spec.Groups[i].Name, n+1)
			}
			reduced.Groups[kind].Name = s.spec.Groups[i].Name
		}
		at++
	}
	reduced.Clusters = slices.Clone(reduced.Clusters)
	brokers := slices.Clone(reduced.Clusters[0].Brokers)
	reduced.Clusters[0].Brokers = brokers
	for i, first := 0, brokers[0].Rack; i < len(brokers) && incident.Rack != ""; i++ {
		switch brokers[i].Rack {
		case first:
			brokers[i].Rack = incident.Rack
		case incident.Rack:
			brokers[i].Rack = first
		}
	}
	return &reduced
}

// DescribeFaults returns a short description of faults, such as "4 brokers die" or "a
// broker dies, and a broker is paused for 15s, 5s later".
func DescribeFaults(faults []scenario.Fault) string {
	type event struct {
		at   time.Duration
		text string
	}
	events := make([]event, len(faults))
	counts := map[event]int{}
	for i := range faults {
		events[i] = event{faults[i].At, describeFault(&faults[i]).one}
		counts[events[i]]++
	}
	var phrases []string
	for i, e := range events {
		text := e.text
		repeats := counts[e]
		if repeats == 0 { // An equal event has been described.
			continue
		}
		delete(counts, e)
		if repeats > 1 {
			text = describeFault(&faults[i]).simultaneous(repeats)
		}
		if i > 0 && faults[i].At > faults[i-1].At {
			text += fmt.Sprintf(", %v later", faults[i].At-faults[i-1].At)
		}
		phrases = append(phrases, text)
	}
	return strings.Join(phrases, ", and ")
}

// A faultPhrase describes one fault, and several equal ones. several follows a count, and is "" if there is
// no plural.
type faultPhrase struct{ one, several string }

// simultaneous describes count equal faults that occur at the same time.
func (p faultPhrase) simultaneous(count int) string {
	if p.several == "" {
		return fmt.Sprintf("%s (%d at once)", p.one, count)
	}
	return fmt.Sprintf("%d %s", count, p.several)
}

// followedBy returns the phrase with text appended to each of its forms.
func (p faultPhrase) followedBy(text string) faultPhrase {
	p.one += text
	if p.several != "" {
		p.several += text
	}
	return p
}

func describeFault(f *scenario.Fault) faultPhrase {
	switch f.Kind { //nolint:exhaustive // the impact of other faults is not sampled
	case scenario.BrokerCrash:
		return faultPhrase{"a broker dies", "brokers die"}
	case scenario.BrokerStop:
		return faultPhrase{"a broker is stopped", "brokers are stopped"}
	case scenario.BrokerPause:
		return faultPhrase{"a broker is paused ", "brokers are paused "}.followedBy(describeDuration(f.Duration))
	case scenario.MachineLoss:
		if affectsOnlyController(*f) {
			return faultPhrase{"a controller's machine is lost", "controller machines are lost"}
		}
		return faultPhrase{"a broker's machine is lost", "broker machines are lost"}
	case scenario.DiskLoss:
		return faultPhrase{"a broker loses its disks", "brokers lose their disks"}
	case scenario.NetworkPartition:
		return describeIsolatedNodes(f).followedBy(" cut off " + describeDuration(f.Duration))
	case scenario.ControllerCrash:
		return faultPhrase{"a controller dies", "controllers die"}
	default:
		return faultPhrase{one: strings.ReplaceAll(f.Kind.String(), "_", " ")}
	}
}

// describeIsolatedNodes names the side of a network partition that has fewer brokers.
func describeIsolatedNodes(f *scenario.Fault) faultPhrase {
	var brokers [2]int
	for s, side := range f.Between {
		for _, t := range side {
			if t.Kind == scenario.TargetBroker {
				brokers[s]++
			} else if t.Kind == scenario.TargetEachBroker || t.Kind == scenario.TargetCluster {
				brokers[s] += minReducedBrokers
			}
		}
	}
	s := slices.Index(brokers[:], min(brokers[0], brokers[1]))
	switch {
	case brokers[s] == 1:
		return faultPhrase{"a broker is", "brokers are"}
	case brokers[s] > 1:
		return faultPhrase{one: "brokers are"}
	case slices.ContainsFunc(f.Between[s], func(t scenario.Target) bool { return t.Kind == scenario.TargetController }):
		return faultPhrase{one: "controllers are"}
	}
	return faultPhrase{one: "clients are"}
}

func describeDuration(d time.Duration) string {
	if d == scenario.Forever {
		return "permanently"
	}
	return fmt.Sprintf("for %v", d)
}
