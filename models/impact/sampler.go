package impact

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Options configures a Sampler.
type Options struct {
	SampleCount int // samples per kind of incident; at least 12 unless Approximate; 0 means 20
	Workers     int // maximum number of concurrent simulations; at least 1
	// Progress, if not nil, is called with a description of the current simulation and its
	// progress. Calls are never concurrent.
	Progress func(what string, done, total int)
	// Approximate is for callers that sample very many incidents. High record rates are then not
	// simulated, but extrapolated from lower rates with a power law.
	Approximate bool
	Cache       *Cache // simulations shared with other samplers; may be nil
}

// Cache holds simulation results, keyed by the reduced scenario that produced them, so that similar
// scenarios can reuse them. It is safe for concurrent use.
type Cache struct {
	sampleSets        memo[*sampleSet]
	baselines         memo[*Baseline]
	groupBaselines    memo[*GroupBaseline]
	idleProbabilities memo[float64]
	steadyStates      memo[*timelapse.SteadyState]
}

const (
	minSampleCount     = 12
	defaultSampleCount = 20
)

// A Sampler provides the incident impacts for one scenario and is shared by all of its runs. It is
// safe for concurrent use. Each sample is simulated once, on first use, and does not depend on
// which goroutine requested it.
type Sampler struct {
	spec        *scenario.Spec
	sampleCount int
	maxLog2Rate int // at most 2^maxLog2Rate records/s per partition are simulated
	exactWaits  map[time.Duration]bool
	topics      []topicClients // indexed like Spec.Topics
	pool        runnerPool
	// These memos are keyed by the caller's request. They point into the Cache, where topics with
	// the same settings share one simulation.
	setsByRequest           memo[*sampleSet]
	baselinesByRequest      memo[*Baseline]
	groupBaselinesByRequest memo[*GroupBaseline]
	idleByRequest           memo[float64]
	used                    usedSamples
	*Cache
}

// A sampleSet holds the samples of one kind of incident. Each sample is simulated when it is first
// drawn.
type sampleSet struct {
	key     sampleKey // first key that requested the set; later ones have the same partition layout
	spec    *scenario.Spec
	model   *batch.Model
	samples memo[batch.FaultImpact] // keyed by sample number
}

// NewSampler returns a Sampler for spec. It does not modify spec.
func NewSampler(spec *scenario.Spec, options Options) *Sampler {
	sampleCount := options.SampleCount
	if sampleCount == 0 {
		sampleCount = defaultSampleCount
	}
	cache := options.Cache
	if cache == nil {
		cache = &Cache{}
	}
	maxLoad, minCount := defaultMaxLog2Rate, minSampleCount
	if options.Approximate {
		maxLoad, minCount = approximateMaxLog2Rate, 1
	}
	return &Sampler{
		Cache: cache, maxLog2Rate: maxLoad,
		topics: clientsByTopic(spec), spec: spec, sampleCount: max(minCount, sampleCount), exactWaits: configuredWaits(spec),
		pool: runnerPool{semaphore: make(chan struct{}, max(1, options.Workers)), progress: options.Progress},
	}
}

// SampleCount returns the number of samples per kind of incident. Draws that differ by a multiple
// of it select the same sample.
func (s *Sampler) SampleCount() int { return s.sampleCount }

// Outcomes returns the effect of an incident on a partition of each of its classes, in the order of
// incident.Classes. The draw argument selects one of the samples, the same one for all topics and
// loads. The error is either that of ctx or a user-facing explanation of why the incident cannot be
// sampled.
func (s *Sampler) Outcomes(ctx context.Context, incident Incident, draw int) ([]Outcome, error) {
	if err := s.checkSupported(&incident); err != nil {
		return nil, err
	}
	t := s.timelineOf(&incident)
	levels := s.bracketLoad(&incident, t)
	outcomes, err := s.outcomesAtLoad(ctx, &levels.low, &incident, t, draw)
	if err != nil {
		return nil, err
	}
	if levels.fraction > 0 {
		atHighLoad, err := s.outcomesAtLoad(ctx, &levels.high, &incident, t, draw)
		if err != nil {
			return nil, err
		}
		for i := range outcomes {
			outcomes[i].interpolate(&atHighLoad[i], levels.fraction)
		}
	}
	for i := range outcomes {
		outcomes[i].scaleRecords(levels.recordScale)
	}
	if levels.low.isRateSensitive {
		if err := s.useEvenSpreadForFollowers(ctx, &levels.evenSpread, &incident, t, draw, outcomes); err != nil {
			return nil, err
		}
	}
	return outcomes, s.addTailRisk(ctx, &incident, outcomes)
}

// useEvenSpreadForFollowers replaces the consumer waits of partitions that lose only a follower
// with those from a reduced scenario with evenly spread records. The high watermark of such a
// partition stalls from the start of the fault. A producer without keys fills one partition at a
// time, so in its own scenario the first waiting record arrives seconds later or never, and the
// flow model would count no lag until then.
func (s *Sampler) useEvenSpreadForFollowers(ctx context.Context, even *sampleKey, incident *Incident, t *timeline, draw int, outcomes []Outcome) error {
	keepsLeader := func(c PlacementClass) bool { return c[0] == 0 }
	if len(s.topics[incident.Topic].kindByGroup) == 0 || !slices.ContainsFunc(incident.Classes, keepsLeader) {
		return nil
	}
	evenly, err := s.outcomesAtLoad(ctx, even, incident, t, draw)
	if err != nil {
		return err
	}
	for i, c := range incident.Classes {
		if keepsLeader(c) {
			evenly[i].scaleRecords(float64(incident.Rate / even.rate()))
			outcomes[i].Groups = evenly[i].Groups
		}
	}
	return nil
}

// outcomesAtLoad returns the outcomes of an incident at the single load step of k.
func (s *Sampler) outcomesAtLoad(ctx context.Context, k *sampleKey, incident *Incident, t *timeline, draw int) ([]Outcome, error) {
	set, view, err := s.sample(ctx, k, draw)
	if err != nil {
		return nil, err
	}
	outcomes := make([]Outcome, 0, len(incident.Classes))
	for _, c := range incident.Classes {
		outcomes = append(outcomes, set.outcomePerGroup(view, c, t, s.topics[incident.Topic].kindByGroup))
	}
	return outcomes, nil
}

// FencedBrokers returns how many brokers the controllers fenced in the sample that draw selects.
func (s *Sampler) FencedBrokers(ctx context.Context, incident Incident, draw int) (int64, error) {
	if err := s.checkSupported(&incident); err != nil {
		return 0, err
	}
	levels := s.bracketLoad(&incident, s.timelineOf(&incident))
	_, view, err := s.sample(ctx, &levels.low, draw)
	if err != nil {
		return 0, err
	}
	return view.Fencings, nil
}

// sample returns the sample set for k and the sample that draw selects, simulating the sample if it
// is not cached.
func (s *Sampler) sample(ctx context.Context, k *sampleKey, draw int) (*sampleSet, *batch.FaultImpact, error) {
	set, err := s.setsByRequest.get(ctx, k.encode(), func(ctx context.Context) (*sampleSet, error) {
		spec := s.reducedSpec(k)
		return s.sampleSets.get(ctx, cacheKey(spec), func(context.Context) (*sampleSet, error) {
			model, err := batch.New(spec)
			return &sampleSet{key: *k, spec: spec, model: model}, err
		})
	})
	if err != nil {
		return nil, nil, err
	}
	number := draw % s.sampleCount
	view, err := set.samples.get(ctx, strconv.Itoa(number), func(ctx context.Context) (batch.FaultImpact, error) {
		defer s.pool.acquire(DescribeFaults(set.spec.Faults))()
		runner := s.pool.getRunner(set.model)
		defer s.pool.idleRunners.Put(runner)
		return runner.MeasureImpact(ctx, number)
	})
	if err != nil {
		return nil, nil, err
	}
	s.used.add(set, number, &view)
	return set, &view, nil
}
