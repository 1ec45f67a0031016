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

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// usedSamples records the samples that a Sampler has drawn, including those that another Sampler
// simulated.
type usedSamples struct {
	mutex   sync.Mutex
	samples map[*sampleSet]map[int]*batch.FaultImpact
}

func (r *usedSamples) add(set *sampleSet, number int, view *batch.FaultImpact) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.samples == nil {
		r.samples = make(map[*sampleSet]map[int]*batch.FaultImpact)
	}
	if r.samples[set] == nil {
		r.samples[set] = make(map[int]*batch.FaultImpact)
	}
	r.samples[set][number] = view
}

// SampledIncidents returns the incidents that have been drawn so far. It does not include
// baselines.
func (s *Sampler) SampledIncidents() []result.Incident {
	s.used.mutex.Lock()
	defer s.used.mutex.Unlock()
	var sampled []result.Incident
	for _, set := range s.sampleSets.values() { // sorted by key, so other cache entries do not affect the order
		if views := s.used.samples[set]; len(views) > 0 {
			sampled = append(sampled, set.summarize(views))
		}
	}
	return sampled
}

// summarize returns, for each sample, how long records waited for an acknowledgement and for a
// consumer in the partitions whose leader failed.
func (set *sampleSet) summarize(views map[int]*batch.FaultImpact) result.Incident {
	sampled := result.Incident{What: DescribeFaults(set.key.faults), Key: cacheKey(set.spec)}
	if set.key.isRateSensitive {
		sampled.Rate = float64(set.key.rate())
	}
	identity := &timeline{warmup: set.key.warmup, instants: []time.Duration{0}, offsets: make([]time.Duration, 2*len(set.key.faults)+1)}
	leaderClass := set.key.classes[len(set.key.classes)-1] // in the last class, the leader is affected
	for _, number := range slices.Sorted(maps.Keys(views)) {
		o := set.outcomePerGroupKind(views[number], leaderClass, identity)
		longest := Span{}
		for g := range o.Groups {
			for _, r := range o.Groups[g].RecordWaits {
				longest = longerSpan(longest, r)
			}
		}
		sampled.Draws = append(sampled.Draws, result.Draw{Number: number, Writes: o.ProduceStall.length(), Reads: longest.length()})
	}
	return sampled
}

// A Replay identifies a sampled incident as one replication of a scenario, so that it can be rerun
// with an event log.
type Replay struct {
	Spec      *scenario.Spec
	NamedSpec *scenario.Spec // Spec with the topic and client names of the full scenario
	Number    int            // zero-based replication number
}

// Replay returns the scenario and replication of the sample that draw selects.
func (s *Sampler) Replay(ctx context.Context, incident Incident, draw int) (*Replay, error) {
	if err := s.checkSupported(&incident); err != nil {
		return nil, err
	}
	levels := s.bracketLoad(&incident, s.timelineOf(&incident))
	k := &levels.low
	if levels.fraction >= 0.5 {
		k = &levels.high
	}
	set, view, err := s.sample(ctx, k, draw)
	if err != nil {
		return nil, err
	}
	trimmed := *set.spec // a copy that ends when the incident ends
	trimmed.Duration = time.Duration(math.Ceil(view.RecoveredAt.Seconds())) * time.Second
	return &Replay{&trimmed, s.withOriginalNames(trimmed, &incident), draw % s.sampleCount}, nil
}

// withOriginalNames returns a reduced scenario renamed after the full one. It uses the names of the
// topic, of the first client of each kind, and of the rack where the incident began.
func (s *Sampler) withOriginalNames(reduced scenario.Spec, incident *Incident) *scenario.Spec {
	topic := incident.Topic
	reduced.Topics, reduced.Producers, reduced.Groups = slices.Clone(reduced.Topics), slices.Clone(reduced.Producers), slices.Clone(reduced.Groups)
	reduced.Topics[0].Name = s.spec.Topics[topic].Name
	for at, i := range producersByTopic(s.spec)[topic] {
		if kind := s.topics[topic].kindByProducer[at]; slices.Index(s.topics[topic].kindByProducer, kind) == at {
			reduced.Producers[kind].Name = s.spec.Producers[i].Name
		}
	}
	at := 0
	for i := range s.spec.Groups {
		if !slices.Contains(s.spec.Groups[i].Topics, topic) {
			continue
		}
		if kind := s.topics[topic].kindByGroup[at]; slices.Index(s.topics[topic].kindByGroup, kind) == at {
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

// DescribeFaults returns a short description of faults, such as "a broker dies (4 at once)" or "a
// broker dies; a broker is paused for 15s, 5s later".
func DescribeFaults(faults []scenario.Fault) string {
	var phrases []string
	for i := 0; i < len(faults); {
		text, repeats := describeFault(&faults[i]), 1
		for i+repeats < len(faults) && faults[i+repeats].At == faults[i].At && describeFault(&faults[i+repeats]) == text {
			repeats++
		}
		if repeats > 1 {
			text += fmt.Sprintf(" (%d at once)", repeats)
		}
		if i > 0 && faults[i].At > faults[i-1].At {
			text += fmt.Sprintf(", %v later", faults[i].At-faults[i-1].At)
		}
		phrases = append(phrases, text)
		i += repeats
	}
	return strings.Join(phrases, "; ")
}

func describeFault(f *scenario.Fault) string {
	switch f.Kind { //nolint:exhaustive // the others have no price
	case scenario.BrokerCrash:
		return "a broker dies"
	case scenario.BrokerStop:
		return "a broker is stopped"
	case scenario.BrokerPause:
		return "a broker is paused " + describeDuration(f.Duration)
	case scenario.MachineLoss:
		return "a broker's machine is lost"
	case scenario.DiskLoss:
		return "a broker loses its disks"
	case scenario.NetworkPartition:
		return "a broker is cut off " + describeDuration(f.Duration)
	case scenario.ControllerCrash:
		return "a controller dies"
	default:
		return strings.ReplaceAll(f.Kind.String(), "_", " ")
	}
}

func describeDuration(d time.Duration) string {
	if d == scenario.Forever {
		return "for good"
	}
	return fmt.Sprintf("for %v", d)
}
