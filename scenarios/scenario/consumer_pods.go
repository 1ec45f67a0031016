package scenario

import (
	"fmt"
	"iter"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
)

// A pod is one process of a consumer group. It runs Group.Concurrency consumers, which have consecutive
// numbers. Autoscalers, nodes and rolling restarts count pods; everything else counts consumers.

// ConsumersPerPod returns the number of consumers in each pod, at least 1.
func (g *Group) ConsumersPerPod() int { return max(1, g.Concurrency) }

// PodsFor returns the number of pods needed to run the given number of consumers.
func (g *Group) PodsFor(consumers int) int {
	return (consumers + g.ConsumersPerPod() - 1) / g.ConsumersPerPod()
}

// InitialPods returns the number of pods at the start of a run.
func (g *Group) InitialPods() int { return g.PodsFor(g.Members) }

// MaxPods returns the largest number of pods that the group can have.
func (g *Group) MaxPods() int { return g.PodsFor(g.MaxMembers()) }

// PodOf returns the pod that runs a consumer. Pods and consumers are numbered from 0.
func (g *Group) PodOf(consumer int) int { return consumer / g.ConsumersPerPod() }

// ConsumersOf yields the numbers of a pod's consumers.
func (g *Group) ConsumersOf(pod int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for i := range g.ConsumersPerPod() {
			if !yield(pod*g.ConsumersPerPod() + i) {
				return
			}
		}
	}
}

// MembersValue returns the value of the scenario's members key that starts the group with the given
// number of pods.
func (g *Group) MembersValue(pods int) int {
	if g.MembersAreConsumers {
		return pods * g.ConsumersPerPod()
	}
	return pods
}

// FormatSize formats a number of the group's pods, as FormatGroupSize does.
func (g *Group) FormatSize(pods int) string { return FormatGroupSize(pods, pods, g.Concurrency) }

// FormatGroupSize formats a range of group sizes: "1 to 8 members", or "8 pods (24 consumers)" if
// each pod runs several consumers.
func FormatGroupSize(least, most, concurrency int) string {
	switch {
	case least != most && concurrency > 1:
		return FormatGroupSize(least, least, concurrency) + " to " + FormatGroupSize(most, most, concurrency)
	case least != most:
		return quantity.FormatInt(int64(least)) + " to " + quantity.FormatCount(most, "member")
	case concurrency > 1:
		return fmt.Sprintf("%s (%s)", quantity.FormatCount(most, "pod"), quantity.FormatCount(most*concurrency, "consumer"))
	}
	return quantity.FormatCount(most, "member")
}

// A NodePool is the set of machines on which a group's members run, like a Kubernetes node pool.
type NodePool struct {
	Pool       int           // pool number, consecutive from 0; groups with the same number share nodes
	Members    int           // number of pods that fit on a node
	Start      time.Duration // time from requesting a node until pods can start on it
	Idle       time.Duration // time after which an empty, unneeded node is removed
	EvictAfter time.Duration // time from the loss of a node until its pods are rescheduled
	Spare      int           // number of nodes kept free as spare capacity
	Reserved   bool          // whether only this group may use the spare capacity
}

// SharesNodePool reports whether another group runs in the same node pool as the given group.
func (s *Spec) SharesNodePool(group int) bool {
	own := s.Groups[group].Nodes
	for i := range s.Groups {
		if n := s.Groups[i].Nodes; own != nil && n != nil && i != group && n.Pool == own.Pool {
			return true
		}
	}
	return false
}
