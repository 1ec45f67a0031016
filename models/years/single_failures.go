package years

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// addSingleFailures simulates each random fault in isolation, at times of day and with downtimes
// that cover their distributions.
func (s *Study) addSingleFailures(ctx context.Context) error {
	var rare []int // faults that take all replicas of a partition at once
	for i := range s.setup.spec.Faults {
		f := &s.setup.spec.Faults[i]
		if f.Process.Together.Copies {
			rare = append(rare, i)
			continue
		}
		s.classes = append(s.classes, s.setup.classOfFault(i))
	}
	if s.BaseStudy != nil {
		for i := range s.classes {
			s.classes[i].samples, s.classes[i].cannotLoseAcked = s.BaseStudy.classes[i].samples, s.BaseStudy.classes[i].cannotLoseAcked
		}
	} else if err := s.sampleSingleFailures(ctx, "one at a time", s.classes, s.SamplesPerClass, false); err != nil {
		return err
	}
	s.singleClassCount = len(s.classes)
	for _, i := range rare {
		k := s.setup.classOfFault(i)
		err := s.addClassAdaptively(ctx, &k, func(n int) []incident {
			chosen := make([]incident, n)
			for e := range chosen {
				chosen[e] = s.setup.singleFailureSample(i, e, n)
			}
			return chosen
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// sampleSingleFailures simulates sample incidents for classes that consist of one fault each. If
// fine is set, they use FineSampler.
func (s *Study) sampleSingleFailures(ctx context.Context, description string, classes []incidentClass, sampleCount int, fine bool) error {
	var all []incident
	for i := range classes {
		for n := range sampleCount {
			x := s.setup.singleFailureSample(classes[i].faultIndexes[0], n, sampleCount)
			x.usesFineSampler = fine && len(x.faults) == 1
			all = append(all, x)
		}
	}
	if err := s.simulateIncidents(ctx, description, all); err != nil {
		return err
	}
	for i := range classes {
		k := &classes[i]
		k.samples, all = all[:sampleCount:sampleCount], all[sampleCount:]
		k.cannotLoseAcked = s.setup.allProducersUseAcksAll() && !slices.ContainsFunc(k.samples, func(x incident) bool { return !x.leavesReplicaUnaffected })
	}
	return nil
}

// FineSampleFactor multiplies the number of samples for a class that dominates the uncertainty of
// the result.
const FineSampleFactor = 2

// resampleUncertainClasses simulates the single-failure classes that dominate the uncertainty
// again, with more samples.
func (s *Study) resampleUncertainClasses(ctx context.Context) error {
	if s.BaseStudy != nil {
		return nil
	}
	for i := range s.singleClassCount {
		if !s.isUncertaintyAbove(&s.classes[i], toleratedErrorShare) {
			continue
		}
		if err := s.sampleSingleFailures(ctx, s.classes[i].name, s.classes[i:i+1], FineSampleFactor*s.SamplesPerClass, true); err != nil {
			return err
		}
	}
	return nil
}

// classOfFault returns the incident class of a random fault that occurs alone.
func (s *setup) classOfFault(fault int) incidentClass {
	f := &s.spec.Faults[fault]
	return incidentClass{name: s.describeFault(f), frequency: s.frequencyPerRun(f), isHumanError: f.Process.Human, faultIndexes: []int{fault}}
}

// describeFault returns the name under which a random fault appears in reports.
func (s *setup) describeFault(f *scenario.Fault) string {
	if f.Process.Cause != "" {
		return f.Process.Cause
	}
	plain := *f
	plain.Duration = 0
	if each := f.Process.Each; (each == "rack" || each == "cluster") && f.Kind != scenario.RackLoss { // the fault affects many brokers
		return strings.ReplaceAll(f.Kind.String(), "_", " ") + " in a " + each
	}
	return strings.TrimSuffix(impact.DescribeFaults([]scenario.Fault{plain}), " for 0s")
}

// frequencyPerRun returns the expected number of occurrences of a random fault in one run.
func (s *setup) frequencyPerRun(f *scenario.Fault) float64 {
	if f.Process.Law == scenario.TracedFaults {
		return float64(len(f.Process.Failures))
	}
	return s.spec.FailuresPerYear(f) * float64(s.spec.Duration) / float64(scenario.Year)
}

// singleFailureSample returns the n-th of sampleCount incidents of a random fault. Their start
// times are spread evenly over the load period, and their downtimes are the means of each third of
// the downtime distribution.
func (s *setup) singleFailureSample(fault, n, sampleCount int) incident {
	draws := rng.New(s.spec.Seed, fmt.Sprintf("year/fault %d/%d", fault, n), "incident")
	phase := (float64(n) + draws.Float64()) / float64(sampleCount)
	at := windowWarmup + time.Duration(phase*float64(s.period))
	return incident{faults: s.drawFailure(fault, at, n, &draws), replication: n}
}

// drawFailure returns the ordinary faults of one occurrence of a random fault at the given time.
func (s *setup) drawFailure(fault int, at time.Duration, n int, draws *rng.Stream) []scenario.Fault {
	f := &s.spec.Faults[fault]
	var faults []scenario.Fault
	if p := f.Process; p.Law == scenario.TracedFaults {
		if len(p.Failures) == 0 {
			return nil
		}
		one := *f
		one.Process, one.IsSampled, one.Duration, one.Target = nil, true, stratumDowntime(&p.Duration, n), p.Failures[n%len(p.Failures)].Target
		faults = []scenario.Fault{one}
	} else {
		units := s.failureUnits[fault]
		if len(units) == 0 {
			return nil
		}
		faults = failures.ExpandFailure(s.spec, f, units[draws.IntN(len(units))], stratumDowntime(&p.Duration, n), draws)
	}
	for i := range faults {
		faults[i].At = at + faults[i].At.Round(staggerGranularity)
	}
	return faults
}

// staggerGranularity is the step to which the delays between the faults of one failure are rounded.
// Without rounding, each failure would need its own sample set.
const staggerGranularity = 30 * time.Second

// downtimeStrata is how many values represent a downtime distribution. It limits the number of
// sample sets per fault.
const downtimeStrata = 3

// stratumDowntime splits a downtime distribution into downtimeStrata equally likely parts and
// returns the mean of part n modulo downtimeStrata.
func stratumDowntime(d *scenario.RandomDuration, n int) time.Duration {
	const steps = 20
	sum, quantile := 0.0, downtimeQuantile(d)
	for i := range steps {
		sum += quantile((float64(n%downtimeStrata) + (float64(i)+0.5)/steps) / downtimeStrata)
	}
	return max(1, time.Duration(sum/steps).Round(time.Second))
}

// downtimeQuantile returns the quantile function of a downtime distribution, in nanoseconds.
func downtimeQuantile(d *scenario.RandomDuration) func(p float64) float64 {
	switch d.Distribution {
	case scenario.ExponentialTime:
		return func(p float64) float64 { return -math.Log1p(-p) * float64(d.Mean) }
	case scenario.LognormalTime:
		sigma := math.Log(float64(d.P99)/float64(d.Median)) / rng.Z99
		return func(p float64) float64 { return float64(d.Median) * math.Exp(sigma*math.Sqrt2*math.Erfinv(2*p-1)) }
	case scenario.FixedTime:
	}
	return func(float64) float64 { return float64(d.Mean) }
}
