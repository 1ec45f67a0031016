package years

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// Without an active controller, leaders keep serving, but no broker is fenced, no ISR shrinks and no leader is elected
// (docs/kafka.md A.12). A controller's failure therefore has an impact only together with a broker's.

func nameWithoutQuorum(cause string) string {
	return scenario.FailureCauseTitle(cause) + " without a quorum"
}

func isControllerCrash(f *scenario.Fault) bool { return f.Kind == scenario.ControllerCrash }

// splitByQuorum divides the class of a random fault into the incidents that keep the quorum and those that lose it. The
// latter are few but long, so a common sample would often miss them. They are nil unless both kinds exist.
func (l *clusterLayout) splitByQuorum(k incidentClass) (incidentClass, *incidentClass) {
	fault := k.faultIndexes[0]
	random := &l.spec.Faults[fault]
	targets := l.targetsOf(fault)
	var keeping, losing []scenario.Target
	share := 0.0
	for _, t := range targets {
		chance := failures.ChanceOfQuorumLoss(l.spec, random, t)
		share += chance / float64(len(targets))
		if chance < 1 {
			keeping = append(keeping, t)
		}
		if chance > 0 {
			losing = append(losing, t)
		}
	}
	if isZoneCut(random) {
		k.strata = durationStrata // Nearly all of them outlast the timeouts.
		k.incidentAt = func(p samplePoint) incident { return withZonePaused(l.failureAmong(keeping, fault, p)) }
	} else if len(losing) > 0 {
		k.incidentAt = func(p samplePoint) incident { return l.failureAmong(keeping, fault, p) }
	}
	if len(losing) == 0 {
		return k, nil
	}

	lost := k
	lost.incidentAt = func(p samplePoint) incident { return l.quorumLossAmong(losing, fault, p) }
	if len(keeping) == 0 {
		return lost, nil
	}

	lost.name = nameWithoutQuorum(k.name)
	lost.expectedCountPerRun *= share
	k.expectedCountPerRun *= 1 - share
	return k, &lost
}

// quorumLossAmong returns an incident in which a random fault hits one of the given targets with all its controllers.
func (l *clusterLayout) quorumLossAmong(targets []scenario.Target, fault int, p samplePoint) incident {
	x := l.failureAmong(targets, fault, p)
	if len(x.faults) == 0 {
		return x
	}

	first := x.faults[0]
	x.timeWithoutQuorum = first.Duration
	unit := l.targetInTurn(targets, p)
	for _, f := range failures.ControllerCrashes(l.spec, &l.spec.Faults[fault], unit, first.Duration) {
		f.At = first.At
		x.faults = append(x.faults, f)
	}
	return x
}

func isZoneCut(f *scenario.Fault) bool {
	return f.Kind == scenario.NetworkPartition && (f.Process.Each == "rack" || f.Process.Each == "cluster")
}

// withZonePaused replaces the isolation of a zone without a majority of the controllers with a pause of its brokers.
// Clients and the other zones observe the same silence. A sample of a network partition would take several times as
// long, because it waits for a metadata refresh.
func withZonePaused(x incident) incident {
	cut := x.faults[0]
	cut.Kind = scenario.BrokerPause
	cut.Target = cut.Between[0][0]
	cut.Between = [2][]scenario.Target{}
	x.faults = []scenario.Fault{cut}
	return x
}

// addFailuresWithoutQuorum adds the single failures that begin while independent failures of dedicated controllers
// have cost the quorum. Their frequency is the rate of the former times the share of the time without a quorum.
func (s *Study) addFailuresWithoutQuorum(ctx context.Context) error {
	var found []doubleFailure
	for cluster := range s.layout.spec.Clusters {
		found = append(found, s.sampleFailuresWithoutQuorum(cluster)...)
	}
	return s.addOverlaps(ctx, incidentClass{name: nameWithoutQuorum("a broker failure")}, found)
}

func (s *Study) sampleFailuresWithoutQuorum(cluster int) (found []doubleFailure) {
	l := &s.layout
	c := &l.spec.Clusters[cluster]
	downShares := l.controllerDownShares(cluster)
	down := stats.Sum(downShares)
	rates := s.serverFailureRates()
	total := stats.Sum(rates)
	if down == 0 || total == 0 {
		return nil
	}

	const trials = 600
	share := failures.ChanceOfNoMajority(c, c.Controllers, min(1, down))
	draws := rng.New(l.spec.Seed, fmt.Sprintf("year/cluster %d", cluster), "without a quorum")
	for trial := range trials {
		class := pickWeightedRandomIndex(rates, total, &draws)
		x := s.incidentClasses[class].incidentAt(samplePoint{draw: trial, quantile: draws.Float64InOpenInterval()})
		if len(x.faults) == 0 || x.faults[0].TargetsOnSide(0)[0].Cluster != cluster {
			continue
		}

		count := share * total * float64(l.spec.Duration) / trials
		first := x.faults[0]
		x.timeWithoutQuorum = scenario.Forever // A broker that returns earlier cannot register.
		for voter := range failures.VotersForQuorumLoss(c) {
			fault := pickWeightedRandomIndex(downShares, down, &draws)
			random := &l.spec.Faults[fault]
			// An outage contains a random instant with a probability that is proportional to its length.
			downtime := l.downtimeAt(fault, draws.Float64InOpenInterval())
			count *= float64(downtime) / random.Process.Duration.MeanDowntimeNanos()
			remaining := draws.UniformDuration(0, downtime).Round(time.Millisecond)

			x.timeWithoutQuorum = min(x.timeWithoutQuorum, remaining)
			x.faultIndexes = append(x.faultIndexes, fault)
			x.faults = slices.Insert(x.faults, 0, failures.Occurrence(
				l.spec,
				random,
				first.At-faultDelayGranularity,
				faultDelayGranularity+remaining,
				scenario.Target{
					Kind:    scenario.TargetController,
					Cluster: cluster,
					Node:    scenario.FirstControllerID + voter,
				},
			))
		}
		found = append(found, doubleFailure{x, count, []int{class}, x.timeWithoutQuorum})
	}
	return found
}

// controllerDownShares returns the share of the time for which each random fault stops one controller of a cluster.
func (l *clusterLayout) controllerDownShares(cluster int) []float64 {
	shares := make([]float64, len(l.spec.Faults))
	for i := range l.spec.Faults {
		f := &l.spec.Faults[i]
		isInCluster := func(t scenario.Target) bool { return t.Cluster == cluster }
		if isControllerCrash(f) && slices.ContainsFunc(l.possibleTargetsByFault[i], isInCluster) {
			downtime := f.Process.Duration.MeanDowntimeNanos()
			shares[i] = downtime / (downtime + f.Process.MeanUptimeNanos())
		}
	}
	return shares
}
