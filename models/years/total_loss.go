package years

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/models/markov"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

const (
	// initialCycles is how many outage cycles of a replica set are simulated, each taking a few
	// microseconds. If a few cycles dominate the estimate, up to maxCycles are simulated.
	initialCycles, maxCycles = 50_000, 800_000
	// rejoinUncertainty is how much longer than estimated a replica may be out of sync, while its
	// broker starts and rejoins the ISR.
	rejoinUncertainty = 20 * time.Second
	// correlatedFailureDraws is how many multi-broker failures are drawn to estimate which replicas
	// of a set they affect.
	correlatedFailureDraws = 2_000
	// maxOutageKinds limits the number of distinct outages that are modelled for a replica set.
	maxOutageKinds = 60
)

// A lossPath is a sequence of outages that takes down all replicas of a replica set.
type lossPath struct {
	markov.LossPath
	replicaSet []int
	outages    []outage
}

// An outage is a way in which a random fault takes down replicas of a set.
type outage struct {
	markov.Outage
	faultIndex  int
	kind        scenario.FaultKind
	catchUpTime time.Duration // time out of sync after the broker returns
}

// addTotalLosses estimates how often successive failures take down all replicas of some partition,
// and simulates some of those sequences. A failure that takes down all replicas by itself counts as
// a single failure.
func (s *Study) addTotalLosses(ctx context.Context) error {
	groups := s.setup.replicaSetsByRackPattern()
	var harmful, harmless []lossPath
	relativeError, warning := 0.0, ""
	for _, sets := range groups {
		s.replicaSetCount += len(sets)
		outages := s.outagesOfSets(sets)
		set := markov.ReplicaSet{ReplicaCount: len(sets[0])}
		for i := range outages {
			set.Outages = append(set.Outages, outages[i].Outage)
		}
		if len(sets[0]) < 2 || len(outages) == 0 {
			continue
		}
		paths, rate := markov.SimulateLossPaths(set, initialCycles, maxCycles, s.setup.spec.Seed)
		warning = cmp.Or(warning, rate.Warning())
		if rate.Value > 0 {
			relativeError = max(relativeError, (rate.Interval.High-rate.Interval.Low)/2/rate.Value)
		}
		for i := range outages { // each other replica may be down slightly longer than estimated
			relativeError = max(relativeError, float64(len(sets[0])-1)*float64(rejoinUncertainty)/float64(outages[i].MeanDuration+rejoinUncertainty))
		}
		harmful, harmless = slices.Grow(harmful, len(paths)), slices.Grow(harmless, len(paths))
		for i, p := range paths {
			p.Rate *= float64(len(sets)) * float64(s.setup.spec.Duration) / float64(markov.Year)
			path := lossPath{p, sets[i%len(sets)], outages}
			if s.setup.canLoseAcked(&path) {
				harmful = append(harmful, path)
			} else {
				harmless = append(harmless, path)
			}
		}
	}
	for _, x := range []struct {
		name            string
		paths           []lossPath
		cannotLoseAcked bool
	}{{"all copies, one by one", harmful, false}, {"all copies away for a while", harmless, true}} {
		if err := s.addLossPaths(ctx, incidentClass{name: x.name, cannotLoseAcked: x.cannotLoseAcked, frequencyError: relativeError, frequencyWarning: warning}, x.paths); err != nil {
			return err
		}
	}
	return nil
}

func (s *Study) addLossPaths(ctx context.Context, k incidentClass, paths []lossPath) error {
	if len(paths) == 0 {
		return nil
	}
	k.alwaysLosesAcked = !k.cannotLoseAcked && !slices.ContainsFunc(paths, func(path lossPath) bool { return !s.setup.alwaysLosesRecords(&path) })
	for i := range paths {
		k.frequency += paths[i].Rate
	}
	return s.addClassAdaptively(ctx, &k, func(n int) []incident {
		var chosen []incident
		for i, path := range systematicSample(paths, func(path *lossPath) float64 { return path.Rate }, n, s.setup.spec.Seed) {
			chosen = append(chosen, incident{faults: s.setup.faultsOfPath(&path, (float64(i)+0.5)/float64(n))})
		}
		return chosen
	})
}

// alwaysLosesRecords reports whether a path destroys the disks of all replicas in a scenario
// without consumers, which is certain to lose records.
func (s *setup) alwaysLosesRecords(path *lossPath) bool {
	return len(s.spec.Groups) == 0 && !slices.ContainsFunc(path.Steps, func(b markov.PathStep) bool { return path.outages[b.Outage].kind != scenario.DiskLoss })
}

// maxUnflushedTime bounds how long a machine keeps records only in memory. Every 5 s the kernel
// flushes the pages that are older than 30 s (vm.dirty_writeback_centisecs,
// vm.dirty_expire_centisecs).
const maxUnflushedTime = time.Minute

// canLoseAcked reports whether a path can lose acknowledged records. With acks=all and no unclean
// election, the last replica to fail has all acknowledged records and becomes leader when it
// returns, so a loss requires its disk or machine to lose data. If min.insync.replicas is at least
// 2, the second-to-last replica also has all the records, and becomes leader if it is an eligible
// leader replica.
func (s *setup) canLoseAcked(path *lossPath) bool {
	if !s.allProducersUseAcksAll() || slices.ContainsFunc(s.spec.Topics, func(t scenario.Topic) bool { return t.Config.UncleanElection }) {
		return true
	}
	last := path.Steps[len(path.Steps)-1]
	if !losesReplicaData(path.outages[last.Outage].kind) {
		return false
	}
	dependsOnLastReplica := slices.ContainsFunc(s.spec.Clusters, func(c scenario.Cluster) bool { return !c.ELR }) ||
		slices.ContainsFunc(s.spec.Topics, func(t scenario.Topic) bool { return t.Config.MinInsyncReplicas < 2 })
	if dependsOnLastReplica || len(path.outages[last.Outage].Replicas) > 1 || len(path.Steps) < 2 {
		return true
	}
	previous := path.Steps[len(path.Steps)-2]
	return losesReplicaData(path.outages[previous.Outage].kind) || last.Start-previous.Start < maxUnflushedTime
}

// losesReplicaData reports whether a kind of fault destroys records on a replica.
func losesReplicaData(kind scenario.FaultKind) bool {
	return kind == scenario.DiskLoss || kind == scenario.MachineLoss || kind == scenario.RackLoss
}

// faultsOfPath returns the faults of a path, starting at the given fraction of the load period.
func (s *setup) faultsOfPath(path *lossPath, phase float64) []scenario.Fault {
	at := windowWarmup + time.Duration(phase*float64(s.period))
	var faults []scenario.Fault
	for _, b := range path.Steps {
		o := &path.outages[b.Outage]
		for _, c := range o.Replicas {
			f := s.spec.Faults[o.faultIndex]
			f.Process, f.IsSampled, f.Kind, f.At = nil, true, o.kind, at+b.Start-path.Steps[0].Start
			f.Duration = max(time.Second, b.Duration-o.catchUpTime)
			f.Target = s.brokerTarget(path.replicaSet[c])
			faults = append(faults, f)
		}
	}
	return faults
}

// replicaSetsByRackPattern returns the distinct replica sets, grouped by rackPattern.
func (s *setup) replicaSetsByRackPattern() [][][]int {
	var groups [][][]int
	var keys []string
	for _, set := range markov.Copysets(s.placements[0]) {
		key := s.rackPattern(set)
		i := slices.Index(keys, key)
		if i < 0 {
			i = len(keys)
			keys, groups = append(keys, key), append(groups, nil)
		}
		groups[i] = append(groups[i], set)
	}
	return groups
}

// rackPattern returns a key made of a replica set's cluster and of which replicas share a rack.
func (s *setup) rackPattern(set []int) string {
	racks := make([]string, len(set))
	first := make([]int, len(set))
	cluster := s.brokerTarget(set[0]).Cluster
	for i, b := range set {
		t := s.brokerTarget(b)
		racks[i] = s.spec.Clusters[t.Cluster].Brokers[t.Node-1].Rack
		first[i] = slices.Index(racks[:i+1], racks[i])
	}
	return fmt.Sprint(cluster, first)
}

// outagesOfSets returns the outages that affect replica sets with the same rack pattern. Rates are
// per set.
func (s *Study) outagesOfSets(sets [][]int) []outage {
	var all []outage
	for i := range s.setup.spec.Faults {
		f := &s.setup.spec.Faults[i]
		if f.Process == nil || f.Process.Law == scenario.TracedFaults {
			continue
		}
		all = append(all, s.outagesOfFault(i, sets)...)
	}
	slices.SortStableFunc(all, func(a, b outage) int { // largest expected downtime first
		return int(math.Copysign(1, b.Rate*float64(b.MeanDuration)-a.Rate*float64(a.MeanDuration)))
	})
	return all[:min(len(all), maxOutageKinds)]
}

// outagesOfFault returns the rates at which a random fault takes down each combination of replicas.
// They are exact for single-broker faults, and estimated from many draws for multi-broker faults.
func (s *Study) outagesOfFault(fault int, sets [][]int) []outage {
	f := &s.setup.spec.Faults[fault]
	p, replicationFactor := f.Process, len(sets[0])
	units := s.setup.failureUnits[fault]
	if len(units) == 0 {
		return nil
	}
	failuresPerYear := float64(len(units)) * float64(markov.Year) / p.MeanUptime() // counted per year of uptime
	catchUp, quantile := s.meanCatchUpTime(fault), downtimeQuantile(&p.Duration)
	outageOf := func(replicas []int, kind scenario.FaultKind, rate float64) outage {
		o := outage{faultIndex: fault, kind: kind, catchUpTime: catchUp}
		o.Replicas, o.Rate, o.MeanDuration = replicas, rate, time.Duration(p.Duration.MeanDowntime())+catchUp
		if p.Duration.Distribution != scenario.ExponentialTime {
			o.DrawDuration = func(draws *rng.Stream) time.Duration {
				return max(1, time.Duration(quantile(draws.OpenFloat64()))) + catchUp
			}
		}
		return o
	}
	if units[0].Kind == scenario.TargetBroker && p.Together == (scenario.CorrelatedFailure{}) && p.Emptied == 0 {
		var all []outage
		for c := range replicationFactor {
			all = append(all, outageOf([]int{c}, f.Kind, failuresPerYear/float64(len(units))))
		}
		return all
	}
	var found []outage
	draws := rng.New(s.setup.spec.Seed, fmt.Sprintf("year/fault %d", fault), "whom it hits")
	for n := range correlatedFailureDraws {
		set := sets[n%len(sets)]
		for kind, replicas := range s.setup.affectedReplicasByKind(failures.ExpandFailure(s.setup.spec, f, units[n%len(units)], time.Minute, &draws), set) {
			if len(replicas) == 0 || len(replicas) == replicationFactor {
				continue
			}
			i := slices.IndexFunc(found, func(o outage) bool { return o.kind == scenario.FaultKind(kind) && slices.Equal(o.Replicas, replicas) })
			if i < 0 {
				i = len(found)
				found = append(found, outageOf(replicas, scenario.FaultKind(kind), 0))
			}
			found[i].Rate += failuresPerYear / correlatedFailureDraws
		}
	}
	return found
}

// affectedReplicasByKind returns the positions in set of the replicas that faults affect, indexed
// by fault kind.
func (s *setup) affectedReplicasByKind(faults []scenario.Fault, set []int) [][]int {
	affected := make([][]int, int(scenario.Evacuation)+1)
	for c, b := range set {
		for i := range faults {
			if slices.Contains(s.brokersOf(&faults[i].Target), b) {
				affected[faults[i].Kind] = append(affected[faults[i].Kind], c)
				break
			}
		}
	}
	return affected
}

// meanCatchUpTime returns how long replicas stay out of sync after their broker returns, averaged
// over the single-failure samples of a fault.
func (s *Study) meanCatchUpTime(fault int) time.Duration {
	sum, n := time.Duration(0), 0
	for i := range s.classes {
		if !slices.Equal(s.classes[i].faultIndexes, []int{fault}) {
			continue
		}
		for _, x := range s.classes[i].samples {
			for k, o := range x.outages {
				if k < len(x.faults) {
					sum, n = sum+max(0, outageDuration(o)-x.faults[k].Duration), n+1
				}
			}
		}
	}
	if n == 0 {
		return 0
	}
	return sum / time.Duration(n)
}
