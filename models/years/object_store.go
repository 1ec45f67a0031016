package years

import (
	"context"
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const (
	// outageQuantileCount is the resolution of the distribution of outage durations. Outages that are
	// rarer than one in this many are ignored.
	outageQuantileCount = 1_000_000
	// maxDiskHeadroom limits the length of the outage that is simulated to find when the disks fill up.
	maxDiskHeadroom = 30 * scenario.Day
)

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
		quantile := downtimeQuantile(&f.Process.Duration)
		durationOf := func(rank int) float64 { return quantile((float64(rank) + 0.5) / outageQuantileCount) }
		headroom := s.shortestDiskHeadroom(ctx, i,
			time.Duration(min(float64(maxDiskHeadroom), durationOf(outageQuantileCount-1))))
		shortShare := float64(sort.Search(outageQuantileCount, func(rank int) bool {
			return durationOf(rank) > float64(headroom)
		})) / outageQuantileCount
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
	const steps = 10_000 // The longest outages cause most of the loss.
	k := s.layout.incidentClassOfFault(fault)
	quantile := downtimeQuantile(&s.layout.spec.Faults[fault].Process.Duration)
	k.name = name
	k.expectedCountPerRun = k.expectedCountPerRun * (to - from)
	for n := range s.SamplesPerIncidentClass {
		duration := meanOfStratum(func(p float64) float64 { return quantile(from + float64(p*(to-from))) }, n, steps)
		k.simulatedIncidents = append(k.simulatedIncidents,
			s.sampleOutage(fault, n, min(duration, s.layout.spec.Duration)))
	}
	if err := s.simulateIncidents(ctx, name, k.simulatedIncidents); err != nil {
		return err
	}
	k.cannotLoseAckedRecords = s.layout.keepsAckedRecordsInCrashes() ||
		!slices.ContainsFunc(k.simulatedIncidents, func(x incident) bool { return len(x.outages) > 0 })
	s.incidentClasses = append(s.incidentClasses, k)
	return nil
}

// sampleOutage returns the n-th outage of a fault. All outages use the replica placement of the first
// run, which FaultFreeDiskUsage has checked.
func (s *Study) sampleOutage(fault, n int, duration time.Duration) incident {
	x := s.layout.sampleSingleFailureIncident(fault, n, s.SamplesPerIncidentClass)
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
		x := s.sampleOutage(fault, n, longest)
		used, fullAt := s.layout.flowModelWithFaults(x.faults, x.simulationDuration()).DiskUsage(ctx, x.runIndex)
		if used >= 1 {
			headrooms[n] = fullAt - x.faults[0].At
		}
	})
	return slices.Min(headrooms)
}
