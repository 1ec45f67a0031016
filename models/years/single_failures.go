package years

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sort"
	"strings"
	"time"

	"gonum.org/v1/gonum/stat/distuv"

	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// addSingleFailures simulates each random fault in isolation, at times of day and with downtimes
// that cover their distributions.
func (s *Study) addSingleFailures(ctx context.Context) error {
	var rare []incidentClass // They can affect all replicas of a partition at once, or the quorum.
	for i := range s.layout.spec.Faults {
		switch f := &s.layout.spec.Faults[i]; {
		case isObjectStoreOutage(*f): // See addObjectStoreOutages.
		case isControllerCrash(f): // See addFailuresWithoutQuorum.
		case f.Process.Together.Copies, f.Process.Human, f.Process.PriorCut > 0:
			rare = append(rare, s.layout.incidentClassOfFault(i))
		default:
			usual, quorumLoss := s.layout.splitByQuorum(s.layout.incidentClassOfFault(i))
			s.incidentClasses = append(s.incidentClasses, usual)
			if quorumLoss != nil {
				rare = append(rare, *quorumLoss)
			}
		}
	}
	s.singleFailureClassCount = len(s.incidentClasses)
	if err := s.sampleSingleFailures(ctx); err != nil {
		return err
	}
	for _, k := range rare {
		if err := s.addRareIncidentClass(ctx, k); err != nil {
			return err
		}
	}
	return nil
}

// sampleSingleFailures gives each class its first incidents, or those of the base study.
func (s *Study) sampleSingleFailures(ctx context.Context) error {
	if s.BaseStudy != nil {
		for i := range s.incidentClasses {
			s.incidentClasses[i].simulatedIncidents = s.BaseStudy.incidentClasses[i].simulatedIncidents
			s.incidentClasses[i].strata = s.BaseStudy.incidentClasses[i].strata
		}
		return nil
	}
	const manyClasses = 5
	count := s.SamplesPerIncidentClass
	if len(s.incidentClasses) >= manyClasses && !s.limitsMaximum() {
		count /= 2
	}
	sizes := sampleSizes{}
	for i := range s.incidentClasses {
		sizes[i] = s.incidentClasses[i].proportionalCounts(count)
	}
	return s.extendSamples(ctx, "single failures", sizes)
}

// limitsMaximum reports whether an objective is about the worst incident of a run. Few draws understate it, and its
// interval does not show that.
func (s *Study) limitsMaximum() bool {
	return slices.ContainsFunc(s.layout.spec.Objectives, func(o scenario.Objective) bool {
		_, name := scenario.AnalysisOf(o.Metric)
		i := s.metrics.indexOf(name)
		return i >= 0 && s.metrics.columns[i].aggregation == aggregateMax
	})
}

// incidentClassOfFault returns the name and frequency of the incidents in which the random fault
// with the given index occurs alone.
func (l *clusterLayout) incidentClassOfFault(fault int) incidentClass {
	f := &l.spec.Faults[fault]
	return incidentClass{
		name:                faultIdentifier(f),
		expectedCountPerRun: l.frequencyPerRun(f),
		isHumanError:        f.Process.Human,
		faultIndexes:        []int{fault},
		strata:              l.strataOfFault(f),
		incidentAt:          func(p samplePoint) incident { return l.singleFailureAt(fault, p) },
	}
}

// faultIdentifier returns the name under which results store a random fault. The name also selects a
// random stream in SampleRunResult, so a new name changes the runs. Reports show scenario.FailureCauseTitle.
func faultIdentifier(f *scenario.Fault) string {
	kind := strings.ReplaceAll(f.Kind.String(), "_", " ")
	switch each := f.Process.Each; {
	case f.Process.Cause != "":
		return f.Process.ReportedCause()
	case (each == "rack" || each == "cluster") && f.Kind != scenario.RackLoss:
		// Such a fault affects many brokers at once.
		return kind + " in a " + each
	}
	return cmp.Or(map[scenario.FaultKind]string{
		scenario.BrokerCrash: "a broker dies", scenario.BrokerStop: "a broker is stopped",
		scenario.BrokerPause: "a broker is paused", scenario.MachineLoss: "a broker's machine is lost",
		scenario.DiskLoss:         "a broker loses its disks",
		scenario.NetworkPartition: "a broker is cut off", scenario.ProducerCrash: "a producer dies",
	}[f.Kind], kind)
}

// frequencyPerRun returns the expected number of occurrences of a random fault in one run.
func (l *clusterLayout) frequencyPerRun(f *scenario.Fault) float64 {
	if f.Process.Law == scenario.TraceFileFaults {
		return float64(len(f.Process.Failures))
	}
	return l.spec.FailuresPerYear(f) * float64(l.spec.Duration) / float64(scenario.Year)
}

// singleFailureAt returns an incident of a random fault.
func (l *clusterLayout) singleFailureAt(fault int, p samplePoint) incident {
	return l.failureAmong(l.targetsOf(fault), fault, p)
}

// failureAmong returns an incident in which a random fault hits one of the given targets.
func (l *clusterLayout) failureAmong(targets []scenario.Target, fault int, p samplePoint) incident {
	draws := rng.New(l.spec.Seed, fmt.Sprintf("year/incident %d", p.draw), "targets")
	x := incident{runIndex: p.draw, faultIndexes: []int{fault}}
	if len(targets) > 0 {
		x.faults = l.faultsOfFailure(fault, l.targetInTurn(targets, p), l.startOf(p), p, &draws)
	}
	return x
}

// targetsOf returns the equally likely targets of a random fault.
func (l *clusterLayout) targetsOf(fault int) (targets []scenario.Target) {
	process := l.spec.Faults[fault].Process
	if process.Law != scenario.TraceFileFaults {
		return l.possibleTargetsByFault[fault]
	}
	for i := range process.Failures {
		targets = append(targets, process.Failures[i].Target)
	}
	return targets
}

// targetInTurn returns the target of an incident. Targets take turns in random order, because racks differ in their
// clients, and a few independent draws could miss the one that matters.
func (l *clusterLayout) targetInTurn(targets []scenario.Target, p samplePoint) scenario.Target {
	draws := rng.New(l.spec.Seed, fmt.Sprintf("year/round %d", p.draw/len(targets)), "turns")
	turn := p.draw
	if targets[0].Kind == scenario.TargetRack { // Strata with fewer draws than racks must not all miss the same one.
		turn += p.stratum
	}
	return targets[rand.New(&draws).Perm(len(targets))[turn%len(targets)]]
}

// faultsOfFailure returns the concrete faults of one occurrence of a random fault, with the downtime and size of a point.
func (l *clusterLayout) faultsOfFailure(
	fault int, target scenario.Target, at time.Duration, p samplePoint, draws *rng.Stream,
) []scenario.Fault {
	random := l.spec.Faults[fault]
	if p.size > 0 {
		random.Process = new(*random.Process)
		together := &random.Process.Together
		together.Brokers = binomialQuantile(len(l.brokersOf(&target)), together.Share, p.size)
		if together.Brokers == 0 {
			return nil
		}
	}

	faults := failures.ExpandFailure(l.spec, &random, target, l.downtimeAt(fault, p.quantile), draws)
	for i := range faults {
		faults[i].At = at + faults[i].At.Round(faultDelayGranularity)
	}
	return faults
}

// binomialQuantile returns a quantile of the number of successes in n trials.
func binomialQuantile(n int, chance, quantile float64) int {
	successes := distuv.Binomial{N: float64(n), P: chance}
	return sort.Search(n, func(k int) bool { return successes.CDF(float64(k)) >= quantile })
}

// faultDelayGranularity is the step to which the delays between the faults of one correlated
// failure are rounded. Without rounding, no two failures could share cached simulations.
const faultDelayGranularity = 30 * time.Second

// downtimeAt returns a quantile of a random fault's downtime.
func (l *clusterLayout) downtimeAt(fault int, quantile float64) time.Duration {
	nanos := failures.DowntimeQuantile(&l.spec.Faults[fault].Process.Duration)(quantile)
	return max(time.Millisecond, time.Duration(min(nanos, float64(l.spec.Duration))).Round(time.Millisecond))
}
