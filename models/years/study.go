package years

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/work"
)

// Options configures a Study.
type Options struct {
	// Sampler simulates incidents in the batch model on behalf of the flow model. Each draw needs a sample of its
	// own.
	Sampler *impact.Sampler
	// SamplesPerIncidentClass is about how many incidents of each kind are simulated at first. A scenario with many
	// random faults starts with half as many.
	SamplesPerIncidentClass int
	// RefinesFailedSends gives them a part of the budget even if no objective depends on them.
	RefinesFailedSends bool
	// ParallelFor calls do for 0..n-1 with any degree of concurrency, which does not affect the
	// result.
	ParallelFor func(n int, do func(i int))
	// BaseStudy, if not nil, is a study of the same scenario with other failure rates, whose sample
	// incidents are reused.
	BaseStudy *Study
	// Progress, if not nil, is called with the number of incidents simulated so far.
	Progress func(description string, done, total int)
}

// A Study estimates the impact of a scenario's random faults over its duration. It groups similar
// incidents into classes, each with a frequency and the impacts of some simulated incidents.
type Study struct {
	Options
	AddedRounds             int // how often the study has been refined
	layout                  clusterLayout
	metrics                 metricTable
	scaling                 scalingHistory
	produceLatency          *stats.Sketch // produce latency without faults, in nanoseconds; nil if not sampled
	faultFreeRuns           *sync.Map     // cache of faultFreeRun
	incidentClasses         []incidentClass
	singleFailureClassCount int // number of leading entries of incidentClasses that are single failures
	replicaSetCount         int // number of distinct replica sets

	// Simulated incidents leave out the losses that are calculated.
	logLosses, logLossesWithoutELR []*logLoss
	comparedLogLosses              []*logLoss // see WithComparedRetentions
	maxDrawnFailures               int        // of logLosses; 0 in a study with a BaseStudy
	logLossesByRates               *sync.Map  // of the studies based on this one, which its refinements share
	unreadSeconds                  []float64  // see unreadSecondsByTopic
	view                           humanErrorView
}

// An incidentClass is a group of similar incidents, with their frequency and some simulated
// samples.
type incidentClass struct {
	name                   string
	rngStreamName          string  // selects the random numbers of a run, so it must never change; if empty, name does
	expectedCountPerRun    float64 // expected number of incidents per run
	isHumanError           bool
	frequencyRelativeError float64 // half-width of the 95 % confidence interval, relative to the frequency
	frequencyWarning       string  // explanation of why the estimated frequency may be unreliable, or empty
	faultIndexes           []int   // indexes into Spec.Faults of the faults that cause these incidents
	strata                 []stratum
	incidentAt             func(samplePoint) incident
	// simulated examples; empty if the possible losses are too small to be worth simulating
	simulatedIncidents []incident
	examples           []incident // with an exposure, but no impact; used if none was simulated
}

// An incident is a set of overlapping faults and their measured impact.
type incident struct {
	samplePoint
	faults       []scenario.Fault
	runIndex     int   // run number, which selects the partition placement
	faultIndexes []int // for each independent failure, the index of its random fault in Spec.Faults
	work         *work.Account
	extraRunTime time.Duration // extra simulated time, for brokers to catch up
	// timeWithoutQuorum is how long no controller can react to the failure of a broker.
	timeWithoutQuorum time.Duration
	incidentImpact
}

// New simulates the random faults of a scenario and returns the resulting Study.
func New(ctx context.Context, spec *scenario.Spec, options Options) (*Study, error) {
	if options.BaseStudy != nil {
		spec = withFaultOrderOf(options.BaseStudy.layout.spec, spec)
	}
	s := &Study{
		Options:          options,
		logLossesByRates: new(sync.Map),
		faultFreeRuns:    new(sync.Map),
		layout:           newClusterLayout(spec),
	}
	s.layout.partitionShareCache = &options.Sampler.KeyShares
	s.layout.computeTraffic()
	s.layout.computeScopes()
	s.layout.computeStoredRecords()
	for i := range spec.Faults {
		s.layout.possibleTargetsByFault = append(s.layout.possibleTargetsByFault,
			spec.IndependentFailureTargets(&spec.Faults[i]))
	}
	// The shares of the progress are rough. Only the number of single failures is known in advance.
	for _, step := range []struct {
		run   func(context.Context) error
		share float64
	}{
		{s.simulateBaseline, 0.02},
		{s.sampleProduceLatencyOnce, 0.03},
		{s.addLogLosses, 0.12},
		{s.addSingleFailures, 0.5},
		{s.addDoubleFailures, 0.08},
		{s.addFailuresWithoutQuorum, 0.02},
		{s.addAllReplicasLostIncidents, 0.04},
		{s.addObjectStoreOutages, 0.01},
		{s.refineLosses, 0.16},
		{s.refineLogLosses, 0.02},
	} {
		ofStep := progress.Part(ctx, step.share)
		if err := cmp.Or(step.run(ofStep), ctx.Err()); err != nil {
			return nil, err
		}
		progress.Finish(ofStep)
	}
	return s, nil
}

// withFaultOrderOf returns a copy of spec whose fleets are in the order of base, because reused incidents refer to
// faults by index. A file can list its fleets in any order, whereas Spec.WithFailureRates sorts them by cluster.
func withFaultOrderOf(base, spec *scenario.Spec) *scenario.Spec {
	position := func(f scenario.Fault) int { // Explicit faults get -1, and stay first.
		return slices.IndexFunc(base.Faults, func(o scenario.Fault) bool {
			return f.Process.Cause != "" && o.Process.Cause != "" && o.Target.Cluster == f.Target.Cluster
		})
	}
	ordered := *spec
	ordered.Faults = slices.Clone(spec.Faults)
	slices.SortStableFunc(ordered.Faults, func(a, b scenario.Fault) int { return position(a) - position(b) })
	return &ordered
}

// sampleProduceLatencyOnce samples the latency without faults, unless the base study has.
func (s *Study) sampleProduceLatencyOnce(ctx context.Context) error {
	if s.BaseStudy != nil {
		return nil
	}
	return s.sampleProduceLatency(ctx)
}

// simulateIncidents measures the impact of each incident, in parallel.
func (s *Study) simulateIncidents(ctx context.Context, description string, incidents []*incident) error {
	errs := make([]error, len(incidents))
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	reportDone := s.progressCounter(description, len(incidents))
	s.ParallelFor(len(incidents), func(i int) {
		ofIncident := progress.Part(ctx, 1/float64(len(incidents)))
		errs[i] = ctx.Err()
		if errs[i] == nil {
			errs[i] = s.measureImpact(ofIncident, incidents[i])
		}
		if errs[i] != nil {
			cancel()
			return
		}
		progress.Finish(ofIncident)
		reportDone()
	})
	return impact.FirstError(errs)
}

// sampleSizes holds the wanted number of incidents in each stratum, by index into Study.incidentClasses.
type sampleSizes map[int][]int

// extendSamples simulates the incidents that are missing from the given sizes.
func (s *Study) extendSamples(ctx context.Context, description string, sizes sampleSizes) error {
	var added []*incident
	for _, c := range slices.Sorted(maps.Keys(sizes)) {
		k := &s.incidentClasses[c]
		known := len(k.simulatedIncidents)
		k.simulatedIncidents = slices.Concat(k.simulatedIncidents, s.layout.missingIncidents(k, sizes[c]))
		for i := known; i < len(k.simulatedIncidents); i++ {
			added = append(added, &k.simulatedIncidents[i])
		}
	}
	return s.simulateIncidents(ctx, description, added)
}

func (l *clusterLayout) missingIncidents(k *incidentClass, wanted []int) (missing []incident) {
	for h, known := range k.countsByStratum() {
		for n := known; n < wanted[h]; n++ {
			p := l.pointOf(k, h, n)
			x := k.incidentAt(p)
			x.samplePoint = p
			missing = append(missing, x)
		}
	}
	return missing
}

// negligibleLossFraction is the share of all losses below which a rare kind of incident is not simulated.
const negligibleLossFraction = 0.03

// addRareIncidentClass adds a kind of incident that is expensive to simulate. It gets the smallest possible sample, or
// none if its possible losses are negligible.
func (s *Study) addRareIncidentClass(ctx context.Context, class incidentClass) error {
	at := len(s.incidentClasses)
	s.incidentClasses = append(s.incidentClasses, class)
	k := &s.incidentClasses[at]
	if s.BaseStudy != nil {
		i := slices.IndexFunc(s.BaseStudy.incidentClasses, func(o incidentClass) bool {
			return o.name == k.name && slices.Equal(o.faultIndexes, k.faultIndexes)
		})
		if i >= 0 {
			k.simulatedIncidents = s.BaseStudy.incidentClasses[i].simulatedIncidents
			k.strata = s.BaseStudy.incidentClasses[i].strata
			k.examples = s.BaseStudy.incidentClasses[i].examples
			return nil
		}
	}
	counts := k.proportionalCounts(0)
	k.examples = s.layout.missingIncidents(k, counts)
	for i := range k.examples {
		x := &k.examples[i]
		x.outages = s.layout.outagesOf(ctx, x)
		x.exposure = s.layout.exposureOf(x)
	}

	for _, q := range s.metrics.lossMeasures() {
		_, bound := s.estimateImpact(k, q)
		if k.expectedCountPerRun*bound > max(s.negligibleRecords(), negligibleLossFraction*s.lossToResolve(q)) {
			return s.extendSamples(progress.NextPart(ctx), k.name, sampleSizes{at: counts})
		}
	}
	return nil
}
