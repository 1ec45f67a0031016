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

// An order is an incident in the steps that prices are kept in.
type order struct {
	topic   int
	faults  []scenario.Fault
	brokers int // that are hit
	classes []Class
	rack    bool          // they stand in one rack
	healthy int           // partitions on none of the incident's brokers
	volumes bool          // how many records there are matters, and how they find their partitions
	load    int           // records a second and partition: 2^load
	busy    int           // in hundredths
	calm    time.Duration // before the faults
}

// key tells one order from another.
func (o *order) key() string { return fmt.Sprintf("%+v", *o) }

// rate is the simulated one of a partition.
func (o *order) rate() unit.Rate { return unit.Rate(math.Exp2(float64(o.load))) }

// timesLoad is the load at which times are bought. They do not depend on it: from 8 to 512
// records a second and partition their means differ by 3 %, where records are frequent enough
// to see a gap begin and end. What is lost by time is in proportion to the load, and scaled.
const timesLoad = 5

// An incident of more faults than shortlyTold, or one that goes on for longer than briefly, takes minutes to simulate.
const (
	shortlyTold = 1
	briefly     = time.Minute
)

// lowestLoad and highestLoad bound what is simulated where volumes matter. Below, records are lost
// in proportion to the load; above, by the power of the load that the two highest steps show.
const (
	lowestLoad  = 3
	highestLoad = 10
	roughLoad   = 6
)

// steps are the orders between which an incident's load lies.
type steps struct {
	low, high order
	even      order   // the same incident with records spread evenly, if producers choose partitions in the others
	share     float64 // of the way from the first to the second, by the load's logarithm; above 1 beyond it
	records   float64 // how many of the incident's records stand for one of the simulated
}

// steps finds them.
func (m *Market) steps(incident *Incident, t *timeline) steps {
	low := order{topic: incident.Topic, faults: t.faults, classes: m.classesOf(incident), load: timesLoad, busy: busyStep(incident.Busy), calm: t.calm}
	low.brokers, low.rack = m.hit(incident)
	low.faults = slices.DeleteFunc(low.faults, func(f scenario.Fault) bool {
		return f.Target.Kind == scenario.TargetBroker && f.Target.Node > low.brokers
	})
	clients := &m.topics[incident.Topic]
	if clients.large() > 0 && slices.ContainsFunc(low.faults, silent) { // else they are made smaller
		low.load = min(timesLoad, int(math.Round(clients.load(incident.Rate))))
	}
	if len(t.simulated) > 2*shortlyTold || t.simulated[len(t.simulated)-1] > briefly {
		low.load = lowestLoad
	}
	if !m.steersAround(incident) {
		return steps{low: low, records: float64(incident.Rate / low.rate())}
	}
	even := low
	// A writer of a slice writes as much to a partition as one of the day.
	exact := clients.load(incident.Rate * unit.Rate(clients.share()))
	if incident.Led > 0.999 { // a sum; there is no partition that goes on
		low.classes = eachOnce(incident.Classes)
	}
	low.volumes, low.healthy, low.load = true, low.refuges(incident.Led), min(int(math.Floor(exact)), m.highest-1)
	high := low
	high.load++
	return steps{low, high, even, exact - float64(low.load), float64(incident.Rate) / math.Exp2(exact)}
}

// refuges is how many healthy partitions producers can turn to in a slice. Where a large share of the day's has
// fallen silent there are as many for each of those as in the day.
func (o *order) refuges(led float64) int {
	const large = 0.2
	if led < large {
		return healthyCopies
	}
	return max(0, int(math.Round(fewCopies/led))-fewCopies*len(o.classes))
}

// hit is how many brokers a slice loses: those that classes name, and of others the same share as
// the day. Where no partition has two of them, they stand in one rack.
func (m *Market) hit(incident *Incident) (brokers int, rack bool) {
	named, most := 0, 0
	for _, c := range incident.Classes {
		here := 0
		for i := range len(c) {
			if named = max(named, int(c[i])); c[i] != 0 {
				here++
			}
		}
		most = max(most, here)
	}
	day := len(m.spec.Clusters[m.spec.Topics[incident.Topic].Cluster].Brokers)
	share := float64(min(day, leastBrokers)) / float64(day)
	brokers = min(incident.Brokers, max(named, int(math.Round(float64(incident.Brokers)*share))))
	return brokers, brokers > 1 && most == 1
}

// steersAround says whether an incident loses records that producers spread themselves: a leader
// that has fallen silent goes on to acknowledge them when it wakes, and clients that choose
// partitions avoid those that wait. Each then loses about one batch, whatever the load.
func (m *Market) steersAround(incident *Incident) bool {
	sleeps := slices.ContainsFunc(incident.Faults, silent)
	return sleeps && m.topics[incident.Topic].steer()
}

// busyStep is a share in steps of 10 %, and above 80 % in steps of 1 %, as little changes
// until little is left.
func busyStep(busy float64) int {
	percent := int(math.Round(100 * max(0, busy)))
	if percent <= 80 {
		return (percent + 5) / 10 * 10
	}
	return min(percent, 99)
}

// classesOf are the classes that are simulated together: where one broker stands for all, always
// both that there are, so that all topics whose settings are alike share a price.
func (m *Market) classesOf(incident *Incident) []Class {
	copies := m.spec.Topics[incident.Topic].ReplicationFactor
	if !slices.ContainsFunc(incident.Classes, func(c Class) bool { return slices.Max([]byte(c)) != 1 }) {
		leads := Class("\x01" + strings.Repeat("\x00", copies-1))
		if copies == 1 {
			return []Class{leads}
		}
		return []Class{Class("\x00\x01" + strings.Repeat("\x00", copies-2)), leads}
	}
	return eachOnce(incident.Classes)
}

// eachOnce are classes in the order in which a slice has them.
func eachOnce(all []Class) []Class {
	classes := slices.Sorted(slices.Values(all))
	return slices.Compact(classes)
}

// Survives reports whether a partition has a replica that is not hit.
func (c Class) Survives() bool { return strings.Contains(string(c), "\x00") }

// check says, in words for the user, why an incident has no price.
func (m *Market) check(incident *Incident) error {
	if incident.Topic < 0 || incident.Topic >= len(m.spec.Topics) || len(incident.Faults) == 0 || incident.Brokers < 0 {
		panic(fmt.Sprintf("price: no incident: topic %d, %d faults, %d brokers", incident.Topic, len(incident.Faults), incident.Brokers))
	}
	copies := m.spec.Topics[incident.Topic].ReplicationFactor
	for _, c := range incident.Classes {
		if len(c) != copies || int(slices.Max([]byte(c))) > incident.Brokers {
			panic(fmt.Sprintf("price: class %q of a topic with %d replicas, of which an incident hits %d brokers", c, copies, incident.Brokers))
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
