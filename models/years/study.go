package years

import (
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// Options configures a Study.
type Options struct {
	Sampler *impact.Sampler // provides incident impacts to the flow model
	// MultiFaultSampler provides the impacts of incidents with several faults. Hardly any two of
	// them are the same, so simulating many of them once or twice is more informative than
	// simulating one many times.
	MultiFaultSampler *impact.Sampler
	// FineSampler provides the impacts of the incidents that dominate the result. It has
	// FineSampleFactor times as many samples.
	FineSampler *impact.Sampler
	// SamplesPerClass is how many incidents of each class are simulated, at least 12.
	SamplesPerClass int
	// ParallelFor calls do for 0..n-1 with any degree of concurrency, which does not affect the
	// result.
	ParallelFor func(n int, do func(i int))
	// BaseStudy, if not nil, is a study of the same scenario with other failure rates, whose sample
	// incidents are reused.
	BaseStudy *Study
	// Progress, if not nil, is called with the number of incidents simulated so far.
	Progress func(description string, done, total int)
}

// A Study estimates the impact of a scenario's random faults over its duration. It consists of
// incident classes, each with a frequency and the impacts of some sample incidents.
type Study struct {
	Options
	setup            setup
	table            metricTable
	produceLatency   *stats.Sketch // fault-free, in ns; nil if not sampled
	classes          []incidentClass
	singleClassCount int // the first singleClassCount classes are single failures
	replicaSetCount  int // number of distinct replica sets
}

// An incidentClass is a group of similar incidents, with their frequency and some simulated
// samples.
type incidentClass struct {
	name             string
	frequency        float64 // expected number of incidents per run
	isHumanError     bool
	cannotLoseAcked  bool       // provably loses no acknowledged records, whatever the samples show
	alwaysLosesAcked bool       // every incident loses acknowledged records
	frequencyError   float64    // relative half-width of the 95 % interval of frequency
	frequencyWarning string     // why frequency may be unreliable, or empty
	faultIndexes     []int      // indexes into Spec.Faults
	samples          []incident // simulated incidents; empty if the class is negligible
	maxLoss          float64    // mean upper bound on records lost per incident, used without samples
}

// An incident is a set of overlapping faults and their measured impact.
type incident struct {
	faults          []scenario.Fault
	replication     int           // run number, which selects the partition placement
	usesFineSampler bool          // sampled with Options.FineSampler
	extraRunTime    time.Duration // extends the run for brokers that take long to catch up
	incidentImpact
}

// New simulates the random faults of a scenario and returns the resulting Study.
func New(ctx context.Context, spec *scenario.Spec, options Options) (*Study, error) {
	s := &Study{Options: options, setup: setup{spec: spec, period: loadPeriod(spec), keyShares: new(workload.PartitionShareCache)}}
	s.setup.computePeakRates()
	for i := range spec.Faults {
		s.setup.failureUnits = append(s.setup.failureUnits, spec.FailureUnits(&spec.Faults[i]))
	}
	s.setup.placements = make([][][]int, FineSampleFactor*options.SamplesPerClass)
	for i := range s.setup.placements {
		s.setup.placements[i] = s.setup.placement(i)
	}
	if err := s.simulateBaseline(ctx); err != nil {
		return nil, err
	}
	if s.BaseStudy == nil {
		if err := s.sampleProduceLatency(ctx); err != nil {
			return nil, err
		}
	}
	for _, add := range []func(context.Context) error{s.addSingleFailures, s.addDoubleFailures, s.addTotalLosses, s.resampleUncertainClasses} {
		if err := add(ctx); err != nil {
			return nil, err
		}
	}
	return s, nil
}

// simulateIncidents measures the impact of each incident, in parallel.
func (s *Study) simulateIncidents(ctx context.Context, description string, incidents []incident) error {
	errs := make([]error, len(incidents))
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	reportDone := s.progressCounter(description, len(incidents))
	s.ParallelFor(len(incidents), func(i int) {
		if errs[i] = s.measureImpact(ctx, &incidents[i]); errs[i] != nil {
			cancel()
			return
		}
		reportDone()
	})
	return firstRealError(errs)
}

const (
	// initialSampleCount is how many incidents are simulated at first for a class that is expensive
	// to sample.
	initialSampleCount = 4
	// A class is simulated only if it may cause more than negligibleLossShare of all losses. It
	// gets more samples while its error exceeds toleratedErrorShare of all losses.
	negligibleLossShare, toleratedErrorShare = 0.03, 0.15
)

// addClassAdaptively adds a class to the study. It simulates no incidents if the class is
// negligible. Otherwise it starts with initialSampleCount and doubles the number while the
// uncertainty is too large.
func (s *Study) addClassAdaptively(ctx context.Context, k *incidentClass, drawIncidents func(n int) []incident) error {
	at := len(s.classes)
	s.classes = append(s.classes, incidentClass{})
	if s.BaseStudy != nil {
		if i := slices.IndexFunc(s.BaseStudy.classes, func(o incidentClass) bool { return o.name == k.name }); i >= 0 {
			k.samples, k.maxLoss = s.BaseStudy.classes[i].samples, s.BaseStudy.classes[i].maxLoss
			s.classes[at] = *k
			return nil
		}
	}
	first := drawIncidents(initialSampleCount)
	for i := range first {
		k.maxLoss += s.maxLossOf(&first[i]) / float64(len(first))
	}
	if s.classes[at] = *k; !s.isUncertaintyAbove(k, negligibleLossShare) {
		return nil
	}
	for n := initialSampleCount; ; n = min(2*n, s.SamplesPerClass) {
		k.samples = drawIncidents(n)
		if err := s.simulateIncidents(ctx, k.name, k.samples); err != nil {
			return err
		}
		s.classes[at] = *k
		if n >= s.SamplesPerClass || !s.isUncertaintyAbove(k, toleratedErrorShare) {
			return nil
		}
	}
}

// negligibleRecordShare is the fraction of all records below which a loss is ignored; ten nines of
// durability are enough.
const negligibleRecordShare = 1e-10

// isUncertaintyAbove reports whether the uncertainty in the losses of a class exceeds the given
// share of all losses. It must also exceed negligibleRecordShare of all records, and one record.
func (s *Study) isUncertaintyAbove(k *incidentClass, share float64) bool {
	threshold := max(1, negligibleRecordShare*s.table.baselineOf(metricGenerated))
	for _, q := range []quantity{s.table.columnQuantity(s.table.indexOf(metricLostAcked)), s.table.totalLostQuantity("")} {
		e := s.impactPerIncident(k, q)
		uncertainty := max(e.high-e.mean, e.mean-e.low)
		if len(k.samples) == initialSampleCount { // a few samples may agree by chance and hide the true spread
			uncertainty = max(uncertainty, e.mean)
		}
		if k.frequency*uncertainty > max(threshold, share*s.expectedPerRun(q).mean) {
			return true
		}
	}
	return false
}

// maxLossOf returns how many records are at risk in the partitions that lose all replicas in an
// incident: those produced until the last replica returns, plus the retained records that no group
// consumes.
func (s *Study) maxLossOf(x *incident) float64 {
	if len(x.faults) == 0 { // the failure affected no broker
		return 0
	}
	affected, from, to := make(map[int]bool), x.faults[0].At, time.Duration(0)
	for i := range x.faults {
		f := &x.faults[i]
		brokers := s.setup.brokersOf(&f.Target)
		if f.Target.Kind == scenario.TargetLeaderOf || f.Target.Kind == scenario.TargetFollowerOf {
			brokers = s.setup.placements[x.replication][s.setup.partitionIndex(&f.Target)]
		}
		for _, b := range brokers {
			affected[b] = true
		}
		to = max(to, f.At+f.Duration)
	}
	return s.setup.peakRateOf(x.replication, func(replicas []int) bool { return countReplicasOn(replicas, affected) == len(replicas) }) * (to - from + s.setup.unconsumedLogAge()).Seconds()
}
