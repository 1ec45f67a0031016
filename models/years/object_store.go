package years

import (
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// maxDiskHeadroom limits the length of the outage that is simulated to find when the disks fill up.
const maxDiskHeadroom = 30 * scenario.Day

func isObjectStoreOutage(f scenario.Fault) bool { return f.Kind == scenario.ObjectStoreOutage }

// FaultFreeDiskUsage returns the peak used fraction of the fullest disk if nothing fails, or 0 if the
// disks have no size. It covers up to two weeks, to include uploads and cleaners that slowly fall behind.
func FaultFreeDiskUsage(ctx context.Context, spec *scenario.Spec) float64 {
	if !spec.HasDiskCapacityLimit() {
		return 0
	}
	l := newClusterLayout(spec)
	used, _ := l.flowModelWithFaults(nil, min(spec.Duration, maxLoadPeriod)).DiskUsage(ctx, 0)
	return used
}

// addObjectStoreOutages adds two classes for each random outage of an object store. Only the outages
// that outlast the free disk space stop brokers. They are often so rare that a sample of all outages
// would miss them.
func (s *Study) addObjectStoreOutages(ctx context.Context) error {
	if s.BaseStudy != nil { // Failure presets have no such outages, so their frequency is the same.
		for _, k := range s.BaseStudy.incidentClasses {
			if len(k.faultIndexes) > 0 && isObjectStoreOutage(s.BaseStudy.layout.spec.Faults[k.faultIndexes[0]]) {
				s.incidentClasses = append(s.incidentClasses, k)
			}
		}
		return nil
	}
	for i, f := range s.layout.spec.Faults {
		if !isObjectStoreOutage(f) || s.layout.frequencyPerRun(&f) == 0 {
			continue
		}
		quantile := failures.DowntimeQuantile(&f.Process.Duration)
		longest := time.Duration(min(float64(maxDiskHeadroom), quantile(1-0.5/quantileCount)))
		shortShare := shareUpTo(quantile, s.shortestDiskHeadroom(ctx, i, longest))
		if err := s.addOutageClass(ctx, i, "object store outage", 0, shortShare); err != nil {
			return err
		}
		if err := s.addOutageClass(ctx, i, "long object store outage", shortShare, 1); err != nil {
			return err
		}
	}
	return nil
}

// addOutageClass simulates the outages of a fault whose durations lie between two quantiles.
func (s *Study) addOutageClass(ctx context.Context, fault int, name string, from, to float64) error {
	if from == to {
		return nil
	}
	at := len(s.incidentClasses)
	s.incidentClasses = append(s.incidentClasses, s.layout.incidentClassOfFault(fault))
	k := &s.incidentClasses[at]
	k.name = name
	k.expectedCountPerRun *= to - from
	k.incidentAt = func(p samplePoint) incident {
		return s.sampleOutage(fault, p, s.layout.downtimeAt(fault, from+float64(p.quantile*(to-from))))
	}
	samples := s.SamplesPerIncidentClass
	if from > 0 { // The rejected records follow the long tail of the durations.
		samples *= 4
	}
	return s.extendSamples(ctx, name, sampleSizes{at: k.proportionalCounts(samples)})
}

// sampleOutage returns an outage of a fault. All outages use the replica placement of the first
// run, which FaultFreeDiskUsage has checked.
func (s *Study) sampleOutage(fault int, p samplePoint, duration time.Duration) incident {
	x := s.layout.singleFailureAt(fault, p)
	x.runIndex = 0
	x.faults[0].Duration = duration
	return x
}

// shortestDiskHeadroom returns how soon an outage of the given length fills a disk if it starts at the
// worst time of the load period. It returns Forever if no disk fills up.
func (s *Study) shortestDiskHeadroom(ctx context.Context, fault int, longest time.Duration) time.Duration {
	if !s.layout.spec.HasDiskCapacityLimit() {
		return scenario.Forever
	}
	headrooms := slices.Repeat([]time.Duration{scenario.Forever}, s.SamplesPerIncidentClass)
	s.ParallelFor(len(headrooms), func(n int) {
		p := samplePoint{draw: n, quantile: 0.5, phase: float64(n) / float64(len(headrooms))}
		x := s.sampleOutage(fault, p, longest)
		used, fullAt := s.layout.flowModelWithFaults(x.faults, x.simulationDuration()).DiskUsage(ctx, x.runIndex)
		if used >= 1 {
			headrooms[n] = fullAt - x.faults[0].At
		}
	})
	return slices.Min(headrooms)
}
