package logloss

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/gonum/stat/combin"

	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Failure is one way in which a random fault hits the replicas of a partition.
type Failure struct {
	extent
	candidates kafka.ReplicaSet // The hit replicas are any of these.
	kind       scenario.FaultKind
	process    *scenario.FaultProcess
	perYear    float64
}

// An extent is the number of replicas that a fault hits, and of those that also lose their disks.
type extent struct{ fault, hit, emptied int }

// Covers reports whether this package calculates the losses of a random fault. A trace must name its brokers or racks.
func Covers(f *scenario.Fault) bool {
	takesBrokersDown := slices.Contains([]scenario.FaultKind{
		scenario.BrokerCrash, scenario.BrokerStop, scenario.BrokerPause, scenario.MachineLoss, scenario.DiskLoss,
		scenario.RackLoss, scenario.NetworkPartition,
	}, f.Kind)
	return takesBrokersDown && f.Process.Each != "client" &&
		!slices.ContainsFunc(f.Process.Failures, func(x scenario.TracedFailure) bool {
			kind := x.Target.Kind
			return kind != scenario.TargetBroker && kind != scenario.TargetRack && kind != scenario.TargetCluster
		})
}

// A Placement holds the brokers of each partition of one cluster, with the preferred leader first.
type Placement struct {
	Spec       *scenario.Spec
	Cluster    int
	Partitions [][]int
	Recovery   Recovery
}

// FailuresOf returns the failures of a partition, averaged over the given ones. These must have as many replicas. The
// rates are the probabilities of failures.ExpandFailure in closed form.
func (p *Placement) FailuresOf(partitions [][]int) (all []Failure) {
	for fault := range p.Spec.Faults {
		f := &p.Spec.Faults[fault]
		if !Covers(f) {
			continue
		}

		for _, d := range p.domainsOf(f, partitions) {
			all = append(all, d.failuresOf(fault, f)...)
		}
	}

	// The estimate then does not depend on whether a file excludes the human error.
	isHuman := func(x Failure) bool { return x.process.Human }
	isOther := func(x Failure) bool { return !isHuman(x) }
	return slices.Concat(slices.DeleteFunc(slices.Clone(all), isHuman), slices.DeleteFunc(all, isOther))
}

// A domain is a set of brokers from which a failure takes its targets.
type domain struct {
	brokerCount int
	replicas    kafka.ReplicaSet // those on these brokers
	perYear     float64
}

func (d *domain) failuresOf(index int, f *scenario.Fault) (all []Failure) {
	x := Failure{candidates: d.replicas, kind: f.Kind, process: f.Process}
	if f.Kind == scenario.RackLoss {
		x.kind = scenario.MachineLoss
	}

	for hit := 1; hit <= d.replicas.Len(); hit++ {
		perYear := d.perYear * d.chanceOfHitting(hit, &f.Process.Together)
		for emptied := range hit + 1 {
			x.extent = extent{index, hit, emptied}
			x.perYear = perYear * binomial(hit, emptied, f.Process.Emptied)
			if x.perYear > 0 {
				all = append(all, x)
			}
		}
	}
	return all
}

func (d *domain) chanceOfHitting(hit int, together *scenario.CorrelatedFailure) float64 {
	replicas := d.replicas.Len()
	if together.Brokers == 0 {
		return binomial(replicas, hit, cmp.Or(together.Share, 1))
	}
	failed := min(together.Brokers, d.brokerCount) // The distribution is hypergeometric.
	return choose(failed, hit) * choose(d.brokerCount-failed, replicas-hit) / choose(d.brokerCount, replicas)
}

func binomial(n, k int, p float64) float64 {
	return choose(n, k) * math.Pow(p, float64(k)) * math.Pow(1-p, float64(n-k))
}

func choose(n, k int) float64 {
	if k > n {
		return 0
	}
	return math.Round(combin.GeneralizedBinomial(float64(n), float64(k)))
}

// domainsOf returns the domains of a fault, merged if they are alike for the partitions.
func (p *Placement) domainsOf(f *scenario.Fault, partitions [][]int) (all []domain) {
	brokerSets, perYear := p.brokerSetsOf(f)
	for _, brokers := range brokerSets {
		for _, replicas := range partitions {
			d := domain{brokerCount: len(brokers)}
			for i, b := range replicas {
				if slices.Contains(brokers, b) {
					d.replicas = d.replicas.With(kafka.ReplicaIndex(i))
				}
			}

			i := slices.IndexFunc(
				all,
				func(o domain) bool { return o.brokerCount == d.brokerCount && o.replicas == d.replicas },
			)
			if i < 0 {
				i = len(all)
				all = append(all, d)
			}
			all[i].perYear += perYear / float64(len(partitions))
		}
	}

	slices.SortStableFunc(all, func(a, b domain) int { return cmp.Compare(a.replicas, b.replicas) })
	return all
}

// brokerSetsOf returns the brokers of each domain of a fault in the cluster, and the rate of each domain.
func (p *Placement) brokerSetsOf(f *scenario.Fault) (sets [][]int, perYear float64) {
	if f.Process.Law == scenario.TraceFileFaults {
		return p.brokerSetsOfTrace(f), float64(scenario.Year) / float64(p.Spec.Duration)
	}

	perYear = float64(scenario.Year) / f.Process.MeanUptimeNanos()
	for _, t := range p.Spec.IndependentFailureTargets(f) {
		switch {
		case t.Cluster != p.Cluster:
		case f.Process.Together.Copies:
			return p.Partitions, perYear / float64(len(p.Partitions))
		default:
			sets = append(sets, failures.Candidates(p.Spec, f.Process, t))
		}
	}
	return sets, perYear
}

// brokerSetsOfTrace returns each largest set of brokers that a trace has down or out of sync at once.
func (p *Placement) brokerSetsOfTrace(f *scenario.Fault) (sets [][]int) {
	partition := Partition{Recovery: p.Recovery}
	length := partition.timeAtRisk(f.Kind, scale(1, f.Process.Duration.MeanDowntimeNanos()))
	byTime := func(a, b scenario.TracedFailure) int { return cmp.Compare(a.At, b.At) }

	lines := slices.SortedStableFunc(slices.Values(f.Process.Failures), byTime)
	lines = slices.DeleteFunc(lines, func(line scenario.TracedFailure) bool { return line.Target.Cluster != p.Cluster })

	first := 0
	for last := range lines {
		for lines[first].At+length < lines[last].At {
			first++
		}
		if last+1 < len(lines) && lines[last+1].At <= lines[first].At+length {
			continue
		}

		var brokers []int
		for _, line := range lines[first : last+1] {
			brokers = append(brokers, failures.Candidates(p.Spec, f.Process, line.Target)...)
		}
		slices.Sort(brokers)
		sets = append(sets, slices.Compact(brokers))
	}
	return sets
}
