package years

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// Options configures a Study.
type Options struct {
	Sampler *impact.Sampler // simulates incidents in the batch model on behalf of the flow model
	// MultiFaultSampler provides the impacts of incidents with several faults. Hardly any two of
	// them are the same, so simulating many of them once or twice is more informative than
	// simulating one many times.
	MultiFaultSampler *impact.Sampler
	// HighPrecisionSampler provides the impacts of the incidents that dominate the result. It
	// simulates each incident HighPrecisionSampleFactor times as often as Sampler does.
	HighPrecisionSampler *impact.Sampler
	// SamplesPerIncidentClass is how many incidents of each kind are simulated, at least 12.
	SamplesPerIncidentClass int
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
	layout         clusterLayout
	metrics        metricTable
	produceLatency *stats.Sketch // produce latency without faults, in nanoseconds; nil if not sampled
	faultFreeRuns  *sync.Map     // cache of faultFreeRun
	// a group lags most of the time, so the flow model cannot skip fault-free periods
	lagsWithoutFaults       bool
	incidentClasses         []incidentClass
	singleFailureClassCount int // number of leading entries of incidentClasses that are single failures
	replicaSetCount         int // number of distinct replica sets
}

// An incidentClass is a group of similar incidents, with their frequency and some simulated
// samples.
type incidentClass struct {
	name                string
	rngStreamName       string  // selects the random numbers of a run, so it must never change; if empty, name does
	expectedCountPerRun float64 // expected number of incidents per run
	isHumanError        bool
	// whether analysis rules out losing acknowledged records, regardless of simulation results
	cannotLoseAckedRecords  bool
	alwaysLosesAckedRecords bool    // whether every incident of this kind loses acknowledged records
	frequencyRelativeError  float64 // half-width of the 95 % confidence interval, relative to the frequency
	frequencyWarning        string  // explanation of why the estimated frequency may be unreliable, or empty
	faultIndexes            []int   // indexes into Spec.Faults of the faults that cause these incidents
	// simulated examples; empty if the possible losses are too small to be worth simulating
	simulatedIncidents []incident
	lossBounds         []lossBound // those of example incidents; used if none was simulated
	targetsReplicaSet  bool        // whether each incident takes down all replicas of a random partition
	// topics with a partition whose replicas can all go down in one incident, sampled or not; only for single failures
	exposedTopics []int
}

// A lossBound limits the records that one incident loses after and before their acknowledgement.
type lossBound struct {
	exposure   incidentExposure
	leaderLoss float64 // seconds of traffic that a partition may lose with its leader
	rejected   float64 // records of all topics
}

// An incident is a set of overlapping faults and their measured impact.
type incident struct {
	faults                   []scenario.Fault
	runIndex                 int           // run number, which selects the partition placement
	usesHighPrecisionSampler bool          // whether Options.HighPrecisionSampler simulates this incident
	extraRunTime             time.Duration // extra simulated time, for brokers to catch up or to share a fault-free run
	incidentImpact
}

// New simulates the random faults of a scenario and returns the resulting Study.
func New(ctx context.Context, spec *scenario.Spec, options Options) (*Study, error) {
	s := &Study{Options: options, faultFreeRuns: new(sync.Map), layout: newClusterLayout(spec)}
	s.layout.computeTraffic()
	s.layout.computeScopes()
	for i := range spec.Faults {
		s.layout.possibleTargetsByFault = append(s.layout.possibleTargetsByFault,
			spec.IndependentFailureTargets(&spec.Faults[i]))
	}
	s.layout.replicaPlacementsByRun = make([][][]int, HighPrecisionSampleFactor*options.SamplesPerIncidentClass)
	for i := range s.layout.replicaPlacementsByRun {
		s.layout.replicaPlacementsByRun[i] = s.layout.replicaPlacementOfRun(i)
	}
	// The shares of the progress are rough. Only the number of single failures is known in advance.
	for _, step := range []struct {
		run   func(context.Context) error
		share float64
	}{
		{s.simulateBaseline, 0.02},
		{s.sampleProduceLatencyOnce, 0.03},
		{s.addSingleFailures, 0.45},
		{s.addDoubleFailures, 0.1},
		{s.addAllReplicasLostIncidents, 0.25},
		{s.addObjectStoreOutages, 0.05},
		{s.resampleUncertainIncidentClasses, 0.1},
	} {
		ofStep := progress.Part(ctx, step.share)
		if err := cmp.Or(step.run(ofStep), ctx.Err()); err != nil {
			return nil, err
		}
		progress.Finish(ofStep)
	}
	return s, nil
}

// sampleProduceLatencyOnce samples the latency without faults, unless the base study has.
func (s *Study) sampleProduceLatencyOnce(ctx context.Context) error {
	if s.BaseStudy != nil {
		return nil
	}
	return s.sampleProduceLatency(ctx)
}

// simulateIncidents measures the impact of each incident, in parallel.
func (s *Study) simulateIncidents(ctx context.Context, description string, incidents []incident) error {
	errs := make([]error, len(incidents))
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	reportDone := s.progressCounter(description, len(incidents))
	s.ParallelFor(len(incidents), func(i int) {
		ofIncident := progress.Part(ctx, 1/float64(len(incidents)))
		errs[i] = ctx.Err()
		if errs[i] == nil {
			errs[i] = s.measureImpact(ofIncident, &incidents[i])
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

const (
	// initialSampleCount is how many incidents are simulated at first for a kind of incident that
	// is expensive to simulate.
	initialSampleCount = 4
	// A kind of incident is simulated only if it may cause more than negligibleLossFraction of all
	// losses. More incidents of that kind are simulated while the error of its estimate exceeds
	// toleratedLossErrorFraction of all losses.
	negligibleLossFraction, toleratedLossErrorFraction = 0.03, 0.15
)

// sampleAndAddIncidentClass adds a kind of incident to the study. If its possible losses are
// negligible, nothing is simulated. Otherwise it simulates initialSampleCount incidents, and
// doubles the number while the uncertainty is too large.
func (s *Study) sampleAndAddIncidentClass(
	ctx context.Context,
	k *incidentClass,
	drawIncidents func(n int) []incident,
) error {
	at := len(s.incidentClasses)
	s.incidentClasses = append(s.incidentClasses, incidentClass{})
	if s.BaseStudy != nil {
		i := slices.IndexFunc(s.BaseStudy.incidentClasses, func(o incidentClass) bool { return o.name == k.name })
		if i >= 0 {
			k.simulatedIncidents = s.BaseStudy.incidentClasses[i].simulatedIncidents
			k.lossBounds = s.BaseStudy.incidentClasses[i].lossBounds
			s.incidentClasses[at] = *k
			return nil
		}
	}
	for _, x := range drawIncidents(initialSampleCount) {
		k.lossBounds = append(k.lossBounds, s.layout.lossBoundOf(ctx, x, s.maxSecondsLostPerLeaderFailure()))
	}
	s.incidentClasses[at] = *k
	if !s.isLossUncertaintyAbove(k, negligibleLossFraction) {
		return nil
	}
	for n := initialSampleCount; ; n = min(2*n, s.SamplesPerIncidentClass) {
		k.simulatedIncidents = drawIncidents(n)
		if err := s.simulateIncidents(progress.NextPart(ctx), k.name, k.simulatedIncidents); err != nil {
			return err
		}
		s.incidentClasses[at] = *k
		if n >= s.SamplesPerIncidentClass || !s.isLossUncertaintyAbove(k, toleratedLossErrorFraction) {
			return nil
		}
	}
}

// negligibleRecordFraction is the fraction of all records below which a loss is ignored; ten nines of
// durability are enough.
const negligibleRecordFraction = 1e-10

// isLossUncertaintyAbove reports whether the uncertainty in the records lost to incidents of kind k
// exceeds the given share of all losses. The uncertainty must also exceed one record, and
// negligibleRecordFraction of all records.
func (s *Study) isLossUncertaintyAbove(k *incidentClass, share float64) bool {
	threshold := max(1, negligibleRecordFraction*s.metrics.faultFreeValueOf(metricname.RecordsGenerated))
	for _, q := range []impactMeasure{
		s.metrics.measureOfColumn(s.metrics.indexOf(metricname.RecordsLostAcked)),
		s.metrics.totalLostRecordsMeasure(""),
	} {
		e := s.impactPerIncident(k, q)
		uncertainty := max(e.high-e.mean, e.mean-e.low)
		// Assume an uncertainty of at least the mean, because a few samples may agree by chance.
		if len(k.simulatedIncidents) == initialSampleCount {
			uncertainty = max(uncertainty, e.mean)
		}
		if k.expectedCountPerRun*uncertainty > max(threshold, share*s.expectedPerRun(q).mean) {
			return true
		}
	}
	return false
}
