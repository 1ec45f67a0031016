package impact

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A sampleKey identifies a sample set. It is an incident whose load and waits are rounded to the
// steps in which samples are cached.
type sampleKey struct {
	topic              int
	faults             []scenario.Fault
	affectedBrokers    int // number of brokers that the faults affect
	classes            []PlacementClass
	sameRack           bool          // the affected brokers are in one rack
	healthyPartitions  int           // partitions without a replica on an affected broker
	isRateSensitive    bool          // the record rate and the partitioner affect the outcome
	log2Rate           int           // the rate is 2^log2Rate records/s per partition
	utilizationPercent int           // broker capacity used by other load
	warmup             time.Duration // time before the first fault
}

// encode returns a string that uniquely identifies k.
func (k *sampleKey) encode() string { return fmt.Sprintf("%+v", *k) }

// rate returns the simulated record rate per partition.
func (k *sampleKey) rate() unit.Rate { return unit.Rate(math.Exp2(float64(k.log2Rate))) }

// timingLog2Rate is the load step at which stall times are sampled. The times do not depend on the
// load: from 8 to 512 records/s per partition their means differ by 3 %, provided that records are
// frequent enough to show when a gap begins and ends. Losses that accrue over time are proportional
// to the load and are scaled.
const timingLog2Rate = 5

// An incident that exceeds either of these limits would take minutes to simulate, so it is
// simulated at the lowest load.
const (
	maxFaultsOfShortIncident = 1
	maxShortIncidentDuration = time.Minute
)

// These constants bound the simulated load of rate-sensitive incidents. Below the range, losses are
// proportional to the load. Above it, they follow the power law given by the two highest steps.
const (
	minLog2Rate            = 3
	defaultMaxLog2Rate     = 10
	approximateMaxLog2Rate = 6
)

// A loadBracket holds the sample keys of the two load steps that enclose an incident's load.
type loadBracket struct {
	low, high   sampleKey
	evenSpread  sampleKey // the incident with evenly spread records; set only if it is rate-sensitive
	fraction    float64   // position between low and high on a log scale; above 1 when extrapolating
	recordScale float64   // records of the incident per simulated record
}

// bracketLoad returns the load steps at which an incident is sampled.
func (s *Sampler) bracketLoad(incident *Incident, t *timeline) loadBracket {
	low := sampleKey{topic: incident.Topic, faults: t.faults, classes: s.simulatedClasses(incident), log2Rate: timingLog2Rate, utilizationPercent: roundUtilization(incident.Utilization), warmup: t.warmup}
	low.affectedBrokers, low.sameRack = s.affectedBrokerCount(incident)
	low.faults = slices.DeleteFunc(low.faults, func(f scenario.Fault) bool {
		return f.Target.Kind == scenario.TargetBroker && f.Target.Node > low.affectedBrokers
	})
	clients := &s.topics[incident.Topic]
	if clients.largeRecordSteps() > 0 && slices.ContainsFunc(low.faults, isPause) { // without a pause, large records are shrunk instead
		low.log2Rate = min(timingLog2Rate, int(math.Round(clients.log2Rate(incident.Rate))))
	}
	if len(t.instants) > 2*maxFaultsOfShortIncident || t.instants[len(t.instants)-1] > maxShortIncidentDuration {
		low.log2Rate = minLog2Rate
	}
	if !s.isRateSensitive(incident) {
		return loadBracket{low: low, recordScale: float64(incident.Rate / low.rate())}
	}
	even := low
	// Each producer instance of the reduced scenario writes to a partition at the same rate as an
	// instance of the full scenario.
	exact := clients.log2Rate(incident.Rate * unit.Rate(clients.simulatedInstanceShare()))
	if incident.LedShare > 0.999 { // all partitions lose their leader, allowing for rounding in the sum
		low.classes = sortedUniqueClasses(incident.Classes)
	}
	low.isRateSensitive, low.healthyPartitions, low.log2Rate = true, low.healthyPartitionCount(incident.LedShare), min(int(math.Floor(exact)), s.maxLog2Rate-1)
	high := low
	high.log2Rate++
	return loadBracket{low, high, even, exact - float64(low.log2Rate), float64(incident.Rate) / math.Exp2(exact)}
}

// healthyPartitionCount returns how many unaffected partitions producers can switch to in a reduced
// scenario. If a large share of the partitions loses its leader, the ratio of healthy to affected
// partitions matches the full scenario.
func (k *sampleKey) healthyPartitionCount(ledShare float64) int {
	const largeShare = 0.2
	if ledShare < largeShare {
		return defaultHealthyPartitions
	}
	return max(0, int(math.Round(smallClassPartitions/ledShare))-smallClassPartitions*len(k.classes))
}

// affectedBrokerCount returns how many brokers fail in the reduced scenario: the same share of the
// cluster as in the full scenario, but at least those named by the classes. They are placed in one
// rack if no partition has replicas on two of them.
func (s *Sampler) affectedBrokerCount(incident *Incident) (brokers int, sameRack bool) {
	highestInClasses, maxPerPartition := 0, 0
	for _, c := range incident.Classes {
		affected := 0
		for i := range len(c) {
			if highestInClasses = max(highestInClasses, int(c[i])); c[i] != 0 {
				affected++
			}
		}
		maxPerPartition = max(maxPerPartition, affected)
	}
	clusterSize := len(s.spec.Clusters[s.spec.Topics[incident.Topic].Cluster].Brokers)
	share := float64(min(clusterSize, minReducedBrokers)) / float64(clusterSize)
	brokers = min(incident.Brokers, max(highestInClasses, int(math.Round(float64(incident.Brokers)*share))))
	return brokers, brokers > 1 && maxPerPartition == 1
}

// isRateSensitive reports whether an incident loses records whose partition the producer chooses. A
// paused leader acknowledges such records when it resumes, while the producers avoid the stalled
// partitions. Each producer then loses about one batch regardless of the load, so losses cannot be
// scaled linearly.
func (s *Sampler) isRateSensitive(incident *Incident) bool {
	paused := slices.ContainsFunc(incident.Faults, isPause)
	return paused && s.topics[incident.Topic].canAvoidSlowPartitions()
}

// roundUtilization converts a fraction to a percentage in steps of 10, or in steps of 1 above 80 %,
// because little changes until the resource is nearly saturated.
func roundUtilization(utilization float64) int {
	percent := int(math.Round(100 * max(0, utilization)))
	if percent <= 80 {
		return (percent + 5) / 10 * 10
	}
	return min(percent, 99)
}

// simulatedClasses returns the placement classes that are simulated together. If one broker
// represents all affected brokers, the result always has both the follower and the leader class, so
// that all topics with the same settings share a sample set.
func (s *Sampler) simulatedClasses(incident *Incident) []PlacementClass {
	replicationFactor := s.spec.Topics[incident.Topic].ReplicationFactor
	if !slices.ContainsFunc(incident.Classes, func(c PlacementClass) bool { return slices.Max([]byte(c)) != 1 }) {
		leaderClass := PlacementClass("\x01" + strings.Repeat("\x00", replicationFactor-1))
		if replicationFactor == 1 {
			return []PlacementClass{leaderClass}
		}
		return []PlacementClass{PlacementClass("\x00\x01" + strings.Repeat("\x00", replicationFactor-2)), leaderClass}
	}
	return sortedUniqueClasses(incident.Classes)
}

// sortedUniqueClasses returns the distinct classes in the order in which a reduced scenario lays
// them out.
func sortedUniqueClasses(all []PlacementClass) []PlacementClass {
	classes := slices.Sorted(slices.Values(all))
	return slices.Compact(classes)
}

// HasUnaffectedReplica reports whether a partition of class c has a replica outside the incident's
// brokers.
func (c PlacementClass) HasUnaffectedReplica() bool { return strings.Contains(string(c), "\x00") }

// checkSupported returns a user-facing error if an incident cannot be sampled. It panics if the
// incident is malformed.
func (s *Sampler) checkSupported(incident *Incident) error {
	if incident.Topic < 0 || incident.Topic >= len(s.spec.Topics) || len(incident.Faults) == 0 || incident.Brokers < 0 {
		panic(fmt.Sprintf("impact: no incident: topic %d, %d faults, %d brokers", incident.Topic, len(incident.Faults), incident.Brokers))
	}
	replicationFactor := s.spec.Topics[incident.Topic].ReplicationFactor
	for _, c := range incident.Classes {
		if len(c) != replicationFactor || int(slices.Max([]byte(c))) > incident.Brokers {
			panic(fmt.Sprintf("impact: class %q of a topic with %d replicas, of which an incident hits %d brokers", c, replicationFactor, incident.Brokers))
		}
	}
	for i := range incident.Faults {
		switch kind := incident.Faults[i].Kind; kind { //nolint:exhaustive // the others are clients' or settings'
		case scenario.BrokerCrash, scenario.BrokerStop, scenario.BrokerPause, scenario.MachineLoss, scenario.DiskLoss,
			scenario.ControllerCrash, scenario.NetworkPartition:
		case scenario.NetworkDelay, scenario.NetworkLoss, scenario.SlowDisk:
			return fmt.Errorf("not yet supported: a day with the fault %s, which makes requests slower and not impossible; simulate some minutes around it with --plane batch", kind)
		default:
			return fmt.Errorf("not yet supported: a day with the fault %s", kind)
		}
	}
	return nil
}
