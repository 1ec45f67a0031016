package flow

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A breakage is a fault that hits brokers, with its target found.
type breakage struct {
	at       sim.Time
	kind     scenario.FaultKind
	away     time.Duration // Forever: they do not come back
	recovery time.Duration // of their logs, after an unclean shutdown
	stale    time.Duration // for how long their logs had not grown, if the fault interrupts a recovery
	copies   time.Duration // until the last partition has then caught up; Forever if it does not
	catchUps []catchUp     // in the order of partitions; those that catch up at once are left out
	brokers  []kafka.BrokerID
	voters   []int // controllers that go with them, as a slice numbers them: 101..
	fault    *scenario.Fault
	replaced *scenario.Fault // that gives its one broker an empty machine; nil: none does
}

// ends is when its brokers are back.
func (b *breakage) ends() sim.Time {
	if b.away == scenario.Forever {
		return sim.Never
	}
	return b.at.Add(b.away)
}

// recovered is when its brokers have recovered their logs.
func (b *breakage) recovered() sim.Time { return b.ends().Add(b.recovery) }

// lacks is for how long they do not have what the others have.
func (b *breakage) lacks() time.Duration {
	if b.away == scenario.Forever || b.copies == scenario.Forever {
		return scenario.Forever
	}
	return b.away + b.recovery + b.copies
}

// inSync is when they have it again.
func (b *breakage) inSync() sim.Time { return b.at.Add(b.lacks()) }

// breakages finds whom the faults of a scenario hit, in order of time, and says which of
// them hit nobody. It begins with those of full disks.
func (d *day) breakages(full []breakage, draws *rng.Stream) (all []breakage, warnings []string) {
	spec, c := d.spec, &d.cluster
	all = slices.Clone(full)
	faults := make([]int, 0, len(spec.Faults))
	for i := range spec.Faults {
		if f := &spec.Faults[i]; hitsBrokers(f.Kind) && f.Target.Kind != scenario.TargetMember {
			faults = append(faults, i)
		}
	}
	slices.SortStableFunc(faults, func(a, b int) int { return int(spec.Faults[a].At - spec.Faults[b].At) })
	for _, group := range groupSimultaneous(spec, faults) {
		i := group[0]
		f := &spec.Faults[i]
		at := sim.Time(f.At)
		c.at(at)
		var brokers []kafka.BrokerID
		for _, k := range group {
			brokers = append(brokers, c.named(&spec.Faults[k].Target, all, at, draws)...)
		}
		slices.Sort(brokers)
		brokers = slices.Compact(brokers)
		if len(brokers) == 0 && f.Target.Kind == scenario.TargetRack {
			continue // controllers stand alone in it, and a day has incidents of brokers only
		}
		if f.Kind == scenario.ReplaceBroker && len(brokers) > 0 {
			all = replacement(spec, all, f, brokers[0])
			interruptRecovery(all[:len(all)-1], &all[len(all)-1])
			continue
		}
		if f.Kind == scenario.RollingRestart {
			all = d.oneByOne(all, f, brokers)
			continue
		}
		brokers = slices.DeleteFunc(brokers, func(b kafka.BrokerID) bool { return isDown(all, b, at) })
		if len(brokers) == 0 {
			if text := skipped(i, f); !slices.Contains(warnings, text) {
				warnings = append(warnings, text)
			}
			continue
		}
		all = d.withRecovery(all, breakage{at: at, kind: f.Kind, away: f.Duration, brokers: brokers, voters: votersHit(&spec.Clusters[f.Target.Cluster], f), fault: f})
	}
	over := sim.Time(spec.Duration + spec.Drain) // before a slow rolling restart is
	all = slices.DeleteFunc(all, func(b breakage) bool { return b.at >= over })
	slices.SortStableFunc(all, func(a, b breakage) int { return int(a.at - b.at) })
	c.loseQuorum(spec, all)
	return all, warnings
}

// manyBrokers is the number of simultaneous faults from which their brokers count as interchangeable. Sampling them
// separately takes one partition for each combination of brokers: hundreds when a whole cluster fails.
const manyBrokers = 6

// groupSimultaneous groups the indexes of faults that do the same to many brokers at the same time. Every other
// fault is a group of its own.
func groupSimultaneous(spec *scenario.Spec, faults []int) (groups [][]int) {
	grouped := map[int]bool{}
	for n, i := range faults {
		if grouped[i] {
			continue
		}
		f, group := &spec.Faults[i], []int{i}
		for _, k := range faults[n+1:] {
			other := &spec.Faults[k]
			if other.At != f.At || f.Target.Kind != scenario.TargetBroker || f.Kind == scenario.ReplaceBroker || f.Kind == scenario.RollingRestart {
				break
			}
			if other.Kind == f.Kind && other.Duration == f.Duration && other.Target.Kind == f.Target.Kind && other.Target.Cluster == f.Target.Cluster {
				group = append(group, k)
			}
		}
		if len(group) < manyBrokers {
			group = group[:1]
		}
		for _, k := range group {
			grouped[k] = true
		}
		groups = append(groups, group)
	}
	return groups
}

// skipped is the warning for fault i, whose target is down.
func skipped(i int, f *scenario.Fault) string {
	if f.Drawn {
		return scenario.SkippedAtRandom
	}
	return fmt.Sprintf("fault %d (line %d) at %s was skipped: its target is down already", i+1, f.Line, f.At)
}

// loseQuorum adds the controllers that brokers of a combined cluster take with them, where too few are left.
// Else another one takes over within some 3 s (kafka.md A.8), which a day leaves out.
func (c *cluster) loseQuorum(spec *scenario.Spec, all []breakage) {
	for i := range all {
		b := &all[i]
		voters := c.combined(spec, b)
		if len(voters) == 0 {
			continue
		}
		which, away := c.clusterOf(b.brokers[0]), slices.Clone(voters)
		for k := range all {
			if x := &all[k]; x.at < b.ends() && b.at < x.ends() && c.clusterOf(x.brokers[0]) == which {
				away = append(away, c.combined(spec, x)...)
			}
		}
		slices.Sort(away)
		if 2*len(slices.Compact(away)) >= spec.Clusters[which].Voters() {
			b.voters = voters
		}
	}
}

// combined are the controllers that run in the brokers of a breakage, as a slice numbers them.
func (c *cluster) combined(spec *scenario.Spec, b *breakage) []int {
	which := c.clusterOf(b.brokers[0])
	if spec.Clusters[which].Controllers > 0 {
		return nil
	}
	var voters []int
	for i, v := range spec.Clusters[which].VotingBrokers() {
		if slices.Contains(b.brokers, kafka.BrokerID(c.before[which]+v+1)) {
			voters = append(voters, 101+i)
		}
	}
	return voters
}

// votersHit are the controllers that stand in a rack that is lost.
func votersHit(c *scenario.Cluster, f *scenario.Fault) []int {
	if f.Kind != scenario.RackLoss {
		return nil
	}
	var voters []int
	for i, rack := range c.VoterRacks() {
		if rack == f.Target.Rack {
			voters = append(voters, 101+i)
		}
	}
	return voters
}

// hitsBrokers reports whether a kind of fault takes brokers away for a while.
func hitsBrokers(kind scenario.FaultKind) bool {
	switch kind { //nolint:exhaustive // the others hit clients, controllers or networks
	case scenario.BrokerCrash, scenario.BrokerStop, scenario.BrokerPause, scenario.MachineLoss,
		scenario.DiskLoss, scenario.RackLoss, scenario.RollingRestart, scenario.ReplaceBroker:
		return true
	}
	return false
}

// stopAndStart is about how long a broker waits for the controller's permission to stop, and again to be
// unfenced after its start: one broker.heartbeat.interval.ms each (kafka.md I).
const stopAndStart = 2 * time.Second

// oneByOne appends a rolling restart: a broker is stopped when the one before has been back for
// a while.
func (d *day) oneByOne(all []breakage, f *scenario.Fault, brokers []kafka.BrokerID) []breakage {
	c, at := &d.cluster, sim.Time(f.At)
	for _, b := range brokers {
		// The duration counts from the end of the process, which takes a fifth of a start to exit (batch.exitLaw).
		start := c.nodes[b-1].Hardware.CleanLoad.Median
		away := stopAndStart + start/5 + f.Duration
		all = d.withRecovery(all, breakage{at: at, kind: scenario.BrokerStop, away: away, brokers: []kafka.BrokerID{b}, fault: f})
		at = at.Add(away + start + stopAndStart + f.Pause)
	}
	return all
}

// isDown reports whether a broker is away at a time.
func isDown(all []breakage, broker kafka.BrokerID, at sim.Time) bool {
	return downBy(all, broker, at) >= 0
}

// downBy is which breakage has taken it away; -1: none.
func downBy(all []breakage, broker kafka.BrokerID, at sim.Time) int {
	return slices.IndexFunc(all, func(b breakage) bool {
		return b.at <= at && at < b.ends() && slices.Contains(b.brokers, broker)
	})
}

// leader is who leads a partition at a time: the first of its replicas that is there.
func (c *cluster) leader(p int32, all []breakage, at sim.Time) kafka.BrokerID {
	for _, b := range c.placed[p] {
		if !slices.ContainsFunc(all, func(x breakage) bool { return x.at <= at && at < x.recovered() && slices.Contains(x.brokers, b) }) {
			return b
		}
	}
	return kafka.NoBroker
}

// named are the brokers that a target names at a time.
func (c *cluster) named(t *scenario.Target, all []breakage, at sim.Time, draws *rng.Stream) []kafka.BrokerID {
	switch t.Kind { //nolint:exhaustive // the others name all brokers, or none and are refused before
	case scenario.TargetBroker:
		return []kafka.BrokerID{kafka.BrokerID(c.before[t.Cluster] + t.Node)}
	case scenario.TargetLeaderOf, scenario.TargetFollowerOf:
		p := int32(c.first[t.Topic] + t.Partition)
		leader := c.leader(p, all, at)
		if t.Kind == scenario.TargetLeaderOf && leader != kafka.NoBroker {
			return []kafka.BrokerID{leader}
		}
		for _, b := range c.placed[p] {
			if b != leader && !isDown(all, b, at) {
				return []kafka.BrokerID{b}
			}
		}
		return nil
	case scenario.TargetRandomBroker:
		brokers := slices.DeleteFunc(c.brokersOf(t.Cluster), func(b kafka.BrokerID) bool { return isDown(all, b, at) })
		if len(brokers) == 0 {
			return nil
		}
		return []kafka.BrokerID{brokers[draws.IntN(len(brokers))]}
	}
	return slices.DeleteFunc(c.brokersOf(t.Cluster), func(b kafka.BrokerID) bool {
		return t.Kind == scenario.TargetRack && c.nodes[b-1].Rack != t.Rack
	})
}
