package flow

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// An incident is breakages that meet: the next one comes before the copies that the first
// one took are back in sync.
type incident struct{ breakages []breakage }

// settles is how long after a broker's return its copies are in sync again, at least: it
// starts and is let in.
const settles = 20 * time.Second

// incidents puts together what has to be asked for together: breakages that hit a common
// partition before the first one is over.
func incidents(all []breakage, c *cluster) []incident {
	var list []incident
	for _, b := range all {
		c.at(b.at)
		i := slices.IndexFunc(list, func(x incident) bool { return x.meets(&b, c) })
		if i < 0 {
			list = append(list, incident{[]breakage{b}})
			continue
		}
		list[i].breakages = append(list[i].breakages, b)
	}
	return list
}

// meets reports whether a later breakage belongs to the incident.
func (x *incident) meets(b *breakage, c *cluster) bool {
	for i := range x.breakages {
		earlier := &x.breakages[i]
		if ends := earlier.inSync(); ends != sim.Never && b.at >= ends.Add(settles) {
			continue
		}
		if earlier.fault == b.fault && b.fault.Kind == scenario.RollingRestart && earlier.copies <= b.fault.Pause {
			continue // a rolling restart waits for each broker to run again, and this one catches up during the pause
		}
		for _, e := range earlier.brokers {
			for _, l := range b.brokers {
				if e == l || slices.ContainsFunc(c.hosts[e-1], func(p int32) bool { return slices.Contains(c.placed[p], l) }) {
					return true
				}
			}
		}
	}
	return false
}

// A hitClass is the partitions of a topic that an incident hits alike.
type hitClass struct {
	topic      int
	class      impact.Class
	partitions []int32
	kept       []bool          // by stream: whose acknowledged records the incident cannot take
	early      []time.Duration // by partition: how much sooner than the topic's last it is back in sync; nil if none is
}

// classes sorts the partitions that an incident hits. The brokers of one breakage are one
// another's equals: a partition counts how many of them it stands on. numbers is how many
// of each breakage some partition stands on.
func (x *incident) classes(c *cluster) (classes []hitClass, numbers []int) {
	numbers = make([]int, len(x.breakages))
	hit := x.partitions(c)
	marks := make([][]int, len(hit)) // by partition and replica: the breakage, from 1
	for i, p := range hit {
		marks[i] = x.marks(c.leaderFirst(p, x.breakages[0].at))
		for b := range x.breakages {
			numbers[b] = max(numbers[b], count(marks[i], b+1))
		}
	}
	first := make([]int, len(numbers)) // of each breakage's brokers among the incident's
	for b := 1; b < len(numbers); b++ {
		first[b] = first[b-1] + numbers[b-1]
	}
	apart := slices.ContainsFunc(x.breakages, func(b breakage) bool { return b.at != x.breakages[0].at })
	for i, p := range hit {
		topic, _ := c.topicOf(p)
		class := classOf(marks[i], first, apart)
		at := slices.IndexFunc(classes, func(k hitClass) bool { return k.topic == topic && k.class == class })
		if at < 0 {
			at = len(classes)
			classes = append(classes, hitClass{topic: topic, class: class})
		}
		classes[at].partitions = append(classes[at].partitions, p)
	}
	return classes, numbers
}

// partitions are those that have a copy on a broker that is hit, ascending.
func (x *incident) partitions(c *cluster) []int32 {
	var hit []int32
	for i := range x.breakages {
		for _, b := range x.breakages[i].brokers {
			hit = append(hit, c.hosts[b-1]...)
		}
	}
	slices.Sort(hit)
	return slices.Compact(hit)
}

// marks says of each replica which breakage hits its broker first, from 1; 0: none.
func (x *incident) marks(replicas []kafka.BrokerID) []int {
	marks := make([]int, len(replicas))
	for i, r := range replicas {
		marks[i] = 1 + slices.IndexFunc(x.breakages, func(b breakage) bool { return slices.Contains(b.brokers, r) })
	}
	return marks
}

func count(marks []int, of int) int {
	n := 0
	for _, m := range marks {
		if m == of {
			n++
		}
	}
	return n
}

// classOf numbers the brokers of a partition's replicas within the incident. Which follower is next decides whether
// the new leader is hit too, where brokers fail one after the other.
func classOf(marks, first []int, apart bool) impact.Class {
	class := make([]byte, len(marks))
	used := make([]int, len(first))
	for i, m := range marks {
		if m > 0 {
			used[m-1]++
			class[i] = byte(first[m-1] + used[m-1])
		}
	}
	if apart && class[0] != 0 && slices.Contains(class, 0) {
		return impact.Class(class)
	}
	slices.SortFunc(class[1:], func(a, b byte) int { // brokers that are hit first, ascending
		return int(a-1) - int(b-1)
	})
	return impact.Class(class)
}

// faults returns the incident as the batch model simulates it for the partitions from first to end-1. A broker
// that recovers its logs or catches up is not in sync, so it counts as down until then.
func (x *incident) faults(numbers []int, first, end int32) (faults []scenario.Fault, brokers int) {
	latest := make([][]int, len(x.breakages)) // by breakage: the latest fault on each of its brokers
	add := func(i, n int) {
		for range n {
			brokers++
			latest[i] = append(latest[i], len(faults))
			faults = append(faults, x.faultOf(i, x.breakages[i].kind, scenario.Target{Kind: scenario.TargetBroker, Node: brokers}, first, end))
		}
	}
	for i := range x.breakages {
		add(i, numbers[i])
		for _, v := range x.breakages[i].voters {
			faults = append(faults, x.faultOf(i, scenario.ControllerCrash, scenario.Target{Kind: scenario.TargetController, Node: v}, 0, 0))
		}
	}
	// Of many that break alike, the others are there for clients that ask any broker and find a dead one.
	for i := range x.breakages {
		if x.firstOn(i) == i {
			add(i, len(x.breakages[i].brokers)-numbers[i])
		}
	}
	for i := range x.breakages {
		same := x.firstOn(i)
		for k := 0; same != i && k < len(latest[same]); k++ {
			before := &faults[latest[same][k]]
			if again := x.faultOf(i, x.breakages[i].kind, before.Target, first, end); !extend(before, &again) {
				latest[same][k], faults = len(faults), append(faults, again)
			}
		}
	}
	return faults, brokers
}

// firstOn returns the first breakage that hits the same brokers as breakage i.
func (x *incident) firstOn(i int) int {
	return slices.IndexFunc(x.breakages, func(b breakage) bool { return slices.Equal(b.brokers, x.breakages[i].brokers) })
}

// brokerCount is how many brokers the incident hits. Those that break again count once.
func (x *incident) brokerCount() (n int) {
	for i := range x.breakages {
		if x.firstOn(i) == i {
			n += len(x.breakages[i].brokers)
		}
	}
	return n
}

// extend merges a second fault of a broker into the first if the broker has not rejoined the ISR by
// then, and reports whether it did.
func extend(first, second *scenario.Fault) bool {
	if first.Duration != scenario.Forever && second.At > first.At+first.Duration {
		return false
	}
	if second.Duration == scenario.Forever {
		first.Duration = scenario.Forever
	} else {
		first.Duration = max(first.Duration, second.At+second.Duration-first.At)
	}
	if second.Kind == scenario.DiskLoss {
		first.Kind = second.Kind
	}
	return true
}

// early returns how much sooner each of some partitions is back in sync than the last of the partitions
// from first to end-1; nil if no replica has to catch up.
func (x *incident) early(c *cluster, partitions []int32, first, end int32) []time.Duration {
	var early []time.Duration
	if !slices.ContainsFunc(x.breakages, func(b breakage) bool { return len(b.catchUps) > 0 }) {
		return nil
	}
	for _, p := range partitions {
		early = append(early, x.inSync(c.placed[p], first, end).Sub(x.inSync(c.placed[p], p, p+1)))
	}
	return early
}

// inSync is when some brokers have caught up in the partitions from first to end-1.
func (x *incident) inSync(brokers []kafka.BrokerID, first, end int32) (at sim.Time) {
	for i := range x.breakages {
		if b := &x.breakages[i]; b.hitsAnyOf(brokers) {
			at = max(at, b.at.Add(b.lacksIn(first, end)))
		}
	}
	return at
}

// slowest returns the partition that is back in sync last.
func (x *incident) slowest(c *cluster, partitions []int32) int32 {
	return slices.MaxFunc(partitions, func(p, q int32) int {
		return cmp.Compare(x.inSync(c.placed[p], p, p+1), x.inSync(c.placed[q], q, q+1))
	})
}

// resampleOffline replaces the outcomes of the classes that lost all replicas. The brokers of a sampled
// incident are down until the topic's slowest partition has caught up, but these partitions have a
// leader as soon as their own replicas are back.
func (d *day) resampleOffline(x *incident, topic *impact.Incident, numbers []int, classes []hitClass, outcomes []impact.Outcome, draw int) error {
	var offline []int
	var partitions []int32
	own := *topic
	own.Classes = nil
	for i := range classes {
		if c := &classes[i]; c.early != nil && !c.class.Survives() {
			offline, partitions, own.Classes = append(offline, i), append(partitions, c.partitions...), append(own.Classes, c.class)
		}
	}
	if len(offline) == 0 {
		return nil
	}
	p := x.slowest(&d.cluster, partitions)
	if own.Faults, _ = x.faults(numbers, p, p+1); slices.EqualFunc(own.Faults, topic.Faults, func(a, b scenario.Fault) bool { return a.Duration == b.Duration }) {
		return nil
	}
	sooner, err := d.market.Outcomes(d.ctx, own, draw)
	if err != nil {
		return err
	}
	for k, i := range offline {
		outcomes[i], classes[i].early = sooner[k], x.early(&d.cluster, classes[i].partitions, p, p+1)
	}
	return nil
}

// rack is where the first broker that breaks stands.
func (x *incident) rack(c *cluster) string {
	if hit := x.breakages[0].brokers; len(hit) > 0 {
		return c.nodes[hit[0]-1].Rack
	}
	return ""
}

// faultOf is what breakage i does to one node. A lost rack is lost machines.
func (x *incident) faultOf(i int, kind scenario.FaultKind, target scenario.Target, first, end int32) scenario.Fault {
	if kind == scenario.RackLoss {
		kind = scenario.MachineLoss
	}
	b := &x.breakages[i]
	f := *b.fault
	f.Drawn, f.Move = false, nil // it costs the same
	f.Kind, f.At, f.Duration, f.Pause, f.Target = kind, b.at.Sub(x.breakages[0].at), b.lacksIn(first, end), 0, target
	if kind == scenario.ControllerCrash { // a controller does not wait for the logs of its broker
		f.Duration = b.away
	}
	return f
}
