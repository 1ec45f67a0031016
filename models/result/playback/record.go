package playback

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// MinStall is how long an acknowledgement must be overdue for a partition to count as stalled.
const MinStall = time.Second

// NewScene returns a scene with the nodes and clients of a scenario, and without partitions. The
// brokers of all clusters precede the dedicated controllers.
func NewScene(spec *scenario.Spec) *Scene {
	s := &Scene{}
	var controllers []Node
	for i := range spec.Clusters {
		c := &spec.Clusters[i]
		for _, b := range c.Brokers {
			s.Nodes = append(s.Nodes, Node{Cluster: spec.ClusterLabel(i), Zone: b.Rack, ID: b.ID})
		}
		for k := range c.Controllers {
			controllers = append(controllers, Node{
				Cluster: spec.ClusterLabel(i), ID: scenario.FirstControllerID + k, IsControllerOnly: true,
			})
		}
	}
	s.Nodes = append(s.Nodes, controllers...)
	for i := range spec.Producers {
		p := &spec.Producers[i]
		s.Producers = append(s.Producers, Producer{
			Name: p.Name, Topic: spec.Topics[p.Topic].Name, Instances: p.Instances,
		})
	}
	for i := range spec.Groups {
		s.Groups = append(s.Groups, NewGroup(&spec.Groups[i]))
	}
	return s
}

// NewGroup returns a group with its members, before anything is recorded.
func NewGroup(spec *scenario.Group) Group {
	g := Group{Name: spec.Name, IsShared: spec.IsShareGroup(), Members: make([]Member, spec.MaxMembers())}
	for k := range g.Members {
		g.Members[k].Number = k + 1
	}
	return g
}

// NewPartition returns a partition whose replicas are on the brokers with the given IDs.
func NewPartition(spec *scenario.Spec, topic, number int, brokers []int) Partition {
	p := Partition{
		Cluster: spec.ClusterLabel(spec.Topics[topic].Cluster), Topic: spec.Topics[topic].Name, Number: number,
	}
	for _, id := range brokers {
		p.Replicas = append(p.Replicas, Replica{Broker: id})
	}
	return p
}

// AddFullDisk notes that a broker stopped because its disk was full, which no track shows.
func (s *Scene) AddFullDisk(at Millis) {
	s.Events = append(s.Events, Event{at, FaultEvent, "Disk space ran out, which stops a broker."})
}

// Increments collects changes of a value in any order.
type Increments []Increment

// An Increment is an amount that is added at one time.
type Increment struct {
	At     Millis
	Amount float64
}

// Add adds an amount at the given time.
func (list *Increments) Add(at Millis, amount float64) {
	if n := len(*list); n > 0 && (*list)[n-1].At == at {
		(*list)[n-1].Amount += amount
	} else if amount != 0 {
		*list = append(*list, Increment{at, amount})
	}
}

// AddTrack adds every change of a track.
func (list *Increments) AddTrack(t Track) {
	for i, p := range t {
		list.Add(p.At, float64(p.Value-t[:i].Last()))
	}
}

// Total returns the sum of the amounts.
func (list Increments) Total() (sum float64) {
	for _, x := range list {
		sum += x.Amount
	}
	return sum
}

// Accumulate sorts the list and returns its rounded running total.
func (list Increments) Accumulate() (t Track) {
	slices.SortStableFunc(list, func(a, b Increment) int { return cmp.Compare(a.At, b.At) })
	sum := 0.0
	for _, x := range list {
		sum += x.Amount
		t.Set(x.At, int64(math.Round(sum)))
	}
	return t
}

// ImpairmentOf returns the state of a process that keeps running during a fault of the given kind.
func ImpairmentOf(kind scenario.FaultKind) int64 {
	switch {
	case kind == scenario.NetworkPartition:
		return CutOff
	case kind == scenario.ConsumerHang:
		return Paused
	case slices.Contains([]scenario.FaultKind{
		scenario.NetworkDelay, scenario.NetworkLoss, scenario.SlowDisk, scenario.SlowCPU, scenario.SlowDownstream,
	}, kind):
		return Slow
	}
	return Running
}
