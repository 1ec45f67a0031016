package years

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// addSingleFailures simulates each random fault in isolation, at times of day and with downtimes
// that cover their distributions.
func (s *Study) addSingleFailures(ctx context.Context) error {
	var rare []int // indexes of faults that take down all replicas of a partition at once
	for i := range s.layout.spec.Faults {
		switch f := &s.layout.spec.Faults[i]; {
		case isObjectStoreOutage(*f): // See addObjectStoreOutages.
		case f.Process.Together.Copies:
			rare = append(rare, i)
		default:
			s.incidentClasses = append(s.incidentClasses, s.layout.incidentClassOfFault(i))
		}
	}
	if s.BaseStudy != nil {
		for i := range s.incidentClasses {
			s.incidentClasses[i].simulatedIncidents = s.BaseStudy.incidentClasses[i].simulatedIncidents
			s.incidentClasses[i].cannotLoseAckedRecords = s.BaseStudy.incidentClasses[i].cannotLoseAckedRecords
			s.incidentClasses[i].exposedTopics = s.BaseStudy.incidentClasses[i].exposedTopics
		}
	} else if err := s.sampleSingleFailures(ctx, "single failures", s.incidentClasses, s.SamplesPerIncidentClass,
		false); err != nil {
		return err
	}
	s.singleFailureClassCount = len(s.incidentClasses)
	for _, i := range rare {
		k := s.layout.incidentClassOfFault(i)
		err := s.sampleAndAddIncidentClass(ctx, &k, func(n int) []incident {
			chosen := make([]incident, n)
			for e := range chosen {
				chosen[e] = s.layout.sampleSingleFailureIncident(i, e, n)
			}
			return chosen
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// sampleSingleFailures simulates sampleCount incidents for each of the given kinds of single
// failure. If highPrecision is set, it uses Options.HighPrecisionSampler.
func (s *Study) sampleSingleFailures(
	ctx context.Context,
	description string,
	classes []incidentClass,
	sampleCount int,
	highPrecision bool,
) error {
	var all []incident
	for i := range classes {
		for n := range sampleCount {
			x := s.layout.sampleSingleFailureIncident(classes[i].faultIndexes[0], n, sampleCount)
			x.usesHighPrecisionSampler = highPrecision && len(x.faults) == 1
			all = append(all, x)
		}
	}
	if err := s.simulateIncidents(ctx, description, all); err != nil {
		return err
	}
	for i := range classes {
		k := &classes[i]
		k.simulatedIncidents = all[:sampleCount:sampleCount]
		all = all[sampleCount:]
		s.layout.assessSingleFailure(k)
	}
	return nil
}

// HighPrecisionSampleFactor is how many times more incidents are simulated for a kind of failure
// that dominates the uncertainty of the result.
const HighPrecisionSampleFactor = 2

// resampleUncertainIncidentClasses simulates more incidents for the kinds of single failure that
// dominate the uncertainty of the result.
func (s *Study) resampleUncertainIncidentClasses(ctx context.Context) error {
	if s.BaseStudy != nil {
		return nil
	}
	for i := range s.singleFailureClassCount {
		if !s.isLossUncertaintyAbove(&s.incidentClasses[i], toleratedLossErrorFraction) {
			continue
		}
		if err := s.sampleSingleFailures(progress.NextPart(ctx), s.incidentClasses[i].name, s.incidentClasses[i:i+1],
			HighPrecisionSampleFactor*s.SamplesPerIncidentClass, true); err != nil {
			return err
		}
	}
	return nil
}

// incidentClassOfFault returns the name and frequency of the incidents in which the random fault
// with the given index occurs alone.
func (l *clusterLayout) incidentClassOfFault(fault int) incidentClass {
	f := &l.spec.Faults[fault]
	return incidentClass{
		name:                faultIdentifier(f),
		expectedCountPerRun: l.frequencyPerRun(f),
		isHumanError:        f.Process.Human,
		targetsReplicaSet:   f.Process.Together.Copies,
		faultIndexes:        []int{fault},
	}
}

// faultIdentifier returns the name under which results store a random fault. The name also selects a
// random stream in SampleRunResult, so it must never change. Reports show scenario.FailureCauseTitle.
func faultIdentifier(f *scenario.Fault) string {
	kind := strings.ReplaceAll(f.Kind.String(), "_", " ")
	switch each := f.Process.Each; {
	case f.Process.Cause != "":
		return f.Process.Cause
	case (each == "rack" || each == "cluster") && f.Kind != scenario.RackLoss:
		// Such a fault affects many brokers at once.
		return kind + " in a " + each
	case f.Kind == scenario.MachineLoss && f.Target.Kind == scenario.TargetController:
		return "a controller's machine is lost"
	}
	return cmp.Or(map[scenario.FaultKind]string{
		scenario.BrokerCrash: "a broker dies", scenario.BrokerStop: "a broker is stopped",
		scenario.BrokerPause: "a broker is paused", scenario.MachineLoss: "a broker's machine is lost",
		scenario.DiskLoss: "a broker loses its disks", scenario.ControllerCrash: "a controller dies",
	}[f.Kind], kind)
}

// frequencyPerRun returns the expected number of occurrences of a random fault in one run.
func (l *clusterLayout) frequencyPerRun(f *scenario.Fault) float64 {
	if f.Process.Law == scenario.TraceFileFaults {
		return float64(len(f.Process.Failures))
	}
	return l.spec.FailuresPerYear(f) * float64(l.spec.Duration) / float64(scenario.Year)
}

// sampleSingleFailureIncident returns the n-th of sampleCount incidents of a random fault. Their start
// times are spread evenly over the load period, and their downtimes are the means of each third of
// the downtime distribution.
func (l *clusterLayout) sampleSingleFailureIncident(fault, n, sampleCount int) incident {
	draws := rng.New(l.spec.Seed, fmt.Sprintf("year/fault %d/%d", fault, n), "incident")
	phase := (float64(n) + draws.Float64()) / float64(sampleCount)
	at := incidentWarmupTime + time.Duration(phase*float64(l.loadCyclePeriod))
	faults := l.sampleFaultsOfFailure(fault, at, n, &draws)
	if len(faults) == 1 && faults[0].Target.Kind == scenario.TargetRack && l.stopsClients(fault) {
		faults[0].Target = l.rackOfSample(fault, n)
	}
	return incident{faults: faults, runIndex: n}
}

// stopsClients reports whether a fault with random targets takes clients down with their zone.
func (l *clusterLayout) stopsClients(fault int) bool {
	f := &l.spec.Faults[fault]
	return f.Kind == scenario.RackLoss && f.Process.Law != scenario.TraceFileFaults &&
		(zones.StopsAnyProducer(l.spec) || zones.StopsAnyGroup(l.spec))
}

// rackOfSample returns the rack that fails in the n-th incident of a fault. The racks take turns,
// because they differ in their clients and a few random draws could miss the one that matters.
func (l *clusterLayout) rackOfSample(fault, n int) scenario.Target {
	racks := l.possibleTargetsByFault[fault]
	if len(racks)%downtimeStratumCount == 0 { // Shift each round, so that a rack does not always get the same downtime.
		n += n / len(racks)
	}
	first := rng.New(l.spec.Seed, fmt.Sprintf("year/fault %d", fault), "first rack")
	return racks[(first.IntN(len(racks))+n)%len(racks)]
}

// sampleFaultsOfFailure draws one occurrence of a random fault at the given time, and returns the concrete
// faults that it consists of.
func (l *clusterLayout) sampleFaultsOfFailure(fault int, at time.Duration, n int, draws *rng.Stream) []scenario.Fault {
	f := &l.spec.Faults[fault]
	var faults []scenario.Fault
	if p := f.Process; p.Law == scenario.TraceFileFaults {
		if len(p.Failures) == 0 {
			return nil
		}
		one := *f
		one.Process = nil
		one.IsSampled = true
		one.Duration = meanDowntimeOfStratum(&p.Duration, n)
		one.Target = p.Failures[n%len(p.Failures)].Target
		faults = []scenario.Fault{one}
	} else {
		units := l.possibleTargetsByFault[fault]
		if len(units) == 0 {
			return nil
		}
		faults = failures.ExpandFailure(l.spec, f, units[draws.IntN(len(units))], meanDowntimeOfStratum(&p.Duration, n),
			draws)
	}
	for i := range faults {
		faults[i].At = at + faults[i].At.Round(faultDelayGranularity)
	}
	return faults
}

// faultDelayGranularity is the step to which the delays between the faults of one correlated
// failure are rounded. Without rounding, no two failures could share cached simulations.
const faultDelayGranularity = 30 * time.Second

// downtimeStratumCount is how many representative values stand in for a downtime distribution. A
// small number limits how many distinct incidents are simulated for each fault.
const downtimeStratumCount = 3

// meanDowntimeOfStratum splits a downtime distribution into downtimeStratumCount equally likely parts and
// returns the mean of part n modulo downtimeStratumCount.
func meanDowntimeOfStratum(d *scenario.RandomDuration, n int) time.Duration {
	const steps = 20
	return meanOfStratum(downtimeQuantile(d), n, steps)
}

// meanOfStratum is like meanDowntimeOfStratum for a quantile function, which it evaluates steps times.
func meanOfStratum(quantile func(p float64) float64, n, steps int) time.Duration {
	sum := 0.0
	for i := range steps {
		sum += quantile((float64(n%downtimeStratumCount) + (float64(i)+0.5)/float64(steps)) / downtimeStratumCount)
	}
	return max(1, time.Duration(sum/float64(steps)).Round(time.Second))
}

// downtimeQuantile returns the quantile function of a downtime distribution, in nanoseconds.
func downtimeQuantile(d *scenario.RandomDuration) func(p float64) float64 {
	switch d.Distribution {
	case scenario.ExponentialDistribution:
		return func(p float64) float64 { return -math.Log1p(-p) * float64(d.Mean) }
	case scenario.LognormalDistribution:
		sigma := math.Log(float64(d.P99)/float64(d.Median)) / rng.StdNormalP99
		return func(p float64) float64 { return float64(d.Median) * math.Exp(sigma*math.Sqrt2*math.Erfinv(2*p-1)) }
	case scenario.FixedDistribution:
	}
	return func(float64) float64 { return float64(d.Mean) }
}
